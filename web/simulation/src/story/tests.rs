//! Plays every step of `www/story.txt`, and checks the facts behind its caption.

use std::collections::BTreeSet;

use tabraft::wire::Address;

use super::*;
use model::Role;
use model::lessons::story::question::Question;
use model::lessons::story::scene::Fate;
use model::lessons::story::{Story, parse};

const BOOK: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../www/story.txt");

/// Also the example in `README.md`.
fn stories() -> Vec<Story> {
    let readme = include_str!("README.md");
    let example = readme
        .split("```")
        .nth(1)
        .unwrap()
        .trim_start_matches("text");
    // Facts are in English, also in a translation.
    parse(
        &(std::fs::read_to_string(BOOK)
            .unwrap()
            .replace("\nword:", "\n#")
            + example),
    )
    .unwrap()
}

fn name(address: Address) -> String {
    match address {
        Address::Node(id) => id.to_string(),
        Address::Client(id) => ["A", "B"][id as usize - 1].to_owned(),
    }
}

/// How many nodes run, how many make a majority, and which groups do. A group is a majority if the membership of any of
/// its running nodes says so.
fn counts(player: &Player) -> Vec<String> {
    let ids = Vec::from_iter(player.world.hosts.keys().copied());
    let quorum = |id: &u64| Some(player.node(*id)?.membership().quorum());
    let mut all = vec![format!("{} of {} run", player.running().len(), ids.len())];
    all.extend(
        ids.iter()
            .filter_map(quorum)
            .map(|it| format!("majority {} of {}", it.needed(), it.voters().len())),
    );
    for bits in 1..1_u32 << ids.len() {
        let group = Vec::from_iter(ids.iter().copied().filter(|id| bits >> (id - 1) & 1 == 1));
        let mut quorums = group.iter().filter_map(quorum).peekable();
        if quorums.peek().is_some() {
            let is_majority = quorums.any(|it| it.is_majority(&group));
            all.push(format!(
                "{} {}majority",
                Vec::from_iter(group.iter().map(u64::to_string)).join("+"),
                if is_majority { "" } else { "no " }
            ));
        }
    }
    all
}

/// What is true after a step, and which messages were drawn during it.
fn facts(scene: &Scene, player: &Player) -> BTreeSet<String> {
    let (mut all, last) = (
        BTreeSet::from_iter(counts(player)),
        scene.frames.last().unwrap(),
    );
    for (id, view) in (1..).zip(&last.nodes) {
        let log = view.log.iter().map(|entry| {
            format!(
                " {}{}",
                entry.text.trim_start_matches("x = "),
                if entry.is_committed { "" } else { "?" }
            )
        });
        let mut own = vec![
            view.word.clone(),
            view.data.clone(),
            format!("log{}", String::from_iter(log)),
        ];
        own.extend(
            view.lines
                .iter()
                .chain(&view.notes)
                .chain(&view.snapshot)
                .cloned(),
        );
        own.extend(
            player
                .elections
                .get(&id)
                .map(|(_, wins)| if *wins { "can win" } else { "can't win" }.to_owned()),
        );
        for old in scene.frames[0]
            .nodes
            .get(id as usize - 1)
            .iter()
            .flat_map(|before| &before.log)
        {
            let is_kept = view
                .log
                .iter()
                .any(|new| (new.index, new.term) == (old.index, old.term));
            all.insert(format!(
                "{id}:{} {}",
                old.index,
                if is_kept { "kept" } else { "deleted" }
            ));
        }
        if let Some((label, _)) = &view.count {
            own.push(match player.node(id).and_then(|node| player.copies(node)) {
                Some(copies) => format!("counts {} of {}", copies.count, copies.members),
                None if view.role == Some(Role::Candidate) => format!("counts {label}"),
                None => label.clone(),
            });
        }
        if let Some(node) = player.node(id) {
            own.push(format!("term {}", node.term()));
            own.push(format!("voted for {}", node.vote()));
            own.extend(view.timer.map(|_| {
                if node.election().elapsed == 0 {
                    "timer full"
                } else {
                    "timer runs"
                }
                .to_owned()
            }));
        }
        all.extend(own.iter().map(|fact| format!("{id} {fact}")));
    }
    all.extend(last.clients.iter().map(|it| {
        format!(
            "{} {} {}",
            name(Address::Client(it.id)),
            it.request,
            it.outcome
        )
    }));
    all.extend(
        last.links
            .iter()
            .filter(|link| link.2)
            .map(|(a, b, _)| format!("{a}-{b} cut")),
    );
    for message in scene.frames.iter().flat_map(|frame| &frame.messages) {
        let fate = match message.fate {
            Fate::Waits => " waits",
            Fate::Arrives => "",
            Fate::IsLost => " lost",
        };
        let label = if message.label.is_empty() {
            "heartbeat"
        } else {
            &message.label
        };
        all.insert(format!(
            "{}>{} {label}{fate}",
            name(message.from),
            name(message.to)
        ));
    }
    all.iter()
        .map(|fact| fact.replace([',', '…'], "").trim().to_owned())
        .collect()
}

