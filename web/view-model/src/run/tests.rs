use tabraft::frame;

use super::*;
use crate::diagram::{Filter, View};
use crate::history::limits::TEXT_MAX;
use crate::history::marks::MarkKind;
use crate::history::pace::Tally;
use crate::history::readings::tests::rows;
use crate::history::readings::{ROWS_MAX, Source, Then};
use crate::history::tests::led;
use crate::history::writes::tests::series;
use crate::history::writes::{Group, Groups};
use crate::keys::past_remark::words;
use crate::replay::tests::Script;
use crate::results::conditions::settings_before;
use crate::results::words::RowText;
use crate::results::{Input, Results};
use crate::text::time::seconds;
use crate::time_bar::axis::{Span, Zoom};
use crate::time_bar::picture::{self, Picture};
use crate::timeline::{self, Timeline};
use model::LinkFault;
use model::recording::command::Command;
use model::recording::event::Occurrence;
use model::settings::Settings;

fn about() -> About {
    About {
        build: "b".to_owned(),
        cluster: "demo".to_owned(),
        saved_ms: 9_000.0,
        settings: vec![("tick_ms".to_owned(), "100".to_owned())],
    }
}

fn event(at_ms: f64, text: &str) -> Event {
    Event {
        seq: 1,
        at_ms,
        node: 2,
        kind: model::recording::event::EventKind::Host,
        text: text.to_owned(),
        term: 3,
        code: None,
        recovery: None,
        problem_code: None,
        what: None,
        fault: None,
    }
}

/// A leader, a crash, another leader, a cut link, and some writes.
fn history() -> History {
    let mut history = History::default();
    history.record(1_000.0, &led(1, 2), &[]);
    history.record(2_000.0, &led(1, 2), &[]);
    history.record(3_000.0, &led(2, 3), &[]);
    let cut = FaultyLink {
        from: 1,
        to: 2,
        fault: LinkFault::CUT,
    };
    history.record(4_000.0, &led(2, 3), &[cut]);
    let tally = Tally {
        writes: 7,
        median_ms: 2.0,
        slowest_ms: 9.0,
    };
    history.rates.add(2_000.0, 500.0, tally);
    history.marks.on_event(&Event {
        code: Some(model::recording::event::EventCode::Failed),
        ..event(2_500.0, "Node 1 was crashed.")
    });
    let readings = &mut history.readings;
    readings.add(
        1_500.0,
        Source::default(),
        rows(&[("a", "1"), ("b", "1")]),
        false,
    );
    readings.outdate(2_000.0);
    readings.add(
        2_500.0,
        Source::default(),
        rows(&[("a", "2"), ("b", "1")]),
        true,
    );
    history
}

fn with_points() -> History {
    let (mut script, mut history) = (Script::new(), history());
    script.write(5);
    history.points = script.history.points;
    history.commands.add(vec![(5, 2, Command::AddVoter(4))]);
    history
}

/// The writes, and the rows of a changed setting and of a disk fault.
fn with_list() -> (History, Results) {
    let mut history = with_points();
    history.writes = series([(1_500.0, 5.0, true), (2_500.0, 400.0, true)]);
    let mut results = Results::new(Some(Arc::default()));
    let settings = Arc::new(Settings {
        pre_vote: Some(false),
        ..Settings::default()
    });
    let slow = Arc::new(Occurrence::Disk(DiskFault::delay(40.0)));
    let experiment = None;
    results.handle(1_000.0, Input::Joined, &history);
    results.handle(
        1_100.0,
        Input::Settings {
            settings,
            experiment,
        },
        &history,
    );
    results.handle(1_200.0, Input::Occurred(2, slow), &history);
    results.update(&history, None);
    (history, results)
}

type Contents = (
    Payload,
    Vec<Preview>,
    Vec<DiskFault>,
    [Groups; 2],
    SavedList,
    String,
);

fn saved() -> Vec<u8> {
    let (history, results) = with_list();
    encode(
        about(),
        &history,
        results.rows(),
        [event(2_500.0, "Node 1 was crashed.")].iter(),
    )
}

