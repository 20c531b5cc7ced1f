//! Does something to a cluster, and checks the link that the list's rows give.

use std::sync::Arc;

use tabraft::node::facts::CampaignCause;
use tabraft::sim::flapping::Flapping;

use super::capture::{Capture, Remark};
use super::journal::{Entry, Journal};
use super::links::{Faults, groups};
use super::words;
use crate::replay::tests::Script;
use crate::results::{Input, Results};
use crate::write_result::{RequestKind, UnansweredWrite};
use model::experiments::repeat::{Node, Plan, Progress};
use model::experiments::write_rate::WriteRate;
use model::recording::event::Occurrence;
use model::recording::message::CLIENT;
use model::recording::point::{Detail, Ending, What};
use model::settings::Settings;
use model::{Change, DiskFault, FaultyLink, LinkFault, Role, State};

/// Three nodes, of which node 1 leads in term 2, and a tab that watches them.
struct Tab {
    script: Script,
    results: Results,
    journal: Journal,
    settings: Settings,
}

impl Tab {
    fn new() -> Self {
        let settings = Settings {
            cluster: "secret".to_owned(),
            ..Settings::default()
        };
        let mut tab = Self {
            script: Script::new(),
            results: Results::new(Some(Arc::new(settings.clone()))),
            journal: Journal::default(),
            settings,
        };
        tab.send(Input::Joined);
        tab.wait(20.0);
        tab
    }

    fn wait(&mut self, seconds: f64) -> &mut Self {
        self.script.now_ms += seconds * 1_000.0;
        let (now_ms, history) = (self.script.now_ms, &mut self.script.history);
        history.samples.back_mut().unwrap().until_ms = now_ms;
        self
    }

    fn send(&mut self, input: Input) {
        self.script.now_ms += 1.0;
        self.results
            .handle(self.script.now_ms, input, &self.script.history);
    }

    fn occur(&mut self, node: u64, what: Occurrence) {
        self.send(Input::Occurred(node, Arc::new(what)));
    }

    fn note(&mut self, writes: Option<WriteRate>, has_lesson: bool) {
        self.script.now_ms += 1.0;
        let entry = Entry {
            writes,
            has_lesson,
            has_load: false,
        };
        self.journal.note(self.script.now_ms, entry);
    }

