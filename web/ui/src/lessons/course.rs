//! Loads the course, and tells a lesson where it is in it.

use leptos::prelude::*;
use leptos::task::spawn_local;
use serde::de::DeserializeOwned;

use browser::web_storage;
use client::experiments;
use client::page::{files, home, linked_file};
use model::lessons::course::Course;
use model::protocol::storage_keys::local::VISITED;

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
pub fn link(lesson: &str) -> String {
    let experiment = lesson
        .strip_prefix("experiment=")
        .and_then(|id| experiments::list().into_iter().find(|it| it.id == id));
    experiment.map_or_else(|| format!("?{lesson}"), |it| it.lesson)
}

#[derive(Clone, PartialEq)]
pub struct Place {
    pub topic: String,
    /// The lesson's number in its topic, and how many that has.
    pub number: usize,
    pub count: usize,
    pub next: Option<String>,
}

impl Place {
    /// Of the open lesson, if that is on the path. Also remembers the visit.
    pub fn of(lesson: impl Fn() -> String + Copy + Send + Sync + 'static) -> Memo<Option<Self>> {
        let course = RwSignal::new(Course::default());
        // Learn says why it doesn't load.
        spawn_local(async move { _ = course.try_set(load().await.unwrap_or_default()) });
        let place = Memo::new(move |_| {
            let course = course.read();
            let (topic, number) = course.place(&lesson())?;
            let next = course.after(&lesson());
            Some(Self {
                topic: topic.title.clone(),
                number,
                count: topic.path.len(),
                next: next.cloned(),
            })
        });
        Effect::new(move |_| {
            if place.read().is_some() {
                _ = web_storage::local().map(|storage| storage.set_item(VISITED, &untrack(lesson)));
            }
        });
        place
    }

    pub fn next_link(&self) -> String {
        self.next.as_deref().map_or_else(learn_link, link)
    }
}
