//! Tests what the diagram draws, and that it can show any part of a long history.

use super::*;
use crate::history::points::POINTS_MAX;
use crate::replay::tests::{Script, message};
use model::recording::message::{Fields, Message, MessageKind};
use model::recording::point::Ending;

fn view(script: &Script) -> View<'_> {
    View {
        history: &script.history,
        lanes: &[1, 2, 3],
        filter: Filter::default(),
        size: (900.0, 200.0),
        zoom: 1.0,
        end_ms: None,
        cursor_ms: None,
        hides_future: false,
        colours: crate::term_colours::TermColours::IN_TURN,
        coming: &[],
    }
}

/// The classes of all elements, and all visible texts. The file must be valid.
fn read(view: &View<'_>) -> (Vec<String>, Vec<String>) {
    let file = format!("<svg>{}</svg>", view.draw().svg);
    let parsed = roxmltree::Document::parse(&file).expect("valid XML");
    let classes = parsed.descendants().filter_map(|it| it.attribute("class"));
    let texts = parsed
        .descendants()
        .filter(|it| it.has_tag_name("text"))
        .filter_map(|it| it.text());
    (
        classes.map(|it| it.trim().to_owned()).collect(),
        texts.map(str::to_owned).collect(),
    )
}

fn raft_message(from: u64, to: u64, kind: MessageKind, label: &str) -> Message {
    let fields = Fields {
        index: 4,
        log_term: 2,
        commit: 4,
    };
    Message {
        fields: Some(fields),
        ..message(from, to, kind, None, label)
    }
}

fn count(all: &[String], wanted: &str) -> usize {
    all.iter().filter(|it| *it == wanted).count()
}

#[test]
fn a_write_has_labelled_arrows_disk_writes_and_a_commit() {
    let mut script = Script::new();
    script.write(5);
    let (classes, texts) = read(&view(&script));
    assert_eq!(
        ["arrow", "arrow open", "disk", "commit"].map(|it| count(&classes, it)),
        [3, 1, 2, 1]
    );
    for text in ["client", "put <a>", "entry 5", "have 5", "5 committed"] {
        assert!(count(&texts, text) > 0, "{text}: {texts:?}");
    }
    assert_eq!(
        view(&script).draw().list[4],
        "Node 1 adds entry 5 to its log."
    );
}

#[test]
fn a_replay_does_not_show_what_comes_later() {
    let mut script = Script::new();
    script.write(5);
    let early = View {
        cursor_ms: Some(script.now_ms - 2.0),
        hides_future: true,
        ..view(&script)
    };
    let (classes, _) = read(&early);
    assert_eq!(
        ["commit", "arrow flying"].map(|it| count(&classes, it)),
        [0, 1]
    );
}

#[test]
fn what_is_lost_has_a_cross_and_what_was_not_recorded_a_remark() {
    let mut script = Script::new();
    script.add(
        1,
        What::Lost(message(1, 2, MessageKind::Append, None, "entry 5")),
        |_| {},
    );
    script.add(3, What::Ended(Ending::Unknown), |_| {});
    script.send(&message(1, 3, MessageKind::Append, None, "entry 5"));
    assert!(!view(&script).draw().has_gap);
    script.add(1, What::Gap, |_| {});
    let (classes, texts) = read(&view(&script));
    assert_eq!(
        [
            count(&classes, "lost"),
            count(&classes, "end"),
            count(&texts, "not recorded")
        ],
        [2, 1, 1]
    );
    assert!(view(&script).draw().has_gap);
    (0..500).for_each(|_| script.add(2, What::Stored, |_| {}));
    assert!(view(&script).draw().has_gap, "it began before the view");
}

