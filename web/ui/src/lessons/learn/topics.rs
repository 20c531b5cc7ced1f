//! The course: its topics, and the lessons of one of them.

use leptos::ev::MouseEvent;
use leptos::prelude::*;

use super::sections::words;
use super::summary::Summary;
use crate::lessons::course;
use crate::lessons::course::catalog::{Catalog, Kind, Lesson};
use model::lessons::course::Topic;

/// Stands for the summary, which comes after the topics.
const SUMMARY: usize = usize::MAX;

#[component]
pub fn Topics(
    catalog: Catalog,
    lessons: Memo<Vec<Lesson>>,
    follow: Callback<MouseEvent>,
    is_open: RwSignal<bool>,
) -> impl IntoView {
    let find = move |name: &str| {
        lessons
            .read()
            .iter()
            .find(|lesson| lesson.name == name)
            .cloned()
    };
    let is_done = move |name: &str| find(name).is_some_and(|lesson| lesson.is_done);
    let next = Memo::new(move |_| {
        catalog.progress.track();
        course::resume(
            &catalog.course.read(),
            &lessons.read(),
            &course::visited(),
            "",
        )
        .map(|lesson| lesson.name)
    });
    let chosen = RwSignal::new(None);
    let open = Memo::new(move |_| {
        let current = next.get().and_then(|next| {
            catalog
                .course
                .read()
                .0
                .iter()
                .position(|topic| topic.path.contains(&next))
        });
        chosen.get().or(current).unwrap_or(SUMMARY)
    });
    let row = move |lesson: Lesson, is_next: bool| {
        let verb = match lesson.kind {
            Kind::Scene => "Watch",
            Kind::Exercise => "Answer",
            Kind::Puzzle => "Solve",
            Kind::Experiment => "Try it",
        };
        let offer = if course::visited().is_empty() || next.read().as_ref() != Some(&lesson.name) {
            "Start →"
        } else {
            "Continue →"
        };
        view! {
            <li class:done=lesson.is_done>
                <a
                    class:next=is_next
                    data-testid=format!("course-{}", lesson.name.replacen('=', "-", 1))
                    href=lesson.link.clone()
                    target="_blank"
                    rel="noopener"
                    on:click=move |event| follow.run(event)
                >
                    <i>{verb}</i>
                    {words(&lesson)}
                    {is_next
                        .then(|| {
                            view! {
                                <b class="button primary" data-testid="learn-continue">
                                    {offer}
                                </b>
                            }
                        })}
                </a>
            </li>
        }
    };
    let panel = move |topic: &Topic| {
        let first = next
            .get()
            .filter(|next| topic.path.contains(next))
            .or_else(|| topic.path.iter().find(|name| !is_done(name)).cloned());
        let rows = |names: &[String]| {
            names
                .iter()
                .filter_map(|name| Some(row(find(name)?, first.as_ref() == Some(name))))
                .collect_view()
        };
        view! {
            <section>
                <h3>{topic.title.clone()}</h3>
                <p class="hint">{topic.about.clone()}</p>
                <ul>{rows(&topic.path)}</ul>
                <details hidden=topic.more.is_empty()>
                    <summary>{format!("More on this topic ({})", topic.more.len())}</summary>
                    <ul>{rows(&topic.more)}</ul>
                </details>
            </section>
        }
    };
    let topic = move |(place, topic): (usize, Topic)| {
        let (title, path) = (topic.title.clone(), topic.path.clone());
        let count = path.len();
        let done = Memo::new(move |_| path.iter().filter(|name| is_done(name)).count());
        let is_finished = Memo::new(move |_| done.get() == count);
        view! {
            <button
                type="button"
                class:done=is_finished
                data-testid=format!("topic-{}", place + 1)
                aria-expanded=move || (open.get() == place).to_string()
                on:click=move |_| chosen.set(Some(place))
            >
                <i>{move || if is_finished.get() { "✓".to_owned() } else { (place + 1).to_string() }}</i>
                {title}
                <small>{move || (1..count).contains(&done.get()).then(|| format!("{} of {count}", done.get()))}</small>
            </button>
            {move || (open.get() == place).then(|| panel(&topic))}
        }
    };
    view! {
        {move || catalog.course.get().0.into_iter().enumerate().map(topic).collect_view()}
        <Show when=move || !catalog.course.read().0.is_empty()>
            <button
                type="button"
                data-testid="topic-summary"
                aria-expanded=move || (open.get() == SUMMARY).to_string()
                on:click=move |_| chosen.set(Some(SUMMARY))
            >
                <i aria-hidden="true">"★"</i>
                "Summary"
            </button>
            <Show when=move || open.get() == SUMMARY>
                <Summary is_open />
            </Show>
        </Show>
    }
}
