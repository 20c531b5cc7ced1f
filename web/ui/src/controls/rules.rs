//! Chooses the rules, the election timeout, and the delay and loss of all links.

use leptos::prelude::*;
use tabraft::node::{ELECTION_TICKS, Rules};

use super::Controls;
use super::selected::{Selected, Selection};
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::signal::set_if_changed;
use model::settings::Settings;
use model::simulated::{SLOW, ToSimulation};
use model::{Change, FaultyLink, LinkFault};
use view_model::map::ring::pairs;
use view_model::map::ways::Ways;

impl Controls {
    fn configure(self, change: Change, action: ActionStatus) {
        let cluster = self.client.cluster();
        action.run(async move {
            cluster.control()?.settings.configure(change).await?;
            set_if_changed(self.settings, cluster.page.settings());
            Ok(String::new())
        });
    }

    fn set_rules(self, rules: Rules, action: ActionStatus) {
        let moment = self.client.cluster().time.moment();
        if let Some(moment) =
            moment.filter(|_| rules.is_paper && !self.settings.read_untracked().is_paper)
        {
            self.client
                .direct(&ToSimulation::Play(moment.plays, moment.speed.min(SLOW)));
        }
        let change = self.settings.read_untracked().change_to(rules);
        self.configure(change, action);
    }

    /// All directions of links that aren't cut.
    fn uncut_links(self) -> Vec<FaultyLink> {
        // The signal is a frame behind, so a quick second change would undo the first.
        self.live.faults.track();
        let faults = self.client.cluster().kind.faults();
        let directions = pairs(&self.live.members.get())
            .into_iter()
            .flat_map(|(a, b)| [(a, b), (b, a)]);
        let links = directions.map(|(from, to)| FaultyLink {
            from,
            to,
            fault: Ways::new((from, to), &faults).there,
        });
        links.filter(|link| !link.fault.is_cut()).collect()
    }
}

#[component]
pub fn RulesButton(
    controls: Controls,
    selected: Selected,
    viewing: Memo<bool>,
    #[prop(into)] is_past: Signal<bool>,
) -> impl IntoView {
    let name = move || match controls.settings.read().rules() {
        Rules::PRODUCTION => ("Production", ": production"),
        Rules::PAPER => ("Paper", ": paper"),
        _ => ("Mixed", ": mixed"),
    };
    view! {
        <button class="quiet opens-form rules-open" type="button" data-testid="rules" aria-haspopup="dialog" hidden=viewing
            aria-expanded=move || selected.is(Selection::Rules).to_string() on:click=move |_| selected.toggle(Selection::Rules)>
            // The past may have had other rules. A cluster's own are read with its members.
            "Rules"<span style:visibility=move || (is_past.get() || controls.live.members.read().is_empty()).then_some("hidden")
                class:unseen=move || controls.settings.read().rules() == Rules::PRODUCTION data-claims=move || name().0>{move || name().1}</span>
        </button>
    }
}