#[test]
fn a_lane_says_once_why_it_is_empty_wherever_its_end_is() {
    let mut script = Script::new();
    // The node's own tab and this page both report it.
    for _ in 0..2 {
        script.add(3, What::Ended(Ending::Unknown), |_| {});
        script.add(2, What::Stored, |_| {});
    }
    for later in 0..100 {
        let texts = read(&view(&script)).1;
        assert_eq!(count(&texts, "down"), 1, "{later} points later");
        script.add(2, What::Stored, |_| {});
    }
    script.add(3, What::Started, |_| {});
    (0..100).for_each(|_| script.add(2, What::Stored, |_| {}));
    assert_eq!(count(&read(&view(&script)).1, "down"), 0);
}

#[test]
fn a_request_that_is_sent_again_says_so() {
    let mut script = Script::new();
    for (to, request) in [(1, 7), (2, 7), (2, 8)] {
        let put = message(0, to, MessageKind::Client, None, "put a");
        script.receive(&Message { request, ..put });
        (0..3).for_each(|_| script.add(to, What::Stored, |_| {}));
    }
    let texts = read(&view(&script)).1;
    assert_eq!(
        ["put a", "retry: put a"].map(|text| count(&texts, text)),
        [2, 1]
    );
}

#[test]
fn a_focus_marks_a_retry_whose_first_attempt_is_left_out() {
    let mut script = Script::new();
    for to in [2, 1] {
        let put = message(0, to, MessageKind::Client, None, "put a");
        script.receive(&Message { request: 7, ..put });
    }
    script.append(1, 5, 2);
    let focus = Focus::on_entry(&script.history, 5);
    let mut view = view(&script);
    (view.filter.focus, view.filter.only_focus) = (Some(&focus), true);
    assert!(view.draw().svg.contains("retry: put a"));
}

#[test]
fn a_late_attempt_leaves_before_the_answer_arrives() {
    let mut script = Script::new();
    let of_request = |from, to, agrees, label| Message {
        request: 7,
        ..message(from, to, MessageKind::Client, agrees, label)
    };
    script.receive(&of_request(0, 1, None, "put a"));
    script.send(&of_request(1, 0, Some(true), "done"));
    (0..3).for_each(|_| script.add(2, What::Stored, |_| {}));
    script.receive(&of_request(0, 2, None, "put a"));
    let arrows = view(&script).draw().arrows;
    let [_, ([_, answer_end], _), ([attempt_start, _], _)] = arrows[..] else {
        panic!("{arrows:?}");
    };
    assert!(attempt_start.0 < answer_end.0, "{arrows:?}");
    assert_eq!(count(&read(&view(&script)).1, "done"), 1);
}

#[test]
fn only_the_round_for_a_get_is_shown() {
    let mut script = Script::new();
    let round = |script: &mut Script| {
        let question = message(1, 2, MessageKind::Read, None, "still leader?");
        script.send(&question);
        script.receive(&question);
        view(script)
            .draw()
            .list
            .iter()
            .filter(|line| line.contains("still leader?"))
            .count()
    };
    assert_eq!(round(&mut script), 0);
    script.receive(&Message {
        operation: Some(model::recording::message::Operation::Get),
        ..message(0, 1, MessageKind::Client, None, "get a")
    });
    assert_eq!(round(&mut script), 2);
    script.send(&message(1, 0, MessageKind::Client, Some(true), "value"));
    assert_eq!(round(&mut script), 2);
}

#[test]
fn heartbeats_are_shown_only_on_request() {
    let mut script = Script::new();
    script.send(&message(1, 2, MessageKind::Heartbeat, None, "heartbeat"));
    let shown = |with_heartbeats| {
        count(
            &read(&View {
                filter: Filter {
                    with_heartbeats,
                    ..Filter::default()
                },
                ..view(&script)
            })
            .1,
            "heartbeat",
        )
    };
    assert_eq!([false, true].map(shown), [0, 1]);
}

