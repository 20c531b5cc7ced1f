//! What the form contains, and the requests that it sends.

use leptos::prelude::*;

use super::requests::{Requests, pair, with_verb};
use super::result::{put_result, quoted, timed, written};
use crate::cluster::controls::read_target::word;
use crate::cluster::map::client::Outcome;
use crate::state::choice::Choice;
use crate::state::live::Client;
use crate::state::replay::Replay;
use crate::widgets::action::ActionStatus;
use browser::clock;
use model::{CallOptions, Code, Consistency};
use view_model::keys::deletes::Deletes;
use view_model::navigation::replays::ReplayInput;

#[derive(Clone, Copy)]
pub struct Form {
    pub client: Client,
    pub requests: Requests,
    pub replay: Replay,
    pub key: RwSignal<String>,
    pub value: RwSignal<String>,
    pub choice: Choice,
    pub action: ActionStatus,
    /// The key of the last put.
    pub typed: StoredValue<String>,
    /// With the paper's rules, a put that has failed or waits, to send it again.
    pub unanswered: RwSignal<Option<(String, String)>>,
    /// The entry of the last put that has succeeded.
    pub stored: RwSignal<Option<u64>>,
    pub deletes: RwSignal<Deletes>,
    /// A sentence about the row that was last pressed in the list of keys. The next request clears it.
    pub remark: RwSignal<Option<String>>,
}

impl Form {
    /// Clears what the page says about earlier requests. Call this before any request that changes a key.
    pub(super) fn begin_request(self) {
        self.replay.send(ReplayInput::WriteBegan);
        self.unanswered.set(None);
        self.remark.set(None);
    }

    fn begin_write(self, key: &str) {
        self.begin_request();
        self.deletes.write().on_write(key);
    }

    pub fn put(self, write: (String, String), node: Option<u64>) {
        self.begin_write(&write.0);
        self.typed.set_value(write.0.clone());
        self.unanswered.set(Some(write.clone()));
        self.action.run(async move {
            let start_ms = clock::ticking_ms();
            let options = CallOptions {
                node,
                ..self.choice.options()
            };
            let put = self
                .client
                .cluster()
                .data
                .put(&write.0, write.1.clone().into(), options);
            let w = self
                .requests
                .track(pair(&write.0, &write.1), node, Outcome::Saved, put)
                .await;
            // Sending a bad key again wouldn't help.
            if w.as_ref()
                .err()
                .is_none_or(|error| error.code == Code::BadArgument)
            {
                self.unanswered.write().take_if(|last| *last == write);
            }
            let w = w?;
            self.replay.send(ReplayInput::WriteCommitted(w.index));
            self.stored.set(Some(w.index));
            Ok(put_result(self.client, w, start_ms))
        });
    }

    pub fn get(self) {
        self.replay.send(ReplayInput::ReadBegan);
        self.unanswered.set(None);
        self.remark.set(None);
        let (cluster, key) = (self.client.cluster(), self.key.get_untracked());
        let options = self.choice.options();
        let read = timed(self.client, async move {
            let found = self
                .requests
                .track(
                    with_verb("read", &key),
                    options.node,
                    Outcome::Answered,
                    cluster.data.get(&key, options),
                )
                .await?;
            let how = word(options.consistency);
            let sentence = match found {
                Some(value) => format!("“{key}” is {}, {how}", quoted(&value)),
                None => format!("“{key}” does not exist, {how}"),
            };
            Ok(sentence.into())
        });
        self.action.run(async move {
            let mut said = read.await?;
            if options.consistency == Consistency::Stale {
                said.sentence += " Stale reads aren't checked.";
            }
            Ok(said)
        });
    }

    /// Without `expected`, the key must not exist.
    pub fn swap(self, expected: Option<String>) {
        self.begin_write(&self.key.get_untracked());
        let (cluster, key, value) = (
            self.client.cluster(),
            self.key.get_untracked(),
            self.value.get_untracked(),
        );
        self.action.run(timed(self.client, async move {
            let cas = cluster.data.cas(
                &key,
                expected.clone().map(Into::into),
                value.into(),
                self.choice.options(),
            );
            let w = self
                .requests
                .track(
                    with_verb("swap", &key),
                    self.choice.options().node,
                    Outcome::Answered,
                    cas,
                )
                .await?;
            self.replay.send(ReplayInput::WriteCommitted(w.index));
            let what = match (w.effect, expected) {
                (true, _) => "Swapped",
                (false, None) => "Not swapped: the key existed",
                (false, Some(_)) => "Not swapped: the key lacked the expected value",
            };
            Ok(written(self.client, what, w))
        }));
    }
}
