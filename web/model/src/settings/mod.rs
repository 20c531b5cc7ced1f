//! The page's settings, read from the URL.

pub mod activity;
pub mod address;
mod behaviour;
pub mod change;
pub mod ignored;
pub mod labels;
pub mod layers;
pub mod merged;
mod rules;
mod table;
mod target;
#[cfg(test)]
mod tests;
pub mod uncopied;
mod unknown;
pub mod volatile;

use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};
use tabraft::node::Limits;
use tabraft::planted::Bug;
use tabraft::sim::copies::VolatileState;

pub use self::behaviour::Behaviour;
pub(crate) use self::rules::FLAP_TIMEOUTS;
pub use self::rules::{RULE_NAMES, SlowLinks};
pub use self::table::{ALL, Setting, Values};
use self::uncopied::Uncopied;
use crate::LinkFault;
use crate::api::status::NODES_MAX;
use crate::experiments::set_up::SetUp;
use crate::lessons::logs::Logs;
use crate::lessons::puzzle::Position;
use crate::lessons::story::StoryLink;

/// When a disk write counts as complete.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Durability {
    /// When the browser has flushed it to disk.
    #[default]
    Strict,
    /// When the browser has passed it to the operating system. A power cut may undo it.
    Relaxed,
}

/// What this tab hosts when it opens.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Hosting {
    /// All members if no tab hosts any, otherwise none.
    #[default]
    Auto,
    None,
    /// These nodes, which are taken over from their current hosts.
    Nodes(Vec<u64>),
}

/// What the page shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum View {
    All,
    /// Only its [own node](Settings::own_node).
    Node,
    /// It is only a client and a host.
    None,
}

/// Which dead nodes are revived by other tabs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Revive {
    /// Only those of clusters with two voters.
    #[default]
    Auto,
    All,
    Manual,
}

/// What the cluster consists of.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Engine {
    #[default]
    Tabs,
    /// etcd processes at `endpoints`.
    Etcd,
    /// Nodes in one worker, on virtual time. Nothing is stored.
    Simulated,
    /// Nodes on the devices that `tabraft --share` connects.
    Room,
}

/// What only a simulated cluster needs.
#[derive(Clone, Debug, PartialEq)]
pub struct Simulation {
    /// Determines its chance events.
    pub seed: u32,
    /// The seed of the scenario that it repeats.
    pub scenario: Option<u64>,
    /// The name of a bug to plant. Empty for none.
    pub bug: String,
    /// How fast its time passes at first.
    pub speed: f64,
    /// The real cluster that it continues. Empty for none.
    pub copy: String,
    /// The copied nodes that lead on.
    pub leaders: Vec<u64>,
    /// The copied nodes that campaign on, with a new term or with a pre-vote.
    pub candidates: Vec<u64>,
    pub precandidates: Vec<u64>,
    /// What the copied nodes had only in memory.
    pub volatile: Vec<VolatileState>,
    /// What the real cluster had, and the copy lacks.
    pub uncopied: Vec<Uncopied>,
    /// The logs that it begins with instead.
    pub logs: Option<Logs>,
    /// The puzzle that it shows instead.
    pub puzzle: Option<Position>,
    /// The story that it shows instead.
    pub story: Option<StoryLink>,
    /// Whether time stands still at first.
    pub is_stopped: bool,
    /// The nodes that don't run at first, and the directions of links that are cut.
    pub down: Vec<u64>,
    pub crashed: Vec<u64>,
    pub paused: Vec<u64>,
    pub cut: Vec<(u64, u64)>,
}

