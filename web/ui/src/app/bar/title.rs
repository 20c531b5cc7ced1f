//! The tab's title and icon: its name and its nodes, so that people can find the leader's tab among many.

use leptos::prelude::*;

use crate::state::live::{Client, Live};
use model::recording::point::Ending;
use model::{NodeStatus, State};
use view_model::history::moment::PRESENT;
use view_model::nodes::icon::icon;
use view_model::nodes::look::Look;

/// Returns the tab's name.
pub fn follow(client: Client, live: Live) -> Memo<String> {
    // The tab has its name by the time the first status arrives.
    let tab_name = Memo::new(move |_| {
        live.status.track();
        client
            .cluster()
            .control()
            .map_or("", |control| control.tab_name())
            .to_owned()
    });
    let nodes = Memo::new(move |_| {
        let (status, windows) = (live.status.read(), live.windows.read());
        // A tab still stands for its only node while that is down.
        let is_here = |node: &&NodeStatus| {
            node.here && node.state != State::Stopped || windows.here == [node.id]
        };
        Vec::from_iter(
            status
                .nodes
                .iter()
                .filter(is_here)
                .map(|node| (node.id, Look::from_node(node))),
        )
    });
    // The title names the roles too, because Safari doesn't show the icon.
    let title = Memo::new(move |_| {
        let has_crashed = |id| {
            live.recorded.track();
            live.history.read_value().ending(id, PRESENT) == Ending::Crashed
        };
        let words = nodes
            .get()
            .into_iter()
            .map(|(id, look)| format!("{} {id}", look.or_crashed(Look::word, || has_crashed(id))));
        let parts = [
            tab_name.get(),
            Vec::from_iter(words).join(", "),
            format!("tabraft {}", live.status.read().cluster),
        ];
        Vec::from_iter(parts.into_iter().filter(|part| !part.is_empty())).join(" · ")
    });
    Effect::new(move |_| document().set_title(&title.get()));
    follow_icon(Memo::new(move |_| match nodes.read()[..] {
        [only] => Some(only),
        _ => None,
    }));
    tab_name
}

fn follow_icon(node: Memo<Option<(u64, Look)>>) {
    let Ok(Some(link)) = document().query_selector("link[rel=icon]") else {
        return;
    };
    let logo = link.get_attribute("href").unwrap_or_default();
    Effect::new(move |_| {
        let address = node
            .get()
            .map_or_else(|| logo.clone(), |(id, look)| icon(id, look));
        if link.get_attribute("href").as_ref() != Some(&address) {
            // It fails only for a bad name.
            _ = link.set_attribute("href", &address);
        }
    });
}
