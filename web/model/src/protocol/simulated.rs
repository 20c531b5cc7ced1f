//! The messages between the page and the worker that simulates a cluster. All others are the same
//! as between tabs, on channels of the same names.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use tabraft::node::{Refused, Rules};
use tabraft::sim::copies::VolatileState;
use tabraft::sim::meddling::Meddling;

use crate::lessons::puzzle::{GameView, Move, Position};
use crate::lessons::story::Script;
use crate::lessons::story::scene::Scene;
use crate::recording::message::Message;
use crate::recording::turn::AsOf;
use crate::settings::SLOW;
use crate::settings::change::{Conditions, Live};
use crate::{FaultyLink, NodeStatus};

/// The name of the channel for these messages.
pub const CHANNEL: &str = "simulation";

/// The identity of every simulated cluster, as in `make sim`.
pub const IDENTITY: u64 = 0xc1;

/// How long people postpone an event if they don't say otherwise, in milliseconds.
pub const DELAY_MS: u64 = 100;

/// What the page calls the cluster, and when it began. This doesn't influence the run.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Beginning {
    pub cluster: String,
    /// The wall clock at the start, in milliseconds since the Unix epoch.
    pub unix_ms: f64,
    /// How fast time passes at first.
    pub speed: f64,
    pub plays: bool,
    pub start: Start,
}

/// Everything that determines a run, except for what people do. New fields come first: see `sharing.rs` of the simulation.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Start {
    /// The setting of that name. A scenario chooses its own.
    pub disk_handover: bool,
    /// The copied nodes that campaign on, with a new term or with a pre-vote.
    pub candidates: Vec<u64>,
    pub precandidates: Vec<u64>,
    /// What the copied nodes had only in memory.
    pub volatile: Vec<VolatileState>,
    pub rules: Rules,
    /// The [logs](crate::lessons::logs) that the nodes begin with, as in the URL. May be empty.
    pub logs: String,
    /// The copied nodes that lead on.
    pub leaders: Vec<u64>,
    /// Which [edition](tabraft::edition) the run belongs to.
    pub edition: u8,
    pub seed: u64,
    /// Whether to run the scenario that `make sim` runs with this seed. Then the seed also
    /// determines the fields below.
    pub is_scenario: bool,
    /// The name of a bug to plant, as in `tabraft::planted`. Empty for none.
    pub bug: String,
    pub nodes: u64,
    pub tick_ms: u32,
    pub live: Live,
    /// If there are any, the nodes continue from these disks. `nodes` doesn't matter then.
    pub disks: Vec<CopiedDisk>,
}