impl Default for Simulation {
    fn default() -> Self {
        Self {
            seed: 1,
            scenario: None,
            bug: String::new(),
            speed: 1.0,
            copy: String::new(),
            leaders: Vec::new(),
            candidates: Vec::new(),
            precandidates: Vec::new(),
            volatile: Vec::new(),
            uncopied: Vec::new(),
            logs: None,
            puzzle: None,
            story: None,
            is_stopped: false,
            down: Vec::new(),
            crashed: Vec::new(),
            paused: Vec::new(),
            cut: Vec::new(),
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Settings {
    pub engine: Engine,
    /// etcd's client addresses, without a slash at the end.
    pub endpoints: Vec<String>,
    pub simulation: Simulation,
    pub cluster: String,
    /// The size of a cluster that doesn't exist yet.
    pub nodes: u64,
    /// Whether the cluster has an archive, or gets one if it is new.
    pub archive: bool,
    pub host: Hosting,
    pub durability: Durability,
    pub tick_ms: u64,
    pub limits: Limits,
    pub salvage: bool,
    pub succession: bool,
    pub revive: Revive,
    /// Whether a leader whose disk hangs transfers leadership. Nodes with the paper's rules ignore it.
    pub disk_handover: bool,
    /// After a sleep of this many ticks, a node is closed and reopened from its disk.
    pub reopen_ticks: u64,
    /// See [`Settings::rules`].
    pub is_paper: bool,
    pub pre_vote: Option<bool>,
    pub check_quorum: Option<bool>,
    /// The delay and the loss of all links, below the faults of single ones.
    pub all_links: LinkFault,
    /// What the link asks, and the answer that opens on request. Both may be empty.
    pub question: String,
    pub answer: String,
    /// The experiment that the page shows first.
    pub experiment: Option<String>,
    /// What *Measure* opens with.
    pub measure: Option<SetUp>,
    /// Files on the page's own server, with the run that the page shows first.
    pub open: Vec<String>,
    pub view: View,
    /// Why the URL doesn't say which data the tab should open. Then the tab joins no cluster.
    pub unclear_target: Option<String>,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            engine: Engine::Tabs,
            endpoints: Vec::new(),
            simulation: Simulation::default(),
            cluster: "demo".into(),
            nodes: 3,
            archive: false,
            host: Hosting::Auto,
            durability: Durability::Strict,
            tick_ms: 50,
            limits: Limits::default(),
            salvage: true,
            succession: true,
            revive: Revive::Auto,
            disk_handover: true,
            reopen_ticks: 1_200,
            is_paper: false,
            pre_vote: None,
            check_quorum: None,
            all_links: LinkFault::default(),
            question: String::new(),
            answer: String::new(),
            experiment: None,
            measure: None,
            open: Vec::new(),
            view: View::All,
            unclear_target: None,
        }
    }
}

/// The largest seed of a scenario. JavaScript can't represent larger numbers exactly.
const SCENARIO_MAX: u64 = (1 << 53) - 1;
/// Up to this speed of a simulation, people can follow single events, so it lists them.
pub const SLOW: f64 = 0.1;
const CLUSTER_NAME_MAX: usize = 64;
/// The most characters in a question, and in its answer.
pub const QUESTION_MAX: usize = 1_000;
/// How fast the time of a simulated cluster can pass, relative to real time.
pub const SPEEDS: RangeInclusive<f64> = 0.001..=10.0;

/// A link that loses everything is cut, which is a fault.
pub const LOSS_MAX_PCT: f64 = 99.0;
/// The settings of all links.
pub const LINK_NAMES: [&str; 2] = ["link_delay_ms", "link_loss_pct"];

/// The valid range of a setting.
pub type Bounds = RangeInclusive<u64>;

impl Settings {
    /// Reads settings from URL parameters. An invalid parameter gets its default value, and a
    /// sentence that names it, unless it [chooses the data](Self::unclear_target). An unknown parameter is
    /// ignored silently unless it resembles one of ours, because other sites add theirs to links.
    pub fn from_parameters(
        parameters: impl IntoIterator<Item = (String, String)>,
    ) -> (Self, Vec<String>) {
        let (settings, notices, _) = Self::read(parameters.into_iter().collect(), false);
        (settings, notices)
    }

