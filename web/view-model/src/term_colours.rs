//! The colour of each term, for the logs, the diagram, the time bar and the disk.
//!
//! Terms take the colours in turn. If terms 2 and 8 then touch in the logs, they would look like
//! one. So the later term gets another colour, and keeps it when they no longer touch.

use model::NodeStatus;

/// As many as `parts.css` has classes `term-0`, `term-1` and so on.
const COLOURS: u64 = 6;
/// How far a term moves on in the colours, best first. The nearest ones belong to the terms before and after it.
const SHIFTS: [u64; COLOURS as usize] = [0, 3, 2, 4, 1, 5];
/// The most terms that keep another colour, and the most spans that are compared. Files may have any number.
const TERMS_MAX: usize = 512;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TermColours {
    /// Terms and their new colours, in the order of the changes.
    changed: Vec<(u64, u64)>,
}

/// The entries of one term in one log. `end` is the index after them.
#[derive(Clone, Copy, PartialEq)]
struct Span {
    term: u64,
    first: u64,
    end: u64,
}

impl TermColours {
    /// No term has left its turn.
    pub const IN_TURN: &Self = &Self {
        changed: Vec::new(),
    };

    /// The number in the term's CSS class.
    pub fn of(&self, term: u64) -> u64 {
        let changed = self.changed.iter().rfind(|(other, _)| *other == term);
        changed.map_or(term % COLOURS, |(_, colour)| *colour)
    }

    /// Gives different colours to terms that are at the same or at neighbouring indices of these logs.
    /// A term that touches earlier terms of all colours keeps its own.
    pub fn separate(&mut self, nodes: &[NodeStatus]) {
        let terms = || nodes.iter().flat_map(|node| &node.terms);
        let repeats = nodes.iter().any(|node| node.term > COLOURS)
            || terms().any(|(_, term)| *term > COLOURS);
        if repeats {
            self.separate_spans(&spans(nodes));
        }
    }

    fn separate_spans(&mut self, spans: &[Span]) {
        // In ascending order, so that a change affects only terms that are still to come.
        for own in spans.chunk_by(|a, b| a.term == b.term) {
            let term = own[0].term;
            let mut is_taken = [false; COLOURS as usize];
            for earlier in spans.iter().take_while(|span| span.term < term) {
                let touches = |span: &Span| span.first <= earlier.end && earlier.first <= span.end;
                if own.iter().any(touches) {
                    is_taken[self.of(earlier.term) as usize] = true;
                }
            }
            let old = self.of(term);
            let mut colours = SHIFTS.iter().map(|shift| (old + shift) % COLOURS);
            let free = colours.find(|colour| !is_taken[*colour as usize]);
            if let Some(new) = free.filter(|new| *new != old) {
                if self.changed.len() == TERMS_MAX {
                    self.changed.remove(0);
                }
                self.changed.push((term, new));
            }
        }
    }
}

/// The different spans of all logs, by ascending term.
fn spans(nodes: &[NodeStatus]) -> Vec<Span> {
    let mut spans = Vec::<Span>::new();
    let mut add = |term, first, end| {
        let span = Span { term, first, end };
        if term > 0 && spans.len() < TERMS_MAX && !spans.contains(&span) {
            spans.insert(spans.partition_point(|other| other.term < term), span);
        }
    };
    for node in nodes {
        let mut end = node.last_index.saturating_add(1);
        // A candidate's term already gets the colour that its first entry will need.
        add(node.term, end, end);
        for &(first, term) in node.terms.iter().rev() {
            add(term, first, end);
            end = first;
        }
        // The paper's rules show the first snapshot as an entry of term 1.
        if node.first_index == 2 {
            add(1, 1, 2);
        }
    }
    spans
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A node with one entry of each of these terms.
    fn log(terms: &[u64]) -> NodeStatus {
        NodeStatus {
            first_index: 1,
            last_index: terms.len() as u64,
            terms: (1..).zip(terms.iter().copied()).collect(),
            ..NodeStatus::unknown(1)
        }
    }

    #[test]
    fn neighbours_in_a_log_and_at_an_index_differ() {
        let pairs = || (1..15).flat_map(|a| (a..15).map(move |b| [a, b]));
        for [a, b] in pairs() {
            // Earlier changes must not get in the way.
            let mut colours = TermColours::default();
            for [c, d] in pairs() {
                colours.separate(&[log(&[a, b]), log(&[c, d])]);
                for (one, other) in [(a, b), (c, d), (a, c), (b, d)] {
                    assert_eq!(
                        colours.of(one) == colours.of(other),
                        one == other,
                        "{a} {b}, {c} {d}"
                    );
                }
            }
        }
    }

    #[test]
    fn a_term_keeps_its_colour_from_its_election_on() {
        let mut colours = TermColours::default();
        colours.separate(&[NodeStatus {
            term: 8,
            ..log(&[2])
        }]);
        for terms in [&[2, 8][..], &[8], &[8, 9]] {
            assert_eq!([2, 7, 8, 9].map(|term| colours.of(term)), [2, 1, 5, 3]);
            colours.separate(&[log(terms)]);
        }
    }

    #[test]
    fn memory_is_bounded() {
        let mut colours = TermColours::default();
        for term in (8..6_000).step_by(6) {
            colours.separate(&[log(&[2, term])]);
            assert_ne!(colours.of(term), colours.of(2));
        }
        assert_eq!(colours.changed.len(), TERMS_MAX);
    }
}
