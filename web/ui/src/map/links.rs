//! The links on the map: a line that shows the state of each link, and a button along it. A click opens the
//! link's menu. With the keyboard, the button cuts or restores the link.

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::{HtmlElement, KeyboardEvent, MouseEvent};
use wasm_bindgen::JsCast;

use super::selected::{Actions, Selected, Selection};
use crate::feed::Feed;
use crate::parts::action::ActionStatus;
use crate::parts::focus::focus;
use client::cluster::Cluster;
use model::{ApiError, FaultyLink, LinkFault};
use view_model::map::impairment::{ImpairmentKind, short, words};
use view_model::map::ring::{Frame, Link};
use view_model::shortcuts::letter;

/// Half the gap in the line of a cut link.
const BREAK: f64 = 11.0;
/// Half the distance between the two parts of a double line.
const APART: f64 = 2.0;
/// Shorter lines have no text beside them. The list of links has it.
const WORDED: f64 = 44.0;

/// The state of a link, separately for each direction.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Ways {
    /// From the first end to the second.
    pub there: LinkFault,
    pub back: LinkFault,
}

impl Ways {
    pub fn of((a, b): (u64, u64), faults: &[FaultyLink]) -> Self {
        let find = |from: u64, to: u64| {
            let found = faults.iter().find(|f| (f.from, f.to) == (from, to));
            found.map(|f| f.fault).unwrap_or_default()
        };
        Self {
            there: find(a, b),
            back: find(b, a),
        }
    }

    /// As the views show it, which may be a moment of the past.
    fn shown(feed: Feed, pair: (u64, u64)) -> Memo<Self> {
        Memo::new(move |_| feed.shown_links(|faults| Self::of(pair, faults)))
    }

    /// The present state, which is what buttons change.
    pub fn memo(feed: Feed, pair: (u64, u64)) -> Memo<Self> {
        Memo::new(move |_| feed.faults.with(|faults| Self::of(pair, faults)))
    }

    fn is_cut(self) -> bool {
        self.there.is_cut() || self.back.is_cut()
    }

    fn alike(self) -> bool {
        self.there == self.back
    }

    /// What the button along the line will do.
    fn words(self, (a, b): (u64, u64)) -> String {
        let link = if self.is_cut() {
            format!("Restore the link {a}–{b}")
        } else {
            format!("Cut the link {a}–{b}")
        };
        if self.alike() {
            return match ImpairmentKind::from_fault(&self.there) {
                ImpairmentKind::Works => link,
                ImpairmentKind::Cut => format!("{link}, which is cut"),
                _ => format!("{link}, both ways {}", words(&self.there)),
            };
        }
        let ways = [(a, b, self.there), (b, a, self.back)];
        let faulty = ways
            .iter()
            .filter(|(_, _, fault)| ImpairmentKind::from_fault(fault) != ImpairmentKind::Works);
        let faulty: Vec<String> = faulty
            .map(|(from, to, fault)| format!("{} from {from} to {to}", words(fault)))
            .collect();
        format!("{link}, {}", faulty.join(", "))
    }
}