    /// Also returns whether one of our parameters is invalid or misspelled. With `is_strict`, every unknown parameter gets a notice.
    fn read(parameters: Vec<(String, String)>, is_strict: bool) -> (Self, Vec<String>, bool) {
        let mut settings = Self::default();
        let mut notices = Vec::new();
        let mut has_invalid = false;
        let [has_logs, has_puzzle, has_tick, has_speed] = ["logs", "puzzle", "tick_ms", "speed"]
            .map(|wanted| parameters.iter().any(|(name, _)| name == wanted));
        if parameters.iter().any(|(name, _)| name == "story") {
            settings.simulation.story = Some(StoryLink::default());
        }
        if has_logs || has_puzzle {
            (
                settings.engine,
                settings.is_paper,
                settings.simulation.is_stopped,
            ) = (Engine::Simulated, true, true);
        }
        if settings.engine == Engine::Simulated
            || parameters.contains(&("engine".into(), "sim".into()))
        {
            // Plain Raft, unless the address says otherwise: a simulated cluster is for watching
            // elections.
            settings.succession = false;
            settings.salvage = false;
            settings.disk_handover = false;
        }
        let for_simulation = target::for_simulation(&parameters);
        let mut valid = Vec::new();
        for (name, value) in &parameters {
            let Err(why) = settings.set(name, value) else {
                valid.push(name.as_str());
                continue;
            };
            if let Some(sentence) = target::unclear(name, value, &why) {
                settings.unclear_target.get_or_insert(sentence);
                continue;
            }
            has_invalid |= is_ours(name);
            if is_strict || is_ours(name) {
                notices.push(bad_parameter(name, value, &why));
            }
        }
        notices.extend(settings.drop_ignored(&valid));
        if settings.is_paper && !has_tick {
            settings.tick_ms = settings.usual_tick_ms();
        }
        if settings.is_paper && !has_speed {
            settings.simulation.speed = SLOW;
        }
        if let Some(logs) = &settings.simulation.logs {
            let count = logs.terms().len() as u64;
            if valid.contains(&"nodes") && settings.nodes != count {
                let nodes = settings.nodes.to_string();
                notices.push(ignored::notice("nodes", &nodes, "each log makes one node"));
            }
            settings.nodes = count;
        }
        if settings.simulation.puzzle.is_some() {
            (settings.engine, settings.is_paper) = (Engine::Simulated, true);
        }
        if let Some(name) = for_simulation.filter(|_| settings.engine != Engine::Simulated) {
            let sentence = format!("The URL has the parameter “{name}”, which needs engine=sim.");
            settings.unclear_target.get_or_insert(sentence);
        }
        // A story brings its own clusters, so no other parameter counts.
        if let Some(story) = settings.simulation.story.take() {
            settings = Self {
                engine: Engine::Simulated,
                is_paper: true,
                ..Self::default()
            };
            (settings.simulation.story, settings.simulation.is_stopped) = (Some(story), true);
        }
        if let Some(reason) = settings.refuses_archive().filter(|_| settings.archive) {
            settings.archive = false;
            notices.push(ignored::notice("archive", "on", reason));
        }
        // A power cut could take committed entries from relaxed nodes, and leave them in the archive.
        if settings.archive && settings.durability == Durability::Relaxed {
            settings.durability = Durability::Strict;
            let reason = "a cluster with an archive must flush every write";
            notices.push(ignored::notice("durability", "relaxed", reason));
        }
        if settings.view == View::Node && settings.own_node().is_none() {
            settings.view = View::All;
            notices.push("The address says view=node. It was ignored, because it needs one node in a tab, such as host=2.".to_owned());
        }
        if settings.engine == Engine::Etcd {
            settings.cluster = "etcd".into();
        }
        if !settings.simulation.copy.is_empty() {
            settings.cluster.clone_from(&settings.simulation.copy);
        }
        (settings, notices, has_invalid)
    }

    /// Why such a cluster can't have an archive.
    fn refuses_archive(&self) -> Option<&'static str> {
        match self.engine {
            Engine::Tabs => None,
            Engine::Room => Some("the devices of a room share no storage"),
            Engine::Etcd => Some("etcd has its own storage"),
            Engine::Simulated => Some("a simulation stores nothing"),
        }
    }

