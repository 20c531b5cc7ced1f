//! How far the run of an experiment has come.

use crate::history::History;
use crate::navigation::control::Control;
use crate::navigation::page::Subject;
use model::Role;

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
    /// The index of the entry that it was about.
    pub entry: Option<u64>,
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
    /// Whether the step would still miss a person's action. The guide must not ask for one yet.
    pub is_preparing: bool,
}

impl Now {
    /// The index of the entry that it refers to.
    pub fn entry(&self) -> Option<u64> {
        let entry = |control| match control {
            Control::LogEntry(index) => Some(index),
            _ => None,
        };
        Control::parse_all(&self.at).into_iter().find_map(entry)
    }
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

    /// What a completed step offers to replay: the write of its entry, or else its last election. Either must have happened
    /// during the step, and be in the recording. The run began at `began_ms`.
    pub fn replay_of(&self, step: usize, began_ms: f64, history: &History) -> Option<Subject> {
        let done = self.done.get(step)?;
        let before = self.done[..step].last();
        let from_ms = before.map_or(began_ms, |before| before.at_ms);
        let write = done
            .entry
            .map(|index| Subject::WriteBefore(index, done.at_ms))
            .filter(|write| {
                let scenes = write.scenes(history);
                scenes.first().is_some_and(|first| first.at_ms > from_ms)
            });
        write.or_else(|| {
            let newest_first = history.points.until(done.at_ms);
            let mut during = newest_first.take_while(|point| point.at_ms > from_ms);
            let victory = during.find(|point| point.became(Role::Leader).is_some())?;
            Some(Subject::ElectionWonAt(victory.at_ms))
                .filter(|election| !election.scenes(history).is_empty())
        })
    }
}

/// Sums up whether each result of an experiment holds.
pub fn verdict(holds: impl IntoIterator<Item = bool>) -> &'static str {
    match holds.into_iter().reduce(|all, next| all && next) {
        None => "Finished without a result.",
        Some(true) => "Everything happened as expected.",
        Some(false) => "Something did not happen as expected.",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_wrong_result_spoils_the_verdict() {
        assert_eq!(verdict([true, true]), "Everything happened as expected.");
        assert_eq!(
            verdict([true, false]),
            "Something did not happen as expected."
        );
    }

    #[test]
    fn a_step_refers_to_an_entry_by_its_id() {
        let entry = |at: &str| {
            Now {
                at: at.to_owned(),
                ..Now::default()
            }
            .entry()
        };
        assert_eq!(["log-2 entry-5", "entry-close"].map(entry), [Some(5), None]);
    }

    #[test]
    fn a_step_offers_only_the_write_or_the_election_that_happened_during_it() {
        let mut script = crate::replay::tests::Script::new();
        let mut progress = Progress::default();
        let mut complete = |at_ms, entry| {
            let done = Done {
                entry,
                at_ms,
                ..Done::default()
            };
            progress.done.push(done);
            at_ms
        };
        let began_ms = script.now_ms;
        script.write(5);
        let written_ms = complete(script.now_ms, Some(5));
        // This step only looks at the entry.
        complete(script.now_ms, Some(5));
        script.elect(3);
        let won_ms = complete(script.now_ms, Some(5));
        // The recording moves on, so that only a search from the first step's moment finds its write.
        for _ in 0..3_000 {
            script.add(2, model::recording::point::What::Stored, |_| {});
        }
        complete(script.now_ms, None);
        let offers =
            [0, 1, 2, 3, 4].map(|step| progress.replay_of(step, began_ms, &script.history));
        let write = Subject::WriteBefore(5, written_ms);
        let election = Subject::ElectionWonAt(won_ms);
        assert_eq!(offers, [Some(write), None, Some(election), None, None]);
        assert_eq!(progress.replay_of(0, began_ms, &History::default()), None);
    }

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
            entry: None,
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
