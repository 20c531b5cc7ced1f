//! Sends random inputs, and checks after each one what must always hold.

use fastrand::Rng;

use super::*;

fn random_layer(rng: &mut Rng) -> Layer {
    let node = rng.u64(1..=2);
    let menus = [
        Menu::Node(node),
        Menu::NodeView(node),
        Menu::Link(node, 3),
        Menu::Message(1.0),
        Menu::Help,
        Menu::Logs,
    ];
    match rng.u8(..5) {
        0 => Layer::Inside(node),
        1 | 2 => Layer::Panel(Panel::ALL[rng.usize(..Panel::ALL.len())]),
        _ => Layer::Menu(menus[rng.usize(..menus.len())]),
    }
}

fn change_page(page: &mut FakePage, rng: &mut Rng) {
    let facts = &mut page.facts;
    // Obstacles are rare, so that replays also open by themselves.
    let is_on = rng.u8(..4) == 0;
    match rng.u8(..12) {
        0 => page.is_drawing = is_on,
        1 => page.has_portable_experiment = is_on,
        2 => page.lacks_recording = is_on,
        3 => facts.is_node_view = is_on,
        4 => facts.is_measuring = is_on,
        5 => facts.lesson.asks = is_on,
        6 => facts.lesson.step += 1,
        7 => {
            facts.lesson.is_open = rng.bool();
            facts.lesson.is_running = false;
        }
        8 => facts.lesson.is_running = facts.lesson.is_open && rng.bool(),
        9 => facts.lesson.runs_by_itself = rng.bool(),
        10 => facts.cluster.running = rng.usize(2..=3),
        _ => facts.last_closed_tab = Some(rng.u64(..)),
    }
}

fn random_replay_input(rng: &mut Rng) -> ReplayInput {
    let inputs = [
        ReplayInput::ReadBegan,
        ReplayInput::Open,
        ReplayInput::OpenElection(0.0),
        ReplayInput::Step(1),
        ReplayInput::Step(-1),
        ReplayInput::PlayOrPause,
        ReplayInput::End,
    ];
    inputs[rng.usize(..inputs.len())]
}

/// Escape closes exactly the topmost layer that can be seen, and ends a replay only if there is none.
fn escape(tab: &mut Tab) {
    let mut layers = tab.layers();
    let mut scene = tab.scene();
    let can_be_seen =
        |layer: &Layer| matches!(layer, Layer::Menu(_)) || !tab.page.facts.is_node_view;
    if layers.first().is_some_and(can_be_seen) {
        layers.remove(0);
    } else {
        scene = None;
    }
    tab.send(Input::Escape);
    assert_eq!((tab.layers(), tab.scene()), (layers, scene));
}

/// Returns whether a replay has opened by itself.
fn wait(tab: &mut Tab, ms: u64) -> bool {
    let was_shown = tab.scene().is_some();
    let was_free = tab.layers().is_empty() && !tab.page.facts.moment.is_past;
    tab.wait(ms);
    let has_opened = !was_shown && tab.scene().is_some();
    let lesson = &tab.page.facts.lesson;
    assert!(!has_opened || was_free && lesson.is_open && !lesson.asks);
    has_opened
}

#[test]
fn the_rules_hold_after_any_inputs() {
    let mut automatic_replays = 0;
    for seed in 0..500 {
        println!("seed {seed}");
        let rng = &mut Rng::with_seed(seed);
        let mut tab = Tab::loaded();
        for _ in 0..200 {
            match rng.u8(..20) {
                0 => tab.send(Input::Toggle(random_layer(rng))),
                1 => tab.send(Input::Open(random_layer(rng))),
                2 => tab.send(Input::Close(random_layer(rng))),
                3..=6 => escape(&mut tab),
                7 => tab.fail_over(),
                8 => tab.write(),
                9 => tab.look_back(rng.u8(..3) == 0),
                10 => tab.replay(random_replay_input(rng)),
                11 => tab.send(Input::Jumped),
                12..=15 => tab.change(|page| change_page(page, rng)),
                _ => automatic_replays += usize::from(wait(&mut tab, rng.u64(..1_500))),
            }
            let is_past = tab.page.facts.moment.is_past;
            let menu = tab.navigation.menu();
            assert!(
                !(is_past && menu.is_some_and(Menu::acts_on_map)),
                "{menu:?} is open in the past"
            );
        }
        // Nothing waits for ever, unless it waits for an experiment in another tab.
        tab.change(|page| page.has_portable_experiment = false);
        tab.wait(60_000);
        assert!(!tab.navigation.replays().is_due());
        assert!(tab.timers.is_empty());
    }
    assert!(automatic_replays > 100, "{automatic_replays}");
}
