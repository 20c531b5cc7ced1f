//! The request that a result box is about.

use std::cell::Cell;

use leptos::prelude::*;

use crate::state::live::Client;
use crate::state::shown::Shown;
use crate::state::unanswered::UnansweredWrites;
use crate::widgets::action::{ActionMessage, ActionStatus, Title};
use crate::widgets::visible_text;
use model::outcome::WriteOutcome;
use model::recording::command::{BRIEF_MAX, brief_key, expectation};
use model::{ApiError, CallOptions, Code, Written};
use tabraft::text::shortened;
use view_model::keys::order::{Progress, SentWrite, WriteOrder};
use view_model::sent_writes::Sent;
use view_model::text::invisible::plain;
use view_model::write_result::{Call, Heading, RequestKind, Tone, heading};

#[derive(Clone)]
pub struct Request {
    pub kind: RequestKind,
    pub key: String,
    /// The request in the words of the logs, such as "city = Oslo".
    label: String,
}

impl Request {
    pub fn put(key: &str, value: &str) -> Self {
        Self {
            kind: RequestKind::Put,
            key: key.to_owned(),
            label: format!("{} = {}", plain(&brief_key(key)), brief_value(value)),
        }
    }

    /// Without `expected`, the key must not exist.
    pub fn swap(key: &str, expected: Option<&str>, value: &str) -> Self {
        let (expected, value) = (expectation(expected, brief_value), brief_value(value));
        Self {
            kind: RequestKind::Swap,
            key: key.to_owned(),
            label: format!("{}: {expected} → {value}", plain(&brief_key(key))),
        }
    }

    pub fn new(kind: RequestKind, verb: &str, key: &str) -> Self {
        Self {
            kind,
            key: key.to_owned(),
            label: format!("{verb} {}", plain(&brief_key(key))),
        }
    }
}

fn brief_value(value: &str) -> String {
    plain(&shortened(value, BRIEF_MAX))
}

#[derive(Clone, Copy)]
pub struct LastRequest {
    client: Client,
    shown: Shown,
    pub action: ActionStatus,
    request: RwSignal<Option<Request>>,
    writes: UnansweredWrites,
    /// Counts the requests, so that a slow one can't take the place of a later one.
    number: StoredValue<u64>,
    /// The ticket of the request, once it has been sent as a write.
    ticket: RwSignal<Option<u64>>,
    order: RwSignal<WriteOrder>,
}

/// A request that has begun, and that may become a write.
pub struct Begun {
    last: LastRequest,
    request: Request,
    number: u64,
    ticket: Cell<u64>,
}

impl LastRequest {
    pub fn new(client: Client, shown: Shown, action: ActionStatus) -> Self {
        let last = Self {
            client,
            shown,
            action,
            request: RwSignal::new(None),
            writes: UnansweredWrites::get(),
            number: StoredValue::new(0),
            ticket: RwSignal::new(None),
            order: RwSignal::default(),
        };
        // After a simulation has gone to another moment, the write may never have been made.
        Effect::new(move |_| {
            shown.track_jumps();
            let has_failed_before =
                |call: Call| matches!(call, Call::Failed(error) if error.code != Code::Jumped);
            if untrack(|| last.ticket.get().and(action.with_call(has_failed_before))) == Some(true)
            {
                action.clear();
            }
            last.order.set(WriteOrder::default());
        });
        last
    }

    /// Call this right before the action that makes the request.
    pub fn begin(self, request: Request) -> Begun {
        self.ticket.set(None);
        // With the paper's rules, a write may have no session. etcd has no sessions.
        let has_session = self.shown.capabilities.logs && !self.shown.is_paper.get_untracked();
        let control = self.client.cluster().control().ok().filter(|_| has_session);
        let cancels_until_ms = control.map(|control| control.outcomes.oldest_call_ms());
        self.order
            .write()
            .on_request(&request.key, cancels_until_ms);
        self.request.set(Some(request.clone()));
        self.number.update_value(|number| *number += 1);
        Begun {
            last: self,
            request,
            number: self.number.get_value(),
            ticket: Cell::new(0),
        }
    }

    /// When the write's outcome last changed, on the cluster's clock. `None` if it has an answer.
    pub fn changed_ms(self) -> Option<f64> {
        let sent = self.writes.sent.read();
        Some(sent.get(self.ticket.get()?)?.changed_ms)
    }

    fn set_progress(self, number: u64, progress: Progress) {
        self.order
            .try_update(|order| order.on_progress(number, progress));
    }

