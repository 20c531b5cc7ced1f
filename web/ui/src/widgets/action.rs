//! Actions: what a button asks of the cluster, and where the result is shown.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::{FutureExt, LocalBoxFuture, TryFutureExt};
use leptos::prelude::*;
use leptos::task::spawn_local;

use super::linked_text::linked;
use super::visible_text;
use model::{ApiError, Code};
use view_model::write_result::Call;

/// Actions are boxed, so that the download has the code that runs them once, and not once for each button.
type Action = LocalBoxFuture<'static, Result<Said, ApiError>>;

/// The result of an action as a sentence, with an optional link.
#[derive(Clone)]
pub struct Said {
    pub sentence: String,
    /// The link's text and address.
    pub link: Option<(String, String)>,
    pub next: Option<FollowUp>,
    /// The index of the log entry that the action has written.
    pub entry: Option<u64>,
    /// Whether that entry changed nothing, as a refused compare-and-swap.
    pub is_unchanged: bool,
    /// Whether the action has read a value that is known to be old.
    pub is_outdated: bool,
}

/// A button after a result. Its action shows its own result in the same place.
#[derive(Clone)]
pub struct FollowUp {
    pub label: &'static str,
    pub run: Arc<dyn Fn(ActionStatus) + Send + Sync>,
}

/// A first line above a result, which names the request and says what became of it.
#[derive(Clone, PartialEq)]
pub struct Title {
    pub class: &'static str,
    /// A symbol that repeats the meaning of the colour. May be empty.
    pub mark: &'static str,
    /// The request. It contains the visitor's own text.
    pub subject: String,
    pub verdict: &'static str,
    /// Replaces the action's own message.
    pub details: Option<String>,
    /// Added to the action's claims, which tests read.
    pub claims: String,
}

impl From<String> for Said {
    fn from(sentence: String) -> Self {
        Self {
            sentence,
            link: None,
            next: None,
            entry: None,
            is_unchanged: false,
            is_outdated: false,
        }
    }
}

/// Why actions are refused while a saved run is shown.
const REASON: &str = "A recording can't be changed. Go back to the live cluster first.";

/// What the page shows, if not the present. The page provides it as a context.
#[derive(Clone, Copy)]
pub struct Viewing {
    /// Actions are refused then.
    pub is_saved_run: Memo<bool>,
    pub is_past: Memo<bool>,
    pub show_present: Callback<()>,
    /// Notifies when an action begins anywhere.
    pub acted: Trigger,
}

/// Changes with the leader, the members and their hosts, and the number of faulty links. The page provides it as a context.
#[derive(Clone, Copy)]
pub struct Situation(pub Memo<(u64, u64, usize)>);

/// How long a passing place shows that an action succeeded.
const TOLD_FOR: Duration = Duration::from_secs(8);
const OUTDATED_AFTER: Duration = Duration::from_secs(60);

#[derive(Clone)]
enum Outcome {
    Nothing,
    /// With what to do if nothing happens. That may be empty.
    Waiting(String),
    Done(Said),
    Failed(ApiError),
}

/// A place where actions start. It shows the result of the latest one.
#[derive(Clone, Copy)]
pub struct ActionStatus {
    outcome: RwSignal<Outcome>,
    /// Number of actions started here. The result of an older action is ignored.
    taken: StoredValue<u64>,
    /// The number of the last of them that acted on the live cluster.
    last_live: StoredValue<Option<u64>>,
    /// When the last one ended, on the cluster's clock. While it runs, when it began.
    since_ms: StoredValue<f64>,
    /// Whether a success disappears after a while, because it also shows elsewhere.
    passing: bool,
    /// The number of the last action whose failure stays if it leaves the outcome open.
    kept: StoredValue<Option<u64>>,
    viewing: Option<Viewing>,
}

impl ActionStatus {
    /// Shows a result until the next action.
    pub fn keeping() -> Self {
        Self {
            outcome: RwSignal::new(Outcome::Nothing),
            taken: StoredValue::new(0),
            last_live: StoredValue::new(None),
            since_ms: StoredValue::new(0.0),
            passing: false,
            kept: StoredValue::new(None),
            viewing: use_context(),
        }
    }

