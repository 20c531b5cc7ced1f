//! Saves a run, and opens one that was saved elsewhere. It must end with the same bytes as there.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use tabraft::frame::{self, FrameError, Kind};
use tabraft::node::Rules;
use tabraft::sim::copies::VolatileState;

use super::old_acts::ActV5;
use super::recording::{Act, Place, Runs};
use super::stage::Stage;
use super::travel::TOO_LONG;
use crate::port;
use model::FaultyLink;
use model::api::status::NODES_MAX;
use model::protocol::messages::{NodeCall, NodeCommand};
use model::protocol::simulated::Start;
use model::settings::Settings;
use model::settings::change::{Change, Live};

/// How long a saved run may take to repeat, in milliseconds.
const PATIENCE_MS: f64 = 30_000.0;
/// No time in a saved run is longer than this, in virtual milliseconds: about a year.
const LONGEST_MS: f64 = 3e10;

/// The contents of the file.
#[derive(Serialize, Deserialize)]
struct Image<A = Act> {
    start: Start,
    acts: Vec<(Place, A)>,
    end: Place,
    now: Place,
    /// A hash of every byte sent and written until now.
    hash: u64,
}

impl Stage {
    /// The current run as a file.
    pub(super) fn save(&self) -> Result<Bytes, String> {
        if !self.runs.is_whole() {
            return Err(TOO_LONG.to_owned());
        }
        let image = Image {
            start: self.begin.start.clone(),
            acts: self.runs.current().acts().to_vec(),
            end: self.runs.current().end.max(self.place()),
            now: self.place(),
            hash: self.world.story.hash(),
        };
        Ok(frame::encode(Kind::Simulation, &image).into())
    }

    /// Opens a saved run at the same moment. If that is impossible, nothing changes.
    pub(super) fn load(&mut self, bytes: &[u8]) -> Result<(), String> {
        let image = decode(bytes)
            .map_err(|error| format!("The simulated run can't be opened: {error}."))?;
        if !is_sound(&image) {
            return Err("The simulated run can't be opened: it is damaged.".to_owned());
        }
        let place = self.place();
        let (start, runs) = self.take_over(image.start, Runs::of(image.acts, image.end));
        let deadline_ms = port::ticking_ms() + PATIENCE_MS;
        let past = self.repeat(image.now, 0, deadline_ms);
        if self.place() == image.now && self.world.story.hash() == image.hash {
            self.stop();
            self.land(0, past);
            return Ok(());
        }
        let is_late = port::ticking_ms() > deadline_ms;
        self.take_over(start, runs);
        let past = self.repeat(place, place.ms, f64::INFINITY);
        self.land(place.ms, past);
        Err(match is_late {
            true => "The simulated run can't be opened: repeating it takes too long.".to_owned(),
            false => {
                "The simulated run can't be opened: this version of tabraft behaves differently \
                      from the one that saved it."
                    .to_owned()
            }
        })
    }
}

/// Each version has added fields at the front. An older file gets the values that its build had.
fn decode(bytes: &[u8]) -> Result<Image, FrameError> {
    let payload = frame::open(Kind::Simulation, bytes)?;
    let (rules_logs_leaders, edition) = ((Rules::PRODUCTION, "", Vec::<u64>::new()), 1_u8);
    let disk_handover = true;
    let candidates = (disk_handover, [Vec::<u64>::new(), Vec::new()]);
    let volatile = (&candidates, Vec::<VolatileState>::new());
    let added = match bytes[frame::VERSION_OFFSET] {
        1 => frame::encode(Kind::Simulation, &(volatile, rules_logs_leaders, edition)),
        2 => frame::encode(Kind::Simulation, &(volatile, rules_logs_leaders)),
        4 => frame::encode(Kind::Simulation, &candidates),
        5 => frame::encode(Kind::Simulation, &disk_handover),
        _ => return frame::decode(Kind::Simulation, bytes),
    };
    let whole = frame::seal(Kind::Simulation, |header| {
        frame::open(Kind::Simulation, &added).map(|added| [&header, added, payload].concat())
    })?;
    let old: Image<ActV5> = frame::decode(Kind::Simulation, &whole)?;
    let acts = old.acts.into_iter().map(|(place, ActV5(act))| (place, act));
    Ok(Image {
        start: old.start,
        acts: acts.collect(),
        end: old.end,
        now: old.now,
        hash: old.hash,
    })
}

