//! The heading of a request's result, and the sentences that say what became of a write that got no answer.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::text::node_names::{nodes, with_verb};
use model::outcome::{Discarded, FOLLOWED_MAX, LogCopy, Missing, Whereabouts, WriteOutcome};
use model::{ApiError, Code};

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum RequestKind {
    Put,
    Delete,
    Swap,
    Read,
}

/// How the call of a request has ended so far.
#[derive(Clone, Copy)]
pub enum Call<'a> {
    Waiting,
    Answered { is_unchanged: bool },
    Failed(&'a ApiError),
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Tone {
    Good,
    Neutral,
    Doubtful,
    Bad,
}

/// The first line of a result. The view shows the request, such as `city = Oslo`, in front of `verdict`.
#[derive(Clone, Debug, PartialEq)]
pub struct Heading {
    pub tone: Tone,
    pub verdict: &'static str,
    /// The text below the heading, if it replaces the call's own message.
    pub details: Option<String>,
}

/// A write that the visitor has made, and that got no answer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct UnansweredWrite {
    /// Unique in this tab. Later writes have higher numbers.
    pub number: u64,
    /// When the write was sent, on the cluster's clock.
    pub sent_ms: f64,
    /// When the call gave up, or when the write was known to be discarded if that came first.
    pub at_ms: f64,
    /// The request in the words of the logs, such as "city = Oslo". It contains the visitor's own text.
    pub label: String,
    pub kind: RequestKind,
    pub has_timed_out: bool,
    /// `None` until the nodes have been asked.
    #[serde(skip)]
    pub outcome: Option<WriteOutcome>,
}

/// What a list says about an [`UnansweredWrite`].
#[derive(Clone, Debug, PartialEq)]
pub struct WriteRow {
    pub tone: Tone,
    /// Follows the write's label: "timed out." or "got no answer."
    pub ending: &'static str,
    /// "Still open", "Committed", "No change", "Discarded" or "Unknown".
    pub verdict: &'static str,
    /// One short sentence for a closed row.
    pub brief: String,
    /// The text of the open row.
    pub details: String,
    /// The outcome as tests read it.
    pub claims: String,
}

impl UnansweredWrite {
    pub fn is_open(&self) -> bool {
        self.outcome.as_ref().is_none_or(WriteOutcome::is_open)
    }

    pub fn row(&self) -> WriteRow {
        let ending = if self.has_timed_out {
            "timed out."
        } else {
            "got no answer."
        };
        let Some(outcome) = &self.outcome else {
            let asking = "The page is asking the nodes about it.";
            return WriteRow {
                tone: Tone::Doubtful,
                ending,
                verdict: "Still open",
                brief: asking.to_owned(),
                details: asking.to_owned(),
                claims: "Asking".to_owned(),
            };
        };
        WriteRow {
            tone: tone(outcome, self.kind),
            ending,
            verdict: match outcome {
                WriteOutcome::Committed { effect, .. } => match (self.kind, effect) {
                    (_, Some(false)) => "No change",
                    (RequestKind::Swap, None) => "Unknown",
                    _ => "Committed",
                },
                WriteOutcome::Discarded(_) => "Discarded",
                WriteOutcome::Open(_) => "Still open",
                WriteOutcome::Unknown(_) => "Unknown",
            },
            brief: brief(outcome, self.kind).to_owned(),
            details: describe(outcome, self.kind),
            claims: format!("{outcome:?}"),
        }
    }
}

