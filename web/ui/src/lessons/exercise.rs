//! The forms that make an exercise: the logs to begin with, and a question for a link.

use leptos::prelude::*;

use crate::cluster::controls::Controls;
use crate::panels::copy_link::{about_link, copy_or_ask};
use crate::state::live::{Client, Live};
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::draft::Draft;
use crate::widgets::focus::focus_first;
use model::label;
use model::lessons::logs::{Logs, Table};
use model::settings::QUESTION_MAX;
use model::settings::address::RUN;
use model::{NodeStatus, Role, State, Status};
use tab::page::address;
use view_model::navigation::open::Menu;
use view_model::paper::outlook::outlook;
use view_model::term_colours::TermColours;
use view_model::text::node_names::nodes;

/// How many bytes at the end of a link's run tell it from others.
const RUN_END: usize = 32;

fn voters(status: &Status) -> impl Iterator<Item = &NodeStatus> {
    status
        .nodes
        .iter()
        .filter(|node| node.member && node.role != Role::Learner)
}

/// The logs of a cluster as the form shows them, unless they are too long or compacted.
fn typed(status: &Status) -> Option<String> {
    let line = |node: &NodeStatus| {
        (2..=node.last_index.min(100)).try_fold("1".to_owned(), |line, index| {
            Some(format!("{line} {}", node.term_at(index)?))
        })
    };
    let lines: Option<Vec<String>> = voters(status).map(line).collect();
    Some(lines?.join("\n")).filter(|text| text.parse::<Logs>().is_ok())
}

/// The title and the content of the form that this menu stands for.
pub fn form(menu: Menu, client: Client, live: Live, controls: Controls) -> (String, AnyView) {
    if menu == Menu::Logs {
        let form = view! { <LogsForm live controls /> };
        ("Edit logs".to_owned(), form.into_any())
    } else {
        let form = view! { <QuestionForm client controls /> };
        ("Set a question".to_owned(), form.into_any())
    }
}

#[component]
fn LogsForm(live: Live, controls: Controls) -> impl IntoView {
    // As in the view of the logs, a node that has ended has only the entries that it had stored.
    let present = live.present;
    let own = typed(&present.read_untracked());
    let ids = Vec::from_iter(voters(&present.read_untracked()).map(|node| node.id));
    let origin = match own {
        None => Some("These logs are an example, not the cluster's.".to_owned()),
        Some(_) if ids.iter().copied().eq(1..=ids.len() as u64) => None,
        Some(_) => Some(format!(
            "The logs of {}, renumbered 1 to {}.",
            nodes(&ids),
            ids.len()
        )),
    };
    let settings = controls.settings.get_untracked();
    let subject = settings
        .simulation
        .logs
        .map_or(settings.cluster, |logs| logs.to_string());
    // Links with different runs can have the same settings.
    let link = address::current();
    let run = link.get(RUN).unwrap_or_default();
    let draft = Draft::new(
        "logs",
        &(subject + &run[run.ceil_char_boundary(run.len().saturating_sub(RUN_END))..]),
        own.unwrap_or_else(|| "1 1 2\n1 1 2\n1 1".to_owned()),
    );
    let text = draft.text;
    let table = Memo::new(move |_| Table::read(&text.read()));
    let logs = Memo::new(move |_| Logs::new(table.get()?.padded()));
    let begin = move |_| {
        let Ok(logs) = logs.get_untracked() else {
            return;
        };
        let settings = controls.settings.get_untracked();
        let mut parameters = settings.unusual();
        parameters.retain(|(name, _)| {
            settings.simulation.logs.is_some() && !matches!(*name, "cluster" | "nodes")
        });
        parameters.extend(untrack(|| fault_parameters(live, logs.terms().len())));
        parameters.extend([
            ("engine", "sim".to_owned()),
            ("question", settings.question),
            ("answer", settings.answer),
            ("logs", logs.to_string()),
        ]);
        parameters.retain(|(_, value)| !value.is_empty());
        // The page's own address was read before.
        _ = address::with(&parameters).map(|link| address::open(&link));
    };
    let verdict = move || {
        logs.get().map_or_else(
            |why| why,
            |logs| format!("No broken rule was found. In a link: logs={logs}"),
        )
    };
    let down = move |logs: &Logs| {
        present.with(|status| {
            let members = (1..).zip(voters(status)).take(logs.terms().len());
            Vec::from_iter(
                members
                    .filter(|(_, node)| node.state != State::Running)
                    .map(|(id, _)| id),
            )
        })
    };
    let lines = Memo::new(move |_| {
        logs.get()
            .map(|logs| outlook(&logs, &down(&logs)))
            .unwrap_or_default()
    });
    view! {
        <label>
            <span>"A line for each voter, with the term of each entry. An empty log is a dash."</span>
            <textarea class="data" rows="5" data-testid="logs-text" spellcheck="false" bind:value=text></textarea>
        </label>
        {origin
            .map(|words| {
                view! {
                    <p class="hint" data-testid="logs-origin" hidden=move || draft.is_changed()>
                        {words}
                    </p>
                }
            })}
        {move || table.get().ok().map(understood)}
        <p role="status" data-testid="logs-verdict" class:bad=move || logs.read().is_err()>
            {verdict}
        </p>
        <details
            hidden=move || logs.read().is_err()
            data-testid="logs-outlook"
            data-claims=move || format!("{:?}", lines.get())
        >
            <summary>"Who can win, and what may be applied?"</summary>
            {move || lines.get().into_iter().map(|line| view! { <p>{line.sentence()}</p> }).collect_view()}
        </details>
        <div class="acts">
            <button
                class="primary"
                type="button"
                data-testid="logs-begin"
                aria-disabled=move || logs.read().is_err().then_some("true")
                on:click=begin
            >
                "Simulate"
            </button>
            {discard_button(vec![draft])}
        </div>
    }
}

