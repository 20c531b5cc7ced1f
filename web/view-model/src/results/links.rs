//! Describes a change of the faulty links as a visitor would: a node was cut off, the network was split, a node began to flap, or a link was healed.

use crate::partition::sides;
use crate::text::node_names::{name, nodes, subject};
use crate::text::time::rhythm;
use model::{FaultyLink, LinkFault, Status};

/// One direction of a link: the sender and the receiver.
pub type Way = (u64, u64);

#[derive(Clone, Debug, PartialEq)]
pub struct LinkChange {
    /// The directions that were cut, that began to flap, that were made slow or unreliable, and that work again.
    pub cut: Vec<Way>,
    pub flapping: Vec<(Way, LinkFault)>,
    pub impaired: Vec<(Way, LinkFault)>,
    pub healed: Vec<Way>,
    /// The node whose links all flap since this change, and the node whose flapping links it has all healed.
    pub flapping_node: Option<u64>,
    pub steadied_node: Option<u64>,
    /// The sides of the partition that the change has made or altered, the largest last. Empty if it has done neither.
    pub sides: Vec<Vec<u64>>,
    /// The nodes that were on a smaller side, and now are on the largest.
    pub rejoined: Vec<u64>,
    /// The leader just before the change.
    pub leader: Option<u64>,
    /// Whether all links work afterwards.
    pub is_whole: bool,
}

impl LinkChange {
    /// `None` if nothing has changed between the members.
    pub(super) fn new(
        status: &Status,
        before: &[FaultyLink],
        after: &[FaultyLink],
    ) -> Option<Self> {
        // The delay and the loss of all links are settings, which have their own rows.
        let [before, after] = [before, after].map(|links| FaultyLink::split(links).0);
        let members = status.ids(|node| node.member);
        let [old_sides, mut new_sides] = [&before, &after].map(|links| {
            let mut sides = sides(&members, links);
            // Of two equal sides, the leader's counts as the larger.
            sides.sort_by_key(|side| (side.len(), side.contains(&status.leader)));
            sides
        });
        let mut change = Self {
            cut: Vec::new(),
            flapping: Vec::new(),
            impaired: Vec::new(),
            healed: Vec::new(),
            flapping_node: None,
            steadied_node: None,
            sides: Vec::new(),
            rejoined: new_sides.last()?.clone(),
            leader: Some(status.leader).filter(|leader| *leader != 0),
            is_whole: true,
        };
        for way in members
            .iter()
            .flat_map(|from| members.iter().map(|to| (*from, *to)))
        {
            let [old, new] =
                [&before, &after].map(|links| FaultyLink::in_force(links, way.0, way.1));
            change.is_whole &= new == LinkFault::default();
            match new {
                _ if new == old => {}
                _ if new.is_cut() => change.cut.push(way),
                _ if new.flaps() => change.flapping.push((way, new)),
                _ if new == LinkFault::default() => change.healed.push(way),
                _ => change.impaired.push((way, new)),
            }
        }
        let changed = |links: &[FaultyLink]| {
            let is_changed =
                |link: &&FaultyLink| change.ways().any(|way| way == (link.from, link.to));
            Vec::from_iter(links.iter().filter(is_changed).copied())
        };
        // A node is named only if the change is about its links alone.
        let is_only_change = |id: &u64| change.ways().all(|(from, to)| from == *id || to == *id);
        let [steadied, flapping] = [&before, &after].map(|links| {
            FaultyLink::flapping_node(&changed(links), &members).filter(is_only_change)
        });
        change.flapping_node = flapping;
        change.steadied_node = steadied.filter(|_| change.is_repair());
        let was_apart = |id: &u64| {
            old_sides
                .last()
                .is_some_and(|largest| !largest.contains(id))
        };
        change.rejoined.retain(was_apart);
        if new_sides.len() > 1 && new_sides != old_sides && !change.cut.is_empty() {
            change.sides = std::mem::take(&mut new_sides);
        }
        let has_changed = change.ways().next().is_some();
        has_changed.then_some(change)
    }

