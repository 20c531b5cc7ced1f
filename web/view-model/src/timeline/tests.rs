use super::svg::{self, Drawing};
use super::*;
use crate::history::tests::{cut, led};
use crate::history::writes::tests::{series, steady};
use crate::results::Results;
use crate::results::row::Cause;
use model::{FaultyLink, Flapping, LinkFault, State};

const MINUTE: Span = Span {
    from_ms: 0.0,
    to_ms: 60_000.0,
};
const SIZE: (f64, f64) = (900.0, 420.0);

fn seconds(at_ms: f64) -> String {
    format!("{:.0} s", at_ms / 1_000.0)
}

/// Node 1 leads until it goes down at 20 s, and node 2 takes over 700 ms later. Node 1 answers again at 21 s.
fn failover() -> History {
    let mut history = History {
        infers_points: true,
        writes: steady(0.0, 60_000.0, 20_000.0..20_700.0),
        ..History::default()
    };
    for (at_ms, leader, term) in [
        (0.0, 1, 1),
        (20_000.0, 0, 1),
        (20_700.0, 2, 2),
        (21_000.0, 2, 2),
    ] {
        let mut status = led(leader, term);
        if (20_000.0..21_000.0).contains(&at_ms) {
            status.nodes[0].state = State::Stopped;
        }
        history.record(at_ms, &status, &[]);
    }
    history
}

fn rows(history: &History) -> Vec<Row> {
    Results::of_recording(history).rows().to_vec()
}

fn draw(history: &History, span: Span, size: (f64, f64)) -> Drawing {
    svg::draw(
        &Timeline::new(history, &rows(history), span),
        size,
        None,
        seconds,
    )
}

fn fault_words(links: &[FaultyLink]) -> Vec<String> {
    let mut history = History::default();
    history.record(0.0, &led(1, 1), links);
    let lanes = lanes::lanes(&history, MINUTE).into_iter();
    lanes
        .map(|lane| {
            lane.link_faults
                .into_iter()
                .map(|fault| fault.what.words)
                .collect()
        })
        .collect()
}

#[test]
fn a_failover_has_its_downtime_and_both_leaders() {
    let svg = draw(&failover(), MINUTE, SIZE).svg;
    for words in [
        ">0.70 s<",
        ">leader, term 1<",
        ">leader, term 2<",
        ">no write was acknowledged<",
    ] {
        assert!(svg.contains(words), "{words}");
    }
    assert_eq!(
        svg.matches("h0").count(),
        1_200 + 1,
        "a dot for each write, and one in the legend"
    );
}

#[test]
fn no_label_stands_on_the_shade_of_a_longer_downtime() {
    let mut history = failover();
    history.writes = series([
        (10_000.0, 340.0, true),
        (10_400.0, 20_000.0, true),
        (50_000.0, 350.0, true),
    ]);
    let svg = draw(&history, MINUTE, SIZE).svg;
    let has = |label| svg.contains(&format!("{label} s<"));
    assert_eq!(["0.34", "20.00", "0.35"].map(has), [false, true, true]);
}

#[test]
fn a_resumed_leader_is_no_election() {
    let mut history = History {
        infers_points: true,
        writes: series([(29_990.0, 40.0, true)]),
        ..History::default()
    };
    for (at_ms, state) in [
        (0.0, State::Running),
        (20_000.0, State::Paused),
        (30_000.0, State::Running),
    ] {
        let mut status = led(1, 1);
        status.nodes[0].state = state;
        history.record(at_ms, &status, &[]);
    }
    let timeline = Timeline::new(&history, &[], MINUTE);
    assert_eq!(timeline.lanes[0].phases.len(), 3);
    assert_eq!(timeline.outages, []);
}

#[test]
fn a_short_downtime_is_shaded_only_during_an_election() {
    let mut history = failover();
    history.writes = series([
        (5_000.0, 40.0, true),
        (20_680.0, 40.0, true),
        (30_000.0, 300.0, true),
    ]);
    let timeline = Timeline::new(&history, &[], MINUTE);
    assert_eq!(
        Vec::from_iter(timeline.outages.iter().map(|outage| outage.from_ms)),
        [20_680.0, 30_000.0]
    );
    let told = timeline.description();
    assert!(
        told.contains("2 downtimes are shaded, 1 of them with an election."),
        "{told}"
    );
}

#[test]
fn a_downtime_without_an_end_is_a_lower_bound() {
    let mut history = failover();
    history.writes = series([(5_000.0, 5_000.0, false)]);
    let svg = draw(&history, MINUTE, SIZE).svg;
    assert!(svg.contains(">≥ 5.00 s<") && svg.contains(">failed or no answer<"));
    let timeline = Timeline::new(&history, &[], MINUTE);
    assert!(
        timeline
            .description()
            .ends_with("The longest took at least 5.00 s.")
    );
    assert_eq!(timeline.unknown, [(0.0, 5_000.0), (10_000.0, 60_000.0)]);
    assert!(svg.contains(">unknown: no writes, or a stalled tab<"));
}

