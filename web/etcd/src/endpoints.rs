//! The endpoints: which ones answer, which one to ask next, and when to retry a dead one.

use model::{ApiError, Code};

use crate::cluster::Cluster;
use crate::probe::{Access, Report};
use crate::twins::Sameness;

/// Requests for data in flight at one endpoint. Browsers open six connections per server, shared by
/// all tabs. The rest are for status requests.
const BUSY_MAX: u32 = 4;
/// How long to leave a dead endpoint alone, at first and at most, in milliseconds.
const BACKOFF_MS: f64 = 250.0;
const BACKOFF_MS_MAX: f64 = 8_000.0;
/// Time between two status requests to a member that answers, in milliseconds.
const EVERY_MS: f64 = 500.0;
/// The same while the member knows no leader. An election takes about a second.
const LEADERLESS_MS: f64 = 150.0;
/// How long to prefer other endpoints after one has kept a request waiting, in milliseconds.
const SLOW_MS: f64 = 10_000.0;

/// What a request needs from the member that handles it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestKind {
    /// It may take effect, so it is resent only if it certainly didn't.
    Write,
    /// A linearizable read. It needs a leader and can safely be repeated.
    Read,
    /// A request for a token. Like a read, but sent without a token.
    SignIn,
    /// A serializable read. Any member can answer it alone.
    Stale,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub enum Health {
    /// Not asked yet.
    #[default]
    New,
    Up,
    /// It doesn't answer, or answers wrongly. The text says why.
    Down(String),
}

#[derive(Clone, Debug, Default)]
pub struct Endpoint {
    pub url: String,
    /// Whether the user named it. Only these endpoints get tokens and requests for data. The others
    /// are advertised by members, and are only asked for their status.
    pub listed: bool,
    pub health: Health,
    pub sameness: Sameness,
    /// etcd's id of the member that last answered there; 0 if unknown.
    pub member: u64,
    /// What this page could last read there.
    pub access: Access,
    /// Learners accept only serializable reads.
    pub is_learner: bool,
    /// A member without a leader holds reads and writes for seconds, then gives up.
    pub has_leader: bool,
    /// There is no need to ask it: its member answers at another endpoint, or was removed from the
    /// cluster.
    pub is_spare: bool,
    /// Requests for data in flight.
    pub busy: u32,
    slow_until_ms: f64,
    tries: u32,
    /// When to ask for its status next.
    due_ms: f64,
}

impl Endpoint {
    pub fn new(url: String, listed: bool) -> Self {
        Self {
            url,
            listed,
            has_leader: true,
            ..Self::default()
        }
    }

    pub fn is_due(&self, now: f64) -> bool {
        self.due_ms <= now && (self.listed || !self.is_spare)
    }

    /// Notes that it is being asked. If no answer ever comes, it is asked again after a while.
    pub fn asked(&mut self, now: f64) {
        self.due_ms = now + BACKOFF_MS_MAX;
    }

    /// Another user has signed in. Ask for the status at once, because it may be readable now.
    pub fn forget_access(&mut self) {
        self.access = Access::Status;
        self.due_ms = 0.0;
    }

    /// Notes a good answer.
    pub fn up(&mut self, report: &Report, now: f64) {
        self.health = Health::Up;
        self.access = report.access;
        self.is_learner = report.is_learner;
        self.has_leader = report.has_leader();
        if report.member != 0 {
            self.member = report.member;
        }
        if [Access::Nothing, Access::BadToken].contains(&report.access) {
            // This won't change soon, and browsers log every refusal.
            return self.back_off(now);
        }
        self.tries = 0;
        self.due_ms = now
            + if self.has_leader {
                EVERY_MS
            } else {
                LEADERLESS_MS
            };
    }

    /// Notes a failure. Each further one doubles the time until the next attempt.
    pub fn down(&mut self, why: String, now: f64) {
        self.health = Health::Down(why);
        // It may come back as another version, or with other data.
        self.access = Access::Status;
        if let Sameness::Checked(_) = self.sameness {
            self.sameness = Sameness::Assumed;
        }
        self.back_off(now);
    }

    fn back_off(&mut self, now: f64) {
        let pause = BACKOFF_MS * f64::from(1_u32 << self.tries.min(16));
        self.tries += 1;
        self.due_ms = now + pause.min(BACKOFF_MS_MAX);
    }

    /// Notes that it has kept a request waiting for long.
    pub fn slow(&mut self, now: f64) {
        self.slow_until_ms = now + SLOW_MS;
    }

    /// Notes that it has answered a request for data.
    pub fn answered(&mut self) {
        self.slow_until_ms = 0.0;
    }

    pub fn is_up(&self) -> bool {
        self.health == Health::Up
    }

    fn is_slow(&self, now: f64) -> bool {
        now < self.slow_until_ms
    }

