//! A node's menu: a header, and below it the main list, a submenu, or the question before a permanent action.
//!
//! [`view_model::nodes::menu`] decides which items it has, and [`list`] draws them. [`partition`] and [`state`] are the two
//! submenus that aren't lists of items. [`input`] handles the arrow keys.
//!
//! Lists that aren't shown stay in the document, and the buttons that lead to them name them in `aria-controls`. That is how a
//! lesson finds the button to highlight.

mod input;
mod list;
mod partition;
mod state;

use leptos::html;
use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::web_sys::KeyboardEvent;

use self::input::on_arrow_key;
use self::list::ItemGroup;
use self::partition::PartitionForm;
use self::state::NodeFields;
use super::NodeControls;
use super::actions::Actions;
use super::backups::Backups;
use super::question::Question;
use super::sides::SideChange;
use crate::widgets::action::ActionMessage;
use crate::widgets::control::selector;
use crate::widgets::focus::{bring_into_view, focus, focus_shown, is_shown};
use crate::widgets::highlight::all;
use crate::widgets::input::on_escape;
use crate::widgets::progress::Working;
use model::NodeStatus;
use model::protocol::simulated::ToSimulation;
use model::worker::inside::DiskPage;
use view_model::navigation::control::Control;
use view_model::navigation::open::Menu;
use view_model::nodes::menu::submenu::Submenu;
use view_model::nodes::menu::{Action, Group, LessonLink, MenuFacts, role_and_term};
use view_model::nodes::verb::Verb;
use view_model::nodes::warning::{risks_majority, snapshot_warning, warning};
use view_model::paper::figure2;
use view_model::partition::sides;

/// The id of the main list's element.
const MAIN_LIST: &str = "main-list";
/// The lesson in which a follower needs a snapshot.
const SNAPSHOT_LESSON: &str = "far-behind";

/// The state of an open menu, which its parts share.
#[derive(Clone, Copy)]
struct OpenMenu {
    node: NodeControls,
    actions: Actions,
    facts: Memo<MenuFacts>,
    /// The submenu that has replaced the main list.
    submenu: RwSignal<Option<Submenu>>,
    /// The verb that waits for a confirmation.
    asked: RwSignal<Option<Verb>>,
    back_button: NodeRef<html::Button>,
    /// The element that scrolls.
    lists: NodeRef<html::Div>,
}

/// The content of a node's menu. Its parent is the menu's frame, and has the class `node-menu`.
#[component]
pub fn NodeActions(
    node: NodeControls,
    actions: Actions,
    /// The node as the surrounding view shows it. By default, the node's last report.
    #[prop(optional)]
    status: Option<Memo<NodeStatus>>,
) -> impl IntoView {
    let id = node.id;
    let reported = Memo::new(move |_| {
        let cluster = node.controls.live.status.read();
        cluster
            .node(id)
            .cloned()
            .unwrap_or_else(|| NodeStatus::unknown(id))
    });
    let status = status.unwrap_or(reported);
    let fields = Memo::new(move |_| status.with(figure2::node_fields));
    let problem = Memo::new(move |_| reported.read().problem.clone());
    let menu = OpenMenu {
        node,
        actions,
        facts: facts(node, actions, status),
        submenu: RwSignal::new(None),
        asked: RwSignal::new(None),
        back_button: NodeRef::new(),
        lists: NodeRef::new(),
    };
    menu.reveal_highlighted_item();
    let groups = move |groups: &[Group]| {
        let group = |&group| view! { <ItemGroup menu group /> };
        Vec::from_iter(groups.iter().map(group))
    };
    let submenu = move |submenu: Submenu| {
        let content = match submenu {
            Submenu::Partition => view! { <PartitionForm menu /> }.into_any(),
            Submenu::State => view! { <NodeFields fields /> }.into_any(),
            _ => groups(submenu.groups()).into_any(),
        };
        view! {
            <div id=submenu.hook() hidden=move || menu.submenu.get() != Some(submenu)>
                {content}
                <p class="hint" hidden=move || menu.facts.read().offers(submenu)>
                    "None of this is possible at the moment."
                </p>
            </div>
        }
    };
    let go_back = on_escape(move || menu.go_back());
    let on_key = move |event: KeyboardEvent| {
        on_arrow_key(menu, &event);
        // In the main list, Escape reaches the page, which closes the menu.
        if menu.submenu.get_untracked().is_some() {
            go_back(event);
        }
    };
    view! {
        <div class="node-actions" on:keydown=on_key>
            <Header menu status />
            <div
                class="lists"
                hidden=move || menu.asked.get().is_some()
                node_ref=menu.lists
            >
                <div id=MAIN_LIST hidden=move || menu.submenu.get().is_some()>
                    <p
                        class="problem"
                        data-testid="menu-problem"
                        hidden=move || problem.read().is_empty()
                    >
                        {problem}
                    </p>
                    {groups(&Group::MAIN)}
                </div>
                {Submenu::ALL.map(submenu)}
            </div>
            {move || menu.asked.get().map(|verb| view! { <Confirmation menu verb /> })}
            <ActionMessage action=actions.inside hook="menu-told" />
            <Show when=move || actions.inside.is_waiting()>
                <Working work=node.controls.work />
            </Show>
        </div>
    }
}

