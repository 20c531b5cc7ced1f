//! What the form contains, and the requests that it sends.

use leptos::prelude::*;

use super::fields::focused_textarea;
use super::requests::{Requests, pair, with_verb};
use super::result::{put_result, quoted, timed, written};
use crate::controls::read_target::{Choice, word};
use crate::keys::recent::KeyPress;
use crate::live::Client;
use crate::map::client::Outcome;
use crate::parts::action::ActionStatus;
use crate::parts::focus::focus_first;
use crate::replay::Replay;
use browser::clock;
use model::{CallOptions, Code, Consistency};
use view_model::keys::cells::whole_value;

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
}

impl Form {
    /// Fills the fields from the list of keys. After a deletion, *Write* brings the pair back.
    pub fn take(self, press: &KeyPress) {
        let (KeyPress::Edit(row) | KeyPress::Delete(row)) = press;
        self.key.set(row.key.clone());
        self.value
            .set(whole_value(row).unwrap_or_default().to_owned());
        match press {
            KeyPress::Edit(_) => {
                self.action.forget_result();
                focus_first("[data-testid=value]");
                request_animation_frame(|| _ = focused_textarea().map(|field| field.select()));
            }
            KeyPress::Delete(_) => {
                focus_first("[data-testid=get]");
                self.delete();
            }
        }
    }

    pub fn put(self, write: (String, String), node: Option<u64>) {
        self.replay.begin_write();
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
            self.replay.follow(w.index);
            self.stored.set(Some(w.index));
            Ok(put_result(self.client, w, start_ms))
        });
    }

    pub fn get(self) {
        self.replay.dismiss();
        self.unanswered.set(None);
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

    pub fn delete(self) {
        self.unanswered.set(None);
        self.replay.begin_write();
        let (cluster, key) = (self.client.cluster(), self.key.get_untracked());
        self.action.run(timed(self.client, async move {
            let delete = cluster.data.delete(&key, self.choice.options());
            let w = self
                .requests
                .track(
                    with_verb("delete", &key),
                    self.choice.options().node,
                    Outcome::Saved,
                    delete,
                )
                .await?;
            self.replay.follow(w.index);
            let what = if w.effect {
                "Deleted"
            } else {
                "Nothing to delete"
            };
            Ok(written(self.client, what, w))
        }));
    }

    /// Without `expected`, the key must not exist.
    pub fn swap(self, expected: Option<String>) {
        self.unanswered.set(None);
        self.replay.begin_write();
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
            self.replay.follow(w.index);
            let what = match (w.effect, expected) {
                (true, _) => "Swapped",
                (false, None) => "Not swapped: the key existed",
                (false, Some(_)) => "Not swapped: the key lacked the expected value",
            };
            Ok(written(self.client, what, w))
        }));
    }
}
