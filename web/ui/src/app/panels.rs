//! The panels that the bar opens.

use leptos::prelude::*;

use super::state::AppState;
use crate::cluster::timeline::Sources;
use crate::data::write::counter::Counter;
use crate::data::write::judge::History;
use crate::experiments::measure::{Measure, Measuring};
use crate::panels::files::moving::Moving;
use crate::panels::files::reset::Reset;
use crate::panels::files::{ClusterFiles, Link, Runs};
use crate::panels::frame::{Lazy, PanelFrame};
use crate::panels::help::About;
use crate::panels::help::glossary::Glossary;
use crate::panels::inspect::Inspect;
use crate::panels::room::{RoomPanel, RoomReset};
use crate::panels::settings::SettingsForm;
use crate::panels::settings::break_raft::BreakRaft;
use crate::state::navigation::Navigation;
use crate::state::shown::keys::KeySource;
use view_model::navigation::panel::Panel;

#[component]
pub fn Panels(
    app: AppState,
    keys: KeySource,
    measuring: Measuring,
    sources: Sources,
) -> impl IntoView {
    let AppState {
        client,
        live,
        reports,
        shown,
        player,
        controls,
        guide,
        room,
        summary,
        ..
    } = app;
    let (capabilities, virtual_time, viewing, work) = (
        shown.capabilities,
        live.virtual_time,
        shown.viewing,
        reports.work,
    );
    let navigation = Navigation::get();
    let draw = move |panel| {
        let content = match panel {
            Panel::Inspect => return view! { <Inspect client player controls keys /> }.into_any(),
            Panel::Measure => {
                return view! {
                    <Measure measuring sources speed=reports.measured ledger=live.ledger>
                        <Counter client shown ledger=live.ledger summary offers_rates=true />
                    </Measure>
                }
                .into_any();
            }
            Panel::Settings if capabilities.control => view! {
                <SettingsForm controls viewing>
                    {capabilities
                        .time
                        .then(|| {
                            view! {
                                <BreakRaft client virtual_time close=move || navigation.close_panel(Panel::Settings) />
                            }
                        })}
                </SettingsForm>
            }.into_any(),
            Panel::Files => view! {
                {capabilities.disks.then(|| view! { <ClusterFiles client work /> })}
                <Runs client />
                {(!capabilities.time).then(|| view! { <Link client experiment=guide.experiment /> })}
                <History client />
            }.into_any(),
            Panel::Etcd if capabilities.disks || capabilities.users => view! { <Moving client work /> }.into_any(),
            Panel::Room if room.is_some() => view! { <RoomPanel client shown /> }.into_any(),
            Panel::Reset if room.is_some() => view! { <RoomReset client /> }.into_any(),
            Panel::Reset => view! { <Reset controls /> }.into_any(),
            Panel::Glossary => view! { <Glossary /> }.into_any(),
            Panel::About => view! { <About /> }.into_any(),
            Panel::Settings | Panel::Etcd | Panel::Room => return ().into_any(),
        };
        view! {
            <PanelFrame panel viewing>
                {content}
            </PanelFrame>
        }
        .into_any()
    };
    Panel::ALL.map(|panel| view! { <Lazy panel>{draw(panel)}</Lazy> })
}