#[test]
fn a_focus_has_the_steps_of_its_entry_and_no_others() {
    let mut script = Script::new();
    (5..=7).for_each(|index| script.write(index));
    let focus = Focus::on_entry(&script.history, 6);
    let filter = Filter {
        focus: Some(&focus),
        only_focus: true,
        ..Filter::default()
    };
    let list = View {
        filter,
        ..view(&script)
    }
    .draw()
    .list;
    assert_eq!(list.len(), 11, "{list:#?}");
    assert_eq!(
        list[10],
        "Node 1 knows that the entries up to 6 are committed. After 10.0 ms."
    );
    assert_eq!(Focus::on_entry(&script.history, 9).span_ms(), None);
}

#[test]
fn it_scrolls_and_zooms_through_100_000_messages() {
    let mut script = Script::new();
    let mut points = Vec::new();
    for n in 0..POINTS_MAX as u64 {
        let it = message(1, 2, MessageKind::Append, None, &format!("entry {}", n / 2));
        let (node, what) = if n % 2 == 0 {
            (1, What::Sent(it))
        } else {
            (2, What::Received(it))
        };
        points.push(Point::new(3_000.0 + n as f64, node, 0, what));
    }
    script.history.add_points(points);
    assert_eq!(script.history.points.iter().len(), POINTS_MAX);
    let newest = view(&script);
    let has = |view: View<'_>, end: &str| view.draw().list.iter().any(|it| it.contains(end));
    let first_ms = newest.filter.step(&script.history, None, -1e9);
    let oldest = View {
        end_ms: first_ms,
        ..newest
    };
    assert!(has(newest, "entry 124999") && !has(oldest, "entry 124999"));
    assert!(oldest.draw().columns[0].1 < 3_002.0);
    let whole = View {
        zoom: newest.zoom_max(),
        ..newest
    }
    .draw();
    assert!(whole.columns[0].1 < 4_000.0 && whole.columns.len() <= 900 && whole.svg.len() < 50_000);
}

#[test]
fn a_moment_is_in_view_however_few_points_share_the_later_columns() {
    let mut script = Script::new();
    script.write(5);
    let at_ms = script.now_ms;
    let note = |n| {
        Point::new(
            at_ms + f64::from(n),
            model::recording::message::CLIENT,
            0,
            What::Note(format!("{n}")),
        )
    };
    script.history.add_points((10..90).map(note).collect());
    let mut view = View {
        cursor_ms: Some(at_ms),
        ..view(&script)
    };
    view.end_ms = Some(view.end_after(at_ms, 0.7 * view.room()));
    let (classes, _) = read(&view);
    assert_eq!(count(&classes, "cursor"), 1);
    assert!(count(&classes, "note") > 3);
}

#[test]
fn a_message_whose_arrival_is_hidden_is_drawn_as_arrived() {
    let mut script = Script::new();
    let request = message(2, 3, MessageKind::Vote, None, "vote for me?");
    script.send(&request);
    let arrival = Point::new(script.now_ms + 1.0, 3, 0, What::Received(request));
    script.history.add_points(vec![Point {
        is_routine: true,
        ..arrival
    }]);
    let (classes, _) = read(&view(&script));
    assert_eq!(
        ["arrow", "arrow open"].map(|it| count(&classes, it)),
        [1, 0]
    );
}

#[test]
fn a_focus_has_no_earlier_reads_repairs_or_elections() {
    let mut script = Script::new();
    script.receive(&message(0, 3, MessageKind::Client, None, "get a"));
    script.append(3, 4, 2);
    let asks = raft_message(3, 1, MessageKind::PreVote, "could I win?");
    (0..6).for_each(|_| script.send(&asks));
    script.write(5);
    let focus = Focus::on_entry(&script.history, 5);
    let mut view = view(&script);
    assert!(view.draw().has_fold);
    (view.filter.focus, view.filter.only_focus) = (Some(&focus), true);
    let drawing = view.draw();
    assert!(drawing.list[0].contains("put <a>"), "{:?}", drawing.list);
    assert!(!drawing.has_fold);
}

