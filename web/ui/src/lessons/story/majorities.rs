//! An illustration: two majorities of three nodes share a node.

use leptos::prelude::*;
use model::word;

#[component]
pub fn Majorities() -> impl IntoView {
    let node = |id: i32| {
        view! {
            <circle class:both=id == 2 cx=id * 110 - 20 cy="135" r="27"></circle>
            <text class="number" x=id * 110 - 20 y="143">
                {id}
            </text>
        }
    };
    view! {
        <svg
            class="majorities"
            viewBox="0 0 400 260"
            role="img"
            aria-label=word!("Illustration: nodes 1 and 2 are a majority, and so are nodes 2 and 3. Node 2 is in both.")
        >
            <text class="kind" x="200" y="20">
                {word!("Illustration")}
            </text>
            <g class="first">
                <ellipse cx="145" cy="135" rx="112" ry="58"></ellipse>
                <text x="115" y="64">
                    {word!("these two saved it")}
                </text>
            </g>
            <g class="second">
                <ellipse cx="255" cy="135" rx="112" ry="58"></ellipse>
                <text x="285" y="218">
                    {word!("these two survive")}
                </text>
            </g>
            {[1, 2, 3].map(node)}
        </svg>
    }
}
