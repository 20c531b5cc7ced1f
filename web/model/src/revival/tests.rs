use super::*;
use crate::cluster::tests::cluster;

/// A tab that hosts node 1.
struct Host {
    revival: Revival,
    now_ms: f64,
    cluster: ClusterState,
    settings: Settings,
    spare: Option<Vec<u64>>,
    disks: Option<Vec<u64>>,
}

const START: Output = Output::Start {
    id: 2,
    pinned: false,
};

impl Host {
    fn new(voters: u64) -> Self {
        Self {
            revival: Revival::default(),
            now_ms: 0.0,
            cluster: cluster(voters),
            settings: Settings::default(),
            spare: None,
            disks: None,
        }
    }

    fn handle(&mut self, input: Input) -> Vec<Output> {
        let tab = Tab {
            now_ms: self.now_ms,
            cluster: &self.cluster,
            settings: &self.settings,
            workers: &[Worker {
                node: 1,
                runs: true,
                pinned: false,
            }],
            spare: self.spare.as_deref(),
            disks: self.disks.as_deref(),
        };
        self.revival.handle(&tab, input)
    }

    fn kill(&mut self, id: u64) -> Vec<Output> {
        self.cluster.on_ended(id, None);
        self.handle(Input::Died(id))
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
fn a_failed_revival_is_retried_and_a_stopped_node_stopped_again() {
    let mut host = Host::new(2);
    assert_eq!(host.kill(2), [START]);
    assert_eq!(host.handle(Input::Died(2)), [], "it is being started");
    assert_eq!(
        host.handle(Input::Started(2, Err(ApiError::already_running(2)))),
        []
    );
    assert_eq!(host.handle(Input::LocksQueried), []);
    host.now_ms += DEAD_MS;
    assert_eq!(host.handle(Input::LocksQueried), [START]);
    let started = host.handle(Input::Started(2, Ok(())));
    assert_eq!(
        started,
        [
            Output::Report(2, Occurrence::Revived),
            Output::ReadRecord(2)
        ]
    );
    assert_eq!(host.handle(Input::RecordRead(2)), []);
    host.cluster.set_stopped(2, true);
    assert_eq!(host.handle(Input::RecordRead(2)), [Output::Stop(2)]);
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
        [Output::KeepSpare(vec![2, 3, 4])]
    );
    host.spare = Some(vec![2, 3, 4]);
    assert_eq!((host.kill(2), host.kill(3)), (vec![], vec![]));
    assert_eq!(
        host.handle(Input::SpareTook(3)),
        [Output::AdoptSpare(3), START]
    );
    host.cluster.set_stopped(4, true);
    assert_eq!(host.handle(Input::SpareTook(4)), [Output::EndSpare]);
    assert_eq!(host.handle(Input::Changed), [Output::KeepSpare(vec![2, 3])]);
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
