//! Scenarios for elections that repeat, for downtime, and for saved rows.

use tabraft::node::facts::RaisedTerm;
use tabraft::wire::RaftKind;

use super::*;
use crate::counter::seconds::{Bar, Seconds};
use crate::history::writes::tests::{reports, series, steady_writes};
use crate::results::row::{Effect, Row};
use crate::results::saved::SavedList;
use model::account::write_log::Target;
use model::experiments::ledger::Ledger;

impl Tab {
    /// A tab that keeps writing sends a write now. It is acknowledged after this many milliseconds, in which `meanwhile` happens.
    fn write_during(&mut self, ms: f64, meanwhile: impl FnOnce(&mut Self)) {
        let sent_ms = self.script.now_ms;
        let at_ms = sent_ms + ms;
        meanwhile(self);
        for mut report in reports([(sent_ms, ms, true)], Target::Cluster, 0.0..0.0) {
            report.observed.push((sent_ms - 1.0, sent_ms));
            self.script.history.writes.add(&report);
        }
        self.script.now_ms = self.script.now_ms.max(at_ms);
    }

    fn time_out(&mut self, node: u64, term: u64) {
        self.script.detail = Some(Detail::Campaign(CampaignCause::Timeout));
        self.script.add(node, What::Became, |it| {
            (it.role, it.term) = (Role::Candidate, term)
        });
    }

    fn learn(&mut self, node: u64, from: u64, term: u64) {
        let kind = RaftKind::AppendResponse;
        self.script.detail = Some(Detail::Raised(RaisedTerm { from, kind, term }));
        self.script.add(node, What::Became, |it| {
            (it.role, it.term) = (Role::Follower, term)
        });
    }

    /// Node 3 begins a term, the leader hears of it, and node 2 wins the next one after 0.6 s.
    fn depose(&mut self, leader: u64, term: u64) {
        self.time_out(3, term);
        self.learn(leader, 3, term);
        self.elect(term + 1, 600.0, CampaignCause::Timeout);
    }

    /// From now on, the links of node 3 have this fault.
    fn impair(&mut self, fault: LinkFault) {
        let links =
            [(1, 3), (3, 1), (2, 3), (3, 2)].map(|(from, to)| FaultyLink { from, to, fault });
        self.script.add(CLIENT, What::Links(links.into()), |_| {});
    }

    fn with_lossy_follower() -> Self {
        let mut tab = Self::new();
        tab.configure(&Change::of(&[("pre_vote", "off")]));
        tab.impair(LinkFault {
            loss_pct: 90.0,
            ..LinkFault::default()
        });
        tab
    }

    fn depose_three_times(&mut self, is_writing: [bool; 3]) {
        for ((leader, term), is_writing) in [(1, 3), (2, 5), (2, 7)].into_iter().zip(is_writing) {
            self.script.now_ms += 3_000.0;
            if is_writing {
                self.write_during(700.0, |tab| tab.depose(leader, term));
            } else {
                self.depose(leader, term);
            }
            self.update();
        }
    }
}

#[test]
fn elections_under_one_fault_share_its_row() {
    let mut tab = Tab::with_lossy_follower();
    tab.depose_three_times([true; 3]);
    let rows = tab.rows();
    assert_eq!(rows.len(), 2);
    assert!(
        rows[1].ends_with("2.10 s of downtime in all. Node 3 forced 3 elections in 8 s by raising its term. Writes stopped 3 times."),
        "{rows:?}"
    );
    let mechanism = "The last time, node 3's election timeout ran out, and it began term 7 without a pre-vote. Its response carried that term to node 2, the leader, which stepped down.";
    assert!(tab.open(1).contains(mechanism), "{}", tab.open(1));
}

#[test]
fn a_setting_that_no_election_follows_says_so() {
    for is_calm in [true, false] {
        let mut tab = Tab::with_lossy_follower();
        tab.depose_three_times([true; 3]);
        tab.script.now_ms += 1_000.0;
        tab.configure(&Change::of(&[("pre_vote", "on")]));
        tab.script.now_ms += 6_000.0;
        if !is_calm {
            tab.depose(2, 9);
        }
        tab.script.now_ms += 6_000.0;
        tab.cut(&[]);
        let rows = tab.rows();
        let said = rows[2].ends_with("No election followed in the 12 s until row 4.");
        assert_eq!(said, is_calm, "{rows:?}");
        assert_eq!(rows.concat().contains("No election"), is_calm, "{rows:?}");
    }
}