#[test]
fn the_cursor_is_never_to_the_right_of_a_later_point() {
    let mut script = Script::new();
    script.write(5);
    for point in script.history.points.iter() {
        let drawing = View {
            cursor_ms: Some(point.at_ms),
            ..view(&script)
        }
        .draw();
        let (_, path) = drawing.svg.split_once("\"cursor\" d=\"M").unwrap();
        let x: f64 = path.split(' ').next().unwrap().parse().unwrap();
        let is_right = |(at, last_ms): &(f64, f64)| *last_ms <= point.at_ms || at + 1.0 >= x;
        assert!(drawing.columns.iter().all(is_right), "{point:?}");
    }
}

#[test]
fn a_message_is_one_arrow_while_the_rules_change() {
    let mut script = Script::new();
    let sent = raft_message(1, 2, MessageKind::Append, "entry 5");
    script.send(&sent);
    script.receive(&sent.labelled_for(tabraft::node::Rules::PAPER));
    let (classes, _) = read(&view(&script));
    assert_eq!(
        ["arrow", "arrow open"].map(|it| count(&classes, it)),
        [1, 0]
    );
}

#[test]
fn both_copies_of_a_message_leave_where_it_was_sent() {
    let mut script = Script::new();
    script.history.is_fine = true;
    let request = raft_message(3, 2, MessageKind::PreVote, "could I win?");
    script.send(&request);
    script.receive(&request);
    script.add(3, What::Ended(Ending::Crashed), |_| {});
    script.receive(&request);
    let arrows = view(&script).draw().arrows;
    assert_eq!(arrows[0].0[0], arrows[1].0[0]);
}

/// The number after the first occurrence of `before`.
fn number_after(svg: &str, before: &str) -> f64 {
    let (_, rest) = svg.split_once(before).expect(before);
    rest.split([' ', '"']).next().unwrap().parse().unwrap()
}

#[test]
fn what_a_fold_hides_happens_at_the_fold() {
    let mut script = Script::new();
    let asks = |term| Message {
        term,
        ..raft_message(3, 1, MessageKind::Vote, "vote for me?")
    };
    for term in 3..9 {
        script.add(3, What::Became, |it| it.term = term);
        script.send(&asks(term));
    }
    // The first of these left before the fold, and the second in it.
    script.receive(&asks(3));
    script.receive(&asks(4));
    let drawing = view(&script).draw();
    let fold = number_after(&drawing.svg, "\"note\" d=\"M");
    let ([(start, _), _], _) = *drawing.arrows.last().unwrap();
    let band = number_after(&drawing.svg, "data-term=\"6\" x=\"");
    assert_eq!([start, band].map(f64::round), [fold.round(); 2]);
}

#[test]
fn a_message_that_left_long_ago_comes_from_the_edge() {
    let mut script = Script::new();
    let late = Message {
        sent: model::recording::turn::Stamp::from_ms(script.now_ms + 1.0),
        ..raft_message(3, 2, MessageKind::Vote, "vote for me?")
    };
    script.send(&late);
    (5..60).for_each(|index| script.write(index));
    script.receive(&late);
    let ([(start, _), _], _) = *view(&script).draw().arrows.last().unwrap();
    assert_eq!(start, NAMES - svg::BEFORE_LANE);
}

#[test]
fn a_vote_that_leaves_or_arrives_in_a_later_term_names_its_own() {
    for (node, term, label) in [(1, 3, "term 3: yes"), (2, 3, "term 3: yes"), (2, 4, "yes")] {
        let mut script = Script::new();
        script.add(node, What::Became, |it| it.term = 4);
        let vote = Message {
            term,
            ..message(1, 2, MessageKind::Vote, Some(true), "yes")
        };
        script.send(&vote);
        script.receive(&vote);
        let (_, texts) = read(&view(&script));
        assert_eq!(count(&texts, label), 1, "{texts:?}");
    }
}

