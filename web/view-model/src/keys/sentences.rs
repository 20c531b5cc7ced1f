//! Puts the differences between nodes into words.

use super::compare::{Difference, Mark, Marked, Other, Stand, Stands};
use crate::text::figures::{self, grouped};
use crate::text::invisible;
use crate::text::node_names::{are, nodes, subject};

/// How many rows differ.
#[derive(Debug, Default)]
pub struct Counted {
    /// For each node whose rows were read.
    pub differ: Vec<(u64, usize)>,
    pub rows: usize,
    /// Whether there are more rows than these.
    pub first: bool,
}

/// How the nodes compare and, where it is known, how many keys differ. `counted` is `None` if
/// there are no rows to count.
pub fn sentence(stands: &Stands, counted: Option<&Counted>) -> String {
    let Stands { others, away, keys } = stands;
    let of = |wanted: fn(Stand) -> bool| {
        let found = others.iter().filter(move |other| wanted(other.stand));
        found.map(|other| other.id).collect::<Vec<_>>()
    };
    let mut sentences = Vec::new();
    let diverged = of(|stand| stand == Stand::Diverged);
    if !diverged.is_empty() {
        let verb = if diverged.len() == 1 { "has" } else { "have" };
        sentences.push(format!(
            "{} {verb} diverged: the same entries applied, but a different digest. This must never happen.",
            subject(&diverged)
        ));
    }
    if others.is_empty() {
        sentences.push("There is no other node to compare with.".to_owned());
    } else if others.iter().all(|other| other.stand == Stand::Same) {
        sentences.push(all_same(others.len() + 1, away.is_empty(), *keys));
    }
    for other in others {
        sentences.extend(one(other, counted));
    }
    let moving = of(|stand| stand == Stand::Moving);
    if !moving.is_empty() {
        sentences.push(are(&moving, "not compared yet."));
    }
    if !away.is_empty() {
        sentences.push(are(away, "not running."));
    }
    sentences.join(" ")
}

/// The same for a moment of the past.
pub fn past(stands: &Stands) -> String {
    let mut words = sentence(stands, None);
    if stands.others.iter().any(|other| other.stand.differs()) {
        words += " The page did not record which keys differed.";
    }
    words
}

fn all_same(count: usize, is_everyone: bool, keys: u64) -> String {
    let who = match count {
        _ if !is_everyone => format!("{count} nodes"),
        2 => "Both nodes".to_owned(),
        _ => format!("All {count} nodes"),
    };
    match keys {
        0 => format!("{who} have no keys."),
        1 => format!("{who} hold the same key."),
        _ => format!("{who} hold the same {} keys.", grouped(keys)),
    }
}

/// "Node 3 is 2 entries behind: 2 of 12 keys differ."
fn one(other: &Other, counted: Option<&Counted>) -> Option<String> {
    let who = subject(&[other.id]);
    let entries = |n: u64| figures::count(n, "entry", "entries");
    let paused = if other.paused { "paused, " } else { "" };
    let stand = match other.stand {
        Stand::Same | Stand::Moving => return None,
        Stand::Behind(n) => format!("{who} is {paused}{} behind", entries(n)),
        Stand::Ahead(n) => format!("{who} is {paused}{} ahead", entries(n)),
        Stand::Diverged => who,
    };
    let Some(counted) = counted else {
        return (other.stand != Stand::Diverged).then(|| format!("{stand}."));
    };
    let found = counted.differ.iter().find(|(id, _)| *id == other.id);
    let keys = match (counted.rows, counted.first) {
        (1, _) => "1 key".to_owned(),
        (n, false) => format!("{n} keys"),
        (n, true) => format!("the first {n} keys"),
    };
    let differ = match found.map(|(_, n)| *n) {
        Some(0) => "none of these keys differs".to_owned(),
        Some(1) => format!("1 of {keys} differs"),
        Some(n) => format!("{n} of {keys} differ"),
        None if other.paused => "it is not known which keys differ".to_owned(),
        None => "checking which keys differ".to_owned(),
    };
    Some(format!("{stand}: {differ}."))
}

/// "node 3: older", "nodes 1 and 3: not there".
pub fn row(marked: &Marked) -> String {
    if marked.same {
        return "same".to_owned();
    }
    let mut words: Vec<String> = Vec::new();
    for (n, mark) in marked.marks.iter().enumerate() {
        let alike = |other: &&Mark| other.difference == mark.difference;
        if marked.marks[..n].iter().any(|before| alike(&before)) {
            continue;
        }
        let ids: Vec<u64> = marked.marks.iter().filter(alike).map(|m| m.node).collect();
        words.push(format!("{}: {}", nodes(&ids), word(mark.difference)));
    }
    words.join("; ")
}

/// What each node that differs has.
pub fn title(marked: &Marked) -> String {
    let each = marked.marks.iter().map(|mark| match &mark.value {
        Some(value) => format!(
            "{} has “{}”.",
            subject(&[mark.node]),
            invisible::plain(value)
        ),
        None => format!("{} does not have this key.", subject(&[mark.node])),
    });
    each.collect::<Vec<_>>().join("\n")
}

fn word(difference: Difference) -> &'static str {
    match difference {
        Difference::Older => "older",
        Difference::Newer => "newer",
        Difference::Another => "different value",
        Difference::NotThere => "not there",
        Difference::StillThere => "still there",
        Difference::There => "there",
    }
}
