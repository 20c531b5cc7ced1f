//! The console's call for the time of a simulated cluster.

use js_sys::Array;
use tabraft::sim::meddling::Meddling;
use wasm_bindgen::JsValue;

use super::Api;
use super::arguments::WHOLE_MAX;
use super::results::object;
use model::ApiError;
use model::lessons::logs::Logs;
use model::protocol::simulated::{Coming, DELAY_MS, Moment, ToSimulation};
use model::settings::SPEEDS;

const OPTIONS: [&str; 11] = [
    "logs", "plays", "speed", "step", "stepBack", "to", "run", "event", "action", "delayMs",
    "expire",
];

pub fn install(api: &Api) {
    let (page, time) = (api.cluster.page, api.cluster.time);
    api.add_for_nodes("time", move |_, args| async move {
        page.ready().await?;
        args.check_names(0, &OPTIONS)?;
        let (plays, speed) = (
            args.flag(0, "plays")?,
            args.positive(0, "speed", *SPEEDS.end())?,
        );
        let logs = args.option(0, "logs")?;
        if !logs.is_undefined() {
            let logs: Logs = logs
                .as_string()
                .unwrap_or_default()
                .parse()
                .map_err(ApiError::bad_argument)?;
            time.send(&ToSimulation::Restart(logs.to_string()))?;
            time.settled().await?;
        }
        let before = time.moment().unwrap_or_default();
        if plays.is_some() || speed.is_some() || time.moment().is_none() {
            let speed = speed.unwrap_or(before.speed);
            time.send(&ToSimulation::Play(plays.unwrap_or(before.plays), speed))?;
        }
        if let Some(ms) = args.whole(0, "to", 0.0, WHOLE_MAX)? {
            time.send(&ToSimulation::GoTo(ms))?;
        }
        if let Some(run) = args.whole(0, "run", 1.0, WHOLE_MAX)? {
            if !before.runs.iter().any(|it| f64::from(it.number) == run) {
                return Err(ApiError::bad_argument(format!("There is no run {run}.")));
            }
            time.send(&ToSimulation::Open(run as u32))?;
        }
        if let Some(event) = args.whole(0, "event", 1.0, WHOLE_MAX)? {
            let delay_ms = args.whole(0, "delayMs", 1.0, WHOLE_MAX)?;
            let actions = [
                ("now", Meddling::Now),
                (
                    "delay",
                    Meddling::Delay(delay_ms.map_or(DELAY_MS, |ms| ms as u64)),
                ),
                ("duplicate", Meddling::Duplicate),
                ("drop", Meddling::Drop),
            ];
            let how = args.choice(0, "action", &actions)?;
            let missing = || ApiError::bad_argument("Say what to do with the event: its action.");
            time.send(&ToSimulation::Meddle(
                event as u64,
                how.ok_or_else(missing)?,
            ))?;
        }
        if let Some(node) = args.whole(0, "expire", 1.0, WHOLE_MAX)? {
            time.send(&ToSimulation::ExpireTimer(node as u64))?;
        }
        if args.flag(0, "step")? == Some(true) {
            time.send(&ToSimulation::Step)?;
        }
        if args.flag(0, "stepBack")? == Some(true) {
            time.send(&ToSimulation::StepBack)?;
        }
        answer(&time.settled().await?)
    });
}

fn answer(now: &Moment) -> Result<JsValue, ApiError> {
    let coming: Result<Array, ApiError> = now.coming.iter().map(event).collect();
    let runs: Array = now.runs.iter().map(|it| JsValue::from(it.number)).collect();
    object(&[
        ("ms", now.ms.into()),
        ("plays", now.plays.into()),
        ("speed", now.speed.into()),
        ("step", now.step.as_str().into()),
        ("violation", now.violation.as_str().into()),
        ("run", now.run.into()),
        ("runs", runs.into()),
        ("events", (now.events as f64).into()),
        ("acts", (now.acts as f64).into()),
        ("endMs", now.end_ms.into()),
        ("coming", coming?.into()),
    ])
}

fn event(it: &Coming) -> Result<JsValue, ApiError> {
    object(&[
        ("id", (it.id as f64).into()),
        ("atMs", it.at_ms.into()),
        ("what", it.what.as_str().into()),
        ("exactly", it.exactly.as_str().into()),
        ("isMessage", it.is_message.into()),
        (
            "from",
            (it.message
                .as_ref()
                .map_or(it.node, |(_, message)| message.from) as f64)
                .into(),
        ),
        ("to", (it.node as f64).into()),
    ])
}
