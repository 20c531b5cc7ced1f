//! The ways to pass an experiment on: links, a table and the recording. The menu *Share* and the panel of files both show them.

use futures_util::future::{FutureExt, LocalBoxFuture};
use leptos::prelude::*;
use leptos::web_sys::{HtmlElement, MouseEvent};

use super::copy_link::{about_link, copy_or_ask, copy_text, link_label, local_note};
use crate::state::live::Client;
use crate::state::navigation::Navigation;
use crate::state::repeating::Repeating;
use crate::state::results::Results;
use crate::state::shown::player::Player;
use crate::widgets::action::{ActionMessage, ActionStatus, Said};
use crate::widgets::save;
use crate::widgets::time::{date_and_zone, time_of_day};
use browser::clock::{recording_ms, wall_ms};
use browser::engine::user_agent;
use model::experiments::repeat::Plan;
use model::experiments::repeat::link::{Link, query_and_fragment};
use model::experiments::set_up::SetUp;
use model::settings::Engine;
use model::{ApiError, label};
use tab::page::{address, files};
use view_model::measure::words::link_lacks;
use view_model::navigation::control::Control;
use view_model::navigation::open::Menu;
use view_model::navigation::panel::Panel;
use view_model::repeat::capture::Capture;
use view_model::repeat::comparison::Comparison;
use view_model::repeat::kept::Disturbance;
use view_model::repeat::{edit, words};
use view_model::results::conditions::{browser_name, build_name};
use view_model::results::markdown::markdown;

const STEPS_LINK: &str = "Copy a link that runs these steps";

/// Where the menu *Share* is. A page has it only once.
#[derive(Clone, Copy, PartialEq)]
pub enum Place {
    List,
    Card,
    Measure,
}

/// Makes the links and the table. The page provides it as a context. Cheap to copy.
#[derive(Clone, Copy)]
pub struct Sharing {
    client: Client,
    player: Player,
    results: Results,
    repeating: Option<Repeating>,
    place: Memo<Place>,
    /// The form of *Measure*.
    pub set_up: RwSignal<SetUp>,
    /// Leaves this cluster for the page at a URL.
    leave_for: Callback<String>,
}

impl Sharing {
    pub fn provide(client: Client, player: Player, results: Results, leave_for: Callback<String>) {
        let (navigation, repeating) = (Navigation::get(), Repeating::get());
        let place = Memo::new(move |_| match navigation.panel() {
            Some(Panel::Measure) if client.capabilities().disks => Place::Measure,
            _ if repeating.is_some() => Place::Card,
            _ => Place::List,
        });
        provide_context(Self {
            client,
            player,
            results,
            repeating,
            place,
            set_up: RwSignal::new(client.cluster().page.settings().measure.unwrap_or_default()),
            leave_for,
        });
    }

    fn engine(self) -> Engine {
        self.client.cluster().page.settings().engine
    }

    fn capture(self) -> Result<Capture, ApiError> {
        let cluster = self.client.cluster();
        let (now, settings) = (cluster.control()?.situation(), cluster.page.layers().own());
        // The rows change when something is done.
        self.results.rows.track();
        let span = self.results.began_ms()..recording_ms();
        Ok(self
            .player
            .live_history(|history| Capture::new(&history.actions, span, &now, &settings)))
    }

    /// Whether somebody has done something besides the card's steps. That is always so on other pages.
    fn has_own_actions(self) -> bool {
        self.results.rows.track();
        let began_ms = self.results.began_ms();
        self.repeating.is_none()
            || self.player.live_history(|history| {
                let mut entries = history.actions.entries().iter();
                entries.any(|done| done.at_ms >= began_ms && Disturbance::of(done).is_some())
            })
    }

    /// The ticked runs, unless a recording has taken their place.
    fn comparison(self) -> Option<Comparison> {
        self.repeating?
            .comparison
            .get()
            .filter(|_| !self.player.shown.viewing.get())
    }

    /// The link to the card's steps, or else to what the list shows.
    async fn link(self) -> Result<String, ApiError> {
        match self.repeating {
            _ if self.engine() == Engine::Simulated => self.client.cluster().kind.link(None).await,
            Some(repeating) => url(&repeating.visit.read_untracked().steps),
            None => url(&text_of_own(untrack(|| self.capture())?.plan)?),
        }
    }

    async fn pair_link(self) -> Result<String, ApiError> {
        let text = untrack(|| self.comparison())
            .map_or(Err("None is ticked.".to_owned()), |it| it.link().write());
        url(&text.map_err(|why| {
            ApiError::bad_argument(format!("The runs don't fit into one link. {why}"))
        })?)
    }

    /// The link to the form of *Measure*, with the cluster's settings.
    async fn measurement_link(self) -> Result<String, ApiError> {
        let links = self.client.cluster().page.layers().own().all_links;
        let set_up = SetUp {
            link_delay_ms: links.delay_ms,
            loss_pct: links.loss_pct,
            ..self.set_up.get_untracked()
        };
        let link = self.client.cluster().kind.link(None).await?;
        Ok(format!("{link}&measure={set_up}"))
    }

