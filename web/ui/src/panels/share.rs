//! The three ways to pass an experiment on: a link, a table and the recording. The list's menu and the panel of files both
//! show them.

use leptos::prelude::*;
use leptos::web_sys::{HtmlElement, MouseEvent};

use super::copy_link::{about_link, copy_or_ask, copy_text, local_note};
use crate::state::live::Client;
use crate::state::navigation::Navigation;
use crate::state::results::Results;
use crate::state::shown::player::Player;
use crate::widgets::action::{ActionMessage, ActionStatus, Said};
use crate::widgets::save;
use crate::widgets::time::{date_and_zone, time_of_day};
use browser::clock::{recording_ms, wall_ms};
use browser::engine::user_agent;
use model::ApiError;
use model::settings::Engine;
use tab::page::{address, files};
use view_model::navigation::control::Control;
use view_model::navigation::open::Menu;
use view_model::repeat::capture::Capture;
use view_model::repeat::words;
use view_model::results::conditions::{browser_name, build_name};
use view_model::results::markdown::markdown;

/// Makes the link and the table. The page provides it as a context. Cheap to copy.
#[derive(Clone, Copy)]
pub struct Sharing {
    client: Client,
    player: Player,
    results: Results,
}

impl Sharing {
    pub fn provide(client: Client, player: Player, results: Results) {
        provide_context(Self {
            client,
            player,
            results,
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

    async fn link(self) -> Result<String, ApiError> {
        if self.engine() == Engine::Simulated {
            return self.client.cluster().kind.link(None).await;
        }
        let rest = untrack(|| self.capture())?.plan.link().map_err(|why| {
            ApiError::bad_argument(format!(
                "This experiment doesn't fit into a link. {why} Press “{}”, and do a shorter one.",
                model::label!(clear)
            ))
        })?;
        address::with_rest(&rest)
    }

    fn table(self) -> String {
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

/// The button *Share* of the list, and its menu.
#[component]
pub fn ShareMenu() -> impl IntoView {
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
    let about = match engine {
        Engine::Tabs => Some(format!(
            "The faults, repairs and settings, with their timing. Your keys and single writes aren't included.{}",
            local_note()
        )),
        Engine::Simulated => Some(about_link(client)),
        Engine::Room | Engine::Etcd => None,
    };
    let offers_link = about.is_some();
    let remarks = Memo::new(move |_| {
        let has_plan = is_shown.get() && engine == Engine::Tabs;
        let capture = has_plan.then(|| sharing.capture())?.ok()?;
        Some(words::remarks(&capture).join(" "))
    });
    let copy_link = move |_| {
        refused.set(None);
        action.run_anyway(async move { Ok(copy_or_ask(client, sharing.link().await?).await) });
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
            <button type="button" data-testid=link_hook hidden=move || !offers_link || viewing.get() on:click=copy_link>
                <b>"Copy a link that repeats this"</b>
                <small>{about}</small>
                <small class="differences">{remarks}</small>
            </button>
            <button type="button" data-testid=table_hook on:click=copy_table>
                <b>"Copy as a table"</b>
                <small>"Markdown, for a report"</small>
            </button>
            <button type="button" data-testid=save_hook aria-disabled=move || action.disabled() on:click=save>
                <b>"Save the recording"</b>
                <small>"A file with this list and this timeline. It includes keys and values."</small>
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