    /// Whether its member can handle such a request.
    fn can_serve(&self, kind: RequestKind) -> bool {
        let is_able = kind == RequestKind::Stale || (self.has_leader && !self.is_learner);
        let is_allowed = kind == RequestKind::SignIn || self.access != Access::BadToken;
        self.is_up() && is_able && is_allowed && !self.is_spare
    }
}

impl Cluster {
    /// The endpoints that a request may go to. With a `target`, only those of that member.
    fn candidates(&self, target: Option<u64>) -> impl Iterator<Item = &Endpoint> + Clone {
        let listed = self.endpoints.iter().filter(|endpoint| endpoint.listed);
        listed.filter(move |endpoint| target.is_none_or(|member| endpoint.member == member))
    }

    /// The endpoint to ask next: of those that can answer, the least busy one, with a preference
    /// for the leader.
    pub fn pick(&self, kind: RequestKind, target: Option<u64>, now: f64) -> Option<&str> {
        let is_free = |endpoint: &&Endpoint| endpoint.can_serve(kind) && endpoint.busy < BUSY_MAX;
        let cost = |free: &&Endpoint| (free.is_slow(now), free.busy, free.member != self.leader);
        Some(
            &self
                .candidates(target)
                .filter(is_free)
                .min_by_key(cost)?
                .url,
        )
    }

    /// The endpoint to watch. It avoids the busiest member, because a watch occupies a connection
    /// permanently.
    pub fn pick_for_watch(&self) -> Option<&str> {
        let can_serve = |endpoint: &&Endpoint| endpoint.can_serve(RequestKind::Read);
        let able = self.candidates(None).filter(can_serve);
        Some(&able.max_by_key(|able| able.member != self.leader)?.url)
    }

    /// The endpoint to ask for the list of members. Members that follow a leader know it best, and
    /// learners don't return it.
    pub fn pick_for_list(&self) -> Option<&str> {
        let has_list = |endpoint: &&Endpoint| endpoint.is_up() && !endpoint.is_learner;
        let cost = |able: &&Endpoint| (!able.has_leader, able.member != self.leader);
        Some(&self.candidates(None).filter(has_list).min_by_key(cost)?.url)
    }

    /// Whether an endpoint can answer that hasn't kept a request waiting.
    pub fn has_quick(&self, kind: RequestKind, now: f64) -> bool {
        let is_quick = |endpoint: &Endpoint| endpoint.can_serve(kind) && !endpoint.is_slow(now);
        self.candidates(None).any(is_quick)
    }

    /// What is wrong with the endpoints that the user named.
    pub fn problems(&self) -> impl Iterator<Item = &String> {
        let health = self.candidates(None).map(|endpoint| &endpoint.health);
        health.filter_map(|health| match health {
            Health::Down(why) => Some(why),
            _ => None,
        })
    }

    /// Why a request can't be served, if waiting doesn't help.
    pub fn refusal(&self, kind: RequestKind, target: Option<u64>) -> Option<ApiError> {
        let mut all = self.candidates(target);
        let is_refuted = |endpoint: &Endpoint| matches!(endpoint.sameness, Sameness::Refuted(_));
        if let Sameness::Refuted(error) = &all.clone().next()?.sameness
            && all.clone().all(is_refuted)
        {
            return Some(error.clone());
        }
        let is_learner = |endpoint: &Endpoint| endpoint.is_up() && endpoint.is_learner;
        (kind != RequestKind::Stale && all.all(is_learner)).then(|| {
            let who = match target {
                Some(_) => "This member is a learner",
                None => "All endpoints in the address are learners",
            };
            let sentence = format!(
                "{who}, and etcd's learners answer only stale reads. Ask another member, or \
                 promote it with etcdctl member promote."
            );
            ApiError::new(Code::Unsupported, sentence)
        })
    }

    /// Why no endpoint could be asked in time. `None` if those that can answer were too busy.
    pub fn unavailable(&self, kind: RequestKind, target: Option<u64>) -> Option<ApiError> {
        if self
            .candidates(target)
            .any(|endpoint| endpoint.can_serve(kind))
        {
            return None;
        }
        let find = |has_problem: fn(&Endpoint) -> bool| {
            let mut up = self.candidates(target).filter(|endpoint| endpoint.is_up());
            Some(&up.find(|up| has_problem(up))?.url)
        };
        let (code, why) = if let Some(url) = find(|up| !up.has_leader) {
            let why = "its cluster has no majority, or it is cut off from the others";
            (
                Code::NoLeader,
                format!("{url} answers, but knows no leader: {why}."),
            )
        } else if let Some(url) = find(|up| up.access == Access::BadToken) {
            let why = format!(
                "{url} does not know that this page has signed in, and issues no new token."
            );
            (Code::NoLeader, why)
        } else if let Some(url) = find(|up| up.is_spare) {
            let why = format!("{url} is no longer a member of its cluster.");
            (Code::Unreachable, why)
        } else {
            let why = match (target, self.problems().next()) {
                (Some(_), _) => "None of the endpoints that answer belongs to this member.",
                (None, Some(problem)) => problem,
                (None, None) => "No endpoint has answered yet.",
            };
            (Code::Unreachable, why.to_owned())
        };
        Some(ApiError::new(code, format!("{why} Nothing was sent.")))
    }
}