#[test]
fn a_row_says_what_its_figure_measures() {
    let mut tab = Tab::with_lossy_follower();
    tab.depose_three_times([false; 3]);
    let text = tab.open(1);
    assert!(
        text.starts_with("1.80 s in all until the new leaders won.")
            && text.contains("No writes were recorded"),
        "{text}"
    );

    let mut tab = Tab::with_lossy_follower();
    tab.depose_three_times([false, true, true]);
    let text = tab.open(1);
    assert!(
        text.starts_with("≥ 1.40 s of downtime") && text.contains("during 1 of the elections"),
        "{text}"
    );

    let mut tab = Tab::new();
    tab.write_during(710.0, |tab| {
        tab.end(1, Ending::Crashed);
        tab.elect(3, 640.0, CampaignCause::Timeout);
    });
    let text = tab.open(0);
    assert!(
        text.starts_with("0.71 s of downtime.") && text.contains("victory came after 0.64 s"),
        "{text}"
    );

    // A leader that gets writes isn't idle.
    let mut tab = Tab::new();
    tab.write_during(450.0, |tab| {
        tab.end(1, Ending::Crashed);
        tab.elect(3, 380.0, CampaignCause::Timeout);
    });
    let text = tab.open(0);
    assert!(text.contains("began at the last heartbeat."), "{text}");

    let mut tab = Tab::new();
    tab.write_during(5.0, |_| {});
    tab.end(1, Ending::Crashed);
    tab.elect(3, 50.0, CampaignCause::Succession(1));
    let text = tab.open(0);
    assert!(
        text.starts_with("0.05 s until node 2 won.") && text.contains("had to wait"),
        "{text}"
    );
}

#[test]
fn the_culprit_is_the_node_that_began_the_term() {
    let mut tab = Tab::new();
    tab.time_out(3, 3);
    tab.learn(2, 3, 3);
    tab.learn(1, 2, 3);
    tab.elect(4, 600.0, CampaignCause::Timeout);
    assert!(tab.rows()[0].ends_with("Node 3 forced 1 election by raising its term."));
    assert!(
        tab.open(0)
            .contains("Node 2's response carried that term to node 1")
    );
}

#[test]
fn without_the_recorded_message_nobody_is_blamed() {
    let mut tab = Tab::with_lossy_follower();
    tab.time_out(3, 3);
    tab.script.add(1, What::Became, |it| {
        (it.role, it.term) = (Role::Follower, 3)
    });
    tab.elect(4, 600.0, CampaignCause::Timeout);
    let rows = tab.rows();
    assert!(
        rows.len() == 3 && !rows.concat().contains("forced"),
        "{rows:?}"
    );
}

#[test]
fn elections_after_the_repair_do_not_count_for_the_fault() {
    let mut tab = Tab::with_lossy_follower();
    tab.cut(&[]);
    tab.depose_three_times([true; 3]);
    let rows = tab.rows();
    assert!(!rows[1].contains("election"), "{rows:?}");
    assert!(
        rows[3].starts_with(
            "There were 3 elections in 8 s. 2.10 s of downtime in all. Node 3 forced 3 elections"
        ),
        "{rows:?}"
    );
}

#[test]
fn an_outage_counts_in_one_row() {
    let mut tab = Tab::new();
    tab.write_during(2_100.0, |tab| {
        tab.occur(
            1,
            Occurrence::Disk(model::DiskFault::delay(model::DiskFault::HANG_MS)),
        );
        tab.elect(3, 2_000.0, CampaignCause::Transfer(1));
    });
    assert!(tab.rows()[0].contains("2.10 s of downtime. It was the leader"));
    let text = tab.open(1);
    assert!(
        text.ends_with("so row 1 counts that downtime.") && !text.contains(" s "),
        "{text}"
    );
}

#[test]
fn only_the_preset_the_paper_has_asides_on_the_paper() {
    for (preset, has_aside) in [(Behaviour::Servers, false), (Behaviour::Paper, true)] {
        let mut tab = Tab::new();
        tab.configure(&tab.settings.change_to_behaviour(preset));
        tab.configure(&Change::of(&[("check_quorum", "on")]));
        tab.cut(&[(1, 2), (1, 3)]);
        tab.script
            .add(1, What::Became, |it| it.role = Role::Follower);
        let last = tab.rows().len() - 1;
        let text = tab.open(last);
        assert!(text.contains("stepped down by itself"), "{text}");
        assert_eq!(text.contains("paper"), has_aside, "{text}");
    }
}

#[test]
fn saved_rows_are_the_same_after_the_recording_has_dropped_their_events() {
    let mut tab = Tab::with_lossy_follower();
    tab.depose_three_times([true; 3]);
    tab.occur(2, Occurrence::Disk(model::DiskFault::delay(40.0)));
    tab.update();
    tab.script.history.points.keep_newest(1);
    let rows = tab.results.rows();
    let saved = SavedList::new(rows, &tab.script.history);
    let opened = saved.into_rows();
    let shown = |rows: &[Row]| {
        let parts = |row: &Row| {
            (
                row.number,
                row.at_ms,
                RowText::new(row),
                row.settings.clone(),
            )
        };
        Vec::from_iter(rows.iter().map(parts))
    };
    assert_eq!((opened.len(), shown(&opened)), (3, shown(rows)));
}

