//! Does something to a cluster, and checks the link that the list of actions gives.

use tabraft::sim::flapping::Flapping;

use crate::repeat::capture::{Capture, Remark};
use crate::repeat::links::{LinkFaults, groups};
use crate::repeat::words;
use model::ClusterAction::*;
use model::account::list::{ActionList, DONE_MAX, Deed, Done, Outcome, Situation};
use model::experiments::repeat::{Node, Plan, Progress};
use model::experiments::write_rate::WriteRate;
use model::settings::Settings;
use model::{Actor, Change, ClusterAction, DiskFault, FaultyLink, LinkFault};

/// A tab of a cluster whose node 1 leads. A test keeps `now` up to date as far as it matters.
struct Tab {
    list: ActionList,
    now: Situation,
    began_ms: f64,
    now_ms: f64,
}

impl Tab {
    fn new(voters: u64) -> Self {
        let now = Situation {
            leader: 1,
            voters: (1..=voters).collect(),
            ..Situation::default()
        };
        Self {
            list: ActionList::default(),
            now,
            began_ms: 1e6,
            now_ms: 1e6 + 20_000.0,
        }
    }

    fn wait(&mut self, seconds: f64) -> &mut Self {
        self.now_ms += seconds * 1_000.0;
        self
    }

    fn clear(&mut self) {
        self.began_ms = self.wait(0.001).now_ms;
    }

    fn note(&mut self, deed: Deed) -> &mut Self {
        self.now_ms += 1.0;
        let situation = self.now.clone();
        self.list.add(Done {
            id: 7,
            at_ms: self.now_ms,
            deed,
            situation,
        });
        self
    }

    fn ask(&mut self, action: ClusterAction, outcome: Outcome) -> &mut Self {
        self.note(Deed::Asked {
            by: Actor::Visitor,
            action,
            outcome,
        })
    }

    fn act(&mut self, action: ClusterAction) -> &mut Self {
        self.ask(action.clone(), Outcome::Succeeded { node: None });
        match action {
            Configure(change) => self.now.settings = self.now.settings.clone().then(change),
            KeepWriting(rate) => self.now.writes = rate,
            _ => {}
        }
        self
    }

    /// Changes the members. `node` is the one that the change is about.
    fn change(&mut self, action: ClusterAction, node: u64, voters: &[u64], learners: &[u64]) {
        self.ask(action, Outcome::Succeeded { node: Some(node) });
        (self.now.voters, self.now.learners) = (voters.to_vec(), learners.to_vec());
    }

    fn configure(&mut self, name: &str, value: &str) {
        self.act(Configure(Change::of(&[(name, value)])));
    }

    fn capture(&self) -> Capture {
        let settings = Settings {
            cluster: "secret".to_owned(),
            ..Settings::default()
        };
        let capture = Capture::new(&self.list, self.began_ms..self.now_ms, &self.now, &settings);
        assert_eq!(
            Plan::parse(&capture.plan.write()).as_ref(),
            Ok(&capture.plan)
        );
        capture
    }

    fn text(&self) -> String {
        self.capture().plan.write()
    }

    fn remarks(&self) -> Vec<Remark> {
        Vec::from_iter(self.capture().remarks)
    }
}

fn around(id: u64, fault: LinkFault) -> Vec<FaultyLink> {
    FaultyLink::around(id, &[1, 2, 3], fault)
}

#[test]
fn a_flapping_follower_and_a_crashed_leader_are_named_by_their_roles() {
    let mut tab = Tab::new(3);
    tab.act(KeepWriting(Some(WriteRate::Fast)));
    tab.wait(2.0).configure("pre_vote", "off");
    tab.wait(5.0).act(Flap {
        node: 3,
        flapping: Flapping::USUAL,
    });
    tab.wait(20.0).configure("pre_vote", "auto");
    tab.wait(12.0).act(HealAll);
    tab.wait(6.0).act(Crash(1)).now.leader = 2;
    tab.wait(6.0)
        .act(Restart(1))
        .note(Deed::Started { node: 1, epoch: 2 });
    let capture = tab.wait(5.5).capture();
    assert_eq!(
        capture.plan.write(),
        "1/nodes=3,writes=20,seconds=60/5:set:pre_vote=off/10:impair:follower-rest:down_ms=2000,up_ms=2000\
         /30:set:pre_vote=auto/42:heal/48:crash:leader/54:restart:step5"
    );
    assert!(words::remarks(&capture).is_empty());
    let plan = &capture.plan;
    assert_eq!(
        words::start(plan),
        "3 nodes, preset “Browser tabs”, election timeout: 500 ms, 20 writes per second"
    );
    assert_eq!(
        Vec::from_iter(
            words::steps(plan)
                .into_iter()
                .map(|line| format!("{}: {}", line.time, line.text))
        ),
        [
            "5 s: Switch off “Pre-vote”",
            "10 s: Make the links of follower X flap: 2 s down, 2 s up",
            "30 s: Switch on “Pre-vote”",
            "42 s: Heal all links",
            "48 s: Crash leader L",
            "54 s: Restart leader L",
        ]
    );
    let why = "The cluster has no leader.".to_owned();
    assert_eq!(
        words::progress(&Progress::Failed { step: Some(4), why }, plan),
        "It stopped at step 5, “Crash leader L”. The cluster has no leader."
    );
}