/// The link's line. If both directions are in the same state, they share the line. Otherwise, the
/// half next to each end shows the messages that arrive there. Each kind of fault has its own line
/// style, with its number beside it.
#[component]
pub fn LinkLine(feed: Feed, link: Link) -> impl IntoView {
    let ways = Ways::shown(feed, link.pair());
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

/// The SVG path: a cut leaves a gap, and a link that doubles messages has two lines.
fn course(link: Link, part: (f64, f64), mark: f64, kind: ImpairmentKind) -> String {
    let (x, y) = (link.to.x - link.from.x, link.to.y - link.from.y);
    let apart = APART / link.length();
    let line = |from: f64, to: f64, aside: f64| {
        let (from, to) = (link.at(from), link.at(to));
        let (dx, dy) = (-y * aside, x * aside);
        format!(
            "M{:.1} {:.1}L{:.1} {:.1}",
            from.x + dx,
            from.y + dy,
            to.x + dx,
            to.y + dy
        )
    };
    let gap = BREAK / link.length();
    match kind {
        ImpairmentKind::Cut => line(part.0, mark - gap, 0.0) + &line(mark + gap, part.1, 0.0),
        ImpairmentKind::Doubling => line(part.0, part.1, apart) + &line(part.0, part.1, -apart),
        _ => line(part.0, part.1, 0.0),
    }
}

/// The buttons of all links. They are one stop of the Tab key, and the arrow keys move between
/// them, because nine nodes have 36 links.
#[component]
pub fn LinkButtons(
    feed: Feed,
    links: Vec<Link>,
    frame: Frame,
    action: ActionStatus,
    selected: Selected,
) -> impl IntoView {
    let current = RwSignal::new(0_usize);
    let bar = NodeRef::<html::Div>::new();
    let count = links.len();
    let pairs: Vec<(u64, u64)> = links.iter().map(Link::pair).collect();
    let go = move |event: KeyboardEvent| {
        if event.ctrl_key() || event.alt_key() || event.meta_key() {
            return;
        }
        let now = current.get_untracked();
        if letter(&event.key(), &event.code()) == Some('C') {
            if let Some((a, b)) = pairs.get(now) {
                event.prevent_default();
                selected.open(Selection::Link(*a, *b));
            }
            return;
        }
        let next = match event.key().as_str() {
            "ArrowRight" | "ArrowDown" => (now + 1) % count,
            "ArrowLeft" | "ArrowUp" => (now + count - 1) % count,
            "Home" => 0,
            "End" => count - 1,
            _ => return,
        };
        event.prevent_default();
        let child = bar
            .get_untracked()
            .and_then(|bar| bar.children().item(next as u32));
        focus(
            child
                .and_then(|c| c.dyn_into::<HtmlElement>().ok())
                .as_ref(),
        );
    };
    let buttons = links.into_iter().enumerate().map(|(i, link)| {
        view! { <LinkButton feed link frame action selected i current /> }
    });
    view! {
        <div class="link-buttons" role="toolbar" aria-label="Links; arrow keys move between them"
            node_ref=bar on:keydown=go>
            {buttons.collect_view()}
        </div>
    }
}

#[component]
fn LinkButton(
    feed: Feed,
    link: Link,
    frame: Frame,
    action: ActionStatus,
    selected: Selected,
    i: usize,
    current: RwSignal<usize>,
) -> impl IntoView {
    let ways = Ways::memo(feed, link.pair());
    let words = move || ways.get().words(link.pair());
    let (left, top) = frame.percent(link.at(0.5));
    let width = frame.width_percent(link.length());
    let turn = link.degrees();
    let act = move |event: MouseEvent| {
        current.set(i);
        // A click by keyboard or by a screen reader counts no presses of a mouse button.
        match event.detail() {
            0 => action.take(set(
                feed.cluster(),
                link.pair(),
                !ways.get_untracked().is_cut(),
            )),
            _ => selected.toggle(Selection::Link(link.a, link.b)),
        }
    };
    view! {
        <button type="button" title=format!("Link {}–{}", link.a, link.b) aria-label=words
            style:left=format!("{left:.2}%") style:top=format!("{top:.2}%")
            style:width=format!("{width:.2}%") style=("--turn", format!("{turn:.1}deg"))
            data-testid=format!("link-{}-{}", link.a, link.b)
            tabindex=move || if current.get() == i { "0" } else { "-1" }
            on:focus=move |_| current.set(i) on:click=act></button>
    }
}

/// The button in a link's menu that does the same.
#[component]
pub fn CutButton(
    feed: Feed,
    pair: (u64, u64),
    ways: Memo<Ways>,
    actions: Actions,
) -> impl IntoView {
    let is_cut = move || ways.get().is_cut();
    let act = move |_| {
        let cut = !ways.get_untracked().is_cut();
        actions.take(set(feed.cluster(), pair, cut));
    };
    view! {
        <button class="primary" type="button" data-testid="cut-link" on:click=act>
            {move || if is_cut() { "Restore link" } else { "Cut link" }}
        </button>
    }
}

/// Cuts or restores both directions of a link.
async fn set(cluster: Cluster, (a, b): (u64, u64), cut: bool) -> Result<String, ApiError> {
    let fault = if cut {
        LinkFault::CUT
    } else {
        LinkFault::default()
    };
    let directions = [(a, b), (b, a)];
    let links = directions.map(|(from, to)| FaultyLink { from, to, fault });
    cluster.nodes()?.set_links(links.into()).await?;
    let how = if cut { "is cut" } else { "works again" };
    Ok(format!("The link {a}–{b} {how}."))
}
