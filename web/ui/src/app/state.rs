//! The handles that the parts of the page share.

use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::app::bar::{summary, title};
use crate::cluster::controls::Controls;
use crate::data::write::requests::Requests;
use crate::lessons::guide::GuideState;
use crate::lessons::guide::leave::open_lesson;
use crate::panels::room;
use crate::panels::share::Sharing;
use crate::state::live;
use crate::state::live::{Client, Live, Reports, updates};
use crate::state::load_form::LoadForm;
use crate::state::navigation::Navigation;
use crate::state::repeating::Repeating;
use crate::state::results::Results;
use crate::state::shown::Shown;
use crate::state::shown::player::Player;
use crate::state::unanswered::UnansweredWrites;
use crate::widgets::action::{Situation, Viewing};
use crate::widgets::focus;
use tab::kinds::room::server::Room;
use view_model::summary::Summary;

/// What follows the cluster for the lifetime of the page. Cheap to copy.
#[derive(Clone, Copy)]
pub struct AppState {
    pub client: Client,
    pub live: Live,
    pub reports: Reports,
    pub shown: Shown,
    pub player: Player,
    pub controls: Controls,
    pub guide: GuideState,
    pub room: Option<Memo<Room>>,
    pub summary: Memo<Summary>,
    pub requests: Requests,
    pub tab_name: Memo<String>,
}

impl AppState {
    pub fn new(client: Client) -> Self {
        let cluster = client.cluster();
        let (live, reports) = (Live::new(&cluster), Reports::new(&cluster));
        let shown = Shown::new(live, client.capabilities(), reports.settings);
        let player = Player::new(client, shown);
        UnansweredWrites::provide(client);
        let results = Results::follow(client, live, player);
        let controls = Controls::new(client, live, reports, results);
        let guide = GuideState::default();
        guide.experiment.set(cluster.page.settings().experiment);
        updates::subscribe(cluster, live, reports, move || player.forget_past());
        let is_informed = live::recent::share(client, live);
        provide_context(Viewing {
            is_saved_run: shown.viewing,
            is_past: Memo::new(move |_| shown.is_past()),
            show_present: Callback::new(move |()| player.back_to_now()),
            acted: Trigger::new(),
        });
        provide_context(Situation(Memo::new(move |_| live.situation())));

        let room = cluster.room().map(|_| room::follow(client));
        focus::keep(live.status);
        live::commands::follow(client, live);
        live::archive::follow(client, live);
        Navigation::provide(client, live, player, guide.lesson());
        // Without trials, *Measure* has nothing else to show.
        LoadForm::provide(!client.capabilities().disks);
        Repeating::provide(client, live, results);
        // Like a lesson, an experiment gets a page and a cluster of its own.
        let leave_for = Callback::new(move |link| open_lesson(link, client, shown));
        Sharing::provide(client, player, results, leave_for);
        let has_no_cluster = RwSignal::new(false);
        spawn_local(async move {
            has_no_cluster.try_set(client.cluster().page.ready().await.is_err());
        });
        Self {
            client,
            live,
            reports,
            shown,
            player,
            controls,
            guide,
            room,
            summary: summary::follow(has_no_cluster, shown, room, is_informed, reports.settings),
            requests: Requests::new(client, shown, live.ledger),
            tab_name: title::follow(client, live),
        }
    }
}
