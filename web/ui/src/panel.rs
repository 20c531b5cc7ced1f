//! A panel covers a part of the lab while it is open. One is open at a time, and the map stays in view.

use leptos::html;
use leptos::prelude::*;

use crate::parts::focus::{focus, focus_shown};
use crate::parts::input::on_escape;
use crate::parts::reveal::all_panels;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Panel {
    Measure,
    Settings,
    Inspect,
    Files,
    Etcd,
    Reset,
    Room,
    Glossary,
    About,
}

/// The panel that is open.
pub type OpenPanel = RwSignal<Option<Panel>>;

impl Panel {
    pub const ALL: [Self; 9] = [
        Self::Inspect,
        Self::Measure,
        Self::Settings,
        Self::Files,
        Self::Etcd,
        Self::Room,
        Self::Reset,
        Self::Glossary,
        Self::About,
    ];

    /// The id of its element, and its title.
    fn words(self) -> (&'static str, &'static str) {
        match self {
            Self::Measure => ("measure", "Measure"),
            Self::Settings => ("settings", "Settings"),
            Self::Inspect => ("inspect", "Inspect"),
            Self::Files => ("files", "Save, open and share"),
            Self::Etcd => ("machines", "Use etcd"),
            Self::Reset => ("reset", "Delete everything"),
            Self::Room => ("room", "Room"),
            Self::Glossary => ("glossary", "Glossary"),
            Self::About => ("about", "About and licences"),
        }
    }

    /// Where the manual describes it.
    fn chapter(self) -> Option<&'static str> {
        Some(match self {
            Self::Measure => "manual/measure.html",
            Self::Settings => "manual/page.html#settings",
            Self::Inspect => "manual/page.html#inspect",
            Self::Files => "manual/page.html#save-open-and-share",
            Self::Etcd => "manual/etcd.html",
            Self::Reset => "manual/page.html#delete-everything",
            Self::Room => "manual/room.html",
            Self::Glossary | Self::About => return None,
        })
    }

    /// Whether it takes the place of the logs. The others cover the side column.
    pub fn is_below_map(self) -> bool {
        matches!(
            self,
            Self::Measure | Self::Inspect | Self::Etcd | Self::Room
        )
    }

    /// Whether it is about the live cluster even while a saved run is shown.
    fn is_live(self) -> bool {
        matches!(
            self,
            Self::Measure | Self::Settings | Self::Etcd | Self::Reset | Self::Room
        )
    }

    /// Closes it. The focus returns to its button, or to that of its menu.
    pub fn close(self, open: OpenPanel) {
        open.set(None);
        let menu = match self {
            Self::Files | Self::Etcd | Self::Reset => "[data-testid=clusters]",
            _ => "#help-open, #menu-open",
        };
        _ = focus_shown(&format!("[aria-controls={}]", self.words().0)) || focus_shown(menu);
    }
}

/// Its children follow the panel's title.
#[component]
pub fn PanelButton(
    panel: Panel,
    open: OpenPanel,
    #[prop(optional)] children: Option<Children>,
) -> impl IntoView {
    let (id, title) = panel.words();
    view! {
        <button class="quiet" type="button" data-testid=format!("open-{id}") aria-controls=id aria-expanded=move || (open.get() == Some(panel)).to_string()
            on:click=move |_| open.update(|open| *open = (*open != Some(panel)).then_some(panel))>{title}{children.map(|children| children())}</button>
    }
}

/// Builds a panel when it is first opened.
#[component]
pub fn Lazy(panel: Panel, open: OpenPanel, children: ChildrenFn) -> impl IntoView {
    let all_panels = all_panels();
    let is_built =
        Memo::new(move |was| was == Some(&true) || all_panels.get() || open.get() == Some(panel));
    move || is_built.get().then(|| untrack(|| children()))
}

#[component]
pub fn PanelFrame(
    panel: Panel,
    open: OpenPanel,
    /// Whether a saved run is shown.
    viewing: Memo<bool>,
    /// Buttons or other words in place of its title.
    #[prop(optional)]
    tabs: Option<AnyView>,
    children: Children,
) -> impl IntoView {
    let ((id, title), close) = (panel.words(), NodeRef::<html::Button>::new());
    let is_open = Memo::new(move |_| open.get() == Some(panel));
    Effect::new(move |_| {
        if is_open.get() {
            request_animation_frame(move || {
                // A shortcut may have led to one of its controls.
                if matches!(
                    document().query_selector(&format!("#{id} :focus")),
                    Ok(None)
                ) {
                    focus(close.get_untracked().as_ref());
                }
            });
        }
    });
    let has_tabs = tabs.is_some();
    view! {
        <section class="panel" class:below=panel.is_below_map() id=id aria-label=title hidden=move || !is_open.get() on:keydown=on_escape(move || panel.close(open))>
            <div class="head">
                <h2 class:unseen=has_tabs>{title}</h2>
                {panel.chapter().map(|address| view! {
                    <a class="chapter" href=address target="_blank" rel="noopener" title="Manual" aria-label=format!("Manual: {title}")>"?"</a>
                })}
                <button class="quiet close" type="button" aria-label="Close" data-testid=format!("close-{id}") node_ref=close on:click=move |_| panel.close(open)>"×"</button>
                {tabs}
            </div>
            <div class="content" tabindex=(panel == Panel::Glossary).then_some("0")>
                {move || (panel.is_live() && viewing.get()).then(|| view! {
                    <p class="live-only" data-testid=format!("{id}-live")>"This is about the live cluster, not the saved run."</p>
                })}
                {children()}
            </div>
        </section>
    }
}
