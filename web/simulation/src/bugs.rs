//! The bugs that people can plant. Only this program has them.

use model::protocol::simulated::{Mistake, Start};
use tabraft::planted::{self, Bug};

fn mistake(bug: &Bug) -> Mistake {
    let lesson = bug.lesson();
    Mistake {
        name: format!("{bug:?}"),
        mistake: lesson.mistake.to_owned(),
        promise: lesson.promise.to_owned(),
    }
}

pub fn all() -> Vec<Mistake> {
    Bug::ALL.iter().map(mistake).collect()
}

/// Plants the bug with this name, and removes the one before. Returns the bug, if it exists.
pub fn plant(name: &str) -> Option<Mistake> {
    let bug = Bug::named(name);
    planted::plant(bug);
    bug.as_ref().map(mistake)
}

/// A scenario in which a check finds this bug.
///
/// Without a name, the same run without a bug.
pub fn start(name: &str, start: &Start) -> Option<Start> {
    let mut start = start.clone();
    start.edition = tabraft::edition::CURRENT;
    start.bug = name.to_owned();
    if !name.is_empty() {
        start.seed = Bug::named(name)?.lesson().seed;
        start.is_scenario = true;
        start.disks.clear();
        start.rules = Default::default();
    }
    Some(start)
}
