//! Scenarios for the list. `tests/oracle` checks it against simulated clusters.

mod outages;

use std::sync::Arc;

use tabraft::node::facts::CampaignCause;

use super::markdown::markdown;
use super::numbers::dropped_count;
use super::row::{Experiment, SeriesKind};
use super::words::RowText;
use super::{Input, REPORTS_MAX, ROWS_MAX, Results};
use crate::replay::tests::Script;
use crate::write_result::{RequestKind, UnansweredWrite};
use model::outcome::{Discarded, WriteOutcome};
use model::recording::event::Occurrence;
use model::recording::message::CLIENT;
use model::recording::point::{Detail, Ending, NodeEvent, Point, What};
use model::settings::Behaviour;
use model::settings::Settings;
use model::{Change, FaultyLink, LinkFault, Role, State};

/// Three nodes, of which node 1 leads in term 2, and the list of a tab that watches them.
struct Tab {
    script: Script,
    results: Results,
    settings: Settings,
}

impl Tab {
    fn new() -> Self {
        let settings = Settings::default();
        let mut tab = Self {
            script: Script::new(),
            results: Results::new(Some(Arc::new(settings.clone()))),
            settings,
        };
        tab.send(Input::Joined);
        tab
    }

    fn send(&mut self, input: Input) {
        self.script.now_ms += 1.0;
        self.send_at(self.script.now_ms, input);
    }

    fn send_at(&mut self, at_ms: f64, input: Input) {
        self.results.handle(at_ms, input, &self.script.history);
    }

    fn occur(&mut self, node: u64, what: Occurrence) {
        self.send(Input::Occurred(node, Arc::new(what)));
    }

    fn configure(&mut self, change: &Change) {
        self.settings = self.settings.changed(change).unwrap();
        self.send(Input::Settings {
            settings: Arc::new(self.settings.clone()),
            experiment: None,
        });
    }

    fn end(&mut self, node: u64, how: Ending) {
        self.script.add(node, What::Ended(how), |_| {});
    }

    fn restart(&mut self, node: u64) {
        self.script
            .add(node, What::Started, |it| it.role = Role::Follower);
    }

    /// From now on, exactly these links are cut, in both directions.
    fn cut(&mut self, pairs: &[(u64, u64)]) {
        let ways = pairs.iter().flat_map(|&(a, b)| [(a, b), (b, a)]);
        let fault = LinkFault::CUT;
        let links = ways.map(|(from, to)| FaultyLink { from, to, fault });
        self.script
            .add(CLIENT, What::Links(links.collect()), |_| {});
    }

    /// Node 2 wins a term this many milliseconds from now.
    fn elect(&mut self, term: u64, after_ms: f64, cause: CampaignCause) {
        // The election itself takes seven points, each a millisecond.
        self.script.now_ms += after_ms - 7.0;
        self.script.detail = Some(Detail::Campaign(cause));
        self.script.elect(term);
    }

    fn update(&mut self) {
        let changed_ms = self.script.history.points.take_changed_ms();
        self.results.update(&self.script.history, changed_ms);
    }

    /// The closed rows, oldest first.
    fn rows(&mut self) -> Vec<String> {
        self.update();
        let rows = self.results.rows().iter();
        rows.map(|row| RowText::new(row).in_short()).collect()
    }

    fn open(&mut self, position: usize) -> String {
        self.update();
        RowText::new(&self.results.rows()[position]).all()
    }
}

fn write(number: u64, at_ms: f64, outcome: Option<WriteOutcome>) -> Input {
    Input::Write(UnansweredWrite {
        number,
        sent_ms: at_ms - 5_000.0,
        at_ms,
        label: "city = Oslo".to_owned(),
        kind: RequestKind::Put,
        has_timed_out: true,
        outcome,
    })
}