    pub(super) fn ways(&self) -> impl Iterator<Item = Way> {
        let impaired = self
            .flapping
            .iter()
            .chain(&self.impaired)
            .map(|(way, _)| way);
        self.cut.iter().chain(&self.healed).chain(impaired).copied()
    }

    /// Whether it has changed a link of this node, other than a link to a node that was cut off or reconnected as a whole.
    pub(super) fn concerns(&self, id: u64) -> bool {
        if let Some(node) = self.flapping_node.or(self.steadied_node) {
            return node == id;
        }
        match self.sides.split_last() {
            _ if self.rejoined.contains(&id) => true,
            Some((largest, _)) => !largest.contains(&id),
            None if !self.rejoined.is_empty() => false,
            None => self.ways().any(|(from, to)| from == id || to == id),
        }
    }

    pub(super) fn cuts_off(&self, id: u64) -> bool {
        self.cut.iter().any(|(from, to)| *from == id || *to == id)
    }

    pub(super) fn is_repair(&self) -> bool {
        self.cut.is_empty() && self.flapping.is_empty() && self.impaired.is_empty()
    }

    /// The sentence that names the change, without its full stop.
    pub(super) fn title(&self) -> String {
        let was = |ids: &[u64]| if ids.len() == 1 { "was" } else { "were" };
        if let Some(node) = self.flapping_node {
            return format!("{}'s network began to flap", subject(&[node]));
        }
        if let Some(node) = self.steadied_node {
            return format!("{}'s network was healed", subject(&[node]));
        }
        match &self.sides[..] {
            [alone, rest] if alone.len() == 1 && rest.len() > 1 => {
                let role = if self.leader == Some(alone[0]) {
                    ", the leader,"
                } else {
                    ""
                };
                return format!("{}{role} was cut off", subject(alone));
            }
            [small, large] => {
                return format!(
                    "{} {} cut off from {}",
                    subject(small),
                    was(small),
                    nodes(large)
                );
            }
            [] => {}
            sides => return format!("The network was split into {} parts", sides.len()),
        }
        if self.is_repair() && !self.rejoined.is_empty() {
            return format!(
                "{} {} reconnected",
                subject(&self.rejoined),
                was(&self.rejoined)
            );
        }
        match self.parts().first() {
            Some(first) if self.parts().len() == 1 => first.clone(),
            _ => "Several links were changed".to_owned(),
        }
    }

    /// The sentences that add to the title.
    pub(super) fn details(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        if self.sides.len() > 2 {
            let (alone, groups): (Vec<_>, Vec<_>) =
                self.sides.iter().partition(|side| side.len() == 1);
            let together = groups
                .into_iter()
                .map(|side| format!("{} could reach only each other.", subject(side)));
            sentences.extend(together);
            let mut alone = Vec::from_iter(alone.into_iter().map(|side| side[0]));
            alone.sort_unstable();
            sentences.extend(
                (!alone.is_empty())
                    .then(|| format!("{} could reach no other node.", subject(&alone))),
            );
        }
        if !self.sides.is_empty() && !self.rejoined.is_empty() {
            sentences.push(format!("That also reconnected {}.", nodes(&self.rejoined)));
        }
        if self.sides.is_empty() && self.parts().len() > 1 {
            sentences.extend(self.parts().iter().map(|part| format!("{part}.")));
        }
        if let Some(flapping) = common_fault(&self.flapping).and_then(|fault| fault.flapping) {
            sentences.push(format!("The cycle was {}.", rhythm(flapping)));
        }
        let impaired = [&self.flapping[..], &self.impaired].concat();
        sentences.extend(common_fault(&impaired).and_then(impairment));
        if self.is_repair() && !self.is_whole {
            sentences.push("Other links were still faulty.".to_owned());
        }
        sentences
    }

