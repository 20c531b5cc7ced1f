//! What the form contains, and the requests that it sends.

use std::sync::Arc;

use leptos::prelude::*;

use super::example::Example;
use super::fields::focused_textarea;
use super::last_request::{Begun, LastRequest, Request};
use super::requests::{Requests, if_changed, pair, with_verb};
use super::result::{committed, quoted, with_duration};
use super::stale::newer_value;
use crate::cluster::controls::read_target::word;
use crate::cluster::map::client::Outcome;
use crate::state::choice::Choice;
use crate::state::live::Client;
use crate::state::replay::Replay;
use crate::widgets::action::{ActionStatus, FollowUp, Said};
use browser::clock;
use model::outcome::WriteOutcome;
use model::{ApiError, CallOptions, Code, Consistency, Written};
use view_model::keys::deletes::Deletes;
use view_model::keys::edit_base::EditBase;
use view_model::navigation::replays::ReplayInput;
use view_model::write_result::RequestKind;

#[derive(Clone, Copy)]
pub struct Form {
    pub client: Client,
    pub requests: Requests,
    pub replay: Replay,
    pub key: RwSignal<String>,
    pub value: RwSignal<String>,
    /// The example in the value's field.
    pub example: Example,
    pub choice: Choice,
    pub action: ActionStatus,
    pub last: LastRequest,
    /// The key of the last put.
    pub typed: StoredValue<String>,
    /// With the paper's rules, a put that has failed or waits, to send it again.
    pub unanswered: RwSignal<Option<(String, String)>>,
    pub edit: StoredValue<EditBase>,
    pub deletes: RwSignal<Deletes>,
    /// A sentence about the row that was last pressed in the list of keys. The next request clears it.
    pub remark: RwSignal<Option<String>>,
}

impl Form {
    /// Clears what the page says about earlier requests. Call this before any request that changes a key.
    pub(super) fn begin_request(self, request: Request) -> Begun {
        self.replay.send(ReplayInput::WriteBegan);
        self.unanswered.set(None);
        self.remark.set(None);
        self.last.begin(request)
    }

    /// Call this with the result of each write. Only the last request is offered for a replay.
    pub(super) fn finish(self, begun: &Begun, result: &Result<Written, ApiError>) {
        begun.finish(result);
        if let Ok(written) = result
            && begun.is_last()
        {
            self.replay.send(ReplayInput::WriteCommitted(written.index));
        }
    }

    fn begin_write(self, request: Request) -> Begun {
        self.deletes.write().on_write(&request.key);
        self.begin_request(request)
    }

    /// Writes a value. An edit of a listed key is sent as a compare-and-swap, so that it can't replace a newer value unnoticed.
    pub fn put(self, write: (String, String), node: Option<u64>) {
        let number = self.edit.write_value().on_write(&write.0, &write.1);
        let expected = self.edit.read_value().expected(number);
        self.send_put(number, expected, write, node);
    }