/// A copy of a real node's disk: its rows, with their keys.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CopiedDisk {
    pub node: u64,
    pub records: Vec<(u64, Bytes)>,
    pub snapshots: Vec<(u64, Bytes)>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum ToSimulation {
    Begin(Box<Beginning>),
    /// The page has handled a [`FromSimulation::Moment`]. This doesn't count as a command.
    Ack,
    /// Whether time passes, and how fast.
    Play(bool, f64),
    /// Go to the next event.
    Step,
    /// Go back to before the last event.
    StepBack,
    /// Go to this virtual time of the run, in milliseconds.
    GoTo(f64),
    /// Change the future event with this number.
    Meddle(u64, Meddling),
    /// Let this node's election timer expire.
    ExpireTimer(u64),
    /// Go to the end of another run.
    Open(u32),
    /// Begin a scenario in which a check finds the bug with this name.
    Break(String),
    /// Answered with [`FromSimulation::Saved`].
    Save,
    /// Open a saved run.
    Load(Bytes),
    /// Whether to record heartbeats.
    Heartbeats(bool),
    /// Report all statuses, even if nothing has changed.
    Report,
    /// The current settings and faulty links.
    Inform(Live, Vec<FaultyLink>, Conditions),
    /// Begin anew with these logs and the paper's rules, while time stands still.
    Restart(String),
    /// Show this game. From then on, only its moves change the cluster.
    Puzzle(Position),
    Move(Move),
    /// Play this step of a story.
    Scene(Script),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum FromSimulation {
    /// The program has started. It has these bugs, which people can plant.
    Ready(Vec<Mistake>),
    Moment(Box<Moment>),
    /// The virtual time in milliseconds, sent before answers to the client. Otherwise they would seem to come at the last [`Moment`].
    Clock(f64),
    /// Sent before the first [`Moment`] after a jump in time.
    Jumped(Box<Jump>),
    /// A saved run, or why it can't be saved.
    Saved(Result<Bytes, String>),
    /// Why the last command wasn't carried out.
    Refused(String),
    /// The program has failed. Everything has ended.
    Failed(String),
}

/// The virtual time, and what is running.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Moment {
    /// Virtual milliseconds since the start.
    pub ms: f64,
    pub plays: bool,
    pub speed: f64,
    /// The nodes that are running or paused.
    pub running: Vec<u64>,
    /// The links that a scenario has cut, or lets flap.
    pub scenario_links: Vec<FaultyLink>,
    /// What the last step did. Empty while time passes.
    pub step: String,
    /// How many commands about time were carried out.
    pub commands: u32,
    /// How many events have happened in this run, and how often people have acted.
    pub events: u64,
    pub acts: u64,
    /// Which check has failed. Then time has stopped.
    pub violation: String,
    /// The bug that is planted, if any.
    pub bug: Option<Mistake>,
    /// Whether this run began with the disks of a real cluster.
    pub is_copy: bool,
    /// All runs, and the number of the current one.
    pub runs: Vec<RunName>,
    pub run: u32,
    /// How far the current run has gone, in virtual milliseconds. Larger than `ms` after going
    /// back.
    pub end_ms: f64,
    /// The next events, in order of time. Empty while time passes too fast to follow them.
    pub coming: Vec<Coming>,
    pub game: Option<GameView>,
    pub scene: Option<Scene>,
}

/// A bug that can be planted into a simulated cluster.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Mistake {
    pub name: String,
    /// What it does wrong.
    pub mistake: String,
    /// What Raft promises, and this bug breaks.
    pub promise: String,
}

/// A run, and where it began: an action in the past begins a new one.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct RunName {
    pub number: u32,
    /// The virtual time at which it left an earlier run, in milliseconds. 0 for the first one.
    pub since_ms: f64,
}

impl Moment {
    /// Whether people can follow single events.
    pub fn is_slow(&self) -> bool {
        !self.plays || self.speed <= SLOW
    }
}

/// An event that people can still change.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Coming {
    pub id: u64,
    pub at_ms: f64,
    pub what: String,
    /// The same in the terms of the protocol, for those who know it. May be empty.
    pub exactly: String,
    /// Whether it is a message. Only messages can be lost or duplicated.
    pub is_message: bool,
    /// Where it happens.
    pub node: u64,
    /// For a message: when it was sent, and how it is shown.
    pub message: Option<(f64, Message)>,
    /// Why its receiver would refuse it now.
    pub refused: Option<Refused>,
}

/// What the page must adopt after a jump to another moment or run.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Jump {
    pub ms: f64,
    /// What the page knows about the run up to this time is still true.
    pub keeps_ms: f64,
    /// The nodes' statuses after that, each with its time. Only moments in which something
    /// happened.
    pub past: Vec<(f64, Vec<Reported>)>,
    /// The last known status of each node, also of those that don't run.
    pub last: Vec<Reported>,
    pub conditions: Conditions,
    pub live: Live,
    pub links: Vec<FaultyLink>,
    /// All nodes, those that don't run, and those that were removed from the cluster.
    pub nodes: Vec<u64>,
    pub down: Vec<u64>,
    pub removed: Vec<u64>,
}

/// A status, and the fields that are sent beside it.
pub type Reported = (NodeStatus, AsOf, crate::DiskFault);