#[test]
fn a_step_down_is_not_told_as_the_end_of_several_elections() {
    let mut tab = Tab::with_lossy_follower();
    tab.depose_three_times([true; 3]);
    let mut row = tab.results.rows()[1].clone();
    let step_down = Effect::Differs(crate::paper::differences::Difference::StepDown, 1);
    row.effects.insert(0, (row.at_ms, step_down));
    let text = RowText::new(&row).all();
    assert!(
        text.ends_with("At one point, node 1 stepped down by itself."),
        "{text}"
    );
}

#[test]
fn a_crash_before_the_list_began_does_not_get_the_time_of_the_election() {
    let mut tab = Tab::new();
    tab.end(1, Ending::TabClosed);
    tab.script.now_ms += 100.0;
    tab.send(Input::Joined);
    tab.elect(3, 600.0, CampaignCause::Timeout);
    assert!(
        tab.rows()[0].starts_with("Node 2 won term 3."),
        "{:?}",
        tab.rows()
    );
    assert!(
        tab.open(0)
            .contains("Earlier, node 1 crashed with its tab.")
    );
}

#[test]
fn a_slow_disk_gives_the_latency_before_and_after_it() {
    let mut tab = Tab::new();
    let write = |tab: &mut Tab, latency_ms, seconds| {
        for _ in 0..seconds {
            tab.write_during(latency_ms, |_| {});
            tab.script.now_ms += 1_000.0 - latency_ms;
        }
    };
    write(&mut tab, 10.0, 6);
    tab.occur(1, Occurrence::Disk(model::DiskFault::delay(200.0)));
    tab.script.now_ms += 100.0;
    write(&mut tab, 210.0, 4);
    assert!(!tab.rows()[0].contains("latency"), "{:?}", tab.rows());
    write(&mut tab, 210.0, 2);
    let rows = tab.rows();
    assert!(
        rows[0].ends_with("was 10 ms just before, and 210 ms just after."),
        "{rows:?}"
    );
}

impl Tab {
    /// Crashes both followers now, and restarts one of them after this many milliseconds.
    fn lose_majority_for(&mut self, ms: f64) -> std::ops::Range<f64> {
        self.end(2, Ending::Crashed);
        self.end(3, Ending::Crashed);
        let lost_ms = self.script.now_ms;
        self.script.now_ms += ms - 1.0;
        self.restart(2);
        lost_ms..self.script.now_ms
    }

    fn seconds(&mut self, now_ms: f64) -> Seconds {
        self.update();
        let mut ledger = Ledger::default();
        ledger.switch(Some(Default::default()));
        ledger.tick("A", now_ms);
        Seconds::new(&self.script.history, self.results.rows(), &ledger, now_ms)
    }
}

#[test]
fn a_row_says_how_long_there_was_no_majority_even_without_writes() {
    let mut tab = Tab::new();
    tab.lose_majority_for(22_000.0);
    let rows = tab.rows();
    assert!(
        rows[1].ends_with("There was no majority for 22.00 s."),
        "{rows:?}"
    );
    assert_eq!(rows.concat().matches("no majority for").count(), 1);
}

#[test]
fn the_row_and_the_bars_give_one_figure_for_an_outage_with_a_stall() {
    let mut tab = Tab::new();
    let down = tab.lose_majority_for(9_100.0);
    let writes = steady_writes(down.start - 1_000.0, down.end + 2_000.0, down.clone());
    for report in reports(
        writes,
        Target::Cluster,
        down.start + 2_001.0..down.start + 5_500.0,
    ) {
        tab.script.history.writes.add(&report);
    }
    let seconds = tab.seconds(down.end + 2_000.0);
    assert_eq!(
        seconds.remark.unwrap(),
        "≥ 5.61 s of downtime, 2 s ago: no majority for 9.10 s"
    );
    let mut kinds = seconds.bars;
    kinds.dedup();
    assert_eq!(
        kinds,
        [
            Bar::Acknowledged,
            Bar::Downtime,
            Bar::Unknown,
            Bar::Downtime,
            Bar::Acknowledged
        ]
    );
    let text = tab.open(1);
    assert!(
        text.starts_with("≥ 5.61 s of downtime.") && text.contains("was stalled"),
        "{text}"
    );
}

