use super::*;
use model::account::write_log::{Target, WriteEnd, WriteLog};

const ALWAYS: (f64, f64) = (0.0, f64::INFINITY);

/// A write's start, its latency and whether it is acknowledged.
pub type Write = (f64, f64, bool);

/// The reports of a tab that makes these writes, and does nothing while it is `stalled`.
pub fn reports(
    writes: impl IntoIterator<Item = Write>,
    target: Target,
    stalled: std::ops::Range<f64>,
) -> Vec<WriteReport> {
    let mut events = Vec::new();
    for (sent_ms, latency_ms, is_acknowledged) in writes
        .into_iter()
        .filter(|write| !stalled.contains(&write.0))
    {
        let end = if is_acknowledged {
            WriteEnd::Acknowledged
        } else {
            WriteEnd::Failed
        };
        let at_ms = Some(sent_ms + latency_ms).filter(|ms| !stalled.contains(ms));
        events.extend([
            (sent_ms, None),
            (at_ms.unwrap_or(stalled.end), Some((sent_ms, end))),
        ]);
    }
    events.sort_by(|a, b| a.0.total_cmp(&b.0));
    let (mut log, mut reports) = (WriteLog::default(), Vec::new());
    let mut due_ms = events.first().map_or(0.0, |(at_ms, _)| *at_ms);
    for (at_ms, event) in events {
        while due_ms < at_ms {
            if !stalled.contains(&due_ms) {
                log.advance(due_ms, 500.0);
                reports.extend(log.take());
            }
            due_ms += REPORT_EVERY_MS;
        }
        log.advance(at_ms, 500.0);
        match event {
            None => log.on_sent(target),
            Some((sent_ms, end)) => log.on_end(target, sent_ms, end),
        }
    }
    reports.extend(log.take());
    reports
}

pub fn of_reports<'a>(reports: impl IntoIterator<Item = &'a WriteReport>) -> WriteSeries {
    let mut series = WriteSeries::default();
    reports.into_iter().for_each(|report| series.add(report));
    series
}

/// The series of one tab that is always awake.
pub fn series(writes: impl IntoIterator<Item = Write>) -> WriteSeries {
    of_reports(&reports(writes, Target::Cluster, 0.0..0.0))
}

pub fn steady(from_ms: f64, to_ms: f64, down: std::ops::Range<f64>) -> WriteSeries {
    series(steady_writes(from_ms, to_ms, down))
}

/// Twenty writes a second, of which those in `down` are acknowledged only at its end.
pub fn steady_writes(from_ms: f64, to_ms: f64, down: std::ops::Range<f64>) -> Vec<Write> {
    let starts = (0..).map(|n| from_ms + 50.0 * f64::from(n));
    let waited_ms = |sent_ms| {
        if down.contains(&sent_ms) {
            down.end - sent_ms
        } else {
            0.0
        }
    };
    Vec::from_iter(
        starts
            .take_while(|ms| *ms < to_ms)
            .map(|sent_ms| (sent_ms, waited_ms(sent_ms) + 5.0, true)),
    )
}

fn figures(series: &WriteSeries) -> Vec<String> {
    let all = series.outages(ALWAYS.0, ALWAYS.1);
    Vec::from_iter(
        all.iter()
            .filter(|outage| series.is_notable(outage))
            .map(Outage::figure),
    )
}

fn outages(series: &WriteSeries) -> Vec<(f64, f64, bool)> {
    let all = series.outages(ALWAYS.0, ALWAYS.1);
    Vec::from_iter(
        all.iter()
            .map(|outage| (outage.from_ms, outage.to_ms, outage.is_over)),
    )
}

#[test]
fn an_outage_lasts_from_the_first_waiting_write_to_the_next_acknowledgement() {
    let series = steady(0.0, 10_000.0, 2_010.0..2_700.0);
    assert_eq!(outages(&series), [(2_050.0, 2_705.0, true)]);
    assert_eq!(series.outages(2_800.0, 9_000.0), []);
    assert_eq!(figures(&series), ["0.66 s"]);
    assert!(series.was_writing(9_999.0) && !series.was_writing(13_000.0));
}

#[test]
fn a_slow_write_is_no_outage_while_others_are_acknowledged() {
    let quick = (0..100).map(|n| (f64::from(n) * 10.0, 5.0, true));
    assert_eq!(outages(&series(quick.chain([(1.0, 900.0, true)]))), []);
}

