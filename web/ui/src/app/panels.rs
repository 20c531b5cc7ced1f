//! The panels that the bar opens.

use leptos::prelude::*;

use super::state::AppState;
use crate::files::moving::Moving;
use crate::files::reset::Reset;
use crate::files::{ClusterFiles, Link, Runs};
use crate::help::About;
use crate::help::glossary::Glossary;
use crate::inspect::Inspect;
use crate::measure::{Measure, Measuring};
use crate::panel::{Panel, PanelFrame};
use crate::room::{RoomPanel, RoomReset};
use crate::settings::SettingsForm;
use crate::settings::break_raft::BreakRaft;
use crate::shown::keys::KeySource;
use crate::timeline::View;
use crate::write::judge::History;

#[component]
pub fn Panels(app: AppState, keys: KeySource, measuring: Measuring, time: View) -> impl IntoView {
    let AppState {
        client,
        live,
        reports,
        shown,
        player,
        controls,
        guide,
        open,
        selected,
        room,
        replay,
        ..
    } = app;
    let (capabilities, virtual_time, viewing, work) = (
        shown.capabilities,
        live.virtual_time,
        shown.viewing,
        reports.work,
    );
    view! {
        <Inspect open client player controls selected keys />
        <Measure measuring player time replay speed=reports.measured />
        {capabilities.control.then(|| view! {
            <PanelFrame panel=Panel::Settings open viewing>
                <SettingsForm controls viewing>
                    {capabilities.time.then(|| view! { <BreakRaft client virtual_time replay close=move || Panel::Settings.close(open) /> })}
                </SettingsForm>
            </PanelFrame>
        })}
        <PanelFrame panel=Panel::Files open viewing>
            {capabilities.disks.then(|| view! { <ClusterFiles client work /> })}
            <Runs client history=live.history /><Link client experiment=guide.experiment /><History client />
        </PanelFrame>
        {(capabilities.disks || capabilities.users).then(|| view! { <PanelFrame panel=Panel::Etcd open viewing><Moving client work /></PanelFrame> })}
        {room.map(|_| view! { <PanelFrame panel=Panel::Room open viewing><RoomPanel client shown /></PanelFrame> })}
        <PanelFrame panel=Panel::Reset open viewing>
            {if room.is_some() { view! { <RoomReset client /> }.into_any() } else { view! { <Reset client open /> }.into_any() }}
        </PanelFrame>
        <PanelFrame panel=Panel::Glossary open viewing><Glossary /></PanelFrame>
        <PanelFrame panel=Panel::About open viewing><About /></PanelFrame>
    }
}
