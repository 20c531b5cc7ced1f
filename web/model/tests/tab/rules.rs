//! The rules of the tabs. Some are checked after every event, and the others whenever the faults have stopped.

use std::collections::{BTreeMap, BTreeSet};

use model::protocol::messages::{NodeCall, Reply, TabMessage};
use model::recording::event::Occurrence;
use model::recording::point::{Ending, What};
use model::settings::{Hosting, Revive};
use model::tab::{Action, Command, Placement};
use model::{Code, Update};

use crate::world::{Agent, PageId, World};

#[derive(Default)]
pub struct Rules {
    open: BTreeMap<u64, OpenCommand>,
    nodes: BTreeMap<u64, Node>,
    opened_ms: BTreeMap<PageId, u64>,
    /// For each node and epoch: when a tab first reported its end, and the last cause in each tab.
    ends: BTreeMap<(u64, u64), (u64, BTreeMap<PageId, Ending>)>,
    /// The epochs that each tab has shown as running.
    seen: BTreeSet<(PageId, u64, u64)>,
    /// The epochs whose own tabs have announced an end without a cause.
    unexplained: BTreeSet<(u64, u64)>,
    last_query_ms: u64,
}

struct OpenCommand {
    page: PageId,
    node: u64,
    kind: Kind,
    /// Whether nothing can have undone it that the visitor has asked for.
    is_alone: bool,
}

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Start,
    TakeOver,
    Stop,
    Pause,
    /// A resumption, or a pause that ends by itself.
    Resume,
    Other,
}

#[derive(Default)]
struct Node {
    must_stay_stopped: bool,
    /// The epoch that must stay paused.
    must_stay_paused: Option<u64>,
    /// Whether a command that is no longer open may still take effect.
    is_in_doubt: bool,
    /// How many crashes were asked for, and have not happened.
    crashes_left: u64,
}

impl Kind {
    fn undoes(self, other: Self) -> bool {
        matches!(
            (self, other),
            (Self::Start | Self::TakeOver, Self::Stop) | (Self::Resume, Self::Pause)
        )
    }
}

impl Rules {
    pub fn on_opened(&mut self, page: PageId, now_ms: u64) {
        self.opened_ms.insert(page, now_ms);
    }

    pub fn on_closed(&mut self, page: PageId) {
        for (_, open) in self.open.extract_if(.., |_, open| open.page == page) {
            self.nodes.entry(open.node).or_default().is_in_doubt = true;
        }
    }
}

impl World {
    pub fn check_command(&mut self, page: PageId, number: u64, command: &Command) {
        let (id, kind) = match *command {
            Command::Start(node) | Command::StartIn(node, _) => (node, Kind::Start),
            Command::TakeOver(node) => (node, Kind::TakeOver),
            Command::Stop(node) => (node, Kind::Stop),
            Command::Call { node, call, .. } => match call {
                NodeCall::Pause { ms: None } => (node, Kind::Pause),
                NodeCall::Pause { .. } | NodeCall::Resume => (node, Kind::Resume),
                _ => (node, Kind::Other),
            },
            _ => (0, Kind::Other),
        };
        let is_awaited = self
            .workers
            .values()
            .any(|it| it.node == Some(id) && it.waits && it.epoch.is_none());
        let node = self.rules.nodes.entry(id).or_default();
        let mut is_alone = !node.is_in_doubt && !is_awaited;
        for open in self.rules.open.values_mut().filter(|open| open.node == id) {
            open.is_alone &= !kind.undoes(open.kind);
            is_alone &= !open.kind.undoes(kind);
        }
        node.must_stay_stopped &= !kind.undoes(Kind::Stop);
        node.must_stay_paused.take_if(|_| kind.undoes(Kind::Pause));
        node.crashes_left += u64::from(matches!(
            command,
            Command::Call {
                call: NodeCall::Crash,
                ..
            }
        ));
        // Its answer can come from the start in this tab, while the other tab is still loading a worker.
        node.is_in_doubt |= matches!(command, Command::StartIn(..));
        let open = OpenCommand {
            page,
            node: id,
            kind,
            is_alone,
        };
        self.rules.open.insert(number, open);
    }

    pub fn check_action(&mut self, page: PageId, action: &Action) {
        match action {
            Action::Answer(number, reply) => self.check_answer(*number, reply),
            Action::QueryLocks(_) => self.rules.last_query_ms = self.now_ms,
            Action::Send(TabMessage::Event { node, what, .. }) => {
                self.note(format!("page {page} reports of node {node}: {what:?}"));
                if *what == Occurrence::Crashed {
                    let left = &mut self.rules.nodes.entry(*node).or_default().crashes_left;
                    *left = left
                        .checked_sub(1)
                        .expect("one command crashed two workers");
                }
            }
            Action::Send(TabMessage::Ended {
                node,
                end: Some(end),
                ..
            }) if end.ending == Ending::Unknown => {
                self.rules.unexplained.insert((*node, end.epoch));
            }
            Action::Publish(Update::Points(points)) => {
                for point in points {
                    if let What::Ended(ending) = point.what {
                        self.check_end(page, point.node, point.turn.epoch, ending);
                    }
                }
            }
            _ => {}
        }
    }

