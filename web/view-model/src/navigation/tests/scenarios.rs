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
    let mut tab = Tab::in_lesson();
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
fn a_lesson_opens_each_election_and_only_its_first_write() {
    let mut tab = Tab::in_lesson();
    for (act, opens) in [
        (Tab::write as Act, true),
        (Tab::write, false),
        (Tab::fail_over, true),
        (Tab::fail_over, true),
    ] {
        act(&mut tab);
        assert!(tab.navigation.replays().is_due());
        tab.wait(500);
        assert_eq!(tab.scene().is_some(), opens);
        assert!(!tab.navigation.replays().is_due());
        assert_eq!(tab.failover_term(), None);
    }
}

#[test]
fn a_replay_is_only_offered_if_it_would_be_in_the_way() {
    let obstacles: [Act; 9] = [
        |tab| tab.send(Input::Open(NODE_MENU)),
        |tab| tab.send(Input::Open(SETTINGS)),
        |tab| tab.send(Input::Open(Layer::Inside(1))),
        |tab| tab.look_back(true),
        |tab| tab.page.is_hidden = true,
        |tab| tab.page.forbids_replays = true,
        |tab| tab.page.facts.is_busy = true,
        |tab| tab.page.facts.is_slow = true,
        |tab| tab.page.facts.cluster.can_commit = false,
    ];
    for (number, obstacle) in obstacles.iter().enumerate() {
        let mut tab = Tab::in_lesson();
        tab.fail_over();
        obstacle(&mut tab);
        tab.wait(500);
        assert_eq!(
            (tab.offered(), tab.scene()),
            (Some(Topic::Election), None),
            "obstacle {number}"
        );
    }
}

#[test]
fn a_replay_waits_for_the_program_the_experiment_the_step_and_the_frame() {
    let mut tab = Tab::loading();
    tab.change(|page| {
        page.facts.lesson.is_open = true;
        page.facts.lesson.asks = true;
        page.has_portable_experiment = true;
        page.is_drawing = true;
    });
    tab.fail_over();
    let arrivals: [Act; 4] = [
        |tab| tab.send(Input::ProgramLoaded),
        |tab| tab.change(|page| page.has_portable_experiment = false),
        |tab| tab.change(|page| page.facts.lesson.asks = false),
        |tab| tab.change(|page| page.is_drawing = false),
    ];
    for arrive in arrivals {
        tab.wait(5_000);
        assert_eq!(tab.offered(), None);
        arrive(&mut tab);
    }
    assert_eq!(tab.scene(), Some(0));
}

#[test]
fn a_step_that_asks_for_something_else_only_delays_the_offer() {
    let mut tab = Tab::in_lesson();
    tab.change(|page| page.facts.lesson.asks = true);
    tab.write();
    tab.wait(1_299);
    assert_eq!(tab.offered(), None);
    tab.wait(1);
    assert_eq!((tab.offered(), tab.scene()), (Some(Topic::Write), None));
}

#[test]
fn a_later_request_keeps_an_earlier_write_from_opening() {
    for (request, offered) in [
        (ReplayInput::ReadBegan, Some(Topic::Write)),
        (ReplayInput::WriteBegan, None),
    ] {
        let mut tab = Tab::in_lesson();
        tab.write();
        tab.replay(request);
        tab.wait(500);
        assert_eq!((tab.offered(), tab.scene()), (offered, None));
    }
}

#[test]
fn the_tour_only_offers_its_replays() {
    let mut tab = Tab::in_lesson();
    tab.change(|page| page.facts.lesson.is_tour = true);
    let offering_step = |tab: &Tab| tab.navigation.replays().offering_step();
    tab.write();
    tab.wait(500);
    assert_eq!(
        (tab.offered(), tab.scene(), offering_step(&tab)),
        (Some(Topic::Write), None, Some(0))
    );

    tab.change(|page| page.facts.lesson.step = 2);
    tab.fail_over();
    tab.wait(500);
    assert_eq!(
        (tab.offered(), tab.scene(), offering_step(&tab)),
        (Some(Topic::Election), None, Some(2))
    );

    // The same step of the next run must not offer this election.
    tab.change(|page| page.facts.lesson.is_running = false);
    assert_eq!(offering_step(&tab), None);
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
fn news_end_a_replay_unless_the_visitor_has_chosen_it() {
    let news: [(Act, bool); 4] = [
        (Tab::fail_over, true),
        (|tab| _ = tab.append_entry(), true),
        (
            |tab| tab.change(|page| page.facts.cluster.running -= 1),
            false,
        ),
        (
            |tab| tab.change(|page| page.facts.lesson.asks = true),
            false,
        ),
    ];
    for (number, (happen, stays_if_chosen)) in news.into_iter().enumerate() {
        for is_chosen in [false, true] {
            let mut tab = Tab::loaded();
            tab.change(|page| page.facts.lesson.is_open = true);
            tab.fail_over();
            tab.wait(500);
            if is_chosen {
                tab.replay(ReplayInput::Step(1));
            }
            assert!(tab.scene().is_some());
            happen(&mut tab);
            assert_eq!(
                tab.scene().is_some(),
                is_chosen && stays_if_chosen,
                "news {number}"
            );
        }
    }
}

#[test]
fn a_tab_that_is_reported_late_renews_the_scene_that_is_shown() {
    let mut tab = Tab::in_lesson();
    tab.fail_over();
    tab.wait(500);
    tab.change(|page| page.facts.last_closed_tab = Some(7));
    assert_eq!(tab.scene.expect("a scene").claims, [Claim::MajorityReturns]);
}
