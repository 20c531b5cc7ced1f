//! What the main button of a finished experiment opens.

use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::lessons::course::Place;
use crate::lessons::guide::trial::{Phase, Trial};
use crate::lessons::story::book;
use client::experiments::{self, Experiment};
use model::lessons::puzzle;

/// The label of that button. It names the next lesson of the course, or else the next experiment of the list.
pub fn label(
    trial: Trial,
    course: Memo<Option<Place>>,
    next: Option<&Experiment>,
) -> Signal<String> {
    let lesson_title = RwSignal::new(None);
    // A story's title is in a large file, so this waits until the title is needed.
    Effect::new(move |_| {
        if trial.phase.get() == Phase::Over
            && let Some(lesson) = course.get().and_then(|place| place.next)
        {
            spawn_local(async move { _ = lesson_title.try_set(title(&lesson).await) });
        }
    });
    let experiment_title = next.map(|experiment| experiment.title.clone());
    Signal::derive(move || {
        let title = match course.get() {
            Some(Place { next: None, .. }) => None,
            Some(_) => Some(lesson_title.get().unwrap_or("another lesson".to_owned())),
            None => experiment_title.clone(),
        };
        title.map_or("Show all lessons".to_owned(), |title| {
            format!("Next: {title}")
        })
    })
}

/// The title of a lesson that the course names like this: `story=raft`.
async fn title(lesson: &str) -> Option<String> {
    match lesson.split_once('=')? {
        ("story", id) => {
            let stories = book::load().await.ok()?;
            Some(stories.into_iter().find(|story| story.id == id)?.title)
        }
        ("puzzle", id) => {
            let puzzle = puzzle::NAMES.into_iter().find(|puzzle| puzzle.id == id)?;
            Some(puzzle.title.to_owned())
        }
        (_, id) => {
            let all = experiments::list();
            Some(
                all.into_iter()
                    .find(|experiment| experiment.id == id)?
                    .title,
            )
        }
    }
}
