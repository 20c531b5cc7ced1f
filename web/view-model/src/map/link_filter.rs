//! Which links the list shows if there are many: those of one node, those with faults, or all.

use model::FaultyLink;

/// Up to this many links, all are listed.
pub const LISTED_MAX: usize = 10;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkFilter {
    Impaired,
    Of(u64),
    All,
}

impl LinkFilter {
    pub fn value(self) -> String {
        match self {
            Self::Impaired => "impaired".to_owned(),
            Self::Of(id) => id.to_string(),
            Self::All => "all".to_owned(),
        }
    }

    pub fn named(value: &str) -> Self {
        match value {
            "all" => Self::All,
            id => id.parse().map_or(Self::Impaired, Self::Of),
        }
    }

    pub fn has(self, (a, b): (u64, u64), faults: &[FaultyLink]) -> bool {
        match self {
            Self::All => true,
            Self::Of(id) => a == id || b == id,
            Self::Impaired => faults
                .iter()
                .any(|f| [(a, b), (b, a)].contains(&(f.from, f.to))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::LinkFault;

    #[test]
    fn many_links_are_listed_by_node_or_by_fault() {
        let fault = FaultyLink {
            from: 3,
            to: 2,
            fault: LinkFault::CUT,
        };
        for (filter, pair, has) in [
            (LinkFilter::All, (1, 9), true),
            (LinkFilter::Of(9), (1, 9), true),
            (LinkFilter::Of(9), (1, 2), false),
            (LinkFilter::Impaired, (2, 3), true),
            (LinkFilter::Impaired, (1, 3), false),
        ] {
            assert_eq!(filter.has(pair, &[fault]), has, "{filter:?} {pair:?}");
            assert_eq!(LinkFilter::named(&filter.value()), filter);
        }
    }
}