fn facts(node: NodeControls, actions: Actions, status: Memo<NodeStatus>) -> Memo<MenuFacts> {
    let controls = node.controls;
    let live = controls.live;
    let is_in_node_view = untrack(|| actions.navigation.is_open(Menu::NodeView(node.id)));
    let snapshot_lesson = tab::experiments::list()
        .into_iter()
        .find(|experiment| experiment.id == SNAPSHOT_LESSON)
        .map(|experiment| LessonLink {
            title: experiment.title,
            url: experiment.lesson,
        });
    Memo::new(move |_| MenuFacts {
        allowed: node.allowed.get(),
        sides: sides(&live.members.get(), &live.faults.get()),
        links: live.faults.get(),
        flapping: controls.settings.with(|settings| settings.flapping()),
        is_simulated: controls.client.capabilities().time,
        has_paper_rules: controls.settings.with(|settings| settings.is_paper),
        restarts_crashed_nodes: controls.revives(),
        kept_entries: controls
            .settings
            .with(|settings| settings.limits.catchup_entries),
        has_window: live.windows.with(|windows| windows.open.contains(&node.id)),
        can_look_inside: !is_in_node_view,
        has_state: status.with(|status| status.term > 0),
        snapshot_lesson: snapshot_lesson.clone(),
    })
}

#[component]
fn Header(menu: OpenMenu, status: Memo<NodeStatus>) -> impl IntoView {
    let id = menu.node.id;
    let is_main_list = move || menu.submenu.get().is_none();
    // The focus begins on a button that changes nothing, so that a second Enter does no harm.
    let close = NodeRef::<html::Button>::new();
    Effect::new(move |_| focus(close.get().as_ref()));
    view! {
        <div class="head">
            <h2 hidden=move || !is_main_list()>{format!("Node {id}")}</h2>
            <h2 hidden=is_main_list>
                <button
                    class="bare back"
                    type="button"
                    data-testid="menu-back"
                    aria-controls=MAIN_LIST
                    node_ref=menu.back_button
                    on:click=move |_| menu.go_back()
                >
                    <span class="unseen">"Back from: "</span>
                    {move || menu.submenu.get().map(|submenu| submenu.title(id))}
                </button>
            </h2>
            <span class="hint" hidden=move || !is_main_list()>
                {move || status.with(role_and_term)}
            </span>
            <button
                class="quiet close"
                type="button"
                aria-label="Close"
                data-testid=Control::CloseMenu.test_id()
                node_ref=close
                on:click=move |_| menu.actions.navigation.close_menu()
            >
                "×"
            </button>
        </div>
    }
}

#[component]
fn Confirmation(menu: OpenMenu, verb: Verb) -> impl IntoView {
    let answer = Callback::new(move |is_confirmed| {
        menu.go_back();
        if is_confirmed {
            menu.run(verb);
        }
    });
    let disk = (verb == Verb::DamageSnapshot).then(|| read_disk(menu.node));
    let text = Signal::derive(move || {
        let allowed = menu.node.allowed.read();
        match disk.and_then(|disk| disk.get()) {
            Some(disk) => snapshot_warning(&allowed, &disk),
            None => warning(verb, &allowed).unwrap_or_default(),
        }
    });
    let hook = Control::of_verb(verb, menu.node.id).test_id();
    view! {
        <Question text verb=verb.short_label() hook answer>
            <Show when=move || risks_majority(verb, &menu.node.allowed.read())>
                <Backups controls=menu.node.controls />
            </Show>
        </Question>
    }
}

