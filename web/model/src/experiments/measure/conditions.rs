//! Everything besides the fault on which a result depends.

use serde::{Deserialize, Serialize};
use tabraft::node::ELECTION_TICKS;

use crate::settings::{Behaviour, LINK_NAMES, RULE_NAMES, Setting, Settings};
use crate::{FaultyLink, LinkFault, Status};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Conditions {
    pub nodes: usize,
    /// `None` for a custom mix, which `other` then lists.
    pub behaviour: Option<Behaviour>,
    /// The shortest election timeout.
    pub timeout_ms: u64,
    /// Of all links.
    pub link_delay_ms: f64,
    pub loss_pct: f64,
    /// What else is unusual, such as `archive=on`.
    pub other: Vec<String>,
}

impl Conditions {
    /// Cut links are faults, so they don't count here.
    pub fn new(settings: &Settings, status: &Status, links: &[FaultyLink]) -> Self {
        let behaviour = settings.behaviour();
        // `disk_handover=off` is always listed, because older rows of ordinary servers were measured with the handover.
        let is_of_behaviour = |name| {
            RULE_NAMES.contains(&name) || ["succession", "salvage", "revive"].contains(&name)
        };
        let is_known = |name| {
            ["cluster", "nodes", "tick_ms"].contains(&name)
                || LINK_NAMES.contains(&name)
                || behaviour.is_some() && is_of_behaviour(name)
        };
        let unusual = settings
            .unusual()
            .into_iter()
            .filter(|(name, _)| !is_known(name));
        let mut other = Vec::from_iter(unusual.map(|(name, value)| format!("{name}={value}")));

        let nodes = status.ids(|node| node.member).len();
        let learners = nodes.saturating_sub(status.newest_quorum().voters().len());
        other.extend((learners > 0).then(|| format!("{learners} without a vote")));

        let links = FaultyLink::join(links.to_vec(), settings.all_links);
        let all = all_links(status, &[]);
        let mut uncut = all
            .iter()
            .map(|link| FaultyLink::in_force(&links, link.from, link.to))
            .filter(|fault| !fault.is_cut())
            .peekable();
        let first = uncut.peek().copied().unwrap_or_default();
        let mut common = LinkFault {
            duplicate_pct: 0.0,
            jitter_ms: 0.0,
            flapping: None,
            ..first
        };
        if !uncut.all(|fault| fault == common) {
            common = LinkFault::default();
            other.push("custom links".to_owned());
        }
        Self {
            nodes,
            behaviour,
            timeout_ms: settings.timeout_ms(),
            link_delay_ms: common.delay_ms,
            loss_pct: common.loss_pct,
            other,
        }
    }

    /// The settings that the nodes had, and what else was unusual.
    pub fn settings(&self) -> (Settings, Vec<String>) {
        let usual = Settings::default();
        let behaviour = usual.change_only_behaviour(self.behaviour.unwrap_or(Behaviour::Tabs));
        let (mut settings, mut rest) = (
            usual.changed(&behaviour).unwrap_or(usual),
            self.other.clone(),
        );
        settings.disk_handover = true;
        settings.tick_ms = self.timeout_ms / ELECTION_TICKS as u64;
        (settings.all_links.delay_ms, settings.all_links.loss_pct) =
            (self.link_delay_ms, self.loss_pct);
        rest.retain(|text| {
            text.split_once('=')
                .and_then(|(name, value)| Setting::named(name)?.set(&mut settings, value).ok())
                .is_none()
        });
        (settings, rest)
    }

    /// Cutting links hides their delay and loss, so `ignores_links` leaves those out.
    pub fn matches(&self, other: &Self, ignores_links: bool) -> bool {
        let rest = |of: &Self| (of.nodes, of.behaviour, of.timeout_ms);
        self == other || ignores_links && rest(self) == rest(other)
    }
}

/// Each direction between two members, also those that work.
pub fn all_links(status: &Status, faulty: &[FaultyLink]) -> Vec<FaultyLink> {
    let members = status.ids(|node| node.member);
    let directions = members
        .iter()
        .flat_map(|from| members.iter().map(move |to| (*from, *to)));
    let link = |(from, to)| {
        let known = faulty
            .iter()
            .find(|link| (link.from, link.to) == (from, to));
        FaultyLink {
            from,
            to,
            fault: known.map(|link| link.fault).unwrap_or_default(),
        }
    };
    directions
        .filter(|(from, to)| from != to)
        .map(link)
        .collect()
}