    /// One sentence for each kind of change, without its full stop.
    fn parts(&self) -> Vec<String> {
        let [flapping, impaired] = [&self.flapping, &self.impaired]
            .map(|links| Vec::from_iter(links.iter().map(|(way, _)| *way)));
        let kinds = [
            (&self.cut, "cut"),
            (&flapping, "made to flap"),
            (&impaired, "made slow or unreliable"),
            (&self.healed, "healed"),
        ];
        let used = kinds.into_iter().filter(|(ways, _)| !ways.is_empty());
        used.map(|(ways, verb)| format!("{} {verb}", links_were(ways)))
            .collect()
    }
}

/// "The link between nodes 1 and 2 was", or "3 links of node 1 were".
fn links_were(ways: &[Way]) -> String {
    let mut pairs = Vec::from_iter(ways.iter().map(|(from, to)| (*from.min(to), *from.max(to))));
    pairs.sort_unstable();
    pairs.dedup();
    let is_two_way = ways.len() == 2 * pairs.len();
    let all_from = |id| ways.iter().all(|(from, _)| *from == id);
    let all_to = |id| ways.iter().all(|(_, to)| *to == id);
    let (from, to) = ways[0];
    let others = |id| {
        let ends = pairs
            .iter()
            .map(|(low, high)| if *low == id { *high } else { *low });
        nodes(&Vec::from_iter(ends))
    };
    let hub = [from, to]
        .into_iter()
        .find(|id| pairs.iter().all(|(a, b)| a == id || b == id));
    match (&pairs[..], hub) {
        ([(low, high)], _) if is_two_way => {
            format!("The link between {} was", nodes(&[*low, *high]))
        }
        ([_], _) => format!("The link from node {} to node {} was", name(from), name(to)),
        _ if all_from(from) => format!(
            "The links from node {} to {} were",
            name(from),
            others(from)
        ),
        _ if all_to(to) => format!("The links from {} to node {} were", others(to), name(to)),
        (_, Some(hub)) if is_two_way => {
            format!(
                "The links between node {} and {} were",
                name(hub),
                others(hub)
            )
        }
        _ => format!("{} links were", pairs.len()),
    }
}

/// The fault that all these links have, if it is the same.
fn common_fault(links: &[(Way, LinkFault)]) -> Option<&LinkFault> {
    let ((_, first), others) = links.split_first()?;
    others
        .iter()
        .all(|(_, other)| other == first)
        .then_some(first)
}

fn impairment(fault: &LinkFault) -> Option<String> {
    let figures = [
        (fault.delay_ms, "ms delay"),
        (fault.jitter_ms, "ms jitter"),
        (fault.loss_pct, "% loss"),
        (fault.duplicate_pct, "% duplicates"),
    ];
    let set = figures.iter().filter(|(figure, _)| *figure > 0.0);
    let parts = Vec::from_iter(set.map(|(figure, words)| format!("{figure} {words}")));
    (!parts.is_empty()).then(|| format!("Messages there got {}.", parts.join(", ")))
}

#[test]
fn flapping_is_named_by_its_node_or_by_its_links() {
    let status = crate::history::tests::led(1, 2);
    let fault = LinkFault::flapping(model::Flapping::USUAL);
    let node = FaultyLink::around(3, &[1, 2], fault);
    let link = FaultyLink::around(3, &[1], fault);
    let words = |before, after| {
        let change = LinkChange::new(&status, before, after).expect("a change");
        format!("{}. {}", change.title(), change.details().join(" "))
    };
    assert_eq!(
        words(&[], &node),
        "Node 3's network began to flap. The cycle was 2 s down, 2 s up."
    );
    assert_eq!(words(&node, &[]), "Node 3's network was healed. ");
    assert_eq!(
        words(&[], &link),
        "The link between nodes 1 and 3 was made to flap. The cycle was 2 s down, 2 s up."
    );
    assert_eq!(
        words(&node, &link),
        "The link between nodes 2 and 3 was healed. Other links were still faulty."
    );
}
