//! The client, outside of all tabs and walls, and its line to the node that it has asked.

use leptos::prelude::*;

use crate::state::shown::Shown;
use view_model::map::client::line;
use view_model::map::ring::Ring;

/// The client's last request.
#[derive(Clone, Debug, PartialEq)]
pub struct Request {
    /// Such as "count = 42".
    pub text: String,
    /// The node that got it, or 0.
    pub node: u64,
    pub outcome: Outcome,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Outcome {
    Waiting,
    Saved,
    Answered,
    Failed,
    /// A compare-and-swap didn't match.
    Unchanged,
    Discarded,
    Unknown,
}

impl Outcome {
    /// Its word and its class.
    fn look(self) -> (&'static str, &'static str) {
        match self {
            Self::Waiting => ("waiting", "warn"),
            Self::Saved => ("committed", "good"),
            Self::Answered => ("answered", "good"),
            Self::Failed => ("failed", "bad"),
            Self::Unchanged => ("changed nothing", "warn"),
            Self::Discarded => ("discarded", "bad"),
            Self::Unknown => ("got no answer", "warn"),
        }
    }
}

#[component]
pub fn ClientLabel(request: Memo<Option<Request>>) -> impl IntoView {
    let claims = move || {
        request
            .get()
            .map(|request| format!("{:?} node={}", request.outcome, request.node))
    };
    view! {
        <p
            class="card map-client"
            data-testid="client"
            data-claims=claims
            title="Cut links don't affect the client: it reaches every node that runs"
        >
            <b>"client"</b>
            {move || {
                request
                    .get()
                    .map(|Request { text, outcome, .. }| {
                        view! {
                            <span class="data" translate="no">
                                {text}
                            </span>
                            <b class=outcome.look().1>{outcome.look().0}</b>
                        }
                    })
            }}
        </p>
    }
}

#[component]
pub fn ClientLine(
    shown: Shown,
    ring: StoredValue<Ring>,
    request: Memo<Option<Request>>,
) -> impl IntoView {
    let asked = Memo::new(move |_| {
        let Request { node, outcome, .. } = request.get().filter(|_| shown.has_inside())?;
        shown.status(|status| status.node(node)?.is_hosted().then_some((node, outcome)))
    });
    move || {
        let (node, outcome) = asked.get()?;
        let points = String::from_iter(
            line(&ring.read_value(), node)
                .iter()
                .map(|at| format!("{:.0},{:.0} ", at.x, at.y)),
        );
        Some(
            view! { <polyline class=format!("client-line {}", outcome.look().1) points=points></polyline> },
        )
    }
}
