//! Saves what a page has seen as a file, to look at it again later.
//!
//! The file is a frame of kind 5 that contains an [`Image`], the points, the known commands,
//! the place of each status in the record, the previews, each status's disk fault, the writes, the rows of
//! *What happened*, and the [`named`] parts, in postcard's encoding. Statuses and
//! sets of faulty links that several samples share are saved once, and samples refer to them by
//! index. The types of [`model`] in it are part of the format. If you change one of them,
//! raise the version of the kind in `src/frame.rs` (a test here reminds you), and keep the old type
//! in `old_versions`, so that older runs can still be read.
//!
//! Whatever a file contains, the result of [`Run::decode`] is within the limits that the page has
//! for its own history, in order of time, and finite. It leaves out any item that isn't, so that
//! one bad value doesn't cost the whole file.

mod named;
mod old_commands;
mod old_facts;
mod old_links;
mod old_points;
mod old_versions;
mod old_writes;
mod once;
pub mod recent;
mod saved_readings;
pub mod trace;

use std::collections::VecDeque;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use tabraft::frame::{self, FrameError, Kind, VERSION_OFFSET};

use self::named::Named;
use self::old_commands::CommandsV5;
use self::old_facts::PointV6;
use self::old_links::{LinksV8, PointV8};
use self::old_points::PointV5;
use self::old_versions::{
    NodeV3, NodeV4, VERSION_3, VERSION_4, VERSION_5, VERSION_6, VERSION_7, VERSION_8, VERSION_9,
};
use self::old_writes::WritesV9;
use self::once::Once;
use self::saved_readings::Image as ReadingsImage;
use self::trace::Verdict;
use crate::history::commands::{COMMANDS_MAX, KnownCommands};
use crate::history::events::EVENTS_MAX;
use crate::history::limits::{clip, is_moment, is_text, keep_in_order, keep_last, moment_or_zero};
use crate::history::marks::{MARKS_MAX, Mark, Marks};
use crate::history::pace::UNKNOWN_MS;
use crate::history::points::{POINTS_MAX, Points};
use crate::history::previews::{PREVIEWS_MAX, Previews};
use crate::history::rates::{RATES_MAX, Rate, Rates};
use crate::history::writes::WriteSeries;
use crate::history::{History, SAMPLES_MAX, Sample};
use crate::results::row::Row;
use crate::results::saved::SavedList;
use model::account::list::ActionList;
use model::recording::command::CommandAt;
use model::recording::point::{Point, What};
use model::recording::preview::Preview;
use model::recording::turn::{AsOf, Stamp};
use model::{DiskFault, Event, FaultyLink, NodeStatus};

/// Maximum number of nodes in a sample, members or not.
const NODES_MAX: usize = 64;
const LINKS_MAX: usize = NODES_MAX * NODES_MAX;
/// Maximum length of any list in a status.
const LIST_MAX: usize = 256;

/// What a page has seen, and where it comes from.
#[derive(Debug)]
pub struct Run {
    pub about: About,
    pub history: History,
    /// Oldest first.
    pub events: Vec<Arc<Event>>,
    /// The list *What happened* as it was saved, oldest first. `None` for older files and for other programs' runs.
    pub rows: Option<Vec<Row>>,
    /// What the checks say, if it is the run of another program.
    pub verdict: Option<Verdict>,
}

/// Where a run comes from.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct About {
    /// The build that saved it.
    pub build: String,
    pub cluster: String,
    /// When it was saved, in milliseconds since the Unix epoch.
    pub saved_ms: f64,
    /// The settings that differed from their defaults when it was saved, as names and values like
    /// in the page's URL.
    pub settings: Vec<(String, String)>,
}

/// The contents of the file.
#[derive(Serialize, Deserialize)]
struct Image<Node = NodeStatus, Links = Vec<FaultyLink>> {
    about: About,
    /// Each distinct status that occurred.
    nodes: Vec<Node>,
    /// Each distinct set of faulty links.
    links: Vec<Links>,
    /// The state of the cluster for each interval of time.
    samples: Vec<SampleImage>,
    /// The rate of writes and their latency over time.
    rates: Vec<Rate>,
    /// The times of failures, flipped bits and snapshots. Starts and crashes are among the points instead.
    marks: Vec<Mark>,
    /// What the table of keys showed. Each key and each value is stored once.
    readings: ReadingsImage,
    events: Vec<Event>,
}