#[cfg(test)]
mod tests {
    use super::RequestKind::{Read, Stale, Write};
    use super::*;
    use crate::cluster::tests::{report, three};

    #[test]
    fn the_leader_first_then_whoever_is_free() {
        let mut cluster = three();
        assert_eq!(cluster.pick(Read, None, 0.0), Some("e2"));
        cluster.endpoints[1].busy = 1;
        assert_eq!(cluster.pick(Read, None, 0.0), Some("e1"));
        assert_eq!(cluster.pick(Read, Some(2), 0.0), Some("e2"));
        for endpoint in &mut cluster.endpoints {
            endpoint.busy = BUSY_MAX;
        }
        assert_eq!(cluster.pick(Read, None, 0.0), None);
        assert_eq!(cluster.unavailable(Read, None), None);
    }

    #[test]
    fn the_dead_are_left_alone_longer_and_longer() {
        let mut cluster = three();
        let dead = &mut cluster.endpoints[0];
        for pause in [250.0, 500.0, 1e3, 2e3, 4e3, 8e3, 8e3] {
            dead.down("dead".into(), 100.0);
            assert!(!dead.is_due(99.0 + pause) && dead.is_due(100.0 + pause));
        }
        dead.up(&report(1, 5), 9_000.0);
        dead.down("dead".into(), 9_000.0);
        assert_eq!(dead.due_ms, 9_250.0);
        assert_eq!(cluster.pick(Read, None, 0.0), Some("e2"));
        assert_eq!(cluster.pick(Read, Some(1), 0.0), None);
        assert!(cluster.unavailable(Read, Some(1)).is_some());
    }

    #[test]
    fn when_nobody_answers_it_says_why() {
        let mut cluster = three();
        cluster.endpoints[2].listed = false;
        for endpoint in &mut cluster.endpoints[..2] {
            endpoint.down(format!("{} does not answer.", endpoint.url), 0.0);
        }
        assert_eq!(cluster.pick(Read, None, 0.0), None);
        let why = ApiError::new(Code::Unreachable, "e1 does not answer. Nothing was sent.");
        assert_eq!(cluster.unavailable(Read, None), Some(why));
    }

    #[test]
    fn learners_answer_only_stale_reads() {
        let mut cluster = three();
        cluster.endpoints[1].is_learner = true;
        for kind in [Read, Write] {
            assert_eq!(cluster.pick(kind, None, 0.0), Some("e1"));
            assert_eq!(cluster.pick(kind, Some(2), 0.0), None);
            assert_eq!(cluster.refusal(kind, None), None);
            let why = cluster.refusal(kind, Some(2)).unwrap();
            assert_eq!(why.code, Code::Unsupported);
        }
        assert_eq!(cluster.pick(Stale, Some(2), 0.0), Some("e2"));
        assert_eq!(cluster.refusal(Stale, Some(2)), None);
    }

    #[test]
    fn a_member_without_a_leader_is_skipped() {
        let (mut cluster, mut alone) = (three(), report(2, 5));
        alone.leader = 0;
        cluster.endpoints[1].up(&alone, 0.0);
        assert_eq!(cluster.pick(Read, None, 0.0), Some("e1"));
        assert_eq!(cluster.pick(Read, Some(2), 0.0), None);
        assert_eq!(cluster.pick(Stale, Some(2), 0.0), Some("e2"));
        let why = cluster.unavailable(Write, Some(2)).unwrap();
        assert_eq!(why.code, Code::NoLeader);
        assert!(cluster.endpoints[1].is_due(LEADERLESS_MS));
    }

    #[test]
    fn who_keeps_others_waiting_is_asked_last() {
        let mut cluster = three();
        cluster.endpoints[1].slow(0.0);
        assert_eq!(cluster.pick(Read, None, 0.0), Some("e1"));
        cluster.endpoints[0].busy = BUSY_MAX - 1;
        cluster.endpoints[2].busy = BUSY_MAX;
        assert_eq!(cluster.pick(Read, None, 0.0), Some("e1"));
        cluster.endpoints[0].busy = BUSY_MAX;
        assert_eq!(cluster.pick(Read, None, 0.0), Some("e2"));
        cluster.endpoints[0].slow(0.0);
        cluster.endpoints[2].slow(0.0);
        assert!(!cluster.has_quick(Read, 1.0) && cluster.has_quick(Read, SLOW_MS));
        cluster.endpoints[1].answered();
        assert!(cluster.has_quick(Read, 1.0));
    }
}
