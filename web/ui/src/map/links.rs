//! The links on the map: a line that shows the state of each link.

use leptos::prelude::*;

use crate::shown::Shown;
use model::LinkFault;
use view_model::map::impairment::{ImpairmentKind, short};
use view_model::map::ring::Link;
use view_model::map::ways::{Ways, course};

/// Shorter lines have no text beside them. The list of links has it.
const WORDED: f64 = 44.0;

/// The link's line. If both directions are in the same state, they share the line. Otherwise, the
/// half next to each end shows the messages that arrive there. Each kind of fault has its own line
/// style, with its number beside it.
#[component]
pub fn LinkLine(shown: Shown, link: Link) -> impl IntoView {
    let ways = Memo::new(move |_| shown.faults(|faults| Ways::new(link.pair(), faults)));
    let stretches = move || {
        let Ways { there, back } = ways.get();
        let (a, b) = link.pair();
        if there == back {
            let text = short(&there);
            return vec![stretch(link, (0.0, 1.0), link.mark(), &there, text)];
        }
        let one = |from: u64, to: u64, fault: &LinkFault| match short(fault) {
            none if none.is_empty() => none,
            text => format!("{from}→{to} {text}"),
        };
        vec![
            stretch(link, (0.0, 0.5), 0.22, &back, one(b, a, &back)),
            stretch(link, (0.5, 1.0), 0.78, &there, one(a, b, &there)),
        ]
    };
    view! { <g>{move || stretches().into_iter().collect_view()}</g> }
}

/// A part of the line, with its text at `mark`.
fn stretch(
    link: Link,
    part: (f64, f64),
    mark: f64,
    fault: &LinkFault,
    text: String,
) -> impl IntoView + use<> {
    let kind = ImpairmentKind::from_fault(fault);
    let at = link.at(mark);
    let worded = !text.is_empty() && link.length() * (part.1 - part.0) >= WORDED;
    // A cut has its cross in the line, so its text goes below. For flat lines, the other texts go
    // above.
    let flat = (link.to.x - link.from.x).abs() > 2.0 * (link.to.y - link.from.y).abs();
    let below = match (kind, flat) {
        (ImpairmentKind::Cut, _) => 20.0,
        (_, true) => -9.0,
        (_, false) => 4.0,
    };
    view! {
        <g class=format!("link {}", kind.word())>
            <path d=course(link, part, mark, kind)></path>
            {(kind == ImpairmentKind::Cut).then(|| view! {
                <path class="mark" d="M-4.5-4.5 4.5 4.5M-4.5 4.5 4.5-4.5"
                    transform=format!("translate({:.1} {:.1})", at.x, at.y)></path>
            })}
            {worded.then(|| view! {
                <text class="how" x=format!("{:.1}", at.x) y=format!("{:.1}", at.y + below)>{text}</text>
            })}
        </g>
    }
}