/// Draws everything, as the page would.
fn draw(run: &Run) {
    let (from, to) = run.span_ms();
    for zoom in Zoom::ALL {
        for at in [from, (from + to) / 2.0, to] {
            drop(Picture::new(
                &run.history,
                zoom,
                to,
                Some(at),
                Span::default(),
                seconds,
            ));
            drop(picture::words(&run.history, at));
            let span = Span {
                from_ms: at,
                to_ms: to,
            };
            let timeline = Timeline::new(&run.history, &[], span);
            drop(timeline::svg::draw(
                &timeline,
                (900.0, 400.0),
                None,
                seconds,
            ));
            let view = View {
                history: &run.history,
                lanes: &[1, 2, 3],
                filter: Filter::default(),
                size: (900.0, 200.0),
                zoom: 1.0,
                end_ms: None,
                cursor_ms: Some(at),
                hides_future: false,
                colours: crate::term_colours::TermColours::IN_TURN,
                coming: &[],
            };
            drop(view.draw());
            drop(words(run.history.readings.at(at), at, "", seconds));
        }
    }
}

#[test]
fn what_was_saved_is_what_is_opened() {
    let run = Run::decode(&saved()).expect("a run");
    let before = with_points();
    assert_eq!(run.about, about());
    assert_eq!(run.history.samples, before.samples);
    assert!(run.history.rates.iter().eq(before.rates.iter()));
    assert!(run.history.marks.iter().eq(before.marks.iter()));
    assert_eq!(
        run.events,
        [Arc::new(event(2_500.0, "Node 1 was crashed."))]
    );
    assert_eq!(run.span_ms(), (1_000.0, 4_000.0));
    let (written, results) = with_list();
    let writes = |history: &History| {
        let outages = Vec::from_iter(history.writes.outages(0.0, 9_000.0));
        (history.writes.acknowledged(0.0, 9_000.0).to_vec(), outages)
    };
    assert_eq!(writes(&run.history), writes(&written));
    let shown = |rows: &[Row]| {
        let parts = |row: &Row| (RowText::new(row), settings_before(row).cloned());
        Vec::from_iter(rows.iter().map(parts))
    };
    assert_eq!(results.rows().len(), 2);
    assert_eq!(run.rows.as_deref().map(shown), Some(shown(results.rows())));
    assert_eq!(run.history.points.iter().len(), 14);
    assert_eq!(run.history.commands.list(), [(5, 2, Command::AddVoter(4))]);
    for at in [1_000.0, 1_500.0, 2_000.0] {
        assert_eq!(run.history.readings.at(at), before.readings.at(at), "{at}");
    }
    // The newest reading was valid until the run was saved.
    let newest = |history: &History, at| match history.readings.at(at) {
        Then::Was(it) => Some((it.rows.clone(), it.more)),
        _ => None,
    };
    let kept = newest(&run.history, about().saved_ms);
    assert_eq!(kept, Some((rows(&[("a", "2"), ("b", "1")]), true)));
    assert_eq!(newest(&run.history, about().saved_ms + 1.0), None);
    let picture =
        |history| Picture::new(history, Zoom::All, 4_000.0, None, Span::default(), seconds);
    assert_eq!(picture(&run.history), picture(&before));
    draw(&run);
}

#[test]
fn what_samples_share_is_there_once() {
    let mut history = History::default();
    for i in 0..1_000 {
        let mut status = led(1, 2);
        status.nodes[0].commit = i;
        history.record(1_000.0 * i as f64, &status, &[]);
    }
    let bytes = encode(about(), &history, &[], [].iter()).len();
    let ((image, ..), ..): Contents =
        frame::decode(Kind::Run, &encode(about(), &history, &[], [].iter())).expect("one");
    assert_eq!((image.links.len(), image.samples.len()), (1, 1_000));
    assert_eq!(image.nodes.len(), 1_000 + led(1, 2).nodes.len() - 1);
    assert!(bytes < 200_000, "{bytes} bytes");
}