/// `outcome` is `None` if the write hasn't been followed, for example because it was never sent. Without `is_detailed`, the text
/// leaves the explanation to the write's [`WriteRow`].
pub fn heading(
    kind: RequestKind,
    call: Call,
    outcome: Option<&WriteOutcome>,
    has_archive: bool,
    is_detailed: bool,
) -> Option<Heading> {
    let plain = |tone, verdict| {
        Some(Heading {
            tone,
            verdict,
            details: None,
        })
    };
    let (error, outcome) = match (call, outcome) {
        // The answer to a read is a sentence that names the key.
        (Call::Answered { .. }, _) if kind == RequestKind::Read => return None,
        (Call::Answered { is_unchanged: true }, _) => {
            return plain(Tone::Neutral, "changed nothing");
        }
        (Call::Answered { .. }, _) => return plain(Tone::Good, "is committed"),
        // A simulation's time may stand still, so this doesn't wait for the timeout.
        (Call::Waiting, Some(outcome @ WriteOutcome::Discarded(_))) => (None, outcome),
        (Call::Waiting, _) => return plain(Tone::Neutral, "has no answer yet"),
        (Call::Failed(error), _) if matches!(error.code, Code::BadArgument | Code::SavedRun) => {
            return None;
        }
        (Call::Failed(error), Some(outcome)) if !error.says_nothing_happened() => {
            (Some(error), outcome)
        }
        (Call::Failed(error), _) if !error.says_nothing_happened() && kind != RequestKind::Read => {
            return plain(Tone::Doubtful, "has no result");
        }
        (Call::Failed(_), _) => return plain(Tone::Bad, "failed"),
    };
    let is_timeout = error.is_none_or(|error| error.code == Code::Timeout);
    let verdict = match outcome {
        WriteOutcome::Committed {
            effect: Some(false),
            ..
        } => "was committed after all, but changed nothing",
        WriteOutcome::Committed { .. } => "was committed after all",
        WriteOutcome::Discarded(_) => "was discarded",
        WriteOutcome::Open(_) if is_timeout => "timed out",
        WriteOutcome::Open(_) => "is still open",
        WriteOutcome::Unknown(_) => "has an unknown outcome",
    };
    // The first sentence of any other error is its cause, such as "Node 2 did not lead". The rest guesses at the outcome.
    let cause = error
        .filter(|_| !is_timeout || *outcome == WriteOutcome::Unknown(Missing::Logs))
        .and_then(|error| error.message.split_inclusive(". ").next())
        .map(str::trim_end);
    let mut sentences = Vec::from_iter(cause.map(str::to_owned));
    sentences.push(if is_detailed {
        describe(outcome, kind)
    } else {
        brief(outcome, kind).to_owned()
    });
    if has_archive && matches!(outcome, WriteOutcome::Committed { .. }) {
        sentences.push("The archive may not have it yet.".to_owned());
    }
    Some(Heading {
        tone: tone(outcome, kind),
        verdict,
        details: Some(sentences.join(" ")),
    })
}

fn tone(outcome: &WriteOutcome, kind: RequestKind) -> Tone {
    match outcome {
        WriteOutcome::Committed { effect, .. } => match (kind, effect) {
            (_, Some(false)) | (RequestKind::Swap, None) => Tone::Neutral,
            _ => Tone::Good,
        },
        WriteOutcome::Discarded(_) => Tone::Bad,
        WriteOutcome::Open(_) | WriteOutcome::Unknown(_) => Tone::Doubtful,
    }
}

/// What the outcome means for the key, in one short sentence.
fn brief(outcome: &WriteOutcome, kind: RequestKind) -> &'static str {
    match outcome {
        WriteOutcome::Committed { effect, .. } => match (kind, effect) {
            (RequestKind::Delete, Some(false)) => "The key did not exist.",
            (_, Some(false)) => "The comparison failed.",
            (RequestKind::Swap, None) => "Whether the comparison matched is unknown.",
            (RequestKind::Swap, Some(true)) => "The comparison matched.",
            _ => "It has taken effect.",
        },
        WriteOutcome::Discarded(_) => "It will never take effect.",
        WriteOutcome::Open(Whereabouts::Held {
            is_overruled: true, ..
        }) => "A newer leader will replace its entry.",
        WriteOutcome::Open(_) => "It may still take effect.",
        WriteOutcome::Unknown(_) => "Read the key to see its current value.",
    }
}

fn describe(outcome: &WriteOutcome, kind: RequestKind) -> String {
    match outcome {
        WriteOutcome::Committed { index, effect } => {
            let stored =
                format!("The client got no answer, but a majority stored it as entry {index}.");
            match (kind, effect) {
                (RequestKind::Swap, None) => format!(
                    "{stored} Whether the comparison matched is unknown, because the nodes no longer know the result of that entry."
                ),
                (RequestKind::Swap, Some(true)) | (_, Some(false)) => {
                    format!("{stored} {}", brief(outcome, kind))
                }
                _ => stored,
            }
        }
        WriteOutcome::Discarded(reason) => {
            let reason = match *reason {
                Discarded::Replaced(copy) => replaced(copy),
                Discarded::Ignored { index } => {
                    format!("The nodes ignored entry {index}, because the client had cancelled it.")
                }
                Discarded::GivenUp => {
                    "No leader committed it before the client cancelled it.".to_owned()
                }
            };
            format!("{reason} It will never take effect.")
        }
        WriteOutcome::Open(Whereabouts::Held {
            copies,
            is_only,
            is_overruled,
        }) => {
            let prospect = if *is_overruled {
                "A newer leader has committed other entries, which will replace it. A delayed copy of the request could still be committed."
            } else if copies.len() > 1 {
                // An entry can be in a majority of logs, but only in memory, or without the leader's knowing.
                "It can still be committed or discarded: a leader must first learn that a majority has it on disk."
            } else {
                "It can still be committed or discarded."
            };
            format!("{} {prospect}", holders(copies, *is_only))
        }
        WriteOutcome::Open(Whereabouts::Replaced(copy)) => format!(
            "{} Another copy of the request could still arrive.",
            replaced(*copy)
        ),
        WriteOutcome::Open(Whereabouts::NotFound { silent }) if silent.is_empty() => {
            "No node has it in its log. A copy that is still on its way could be committed."
                .to_owned()
        }
        WriteOutcome::Open(Whereabouts::NotFound { silent }) => format!(
            "{}, so the page can't look for this write there. No other node has it in its log.",
            with_verb(silent, "doesn't answer", "don't answer")
        ),
        WriteOutcome::Unknown(missing) => {
            let reason = match missing {
                Missing::Forgotten => {
                    "The nodes no longer have the entries or the session that would tell."
                }
                Missing::Nodes => "All nodes have been replaced since.",
                Missing::Logs => {
                    "This page can't read etcd's log, so the write may still take effect."
                }
                Missing::TooMany => &format!(
                    "The page no longer follows it, because it follows only the newest {FOLLOWED_MAX} open writes."
                ),
                Missing::Session => "The simulation went back to before its session was opened.",
            };
            format!("{reason} Read the key to see its current value.")
        }
    }
}

