//! Which options a call accepts. It refuses all others, because ignoring one such as `ifAbsent` could overwrite data.

use js_sys::Object;
use wasm_bindgen::{JsCast, JsValue};

use super::Arguments;
use model::ApiError;
use strsim::osa_distance;

/// For calls that do something and accept a timeout.
pub const TIMED: &[&str] = &["timeoutMs"];
pub const WRITE: &[&str] = &["timeoutMs", "node", "consistency"];
pub const READ: &[&str] = &["node", "consistency", "bytes", "timeoutMs"];
pub const SCAN: &[&str] = &[
    "limit",
    "after",
    "node",
    "consistency",
    "bytes",
    "timeoutMs",
];

impl Arguments {
    /// Refuses all options except these.
    pub fn check_names(&self, at: u32, names: &[&str]) -> Result<(), ApiError> {
        let options = self.0.get(at);
        if !options.is_object() {
            return Ok(());
        }
        // An object from another frame, or from a debugger, isn't an instance of this frame's
        // Object.
        for name in Object::keys(options.unchecked_ref::<Object>()).iter() {
            let name = name.as_string().unwrap_or_default();
            if !names.contains(&name.as_str()) {
                return Err(no_option(&name, names));
            }
        }
        Ok(())
    }
}

pub fn option_count(options: &JsValue) -> u32 {
    let options: &Object = options.unchecked_ref();
    Object::keys(options).length()
}

fn no_option(name: &str, names: &[&str]) -> ApiError {
    let meant = match nearest(name, names) {
        Some(meant) => format!("Did you mean {meant}? "),
        None => String::new(),
    };
    ApiError::bad_argument(format!(
        "Unknown option {name}. {meant}The options are: {}.",
        names.join(", ")
    ))
}

/// The name that was probably meant: one that starts with the given name or the other way round, or
/// differs in only a few letters.
fn nearest<'a>(name: &str, names: &[&'a str]) -> Option<&'a str> {
    let name = name.to_ascii_lowercase();
    let distance = |known: &str| {
        let known = known.to_ascii_lowercase();
        let begins = name.len() > 2 && (known.starts_with(&name) || name.starts_with(&known));
        let differing = if begins {
            1
        } else {
            osa_distance(&name, &known)
        };
        (differing * 3 <= known.len().max(6)).then_some(differing)
    };
    let near = names.iter().filter_map(|it| Some((distance(it)?, *it)));
    near.min_by_key(|(differing, _)| *differing)
        .map(|(_, known)| known)
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    #[test]
    fn a_misspelt_option_is_recognised() {
        let link = ["lossPct", "duplicatePct", "delayMs", "jitterMs"];
        for (said, meant) in [
            ("loss", "lossPct"),
            ("delay", "delayMs"),
            ("delayms", "delayMs"),
            ("jiterMs", "jitterMs"),
            ("duplicate", "duplicatePct"),
        ] {
            assert_eq!(nearest(said, &link), Some(meant), "{said}");
        }
        let others = [
            ("lerner", "learner"),
            ("timeout", "timeoutMs"),
            ("consistancy", "consistency"),
            ("nodeId", "node"),
            ("byte", "bytes"),
        ];
        for (said, meant) in others {
            assert_eq!(nearest(said, &others.map(|it| it.1)), Some(meant), "{said}");
        }
        for said in ["latency", "note", "x", ""] {
            assert_eq!(nearest(said, &link), None, "{said}");
        }
    }
}
