//! The endpoints: which ones answer, which one to ask next, and when to retry a dead one.

use super::probe::{Access, Look};
use super::twins::Sameness;
use model::{ApiError, Code};

/// Requests for data in flight at one endpoint. Browsers open six connections per server, shared by all tabs.
/// The rest are for status requests.
const BUSY_MAX: u32 = 4;
/// How long to leave a dead endpoint alone, at first and at most, in milliseconds.
const REST_MS: f64 = 250.0;
const REST_MS_MAX: f64 = 8_000.0;
/// Time between two status requests to a member that answers, in milliseconds.
const EVERY_MS: f64 = 500.0;
/// The same while the member knows no leader. An election takes about a second.
const EVERY_MS_LEADERLESS: f64 = 150.0;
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

#[derive(Clone, Debug, PartialEq)]
pub enum Health {
    /// Not asked yet.
    New,
    Up,
    /// It doesn't answer, or answers wrongly. The text says why.
    Down(String),
}

#[derive(Clone, Debug)]
pub struct Endpoint {
    pub url: String,
    /// Whether the user named it. Only these endpoints get tokens and requests for data. The others are
    /// advertised by members, and are only asked for their status.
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
    /// There is no need to ask it: its member answers at another endpoint, or was removed from the cluster.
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
            health: Health::New,
            sameness: Sameness::Assumed,
            member: 0,
            access: Access::Status,
            is_learner: false,
            has_leader: true,
            is_spare: false,
            busy: 0,
            slow_until_ms: 0.0,
            tries: 0,
            due_ms: 0.0,
        }
    }

    pub fn is_due(&self, now: f64) -> bool {
        self.due_ms <= now && (self.listed || !self.is_spare)
    }

    /// Notes that it is being asked. If no answer ever comes, it is asked again after a while.
    pub fn asked(&mut self, now: f64) {
        self.due_ms = now + REST_MS_MAX;
    }

    /// Another user has signed in. Ask for the status at once, because it may be readable now.
    pub fn forget_access(&mut self) {
        self.access = Access::Status;
        self.due_ms = 0.0;
    }

    /// Notes a good answer.
    pub fn up(&mut self, look: &Look, now: f64) {
        self.health = Health::Up;
        self.access = look.access;
        self.is_learner = look.is_learner;
        self.has_leader = look.has_leader();
        if look.member != 0 {
            self.member = look.member;
        }
        if [Access::Nothing, Access::BadToken].contains(&look.access) {
            // This won't change soon, and browsers log every refusal.
            return self.rest(now);
        }
        self.tries = 0;
        let every_ms = match self.has_leader {
            true => EVERY_MS,
            false => EVERY_MS_LEADERLESS,
        };
        self.due_ms = now + every_ms;
    }

    /// Notes a failure. Each further one doubles the time until the next attempt.
    pub fn down(&mut self, why: String, now: f64) {
        self.health = Health::Down(why);
        // It may come back as another version, or with other data.
        self.access = Access::Status;
        if let Sameness::Checked(_) = self.sameness {
            self.sameness = Sameness::Assumed;
        }
        self.rest(now);
    }

    fn rest(&mut self, now: f64) {
        let rest = REST_MS * f64::from(1_u32 << self.tries.min(16));
        self.tries += 1;
        self.due_ms = now + rest.min(REST_MS_MAX);
    }

    /// Notes that it has kept a request waiting for long.
    pub fn slow(&mut self, now: f64) {
        self.slow_until_ms = now + SLOW_MS;
    }

    /// Notes that it has answered a request for data.
    pub fn answered(&mut self) {
        self.slow_until_ms = 0.0;
    }

    fn is_slow(&self, now: f64) -> bool {
        now < self.slow_until_ms
    }

    /// Whether a request for this target may go there.
    fn is_meant(&self, target: Option<u64>) -> bool {
        self.listed && target.is_none_or(|member| self.member == member)
    }

    /// Whether its member can handle such a request.
    fn can(&self, kind: RequestKind) -> bool {
        let is_able = kind == RequestKind::Stale || (self.has_leader && !self.is_learner);
        let is_allowed = kind == RequestKind::SignIn || self.access != Access::BadToken;
        self.health == Health::Up && is_able && is_allowed && !self.is_spare
    }
}

