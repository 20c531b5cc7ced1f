//! Restarts nodes that failed.
//!
//! Browsers sometimes close databases, and a disk may be full for a while. The nodes then end, but their
//! stored data is intact. So the tab that hosted them restarts them: at once if the database was only closed,
//! otherwise after a delay that grows with each failure. As always, the node's lock decides which tab
//! hosts it.
//!
//! A node that was stopped on purpose stays stopped. One whose disk is damaged or was emptied must not
//! come back, and one that another tab took over already has a host.

use std::collections::BTreeMap;

use futures_util::future::join_all;
use wasm_bindgen_futures::spawn_local;

use crate::cluster::nodes::Nodes;
use crate::workers::hosting::Heard;
use browser::clock;
use model::event::Occurrence;
use model::settings::{Hosting, Revive};
use model::{ApiError, Code, State};

/// What Safari says when its process for storage has ended. All new workers of the page then fail, too.
const DEAD_CONNECTION: &str = "Indexed Database server lost";
/// How long a failed node stays down if the others have no majority without it, in milliseconds.
const URGENT_MS: f64 = 2_000.0;
/// The same if they do. This leaves time to look at what happened.
const CALM_MS: f64 = 10_000.0;
/// Each further failure doubles the delay, up to this many milliseconds.
const LONGEST_MS: f64 = 60_000.0;
/// After running for this long, a node's earlier failures no longer count, in milliseconds.
const RECOVERED_MS: f64 = 60_000.0;

/// Nodes that failed and will be restarted.
#[derive(Default)]
pub struct Restarts(BTreeMap<u64, Failures>);

/// Consecutive failures of one node.
#[derive(Clone, Copy)]
struct Failures {
    count: u32,
    last_ms: f64,
    /// Whether the database was only closed.
    closed: bool,
}

impl Failures {
    /// How long the node stays down.
    fn wait_ms(&self, is_urgent: bool) -> f64 {
        let first = match is_urgent {
            _ if self.closed && self.count == 1 => 0.0,
            true => URGENT_MS,
            false => CALM_MS,
        };
        let wait = first * f64::from(1 << (self.count - 1).min(10));
        wait.min(LONGEST_MS)
    }

    fn is_over(&self, is_urgent: bool, now: f64) -> bool {
        now - self.last_ms >= self.wait_ms(is_urgent)
    }

    /// Whether the last failure was so long ago that it no longer counts.
    fn is_past(&self, now: f64) -> bool {
        now - self.last_ms >= LONGEST_MS + RECOVERED_MS
    }
}

impl Restarts {
    /// Counts a failure.
    fn note(&mut self, id: u64, code: Code, now: f64) {
        let before = self.0.get(&id).filter(|it| !it.is_past(now));
        let failures = Failures {
            count: before.map_or(0, |it| it.count) + 1,
            last_ms: now,
            closed: code == Code::StorageClosed,
        };
        self.0.insert(id, failures);
    }

    fn forget_the_recovered(&mut self, failed: &[u64], now: f64) {
        self.0
            .retain(|id, it| failed.contains(id) || !it.is_past(now));
    }
}

/// Whether a failure with this code may be temporary. Others need the user's attention, or mean that another
/// host took over.
fn may_pass(code: Code) -> bool {
    matches!(
        code,
        Code::StorageFull
            | Code::StorageClosed
            | Code::StorageBlocked
            | Code::StorageError
            | Code::Panic
    )
}

impl Nodes {
    /// Records that a node of this tab failed. If it will be restarted, the message says so.
    pub(crate) fn with_prospect(&self, heard: Heard) -> Heard {
        match heard {
            Heard::Failed(id, mut error) => {
                if self.note_failure(id, error.code) {
                    error.message += " The node restarts by itself.";
                }
                Heard::Failed(id, error)
            }
            other => other,
        }
    }

    /// Records a failure. Returns whether this tab will restart the node.
    fn note_failure(&self, id: u64, code: Code) -> bool {
        // A worker that never managed to run its program wouldn't next time, either.
        let ran = code != Code::Panic || self.0.view.borrow().is_running(id);
        let restarts = ran && may_pass(code) && self.restarts(id);
        let noted = &mut self.0.revival.borrow_mut().restarts;
        match restarts {
            true => noted.note(id, code, clock::ticking_ms()),
            false => drop(noted.0.remove(&id)),
        }
        restarts
    }

    fn restarts(&self, id: u64) -> bool {
        let view = self.0.view.borrow();
        let is_to_run = view.members().contains(&id) && !view.record().stopped.contains(&id);
        is_to_run && self.settings().revive != Revive::Manual
    }