/// A [`Sample`]. `nodes` and `links` are indices into the lists of the image.
#[derive(Serialize, Deserialize)]
struct SampleImage {
    at_ms: f64,
    until_ms: f64,
    quorum: u64,
    leader: u64,
    term: u64,
    nodes: Vec<u32>,
    links: u32,
}

/// Encodes what a page has seen.
pub fn encode<'a>(
    about: About,
    history: &History,
    rows: &[Row],
    events: impl Iterator<Item = &'a Event>,
) -> Vec<u8> {
    let mut nodes = Vec::new();
    let mut links: Vec<Vec<FaultyLink>> = Vec::new();
    let (mut known, mut faulty) = (Once::new(), Once::new());
    let samples = history.samples.iter().map(|sample| SampleImage {
        at_ms: sample.at_ms,
        until_ms: sample.until_ms,
        quorum: sample.quorum,
        leader: sample.leader,
        term: sample.term,
        nodes: sample
            .nodes
            .iter()
            .take(NODES_MAX)
            .map(|node| known.place(node, |status| nodes.push(within_limits(status.clone()))))
            .collect(),
        links: faulty.place(&sample.faults, |faults| links.push(faults.to_vec())),
    });
    let samples = samples.collect();
    let readings = ReadingsImage::new(&history.readings, about.saved_ms);
    let places: Vec<AsOf> = nodes.iter().map(|node| node.as_of).collect();
    let disk_faults = Vec::from_iter(nodes.iter().map(|node| node.disk_fault));
    let mut image = Image {
        about,
        nodes,
        links,
        samples,
        rates: history.rates.iter().copied().collect(),
        marks: history.marks.iter().cloned().collect(),
        readings,
        events: events.cloned().collect(),
    };
    // Other tabs may have reported anything.
    image.keep_sound();
    let points = history.points.iter();
    let mut points =
        Vec::from_iter(points.filter(|point| !history.infers_points && is_point(point)));
    let mut commands = history.commands.list();
    commands.retain(is_command);
    let previews = Vec::from_iter(history.previews.iter());
    let (groups, observations) = history.writes.parts();
    let named = Named {
        actions: history.actions.clone(),
        observations,
        has_writes_of_all_tabs: history.writes.is_shared,
    }
    .encode();
    let list = SavedList::new(rows, history);
    loop {
        let contents = (
            &image,
            &points,
            &commands,
            &places,
            &previews,
            &disk_faults,
            groups,
            &list,
            &named,
        );
        let file = frame::encode(Kind::Run, &contents);
        if file.len() <= Kind::Run.payload_max() || points.is_empty() {
            return file;
        }
        // A larger file couldn't be opened.
        points.drain(..points.len().div_ceil(4));
    }
}

/// Cuts all texts and lists of a status to their maximum sizes.
fn within_limits(mut node: NodeStatus) -> NodeStatus {
    clip(&mut node.digest);
    clip(&mut node.problem);
    clip(&mut node.tab);

    node.voters.truncate(LIST_MAX);
    node.outgoing.truncate(LIST_MAX);
    node.learners.truncate(LIST_MAX);
    node.terms.truncate(LIST_MAX);
    node.progress.truncate(LIST_MAX);
    node.disk_fault.delay_ms = moment_or_zero(node.disk_fault.delay_ms);
    node
}

type Payload = (Image, Vec<Point>, Vec<CommandAt>, Vec<AsOf>);
type PayloadV8 = (
    Image<NodeStatus, LinksV8>,
    Vec<PointV8>,
    Vec<CommandAt>,
    Vec<AsOf>,
);

fn upgrade((image, points, commands, places): PayloadV8) -> Payload {
    let points = points.into_iter().map(Point::from).collect();
    (image.upgrade(), points, commands, places)
}

