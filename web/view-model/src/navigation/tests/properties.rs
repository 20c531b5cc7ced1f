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
    let is_on = rng.u8(..4) == 0;
    match rng.u8(..7) {
        0 => page.lacks_recording = is_on,
        1 => facts.is_node_view = is_on,
        2 => facts.is_measuring = is_on,
        3 => facts.lesson.asks = is_on,
        4 => facts.lesson.step += 1,
        5 => facts.running_nodes = rng.usize(2..=3),
        _ => facts.last_closed_tab = Some(rng.u64(..)),
    }
}

fn random_replay_input(rng: &mut Rng) -> ReplayInput {
    let inputs = [
        ReplayInput::ReadBegan,
        ReplayInput::Open,
        ReplayInput::OpenElection(0.0),
        ReplayInput::OpenSubject(Subject::WriteBefore(2, 0.0)),
        ReplayInput::PlayFromPanel,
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
    } else if scene.take().is_some() {
        // The panel that made way for the replay may return.
        tab.send(Input::Escape);
        assert!(layers.iter().all(|layer| tab.layers().contains(layer)));
        return assert_eq!(tab.scene(), None);
    }
    tab.send(Input::Escape);
    assert_eq!((tab.layers(), tab.scene()), (layers, scene));
}

#[test]
fn the_rules_hold_after_any_inputs() {
    let mut opened_replays = 0;
    for seed in 0..500 {
        println!("seed {seed}");
        let rng = &mut Rng::with_seed(seed);
        let mut tab = Tab::loaded();
        for _ in 0..200 {
            let (was_shown, choice) = (tab.scene().is_some(), rng.u8(..20));
            match choice {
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
                _ => tab.wait(rng.u64(..1_500)),
            }
            if !was_shown && tab.scene().is_some() {
                assert_eq!(choice, 10, "a replay has opened by itself");
                opened_replays += 1;
            }
            let is_past = tab.page.facts.moment.is_past;
            let menu = tab.navigation.menu();
            assert!(
                !(is_past && menu.is_some_and(Menu::acts_on_map)),
                "{menu:?} is open in the past"
            );
        }
        // Nothing waits for ever.
        tab.wait(60_000);
        assert!(tab.timers.is_empty());
    }
    assert!(opened_replays > 100, "{opened_replays}");
}