#[test]
fn a_focus_shows_how_a_later_leader_commits_the_entry() {
    let mut script = Script::new();
    let put = |to| Message {
        request: 7,
        ..message(0, to, MessageKind::Client, None, "put a")
    };
    script.receive(&put(1));
    (1..=3).for_each(|node| script.append(node, 5, 2));
    script.elect(3);
    script.append(2, 6, 3);
    (0..2).for_each(|_| script.receive(&put(2)));
    for (from, to, agrees, label) in [(2, 3, None, "entry 6"), (3, 2, Some(true), "have 6")] {
        let it = Message {
            term: 3,
            entries: (6, 6),
            ..message(from, to, MessageKind::Append, agrees, label)
        };
        script.send(&it);
        script.receive(&it);
    }
    let focus = Focus::on_entry(&script.history, 5);
    let mut view = view(&script);
    (view.filter.focus, view.filter.only_focus) = (Some(&focus), true);
    let list = view.draw().list;
    let count = |words| list.iter().filter(|it| it.contains(words)).count();
    let wanted = ["Node 2 gets “put a”", "Node 2 gets “have 6”"];
    assert_eq!(wanted.map(count), [1, 1], "{list:?}");
}

#[test]
fn a_focus_shows_the_election_between_two_terms_of_one_leader() {
    let mut script = Script::new();
    script.elect(3);
    script.append(2, 5, 3);
    script.elect(4);
    script.add(2, What::Committed { first: 5 }, |it| it.commit = 5);
    let focus = Focus::on_entry(&script.history, 5);
    let mut view = view(&script);
    (view.filter.focus, view.filter.only_focus) = (Some(&focus), true);
    let (classes, _) = read(&view);
    assert_eq!(count(&classes, "band asks term-4"), 1, "{classes:?}");
}

#[test]
fn an_entry_beyond_the_old_log_replaces_nothing() {
    let mut script = Script::new();
    let appended = What::Appended {
        first: 4,
        replaces: true,
        commands: Vec::new(),
    };
    script.add(3, appended, |it| (it.last, it.last_term) = (5, 2));
    let labels = [4, 5].map(|index| {
        let focus = Focus::on_entry(&script.history, index);
        let filter = Filter {
            focus: Some(&focus),
            only_focus: true,
            ..Filter::default()
        };
        read(&View {
            filter,
            ..view(&script)
        })
        .1
        .into_iter()
        .find(|it| it.contains(" of term"))
    });
    assert_eq!(
        labels.map(Option::unwrap),
        ["replaced by 4 of term 2", "adds 5 of term 2"]
    );
}

#[test]
fn the_answer_to_an_earlier_append_is_no_step_of_an_entry() {
    let mut script = Script::new();
    let append = |from, to, agrees, index, label| Message {
        entries: (index, index),
        ..message(from, to, MessageKind::Append, agrees, label)
    };
    let (old, new) = (
        append(2, 1, Some(true), 4, "have 4"),
        append(2, 1, Some(true), 5, "have 5"),
    );
    script.send(&old);
    script.receive(&append(1, 2, None, 5, "entry 5"));
    script.send(&new);
    script.receive(&old);
    script.receive(&new);
    let focus = Focus::on_entry(&script.history, 5);
    let steps = script
        .history
        .points
        .iter()
        .filter(|it| focus.has(it))
        .filter_map(Point::message);
    assert_eq!(
        Vec::from_iter(steps.map(|it| &it.label)),
        ["entry 5", "have 5", "have 5"]
    );
}

#[test]
fn equal_messages_of_one_turn_arrive_in_one_column() {
    let columns = |times: [f64; 3]| {
        let mut script = Script::new();
        let refusal = What::Received(message(2, 1, MessageKind::PreVote, Some(false), "no"));
        script.history.add_points(
            times
                .map(|at_ms| Point::new(at_ms, 1, 0, refusal.clone()))
                .into(),
        );
        view(&script).draw().columns.len()
    };
    assert_eq!(columns([3e3; 3]) + 2, columns([3e3, 4e3, 5e3]));
}