    /// What that link leaves out, as a sentence.
    fn measurement_lacks(self) -> Option<String> {
        let control = self.client.cluster().control().ok()?;
        Some(link_lacks(
            &control.situation(),
            control.tabs_with_members(),
        ))
    }

    /// Puts what the list shows into the card, which an ordinary page doesn't have.
    fn edit(self) -> Result<String, ApiError> {
        let steps = text_of_own(edit::for_card(untrack(|| self.capture())?.plan))?;
        let Some(repeating) = self.repeating else {
            self.leave_for.run(url(&steps)?);
            return Ok(String::new());
        };
        repeating.change(|visit| visit.change(steps));
        Ok("The card now has these steps.".to_owned())
    }

    fn table(self) -> String {
        if let Some((repeating, comparison)) = self.repeating.zip(untrack(|| self.comparison())) {
            return comparison.markdown(
                &date_and_zone(comparison.began_ms()),
                repeating.round.get_untracked(),
            );
        }
        let rows = self.results.shown.get_untracked();
        let run = untrack(|| self.player.run());
        let began_ms = rows.first().map(|row| row.at_ms);
        let mut facts = Vec::new();
        match &run {
            // The times of another program's trace may have no date.
            Some(run) if run.verdict.is_some() => {}
            Some(run) => {
                facts.push(("Recording saved on", date_and_zone(run.about.saved_ms)));
                facts.push(("Saved by", build_name(&run.about.build)));
            }
            None => {
                let is_simulated = self.engine() == Engine::Simulated;
                let at_ms = began_ms.filter(|_| !is_simulated).unwrap_or_else(wall_ms);
                facts.push((
                    if is_simulated { "Simulated on" } else { "Date" },
                    date_and_zone(at_ms),
                ));
                let version = env!("CARGO_PKG_VERSION");
                facts.push((
                    "Build",
                    format!("tabraft {version}, {}", build_name(&files::build())),
                ));
                facts.extend(browser_name(&user_agent()).map(|name| ("Browser", name)));
            }
        }
        let status = began_ms.and_then(|at_ms| {
            self.player
                .history(|history| history.status_at(at_ms.next_down(), ""))
        });
        facts.extend(status.map(|status| {
            (
                "Nodes at the start",
                status.ids(|node| node.member).len().to_string(),
            )
        }));
        markdown(&rows, &facts, time_of_day)
    }
}

fn url(steps: &str) -> Result<String, ApiError> {
    address::with_rest(&query_and_fragment(steps))
}

/// The text of the link to the visitor's own actions.
fn text_of_own(plan: Plan) -> Result<String, ApiError> {
    Link::from(plan).write().map_err(|why| {
        ApiError::bad_argument(format!(
            "This experiment doesn't fit into a link. {why} Press “{}”, and do a shorter one.",
            label!(clear)
        ))
    })
}

/// The button *Share* and its menu, if this is their place now.
#[component]
pub fn ShareMenu(place: Place) -> impl IntoView {
    let present = expect_context::<Sharing>().place;
    move || (present.get() == place).then(|| view! { <ShareButton /> }.into_any())
}

#[component]
fn ShareButton() -> impl IntoView {
    let navigation = Navigation::get();
    let is_open = Memo::new(move |_| navigation.is_open(Menu::Share));
    // The list scrolls, and would clip the menu. So the menu lies over the page, at the corner of its button.
    let corner = RwSignal::new((0.0, 0.0));
    let toggle = move |event: MouseEvent| {
        let button = event_target::<HtmlElement>(&event).get_bounding_client_rect();
        corner.set((button.right(), button.bottom()));
        navigation.toggle_menu(Menu::Share);
    };
    view! {
        <button
            class="link opens-form drops"
            type="button"
            data-testid=Control::Share.test_id()
            aria-haspopup="dialog"
            aria-expanded=move || is_open.get().to_string()
            on:click=toggle
        >
            "Share"
        </button>
        <Show when=move || is_open.get()>
            <div
                class="card raised menu share-menu"
                role="dialog"
                aria-label="Share"
                style=("--x", move || format!("{}px", corner.get().0))
                style=("--y", move || format!("{}px", corner.get().1))
            >
                <ShareItems hooks=["results-link", "results-table", "results-save", "results-told"] is_shown=is_open />
            </div>
        </Show>
    }
}