#[component]
pub fn RulesForm(controls: Controls) -> impl IntoView {
    let action = ActionStatus::keeping();
    let rules = Memo::new(move |_| controls.settings.read().rules());
    let set = move |all: Rules, hook: &'static str, name: &'static str, about: &'static str| {
        view! {
            <label class="check">
                <input type="radio" name="rules" data-testid=hook prop:checked=move || rules.get().is_paper == all.is_paper
                    on:change=move |_| controls.set_rules(all, action) />
                <span><b>{name}</b>" "{about}</span>
            </label>
        }
    };
    let switch = move |field: fn(&mut Rules) -> &mut bool,
                       hook: &'static str,
                       name: &'static str,
                       about: &'static str| {
        let change = move |event| {
            let mut next = rules.get_untracked();
            *field(&mut next) = event_target_checked(&event);
            controls.set_rules(next, action);
        };
        view! {
            <label class="check">
                <input type="checkbox" data-testid=hook prop:checked=move || *field(&mut rules.get()) on:change=change />
                <span><b>{name}</b>" "{about}</span>
            </label>
        }
    };
    let all_links = move |field: fn(&mut LinkFault) -> &mut f64| {
        let value = Signal::derive(move || {
            let mut values = controls
                .uncut_links()
                .into_iter()
                .map(|mut link| *field(&mut link.fault));
            let first = values.next().unwrap_or_default();
            values.all(|value| value == first).then_some(first)
        });
        let choose = Callback::new(move |value| {
            let mut links = untrack(|| controls.uncut_links());
            links
                .iter_mut()
                .for_each(|link| *field(&mut link.fault) = value);
            action.run(async move {
                controls
                    .client
                    .cluster()
                    .control()?
                    .links
                    .set(links)
                    .await
                    .map(|()| String::new())
            });
        });
        (value, choose)
    };
    let tick = (
        Signal::derive(move || Some(controls.settings.read().tick_ms as f64)),
        Callback::new(move |ms: f64| {
            controls.configure(Change::of(&[("tick_ms", &ms.to_string())]), action)
        }),
    );
    let timeout = |tick_ms: f64| {
        let least = tick_ms * ELECTION_TICKS as f64;
        format!("≈ {least}–{} ms", 2.0 * least)
    };
    view! {
        {set(Rules::PAPER, "rules-paper", "The paper.", "Nodes wait for their election timeout. Time is slow, and a write is sent once.")}
        {set(Rules::PRODUCTION, "rules-production", "Production.", "Pre-vote and check quorum are on, and writes are retried.")}
        {switch(|rules| &mut rules.pre_vote, "pre-vote", "Pre-vote.",
            "After a timeout, a node asks whether it could win before it raises its term.")}
        {switch(|rules| &mut rules.check_quorum, "check-quorum", "Check quorum.",
            "A leader without a majority steps down. A node that hears its leader ignores candidates.")}
        {move || shortcuts(&controls.settings.read()).map(|words| view! { <p class="hint"><b>"Only in tabraft."</b>" "{words}</p> })}
        <NumberChoice name="Election timeout" hook="timeout" values=&[15.0, 50.0, 200.0] label=timeout state=tick />
        <NumberChoice name="Delay added to all links" hook="all-delay" values=&[0.0, 50.0, 150.0, 500.0, 2_000.0]
            label=|ms| format!("{ms} ms") state=all_links(|fault| &mut fault.delay_ms) />
        <NumberChoice name="Loss on all links" hook="all-loss" values=&[0.0, 10.0, 30.0, 60.0]
            label=|percent| format!("{percent} %") state=all_links(|fault| &mut fault.loss_pct) />
        <a href="?engine=sim&rules=paper&logs=1-1-1-1-1" data-testid="first-election">"Simulate a first election"</a>
        <ActionMessage action hook="rules-told" />
    }
}

/// What nodes do because they share a browser. A simulation and a room have fewer shortcuts than tabs.
fn shortcuts(settings: &Settings) -> Option<&'static str> {
    match (settings.succession, settings.salvage) {
        _ if settings.is_paper => None,
        (true, true) => {
            Some("Nodes are told when the leader crashes. They read its disk and elect at once.")
        }
        (true, false) => Some("Nodes are told when the leader crashes, and elect at once."),
        (false, true) => Some("Nodes are told when the leader crashes, and read its disk."),
        (false, false) => None,
    }
}

/// `state` has the value in force, if there is only one, and what changes it.
#[component]
fn NumberChoice(
    name: &'static str,
    hook: &'static str,
    values: &'static [f64],
    label: fn(f64) -> String,
    state: (Signal<Option<f64>>, Callback<f64>),
) -> impl IntoView {
    let (current, choose) = state;
    let is_other = move || current.get().is_none_or(|value| !values.contains(&value));
    let option = |&value: &f64| view! { <option value=value prop:selected=move || current.get() == Some(value)>{label(value)}</option> };
    view! {
        <label class="pair">
            <span>{name}</span>
            <select data-testid=hook on:change=move |event| _ = tabraft::decimal::parse(&event_target_value(&event)).map(|value| choose.run(value))>
                {values.iter().map(option).collect_view()}
                <option value="" hidden prop:selected=is_other>{move || current.get().map_or("various".to_owned(), label)}</option>
            </select>
        </label>
    }
}
