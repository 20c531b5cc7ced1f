//! The kinds of operations in a load.

use crate::ApiError;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OperationKind {
    Put,
    /// Linearizable.
    Get,
    StaleGet,
    Cas,
    Delete,
}

impl OperationKind {
    pub const ALL: [Self; 5] = [
        Self::Put,
        Self::Get,
        Self::StaleGet,
        Self::Cas,
        Self::Delete,
    ];

    /// The name in the console API.
    pub fn name(self) -> &'static str {
        match self {
            Self::Put => "put",
            Self::Get => "get",
            Self::StaleGet => "stale",
            Self::Cas => "cas",
            Self::Delete => "delete",
        }
    }
}

/// The percentage of each kind, in the order of [`OperationKind::ALL`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mix([u64; OperationKind::ALL.len()]);

impl Mix {
    pub const PUTS: Self = Self([100, 0, 0, 0, 0]);

    /// # Errors
    /// `BAD_ARGUMENT`: the percentages don't add up to 100.
    pub fn new(percent: [u64; OperationKind::ALL.len()]) -> Result<Self, ApiError> {
        let sum = percent
            .iter()
            .fold(0_u64, |sum, it| sum.saturating_add(*it));
        if sum != 100 {
            return Err(ApiError::bad_argument(format!(
                "The mix must add up to 100 percent, not {sum}."
            )));
        }
        Ok(Self(percent))
    }
}

/// Chooses the kind of each operation, spreading every kind as evenly as possible.
#[derive(Clone, Debug, Default)]
pub struct Dealer([i64; OperationKind::ALL.len()]);

impl Dealer {
    pub fn deal(&mut self, mix: Mix) -> OperationKind {
        let mut next = (0, i64::MIN);
        for (at, (credit, share)) in self.0.iter_mut().zip(mix.0).enumerate() {
            *credit += share as i64;
            if share > 0 && *credit > next.1 {
                next = (at, *credit);
            }
        }
        if let Some(credit) = self.0.get_mut(next.0) {
            *credit -= 100;
        }
        OperationKind::ALL
            .get(next.0)
            .copied()
            .unwrap_or(OperationKind::Put)
    }
}

#[cfg(test)]
mod tests {
    use crate::Code;

    use super::*;

    #[test]
    fn a_hundred_operations_are_the_mix() {
        let percent = [50, 30, 10, 7, 3];
        let mix = Mix::new(percent).expect("a hundred");
        let mut dealer = Dealer::default();
        for _ in 0..3 {
            let dealt: Vec<OperationKind> = (0..100).map(|_| dealer.deal(mix)).collect();
            let count = |kind: OperationKind| dealt.iter().filter(|it| **it == kind).count() as u64;
            assert_eq!(OperationKind::ALL.map(count), percent);
            // Half of them are puts, so there are never three in a row.
            let puts = |it: &[OperationKind]| it.iter().all(|it| *it == OperationKind::Put);
            assert!(!dealt.windows(3).any(puts), "{dealt:?}");
        }
    }

    #[test]
    fn a_mix_is_a_hundred_percent() {
        for wrong in [[0; 5], [50, 30, 10, 5, 4], [u64::MAX, 1, 0, 0, 100]] {
            let error = Mix::new(wrong).expect_err("no hundred");
            assert_eq!(error.code, Code::BadArgument);
        }
        assert_eq!(Mix::new([100, 0, 0, 0, 0]), Ok(Mix::PUTS));
    }
}
