//! The data that nodes have had. A digest identifies a state on all nodes and at all moments, so each
//! preview is kept once, and nodes with the same state show the same pairs.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::nodes::log_range::is_log_unknown;
use model::NodeStatus;
use model::recording::preview::Preview;

/// Maximum number of previews. The oldest are dropped.
pub const PREVIEWS_MAX: usize = 4_096;

/// Oldest first, each with its digest as a number.
#[derive(Debug, Default)]
pub struct Previews(VecDeque<(u64, Arc<Preview>)>);

/// The digest before the first command is 0, which a status may leave out.
fn number(digest: &str) -> u64 {
    u64::from_str_radix(digest, 16).unwrap_or(0)
}

impl Previews {
    pub fn add(&mut self, preview: &Arc<Preview>) {
        if self.find(&preview.digest).is_none() && preview.is_within_limits() {
            if self.0.len() == PREVIEWS_MAX {
                self.0.pop_front();
            }
            self.0.push_back((number(&preview.digest), preview.clone()));
        }
    }

    /// Adds the newest `count` previews of another history.
    pub fn add_newest(&mut self, other: &Self, count: usize) {
        for preview in other.iter().skip(other.0.len().saturating_sub(count)) {
            self.add(preview);
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = &Arc<Preview>> {
        self.0.iter().map(|(_, preview)| preview)
    }

    /// The data in a node's memory. `None` if it doesn't run, or if that state wasn't recorded.
    pub fn get(&self, node: &NodeStatus) -> Option<Arc<Preview>> {
        if !node.is_hosted() || is_log_unknown(node) {
            return None;
        }
        let own = node
            .preview
            .as_ref()
            .filter(|own| own.digest == node.digest);
        self.find(&node.digest)
            .or(own)
            .filter(|preview| preview.keys == node.keys)
            .cloned()
    }

    fn find(&self, digest: &str) -> Option<&Arc<Preview>> {
        let wanted = number(digest);
        let found = self.0.iter().rfind(|(digest, _)| *digest == wanted);
        found.map(|(_, preview)| preview)
    }
}

#[test]
fn old_and_oversized_previews_are_not_kept() {
    let mut previews = Previews::default();
    let last = PREVIEWS_MAX + 2;
    for n in 1..=last {
        let value = "v".repeat(if n == last { 99 } else { 1 });
        previews.add(&Arc::new(Preview {
            digest: n.to_string(),
            keys: 1,
            pairs: vec![("k".to_owned(), value)],
        }));
    }
    let is_kept = [1, 2, last - 1, last].map(|n| previews.find(&n.to_string()).is_some());
    assert_eq!(is_kept, [false, true, true, false]);
}
