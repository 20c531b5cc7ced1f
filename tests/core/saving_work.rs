//! Nodes in tabs stay idle through writes, and delay storing their commit index. That keeps every guarantee.
//! `SAVING_SEEDS=100000` runs that many seeds.

use tabraft::sim::campaign::Scenario;

#[test]
fn every_guarantee_holds() {
    let seeds = std::env::var("SAVING_SEEDS").map_or(600, |text| text.parse().unwrap());
    let failure = |seed| Some((seed, Scenario::of(seed).play_saving_work().violation?));
    let half = |first: u64| Vec::from_iter((first..seeds).step_by(2).filter_map(failure));
    let failures = std::thread::scope(|scope| {
        let odd = scope.spawn(|| half(1));
        [half(0), odd.join().unwrap()].concat()
    });
    assert_eq!(failures, []);
}

#[test]
fn the_nodes_behave_differently() {
    let scenario = Scenario::of(0);
    assert_ne!(scenario.play_saving_work().hash, scenario.play().hash);
}