    fn check_answer(&mut self, number: u64, reply: &Reply) {
        self.note(format!(
            "#{number} is answered: {:?}",
            reply.as_ref().map_err(|error| &error.message)
        ));
        let open = self.rules.open.remove(&number);
        let open = open.unwrap_or_else(|| panic!("#{number} has a second answer"));
        let code = reply.as_ref().err().map(|error| error.code);
        if code == Some(Code::Timeout) {
            self.count("a command timed out");
        }
        let host = self.host_of(open.node).map(|agent| &self.workers[&agent]);
        let paused = host
            .filter(|host| host.is_paused)
            .and_then(|host| host.epoch);
        let node = self.rules.nodes.entry(open.node).or_default();
        node.is_in_doubt |= code == Some(Code::Timeout);
        match (open.kind, code) {
            _ if !open.is_alone => {}
            (Kind::Stop, None | Some(Code::NotRunning)) => {
                node.must_stay_stopped = self.record.members.contains(&open.node);
                self.count("a node had to stay stopped");
            }
            (Kind::Pause, None) => {
                node.must_stay_paused = paused;
                self.count("a node had to stay paused");
            }
            _ => {}
        }
    }

    /// A tab reports an end only after it has happened, and again only to give a more exact cause.
    fn check_end(&mut self, page: PageId, node: u64, epoch: u64, ending: Ending) {
        self.note(format!(
            "page {page} records the end of epoch {epoch} of node {node}: {ending:?}"
        ));
        let runs = |it: &crate::workers::Worker| it.node == Some(node) && it.epoch == Some(epoch);
        // A worker whose lock was stolen runs until it is told.
        let is_newest = self.disks[&node].epoch == epoch;
        let has_lock = |agent| {
            self.locks
                .of(agent)
                .contains(&crate::locks::Name::Alive(node))
        };
        assert!(
            !is_newest
                || !self
                    .workers
                    .iter()
                    .any(|(agent, it)| runs(it) && has_lock(*agent)),
            "page {page} says that node {node} has ended, but it runs"
        );
        let (_, causes) = self
            .rules
            .ends
            .entry((node, epoch))
            .or_insert((self.now_ms, BTreeMap::new()));
        let before = causes.insert(page, ending);
        assert!(
            before < Some(ending),
            "page {page} reports an end of node {node} twice"
        );
    }

    /// Every worker that was given a node is that node's only worker in its tab, and the tab knows of it.
    pub fn check_owners(&mut self, page: PageId) {
        let tab = &self.pages[&page].tab;
        let own = self
            .workers
            .keys()
            .filter(|agent| matches!(agent, Agent::Worker(of, _) if *of == page));
        let known = self
            .disks
            .keys()
            .filter(|node| tab.placement(**node).has_worker_here());
        let spares = own.count().checked_sub(known.count());
        assert!(
            matches!(spares, Some(0..=2)),
            "page {page} has lost count of its workers"
        );
        for node in tab.cluster().running() {
            let epoch = tab.cluster().node(node).epoch;
            self.rules
                .seen
                .extend((epoch > 0).then_some((page, node, epoch)));
        }
    }

    /// Lets the faults end, and checks that the tabs then agree with each other and with what has happened.
    pub fn settle(&mut self) {
        let thaws = self.pages.values().map(|page| page.frozen_until_ms);
        let repairs = self.disks.values().map(|disk| disk.hangs_until_ms);
        let over_ms = thaws.chain(repairs).max().unwrap_or(0);
        self.run_for(over_ms.saturating_sub(self.now_ms));
        self.slow_percent = 0;
        self.run_for(12_000);
        // A node that has failed is restarted after up to a minute.
        for _ in 0..15 {
            let restarts = |page: &crate::world::Page| {
                let failure =
                    |node: &u64| page.tab.cluster().failure(*node).map(|error| error.code);
                self.record
                    .to_run()
                    .iter()
                    .any(|node| failure(node) == Some(Code::StorageFull))
            };
            if self.pages.values().any(restarts) {
                self.run_for(5_000);
            }
        }
        self.run_for(3_000);
        self.note("the faults are over".to_owned());
        assert!(
            self.rules.last_query_ms + 2_000 < self.now_ms,
            "a tab keeps querying the locks"
        );
        for (number, open) in &self.rules.open {
            let waits = self.pages[&open.page].tab.placement(open.node) == Placement::AwaitingLock;
            assert!(
                open.kind == Kind::TakeOver && waits,
                "#{number} has no answer"
            );
        }
        for (agent, worker) in &self.workers {
            assert!(
                !worker.has_ended,
                "{agent:?} has ended, and its page still keeps it"
            );
        }
        for node in Vec::from_iter(self.disks.keys().copied()) {
            self.check_placements(node);
            self.check_wishes(node);
        }
        self.check_causes();
    }

