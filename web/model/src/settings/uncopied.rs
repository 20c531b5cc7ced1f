//! What a real cluster had, and its simulated copy lacks. The copy's URL lists it, as in `uncopied=succession,links`.

use super::Settings;
use crate::{FaultyLink, Status};

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Uncopied {
    Succession,
    Salvage,
    Revival,
    DiskHandover,
    Archive,
    /// Faults of single links that aren't cuts.
    LinkFaults,
    DiskFaults,
}

impl Uncopied {
    const ALL: [Self; 7] = [
        Self::Succession,
        Self::Salvage,
        Self::Revival,
        Self::DiskHandover,
        Self::Archive,
        Self::LinkFaults,
        Self::DiskFaults,
    ];

    fn name(self) -> &'static str {
        match self {
            Self::Succession => "succession",
            Self::Salvage => "salvage",
            Self::Revival => "revive",
            Self::DiskHandover => "disk_handover",
            Self::Archive => "archive",
            Self::LinkFaults => "links",
            Self::DiskFaults => "disks",
        }
    }
}

/// The value of the parameter for a copy of this cluster.
pub fn format(settings: &Settings, status: &Status, links: &[FaultyLink]) -> String {
    let is_member = |id| status.node(id).is_some_and(|node| node.member);
    let has = |what: &Uncopied| match what {
        Uncopied::Succession => settings.live().succession,
        Uncopied::Salvage => settings.live().salvage,
        Uncopied::Revival => settings.revives(status.newest_quorum().voters().len()),
        Uncopied::DiskHandover => settings.disk_handover && !settings.is_paper,
        Uncopied::Archive => settings.archive,
        Uncopied::LinkFaults => links
            .iter()
            .any(|link| !link.fault.is_cut() && is_member(link.from) && is_member(link.to)),
        Uncopied::DiskFaults => status
            .nodes
            .iter()
            .any(|node| node.member && node.is_hosted() && node.disk_fault.kind().is_some()),
    };
    Vec::from_iter(Uncopied::ALL.into_iter().filter(has).map(Uncopied::name)).join(",")
}

pub(super) fn parse(value: &str) -> Result<Vec<Uncopied>, String> {
    let is_named = |what: &Uncopied| value.split(',').any(|name| name == what.name());
    let named = Vec::from_iter(Uncopied::ALL.into_iter().filter(is_named));
    if named.len() == value.split(',').count() {
        Ok(named)
    } else {
        Err("a list such as succession,salvage,links".to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::state::tests::cluster;
    use crate::settings::address::Address;
    use crate::{DiskFault, LinkFault};

    #[test]
    fn only_what_the_original_has_is_listed() {
        let settings = |query| Address::read(query).settings().0;
        let link = |fault| FaultyLink {
            from: 1,
            to: 2,
            fault,
        };
        let (pair, mut three) = (cluster(2).status("", &[]), cluster(3).status("", &[]));
        let cut = [link(LinkFault::CUT)];
        assert_eq!(
            format(&settings("?"), &three, &cut),
            "succession,salvage,disk_handover"
        );
        assert_eq!(
            format(&settings("?salvage=off&archive=on"), &pair, &[]),
            "succession,revive,disk_handover,archive"
        );
        assert_eq!(format(&settings("?rules=paper"), &pair, &[]), "");

        three.nodes[1].disk_fault = DiskFault::delay(100.0);
        let slow = link(LinkFault {
            delay_ms: 50.0,
            ..LinkFault::default()
        });
        let faults = format(&settings("?rules=paper"), &three, &[slow]);
        assert_eq!(
            parse(&faults),
            Ok(vec![Uncopied::LinkFaults, Uncopied::DiskFaults])
        );
        assert!(parse("links,weather").is_err());
    }
}
