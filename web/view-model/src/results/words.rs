//! The sentences of a row. They are in the past tense, so they stay true whatever happens later.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use tabraft::node::facts::Recovery;

use super::row::{Cause, Down, Effect, Experiment, Members, Row, SeriesKind};
use crate::settings::{self, Unit, form, labels};
use crate::text::figures::{ago, count, duration_in_short, grouped};
use crate::text::node_names::{name, nodes, subject, with_verb};
use crate::write_result::Tone;
use model::archive::ArchiveState;
use model::recording::event::Occurrence;
use model::recording::point::Ending;
use model::settings::{Setting, Settings};
use model::{DiskFault, DiskFaultKind, Stored, label};

/// The title of a node that moves, until it has arrived.
const MOVING: &str = "was told to move to another tab";

/// Decides the colour of a row's number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Kind {
    Down,
    Pause,
    Links,
    Disk,
    Repair,
    Election,
    Members,
    Setting,
    Series,
    Write,
    Note,
}

impl Kind {
    /// For `data-kind` and the style sheet.
    pub fn name(self) -> &'static str {
        match self {
            Self::Down => "down",
            Self::Pause => "pause",
            Self::Links => "links",
            Self::Disk => "disk",
            Self::Repair => "repair",
            Self::Election => "election",
            Self::Members => "members",
            Self::Setting => "setting",
            Self::Series => "series",
            Self::Write => "write",
            Self::Note => "note",
        }
    }
}

/// Saved recordings contain it, so a change of its fields changes their format.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RowText {
    pub kind: Kind,
    /// Two or three words for its mark in the timeline, such as "node 3 crashed". They never have the visitor's own text.
    pub label: String,
    /// The visitor's own text, which comes before the title.
    pub subject: Option<String>,
    pub title: String,
    pub figure: Option<Figure>,
    /// The main consequence in one short sentence, for a closed row.
    pub brief: Option<String>,
    /// All sentences of an open row.
    pub details: Vec<String>,
    /// The sentences about what went beyond the paper's figure 2. They name the paper only under the preset *The paper*.
    pub differences: Vec<String>,
}

/// What people compare between rows: a downtime, the time until a victory, or the outcome of a write.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Figure {
    pub value: String,
    /// What it measures, in one or two words for a closed row. May be empty.
    pub measure: String,
    /// The words that follow it in an open row. May be empty.
    pub caption: String,
    pub tone: Tone,
}

impl RowText {
    pub fn new(row: &Row) -> Self {
        let mut text = Self::of_cause(row);
        if matches!(row.cause, Cause::Saved(_)) {
            return text;
        }
        // An election says more than the state of the majority before it.
        text.add_elections(row);
        for effect in row.effects() {
            text.add_effect(effect, row);
        }
        text.add_recoveries(row);
        text.add_downtime(row);
        if let Some(latency) = row.latency {
            let [before, after] = [latency.before_ms, latency.after_ms].map(duration_in_short);
            text.say(format!("The median latency of acknowledged writes was {before} just before, and {after} just after."));
        }
        text.title.push('.');
        text.label = super::label::label(row);
        text
    }

    /// What a closed row says, as one text.
    pub fn in_short(&self) -> String {
        let figure = self.figure.as_ref().map(Figure::sentence);
        let parts = [
            self.subject.clone(),
            Some(self.title.clone()),
            figure,
            self.brief.clone(),
        ];
        Vec::from_iter(parts.into_iter().flatten()).join(" ")
    }

    /// What an open row says below its title, as one text.
    pub fn all(&self) -> String {
        let figure = self.figure.iter().map(Figure::sentence);
        let sentences = figure.chain(self.details.iter().chain(&self.differences).cloned());
        Vec::from_iter(sentences).join(" ")
    }

    /// `title` has no full stop, because a consequence may continue it.
    pub(super) fn titled(kind: Kind, title: impl Into<String>) -> Self {
        Self {
            kind,
            label: String::new(),
            subject: None,
            title: title.into(),
            figure: None,
            brief: None,
            details: Vec::new(),
            differences: Vec::new(),
        }
    }

    fn like_event(kind: Kind, what: &Occurrence) -> Self {
        Self::titled(kind, what.sentence(0, 0).trim_end_matches('.'))
    }

    fn with_details(mut self, details: impl IntoIterator<Item = impl Into<String>>) -> Self {
        self.details.extend(details.into_iter().map(Into::into));
        self
    }

    /// Adds a sentence. The first of these is also shown while the row is closed.
    pub(super) fn say(&mut self, sentence: String) {
        self.brief.get_or_insert_with(|| sentence.clone());
        self.details.push(sentence);
    }

