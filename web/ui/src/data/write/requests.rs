//! Chooses the request that the map shows: the last one of a person or an experiment, or that of *Keep writing*.

use std::time::Duration;

use js_sys::{Array, Promise};
use leptos::prelude::*;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::{JsFuture, spawn_local};

use crate::cluster::map::client::{Outcome, Request};
use crate::state::live::Client;
use crate::state::shown::Shown;
use crate::state::unanswered::UnansweredWrites;
use crate::widgets::action::Situation;
use model::experiments::ledger::Ledger;
use model::outcome::WriteOutcome;
use model::recording::command::key_end;
use model::{ApiError, CallOptions, Code, Written};
use tabraft::text::shortened;
use view_model::text::bidi::isolated;
use view_model::text::invisible::plain;
use view_model::write_result::{RequestKind, UnansweredWrite};

/// How long a person's answer stays before the counter's replace it.
const SHOWN_FOR: Duration = Duration::from_secs(4);
/// An experiment sends this to the window when it writes or reads a key: see `client` in `lab.js`.
const REQUEST: &str = "tabraftrequest";
const LETTERS: usize = 10;

#[derive(Clone, Copy)]
pub struct Requests {
    client: Client,
    own: RwSignal<Option<Request>>,
    is_recent: RwSignal<bool>,
    sent: StoredValue<u64>,
    /// The ticket of `own`, if the tab follows it as a write.
    ticket: StoredValue<Option<u64>>,
    /// Requests aren't recorded, so the past has none.
    pub shown: Memo<Option<Request>>,
}

impl Requests {
    pub fn new(client: Client, shown: Shown, ledger: RwSignal<Ledger>) -> Self {
        let (own, is_recent) = (RwSignal::new(None::<Request>), RwSignal::new(false));
        let is_counting = Memo::new(move |_| ledger.read().is_on);
        Effect::new(move |_| {
            shown.track_jumps();
            is_counting.with(|_| ());
            own.set(None);
        });
        // After an election, the line of an answered request would point at an old leader.
        let leader =
            Memo::new(
                move |last: Option<&u64>| match shown.status(|status| status.leader) {
                    leader if leader != 0 && !shown.is_past() => leader,
                    _ => last.copied().unwrap_or_default(),
                },
            );
        Effect::new(move |_| {
            let leader = leader.get();
            own.write().take_if(|request| {
                matches!(request.outcome, Outcome::Saved | Outcome::Answered)
                    && request.node != leader
            });
        });
        let (sent, ticket) = (StoredValue::new(0), StoredValue::new(None));
        let writes = UnansweredWrites::get();
        let shown = Memo::new(move |_| {
            if shown.is_past() {
                return None;
            }
            if is_counting.get() && !(is_recent.get() && own.read().is_some()) {
                return of_counter(&ledger.read());
            }
            let mut request = own.get()?;
            let known = |ticket| known_outcome(&writes.list.read(), ticket);
            if let Some(outcome) = ticket.get_value().and_then(known) {
                // The node that was asked hasn't answered, so it gets no line.
                (request.node, request.outcome) = (0, outcome);
            }
            if (request.node, request.outcome) == (0, Outcome::Waiting) {
                // The client turns to another node when the status changes.
                request.node = shown.status(|_| asked_node(client));
            }
            Some(request)
        });
        // A request that has failed says nothing about a cluster that has changed since. A write stays while it is open.
        let Situation(situation) = expect_context();
        Effect::new(move |_| {
            situation.with(|_| ());
            let has_failed =
                |it: &Request| matches!(it.outcome, Outcome::Failed | Outcome::Unknown);
            let unanswered = writes.list.read();
            let is_open =
                |it: &UnansweredWrite| Some(it.number) == ticket.get_value() && it.is_open();
            if own.read_untracked().as_ref().is_some_and(has_failed)
                && !unanswered.iter().any(is_open)
            {
                let number = sent.get_value();
                let forget = move || _ = own.write().take_if(|_| sent.get_value() == number);
                set_timeout(forget, SHOWN_FOR);
            }
        });
        let requests = Self {
            client,
            own,
            is_recent,
            sent,
            ticket,
            shown,
        };
        window_event_listener_untyped(REQUEST, move |event| {
            spawn_local(requests.track_experiment(field(&event, "detail").unchecked_into()));
        });
        requests
    }