/// Whether all values are within the bounds that the page has for its own.
fn is_sound(image: &Image) -> bool {
    let start = &image.start;
    let in_order = image.acts.is_sorted_by_key(|(place, _)| *place);
    let nodes = start.disks.iter().map(|disk| disk.node);
    (1..=tabraft::edition::CURRENT).contains(&start.edition)
        && (1..=NODES_MAX).contains(&start.nodes)
        && nodes.is_sorted_by(|a, b| a < b)
        && start.disks.iter().all(|disk| disk.node > 0)
        && is_tick(start.tick_ms)
        && start.leaders.len() + start.candidates.len() + start.precandidates.len()
            <= start.disks.len().max(NODES_MAX as usize)
        && start.volatile.len() <= start.disks.len().max(NODES_MAX as usize)
        && (start.logs.is_empty() || start.logs.parse::<model::lessons::logs::Logs>().is_ok())
        && is_live(&start.live)
        && in_order
        && image.acts.iter().all(|(_, act)| is_act(act))
}

fn is_act(act: &Act) -> bool {
    match act {
        Act::Conditions(conditions) => is_tick(conditions.tick_ms),
        Act::Inform(live, links) => is_live(live) && links.iter().all(is_link),
        Act::Call(_, NodeCall::Pause { ms: Some(ms) }) => is_time(*ms),
        Act::Call(_, NodeCall::Do(NodeCommand::Configure(live))) => is_live(live),
        Act::Call(_, NodeCall::Do(NodeCommand::Disk(fault))) => is_time(fault.delay_ms),
        Act::Meddle(_, tabraft::sim::meddling::Meddling::Delay(ms)) => is_time(*ms as f64),
        _ => true,
    }
}

fn is_tick(ms: u32) -> bool {
    (10..=1_000).contains(&ms)
}

fn is_live(live: &Live) -> bool {
    let settings = Settings::default().with_live(*live);
    Settings::default().changed(&Change::to(&settings)).is_ok()
}

fn is_link(link: &FaultyLink) -> bool {
    let percent = |it: f64| (0.0..=100.0).contains(&it);
    let fault = &link.fault;
    percent(fault.loss_pct)
        && percent(fault.duplicate_pct)
        && is_time(fault.delay_ms)
        && is_time(fault.jitter_ms)
        && fault
            .flapping
            .is_none_or(|it| it.is_valid() && is_time(it.since_ms as f64))
}

fn is_time(ms: f64) -> bool {
    (0.0..=LONGEST_MS).contains(&ms)
}

#[cfg(test)]
mod tests {
    use model::protocol::simulated::{IDENTITY, ToSimulation};
    use tabraft::edition;
    use tabraft::wire::{Address, Ask, Body, Envelope, MemberChange, Request};

    use super::*;
    use crate::stage::tests::{leader, run, stage};

    /// Loading repeats a run, and fails if a byte of it differs.
    #[test]
    fn later_released_runs_end_as_they_did() {
        let files: [&[u8]; 10] = [
            include_bytes!("../../../tests/released/f72d7d9f/simulated.tbrf"),
            include_bytes!("../../../tests/released/944a580c/simulated.tbrf"),
            include_bytes!("../../../tests/released/e73ef3f/simulated.tbrf"),
            include_bytes!("../../../tests/released/7d3f1b4/simulated.tbrf"),
            include_bytes!("../../../tests/released/75f1750/simulated.tbrf"),
            include_bytes!("../../../tests/released/5eae2e7/simulated.tbrf"),
            include_bytes!("../../../tests/released/5f1023e/simulated.tbrf"),
            include_bytes!("../../../tests/released/a052a21/simulated.tbrf"),
            include_bytes!("../../../tests/released/b642cb9/simulated.tbrf"),
            include_bytes!("../../../tests/released/da49d11/simulated.tbrf"),
        ];
        for file in files {
            assert_eq!(stage().load(file), Ok(()));
        }
    }

    /// Nodes of that build behaved differently.
    #[test]
    fn a_released_run_ends_as_it_did() {
        let file = include_bytes!("../../../tests/released/f323a4e/simulated.tbrf");
        let mut one = stage();
        assert_eq!(one.load(file), Ok(()));
        assert_eq!(edition::get(), 1);
        // It can be saved again, and another run is not affected.
        let again = one.save().expect("a run");
        let mut other = stage();
        assert_eq!(edition::get(), edition::CURRENT);
        assert_eq!(other.load(&again), Ok(()));
        assert_eq!(other.world.story.hash(), one.world.story.hash());
    }

    #[test]
    fn a_saved_run_opens_at_the_same_moment() {
        let mut one = stage();
        run(&mut one, 2_000);
        one.act(Act::Call(1, NodeCall::Crash));
        run(&mut one, 4_000);
        let file = one.save().expect("a run");

        let mut other = stage();
        other.begin.start.seed = 99;
        run(&mut other, 500);
        assert_eq!(other.load(&file), Ok(()));
        assert_eq!(other.place(), one.place());
        assert_eq!(run(&mut other, 9_000), run(&mut one, 9_000));
    }