#[test]
fn a_moment_in_a_fold_is_drawn_unfolded() {
    let mut script = Script::new();
    let mut times = Vec::new();
    for term in 3..9 {
        script.add(3, What::Became, |it| it.term = term);
        script.send(&raft_message(3, 1, MessageKind::Vote, "vote for me?"));
        times.push(script.now_ms);
    }
    assert!(view(&script).draw().has_fold);
    for at_ms in times {
        let mut view = view(&script);
        view.filter.unfolds = crate::history::folding::is_in_fold(&script.history.points, at_ms);
        assert!(
            view.draw()
                .arrows
                .iter()
                .any(|(_, sent_ms)| *sent_ms == at_ms)
        );
    }
}

#[test]
fn a_new_leaders_entry_does_not_cover_the_write_of_its_vote() {
    let mut script = Script::new();
    script.add(2, What::Stored, |_| {});
    script.add(2, What::Became, |it| it.role = model::Role::Leader);
    script.append(2, 5, 3);
    let svg = view(&script).draw().svg;
    assert!(
        number_after(&svg, "\"disk\" x=\"") + 7.0 < number_after(&svg, "data-index=\"5\" x=\"")
    );
}

#[test]
fn a_new_term_with_the_colour_of_the_last_one_has_a_label() {
    let mut script = Script::new();
    for term in [3, 4, 10] {
        script.add(3, What::Became, |state| state.term = term);
    }
    let (_, texts) = read(&view(&script));
    assert_eq!(
        ["term 4", "term 10"].map(|text| count(&texts, text)),
        [0, 1]
    );
}

#[test]
fn bands_of_two_terms_with_one_colour_name_their_terms() {
    for (term, labels) in [(7, [0, 0]), (8, [2, 1])] {
        let mut script = Script::new();
        script.add(3, What::Became, |state| state.term = term);
        (5..15).for_each(|index| script.write(index));
        let (_, texts) = read(&view(&script));
        assert_eq!(
            [2, term].map(|term| count(&texts, &format!("t{term}"))),
            labels
        );
    }
}

#[test]
fn a_record_that_begins_after_an_election_shows_no_earlier_term() {
    let mut script = Script::new();
    script.add(1, What::Ended(Ending::Crashed), |_| {});
    script.elect(3);
    let status = script.history.status_at(script.now_ms, "").unwrap();
    let restated = script.history.points.lanes.restate(script.now_ms);
    script.history = History::default();
    script.history.points.add(restated);
    script.history.record(script.now_ms, &status, &[]);
    script.append(2, 5, 3);
    let svg = view(&script).draw().svg;
    assert!(svg.contains("data-term=\"3\"") && !svg.contains("data-term=\"2\""));
    assert!(svg.contains(">crashed<") && !svg.contains("class=\"end\""));
}

#[test]
fn the_label_of_a_term_is_not_on_the_band_before_it() {
    let mut script = Script::new();
    for term in 3..9 {
        script.campaign(2, term);
    }
    let file = format!("<svg>{}</svg>", view(&script).draw().svg);
    let parsed = roxmltree::Document::parse(&file).unwrap();
    let x = |it: roxmltree::Node| it.attribute("x").unwrap().parse::<f64>().unwrap();
    let texts = parsed.descendants().filter(|it| it.has_tag_name("text"));
    let labels =
        Vec::from_iter(texts.filter_map(|it| Some((it.text()?.strip_prefix("term ")?, x(it)))));
    assert!(labels.len() > 1);
    for (term, middle) in labels {
        let band = parsed
            .descendants()
            .find(|it| it.attribute("data-term") == Some(term));
        assert!(middle >= x(band.unwrap()).floor(), "term {term}");
    }
}