/// The URL parameters that keep the faults of the first `count` voters, which get the ids from 1.
fn fault_parameters(live: Live, count: usize) -> [(&'static str, String); 4] {
    let (status, links) = (live.present.read(), live.faults.read());
    let numbered = || (1_u64..).zip(voters(&status)).take(count);
    let ids = |is_wanted: &dyn Fn(&NodeStatus) -> bool| {
        Vec::from_iter(
            numbered()
                .filter(|(_, node)| is_wanted(node))
                .map(|(id, _)| id.to_string()),
        )
        .join(",")
    };
    let new_id = |old| {
        numbered()
            .find(|(_, node)| node.id == old)
            .map(|(id, _)| id)
    };
    let cuts = links
        .iter()
        .filter(|link| link.fault.is_cut())
        .filter_map(|link| Some(format!("{}-{}", new_id(link.from)?, new_id(link.to)?)));
    [
        (
            "down",
            ids(&|node| !node.is_hosted() && !live.has_crashed(node.id)),
        ),
        (
            "crashed",
            ids(&|node| !node.is_hosted() && live.has_crashed(node.id)),
        ),
        ("paused", ids(&|node| node.state == State::Paused)),
        ("cut", Vec::from_iter(cuts).join(",")),
    ]
}

/// Draws the logs as they were read, also if they break a rule.
fn understood(table: Table) -> impl IntoView {
    let (logs, padding) = (table.padded(), table.padding());
    let claims = format!("{logs:?}");
    let has_names = table.names.iter().any(|name| !name.is_empty());
    let first = &table.terms[0];
    let counts_up = first.len() > 2 && first.iter().copied().eq(1..=first.len() as u64);
    let advice = match (has_names, counts_up) {
        (true, _) => "Names only give the order. All nodes start as followers.",
        (_, true) => "If the first line has the indices, begin it with “index:”.",
        _ => "",
    };
    let indices =
        (1..=logs.iter().map(Vec::len).max().unwrap_or(0)).map(|index| view! { <th>{index}</th> });
    let cell = move |(at, term): (usize, u64)| {
        let class = (at >= padding).then(|| format!("term-{}", TermColours::IN_TURN.of(term)));
        view! { <td class=class>{term}</td> }
    };
    let rows = (1..).zip(table.names).zip(logs).map(|((id, name), log)| {
        let label = format!("Node {id}");
        let name = (name != label).then_some(name);
        view! {
            <tr>
                <th scope="row">{label}" "<i>{name}</i></th>
                {log.into_iter().enumerate().map(cell).collect_view()}
            </tr>
        }
    });
    let shift = (padding > table.omitted).then_some(" So each index is 1 higher.");
    view! {
        <div class="understood" tabindex="0" data-testid="logs-read" data-claims=claims>
            <table>
                <tr>
                    <th>"Index"</th>
                    {indices.collect_view()}
                </tr>
                {rows.collect_view()}
            </table>
        </div>
        <p class="hint" hidden=advice.is_empty()>
            {advice}
        </p>
        <p class="hint" hidden=padding == 0>
            "Uncoloured entries were added: logs here begin with term 1 at index 1."
            {shift}
        </p>
    }
}

fn discard_button(drafts: Vec<Draft>) -> impl IntoView {
    let drafts = StoredValue::new(drafts);
    let discard = move |_| {
        drafts.get_value().into_iter().for_each(Draft::discard);
        focus_first(".menu textarea");
    };
    view! {
        <button
            type="button"
            data-testid="discard"
            hidden=move || !drafts.get_value().into_iter().any(Draft::is_changed)
            on:click=discard
        >
            "Discard draft"
        </button>
    }
}

#[component]
fn QuestionForm(client: Client, controls: Controls) -> impl IntoView {
    let action = ActionStatus::keeping();
    let linked = controls.settings.get_untracked();
    let drafts = [("question", &linked.question), ("answer", &linked.answer)]
        .map(|(field, text)| Draft::new(field, &linked.question, text.clone()));
    let [question, answer] = drafts.map(|draft| draft.text);
    // A link that was copied has the old text.
    Effect::new(move |_| {
        question.track();
        answer.track();
        action.clear();
    });
    let share = move |_| {
        let (question, answer) = (question.get_untracked(), answer.get_untracked());
        if question.trim().is_empty() {
            return action.refuse("Type a question first.");
        }
        for (field, text) in [("question", &question), ("answer", &answer)] {
            let length = text.trim().chars().count();
            if length > QUESTION_MAX {
                return action.refuse(format!(
                    "The {field} has {length} characters, and the limit is {QUESTION_MAX}."
                ));
            }
        }
        action.run_anyway(async move {
            let link = client.cluster().kind.link(None).await?;
            let link = address::with_question(&link, &question, &answer);
            Ok(copy_or_ask(client, link).await)
        });
    };
    view! {
        <label>
            <span>"Question"</span>
            <textarea rows="3" data-testid="question-text" bind:value=question></textarea>
        </label>
        <label>
            <span>"Answer (readable in the link)"</span>
            <textarea rows="3" data-testid="answer-text" bind:value=answer></textarea>
        </label>
        <p class="hint">
            {about_link(client)}
            {client.capabilities().disks.then_some(concat!(" To ask about this moment, press ", label!(stop_time), " first."))}
        </p>
        <div class="acts">
            <ActionMessage action hook="question-told" />
            <button class="primary" type="button" data-testid="question-copy" on:click=share>
                "Copy the link"
            </button>
            {discard_button(drafts.into())}
        </div>
    }
}
