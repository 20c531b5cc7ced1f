//! Where the reader is in a story, and which frame is on the screen.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use leptos::prelude::*;

use crate::lessons::course::book;
use crate::state::live::Client;
use model::lessons::story::question::{Pick, Question};
use model::lessons::story::scene::{Frame, Scene};
use model::lessons::story::{Script, Step, Story};
use model::protocol::simulated::ToSimulation;
use tab::page::address;

/// What the reader has done about a question.
#[derive(Clone, Default)]
pub struct Response {
    pub picks: Vec<Pick>,
    /// `None` until it is handed in.
    pub is_right: Option<bool>,
}

#[derive(Clone, Copy)]
pub struct Reader {
    client: Client,
    pub story: StoredValue<Story>,
    /// Counted from 0.
    pub place: RwSignal<usize>,
    /// What the reader has done after taking over.
    pub tried: RwSignal<Option<Vec<String>>>,
    /// The next step's question, while it is asked.
    pub question: RwSignal<Option<Question>>,
    /// Whether the reader has a second try at that question.
    pub has_missed: RwSignal<bool>,
    /// By the place of the step that resolves the question.
    responses: RwSignal<BTreeMap<usize, Response>>,
    /// The node whose menu is open.
    pub menu: RwSignal<Option<u64>>,
    pub scene: RwSignal<Scene>,
    /// The place of the frame in the scene, and how many frames were shown before.
    pub shown: RwSignal<(usize, u32)>,
    /// Whether the scene that was asked for plays from its beginning.
    plays: StoredValue<bool>,
}

impl Reader {
    pub fn new(client: Client, story: Story, place: usize, tried: Option<Vec<String>>) -> Self {
        let reader = Self {
            client,
            story: StoredValue::new(story),
            place: RwSignal::new(place),
            tried: RwSignal::default(),
            question: RwSignal::default(),
            has_missed: RwSignal::default(),
            responses: RwSignal::default(),
            menu: RwSignal::default(),
            scene: RwSignal::default(),
            shown: RwSignal::default(),
            plays: StoredValue::new(true),
        };
        client
            .cluster()
            .page
            .updates
            .subscribe(Rc::new(move |update| {
                if matches!(update, model::Update::Moment) {
                    untrack(|| reader.receive());
                }
            }));
        Effect::new(move |timer: Option<Option<TimeoutHandle>>| {
            timer.flatten().inspect(|timer| timer.clear());
            let next = reader.is_playing().then(|| reader.shown.get().0 + 1)?;
            set_timeout_with_handle(
                move || reader.show(next),
                Duration::from_millis(reader.frame().ms.into()),
            )
            .ok()
        });
        untrack(|| reader.open(place, tried, true));
        reader
    }

    pub fn step(self) -> Step {
        self.story.read_value().steps[self.place.get()].clone()
    }

    /// To the open question, or else to the one that has led to this step.
    pub fn response(self) -> Response {
        let is_open = self.question.read().is_some();
        let response = self
            .responses
            .read()
            .get(&(self.place.get() + usize::from(is_open)))
            .cloned();
        response
            .filter(|response| is_open || response.is_right.is_some() && !self.is_trying())
            .unwrap_or_default()
    }

    pub fn count(self) -> usize {
        self.story.read_value().steps.len()
    }

    pub fn frame(self) -> Frame {
        self.scene
            .read()
            .frames
            .get(self.shown.get().0)
            .cloned()
            .unwrap_or_default()
    }

    pub fn is_playing(self) -> bool {
        self.shown.get().0 + 1 < self.scene.read().frames.len()
    }

    pub fn is_trying(self) -> bool {
        self.tried.read().is_some()
    }

    /// Whether the simulation has answered the last press.
    pub fn is_current(self) -> bool {
        self.scene.read().script == self.script()
    }

    fn script(self) -> Script {
        Script {
            tried: self.tried.get(),
            ..self.step().script
        }
    }

    pub fn show(self, frame: usize) {
        self.shown.update(|shown| *shown = (frame, shown.1 + 1));
    }

