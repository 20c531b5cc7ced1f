//! Which options a call accepts. Unknown ones are refused or ignored, depending on what they would
//! change.

use std::cell::RefCell;
use std::collections::BTreeSet;

use js_sys::Object;
use wasm_bindgen::{JsCast, JsValue};

use super::Arguments;
use model::ApiError;
use model::settings::spelling::edits;

/// The options that a call accepts.
pub struct Options {
    /// Options that change what the call does or returns. If one of them is misspelt, the call is
    /// refused.
    pub decisive: &'static [&'static str],
    /// Options without which the call does the same.
    pub other: &'static [&'static str],
    /// Whether the call still does what was meant if all options that it was given are unknown.
    pub optional: bool,
}

/// For calls that do something and accept a timeout.
pub const TIMED: Options = Options {
    decisive: &[],
    other: &["timeoutMs"],
    optional: true,
};
/// For writes. Which node is asked makes no difference to what is written.
pub const WRITE: Options = Options {
    decisive: &[],
    other: &["timeoutMs", "node", "consistency"],
    optional: true,
};
pub const READ: Options = Options {
    decisive: &["node", "consistency", "bytes"],
    other: &["timeoutMs"],
    optional: true,
};
pub const SCAN: Options = Options {
    decisive: &["limit", "after", "node", "consistency", "bytes"],
    other: &["timeoutMs"],
    optional: true,
};

thread_local! {
    /// Unknown options that the console has already warned about, with their calls.
    static WARNED: RefCell<BTreeSet<(&'static str, String)>> = RefCell::default();
}
/// The maximum number of such warnings.
const WARNED_MAX: usize = 1_000;

impl Arguments {
    /// Refuses all options except these.
    pub fn check_names(&self, at: u32, names: &[&str]) -> Result<(), ApiError> {
        match self.unknown(at, names).first() {
            Some(name) => Err(no_option(name, names)),
            None => Ok(()),
        }
    }

    /// Refuses an unknown option if ignoring it would make the call do something other than
    /// intended. Other unknown options cause one warning in the console.
    pub fn check_options(&self, at: u32, known: &Options) -> Result<(), ApiError> {
        let names: Vec<&'static str> = [known.decisive, known.other].concat();
        let unknown = self.unknown(at, &names);
        if unknown.is_empty() {
            return Ok(());
        }
        let has_any = option_count(&self.0.get(at)) > unknown.len() as u32;
        for name in unknown {
            let is_harmless = match nearest(&name, &names) {
                Some(meant) => known.other.contains(&meant),
                None => known.optional || has_any,
            };
            let error = no_option(&name, &names);
            if !is_harmless {
                return Err(error);
            }
            self.warn_once(name, &error.message);
        }
        Ok(())
    }

    fn warn_once(&self, name: String, sentence: &str) {
        let is_news = WARNED
            .with_borrow_mut(|warned| warned.len() < WARNED_MAX && warned.insert((self.1, name)));
        if is_news {
            let call = self.1;
            let warning = format!("tabraft.{call}: {sentence} It was ignored.");
            web_sys::console::warn_1(&warning.into());
        }
    }

    /// The given options that aren't in `names`.
    fn unknown(&self, at: u32, names: &[&str]) -> Vec<String> {
        let options = self.0.get(at);
        if !options.is_object() {
            return Vec::new();
        }
        // An object from another frame, or from a debugger, isn't an instance of this frame's
        // Object.
        let options: &Object = options.unchecked_ref();
        let mut unknown = Vec::new();
        for name in Object::keys(options).iter() {
            let name = name.as_string().unwrap_or_default();
            if !names.contains(&name.as_str()) {
                unknown.push(name);
            }
        }
        unknown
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
        let differing = if begins { 1 } else { edits(&name, &known) };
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
