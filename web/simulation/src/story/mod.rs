//! Plays a step of a story on real nodes, from the beginning of its cluster.
//!
//! [`moves`] reads the moves of `www/story.txt`, and [`apply`] makes them with the [`player`]. [`picture`] and [`labels`] turn nodes and
//! messages into frames, as far as their [`parts`] are visible. [`choices`] lets the reader take over.

mod apply;
mod choices;
mod labels;
mod moves;
mod parts;
mod picture;
mod player;
#[cfg(test)]
mod tests;

use tabraft::planted;

use self::parts::Parts;
use self::player::Player;
use crate::points::Points;
use crate::stage::Stage;
use crate::travel::Repetition;
use model::lessons::story::scene::Scene;
use model::lessons::story::{Script, words};

impl Stage {
    /// The step's cluster replaces the stage's, so that `tabraft.status()` describes it.
    pub(super) fn open_scene(&mut self, script: Script) {
        let (scene, player) = play(script);
        self.moment.scene = Some(scene);
        self.stop();
        if player.world.hosts.is_empty() {
            return;
        }
        (self.world, self.points) = (player.world, Points::off());
        self.world.events.clear();

        for (from, to) in player.cuts {
            self.world.network.cut(from, to);
        }
        self.changes += 1;
        self.land(0, Repetition::default());
    }
}

fn play(script: Script) -> (Scene, Player) {
    words::set(&script.words);
    let mut player = Player::new();
    let played = play_moves(&mut player, &script);
    planted::omit(None);
    let mut frames = player
        .frames
        .take()
        .filter(|_| played.is_ok())
        .unwrap_or_default();
    let last = player.picture();
    let description = picture::describe(&last);
    frames.push(last);
    let tried = script.tried.as_deref();
    let (remark, result) = tried.map(|tried| player.remark(tried)).unwrap_or_default();
    let scene = Scene {
        frames,
        description,
        remark,
        result,
        choices: tried
            .map(|tried| player.choices(tried.len()))
            .unwrap_or_default(),
        error: played.err().unwrap_or_default(),
        script,
    };
    (scene, player)
}

/// Records the step's own moves, or the reader's last choice.
fn play_moves(player: &mut Player, script: &Script) -> Result<(), String> {
    player.parts = Parts::parse(&script.parts)?;
    script
        .before
        .iter()
        .try_for_each(|next| player.play(next))?;
    if script.tried.is_none() && !script.moves.is_empty() {
        player.frames = Some(Vec::new());
        player.pause();
    }
    script.moves.iter().try_for_each(|next| player.play(next))?;
    let tried = script.tried.as_deref().unwrap_or_default();
    for (count, name) in tried.iter().enumerate() {
        player.frames = (count + 1 == tried.len()).then(Vec::new);
        player.choose(name, count)?;
    }
    Ok(())
}