#[test]
fn two_failovers_stay_side_by_side_with_the_setting_between_them() {
    let mut tab = Tab::new();
    tab.end(1, Ending::Crashed);
    tab.elect(3, 50.0, CampaignCause::Succession(1));
    tab.restart(1);
    tab.configure(&Change::of(&[("succession", "off")]));
    tab.end(2, Ending::Crashed);
    tab.update();
    tab.restart(2);
    tab.elect(4, 619.0, CampaignCause::Timeout);
    assert_eq!(
        tab.rows(),
        [
            "Node 1, the leader, crashed. 0.05 s until node 2 won. Node 2 took over by instant failover.",
            "Node 1 restarted.",
            "“Instant failover” was switched off.",
            "Node 2, the leader, crashed. 0.62 s until node 2 won. Node 2 led again after an election timeout.",
            "Node 2 restarted.",
        ]
    );
    let settings = tab.results.rows().iter().flat_map(|row| &row.settings);
    let had_instant_failover = Vec::from_iter(settings.map(|it| it.succession));
    assert_eq!(had_instant_failover, [true, true, false, false, false]);
}

#[test]
fn only_a_failover_that_is_shorter_than_the_election_timeout_is_explained() {
    for (after_ms, is_explained) in [(380.0, true), (620.0, false)] {
        let mut tab = Tab::new();
        tab.end(1, Ending::Crashed);
        tab.elect(3, after_ms, CampaignCause::Timeout);
        let text = tab.open(0);
        assert_eq!(text.contains("only every 200 ms"), is_explained, "{text}");
    }
}

#[test]
fn a_leader_that_steps_down_stays_in_the_row_of_its_own_fault() {
    let mut tab = Tab::new();
    tab.cut(&[(1, 2), (1, 3)]);
    tab.elect(3, 580.0, CampaignCause::Timeout);
    tab.script
        .add(1, What::Became, |it| it.role = Role::Follower);
    tab.cut(&[]);
    tab.configure(&Change::of(&[("check_quorum", "off")]));
    tab.cut(&[(2, 1), (2, 3)]);
    assert_eq!(
        tab.rows(),
        [
            "Node 1, the leader, was cut off. 0.58 s until node 2 won. Node 2 took over after an election timeout.",
            "Node 1 was reconnected.",
            "“Check quorum” was switched off.",
            "Node 2, the leader, was cut off. That cost node 2 its majority.",
        ]
    );
    assert!(
        tab.open(0)
            .contains("Node 1 stepped down by itself. The setting “Check quorum”")
    );
    assert!(!tab.open(3).contains("stepped down"));
}

#[test]
fn an_old_leader_steps_down_and_catches_up_in_the_row_of_the_repair() {
    let mut tab = Tab::new();
    tab.cut(&[(1, 2), (1, 3)]);
    tab.elect(3, 580.0, CampaignCause::Timeout);
    let commit = |tab: &mut Tab, node| {
        let what = What::Committed { first: 5 };
        tab.script
            .add(node, what, |it| (it.last, it.commit) = (5, 5));
    };
    commit(&mut tab, 2);
    tab.cut(&[]);
    tab.script.add(1, What::Became, |it| {
        (it.role, it.term) = (Role::Follower, 3)
    });
    assert_eq!(
        tab.rows()[1],
        "Node 1 was reconnected. Node 1 heard of a later term, and stepped down."
    );
    commit(&mut tab, 1);
    assert!(tab.rows()[1].starts_with("Node 1 was reconnected, and caught up."));
    // It has caught up, so a later snapshot has another reason.
    let installed = NodeEvent::SnapshotInstalled { index: 9 };
    tab.script.add(1, What::Event(installed), |_| {});
    assert_eq!(
        tab.rows()[2],
        "Node 1 installed the leader's snapshot at index 9."
    );
}

#[test]
fn an_election_that_no_fault_explains_has_its_own_row() {
    let mut tab = Tab::new();
    let slow = model::DiskFault::delay(900.0);
    tab.occur(1, Occurrence::Disk(slow));
    tab.end(3, Ending::Crashed);
    tab.restart(3);
    tab.elect(3, 600.0, CampaignCause::Timeout);
    assert_eq!(
        tab.rows(),
        [
            "Node 1's disk was slowed by 900 ms per write.",
            "Node 3 crashed. Node 1, the leader, kept its majority.",
            "Node 3 restarted.",
            "Node 2 won term 3. Node 2 took over after an election timeout.",
        ]
    );
}

