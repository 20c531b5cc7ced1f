//! The request that a result box is about. If a write gets no answer, this follows it until the visitor's next request.

use leptos::prelude::*;

use crate::state::live::Client;
use crate::state::shown::Shown;
use crate::widgets::action::{ActionMessage, ActionStatus, Title};
use crate::widgets::visible_text;
use model::outcome::{Missing, WriteOutcome};
use model::recording::command::{BRIEF_MAX, brief_key, shortened};
use model::{ApiError, CallOptions, Written};
use view_model::keys::deletes::DeleteId;
use view_model::keys::order::{Progress, SentWrite, WriteOrder};
use view_model::text::invisible::plain;
use view_model::write_result::{Heading, RequestKind, Tone, heading};

#[derive(Clone)]
pub struct Request {
    pub kind: RequestKind,
    pub key: String,
    /// The request in the words of the logs, such as "city = Oslo".
    label: String,
    /// The delete that this request carries out or undoes.
    pub delete: Option<DeleteId>,
}

impl Request {
    pub fn put(key: &str, value: &str) -> Self {
        let label = format!(
            "{} = {}",
            plain(&brief_key(key)),
            plain(&shortened(value, BRIEF_MAX))
        );
        Self {
            kind: RequestKind::Put,
            key: key.to_owned(),
            label,
            delete: None,
        }
    }

    pub fn new(kind: RequestKind, verb: &str, key: &str) -> Self {
        Self {
            kind,
            key: key.to_owned(),
            label: format!("{verb} {}", plain(&brief_key(key))),
            delete: None,
        }
    }
}

#[derive(Clone, Copy)]
pub struct LastRequest {
    client: Client,
    shown: Shown,
    pub action: ActionStatus,
    pub request: RwSignal<Option<Request>>,
    /// `None` until the nodes have been asked about the write.
    pub outcome: RwSignal<Option<WriteOutcome>>,
    /// When the outcome last changed, on the cluster's clock.
    pub changed_ms: StoredValue<f64>,
    /// Counts the requests, so that a slow one can't take the place of a later one.
    number: StoredValue<u64>,
    ticket: StoredValue<Option<u64>>,
    order: RwSignal<WriteOrder>,
}

/// A request that has begun, and that may become a write.
pub struct Begun {
    last: LastRequest,
    request: Request,
    number: u64,
}

impl LastRequest {
    pub fn new(client: Client, shown: Shown, action: ActionStatus) -> Self {
        let last = Self {
            client,
            shown,
            action,
            request: RwSignal::new(None),
            outcome: RwSignal::new(None),
            changed_ms: StoredValue::new(0.0),
            number: StoredValue::new(0),
            ticket: StoredValue::new(None),
            order: RwSignal::default(),
        };
        // After a simulation has gone to another moment, the write may never have been made.
        Effect::new(move |_| {
            shown.track_jumps();
            if last.outcome.read_untracked().is_some() && !untrack(|| action.is_waiting()) {
                action.clear();
            }
            last.stop_following();
            last.order.set(WriteOrder::default());
        });
        // The nodes needn't be asked about a write that has an answer, or whose result is no longer shown.
        Effect::new(move |_| {
            if !action.may_take_effect() {
                last.stop_following();
            }
        });
        on_cleanup(move || last.stop_asking());
        last
    }

    /// Call this right before the action that makes the request.
    pub fn begin(self, request: Request) -> Begun {
        self.stop_following();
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
        }
    }

    fn stop_following(self) {
        self.stop_asking();
        self.set_outcome(None);
    }

    fn stop_asking(self) {
        let ticket = self.ticket.try_update_value(Option::take).flatten();
        if let (Some(ticket), Ok(control)) = (ticket, self.client.cluster().control()) {
            control.outcomes.stop(ticket);
        }
    }

    fn set_outcome(self, outcome: Option<WriteOutcome>) {
        if self.outcome.try_with_untracked(|known| *known != outcome) == Some(true) {
            self.changed_ms.set_value(browser::clock::cluster_ms());
            self.outcome.set(outcome);
        }
    }

    fn set_progress(self, number: u64, progress: Progress) {
        self.order
            .try_update(|order| order.on_progress(number, progress));
    }

    fn title(self) -> Option<Title> {
        let request = self.request.get()?;
        let outcome = self.outcome.read();
        let has_archive = self.shown.has_archive.get();
        let Heading {
            tone,
            verdict,
            details,
        } = self
            .action
            .with_call(|call| heading(request.kind, call, outcome.as_ref(), has_archive))??;
        let (class, mark) = match tone {
            Tone::Good => ("good", "✓"),
            Tone::Neutral => ("neutral", ""),
            Tone::Doubtful => ("warn", "?"),
            Tone::Bad => ("bad", "✕"),
        };
        let claims = match &*outcome {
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

impl Begun {
    /// Whether the visitor has made no other request since. Only then may its outcome change what the form shows.
    pub fn is_last(&self) -> bool {
        self.last.number.try_get_value() == Some(self.number)
    }

    /// Returns the options with which to send the write, so that its outcome can be followed. Pass its result to [`Self::finish`].
    pub fn follow(&self, options: CallOptions) -> CallOptions {
        let (last, number) = (self.last, self.number);
        last.order.try_update(|order| {
            order.on_sent(SentWrite {
                number,
                key: self.request.key.clone(),
                label: self.request.label.clone(),
                sent_ms: browser::clock::cluster_ms(),
                progress: Progress::Waiting,
            })
        });
        if !self.is_last() {
            return options;
        }
        last.action.keep_open_failure();
        let Ok(control) = last.client.cluster().control() else {
            last.set_outcome(Some(WriteOutcome::Unknown(Missing::Logs)));
            return options;
        };
        let on_outcome = move |outcome| {
            match outcome {
                WriteOutcome::Committed { index, effect } => {
                    let has_effect = effect == Some(true);
                    last.set_progress(number, Progress::Answered { index, has_effect });
                }
                WriteOutcome::Discarded(_) => last.set_progress(number, Progress::Failed),
                WriteOutcome::Open(_) | WriteOutcome::Unknown(_) => {}
            }
            last.set_outcome(Some(outcome));
        };
        let ticket = Some(
            control
                .outcomes
                .follow(self.request.key.clone(), on_outcome),
        );
        last.ticket.set_value(ticket);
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
    }
}

/// The result of the last request, below a heading that names the request. A warning follows if an earlier write came after it,
/// or has no answer.
#[component]
pub fn RequestResult(last: LastRequest) -> impl IntoView {
    let title = Memo::new(move |_| last.title());
    let reordering = Memo::new(move |_| last.order.read().reordering());
    let warning = Memo::new(move |_| {
        let doubt = || last.order.read().earlier_doubt(last.number.get_value());
        reordering
            .get()
            .map(|found| found.sentence())
            .or_else(doubt)
    });
    let claims = move || Some(format!("certain={}", reordering.get()?.indexes.is_some()));
    view! {
        <ActionMessage action=last.action hook="result" title />
        <p class="reordered" role="status" data-testid="write-order" data-claims=claims>
            {move || warning.get().map(|sentence| visible_text::sentence(&sentence))}
        </p>
    }
}
