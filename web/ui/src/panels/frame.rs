//! The frame of a [`Panel`], and the button that opens it.

use leptos::html;
use leptos::prelude::*;

use crate::state::navigation::Navigation;
use crate::widgets::focus::focus;
use crate::widgets::input::on_escape;
use crate::widgets::reveal::all_panels;
use view_model::navigation::control::Control;
use view_model::navigation::panel::Panel;

/// Its children follow the panel's title.
#[component]
pub fn PanelButton(panel: Panel, #[prop(optional)] children: Option<Children>) -> impl IntoView {
    let navigation = Navigation::get();
    view! {
        <button
            class="quiet"
            type="button"
            data-testid=Control::PanelButton(panel).test_id()
            aria-controls=panel.id()
            aria-expanded=move || (navigation.panel() == Some(panel)).to_string()
            on:click=move |_| navigation.toggle_panel(panel)
        >
            {panel.title()}
            {children.map(|children| children())}
        </button>
    }
}

/// Builds a panel when it is first opened.
#[component]
pub fn Lazy(panel: Panel, children: ChildrenFn) -> impl IntoView {
    let navigation = Navigation::get();
    let all_panels = all_panels();
    let is_built = Memo::new(move |was| {
        was == Some(&true) || all_panels.get() || navigation.panel() == Some(panel)
    });
    move || is_built.get().then(|| untrack(|| children()))
}

#[component]
pub fn PanelFrame(
    panel: Panel,
    /// Whether a saved run is shown.
    viewing: Memo<bool>,
    /// Buttons or other words in place of its title.
    #[prop(optional)]
    tabs: Option<AnyView>,
    children: Children,
) -> impl IntoView {
    let navigation = Navigation::get();
    let (id, title) = (panel.id(), panel.title());
    let close = NodeRef::<html::Button>::new();
    let is_open = Memo::new(move |_| navigation.panel() == Some(panel));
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
        <section
            class="panel"
            class:below=panel.is_below_map()
            id=id
            aria-label=title
            hidden=move || !is_open.get()
            on:keydown=on_escape(move || navigation.close_panel(panel))
        >
            <div class="head">
                <h2 class:unseen=has_tabs>{title}</h2>
                {panel
                    .chapter()
                    .map(|address| {
                        view! {
                            <a
                                class="chapter"
                                href=address
                                target="_blank"
                                rel="noopener"
                                title="Manual"
                                aria-label=format!("Manual: {title}")
                            >
                                "?"
                            </a>
                        }
                    })}
                <button
                    class="quiet close"
                    type="button"
                    aria-label="Close"
                    data-testid=format!("close-{id}")
                    node_ref=close
                    on:click=move |_| navigation.close_panel(panel)
                >
                    "×"
                </button>
                {tabs}
            </div>
            <div class="content" tabindex=(panel == Panel::Glossary).then_some("0")>
                {move || {
                    (panel.is_live() && viewing.get())
                        .then(|| {
                            view! {
                                <p class="live-only" data-testid=format!("{id}-live")>
                                    "This is about the live cluster, not the recording."
                                </p>
                            }
                        })
                }}
                {children()}
            </div>
        </section>
    }
}
