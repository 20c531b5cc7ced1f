//! The options of a load, and the operations that result from them.

use bytes::Bytes;

use super::mix::{Dealer, Mix, OperationKind};
use crate::ApiError;

pub const RATE_MAX: f64 = 100_000.0;
/// A session has room for twice as many.
pub const IN_FLIGHT_MAX: u64 = 1_024;
pub const KEYS_MAX: u64 = 100_000;
/// The maximum size of a value.
pub const VALUE_BYTES_MAX: u64 = 1 << 20;
/// A day.
pub const SECONDS_MAX: f64 = 86_400.0;
/// The maximum size of all values in flight, in bytes.
const BYTES_MAX: u64 = 64 << 20;

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Plan {
    /// Operations per second; `None` for as many as possible.
    pub rate: Option<f64>,
    /// The maximum number of operations in flight.
    pub in_flight: u64,
    pub mix: Mix,
    /// How many keys it uses: a prefix followed by `0` and so on.
    pub keys: u64,
    pub value_bytes: u64,
    /// `None` runs until it is stopped.
    pub seconds: Option<f64>,
}

/// An operation on a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    pub kind: OperationKind,
    pub key: String,
    /// The value to write; empty for other operations.
    pub value: Bytes,
    /// The value that a compare-and-swap expects.
    pub expected: Option<Bytes>,
}

impl Plan {
    /// # Errors
    /// `BAD_ARGUMENT`: too much data would be in flight.
    pub fn check(&self) -> Result<(), ApiError> {
        match self.in_flight * self.value_bytes {
            bytes if bytes > BYTES_MAX => Err(ApiError::bad_argument(format!(
                "{} values of {} bytes at once are more than {} MiB. Choose fewer or smaller ones.",
                self.in_flight,
                self.value_bytes,
                BYTES_MAX >> 20
            ))),
            _ => Ok(()),
        }
    }
}

/// The operations of a plan, one after another. All writes have different values, as far as their
/// size allows, so that the linearizability checker can tell them apart.
pub struct Operations {
    plan: Plan,
    /// The prefix of the keys.
    prefix: String,
    dealer: Dealer,
    /// How many operations there have been.
    count: u64,
    /// The number of the write that each key was last known to have.
    held: Vec<Option<u64>>,
}

/// The number of an operation, and its key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Place {
    number: u64,
    key: usize,
}

impl Operations {
    pub fn new(plan: Plan, prefix: impl Into<String>) -> Self {
        Self {
            plan,
            prefix: prefix.into(),
            dealer: Dealer::default(),
            count: 0,
            held: vec![None; plan.keys as usize],
        }
    }

    pub fn deal(&mut self) -> (Place, Operation) {
        self.count += 1;
        let number = self.count;
        let key = (scattered(number) % self.plan.keys) as usize;
        let kind = self.dealer.deal(self.plan.mix);
        let value = |number| value(number, self.plan.value_bytes as usize);
        let held = self.held.get(key).copied().flatten();
        let operation = Operation {
            kind,
            key: format!("{}{key}", self.prefix),
            value: match kind {
                OperationKind::Put | OperationKind::Cas => value(number),
                OperationKind::Get | OperationKind::StaleGet | OperationKind::Delete => {
                    Bytes::new()
                }
            },
            expected: held.filter(|_| kind == OperationKind::Cas).map(value),
        };
        (Place { number, key }, operation)
    }

    /// Notes the outcome of an operation.
    pub fn settled(&mut self, place: Place, kind: OperationKind, took_effect: bool) {
        let held = match kind {
            OperationKind::Put | OperationKind::Cas if took_effect => Some(place.number),
            OperationKind::Delete => None,
            _ => return,
        };
        if let Some(known) = self.held.get_mut(place.key) {
            *known = held;
        }
    }
}

/// A value of this size that identifies one write. Browsers compress what they store, so its letters look random.
pub fn value(number: u64, bytes: usize) -> Bytes {
    const LETTERS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    let mut value = Vec::with_capacity(bytes + 16);
    value.extend(format!("{number:x}.").bytes());
    let mut bits = number;
    while value.len() < bytes {
        bits = scattered(bits.wrapping_add(1));
        value.extend(
            bits.to_le_bytes()
                .map(|byte| LETTERS[usize::from(byte) % LETTERS.len()]),
        );
    }
    value.truncate(bytes);
    value.into()
}

/// Maps a number to another one that looks random but is always the same (SplitMix64).
fn scattered(number: u64) -> u64 {
    let mut bits = number.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    bits ^ (bits >> 31)
}

#[cfg(test)]
mod tests {
    use crate::Code;

    use super::*;

    fn plan(percent: [u64; 5], keys: u64) -> Plan {
        Plan {
            rate: None,
            in_flight: 4,
            mix: Mix::new(percent).expect("a hundred"),
            keys,
            value_bytes: 20,
            seconds: None,
        }
    }

    #[test]
    fn every_key_is_used_and_every_value_differs() {
        let mut operations = Operations::new(plan([100, 0, 0, 0, 0], 10), "load/");
        let all: Vec<_> = (0..1_000).map(|_| operations.deal().1).collect();
        for key in 0..10 {
            let name = format!("load/{key}");
            let share = all.iter().filter(|it| it.key == name).count();
            assert!((50..200).contains(&share), "{name}: {share} of 1,000");
        }
        let mut values: Vec<_> = all.iter().map(|it| &it.value).collect();
        values.sort_unstable();
        values.dedup();
        assert_eq!(values.len(), 1_000);
        assert!(all.iter().all(|it| it.value.len() == 20));
    }

    #[test]
    fn values_do_not_repeat_themselves_or_each_other() {
        let values = [value(1, 4_096), value(2, 4_096)].concat();
        let parts: std::collections::BTreeSet<&[u8]> = values.windows(8).collect();
        assert_eq!(parts.len(), 2 * 4_096 - 7);
    }

    #[test]
    fn a_swap_expects_what_the_key_was_last_seen_to_hold() {
        let mut operations = Operations::new(plan([0, 0, 0, 100, 0], 1), "load/");
        let (first, one) = operations.deal();
        assert_eq!(one.expected, None);
        operations.settled(first, OperationKind::Cas, true);
        let (second, two) = operations.deal();
        assert_eq!(two.expected, Some(one.value.clone()));
        // It didn't swap, so the key keeps its value.
        operations.settled(second, OperationKind::Cas, false);
        let (third, three) = operations.deal();
        assert_eq!(three.expected, Some(one.value));
        operations.settled(third, OperationKind::Delete, true);
        assert_eq!(operations.deal().1.expected, None);
    }

    #[test]
    fn a_plan_that_would_take_too_much_memory_is_refused() {
        let mut plan = plan([100, 0, 0, 0, 0], 1);
        assert_eq!(plan.check(), Ok(()));
        (plan.in_flight, plan.value_bytes) = (IN_FLIGHT_MAX, VALUE_BYTES_MAX);
        assert_eq!(
            plan.check().map_err(|error| error.code),
            Err(Code::BadArgument)
        );
    }
}
