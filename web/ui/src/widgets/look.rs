//! The look of a node: a shape, a word and a colour, in order of importance.

use leptos::prelude::*;

use view_model::nodes::look::Look;

/// Only the shape, around the origin, in a circle of radius 12. Its word must be next to it. `mark`
/// is an SVG transform for the mark inside, for places that need the middle for something else.
pub fn shape(look: Look, mark: &'static str) -> AnyView {
    let body = match look {
        Look::Leader => view! { <circle class="body fill" r="11"></circle> }.into_any(),
        Look::Follower | Look::Paused => view! { <circle class="body" r="10"></circle> }.into_any(),
        Look::Candidate | Look::Precandidate => {
            view! { <circle class="body dashed" r="10"></circle> }.into_any()
        }
        Look::Learner => view! { <circle class="body thin" r="7.5"></circle> }.into_any(),
        Look::Stopped | Look::Starting | Look::Unknown => {
            view! { <circle class="body thin" r="10"></circle> }.into_any()
        }
        Look::Failed => view! { <path class="body" d="M0-10 11 9H-11Z"></path> }.into_any(),
        Look::Removed => {
            view! { <rect class="body thin" x="-9" y="-9" width="18" height="18" rx="2"></rect> }
                .into_any()
        }
    };
    let inside = match look {
        Look::Leader => Some(("mark crown", "M-6 4 -7 -4-3 -1 0 -6 3 -1 7 -4 6 4Z")),
        Look::Paused => Some(("mark", "M-3-5V5M3-5V5")),
        Look::Stopped => Some(("mark", "M-4-4 4 4M-4 4 4-4")),
        Look::Failed => Some(("mark", "M0-3V3M0 5.5V6.5")),
        Look::Removed => Some(("mark", "M-4.5 0H4.5")),
        Look::Follower
        | Look::Candidate
        | Look::Precandidate
        | Look::Learner
        | Look::Starting
        | Look::Unknown => None,
    };
    let inside = inside.map(|(class, d)| view! { <path class=class d=d transform=mark></path> });
    view! {
        {body}
        {inside}
    }
    .into_any()
}

/// A node's shape and a word for it, as in its row.
#[component]
pub fn RoleMark(
    look: Memo<Look>,
    #[prop(into)] word: Signal<&'static str>,
    #[prop(optional, into)] is_deposed: Signal<bool>,
) -> impl IntoView {
    view! {
        <span class=move || format!("role {}{}", look.get().class(), if is_deposed.get() { " deposed" } else { "" })>
            <svg class="shape" viewBox="-13 -13 26 26" aria-hidden="true">
                {move || shape(look.get(), "")}
            </svg>
            <span data-testid="role">{word}</span>
        </span>
    }
}
