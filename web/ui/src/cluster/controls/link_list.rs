//! The list of links: the state of each direction in words, and a form to change it.

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::{KeyboardEvent, SubmitEvent};

use super::Controls;
use super::actions::Actions;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::focus::focus;
use model::{ApiError, LinkFault};
use view_model::map::impairment::{ImpairmentKind, KINDS, MEASURES, Measure, deed, words};
use view_model::map::link_filter::{LISTED_MAX, LinkFilter};
use view_model::map::ring;
use view_model::map::ways::Ways;

/// The link in the list whose form is open, if any.
type Edited = RwSignal<Option<(u64, u64)>>;

#[component]
pub fn LinkList(controls: Controls, viewing: Memo<bool>) -> impl IntoView {
    let edited = Edited::new(None);
    let pairs = Memo::new(move |_| controls.live.members.with(|ids| ring::pairs(ids)));
    let count = move || {
        let faulty = controls.live.faults.with(Vec::len);
        match faulty {
            0 => "all work".to_owned(),
            n => format!("{n} of {} directions impaired", 2 * pairs.with(Vec::len)),
        }
    };
    let filter = RwSignal::new(LinkFilter::Impaired);
    let many = Memo::new(move |_| pairs.with(Vec::len) > LISTED_MAX);
    let shown = Memo::new(move |_| {
        let mut pairs = pairs.get();
        if many.get() {
            let which = filter.get();
            // Keep the link that is being edited.
            controls.live.faults.with(|faults| {
                pairs.retain(|pair| which.has(*pair, faults) || edited.get() == Some(*pair))
            });
        }
        pairs
    });
    let choose = move |ev| filter.set(LinkFilter::named(&event_target_value(&ev)));
    let choices = move || {
        let of = controls.live.members.get().into_iter().map(LinkFilter::Of);
        let all = [LinkFilter::Impaired]
            .into_iter()
            .chain(of)
            .chain([LinkFilter::All]);
        let option = |which: LinkFilter| {
            let words = match which {
                LinkFilter::Impaired => "impaired".to_owned(),
                LinkFilter::Of(id) => format!("of node {id}"),
                LinkFilter::All => "all".to_owned(),
            };
            view! {
                <option value=which.value() prop:selected=move || filter.get() == which>
                    {words}
                </option>
            }
        };
        all.map(option).collect_view()
    };
    view! {
        <section class="link-list" aria-labelledby="links-title">
            <div class="head">
                <h2 id="links-title">"Links now"</h2>
                <span
                    class="count"
                    data-testid="links-count"
                    data-claims=move || format!("impaired={}", controls.live.faults.read().len())
                >
                    {count}
                </span>
                <label class="which" hidden=move || !many.get()>
                    <span>"List"</span>
                    <select data-testid="links-listed" on:change=choose>
                        {choices}
                    </select>
                </label>
            </div>
            <p class="hint" hidden=move || !pairs.with(Vec::is_empty)>
                "A single node has no links."
            </p>
            <div hidden=move || viewing.get() || pairs.with(Vec::is_empty)>
                <ul class="links" data-testid="links" aria-label="Links by direction">
                    <For each=move || shown.get() key=|pair| *pair let:pair>
                        <Item controls pair edited />
                    </For>
                </ul>
                <p class="hint" hidden=move || !shown.with(Vec::is_empty)>
                    "Choose a node, or click a link on the map."
                </p>
            </div>
        </section>
    }
}