/// A cluster with a note isn't Raft, and may break its promises.
fn violation(note: &str, player: &Player) -> Option<String> {
    player
        .world
        .replicas
        .violations()
        .first()
        .filter(|_| note.is_empty())
        .cloned()
}

/// Where a question and the run disagree.
fn question_faults(question: &Question, found: &BTreeSet<String>) -> Vec<String> {
    let misjudged = question
        .answers
        .iter()
        .filter(|answer| answer.fact.is_empty() || answer.is_right != found.contains(&answer.fact));
    let mut faults = Vec::from_iter(
        misjudged.map(|answer| format!("The run disagrees about “{}”.", answer.text)),
    );
    let picks = Vec::from_iter(found.iter().filter_map(|fact| {
        fact.strip_suffix(&question.fact)?
            .strip_suffix(' ')?
            .parse()
            .ok()
    }));
    faults.extend((!question.accepts(&picks)).then(|| format!("The run picks {picks:?}.")));
    let right = question
        .answers
        .iter()
        .filter(|answer| answer.is_right)
        .count()
        + usize::from(!picks.is_empty());
    faults.extend((right != 1).then(|| format!("It has {right} right answers.")));
    faults
}

#[test]
fn a_wrong_answer_that_is_called_right_is_caught() {
    for step in stories().into_iter().flat_map(|story| story.steps) {
        let Some(mut question) = step.question else {
            continue;
        };
        let (scene, player) = play(step.script);
        question.picks.pop();
        let mut marks = Vec::from_iter(question.answers.iter().map(|answer| answer.is_right));
        marks.rotate_left(question.answers.len().min(1));
        question
            .answers
            .iter_mut()
            .zip(marks)
            .for_each(|(answer, mark)| answer.is_right = mark);
        assert!(
            !question_faults(&question, &facts(&scene, &player)).is_empty(),
            "{}",
            question.text
        );
    }
}

#[test]
fn the_file_has_all_words_of_the_screen() {
    let used = BTreeSet::from_iter(model::lessons::story::english::ALL.iter().copied());
    let book = std::fs::read_to_string(BOOK).unwrap();
    let listed = BTreeSet::from_iter(
        book.lines()
            .filter_map(|line| Some(line.strip_prefix("word: ")?.split_once(" =>")?.0)),
    );
    assert_eq!(&used ^ &listed, BTreeSet::new());
    let translated =
        parse("story: a\nsay: b\nstart: nodes 1, crash 1\nword: crashed => abgestürzt").unwrap();
    assert_eq!(
        play(translated[0].steps[0].script.clone()).0.frames[0].nodes[0].word,
        "abgestürzt"
    );
}

