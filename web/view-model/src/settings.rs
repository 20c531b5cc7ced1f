//! Shows numeric settings in the units that people think in, and reads them as people type them. An error says what
//! the value must be. [`labels`] names and explains the settings, and [`form`] arranges them.

pub mod form;
pub mod labels;

use tabraft::node::ELECTION_TICKS;

use crate::text::figures::grouped;
use crate::text::node_names::with_verb;
use crate::text::number::{self, Units};
use model::DiskFault;
use model::settings::layers::Differences;
use model::settings::{Bounds, LOSS_MAX_PCT, Setting, Settings, Values};

const MIB: f64 = 1_048_576.0;

/// The unit of a setting in the form.
#[derive(Clone, Copy, PartialEq)]
pub enum Unit {
    Entries,
    Mebibytes,
    Percent,
    /// The setting is a tick, and the form has the election timeout.
    Timeout,
    /// The setting counts steps of this length.
    Milliseconds {
        step: u64,
    },
}

impl Unit {
    pub fn of(setting: &Setting, settings: &Settings) -> Self {
        match setting.name {
            "tick_ms" => Self::Timeout,
            "link_delay_ms" => Self::Milliseconds { step: 1 },
            "link_loss_pct" => Self::Percent,
            "snapshot_bytes" => Self::Mebibytes,
            name if name.ends_with("_ticks") => Self::Milliseconds {
                step: settings.tick_ms,
            },
            _ => Self::Entries,
        }
    }

    pub fn word(self) -> &'static str {
        match self {
            Self::Entries => "entries",
            Self::Percent => "%",
            Self::Mebibytes => "MiB",
            Self::Timeout | Self::Milliseconds { .. } => "ms",
        }
    }
}

/// The value in force, without its unit.
pub fn format(setting: &Setting, settings: &Settings) -> String {
    let text = setting.get(settings);
    let Ok(value) = text.parse::<u64>() else {
        return text;
    };
    match Unit::of(setting, settings) {
        Unit::Percent | Unit::Entries => grouped(value),
        Unit::Timeout => grouped(value * ELECTION_TICKS as u64),
        Unit::Mebibytes => ((value as f64 / MIB * 1e4).round() / 1e4).to_string(),
        Unit::Milliseconds { step } => grouped(value * step),
    }
}

/// The typed value as in the URL.
pub fn parse(typed: &str, setting: &Setting, settings: &Settings) -> Result<String, String> {
    let bounds = match &setting.values {
        Values::Number(bounds, _) => bounds,
        Values::Decimal(most, _) => &(0..=*most as u64),
        _ => return Ok(typed.to_owned()),
    };
    let (least, most) = (*bounds.start(), *bounds.end());
    let value = match Unit::of(setting, settings) {
        Unit::Percent => return loss_percent(typed).map(|percent| percent.to_string()),
        Unit::Entries => whole(typed, number::ENTRIES, bounds)?,
        Unit::Mebibytes => {
            let unit = if typed.contains(['b', 'B']) {
                ""
            } else {
                " MiB"
            };
            let bytes = number::decimal(
                &format!("{typed}{unit}"),
                number::BYTES,
                &(least as f64..=most as f64),
            );
            let wanted = || {
                format!(
                    "Type a size from {:.3} to {} MiB.",
                    least as f64 / MIB,
                    grouped(most >> 20)
                )
            };
            bytes
                .map_err(|unclear| unclear.unwrap_or_else(wanted))?
                .round() as u64
        }
        Unit::Timeout => steps(typed, ELECTION_TICKS as u64, bounds)?,
        Unit::Milliseconds { step } => steps(typed, step, bounds)?,
    };
    Ok(value.to_string())
}

