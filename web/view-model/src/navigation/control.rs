//! Names the controls that the page focuses, presses or highlights.
//!
//! A view gives such a control the test id of its [`Control`], and other views find it by the same value. Experiments name
//! controls by these ids in their `at`, so the ids are released and must not change.

use super::panel::Panel;
use crate::nodes::menu::submenu::Submenu;
use crate::nodes::verb::Verb;

#[derive(Clone, Debug, PartialEq)]
pub enum Control {
    /// The button that covers a node on the map, and opens its menu.
    NodeCard(u64),
    /// The drawing of a node on the map.
    NodeShape(u64),
    LookInside(u64),
    /// The button that opens a node's menu from its row in the table, or in its own view.
    MoreActions(u64),
    /// The button that closes the tab of this node.
    CloseTab(u64),
    /// Any other control that belongs to a node, such as `crash-2` in its menu or `log-2` in the logs.
    OfNode {
        name: String,
        node: u64,
    },
    /// The quick button on a node's card that does the same as this control of its menu.
    OnCard(Box<Control>),
    /// The column of this index in the logs.
    LogEntry(u64),
    Link(u64, u64),
    ComingEvent(u64),
    PanelButton(Panel),
    ClusterMenu,
    HelpMenu,
    /// On narrow screens, it opens the entries of the bar.
    BarMenu,
    CloseMenu,
    ArchiveButton,
    DiagramCursor,
    EditLogs,
    SetQuestion,
    Share,
    KeyField,
    WriteButton,
    PrefixField,
    OpenRun,
    ShowNode,
    ShowTimeline,
    StoryNode(u64),
    /// A test id that an experiment names, and that no view needs to know.
    Other(String),
}

/// The controls whose test ids have no number, except for the buttons of panels.
const PLAIN: [Control; 15] = [
    Control::ClusterMenu,
    Control::HelpMenu,
    Control::BarMenu,
    Control::CloseMenu,
    Control::ArchiveButton,
    Control::DiagramCursor,
    Control::EditLogs,
    Control::SetQuestion,
    Control::Share,
    Control::KeyField,
    Control::WriteButton,
    Control::PrefixField,
    Control::OpenRun,
    Control::ShowNode,
    Control::ShowTimeline,
];

/// The controls whose test ids end in their only number.
const NUMBERED: [fn(u64) -> Control; 8] = [
    Control::NodeCard,
    Control::NodeShape,
    Control::LookInside,
    Control::MoreActions,
    Control::CloseTab,
    Control::LogEntry,
    Control::ComingEvent,
    Control::StoryNode,
];

impl Control {
    /// The button in a node's menu for this verb.
    pub fn of_verb(verb: Verb, node: u64) -> Self {
        Self::of_node(verb.hook(), node)
    }

    pub fn of_node(name: &str, node: u64) -> Self {
        let name = name.to_owned();
        Self::OfNode { name, node }
    }

    pub fn on_card(self) -> Self {
        Self::OnCard(Box::new(self))
    }

    /// The value of the control's `data-testid`.
    pub fn test_id(&self) -> String {
        let (name, number) = match self {
            Self::NodeCard(node) => ("map-open", Some(node)),
            Self::NodeShape(node) => ("map-node", Some(node)),
            Self::LookInside(node) => ("inside", Some(node)),
            Self::MoreActions(node) => ("more", Some(node)),
            Self::CloseTab(node) => ("close-tab", Some(node)),
            Self::OfNode { name, node } => (name.as_str(), Some(node)),
            Self::OnCard(control) => return format!("card-{}", control.test_id()),
            Self::LogEntry(index) => ("entry", Some(index)),
            Self::Link(one, other) => return format!("link-{one}-{other}"),
            Self::ComingEvent(number) => ("coming", Some(number)),
            Self::PanelButton(panel) => return format!("open-{}", panel.id()),
            Self::ClusterMenu => ("clusters", None),
            Self::HelpMenu => ("help-open", None),
            Self::BarMenu => ("menu-open", None),
            Self::CloseMenu => ("map-menu-close", None),
            Self::ArchiveButton => ("archive-inside", None),
            Self::DiagramCursor => ("diagram-cursor", None),
            Self::EditLogs => ("edit-logs", None),
            Self::SetQuestion => ("set-question", None),
            Self::Share => ("results-share", None),
            Self::KeyField => ("key", None),
            Self::WriteButton => ("put", None),
            Self::PrefixField => ("prefix", None),
            Self::OpenRun => ("open-run", None),
            Self::ShowNode => ("show-node", None),
            Self::ShowTimeline => ("show-timeline", None),
            Self::StoryNode(node) => ("story-node", Some(node)),
            Self::Other(test_id) => (test_id.as_str(), None),
        };
        match number {
            Some(number) => format!("{name}-{number}"),
            None => name.to_owned(),
        }
    }

