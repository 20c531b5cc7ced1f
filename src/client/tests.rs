//! What the simulator doesn't reach or doesn't check: limits, timers and expired sessions.

use super::window::REQUESTS_MAX;
use super::*;
use crate::kv::{Applied, Outcome};
use crate::wire::{Address, Body, Reply, Request};

const WINDOW_BYTES: usize = 8 << 20;

struct Host {
    client: Client,
    now_ms: f64,
    calls: u64,
    envelopes: usize,
    errors: Vec<(u64, Error)>,
}

type Sent = Vec<(NodeId, Request)>;

impl Host {
    fn new(target: Target) -> Self {
        let mut host = Self {
            client: Client::new(1, 1, WINDOW_BYTES),
            now_ms: 1e6,
            calls: 0,
            envelopes: 0,
            errors: Vec::new(),
        };
        host.input(Input::Target(target));
        host
    }

    /// Node 1 leads and has opened session 7.
    fn with_session() -> Self {
        let mut host = Self::new(Target::Leader(1));
        let open = host.call(put(1));
        let write = host.reply(&open[0], applied(7));
        host.reply(&write[0], applied(8));
        host
    }

    fn input(&mut self, input: Input) -> Sent {
        self.client.handle(self.now_ms, input);
        self.client.handle(self.now_ms, Input::Flush);
        let mut sent = Sent::new();
        while let Some(output) = self.client.poll() {
            match output {
                Output::Send { to, envelope } => {
                    self.envelopes += 1;
                    if let Body::Requests(requests) = envelope.body {
                        sent.extend(requests.into_iter().map(|request| (to, request)));
                    }
                }
                Output::Done { call, result } => {
                    self.errors.extend(result.err().map(|error| (call, error)))
                }
            }
        }
        sent
    }

    fn queue(&mut self, operation: Operation) {
        self.calls += 1;
        let call = Call {
            id: self.calls,
            operation,
            node: None,
            deadline_ms: self.now_ms + 5_000.0,
        };
        self.client.handle(self.now_ms, Input::Call(call));
    }

    fn call(&mut self, operation: Operation) -> Sent {
        self.queue(operation);
        self.input(Input::Flush)
    }

    fn reply(&mut self, (from, request): &(NodeId, Request), answer: Answer) -> Sent {
        let replies = vec![Reply {
            id: request.id,
            answer,
        }];
        let body = Body::Replies { leader: 0, replies };
        self.input(Input::Receive(Envelope {
            cluster: 1,
            from: Address::Node(*from),
            body,
        }))
    }

    fn wait(&mut self, ms: f64) -> Sent {
        self.now_ms += ms;
        self.input(Input::Tick)
    }
}

fn put(bytes: usize) -> Operation {
    Operation::Write(Op::Put {
        key: "k".into(),
        value: vec![0; bytes].into(),
    })
}

fn get(read: Read) -> Operation {
    Operation::Other(Ask::Get {
        key: "k".into(),
        read,
    })
}

fn applied(index: u64) -> Answer {
    Answer::Applied(Applied {
        index,
        term: 1,
        outcome: Outcome::Put,
    })
}

const EXPIRED: Answer = Answer::Refused(Refusal::SessionExpired);

#[test]
fn a_write_goes_to_the_next_leader_unchanged_and_only_once() {
    let mut host = Host::with_session();
    let (_, write) = host.call(put(1)).remove(0);
    assert_eq!(host.input(Input::Target(Target::Any(2))), []);
    assert_eq!(
        host.input(Input::Target(Target::Candidate(2))),
        [(2, write.clone())]
    );
    assert_eq!(
        host.input(Input::Target(Target::Leader(2))),
        [],
        "it holds the write"
    );
    assert_eq!(host.input(Input::Target(Target::Leader(3))), [(3, write)]);
}

/// The refusal may be for a copy that the network made, after the write itself was applied.
#[test]
fn an_expired_write_is_never_repeated_in_a_new_session() {
    let mut host = Host::with_session();
    let (first, second) = (host.call(put(1)), host.call(put(2)));
    assert_eq!(host.reply(&first[0], EXPIRED), []);
    let open = host.call(put(3));
    let third = host.reply(&open[0], applied(20));
    assert!(matches!(
        third[..],
        [(
            _,
            Request {
                ask: Ask::Write {
                    session: 20,
                    seq: 1,
                    ..
                },
                ..
            }
        )]
    ));
    // A late refusal doesn't end the new session.
    assert_eq!(host.reply(&second[0], EXPIRED), []);
    assert!(matches!(
        host.call(put(4))[0].1.ask,
        Ask::Write { session: 20, .. }
    ));
    assert_eq!(
        host.errors,
        [2, 3].map(|call| (call, Error::SessionExpired))
    );
}

