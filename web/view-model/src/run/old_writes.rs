//! The writes in a recording of version 9, which has those of one tab, with its finished outages.

use serde::Deserialize;

use crate::history::writes::{Groups, WriteSeries};
use model::account::write_log::{PAUSE_MAX_MS, WriteReport};

#[derive(Deserialize)]
pub struct WritesV9 {
    groups: [Groups; 2],
    outages: Vec<OutageV9>,
    open: Option<OutageV9>,
}

#[derive(Deserialize)]
struct OutageV9 {
    from_ms: f64,
    to_ms: f64,
    is_over: bool,
}

impl From<WritesV9> for WriteSeries {
    fn from(old: WritesV9) -> Self {
        let mut series = Self::from_parts(old.groups, Default::default());
        let mut report = WriteReport::default();
        let mut last_ms = f64::NEG_INFINITY;
        for group in series.acknowledged(0.0, f64::INFINITY) {
            let from_ms = if group.from_ms - last_ms <= PAUSE_MAX_MS {
                last_ms
            } else {
                group.from_ms
            };
            last_ms = group.to_ms + f64::from(group.fastest_ms);
            report.observed.push((from_ms.min(group.from_ms), last_ms));
        }
        for outage in old.outages.into_iter().chain(old.open) {
            report.waits.push((outage.from_ms, outage.to_ms));
            report
                .answers
                .extend(outage.is_over.then_some((outage.to_ms, outage.to_ms)));
            // That version took the beginning of every outage for known.
            report
                .observed
                .push((outage.from_ms.next_down(), outage.to_ms));
        }
        series.add(&report);
        series
    }
}

#[test]
fn a_released_recording_keeps_its_writes_and_the_figures_of_its_outages() {
    use crate::history::writes::downtime_figure;
    use crate::results::saved::SavedList;
    use model::DiskFault;
    use model::recording::preview::Preview;
    use tabraft::frame::{self, Kind};

    type Contents = (
        super::Payload,
        Vec<Preview>,
        Vec<DiskFault>,
        Option<WritesV9>,
        SavedList,
    );

    let file = include_bytes!("../../../../tests/released/f72d7d9f/run.tbrf");
    let (.., old, _): Contents = frame::decode(Kind::Run, file).unwrap();
    let (old, new) = (
        old.unwrap(),
        super::Run::decode(file).unwrap().history.writes,
    );
    assert_eq!(new.parts().0, old.groups.each_ref());
    let figure = |it: &OutageV9| {
        (
            it.from_ms,
            downtime_figure(it.to_ms - it.from_ms, it.is_over),
        )
    };
    let saved = Vec::from_iter(old.outages.iter().chain(&old.open).map(figure));
    let opened = new.outages(0.0, f64::INFINITY);
    assert!(!saved.is_empty());
    assert_eq!(
        Vec::from_iter(opened.iter().map(|it| (it.from_ms, it.figure()))),
        saved
    );
}
