//! Limits how much a tab has in flight at the nodes, and measures how long answers take.
//!
//! Requests beyond the limits wait in the tab. They are neither refused nor lost, and take no space in
//! nodes or channels.

/// How many requests of a lane may be in flight. Nodes keep at least this many answers per session, so a
/// session's newest write may also be at most this far ahead of its oldest.
pub const WINDOW: u64 = 2_048;
/// The minimum and maximum time to wait for an answer before a request is sent again, in milliseconds.
const RESEND_MS: (f64, f64) = (500.0, 4_000.0);
/// The assumed size of a read's answer until there has been one, in bytes.
const ANSWER_BYTES: usize = 64 << 10;

/// Requests in the same lane wait for one another. There are several because writes without a quorum must not
/// hold up stale reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lane {
    Writes,
    Linearizable,
    Stale,
}

impl Lane {
    pub const ALL: [Self; 3] = [Self::Writes, Self::Linearizable, Self::Stale];
}

#[derive(Clone, Copy, Debug, Default)]
struct Load {
    requests: u64,
    bytes: usize,
}

#[derive(Debug)]
pub struct InFlight {
    lanes: [Load; 3],
    /// How many bytes of keys and values may be in flight in a lane. A single request may be larger.
    bytes_max: usize,
    /// The size of the largest recent answers to reads, in bytes.
    answer_bytes: usize,
    /// How long answers take, in milliseconds: mean and deviation, as in RFC 6298.
    answer_ms: Option<(f64, f64)>,
    /// The factor by which waits are longer since an answer was missing, and since when.
    backoff: (f64, f64),
}

impl InFlight {
    pub fn new(bytes_max: usize) -> Self {
        Self {
            lanes: Default::default(),
            bytes_max,
            answer_bytes: ANSWER_BYTES,
            answer_ms: None,
            backoff: (1.0, 0.0),
        }
    }

    /// How many bytes a request counts for. For a read, this includes the expected size of the answer.
    pub fn cost(&self, lane: Lane, bytes: usize) -> usize {
        match lane {
            Lane::Writes => bytes,
            Lane::Linearizable | Lane::Stale => bytes + self.answer_bytes,
        }
    }

    /// Whether a request of `bytes` may be sent now.
    pub fn has_room(&self, lane: Lane, bytes: usize) -> bool {
        let Load {
            requests,
            bytes: taken,
        } = self.lanes[lane as usize];
        requests == 0 || (requests < WINDOW && taken + bytes <= self.bytes_max)
    }

    pub fn begin(&mut self, lane: Lane, bytes: usize) {
        let load = &mut self.lanes[lane as usize];
        load.requests += 1;
        load.bytes += bytes;
    }

    pub fn end(&mut self, lane: Lane, bytes: usize) {
        let load = &mut self.lanes[lane as usize];
        load.requests = load.requests.saturating_sub(1);
        load.bytes = load.bytes.saturating_sub(bytes);
    }

    /// Notes the size of a read's answer, in bytes.
    pub fn note_bytes(&mut self, bytes: usize) {
        self.answer_bytes = bytes.max(self.answer_bytes - self.answer_bytes / 16);
    }

    /// Notes that a request was answered after `ms`. Only for requests that were sent once, because the
    /// others say nothing about the time (Karn's algorithm).
    pub fn note_ms(&mut self, ms: f64) {
        self.answer_ms = Some(match self.answer_ms {
            None => (ms, ms / 2.0),
            Some((mean, deviation)) => (
                mean + (ms - mean) / 8.0,
                deviation + ((ms - mean).abs() - deviation) / 4.0,
            ),
        });
        self.backoff.0 = 1.0;
    }

    /// Notes that no answer came in time at `now`, in milliseconds. Until a request that was sent once is
    /// answered, all waits are longer (RFC 6298, section 5). Otherwise, retries would slow down nodes that
    /// are already slow.
    pub fn note_silence(&mut self, now: f64) {
        let (factor, since) = self.backoff;
        if now - since >= self.resend_ms() {
            self.backoff = ((2.0 * factor).min(16.0), now);
        }
    }

    /// How long to wait for an answer before a request is sent again, in milliseconds.
    pub fn resend_ms(&self) -> f64 {
        let (least, most) = RESEND_MS;
        let usual = self.answer_ms;
        let usual = usual.map_or(least, |(mean, deviation)| mean + 4.0 * deviation);
        (usual.max(least) * self.backoff.0).min(most)
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    const FLIGHT_BYTES_MAX: usize = 8 << 20;

    #[wasm_bindgen_test]
    fn a_lane_has_room_for_so_many_and_so_much() {
        let mut in_flight = InFlight::new(FLIGHT_BYTES_MAX);
        for _ in 0..WINDOW {
            assert!(in_flight.has_room(Lane::Writes, 100));
            in_flight.begin(Lane::Writes, 100);
        }
        assert!(!in_flight.has_room(Lane::Writes, 100), "one too many");
        assert!(in_flight.has_room(Lane::Stale, 100), "another lane");
        in_flight.end(Lane::Writes, 100);
        assert!(in_flight.has_room(Lane::Writes, 100));

        let mut in_flight = InFlight::new(FLIGHT_BYTES_MAX);
        let large = FLIGHT_BYTES_MAX + 1;
        assert!(in_flight.has_room(Lane::Writes, large), "alone it may go");
        in_flight.begin(Lane::Writes, large);
        assert!(!in_flight.has_room(Lane::Writes, 1), "bytes are counted");
        in_flight.end(Lane::Writes, large);
        assert!(in_flight.has_room(Lane::Writes, 1));
    }

    #[wasm_bindgen_test]
    fn a_request_is_sent_again_when_answers_would_have_come() {
        let mut in_flight = InFlight::new(FLIGHT_BYTES_MAX);
        assert_eq!(in_flight.resend_ms(), 500.0);
        for _ in 0..50 {
            in_flight.note_ms(5.0);
        }
        assert_eq!(in_flight.resend_ms(), 500.0, "never sooner");
        for _ in 0..50 {
            in_flight.note_ms(900.0);
        }
        assert!((900.0..1_300.0).contains(&in_flight.resend_ms()));
        in_flight.note_ms(1e6);
        assert_eq!(in_flight.resend_ms(), 4_000.0, "nor for ever");
    }

    #[wasm_bindgen_test]
    fn silence_makes_all_wait_longer_until_there_is_an_answer() {
        let mut in_flight = InFlight::new(FLIGHT_BYTES_MAX);
        for _ in 0..100 {
            in_flight.note_silence(10_000.0);
        }
        assert_eq!(
            in_flight.resend_ms(),
            1_000.0,
            "one silence, however many wait"
        );
        in_flight.note_silence(11_000.0);
        assert_eq!(in_flight.resend_ms(), 2_000.0);
        in_flight.note_ms(700.0);
        assert_eq!(in_flight.resend_ms(), 700.0 + 4.0 * 350.0);
    }

    #[wasm_bindgen_test]
    fn reads_are_taken_to_be_like_those_before_them() {
        let mut in_flight = InFlight::new(FLIGHT_BYTES_MAX);
        in_flight.note_bytes(64 << 10);
        in_flight.note_bytes(10);
        assert!(in_flight.cost(Lane::Stale, 0) > 60_000);
        assert_eq!(in_flight.cost(Lane::Writes, 7), 7);
        for _ in 0..200 {
            in_flight.note_bytes(10);
        }
        assert!(in_flight.cost(Lane::Linearizable, 0) < 100);
    }
}