#[test]
fn marks_that_overlap_merge_and_come_apart_in_their_closer_span() {
    let history = failover();
    let [merged] = &draw(&history, MINUTE, SIZE).marks[..] else {
        panic!("all rows lie within a second");
    };
    assert_eq!(merged.numbers(), "1–2");
    let mut mixed = merged.clone();
    (mixed.marks[0].tone, mixed.marks[1].tone) = (marks::Tone::Fault, marks::Tone::Repair);
    assert_eq!(
        mixed.tone(),
        marks::Tone::Other,
        "a repair is drawn as a fault"
    );
    let first = merged.row_after(None);
    assert_eq!(merged.row_after(first), Some(merged.marks[1].row));
    let closer = draw(&history, merged.closer_span().unwrap(), SIZE).marks;
    assert_eq!(
        Vec::from_iter(closer.iter().map(|placed| placed.numbers())),
        ["1", "2"]
    );
}

#[test]
fn many_writes_become_columns_that_keep_the_slowest() {
    let mut history = failover();
    let latency = |n| {
        if n == 77_777 {
            1_500.0
        } else {
            5.0 + f64::from(n % 7)
        }
    };
    history.writes = series((0..300_000).map(|n| (f64::from(n) / 5.0, latency(n), true)));
    let Drawing { svg, layout, .. } = draw(&history, MINUTE, SIZE);
    let (x, y) = (layout.x(77_777.0 / 5.0), layout.y(1_500.0));
    assert!(svg.contains(&format!("M{} {}h0", (2.0 * x).round(), (2.0 * y).round())));
    assert!(svg.len() < 60_000, "{} bytes", svg.len());
}

#[test]
fn a_fault_of_links_is_named_in_the_lanes_that_it_is_about() {
    let isolated = [cut(1, 3), cut(3, 1), cut(2, 3), cut(3, 2)];
    assert_eq!(fault_words(&isolated), ["", "", "cut off"]);
    let flapping = FaultyLink::around(2, &[1, 2, 3], LinkFault::flapping(Flapping::USUAL));
    assert_eq!(fault_words(&flapping), ["", "flapping network", ""]);
    assert_eq!(
        fault_words(&[cut(1, 3), cut(2, 3)]),
        ["", "", "partly cut network"]
    );
    assert_eq!(
        fault_words(&isolated[..2]),
        ["cut off from node 3", "", "cut off from node 1"]
    );
}

#[test]
fn the_drawing_grows_if_its_lanes_need_more_room() {
    let history = failover();
    assert_eq!(draw(&history, MINUTE, SIZE).layout.height, SIZE.1);
    let layout = draw(&history, MINUTE, (300.0, 50.0)).layout;
    assert!(layout.scale.start < layout.scale.end && layout.lanes.end < layout.height);
}

#[test]
fn text_in_a_saved_picture_stays_text() {
    let history = failover();
    let mut rows = rows(&history);
    let problem = "</text><script>alert(1)</script> & \u{1}".to_owned();
    rows[0].cause = Cause::StartFailed {
        node: 1,
        problem: problem.clone(),
    };
    let file = report::svg_file(
        &Timeline::new(&history, &rows, MINUTE),
        &rows,
        &[problem],
        seconds,
    );
    assert_eq!(
        file.matches("&lt;script&gt;alert(1)&lt;/script&gt; &amp;")
            .count(),
        2
    );
    assert!(!file.contains("<script") && !file.contains('\u{1}'));
}

#[test]
fn a_saved_picture_says_that_rows_were_dropped() {
    let history = failover();
    let mut rows = rows(&history);
    let file =
        |rows: &[Row]| report::svg_file(&Timeline::new(&history, rows, MINUTE), rows, &[], seconds);
    assert!(!file(&rows).contains("dropped"));
    rows.iter_mut().for_each(|row| row.number += 10);
    assert!(file(&rows).contains("dropped 10 older rows"));
}

#[test]
fn a_starved_tab_says_so_and_shades_nothing() {
    use crate::history::writes::tests::{of_reports, reports, steady_writes};
    use model::account::write_log::Target;

    let mut history = failover();
    let writes = steady_writes(0.0, 9_000.0, 0.0..0.0);
    history.writes = of_reports(&reports(writes, Target::Cluster, 2_001.0..5_000.0));
    let timeline = Timeline::new(&history, &[], MINUTE);
    assert_eq!(timeline.outages, []);
    assert_eq!(
        timeline.remark(),
        "For 3.00 s, nothing was measured, because the writing tab was too busy or frozen."
    );
}

#[test]
fn two_faults_of_a_node_both_show_and_touch_only_its_lane() {
    let (mut history, mut status) = (History::default(), led(1, 1));
    status.nodes[1].disk_fault = model::DiskFault::delay(200.0);
    history.record(
        0.0,
        &status,
        &FaultyLink::around(2, &[1, 2, 3], LinkFault::CUT),
    );
    let svg = format!("<svg>{}</svg>", draw(&history, MINUTE, (370.0, 200.0)).svg);
    assert!(svg.contains(">cut off<") && svg.contains(">slow disk<"));
    let document = roxmltree::Document::parse(&svg).unwrap();
    let extent = |id| {
        let lane = document
            .descendants()
            .find(|it| it.attribute("data-lane") == Some(id));
        let rects = lane
            .unwrap()
            .descendants()
            .filter(|it| it.has_tag_name("rect"));
        rects.fold((f64::INFINITY, 0.0_f64), |(top, bottom), rect| {
            let [y, height] =
                ["y", "height"].map(|it| rect.attribute(it).unwrap().parse::<f64>().unwrap());
            (top.min(y), bottom.max(y + height))
        })
    };
    assert_eq!(extent("3").0 - extent("2").1, layout::LANE_GAP);
}