    /// Restarts failed nodes that are due.
    pub(crate) fn restart_the_failed(&self) {
        if self.0.revival.borrow().restarts.0.is_empty() {
            return;
        }
        let (failed, now) = (self.failed(), clock::ticking_ms());
        let is_urgent = self.check_quorum("").is_err();
        let due: Vec<u64> = {
            let noted = &mut self.0.revival.borrow_mut().restarts;
            noted.forget_the_recovered(&failed, now);
            let is_due = |id: &u64| noted.0.get(id).is_some_and(|it| it.is_over(is_urgent, now));
            failed.into_iter().filter(is_due).collect()
        };
        for id in due {
            let is_free = !self.0.hosting.has(id) && !self.0.view.borrow().is_running(id);
            if is_free && self.restarts(id) {
                let me = self.clone();
                spawn_local(async move { me.restart(id).await });
            }
        }
    }

    async fn restart(&self, id: u64) {
        let its_own = matches!(&self.settings().host, Hosting::Nodes(ids) if ids.contains(&id));
        // If it fails again, that is recorded where the failure is reported, and counts for the next delay.
        match self.host(id, false, its_own).await {
            Ok(()) => {
                self.report(id, Occurrence::Restarted);
                self.stop_if_stopped(id).await;
            }
            Err(error) if error.message.contains(DEAD_CONNECTION) => self.notice(format!(
                "Safari has lost its connection to the stored data, and this page can't get a new one. Reload \
                 the page to start node {id} again."
            )),
            Err(_) => {}
        }
    }

    /// Members that failed but whose disks are intact.
    fn failed(&self) -> Vec<u64> {
        self.down(|state| state == State::Failed)
    }

    /// Members in such a state whose disks are intact.
    fn down(&self, is_wanted: impl Fn(State) -> bool) -> Vec<u64> {
        let status = self.status();
        let members = status.nodes.iter().filter(|node| node.member);
        let down = members.filter(|node| is_wanted(node.state) && !node.has_lost_its_disk());
        down.map(|node| node.id).collect()
    }

    /// Starts all nodes that don't run and can come back, in this tab.
    ///
    /// # Errors
    /// Why one of them doesn't start. The others are started all the same.
    pub async fn start_all(&self) -> Result<(), ApiError> {
        let down = self.down(|state| matches!(state, State::Failed | State::Stopped));
        let started = down.into_iter().map(|id| self.start(id));
        join_all(started).await.into_iter().collect()
    }

    /// Whether a failed node already runs again by itself, or is about to. A user who presses *Start*
    /// can't know that, so for them it has started.
    ///
    /// # Errors
    /// Why it doesn't start.
    pub(crate) async fn recovers(&self, id: u64) -> Result<bool, ApiError> {
        if self.0.view.borrow().has_failed(id) && self.0.hosting.has(id) {
            self.0.hosting.started(id).await?;
        }
        Ok(self.0.view.borrow_mut().take_recovered(id))
    }

    /// Stops a node at the user's request. If it had failed, it no longer restarts by itself.
    pub async fn stop_for_good(&self, id: u64) -> Result<(), ApiError> {
        let has_failed = self.failed().contains(&id);
        match self.stop(id).await {
            Err(error) if has_failed && error.code == Code::NotRunning => Ok(()),
            stopped => stopped,
        }
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    /// How long a node stays down each time, if it fails again after every start.
    fn waits(code: Code, is_urgent: bool) -> Vec<f64> {
        let (mut restarts, mut now) = (Restarts::default(), 5.0);
        let mut wait = || {
            restarts.note(1, code, now);
            let failures = restarts.0[&1];
            let wait = failures.wait_ms(is_urgent);
            assert!(failures.is_over(is_urgent, now + wait));
            assert!(wait == 0.0 || !failures.is_over(is_urgent, now + wait - 1.0));
            now += wait;
            wait
        };
        (0..9).map(|_| wait()).collect()
    }

    #[test]
    fn each_failure_doubles_the_wait_up_to_a_minute() {
        let seconds =
            |waits: Vec<f64>| waits.into_iter().map(|it| it / 1_000.0).collect::<Vec<_>>();
        assert_eq!(
            seconds(waits(Code::StorageFull, true)),
            [2.0, 4.0, 8.0, 16.0, 32.0, 60.0, 60.0, 60.0, 60.0]
        );
        assert_eq!(
            seconds(waits(Code::StorageFull, false))[..5],
            [10.0, 20.0, 40.0, 60.0, 60.0]
        );
        assert_eq!(
            seconds(waits(Code::StorageClosed, true))[..3],
            [0.0, 4.0, 8.0]
        );
    }

    #[test]
    fn one_that_ran_for_long_begins_anew() {
        let mut restarts = Restarts::default();
        for _ in 0..5 {
            restarts.note(1, Code::StorageFull, 0.0);
        }
        restarts.note(1, Code::StorageFull, LONGEST_MS + RECOVERED_MS);
        assert_eq!(restarts.0[&1].wait_ms(true), URGENT_MS);
    }

    #[test]
    fn what_cannot_come_back_is_not_started() {
        for code in [
            Code::Damaged,
            Code::Forgotten,
            Code::Removed,
            Code::LostEpoch,
            Code::LockLost,
            Code::Protocol,
        ] {
            assert!(!may_pass(code), "{code}");
        }
    }
}
