//! Loads the course, and tells a lesson where it is in it. The [`catalog`] lists all lessons, with the stories from the [`book`]
//! and the [`exercises`], and knows which of them are [`finished`].

pub mod book;
pub mod catalog;
pub mod exercises;
pub mod finished;

use leptos::prelude::*;
use leptos::task::spawn_local;
use serde::de::DeserializeOwned;

use self::catalog::{Catalog, Lesson};
use browser::web_storage;
use model::lessons::course::Course;
use model::protocol::storage_keys::local::{self, VISITED};
use tab::experiments;
use tab::page::{files, home, linked_file};

/// # Errors
/// A sentence that says why the file couldn't be read.
pub async fn load_json<T: DeserializeOwned>(file: &str) -> Result<T, String> {
    let (bytes, _) = linked_file::part(&files::address(file), 0)
        .await
        .map_err(|error| error.message)?;
    let text = tabraft::check::text::decode(&bytes, false)
        .map_err(|_| format!("{file} has an unknown encoding. Save it as UTF-8."))?;
    let json = js_sys::JSON::parse(&text)
        .map_err(|error| format!("{file}: {}", browser::error::message(&error)))?;
    serde_wasm_bindgen::from_value(json).map_err(|error| format!("{file}: {error}"))
}

pub async fn load() -> Result<Course, String> {
    load_json("course.json").await
}

/// Opens *Learn* over the visitor's own cluster.
pub fn learn_link() -> String {
    home::link() + "#learn"
}

pub fn visited() -> String {
    web_storage::local()
        .and_then(|storage| storage.get_item(VISITED).ok()?)
        .unwrap_or_default()
}

/// An experiment gets a cluster of its own.
fn link(lesson: &str) -> String {
    let id = lesson.strip_prefix("experiment=");
    let experiment = experiments::list()
        .into_iter()
        .find(|experiment| Some(&*experiment.id) == id);
    experiment.map_or_else(|| format!("?{lesson}"), |experiment| experiment.lesson)
}

/// The lesson that the course offers after a visit to `visited`. It leaves out the lessons that the visitor has finished or
/// skipped, and `except`.
pub fn resume(course: &Course, lessons: &[Lesson], visited: &str, except: &str) -> Option<Lesson> {
    let find = |name: &str| lessons.iter().find(|lesson| lesson.name == name);
    let is_done = |name: &str| {
        name == except
            || finished::has(&local::passed(name))
            || find(name).is_none_or(|lesson| lesson.is_done)
    };
    find(course.resume(visited, is_done)?).cloned()
}

#[derive(Clone, PartialEq)]
pub struct Place {
    lesson: String,
    pub topic: String,
    /// The lesson's number in its topic, and how many that has.
    pub number: usize,
    pub count: usize,
    /// `None` after the last lesson, and until the catalog has loaded.
    pub next: Option<Lesson>,
    next_link: String,
    /// Whether `next` is another lesson than the one that follows in this topic.
    pub skips_ahead: bool,
}

impl Place {
    /// Of the open lesson, if that is on the path. Also remembers the visit.
    pub fn of(lesson: impl Fn() -> String + Copy + Send + Sync + 'static) -> Memo<Option<Self>> {
        let course = RwSignal::new(Course::default());
        // Learn says why it doesn't load.
        spawn_local(async move { _ = course.try_set(load().await.unwrap_or_default()) });
        let catalog = Catalog::default();
        catalog.load();
        let changed =
            window_event_listener_untyped(experiments::CHANGED, move |_| catalog.progress.notify());
        on_cleanup(move || changed.remove());
        let place = Memo::new(move |_| {
            let (course, lesson) = (course.read(), lesson());
            let (topic, number) = course.place(&lesson)?;
            let has_catalog = !catalog.course.read().0.is_empty();
            let next = has_catalog
                .then(|| {
                    resume(
                        &course,
                        &catalog.lessons(&experiments::list()),
                        &lesson,
                        &lesson,
                    )
                })
                .flatten();
            let following = topic.path.get(number);
            // Somebody who goes on before the catalog has loaded gets the following lesson, whether that is done or not.
            let next_link = if has_catalog {
                next.as_ref().map(|next| next.link.clone())
            } else {
                course
                    .path()
                    .skip_while(|other| **other != lesson)
                    .nth(1)
                    .map(|name| link(name))
            };
            Some(Self {
                next_link: next_link.unwrap_or_else(learn_link),
                skips_ahead: has_catalog
                    && following.is_some()
                    && following != next.as_ref().map(|next| &next.name),
                topic: topic.title.clone(),
                number,
                count: topic.path.len(),
                next,
                lesson,
            })
        });
        Effect::new(move |before: Option<Option<String>>| {
            let lesson = place.get().map(|place| place.lesson);
            if lesson != before.flatten()
                && let Some(lesson) = &lesson
            {
                _ = web_storage::local().map(|storage| storage.set_item(VISITED, lesson));
            }
            lesson
        });
        place
    }

    pub fn next_link(&self) -> String {
        self.next_link.clone()
    }

    /// Returns the link to the next lesson. From now on, the course doesn't lead back to this one.
    pub fn pass(&self) -> String {
        finished::mark(&local::passed(&self.lesson));
        self.next_link()
    }
}