#[component]
fn Item(controls: Controls, pair: (u64, u64), edited: Edited) -> impl IntoView {
    let (a, b) = pair;
    let ways = controls.ways(pair);
    let there = Memo::new(move |_| ways.get().there);
    let back = Memo::new(move |_| ways.get().back);
    let open = Memo::new(move |_| edited.get() == Some(pair));
    let button = NodeRef::<html::Button>::new();
    let change = move |_| {
        let next = (!open.get_untracked()).then_some(pair);
        edited.set(next);
    };
    let escape = move |event: KeyboardEvent| {
        if event.key() == "Escape" && open.get_untracked() {
            event.prevent_default();
            edited.set(None);
            focus(button.get_untracked().as_ref());
        }
    };
    let form = format!("link-form-{a}-{b}");
    view! {
        <li on:keydown=escape>
            <div class="ways">
                <Way from=a to=b fault=there />
                <Way from=b to=a fault=back />
                <button
                    class="disclose"
                    type="button"
                    data-testid=format!("edit-link-{a}-{b}")
                    aria-label=format!("Change the link {a}–{b}")
                    aria-expanded=move || open.get().to_string()
                    aria-controls=form.clone()
                    node_ref=button
                    on:click=change
                >
                    "Change"
                </button>
            </div>
            <div id=form.clone() hidden=move || !open.get()>
                <Show when=move || open.get()>
                    <Editor controls pair ways />
                </Show>
            </div>
        </li>
    }
}