    #[test]
    fn a_flapping_link_keeps_its_phase_when_the_run_is_opened_at_another_date() {
        let [mut one, mut other, mut healthy] = [stage(), stage(), stage()];
        (one.begin.unix_ms, other.begin.unix_ms) = (1e12, 2e12 + 777.0);
        run(&mut one, 2_000);
        let flapping = model::Flapping::USUAL.since(one.unix_ms() as u64);
        let links = FaultyLink::around(1, &[2, 3], model::LinkFault::flapping(flapping));
        one.handle(ToSimulation::Inform(one.live, links, one.conditions()));
        assert_ne!(run(&mut one, 5_000), run(&mut healthy, 5_000));
        assert_eq!(other.load(&one.save().expect("a run")), Ok(()));
        assert_eq!(other.links[0].fault.flapping, Some(flapping.since(2_000)));
        assert_eq!(run(&mut other, 12_000), run(&mut one, 12_000));
    }

    /// Lets the leader's disk hang in the middle of a write, and says whether that node still leads five seconds later.
    fn stays_on_a_hung_disk(stage: &mut Stage) -> bool {
        run(stage, 3_000);
        let old = leader(stage).expect("a leader");
        let hung = model::DiskFault::delay(model::DiskFault::HANG_MS);
        stage.act(Act::Call(old, NodeCall::Do(NodeCommand::Disk(hung))));
        let request = Request {
            id: 1,
            ask: Ask::ChangeMembership(vec![MemberChange::AddLearner(9)]),
        };
        let envelope = Envelope {
            cluster: IDENTITY,
            from: Address::Client(1),
            body: Body::Requests(vec![request]),
        };
        stage.act(Act::Send {
            to: old,
            envelope: envelope.encode(),
        });
        run(stage, 8_000);
        leader(stage) == Some(old)
    }

    #[test]
    fn the_handover_follows_the_setting_the_rules_and_the_edition() {
        for (disk_handover, rules, edition, stays) in [
            (false, Rules::PRODUCTION, 7, true),
            (true, Rules::PRODUCTION, 7, false),
            (true, Rules::PAPER, 7, true),
            (true, Rules::PAPER, 6, false),
        ] {
            let mut one = stage();
            one.begin_again(Start {
                disk_handover,
                rules,
                edition,
                ..one.begin.start.clone()
            });
            assert_eq!(
                stays_on_a_hung_disk(&mut one),
                stays,
                "{disk_handover} {rules:?} {edition}"
            );
            assert_eq!(stage().load(&one.save().expect("a run")), Ok(()));
        }
    }

    #[test]
    fn a_run_of_version_5_has_the_handover() {
        let file = include_bytes!("../../../tests/released/944a580c/simulated.tbrf");
        assert_eq!(file[frame::VERSION_OFFSET], 5);
        let mut one = stage();
        assert_eq!(one.load(file), Ok(()));
        assert!(one.begin.start.disk_handover && one.conditions().disk_handover);
    }

    #[test]
    fn a_continued_cluster_can_be_saved() {
        let mut real = stage();
        run(&mut real, 3_000);
        let rows = |rows: &[(u64, Vec<u8>)]| {
            let rows = rows.iter();
            rows.map(|(key, row)| (*key, row.clone().into())).collect()
        };
        let disks = real
            .world
            .hosts
            .values()
            .map(|host| model::protocol::simulated::CopiedDisk {
                node: host.id,
                records: rows(&host.disk.tables.records),
                snapshots: rows(&host.disk.tables.snapshots),
            });
        let mut one = stage();
        let start = Start {
            disks: disks.collect(),
            ..one.begin.start.clone()
        };
        one.begin_again(start);
        run(&mut one, 5_000);
        assert!(one.is_sound() && one.world.replicas.newest() > real.world.replicas.newest());
        let file = one.save().expect("a run");
        let mut other = stage();
        assert_eq!(other.load(&file), Ok(()));
        assert_eq!(run(&mut other, 9_000), run(&mut one, 9_000));
    }

    #[test]
    fn other_runs_are_refused_and_change_nothing() {
        let mut one = stage();
        let before = run(&mut one, 2_000);
        let file = one.save().expect("a run");
        let mut damaged = file.to_vec();
        damaged[40] ^= 1;
        assert!(one.load(&damaged).is_err());
        let mut image: Image = frame::decode(Kind::Simulation, &file).expect("an image");
        image.hash ^= 1;
        let foreign = frame::encode(Kind::Simulation, &image);
        assert!(
            one.load(&foreign)
                .is_err_and(|why| why.contains("differently"))
        );
        image.start.nodes = 1_000_000;
        let huge = frame::encode(Kind::Simulation, &image);
        assert!(one.load(&huge).is_err_and(|why| why.contains("damaged")));
        assert_eq!(one.world.story.hash(), before);
        assert_eq!(one.world.agenda.now(), 2_000);
    }
}
