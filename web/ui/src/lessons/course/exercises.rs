//! The exercises of `www/exercises.json`. Each is a link with a question and the logs to begin from.

use serde::Deserialize;

use super::{finished, load_json};
use model::protocol::storage_keys::local;
use tab::page::address;

/// All fields but id, title, topic and story are parameters of the page.
#[derive(Clone, Deserialize)]
pub struct Exercise {
    /// Names it in the stored progress, so that its title can change.
    id: Option<String>,
    pub title: String,
    pub topic: String,
    /// The scene that takes an answer to it. Without one, *Learn* opens the link.
    #[serde(default)]
    pub story: String,
    question: String,
    answer: String,
    down: Option<String>,
    logs: String,
}

impl Exercise {
    fn key(&self) -> String {
        local::finished_exercise(self.id.as_ref().unwrap_or(&self.title))
    }

    pub fn is_finished(&self) -> bool {
        finished::has(&self.key()) || finished::has(&local::finished_exercise(&self.title))
    }

    pub fn link(&self) -> String {
        let down = self.down.as_ref().map(|ids| format!("down={ids}&"));
        let cluster = format!("?{}logs={}", down.unwrap_or_default(), self.logs);
        address::with_question(&cluster, &self.question, &self.answer)
    }
}

/// # Errors
/// A sentence that says why the file couldn't be read.
pub async fn load() -> Result<Vec<Exercise>, String> {
    let all: Vec<Exercise> = load_json("exercises.json").await?;
    // An exercise can have been finished before it had an id.
    for exercise in &all {
        if finished::has(&local::finished_exercise(&exercise.title)) {
            finished::mark(&exercise.key());
        }
    }
    Ok(all)
}

/// Marks the exercise with this question as finished, unless a scene takes its answer.
pub async fn finish(question: String) {
    let all = load().await.unwrap_or_default();
    if let Some(exercise) = all
        .iter()
        .find(|exercise| exercise.question == question && exercise.story.is_empty())
    {
        finished::mark(&exercise.key());
    }
}