#[test]
fn each_caption_has_its_facts() {
    let mut failures = Vec::new();
    for story in stories() {
        for (number, step) in (1..).zip(story.steps) {
            let (scene, player) = play(step.script);
            let found = facts(&scene, &player);
            let seconds = scene.frames.iter().map(|frame| frame.ms).sum::<u32>() / 1_000;
            let mut wrong = Vec::from_iter(
                step.facts
                    .iter()
                    .filter(|fact| !found.contains(*fact))
                    .cloned(),
            );
            wrong.extend(violation(&step.note, &player));
            wrong.extend(
                step.question
                    .iter()
                    .flat_map(|question| question_faults(question, &found)),
            );
            wrong.extend((!scene.error.is_empty()).then_some(scene.error));
            wrong.extend(
                step.facts
                    .is_empty()
                    .then(|| "It names no facts.".to_owned()),
            );
            wrong.extend(
                (step.caption.chars().count() > 150)
                    .then(|| "Its caption doesn't fit a phone.".to_owned()),
            );
            wrong.extend((seconds > 10).then(|| format!("It takes {seconds} seconds.")));
            if !wrong.is_empty() {
                failures.push(format!(
                    "{}, step {number}: {wrong:?}\n  True is: {}",
                    story.id,
                    Vec::from_iter(found).join(", ")
                ));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Where a follower's entry disappears, and no other entry is drawn in its place. That would teach that followers cut
/// their logs to the leader's length.
fn unexplained_deletions(scene: &Scene) -> Vec<String> {
    let pairs = scene.frames.windows(2);
    let nodes = pairs.flat_map(|pair| pair[0].nodes.iter().zip(&pair[1].nodes));
    let running = nodes.filter(|(_, after)| after.role.is_some() && after.snapshot.is_none());
    running
        .filter_map(|(before, after)| {
            let term_at = |index| Some(after.log.iter().find(|it| it.index == index)?.term);
            let mut entries = before.log.iter();
            let first = entries.find(|it| term_at(it.index) != Some(it.term))?;
            term_at(first.index).is_none().then(|| first.text.clone())
        })
        .collect()
}

#[test]
fn an_entry_gives_way_only_to_a_visible_one() {
    let stories = stories();
    let steps = stories.iter().flat_map(|story| &story.steps);
    let mut scripts = Vec::from_iter(steps.map(|step| (&step.caption, step.script.clone())));
    // The reader causes a conflict in a scene that hides no-ops.
    let step = &stories[0].steps[22];
    let tried = Some(model::lessons::story::list("cut-1,put-1,wait,heal-1"));
    scripts.push((
        &step.caption,
        Script {
            tried,
            ..step.script.clone()
        },
    ));
    let mut faults = Vec::new();
    for (caption, script) in scripts {
        let (scene, _) = play(script);
        assert_eq!(scene.error, "");
        let deleted = unexplained_deletions(&scene);
        faults.extend(deleted.iter().map(|entry| format!("{entry}: {caption}")));
    }
    assert!(faults.is_empty(), "{faults:#?}");
}

#[test]
fn the_right_answer_can_be_in_any_place() {
    let questions = stories()
        .into_iter()
        .flat_map(|story| story.steps)
        .filter_map(|step| step.question);
    let places = questions.filter_map(|it| {
        Some((
            it.answers.len(),
            it.answers.iter().position(|answer| answer.is_right)?,
        ))
    });
    assert_eq!(
        BTreeSet::from_iter(places),
        [(2, 0), (2, 1), (3, 0), (3, 1), (3, 2)].into()
    );
}

#[test]
fn indexes_and_terms_in_captions_are_drawn() {
    for step in stories().into_iter().flat_map(|story| story.steps) {
        let names = |word| {
            step.caption
                .split(word)
                .skip(1)
                .any(|rest: &str| rest.starts_with(char::is_numeric))
        };
        let shows = |part| step.script.shows(part) || step.script.shows("rows");
        assert!(
            shows("indexes") || !names("entry ") && !names("entries "),
            "{}",
            step.caption
        );
        assert!(shows("terms") || !names("term "), "{}", step.caption);
    }
}

#[test]
fn no_word_comes_before_its_meaning() {
    let mut seen = String::new();
    for step in stories().remove(0).steps {
        if let Some(question) = &step.question {
            let texts = question
                .answers
                .iter()
                .map(|answer| &answer.text)
                .chain([&question.text]);
            seen.extend(texts.map(|text| format!(" {}", text.to_lowercase())));
        }
        for word in step.caption.split('*').skip(1).step_by(2) {
            let word = word.to_lowercase();
            assert!(
                !seen.contains(&format!(" {}", word.trim_end_matches('s'))),
                "“{word}” is used before “{}”",
                step.caption
            );
        }
        let mut words = vec![step.caption.replace('*', ""), step.next, step.note];
        for frame in play(step.script).0.frames {
            words.extend(frame.messages.into_iter().map(|message| message.label));
            words.extend(
                frame
                    .nodes
                    .into_iter()
                    .flat_map(|node| node.lines.into_iter().chain([node.word])),
            );
        }
        seen += &format!(" {}", words.join(" ").to_lowercase());
    }
}

/// Also in clusters without a rule, no choice may end the simulation.
#[test]
fn the_reader_takes_over_the_same_cluster_and_cannot_break_raft() {
    let games = std::env::var("STORY_GAMES").map_or(3, |text| text.parse().unwrap());
    let mut random = fastrand::Rng::with_seed(1);
    for step in stories().into_iter().flat_map(|story| story.steps) {
        let script = Script {
            tried: Some(Vec::new()),
            ..step.script.clone()
        };
        assert_eq!(
            play(script.clone()).0.frames.last(),
            play(step.script).0.frames.last()
        );
        for _ in 0..games {
            let mut player = Player::new();
            play_moves(&mut player, &script).unwrap();
            let mut tried = Vec::new();
            for count in 0..20 {
                let name = random.choice(player.choices(count)).unwrap().name;

                player.choose(&name, count).unwrap();
                tried.push(name);
            }
            planted::omit(None);
            assert_eq!(
                violation(&step.note, &player),
                None,
                "{} {tried:?}",
                step.caption
            );
        }
    }
}

#[test]
fn impossible_moves_are_named() {
    for (moves, tried, wrong) in [
        (
            "crash 4",
            "",
            "Line 4 of story.txt: “crash 4” is not possible. There is no node 4.",
        ),
        ("deliver", "", "deliver"),
        ("jump", "", "jump"),
        ("", "crash-1,crash-1", "crash-1"),
    ] {
        let text = format!("story: a\nsay: b\nstart: nodes 3\nmoves: {moves}");
        let (scene, _) = play(Script {
            tried: Some(model::lessons::story::list(tried)),
            ..parse(&text).unwrap().remove(0).steps.remove(0).script
        });
        assert!(scene.error.contains(wrong), "{wrong}: {}", scene.error);
    }
}

/// What a link to a step shows: each node's role, term, last index, commit index and value.
fn open_link(stories: &[Story], link: &str) -> String {
    let (settings, notices) = model::settings::address::Address::read(link).settings();
    assert!(notices.is_empty(), "{link}: {notices:?}");
    let asked = settings.simulation.story.expect(link);
    let story = stories
        .iter()
        .find(|story| story.id == asked.story)
        .expect(link);
    let mut script = story.steps[asked.step.parse::<usize>().unwrap() - 1]
        .script
        .clone();
    script.tried = asked.tried.as_deref().map(model::lessons::story::list);
    let (scene, player) = play(script);
    assert_eq!(scene.error, "", "{link}");
    let describe = |id: &u64| {
        player.node(*id).map_or("down".to_owned(), |node| {
            let value = node
                .store()
                .get("x")
                .map_or("-".into(), |value| String::from_utf8_lossy(value));
            format!(
                "{:?} {} {} {} {value}",
                node.report().role,
                node.term(),
                node.log().last(),
                node.commit()
            )
        })
    };
    Vec::from_iter(player.world.hosts.keys().map(describe)).join(", ")
}

#[test]
fn released_links_lead_to_the_same_clusters() {
    let stories = stories();
    let files = [
        include_str!("../../../../tests/released/5f1023e/story_links.tsv"),
        include_str!("../../../../tests/released/5eae2e7/story_links.tsv"),
    ];
    for line in files.into_iter().flat_map(str::lines) {
        let (link, nodes) = line.split_once('\t').unwrap();
        // In this step, the same leader also commits the entry that ends joint consensus.
        let nodes = match link {
            "?story=members&step=5" => &nodes.replace("2 2 -", "3 3 -").replace("2 1 -", "3 3 -"),
            _ => nodes,
        };
        assert_eq!(open_link(&stories, link), nodes, "{link}");
    }
}