#[test]
fn a_node_that_returns_with_a_later_term_deposes_the_leader() {
    let mut tab = Tab::new();
    tab.cut(&[(3, 1), (3, 2)]);
    tab.script.add(3, What::Became, |it| {
        (it.role, it.term) = (Role::Candidate, 7)
    });
    tab.cut(&[]);
    tab.script.add(1, What::Became, |it| {
        (it.role, it.term) = (Role::Follower, 7)
    });
    tab.elect(8, 600.0, CampaignCause::Timeout);
    assert_eq!(
        tab.rows()[1..],
        [
            "Node 3 was reconnected. Node 3 came back with a later term, so node 1, the leader, stepped down.",
            "Node 2 won term 8. Node 1 had stepped down, because it heard of a later term that nobody won.",
        ]
    );
}

#[test]
fn the_crash_of_a_leader_that_is_cut_off_starts_the_failover() {
    let mut tab = Tab::new();
    tab.cut(&[(1, 2), (1, 3)]);
    tab.script.now_ms += 300.0;
    tab.end(1, Ending::Crashed);
    tab.elect(3, 39.0, CampaignCause::Succession(1));
    assert_eq!(
        tab.rows(),
        [
            "Node 1, the leader, was cut off. 0.34 s until node 2 won. Node 2 took over by instant failover.",
            "Node 1, the leader, crashed. That started an instant failover, which node 2 won.",
        ]
    );
}

#[test]
fn a_fault_is_not_blamed_for_a_majority_that_was_gone_before() {
    let mut tab = Tab::new();
    (1..=3)
        .rev()
        .for_each(|node| tab.end(node, Ending::Crashed));
    assert_eq!(tab.rows()[2], "Node 1, the leader, crashed.");
}

#[test]
fn a_node_that_moves_has_one_row() {
    let mut tab = Tab::new();
    tab.occur(3, Occurrence::HandedOver);
    tab.end(3, Ending::Stopped);
    assert_eq!(tab.rows(), ["Node 3 was told to move to another tab."]);
    tab.restart(3);
    assert_eq!(tab.rows(), ["Node 3 moved to another tab."]);
}

#[test]
fn a_move_ends_a_pause() {
    let mut tab = Tab::new();
    tab.script
        .add(3, What::Paused, |it| it.state = State::Paused);
    tab.occur(3, Occurrence::HandedOver);
    tab.end(3, Ending::Stopped);
    tab.restart(3);
    assert_eq!(
        tab.rows()[1],
        "Node 3 moved to another tab. Node 3 is no longer paused, because a move restarts a node."
    );
}

#[test]
fn a_move_ends_a_disk_fault_that_was_not_repaired_first() {
    let slow = model::DiskFault::delay(900.0);
    let ended = " Node 3's disk no longer has its fault, because a move restarts a node.";
    for (last_fault, consequence) in [(slow, ended), (model::DiskFault::default(), "")] {
        let mut tab = Tab::new();
        tab.occur(3, Occurrence::Disk(slow));
        tab.occur(3, Occurrence::HandedOver);
        tab.occur(3, Occurrence::Disk(last_fault));
        tab.end(3, Ending::Stopped);
        tab.restart(3);
        assert_eq!(
            tab.rows()[1],
            format!("Node 3 moved to another tab.{consequence}")
        );
    }
}

#[test]
fn the_second_of_two_simultaneous_crashes_costs_the_majority() {
    for order in [[2, 3], [3, 2]] {
        let mut tab = Tab::new();
        let at_ms = tab.script.now_ms + 1.0;
        for node in order {
            let end = Point::new(at_ms, node, 0, What::Ended(Ending::Crashed));
            tab.script.history.add_points(vec![end]);
            tab.send_at(at_ms, Input::Occurred(node, Arc::new(Occurrence::Crashed)));
            tab.update();
        }
        let rows = tab.rows();
        assert!(
            rows.len() == 2 && rows[1].contains("That left no majority"),
            "{order:?}: {rows:?}"
        );
    }
}

#[test]
fn a_lost_majority_and_its_return_are_told() {
    let mut tab = Tab::new();
    tab.script
        .add(2, What::Paused, |it| it.state = State::Paused);
    tab.end(3, Ending::Crashed);
    tab.script
        .add(2, What::Paused, |it| it.state = State::Running);
    assert_eq!(
        tab.rows(),
        [
            "Node 2 was paused. Node 1, the leader, kept its majority.",
            "Node 3 crashed. That left no majority, so no write could be committed. There was no majority for 0.001 s.",
            "Node 2 was resumed. That brought a majority back.",
        ]
    );
}