/// Reads a node's whole disk, and again after each new snapshot. It is `None` until then, or if it can't be read.
fn read_disk(NodeControls { controls, id, .. }: NodeControls) -> RwSignal<Option<DiskPage>> {
    let disk = RwSignal::new(None);
    let newest = Memo::new(move |_| Some(controls.live.status.read().node(id)?.snapshot_index));
    Effect::new(move |_| {
        let index = newest.get();
        disk.set(None);
        spawn_local(async move {
            if let Ok(control) = controls.client.cluster().control()
                && let Ok(page) = control.disks.replay(id).await
                && newest.try_get_untracked() == Some(index)
            {
                disk.set(Some(page));
            }
        });
    });
    disk
}

impl OpenMenu {
    fn press(self, action: Action) {
        let NodeControls {
            controls,
            id,
            allowed,
        } = self.node;
        let actions = self.actions;
        match action {
            Action::Verb(verb) if warning(verb, &allowed.read_untracked()).is_some() => {
                self.asked.set(Some(verb))
            }
            Action::Verb(verb) => self.run(verb),
            Action::Open(submenu) => self.open(submenu),
            Action::CutOff => {
                actions.run(controls.change_side(id, SideChange::CutOffWith(Vec::new())))
            }
            Action::Flap => {
                actions.run(controls.change_links(self.facts.read_untracked().links_to_flap()))
            }
            Action::StopFlapping => {
                actions.run(controls.change_links(self.facts.read_untracked().links_to_steady()))
            }
            Action::Join(side) => actions.run(controls.change_side(id, SideChange::Join(side))),
            Action::Compact => actions.run(controls.snapshot_and_compact(id)),
            Action::KeepEntries(kept) => actions.run(controls.keep_entries(kept)),
            Action::LookInside => actions.navigation.look_inside(id),
            Action::ExpireTimer => {
                controls.client.direct(&ToSimulation::ExpireTimer(id));
                actions.navigation.close_menu();
            }
            Action::SendWrite => {
                actions.navigation.close_menu();
                controls.put_at.set(Some(id));
            }
            // Its item is a link, which the browser follows.
            Action::OpenLesson(_) => {}
        }
    }

    fn run(self, verb: Verb) {
        self.actions.run(self.node.run(verb, self.actions.inside));
    }

    fn open(self, submenu: Submenu) {
        self.actions.inside.forget_failure();
        self.submenu.set(Some(submenu));
        if let Some(lists) = self.lists.get_untracked() {
            lists.set_scroll_top(0);
        }
        request_animation_frame(move || {
            focus(self.back_button.try_get_untracked().flatten().as_ref())
        });
    }

    /// Leaves the question, or else the submenu. The item that led there gets the focus.
    fn go_back(self) {
        let hook = match (self.asked.get_untracked(), self.submenu.get_untracked()) {
            (Some(verb), _) => {
                self.asked.set(None);
                verb.hook()
            }
            (None, Some(submenu)) => {
                self.submenu.set(None);
                submenu.hook()
            }
            (None, None) => return,
        };
        self.actions.inside.forget_failure();
        let item = in_menu(&Control::of_node(hook, self.node.id));
        // The item may no longer apply.
        request_animation_frame(move || {
            _ = focus_shown(&item) || focus_shown(".node-actions .head button")
        });
    }

    /// From now on, scrolls each list that is opened to the item that a lesson asks for, or to the item that leads there.
    fn reveal_highlighted_item(self) {
        Effect::new(move |_| {
            self.submenu.track();
            let highlighted = untrack(|| self.actions.navigation.highlighted());
            request_animation_frame(move || {
                let steps = highlighted.into_iter().flat_map(Control::path);
                if let Some(item) = steps.flat_map(|step| all(&in_menu(&step))).find(is_shown) {
                    bring_into_view(&item);
                }
            });
        });
    }
}

/// The CSS selector of a control in the menu. The view of a node's inside has buttons with the same test ids.
fn in_menu(control: &Control) -> String {
    format!(".node-actions {}", selector(control))
}
