//! Everything below the bar.

use leptos::prelude::*;

use super::column::Column;
use super::panels::Panels;
use super::state::AppState;
use crate::app::openers::{DiagramSwitch, Openers, TimelineOpeners};
use crate::cluster::controls::stop_time::StopTime;
use crate::cluster::details::DetailsButton;
use crate::cluster::diagram::Diagram;
use crate::cluster::inside::Inside;
use crate::cluster::logs::Logs;
use crate::cluster::map::Map;
use crate::cluster::map::menu::MapForms;
use crate::cluster::time_bar::View;
use crate::cluster::time_bar::bar::TimeBar;
use crate::cluster::timeline::{Sources, Timeline};
use crate::experiments::endurance::Endurance;
use crate::experiments::measure::Measuring;
use crate::lessons::exercise;
use crate::state::navigation::Navigation;
use crate::state::repeating::Repeating;
use crate::state::shown::entry::EntrySelection;
use crate::state::shown::keys::KeySource;
use crate::state::shown::marked::Marked;
use crate::widgets::action::ActionStatus;
use crate::widgets::highlight::mark_node;
use view_model::navigation::panel::Panel;

#[component]
pub fn Lab(app: AppState, below_map: ActionStatus) -> impl IntoView {
    let AppState {
        client,
        live,
        reports,
        shown,
        player,
        controls,
        guide,
        summary,
        requests,
        ..
    } = app;
    let (capabilities, virtual_time, settings) =
        (shown.capabilities, live.virtual_time, reports.settings);
    let (marked, keys) = (Marked::new(shown), KeySource::new(client, shown));
    let selection = EntrySelection::new(client, shown);
    let time = View::new(player, live);
    let measuring = Measuring::new(client, controls, live);
    let exercise_form = move |menu| exercise::form(menu, client, live, controls);
    provide_context(MapForms(Callback::new(exercise_form)));
    let details = RwSignal::new(false);
    let diagram = DiagramSwitch::new(shown);
    if !shown.is_puzzle {
        diagram.open_when_needed(shown, settings, virtual_time);
    }
    // The paper's rules enlarge the map. It stays large, so that nothing moves while people compare the rules.
    let is_for_projector = Memo::new(move |was| was == Some(&true) || shown.is_paper.get());
    let navigation = Navigation::get();
    let sources = Sources {
        client,
        player,
        controls,
        time,
    };
    let has_timeline = Memo::new(move |_| {
        navigation.shows_timeline() && !shown.foreign.get() && live.endurance.read().is_none()
    });
    let is_strip = Memo::new(move |_| {
        navigation.inspected_node().is_some()
            || has_timeline.get()
            || navigation.panel() == Some(Panel::Measure)
            || live.endurance.read().is_some() && !shown.is_past()
    });
    view! {
        <main
            class="lab"
            class:machines=!capabilities.control
            class:foreign=shown.foreign
            class:saved=shown.viewing
            class:puzzle=shown.is_puzzle
            class:paper-rules=shown.is_paper
            class:projector=is_for_projector
            class:messages=diagram.is_open
            class:panel-below=move || navigation.panel().is_some_and(Panel::is_below_map)
            class:measure-open=move || navigation.panel() == Some(Panel::Measure)
            class:inside-open=move || navigation.inspected_node().is_some()
            class:timeline-open=has_timeline
            on:pointerover=|event| mark_node(&event)
        >
            <Map shown controls details marked is_strip request=requests.shown action=below_map />
            <Inside client shown controls guide_step=guide.step />
            {capabilities
                .logs
                .then(|| {
                    view! {
                        <Logs shown selection named=guide.entry labels=guide.labels details marked is_covered=has_timeline>
                            <div class="openers">
                                <Openers shown diagram />
                                <DetailsButton details />
                            </div>
                        </Logs>
                    }
                })}
            <Timeline sources is_open=has_timeline repeating=Repeating::get()>
                <TimelineOpeners shown diagram />
            </Timeline>
            <Diagram player client selection details is_open=diagram.is_open />
            <Endurance client board=live.endurance lesson=guide.experiment />
            <Column app marked keys selection measuring diagram />
            <TimeBar player client virtual_time time summary>
                {capabilities.disks.then(|| view! { <StopTime controls /> })}
            </TimeBar>
            <Show when=move || !shown.is_puzzle>
                <Panels app keys measuring sources />
            </Show>
        </main>
    }
}