impl Run {
    /// # Errors
    /// What is wrong with the frame, or `Contents` if it doesn't decode or has no valid sample.
    pub fn decode(bytes: &[u8]) -> Result<Self, FrameError> {
        let mut previews = Vec::<Arc<Preview>>::new();
        let mut disk_faults = Vec::<DiskFault>::new();
        let (mut writes, mut actions) = (WriteSeries::default(), ActionList::default());
        let mut list = None::<SavedList>;
        let alone = |image| (image, Vec::new(), Vec::new(), Vec::new());
        let (mut image, mut points, mut commands, places): Payload = match bytes.get(VERSION_OFFSET)
        {
            Some(&VERSION_3) => {
                alone(frame::decode::<Image<NodeV3, LinksV8>>(Kind::Run, bytes)?.upgrade())
            }
            Some(&VERSION_4) => {
                alone(frame::decode::<Image<NodeV4, LinksV8>>(Kind::Run, bytes)?.upgrade())
            }
            Some(&VERSION_5) => {
                let (image, points, CommandsV5(commands)): (
                    Image<NodeV4, LinksV8>,
                    Vec<PointV5>,
                    _,
                ) = frame::decode(Kind::Run, bytes)?;
                (
                    image.upgrade(),
                    points.into_iter().map(Point::from).collect(),
                    commands,
                    Vec::new(),
                )
            }
            Some(&VERSION_6) => {
                let (image, points, CommandsV5(commands), places): (
                    Image<NodeV4, LinksV8>,
                    Vec<PointV6>,
                    _,
                    _,
                ) = frame::decode(Kind::Run, bytes)?;
                let points = points.into_iter().map(Point::from).collect();
                (image.upgrade(), points, commands, places)
            }
            Some(&VERSION_7) => {
                let payload;
                (payload, previews) = frame::decode(Kind::Run, bytes)?;
                upgrade(payload)
            }
            Some(&VERSION_8) => {
                let payload;
                (payload, previews, disk_faults) = frame::decode(Kind::Run, bytes)?;
                upgrade(payload)
            }
            Some(&VERSION_9) => {
                let (payload, old, rows): (_, Option<WritesV9>, _);
                (payload, previews, disk_faults, old, rows) = frame::decode(Kind::Run, bytes)?;
                (writes, list) = (old.map(WriteSeries::from).unwrap_or_default(), Some(rows));
                payload
            }
            _ => {
                let (payload, groups, rows, json): (_, _, _, String);
                (payload, previews, disk_faults, groups, rows, json) =
                    frame::decode(Kind::Run, bytes)?;
                let named = Named::decode(&json)?;
                writes = WriteSeries::from_parts(groups, named.observations);
                writes.is_shared = named.has_writes_of_all_tabs;
                actions.merge(named.actions);
                list = Some(rows);
                payload
            }
        };
        for (node, fault) in image.nodes.iter_mut().zip(disk_faults) {
            node.disk_fault = fault;
        }
        for (node, as_of) in image.nodes.iter_mut().zip(places) {
            node.as_of = as_of;
        }
        points.retain(is_point);
        keep_last(&mut points, POINTS_MAX);
        commands.retain(is_command);
        keep_last(&mut commands, COMMANDS_MAX);
        keep_last(&mut previews, PREVIEWS_MAX);

        let mut run = image.run().ok_or(FrameError::Contents)?;
        (run.history.writes, run.history.actions) = (writes, actions);
        run.rows = list.map(SavedList::into_rows);
        if points.is_empty() {
            run.history.infer_points();
        }
        for mut point in points {
            point.at_ms = point.turn.stamp.ms();
            run.history.points.push(point);
        }
        if bytes[VERSION_OFFSET] <= VERSION_5 {
            old_points::upgrade(&mut run.history);
        }
        run.history.commands.add(commands);
        for preview in &previews {
            run.history.previews.add(preview);
        }
        Ok(run)
    }

    /// When the run begins and ends, in milliseconds since the Unix epoch.
    pub fn span_ms(&self) -> (f64, f64) {
        let samples = &self.history.samples;
        let first = samples.front().map_or(0.0, |sample| sample.at_ms);
        (
            first,
            samples.back().map_or(first, |sample| sample.until_ms),
        )
    }
}

impl<Node: Into<NodeStatus>> Image<Node, LinksV8> {
    /// Converts what an older build saved to the present types.
    fn upgrade(self) -> Image {
        Image {
            about: self.about,
            nodes: self.nodes.into_iter().map(Into::into).collect(),
            links: self.links.into_iter().map(|LinksV8(links)| links).collect(),
            samples: self.samples,
            rates: self.rates,
            marks: self.marks,
            readings: self.readings,
            events: self.events,
        }
    }
}