#[test]
fn a_row_keeps_its_id_when_its_cause_becomes_known_later() {
    let mut tab = Tab::new();
    tab.end(1, Ending::Unknown);
    tab.elect(3, 50.0, CampaignCause::Succession(1));
    assert!(tab.rows()[0].starts_with("Node 1, the leader, went down."));
    let id = tab.results.rows()[0].id;
    let end = Point::new(
        tab.script.now_ms + 9_000.0,
        1,
        0,
        What::Ended(Ending::TabClosed),
    );
    tab.script.history.add_points(vec![end]);
    tab.restart(1);
    assert_eq!(tab.rows().len(), 2);
    tab.occur(1, Occurrence::Revived);
    assert!(tab.rows()[0].starts_with("Node 1, the leader, crashed with its tab. 0.05 s"));
    assert!(tab.open(0).contains("Node 1 restarted automatically."));
    assert_eq!(
        Vec::from_iter(tab.results.rows().iter().map(|row| row.id)),
        [id]
    );
}

#[test]
fn a_leader_that_is_shut_down_passes_on_the_lead_in_one_row() {
    let mut tab = Tab::new();
    let asked_ms = tab.script.now_ms + 0.5;
    tab.elect(3, 9.0, CampaignCause::Transfer(1));
    tab.end(1, Ending::Stopped);
    assert_eq!(tab.rows().len(), 2);
    tab.send_at(asked_ms, Input::Occurred(1, Arc::new(Occurrence::Stopped)));
    assert_eq!(
        tab.rows(),
        ["Node 1, the leader, was shut down. Node 1 passed the lead to node 2."]
    );
}

#[test]
fn a_crash_that_only_its_tab_knows_of_is_named() {
    let mut tab = Tab::new();
    tab.occur(3, Occurrence::Crashed);
    tab.end(3, Ending::Unknown);
    assert_eq!(
        tab.rows(),
        ["Node 3 crashed. Node 1, the leader, kept its majority."]
    );
}

fn failed(epoch: Option<u64>) -> Occurrence {
    let problem = "Its disk is full.".to_owned();
    Occurrence::Failed { problem, epoch }
}

#[test]
fn the_failure_of_a_replaced_worker_is_not_that_of_its_node() {
    let mut tab = Tab::new();
    tab.end(3, Ending::Unknown);
    tab.restart(3);
    let before = tab.rows();
    tab.occur(3, failed(Some(0)));
    assert_eq!(tab.rows(), before);
}

#[test]
fn a_failure_is_told_apart_from_a_failed_start() {
    let mut tab = Tab::new();
    tab.end(3, Ending::Unknown);
    tab.script.now_ms += 3_000.0;
    tab.occur(3, failed(Some(0)));
    tab.end(2, Ending::Unknown);
    tab.occur(2, failed(None));
    let titles = tab.rows().into_iter();
    let titles = titles.map(|row| row.split_once('.').unwrap().0.to_owned());
    assert_eq!(
        Vec::from_iter(titles),
        [
            "Node 3 failed",
            "Node 2 went down",
            "Node 2 could not start"
        ]
    );
}

#[test]
fn a_write_keeps_its_row_while_its_outcome_changes() {
    let mut tab = Tab::new();
    let at_ms = tab.script.now_ms + 0.5;
    tab.send(write(1, at_ms, None));
    tab.end(3, Ending::Crashed);
    assert!(tab.rows()[0].starts_with("city = Oslo timed out. Still open."));
    let discarded = || Some(WriteOutcome::Discarded(Discarded::GivenUp));
    tab.send(write(1, at_ms, discarded()));
    assert_eq!(
        tab.rows()[..1],
        ["city = Oslo timed out. Discarded. It will never take effect."]
    );
    tab.send(Input::Clear);
    tab.send(write(1, at_ms, discarded()));
    assert!(tab.rows().is_empty());
}

#[test]
fn a_preset_is_one_row() {
    let mut tab = Tab::new();
    for preset in [Behaviour::Servers, Behaviour::Paper] {
        tab.configure(&tab.settings.change_to_behaviour(preset));
    }
    tab.configure(&Change::of(&[("tick_ms", "20")]));
    let rows = tab.rows();
    assert_eq!(
        rows[..2],
        [
            "The preset became “Ordinary servers”.",
            "The preset became “The paper”."
        ]
    );
    assert!(
        rows[2].starts_with("“Election timeout” went from"),
        "{rows:?}"
    );
    assert!(tab.open(0).contains("“Instant failover” was switched off."));
}