    fn saying(mut self, sentence: Option<String>) -> Self {
        sentence.into_iter().for_each(|sentence| self.say(sentence));
        self
    }

    fn of_cause(row: &Row) -> Self {
        let node_of = |id: &u64| subject(&[*id]);
        match &row.cause {
            Cause::Down { nodes, how, leader } => down(nodes, how, *leader),
            Cause::Restarted { node, recovery } => restart(*node, recovery.as_ref()),
            Cause::Answers { node } => {
                Self::titled(Kind::Repair, format!("{} answered again", node_of(node)))
            }
            Cause::StartFailed { node, problem } => {
                Self::titled(Kind::Down, format!("{} could not start", node_of(node)))
                    .with_details([problem])
            }
            Cause::Paused { node, is_leader } => Self::titled(
                Kind::Pause,
                format!("{} was paused", role(*node, *is_leader)),
            ),
            Cause::Resumed { node } => {
                Self::titled(Kind::Repair, format!("{} was resumed", node_of(node)))
            }
            Cause::Links(change) => {
                let kind = if change.is_repair() {
                    Kind::Repair
                } else {
                    Kind::Links
                };
                Self::titled(kind, change.title()).with_details(change.details())
            }
            Cause::Disk { node, fault } => disk(*node, fault),
            Cause::Corrupted { node, what, at } => {
                let (what, place) = match what {
                    Stored::Wal => ("WAL", "record"),
                    Stored::Snapshot => ("snapshot", "the snapshot at index"),
                };
                Self::titled(
                    Kind::Disk,
                    format!("{}'s {what} was corrupted", node_of(node)),
                )
                .with_details([format!(
                    "One bit of {place} {} was flipped. A node checks its disk when it starts.",
                    grouped(*at)
                )])
            }
            Cause::Wiped { node } => {
                Self::titled(Kind::Disk, format!("{}'s disk was erased", node_of(node)))
                    .with_details([
                        "It lost its log and its vote, so it can't return under this id.",
                    ])
            }
            Cause::Snapshot { node, index } => Self::titled(
                Kind::Note,
                format!(
                    "{} took a snapshot at index {}",
                    node_of(node),
                    grouped(*index)
                ),
            ),
            Cause::Archive(state) => match state {
                ArchiveState::Broken => Self::titled(Kind::Disk, "The archive was broken"),
                ArchiveState::Complete => Self::titled(Kind::Repair, "The archive was repaired"),
                _ => Self::titled(Kind::Disk, format!("The archive became {}", state.word())),
            },
            Cause::Restored { nodes: new, index } => {
                Self::titled(Kind::Repair, "The cluster was restored from the archive").saying(
                    Some(format!(
                        "The new {} got the data up to index {}.",
                        nodes(new),
                        grouped(*index)
                    )),
                )
            }
            Cause::Members { before, after } => members(before, after),
            Cause::Settings {
                before,
                after,
                experiment,
            } => settings_change(before, after).saying(experiment.as_ref().map(|experiment| {
                match experiment {
                    Experiment::Sets(title) => format!("That was part of “{title}”."),
                    Experiment::Restores(title) => {
                        format!("“{title}” restored your own settings.")
                    }
                }
            })),
            Cause::Series(kind) => series(*kind, row),
            Cause::Write(write) => {
                let words = write.row();
                Self {
                    subject: Some(write.label.clone()),
                    figure: Some(Figure {
                        value: words.verdict.to_owned(),
                        measure: String::new(),
                        caption: String::new(),
                        tone: words.tone,
                    }),
                    brief: Some(words.brief),
                    details: vec![words.details],
                    ..Self::titled(Kind::Write, words.ending.trim_end_matches('.'))
                }
            }
            Cause::CounterStopped => Self::like_event(Kind::Setting, &Occurrence::CounterStopped),
            Cause::HealedByReload => Self::like_event(Kind::Repair, &Occurrence::HealedByReload),
            Cause::Unknown => Self::titled(Kind::Note, ""),
            Cause::Saved(saved) => saved.text.clone(),
        }
    }