#[test]
fn an_error_says_why_a_write_was_not_sent() {
    for (target, error) in [
        (Target::Nobody, Error::NoLeader),
        (Target::Any(2), Error::NoLeader),
        (Target::Leader(2), Error::NoSession(2)),
    ] {
        let mut host = Host::new(target);
        host.call(put(1));
        host.wait(5_000.0);
        assert_eq!(host.errors, [(1, error)]);
    }
}

#[test]
fn the_window_limits_the_bytes_of_each_kind() {
    let mut host = Host::with_session();
    assert_eq!(host.call(put(WINDOW_BYTES + 1)).len(), 1, "alone it may go");
    assert_eq!(host.call(put(1)), []);
    assert_eq!(host.call(get(Read::Stale)).len(), 1);
    host.wait(5_000.0);
    let timeout = Error::Timeout;
    let errors = [
        (3, Error::SendWindowFull),
        (2, timeout(RequestKind::Write)),
        (4, timeout(RequestKind::StaleRead)),
    ];
    assert_eq!(host.errors, errors);
    assert!(!host.client.has_queued(), "a failed call is never sent");
}

#[test]
fn no_write_gets_a_whole_window_ahead_of_the_oldest() {
    let mut host = Host::with_session();
    (0..=REQUESTS_MAX).for_each(|_| host.queue(put(1_000)));
    host.envelopes = 0;
    let sent = host.input(Input::Flush);
    assert_eq!((sent.len(), host.envelopes), (REQUESTS_MAX, 2));
    assert_eq!(host.reply(&sent[1], applied(9)), []);
    let next = host.reply(&sent[0], applied(10));
    assert!(matches!(
        next[0].1.ask,
        Ask::Write {
            answered_below: 4,
            ..
        }
    ));
}

#[test]
fn reads_count_as_much_as_those_before_them() {
    let mut host = Host::with_session();
    (0..5_000).for_each(|_| host.queue(get(Read::Linearizable)));
    let mut sent = host.input(Input::Flush);
    assert_eq!(sent.len(), 127);
    for _ in 0..200 {
        let oldest = sent.remove(0);
        sent.extend(host.reply(&oldest, Answer::Value(None)));
    }
    assert_eq!(sent.len(), REQUESTS_MAX);
}

#[test]
fn a_write_is_not_repeated_if_the_cluster_is_full() {
    let mut host = Host::with_session();
    let write = host.call(put(1));
    host.reply(&write[0], Answer::Refused(Refusal::Full));
    assert_eq!(host.errors, [(2, Error::ClusterFull)]);
}

#[test]
fn cancelling_ends_every_call_and_the_session() {
    let mut host = Host::with_session();
    host.call(put(1));
    host.queue(put(1));
    host.input(Input::Cancel);
    assert_eq!(host.errors, [(3, Error::Cancelled), (2, Error::Cancelled)]);
    assert_eq!(host.call(put(1))[0].1.ask, Ask::OpenSession);
}

#[test]
fn the_timer_follows_round_trips_and_backs_off() {
    let mut timer = RetryTimer::default();
    (0..50).for_each(|_| timer.on_round_trip(5.0));
    assert_eq!(
        [0, 1, 9].map(|attempts| timer.wait_ms(attempts)),
        [500.0, 1_000.0, 2_500.0]
    );
    (0..100).for_each(|_| timer.on_expired(10_000.0));
    assert_eq!(timer.wait_ms(0), 1_000.0, "they count as one");
    timer.on_expired(11_000.0);
    assert_eq!(timer.wait_ms(0), 2_000.0);
    (0..50).for_each(|_| timer.on_round_trip(900.0));
    assert!((900.0..1_300.0).contains(&timer.wait_ms(0)));
    timer.on_round_trip(1e6);
    assert_eq!(timer.wait_ms(0), 4_000.0);
}