    /// The node that this tab was opened for, if it is only one.
    pub fn own_node(&self) -> Option<u64> {
        match (&self.host, self.engine) {
            (Hosting::Nodes(ids), Engine::Tabs) if ids.len() == 1 => Some(ids[0]),
            _ => None,
        }
    }

    /// The values of [`ALL`] settings, as in the URL.
    pub fn values(&self) -> impl Iterator<Item = (&'static str, String)> {
        ALL.iter().map(|setting| (setting.name, setting.get(self)))
    }

    /// The [`Settings::values`] that differ from their defaults.
    pub fn unusual(&self) -> Vec<(&'static str, String)> {
        let usual = Self {
            tick_ms: self.usual_tick_ms(),
            ..Self::default()
        };
        let differ = self.values().zip(usual.values());
        let differ = differ.filter(|(value, usual)| value != usual);
        differ.map(|(value, _)| value).collect()
    }

    fn set(&mut self, name: &str, value: &str) -> Result<(), BadParameter> {
        match name {
            "engine" => {
                self.engine = choice(value, &ENGINES)?;
            }
            // `www/room` checks the code.
            "room" if value.is_empty() => return Err("the room's code".to_owned().into()),
            "room" => self.engine = Engine::Room,
            "seed" => self.simulation.seed = number(value, &(0..=u64::from(u32::MAX)))? as u32,
            "scenario" => self.simulation.scenario = Some(number(value, &(0..=SCENARIO_MAX))?),
            "bug" if Bug::named(value).is_none() => {
                return Err("a planted bug, such as VoteNotPersisted".to_owned().into());
            }
            "bug" => value.clone_into(&mut self.simulation.bug),
            "speed" => self.simulation.speed = decimal(value, &SPEEDS)?,
            "copy" => self.simulation.copy = cluster_name(value)?,
            "leaders" => self.simulation.leaders = node_ids(value)?,
            "candidates" => self.simulation.candidates = node_ids(value)?,
            "precandidates" => self.simulation.precandidates = node_ids(value)?,
            "volatile" => self.simulation.volatile = volatile::parse(value)?,
            "uncopied" => self.simulation.uncopied = uncopied::parse(value)?,
            "logs" => self.simulation.logs = Some(value.parse().map_err(BadParameter::Logs)?),
            // The simulation checks these.
            "puzzle" => {
                value.clone_into(&mut self.simulation.puzzle.get_or_insert_default().puzzle)
            }
            "moves" | "solution" => {
                let position = self.simulation.puzzle.get_or_insert_default();
                (position.moves, position.is_solution) = (value.to_owned(), name == "solution");
            }
            "step" | "try" if self.simulation.story.is_none() => {
                return Err("given together with “story”".to_owned().into());
            }
            // The story's page checks these.
            "story" | "step" | "try" => {
                let link = self.simulation.story.get_or_insert_default();
                let value = value.to_owned();
                match name {
                    "story" => link.story = value,
                    "step" => link.step = value,
                    _ => link.tried = Some(value),
                }
            }
            "stopped" => self.simulation.is_stopped = choice(value, &SWITCH)?,
            "down" => self.simulation.down = node_ids(value)?,
            "crashed" => self.simulation.crashed = node_ids(value)?,
            "paused" => self.simulation.paused = node_ids(value)?,
            "cut" => self.simulation.cut = directions(value)?,
            "question" => self.question = tabraft::text::shortened(value.trim(), QUESTION_MAX),
            "answer" => self.answer = tabraft::text::shortened(value.trim(), QUESTION_MAX),
            // `Address` has renamed those that it could decode.
            "question64" | "answer64" => return Err("text in URL-safe Base64".to_owned().into()),
            "endpoints" => self.endpoints = endpoints(value)?,
            "host" => self.host = hosting(value)?,
            "experiment" => self.experiment = Some(cluster_name(value)?),
            "measure" => {
                let set_up = SetUp::parse(value)
                    .ok_or("a set-up such as leader,crash,10,200,0,0".to_owned())?;
                self.all_links.delay_ms = set_up.link_delay_ms;
                self.all_links.loss_pct = set_up.loss_pct.min(LOSS_MAX_PCT);
                self.measure = Some(set_up);
            }
            "open" => self.open = files(value)?,
            "view" => {
                self.view = choice(
                    value,
                    &[
                        ("all", View::All),
                        ("node", View::Node),
                        ("none", View::None),
                    ],
                )?
            }
            _ => {
                let setting = Setting::named(name).ok_or(BadParameter::Unknown)?;
                setting.set(self, value)?;
            }
        }
        Ok(())
    }
}