    /// Shows failures until the next action, and successes for some seconds.
    pub fn passing() -> Self {
        Self {
            passing: true,
            ..Self::keeping()
        }
    }

    /// Also clears a failure when an action begins elsewhere. This is for places whose own button may be gone.
    pub fn until_any_action(self) -> Self {
        let situation = use_context::<Situation>();
        // A tab that was only slow has done it by now.
        Effect::new(move |_| {
            situation.inspect(|situation| situation.0.with(|_| ()));
            if matches!(&*self.outcome.read_untracked(), Outcome::Failed(error) if error.is_timeout())
            {
                self.forget_failure();
            }
        });
        Effect::new(move |_| {
            self.viewing.inspect(|viewing| viewing.acted.track());
            self.forget_failure();
        });
        self
    }

    /// Also clears a result some time after the cluster has changed.
    pub fn until_outdated(self) -> Self {
        let situation = use_context::<Situation>();
        Effect::new(move |_| {
            situation.inspect(|situation| situation.0.with(|_| ()));
            let action = self.taken.try_get_value();
            set_timeout(
                move || {
                    if self.taken.try_get_value() == action {
                        self.forget_result()
                    }
                },
                OUTDATED_AFTER,
            );
        });
        self
    }

    /// Runs an action, unless a saved run is shown. It acts on the present, so the page returns
    /// there. `action` resolves to the sentence that says what it did.
    pub fn run<S: Into<Said> + 'static>(
        self,
        action: impl Future<Output = Result<S, ApiError>> + 'static,
    ) {
        self.run_live(action.map_ok(S::into).boxed_local());
    }

    fn run_live(self, action: Action) {
        if self.may_act() {
            if let Some(viewing) = self.viewing {
                viewing.show_present.run(());
                viewing.acted.notify();
            }
            self.run_anyway(async move {
                let said = action.await?;
                Ok(if self.passing && self.is_past() {
                    String::new().into()
                } else {
                    said
                })
            });
            self.last_live.try_set_value(self.taken.try_get_value());
        }
    }

    /// Whether the page shows the past. A person may have gone there while an action was running.
    pub fn is_past(self) -> bool {
        self.viewing
            .is_some_and(|viewing| viewing.is_past.get_untracked())
    }

    /// Whether the live cluster is shown, so that actions are possible. If not, says why.
    pub fn may_act(self) -> bool {
        let is_refused = untrack(|| self.is_refused());
        if is_refused {
            self.fail(ApiError::new(Code::SavedRun, REASON));
        }
        !is_refused
    }

    /// Whether a saved run is shown.
    pub fn is_refused(self) -> bool {
        self.viewing
            .is_some_and(|viewing| viewing.is_saved_run.get())
    }

    /// The attribute `aria-disabled` for controls that change the live cluster.
    pub fn disabled(self) -> Option<&'static str> {
        self.is_refused().then_some("true")
    }

    /// Runs an action that doesn't change the cluster, even while a saved run is shown.
    pub fn run_anyway<S: Into<Said> + 'static>(
        self,
        action: impl Future<Output = Result<S, ApiError>> + 'static,
    ) {
        self.run_boxed(action.map_ok(S::into).boxed_local());
    }

    fn run_boxed(self, action: Action) {
        let mine = self.next();
        self.since_ms.try_set_value(browser::clock::cluster_ms());
        self.tell(mine, Outcome::Waiting(String::new()));
        spawn_local(async move {
            let outcome = match action.await {
                Ok(said) => Outcome::Done(said),
                Err(error) => Outcome::Failed(error),
            };
            if self.taken.try_get_value() == mine {
                self.since_ms.try_set_value(browser::clock::cluster_ms());
            }
            self.tell(mine, outcome);
        });
    }

    /// When the shown action got its result, or began to wait for one.
    pub fn since_ms(self) -> Option<f64> {
        (!matches!(*self.outcome.read(), Outcome::Nothing)).then(|| self.since_ms.get_value())
    }

    pub fn is_waiting(self) -> bool {
        matches!(*self.outcome.read(), Outcome::Waiting(_))
    }

    /// Whether the action still runs, or has failed without saying that nothing happened.
    pub fn may_take_effect(self) -> bool {
        match &*self.outcome.read() {
            Outcome::Waiting(_) => true,
            Outcome::Failed(error) => !error.says_nothing_happened(),
            Outcome::Nothing | Outcome::Done(_) => false,
        }
    }

    /// Reads how the action has ended. `None` if no action is shown.
    pub fn with_call<T>(self, read: impl FnOnce(Call) -> T) -> Option<T> {
        let outcome = self.outcome.read();
        Some(read(match &*outcome {
            Outcome::Nothing => return None,
            Outcome::Waiting(_) => Call::Waiting,
            Outcome::Done(said) => Call::Answered {
                is_unchanged: said.is_unchanged,
            },
            Outcome::Failed(error) => Call::Failed(error),
        }))
    }

    /// If the running action fails and may still take effect, shows that until the next action here, whatever else happens.
    pub fn keep_open_failure(self) {
        self.kept.set_value(Some(self.taken.get_value()));
    }

    /// Says what to do if the running action has no effect.
    pub fn advise(self, advice: String) {
        self.tell(self.taken.try_get_value(), Outcome::Waiting(advice));
    }

    /// Shows a sentence without calling the cluster.
    pub fn say(self, sentence: impl Into<Said>) {
        self.tell(self.next(), Outcome::Done(sentence.into()));
    }

    /// Refuses an action because of what was typed.
    pub fn refuse(self, sentence: impl Into<String>) {
        self.fail(ApiError::bad_argument(sentence));
    }

    /// Shows why an action failed.
    pub fn fail(self, error: ApiError) {
        self.tell(self.next(), Outcome::Failed(error));
    }

    /// Clears the result, for example because another action replaced it.
    pub fn clear(self) {
        self.tell(self.next(), Outcome::Nothing);
    }

    /// Clears the result of an action that has succeeded.
    pub fn forget_success(self) {
        if matches!(*self.outcome.read_untracked(), Outcome::Done(_)) {
            self.clear();
        }
    }

    /// Clears an error about the input, because that has changed.
    pub fn forget_bad_argument(self) {
        if matches!(&*self.outcome.read_untracked(), Outcome::Failed(error) if error.code == Code::BadArgument)
        {
            self.clear();
        }
    }

    /// Clears a success or a failure. An action that still runs keeps its place.
    pub fn forget_result(self) {
        self.forget_success();
        self.forget_failure();
    }

    pub fn forget_failure(self) {
        let is_kept = self.kept.get_value() == Some(self.taken.get_value())
            && untrack(|| self.may_take_effect());
        if matches!(*self.outcome.read_untracked(), Outcome::Failed(_)) && !is_kept {
            self.clear();
        }
    }

    /// The number of the next action. `None` if the place is gone: removing a node removes its
    /// row, and opening another experiment replaces the guide.
    fn next(self) -> Option<u64> {
        self.since_ms.try_set_value(0.0);
        self.taken.try_update_value(|n| {
            *n += 1;
            *n
        })
    }

    fn tell(self, mine: Option<u64>, outcome: Outcome) {
        let latest = move || mine.is_some() && self.taken.try_get_value() == mine;
        if !latest() {
            return;
        }
        if self.passing && matches!(outcome, Outcome::Done(Said { next: None, .. })) {
            let fade = move || {
                if latest() {
                    self.outcome.set(Outcome::Nothing);
                }
            };
            set_timeout(fade, TOLD_FOR);
        }
        self.outcome.set(outcome);
    }

    /// Whether the result is from the live cluster, while a saved run is shown.
    fn is_from_elsewhere(self) -> bool {
        !matches!(*self.outcome.read(), Outcome::Nothing)
            && self.is_refused()
            && self.last_live.get_value() == Some(self.taken.get_value())
    }

    /// The log entry that the shown result is about. `None` while an action runs, after a failure, and in a saved run.
    pub fn entry(self) -> Option<u64> {
        self.outcome.with(|outcome| match outcome {
            Outcome::Done(said) if !self.is_refused() => said.entry,
            _ => None,
        })
    }
}

