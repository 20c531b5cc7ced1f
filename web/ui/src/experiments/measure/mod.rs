//! *Measure*: the [`form`] that starts trials, the timeline, the [`results`] with a [`table`] for each run, and one [`trial`] in detail.

mod form;
mod results;
mod table;
mod trial;

use leptos::prelude::*;

use self::form::Form;
use self::results::Results;
use crate::cluster::controls::Controls;
use crate::cluster::timeline::{Sources, Timeline};
use crate::experiments::load::Load;
use crate::experiments::load::speed::Speed;
use crate::panels::frame::PanelFrame;
use crate::panels::share::Sharing;
use crate::state::live::{Client, Live};
use crate::state::load_form::LoadForm;
use crate::state::navigation::Navigation;
use crate::widgets::action::ActionStatus;
use model::Faults;
use model::api::speed;
use model::experiments::fault::Fault;
use model::experiments::ledger::Ledger;
use model::experiments::measure::plan::{Plan, Question};
use model::experiments::set_up::SetUp;
use tab::measure::Progress;
use view_model::measure::{repairs, words};
use view_model::navigation::panel::Panel;
use view_model::time_bar::axis::Zoom;

/// Starts measurements. Cheap to copy.
#[derive(Clone, Copy)]
pub struct Measuring {
    client: Client,
    controls: Controls,
    navigation: Navigation,
    progress: RwSignal<Option<Progress>>,
    /// What a measurement would repair if it started now.
    needed_repairs: Memo<Faults>,
    set_up: RwSignal<SetUp>,
    /// The question that is being answered.
    question: RwSignal<Option<(Question, Fault)>>,
    action: ActionStatus,
}

impl Measuring {
    /// Opens the panel if the page's address has a set-up.
    pub fn new(client: Client, controls: Controls, live: Live) -> Self {
        let linked = client
            .cluster()
            .page
            .settings()
            .measure
            .filter(|_| client.capabilities().disks);
        let action = ActionStatus::keeping();
        let navigation = Navigation::get();
        if linked.is_some() {
            navigation.open_panel(Panel::Measure);
        }
        // A measurement acts on the present, even if the page shows the past.
        let needed_repairs = Memo::new(move |_| {
            let activities = controls.activities.read();
            // The faults of a running measurement or experiment aren't the visitor's.
            if activities
                .iter()
                .any(|activity| activity.kind.is_exclusive())
            {
                return Faults::default();
            }
            Faults::new(&live.status_with_wiped(), &live.faults.read(), &[]).without_slow_links()
        });
        Self {
            client,
            controls,
            navigation,
            progress: live.measuring,
            needed_repairs,
            set_up: expect_context::<Sharing>().set_up,
            question: RwSignal::new(None),
            action,
        }
    }

    /// Repeats a failover that a person has just seen. If its fault isn't known, this only opens the panel.
    pub fn repeat(self, fault: Option<Fault>) {
        self.navigation.open_panel(Panel::Measure);
        if let Some(fault) = fault {
            self.set_up.set(SetUp {
                fault,
                ..SetUp::default()
            });
            self.ask(Question::Servers, fault);
        }
    }

    /// Says which faults a measurement would repair first. Show it beside every control that starts one.
    pub fn announce_repairs(self, subject: &str) -> Option<String> {
        repairs::announcement(subject, &self.needed_repairs.read())
    }

    fn ask(self, question: Question, fault: Fault) {
        self.start(question.plan(&self.controls.editable.get_untracked(), fault));
    }

    fn start(self, plan: Plan) {
        let measure = self.client.cluster().measure;
        if measure.progress().is_some() {
            return;
        }
        let fault = plan.rows.last().map(|row| row.failure.fault);
        self.question.set(plan.question.zip(fault));
        self.action.run(async move {
            let repairs = !plan.rows.is_empty();
            let rows = measure.run(&plan, repairs, &|| false).await;
            self.question.set(None);
            Ok(words::summary(&rows?))
        });
    }

    fn runs(self) -> bool {
        self.progress.read().is_some()
    }
}

/// The panel covers the counter of *Keep writing*, so it shows its children, another counter, once that has been on.
#[component]
pub fn Measure(
    measuring: Measuring,
    sources: Sources,
    speed: RwSignal<Option<(speed::Load, speed::Figures)>>,
    ledger: RwSignal<Ledger>,
    children: ChildrenFn,
) -> impl IntoView {
    let (
        Measuring {
            client, navigation, ..
        },
        shown,
    ) = (measuring, sources.player.shown);
    let has_trials = shown.capabilities.disks;
    let is_open = Memo::new(move |_| navigation.panel() == Some(Panel::Measure));
    let is_behind_replay = move || navigation.panel_behind_replay() == Some(Panel::Measure);
    let has_load = LoadForm::get().is_open;
    let runs = Memo::new(move |_| measuring.runs());
    // A trial is over within seconds, and would be a thin line in a longer span.
    Effect::new(move |_| {
        if runs.get() {
            sources.time.zoom.set(Zoom::Seconds30);
        }
    });
    // A measurement pauses the counter, and needs the room.
    let has_counter = Memo::new(move |had: Option<&bool>| {
        is_open.get() && !measuring.runs() && (had == Some(&true) || ledger.read().is_on)
    });
    let toggle_load = move |event: leptos::ev::MouseEvent| {
        has_load.update(|has| *has = !*has);
        let button = event_target::<web_sys::Element>(&event);
        request_animation_frame(move || button.scroll_into_view());
    };
    let title = view! { <p class="title">{if has_trials { "What does a failure cost?" } else { "Measure" }}</p> };
    view! {
        <PanelFrame panel=Panel::Measure viewing=shown.viewing tabs=title.into_any()>
            <div class="set-up" class:running=move || measuring.runs()>
                {has_trials
                    .then(|| {
                        view! {
                            <Form measuring shown />
                            <div class="part">
                                <button
                                    class="quiet disclose"
                                    type="button"
                                    data-testid="load-open"
                                    aria-controls="load"
                                    aria-expanded=move || has_load.get().to_string()
                                    on:click=toggle_load
                                >
                                    "Load and speed test"
                                </button>
                            </div>
                        }
                    })}
                <div id="load" hidden=move || !has_load.get()>
                    <Load client />
                    <Speed client measured=speed />
                </div>
            </div>
            <div class="results">
                <Timeline sources is_open>
                    <h3>"Timeline"</h3>
                </Timeline>
                {move || has_counter.get().then(|| children())}
                <Show when=move || has_trials && (is_open.get() || is_behind_replay())>
                    <Results measuring />
                </Show>
            </div>
        </PanelFrame>
    }
}
