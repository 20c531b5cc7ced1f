//! Where people move in the logs, by typing an index or turning the wheel.

use super::window::Kept;
use crate::text::figures::grouped;
use crate::text::number::{self, COUNT};

/// The typed index if the logs have it, otherwise the reason why not.
pub fn wanted(typed: &str, kept: Kept) -> Result<u64, String> {
    let (first, last) = (grouped(kept.first), grouped(kept.last));
    let index = number::whole(typed, COUNT, &(0..=u64::MAX));
    match index {
        Ok(index) if kept.has(index) => Ok(index),
        Ok(index) if index > kept.last => Err(format!(
            "No log had entry {} yet: the logs had entries {first} to {last}.",
            grouped(index)
        )),
        Ok(index) if index > 0 => Err(format!(
            "Entry {} is compacted into a snapshot: the logs had entries {first} to {last}.",
            grouped(index)
        )),
        _ => Err(format!(
            "Type the index of an entry: the logs had entries {first} to {last}."
        )),
    }
}

/// How far the wheel was turned to the right, if it was turned more sideways than up or down. With
/// Shift, some browsers turn vertical into horizontal scrolling, and some leave that to the page.
pub fn sideways(x: f64, y: f64, shift: bool) -> Option<f64> {
    match shift {
        true if x == 0.0 => Some(y),
        true => Some(x),
        false => (x.abs() > y.abs()).then_some(x),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_index_is_there_or_it_is_said_why_not() {
        let kept = Kept {
            first: 301,
            last: 1_000,
            in_sight: 16,
        };
        assert_eq!(wanted(" 301 ", kept), Ok(301));
        assert_eq!(wanted("1,000", kept), Ok(1_000));
        assert_eq!(wanted("1.000", kept), Ok(1_000));
        let told = |typed: &str| wanted(typed, kept).unwrap_err();
        let contents = "the logs had entries 301 to 1,000.";
        assert!(told("1001").starts_with("No log had entry 1,001 yet: "));
        assert!(told("300").starts_with("Entry 300 is compacted"));
        for typed in [
            "",
            "0",
            "-5",
            "1.5",
            "x",
            "1001",
            "300",
            "99999999999999999999",
        ] {
            assert!(told(typed).ends_with(contents), "{typed}");
        }
    }

    #[test]
    fn the_wheel_scrolls_the_logs_sideways_only() {
        assert_eq!(sideways(0.0, 100.0, false), None);
        assert_eq!(sideways(3.0, -4.0, false), None);
        assert_eq!(sideways(-5.0, 4.0, false), Some(-5.0));
        assert_eq!(sideways(0.0, 100.0, true), Some(100.0));
        assert_eq!(sideways(100.0, 0.0, true), Some(100.0));
    }
}