    fn configure(&mut self, name: &str, value: &str) {
        self.settings = self
            .settings
            .changed(&Change::of(&[(name, value)]))
            .unwrap();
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

    fn set_links(&mut self, links: Vec<FaultyLink>) {
        self.script.add(CLIENT, What::Links(links), |_| {});
    }

    /// Node 2 wins term 3.
    fn elect(&mut self, cause: CampaignCause) {
        self.script.detail = Some(Detail::Campaign(cause));
        self.script.elect(3);
    }

    fn set_members(&mut self, index: u64, voters: &[u64], learners: &[u64]) {
        let (voters, learners, outgoing) = (voters.to_vec(), learners.to_vec(), Vec::new());
        self.occur(
            1,
            Occurrence::Members {
                index,
                voters,
                learners,
                outgoing,
            },
        );
    }

    fn update(&mut self) {
        let changed_ms = self.script.history.points.take_changed_ms();
        self.results.update(&self.script.history, changed_ms);
    }

    fn capture(&mut self) -> Capture {
        self.update();
        let Script {
            history, now_ms, ..
        } = &self.script;
        let capture = Capture::new(
            self.results.rows(),
            history,
            &self.journal,
            &self.settings,
            *now_ms,
        );
        assert_eq!(
            Plan::parse(&capture.plan.write()).as_ref(),
            Ok(&capture.plan)
        );
        capture
    }

    fn text(&mut self) -> String {
        self.capture().plan.write()
    }
}

fn around(id: u64, fault: LinkFault) -> Vec<FaultyLink> {
    FaultyLink::around(id, &[1, 2, 3], fault)
}

#[test]
fn a_flapping_follower_and_a_crashed_leader_are_named_by_their_roles() {
    let mut tab = Tab::new();
    tab.note(Some(WriteRate::Fast), false);
    tab.wait(2.0).configure("pre_vote", "off");
    let flapping = LinkFault::flapping(Flapping::USUAL.since(123));
    tab.wait(5.0).set_links(around(3, flapping));
    tab.wait(20.0).configure("pre_vote", "auto");
    tab.wait(12.0).set_links(Vec::new());
    tab.wait(6.0).end(1, Ending::Crashed);
    tab.elect(CampaignCause::Timeout);
    tab.wait(6.0).restart(1);
    let capture = tab.wait(5.5).capture();
    assert_eq!(
        capture.plan.write(),
        "1/nodes=3,writes=20,seconds=60/5:set:pre_vote=off/10:impair:follower-rest:down_ms=2000,up_ms=2000\
         /30:set:pre_vote=auto/42:heal/48:crash:leader/54:restart:step5"
    );
    assert!(words::remarks(&capture).is_empty());
    let plan = &capture.plan;
    assert!(
        words::introduction(plan).starts_with("It takes 60 seconds, and runs on three real nodes")
    );
    assert_eq!(
        words::start(plan),
        "Preset “Browser tabs”, election timeout: 500 ms, 20 writes per second"
    );
    assert_eq!(
        Vec::from_iter(
            words::steps(plan)
                .into_iter()
                .map(|line| format!("{}: {}", line.time, line.text))
        ),
        [
            "5 s: Switch off “Pre-vote”",
            "10 s: Make the links of a follower flap: 2 s down, 2 s up",
            "30 s: Switch on “Pre-vote”",
            "42 s: Heal all links",
            "48 s: Crash the leader",
            "54 s: Restart the node of step 5",
        ]
    );
    let why = "The cluster has no leader.".to_owned();
    assert_eq!(
        words::progress(&Progress::Failed { step: Some(4), why }, plan),
        "It stopped at step 5, “Crash the leader”. The cluster has no leader."
    );
}

#[test]
fn a_repair_reaches_the_node_of_its_fault_whatever_its_role_is_by_then() {
    let mut tab = Tab::new();
    tab.occur(2, Occurrence::Disk(DiskFault::delay(200.0)));
    tab.wait(1.0)
        .script
        .add(1, What::Paused, |it| it.state = State::Paused);
    tab.elect(CampaignCause::Timeout);
    tab.wait(1.0)
        .script
        .add(1, What::Paused, |it| it.state = State::Running);
    tab.wait(1.0).end(2, Ending::Crashed);
    tab.wait(1.0).restart(2);
    tab.wait(1.0)
        .occur(3, Occurrence::Disk(DiskFault::delay(50.0)));
    tab.wait(1.0).end(3, Ending::Stopped);
    assert_eq!(
        tab.text(),
        "1/nodes=3,seconds=16/5:disk:follower:delay_ms=200/6:pause:leader/7:resume:step2/8:crash:leader/9:restart:step4\
         /10:disk:follower:delay_ms=50/11:stop:step6"
    );
}

#[test]
fn after_clear_it_begins_with_the_faults_and_the_settings_in_force() {
    let mut tab = Tab::new();
    tab.configure("succession", "off");
    tab.wait(1.0).set_links(around(2, LinkFault::CUT));
    tab.wait(1.0).end(3, Ending::Crashed);
    tab.update();
    tab.send(Input::Clear);
    tab.wait(9.0).restart(3);
    tab.wait(1.0).configure("succession", "on");
    assert_eq!(
        tab.text(),
        "1/nodes=3,succession=off,seconds=11/0:cut:follower-rest/0:crash:follower/5:restart:step2/6:set:succession=on"
    );
}

#[test]
fn a_closed_tab_is_one_crash_and_long_gaps_are_shortened() {
    let mut tab = Tab::new();
    tab.end(1, Ending::TabClosed);
    tab.end(3, Ending::TabClosed);
    tab.wait(80.0).restart(3);
    let capture = tab.capture();
    assert_eq!(
        capture.plan.write(),
        "1/nodes=3,seconds=40,shortened=1/5:crash:leader,follower/35:restart:step1.2"
    );
    assert_eq!(
        words::remarks(&capture),
        [
            "A closed tab becomes a crash of its nodes.",
            "Long gaps without a step are shortened to 30 s."
        ]
    );
    assert!(words::caveat(&capture.plan).contains("shortened"));
    assert_eq!(
        words::steps(&capture.plan)[1].text,
        "Restart the second node of step 1"
    );
}

#[test]
fn lessons_and_the_senders_data_are_left_out() {
    let mut tab = Tab::new();
    tab.send(Input::Write(UnansweredWrite {
        number: 1,
        sent_ms: tab.script.now_ms,
        at_ms: tab.script.now_ms,
        label: "city = Oslo".to_owned(),
        kind: RequestKind::Put,
        has_timed_out: true,
        outcome: None,
    }));
    tab.note(Some(WriteRate::Slow), true);
    tab.wait(1.0).end(2, Ending::Crashed);
    tab.wait(1.0).note(None, false);
    tab.wait(1.0).restart(2);
    tab.wait(1.0).end(3, Ending::Crashed);
    tab.wait(1.0).note(Some(WriteRate::Slow), false);
    let capture = tab.capture();
    assert_eq!(
        capture.plan.write(),
        "1/nodes=3,seconds=15/9:crash:follower/10:writes:1"
    );
    assert_eq!(
        Vec::from_iter(capture.remarks),
        [Remark::Lesson, Remark::StrayRepair]
    );
}

#[test]
fn changes_of_members_name_the_new_node_by_the_step_that_added_it() {
    let mut tab = Tab::new();
    let mut status = crate::history::tests::led(1, 2).nodes.remove(0);
    status.voters = vec![1, 2, 3];
    let mut point = model::recording::point::Point::new(tab.script.now_ms, 1, 0, What::Changed);
    (point.state, point.checkpoint) = (Some((&status).into()), Some(Arc::new(status)));
    tab.script.history.add_points(vec![point]);
    tab.wait(1.0).set_members(10, &[1, 2, 3], &[4]);
    tab.wait(1.0).set_members(11, &[1, 2, 3, 4], &[]);
    tab.wait(1.0)
        .occur(3, Occurrence::Disk(DiskFault::delay(9.0)));
    tab.wait(1.0).set_members(12, &[1, 2, 3, 4], &[5]);
    tab.wait(1.0).set_members(13, &[1, 2, 4, 5], &[]);
    tab.wait(1.0).elect(CampaignCause::Transfer(1));
    assert!(tab.text().ends_with("/10:lead:follower"), "{}", tab.text());
    tab.wait(0.5).set_members(14, &[2, 4, 5], &[]);
    assert_eq!(
        tab.text(),
        "1/nodes=3,seconds=16/5:add/6:promote:step1/7:disk:follower:delay_ms=9/8:replace:step3/10.5:remove:leader"
    );
}

#[test]
fn a_partition_is_one_step() {
    let ways = [1, 4]
        .into_iter()
        .flat_map(|one| [2, 3, 5].map(|other| [(one, other), (other, one)]));
    let after = Faults::from_iter(ways.flatten().map(|way| (way, LinkFault::CUT)));
    let groups = groups(&Faults::new(), &after, &[1, 2, 3, 4, 5]);
    assert_eq!(
        Vec::from_iter(groups.iter().map(|group| group.ids())),
        [[1, 4]]
    );
}

#[test]
fn the_groups_of_any_change_of_links_make_exactly_that_change() {
    let slow = LinkFault {
        delay_ms: 5.0,
        ..LinkFault::default()
    };
    for seed in 0..300 {
        let mut random = fastrand::Rng::with_seed(seed);
        let members = Vec::from_iter(1..=random.u64(2..=if seed < 5 { 12 } else { 6 }));
        let [before, after] = [(); 2].map(|()| {
            let density = random.f64();
            let ways = members
                .iter()
                .flat_map(|from| members.iter().map(|to| (*from, *to)));
            let faulty =
                Vec::from_iter(ways.filter(|(from, to)| from != to && random.f64() < density));
            Faults::from_iter(faulty.into_iter().map(|way| {
                (
                    way,
                    if random.u8(..4) == 0 {
                        slow
                    } else {
                        LinkFault::CUT
                    },
                )
            }))
        });
        let mut links = before.clone();
        for group in groups(&before, &after, &members) {
            let ways = group.ways(&vec![Node::Follower; group.ids().len()]);
            links.extend(
                ways.directions(&group.ids(), &members)
                    .into_iter()
                    .map(|way| (way, group.fault)),
            );
        }
        links.retain(|_, fault| *fault != LinkFault::default());
        assert_eq!(links, after, "seed {seed}");
    }
}
