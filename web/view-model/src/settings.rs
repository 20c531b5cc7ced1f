//! Reads the value of a setting as people type it.

use crate::text::number;
use model::settings::{Setting, Values, whole_number};

/// The value that was typed, as in the URL.
///
/// # Errors
/// What the value must be.
pub fn value_of(typed: &str, setting: &Setting) -> Result<String, String> {
    let Values::Number(bounds, _) = &setting.values else {
        return Ok(typed.to_owned());
    };
    let units = match setting.name {
        "snapshot_bytes" => number::BYTES,
        "snapshot_entries" | "catchup_entries" => number::ENTRIES,
        _ => number::COUNT,
    };
    let label = setting.label;
    let number = number::whole(typed, units, bounds).map_err(|unclear| match unclear {
        Some(meanings) => format!("{label}: {meanings}"),
        None => format!("{label} must be {}.", whole_number(bounds)),
    })?;
    Ok(number.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::settings::Settings;

    fn typed(name: &str, typed: &str) -> Result<String, String> {
        value_of(typed, Setting::named(name).expect("a setting"))
    }

    #[test]
    fn what_is_in_force_can_be_typed() {
        let settings = Settings::default();
        for setting in Setting::live() {
            let value = setting.get(&settings);
            let choices = setting.values.choices();
            assert!(choices.is_empty() || choices.contains(&value.as_str()));
            assert_eq!(value_of(&value, setting), Ok(value));
        }
    }

    #[test]
    fn numbers_are_read_as_people_type_them() {
        let wanted = "Snapshot entries must be a whole number from 1 to 100000000.";
        assert_eq!(typed("snapshot_entries", "0"), Err(wanted.to_owned()));
        assert!(typed("catchup_entries", "ten").is_err());
        assert_eq!(typed("catchup_entries", "1,000"), Ok("1000".to_owned()));
        assert!(typed("catchup_entries", "1,5").is_err());
        assert_eq!(typed("snapshot_bytes", "64 MiB"), Ok("67108864".to_owned()));
    }
}
