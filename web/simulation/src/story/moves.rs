//! The moves of a story, and how they are written. The `README.md` in this folder lists them.

use std::str::FromStr;

use tabraft::planted::Rule;
use tabraft::wire::{Address, MemberChange, Membership, Read};

use super::player::Way;
use model::lessons::logs::Logs;

/// The page has places for this many nodes.
const NODES_MAX: u64 = 5;

#[derive(Clone)]
pub enum Move {
    Seed(u64),
    Nodes(u64),
    Members(Vec<Membership>),
    Logs(Logs),
    PreVote,
    Omit(Rule),
    Elect(u64),
    Elections,
    TimeOut(Vec<u64>),
    Crash(Vec<u64>),
    Restart(Vec<u64>),
    Cut(Vec<u64>),
    Heal,
    Stall(Vec<u64>),
    Unstall,
    Snapshot(Vec<u64>),
    Wipe(u64),
    Rejoin(u64),
    Change {
        change: MemberChange,
        leader: u64,
    },
    Deliver {
        ways: Vec<Way>,
        are_lost: bool,
    },
    Hold,
    Run,
    Heartbeat,
    Tick(u8),
    Wait,
    Connect {
        client: u64,
        nodes: Vec<u64>,
    },
    Leave(u64),
    Put {
        client: u64,
        value: u32,
        nodes: Vec<u64>,
    },
    Get {
        client: u64,
        read: Read,
        node: u64,
    },
}

impl Move {
    /// Reads a move in a cluster with nodes 1 to `size`. An error is a sentence.
    pub fn parse(text: &str, size: u64) -> Result<Self, String> {
        let id = |word: &str| {
            word.parse()
                .ok()
                .filter(|id| (1..=size).contains(id))
                .ok_or_else(|| format!("There is no node {word}."))
        };
        let ids = |words: &[&str]| match words {
            [] => Err("It names no node.".to_owned()),
            _ => words
                .iter()
                .map(|word| id(word))
                .collect::<Result<Vec<u64>, _>>(),
        };
        let end = |word: &str| {
            client(word)
                .map(Address::Client)
                .or(id(word).map(Address::Node))
        };
        let way = |word: &&str| -> Result<Way, String> {
            let (from, to) = word.split_once('>').ok_or("Name messages as 1>2 or A>1.")?;
            Ok((end(from)?, end(to)?))
        };
        Ok(match Vec::from_iter(text.split_whitespace())[..] {
            ["seed" | "nodes" | "members" | "logs", ..] if size > 0 => {
                return Err("The cluster has nodes already.".to_owned());
            }
            ["seed", seed] => Self::Seed(number(seed)?),
            ["nodes", count] => Self::Nodes(check_size(number(count)?)?),
            ["members", ref all @ ..] => {
                let own = |(id, text): (u64, &&str)| {
                    membership(text)
                        .filter(|members| members.has(id))
                        .ok_or_else(|| format!("{text} is no configuration with node {id}."))
                };
                Self::Members(
                    (1..=check_size(all.len() as u64)?)
                        .zip(all)
                        .map(own)
                        .collect::<Result<_, _>>()?,
                )
            }
            ["logs", text] => {
                let logs: Logs = text.parse()?;
                check_size(logs.terms().len() as u64)?;
                Self::Logs(logs)
            }
            ["pre-vote"] => Self::PreVote,
            ["omit", "election-restriction"] => Self::Omit(Rule::ElectionRestriction),
            ["omit", "stored-vote"] => Self::Omit(Rule::StoredVote),
            ["elect", node] => Self::Elect(id(node)?),
            ["elections"] => Self::Elections,
            ["timeout", ref nodes @ ..] => Self::TimeOut(ids(nodes)?),
            ["crash", ref nodes @ ..] => Self::Crash(ids(nodes)?),
            ["restart", ref nodes @ ..] => Self::Restart(ids(nodes)?),
            ["cut", ref nodes @ ..] => Self::Cut(ids(nodes)?),
            ["heal"] => Self::Heal,
            ["stall", ref nodes @ ..] => Self::Stall(ids(nodes)?),
            ["unstall"] => Self::Unstall,
            ["snapshot", ref nodes @ ..] => Self::Snapshot(ids(nodes)?),
            ["wipe", node] => Self::Wipe(id(node)?),
            ["rejoin", node] => Self::Rejoin(id(node)?),
            ["add", "at", leader] => Self::Change {
                change: MemberChange::AddLearner(check_size(size + 1)?),
                leader: id(leader)?,
            },
            ["promote", node, "at", leader] => Self::Change {
                change: MemberChange::AddVoter(id(node)?),
                leader: id(leader)?,
            },
            ["remove", node, "at", leader] => Self::Change {
                change: MemberChange::Remove(id(node)?),
                leader: id(leader)?,
            },
            [verb @ ("deliver" | "drop"), ref ways @ ..] => Self::Deliver {
                ways: ways.iter().map(way).collect::<Result<_, _>>()?,
                are_lost: verb == "drop",
            },
            ["hold"] => Self::Hold,
            ["run"] => Self::Run,
            ["heartbeat"] => Self::Heartbeat,
            ["tick", count] => Self::Tick(number(count)?),
            ["wait"] => Self::Wait,
            [who, "at", ref nodes @ ..] => Self::Connect {
                client: client(who)?,
                nodes: ids(nodes)?,
            },
            [who, "leave"] => Self::Leave(client(who)?),
            [who, "put", value, "at", ref nodes @ ..] => Self::Put {
                client: client(who)?,
                value: number(value)?,
                nodes: ids(nodes)?,
            },
            [who, "get", "at", node] => Self::Get {
                client: client(who)?,
                read: Read::Linearizable,
                node: id(node)?,
            },
            [who, "peek", "at", node] => Self::Get {
                client: client(who)?,
                read: Read::Stale,
                node: id(node)?,
            },
            _ => return Err("There is no such move.".to_owned()),
        })
    }
}

fn number<T: FromStr>(word: &str) -> Result<T, String> {
    word.parse()
        .map_err(|_| format!("{word} is no whole number, or too large."))
}

fn check_size(size: u64) -> Result<u64, String> {
    (1..=NODES_MAX)
        .contains(&size)
        .then_some(size)
        .ok_or_else(|| format!("A cluster has 1 to {NODES_MAX} nodes."))
}

fn client(word: &str) -> Result<u64, String> {
    match word {
        "A" => Ok(1),
        "B" => Ok(2),
        _ => Err("The clients are A and B.".to_owned()),
    }
}

/// `123` are voters, `1+2` has a learner, and `123&12345` is a joint configuration.
fn membership(text: &str) -> Option<Membership> {
    let ids = |text: &str| -> Option<Vec<u64>> {
        text.chars()
            .map(|id| id.to_digit(10).map(u64::from))
            .collect()
    };
    let (text, learners) = text.split_once('+').unwrap_or((text, ""));
    let (outgoing, voters) = text.split_once('&').unwrap_or(("", text));
    let members = Membership {
        learners: ids(learners)?,
        voters_outgoing: ids(outgoing)?,
        auto_leave: !outgoing.is_empty(),
        ..Membership::of_voters(ids(voters)?)
    };
    members.is_sound().then_some(members)
}
