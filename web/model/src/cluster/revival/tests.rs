use super::*;
use crate::cluster::state::tests::cluster;
use crate::{NodeStatus, Role};

/// A tab that hosts node 1, unless `hosted` is changed.
struct Host {
    revival: Revival,
    now_ms: f64,
    cluster: ClusterState,
    settings: Settings,
    hosted: Vec<u64>,
    spares: Spares,
    disks: Option<Vec<u64>>,
}

const START: Output = Output::Start(2);

impl Host {
    fn new(voters: u64) -> Self {
        Self {
            revival: Revival::default(),
            now_ms: 0.0,
            cluster: cluster(voters),
            settings: Settings::default(),
            hosted: vec![1],
            spares: Spares::default(),
            disks: None,
        }
    }

    fn handle(&mut self, input: Input) -> Vec<Output> {
        let worker = |node: &u64| Worker {
            node: *node,
            runs: true,
            pinned: false,
        };
        let tab = Context {
            now_ms: self.now_ms,
            cluster: &self.cluster,
            settings: &self.settings,
            workers: &self.hosted.iter().map(worker).collect::<Vec<_>>(),
            spares: &self.spares,
            disks: self.disks.as_deref(),
        };
        self.revival.handle(&tab, input)
    }

    fn kill(&mut self, id: u64) -> Vec<Output> {
        self.cluster.on_ended(id, None);
        self.hosted.retain(|other| *other != id);
        self.handle(Input::Died)
    }

    /// Changes a node's status. Returns the node that this tab then asks to campaign.
    fn report(&mut self, id: u64, change: impl Fn(&mut NodeStatus)) -> Option<u64> {
        let mut status = self.cluster.report(id).expect("it has reported").clone();
        change(&mut status);
        self.cluster.on_status(0.0, "A-1".to_owned(), status);
        self.handle(Input::Changed)
            .iter()
            .find_map(|output| match output {
                Output::Campaign(id) => Some(*id),
                _ => None,
            })
    }

    /// The same for a node that has started again, with the term and index of its last entry.
    fn restart(&mut self, id: u64, (term, index): (u64, u64)) -> Option<u64> {
        self.report(id, |node| {
            (node.epoch, node.role, node.leader) = (node.epoch + 1, Role::Follower, 0);
            (node.terms, node.last_index) = (vec![(1, term)], index);
        })
    }

    /// Lets node 2 fail, and returns after how many seconds it is started again, if ever.
    fn fail(&mut self, code: Code) -> Option<u32> {
        let will_restart = self.handle(Input::Failed(2, code)) == [Output::WillRestart(2)];
        self.cluster.on_ended(2, Some(ApiError::new(code, "")));
        let since_ms = self.now_ms;
        let delay = (0..200).find(|second| {
            self.now_ms = since_ms + f64::from(*second) * 1_000.0;
            self.handle(Input::LocksQueried) == [START]
        });
        assert_eq!(will_restart, delay.is_some());
        self.handle(Input::Started(2, Ok(())));
        delay
    }
}

#[test]
fn only_a_node_that_should_run_is_revived() {
    let revives = |voters, change: fn(&mut Host)| {
        let mut host = Host::new(voters);
        change(&mut host);
        host.kill(2) == [START]
    };
    assert!(revives(2, |_| {}));
    assert!(revives(3, |host| host.settings.revive = Revive::All));
    assert!(!revives(3, |_| {}));
    assert!(!revives(2, |host| host.settings.revive = Revive::Manual));
    assert!(!revives(2, |host| host.cluster.set_stopped(2, true)));
    assert!(!revives(2, |host| host.cluster.record.unconfirmed.push(2)));
    assert!(!revives(2, |host| host.disks = Some(vec![1])));
    assert!(!revives(2, |host| host
        .cluster
        .on_ended(2, Some(ApiError::new(Code::Damaged, "")))));
}

#[test]
fn a_failed_revival_is_retried() {
    let mut host = Host::new(2);
    assert_eq!(host.kill(2), [START]);
    assert_eq!(host.handle(Input::Died), [], "it is being started");
    assert_eq!(
        host.handle(Input::Started(2, Err(ApiError::already_running(2)))),
        []
    );
    assert_eq!(host.handle(Input::LocksQueried), []);
    host.now_ms += DEAD_MS;
    assert_eq!(host.handle(Input::LocksQueried), [START]);
    let started = host.handle(Input::Started(2, Ok(())));
    assert_eq!(started, [Output::Report(2, Occurrence::Revived)]);
}