#[test]
fn an_experiments_settings_are_listed_only_if_something_has_happened_under_them() {
    let mut tab = Tab::new();
    let own = Arc::new(tab.settings.clone());
    let temporary = Arc::new(own.changed(&Change::of(&[("succession", "off")])).unwrap());
    for (crashes, count) in [(false, 0), (true, 3)] {
        tab.send(Input::Settings {
            settings: temporary.clone(),
            experiment: Some(Experiment::Sets("A crash".to_owned())),
        });
        if crashes {
            tab.end(3, Ending::Crashed);
        }
        tab.update();
        tab.send(Input::Settings {
            settings: own.clone(),
            experiment: Some(Experiment::Restores("A crash".to_owned())),
        });
        assert_eq!(tab.rows().len(), count);
    }
    assert_eq!(
        tab.rows()[2],
        "“Instant failover” was switched on. “A crash” restored your own settings."
    );
}

#[test]
fn a_measurement_is_one_row() {
    let mut tab = Tab::new();
    tab.send(Input::Series(Some(SeriesKind::Measurement)));
    for _ in 0..2 * REPORTS_MAX {
        tab.end(3, Ending::Crashed);
        tab.restart(3);
        tab.occur(3, Occurrence::Revived);
        tab.update();
    }
    assert_eq!(tab.rows(), ["A measurement is running."]);
    tab.send(Input::SeriesEnded);
    tab.end(3, Ending::Crashed);
    assert_eq!(tab.rows()[0], "A measurement ran for 2 s.");
    assert_eq!(tab.rows().len(), 2);
}

#[test]
fn only_the_reported_end_of_a_measurement_gives_its_duration() {
    let mut tab = Tab::new();
    tab.send(Input::Series(Some(SeriesKind::Measurement)));
    let end_ms = tab.script.now_ms + 2_000.0;
    tab.script.now_ms += 3_000.0;
    tab.end(3, Ending::Crashed);
    tab.script.now_ms += 9_000.0;
    tab.send(Input::Series(None));
    assert_eq!(tab.rows(), ["A measurement has ended."]);
    tab.send_at(end_ms, Input::SeriesEnded);
    assert_eq!(
        tab.rows(),
        [
            "A measurement ran for 2 s.",
            "Node 3 crashed. Node 1, the leader, kept its majority."
        ]
    );
}

#[test]
fn a_snapshot_is_listed_once_and_when_it_was_taken() {
    let mut tab = Tab::new();
    let (node, index) = (3, 4);
    tab.script.add(
        node,
        What::Event(NodeEvent::SnapshotTaken { index }),
        |_| {},
    );
    tab.end(node, Ending::Crashed);
    for _ in 0..2 {
        tab.send(Input::SnapshotTaken { node, index });
        let rows = tab.rows();
        assert_eq!(
            (rows.len(), &*rows[0]),
            (2, "Node 3 took a snapshot at index 4.")
        );
    }
}

#[test]
fn a_disk_that_hangs_at_a_transfer_is_named_before_a_status_shows_it() {
    let mut tab = Tab::new();
    let hangs = model::DiskFault::delay(model::DiskFault::HANG_MS);
    tab.occur(1, Occurrence::Disk(hangs));
    tab.elect(3, 2_000.0, CampaignCause::Transfer(1));
    let text = tab.open(1);
    assert!(
        text.contains("Node 1's disk was hanging") && !text.contains("because"),
        "{text}"
    );
}

#[test]
fn a_handover_names_the_disk_that_the_leader_has_recorded_as_its_cause() {
    let mut tab = Tab::new();
    tab.script.detail = Some(Detail::DiskHandover);
    let take_over = crate::replay::tests::message(
        1,
        2,
        model::recording::message::MessageKind::Other,
        None,
        "take over",
    );
    tab.script.send(&take_over);
    tab.elect(3, 9.0, CampaignCause::Transfer(1));
    let text = tab.rows().remove(0);
    assert!(
        text.contains("to node 2, because its disk was stuck"),
        "{text}"
    );
}