/// The state of one direction in words.
#[component]
fn Way(from: u64, to: u64, fault: Memo<LinkFault>) -> impl IntoView {
    view! {
        <p
            class=move || format!("way {}", ImpairmentKind::from_fault(&fault.get()).word())
            data-testid=format!("way-{from}-{to}")
        >
            <span class="label" aria-hidden="true">
                {from}
                "→"
                {to}
                " "
            </span>
            <span class="unseen">{format!("from {from} to {to}: ")}</span>
            {move || words(&fault.get())}
        </p>
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Direction {
    Both,
    There,
    Back,
}

const DIRECTIONS: [Direction; 3] = [Direction::Both, Direction::There, Direction::Back];

impl Direction {
    fn value(self) -> &'static str {
        match self {
            Self::Both => "both",
            Self::There => "there",
            Self::Back => "back",
        }
    }

    fn words(self, (a, b): (u64, u64)) -> String {
        match self {
            Self::Both => "both ways".to_owned(),
            Self::There => format!("from {a} to {b}"),
            Self::Back => format!("from {b} to {a}"),
        }
    }

    /// Whether the fault is in force in this direction.
    fn has(self, ways: Ways, fault: LinkFault) -> bool {
        let (there, back) = (
            ways.there.without_phase() == fault,
            ways.back.without_phase() == fault,
        );
        match self {
            Self::Both => there && back,
            Self::There => there,
            Self::Back => back,
        }
    }

    /// What the form shows at first: the state of this direction or, for both, the one that is
    /// faulty.
    fn fault(self, ways: Ways) -> LinkFault {
        match self {
            Self::There => ways.there,
            Self::Back => ways.back,
            Self::Both if ways.there == LinkFault::default() => ways.back,
            Self::Both => ways.there,
        }
    }
}

/// What is chosen and typed in the form.
#[derive(Clone, Copy)]
struct Draft {
    direction: RwSignal<Direction>,
    kind: RwSignal<ImpairmentKind>,
    typed: [RwSignal<String>; MEASURES.len()],
}

impl Draft {
    fn new() -> Self {
        Self {
            direction: RwSignal::new(Direction::Both),
            kind: RwSignal::new(ImpairmentKind::Works),
            typed: MEASURES.map(|_| RwSignal::new(String::new())),
        }
    }

    fn load(self, ways: Ways) {
        let fault = self.direction.get_untracked().fault(ways);
        self.kind.set(ImpairmentKind::from_fault(&fault));
        for (measure, typed) in MEASURES.iter().zip(self.typed) {
            typed.set(measure.typed(&fault));
        }
    }

    fn typed(self, of: Measure) -> String {
        let found = MEASURES.iter().zip(self.typed).find(|(m, _)| **m == of);
        found
            .map(|(_, typed)| typed.get_untracked())
            .unwrap_or_default()
    }
}

/// The form for a link, in the list or in the link's menu on the map.
#[component]
pub(super) fn Editor(
    controls: Controls,
    pair: (u64, u64),
    ways: Memo<Ways>,
    #[prop(optional)] menu: Option<Actions>,
) -> impl IntoView {
    let (a, b) = pair;
    let action = menu.map_or_else(ActionStatus::keeping, |menu| menu.inside);
    let draft = Draft::new();
    draft.load(ways.get_untracked());
    // The last fault that was set, until the link changes.
    let done = StoredValue::new(None::<(Direction, LinkFault)>);
    // The last fault that was asked for here.
    let asked = StoredValue::new(None::<(Direction, LinkFault)>);
    Effect::new(move |before: Option<Ways>| {
        let ways = ways.get();
        let outdated = |(direction, fault): (Direction, LinkFault)| !direction.has(ways, fault);
        if done.get_value().is_some_and(outdated) {
            done.set_value(None);
            action.clear();
        }
        // Something else has changed the link, so the form shows its new state.
        let is_own = asked
            .get_value()
            .is_some_and(|(to, fault)| to.has(ways, fault));
        if !is_own && before.is_some_and(|before| before != ways) {
            asked.set_value(None);
            draft.load(ways);
        }
        ways
    });
    let turn = move |ev| {
        let value = event_target_value(&ev);
        if let Some(direction) = DIRECTIONS.into_iter().find(|d| d.value() == value) {
            draft.direction.set(direction);
            draft.load(ways.get_untracked());
        }
    };
    let choose = move |ev| {
        if let Some(kind) = ImpairmentKind::named(&event_target_value(&ev)) {
            draft.kind.set(kind);
        }
    };
    let set = move |event: SubmitEvent| {
        event.prevent_default();
        match draft.kind.get_untracked().fault(|of| draft.typed(of)) {
            Ok(fault) => {
                let direction = draft.direction.get_untracked();
                done.set_value(None);
                asked.set_value(Some((direction, fault)));
                let change = async move {
                    let said = apply(controls, pair, direction, fault).await?;
                    // The form may be closed by now.
                    done.try_set_value(Some((direction, fault)));
                    Ok(said)
                };
                match menu {
                    Some(menu) => menu.run(change),
                    None => action.run(change),
                }
            }
            Err(wanted) => action.refuse(wanted),
        }
    };
    let fields = MEASURES.iter().zip(draft.typed).map(|(&measure, typed)| {
        let wanted = move || draft.kind.get().measures().contains(&measure);
        let hook = format!("link-{measure:?}").to_ascii_lowercase();
        view! {
            <label class="number" title=measure.meaning() hidden=move || !wanted()>
                <span>{measure.label()}", "{measure.unit()}</span>
                <input class="data few" inputmode="decimal" data-testid=hook bind:value=typed />
            </label>
        }
    });
    view! {
        <form class="choosers" on:submit=set autocomplete="off" aria-label=format!("Change the link {a}–{b}")>
            <label>
                <span>"Direction"</span>
                <select data-testid="link-direction" on:change=turn>
                    {DIRECTIONS
                        .map(|d| {
                            view! {
                                <option value=d.value() prop:selected=move || draft.direction.get() == d>
                                    {d.words(pair)}
                                </option>
                            }
                        })
                        .collect_view()}
                </select>
            </label>
            <label>
                <span>"State"</span>
                <select data-testid="link-state" on:change=choose>
                    {KINDS
                        .map(|kind| {
                            view! {
                                <option value=kind.word() prop:selected=move || draft.kind.get() == kind>
                                    {kind.word()}
                                </option>
                            }
                        })
                        .collect_view()}
                </select>
            </label>
            {fields.collect_view()}
            <button type="submit" data-testid="link-set">
                "Set"
            </button>
            <ActionMessage action hook="link-told" />
        </form>
    }
}

/// Sets one direction or both. The sentence says how the link behaves now.
async fn apply(
    controls: Controls,
    (a, b): (u64, u64),
    direction: Direction,
    fault: LinkFault,
) -> Result<String, ApiError> {
    let directions = match direction {
        Direction::Both => vec![(a, b), (b, a)],
        Direction::There => vec![(a, b)],
        Direction::Back => vec![(b, a)],
    };
    controls.set_links(directions, fault).await?;
    let does = deed(&fault);
    Ok(match direction {
        Direction::Both => format!("The link {a}–{b} {does}, both ways."),
        one => format!("The link {} {does}.", one.words((a, b))),
    })
}