/// How many steps of `step` milliseconds the typed time has.
fn steps(typed: &str, step: u64, bounds: &Bounds) -> Result<u64, String> {
    let ms = whole(
        typed,
        number::MS,
        &(bounds.start() * step..=bounds.end() * step),
    )?;
    let below = ms - ms % step;
    if below != ms {
        return Err(format!(
            "It changes in steps of {step} ms. Type {} or {}.",
            grouped(below),
            grouped(below + step)
        ));
    }
    Ok(ms / step)
}

pub fn differences(Differences { nodes, here }: &Differences) -> String {
    let labels = Vec::from_iter(
        here.names()
            .filter_map(Setting::named)
            .map(|setting| format!("“{}”", labels::label(setting))),
    );
    format!(
        "{} with another value for {} than this tab, because another tab hasn't applied the change yet.",
        with_verb(nodes, "runs", "run"),
        labels.join(", ")
    )
}

pub fn disk_delay_ms(typed: &str) -> Result<u64, String> {
    whole(typed, number::MS, &(1..=DiskFault::HANG_MS as u64))
}

fn loss_percent(typed: &str) -> Result<f64, String> {
    let percent = number::decimal(typed, number::PERCENT, &(0.0..=f64::MAX));
    percent
        .ok()
        .filter(|percent| *percent <= LOSS_MAX_PCT)
        .ok_or_else(|| "Type a number from 0 to 99 %.".to_owned())
}

/// The first of `units` is that of the field.
pub fn whole(typed: &str, units: Units, bounds: &Bounds) -> Result<u64, String> {
    number::whole(typed, units, bounds).map_err(|unclear| {
        let unit = units
            .first()
            .map(|(name, _)| format!(" {name}"))
            .unwrap_or_default();
        let [least, most] = [*bounds.start(), *bounds.end()].map(grouped);
        unclear.unwrap_or_else(|| format!("Type a whole number from {least} to {most}{unit}."))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn typed(name: &str, typed: &str) -> Result<String, String> {
        parse(
            typed,
            Setting::named(name).expect("a setting"),
            &Settings::default(),
        )
    }

    #[test]
    fn what_is_shown_can_be_typed() {
        let settings = Settings::default();
        for setting in Setting::live().filter(|setting| setting.values.choices().is_empty()) {
            assert_eq!(
                typed(setting.name, &format(setting, &settings)),
                Ok(setting.get(&settings))
            );
        }
    }

    #[test]
    fn numbers_are_read_as_people_type_them() {
        for text in [
            "1000", "1,000", "1.000", " 1 000 ", "1000 ms", "1000ms", "1 s", "1 second",
        ] {
            assert_eq!(typed("tick_ms", text).as_deref(), Ok("100"), "{text}");
            assert_eq!(
                typed("link_delay_ms", text).as_deref(),
                Ok("1000"),
                "{text}"
            );
        }
        for tick_ms in 10..=1_000 {
            assert_eq!(
                typed("tick_ms", &format!("{} s", f64::from(tick_ms) / 100.0)),
                Ok(tick_ms.to_string())
            );
        }
        for text in ["0.5", "0,5 MiB", "512 KiB"] {
            assert_eq!(
                typed("snapshot_bytes", text).as_deref(),
                Ok("524288"),
                "{text}"
            );
        }
        assert_eq!(
            typed("catchup_entries", "1,000 entries").as_deref(),
            Ok("1000")
        );
        assert_eq!(
            ["20 %", "20%", "0,5"].map(loss_percent),
            [20.0, 20.0, 0.5].map(Ok)
        );
    }

    #[test]
    fn an_error_says_what_to_type() {
        for text in ["", "fast", "-500", "50", "20 %", "11 s"] {
            assert_eq!(
                typed("tick_ms", text).unwrap_err(),
                "Type a whole number from 100 to 10,000 ms."
            );
        }
        assert_eq!(
            typed("tick_ms", "505").unwrap_err(),
            "It changes in steps of 10 ms. Type 500 or 510."
        );
        assert!(
            ["100", "1,000", "-1", "5 ms"]
                .map(loss_percent)
                .iter()
                .all(Result::is_err)
        );
    }
}
