//! Lets visitors act and write at random in several tabs, and checks that all tabs keep the same true account of it.
//!
//! `ACCOUNT_SEEDS=3000` sets the number of runs, and `ACCOUNT_SEED=17` repeats one.

mod browser;
mod cluster;
mod rules;

use browser::Browser;
use cluster::Cluster;
use model::experiments::write_rate::WriteRate;
use model::settings::Settings;
use model::{Change, ClusterAction, DiskFault, LinkFault};

fn number_from(name: &str) -> Option<u64> {
    Some(std::env::var(name).ok()?.parse().expect(name))
}

#[test]
fn all_tabs_keep_one_true_account() {
    if let Some(seed) = number_from("ACCOUNT_SEED") {
        run(seed);
        return;
    }
    let seeds = number_from("ACCOUNT_SEEDS").unwrap_or(40);
    let run = |seed| {
        std::panic::catch_unwind(|| run(seed)).unwrap_or_else(|_| panic!("ACCOUNT_SEED={seed}"))
    };
    let (links, outages) = (0..seeds)
        .map(run)
        .fold((0, 0), |sum, one| (sum.0 + one.0, sum.1 + one.1));
    assert!(
        2 * links > seeds && 2 * outages > seeds,
        "only {links} links and {outages} outages were checked"
    );
}

/// Returns how many links were played, and how many long outages there were.
fn run(seed: u64) -> (u64, u64) {
    let mut random = fastrand::Rng::with_seed(seed);
    let settings = Settings {
        nodes: random.u64(3..=5),
        ..Settings::default()
    };
    let mut browser = Browser::new(Cluster::new(settings, 1, 1.8e12), random);
    let (mut since_ms, clears_at) = (0.0, browser.random.u8(..16));
    for number in 0..10 {
        let wait_ms = browser.random.choice([2_000.0, 2_500.0, 7_000.0]).unwrap();
        browser.run_for(wait_ms);
        if number == clears_at {
            since_ms = browser.cluster.now_ms;
            browser.cluster.forget_past();
        }
        let has_changed = browser.cluster.looks.len() > 1;
        visit(&mut browser, has_changed);
    }
    browser
        .tabs
        .values_mut()
        .for_each(|tab| tab.every_ms = f64::INFINITY);
    browser.run_for(12_000.0);
    browser.tabs.values_mut().for_each(browser::Tab::update);

    rules::tabs_agree(&browser);
    let tab = browser.tabs.values().last().unwrap();
    rules::downtime_is_true(&browser, tab);
    rules::recording_has_the_same(
        browser.tabs.values().next().unwrap(),
        browser.cluster.now_ms,
    );
    let outages = tab.history.writes.outages(0.0, f64::INFINITY);
    let long = outages.iter().filter(|outage| outage.length_ms() > 2_000.0);
    (
        rules::link_repeats_the_run(&browser, tab, since_ms).into(),
        long.count() as u64,
    )
}

/// Does one thing in a tab that is awake. Until the cluster `has_changed`, a link would only begin with other writes.
fn visit(browser: &mut Browser, has_changed: bool) {
    let (now_ms, random) = (browser.cluster.now_ms, &mut browser.random);
    let awake = Vec::from_iter(
        browser
            .tabs
            .iter()
            .filter(|it| it.1.stalled_until_ms <= now_ms)
            .map(|it| *it.0),
    );
    let tab = random.choice(awake.clone()).unwrap();
    let mut ids = Vec::from_iter(browser.cluster.nodes.keys().copied());
    random.shuffle(&mut ids);
    let (id, other) = (ids[0], ids[1]);
    if awake.len() > 2 && random.u8(..3) == 0 {
        let stalled = random
            .choice(awake.iter().filter(|it| **it != tab).collect::<Vec<_>>())
            .unwrap();
        browser.tabs.get_mut(stalled).unwrap().stalled_until_ms =
            now_ms + random.choice([700.0, 4_000.0]).unwrap();
    }
    let slow = LinkFault {
        delay_ms: 50.0,
        ..LinkFault::default()
    };
    let repairs = browser.cluster.situation().faults.repairs();
    let action = match random.u8(..24) {
        0..3 => ClusterAction::Crash(id),
        3 => ClusterAction::ShutDown(id),
        4..6 => ClusterAction::pause(id),
        6 => ClusterAction::disk(id, DiskFault::delay(100.0)),
        7 => ClusterAction::links(
            [(id, other)],
            random.choice([LinkFault::CUT, slow]).unwrap(),
        ),
        8 => ClusterAction::Partition(vec![ids[..2].to_vec(), ids[2..].to_vec()]),
        9 => ClusterAction::HealAll,
        10 => ClusterAction::Configure(Change::of(&[(
            "pre_vote",
            random.choice(["on", "off"]).unwrap(),
        )])),
        11 if has_changed => {
            ClusterAction::KeepWriting(random.choice([None, Some(WriteRate::Fast)]).unwrap())
        }
        12 => ClusterAction::TransferLeader(id),
        13 => ClusterAction::Add {
            id: None,
            learner: random.bool(),
        },
        14 => ClusterAction::Promote(id),
        15 => ClusterAction::Remove(id),
        16 => return browser.write(tab, Some(id)),
        17..20 if awake.len() > 2 => {
            let is_reload = random.bool();
            let nodes = browser.close(tab);
            browser.run_for(200.0);
            let new = browser.open();
            return nodes
                .into_iter()
                .filter(|_| is_reload)
                .for_each(|node| browser.host(new, node));
        }
        _ => random.choice(repairs).unwrap_or(ClusterAction::Crash(id)),
    };
    browser.act(tab, action);
}