#[test]
fn whatever_is_kept_can_be_opened() {
    let mut history = history();
    let mut odd = led(1, 2);
    odd.nodes[0].problem = "ä".repeat(TEXT_MAX);
    odd.nodes[0].terms = vec![(1, 1); 2 * LIST_MAX];
    history.record(9_000.0, &odd, &[]);
    let long = "ä".repeat(TEXT_MAX);
    let source = Source {
        prefix: long.clone(),
        ..Source::default()
    };
    history
        .readings
        .add(9_000.0, source, rows(&[(&long, &long)]), false);
    let events = [
        event(f64::NAN, "never"),
        event(1.0, &"x".repeat(2 * TEXT_MAX)),
        event(2.0, "so"),
    ];
    let run = Run::decode(&encode(about(), &history, &[], events.iter())).expect("a run");
    assert_eq!(run.events, [Arc::new(event(2.0, "so"))]);
}

/// Opens a file whose contents were changed, and whose checksum is correct.
fn open_changed(change: impl FnOnce(&mut Contents)) -> Result<Run, FrameError> {
    let mut contents: Contents = frame::decode(Kind::Run, &saved()).expect("an image");
    change(&mut contents);
    Run::decode(&frame::encode(Kind::Run, &contents))
}

/// How many items each part of a run has.
fn sizes(run: &Run) -> [(&'static str, usize); 10] {
    let history = &run.history;
    let faults = history.samples.iter().map(|sample| sample.faults.len());
    [
        ("samples", history.samples.len()),
        ("faults", faults.sum()),
        ("rates", history.rates.iter().count()),
        ("marks", history.marks.iter().count()),
        ("readings", history.readings.readings.len()),
        ("points", history.points.iter().len()),
        ("commands", history.commands.list().len()),
        (
            "writes",
            history.writes.acknowledged(f64::MIN, f64::MAX).len(),
        ),
        ("events", run.events.len()),
        ("rows", run.rows.as_ref().map_or(0, Vec::len)),
    ]
}

/// Checks that a change costs one item of each of these parts, and nothing else.
#[track_caller]
fn costs(parts: &[&str], change: impl FnOnce(&mut Contents)) {
    let whole = sizes(&open_changed(|_| {}).expect("a run"));
    let run = open_changed(change).expect("the file doesn't open");
    let expected = whole.map(|(part, size)| (part, size - usize::from(parts.contains(&part))));
    assert_eq!(sizes(&run), expected);
    draw(&run);
}

#[track_caller]
fn image_costs(parts: &[&str], change: impl FnOnce(&mut Image)) {
    costs(parts, |((image, ..), ..)| change(image));
}

#[test]
fn a_bad_value_costs_its_own_item_and_not_the_file() {
    image_costs(&[], |image| image.rates[0].median_ms = -1.0);
    image_costs(&[], |image| image.rates[0].slowest_ms = f64::NAN);
    image_costs(&["rates"], |image| image.rates[0].to_ms = 0.0);
    image_costs(&["marks"], |image| image.marks[0].at_ms = f64::INFINITY);
    image_costs(&["events"], |image| image.events[0].at_ms = -1.0);
    image_costs(&[], |image| image.about.cluster = "x".repeat(TEXT_MAX + 1));
    image_costs(&[], |image| image.about.saved_ms = f64::NAN);

    image_costs(&["samples"], |image| image.samples.swap(0, 1));
    image_costs(&["samples"], |image| image.samples[0].at_ms = f64::NAN);
    image_costs(&["samples"], |image| image.samples[0].until_ms = 1e300);
    image_costs(&["samples"], |image| image.samples[1].nodes[0] = 99);
    image_costs(&["samples"], |image| image.samples[1].nodes.swap(0, 1));
    image_costs(&["samples"], |image| image.samples[1].links = 99);
    image_costs(&["faults"], |image| {
        image.links[1][0].fault.loss_pct = f64::NAN
    });
    let never_up = Some(model::Flapping::new(100, 0));
    image_costs(&["faults"], |image| {
        image.links[1][0].fault.flapping = never_up
    });

    let readings = &["readings"];
    image_costs(readings, |image| image.readings.readings.swap(0, 1));
    image_costs(readings, |image| {
        image.readings.readings[0].from_ms = f64::NAN
    });
    image_costs(readings, |image| image.readings.readings[1].to_ms = 0.0);
    image_costs(readings, |image| image.readings.readings[0].source = 99);
    image_costs(readings, |image| image.readings.readings[1].rows[0] = 99);
    image_costs(readings, |image| {
        image.readings.readings[0].rows = vec![0; ROWS_MAX + 1]
    });
    image_costs(&[], |image| image.readings.forgotten_ms = -1.0);

    costs(&["points"], |((_, points, ..), ..)| {
        points[0].turn.stamp = Stamp::MAX
    });
    let long = Command::Text("x".repeat(TEXT_MAX + 1));
    costs(&["commands"], |((.., commands, _), ..)| {
        commands[0].2 = long
    });
    costs(&[], |(_, _, disk_faults, ..)| {
        disk_faults[0].delay_ms = -1.0
    });
    costs(&["writes"], |(.., [acknowledged, _], _, _)| {
        let mut groups: Vec<Group> =
            frame::decode(Kind::Run, &frame::encode(Kind::Run, acknowledged)).unwrap();
        groups[0].from_ms = -9.0;
        *acknowledged = frame::decode(Kind::Run, &frame::encode(Kind::Run, &groups)).unwrap();
    });
}

#[test]
fn of_too_many_items_the_newest_are_opened() {
    let run = open_changed(|((image, ..), ..)| {
        let mark = |number| Mark {
            at_ms: number as f64,
            ..image.marks[0].clone()
        };
        image.marks = (0..=MARKS_MAX).map(mark).collect();
    });
    let marks = run.expect("a run").history.marks;
    assert_eq!((marks.0.len(), marks.0[0].at_ms), (MARKS_MAX, 1.0));
}

#[test]
fn a_file_without_a_sample_is_no_run() {
    let run = open_changed(|((image, ..), ..)| image.samples.clear());
    assert_eq!(run.err(), Some(FrameError::Contents));
}

#[test]
fn a_recording_that_outgrows_the_format_loses_its_oldest_points() {
    let mut history = history();
    let count = Kind::Run.payload_max() / TEXT_MAX;
    for number in 0..count {
        let note = What::Note(format!("{number:TEXT_MAX$}"));
        history.points.push(Point::new(number as f64, 1, 1, note));
    }
    let run = Run::decode(&encode(about(), &history, &[], [].iter())).expect("a run");
    let newest = |history: &History| history.points.iter().last().map(|point| point.what.clone());
    assert_eq!(newest(&run.history), newest(&history));
    assert!(run.history.points.iter().len() >= count / 2);
}

/// That build saved this file after its tab was blocked, and then refused to open it.
#[test]
fn a_released_recording_with_a_negative_latency_opens() {
    let file = include_bytes!("../../../../tests/released/f72d7d9f/negative_latency.tbrf");
    type ContentsV9 = (
        Payload,
        Vec<Preview>,
        Vec<DiskFault>,
        Option<WritesV9>,
        SavedList,
    );
    let ((image, points, ..), ..): ContentsV9 = frame::decode(Kind::Run, file).expect("version 9");
    let bad = image.rates.iter().find(|rate| rate.median_ms < 0.0);
    let bad = bad.expect("no latency is negative");

    let run = Run::decode(file).expect("a run");
    let writes = |rate: &Rate| (rate.from_ms, rate.writes);
    assert!(
        run.history
            .rates
            .iter()
            .map(writes)
            .eq(image.rates.iter().map(writes))
    );
    assert_eq!(run.history.samples.len(), image.samples.len());
    assert_eq!(run.history.points.iter().len(), points.len());
    assert!(
        run.history
            .rates
            .pace_at(bad.to_ms)
            .median_ms
            .is_none_or(|ms| ms > 0.0)
    );
    draw(&run);
}

#[test]
fn damage_is_refused_and_nothing_panics() {
    let whole = saved();
    for cut in 0..whole.len() {
        assert!(Run::decode(&whole[..cut]).is_err(), "cut at {cut}");
    }
    let payload = frame::open(Kind::Run, &whole).expect("a frame").to_vec();
    for at in 0..payload.len() {
        for bit in [0x01, 0x10, 0x80] {
            let mut bytes = payload.clone();
            bytes[at] ^= bit;
            // Make the checksum correct, so that it can't catch the change.
            let sealed = frame::seal::<()>(Kind::Run, |mut frame| {
                frame.extend_from_slice(&bytes);
                Ok(frame)
            });
            if let Ok(run) = Run::decode(&sealed.expect("sealed")) {
                draw(&run);
            }
        }
    }
}

/// The types in the file are those of version 9. If one of them changes, the version must change,
/// too.
#[test]
fn the_format_is_that_of_its_version() {
    // The rows' wording may change within a version. `results::saved` has this test for their types.
    let mut contents: Contents = frame::decode(Kind::Run, &saved()).expect("an image");
    contents.4 = SavedList::default();
    let bytes = frame::encode(Kind::Run, &contents);
    assert_eq!(Kind::Run.version(), 10);
    let checksum = u32::from_le_bytes([bytes[12], bytes[13], bytes[14], bytes[15]]);
    assert_eq!((bytes.len(), checksum), (1_343, 138_594_756));
}

/// The same history, saved by builds that wrote versions 3 and 4.
#[test]
fn older_runs_are_opened() {
    let saved: [(u8, &[u8]); 2] = [
        (VERSION_3, include_bytes!("run_3.tbrf")),
        (VERSION_4, include_bytes!("run_4.tbrf")),
    ];
    for (version, old) in saved {
        assert_eq!(old[frame::VERSION_OFFSET], version);
        let run = Run::decode(old).expect("a run");
        assert_eq!(run.about, about());
        assert_eq!(run.history.samples, history().samples);
        assert!(
            run.history.points.iter().len() > 0,
            "the diagram shows the change of the leader"
        );
        draw(&run);
    }
}

#[test]
fn a_run_of_version_5_keeps_its_points_and_knows_its_logs() {
    let old = include_bytes!("../../../../tests/released/da49d11/run.tbrf");
    let (image, points, _): (Image<NodeV4, LinksV8>, Vec<PointV5>, CommandsV5) =
        frame::decode(Kind::Run, old).expect("version 5");
    let run = Run::decode(old).expect("a run");
    let kept = run.history.points.iter().filter(|point| !point.is_end());
    let saved = points
        .into_iter()
        .map(Point::from)
        .filter(|point| !point.is_end());
    assert!(
        kept.map(|point| point.what.clone())
            .eq(saved.map(|point| point.what))
    );
    let crashes = |marks: &[Mark]| {
        marks
            .iter()
            .filter(|mark| mark.kind == MarkKind::Crashed)
            .count()
    };
    assert_eq!(
        crashes(&run.history.all_marks(0.0, f64::INFINITY)),
        crashes(&image.marks)
    );
    let last = run.history.samples.back().expect("a sample");
    let shown = run.history.status_at(f64::INFINITY, "").expect("a status");
    let log = |node: &NodeStatus| {
        (
            node.state,
            node.last_index,
            node.terms.clone(),
            node.digest.clone(),
        )
    };
    assert_eq!(
        Vec::from_iter(shown.nodes.iter().map(log)),
        Vec::from_iter(last.nodes.iter().map(|node| log(node)))
    );
    draw(&run);
}

#[test]
fn a_run_of_version_6_keeps_its_points_and_gets_typed_facts() {
    let old = include_bytes!("../../../../tests/released/a052a21/run.tbrf");
    assert_eq!(old[frame::VERSION_OFFSET], VERSION_6);
    let run = Run::decode(old).expect("a run");
    let points = || run.history.points.iter();
    assert!(
        points()
            .filter_map(Point::message)
            .any(|message| message.operation.is_some())
    );
    assert!(!points().any(|point| matches!(point.what, What::Note(_))));
    let again = Run::decode(&encode(about(), &run.history, &[], [].iter())).expect("a run");
    assert!(points().eq(again.history.points.iter()));
    draw(&run);
}
