//! Messages in flight, drawn as dots on the map's links. They are samples. Each kind has its own
//! shape, which is full for requests and empty for replies, and an arrow that shows the direction.
//! On a link that loses messages, the dots disappear halfway. There are fewer dots while the
//! cluster is busy, because every animated frame takes time from the cluster.
//!
//! During a replay, its messages are shown instead, and in the run of another program the one that a line is about.

use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::HtmlElement;
use tabraft::check::trace::Fate;

use crate::shown::Shown;
use model::activity::{Flight, MessageKind};
use model::simulated::Moment;
use view_model::map::ring::{Frame, Link, Way, way};
use view_model::replay::{Message, Says};
use view_model::run::trace::Letter;

/// How long a dot exists, in milliseconds. The stylesheet animates it for the same time.
const FLIGHT_MS: u64 = 450;
/// Maximum number of dots at a time. Further messages are sent, but not drawn.
const DOTS_MAX: u32 = 64;
/// The longest name of a message to show, in characters.
const KIND_MAX: usize = 18;
/// Between which parts of the way from the candidate to a voter a vote moves. There, votes cover neither nodes nor
/// each other.
const VOTE: [f64; 2] = [0.5, 0.62];

#[component]
pub fn Dots(shown: Shown, links: Vec<Link>, frame: Frame, follows: Memo<bool>) -> impl IntoView {
    let sky = NodeRef::<leptos::html::Div>::new();
    let ways = StoredValue::new(links.clone());
    // Between more than five nodes, there is only room for signs.
    let is_short = links.len() > 10;
    Effect::new(move || {
        let Some(sky) = sky.get() else {
            return;
        };
        let flights = shown.flights();
        // The map shows every single message, or isn't visible.
        if untrack(|| shown.simulation(Moment::is_slow) || !follows.get()) {
            return;
        }
        for flight in &flights {
            if sky.child_element_count() >= DOTS_MAX {
                return;
            }
            if let Some(way) = way(&links, frame, (flight.from, flight.to)) {
                fly(&sky, flight, way);
            }
        }
    });
    let labels = move || {
        let way = |from, to| ways.with_value(|links| way(links, frame, (from, to)));
        let scene = shown.scene().unwrap_or_default();
        let of_scene = scene.messages.iter().filter_map(|it| {
            let way = way(it.from, it.to)?;
            Some(Label::of_scene(*it, scene.at_ms, way, is_short))
        });
        let of_line = shown.letter().and_then(|it| {
            let way = way(it.from, it.to)?;
            Some(Label::of_line(&it, way, is_short))
        });
        of_scene.chain(of_line).collect::<Vec<_>>()
    };
    view! {
        <div class="dots" node_ref=sky aria-hidden="true" hidden=move || shown.is_past()></div>
        <div class="votes" class:short=is_short aria-hidden="true" translate="no">
            // New elements for each moment, because each moves only once.
            <For each=labels key=|it| it.key let:label>{label.draw()}</For>
        </div>
    }
}

/// A message of a replay, or of another program's run: it moves slowly, and says what it is.
#[derive(Clone, Debug)]
struct Label {
    /// Its moment, its sender and its receiver.
    key: (u64, u64, u64),
    class: &'static str,
    words: String,
    lost: bool,
    /// From which to which part of its way it moves.
    parts: [f64; 2],
    way: Way,
}

impl Label {
    fn of_scene(message: Message, at_ms: f64, way: Way, is_short: bool) -> Self {
        let [near, far] = VOTE;
        let (class, parts) = match message.says {
            Says::AsksForVote | Says::Entry => ("asks", [near, far]),
            Says::Committed => ("yes", [near, far]),
            Says::Votes | Says::Stored => ("yes", [1.0 - far, 1.0 - near]),
            Says::Refuses => ("no", [1.0 - far, 1.0 - near]),
        };
        let words = match is_short {
            true => message.says.sign(),
            false => message.says.word(),
        };
        Self {
            key: (at_ms.to_bits(), message.from, message.to),
            class,
            words: words.to_owned(),
            lost: message.lost,
            parts,
            way,
        }
    }

    /// A program writes a line when it sends or gets a message.
    fn of_line(letter: &Letter, way: Way, is_short: bool) -> Self {
        let words = match (is_short, letter.kind.is_empty()) {
            (true, _) => "•".to_owned(),
            (false, true) => "message".to_owned(),
            (false, false) => letter.kind.chars().take(KIND_MAX).collect(),
        };
        Self {
            key: (letter.at_ms.to_bits(), letter.from, letter.to),
            class: "asks",
            words,
            lost: letter.fate == Fate::Lost,
            parts: match letter.fate {
                Fate::Sent | Fate::Lost => [0.3, 0.45],
                Fate::Received => [0.55, 0.7],
            },
            way,
        }
    }

    fn draw(self) -> impl IntoView {
        let [from, to] = self.parts.map(|part| self.way.at(part));
        let at = |part: f64| format!("{part:.2}");
        let letters = self.words.chars().count();
        // The others are equally wide.
        let wide = (letters > 6).then(|| format!("{:.1}em", letters as f64 * 0.66 + 1.0));
        view! {
            <b class=self.class class:lost=self.lost
                style=("--x0", at(from.0)) style=("--y0", at(from.1))
                style=("--x1", at(to.0)) style=("--y1", at(to.1))
                style=("--turn", format!("{:.0}deg", self.way.degrees)) style=("--wide", wide)>{self.words}</b>
        }
    }
}

fn fly(sky: &HtmlElement, flight: &Flight, way: Way) {
    let [from, to] = way.ends;
    let made = document().create_element("i");
    let Some(dot) = made.ok().and_then(|it| it.dyn_into::<HtmlElement>().ok()) else {
        return;
    };
    dot.set_class_name(&format!(
        "{}{}{}",
        flight.kind.name(),
        if flight.reply { " reply" } else { "" },
        if flight.lost { " lost" } else { "" }
    ));
    let style = dot.style();
    let places = [
        ("--x0", from.0),
        ("--y0", from.1),
        ("--x1", to.0),
        ("--y1", to.1),
    ];
    let placed = places
        .iter()
        .try_for_each(|(name, percent)| style.set_property(name, &format!("{percent:.2}")))
        .and_then(|()| style.set_property("--turn", &format!("{:.0}deg", way.degrees)));
    // If this fails, only a dot is missing.
    if placed.is_ok() && sky.append_child(&dot).is_ok() {
        set_timeout(
            move || dot.remove(),
            std::time::Duration::from_millis(FLIGHT_MS),
        );
    }
}

/// Explains the shapes, and the arc around a node.
#[component]
pub fn DotsLegend(shown: Shown) -> impl IntoView {
    let words = |kind| match kind {
        MessageKind::Heartbeat => "heartbeat",
        MessageKind::Append => "entries",
        MessageKind::Vote => "vote",
        MessageKind::Snapshot => "snapshot",
    };
    view! {
        <p class="legend dots-legend" aria-hidden="true" hidden=move || shown.viewing.get()>
            {MessageKind::ALL.map(|kind| view! {
                <span class="message"><i class=kind.name()></i>{words(kind)}</span>
            }).collect_view()}
            <span class="message" title="Replies have empty shapes"><i class="heartbeat reply"></i>"reply"</span>
            <span title="When it is empty, the node starts an election"><i class="timer"></i>"election timer"</span>
        </p>
    }
}
