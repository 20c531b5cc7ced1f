//! What the form contains, and the requests that it sends.

use std::sync::Arc;

use leptos::prelude::*;

use super::last_request::{Begun, LastRequest, Request};
use super::requests::{Requests, if_changed, pair, with_verb};
use super::result::{committed, quoted, with_duration};
use crate::cluster::controls::read_target::word;
use crate::cluster::map::client::Outcome;
use crate::state::choice::Choice;
use crate::state::live::Client;
use crate::state::replay::Replay;
use crate::widgets::action::{ActionStatus, FollowUp};
use browser::clock;
use model::{ApiError, CallOptions, Code, Consistency, Written};
use view_model::keys::deletes::Deletes;
use view_model::navigation::replays::ReplayInput;
use view_model::write_result::RequestKind;

#[derive(Clone, Copy)]
pub struct Form {
    pub client: Client,
    pub requests: Requests,
    pub replay: Replay,
    pub key: RwSignal<String>,
    pub value: RwSignal<String>,
    pub choice: Choice,
    pub action: ActionStatus,
    pub last: LastRequest,
    /// The key of the last put.
    pub typed: StoredValue<String>,
    /// With the paper's rules, a put that has failed or waits, to send it again.
    pub unanswered: RwSignal<Option<(String, String)>>,
    /// The key that is being edited, and the value on which the edit is based.
    pub edited: StoredValue<Option<(String, String)>>,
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
        if request.kind != RequestKind::Edit {
            self.edited
                .write_value()
                .take_if(|(key, _)| *key == request.key);
        }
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
        let original = self.edited.get_value().filter(|(key, _)| *key == write.0);
        let mut request = Request::put(&write.0, &write.1);
        if original.is_some() {
            request.kind = RequestKind::Edit;
        }
        let begun = self.begin_write(request);
        self.typed.set_value(write.0.clone());
        self.unanswered.set(Some(write.clone()));
        self.action.run(async move {
            let start_ms = clock::ticking_ms();
            let options = begun.follow(CallOptions {
                node,
                ..self.choice.options()
            });
            let (key, value) = (&write.0, write.1.clone().into());
            let data = &self.client.cluster().data;
            let call = async {
                match original.clone() {
                    Some((_, expected)) => data.cas(key, Some(expected.into()), value, options).await,
                    None => data.put(key, value, options).await,
                }
            };
            let result = self.requests.track(pair(key, &write.1), node, if_changed, call).await;
            self.finish(&begun, &result);
            // Sending a bad key again wouldn't help.
            let is_settled = result.as_ref().err().is_none_or(|error| error.code == Code::BadArgument);
            if is_settled && begun.is_last() {
                self.unanswered.set(None);
            }
            let written = result?;
            let mut said = committed(self.client, written, start_ms, "");
            if original.is_some() && !written.effect {
                said.sentence = "The key has changed since you copied it. To edit its new value, click its row.".to_owned();
                said.next = Some(self.overwrite(write, node));
            } else if original.is_some() && self.edited.get_value() == original {
                self.edited.set_value(Some(write));
            }
            Ok(said)
        });
    }

    fn overwrite(self, write: (String, String), node: Option<u64>) -> FollowUp {
        FollowUp {
            label: "Overwrite it",
            run: Arc::new(move |_| {
                self.edited.set_value(None);
                self.put(write.clone(), node);
            }),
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
                    options.node,
                    |_| Outcome::Answered,
                    cluster.data.get(&key, options),
                )
                .await?;
            let value = match found {
                Some(value) => format!("“{key}” was {}.", quoted(&value)),
                None => format!("“{key}” did not exist."),
            };
            let how = format!("This was a {} read", word(options.consistency));
            let mut sentence = format!("{value} {}", with_duration(self.client, how, start_ms));
            if options.consistency == Consistency::Stale {
                sentence += " The value may be outdated.";
            }
            Ok(sentence)
        });
    }

    /// Without `expected`, the key must not exist.
    pub fn swap(self, expected: Option<String>) {
        let (cluster, key, value) = (
            self.client.cluster(),
            self.key.get_untracked(),
            self.value.get_untracked(),
        );
        let begun = self.begin_write(Request::new(RequestKind::Swap, "swap", &key));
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
                .track(with_verb("swap", &key), options.node, if_changed, cas)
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