    fn title(self, is_detailed: bool) -> Option<Title> {
        let request = self.request.get()?;
        let sent = self.writes.sent.read();
        let write = self.ticket.get().and_then(|ticket| sent.get(ticket));
        let outcome = write.and_then(|Sent { write, .. }| write.outcome.as_ref());
        let has_archive = self.shown.has_archive.get();
        let Heading {
            tone,
            verdict,
            details,
        } = self
            .action
            .with_call(|call| heading(request.kind, call, outcome, has_archive, is_detailed))??;
        let (class, mark) = look(tone);
        let claims = match outcome {
            Some(outcome) if details.is_some() => format!(" outcome={outcome:?}"),
            _ => String::new(),
        };
        Some(Title {
            class,
            mark,
            subject: request.label,
            verdict,
            details,
            claims,
        })
    }
}

/// The class and the symbol of a result.
fn look(tone: Tone) -> (&'static str, &'static str) {
    match tone {
        Tone::Good => ("good", "✓"),
        Tone::Neutral => ("neutral", ""),
        Tone::Doubtful => ("warn", "?"),
        Tone::Bad => ("bad", "✕"),
    }
}

impl Begun {
    /// Whether the visitor has made no other request since. Only then may its outcome change what the form shows.
    pub fn is_last(&self) -> bool {
        self.last.number.try_get_value() == Some(self.number)
    }

    /// Returns the options with which to send the write, so that its outcome can be followed. Pass its result to [`Self::finish`].
    pub fn follow(&self, options: CallOptions) -> CallOptions {
        self.follow_with(options, |_| ())
    }

    /// Like [`Self::follow`]. `on_outcome` gets each result of asking the nodes, also after the visitor's next request.
    pub fn follow_with(
        &self,
        options: CallOptions,
        on_outcome: impl Fn(&WriteOutcome) + 'static,
    ) -> CallOptions {
        let (last, number) = (self.last, self.number);
        let Request { kind, key, label } = &self.request;
        last.order.try_update(|order| {
            order.on_sent(SentWrite {
                number,
                key: key.clone(),
                label: label.clone(),
                sent_ms: browser::clock::cluster_ms(),
                progress: Progress::Waiting,
            })
        });
        let is_put = *kind == RequestKind::Put;
        let on_outcome = move |outcome: &WriteOutcome| {
            match *outcome {
                WriteOutcome::Committed { index, effect } => {
                    let has_effect = effect.unwrap_or(is_put);
                    last.set_progress(number, Progress::Answered { index, has_effect });
                }
                WriteOutcome::Discarded(_) => last.set_progress(number, Progress::Failed),
                WriteOutcome::Open(_) | WriteOutcome::Unknown(_) => {}
            }
            on_outcome(outcome);
        };
        let ticket = last.writes.follow(key, label, *kind, Box::new(on_outcome));
        self.ticket.set(ticket);
        let ticket = Some(ticket);
        if self.is_last() {
            last.action.keep_open_failure();
            last.ticket.set(ticket);
        }
        CallOptions { ticket, ..options }
    }

    pub fn finish(&self, result: &Result<Written, ApiError>) {
        let progress = match result {
            Ok(written) => Progress::Answered {
                index: written.index,
                has_effect: written.effect,
            },
            Err(error) if error.says_nothing_happened() => Progress::Failed,
            Err(_) => Progress::Unanswered,
        };
        self.last.set_progress(self.number, progress);
        self.last
            .writes
            .finish(self.ticket.get(), result.as_ref().err());
    }
}

/// The result of the last request, below a heading that names the request. A warning follows if an earlier write came after it,
/// or still can.
#[component]
pub fn RequestResult(
    last: LastRequest,
    /// Whether to explain what became of a write without an answer, because no list beside it does.
    #[prop(optional)]
    is_detailed: bool,
) -> impl IntoView {
    let title = Memo::new(move |_| last.title(is_detailed));
    let reordering = Memo::new(move |_| last.order.read().reordering());
    let claims = move || Some(format!("certain={}", reordering.get()?.indexes.is_some()));
    view! {
        <ActionMessage action=last.action hook="result" title />
        <p class="reordered" role="status" data-testid="write-order" data-claims=claims>
            {move || reordering.get().map(|found| visible_text::sentence(&found.sentence()))}
        </p>
    }
}

/// The newest outcome of an unanswered write other than the last request. This is for a node's view, which has no list of results.
#[component]
pub fn EarlierOutcome(last: LastRequest) -> impl IntoView {
    let newest = Memo::new(move |_| {
        let sent = last.writes.sent.read();
        let write = sent.newest_except(last.ticket.get())?;
        Some((write.label.clone(), write.row()))
    });
    let line = move || {
        let (label, row) = newest.get()?;
        let (class, _) = look(row.tone);
        Some(view! {
            <p class=format!("told titled {class}") data-testid="earlier-write" data-claims=row.claims title=row.details>
                "Earlier, "
                <bdi class="data" translate="no">
                    {label}
                </bdi>
                {format!(" {} ", row.ending)}
                <b>{format!("{}.", row.verdict)}</b>
                {format!(" {}", row.brief)}
            </p>
        })
    };
    view! { <div role="status">{line}</div> }
}