    fn add_effect(&mut self, effect: &Effect, row: &Row) {
        let has = |wanted: &Effect| row.effects().any(|effect| effect == wanted);
        let has_election = row.election().is_some();
        match effect {
            Effect::KeptMajority { leader } if !has_election && row.cause.is_fault() => {
                self.say(format!(
                    "Node {}, the leader, kept its majority.",
                    name(*leader)
                ));
            }
            Effect::NoMajority if !has_election && row.cause.is_fault() => {
                self.say("That left no majority, so no write could be committed.".to_owned());
            }
            Effect::LostLeader { leader, .. }
                if !has_election && !has(&Effect::NoMajority) && !row.cause.takes_down(*leader) =>
            {
                self.say(format!("That cost node {} its majority.", name(*leader)));
            }
            &Effect::Deposed { leader, by } if !has_election => self.say(format!(
                "Node {} came back with a later term, so node {}, the leader, stepped down.",
                name(by),
                name(leader)
            )),
            &Effect::StartedFailover { winner } => self.say(format!(
                "That started an instant failover, which node {} won.",
                name(winner)
            )),
            Effect::TooFewDisks { hung } => self.say(match hung[..] {
                [id] => format!(
                    "No write could be committed, because node {}'s disk was hanging.",
                    name(id)
                ),
                _ => format!(
                    "No write could be committed, because the disks of {} were hanging.",
                    nodes(hung)
                ),
            }),
            Effect::LeaderHangs => {
                self.say(
                    "It was the leader, which can't acknowledge writes without its disk."
                        .to_owned(),
                );
            }
            Effect::MajorityBack => self.say("That brought a majority back.".to_owned()),
            &Effect::SteppedDown { node, .. } if self.title.is_empty() => {
                self.title = format!("Node {} stepped down as leader", name(node));
            }
            &Effect::SteppedDown {
                node,
                is_by_itself: false,
            } => self.say(format!(
                "Node {} heard of a later term, and stepped down.",
                name(node)
            )),
            &Effect::Installed { node, index } => {
                let indexes = Vec::from_iter(row.effects().filter_map(|effect| match *effect {
                    Effect::Installed { node: id, index } if id == node => Some(index),
                    _ => None,
                }));
                let when = match indexes[..] {
                    [_] => format!("at index {}", grouped(index)),
                    [first, ..] if first == index => format!("{} times", indexes.len()),
                    _ => return,
                };
                let installed =
                    format!("Node {} installed the leader's snapshot {when}", name(node));
                if self.title.is_empty() {
                    self.title = installed;
                } else {
                    self.say(installed + ".");
                }
                let reason = "It was missing entries that the leader's log no longer had.";
                self.details.push(reason.to_owned());
            }
            Effect::Unpaused(node) => self.say(format!(
                "Node {} is no longer paused, because a move restarts a node.",
                name(*node)
            )),
            Effect::DiskFaultEnded(node) => self.say(format!(
                "Node {}'s disk no longer has its fault, because a move restarts a node.",
                name(*node)
            )),
            Effect::Differs(difference, node) => {
                let is_paper = row
                    .settings
                    .as_ref()
                    .is_some_and(|settings| settings.is_paper);
                let sentence = if is_paper {
                    difference.sentence(*node)
                } else {
                    difference.fact(*node)
                };
                // It follows the sentence on the last election, but may have happened before it.
                let has_several = row.elections().nth(1).is_some();
                self.differences.push(match sentence.strip_prefix("Node ") {
                    Some(rest) if has_several => format!("At one point, node {rest}"),
                    _ => sentence,
                });
            }
            _ => {}
        }
    }

    /// Says which nodes have returned by themselves, and which have caught up.
    fn add_recoveries(&mut self, row: &Row) {
        let (mut returned, mut tabs, mut caught_up) = (Vec::new(), Vec::new(), Vec::new());
        for effect in row.effects() {
            match effect {
                Effect::Returned { node, tab } => {
                    returned.push(*node);
                    tabs.push(tab.as_str());
                }
                Effect::CaughtUp { node, .. } => caught_up.push(*node),
                _ => {}
            }
        }
        returned.sort_unstable();
        caught_up.sort_unstable();
        tabs.dedup();
        let place = match tabs[..] {
            [tab] if !tab.is_empty() => format!(" in tab {tab}"),
            _ => String::new(),
        };
        match &row.cause {
            _ if returned.is_empty() => {}
            Cause::Down {
                how: Down::Moved, ..
            } => {
                let tab = place.strip_prefix(" in ").unwrap_or("another tab");
                self.title = self.title.replace(MOVING, &format!("moved to {tab}"));
            }
            _ => self.say(format!(
                "{} restarted automatically{place}.",
                subject(&returned)
            )),
        }
        match &row.cause {
            _ if caught_up.is_empty() => {}
            Cause::Restarted { .. } | Cause::Resumed { .. } => self.title += ", and caught up",
            Cause::Links(change) if change.is_repair() && change.rejoined == caught_up => {
                self.title += ", and caught up";
            }
            _ => self.say(format!("{} caught up.", subject(&caught_up))),
        }
    }
}

