use super::*;

type Act = fn(&mut Tab);

const NODE_MENU: Layer = Layer::Menu(Menu::Node(2));
const SETTINGS: Layer = Layer::Panel(Panel::Settings);
const MEASURE: Layer = Layer::Panel(Panel::Measure);

#[test]
fn escape_closes_the_menu_then_the_panel_then_the_node_then_the_replay() {
    let mut tab = Tab::loaded();
    tab.fail_over();
    tab.wait(500);
    tab.send(Input::Open(Layer::Inside(1)));
    tab.send(Input::Open(SETTINGS));
    tab.replay(ReplayInput::Open);
    let help = Layer::Menu(Menu::Help);
    tab.send(Input::Open(help));
    for left in [&[SETTINGS, Layer::Inside(1)][..], &[Layer::Inside(1)], &[]] {
        tab.send(Input::Escape);
        assert_eq!((&tab.layers()[..], tab.scene()), (left, Some(0)));
    }
    tab.send(Input::Escape);
    assert_eq!(tab.scene(), None);
    assert_eq!(tab.focus_returned_from, [help]);
}

#[test]
fn escape_in_a_nodes_view_closes_its_menu_and_nothing_hidden() {
    let mut tab = Tab::loaded();
    tab.send(Input::Open(SETTINGS));
    tab.send(Input::Open(NODE_MENU));
    tab.change(|page| page.facts.is_node_view = true);
    assert_eq!(tab.layers(), [SETTINGS]);
    tab.send(Input::Toggle(Layer::Menu(Menu::NodeView(2))));
    tab.send(Input::Escape);
    tab.send(Input::Escape);
    assert_eq!(tab.layers(), [SETTINGS]);
}

#[test]
fn the_inside_of_a_node_replaces_what_needs_its_room() {
    let mut tab = Tab::loaded();
    for (panel, left) in [(MEASURE, &[][..]), (SETTINGS, &[SETTINGS])] {
        tab.send(Input::Open(panel));
        tab.send(Input::Open(NODE_MENU));
        tab.send(Input::Open(Layer::Inside(2)));
        assert_eq!(tab.layers(), [left, &[Layer::Inside(2)]].concat());
    }
}

#[test]
fn the_timeline_makes_way_and_returns() {
    let mut tab = Tab::loaded();
    tab.fail_over();
    tab.wait(500);
    tab.send(Input::Open(MEASURE));
    tab.send(Input::Open(Layer::Timeline));
    for (layer, stays) in [
        (SETTINGS, true),
        (MEASURE, false),
        (Layer::Inside(1), false),
    ] {
        assert!(tab.navigation.shows_timeline());
        tab.send(Input::Open(layer));
        assert_eq!(tab.navigation.shows_timeline(), stays);
        tab.send(Input::Escape);
    }
    tab.replay(ReplayInput::Open);
    assert!(!tab.navigation.shows_timeline());
    tab.send(Input::Escape);
    assert!(tab.navigation.shows_timeline());
    tab.change(|page| page.facts.lesson.highlighted = vec![Control::LogEntry(2)]);
    assert!(!tab.navigation.shows_timeline());
}

#[test]
fn an_action_that_ends_late_leaves_another_menu_open() {
    let mut tab = Tab::loaded();
    let other = Layer::Menu(Menu::Link(1, 2));
    tab.send(Input::Open(NODE_MENU));
    tab.send(Input::Toggle(other));
    tab.send(Input::Close(NODE_MENU));
    assert_eq!(tab.layers(), [other]);
    assert_eq!(tab.focus_returned_from, []);
}

#[test]
fn a_menu_returns_to_the_present_unless_it_is_about_the_past() {
    for (menu, stays_in_past) in [
        (Menu::Node(1), false),
        (Menu::Clusters, false),
        (Menu::Message(1.0), true),
    ] {
        let mut tab = Tab::loaded();
        tab.look_back(true);
        tab.send(Input::Open(Layer::Menu(menu)));
        assert_eq!(tab.page.facts.moment.is_past, stays_in_past, "{menu:?}");
        assert_eq!(tab.navigation.menu(), Some(menu));
    }
}

#[test]
fn a_saved_run_closes_the_panel_and_a_finished_step_closes_the_settings() {
    let mut tab = Tab::loaded();
    tab.send(Input::Open(MEASURE));
    tab.change(|page| page.facts.runs_opened += 1);
    assert_eq!(tab.layers(), []);

    tab.change(|page| {
        page.facts.lesson.highlighted = Control::parse_all("open-settings behave-servers")
    });
    tab.send(Input::Open(SETTINGS));
    tab.change(|page| page.facts.lesson.highlighted = Control::parse_all("open-settings"));
    assert_eq!(tab.layers(), [SETTINGS]);
    tab.change(|page| page.facts.lesson.highlighted = Control::parse_all("put"));
    assert_eq!(tab.layers(), []);
    assert_eq!(tab.navigation.highlighted(), [Control::WriteButton]);
}