#[test]
fn an_outage_goes_on_through_timeouts_while_the_tab_keeps_writing() {
    let retried = series([(0.0, 5_000.0, false), (5_900.0, 3_000.0, true)]);
    assert_eq!(outages(&retried), [(0.0, 8_900.0, true)]);
    let given_up = series([(0.0, 5_000.0, false), (60_000.0, 5.0, true)]);
    assert_eq!(outages(&given_up), [(0.0, 5_000.0, false)]);
    let refused = series([(0.0, 2.0, false), (1_000.0, 5.0, true)]);
    assert_eq!(outages(&refused), []);
    assert_eq!(refused.failed(0.0, 0.0).len(), 1);
}

#[test]
fn a_stalled_tab_measures_nothing() {
    let healthy = of_reports(&reports(
        [(100.0, 5.0, true), (1_100.0, 200.0, true)],
        Target::Cluster,
        1_150.0..4_150.0,
    ));
    assert_eq!(figures(&healthy), [""; 0]);
    assert_eq!(
        Vec::from_iter(healthy.unknown(100.0, 4_150.0)),
        [(1_100.0, 4_150.0)]
    );
    assert_eq!(healthy.stalled_ms(0.0, 5_000.0), 3_050.0);

    let writes = steady_writes(0.0, 15_000.0, 2_000.0..11_100.0);
    let split = of_reports(&reports(writes, Target::Cluster, 4_001.0..7_500.0));
    assert_eq!(outages(&split), [(2_000.0, 11_105.0, true)]);
    assert_eq!(figures(&split), ["≥ 5.61 s"]);
}

/// The outages of a tab whose write waits from 1 s to 20 s. It is stalled from 4 s to 16 s, except for a few milliseconds at 10 s.
fn around_two_stalls(awake_ms: f64, meanwhile: impl Fn(&mut WriteLog)) -> Vec<String> {
    let (mut log, mut series) = (WriteLog::default(), WriteSeries::default());
    let steps = |from: u32, to: u32| (from..=to).step_by(250).map(f64::from);
    let moments = steps(1_000, 4_000)
        .chain([10_000.0, 10_000.0 + awake_ms])
        .chain(steps(16_000, 20_000));
    for (step, now_ms) in moments.enumerate() {
        log.advance(now_ms, 500.0);
        match step {
            0 => log.on_sent(Target::Cluster),
            13 => meanwhile(&mut log),
            _ if now_ms == 20_000.0 => log.on_end(Target::Cluster, 1_000.0, WriteEnd::Acknowledged),
            _ => {}
        }
        log.take().inspect(|report| series.add(report));
    }
    figures(&series)
}

#[test]
fn a_tab_that_wakes_between_two_stalls_splits_an_outage_only_with_an_acknowledgement() {
    let ends_and_writes_again = |end| {
        move |log: &mut WriteLog| {
            log.on_end(Target::Cluster, 1_000.0, end);
            log.on_sent(Target::Cluster);
        }
    };
    for (awake_ms, figure) in [(0.0, "≥ 7.00 s"), (5.0, "≥ 7.00 s"), (40.0, "≥ 7.04 s")] {
        assert_eq!(around_two_stalls(awake_ms, |_| {}), [figure]);
        assert_eq!(
            around_two_stalls(awake_ms, ends_and_writes_again(WriteEnd::Failed)),
            [figure]
        );
    }
    assert_eq!(
        around_two_stalls(5.0, ends_and_writes_again(WriteEnd::Acknowledged)),
        ["≥ 3.00 s", "≥ 4.00 s"]
    );
}

#[test]
fn an_outage_goes_on_through_stalls_with_a_short_pause_between_them() {
    let outages_with_stalls = |stalls: [(f64, f64); 2]| {
        let waits = vec![(1_000.0, 4_000.0), (16_000.0, 20_000.0)];
        let report = WriteReport {
            observed: waits.clone(),
            waits,
            stalls: stalls.into(),
            ..WriteReport::default()
        };
        outages(&of_reports([&report])).len()
    };
    assert_eq!(
        outages_with_stalls([(4_000.0, 9_000.0), (10_000.0, 16_000.0)]),
        1
    );
    assert_eq!(
        outages_with_stalls([(4_000.0, 6_000.0), (10_000.0, 16_000.0)]),
        2
    );
}

