//! *Learn*: a dialog with the [`topics`] of the course, or the whole catalog in [`sections`]. Its styles and
//! files are loaded when it is first opened.

mod sections;
mod summary;
mod topics;

use leptos::prelude::*;

use leptos::{ev, html};

use self::sections::Sections;
use self::topics::Topics;
use crate::lessons::course::catalog::Catalog;
use crate::lessons::guide::GuideState;
use crate::lessons::guide::leave::follow_lesson;
use crate::state::live::Client;
use crate::state::shown::Shown;
use crate::widgets::focus::focus_first;
use model::label;

use tab::page::{address, files};

/// An address that ends with this opens the dialog.
const FRAGMENT: &str = "#learn";

/// The page's address without the fragment, if it has that.
fn before_fragment() -> Option<String> {
    let href = window().location().href().ok()?;
    href.strip_suffix(FRAGMENT).map(str::to_owned)
}

#[component]
pub fn LearnButton(guide: GuideState) -> impl IntoView {
    view! {
        <button
            class="quiet"
            type="button"
            id="library-open"
            data-testid="experiments"
            aria-controls="learn"
            aria-haspopup="dialog"
            aria-expanded=move || guide.lists.get().to_string()
            on:click=move |_| guide.lists.update(|open| *open = !*open)
        >
            {label!(learn)}
        </button>
    }
}

#[component]
pub fn Learn(guide: GuideState, client: Client, shown: Shown) -> impl IntoView {
    guide.lists.set(before_fragment().is_some());
    let (is_open, catalog) = (guide.lists, Catalog::default());
    let dialog = NodeRef::<html::Dialog>::new();
    let was_opened = Memo::new(move |was| was == Some(&true) || is_open.get());
    let has_styles = RwSignal::new(false);
    let follow_address = move || {
        if before_fragment().is_some() {
            is_open.set(true);
        }
    };
    follow_address();
    window_event_listener(ev::hashchange, move |_| follow_address());
    // People come back from the tab in which they have finished something.
    window_event_listener_untyped("visibilitychange", move |_| catalog.progress.notify());
    Effect::new(move |_| {
        if !is_open.get() {
            if let Some(plain) = before_fragment() {
                address::replace(&plain);
            }
            return;
        }
        catalog.progress.notify();
        catalog.load();
    });
    Effect::new(move |_| {
        let Some(dialog) = dialog.get() else { return };
        if !is_open.get() {
            dialog.close();
        } else if has_styles.get() {
            if !dialog.open()
                && let Err(error) = dialog.show_modal()
            {
                leptos::logging::warn!("Learn does not open: {error:?}");
            }
            catalog.course.track();
            request_animation_frame(|| _ = focus_first("#learn-course:not([hidden]) .next"));
        }
    });
    let lessons = Memo::new(move |_| catalog.lessons(&guide.library.read()));
    let follow = Callback::new(move |event| follow_lesson(&event, client, shown));
    // A room's experiments use its devices.
    let view = RwSignal::new(if shown.capabilities.disks || shown.capabilities.time {
        "course"
    } else {
        "all"
    });
    let switch = move |(name, label): (&'static str, &'static str)| {
        view! {
            <button
                class="quiet"
                type="button"
                data-testid=format!("learn-{name}")
                aria-controls=format!("learn-{name}")
                aria-expanded=move || (view.get() == name).to_string()
                on:click=move |_| view.set(name)
            >
                {label}
            </button>
        }
    };
    // This event comes late, so the dialog may be open again.
    let closed = move |_| is_open.set(dialog.get_untracked().is_some_and(|dialog| dialog.open()));
    // The content fills the dialog, so a click on the dialog itself is on its backdrop.
    let click = move |event: ev::MouseEvent| {
        if event.target() == event.current_target() {
            is_open.set(false);
        }
    };
    view! {
        {move || {
            was_opened
                .get()
                .then(|| {
                    view! {
                        <link
                            rel="stylesheet"
                            href=files::address("learn.css")
                            on:load=move |_| has_styles.set(true)
                            on:error=move |_| has_styles.set(true)
                        />
                    }
                })
        }}
        // The page's shortcuts lead to what the dialog covers.
        <dialog
            class="card raised learn"
            id="learn"
            data-testid="learn"
            aria-labelledby="learn-title"
            node_ref=dialog
            on:close=closed
            on:click=click
            on:keydown=|event| event.stop_propagation()
        >
            <div class="head">
                <h2 id="learn-title">"Learn Raft"</h2>
                {[("course", "Course"), ("all", "All lessons")].map(switch)}
                <button class="quiet" type="button" data-testid="learn-close" on:click=move |_| is_open.set(false)>
                    "Close"
                </button>
            </div>
            <p class="bad" role="alert">
                {catalog.error}
            </p>
            <div class="topics" id="learn-course" hidden=move || view.get() != "course">
                <Topics catalog lessons follow is_open />
            </div>
            <div class="sections" id="learn-all" hidden=move || view.get() != "all">
                <Sections guide lessons follow />
            </div>
        </dialog>
    }
}
