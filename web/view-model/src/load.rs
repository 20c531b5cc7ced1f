//! The form and the results of the load generator, in words.

use crate::text::figures::{count, duration, grouped};
use crate::text::number::{self, PERCENT};
use model::ApiError;
use model::experiments::load::{Figures, Mix, OperationKind, Speed};

/// Below this share of the wanted rate, the cluster doesn't keep up.
const KEPT_UP: f64 = 0.95;

/// The initial share of each kind of operation, in percent.
pub const MIX: [u64; OperationKind::ALL.len()] = [50, 30, 10, 5, 5];

pub fn label(kind: OperationKind) -> &'static str {
    match kind {
        OperationKind::Put => "Put",
        OperationKind::Get => "Get, linearizable",
        OperationKind::StaleGet => "Get, stale",
        OperationKind::Cas => "Compare and swap",
        OperationKind::Delete => "Delete",
    }
}

/// The whole run if it has ended, or the last few seconds while it is running.
pub fn shown(figures: &Figures) -> Speed {
    if figures.running {
        figures.lately
    } else {
        figures.overall
    }
}

/// The median and the 99th percentile. `None` if nothing was acknowledged.
pub fn latencies(speed: Speed) -> Option<[String; 2]> {
    (speed.per_second > 0.0).then(|| [speed.p50_ms, speed.p99_ms].map(duration))
}

pub fn is_behind(figures: &Figures) -> bool {
    let reached = figures.lately.per_second;
    figures.seconds > 2.0
        && figures
            .wanted
            .is_some_and(|wanted| reached < KEPT_UP * wanted)
}

pub fn errors(figures: &Figures) -> String {
    let all = figures.errors.iter();
    let words: Vec<_> = all
        .map(|(code, count)| format!("{} {}", grouped(*count), error_words(code)))
        .collect();
    if words.is_empty() {
        "none".to_owned()
    } else {
        words.join(", ")
    }
}

/// Says what happened to the operations that ended with this error code. It follows their number.
fn error_words(code: &str) -> String {
    match code {
        "TIMEOUT" => "timed out".to_owned(),
        "NO_LEADER" => "found no leader".to_owned(),
        _ => format!("failed ({})", code.to_lowercase().replace('_', " ")),
    }
}

/// Sums up a load in a sentence.
pub fn sentence(figures: &Figures) -> String {
    let wanted = figures.wanted.map_or(String::new(), |rate| {
        format!(" (target: {})", grouped(rate as u64))
    });
    let unknown = match figures.unknown {
        0 => String::new(),
        1 => " The outcome of 1 write is unknown.".to_owned(),
        n => format!(" The outcome of {} writes is unknown.", grouped(n)),
    };
    let latencies = latencies(figures.overall).map_or(String::new(), |[p50, p99]| {
        format!(", median latency {p50}, p99 {p99}")
    });
    format!(
        "{} acknowledged in {:.0} s: {} per second{wanted}{latencies}. Errors: {}.{unknown}",
        count(figures.acknowledged, "operation", "operations"),
        figures.seconds,
        grouped(figures.overall.per_second.round() as u64),
        errors(figures),
    )
}

/// Reads the typed percentages, in the order of [`OperationKind::ALL`].
///
/// # Errors
/// `BAD_ARGUMENT`: one isn't a percentage, or they don't add up to 100.
pub fn parse_mix(typed: &[String; OperationKind::ALL.len()]) -> Result<Mix, ApiError> {
    let mut percent = [0; OperationKind::ALL.len()];
    for ((kind, typed), percent) in OperationKind::ALL.iter().zip(typed).zip(&mut percent) {
        *percent = number::whole(typed, PERCENT, &(0..=100)).map_err(|_| {
            let what = label(*kind);
            ApiError::bad_argument(format!("{what} must be a whole number from 0 to 100."))
        })?;
    }
    Mix::new(percent)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_load_came_to_is_a_sentence() {
        let speed = Speed {
            per_second: 1_199.6,
            p50_ms: 2.0,
            p99_ms: 40.0,
        };
        let mut figures = Figures {
            running: true,
            wanted: Some(2_000.0),
            seconds: 10.0,
            acknowledged: 12_000,
            overall: speed,
            lately: speed,
            ..Figures::default()
        };
        assert!(is_behind(&figures));
        assert_eq!(
            sentence(&figures),
            "12,000 operations acknowledged in 10 s: 1,200 per second (target: 2,000), median latency 2.00 \
             ms, p99 40.0 ms. Errors: none."
        );
        figures.wanted = None;
        figures.errors.extend([("TIMEOUT", 1_000), ("BUSY", 3)]);
        figures.unknown = 2;
        assert!(!is_behind(&figures));
        let said = sentence(&figures);
        assert!(said.ends_with(
            "Errors: 3 failed (busy), 1,000 timed out. The outcome of 2 writes is unknown."
        ));
    }

    #[test]
    fn without_answers_there_is_no_latency() {
        assert_eq!(
            sentence(&Figures::default()),
            "0 operations acknowledged in 0 s: 0 per second. Errors: none."
        );
    }

    #[test]
    fn what_is_typed_is_a_mix() {
        let mut typed = MIX.map(|percent| percent.to_string());
        assert_eq!(parse_mix(&typed), Mix::new(MIX));
        typed[0] = "ten".to_owned();
        let said = parse_mix(&typed).map_err(|error| error.message);
        assert_eq!(
            said,
            Err("Put must be a whole number from 0 to 100.".to_owned())
        );
        typed[0] = "60".to_owned();
        let said = parse_mix(&typed).map_err(|error| error.message);
        assert_eq!(
            said,
            Err("The mix must add up to 100 percent, not 110.".to_owned())
        );
    }
}
