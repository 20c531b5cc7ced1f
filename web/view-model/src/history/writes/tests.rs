use super::*;

const ALWAYS: (f64, f64) = (0.0, f64::INFINITY);

/// Plays writes, each given as its start, its latency and whether it is acknowledged. Time passes in steps of 500 ms.
pub fn series(writes: impl IntoIterator<Item = (f64, f64, bool)>) -> WriteSeries {
    let mut events = Vec::new();
    for (sent_ms, latency_ms, is_acknowledged) in writes {
        let at_ms = sent_ms + latency_ms;
        events.push((sent_ms, WriteEvent::Sent { at_ms: sent_ms }));
        events.push(if is_acknowledged {
            (at_ms, WriteEvent::Acknowledged { sent_ms, at_ms })
        } else {
            (at_ms, WriteEvent::Failed { sent_ms, at_ms })
        });
    }
    events.sort_by(|a, b| a.0.total_cmp(&b.0));
    let mut series = WriteSeries::default();
    let mut now_ms = events.first().map_or(0.0, |(at_ms, _)| *at_ms);
    for (at_ms, event) in events {
        while now_ms < at_ms {
            series.advance(now_ms);
            now_ms += 500.0;
        }
        series.handle(event);
    }
    series
}

/// Twenty writes a second, of which those in `down` are acknowledged only at its end.
pub fn steady(from_ms: f64, to_ms: f64, down: std::ops::Range<f64>) -> WriteSeries {
    let starts = (0..).map(|n| from_ms + 50.0 * f64::from(n));
    series(starts.take_while(|ms| *ms < to_ms).map(|sent_ms| {
        let waited_ms = if down.contains(&sent_ms) {
            down.end - sent_ms
        } else {
            0.0
        };
        (sent_ms, waited_ms + 5.0, true)
    }))
}

fn outages(series: &WriteSeries) -> Vec<(f64, f64, bool)> {
    let all = series.outages(ALWAYS.0, ALWAYS.1);
    Vec::from_iter(all.map(|outage| (outage.from_ms, outage.to_ms, outage.is_over)))
}

#[test]
fn an_outage_lasts_from_the_first_waiting_write_to_the_next_acknowledgement() {
    let series = steady(0.0, 10_000.0, 2_010.0..2_700.0);
    assert_eq!(outages(&series), [(2_050.0, 2_705.0, true)]);
    assert_eq!(series.outages(2_800.0, 9_000.0).count(), 0);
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
fn an_outage_that_still_lasts_grows_until_the_tab_is_frozen() {
    let mut series = WriteSeries::default();
    series.handle(WriteEvent::Sent { at_ms: 100.0 });
    series.advance(1_100.0);
    assert_eq!(outages(&series), [(100.0, 1_100.0, false)]);
    let (sent_ms, at_ms) = (100.0, 60_000.0);
    series.handle(WriteEvent::Acknowledged { sent_ms, at_ms });
    assert_eq!(outages(&series), [(100.0, 1_100.0, false)]);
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
fn a_clock_that_is_set_back_leaves_the_series_in_order() {
    let mut series = steady(10_000.0, 12_000.0, 11_000.0..11_500.0);
    series.handle(WriteEvent::Sent { at_ms: 500.0 });
    let (sent_ms, at_ms) = (500.0, 900.0);
    series.handle(WriteEvent::Acknowledged { sent_ms, at_ms });
    assert!(is_sound(&series));
}

/// Whether a recording would keep all of it.
fn is_sound(series: &WriteSeries) -> bool {
    let mut kept = series.clone();
    kept.keep_sound();
    kept == *series
}
