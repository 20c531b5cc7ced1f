//! Deletes a key, and restores it if the visitor undoes that.

use bytes::Bytes;
use leptos::prelude::*;

use super::form::Form;
use super::last_request::{Begun, Request};
use super::requests::{if_changed, with_verb};
use super::result::committed;
use crate::cluster::map::client::Outcome;
use crate::widgets::action::Said;
use browser::clock::ticking_ms;
use model::outcome::WriteOutcome;
use model::recording::command::key_end;
use model::{ApiError, CallOptions, Consistency};
use view_model::keys::deletes::{DeleteId, Deleted};
use view_model::keys::edit::quoted_key;
use view_model::text::bidi::isolated;
use view_model::text::invisible::plain;
use view_model::write_result::RequestKind;

/// How long the form's own *Delete* waits for the value before it deletes without an offer to undo.
const BRIEF_READ_MS: f64 = 1_000.0;

/// Maximum length of the key on the button that undoes a delete, in characters.
const KEY_ON_BUTTON: usize = 12;

impl Form {
    /// Deletes a key of the list. A click there can be a slip, so nothing is deleted that couldn't be restored.
    pub fn delete_listed(self, key: String) {
        self.delete(key, true);
    }

    /// Deletes the key in the form. Visitors also use this button to watch a delete fail, so it is sent even if the
    /// value can't be read.
    pub fn delete_typed(self) {
        self.delete(self.key.get_untracked(), false);
    }

    fn delete(self, key: String, must_be_undoable: bool) {
        if !self.action.may_act() {
            return;
        }
        let id = self.deletes.write().begin(&key);
        self.edit.write_value().end(&key);
        let begun = self.begin_request(Request::new(RequestKind::Delete, "delete", &key));
        let options = self.choice.options();
        let waiting = format!("{} is read first, and then deleted.", quoted_key(&key));
        self.action.run(async move {
            let read = self.read_for_undo(&key, must_be_undoable, options).await;
            if !self.deletes.write().end_read(id) {
                // The visitor has written the key since, and the result of that write is shown.
                return Ok(String::new().into());
            }
            let value = match read {
                Err(error) if must_be_undoable => return Err(not_deleted(&key, error)),
                read => read.ok().flatten(),
            };
            self.send_delete(&begun, id, key, value, options).await
        });
        if must_be_undoable {
            self.action.advise(waiting);
        }
    }

    /// The label of the button that undoes the last delete. `None` if there is nothing to undo.
    pub fn undo_label(self) -> Option<String> {
        let key = key_end(&self.deletes.read().next_to_undo()?.key, KEY_ON_BUTTON);
        Some(format!("Undo: restore “{}”", isolated(&plain(&key))))
    }

    /// Restores the key that was deleted last, unless somebody has written it since. If the request fails, the offer stays.
    pub fn undo_delete(self) {
        let Some(Deleted { id, key, value }) =
            self.deletes.read_untracked().next_to_undo().cloned()
        else {
            return;
        };
        self.edit.write_value().end(&key);
        let begun = self.begin_request(Request::new(RequestKind::Swap, "restore", &key));
        self.action.run(async move {
            let start_ms = ticking_ms();
            let options = begun.follow_with(self.choice.options(), move |outcome| {
                if matches!(outcome, WriteOutcome::Committed { .. }) {
                    self.deletes.write().end_undo(id);
                }
            });
            let cluster = self.client.cluster();
            let restore = cluster.data.undo_delete(&key, value, options);
            let label = with_verb("restore", &key);
            let result = self
                .requests
                .track(label, options, if_changed, restore)
                .await;
            self.finish(&begun, &result);
            let result = result?;
            self.deletes.write().end_undo(id);
            let if_unchanged = "The key already had a value.";
            Ok(committed(self.client, result, start_ms, if_unchanged))
        });
    }

    async fn read_for_undo(
        self,
        key: &str,
        is_required: bool,
        mut options: CallOptions,
    ) -> Result<Option<Bytes>, ApiError> {
        if !is_required {
            // A simulation can be rewound, and a read would add messages to those that the visitor wants to watch.
            if self.client.capabilities().time {
                return Ok(None);
            }
            options.timeout_ms = BRIEF_READ_MS;
        }
        // A stale read could return an older value than the one that is deleted.
        options.consistency = Consistency::Linearizable;
        let cluster = self.client.cluster();
        let read = cluster.data.get(key, options);
        let label = with_verb("read", key);
        self.requests
            .track(label, options, |_| Outcome::Answered, read)
            .await
    }

    async fn send_delete(
        self,
        begun: &Begun,
        id: DeleteId,
        key: String,
        value: Option<Bytes>,
        options: CallOptions,
    ) -> Result<Said, ApiError> {
        let cluster = self.client.cluster();
        let label = with_verb("delete", &key);
        let start_ms = ticking_ms();
        // There is nothing to undo if the delete turns out to have deleted nothing.
        let options = begun.follow_with(options, move |outcome| {
            if let WriteOutcome::Discarded(_)
            | WriteOutcome::Committed {
                effect: Some(false),
                ..
            } = outcome
            {
                self.deletes.write().end_undo(id);
            }
        });
        let delete = cluster.data.delete(&key, options);
        let result = self
            .requests
            .track(label, options, |_| Outcome::Saved, delete)
            .await;
        self.finish(begun, &result);
        // A delete that has timed out may still take effect.
        let may_have_deleted = match &result {
            Ok(result) => result.effect,
            Err(error) => !error.says_nothing_happened(),
        };
        if let Some(value) = value.filter(|_| may_have_deleted) {
            self.deletes.write().offer_undo(Deleted { id, key, value });
        }
        let result = result?;
        let if_unchanged = "The key did not exist.";
        Ok(committed(self.client, result, start_ms, if_unchanged))
    }
}

fn not_deleted(key: &str, read_error: ApiError) -> ApiError {
    let key = quoted_key(key);
    let explained = |cause: String| {
        format!("{key} was not deleted, because its value could not be read first. {cause}")
    };
    ApiError {
        message: explained(read_error.message),
        past: read_error.past.map(explained),
        ..read_error
    }
}
