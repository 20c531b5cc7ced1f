//! Says that a simulation is the copy of a real cluster, and how it differs from that cluster.

use leptos::prelude::*;

use crate::cluster::controls::Controls;
use crate::state::shown::Shown;
use model::settings::Simulation;
use view_model::settings::labels;

#[component]
pub fn CopyNote(controls: Controls, shown: Shown, simulation: Simulation) -> impl IntoView {
    let Simulation { copy, uncopied, .. } = simulation;
    let preset = move || labels::preset(&controls.editable.read());
    view! {
        <p class="copy-note" data-testid="copy-note" data-claims=format!("{uncopied:?}")>
            <span hidden=move || !shown.simulation(|moment| moment.is_copy)>
                <b>"This is a simulated copy"</b>
                {move || format!(", with the preset “{}”. ", preset())}
                {labels::uncopied(&uncopied)}
                " "
            </span>
            <a data-testid="real-cluster" href=format!("?cluster={copy}")>
                "Open the real cluster"
            </a>
        </p>
    }
}