    /// Reads the `at` of an experiment's step: test ids with spaces between them.
    pub fn parse_all(at: &str) -> Vec<Self> {
        at.split_whitespace().map(Self::parse).collect()
    }

    /// An unknown id that ends in a number belongs to the node with that number.
    fn parse(test_id: &str) -> Self {
        let mut candidates = Vec::from(PLAIN);
        candidates.extend(Panel::ALL.map(Self::PanelButton));
        if let Some((name, number)) = test_id.rsplit_once('-')
            && let Ok(number) = number.parse()
        {
            candidates.extend(NUMBERED.map(|control| control(number)));
            candidates.push(Self::of_node(name, number));
        }
        let found = candidates
            .into_iter()
            .find(|control| control.test_id() == test_id);
        found.unwrap_or_else(|| Self::Other(test_id.to_owned()))
    }

    /// The control that leads to this one while this one isn't visible. For the controls of a node, that is the item that opens
    /// their submenu, or else the node's card.
    pub fn opener(&self) -> Option<Self> {
        match self {
            Self::NodeShape(node) | Self::LookInside(node) | Self::MoreActions(node) => {
                Some(Self::NodeCard(*node))
            }
            Self::OfNode { name, node } => {
                let asking_verb = name.strip_prefix("confirm-");
                let opener = asking_verb.or(Submenu::with_verb(name).map(Submenu::hook));
                Some(opener.map_or(Self::NodeCard(*node), |name| Self::of_node(name, *node)))
            }
            Self::OnCard(control) => control.opener(),
            Self::PanelButton(Panel::Files | Panel::Etcd | Panel::Reset) => Some(Self::ClusterMenu),
            Self::PanelButton(_) => Some(Self::HelpMenu),
            Self::HelpMenu => Some(Self::BarMenu),
            Self::PrefixField => Some(Self::PanelButton(Panel::Inspect)),
            Self::OpenRun => Some(Self::PanelButton(Panel::Files)),
            _ => None,
        }
    }

    /// This control, then the one that opens it, and so on. The page uses the first of them that is visible.
    pub fn path(self) -> impl Iterator<Item = Self> {
        std::iter::successors(Some(self), Self::opener)
    }

    /// The card of the node that this control belongs to.
    pub fn node_card(&self) -> Option<Self> {
        let last = self.clone().path().last()?;
        matches!(last, Self::NodeCard(_)).then_some(last)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Scripts that were written for released builds name these ids.
    #[test]
    fn released_ids_are_read_as_their_controls() {
        let at = "key put open-settings map-node-2 map-open-3 crash-1 close-tab-2 entry-17 log-3 confirm-remove-4 heal";
        let expected = [
            Control::KeyField,
            Control::WriteButton,
            Control::PanelButton(Panel::Settings),
            Control::NodeShape(2),
            Control::NodeCard(3),
            Control::of_verb(Verb::Crash, 1),
            Control::CloseTab(2),
            Control::LogEntry(17),
            Control::of_node("log", 3),
            Control::of_node("confirm-remove", 4),
            Control::Other("heal".to_owned()),
        ];
        assert_eq!(Control::parse_all(at), expected);
    }

    #[test]
    fn any_id_is_printed_as_it_was_given() {
        let ids = [
            "link-1-2",
            "card-crash-2",
            "x-007",
            "-1",
            "7",
            "ä-",
            "a-+1",
            "\"]",
        ];
        for id in ids {
            assert_eq!(Control::parse(id).test_id(), id);
        }
    }

    #[test]
    fn only_the_controls_of_a_node_lead_to_its_card() {
        let card = |id: &str| Control::parse(id).node_card();
        for id in ["crash-2", "my-own-button-2", "map-node-2", "map-open-2"] {
            assert_eq!(card(id), Some(Control::NodeCard(2)), "{id}");
        }
        for id in ["entry-2", "close-tab-2", "put", "open-files"] {
            assert_eq!(card(id), None, "{id}");
        }
    }

    #[test]
    fn a_path_leads_out_of_all_menus() {
        let path: Vec<_> = Control::OpenRun.path().map(|step| step.test_id()).collect();
        assert_eq!(path, ["open-run", "open-files", "clusters"]);
    }
}
