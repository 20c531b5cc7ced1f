//! What the checks say about the run of another program.

use leptos::prelude::*;

use crate::state::shown::entry::EntrySelection;
use crate::state::shown::player::Player;
use view_model::run::trace::{Found, Verdict};
use view_model::text::bidi::isolated;
use view_model::text::node_names::name;

/// How many broken promises are listed.
const LISTED_MAX: usize = 20;

/// The first broken promise, with its usual causes, and the others. It takes the place of the guide.
#[component]
pub fn Findings(player: Player, selection: EntrySelection) -> impl IntoView {
    // The logs show the entry that is wrong, and the diagram what led to it.
    let first = Memo::new(move |_| {
        player
            .run()
            .and_then(|run| run.verdict.as_ref()?.findings.first().cloned())
    });
    Effect::new(move |_| {
        if let Some(found) = first.get() {
            choose(selection, &found);
        }
    });
    on_cleanup(move || {
        selection.finding.set(None);
        selection.close();
    });
    let line = move || {
        player.events(|events| {
            events
                .next()
                .map(|it| format!("Node {}, {}", name(it.node), isolated(&it.text)))
        })
    };
    let chosen = RwSignal::new(None);
    let verdict = move || {
        Some(view(
            player,
            selection,
            chosen,
            player.run()?.verdict.as_ref()?,
        ))
    };
    view! {
        <section class="guide verdict" aria-label="What the checks say" data-testid="trace-verdict">
            {verdict}
            <p class="line" role="status" data-testid="trace-line">
                {line}
            </p>
        </section>
    }
}

fn choose(selection: EntrySelection, found: &Found) {
    selection.close();
    selection.cursor.set(found.index);
    selection.finding.set(Some((found.at_ms, found.index)));
}

/// The finding that somebody has pressed.
type Chosen = RwSignal<Option<Found>>;

fn view(
    player: Player,
    selection: EntrySelection,
    chosen: Chosen,
    verdict: &Verdict,
) -> impl IntoView + use<> {
    let all: Vec<Found> = verdict
        .findings
        .iter()
        .chain(&verdict.beginning)
        .cloned()
        .collect();
    let shown = Memo::new(move |_| {
        chosen
            .get()
            .filter(|it| all.contains(it))
            .or(all.first().cloned())
    });
    let otherwise = headline(verdict);
    let headline = move || {
        shown
            .get()
            .map_or(otherwise.clone(), |it| capital(&it.what))
    };
    let why = move || {
        shown.get().map(|it| {
            view! {
                <p data-testid="trace-why">{it.demand}</p>
                <p class="hint" data-testid="trace-causes">
                    "Usual causes: "
                    {it.causes}
                    "."
                </p>
            }
        })
    };
    let line = |it| line(player, selection, chosen, it);
    let began = verdict.beginning.as_ref().map(line);
    let found: Vec<_> = verdict.findings.iter().take(LISTED_MAX).map(line).collect();
    let more = verdict.findings.len().saturating_sub(LISTED_MAX);
    let questions: Vec<String> = verdict
        .questions
        .iter()
        .map(|it| format!("{it}."))
        .collect();
    view! {
        <h2 data-testid="trace-headline">{move || with_code(&headline())}</h2>
        <div class="page" role="region" tabindex="0" aria-label="Findings">
            {why}
            {began
                .map(|it| {
                    view! {
                        <h3>"It began here"</h3>
                        <ol data-testid="trace-began">{it}</ol>
                    }
                })}
            {list("Not checked", &questions)}
            {list("The test says", &verdict.failures)}
            {(!found.is_empty())
                .then(|| {
                    view! {
                        <h3>"All findings"</h3>
                        <ol>{found}</ol>
                        {(more > 0).then(|| view! { <p class="hint">{format!("… and {more} more")}</p> })}
                    }
                })}
            {list("Remarks", &verdict.remarks)}
        </div>
    }
}

fn list(title: &'static str, sentences: &[String]) -> impl IntoView + use<> {
    let items: Vec<_> = sentences
        .iter()
        .map(|it| view! { <li>{capital(it)}</li> })
        .collect();
    (!items.is_empty()).then(|| {
        view! {
            <h3>{title}</h3>
            <ol class="remarks">{items}</ol>
        }
    })
}

fn line(
    player: Player,
    selection: EntrySelection,
    chosen: Chosen,
    found: &Found,
) -> impl IntoView + use<> {
    let (what, found) = (capital(&found.what), found.clone());
    let go = move |_| {
        player.look_at(found.at_ms);
        choose(selection, &found);
        chosen.set(Some(found.clone()));
    };
    view! {
        <li>
            <button type="button" title="Show this moment" on:click=go>
                {with_code(&what)}
            </button>
        </li>
    }
}

/// What was checked, if nothing was found.
fn headline(verdict: &Verdict) -> String {
    let size = &verdict.size;
    match (verdict.questions.is_empty(), verdict.has_logs) {
        (false, _) => "No verdict: not everything could be checked.".to_owned(),
        (true, true) => format!("No broken promise: {size}."),
        (true, false) => {
            format!("No broken promise in the elections: {size}. The file has no log entries.")
        }
    }
}

/// The checks put commands between backticks, for terminals.
fn with_code(sentence: &str) -> AnyView {
    if sentence.matches('`').count() % 2 == 1 {
        return sentence.to_owned().into_any();
    }
    let parts = sentence.split('`').map(str::to_owned).enumerate();
    parts
        .map(|(place, part)| match place % 2 {
            0 => part.into_any(),
            _ => view! { <span class="data">{part}</span> }.into_any(),
        })
        .collect_view()
        .into_any()
}

fn capital(sentence: &str) -> String {
    let mut letters = sentence.chars();
    let first = letters.next().map(|it| it.to_ascii_uppercase().to_string());
    isolated(&(first.unwrap_or_default() + letters.as_str()))
}
