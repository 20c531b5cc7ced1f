//! Writes times in the user's time zone.

use std::cell::Cell;

use js_sys::Date;
use wasm_bindgen::JsValue;

use view_model::results::conditions::time_zone;
use view_model::text::time::Times;

thread_local! {
    static TIMES: Cell<Times> = const { Cell::new(Times::OfDay) };
}

/// Chooses how [`time_of_day`] writes times from now on.
pub fn write_times_as(times: Times) {
    TIMES.set(times);
}

/// The moment that [`time_of_day`] counts from.
pub fn zero_ms() -> f64 {
    match TIMES.get() {
        Times::Simulated(began_ms) => began_ms as f64,
        _ => 0.0,
    }
}

/// The time of day in the user's time zone: "09:33:10". For a run of another program, what is known of its time.
pub fn time_of_day(at_ms: f64) -> String {
    match TIMES.get() {
        Times::OfDay => {}
        Times::OfDayExactly => {
            let all = exact(at_ms);
            return all
                .split_once(' ')
                .map_or(all.clone(), |(_, time)| time.to_owned());
        }
        Times::SinceBeginning => return format!("{:.3} s", at_ms / 1_000.0),
        Times::Simulated(began_ms) => {
            return format!("{:.3} s", (at_ms - began_ms as f64) / 1_000.0);
        }
        Times::Lines => return format!("line {:.0}", (at_ms / 1_000.0).floor()),
    }
    let at = Date::new(&JsValue::from_f64(at_ms));
    format!(
        "{:02}:{:02}:{:02}",
        at.get_hours(),
        at.get_minutes(),
        at.get_seconds()
    )
}

/// The date in the user's time zone, and that zone: "2026-07-14, UTC+02:00". It goes with [`time_of_day`] in what users pass on.
pub fn date_and_zone(at_ms: f64) -> String {
    let minutes_behind = Date::new(&JsValue::from_f64(at_ms)).get_timezone_offset();
    let all = exact(at_ms);
    let date = all.split(' ').next().unwrap_or_default();
    format!("{date}, {}", time_zone(-minutes_behind as i32))
}

/// Date and time in the user's time zone: "2026-07-14 09:33:10".
pub fn day_and_time(at_ms: f64) -> String {
    let all = exact(at_ms);
    let whole = all.rsplit_once('.').map(|(whole, _)| whole.to_owned());
    whole.unwrap_or(all)
}

/// Date and time in the user's time zone, with milliseconds: "2026-07-14 09:33:10.123".
pub fn exact(at_ms: f64) -> String {
    let at = Date::new(&JsValue::from_f64(at_ms));
    format!(
        "{}-{:02}-{:02} {:02}:{:02}:{:02}.{:03}",
        at.get_full_year(),
        at.get_month() + 1,
        at.get_date(),
        at.get_hours(),
        at.get_minutes(),
        at.get_seconds(),
        at.get_milliseconds()
    )
}
