//! The state machine that decides what the page shows besides the cluster: which panel, menu and node are open, what a
//! lesson highlights, and when a replay starts and ends.
//!
//! It works like the core's node. The UI passes an [`Input`] to [`Navigation::handle`], draws the new state, and carries out
//! the returned [`Command`]s. The machine reads everything else through the trait [`Page`], so tests need no browser.
//!
//! - [`open`]: the panel, the menu and the inspected node
//! - [`control`]: the names of the controls that get the focus or a highlight
//! - [`replays`]: the replay that is offered or shown; [`pending`]: what a new replay still waits for

pub mod control;
pub mod open;
pub mod page;
pub mod panel;
pub mod pending;
pub mod replays;

use self::control::Control;
use self::open::{Layer, Menu, Open};
use self::page::{Facts, Page};
use self::panel::Panel;
use self::replays::{ReplayInput, Replays};
use crate::replay::Scene;
use std::sync::Arc;

/// Something that the visitor has done, or that has happened in the page.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Input {
    /// An answer of [`Page`] may have changed.
    PageChanged,
    Open(Layer),
    /// Closes a panel or a menu if it is open, and opens it otherwise.
    Toggle(Layer),
    /// Closes a layer, and returns the focus to the control that opened it.
    Close(Layer),
    /// Closes a layer without moving the focus, for example after a click beside it.
    Leave(Layer),
    /// Escape was pressed, and no control has handled it.
    Escape,
    /// A node has won an election. It is a failover if this page had seen another leader before.
    Elected {
        is_failover: bool,
    },
    /// A simulation has gone to another moment. What was recorded may no longer have happened.
    Jumped,
    TimerExpired(Timer),
    Replay(ReplayInput),
}

/// What the UI must do after an input, in this order.
#[derive(Clone, Debug, PartialEq)]
pub enum Command {
    /// Notes the focused control and the moment that is shown, because a replay is about to open.
    RememberOrigin,
    /// Shows the moment that was noted again.
    ShowOrigin,
    ShowScene(Arc<Scene>),
    /// Shows the present, or the end of a saved run.
    ShowPresent,
    /// Gives the focus to the control that opened this layer, which has just closed.
    ReturnFocus(Layer),
    /// Sends [`Input::TimerExpired`] after this many milliseconds. The machine ignores timers that it no longer needs.
    StartTimer(Timer, u64),
}

/// Identifies one timer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Timer(u64);

#[derive(Default)]
pub struct Navigation {
    open: Open,
    replays: Replays,
    /// The facts at the last input. Comparing them with the new ones tells what has happened.
    facts: Facts,
    last_timer: Timer,
    commands: Vec<Command>,
}

impl Navigation {
    pub fn handle(&mut self, input: Input, page: &dyn Page) -> Vec<Command> {
        // What has happened in the page came first. Otherwise it could end what this input begins.
        let before = std::mem::replace(&mut self.facts, page.facts());
        self.open.follow(&before, &self.facts);
        self.follow_with_replay(&before, page);
        match input {
            Input::PageChanged => {}
            Input::Toggle(layer) if self.open.has(layer) => self.open.close(layer),
            Input::Open(layer) | Input::Toggle(layer) => self.open_layer(layer),
            Input::Close(layer) => self.close_layer(layer),
            Input::Leave(layer) => self.open.close(layer),
            Input::Escape => self.escape(),
            Input::Elected { is_failover } => self.on_election(is_failover),
            Input::Jumped => {
                self.replays.withdraw_offer();
                self.replays.failover = None;
            }
            Input::TimerExpired(timer) => self.on_timer(timer, page),
            Input::Replay(input) => self.on_replay_input(input, page),
        }
        self.advance_pending(page);
        std::mem::take(&mut self.commands)
    }

    pub fn panel(&self) -> Option<Panel> {
        self.open.panel
    }

    /// The panel that has made way for the replay that is shown, and opens again when the visitor leaves that.
    pub fn panel_behind_replay(&self) -> Option<Panel> {
        let is_replay = self.facts.moment.is_scene;
        self.replays.closed_panel.filter(|_| is_replay)
    }

    pub fn menu(&self) -> Option<Menu> {
        self.open.menu
    }

    /// The node whose memory and disk are shown.
    pub fn inspected_node(&self) -> Option<u64> {
        self.open.inspected_node
    }

    /// Whether the timeline is in the place of the logs. It makes way for whatever else needs that room, and then returns.
    pub fn shows_timeline(&self) -> bool {
        self.open.has_timeline
            && self.open.inspected_node.is_none()
            && !self.open.panel.is_some_and(Panel::is_below_map)
            && !self.facts.moment.is_scene
    }

    /// The controls that the current step of a lesson refers to.
    pub fn highlighted(&self) -> &[Control] {
        &self.facts.lesson.highlighted
    }

    pub fn replays(&self) -> &Replays {
        &self.replays
    }

    fn open_layer(&mut self, layer: Layer) {
        if let (Layer::Inside(_), Some(menu)) = (layer, self.open.menu) {
            self.close_layer(Layer::Menu(menu));
        }
        self.open.open(layer);
        if layer.needs_present() {
            self.show_present();
        }
    }

    fn close_layer(&mut self, layer: Layer) {
        if self.open.has(layer) {
            self.open.close(layer);
            self.commands.push(Command::ReturnFocus(layer));
        }
    }

    /// Closes the topmost layer. If none is open, it leaves the replay.
    fn escape(&mut self) {
        match self.open.topmost(self.facts.is_node_view) {
            Some(menu @ Layer::Menu(_)) => self.close_layer(menu),
            // These handle Escape themselves while they have the focus. So the focus is elsewhere, and stays there.
            Some(layer) => self.open.close(layer),
            None => self.leave_replay(),
        }
    }

    /// Leaves a replay or any other moment of the past. A saved run has no present, and stays where it is.
    fn show_present(&mut self) {
        self.end_replay();
        if self.facts.moment.is_past && !self.facts.moment.is_saved_run {
            self.facts.moment.is_past = false;
            self.commands.push(Command::ShowPresent);
        }
    }

    fn start_timer(&mut self, ms: u64) -> Timer {
        self.last_timer.0 += 1;
        self.commands.push(Command::StartTimer(self.last_timer, ms));
        self.last_timer
    }

    fn on_timer(&mut self, timer: Timer, page: &dyn Page) {
        self.replays.pending.on_timer(timer);
        self.on_scene_timer(timer, page);
    }
}

#[cfg(test)]
mod tests;
