//! What must hold once all messages have arrived.

use model::account::write_log::WAIT_MIN_MS;
use model::experiments::repeat::cast::Cast;
use model::experiments::repeat::{Action, Plan};
use view_model::history::writes::LAG_MAX_MS;
use view_model::repeat::capture::{Capture, Remark};
use view_model::results::row::Row;
use view_model::results::words::RowText;
use view_model::run::{About, Run, encode};
use view_model::time_bar::axis::Span;
use view_model::timeline::{Timeline, svg};

use crate::browser::{Browser, Tab};
use crate::cluster::Cluster;

pub fn tabs_agree(browser: &Browser) {
    let first = browser.tabs.values().next().unwrap();
    let outages = |tab: &Tab| tab.history.writes.outages(0.0, f64::INFINITY);
    let figures = |tab: &Tab| {
        let figures = |row: &Row| (row.at_ms, row.downtime.figure(), row.without_majority_ms());
        Vec::from_iter(tab.results.rows().iter().map(figures))
    };
    for tab in browser.tabs.values() {
        assert_eq!(
            tab.history.actions, first.history.actions,
            "the actions differ"
        );
        assert_eq!(outages(tab), outages(first), "the outages differ");
        if tab.opened_ms == first.opened_ms {
            assert_eq!(figures(tab), figures(first), "the rows differ");
        }
    }
}

pub fn downtime_is_true(browser: &Browser, tab: &Tab) {
    let writes = &tab.history.writes;
    let outages = writes.outages(0.0, f64::INFINITY);
    for outage in &outages {
        let inside = browser
            .acknowledged_ms
            .iter()
            .find(|ms| outage.from_ms < **ms && **ms < outage.to_ms);
        assert!(
            inside.is_none() && outage.length_ms() > 0.0,
            "{outage:?} has an acknowledgement at {inside:?}"
        );
    }
    for &(from_ms, to_ms) in &browser.without_majority {
        // A tab may have written just before the loss, and writes next after the return.
        let (from_ms, to_ms) = (from_ms + LAG_MAX_MS, to_ms - LAG_MAX_MS);
        for at_ms in (0..)
            .map(|n| from_ms + 100.0 * f64::from(n))
            .take_while(|ms| *ms < to_ms)
        {
            let is_observed = writes
                .observed(at_ms, at_ms)
                .iter()
                .any(|span| span.1 - span.0 >= WAIT_MIN_MS);
            let is_down = outages
                .iter()
                .any(|it| it.from_ms <= at_ms && at_ms <= it.to_ms);
            assert!(
                is_down || !is_observed,
                "{at_ms} counts as health, without a majority"
            );
        }
    }
}

/// Plays the tab's link in a cluster with another leader. Returns `false` if the menu has named a difference.
pub fn link_repeats_the_run(browser: &Browser, tab: &Tab, since_ms: f64) -> bool {
    let original = &browser.cluster;
    let capture = Capture::new(
        &tab.history.actions,
        since_ms..original.now_ms,
        &original.situation(),
        &original.settings,
    );
    if capture
        .remarks
        .iter()
        .any(|remark| ![Remark::ClosedTab, Remark::Earlier].contains(remark))
    {
        return false;
    }
    let text = capture.plan.write();
    let plan = Plan::parse(&text).unwrap();
    let (mut cluster, mut cast) = (Cluster::new(plan.settings.clone(), 2, 0.0), Cast::default());
    cluster.writes = plan.writes;
    for step in &plan.steps {
        while cluster.now_ms < f64::from(step.at_ms) {
            cluster.step();
        }
        let status = cluster.status();
        let ids = cast.choose(&step.action.nodes(), &status, &cluster.links);
        let mut ids = ids.unwrap_or_else(|why| panic!("{text} at {step:?}: {why}"));
        for action in step
            .action
            .with_ids(&ids.clone(), &status.ids(|node| node.member))
        {
            let node = cluster
                .act(&action)
                .unwrap_or_else(|| panic!("{text}: {action:?} was refused"));
            ids.extend((step.action == Action::AddLearner).then_some(node));
        }
        cast.push(ids);
    }
    while cluster.now_ms < f64::from(plan.duration_ms) {
        cluster.step();
    }
    assert_eq!(
        cluster.looks, original.looks,
        "the link does something else: {text}"
    );
    true
}

pub fn recording_has_the_same(tab: &Tab, now_ms: f64) {
    let rows = tab.results.rows();
    let run = Run::decode(&encode(About::default(), &tab.history, rows, [].iter())).unwrap();
    let opened = run.rows.unwrap();
    let texts = |rows: &[Row]| Vec::from_iter(rows.iter().map(RowText::new));
    assert_eq!(texts(&opened), texts(rows), "the saved list differs");
    assert_eq!(
        run.history.actions, tab.history.actions,
        "the saved actions differ"
    );
    let span = Span {
        from_ms: tab.opened_ms,
        to_ms: now_ms,
    };
    let draw = |history, rows| {
        svg::draw(
            &Timeline::new(history, rows, span),
            (1_000.0, 500.0),
            None,
            |ms| ms.to_string(),
        )
        .svg
    };
    assert!(
        draw(&run.history, &opened) == draw(&tab.history, rows),
        "the saved timeline differs"
    );
}