#[test]
fn many_crashes_keep_the_newest_rows_even_if_the_recording_drops_them() {
    let mut tab = Tab::new();
    for round in 0..3 * ROWS_MAX {
        tab.end(3, Ending::Crashed);
        tab.restart(3);
        tab.occur(
            3,
            Occurrence::Disk(model::DiskFault::delay(round as f64 + 1.0)),
        );
        tab.update();
        tab.script.history.points.keep_newest(20);
    }
    let rows = tab.rows();
    assert_eq!(rows.len(), ROWS_MAX);
    assert!(tab.results.reports.len() <= REPORTS_MAX);
    let crashes = rows.iter().filter(|row| row.starts_with("Node 3 crashed."));
    assert_eq!(crashes.count(), ROWS_MAX / 3);
    assert_eq!(
        rows[ROWS_MAX - 1],
        "Node 3's disk was slowed by 300 ms per write."
    );
}

#[test]
fn the_visitors_rows_are_dropped_last_and_all_rows_keep_their_numbers() {
    let mut tab = Tab::new();
    tab.configure(&Change::of(&[("pre_vote", "off")]));
    for _ in 0..3 * ROWS_MAX {
        tab.occur(2, failed(None));
        tab.update();
    }
    let rows = tab.results.rows();
    let numbers = Vec::from_iter(rows.iter().map(|row| row.number));
    assert_eq!(numbers, Vec::from_iter([1].into_iter().chain(203..=301)));
    assert_eq!(RowText::new(&rows[0]).label, "pre-vote off");
    assert_eq!(dropped_count(rows), 201);
    tab.send(Input::Clear);
    tab.end(3, Ending::Crashed);
    tab.update();
    assert_eq!(tab.results.rows()[0].number, 1);
}

#[test]
fn a_failover_can_be_replayed_until_the_recording_drops_its_beginning() {
    let mut tab = Tab::new();
    tab.end(1, Ending::Crashed);
    tab.elect(3, 50.0, CampaignCause::Succession(1));
    for (kept, is_replayable) in [(8, true), (7, false)] {
        tab.update();
        tab.script.history.points.keep_newest(kept);
        let won_ms = tab.results.rows()[0].replayable_ms(&tab.script.history);
        assert_eq!(won_ms.is_some(), is_replayable);
    }
}

#[test]
fn the_future_of_a_simulation_disappears() {
    let mut tab = Tab::new();
    tab.end(1, Ending::Crashed);
    let keeps_ms = tab.script.now_ms + 10.0;
    tab.elect(3, 600.0, CampaignCause::Timeout);
    tab.configure(&Change::of(&[("pre_vote", "off")]));
    tab.send(write(1, tab.script.now_ms, None));
    assert_eq!(tab.rows().len(), 3);
    tab.script.history.rewind(keeps_ms);
    tab.send_at(keeps_ms, Input::Jumped(Arc::default()));
    assert_eq!(tab.rows(), ["Node 1, the leader, crashed."]);
}

#[test]
fn a_saved_recording_has_the_rows_of_its_recorded_events() {
    let mut tab = Tab::new();
    tab.end(1, Ending::Crashed);
    tab.elect(3, 50.0, CampaignCause::Succession(1));
    tab.restart(1);
    let saved = Results::of_recording(&tab.script.history);
    let saved = saved.rows().iter().map(|row| RowText::new(row).in_short());
    assert_eq!(Vec::from_iter(saved), tab.rows());
}

#[test]
fn changes_of_links_are_named_as_a_visitor_would() {
    let mut tab = Tab::new();
    tab.cut(&[(2, 3)]);
    tab.cut(&[(2, 3), (1, 3)]);
    tab.cut(&[(2, 3), (1, 3), (1, 2)]);
    tab.cut(&[]);
    let fault = LinkFault {
        delay_ms: 40.0,
        ..LinkFault::default()
    };
    let slow = vec![FaultyLink {
        from: 3,
        to: 1,
        fault,
    }];
    tab.script.add(CLIENT, What::Links(slow), |_| {});
    tab.cut(&[]);
    tab.update();
    let titles = tab.results.rows().iter().map(|row| RowText::new(row).title);
    assert_eq!(
        Vec::from_iter(titles),
        [
            "The link between nodes 2 and 3 was cut.",
            "Node 3 was cut off.",
            "The network was split into 3 parts.",
            "Nodes 2 and 3 were reconnected.",
            "The link from node 3 to node 1 was made slow or unreliable.",
            "The link from node 3 to node 1 was healed.",
        ]
    );
    assert!(
        tab.open(2)
            .starts_with("Nodes 1, 2 and 3 could reach no other node."),
        "{}",
        tab.open(2)
    );
}