/// The endpoint to ask next: of those that can answer, the least busy one, with a preference for the leader.
pub fn pick(
    all: &[Endpoint],
    kind: RequestKind,
    target: Option<u64>,
    leader: u64,
    now: f64,
) -> Option<usize> {
    let fit = |it: &&Endpoint| it.is_meant(target) && it.can(kind) && it.busy < BUSY_MAX;
    let fit = all.iter().enumerate().filter(|(_, it)| fit(it));
    let least = fit.min_by_key(|(_, it)| (it.is_slow(now), it.busy, it.member != leader));
    least.map(|(at, _)| at)
}

/// The endpoint to watch. It avoids the busiest member, because a watch occupies a connection permanently.
pub fn for_watch(all: &[Endpoint], leader: u64) -> Option<&Endpoint> {
    let fit = all
        .iter()
        .filter(|it| it.listed && it.can(RequestKind::Read));
    fit.max_by_key(|it| it.member != leader)
}

/// Whether an endpoint can answer that hasn't kept a request waiting.
pub fn has_quick(all: &[Endpoint], kind: RequestKind, now: f64) -> bool {
    all.iter()
        .any(|it| it.is_meant(None) && it.can(kind) && !it.is_slow(now))
}

/// Why a request can't be served, if waiting doesn't help.
pub fn refusal(all: &[Endpoint], kind: RequestKind, target: Option<u64>) -> Option<ApiError> {
    let mut meant = all.iter().filter(|it| it.is_meant(target)).peekable();
    let first = *meant.peek()?;
    let is_refuted = |it: &Endpoint| matches!(it.sameness, Sameness::Refuted(_));
    if let Sameness::Refuted(error) = &first.sameness
        && meant.clone().all(is_refuted)
    {
        return Some(error.clone());
    }
    let refuses = |it: &Endpoint| it.health == Health::Up && it.is_learner;
    (kind != RequestKind::Stale && meant.all(refuses)).then(|| {
        let who = match target {
            Some(_) => "This member is a learner",
            None => "All endpoints in the address are learners",
        };
        let sentence = format!(
            "{who}, and etcd's learners answer only stale reads. Ask another member, or promote it \
             with etcdctl member promote."
        );
        ApiError::new(Code::Unsupported, sentence)
    })
}

