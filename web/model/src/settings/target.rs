//! The parameters that choose which data a tab opens.
//!
//! If one of them is wrong, its default would lead to the visitor's real cluster, where a script could overwrite keys.

use super::{BadParameter, quoted, unknown};

/// These choose a cluster, or a kind of cluster. One that was created without its archive could never get it.
const CHOOSERS: [&str; 5] = ["cluster", "engine", "room", "copy", "archive"];
/// These open a simulation with any value, but not if their name is misspelled.
const OPEN_SIMULATION: [&str; 3] = ["logs", "puzzle", "story"];
/// Whoever gives one of these expects a simulation.
const NEED_SIMULATION: [&str; 4] = ["copy", "seed", "scenario", "bug"];

/// Says what is wrong with a bad parameter, if it was meant to choose the data.
pub fn unclear(name: &str, value: &str, why: &BadParameter) -> Option<String> {
    match why {
        BadParameter::Value(wanted) if CHOOSERS.contains(&name) => {
            let value = quoted(value);
            Some(format!("The URL says {name}={value}. It must be {wanted}."))
        }
        BadParameter::Unknown if hides_chooser(name) => Some(unreadable(name)),
        BadParameter::Unknown => unknown::meant(name)
            .filter(|meant| CHOOSERS.contains(meant) || OPEN_SIMULATION.contains(meant))
            .map(|meant| {
                format!("The URL has an unknown parameter “{name}”. Did you mean “{meant}”?")
            }),
        _ => hides_chooser(value).then(|| unreadable(name)),
    }
}

/// Whether a parameter that chooses the data has become a part of this name or value.
pub fn hides_chooser(text: &str) -> bool {
    unknown::hides(text, CHOOSERS.into_iter().chain(OPEN_SIMULATION))
}

fn unreadable(name: &str) -> String {
    format!(
        "The URL's parameter “{}” can't be read. Another program may have changed the link, so ask for the original.",
        quoted(name)
    )
}

/// The first of these parameters that only a simulation can obey.
pub fn for_simulation(parameters: &[(String, String)]) -> Option<&'static str> {
    let is_given = |wanted: &&str| parameters.iter().any(|(name, _)| name == wanted);
    NEED_SIMULATION.into_iter().find(is_given)
}