    /// `number` is the one that [`EditBase`] has given the write.
    fn send_put(
        self,
        number: u64,
        expected: Option<String>,
        write: (String, String),
        node: Option<u64>,
    ) {
        let settle = move |has_effect| self.edit.write_value().on_outcome(number, has_effect);
        let begun = self.begin_write(match &expected {
            Some(expected) => Request::swap(&write.0, Some(expected), &write.1),
            None => Request::put(&write.0, &write.1),
        });
        self.typed.set_value(write.0.clone());
        self.unanswered.set(Some(write.clone()));
        self.action.run(async move {
            let start_ms = clock::ticking_ms();
            let options = CallOptions {
                node,
                ..self.choice.options()
            };
            let options = begun.follow_with(options, move |outcome| {
                if let WriteOutcome::Committed {
                    effect: Some(true), ..
                } = outcome
                {
                    settle(true);
                }
            });
            let (key, value) = (&write.0, write.1.clone().into());
            let data = &self.client.cluster().data;
            let call = async {
                match expected.clone() {
                    Some(expected) => data.cas(key, Some(expected.into()), value, options).await,
                    None => data.put(key, value, options).await,
                }
            };
            let result = self
                .requests
                .track(pair(key, &write.1), options, if_changed, call)
                .await;
            self.finish(&begun, &result);
            // Sending a bad key again wouldn't help.
            let is_settled = result
                .as_ref()
                .err()
                .is_none_or(|error| error.code == Code::BadArgument);
            if is_settled && begun.is_last() {
                self.unanswered.set(None);
            }
            if result.as_ref().is_err_and(ApiError::says_nothing_happened) {
                settle(false);
            }
            let written = result?;
            let mut said = committed(self.client, written, start_ms, "");
            let Some(expected) = expected.filter(|_| !written.effect) else {
                settle(true);
                if self.example.text() == Some(&write.1) {
                    self.next_example();
                }
                return Ok(said);
            };
            let next = self.edit.write_value().on_mismatch(number, expected);
            if next.is_some() {
                // The new request takes the place of this one's result.
                self.send_put(number, next, write, node);
            } else {
                said.sentence = "The key has changed since your click.".to_owned();
                said.next = Some(self.overwrite(write, node));
            }
            Ok(said)
        });
    }

    fn overwrite(self, write: (String, String), node: Option<u64>) -> FollowUp {
        FollowUp {
            label: "Overwrite it",
            run: Arc::new(move |_| {
                let number = self.edit.write_value().on_write(&write.0, &write.1);
                self.send_put(number, None, write.clone(), node);
            }),
        }
    }

    /// Puts the next example into the value's field, unless a person has typed there.
    pub(super) fn next_example(self) {
        if let Some(next) = self.example.advance() {
            self.value.set(next.to_owned());
            // The new text has lost the selection, and typing must still replace it.
            self.example
                .will_select
                .set_value(focused_textarea().is_some());
        }
    }

    pub fn get(self) {
        self.replay.send(ReplayInput::ReadBegan);
        self.unanswered.set(None);
        self.remark.set(None);
        let (cluster, key) = (self.client.cluster(), self.key.get_untracked());
        let options = self.choice.options();
        self.last
            .begin(Request::new(RequestKind::Read, "read", &key));
        self.action.run(async move {
            let start_ms = clock::ticking_ms();
            let found = self
                .requests
                .track(
                    with_verb("read", &key),
                    options,
                    |_| Outcome::Answered,
                    cluster.data.get(&key, options),
                )
                .await?;
            let value = match &found {
                Some(value) => format!("“{key}” was {}.", quoted(value)),
                None => format!("“{key}” did not exist."),
            };
            let how = format!("This was a {} read", word(options.consistency));
            let how = with_duration(self.client, how, start_ms);
            if options.consistency == Consistency::Linearizable {
                return Ok(Said::from(format!("{value} {how}")));
            }
            Ok(
                match newer_value(self.client, &key, options.node, found).await {
                    Some(newer) => Said {
                        is_outdated: true,
                        ..format!("{value} {newer}").into()
                    },
                    None => format!("{value} {how} The value may be outdated.").into(),
                },
            )
        });
    }

    /// Without `expected`, the key must not exist.
    pub fn swap(self, expected: Option<String>) {
        let (cluster, key, value) = (
            self.client.cluster(),
            self.key.get_untracked(),
            self.value.get_untracked(),
        );
        self.edit.write_value().end(&key);
        let begun = self.begin_write(Request::swap(&key, expected.as_deref(), &value));
        self.action.run(async move {
            let start_ms = clock::ticking_ms();
            let options = begun.follow(self.choice.options());
            let cas = cluster.data.cas(
                &key,
                expected.clone().map(Into::into),
                value.into(),
                options,
            );
            let result = self
                .requests
                .track(with_verb("swap", &key), options, if_changed, cas)
                .await;
            self.finish(&begun, &result);
            let if_unchanged = match expected {
                None => "The key already existed.",
                Some(_) => "The key did not have the expected value.",
            };
            Ok(committed(self.client, result?, start_ms, if_unchanged))
        });
    }
}
