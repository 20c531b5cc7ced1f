//! The nodes' windows. A page is one if it was opened as such, or while it shows a node's view. It tells the other tabs.
//!
//! `moves.rs` takes nodes into windows and back.

mod moves;

use std::cell::{Cell, OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use super::Control;
use super::nodes::Nodes;
use super::peers::Peers;
use crate::page::{address, popup, reload};
use browser::clock::wall_ms;
use model::Update;
use model::cluster::windows::WindowStatus;
use model::protocol::messages::TabMessage;
use model::protocol::names::{self, TabId};
use model::settings::{Hosting, View};
use model::tab::Finding;

pub struct Windows {
    peers: &'static Peers,
    nodes: &'static Nodes,
    /// It is set as soon as it exists.
    pub(super) control: OnceCell<&'static Control>,
    /// The open windows, each with its node.
    open: RefCell<BTreeMap<TabId, u64>>,
    /// The last window of each node that was closed.
    closed: RefCell<BTreeMap<u64, TabId>>,
    /// The ordinary pages that can take the nodes back, each with its `departure_ms`. Only small windows keep this list.
    pages: RefCell<BTreeMap<TabId, u64>>,
    /// When a node last left this page for a window, in Unix milliseconds; 0 if none has.
    departure_ms: Cell<u64>,
    /// The windows that this page has opened, and that don't have their node yet.
    loading: RefCell<BTreeMap<u64, web_sys::Window>>,
    has_announced: Cell<bool>,
    /// The nodes in this tab's address before it switched to a node's view.
    pinned_before: Cell<Option<Vec<u64>>>,
}

impl Windows {
    pub(super) fn new(peers: &'static Peers, nodes: &'static Nodes) -> Self {
        Self {
            peers,
            nodes,
            control: OnceCell::new(),
            open: RefCell::default(),
            closed: RefCell::default(),
            pages: RefCell::default(),
            departure_ms: Cell::default(),
            loading: RefCell::default(),
            has_announced: Cell::default(),
            pinned_before: Cell::default(),
        }
    }

    /// Call this once the tab holds its lock.
    pub(crate) fn join(&'static self) {
        self.peers.page.updates.subscribe(Rc::new(|update| {
            let Update::TabEnded(tab) = update else {
                return;
            };
            self.pages.borrow_mut().remove(tab);
            let node = self.open.borrow_mut().remove(tab);
            if let Some(id) = node {
                self.closed.borrow_mut().insert(id, tab.clone());
                self.peers.page.updates.publish(Update::Windows);
            }
        }));
        self.departure_ms
            .set(reload::departure_ms(&self.peers.page.name));
        let settings = self.peers.page.settings();
        if self.peers.page.capabilities.disks
            && settings.view != View::None
            && settings.host != Hosting::None
        {
            self.announce();
        }
        if reload::is_new_visit() {
            self.move_to_place();
        }
        popup::on_zoom(|| self.move_to_place());
    }

    pub fn status(&self) -> WindowStatus {
        let (state, closed) = (self.peers.state(), self.closed.borrow());
        let open: BTreeSet<u64> = self
            .open
            .borrow()
            .values()
            .copied()
            .chain(self.own())
            .collect();
        let closed = closed
            .iter()
            .filter(|(id, tab)| state.tab_of(**id) == Some(tab));
        let mut here = state.members();
        here.retain(|id| state.tab_of(*id).is_some_and(|tab| self.is_this_tab(tab)));
        WindowStatus {
            open: Vec::from_iter(open),
            closed: closed.map(|(id, _)| *id).collect(),
            here,
            viewed: self.viewed(),
            own: self.own(),
        }
    }

    fn viewed(&self) -> Option<u64> {
        let layers = self.peers.page.layers();
        layers
            .get()
            .own_node()
            .filter(|_| layers.get().view == View::Node)
    }

    fn own(&self) -> Option<u64> {
        self.viewed().or_else(|| {
            self.peers
                .page
                .layers()
                .get()
                .own_node()
                .filter(|_| popup::is_ours())
        })
    }

    fn is_this_tab(&self, tab: &TabId) -> bool {
        self.peers
            .connection()
            .is_some_and(|own| own.tabs.tab == *tab)
    }

    /// Switches this page to a node's view.
    pub fn show_node(&'static self, id: u64) {
        if self.own().is_none() {
            self.pinned_before.set(Some(self.nodes.pinned()));
            self.nodes.set_pinned(&[id]);
        }
        self.set_view(View::Node);
        self.move_to_place();
    }

    /// Switches to the whole page. A small window grows for that.
    pub fn show_cluster(&'static self) {
        if let Some(ids) = self.pinned_before.take() {
            self.nodes.set_pinned(&ids);
        }
        self.set_view(View::All);
        if let Some(place) = popup::screen().place_of_page() {
            popup::move_to(place);
        }
    }

    /// Removes `host` from this tab's URL, or in a node's view as soon as that view is left. Its nodes keep running here.
    pub(crate) fn unpin(&self) {
        match self.own() {
            Some(_) => self.pinned_before.set(Some(Vec::new())),
            None => self.nodes.set_pinned(&[]),
        }
    }

    fn set_view(&'static self, view: View) {
        self.peers
            .page
            .settings
            .borrow_mut()
            .overrule(|settings| settings.view = view);
        address::set_node_view(view == View::Node);
        self.announce();
    }

    /// Moves this window to its node's place among the members.
    pub fn move_to_place(&self) {
        let members = self.peers.state().members();
        if let Some(id) = self.viewed()
            && let Some(place) = popup::screen().place_of_node(id, &members)
        {
            popup::move_to(place);
        }
    }

    /// Names this window, and tells all tabs whose it is now.
    pub(super) fn announce(&'static self) {
        let node = self.own();
        popup::rename(
            &node
                .map(|id| names::window(&self.peers.page.name, id))
                .unwrap_or_default(),
        );
        self.has_announced.set(true);
        self.greet();
        if let Some(own) = self.peers.connection() {
            self.on_window(own.tabs.tab.clone(), node, self.departure_ms.get());
        }
    }

    /// Tells a new tab what this one has announced.
    pub(super) fn greet(&self) {
        if self.has_announced.get() {
            self.peers.send(TabMessage::Window {
                node: self.own(),
                departure_ms: self.departure_ms.get(),
            });
        }
    }

    /// Tells the windows that a node is leaving this page, so that they bring the nodes back here.
    fn note_departure(&self) {
        if self.own().is_none() {
            self.departure_ms.set(wall_ms() as u64);
            reload::remember_departure(&self.peers.page.name, self.departure_ms.get());
            self.greet();
        }
    }

    /// The open page that a node has left last, or else any ordinary page.
    fn page_to_return_to(&self) -> Option<TabId> {
        let pages = self.pages.borrow();
        let newest = pages.iter().max_by_key(|(_, departure_ms)| **departure_ms);
        newest.map(|(tab, _)| tab.clone())
    }

    pub(super) fn on_window(&'static self, tab: TabId, node: Option<u64>, departure_ms: u64) {
        self.pages.borrow_mut().remove(&tab);
        if node.is_some() {
            self.peers.learn(Finding::Tab(tab.clone()));
        } else if popup::is_ours() {
            self.peers.learn(Finding::Tab(tab.clone()));
            self.pages.borrow_mut().insert(tab.clone(), departure_ms);
        }
        match node {
            Some(id) => self.open.borrow_mut().insert(tab, id),
            None => self.open.borrow_mut().remove(&tab),
        };
        self.peers.page.updates.publish(Update::Windows);
    }

    /// From now on, this page shows the cluster, and hands any node over.
    fn become_ordinary(&'static self) {
        if self.viewed().is_some() {
            self.show_cluster();
        }
        self.nodes.set_pinned(&[]);
        self.announce();
        self.pages.borrow_mut().clear();
    }
}
