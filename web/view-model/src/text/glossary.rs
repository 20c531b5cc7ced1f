//! Raft's terms, for people who haven't read the paper.

pub const WORDS: [(&str, &str); 27] = [
    (
        "Node",
        "One member of the cluster, with its own copy of the log and of the data. Voters are the nodes that take part in elections and majorities.",
    ),
    (
        "Term",
        "A number that grows with each new election. A term has at most one leader.",
    ),
    (
        "Vote",
        "The candidate that this node chose in its term. A node votes once per term, and stores \
         its vote on disk.",
    ),
    (
        "Log",
        "The entries that the node stores, by index. An entry holds one change, and the term of \
         the leader that added it.",
    ),
    (
        "Commit",
        "A committed entry can never be lost or replaced. A leader commits an entry of its own term once a majority has \
         stored it, and with it all earlier entries. A node's commit index is the last entry that it knows to be committed.",
    ),
    (
        "Applied",
        "The last entry whose change the node has made to its keys. Only committed entries are applied.",
    ),
    (
        "Majority",
        "More than half of the voters: 2 of 3, or 3 of 5. Any two majorities share a node, so they \
         cannot decide differently. Also called a quorum.",
    ),
    (
        "Heartbeat",
        "A short message that the leader repeats, so that followers start no election.",
    ),
    (
        "Election timeout",
        "How long a node waits for a heartbeat before it starts an election. It is random, so that one node is \
         usually first.",
    ),
    (
        "Candidate",
        "A node that wants to lead. It votes for itself and asks the others for their votes.",
    ),
    (
        "Match",
        "The last index up to which the leader knows that a follower's log matches its own.",
    ),
    (
        "Snapshot",
        "All data as of one index. It lets a node drop the log entries up to there.",
    ),
    (
        "WAL",
        "The write-ahead log: records on disk with entries, term and vote. A node writes them \
         before it confirms anything.",
    ),
    (
        "Epoch",
        "A fencing token: a number on the node's disk that grows with each start. Only the worker with the latest epoch may write to that disk.",
    ),
    (
        "Digest",
        "A hash of all keys and values, and of the commands that led to them. Nodes that have applied the same entries have the same digest.",
    ),
    (
        "Split vote",
        "Several candidates share the votes of a term, so that none has a majority.",
    ),
    (
        "Session",
        "A number that identifies a client. If the client sends a write twice, the nodes recognize it and apply it only once.",
    ),
    (
        "Instant failover",
        "The browser reports that the leader has crashed, so a follower starts an election at once. Ordinary Raft waits for a timeout. The URL parameter is “succession”.",
    ),
    (
        "Salvage",
        "Before an election, nodes read the entries on the crashed leader's disk. Only tabs of one browser can do that.",
    ),
    ("Learner", "A node that gets the log but has no vote."),
    (
        "Pre-vote",
        "A node that hears from no leader first asks the others whether they would vote for it. It starts a new term only if a \
         majority would. The console calls this role “precandidate”.",
    ),
    (
        "Check quorum",
        "A leader steps down when a majority of the voters no longer answers it.",
    ),
    (
        "Compare-and-swap",
        "A write that takes effect only if the key has the expected value. In a log, “count: 2 → 3” sets count to 3 if it is 2.",
    ),
    (
        "Archive",
        "A shared copy of the committed log, outside the nodes. New nodes can continue from it after disks are lost. It isn't part of Raft.",
    ),
    (
        "Recording",
        "The messages and changes that this page has seen. The time bar and the replays show it, and you can save it as a file.",
    ),
    (
        "Linearizable",
        "A linearizable read sees every write that was acknowledged before it. The leader asks a majority before \
         it answers.",
    ),
    (
        "Stale",
        "A stale read returns whatever one node has applied, which may be old.",
    ),
];

/// A term and its meaning, in any case.
pub fn meaning(term: &str) -> Option<(&'static str, &'static str)> {
    let same = |(word, _): &&(&str, &str)| word.eq_ignore_ascii_case(term);
    WORDS.iter().find(same).copied()
}

/// Splits a text where it first uses each of these terms, also with an ending: "committed". A part
/// that is such a use comes with its term.
pub fn split<'a>(text: &'a str, terms: &[&'static str]) -> Vec<(&'a str, Option<&'static str>)> {
    let lower = text.to_ascii_lowercase();
    let begins_word = |at: &usize| !text[..*at].ends_with(char::is_alphabetic);
    let (mut parts, mut done) = (Vec::new(), 0);
    let first_use = |term: &&'static str| {
        let at = lower
            .match_indices(&term.to_ascii_lowercase())
            .map(|(at, _)| at)
            .find(begins_word)?;
        Some((at, *term))
    };
    let uses: std::collections::BTreeMap<usize, &'static str> =
        terms.iter().filter_map(first_use).collect();
    for (at, term) in uses {
        let rest = &text[at + term.len()..];
        // A line may break after the term's button, but must not begin with a full stop.
        let rest = rest
            .trim_start_matches(char::is_alphabetic)
            .trim_start_matches(['.', ',', ':']);
        let end = text.len() - rest.len();
        if at >= done {
            parts.extend([(&text[done..at], None), (&text[at..end], Some(term))]);
            done = end;
        }
    }
    parts.push((&text[done..], None));
    parts
}

#[test]
fn only_the_first_use_of_a_whole_word_is_marked() {
    let parts = split(
        "Ü: uncommitted, committed, commit. A Term.",
        &["Term", "Commit", "Vote"],
    );
    let wanted = [
        ("Ü: uncommitted, ", None),
        ("committed,", Some("Commit")),
        (" commit. A ", None),
        ("Term.", Some("Term")),
        ("", None),
    ];
    assert_eq!(parts, wanted);
}
