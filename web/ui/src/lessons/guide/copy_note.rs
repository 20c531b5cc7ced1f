//! Says that a simulation is the copy of a real cluster, and how it differs from that cluster.

use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::web_sys::MouseEvent;

use crate::cluster::controls::Controls;
use crate::state::live::Client;
use crate::state::shown::Shown;
use model::Code;
use model::api::notice::Cause;
use model::settings::Simulation;
use tab::page::{address, clusters, window};
use view_model::settings::labels;

#[component]
pub fn CopyNote(controls: Controls, shown: Shown, simulation: Simulation) -> impl IntoView {
    let Simulation { copy, uncopied, .. } = simulation;
    let preset = move || labels::preset(&controls.editable.read());
    let link = format!("?cluster={copy}");
    let href = link.clone();
    let go_back = move |event: MouseEvent| {
        if event.ctrl_key() || event.meta_key() || event.shift_key() {
            return;
        }
        event.prevent_default();
        spawn_local(return_to(copy.clone(), link.clone(), controls.client));
    };
    view! {
        <p class="copy-note" data-testid="copy-note" data-claims=format!("{uncopied:?}")>
            <span hidden=move || !shown.simulation(|moment| moment.is_copy)>
                <b>"This is a simulated copy"</b>
                {move || format!(", with the preset “{}”. ", preset())}
                {labels::uncopied(&uncopied)}
                " "
            </span>
            <a data-testid="real-cluster" href=href title="Leaves this copy for the real cluster" on:click=go_back>
                "Back to the original"
            </a>
        </p>
    }
}

/// A page can't bring another tab to the front. But when a tab closes, the browser shows the one that opened it.
async fn return_to(cluster: String, link: String, client: Client) {
    let is_open = clusters::open_tabs(&cluster)
        .await
        .is_ok_and(|tabs| tabs > 0);
    if !is_open || browser::frame::is_framed() {
        address::open(&link);
    } else if !window::try_close() {
        let sentence = format!("Cluster “{cluster}” is open in another tab. Switch to that tab.");
        let notices = &client.cluster().page.notices;
        notices.add(Cause::Error(Code::Busy), &sentence);
    }
}
