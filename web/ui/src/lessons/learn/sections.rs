//! *All lessons*, by their kind. Here, experiments use the open cluster if it suits them.

use leptos::ev::MouseEvent;
use leptos::prelude::*;

use crate::lessons::course::catalog::{Kind, Lesson};
use crate::lessons::guide::GuideState;

const SECTIONS: [(Kind, &str, &str); 4] = [
    (
        Kind::Experiment,
        "Experiments",
        "Break a cluster, with a guide.",
    ),
    (
        Kind::Scene,
        "Scenes",
        "The story, and what people often ask.",
    ),
    (
        Kind::Exercise,
        "Exercises",
        "Answer first. Then the nodes show it.",
    ),
    (Kind::Puzzle, "Puzzles", "Break a Raft that lacks one rule."),
];

pub fn words(lesson: &Lesson) -> impl IntoView + use<> {
    view! {
        <span>
            {lesson.title.clone()}" "<small>{lesson.note.clone()}</small>
            <span class="unseen">{lesson.is_done.then_some(" (done)")}</span>
        </span>
    }
}

#[component]
pub fn Sections(
    guide: GuideState,
    lessons: Memo<Vec<Lesson>>,
    follow: Callback<MouseEvent>,
) -> impl IntoView {
    let row = move |lesson: Lesson| {
        let (hook, words) = (lesson.name.replacen('=', "-", 1), words(&lesson));
        let control = match lesson.name.strip_prefix("experiment=").map(str::to_owned) {
            Some(id) => view! {
                <button type="button" data-testid=hook on:click=move |_| guide.open(Some(id.clone()), false)>
                    {words}
                </button>
            }.into_any(),
            None => view! {
                <a
                    data-testid=format!("learn-{hook}")
                    href=lesson.link
                    target="_blank"
                    rel="noopener"
                    on:click=move |event| follow.run(event)
                >
                    {words}
                </a>
            }.into_any(),
        };
        view! { <li class:done=lesson.is_done>{control}</li> }
    };
    SECTIONS.map(|(kind, title, about)| {
        let own = Memo::new(move |_| {
            Vec::from_iter(
                lessons
                    .get()
                    .into_iter()
                    .filter(|lesson| lesson.kind == kind),
            )
        });
        view! {
            <section>
                <h3>{title}</h3>
                <p class="hint">{about}</p>
                <ul>{move || own.get().into_iter().map(row).collect_view()}</ul>
            </section>
        }
    })
}
