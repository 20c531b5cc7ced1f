//! The verdict of the linearizability checker as a sentence, and its details.

use tabraft::check::journal::Standing;

use crate::text::figures::count;
use model::label;

pub fn sentence(standing: &Standing) -> String {
    if let Some(broken) = &standing.broken {
        return format!("Not linearizable: {broken}.");
    }
    if let Some(unexplained) = &standing.unexplained {
        return format!("Unexplained: {unexplained}.");
    }
    match (standing.operations, standing.left_out) {
        (0, 0) => "No operations of this tab to check yet.".to_owned(),
        (0, _) => "Linearizability was not checked.".to_owned(),
        (checked, _) => format!("Linearizable: {} checked.", operations(checked)),
    }
}

/// The same without a number, for the side column. Only a pass is shortened.
pub fn verdict(standing: &Standing) -> String {
    if standing.is_linearizable() == Some(true) {
        return "All checked replies were linearizable.".to_owned();
    }
    sentence(standing)
}

/// What the [`verdict`] covers.
pub fn coverage(standing: &Standing) -> String {
    format!(
        "The checker tests whether the replies to this tab could have come from a single copy of the data. It has checked {}.",
        operations(standing.operations)
    )
}

/// What the verdict doesn't cover, or an empty text. `has_counter` says whether *Keep writing* has written anything.
pub fn exclusions(standing: &Standing, has_counter: bool) -> String {
    let mut sentences = Vec::new();
    if standing.left_out > 0 {
        sentences.push(format!(
            "It left out {}, because other clients may write the same keys, or too many calls overlap.",
            operations(standing.left_out)
        ));
    }
    if has_counter {
        sentences
            .push(concat!("“", label!(keep_writing), "” is not part of this check.").to_owned());
    }
    sentences.join(" ")
}

fn operations(number: u64) -> String {
    count(number, "operation", "operations")
}

#[cfg(test)]
mod tests {
    use tabraft::check::journal::{Broken, Unexplained};

    use super::*;

    #[test]
    fn the_verdict_is_a_sentence() {
        let mut standing = Standing::default();
        assert_eq!(
            sentence(&standing),
            "No operations of this tab to check yet."
        );
        standing.operations = 12_408;
        assert_eq!(
            sentence(&standing),
            "Linearizable: 12,408 operations checked."
        );
        assert_eq!(verdict(&standing), "All checked replies were linearizable.");
        standing.left_out = 3;
        standing.operations = 0;
        assert_eq!(verdict(&standing), "Linearizability was not checked.");
        standing.operations = 5;
        standing.unexplained = Some(Unexplained {
            key: "x".to_owned(),
            value: "7".into(),
        });
        assert_eq!(
            verdict(&standing),
            "Unexplained: key \"x\" had the value \"7\", which no recorded operation wrote. It may come from a tab that was \
             closed before this one opened."
        );
        standing.broken = Some(Broken {
            key: Some("x".to_owned()),
            reason: "no order explains it".to_owned(),
        });
        assert_eq!(
            verdict(&standing),
            "Not linearizable: key \"x\": no order explains it."
        );
    }

    #[test]
    fn what_was_not_checked_is_named() {
        let mut standing = Standing::default();
        assert_eq!(exclusions(&standing, false), "");
        assert_eq!(
            exclusions(&standing, true),
            concat!("“", label!(keep_writing), "” is not part of this check.")
        );
        standing.left_out = 3;
        assert_eq!(
            exclusions(&standing, false),
            "It left out 3 operations, because other clients may write the same keys, or too many calls overlap."
        );
    }
}
