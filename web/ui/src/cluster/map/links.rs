//! The links on the map: a line that shows the state of each link.

use leptos::prelude::*;

use crate::state::shown::Shown;
use model::State;

use view_model::map::impairment::ImpairmentKind;
use view_model::map::labels::{self, Label};
use view_model::map::ring::{Link, Ring};
use view_model::map::ways::{Stretch, Ways, course};

/// All links, except those between the sides of a partition.
#[component]
pub fn Links(shown: Shown, ring: StoredValue<Ring>) -> impl IntoView {
    let labels = Memo::new(move |_| {
        shown.faults(|faults| {
            if faults.is_empty() {
                Vec::new()
            } else {
                labels::place(&ring.read_value(), faults)
            }
        })
    });
    let label = |Label {
                     text,
                     class,
                     middle,
                 }| {
        view! {
            <text class=class x=format!("{:.0}", middle.x) y=format!("{:.0}", middle.y + 4.0)>
                {text}
            </text>
        }
    };
    let links = ring.read_value().links().into_iter().map(|link| {
        view! { <LinkLine shown ring link /> }
    });
    view! {
        {links.collect_view()}
        {move || labels.get().into_iter().map(label).collect_view()}
    }
}

/// The link's line. Each kind of fault has its own line style.
#[component]
fn LinkLine(shown: Shown, ring: StoredValue<Ring>, link: Link) -> impl IntoView {
    let ways = Memo::new(move |_| shown.faults(|faults| Ways::new(link.pair(), faults)));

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
    view! { <g class=class>{move || draw_link(&ring.read_value(), link, ways.get())}</g> }
}

pub fn draw_link(ring: &Ring, link: Link, ways: Ways) -> impl IntoView + use<> {
    let stretches = ways.stretches(link.pair()).into_iter();
    stretches
        .map(|part| stretch(ring, link, part))
        .collect_view()
}

fn stretch(ring: &Ring, link: Link, stretch: Stretch) -> impl IntoView + use<> {
    let Stretch { part, fault, .. } = stretch;
    let mark = if fault.is_cut() {
        labels::cross(ring, link, &stretch)
    } else {
        stretch.mark
    };
    let (kind, at) = (ImpairmentKind::from_fault(&fault), link.at(mark));
    view! {
        <g class=format!("link {}", kind.word())>
            <path d=course(link, part, mark, kind)></path>
            {(kind == ImpairmentKind::Cut)
                .then(|| {
                    view! {
                        <path
                            class="mark"
                            d="M-4.5-4.5 4.5 4.5M-4.5 4.5 4.5-4.5"
                            transform=format!("translate({:.1} {:.1})", at.x, at.y)
                        ></path>
                    }
                })}
        </g>
    }
}
