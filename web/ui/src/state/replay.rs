//! The views' handle for replays, which show the last election or write again in slow motion.
//! [`view_model::navigation::replays`] decides which one is offered, and when it ends.

use leptos::prelude::*;

use crate::state::navigation::Navigation;
use model::{ApiError, Code, Role};
use view_model::navigation::Input;
use view_model::navigation::replays::{ReplayInput, Topic};
use view_model::replay::{Scene, election};
use view_model::text::figures::duration;

/// Views get it with [`Replay::get`]. Cheap to copy.
#[derive(Clone, Copy)]
pub struct Replay(Navigation);

impl Replay {
    /// Call this while a component is being built. Event handlers have no context.
    pub fn get() -> Self {
        Self(Navigation::get())
    }

    pub fn send(self, input: ReplayInput) {
        self.0.send(Input::Replay(input));
    }

    /// How fast the scenes follow each other. 1 leaves time to read them.
    pub fn speed(self) -> RwSignal<f64> {
        self.0.replay_speed()
    }

    /// Whether the page shows a scene of a replay.
    pub fn is_on(self) -> bool {
        self.0.player().shown.scene().is_some()
    }

    /// Whether the next scene comes by itself.
    pub fn is_playing(self) -> bool {
        self.0.replay.read().is_playing
    }

    /// What the replay is about that the visitor can open.
    pub fn offered(self) -> Option<Topic> {
        self.0.replay.read().offered
    }

    /// The label of a button that starts the replay that is offered.
    pub fn verb(self) -> &'static str {
        self.offered()
            .map_or("There is no write or election to replay yet", Topic::verb)
    }

    /// The number of the scene that is shown, from 1, and how many there are.
    pub fn position(self) -> (usize, usize) {
        let replay = self.0.replay.read();
        match replay.scenes.len() {
            0 => (0, 0),
            count => (replay.index + 1, count),
        }
    }

    /// "Replay 2/5, after 3.1 ms". `None` if no scene is shown.
    pub fn place(self) -> Option<String> {
        let scene = self.0.player().shown.scene()?;
        let elapsed_ms = scene.at_ms - self.0.replay.read().scenes.first()?.at_ms;
        let after = (elapsed_ms >= 0.05).then(|| format!(", after {}", duration(elapsed_ms)));
        let (number, count) = self.position();
        Some(format!(
            "Replay {number}/{count}{}",
            after.unwrap_or_default()
        ))
    }

    /// When a term was won, if that is still recorded and came soon after `from_ms`. Another cluster has the same terms.
    pub fn victory_ms(self, term: u64, from_ms: f64, within_ms: f64) -> Option<f64> {
        self.0.player().live_history(|history| {
            let mut points = history
                .points
                .after(from_ms - 1.0)
                .take_while(|point| point.at_ms <= from_ms + within_ms);
            let victory = points.find(|point| {
                let state = point.became(Role::Leader);
                state.is_some_and(|state| state.term == term)
            })?;
            let scenes = election::scenes_until(history, victory.at_ms);
            (!scenes.is_empty()).then_some(victory.at_ms)
        })
    }

    /// Shows each scene until `visit` is done with it. Then returns to the one that was shown.
    ///
    /// # Errors
    /// That of `visit`, or that something else was shown in between.
    pub async fn visit_scenes(
        self,
        visit: impl AsyncFn(&Scene) -> Result<(), ApiError>,
    ) -> Result<(), ApiError> {
        let player = self.0.player();
        self.send(ReplayInput::Suspend);
        for scene in self.0.replay.get_untracked().scenes {
            player.show_scene(scene.clone());
            visit(&scene).await?;
            if untrack(|| player.shown.scene()) != Some(scene) {
                return Err(ApiError::new(
                    Code::Conflict,
                    "The replay was interrupted. Try again.",
                ));
            }
        }
        self.send(ReplayInput::Resume);
        Ok(())
    }
}