/// Why no endpoint could be asked in time. `None` if those that can answer were too busy.
pub fn nobody(all: &[Endpoint], kind: RequestKind, target: Option<u64>) -> Option<ApiError> {
    let meant = || all.iter().filter(|it| it.is_meant(target));
    if meant().any(|it| it.can(kind)) {
        return None;
    }
    if let Some(leaderless) = meant().find(|it| it.health == Health::Up && !it.has_leader) {
        let sentence = format!(
            "{} answers, but knows no leader: its cluster has no majority, or it is cut off from \
             the others. Nothing was sent.",
            leaderless.url
        );
        return Some(ApiError::new(Code::NoLeader, sentence));
    }
    let is_lost = |it: &&Endpoint| it.health == Health::Up && it.access == Access::BadToken;
    if let Some(lost) = meant().find(is_lost) {
        let sentence = format!(
            "{} does not know that this page has signed in, and issues no new token: it may be cut \
             off from the others, or belong to another cluster. Nothing was sent.",
            lost.url
        );
        return Some(ApiError::new(Code::NoLeader, sentence));
    }
    if let Some(removed) = meant().find(|it| it.health == Health::Up && it.is_spare) {
        let sentence = format!(
            "{} is no longer a member of its cluster. Nothing was sent.",
            removed.url
        );
        return Some(ApiError::new(Code::Unreachable, sentence));
    }
    if target.is_some() {
        let sentence =
            "None of the endpoints that answer belongs to this member. Nothing was sent.";
        return Some(ApiError::new(Code::Unreachable, sentence));
    }
    let why = meant().find_map(|it| match &it.health {
        Health::Down(why) => Some(why.clone()),
        _ => None,
    });
    let why = why.unwrap_or_else(|| "No endpoint has answered yet.".into());
    Some(ApiError::new(
        Code::Unreachable,
        format!("{why} Nothing was sent."),
    ))
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    fn look(member: u64) -> Look {
        Look {
            member,
            leader: 2,
            commit: 7,
            ..Look::default()
        }
    }

    fn three() -> Vec<Endpoint> {
        let mut all: Vec<_> = (1..=3)
            .map(|n| Endpoint::new(format!("http://e{n}"), true))
            .collect();
        for (n, endpoint) in all.iter_mut().enumerate() {
            endpoint.up(&look(n as u64 + 1), 0.0);
        }
        all
    }

    /// Picks an endpoint for a linearizable read.
    fn pick_one(all: &[Endpoint], target: Option<u64>) -> Option<usize> {
        pick(all, RequestKind::Read, target, 2, 0.0)
    }

    #[test]
    fn the_leader_first_then_whoever_is_free() {
        let mut all = three();
        assert_eq!(pick_one(&all, None), Some(1));
        all[1].busy = 1;
        assert_eq!(pick_one(&all, None), Some(0));
        assert_eq!(pick_one(&all, Some(2)), Some(1));
        all.iter_mut().for_each(|it| it.busy = BUSY_MAX);
        assert_eq!(pick_one(&all, None), None);
        assert_eq!(nobody(&all, RequestKind::Read, None), None);
    }

    #[test]
    fn the_dead_rest_longer_and_longer() {
        let mut all = three();
        let mut rests = vec![];
        for _ in 0..8 {
            all[0].down("dead".into(), 100.0);
            rests.push(all[0].due_ms - 100.0);
        }
        assert_eq!(&rests[..3], &[250.0, 500.0, 1_000.0]);
        assert_eq!(rests[7], REST_MS_MAX);
        assert!(!all[0].is_due(8_099.0) && all[0].is_due(8_100.0));
        assert_eq!(pick_one(&all, None), Some(1));
        assert_eq!(pick_one(&all, Some(1)), None);
        assert!(nobody(&all, RequestKind::Read, Some(1)).is_some());
        all[0].up(&look(1), 9_000.0);
        all[0].down("dead".into(), 9_000.0);
        assert_eq!(all[0].due_ms, 9_250.0);
    }

    #[test]
    fn when_nobody_answers_it_says_why() {
        let mut all = three();
        all.push(Endpoint::new("http://own".into(), false));
        all[3].up(&look(4), 0.0);
        for endpoint in &mut all[..3] {
            endpoint.down(format!("{} does not answer.", endpoint.url), 0.0);
        }
        assert_eq!(pick_one(&all, None), None);
        let why = nobody(&all, RequestKind::Read, None).unwrap();
        assert_eq!(
            (why.code, &why.message[..]),
            (
                Code::Unreachable,
                "http://e1 does not answer. Nothing was sent."
            )
        );
    }

    #[test]
    fn learners_answer_only_stale_reads() {
        let mut all = three();
        all[1].is_learner = true;
        for kind in [RequestKind::Read, RequestKind::Write] {
            assert_eq!(pick(&all, kind, None, 2, 0.0), Some(0));
            assert_eq!(pick(&all, kind, Some(2), 2, 0.0), None);
            assert_eq!(refusal(&all, kind, None), None);
            let why = refusal(&all, kind, Some(2)).unwrap();
            assert_eq!(why.code, Code::Unsupported);
        }
        assert_eq!(pick(&all, RequestKind::Stale, Some(2), 2, 0.0), Some(1));
        assert_eq!(refusal(&all, RequestKind::Stale, Some(2)), None);
    }

    #[test]
    fn a_member_without_a_leader_is_skipped() {
        let mut all = three();
        let alone = Look {
            leader: 0,
            ..look(2)
        };
        all[1].up(&alone, 0.0);
        assert_eq!(pick_one(&all, None), Some(0));
        assert_eq!(pick_one(&all, Some(2)), None);
        assert_eq!(pick(&all, RequestKind::Stale, Some(2), 2, 0.0), Some(1));
        let why = nobody(&all, RequestKind::Write, Some(2)).unwrap();
        assert_eq!(why.code, Code::NoLeader);
        assert!(all[1].is_due(EVERY_MS_LEADERLESS), "it is asked more often");
    }

    #[test]
    fn who_keeps_others_waiting_is_asked_last() {
        let mut all = three();
        all[1].slow(0.0);
        assert_eq!(pick_one(&all, None), Some(0));
        all[0].busy = BUSY_MAX - 1;
        all[2].busy = BUSY_MAX;
        assert_eq!(pick_one(&all, None), Some(0));
        all[0].busy = BUSY_MAX;
        assert_eq!(pick_one(&all, None), Some(1));
        all[0].slow(0.0);
        all[2].slow(0.0);
        assert!(!has_quick(&all, RequestKind::Read, 1.0));
        assert!(has_quick(&all, RequestKind::Read, SLOW_MS));
        all[1].answered();
        assert!(has_quick(&all, RequestKind::Read, 1.0));
    }
}