const ENGINES: [(&str, Engine); 3] = [
    ("tabs", Engine::Tabs),
    ("etcd", Engine::Etcd),
    ("sim", Engine::Simulated),
];

impl Engine {
    /// Its name in the URL. A room is chosen by its code instead.
    pub fn name(self) -> &'static str {
        let found = ENGINES.iter().find(|(_, engine)| *engine == self);
        found.map_or("room", |(name, _)| name)
    }
}

/// The parameters that aren't settings of a cluster.
const OF_THE_TAB: [&str; 31] = [
    "engine",
    "endpoints",
    "seed",
    "scenario",
    "bug",
    "speed",
    "copy",
    "leaders",
    "candidates",
    "precandidates",
    "volatile",
    "uncopied",
    "logs",
    "stopped",
    "down",
    "crashed",
    "paused",
    "cut",
    "question",
    "answer",
    "puzzle",
    "moves",
    "solution",
    "story",
    "step",
    "try",
    "host",
    "experiment",
    "measure",
    "open",
    "view",
];

/// The names of all parameters.
pub fn parameter_names() -> impl Iterator<Item = &'static str> {
    let settings = ALL.iter().map(|setting| setting.name);
    OF_THE_TAB.into_iter().chain(settings)
}

/// Whether this is one of our parameters, or a misspelled or mangled one.
fn is_ours(name: &str) -> bool {
    unknown::meant(name).is_some() || unknown::hides(name, parameter_names())
}

/// A name or a value for a message. In a mangled link, either may contain the whole rest of the link.
fn quoted(text: &str) -> String {
    tabraft::text::shortened(text, 200)
}

const SWITCH: [(&str, bool); 2] = [("on", true), ("off", false)];

/// Why a parameter can't be used.
enum BadParameter {
    /// There is none of that name.
    Unknown,
    /// What its value must be.
    Value(String),
    /// What is wrong with the logs.
    Logs(String),
}

impl From<String> for BadParameter {
    fn from(wanted: String) -> Self {
        Self::Value(wanted)
    }
}

fn bad_parameter(name: &str, value: &str, why: &BadParameter) -> String {
    let value = quoted(value);
    match why {
        BadParameter::Unknown => {
            let meant = unknown::meant(name).map(|it| format!(" Did you mean “{it}”?"));
            format!(
                "The address has an unknown parameter “{}”. It was ignored.{}",
                quoted(name),
                meant.unwrap_or_default()
            )
        }
        BadParameter::Logs(why) => format!("The logs in the address were not used. {why}"),
        // Don't repeat the value, because it may contain a password.
        BadParameter::Value(wanted) if name == "endpoints" => {
            format!("The endpoints in the address must be {wanted}.")
        }
        BadParameter::Value(wanted) => {
            format!("The address says {name}={value}. It must be {wanted}. The default was used.")
        }
    }
}

/// # Errors
/// The rules for cluster names.
pub fn cluster_name(value: &str) -> Result<String, String> {
    let plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-');
    if value.is_empty() || value.len() > CLUSTER_NAME_MAX || !value.chars().all(plain) {
        return Err(format!(
            "1 to {CLUSTER_NAME_MAX} letters, digits, dots, dashes or underscores"
        ));
    }
    Ok(value.into())
}