#[test]
fn a_node_keeps_its_identity_whatever_its_role_is_by_then() {
    let mut tab = Tab::new(3);
    tab.act(ClusterAction::disk(2, DiskFault::delay(200.0)));
    tab.wait(1.0).act(ClusterAction::pause(1)).now.leader = 2;
    tab.wait(1.0).act(Resume(1));
    tab.wait(1.0).act(Crash(2)).now.leader = 1;
    tab.wait(1.0).act(Restart(2));
    tab.wait(1.0).act(ShutDown(1));
    assert_eq!(
        tab.text(),
        "1/nodes=3,seconds=15/5:disk:follower:delay_ms=200/6:pause:leader/7:resume:step2/8:crash:step1/9:restart:step1/10:stop:leader"
    );
}

#[test]
fn a_follower_that_was_repaired_is_still_the_same_one() {
    let mut tab = Tab::new(3);
    tab.act(Pause {
        node: 3,
        ms: Some(1_000.0),
    });
    tab.wait(2.0)
        .act(ClusterAction::disk(3, DiskFault::delay(50.0)));
    assert_eq!(
        tab.text(),
        "1/nodes=3,seconds=12/5:pause:follower/6:resume:step1/7:disk:step1:delay_ms=50"
    );
}

#[test]
fn after_clear_it_begins_with_the_faults_and_the_settings_in_force() {
    let mut tab = Tab::new(3);
    tab.configure("succession", "off");
    (tab.now.faults.links, tab.now.faults.crashed) = (around(2, LinkFault::CUT), vec![3]);
    tab.clear();
    tab.wait(9.0).act(Restart(3));
    tab.wait(1.0).configure("succession", "on");
    assert_eq!(
        tab.text(),
        "1/nodes=3,succession=off,seconds=11/0:cut:follower-rest/0:crash:follower/5:restart:step2/6:set:succession=on"
    );
}

#[test]
fn a_shutdown_or_a_wipe_before_clear_stays_what_it_was() {
    for (action, verb) in [(ShutDown(2), "stop"), (Wipe(2), "wipe")] {
        let mut tab = Tab::new(2);
        tab.act(action).now.faults.shut_down = vec![2];
        tab.clear();
        tab.wait(9.0).act(Restart(2));
        assert_eq!(
            tab.text(),
            format!("1/nodes=2,seconds=10/0:{verb}:follower/5:restart:step1")
        );
    }
}

#[test]
fn a_closed_tab_is_one_crash_and_long_gaps_are_shortened() {
    let mut tab = Tab::new(3);
    tab.now.faults.crashed = vec![1, 3];
    tab.note(Deed::TabEnded { node: 1, epoch: 1 })
        .note(Deed::TabEnded { node: 3, epoch: 1 });
    let capture = tab.wait(80.0).act(Restart(3)).capture();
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
    assert!(words::introduction(&capture.plan, true).contains("shortened"));
    assert_eq!(words::steps(&capture.plan)[1].text, "Restart follower X");
    let capture = tab.wait(1.0).act(Restart(1)).capture();
    assert_eq!(words::steps(&capture.plan)[2].text, "Restart leader L");
}

#[test]
fn the_nodes_of_a_reloaded_tab_return_even_if_its_end_is_noticed_late() {
    let ends = [4, 5].map(|node| Deed::TabEnded { node, epoch: 1 });
    let starts = [4, 5].map(|node| Deed::Started { node, epoch: 2 });
    let mut tab = Tab::new(5);
    ends.iter().for_each(|end| _ = tab.note(end.clone()));
    tab.wait(1.0);
    starts.iter().for_each(|start| _ = tab.note(start.clone()));
    assert_eq!(
        tab.wait(3.0).act(Crash(1)).text(),
        "1/nodes=5,seconds=14/5:crash:follower,follower/6:restart:step1,step1.2/9:crash:leader"
    );
    let mut tab = Tab::new(5);
    starts
        .into_iter()
        .chain(ends)
        .for_each(|deed| _ = tab.note(deed));
    let text = tab.text();
    assert!(
        text.ends_with("/5:crash:follower/5:restart:step1/5:crash:follower/5:restart:step3"),
        "{text}"
    );
}

#[test]
fn an_automatic_restart_needs_no_step() {
    let mut tab = Tab::new(2);
    tab.act(Crash(1))
        .wait(0.2)
        .note(Deed::Started { node: 1, epoch: 2 });
    assert_eq!(tab.text(), "1/nodes=2,seconds=10/5:crash:leader");
}

