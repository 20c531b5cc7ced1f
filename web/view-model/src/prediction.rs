//! Judges an answer to the question before a step of an experiment, by what the step has seen.

/// Whether a question takes yes or no.
pub fn is_yes_or_no(question: &str) -> bool {
    let last = question.rsplit(". ").next().unwrap_or_default();
    last.ends_with('?') && !last.starts_with("Wh") && !last.starts_with("How")
}

/// `None` if what was seen doesn't begin with the answer.
pub fn is_right(said_yes: bool, seen: &str) -> Option<bool> {
    match seen.split(['.', ',', ':']).next()? {
        "Yes" => Some(said_yes),
        "No" => Some(!said_yes),
        _ => None,
    }
}

#[test]
fn only_a_plain_answer_gives_a_verdict() {
    assert_eq!(
        ["Yes. It won.", "No. It lost.", "No node won."].map(|seen| is_right(true, seen)),
        [Some(true), Some(false), None]
    );
    assert_eq!(
        ["It is alone. Can it win?", "It crashes. What is left?", ""].map(is_yes_or_no),
        [true, false, false]
    );
}