impl Figure {
    fn sentence(&self) -> String {
        match &*self.caption {
            "" => format!("{}.", self.value),
            caption => format!("{} {caption}.", self.value),
        }
    }
}

impl Cause {
    /// Whether it can harm the majority. A node that moves returns at once.
    fn is_fault(&self) -> bool {
        !matches!(
            self,
            Self::Down {
                how: Down::Moved,
                ..
            }
        )
    }

    fn takes_down(&self, id: u64) -> bool {
        !matches!(self, Self::Links(_)) && self.concerns(id)
    }
}

/// How long ago a row's cause was.
pub fn age(ms: f64) -> String {
    if ms < 5_000.0 {
        "just now".to_owned()
    } else {
        format!("{} ago", ago(ms))
    }
}

/// "Node 1", or "Node 1, the leader,".
fn role(id: u64, is_leader: bool) -> String {
    subject(&[id]) + if is_leader { ", the leader," } else { "" }
}

fn down(ids: &[u64], how: &Down, leader: Option<u64>) -> RowText {
    let who = match ids {
        [id] => role(*id, leader.is_some()),
        _ => subject(ids),
    };
    let its = if ids.len() == 1 { "its" } else { "their" };
    let titled = |what: &str| RowText::titled(Kind::Down, format!("{who} {what}"));
    let text = match how {
        Down::Ended(Ending::Crashed) => titled("crashed"),
        Down::Ended(Ending::TabClosed) => titled(&format!("crashed with {its} tab")),
        Down::Ended(Ending::Stopped) => titled("was shut down"),
        Down::Ended(Ending::Unknown) => titled("went down"),
        Down::Silent => titled("stopped answering"),
        Down::Failed(problem) => {
            titled("failed").with_details([format!("{} reported: {problem}", subject(ids))])
        }
        Down::Frozen(ms) => titled(&format!("was frozen for {:.0} s", ms / 1_000.0)),
        Down::Moved => RowText {
            kind: Kind::Note,
            ..titled(MOVING)
        },
    };
    let among_them = leader.filter(|_| ids.len() > 1);
    text.with_details(among_them.map(|id| format!("Node {} was the leader.", name(id))))
}

fn restart(node: u64, recovery: Option<&Recovery>) -> RowText {
    let mut text = RowText::titled(Kind::Repair, format!("Node {} restarted", name(node)));
    let Some(recovery) = recovery else {
        return text;
    };
    let snapshot = grouped(recovery.snapshot);
    let entries = match recovery.last_index.saturating_sub(recovery.snapshot) {
        0 => "found no later entry in its WAL".to_owned(),
        entries => format!(
            "read {} from its WAL",
            count(entries, "later entry", "later entries")
        ),
    };
    text.details.push(match recovery.damaged_snapshot {
        Some(damaged) => {
            text.brief = Some("It recovered from its older snapshot.".to_owned());
            format!(
                "Its snapshot at index {} was damaged, so it loaded the older one at index {snapshot} and {entries}.",
                grouped(damaged)
            )
        }
        // Every node begins with an empty snapshot, which nobody has taken.
        None if recovery.snapshot <= 1 => {
            format!("It read its log from its disk, up to entry {}.", grouped(recovery.last_index))
        }
        None => format!("It loaded its snapshot at index {snapshot}, and {entries}."),
    });
    text
}

fn disk(node: u64, fault: &DiskFault) -> RowText {
    let (kind, change) = match fault.kind() {
        None => (Kind::Repair, "was repaired".to_owned()),
        Some(DiskFaultKind::Hung) => (Kind::Disk, "was made to hang".to_owned()),
        Some(DiskFaultKind::Full) => (Kind::Disk, "was filled up".to_owned()),
        Some(DiskFaultKind::Slow) => (
            Kind::Disk,
            format!("was slowed by {} ms per write", fault.delay_ms),
        ),
        Some(DiskFaultKind::FailsNext) if fault.fail_next == 1 => {
            (Kind::Disk, "was set to fail its next write".to_owned())
        }
        Some(DiskFaultKind::FailsNext) => (
            Kind::Disk,
            format!("was set to fail its next {} writes", fault.fail_next),
        ),
    };
    RowText::titled(kind, format!("Node {}'s disk {change}", name(node)))
}

