//! The requests and answers of the simulator's clients. Checks whether a single copy of the data
//! could have given these answers.
//!
//! The log determines the order of the writes, so linearizability is easier to check here than in
//! general. The answer to a write fixes its index. The answer to a read fixes a range of indices,
//! from the version it returned to the next one. No request may take effect at a lower index than
//! another request that was answered before it was sent.

use std::collections::{HashMap, HashSet};

use crate::kv::Op;
use crate::wire::{Answer, Ask, ClientId};
use crate::words;

use super::Model;

#[derive(Default)]
pub struct History {
    moments: u64,
    pub requests: Vec<Asked>,
    /// The highest index that a client got in an answer to a write.
    pub newest_applied: u64,
    /// The first error that a client should never have had.
    failure: Option<String>,
}

/// One request and its answer.
pub struct Asked {
    pub client: ClientId,
    pub ask: Ask,
    at: u64,
    pub answer: Option<Answered>,
    /// Whether the client has said that it never sent this.
    pub(super) not_sent: bool,
}

pub struct Answered {
    at: u64,
    pub answer: Answer,
    /// The newest entry that any node knew to be committed at that time.
    newest: u64,
}

impl Asked {
    /// When it was sent. Times are numbered moments of this history.
    pub fn at(&self) -> u64 {
        self.at
    }
}

impl Answered {
    /// When it was answered. Times are numbered moments of this history.
    pub fn at(&self) -> u64 {
        self.at
    }
}

impl History {
    /// Adds a request and returns its position for [`History::answered`].
    pub fn asked(&mut self, client: ClientId, ask: Ask) -> usize {
        self.moments += 1;
        self.requests.push(Asked {
            client,
            ask,
            at: self.moments,
            answer: None,
            not_sent: false,
        });
        self.requests.len() - 1
    }

    /// Adds the answer to a request. `newest` is the newest committed entry at that time.
    pub fn answered(&mut self, place: usize, answer: Answer, newest: u64) {
        self.moments += 1;
        let at = self.moments;
        if let Answer::Applied(applied) = &answer {
            self.newest_applied = self.newest_applied.max(applied.index);
        }
        if let Some(request) = self.requests.get_mut(place) {
            request.answer = Some(Answered { at, answer, newest });
        }
    }

    /// Notes that a client has given up a request and says that it had no effect.
    pub(crate) fn not_sent(&mut self, place: usize) {
        self.requests[place].not_sent = true;
    }

    pub(crate) fn fail(&mut self, what: String) {
        self.failure.get_or_insert(what);
    }

    /// No write may be in the log more often than clients have sent it, whatever its session.
    fn check_at_most_once(&self, model: &Model) -> Result<(), String> {
        let mut unused: HashMap<&Op, usize> = HashMap::new();
        for request in &self.requests {
            if let Ask::Write { op, .. } = &request.ask {
                *unused.entry(op).or_default() += usize::from(!request.not_sent);
            }
        }
        for (op, applied) in model.writes.values() {
            if let Some(left) = unused.get_mut(op) {
                *left = left.checked_sub(1).ok_or_else(|| {
                    format!(
                        "the write “{}” was applied once too often, at index {}",
                        words::operation(op),
                        applied.index
                    )
                })?;
            }
        }
        Ok(())
    }

    /// Checks every answer against the committed log.
    ///
    /// # Errors
    /// The first answer that no single copy could have given.
    pub fn check(&self, model: &Model) -> Result<(), String> {
        self.failure.clone().map_or(Ok(()), Err)?;
        self.check_at_most_once(model)?;
        let mut answered_entries = HashSet::new();
        // For each answered request, when it was answered and the index at which it took effect.
        let mut floors: Vec<(u64, u64)> = Vec::new();
        for request in &self.requests {
            let Some(answered) = &request.answer else {
                continue;
            };
            let before = floors.iter().filter(|(at, _)| *at < request.at);
            let floor = before.map(|(_, index)| *index).max().unwrap_or(0);
            let index = took_effect_at(&request.ask, answered, floor, model).map_err(|what| {
                let ask = words::ask(&request.ask);
                let answer = match &answered.answer {
                    Answer::Applied(applied) => words::long_result(applied),
                    other => words::answer(other),
                };
                format!("“{ask}” was answered with “{answer}”, but {what}")
            })?;
            if matches!(request.ask, Ask::Write { .. }) && !answered_entries.insert(index) {
                return Err(format!("two writes were answered with entry {index}"));
            }
            // An answer that came later and has no higher index says nothing more.
            floors.retain(|(at, known)| *at < answered.at || *known > index);
            floors.push((answered.at, index));
        }
        Ok(())
    }
}

/// The lowest index at which a request can have taken effect. It is not below `floor`, and not
/// after the answer.
fn took_effect_at(
    ask: &Ask,
    answered: &Answered,
    floor: u64,
    model: &Model,
) -> Result<u64, String> {
    match (ask, &answered.answer) {
        (Ask::Write { op, .. }, Answer::Applied(applied)) => {
            let effect = model.writes.get(&applied.index);
            if effect.is_none_or(|effect| (&effect.0, &effect.1) != (op, applied)) {
                return Err(match effect {
                    Some((op, applied)) => format!(
                        "the log has “{}” there, with the result “{}”",
                        words::operation(op),
                        words::long_result(applied)
                    ),
                    None => format!(
                        "index {} has no write, or only a repeat that must have no effect",
                        applied.index
                    ),
                });
            }
            // An earlier attempt may have been committed long before the answer, but never before
            // the request was sent.
            if applied.index <= floor {
                return Err(format!(
                    "a request that was answered before this one was sent took effect later, at \
                     index {floor}"
                ));
            }
            Ok(applied.index)
        }
        (Ask::Get { key, .. }, Answer::Value(value)) => {
            let versions = model.versions(key);
            // The index from which the key had each value, and the index at which the value ended.
            let absent = std::iter::once((0, None)).chain(versions.iter().cloned());
            let ends = versions.iter().map(|(index, _)| *index).chain([u64::MAX]);
            absent
                .zip(ends)
                .take_while(|((index, _), _)| *index <= answered.newest)
                .find(|((_, known), end)| known == value && *end > floor)
                .map(|((index, _), _)| index.max(floor))
                .ok_or_else(|| {
                    let then = versions.iter().rfind(|(index, _)| *index <= floor);
                    let had = match then.and_then(|(_, value)| value.as_ref()) {
                        Some(value) => format!("was “{}”", words::text(value)),
                        None => "did not exist".to_owned(),
                    };
                    format!(
                        "the key {had} at index {floor}, and no later write explains the answer"
                    )
                })
        }
        _ => Err("the answer is of the wrong kind".to_owned()),
    }
}