#[test]
fn a_failover_is_summed_up_until_the_next_election() {
    let mut tab = Tab::loaded();
    for term in [2, 3] {
        tab.fail_over();
        tab.wait(499);
        assert_eq!(tab.failover_term(), None);
        tab.wait(1);
        assert_eq!(tab.failover_term(), Some(term));
        assert_eq!((tab.offered(), tab.scene()), (Some(Topic::Election), None));
    }
}

#[test]
fn a_later_write_withdraws_the_replay_of_an_earlier_one() {
    for (request, offered) in [
        (ReplayInput::ReadBegan, Some(Topic::Write)),
        (ReplayInput::WriteBegan, None),
    ] {
        let mut tab = Tab::loaded();
        tab.write();
        tab.replay(request);
        tab.wait(500);
        assert_eq!((tab.offered(), tab.scene()), (offered, None));
    }
}

#[test]
fn leaving_a_replay_returns_to_its_panel_and_its_moment() {
    let exits: [Act; 3] = [
        |tab| tab.replay(ReplayInput::End),
        |tab| tab.send(Input::Escape),
        |tab| tab.replay(ReplayInput::Step(SCENES.cast_signed())),
    ];
    for (leave, was_past) in exits.into_iter().zip([false, true, false]) {
        let mut tab = Tab::loaded();
        tab.look_back(was_past);
        tab.send(Input::Open(MEASURE));
        tab.replay(ReplayInput::OpenElection(0.0));
        assert_eq!((tab.layers(), tab.scene()), (vec![], Some(0)));
        leave(&mut tab);
        assert_eq!((tab.layers(), tab.scene()), (vec![MEASURE], None));
        assert_eq!(tab.page.facts.moment.is_past, was_past);

        // The next replay has its own origin.
        tab.send(Input::Close(MEASURE));
        tab.replay(ReplayInput::Open);
        leave(&mut tab);
        assert_eq!(tab.layers(), []);
    }
}

#[test]
fn a_replay_that_is_no_longer_recorded_opens_no_other() {
    let mut tab = Tab::loaded();
    tab.write();
    tab.wait(500);
    tab.send(Input::Open(MEASURE));
    tab.page.lacks_recording = true;
    tab.replay(ReplayInput::OpenElection(0.0));
    assert_eq!((tab.layers(), tab.scene()), (vec![MEASURE], None));
}

#[test]
fn no_earlier_replay_passes_for_one_that_is_missing() {
    let causes: [fn(&mut FakePage); 3] = [
        |page| page.lacks_recording = true,
        |page| page.facts.is_measuring = true,
        |page| page.facts.lesson.skips_replays = true,
    ];
    for cause in causes {
        let mut tab = Tab::loaded();
        tab.fail_over();
        tab.wait(500);
        tab.change(cause);
        tab.fail_over();
        tab.wait(500);
        assert_eq!((tab.offered(), tab.failover_term()), (None, None));
    }
}

#[test]
fn the_first_election_does_not_replace_a_write() {
    let mut tab = Tab::loaded();
    tab.write();
    tab.wait(100);
    tab.send(Input::Elected { is_failover: false });
    tab.wait(500);
    assert_eq!(
        (tab.offered(), tab.failover_term()),
        (Some(Topic::Write), None)
    );
}

#[test]
fn scenes_follow_each_other_only_while_the_replay_plays() {
    let mut tab = Tab::loaded();
    tab.write();
    tab.wait(500);
    tab.replay(ReplayInput::PlayOrPause);
    tab.wait(1_000);
    assert_eq!(tab.scene(), Some(1));
    tab.replay(ReplayInput::Suspend);
    tab.wait(5_000);
    tab.replay(ReplayInput::Resume);
    tab.replay(ReplayInput::Step(-1));
    tab.wait(5_000);
    assert_eq!(tab.scene(), Some(0));
    tab.replay(ReplayInput::PlayOrPause);
    tab.wait(1_999);
    assert_eq!(tab.scene(), Some(2));
    tab.wait(1);
    assert_eq!(tab.scene(), None);
}

#[test]
fn a_replay_ends_only_if_the_visitor_must_see_the_present() {
    let news: [(Act, bool); 4] = [
        (Tab::fail_over, false),
        (|tab| tab.change(|page| page.facts.running_nodes -= 1), true),
        (|tab| tab.change(|page| page.facts.lesson.asks = true), true),
        (Tab::write, true),
    ];
    for (number, (happen, ends)) in news.into_iter().enumerate() {
        let mut tab = Tab::loaded();
        tab.send(Input::Open(MEASURE));
        tab.replay(ReplayInput::OpenElection(0.0));
        happen(&mut tab);
        tab.wait(500);
        assert_eq!(tab.scene().is_none(), ends, "news {number}");
        assert_eq!(tab.layers(), [], "news {number}");
    }
}

#[test]
fn a_tab_that_is_reported_late_renews_the_scene_that_is_shown() {
    let mut tab = Tab::loaded();
    tab.fail_over();
    tab.wait(500);
    tab.replay(ReplayInput::Open);
    tab.change(|page| page.facts.last_closed_tab = Some(7));
    assert_eq!(tab.scene.expect("a scene").claims, [Claim::MajorityReturns]);
}
