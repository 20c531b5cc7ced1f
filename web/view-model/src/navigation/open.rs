//! What lies over the page: at most one menu, one panel, the inside of one node, and the timeline.

use super::control::Control;
use super::page::Facts;
use super::panel::Panel;

/// Something that opens over the page.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Layer {
    Menu(Menu),
    Panel(Panel),
    /// The memory and the disk of this node.
    Inside(u64),
    /// It takes the place of the logs. Escape leaves it open.
    Timeline,
}

/// A menu or a small form that opens beside its button.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Menu {
    Node(u64),
    /// The same menu, opened from the node's row in the table.
    Row(u64),
    /// The same menu, opened in the node's own view.
    NodeView(u64),
    Link(u64, u64),
    /// A coming event of a simulated cluster, by its number.
    Event(u64),
    /// A recorded message, by the time of one of its recorded events.
    Message(f64),
    Archive,
    Clusters,
    /// On narrow screens, it also has the other entries of the bar.
    Help,
    Logs,
    Question,
    /// The menu of the list *What happened*.
    Share,
}

impl Menu {
    /// Whether its buttons act on a node, a link or an event that the map draws.
    pub fn acts_on_map(self) -> bool {
        matches!(
            self,
            Self::Node(_) | Self::Row(_) | Self::NodeView(_) | Self::Link(..) | Self::Event(_)
        )
    }
}

impl Layer {
    /// The control that opens this layer.
    pub fn opener(self) -> Control {
        match self {
            Self::Panel(panel) => Control::PanelButton(panel),
            Self::Inside(id) => Control::LookInside(id),
            Self::Timeline => Control::ShowTimeline,
            Self::Menu(Menu::Node(id)) => Control::NodeCard(id),
            Self::Menu(Menu::Row(id) | Menu::NodeView(id)) => Control::MoreActions(id),
            Self::Menu(Menu::Link(one, other)) => Control::Link(one, other),
            Self::Menu(Menu::Event(number)) => Control::ComingEvent(number),
            Self::Menu(Menu::Message(_)) => Control::DiagramCursor,
            Self::Menu(Menu::Archive) => Control::ArchiveButton,
            Self::Menu(Menu::Clusters) => Control::ClusterMenu,
            Self::Menu(Menu::Help) => Control::HelpMenu,
            Self::Menu(Menu::Logs) => Control::EditLogs,
            Self::Menu(Menu::Question) => Control::SetQuestion,
            Self::Menu(Menu::Share) => Control::Share,
        }
    }

    /// Whether the page returns to the present when this opens. Menus act on the present, so the visitor must see it before
    /// choosing. And only the present has a disk to look into.
    pub(super) fn needs_present(self) -> bool {
        !matches!(
            self,
            Self::Panel(_)
                | Self::Timeline
                | Self::Menu(Menu::Message(_) | Menu::Help | Menu::Share)
        )
    }
}

#[derive(Default)]
pub(super) struct Open {
    pub menu: Option<Menu>,
    pub panel: Option<Panel>,
    pub inspected_node: Option<u64>,
    pub has_timeline: bool,
}

impl Open {
    pub fn has(&self, layer: Layer) -> bool {
        match layer {
            Layer::Menu(menu) => self.menu == Some(menu),
            Layer::Panel(panel) => self.panel == Some(panel),
            Layer::Inside(id) => self.inspected_node == Some(id),
            Layer::Timeline => self.has_timeline,
        }
    }

    /// Opens a layer in place of another one of its kind.
    pub fn open(&mut self, layer: Layer) {
        match layer {
            Layer::Menu(menu) => self.menu = Some(menu),
            Layer::Panel(panel) => self.panel = Some(panel),
            Layer::Inside(id) => {
                self.inspected_node = Some(id);
                // Both need the room below the map.
                self.panel.take_if(|panel| panel.is_below_map());
            }
            Layer::Timeline => {
                (self.has_timeline, self.inspected_node) = (true, None);
                self.panel.take_if(|panel| panel.is_below_map());
            }
        }
    }

    /// Closes a layer, unless another one has taken its place.
    pub fn close(&mut self, layer: Layer) {
        match layer {
            _ if !self.has(layer) => {}
            Layer::Menu(_) => self.menu = None,
            Layer::Panel(_) => self.panel = None,
            Layer::Inside(_) => self.inspected_node = None,
            Layer::Timeline => self.has_timeline = false,
        }
    }

    /// The layer in front. A node's view has only a menu, and hides the other layers with the rest of the page.
    pub fn topmost(&self, is_node_view: bool) -> Option<Layer> {
        let panel = self.panel.map(Layer::Panel);
        let below_menu = panel.or(self.inspected_node.map(Layer::Inside));
        self.menu
            .map(Layer::Menu)
            .or(below_menu.filter(|_| !is_node_view))
    }

    /// Closes what no longer fits the page.
    pub fn follow(&mut self, before: &Facts, now: &Facts) {
        if now.is_node_view != before.is_node_view {
            self.menu = None;
        }
        if now.moment.is_past && !now.moment.is_saved_run {
            self.menu.take_if(|menu| menu.acts_on_map());
        }
        // A panel would cover the saved run.
        if now.runs_opened != before.runs_opened {
            self.panel = None;
        }
        // A lesson's steps refer to the logs and the links.
        if now.lesson.highlighted != before.lesson.highlighted && !now.lesson.highlighted.is_empty()
        {
            self.has_timeline = false;
        }
        // The step that asked for a setting is done, and the panel would cover the next step.
        let asks_for_setting = |facts: &Facts| {
            let settings = Control::PanelButton(Panel::Settings);
            facts.lesson.highlighted.contains(&settings)
        };
        if asks_for_setting(before) && !asks_for_setting(now) {
            self.close(Layer::Panel(Panel::Settings));
        }
    }
}