    fn check_placements(&self, node: u64) {
        let host = self.host_of(node).map(|agent| match agent {
            Agent::Worker(page, _) => page,
            _ => unreachable!(),
        });
        for (id, page) in &self.pages {
            let (placement, cluster) = (page.tab.placement(node), page.tab.cluster());
            let is_right = match placement {
                Placement::Down => host.is_none(),
                Placement::Starting => false,
                Placement::Here => host == Some(*id),
                Placement::Elsewhere | Placement::AwaitingLock => host.is_some_and(|it| it != *id),
            };
            assert!(
                is_right,
                "node {node} runs in page {host:?}, but page {id} says {placement:?}"
            );
            assert_eq!(
                cluster.is_running(node),
                host.is_some(),
                "node {node} in page {id}"
            );
            if let Some(host) = host {
                assert_eq!(
                    cluster.tab_of(node),
                    Some(&self.pages[&host].name),
                    "page {id}"
                );
                assert_eq!(
                    cluster.failure(node),
                    None,
                    "node {node} runs, says page {id}"
                );
            }
            assert_eq!(cluster.record.stopped, self.record.stopped, "page {id}");
        }
    }

    fn check_wishes(&mut self, id: u64) {
        let host = self.host_of(id).map(|agent| &self.workers[&agent]);
        let node = self.rules.nodes.entry(id).or_default();
        node.is_in_doubt = false;
        if node.must_stay_stopped {
            assert!(host.is_none(), "node {id} was stopped, and runs again");
        }
        if let Some(host) = host.filter(|host| host.epoch == node.must_stay_paused) {
            assert!(
                host.is_paused,
                "node {id} was paused, and has resumed by itself"
            );
        }
        // A tab revives only a node whose status it has had.
        let revives = |page: &crate::world::Page| {
            let cluster = page.tab.cluster();
            let hosts = page.host != Hosting::None && !page.tab.here().is_empty();
            hosts && cluster.dead().any(|dead| dead == id) && cluster.failure(id).is_none()
        };
        if self.revive == Revive::All
            && self.record.to_run().contains(&id)
            && self.pages.values().any(revives)
        {
            assert!(host.is_some(), "no tab revives node {id}");
        }
    }

    fn check_causes(&self) {
        for &(page, node, epoch) in &self.rules.seen {
            let runs = self.host_of(node).is_some() && self.disks[&node].epoch == epoch;
            let ends = self.rules.ends.get(&(node, epoch));
            assert!(
                runs || !self.pages.contains_key(&page)
                    || ends.is_some_and(|(_, by)| by.contains_key(&page)),
                "page {page} has missed the end of epoch {epoch} of node {node}"
            );
        }
        for ((node, epoch), (at_ms, causes)) in &self.rules.ends {
            // If the worker's tab ends too, another tab may notice that first, and blame it.
            if self.rules.unexplained.contains(&(*node, *epoch)) {
                assert!(causes.values().all(|cause| *cause <= Ending::TabClosed));
                continue;
            }
            let was_there = |page: &PageId| {
                self.pages.contains_key(page) && self.rules.opened_ms[page] < *at_ms
            };
            let known = BTreeSet::from_iter(
                causes
                    .iter()
                    .filter(|(page, _)| was_there(page))
                    .map(|(_, cause)| cause),
            );
            assert!(
                known.len() <= 1,
                "the tabs disagree why epoch {epoch} of node {node} ended: {causes:?}"
            );
        }
    }

    /// The visitor can bring back every member that has its disk.
    pub fn start_all(&mut self) {
        for node in self.record.members.clone() {
            if self.host_of(node).is_none() {
                let page = *self
                    .random
                    .choice(Vec::from_iter(self.pages.keys()))
                    .unwrap();
                // Once a tab hosts a node, it may revive the others itself.
                let reply = self.ask(page, Command::Start(node));
                self.run_for(200);
                let is_lost = self.disks[&node].is_lost;
                assert_eq!(
                    self.host_of(node).is_none(),
                    is_lost,
                    "the start of node {node}: {reply:?}"
                );
                assert!(is_lost || !self.record.stopped.contains(&node));
            }
        }
    }
}