#[test]
fn the_bars_name_no_cause_that_was_not_recorded() {
    let mut tab = Tab::new();
    tab.cut(&[(2, 3)]);
    tab.script.history.writes = series(steady_writes(3_000.0, 9_000.0, 5_000.0..7_000.0));
    assert_eq!(
        tab.seconds(9_000.0).remark.unwrap(),
        "2.00 s of downtime, 2 s ago"
    );
}

#[test]
fn single_writes_that_time_out_count_for_the_hanging_disks() {
    let mut tab = Tab::new();
    let hang = Occurrence::Disk(model::DiskFault::delay(model::DiskFault::HANG_MS));
    [2, 3]
        .into_iter()
        .for_each(|node| tab.occur(node, hang.clone()));
    let hung_ms = tab.script.now_ms;
    tab.script.history.writes =
        series([4.0, 14.0, 24.0].map(|second| (hung_ms + second * 1_000.0, 5_000.0, false)));
    tab.script.now_ms += 29_999.0;
    assert!(
        tab.rows()[1].contains("≥ 15.00 s of downtime"),
        "{:?}",
        tab.rows()
    );
    tab.occur(2, Occurrence::Disk(model::DiskFault::default()));
    let row = tab.rows().remove(1);
    assert!(
        row.contains("≥ 15.00 s of downtime")
            && row.ends_with("For 30.00 s, no majority could write to its disks."),
        "{row}"
    );
}

#[test]
fn an_election_that_a_healed_link_lets_through_belongs_to_the_repair() {
    let mut tab = Tab::new();
    tab.configure(&Change::of(&[("pre_vote", "off")]));
    tab.cut(&[(1, 3)]);
    for term in 3..=5 {
        tab.script.now_ms += 700.0;
        tab.time_out(3, term);
    }
    tab.cut(&[]);
    tab.write_during(700.0, |tab| {
        tab.learn(1, 3, 5);
        tab.elect(6, 600.0, CampaignCause::Timeout);
    });
    let rows = tab.rows();
    assert!(
        rows.len() == 3 && !rows[1].contains("downtime") && rows[2].contains("0.70 s of downtime"),
        "{rows:?}"
    );
}

#[test]
fn writes_that_begin_together_keep_their_latencies() {
    let mut tab = Tab::new();
    tab.script.now_ms = 9_999.0;
    tab.occur(1, Occurrence::Disk(model::DiskFault::delay(200.0)));
    let starts = (100..400)
        .chain((100..400).step_by(20))
        .map(|n| f64::from(n) * 50.0 + 1.0);
    tab.script.history.writes =
        series(starts.map(|ms| (ms, if ms < 10_000.0 { 10.0 } else { 210.0 }, true)));
    assert!(
        tab.rows()[0].ends_with("was 10 ms just before, and 210 ms just after."),
        "{:?}",
        tab.rows()
    );
}

#[test]
fn a_failover_that_no_tab_observed_is_not_called_free_of_downtime() {
    let mut tab = Tab::new();
    tab.write_during(5.0, |_| {});
    tab.end(1, Ending::TabClosed);
    tab.elect(3, 50.0, CampaignCause::Succession(1));
    tab.script.now_ms += 100.0;
    tab.write_during(5.0, |_| {});
    assert!(
        tab.open(0).contains("no downtime was measured"),
        "{}",
        tab.open(0)
    );
}

#[test]
fn the_rows_of_a_run_end_with_it() {
    let mut tab = Tab::with_lossy_follower();
    tab.depose_three_times([true; 3]);
    let rows = tab
        .results
        .rows_until(tab.script.now_ms - 2_000.0, &tab.script.history);
    let said = RowText::new(&rows[1]).all();
    assert!(
        said.starts_with("1.40 s of downtime") && said.contains("forced 2 elections"),
        "{said}"
    );
}

#[test]
fn a_kept_run_shades_the_downtime_of_every_row() {
    use crate::repeat::kept::{Facts, KeptRun};

    let mut tab = Tab::new();
    let from_ms = tab.script.now_ms;
    // The write is acknowledged before the victory is recorded.
    tab.write_during(30.0, |tab| {
        tab.end(1, Ending::Stopped);
        tab.elect(3, 40.0, CampaignCause::Timeout);
    });
    assert!(
        tab.open(0).starts_with("0.03 s of downtime"),
        "{}",
        tab.open(0)
    );
    let facts = Facts {
        from_ms,
        to_ms: from_ms + 1_000.0,
        ..crate::repeat::tests::comparing::facts(1, "1/seconds=1")
    };
    let finished = model::experiments::repeat::Progress::Finished;
    let run = KeptRun::new(facts, &finished, &tab.script.history, tab.results.rows()).unwrap();
    assert_eq!(
        Vec::from_iter(run.timeline().outages.iter().map(|it| it.figure())),
        ["0.03 s"]
    );
}
