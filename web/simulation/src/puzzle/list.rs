//! The puzzles, in the order of their [`NAMES`].

use tabraft::planted::Rule;

use super::goal::Goal;
use model::label;
use model::lessons::puzzle::NAMES;

#[derive(Clone, Copy)]
pub struct Puzzle {
    /// Its name in links with moves. If a change gives moves another effect, it needs a new one.
    pub id: &'static str,
    /// What the nodes lack.
    pub rule: Option<Rule>,
    pub rule_text: &'static str,
    pub goal: Goal,
    /// The moves that lead to its beginning.
    pub setup: &'static str,
    pub solution: &'static str,
    /// Set this only if the search in `tests.rs` proves it.
    pub is_shortest: bool,
    pub hints: &'static [&'static str],
    pub lesson: &'static str,
}

/// Node 1 leads, and all nodes have its no-op.
pub const LED: &str = "T1 X12 X12 X12 X13 X13";

pub static ALL: [Puzzle; NAMES.len()] = [
    Puzzle {
        id: "first",
        rule: None,
        rule_text: "",
        goal: Goal::Commit,
        setup: "",
        solution: "T1 X12 P1 X12 X12",
        is_shortest: true,
        hints: &[
            concat!(
                "To elect a leader, press ",
                label!(time_out),
                " at any node. Then press one of its requests for a vote."
            ),
            concat!(
                "Press ",
                label!(write),
                " at the leader. Deliver its messages to one follower until the entry has a green line."
            ),
        ],
        lesson: "Any two of three nodes are a majority, for an election and for a commit.",
    },
    Puzzle {
        id: "one-vote",
        rule: Some(Rule::OneVote),
        rule_text: "A follower votes for at most one candidate in a term.",
        goal: Goal::TwoLeaders,
        setup: "",
        solution: "T1 X12 T3 X32",
        is_shortest: true,
        hints: &[
            "You need two candidates in the same term.",
            "Let both ask the third node.",
        ],
        lesson: "Any two majorities share a node. With one vote each, only one candidate can win.",
    },
    Puzzle {
        id: "restriction",
        rule: Some(Rule::ElectionRestriction),
        rule_text: "A node refuses its vote to a candidate whose log is less up-to-date than its own.",
        goal: Goal::LostWrite,
        setup: LED,
        solution: "P1 X12 T3 X32 X32 X32",
        is_shortest: true,
        hints: &[
            "Commit a write on only two nodes.",
            "Elect the third node, and deliver its AppendEntries until it commits its no-op.",
        ],
        lesson: "Every majority includes a node that has each committed entry. That node refuses a \
         candidate that lacks it.",
    },
    Puzzle {
        id: "stored-vote",
        rule: Some(Rule::StoredVote),
        rule_text: "A node stores its vote on disk.",
        goal: Goal::TwoLeaders,
        setup: "",
        solution: "T1 X12 R2 T3 X32",
        is_shortest: true,
        hints: &[
            "A restart makes a node forget its vote, but not its term.",
            "Restart the voter between two RequestVotes of one term.",
        ],
        lesson: "A vote is a promise for the whole term, so it must survive a restart.",
    },
    Puzzle {
        id: "stale-read",
        rule: Some(Rule::ConfirmedRead),
        rule_text: "Before a leader answers a read, a majority confirms that it still leads.",
        goal: Goal::StaleRead,
        setup: "T1 X12 P1 X12 X12 X13 X13",
        solution: "T2 X23 P2 X23 X23 G1",
        is_shortest: true,
        hints: &[
            "A leader doesn't know that it was replaced until a message tells it.",
            "Let nodes 2 and 3 commit a new value. Then ask node 1.",
        ],
        lesson: "A deposed leader finds no majority to confirm it, so it can't answer.",
    },
    Puzzle {
        id: "stored-log",
        rule: Some(Rule::StoredLog),
        rule_text: "A node keeps its whole log after a restart, including entries that it doesn't know to \
         be committed.",
        goal: Goal::LostWrite,
        setup: LED,
        solution: "P1 X12 R2 T2 X23 X23 X23",
        is_shortest: true,
        hints: &[
            "A follower learns of a commit later than its leader.",
            "Commit a write on two nodes and restart the follower. Then go on without the leader.",
        ],
        lesson: "Any copy may have counted for a commit, so every copy must survive a restart.",
    },
    Puzzle {
        id: "terms-2",
        rule: Some(Rule::TermsBeforeLength),
        rule_text: "A voter compares the terms of the last entries first, and only then the lengths of the logs.",
        goal: Goal::LostWrite,
        setup: "T1 X12 X12 X12 X13 X13 P1 P1 P1",
        solution: "T2 X23 P2 X23 X23 X12 T1 X13 X13 X13 X13",
        is_shortest: false,
        hints: &[
            "Node 1 has a long log that nobody else has. Keep it that way.",
            "Let the others commit a write. Then get node 1 elected again.",
        ],
        lesson: "A leader that is cut off can make its log as long as it likes. Only terms say which log is newer.",
    },
    Puzzle {
        id: "consistency",
        rule: Some(Rule::ConsistencyCheck),
        rule_text: "A follower accepts entries only if its entry at prevLogIndex has the term prevLogTerm.",
        goal: Goal::Disagreement,
        setup: LED,
        solution: "P1 T2 X23 X23 X23 T3 X31 X31 X31 X31",
        is_shortest: false,
        hints: &[
            "Give node 1 an entry that nobody else gets. Let the next leader put another at that index.",
            "A third leader's first AppendEntries begins after that index.",
            "Deliver its AppendEntries until node 1 learns of the commit.",
        ],
        lesson: "With this check, one matching entry proves that all earlier ones match, too.",
    },
    Puzzle {
        id: "figure-8",
        rule: Some(Rule::CommitOwnTerm),
        rule_text: "A leader commits by counting copies only if the entry is of its own term.",
        goal: Goal::LostWrite,
        setup: LED,
        solution: "P1 T3 X32 X12 T1 X12 X12 X12 X32 T3 X32 X32 X32",
        is_shortest: false,
        hints: &[
            "Give nodes 1 and 3 different entries at index 3, and node 2 none.",
            "Elect node 1 again. Let it copy its old entry to node 2, but not its new no-op.",
            "Node 3's last term is still later than node 2's.",
        ],
        lesson: "A majority had the old entry. But a node whose log ended in a later term could still win, and replace it. The old entry is \
         safe once an entry of the leader's own term is on a majority too.",
    },
];

/// For released links. Here, a voter ignores the terms even if the logs are equally long.
pub static RELEASED_TERMS: Puzzle = Puzzle {
    id: "terms",
    setup: "T1 X12 X12 X12 X13 X13 P1 P1",
    ..ALL[6]
};

/// The puzzle that a link means, and its place in the list.
pub fn find(id: &str, has_moves: bool) -> Option<(usize, &'static Puzzle)> {
    let id = id.to_ascii_lowercase();
    let place = (0..ALL.len())
        .find(|place| ["", NAMES[*place].id, ALL[*place].id].contains(&id.as_str()))?;
    let is_released = has_moves && id == RELEASED_TERMS.id;
    Some((
        place,
        if is_released {
            &RELEASED_TERMS
        } else {
            &ALL[place]
        },
    ))
}