    /// `detail` has the call's promise, and then its key, the value if it writes, the chosen node, and whether it is a stale read.
    /// It is empty when an experiment begins.
    async fn track_experiment(self, detail: Array) {
        if detail.length() == 0 {
            return self.own.set(None);
        }
        let Ok((key, value, node, is_stale)) =
            serde_wasm_bindgen::from_value::<(String, Option<String>, _, bool)>(detail.get(1))
        else {
            return;
        };
        let (text, success) = match value {
            Some(value) => (pair(&key, &value), Outcome::Saved),
            None if is_stale => (with_verb("stale read", &key), Outcome::Answered),
            None => (with_verb("read", &key), Outcome::Answered),
        };
        let call = async {
            JsFuture::from(detail.get(0).unchecked_into::<Promise>())
                .await
                .map_err(|error| {
                    let code = field(&error, "code").as_string().unwrap_or_default();
                    ApiError::new(Code::named(&code), "")
                })
        };
        // The experiment handles the result.
        let options = CallOptions {
            node,
            ..CallOptions::default()
        };
        _ = self.track(text, options, |_| success, call).await;
    }

    /// Shows a call while it waits, and then its outcome, even if that becomes known only after a timeout.
    pub async fn track<T>(
        self,
        text: String,
        CallOptions { node, ticket, .. }: CallOptions,
        success: impl FnOnce(&T) -> Outcome,
        call: impl Future<Output = Result<T, ApiError>>,
    ) -> Result<T, ApiError> {
        let (number, text) = (self.sent.get_value() + 1, isolated(&plain(&text)));
        self.sent.set_value(number);
        self.ticket.set_value(ticket);
        self.is_recent.set(true);
        self.own.set(Some(Request {
            text: text.clone(),
            node: node.unwrap_or(0),
            outcome: Outcome::Waiting,
        }));
        let result = call.await;
        let is_last = move || self.sent.get_value() == number;
        let asked = node.unwrap_or(asked_node(self.client));
        let (outcome, node) = match &result {
            Ok(answer) => (success(answer), asked),
            Err(error) if error.says_nothing_happened() => (Outcome::Failed, node.unwrap_or(0)),
            Err(_) => (Outcome::Unknown, asked),
        };
        if is_last() {
            self.own.set(Some(Request {
                text,
                node,
                outcome,
            }));
        }
        set_timeout(
            move || {
                if is_last() {
                    self.is_recent.set(false);
                }
            },
            SHOWN_FOR,
        );
        result
    }
}

/// What has become of a write that got no answer, once that is certain.
fn known_outcome(writes: &[UnansweredWrite], ticket: u64) -> Option<Outcome> {
    let write = writes.iter().find(|write| write.number == ticket)?;
    match (write.outcome.as_ref()?, write.kind) {
        (
            WriteOutcome::Committed {
                effect: Some(false),
                ..
            },
            RequestKind::Swap,
        ) => Some(Outcome::Unchanged),
        (WriteOutcome::Committed { effect: None, .. }, RequestKind::Swap) => None,
        (WriteOutcome::Committed { .. }, _) => Some(Outcome::Saved),
        (WriteOutcome::Discarded(_), _) => Some(Outcome::Discarded),
        (WriteOutcome::Open(_) | WriteOutcome::Unknown(_), _) => None,
    }
}

fn field(object: &JsValue, name: &str) -> JsValue {
    js_sys::Reflect::get(object, &name.into()).unwrap_or_default()
}

/// What the map says about an answered put or compare-and-swap. "Committed" would suggest that a refused one had changed the key.
pub fn if_changed(written: &Written) -> Outcome {
    if written.effect {
        Outcome::Saved
    } else {
        Outcome::Unchanged
    }
}

pub fn pair(key: &str, value: &str) -> String {
    format!("{} = {}", key_end(key, LETTERS), shortened(value, LETTERS))
}

pub fn with_verb(verb: &str, key: &str) -> String {
    format!("{verb} {}", key_end(key, LETTERS))
}

pub fn asked_node(client: Client) -> u64 {
    client
        .cluster()
        .control()
        .map_or(0, |control| control.asked_node())
}

fn of_counter(ledger: &Ledger) -> Option<Request> {
    let (count, outcome) = if ledger.is_waiting {
        (ledger.count + 1, Outcome::Waiting)
    } else {
        (ledger.stored_count()?, Outcome::Saved)
    };
    Some(Request {
        text: pair(&ledger.key(), &count.to_string()),
        node: ledger.node,
        outcome,
    })
}