#[component]
pub fn ShareItems(
    /// The test ids of the three buttons, and of their result.
    hooks: [&'static str; 4],
    /// While the items are hidden, they don't follow the list.
    is_shown: Memo<bool>,
) -> impl IntoView {
    let sharing = expect_context::<Sharing>();
    let (client, engine, viewing) = (
        sharing.client,
        sharing.engine(),
        sharing.player.shown.viewing,
    );
    let [link_hook, table_hook, save_hook, told_hook] = hooks;
    let action = ActionStatus::keeping();
    // The table that the browser has refused to copy.
    let refused = RwSignal::new(None::<String>);
    let has_card = sharing.repeating.is_some();
    let (label, about) = match engine {
        Engine::Tabs if has_card => (
            STEPS_LINK,
            Some(format!("The card's settings and steps.{}", local_note())),
        ),
        Engine::Tabs => (
            STEPS_LINK,
            Some(format!(
                "The faults, repairs and settings, with their timing. Your keys and single writes aren't included.{}",
                local_note()
            )),
        ),
        Engine::Simulated => (link_label(engine), Some(about_link(client))),
        Engine::Room | Engine::Etcd => ("", None),
    };
    let offers_link = about.is_some();
    // A measurement isn't among the steps, so its own link takes the place of theirs.
    let is_measure = Memo::new(move |_| sharing.place.get() == Place::Measure && !viewing.get());
    let offers_edit = Memo::new(move |_| {
        is_shown.get()
            && engine == Engine::Tabs
            && !viewing.get()
            && !is_measure.get()
            && sharing.has_own_actions()
    });
    let remarks = Memo::new(move |_| {
        let capture = offers_edit.get().then(|| sharing.capture())?.ok()?;
        Some(words::remarks(&capture).join(" "))
    });
    let comparison = Memo::new(move |_| sharing.comparison());
    let pair = Memo::new(move |_| {
        let comparison = comparison.read();
        let [a, b] = comparison.as_ref()?.pair()?;
        Some(format!(
            "Copy a link that compares {} and {}",
            a.letter, b.letter
        ))
    });
    let copy = move |link: LocalBoxFuture<'static, Result<String, ApiError>>| {
        refused.set(None);
        action.run_anyway(async move { Ok(copy_or_ask(client, link.await?).await) });
    };
    let copy_table = move |_| {
        let text = sharing.table();
        action.run_anyway(async move {
            let has_worked = copy_text(&text).await;
            refused.try_set((!has_worked).then_some(text));
            let sentence = if has_worked {
                "Copied the table."
            } else {
                "Copy this table:"
            };
            Ok(Said::from(sentence.to_owned()))
        });
    };
    let save = move |_| {
        refused.set(None);
        action.run(async move { save::save_run(&client.cluster()).await });
    };
    view! {
        <div class="share">
            <Show when=move || is_measure.get()>
                <button type="button" data-testid="measure-link" on:click=move |_| copy(sharing.measurement_link().boxed_local())>
                    <b>"Copy a link that fills in this form"</b>
                    <small>"The recipient measures the same failure, with the same size and settings." {local_note()}</small>
                    <small class="differences" data-testid="measure-lacks">{sharing.measurement_lacks()}</small>
                </button>
            </Show>
            <Show when=move || pair.read().is_some()>
                <button type="button" data-testid=format!("{link_hook}-pair") on:click=move |_| copy(sharing.pair_link().boxed_local())>
                    <b>{pair}</b>
                    <small>"The recipient runs both with one press, and gets their own figures." {local_note()}</small>
                </button>
            </Show>
            <button
                type="button"
                data-testid=format!("{link_hook}-edit")
                hidden=move || !offers_edit.get()
                on:click=move |_| action.run(async move { sharing.edit() })
            >
                <b>{label!(edit_and_run)}</b>
                <small>
                    {if has_card {
                        "Puts everything that was done in this cluster into the card."
                    } else {
                        "Opens what you did as steps that you can change, in a temporary cluster. This one keeps its data."
                    }}
                </small>
                <small class="differences">{move || remarks.get().filter(|_| has_card)}</small>
            </button>
            <button
                type="button"
                data-testid=link_hook
                hidden=move || !offers_link || viewing.get() || is_measure.get()
                on:click=move |_| copy(sharing.link().boxed_local())
            >
                <b>{label}</b>
                <small>{about}</small>
                <small class="differences">{move || remarks.get().filter(|_| !has_card)}</small>
            </button>
            <button type="button" data-testid=table_hook on:click=copy_table>
                <b>"Copy as a table"</b>
                <small>
                    {move || match *comparison.read() {
                        Some(_) => "The ticked runs as Markdown, for a report",
                        None => "The list “What happened” as Markdown, for a report",
                    }}
                </small>
            </button>
            <button type="button" data-testid=save_hook aria-disabled=move || action.disabled() on:click=save>
                <b>"Save the recording"</b>
                <small>"A file with this cluster's list and timeline. It includes keys and values."</small>
            </button>
            <ActionMessage action hook=told_hook />
            {move || {
                refused
                    .get()
                    .map(|text| {
                        view! {
                            <textarea readonly data-testid="table-text" aria-label="The table, for copying by hand">
                                {text}
                            </textarea>
                        }
                    })
            }}
        </div>
    }
}
