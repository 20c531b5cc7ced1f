//! The first sentences that a visitor reads. They say what a node is in this kind of cluster.

use crate::summary::Badge;

/// The smallest number of voters in which a majority is left after one crash.
const SURVIVES_A_CRASH: usize = 3;

/// Where the nodes run.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Place {
    Browser,
    Room,
    Simulation,
    /// The page shows a saved recording, which can be from any of the other places.
    Recording,
}

/// What the welcome says about the cluster.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Introduction {
    pub place: Place,
    pub nodes: usize,
    pub voters: usize,
    pub badge: Badge,
}

impl Introduction {
    pub fn title(self) -> &'static str {
        match self.place {
            Place::Browser | Place::Simulation => "A Raft cluster in your browser",
            Place::Room => "A Raft cluster in this room",
            Place::Recording => "A recording of a Raft cluster",
        }
    }

    pub fn text(self) -> String {
        let (real, home) = match (self.place, self.nodes) {
            (Place::Recording, _) => {
                return "Raft keeps copies of a key-value store on several nodes. The time bar below moves through what these nodes did.".to_owned();
            }
            (Place::Browser, 1) => ("real ", "It runs in a Web Worker, with its own database."),
            (Place::Browser, _) => (
                "real ",
                "Each runs in its own Web Worker, with its own database.",
            ),
            (Place::Room, 1) => ("real ", "It runs on a device in this room."),
            (Place::Room, _) => ("real ", "Each runs on a device in this room."),
            (Place::Simulation, _) => (
                "",
                "The Raft code is real. Time, the network and the disks are simulated.",
            ),
        };
        let subject = match self.nodes {
            1 => format!("One {real}node keeps a key-value store."),
            count => format!(
                "{} {real}nodes keep copies of a key-value store.",
                capitalized_number(count)
            ),
        };
        format!("{subject} {home}")
    }

    /// The sentence after [`Self::text`], if the cluster survives a crash.
    pub fn invitation(self) -> Option<&'static str> {
        // A cluster that has already lost a node or a link may not survive another fault.
        let is_whole = matches!(self.badge, Badge::Starting | Badge::Healthy);
        let survives = is_whole && self.voters >= SURVIVES_A_CRASH;
        (survives && self.place != Place::Recording)
            .then_some("Crash one, and see the others carry on.")
    }
}

/// A number at the beginning of a sentence.
fn capitalized_number(number: usize) -> String {
    const FROM_TWO: [&str; 8] = [
        "Two", "Three", "Four", "Five", "Six", "Seven", "Eight", "Nine",
    ];
    let word = FROM_TWO.get(number.wrapping_sub(2));
    word.map_or_else(|| number.to_string(), |word| (*word).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    const USUAL: Introduction = Introduction {
        place: Place::Browser,
        nodes: 3,
        voters: 3,
        badge: Badge::Healthy,
    };

    #[test]
    fn only_a_cluster_that_survives_a_crash_invites_one() {
        assert!(USUAL.invitation().is_some());
        for other in [
            Introduction { voters: 2, ..USUAL },
            Introduction {
                badge: Badge::Degraded,
                ..USUAL
            },
            Introduction {
                place: Place::Recording,
                ..USUAL
            },
        ] {
            assert_eq!(other.invitation(), None, "{other:?}");
        }
    }

    #[test]
    fn only_nodes_in_this_browser_have_a_worker_and_a_database_each() {
        assert_eq!(
            USUAL.text(),
            "Three real nodes keep copies of a key-value store. Each runs in its own Web Worker, with its own database."
        );
        assert_eq!(
            Introduction { nodes: 1, ..USUAL }.text(),
            "One real node keeps a key-value store. It runs in a Web Worker, with its own database."
        );
        for place in [Place::Room, Place::Simulation, Place::Recording] {
            assert!(!Introduction { place, ..USUAL }.text().contains("Worker"));
        }
    }
}