#[test]
fn a_lesson_is_left_out_except_for_what_it_leaves_behind() {
    let mut tab = Tab::new(3);
    tab.act(ClusterAction::pause(3)).now.is_guided = true;
    tab.wait(1.0)
        .act(Resume(3))
        .act(Crash(1))
        .act(Restart(1))
        .act(Crash(2));
    (tab.now.is_guided, tab.now.faults.crashed) = (false, vec![2]);
    tab.wait(1.0).act(KeepWriting(Some(WriteRate::Slow)));
    assert_eq!(
        tab.text(),
        "1/nodes=3,seconds=12/5:pause:follower/6:resume:step1/6:crash:follower/7:writes:1"
    );
    assert_eq!(tab.remarks(), [Remark::Lesson]);
}

#[test]
fn changes_of_members_name_the_new_node_by_the_step_that_added_it() {
    let mut tab = Tab::new(3);
    let add = |id, learner| Add { id, learner };
    tab.change(add(None, true), 4, &[1, 2, 3], &[4]);
    tab.wait(1.0).change(Promote(4), 4, &[1, 2, 3, 4], &[]);
    tab.wait(1.0)
        .act(ClusterAction::disk(3, DiskFault::delay(9.0)));
    tab.wait(1.0).change(Replace(3), 5, &[1, 2, 4, 5], &[]);
    tab.wait(1.0).change(Remove(1), 1, &[2, 4, 5], &[]);
    // The new node 3 is not the one with the slow disk.
    tab.wait(1.0)
        .change(add(Some(3), false), 3, &[2, 3, 4, 5], &[]);
    assert_eq!(
        tab.wait(1.0).act(Crash(3)).text(),
        "1/nodes=3,seconds=16/5:add/6:promote:step1/7:disk:follower:delay_ms=9/8:replace:step3/9:remove:leader\
         /10:add/10:promote:step6/11:crash:step6"
    );
    assert_eq!(tab.remarks(), []);
    tab.now.voters.push(9);
    assert_eq!(tab.remarks(), [Remark::OtherMembers]);
}

#[test]
fn followers_are_named_one_by_one_if_a_run_would_take_a_healthier_one() {
    let mut tab = Tab::new(4);
    tab.act(Links(FaultyLink::around(2, &[1, 2, 3, 4], LinkFault::CUT)));
    assert!(tab.text().ends_with("/5:cut:follower-rest"));
    tab.wait(1.0)
        .act(ClusterAction::links([(2, 3), (3, 2)], LinkFault::default()));
    assert_eq!(
        tab.wait(1.0).act(Crash(4)).text(),
        "1/nodes=4,seconds=12/5:cut:follower-leader,follower,follower/6:heal:step1.3-step1.2,step1,step1.4/7:crash:step1.4"
    );
}

#[test]
fn a_node_that_ends_with_its_tab_was_paused_until_then() {
    let mut tab = Tab::new(3);
    tab.act(ClusterAction::pause(2)).clear();
    tab.now.faults.crashed = vec![2];
    tab.wait(9.0).note(Deed::TabEnded { node: 2, epoch: 1 });
    assert_eq!(
        tab.text(),
        "1/nodes=3,seconds=10/0:pause:follower/5:crash:step1"
    );
}

#[test]
fn a_tenth_voter_joins_at_the_start() {
    let mut tab = Tab::new(10);
    tab.now.leader = 10;
    assert_eq!(
        tab.act(Crash(10)).text(),
        "1/nodes=9,seconds=10/0:add/0:promote:step1/5:crash:leader"
    );
}

#[test]
fn settings_that_came_without_an_action_get_a_step() {
    let mut tab = Tab::new(3);
    tab.act(Crash(1)).now.settings = Change::of(&[("pre_vote", "off")]);
    assert_eq!(
        tab.wait(2.0).act(Restart(1)).text(),
        "1/nodes=3,seconds=12/5:crash:leader/7:set:pre_vote=off/7:restart:step1"
    );
}

#[test]
fn the_menu_names_what_is_unknown_or_forgotten() {
    let mut tab = Tab::new(3);
    tab.ask(Crash(2), Outcome::Failed)
        .ask(ShutDown(3), Outcome::TimedOut)
        .ask(Remove(2), Outcome::TimedOut);
    assert_eq!(tab.text(), "1/nodes=3,seconds=10/5:stop:follower");
    assert_eq!(tab.remarks(), [Remark::Unanswered]);
    (0..DONE_MAX).for_each(|_| _ = tab.act(HealAll));
    assert_eq!(tab.remarks(), [Remark::Dropped]);
    tab.clear();
    assert_eq!(tab.remarks(), [Remark::Earlier]);
}

#[test]
fn a_partition_is_one_step() {
    let ways = [1, 4]
        .into_iter()
        .flat_map(|one| [2, 3, 5].map(|other| [(one, other), (other, one)]));
    let after = LinkFaults::from_iter(ways.flatten().map(|way| (way, LinkFault::CUT)));
    let groups = groups(&LinkFaults::new(), &after, &[1, 2, 3, 4, 5]);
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
            LinkFaults::from_iter(faulty.into_iter().map(|way| {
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