/// Shows the result. The live region is always in the page, so that screen readers announce
/// changes.
#[component]
pub fn ActionMessage(
    action: ActionStatus,
    #[prop(optional)] hook: &'static str,
    #[prop(optional)] title: Option<Memo<Option<Title>>>,
) -> impl IntoView {
    let title = move || title?.get();
    let (outcome, situation) = (action.outcome, use_context::<Situation>());
    // "Node 4 is cut off." must not stand below a picture from before that, or after *Heal*.
    if let Some(viewing) = action.viewing.filter(|_| action.passing) {
        Effect::new(move |before: Option<()>| {
            viewing.acted.track();
            // A memo that is tracked but not read is never calculated.
            viewing.is_past.with(|_| ());
            if before.is_some() {
                action.forget_success();
            }
        });
    }
    Effect::new(move |_| {
        let is_over = !action.is_refused();
        if is_over
            && matches!(&*outcome.read_untracked(), Outcome::Failed(error) if error.code == Code::SavedRun)
        {
            action.clear();
        }
    });
    let own_claims = move || match &*outcome.read() {
        Outcome::Nothing => String::new(),
        Outcome::Waiting(_) => "Waiting".to_owned(),
        Outcome::Done(Said {
            entry: Some(index),
            is_unchanged,
            ..
        }) => format!("Done entry={index} unchanged={is_unchanged}"),
        Outcome::Done(said) if said.is_outdated => "Outdated".to_owned(),
        Outcome::Done(_) => "Done".to_owned(),
        Outcome::Failed(error) => format!("Failed {}", error.code.name()),
    };
    let claims = move || own_claims() + &title().map(|title| title.claims).unwrap_or_default();
    let class = move || match (title(), outcome.get()) {
        (Some(title), _) => format!("told titled {}", title.class),
        (None, Outcome::Failed(_)) => "told bad".to_owned(),
        (None, Outcome::Done(said)) if said.is_outdated => "told titled warn".to_owned(),
        (None, _) => "told".to_owned(),
    };
    let details = Memo::new(move |_| title()?.details);
    view! {
        <p class=class role="status" data-claims=claims data-testid=(!hook.is_empty()).then_some(hook)>
            {move || {
                action.is_from_elsewhere().then(|| view! { <span data-claims="Live">"In the live cluster: "</span> })
            }}
            {move || title().map(title_line)}
            {move || match outcome.get() {
                _ if details.read().is_some() => details.get().into_any(),
                Outcome::Nothing => ().into_any(),
                Outcome::Waiting(advice) if title().is_some() => linked(&advice),
                Outcome::Waiting(advice) => linked(format!("Waiting… {advice}").trim_end()),
                Outcome::Done(Said { sentence, link, next, .. }) => {
                    let link = link
                        .map(|(words, to)| {
                            // Opens a new tab, because leaving this one would end the nodes that it hosts.
                            view! {
                                " "
                                <a href=to target="_blank" rel="noopener">
                                    {words}
                                </a>
                            }
                        });
                    let next = next
                        .map(|FollowUp { label, run }| {
                            view! {
                                " "
                                <button
                                    class="link"
                                    type="button"
                                    data-testid="told-next"
                                    on:click=move |_| run(action)
                                >
                                    {label}
                                </button>
                            }
                        });
                    view! {
                        {visible_text::sentence(&sentence)}
                        {link}
                        {next}
                    }
                        .into_any()
                }
                Outcome::Failed(error) => {
                    // All other errors describe the cluster as it was then.
                    let is_diagnosis = !matches!(error.code, Code::BadArgument | Code::SavedRun);
                    let now = move || situation.filter(|_| is_diagnosis).map(|situation| situation.0.get());
                    let is_past = move || is_diagnosis && action.viewing.is_some_and(|viewing| viewing.is_past.get());
                    let then = untrack(now);
                    // It may change back, and look the same for another reason.
                    let has_changed = Memo::new(move |had| had == Some(&true) || now() != then);
                    let past = error.past.unwrap_or_else(|| format!("Earlier: {}", error.message));
                    let message = move || linked(if has_changed.get() || is_past() { &past } else { &error.message });
                    message.into_any()
                }
            }}
        </p>
    }
}

fn title_line(title: Title) -> impl IntoView {
    view! {
        <b class="verdict-line" data-mark=title.mark>
            <bdi class="data" translate="no">
                {title.subject}
            </bdi>
            " "
            {title.verdict}
        </b>
        " "
    }
}
