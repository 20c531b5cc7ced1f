//! Says which tab hosts a node.

use crate::map::frames::Home;
use crate::text::node_names::nodes;
use model::State;
use model::protocol::names::PLACE;
use model::{Code, FaultyLink, Status};

/// What this tab is and what closing it will do, if it hosts some of the nodes, but not all. With `revives`, pages restart crashed nodes.
pub fn own_tab(status: &Status, links: &[FaultyLink], revives: bool) -> Option<String> {
    let running = || {
        status
            .nodes
            .iter()
            .filter(|it| it.member && it.state == State::Running)
    };
    let own: Vec<u64> = status
        .nodes
        .iter()
        .filter(|it| it.member && it.is_hosted() && it.here)
        .map(|it| it.id)
        .collect();
    let is_shared = running().any(|it| !it.here);
    let quorum = status.newest_quorum();
    let all = status.ids(|node| node.state == State::Running);
    let left = status.ids(|node| node.state == State::Running && !node.here);
    let storing = status.ids(|node| {
        let is_stuck = node.problem_code == Some(Code::StorageStuck);
        left.contains(&node.id) && !is_stuck && node.disk_fault.kind().is_none()
    });
    let then = match (quorum.is_majority(&left), own.contains(&status.leader)) {
        _ if !quorum.is_majority(&all) => "there is still no majority",
        _ if revives => "another tab restarts its nodes",
        (false, _) => "no majority is left until more nodes run",
        _ if !quorum.is_majority(&storing) => "the others go on only if their disks work",
        _ if links
            .iter()
            .any(|link| link.fault.is_cut() || link.fault.flaps()) =>
        {
            "the others go on only if a majority is connected"
        }
        _ if status.leader == 0 || !links.is_empty() => "the others are still a majority",
        (true, true) => "the others elect a new leader",
        (true, false) => "the others go on",
    };
    (is_shared && !own.is_empty())
        .then(|| format!("This tab hosts {}. If you close it, {then}.", nodes(&own)))
}

/// The tab in which the map draws a node. `viewing` says whether the node is one of a saved run.
/// This tab hosts none of those.
pub fn words(state: State, home: &Home, viewing: bool) -> String {
    match (state, home.is_here && !viewing, home.tab.as_str()) {
        (State::Stopped | State::Failed, _, tab) if home.is_closed() || tab.is_empty() => {
            "no tab".to_owned()
        }
        // A place that isn't a tab says what it is: "device B".
        (_, true, _) if home.is_device => "this device".to_owned(),
        (_, false, place) if home.is_device => place.to_owned(),
        (_, true, "") => "this tab".to_owned(),
        (_, true, name) => format!("this tab ({name})"),
        // Saved before tabs had names, or reported by a tab without one.
        (_, _, PLACE) => "simulation".to_owned(),
        (_, false, "") if viewing => "a tab".to_owned(),
        (_, false, "") => "another tab".to_owned(),
        (_, false, name) => format!("tab {name}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn home(is_here: bool, tab: &str) -> Home {
        Home {
            tab: tab.to_owned(),
            is_here,
            ..Home::default()
        }
    }

    #[test]
    fn a_stopped_node_stays_in_its_tab_until_that_is_closed() {
        let mut home = home(false, "B");
        assert_eq!(words(State::Stopped, &home, false), "tab B");
        home.end_ms = Some(0.0);
        assert_eq!(words(State::Stopped, &home, false), "no tab");
    }

    #[test]
    fn tabs_are_named_where_names_are_known() {
        let live = |here, tab| words(State::Running, &home(here, tab), false);
        assert_eq!(live(true, "A"), "this tab (A)");
        assert_eq!(live(false, "B"), "tab B");
        assert_eq!(live(true, ""), "this tab");
        assert_eq!(live(false, ""), "another tab");
        assert_eq!(words(State::Paused, &home(false, "B"), false), "tab B");
        assert_eq!(words(State::Stopped, &home(false, ""), false), "no tab");
    }

    #[test]
    fn no_tab_of_a_saved_run_is_this_one() {
        let saved = |tab| words(State::Running, &home(true, tab), true);
        assert_eq!(saved("A"), "tab A");
        assert_eq!(saved(""), "a tab");
    }

    #[test]
    fn a_node_with_a_hanging_disk_does_not_keep_the_cluster_going() {
        let mut status = crate::history::tests::led(1, 2);
        for node in &mut status.nodes {
            node.here = node.id == 2;
        }
        let promise = |status: &Status| own_tab(status, &[], false).unwrap();
        assert!(promise(&status).ends_with("the others go on."));
        status.nodes[2].problem_code = Some(Code::StorageStuck);
        assert!(promise(&status).ends_with("only if their disks work."));
    }

    #[test]
    fn closing_a_tab_does_not_end_a_majority_that_is_gone() {
        let mut status = crate::history::tests::led(1, 2);
        for node in &mut status.nodes {
            node.here = node.id == 1;
        }
        status.nodes[2].state = State::Stopped;
        assert!(
            own_tab(&status, &[], false)
                .unwrap()
                .contains("no majority is left")
        );
        status.nodes[0].state = State::Paused;
        assert!(
            own_tab(&status, &[], false)
                .unwrap()
                .contains("still no majority")
        );
    }
}