#[test]
fn the_spare_takes_one_node_and_the_page_starts_the_others() {
    let mut host = Host::new(4);
    assert_eq!(host.handle(Input::Changed), []);
    host.settings.revive = Revive::All;
    assert_eq!(
        host.handle(Input::Changed),
        [Output::SetSpareTimer { ms: SPARE_AFTER_MS }]
    );
    assert_eq!(host.handle(Input::Changed), []);
    assert_eq!(
        host.handle(Input::SpareTimer),
        [Output::KeepSpare(0, vec![2, 3, 4])]
    );
    host.spares[0] = Some(vec![2, 3, 4]);
    assert_eq!((host.kill(2), host.kill(3)), (vec![], vec![]));
    assert_eq!(
        host.handle(Input::SpareTook(0, 3)),
        [Output::AdoptSpare(0, 3), START]
    );
    host.cluster.set_stopped(4, true);
    assert_eq!(host.handle(Input::SpareTook(0, 4)), [Output::EndSpare(0)]);
    assert_eq!(
        host.handle(Input::Changed),
        [Output::KeepSpare(0, vec![2, 3])]
    );
}

#[test]
fn a_tab_without_nodes_revives_only_when_none_is_left() {
    let revived = |change: fn(&mut Host)| {
        let mut host = Host::new(2);
        host.hosted.clear();
        change(&mut host);
        assert_eq!(host.kill(1), [], "the tab of node 2 revives it");
        host.kill(2).len()
    };
    assert_eq!(revived(|_| {}), 2);
    assert_eq!(revived(|host| host.cluster.set_stopped(1, true)), 1);
    assert_eq!(revived(|host| host.settings.host = Hosting::None), 0);
    assert_eq!(revived(|host| host.settings.revive = Revive::Manual), 0);
}

#[test]
fn two_nodes_have_a_spare_each_however_often_they_die() {
    let mut host = Host::new(2);
    let keep = [Output::KeepSpare(0, vec![1]), Output::KeepSpare(1, vec![2])];
    for _ in 0..1_000 {
        (host.hosted, host.spares) = (vec![1, 2], Spares::default());
        host.cluster.set_running([1, 2].into());
        assert_eq!(
            host.handle(Input::Changed),
            [Output::SetSpareTimer { ms: SPARE_AFTER_MS }]
        );
        assert_eq!(host.handle(Input::SpareTimer), keep);
        host.spares = [Some(vec![1]), Some(vec![2])];
        assert_eq!((host.kill(1), host.kill(2)), (vec![], vec![]));
        assert_eq!(host.handle(Input::Changed), keep);
        for (slot, id) in [(0, 1), (1, 2)] {
            assert_eq!(
                host.handle(Input::SpareTook(slot, id)),
                [Output::AdoptSpare(slot, id)]
            );
            host.handle(Input::Started(id, Ok(())));
        }
        host.now_ms += 300.0;
    }
}

#[test]
fn the_best_log_campaigns_once_when_both_are_back() {
    let restarted = |logs: [(u64, u64); 2], change: fn(&mut Host)| {
        let mut host = Host::new(2);
        host.hosted = vec![1, 2];
        change(&mut host);
        assert_eq!(host.report(2, |node| node.leader = 1), None);
        assert_eq!(host.restart(1, logs[0]), None, "node 2 is the successor");
        (host.restart(2, logs[1]), host)
    };
    let equal = [(2, 5); 2];
    assert_eq!(restarted([(2, 5), (2, 6)], |_| {}).0, Some(2));
    assert_eq!(restarted([(2, 6), (3, 5)], |_| {}).0, Some(2));
    assert_eq!(restarted(equal, |host| host.hosted = vec![2]).0, None);
    assert_eq!(
        restarted(equal, |host| host.settings.succession = false).0,
        None
    );

    let (first, mut host) = restarted(equal, |_| {});
    assert_eq!(first, Some(1));
    assert_eq!(host.report(1, |node| node.role = Role::Precandidate), None);
    let hears_of_later_term =
        |node: &mut NodeStatus| (node.role, node.term) = (Role::Follower, node.term + 1);
    assert_eq!(host.report(1, hears_of_later_term), Some(1));
    assert_eq!(host.report(1, |node| node.role = Role::Candidate), None);
    assert_eq!(host.report(1, hears_of_later_term), None);
}

#[test]
fn each_failure_doubles_the_delay_up_to_a_minute() {
    let delays = |voters, code| {
        let mut host = Host::new(voters);
        let delays: Vec<u32> = (0..7).filter_map(|_| host.fail(code)).collect();
        host.now_ms += 60_000.0;
        assert_eq!(
            host.fail(code),
            delays.first().copied(),
            "after a minute it has recovered"
        );
        delays
    };
    assert_eq!(delays(2, Code::StorageFull), [2, 4, 8, 16, 32, 60, 60]);
    assert_eq!(delays(3, Code::StorageFull), [10, 20, 40, 60, 60, 60, 60]);
    assert_eq!(delays(2, Code::StorageClosed)[..3], [0, 4, 8]);
    for code in [
        Code::Damaged,
        Code::Forgotten,
        Code::Removed,
        Code::LostEpoch,
        Code::LockLost,
        Code::Protocol,
    ] {
        assert_eq!(delays(2, code), [0; 0], "{code}");
    }
}
