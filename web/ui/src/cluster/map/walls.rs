//! The sides of a partition, and the walls between them.

use leptos::prelude::*;

use crate::state::shown::Shown;
use view_model::map::ring::{Area, Ring, Side};
use view_model::map::sides::strength;
use view_model::map::walls::WALL;

/// The width of a letter below a side.
const LETTER_WIDTH: f64 = 6.5;

#[component]
pub fn Walls(shown: Shown, ring: StoredValue<Ring>, has_words: bool) -> impl IntoView {
    let side = move |(place, Side { nodes, area }): (usize, Side)| {
        let (
            Area {
                left,
                right,
                bottom,
                ..
            },
            hook,
        ) = (area, format!("side-{}", nodes[0]));
        let words = move || {
            let (count, verdict) =
                shown.status(|status| shown.faults(|faults| strength(&nodes, status, faults)))?;
            [format!("{count}: {verdict}"), verdict.to_owned(), count]
                .into_iter()
                .find(|text| has_words && text.len() as f64 * LETTER_WIDTH <= right - left)
        };
        let x = left - WALL / 2.0;
        let gap = if has_words { 104.0 } else { 0.0 };
        view! {
            <g class="side" data-testid=hook>
                <rect x=left y="0" width=right - left height=bottom rx="8"></rect>
                <text x=area.middle().x y=bottom - 4.0>
                    {words}
                </text>
            </g>
            {(place > 0)
                .then(|| {
                    view! {
                        <path class="wall" d=format!("M{x} 0V{}m0 {gap}V{bottom}", (bottom - gap) / 2.0)></path>
                        <text class="split" transform=format!("translate({} {}) rotate(-90)", x + 4.0, bottom / 2.0)>
                            {has_words.then_some("links are cut")}
                        </text>
                    }
                })}
        }
    };
    ring.get_value()
        .sides
        .into_iter()
        .enumerate()
        .map(side)
        .collect_view()
}