fn members(before: &Members, after: &Members) -> RowText {
    let all = BTreeSet::from_iter(before.ids().chain(after.ids()));
    let is_voter = |members: &Members, id| members.has(id).then(|| members.voters.contains(&id));
    let changes = [
        (
            None,
            Some(false),
            "joined as a learner",
            "joined as learners",
        ),
        (None, Some(true), "joined as a voter", "joined as voters"),
        (Some(false), Some(true), "became a voter", "became voters"),
        (
            Some(true),
            Some(false),
            "became a learner",
            "became learners",
        ),
        (Some(true), None, "was removed", "were removed"),
        (Some(false), None, "was removed", "were removed"),
    ];
    let mut sentences = changes.into_iter().filter_map(|(old, new, one, many)| {
        let fits = |id: &u64| (is_voter(before, *id), is_voter(after, *id)) == (old, new);
        let ids = Vec::from_iter(all.iter().copied().filter(fits));
        (!ids.is_empty()).then(|| with_verb(&ids, one, many))
    });
    let first = sentences.next().unwrap_or_default();
    let title = sentences.fold(first, |title, next| format!("{title}, and n{}", &next[1..]));
    let mut text = RowText::titled(Kind::Members, title);
    if before.voters != after.voters {
        let (voters, majority) = (after.voters.len(), after.voters.len() / 2 + 1);
        text.details.push(format!(
            "That made {}, with a majority of {majority}.",
            count(voters as u64, "voter", "voters")
        ));
    }
    text
}

fn series(kind: SeriesKind, row: &Row) -> RowText {
    let (what, results) = match kind {
        SeriesKind::Measurement => (
            "A measurement",
            concat!("Its trials are in ", label!(measure), "."),
        ),
        SeriesKind::Endurance => ("The endurance run", "Its crashes aren't listed here."),
    };
    let title = match row
        .effects
        .iter()
        .find(|(_, effect)| *effect == Effect::Ended)
    {
        Some((end_ms, _)) => format!("{what} ran for {:.0} s", (end_ms - row.at_ms) / 1_000.0),
        None if row.effects().any(|effect| *effect == Effect::Gone) => format!("{what} has ended"),
        None => format!("{what} is running"),
    };
    RowText::titled(Kind::Series, title).with_details([results])
}

/// A setting's value as the panel shows it.
fn value(setting: &Setting, settings: &Settings) -> String {
    match form::is_on(setting, settings) {
        Some(true) => "on".to_owned(),
        Some(false) => "off".to_owned(),
        None if setting.values.choices().is_empty() => {
            let unit = Unit::of(setting, settings).word();
            format!("{} {unit}", settings::format(setting, settings))
        }
        None => format!(
            "“{}”",
            labels::choice_label(setting, &form::choice(setting, settings))
        ),
    }
}

/// The settings whose values in force differ. A time that counts ticks hasn't changed just because the tick has.
pub(crate) fn changed_settings(before: &Settings, after: &Settings) -> Vec<&'static Setting> {
    let differs = |setting: &&Setting| match setting.name {
        name if name == "rules" || name.ends_with("_ticks") => {
            setting.get(before) != setting.get(after)
        }
        _ => value(setting, before) != value(setting, after),
    };
    let offered = Setting::live().filter(|setting| after.offers(setting.name));
    offered.filter(differs).collect()
}

fn settings_change(before: &Settings, after: &Settings) -> RowText {
    let mut changed = changed_settings(before, after);
    let sentence = |setting: &&Setting| {
        let (label, new) = (labels::label(setting), value(setting, after));
        match form::is_on(setting, after) {
            Some(_) => format!("“{label}” was switched {new}"),
            None => format!("“{label}” went from {} to {new}", value(setting, before)),
        }
    };
    let is_single = changed.len() == 1 && before.is_paper == after.is_paper;
    changed.retain(|setting| setting.name != "rules");
    let mut sentences = changed.iter().map(sentence);
    if is_single {
        return RowText::titled(Kind::Setting, sentences.next().unwrap_or_default());
    }
    let is_new_preset = after.behaviour().is_some() && after.behaviour() != before.behaviour();
    let text = if is_new_preset || before.is_paper != after.is_paper {
        let preset = labels::preset(after);
        RowText::titled(Kind::Setting, format!("The preset became “{preset}”"))
    } else {
        let labels = Vec::from_iter(changed.iter().map(|setting| labels::label(setting)));
        RowText {
            brief: Some(labels.join(", ")),
            ..RowText::titled(
                Kind::Setting,
                format!("{} settings were changed", labels.len()),
            )
        }
    };
    text.with_details(sentences.map(|sentence| sentence + "."))
}
