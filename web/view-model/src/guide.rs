//! How far the run of an experiment has come.

/// The progress of a run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Progress {
    /// The completed steps.
    pub done: Vec<Done>,
    pub now: Option<Now>,
}

/// A completed step.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Done {
    /// What was observed, and why it happened.
    pub seen: String,
    pub why: String,
    /// When it was completed, in milliseconds since the Unix epoch.
    pub at_ms: f64,
}

/// The current step.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Now {
    pub step: usize,
    pub missing: String,
    /// The test ids of what it refers to.
    pub at: String,
    /// Why the run has come back to this step, or what has failed in it. May be empty.
    pub notice: String,
    /// Whether `missing` is something that must be put right before the step can be taken.
    pub is_detour: bool,
}

impl Progress {
    /// Notes that a step has begun, or lacks something else now. If it is an earlier one, the later
    /// ones must be taken again.
    pub fn wait(&mut self, now: Now) {
        self.done.truncate(now.step);
        self.now = Some(now);
    }

    pub fn complete(&mut self, step: usize, done: Done) {
        self.done.truncate(step);
        self.done.push(done);
        self.now = None;
    }

    /// The step that is shown: the current one, or the one that was just completed.
    pub fn step(&self) -> usize {
        let last = self.done.len().saturating_sub(1);
        self.now.as_ref().map_or(last, |now| now.step)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_stays_until_the_next_begins() {
        let mut progress = Progress::default();
        let now = |step, missing: &str| Now {
            step,
            missing: missing.to_owned(),
            at: "put".to_owned(),
            ..Now::default()
        };
        progress.wait(now(0, "Nothing was put yet."));
        assert_eq!(progress.step(), 0);
        let done = Done {
            at_ms: 0.0,
            seen: "It is there.".to_owned(),
            why: "Because.".to_owned(),
        };
        progress.complete(0, done);
        assert_eq!((progress.step(), progress.now.is_none()), (0, true));
        progress.wait(now(1, ""));
        assert_eq!((progress.step(), progress.done.len()), (1, 1));
        progress.wait(now(0, ""));
        assert_eq!((progress.step(), progress.done.len()), (0, 0));
    }
}

/// The index of the first entry that a text names: "entry 5", "Entry 1,200" or "entry-5".
pub fn named_entry(text: &str) -> Option<u64> {
    let index = |(at, word): (usize, &str)| {
        let rest = text[at + word.len()..].strip_prefix([' ', '-'])?;
        let digits = rest
            .chars()
            .take_while(|it| it.is_ascii_digit() || *it == ',');
        digits
            .filter(char::is_ascii_digit)
            .collect::<String>()
            .parse()
            .ok()
    };
    text.match_indices("ntry").find_map(index)
}

#[test]
fn the_first_named_entry_is_found() {
    let found = [
        "An entry is new. Entry 1,200, not entry 7.",
        "log-2 entry-5",
        "entries 5",
    ]
    .map(named_entry);
    assert_eq!(found, [Some(1_200), Some(5), None]);
}
