//! Makes sure that every kind of claim has a check, and that each check has run.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::sync::Mutex;

/// The patterns of all checks, each with the first seed in which it matched.
pub static SEEN: Mutex<BTreeMap<(&str, &str), Option<u64>>> = Mutex::new(BTreeMap::new());

thread_local! {
    pub static SEED: Cell<u64> = const { Cell::new(0) };
}

pub fn note(view: &'static str, all: &[&'static str], matched: &'static str) {
    let mut seen = SEEN.lock().unwrap();
    if !seen.contains_key(&(view, matched)) {
        seen.extend(all.iter().map(|kind| ((view, *kind), None)));
    }
    seen.entry((view, matched))
        .or_default()
        .get_or_insert(SEED.get());
}

/// A `match` that notes which of its arms were taken.
macro_rules! check_kinds {
    ($view:literal: match $claim:ident { $($kind:pat => $is_true:expr,)* }) => {{
        const ALL: &[&str] = &[$(stringify!($kind)),*];
        match $claim {
            $($kind => {
                $crate::kinds::note($view, ALL, stringify!($kind));
                $is_true
            })*
        }
    }};
}
pub(crate) use check_kinds;
