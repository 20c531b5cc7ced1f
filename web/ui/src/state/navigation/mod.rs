//! The thin layer around [`view_model::navigation`]. It passes inputs in, keeps the machine's state in signals for the views,
//! and carries out the machine's commands. All decisions are made there.

mod facts;
mod origin;

use std::sync::Arc;
use std::time::Duration;

use leptos::ev;
use leptos::prelude::*;
use leptos::web_sys::Element;
use wasm_bindgen::JsCast;

use self::facts::Surroundings;
use self::origin::Origin;
use crate::state::live::{Client, Live};
use crate::state::shown::player::Player;
use crate::widgets::focus::{focus_control, focus_still, is_lost};
use crate::widgets::signal::set_if_changed;
use view_model::navigation::control::Control;
use view_model::navigation::open::{Layer, Menu};
use view_model::navigation::page::Lesson;
use view_model::navigation::panel::Panel;
use view_model::navigation::replays::Topic;
use view_model::navigation::{self, Command, Input};
use view_model::replay::Scene;
use view_model::replay::failover::Failover;

/// Says what is open, and opens and closes it. Views get it with [`Navigation::get`]. Cheap to copy.
#[derive(Clone, Copy)]
pub struct Navigation {
    machine: StoredValue<navigation::Navigation>,
    surroundings: StoredValue<Surroundings>,
    panel: RwSignal<Option<Panel>>,
    panel_behind_replay: RwSignal<Option<Panel>>,
    menu: RwSignal<Option<Menu>>,
    inspected_node: RwSignal<Option<u64>>,
    shows_timeline: RwSignal<bool>,
    highlighted: RwSignal<Vec<Control>>,
    failover: RwSignal<Option<Failover>>,
    pub(crate) replay: RwSignal<ReplayState>,
    origin: Origin,
}

/// What the views draw of the replays.
#[derive(Clone, Default, PartialEq)]
pub struct ReplayState {
    pub offered: Option<Topic>,
    /// The scenes of the replay that was opened last, and the index of the current one.
    pub scenes: Vec<Arc<Scene>>,
    pub index: usize,
    pub is_playing: bool,
}

impl Navigation {
    /// Starts the machine for the lifetime of the page, and provides it as a context.
    pub fn provide(client: Client, live: Live, player: Player, lesson: Signal<Lesson>) -> Self {
        let surroundings = Surroundings::new(client, live, player, lesson);
        let navigation = Self {
            machine: StoredValue::default(),
            surroundings: StoredValue::new(surroundings),
            panel: RwSignal::default(),
            panel_behind_replay: RwSignal::default(),
            menu: RwSignal::default(),
            inspected_node: RwSignal::default(),
            shows_timeline: RwSignal::default(),
            highlighted: RwSignal::default(),
            failover: RwSignal::default(),
            replay: RwSignal::default(),
            origin: Origin::new(player),
        };
        provide_context(navigation);
        Effect::new(move |_| {
            surroundings.facts.with(|_| ());
            navigation.send(Input::PageChanged);
        });
        Effect::new(move |_| {
            if let Some(is_failover) = live.elected.get() {
                navigation.send(Input::Elected { is_failover });
            }
        });
        Effect::new(move |_| {
            live.jumped.track();
            navigation.send(Input::Jumped);
        });
        navigation.listen_for_escape();
        navigation.listen_for_clicks_beside_menu();
        navigation
    }

    /// Call this while a component is being built. Event handlers have no context.
    pub fn get() -> Self {
        expect_context()
    }

    pub fn send(self, input: Input) {
        untrack(|| {
            let surroundings = self.surroundings.get_value();
            let commands = self.machine.write_value().handle(input, &surroundings);
            self.publish();
            for command in commands {
                self.carry_out(command, surroundings.player);
            }
        });
    }

    fn publish(self) {
        let machine = self.machine.read_value();
        set_if_changed(self.panel, machine.panel());
        set_if_changed(self.panel_behind_replay, machine.panel_behind_replay());
        set_if_changed(self.menu, machine.menu());
        set_if_changed(self.inspected_node, machine.inspected_node());
        set_if_changed(self.shows_timeline, machine.shows_timeline());
        set_if_changed(self.highlighted, machine.highlighted().to_vec());
        let replays = machine.replays();
        set_if_changed(self.failover, replays.failover().cloned());
        let (scenes, index) = replays
            .opened()
            .map(|(replay, index)| (replay.scenes.clone(), *index))
            .unwrap_or_default();
        let replay = ReplayState {
            offered: replays.offered(),
            scenes,
            index,
            is_playing: replays.is_playing(),
        };
        set_if_changed(self.replay, replay);
    }

    fn carry_out(self, command: Command, player: Player) {
        match command {
            Command::RememberOrigin => self.origin.remember(player),
            Command::ShowOrigin => self.origin.show_moment(player),
            Command::ShowScene(scene) => player.show_scene(scene),
            Command::ShowPresent => player.back_to_now(),
            Command::ReturnFocus(layer) => return_focus(layer),
            Command::StartTimer(timer, ms) => set_timeout(
                move || self.send(Input::TimerExpired(timer)),
                Duration::from_millis(ms),
            ),
        }
    }

    fn listen_for_escape(self) {
        window_event_listener(ev::keydown, move |event| {
            // Dialogs and dragged nodes handle it themselves.
            let is_taken = || {
                let taker = document().query_selector("dialog[open], .dragged");
                matches!(taker, Ok(Some(_)))
            };
            if event.key() == "Escape" && !event.default_prevented() && !is_taken() {
                self.send(Input::Escape);
            }
        });
    }

