//! The links on the map: a line that shows the state of each link.

use leptos::prelude::*;

use crate::shown::Shown;
use model::{LinkFault, State};
use view_model::map::gap;
use view_model::map::impairment::{ImpairmentKind, short};
use view_model::map::ring::{Link, Point, Ring};
use view_model::map::ways::{Ways, course};

/// Shorter lines have no text beside them. The list of links has it.
const WORDED: f64 = 44.0;

/// The part of a link that is left at each end if a partition has cut it.
const STUB: f64 = 0.14;

/// All links. Those that a partition has cut leave a gap, with one label.
#[component]
pub fn Links(shown: Shown, ring: StoredValue<Ring>) -> impl IntoView {
    let apart = Memo::new(move |_| shown.faults(|faults| gap::pairs(&shown.members.get(), faults)));
    let label = move || {
        let Point { x, y } = gap::label_place(&ring.read_value(), &apart.read())?;
        Some(
            view! { <text class="split" x=format!("{x:.0}") y=format!("{:.0}", y + 4.0)>"no connection"</text> },
        )
    };
    let links = ring.read_value().links().into_iter().map(|link| {
        let is_apart = Memo::new(move |_| apart.read().contains(&link.pair()));
        view! { <LinkLine shown link is_apart /> }
    });
    view! { {links.collect_view()} {label} }
}

/// The link's line. If both directions are in the same state, they share the line. Otherwise, the
/// half next to each end shows the messages that arrive there. Each kind of fault has its own line
/// style, with its number beside it.
#[component]
fn LinkLine(shown: Shown, link: Link, is_apart: Memo<bool>) -> impl IntoView {
    let ways = Memo::new(move |_| shown.faults(|faults| Ways::new(link.pair(), faults)));
    let stretches = move || {
        let Ways { there, back } = ways.get();
        let (a, b) = link.pair();
        if there == back {
            let text = short(&there);
            return vec![stretch(link, (0.0, 1.0), 0.5, &there, text)];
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
    let stubs = move || {
        [(0.0, STUB), (1.0 - STUB, 1.0)]
            .map(|part| course(link, part, 0.0, ImpairmentKind::Works))
            .concat()
    };
    // Nearly all messages are to or from the leader.
    let class = Memo::new(move |_| {
        shown.status(|status| {
            let is_end = |id| id == link.a || id == link.b;
            let is_down = status
                .nodes
                .iter()
                .any(|it| is_end(it.id) && matches!(it.state, State::Stopped | State::Failed));
            if is_down {
                "down"
            } else if is_end(status.leader) {
                "used"
            } else {
                ""
            }
        })
    });
    view! {
        <g class=class>
            {move || match is_apart.get() {
                true => view! { <g class="link cut apart"><path d=stubs()></path></g> }.into_any(),
                false => stretches().into_iter().collect_view().into_any(),
            }}
        </g>
    }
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
