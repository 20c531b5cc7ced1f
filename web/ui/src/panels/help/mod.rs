//! *Help*: the manual, the [`glossary`], the Raft paper, the offline copy, and what tabraft is built on.

pub mod glossary;
mod offline_copy;

use leptos::prelude::*;

use self::offline_copy::OfflineCopy;
use crate::panels::frame::PanelButton;
use tab::page::files;
use view_model::navigation::panel::Panel;

const MANUAL: &str = "manual/index.html";
const PAPER: &str = "https://raft.github.io/raft.pdf";
const THESIS: &str = "https://github.com/ongardie/dissertation";

/// The address of the repository, if the build was told it.
fn repository() -> Option<&'static str> {
    option_env!("TABRAFT_REPOSITORY").filter(|address| !address.is_empty())
}

/// Leaving this tab would end its nodes.
fn link(text: &'static str, address: &str) -> impl IntoView + use<> {
    view! {
        <a href=address.to_owned() target="_blank" rel="noopener">
            {text}
        </a>
    }
}

/// The entries of its menu. Its child is the one for the keyboard.
#[component]
pub fn HelpEntries(children: Children) -> impl IntoView {
    view! {
        {link("Manual ↗", MANUAL)}
        <PanelButton panel=Panel::Glossary />
        {children()}
        {link("The Raft paper ↗", PAPER)}
        <PanelButton panel=Panel::About />
    }
}

#[component]
pub fn About() -> impl IntoView {
    let build = Some(files::build())
        .filter(|number| !number.is_empty())
        .map(|number| format!(", build {number}"));
    view! {
        <div class="part">
            <p data-testid="about-version">"tabraft "{env!("CARGO_PKG_VERSION")}{build}</p>
            <h3>"Manual"</h3>
            <p>
                "Read "{link("the manual", MANUAL)}
                {repository()
                    .map(|source| {
                        view! {
                            " or "
                            {link("the source", source)}
                        }
                    })}"."
            </p>
        </div>
        <OfflineCopy />
        <div class="part">
            <h3>"Raft"</h3>
            <p>
                "The paper: Diego Ongaro and John Ousterhout, "
                {link("In Search of an Understandable Consensus Algorithm", PAPER)}" (extended version), 2014."
            </p>
            <p>
                "The thesis: Diego Ongaro, "{link("Consensus: Bridging Theory and Practice", THESIS)}
                ", Stanford University, 2014."
            </p>
        </div>
        <div class="part">
            <h3>"Built on"</h3>
            <p>
                "Each node runs TiKV's "{link("raft-rs", "https://github.com/tikv/raft-rs")}
                " as WebAssembly. The page uses Leptos, wasm-bindgen and indexed_db_futures."
            </p>
            <p data-testid="licences">
                "tabraft's licence is MIT or Apache-2.0, as you like. See the "
                {link("licences of all crates", &files::address("licences.txt"))}" in it."
            </p>
        </div>
    }
}
