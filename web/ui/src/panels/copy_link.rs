//! The button that copies a link to a cluster like this one.

use std::sync::Arc;

use js_sys::Promise;
use leptos::prelude::*;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

use crate::state::live::Client;
use crate::widgets::action::{ActionStatus, FollowUp, Said};
use model::settings::Engine;
use tab::page::address;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = ["navigator", "clipboard"], js_name = writeText, catch)]
    fn write_text(text: &str) -> Result<Promise, JsValue>;
}

/// What people should know before they pass the link on.
pub fn about_link(client: Client) -> String {
    format!("{}{}", client.capabilities().words.link, local_note())
}

/// The label of the button that copies the link to a cluster. It names what the recipient gets.
pub fn link_label(engine: Engine) -> &'static str {
    match engine {
        Engine::Tabs => "Copy a link to an empty cluster",
        Engine::Room => "Copy an invitation to this room",
        Engine::Simulated => "Copy a link to this simulation",
        Engine::Etcd => "Copy a link to this etcd",
    }
}

/// A sentence to append if the page's server is this machine. Otherwise empty.
pub fn local_note() -> &'static str {
    match address::other_name() {
        Some(_) => " It only opens on this machine, while this server runs.",
        None => "",
    }
}

/// Puts text on the clipboard. Returns whether the browser has allowed that.
pub async fn copy_text(text: &str) -> bool {
    match write_text(text) {
        Ok(copying) => JsFuture::from(copying).await.is_ok(),
        Err(_) => false,
    }
}

/// Copies the link and also shows it, because a browser may refuse to copy.
pub async fn copy(link: String) -> Said {
    let copied = copy_text(&link).await;
    let sentence = if copied { "Copied:" } else { "Copy this link:" };
    let warning =
        (link.len() > address::LINK_MAX).then_some("Mail and chats may cut a link this long. ");
    Said {
        sentence: format!("{}{sentence}", warning.unwrap_or_default()),
        link: Some((link.clone(), link)),
        entry: None,
        next: None,
        is_unchanged: false,
        is_outdated: false,
    }
}

/// Copies a link that leads to this cluster or simulation. If the link contains a real cluster's data, this asks first.
pub async fn copy_or_ask(client: Client, link: String) -> Said {
    let moment = client.cluster().time.moment();
    if !moment.is_some_and(|moment| moment.is_copy) {
        return copy(link).await;
    }
    let question = "Nothing was copied yet. This simulation began as a copy of a real cluster, so anyone with the link can \
                    read that cluster's keys and values, even deleted ones.";
    let confirm = FollowUp {
        label: "Copy the link with that data",
        run: Arc::new(move |action| {
            let link = link.clone();
            action.run_anyway(async move { Ok(copy(link).await) });
        }),
    };
    Said {
        next: Some(confirm),
        ..question.to_owned().into()
    }
}

#[component]
pub fn CopyLink(
    client: Client,
    /// The open experiment.
    experiment: RwSignal<Option<String>>,
    action: ActionStatus,
    hook: &'static str,
    /// Whether the result includes [`about_link`], because there is no room for it beside the button.
    #[prop(optional)]
    explains: bool,
) -> impl IntoView {
    let engine = client.cluster().page.settings().engine;
    let share = move |_| {
        let experiment = experiment.get_untracked();
        let cluster = client.cluster();
        action.run_anyway(async move {
            let link = cluster.kind.link(experiment.as_deref()).await?;
            let mut said = copy_or_ask(client, link).await;
            if explains && said.link.is_some() {
                said.sentence = format!("{} {}", about_link(client), said.sentence);
            }
            Ok(said)
        });
    };
    view! {
        <button type="button" data-testid=hook title=about_link(client) on:click=share>
            {move || match experiment.get() {
                Some(_) if engine == Engine::Tabs => "Copy a link to this experiment",
                _ => link_label(engine),
            }}
        </button>
    }
}