#[test]
fn two_tabs_make_one_outage_in_any_order_of_their_reports() {
    let down = 2_000.0..24_000.0;
    let first = reports(
        steady_writes(0.0, 9_001.0, down.clone()),
        Target::Cluster,
        9_001.0..13_000.0,
    );
    let second = reports(
        steady_writes(10_500.0, 26_000.0, down),
        Target::Cluster,
        0.0..0.0,
    );
    let series = of_reports(first.iter().chain(&second));
    assert_eq!(figures(&series), ["≥ 20.50 s"]);
    assert_eq!(series, of_reports(second.iter().chain(&first)));
}

#[test]
fn an_acknowledgement_in_another_tab_ends_the_downtime() {
    let waiting = reports([(1_000.0, 5_000.0, false)], Target::Cluster, 0.0..0.0);
    let working = reports(
        steady_writes(0.0, 9_000.0, 0.0..0.0),
        Target::Cluster,
        0.0..0.0,
    );
    assert_eq!(figures(&of_reports(&waiting)), ["≥ 5.00 s"]);
    assert_eq!(
        figures(&of_reports(waiting.iter().chain(&working))),
        [""; 0]
    );
    assert_eq!(
        figures(&of_reports(working.iter().chain(&waiting))),
        [""; 0]
    );
}

#[test]
fn a_write_to_one_node_starts_no_downtime() {
    let series = of_reports(&reports(
        [(1_000.0, 10_000.0, false)],
        Target::Node,
        0.0..0.0,
    ));
    assert_eq!(
        (outages(&series), series.failed(0.0, 2_000.0).len()),
        (vec![], 1)
    );
}

#[test]
fn a_leader_that_is_far_away_is_not_down() {
    let latency = |second| match second {
        0..10 => 10.0,
        20 => 2_000.0,
        _ => 600.0,
    };
    let seconds = (0..30).filter(|second| ![21, 22].contains(second));
    let series = series(seconds.map(|second| (f64::from(second) * 1_000.0, latency(second), true)));
    assert_eq!(figures(&series), ["2.00 s"]);
}

#[test]
fn an_hour_fits_and_keeps_every_count_and_its_slowest_write() {
    let series = steady(0.0, 3_600_000.0, 60_000.0..60_700.0);
    let groups = series.acknowledged(ALWAYS.0, ALWAYS.1);
    assert!(is_sound(&series));
    assert_eq!(size_of::<Group>(), 40);
    assert_eq!(groups.iter().map(|group| group.writes).sum::<u32>(), 72_000);
    let is_slowest = |group: &Group| (group.slowest_sent_ms, group.slowest_ms) == (60_000.0, 705.0);
    assert!(groups.iter().any(is_slowest));
    let last_minutes = series.acknowledged(3_480_000.0, ALWAYS.1);
    assert!(last_minutes.iter().all(|group| group.writes == 1));
    assert_eq!(outages(&series), [(60_000.0, 60_705.0, true)]);
}

#[test]
fn the_shortest_outages_are_dropped_first() {
    let latency = |n| if n == 3 { 90.0 } else { 20.0 };
    let series = series((0..20_000).map(|n| (f64::from(n) * 100.0, latency(n), true)));
    assert!(is_sound(&series));
    assert_eq!(outages(&series)[0], (300.0, 390.0, true));
}

#[test]
fn going_back_forgets_later_answers() {
    let mut series = steady(0.0, 10_000.0, 2_000.0..3_000.0);
    series.rewind(2_500.0);
    assert_eq!(outages(&series), [(2_000.0, 2_500.0, false)]);
    assert_eq!(series.acknowledged(ALWAYS.0, ALWAYS.1).len(), 40);
}

#[test]
fn a_report_with_invalid_times_changes_nothing() {
    let spans = vec![
        (f64::NAN, 1.0),
        (9.0, 8.0),
        (-5.0, -1.0),
        (1.0, f64::INFINITY),
    ];
    let report = WriteReport {
        acknowledged: vec![Group::of_one(-9.0, 1.0), Group::of_one(f64::NAN, 1.0)],
        answers: spans.clone(),
        waits: spans[1..].to_vec(),
        observed: spans,
        ..WriteReport::default()
    };
    assert_eq!(of_reports([&report]), WriteSeries::default());
}

/// Whether a recording would keep its writes and its outages.
fn is_sound(series: &WriteSeries) -> bool {
    let (groups, observations) = series.parts();
    let kept = WriteSeries::from_parts(groups.map(Groups::clone), observations);
    (&kept.acknowledged, outages(&kept)) == (&series.acknowledged, outages(series))
}