#[test]
fn markdown_has_times_and_settings_and_keeps_user_text_as_text() {
    let mut tab = Tab::new();
    let Input::Write(mut typed) = write(1, tab.script.now_ms + 0.5, None) else {
        unreachable!()
    };
    typed.label = "`<b>*a*\n = ``[x](y)\\|<i>".to_owned();
    tab.send(Input::Write(typed));
    tab.configure(&Change::of(&[("succession", "off")]));
    tab.update();
    let facts = [("Build", "<img>".to_owned())];
    let text = markdown(tab.results.rows(), &facts, crate::text::time::seconds);
    let lines = Vec::from_iter(text.lines().filter(|line| !line.is_empty()));
    assert_eq!(
        lines[1..4],
        [
            "- Build: \\<img\\>",
            "- Settings at the start: preset “Browser tabs”, election timeout: 500 ms",
            "| No. | Time | What happened | What followed |"
        ]
    );
    let write = r"| 1 | 2 s | ``` `<b>*a*  = ``[x](y)\ ```\|`<i>` timed out. | Still open.";
    assert!(lines[5].starts_with(write), "{text}");
    assert_eq!(
        lines[6..],
        ["| 2 | 2 s | “Instant failover” was switched off. |  |"]
    );
}

#[test]
fn repeated_settings_and_series_are_known() {
    let mut tab = Tab::new();
    let change = Change::of(&[("succession", "off")]);
    let changed = Input::Settings {
        settings: Arc::new(Settings::default().changed(&change).unwrap()),
        experiment: None,
    };
    let series = Input::Series(Some(SeriesKind::Measurement));
    for input in [changed, series, Input::Series(None)] {
        assert!(!tab.results.knows(&input), "{input:?}");
        tab.send(input.clone());
        assert!(tab.results.knows(&input), "{input:?}");
    }
    assert!(!tab.results.knows(&Input::Clear));
}

#[test]
fn a_leader_does_not_keep_its_majority_with_a_disk_that_hangs() {
    let hangs = model::DiskFault::delay(model::DiskFault::HANG_MS);
    for (fault, consequence) in [
        (
            hangs,
            "No write could be committed, because node 2's disk was hanging.",
        ),
        (
            model::DiskFault::default(),
            "Node 1, the leader, kept its majority.",
        ),
    ] {
        let mut tab = Tab::new();
        tab.occur(2, Occurrence::Disk(hangs));
        tab.occur(2, Occurrence::Disk(fault));
        tab.end(3, Ending::Crashed);
        assert_eq!(tab.rows()[2], format!("Node 3 crashed. {consequence}"));
    }
}

#[test]
fn a_restart_brings_no_majority_back_while_a_disk_hangs() {
    let mut tab = Tab::new();
    tab.end(2, Ending::Crashed);
    tab.end(3, Ending::Crashed);
    let hangs = model::DiskFault::delay(model::DiskFault::HANG_MS);
    tab.occur(1, Occurrence::Disk(hangs));
    tab.restart(3);
    assert_eq!(
        tab.rows()[3],
        "Node 3 restarted. No write could be committed, because node 1's disk was hanging."
    );
}

#[test]
fn a_timeout_that_changes_during_a_failover_is_not_quoted() {
    let mut tab = Tab::new();
    tab.end(1, Ending::Crashed);
    tab.configure(&Change::of(&[("tick_ms", "20")]));
    tab.elect(3, 300.0, CampaignCause::Timeout);
    let text = tab.open(0);
    assert!(
        text.contains("won term 3") && !text.contains("500 ms"),
        "{text}"
    );
}

#[test]
fn clearing_the_list_keeps_a_write_that_is_still_open() {
    let mut tab = Tab::new();
    let at_ms = tab.script.now_ms + 0.5;
    tab.send(write(1, at_ms, None));
    tab.end(3, Ending::Crashed);
    tab.update();
    tab.send(Input::Clear);
    let discarded = WriteOutcome::Discarded(Discarded::GivenUp);
    tab.send(write(1, at_ms, Some(discarded)));
    assert_eq!(
        tab.rows(),
        ["city = Oslo timed out. Discarded. It will never take effect."]
    );
}