    fn listen_for_clicks_beside_menu(self) {
        window_event_listener(ev::click, move |event| {
            let Some(menu) = self.menu.get_untracked() else {
                return;
            };
            let target = event.target().and_then(|target| target.dyn_into().ok());
            let belongs_to_menu = |target: Element| {
                // What was clicked may have been replaced by now.
                matches!(target.closest(surroundings_of(menu)), Ok(Some(_)))
                    || !target.is_connected()
            };
            if !target.is_some_and(belongs_to_menu) {
                self.leave_menu();
            }
        });
    }

    pub fn panel(self) -> Option<Panel> {
        self.panel.get()
    }

    /// The panel that opens again after the replay. It must keep what the visitor has selected in it.
    pub fn panel_behind_replay(self) -> Option<Panel> {
        self.panel_behind_replay.get()
    }

    pub fn open_panel(self, panel: Panel) {
        self.send(Input::Open(Layer::Panel(panel)));
    }

    pub fn toggle_panel(self, panel: Panel) {
        self.send(Input::Toggle(Layer::Panel(panel)));
    }

    /// Closes this panel. The focus returns to its button, or to the menu that has the button.
    pub fn close_panel(self, panel: Panel) {
        self.send(Input::Close(Layer::Panel(panel)));
    }

    /// Closes any panel without moving the focus.
    pub fn leave_panel(self) {
        if let Some(panel) = self.panel.get_untracked() {
            self.send(Input::Leave(Layer::Panel(panel)));
        }
    }

    pub fn menu(self) -> Option<Menu> {
        self.menu.get()
    }

    pub fn is_open(self, menu: Menu) -> bool {
        self.menu() == Some(menu)
    }

    pub fn open_menu(self, menu: Menu) {
        self.send(Input::Open(Layer::Menu(menu)));
    }

    pub fn toggle_menu(self, menu: Menu) {
        self.send(Input::Toggle(Layer::Menu(menu)));
    }

    /// Closes any menu. If the focus was in it, it returns to the menu's button.
    pub fn close_menu(self) {
        if let Some(menu) = self.menu.get_untracked() {
            self.send(Input::Close(Layer::Menu(menu)));
        }
    }

    /// Closes any menu without moving the focus.
    pub fn leave_menu(self) {
        if let Some(menu) = self.menu.get_untracked() {
            self.send(Input::Leave(Layer::Menu(menu)));
        }
    }

    /// The node whose memory and disk are shown. It stays open while menus come and go.
    pub fn inspected_node(self) -> Option<u64> {
        self.inspected_node.get()
    }

    /// Shows the memory and the disk of a node, in place of a menu.
    pub fn look_inside(self, id: u64) {
        self.send(Input::Open(Layer::Inside(id)));
    }

    /// Closes the inside of any node. The focus returns to that node on the map.
    pub fn close_inside(self) {
        if let Some(id) = self.inspected_node.get_untracked() {
            self.send(Input::Close(Layer::Inside(id)));
        }
    }

    /// Closes the inside of any node without moving the focus.
    pub fn leave_inside(self) {
        if let Some(id) = self.inspected_node.get_untracked() {
            self.send(Input::Leave(Layer::Inside(id)));
        }
    }

    /// Whether the timeline is in the place of the logs.
    pub fn shows_timeline(self) -> bool {
        self.shows_timeline.get()
    }

    pub fn open_timeline(self) {
        self.send(Input::Open(Layer::Timeline));
    }

    /// Shows the logs again. The focus returns to the button that opens the timeline.
    pub fn close_timeline(self) {
        self.send(Input::Close(Layer::Timeline));
    }

    /// Shows the logs again without moving the focus.
    pub fn leave_timeline(self) {
        self.send(Input::Leave(Layer::Timeline));
    }

    /// The controls that the current step of a lesson refers to.
    pub fn highlighted(self) -> Vec<Control> {
        self.highlighted.get()
    }

    /// The last election, if it replaced a leader that this tab had seen.
    pub fn failover(self) -> Option<Failover> {
        self.failover.get()
    }

    pub(crate) fn player(self) -> Player {
        self.surroundings.read_value().player
    }

    pub(crate) fn replay_speed(self) -> RwSignal<f64> {
        self.surroundings.read_value().replay_speed
    }
}

fn return_focus(layer: Layer) {
    match layer {
        Layer::Panel(_) => _ = focus_control(layer.opener()),
        // The map is drawn anew, because it gets its room back.
        Layer::Inside(_) | Layer::Timeline => {
            request_animation_frame(move || _ = focus_control(layer.opener()))
        }
        Layer::Menu(menu) => {
            let focused = document().active_element();
            let around = focused.and_then(|element| element.closest(".menu, .over-map").ok()?);
            if around.is_none() && !is_lost() {
                return;
            }
            // A wipe takes the row of a removed node away.
            if !focus_control(layer.opener()) && matches!(menu, Menu::Row(_)) {
                focus_still(document().get_element_by_id("nodes-title"));
            }
        }
    }
}

/// The CSS selector of everything that belongs to a menu. Clicks there don't close it.
fn surroundings_of(menu: Menu) -> &'static str {
    match menu {
        Menu::Node(_) | Menu::Link(..) | Menu::Event(_) => {
            ".menu, .node-buttons, .link-buttons, .in-flight, .coming"
        }
        Menu::Message(_) => ".menu, .paper, .flights",
        Menu::Row(_)
        | Menu::NodeView(_)
        | Menu::Archive
        | Menu::Clusters
        | Menu::Help
        | Menu::Share => ".menu, .opens-form",
        // People look at the cluster while they type.
        Menu::Logs | Menu::Question => "body",
    }
}