fn replaced(LogCopy { node, index }: LogCopy) -> String {
    format!(
        "Node {node} had it as entry {index}, but a newer leader committed other entries instead."
    )
}

/// "Only node 1 has it, as entry 24", or "Node 1 has it as entry 24, and nodes 2 and 3 as entry 26".
fn holders(copies: &[LogCopy], is_only: bool) -> String {
    let mut by_index = BTreeMap::<u64, Vec<u64>>::new();
    for copy in copies {
        by_index.entry(copy.index).or_default().push(copy.node);
    }
    let Some((index, ids)) = by_index.pop_first() else {
        return String::new();
    };
    if is_only && copies.len() == 1 {
        return format!("Only {} has it, as entry {index}.", nodes(&ids));
    }
    let others = by_index
        .iter()
        .map(|(index, ids)| format!(", and {} as entry {index}", nodes(ids)));
    format!(
        "{} it as entry {index}{}.",
        with_verb(&ids, "has", "have"),
        String::from_iter(others)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    const COPY: LogCopy = LogCopy { node: 1, index: 24 };

    fn after(code: Code, message: &str, outcome: &WriteOutcome) -> (&'static str, String) {
        let error = ApiError::new(code, message);
        let heading = heading(
            RequestKind::Put,
            Call::Failed(&error),
            Some(outcome),
            false,
            true,
        );
        let heading = heading.expect("a failed write has a heading");
        (heading.verdict, heading.details.unwrap_or_default())
    }

    #[test]
    fn a_retried_write_is_named_in_each_log() {
        let copies = [(1, 24), (2, 26), (3, 26)].map(|(node, index)| LogCopy { node, index });
        assert_eq!(
            holders(&copies, true),
            "Node 1 has it as entry 24, and nodes 2 and 3 as entry 26."
        );
        assert_eq!(holders(&[COPY], true), "Only node 1 has it, as entry 24.");
        assert_eq!(holders(&[COPY], false), "Node 1 has it as entry 24.");
    }

    #[test]
    fn the_outcome_replaces_what_the_error_had_guessed() {
        let discarded = WriteOutcome::Discarded(Discarded::GivenUp);
        let timeout = "No answer in 5 s. The write may still take effect.";
        let never =
            "No leader committed it before the client cancelled it. It will never take effect.";
        assert_eq!(
            after(Code::Timeout, timeout, &discarded),
            ("was discarded", never.to_owned())
        );
        let returned = "Node 2 did not lead. The write can only take effect if a log has it.";
        assert_eq!(
            after(Code::Redirected, returned, &discarded),
            ("was discarded", format!("Node 2 did not lead. {never}"))
        );
    }

    #[test]
    fn only_a_swap_that_has_matched_is_called_committed() {
        let row = |effect| {
            let write = UnansweredWrite {
                number: 1,
                sent_ms: 0.0,
                at_ms: 0.0,
                label: "city: Bern → Oslo".to_owned(),
                kind: RequestKind::Swap,
                has_timed_out: true,
                outcome: Some(WriteOutcome::Committed { index: 7, effect }),
            };
            let row = write.row();
            (row.verdict, row.tone, row.brief)
        };
        let unknown = "Whether the comparison matched is unknown.";
        assert_eq!(row(None), ("Unknown", Tone::Neutral, unknown.to_owned()));
        let matched = "The comparison matched.";
        assert_eq!(
            row(Some(true)),
            ("Committed", Tone::Good, matched.to_owned())
        );
        let failed = "The comparison failed.";
        assert_eq!(
            row(Some(false)),
            ("No change", Tone::Neutral, failed.to_owned())
        );
    }

    #[test]
    fn a_write_that_was_never_sent_is_not_called_open() {
        let unsent = WriteOutcome::Open(Whereabouts::NotFound { silent: vec![] });
        assert_eq!(
            after(Code::NoLeader, "No leader was found.", &unsent),
            ("failed", String::new())
        );
    }
}