    fn begin(self) {
        let last = self.scene.read().frames.len().saturating_sub(1);
        self.show(if self.plays.get_value() { 0 } else { last });
    }

    /// Answers to earlier presses are skipped.
    fn receive(self) {
        let scene = self
            .client
            .cluster()
            .time
            .moment()
            .and_then(|moment| moment.scene);
        if let Some(scene) =
            scene.filter(|scene| !self.is_current() && scene.script == self.script())
        {
            self.scene.set(scene);
            self.begin();
        }
    }

    pub fn open(self, place: usize, tried: Option<Vec<String>>, plays: bool) {
        let id = self.story.read_value().id.clone();
        let own = tried.as_ref().map(|tried| {
            let names = tried
                .iter()
                .map(|name| String::from(js_sys::encode_uri_component(name)));
            format!("&try={}", Vec::from_iter(names).join(","))
        });
        address::replace(&format!(
            "?story={id}&step={}{}",
            place + 1,
            own.unwrap_or_default()
        ));
        self.place.set(place);
        self.tried.set(tried);
        self.menu.set(None);
        self.question.set(None);
        self.has_missed.set(false);
        self.plays.set_value(plays);
        self.client.direct(&ToSimulation::Scene(self.script()));
        if self.is_current() {
            self.begin();
        }
    }

    pub fn is_at_end(self) -> bool {
        !self.is_trying() && self.place.get() + 1 == self.count()
    }

    pub fn next_question(self) -> Option<Question> {
        self.story
            .read_value()
            .steps
            .get(self.place.get() + 1)?
            .question
            .clone()
    }

    /// Goes to the next question or step, or from the reader's own moves back to the story.
    pub fn forward(self) {
        let (place, picks) = (self.place.get(), self.response().picks);
        match (self.question.get(), self.next_question()) {
            _ if self.is_trying() => self.open(place, None, false),
            _ if self.is_at_end() => {}
            (Some(question), _) if !picks.is_empty() => {
                self.advance(Some(question.accepts(&picks)));
            }
            (None, Some(question)) => {
                self.open(place, None, false);
                self.question.set(Some(question));
            }
            _ => self.advance(None),
        }
    }

    /// Plays the next step, after an answer or without one. After the first wrong answer, an exercise asks again instead.
    pub fn advance(self, is_right: Option<bool>) {
        let story = self.story.read_value();
        if story.is_exercise && is_right == Some(false) && !self.has_missed.get() {
            return self.has_missed.set(true);
        }
        let (place, is_unsolved) = (
            self.place.get(),
            self.question.read().is_some() && is_right != Some(true),
        );
        self.open(place + 1, None, true);
        self.responses
            .write()
            .entry(place + 1)
            .or_default()
            .is_right = is_right;
        // An exercise only counts up to a question that has no right answer yet.
        if !story.is_exercise || !is_unsolved && book::steps_read(&story.id).max(1) > place {
            book::mark_read(&story.id, place + 2);
        }
    }

    pub fn toggle(self, pick: Pick) {
        let mut responses = self.responses.write();
        let Response { picks, is_right } = responses.entry(self.place.get() + 1).or_default();
        *is_right = None;
        match picks.iter().position(|other| *other == pick) {
            Some(place) => _ = picks.remove(place),
            None => picks.push(pick),
        }
    }

    /// Goes to the end of the step before, or undoes the reader's last move.
    pub fn back(self) {
        match (self.place.get(), self.tried.get()) {
            (place, _) if self.question.read().is_some() => self.open(place, None, false),
            (0, None) => {}
            (place, None) => self.open(place - 1, None, false),
            (place, Some(mut tried)) => {
                tried.pop();
                self.open(place, Some(tried), false);
            }
        }
    }

    pub fn choose(self, name: String) {
        let is_offered = self
            .scene
            .with(|scene| scene.error.is_empty() && scene.choices.iter().any(|it| it.name == name));
        if let Some(mut tried) = self.tried.get().filter(|_| is_offered && self.is_current()) {
            tried.push(name);
            self.open(self.place.get(), Some(tried), true);
        }
    }
}
