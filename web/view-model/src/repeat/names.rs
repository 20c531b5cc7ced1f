//! Gives each node of a plan one short name, such as "follower X".
//!
//! A run chooses the node in the first step that names it, by the role that it has then. The name stays when the role changes.

use model::experiments::repeat::cast::Cast;
use model::experiments::repeat::{Node, Plan};

/// A step, and a place among the nodes that it names. Both count from 0.
pub type Place = (usize, usize);

/// Each role has its own letters, so that a change of one node renames few others.
const FOLLOWER: (&str, &str) = ("follower", "XYZWVUTS");
const LEADER: (&str, &str) = ("leader", "LMKJ");
const ADDED: (&str, &str) = ("new node", "NPQR");

#[derive(Clone, Debug, PartialEq)]
pub struct Name {
    /// Where the plan first names the node.
    pub origin: Place,
    /// The role by which a run chooses it. `None` for a node that a step adds.
    pub role: Option<Node>,
    /// A leader that only one step names needs none.
    pub letter: Option<String>,
    pub words: String,
}

/// In the order in which the plan first names them.
pub struct Names<'a> {
    plan: &'a Plan,
    pub all: Vec<Name>,
}

impl<'a> Names<'a> {
    pub fn new(plan: &'a Plan) -> Self {
        let mentioned = Vec::from_iter(plan.steps.iter().flat_map(|step| step.action.nodes()));
        let mut all = Vec::<Name>::new();
        for (step, action) in plan.steps.iter().map(|step| &step.action).enumerate() {
            for place in 0..action.places() {
                let role = action.nodes().get(place).copied();
                let (word, letters) = match role {
                    Some(Node::OfStep { .. }) => continue,
                    Some(Node::Leader) => LEADER,
                    Some(Node::Follower) => FOLLOWER,
                    None => ADDED,
                };
                let has_letter =
                    role != Some(Node::Leader) || mentioned.contains(&Node::OfStep { step, place });
                let before = all
                    .iter()
                    .filter(|it| it.role == role && it.letter.is_some());
                let letter = has_letter.then(|| nth_letter(letters, before.count()));
                let words = letter.as_ref().map(|letter| format!("{word} {letter}"));
                all.push(Name {
                    origin: (step, place),
                    role,
                    letter,
                    words: words.unwrap_or_else(|| "the leader".to_owned()),
                });
            }
        }
        Self { plan, all }
    }

    /// The position in [`Self::all`] of the node at a place.
    pub fn position(&self, (step, place): Place) -> usize {
        match self.plan.steps[step].action.nodes().get(place) {
            Some(&Node::OfStep { step, place }) => self.position((step, place)),
            _ => self.all.partition_point(|name| name.origin < (step, place)),
        }
    }

    pub fn at(&self, place: Place) -> &Name {
        &self.all[self.position(place)]
    }

    /// The names that a run has given to real nodes so far, with their ids.
    fn given(&self, cast: &Cast) -> impl Iterator<Item = (&Name, u64)> {
        let lettered = self.all.iter().filter(|name| name.letter.is_some());
        lettered.filter_map(|name| Some((name, cast.id(name.origin.0, name.origin.1)?)))
    }

    /// The letters for the map, each with the id of its node. A node can have several.
    pub fn letters(&self, cast: &Cast) -> Vec<(u64, String)> {
        let given = self.given(cast);
        Vec::from_iter(given.filter_map(|(name, id)| Some((id, name.letter.clone()?))))
    }

    /// "Follower X is node 2, and leader L is node 1." Empty if no name was given.
    pub fn sentence(&self, cast: &Cast) -> String {
        let parts = self
            .given(cast)
            .map(|(name, id)| format!("{} is node {id}", name.words));
        match Vec::from_iter(parts).as_slice() {
            [] => String::new(),
            [one] => capitalized(one) + ".",
            [first @ .., last] => format!("{}, and {last}.", capitalized(&first.join(", "))),
        }
    }
}

/// After the last of the letters come the first ones again, with a number.
pub(super) fn nth_letter(letters: &str, position: usize) -> String {
    let letter = &letters[position % letters.len()..][..1];
    match position / letters.len() {
        0 => letter.to_owned(),
        round => format!("{letter}{}", round + 1),
    }
}

pub(super) fn capitalized(text: &str) -> String {
    let (first, rest) = text.split_at_checked(1).unwrap_or(("", text));
    first.to_ascii_uppercase() + rest
}
