//! All lessons, and which of them are finished.

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::exercises::{self, Exercise};
use super::{book, finished};
use model::lessons::course::Course;
use model::lessons::puzzle;
use model::lessons::story::Story;
use model::protocol::storage_keys::local;
use tab::experiments::Experiment;

#[derive(Clone, Copy, PartialEq)]
pub enum Kind {
    Scene,
    Exercise,
    Puzzle,
    Experiment,
}

#[derive(Clone, PartialEq)]
pub struct Lesson {
    /// As in the course.
    pub name: String,
    pub kind: Kind,
    pub title: String,
    /// A second line. May be empty.
    pub note: String,
    pub link: String,
    pub is_done: bool,
}

#[derive(Clone, Copy, Default)]
pub struct Catalog {
    pub course: RwSignal<Course>,
    stories: RwSignal<Vec<Story>>,
    exercises: RwSignal<Vec<Exercise>>,
    /// Why a file couldn't be read.
    pub error: RwSignal<String>,
    /// Is notified when the stored progress may have changed.
    pub progress: Trigger,
}

impl Catalog {
    pub fn load(self) {
        if !self.course.read_untracked().0.is_empty() && self.error.read_untracked().is_empty() {
            return;
        }
        spawn_local(async move {
            let (stories, exercises, course) =
                futures_util::future::join3(book::load(), exercises::load(), super::load()).await;
            // The lesson that wanted the catalog may be closed by now.
            if self.course.is_disposed() {
                return;
            }
            let results = [
                stories.map(|all| self.stories.set(all)),
                exercises.map(|all| self.exercises.set(all)),
                course.map(|course| self.course.set(course)),
            ];
            self.error.set(
                results
                    .into_iter()
                    .find_map(Result::err)
                    .unwrap_or_default(),
            );
        });
    }

    pub fn lessons(self, experiments: &[Experiment]) -> Vec<Lesson> {
        self.progress.track();
        let (stories, exercises) = (self.stories.read(), self.exercises.read());
        let scenes = stories.iter().map(|it| {
            story(
                it,
                exercises.iter().find(|exercise| exercise.story == it.id),
            )
        });
        let links = exercises
            .iter()
            .filter(|exercise| stories.iter().all(|it| it.id != exercise.story))
            .map(linked_exercise);
        scenes
            .chain(links)
            .chain(puzzle::NAMES.map(puzzle))
            .chain(experiments.iter().map(experiment))
            .collect()
    }
}

/// A story with chapters opens where the reader has left it.
fn story(story: &Story, exercise: Option<&Exercise>) -> Lesson {
    let (read, all, name) = (
        book::steps_read(&story.id),
        story.steps.len(),
        format!("story={}", story.id),
    );
    let resumes = (1..all).contains(&read) && !story.steps[0].chapter.is_empty();
    Lesson {
        kind: if story.is_exercise {
            Kind::Exercise
        } else {
            Kind::Scene
        },
        title: story.title.clone(),
        note: if resumes {
            format!("Step {read} of {all}")
        } else {
            exercise.map(|it| it.topic.clone()).unwrap_or_default()
        },
        link: if resumes {
            format!("?{name}&step={read}")
        } else {
            format!("?{name}")
        },
        is_done: read >= all || exercise.is_some_and(Exercise::is_finished),
        name,
    }
}

fn linked_exercise(exercise: &Exercise) -> Lesson {
    Lesson {
        name: format!("exercise={}", exercise.title),
        kind: Kind::Exercise,
        title: exercise.title.clone(),
        note: exercise.topic.clone(),
        link: exercise.link(),
        is_done: exercise.is_finished(),
    }
}

fn puzzle(name: puzzle::Name) -> Lesson {
    Lesson {
        name: format!("puzzle={}", name.id),
        kind: Kind::Puzzle,
        title: name.title.to_owned(),
        note: match name.rule {
            "" => "With all rules".to_owned(),
            rule => format!("Missing rule: {rule}"),
        },
        link: format!("?puzzle={}", name.id),
        is_done: finished::has(&local::puzzle_best(name.id)),
    }
}

fn experiment(experiment: &Experiment) -> Lesson {
    Lesson {
        name: format!("experiment={}", experiment.id),
        kind: Kind::Experiment,
        title: experiment.title.clone(),
        note: String::new(),
        link: experiment.lesson.clone(),
        is_done: finished::has(&local::finished_experiment(&experiment.id)),
    }
}