impl Image {
    /// Leaves out or cuts the items that are invalid, out of order or beyond a limit.
    fn keep_sound(&mut self) {
        self.about.keep_sound();
        for faults in &mut self.links {
            faults.retain(is_fault);
            faults.truncate(LINKS_MAX);
        }
        keep_in_order(&mut self.samples, |sample| (sample.at_ms, sample.until_ms));
        keep_last(&mut self.samples, SAMPLES_MAX);

        keep_in_order(&mut self.rates, |rate| (rate.from_ms, rate.to_ms));
        keep_last(&mut self.rates, RATES_MAX);
        for rate in &mut self.rates {
            if !is_moment(rate.median_ms) || !is_moment(rate.slowest_ms) {
                (rate.median_ms, rate.slowest_ms) = (UNKNOWN_MS, 0.0);
            }
        }

        self.marks.retain(|mark| is_text(&mark.text));
        keep_in_order(&mut self.marks, |mark| (mark.at_ms, mark.at_ms));
        keep_last(&mut self.marks, MARKS_MAX);
        self.events.retain(is_event);
        keep_last(&mut self.events, EVENTS_MAX);
    }

    /// `None` if no sample is valid. Pages never save a run without a sample.
    fn run(mut self) -> Option<Run> {
        self.keep_sound();
        let nodes = self.nodes.into_iter().map(within_limits);
        let nodes: Vec<_> = nodes.map(Arc::new).collect();
        let links: Vec<Arc<[FaultyLink]>> = self.links.into_iter().map(Arc::from).collect();
        let samples = self.samples.into_iter();
        let samples =
            VecDeque::from_iter(samples.filter_map(|sample| sample.sample(&nodes, &links)));
        if samples.is_empty() {
            return None;
        }
        Some(Run {
            about: self.about,
            history: History {
                is_fine: false,
                is_over: false,
                infers_points: false,
                points: Points::default(),
                commands: KnownCommands::default(),
                previews: Previews::default(),
                samples,
                rates: Rates(self.rates.into()),
                writes: WriteSeries::default(),
                actions: ActionList::default(),
                marks: Marks(self.marks.into()),
                readings: self.readings.readings(),
            },
            events: self.events.into_iter().zip(1..).map(numbered).collect(),
            rows: None,
            verdict: None,
        })
    }
}

/// A file may contain two events with the same number.
fn numbered((event, seq): (Event, u64)) -> Arc<Event> {
    Arc::new(Event { seq, ..event })
}

impl SampleImage {
    fn sample(self, nodes: &[Arc<NodeStatus>], links: &[Arc<[FaultyLink]>]) -> Option<Sample> {
        if self.nodes.len() > NODES_MAX {
            return None;
        }
        let found = self.nodes.iter().map(|at| nodes.get(*at as usize).cloned());
        let found: Vec<_> = found.collect::<Option<_>>()?;
        let ascending = found.windows(2).all(|pair| pair[0].id < pair[1].id);
        ascending.then_some(())?;
        Some(Sample {
            at_ms: self.at_ms,
            until_ms: self.until_ms,
            quorum: self.quorum,
            leader: self.leader,
            term: self.term,
            nodes: found,
            faults: links.get(self.links as usize)?.clone(),
        })
    }
}

impl About {
    fn keep_sound(&mut self) {
        clip(&mut self.build);
        clip(&mut self.cluster);
        self.saved_ms = moment_or_zero(self.saved_ms);
        self.settings
            .retain(|(name, value)| is_text(name) && is_text(value));
        self.settings.truncate(LIST_MAX);
    }
}

fn is_status(node: &NodeStatus) -> bool {
    within_limits(node.clone()) == *node
}

fn is_fault(link: &FaultyLink) -> bool {
    let fault = &link.fault;
    let percent = |share: f64| (0.0..=100.0).contains(&share);
    percent(fault.loss_pct)
        && percent(fault.duplicate_pct)
        && is_moment(fault.delay_ms)
        && is_moment(fault.jitter_ms)
        && fault
            .flapping
            .is_none_or(|it| it.is_valid() && is_moment(it.since_ms as f64))
}

fn is_point(point: &Point) -> bool {
    let text = match &point.what {
        What::Note(text) => text,
        What::Links(links) if links.len() > LINKS_MAX || !links.iter().all(is_fault) => {
            return false;
        }
        _ => point.message().map_or("", |message| &message.label),
    };
    let is_own = |status: &Arc<NodeStatus>| status.id == point.node && is_status(status);
    point.turn.stamp < Stamp::MAX
        && point.preview.is_none()
        && is_text(text)
        && point.checkpoint.as_ref().is_none_or(is_own)
}

fn is_command((_, _, command): &CommandAt) -> bool {
    is_text(&command.to_string())
}

fn is_event(event: &Event) -> bool {
    is_moment(event.at_ms) && is_text(&event.text)
}

#[cfg(test)]
mod tests;
