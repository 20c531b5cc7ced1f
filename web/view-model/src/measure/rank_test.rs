//! The two-sided Mann–Whitney U test. It only compares values, so a wait until the repair can be infinite.

/// With up to this many values in both samples, all ways to divide them are counted.
const EXACT_MAX: usize = 14;

/// How often an answer may claim a difference that isn't there.
const ERROR_RATE: f64 = 0.05;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Significance {
    Significant,
    Unclear,
    /// No result of so few values could have shown a difference.
    TooFew,
}

/// Whether two samples differ. An answer's `comparisons` share the error rate (Bonferroni's correction).
pub fn significance(a: &[f64], b: &[f64], comparisons: u32) -> Significance {
    let differ = |a: &[f64], b: &[f64]| p_value(a, b) <= ERROR_RATE / f64::from(comparisons);
    let ranks = Vec::from_iter((0..a.len() + b.len()).map(|rank| rank as f64));
    if differ(a, b) {
        Significance::Significant
    } else if differ(&ranks[..a.len()], &ranks[a.len()..]) {
        Significance::Unclear
    } else {
        Significance::TooFew
    }
}

/// Whether the values of `a` rank lower than those of `b`.
pub fn is_lower(a: &[f64], b: &[f64]) -> bool {
    let orders = a
        .iter()
        .flat_map(|one| b.iter().map(|other| one.total_cmp(other) as i64));
    orders.sum::<i64>() < 0
}

/// How often chance alone sets two samples of one distribution this far apart.
fn p_value(a: &[f64], b: &[f64]) -> f64 {
    if a.is_empty() || b.is_empty() {
        return 1.0;
    }
    let all = [a, b].concat();
    // Twice the distance from the mean rank. Equal values share their rank.
    let scores = Vec::from_iter(all.iter().map(|value| {
        all.iter()
            .map(|other| value.total_cmp(other) as i64)
            .sum::<i64>()
    }));
    let observed = scores[..a.len()].iter().sum::<i64>().abs();
    if all.len() <= EXACT_MAX {
        let (extreme, ways) = count_extreme(&scores, a.len(), 0, observed);
        return f64::from(extreme) / f64::from(ways);
    }
    // Ties make the true deviation smaller, so this errs towards "no difference".
    let deviation = ((a.len() * b.len() * (all.len() + 1)) as f64 / 3.0).sqrt();
    normal_tails((observed - 1).max(0) as f64 / deviation)
}

/// Of all ways to add `count` of these scores to `sum`: how many are as far from 0 as `observed`, and how many there are.
fn count_extreme(scores: &[i64], count: usize, sum: i64, observed: i64) -> (u32, u32) {
    if count == 0 {
        return ((sum.abs() >= observed).into(), 1);
    }
    (0..=scores.len() - count)
        .map(|at| count_extreme(&scores[at + 1..], count - 1, sum + scores[at], observed))
        .fold((0, 0), |all, one| (all.0 + one.0, all.1 + one.1))
}

/// The chance that a standard normal value is farther from 0 than `z`, by the midpoint rule.
fn normal_tails(z: f64) -> f64 {
    const STEP: f64 = 0.02;
    let density = |x: f64| (-x * x / 2.0).exp() / std::f64::consts::TAU.sqrt();
    2.0 * STEP
        * (0..250)
            .map(|step| density(z + STEP * (f64::from(step) + 0.5)))
            .sum::<f64>()
}

#[test]
fn known_values() {
    let range = |from: u8, count| Vec::from_iter((from..from + count).map(f64::from));
    assert_eq!(p_value(&range(0, 5), &range(5, 5)), 2.0 / 252.0);
    assert_eq!(p_value(&[f64::INFINITY; 3], &range(0, 3)), 2.0 / 20.0);
    assert_eq!(p_value(&[7.0; 5], &[7.0; 5]), 1.0);
    assert!((normal_tails(1.96) - 0.05).abs() < 1e-4);
    // For two samples of ten, the critical value of U at 5 % is 23.
    let with_u = |u: f64| {
        let mut b = vec![-1.0; 7];
        b.extend([20.0, 21.0, u - 20.5]);
        p_value(&range(0, 10), &b)
    };
    assert!(with_u(23.0) < 0.05 && with_u(24.0) > 0.05);
}
