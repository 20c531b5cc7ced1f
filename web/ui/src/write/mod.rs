//! The form to put, get, delete and compare-and-swap a key.

pub mod counter;
pub mod judge;
pub mod requests;

use std::future::Future;

use leptos::html;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::{HtmlInputElement, HtmlTextAreaElement, KeyboardEvent, SubmitEvent};

use self::requests::{Requests, pair, with_verb};
use crate::controls::Controls;
use crate::controls::read_target::{Choice, ReplicaChooser, word};
use crate::live::Client;
use crate::map::client::Outcome;
use crate::parts::action::{ActionMessage, ActionStatus, Said};
use crate::parts::focus::focus;
use crate::parts::input::is_touch_screen;
use crate::parts::program::Later;
use crate::replay::{Replay, What};
use crate::shown::Shown;
use browser::{clock, frame};
use model::{ApiError, CallOptions, Code, Consistency, NodeStatus, Status, Written};
use view_model::text::figures;

/// Maximum length of a value in a result, in characters.
const VALUE_SHOWN: usize = 200;
/// Each put takes the next of these, so that it changes what the nodes show.
const EXAMPLE_VALUES: &[&str] = &["hello", "hola", "ciao", "salut", "ahoj", "hej"];

/// Whether to focus a field when the page opens: only if it is in view and nothing else has the focus.
/// Not on a touch screen, where a keyboard would cover the page, and not in a frame of another page, which would lose the
/// focus.
fn is_first(field: &HtmlInputElement) -> bool {
    let nothing = document()
        .active_element()
        .is_none_or(|it| it.tag_name() == "BODY");
    let height = window().inner_height().ok().and_then(|it| it.as_f64());
    let place = field.get_bounding_client_rect();
    let is_in_view = field.offset_width() > 0 && Some(place.bottom()) <= height;
    nothing && !frame::is_framed() && !is_touch_screen() && is_in_view
}

fn is_plain_enter(event: &KeyboardEvent) -> bool {
    event.key() == "Enter" && !event.shift_key() && !event.is_composing()
}

/// A value may have several lines, so its field is one for long texts. There, Enter would begin a new line.
fn submit_by_enter(event: KeyboardEvent) {
    let field: Option<HtmlTextAreaElement> = event.target().and_then(|it| it.dyn_into().ok());
    if is_plain_enter(&event)
        && let Some(form) = field.and_then(|it| it.form())
    {
        event.prevent_default();
        // It fails only if the form can't be submitted.
        let _refused = form.request_submit();
    }
}

fn focused_textarea() -> Option<HtmlTextAreaElement> {
    document().active_element()?.dyn_into().ok()
}

/// What a field contains at first. The click that enters the field selects it, so that typing replaces it. The
/// next click sets the caret.
#[derive(Clone, Copy)]
struct Example {
    texts: &'static [&'static str],
    /// Which of them the field has. `None` once a person has typed.
    at: StoredValue<Option<usize>>,
    entered: StoredValue<bool>,
    will_select: StoredValue<bool>,
}

impl Example {
    fn new(texts: &'static [&'static str]) -> Self {
        Self {
            texts,
            at: StoredValue::new(Some(0)),
            entered: StoredValue::new(false),
            will_select: StoredValue::new(false),
        }
    }

    fn text(self) -> Option<&'static str> {
        self.at.get_value().map(|at| self.texts[at])
    }

    /// The next example, unless a person has typed.
    fn advance(self) -> Option<&'static str> {
        self.at
            .update_value(|at| *at = at.map(|at| (at + 1) % self.texts.len()));
        self.text()
    }

    fn enter(self) {
        self.entered.set_value(true);
    }

    /// `text` is what the field contains, and `select` selects all of it.
    fn click(self, text: &str, select: impl FnOnce() + 'static) {
        let entered = self.entered.get_value();
        self.entered.set_value(false);
        self.will_select.set_value(false);
        if entered && Some(text) == self.text() {
            // If the text was selected before, the browser sets the caret only after this event.
            self.will_select.set_value(true);
            request_animation_frame(move || self.finish_click(select));
        }
    }

    /// Call this before each key, too. On a busy page, a key may come before the next frame.
    fn finish_click(self, select: impl FnOnce()) {
        if self.will_select.try_update_value(std::mem::take) == Some(true) {
            select();
        }
    }
}

