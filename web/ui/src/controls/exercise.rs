//! The forms that make an exercise: the logs to begin with, and a question for a link.

use leptos::prelude::*;

use super::Controls;
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::copy_link::{about_link, copy};
use client::page::address;
use model::logs::Logs;
use model::settings::QUESTION_MAX;
use model::{NodeStatus, Role, State, Status};
use view_model::paper::outlook::outlook;
use view_model::text::node_names::nodes;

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

#[component]
pub fn LogsForm(controls: Controls) -> impl IntoView {
    // As in the view of the logs, a node that has ended has only the entries that it had stored.
    let present = controls.live.present;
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
    let text = RwSignal::new(own.unwrap_or_else(|| "1 1 2\n1 1 2\n1 1".to_owned()));
    let logs = Memo::new(move |_| text.read().parse::<Logs>());
    let begin = move |_| {
        let Ok(logs) = logs.get_untracked() else {
            return;
        };
        let settings = controls.settings.get_untracked();
        let mut parameters = vec![
            ("engine", "sim".to_owned()),
            ("question", settings.question),
            ("answer", settings.answer),
            ("logs", logs.to_string()),
        ];
        parameters.retain(|(_, value)| !value.is_empty());
        // The page's own address was read before.
        _ = address::with(&parameters).map(|link| window().location().set_href(&link));
    };
    let verdict = move || {
        logs.get().map_or_else(
            |why| why,
            |logs| format!("No broken rule was found. In a link: logs={logs}"),
        )
    };
    // Nodes that are down count only while these are the cluster's own logs.
    let down = move || {
        present.with(|status| {
            let is_own = typed(status).is_some_and(|own| own == *text.read());
            let members = (1..).zip(voters(status));
            Vec::from_iter(
                members
                    .filter(|(_, node)| is_own && node.state != State::Running)
                    .map(|(id, _)| id),
            )
        })
    };
    let lines = Memo::new(move |_| {
        logs.get()
            .map(|logs| outlook(&logs, &down()))
            .unwrap_or_default()
    });
    view! {
        <label>
            <span>"A line for each voter, with the term of each entry"</span>
            <textarea class="data" rows="7" data-testid="logs-text" spellcheck="false" bind:value=text></textarea>
        </label>
        {origin.map(|words| view! { <p class="hint" data-testid="logs-origin">{words}</p> })}
        <p role="status" data-testid="logs-verdict" class:bad=move || logs.read().is_err()>{verdict}</p>
        <details hidden=move || logs.read().is_err() data-testid="logs-outlook" data-claims=move || format!("{:?}", lines.get())>
            <summary>"Who can win, and what may be applied?"</summary>
            {move || lines.get().into_iter().map(|line| view! { <p>{line.sentence()}</p> }).collect_view()}
        </details>
        <div class="acts">
            <button class="primary" type="button" data-testid="logs-begin" aria-disabled=move || logs.read().is_err().then_some("true") on:click=begin>
                "Simulate from these logs"
            </button>
        </div>
    }
}

#[component]
pub fn QuestionForm(controls: Controls) -> impl IntoView {
    let (action, client) = (ActionStatus::keeping(), controls.client);
    let (question, answer) = (RwSignal::new(String::new()), RwSignal::new(String::new()));
    let share = move |_| {
        let (question, answer) = (question.get_untracked(), answer.get_untracked());
        if question.trim().is_empty() {
            return action.refuse("Type a question first.");
        }
        action.run_anyway(async move {
            let link = client.cluster().kind.link(None).await?;
            Ok(copy(address::with_question(&link, &question, &answer)).await)
        });
    };
    view! {
        <label>
            <span>"Question"</span>
            <textarea rows="3" maxlength=QUESTION_MAX data-testid="question-text" bind:value=question></textarea>
        </label>
        <label>
            <span>"Answer (readable in the link)"</span>
            <textarea rows="3" maxlength=QUESTION_MAX data-testid="answer-text" bind:value=answer></textarea>
        </label>
        <p class="hint">{about_link(client)}{client.capabilities().disks.then_some(" To ask about this moment, press Stop time first.")}</p>
        <ActionMessage action hook="question-told" />
        <div class="acts"><button class="primary" type="button" data-testid="question-copy" on:click=share>"Copy the link"</button></div>
    }
}