fn number(value: &str, bounds: &Bounds) -> Result<u64, String> {
    value
        .parse()
        .ok()
        .filter(|number| bounds.contains(number))
        .ok_or_else(|| whole_number(bounds))
}

pub fn whole_number(bounds: &Bounds) -> String {
    format!("a whole number from {} to {}", bounds.start(), bounds.end())
}

fn decimal(value: &str, bounds: &RangeInclusive<f64>) -> Result<f64, String> {
    let number = tabraft::decimal::parse(value).filter(|number| bounds.contains(number));
    number.ok_or_else(|| format!("a number from {} to {}", bounds.start(), bounds.end()))
}

fn choice<T: Copy>(value: &str, choices: &[(&str, T)]) -> Result<T, String> {
    let found = choices.iter().find(|(name, _)| *name == value);
    found.map(|(_, choice)| *choice).ok_or_else(|| {
        let names: Vec<_> = choices.iter().map(|(name, _)| *name).collect();
        names.join(" or ")
    })
}

/// Reads etcd's endpoints from a list separated by commas, as in the URL.
///
/// # Errors
/// The rules for endpoints.
pub fn endpoints(value: &str) -> Result<Vec<String>, String> {
    let mut found = Vec::new();
    for endpoint in value.split(',').map(str::trim).filter(|it| !it.is_empty()) {
        let endpoint = endpoint.trim_end_matches('/');
        let host = ["http://", "https://"]
            .iter()
            .find_map(|scheme| endpoint.strip_prefix(scheme));
        // No path, user name or password, because users share these addresses.
        let plain = |c: char| c.is_ascii_alphanumeric() || ".-_:[]".contains(c);
        if !host.is_some_and(|host| !host.is_empty() && host.chars().all(plain)) {
            return Err(ENDPOINTS_WANTED.into());
        }
        if !found.iter().any(|it| it == endpoint) {
            found.push(endpoint.to_owned());
        }
    }
    if found.is_empty() || found.len() > ENDPOINTS_MAX {
        return Err(ENDPOINTS_WANTED.into());
    }
    Ok(found)
}

/// Reads a list of paths. The client refuses those of another origin when it fetches them.
fn files(value: &str) -> Result<Vec<String>, String> {
    let files: Vec<String> = value.split(',').map(str::to_owned).collect();
    let fits = |path: &String| (1..=FILE_MAX).contains(&path.len());
    if files.len() <= FILES_MAX && files.iter().all(fits) {
        Ok(files)
    } else {
        Err("the path of a file next to the page, such as runs/first.ndjson".to_owned())
    }
}

const FILES_MAX: usize = 64;
const FILE_MAX: usize = 500;

const ENDPOINTS_MAX: usize = 16;
const ENDPOINTS_WANTED: &str = "1 to 16 addresses such as http://127.0.0.1:2379, with commas \
    between them and without a path, a name or a password";

fn hosting(value: &str) -> Result<Hosting, String> {
    match value {
        "auto" => return Ok(Hosting::Auto),
        "none" => return Ok(Hosting::None),
        _ => {}
    }
    node_ids(value)
        .map(Hosting::Nodes)
        .map_err(|wanted| format!("auto, none, or {wanted}"))
}

fn node_ids(value: &str) -> Result<Vec<u64>, String> {
    let mut nodes = Vec::new();
    for id in value.split(',') {
        let id = number(id, &(1..=u64::MAX >> 12)).map_err(|_| "ids of nodes such as 2 or 1,3")?;
        if !nodes.contains(&id) {
            nodes.push(id);
        }
    }
    Ok(nodes)
}

fn directions(value: &str) -> Result<Vec<(u64, u64)>, String> {
    let direction = |text: &str| match node_ids(&text.replace('-', ",")).as_deref() {
        Ok(&[from, to]) => Ok((from, to)),
        _ => Err("senders and receivers such as 1-2,2-1".to_owned()),
    };
    value.split(',').map(direction).collect()
}