/// `show_steps` shows how the entry with this index went through the cluster.
#[component]
pub fn Write(
    client: Client,
    shown: Shown,
    controls: Controls,
    /// Gets the key of each put.
    typed: StoredValue<String>,
    requests: Requests,
    replay: Replay,
    show_steps: impl Fn(u64) + Copy + Send + 'static,
) -> impl IntoView {
    let (a_key, a_value) = (Example::new(&["greeting"]), Example::new(EXAMPLE_VALUES));
    let key = RwSignal::new(a_key.texts[0].to_owned());
    let value = RwSignal::new(a_value.texts[0].to_owned());
    let choice = Choice::new();
    let action = ActionStatus::keeping();
    let more = RwSignal::new(false);
    // The field has the focus, but nobody has chosen it. So `?` still lists the shortcuts.
    let is_unchosen = RwSignal::new(false);
    let key_field = NodeRef::<html::Input>::new();
    Effect::new(move |begun: Option<bool>| {
        let Some(field) = key_field.get() else {
            return false;
        };
        // Until the nodes are drawn, the field isn't at its final position.
        if begun == Some(true) || shown.ids.with(Vec::is_empty) {
            return begun.unwrap_or_default();
        }
        request_animation_frame(move || {
            if is_first(&field) {
                focus(Some(&field));
                field.select();
                is_unchosen.set(true);
            }
        });
        true
    });

    // With the paper's rules, a put that has failed or waits, to send it again.
    let unanswered = RwSignal::new(None::<(String, String)>);
    // The entry of the last put that has succeeded.
    let stored = RwSignal::new(None);
    let send = move |write: (String, String), node: Option<u64>| {
        replay.begin_write();
        typed.set_value(write.0.clone());
        unanswered.set(Some(write.clone()));
        action.run(async move {
            let start_ms = clock::ticking_ms();
            let options = CallOptions {
                node,
                ..choice.options()
            };
            let put = client
                .cluster()
                .data
                .put(&write.0, write.1.clone().into(), options);
            let w = requests
                .track(pair(&write.0, &write.1), node, Outcome::Saved, put)
                .await;
            // Sending a bad key again wouldn't help.
            if w.as_ref()
                .err()
                .is_none_or(|error| error.code == Code::BadArgument)
            {
                unanswered.write().take_if(|last| *last == write);
            }
            let w = w?;
            replay.follow(w.index);
            stored.set(Some(w.index));
            Ok(put_result(client, w, start_ms))
        });
    };
    let next_example = move || {
        if let Some(next) = a_value.advance() {
            value.set(next.to_owned());
            // The new text has lost the selection, and typing must still replace it.
            a_value.will_select.set_value(focused_textarea().is_some());
        }
    };
    // Another tab or an earlier visit may have written the first example.
    Effect::new(move |_| {
        let has_example = |node: &NodeStatus| {
            shown.data(node).is_some_and(|data| {
                data.pairs
                    .iter()
                    .any(|(key, value)| key == a_key.texts[0] && value == a_value.texts[0])
            })
        };
        if typed.read_value().is_empty()
            && a_value.at.get_value() == Some(0)
            && shown.status(|status| status.node(status.leader).is_some_and(has_example))
        {
            next_example();
        }
    });
    let send_typed = move |node| {
        send((key.get_untracked(), value.get_untracked()), node);
        next_example();
    };
    let put = move |event: SubmitEvent| {
        event.prevent_default();
        send_typed(choice.node.get_untracked());
    };
    Effect::new(move |_| {
        if let Some(id) = controls.put_at.get() {
            untrack(|| send_typed(Some(id)));
        }
    });
    let get = move |_| {
        replay.dismiss();
        unanswered.set(None);
        let (cluster, key) = (client.cluster(), key.get_untracked());
        let options = choice.options();
        let read = timed(client, async move {
            let found = requests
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
        action.run(async move {
            let mut said = read.await?;
            if options.consistency == Consistency::Stale {
                said.sentence += " Stale reads aren't checked.";
            }
            Ok(said)
        });
    };
    let delete = move |_| {
        unanswered.set(None);
        replay.begin_write();
        let (cluster, key) = (client.cluster(), key.get_untracked());
        action.run(timed(client, async move {
            let delete = cluster.data.delete(&key, choice.options());
            let w = requests
                .track(
                    with_verb("delete", &key),
                    choice.options().node,
                    Outcome::Saved,
                    delete,
                )
                .await?;
            replay.follow(w.index);
            let what = if w.effect {
                "Deleted"
            } else {
                "Nothing to delete"
            };
            Ok(written(client, what, w))
        }));
    };

    if shown.capabilities.time {
        // After a jump, the last answer may be from a future that no longer happens.
        Effect::new(move |_| {
            shown.track_jumps();
            action.forget_success();
        });
    }
    // Browsers select the text of an `input` that Tab enters, but not that of a `textarea`.
    let is_tabbing = StoredValue::new(false);
    let select_after_tab = move |_| {
        if is_tabbing.try_update_value(std::mem::take) == Some(true)
            && let Some(field) = focused_textarea()
        {
            field.select();
        }
    };
    // Whether the moment that is shown comes before the answer.
    let is_early = Memo::new(move |_| {
        let is_before_answer = |at_ms| match action.entry().filter(|_| shown.capabilities.logs) {
            Some(index) => shown.status(|status| is_unanswered(status, index)),
            None => action.since_ms() > Some(at_ms),
        };
        !shown.viewing.get() && shown.past_ms().is_some_and(is_before_answer)
    });
    view! {
        <section class="write" aria-labelledby="write-title">
            <div class="head">
                <h2 id="write-title">"Data"</h2>
                <Routed choice />
                <Pace shown />
            </div>
            <form on:keydown=move |event| is_tabbing.set_value(event.key() == "Tab") on:pointerdown=move |_| is_tabbing.set_value(false)
                on:focusin=select_after_tab on:submit=put on:input=move |_| action.forget_bad_argument() autocomplete="off">
                <div class="fields">
                    <input class="data" data-testid="key" aria-label="Key" placeholder="key" bind:value=key
                        data-unchosen=is_unchosen on:beforeinput=move |_| is_unchosen.set(false)
                        on:blur=move |_| is_unchosen.set(false) on:focus=move |_| a_key.enter()
                        on:keydown:target=move |event| a_key.finish_click(|| event.target().select())
                        on:click:target=move |event| {
                            let field = event.target();
                            is_unchosen.set(false);
                            a_key.click(&field.value(), move || field.select());
                        }
                        node_ref=key_field spellcheck="false" autocapitalize="off" />

                    <textarea class="data" rows="1" data-testid="value" aria-label="Value" placeholder="value"
                        title="Shift+Enter: new line" bind:value=value on:keydown=submit_by_enter
                        on:keydown:target=move |event| a_value.finish_click(|| event.target().select())
                        on:focus=move |_| a_value.enter() on:input=move |_| a_value.at.set_value(None)
                        on:click:target=move |event| {
                            let field = event.target();
                            a_value.click(&field.value(), move || field.select());
                        }
                        spellcheck="false" autocapitalize="off"></textarea>
                    <button type="submit" data-testid="put" aria-disabled=move || action.disabled()>"Write"</button>
                    <button type="button" data-testid="get" aria-disabled=move || action.disabled() on:click=get>"Read"</button>
                    <button class="quiet" type="button" data-testid="write-more" aria-controls="write-panel"
                        aria-expanded=move || more.get().to_string() on:click=move |_| more.update(|open| *open = !*open)>
                        "More"
                    </button>
                </div>
                // The result contains keys and values.
                <div class="answer" translate="no" class:early=is_early class:stored=move || action.entry().is_some_and(|index| stored.get() == Some(index))>

                    <p class="waits" hidden=move || !is_early.get()>"At this moment, your last request has no answer yet."</p>
                    <ActionMessage action hook="result" />
                    <button class="quiet again" type="button" data-testid="send-again" title="Sends it to the leader, as a new command"
                        hidden=move || !shown.is_paper.get() || unanswered.read().is_none()
                        on:click=move |_| _ = unanswered.get_untracked().map(|write| send(write, None))>
                        "Send again"
                    </button>
                    {client.capabilities().logs.then(|| view! {
                        <button class="quiet" type="button" data-testid="steps-open" hidden=move || action.entry().is_none()
                            title="Shows when each node received, stored and applied it"
                            on:click=move |_| {
                                if let Some(index) = untrack(|| action.entry()) {
                                    show_steps(index);
                                }
                            }>
                            "Show its messages"
                        </button>
                        <button class="quiet replays" type="button" data-testid="replay-write" title="Shows this write again, step by step"
                            hidden=move || action.entry().is_none() || replay.offered() != Some(What::Write) || replay.is_on()
                            on:click=move |_| replay.open()>
                            "Replay it"
                        </button>
                    })}
                </div>
                <div id="write-panel" hidden=move || !more.get()><Later or=more>
                    <div class="choosers">
                        <button type="button" data-testid="delete" aria-disabled=move || action.disabled() on:click=delete>"Delete"</button>
                        <ReplicaChooser controls choice of="write" />
                    </div>
                    <CompareAndSwap client requests replay key value choice action unanswered />
                </Later></div>
            </form>
        </section>
    }
}

/// Whether a write has yet to be committed, or to be applied by the leader that took it.
fn is_unanswered(status: &Status, index: u64) -> bool {
    let owes_answer = |node: &NodeStatus| {
        node.id == status.leader && node.term_at(index) == Some(node.term) && node.applied < index
    };
    status.nodes.iter().all(|node| node.commit < index) || status.nodes.iter().any(owes_answer)
}

/// Says where requests go if a person has chosen that under *More*, which may be closed. A click undoes it.
#[component]
fn Routed(choice: Choice) -> impl IntoView {
    let words = move || {
        let stale = choice.consistency.get() == Consistency::Stale;
        match (choice.node.get(), stale) {
            (None, false) => String::new(),
            (None, true) => "stale reads".to_owned(),
            (Some(id), false) => format!("to node {id}"),
            (Some(id), true) => format!("to node {id}, stale reads"),
        }
    };
    view! {
        <button class="routed" type="button" data-testid="write-routed" hidden=move || words().is_empty()
            title="Back to the leader and linearizable reads"
            on:click=move |_| choice.reset()>
            {words} " ✕"
        </button>
    }
}

/// How fast this tab's writes are.
#[component]
fn Pace(shown: Shown) -> impl IntoView {
    let rate = move || figures::grouped(shown.pace().writes_per_s.round() as u64);
    let median = move || {
        shown
            .pace()
            .median_ms
            .map_or("–".to_owned(), figures::duration)
    };
    view! {
        <p class="pace" hidden=move || shown.pace().writes_per_s < 3.0 title="Writes by this tab in the last 3 seconds, and their median latency">
            "last 3 s: "<span data-testid="rate">{rate}</span>" writes/s, "
            <span data-testid="latency">{median}</span>
        </p>
    }
}

#[component]
fn CompareAndSwap(
    client: Client,
    requests: Requests,
    replay: Replay,
    key: RwSignal<String>,
    value: RwSignal<String>,
    choice: Choice,
    action: ActionStatus,
    /// The put that *Send again* repeats.
    unanswered: RwSignal<Option<(String, String)>>,
) -> impl IntoView {
    let expected = RwSignal::new(String::new());
    let absent = RwSignal::new(false);
    let swap = move || {
        unanswered.set(None);
        replay.begin_write();
        let (cluster, key, value) = (client.cluster(), key.get_untracked(), value.get_untracked());
        let expected = (!absent.get_untracked()).then(|| expected.get_untracked());
        action.run(timed(client, async move {
            let cas = cluster.data.cas(
                &key,
                expected.clone().map(Into::into),
                value.into(),
                choice.options(),
            );
            let w = requests
                .track(
                    with_verb("swap", &key),
                    choice.options().node,
                    Outcome::Answered,
                    cas,
                )
                .await?;
            replay.follow(w.index);
            let what = match (w.effect, expected) {
                (true, _) => "Swapped",
                (false, None) => "Not swapped: the key existed",
                (false, Some(_)) => "Not swapped: the key lacked the expected value",
            };
            Ok(written(client, what, w))
        }));
    };
    // Submitting the form would put the value without its condition.
    let swap_by_enter = move |event: KeyboardEvent| {
        if is_plain_enter(&event) {
            event.prevent_default();
            swap();
        }
    };
    view! {
            <div class="swap">
                <label>
                    <span>"Expected value"</span>
                    <textarea class="data" rows="1" data-testid="expected" bind:value=expected
                        on:keydown=swap_by_enter disabled=move || absent.get() spellcheck="false"
                        autocapitalize="off"></textarea>
                </label>
                <label class="check">
                    <input type="checkbox" data-testid="expect-absent" bind:checked=absent on:keydown=swap_by_enter />
                    <span>"Key must not exist"</span>
                </label>
                <button type="button" data-testid="cas" aria-disabled=move || action.disabled() on:click=move |_| swap()>"Compare and swap"</button>
            </div>
    }
}

/// The page can't see the disks of etcd, and a simulation with a planted bug may answer before a majority has the entry.
fn put_result(client: Client, w: Written, start_ms: f64) -> Said {
    let said = written(client, "Saved", w);
    if !client.capabilities().logs || client.capabilities().time {
        return with_duration(client, said, start_ms);
    }
    let duration = figures::duration(clock::ticking_ms() - start_ms);
    Said {
        sentence: format!("Saved by a majority in {duration}."),
        ..said
    }
}

/// "Saved at index 812 in term 5". Some clusters number their writes in another way.
fn written(client: Client, what: &str, w: Written) -> Said {
    let position = client.capabilities().words.position;
    Said {
        sentence: format!("{what} at {position} {} in term {}", w.index, w.term),
        link: None,
        entry: Some(w.index),
        is_unchanged: !w.effect,
    }
}

/// The value in readable form, in one line of limited length.
fn quoted(value: &[u8]) -> String {
    let size = figures::bytes(value.len() as u64);
    let is_text = std::str::from_utf8(value).is_ok();
    let text = figures::readable(value);
    match (figures::head(&text, VALUE_SHOWN), is_text) {
        ((head, true), true) => format!("“{head}…” ({size})"),
        ((all, false), true) => format!("“{all}”"),
        ((head, true), false) => format!("{head}… ({size}, binary)"),
        ((all, false), false) => format!("{all} ({size}, binary)"),
    }
}

async fn timed(
    client: Client,
    call: impl Future<Output = Result<Said, ApiError>>,
) -> Result<Said, ApiError> {
    let start_ms = clock::ticking_ms();
    Ok(with_duration(client, call.await?, start_ms))
}

/// Adds the duration and the full stop.
fn with_duration(client: Client, mut said: Said, start_ms: f64) -> Said {
    // The page learns the virtual time only once per frame, which is too coarse.
    if !client.capabilities().time {
        said.sentence += &format!(", {}", figures::duration(clock::ticking_ms() - start_ms));
    }
    said.sentence.push('.');
    said
}