#[test]
fn a_focus_has_no_refusal_of_another_append() {
    let mut script = Script::new();
    let append = |agrees: Option<bool>, index, entries, label| {
        let (from, to) = if agrees.is_some() { (3, 1) } else { (1, 3) };
        let mut it = raft_message(from, to, MessageKind::Append, label);
        it.fields.as_mut().unwrap().index = index;
        Message {
            agrees,
            entries,
            ..it
        }
    };
    script.receive(&append(None, 6, (7, 7), "entry 7"));
    script.receive(&append(None, 4, (5, 7), "entries 5–7"));
    let answers = |entries| {
        Some(model::recording::point::Detail::Answers(
            tabraft::node::facts::AnsweredRequest::new(2, entries, None),
        ))
    };
    script.detail = answers((7, 7));
    script.send(&append(Some(false), 6, (0, 0), "lack 6"));
    script.detail = answers((5, 7));
    script.send(&append(Some(true), 7, (7, 7), "have 7"));
    let labels = |index| {
        let focus = Focus::on_entry(&script.history, index);
        let points = script.history.points.iter().filter(|it| focus.has(it));
        Vec::from_iter(points.filter_map(|it| Some(it.message()?.label.as_str())))
    };
    assert_eq!(labels(5), ["entries 5–7", "have 7"]);
    assert_eq!(labels(7), ["entry 7", "entries 5–7", "lack 6", "have 7"]);
}

#[test]
fn a_focus_shows_the_leader_of_each_term_between_its_steps() {
    let mut script = Script::new();
    script.write(5);
    script.elect(3);
    script.add(2, What::Became, |it| it.role = model::Role::Follower);
    script.elect(4);
    script.append(3, 5, 2);
    let focus = Focus::on_entry(&script.history, 5);
    let mut view = view(&script);
    (view.filter.focus, view.filter.only_focus) = (Some(&focus), true);
    assert_eq!(count(&read(&view).0, "band leads term-3"), 1);
    assert!(
        view.draw()
            .svg
            .contains("band follows term-3\" data-lane=\"2\"")
    );
}

#[test]
fn the_refusal_of_a_hidden_heartbeat_is_not_at_another_arrow() {
    use tabraft::node::{Reason, Refused};
    let mut script = Script::new();
    let request = raft_message(2, 3, MessageKind::Vote, "vote for me?");
    script.send(&request);
    script.receive(&request);
    let refused = Refused {
        kind: tabraft::wire::RaftKind::Heartbeat,
        from: 1,
        term: 2,
        index: 0,
        log_term: 0,
        reason: Reason::LaterTerm(3),
    };
    script.add(3, What::Refused(refused), |_| {});
    let [.., arrival, refusal] = Columns::new(&view(&script)).points[..] else {
        panic!("points are missing");
    };
    assert!(arrival.column < refusal.column);
    assert_eq!(count(&read(&view(&script)).1, "old heartbeat"), 1);
}

#[test]
fn bands_and_entries_have_the_colours_of_the_logs() {
    let mut script = Script::new();
    script.elect(8);
    script.append(2, 5, 8);
    let mut colours = crate::term_colours::TermColours::default();
    colours.separate(&[model::NodeStatus {
        last_index: 5,
        terms: vec![(2, 2), (5, 8)],
        ..model::NodeStatus::unknown(2)
    }]);
    let (classes, _) = read(&View {
        colours: &colours,
        ..view(&script)
    });
    for class in ["band leads term-5", "entry term-5"] {
        assert!(count(&classes, class) > 0, "{classes:?}");
    }
}

#[test]
fn a_label_never_stands_on_another_lane() {
    let mut script = Script::new();
    script.write(5);
    let mut seen = 0;
    for height in 60..200 {
        let view = View {
            size: (900.0, height.into()),
            ..view(&script)
        };
        let file = format!("<svg>{}</svg>", view.draw().svg);
        let parsed = roxmltree::Document::parse(&file).unwrap();
        let y = |text| {
            let mut texts = parsed.descendants().filter(|it| it.has_tag_name("text"));
            let found = texts.find(|it| it.text() == Some(text))?;
            found.attribute("y")?.parse::<f64>().ok()
        };
        if let Some(label) = y("5 committed") {
            seen += 1;
            for lane in ["client", "2", "3"] {
                assert!((label - y(lane).unwrap()).abs() > 2.0, "{height}: {lane}");
            }
        }
    }
    assert!(seen > 0);
}
