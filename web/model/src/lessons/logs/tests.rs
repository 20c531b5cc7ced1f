//! Tests how logs are read, checked and judged.

use tabraft::node::Rules;
use tabraft::sim::World;
use tabraft::sim::campaign::Scenario;

use super::*;

fn logs(text: &str) -> Logs {
    text.parse().unwrap_or_else(|why| panic!("{text:?}: {why}"))
}

#[test]
fn logs_are_read_as_people_type_them() {
    for text in [
        "112-11-1",
        "112 11 1",
        "112, 11, 1.",
        "1 1 2\r\n1 1\r\n\r\n1\r\n",
        "1,1,2; 1,1; 1",
        "S1: [1, 1, 2]\nS2: [1, 1]\nS3: [1]",
        "(a) 112\n(b) 11\n(c) 1",
        "[[1,1,2],[1,1],[1]]",
        "\u{feff}S1\t1\t1\t2\nS2\t1\t1\nS3\t1",
        "t1 t1 t2 | t1 t1 | t1",
        "| 1 | 1 | 2 |\n| 1 | 1 | - |\n| 1 |",
    ] {
        assert_eq!(logs(text).to_string(), "112-11-1", "{text:?}");
    }
    assert_eq!(logs("1 12\n1").to_string(), "1.12-1");
}

#[test]
fn a_refusal_names_its_cause() {
    for (text, cause) in [
        ("132", "Terms never fall"),
        ("113-123-1", "Log Matching"),
        ("112-12-1", "only one leader"),
        ("12-13-14", "election restriction"),
        ("1 _ 2", "hole at index 2"),
        ("11x", "“x” at index 3"),
        ("1 100", "from 1 to 99"),
        ("22-2", "not of Raft"),
        ("(a)\nS1: 1 2\nS2: 1\nS3: 1", "Whose log is “(a)”"),
        ("Q4:\nS1: 1 2\nS2: 1\nS3: 1", "Whose log is “Q4:”"),
        (" ", "no logs"),
        (&"1-".repeat(10), "at most 9"),
        (&"1".repeat(41), "too long"),
        (&"1".repeat(5_000), "too large"),
    ] {
        let why = text.parse::<Logs>().unwrap_err();
        assert!(why.contains(cause), "{text}: {why}");
    }
}

#[test]
fn any_text_is_refused_or_comes_back_from_its_link() {
    let signs = ['1', '2', '0', '-', ' ', '\n', ':', 'é'];
    for number in 0..8_usize.pow(5) {
        let text: String = (0..5)
            .map(|place| signs[number >> (3 * place) & 7])
            .collect();
        if let Ok(read) = text.parse::<Logs>() {
            assert_eq!(logs(&read.to_string()), read);
        }
    }
}

#[test]
fn figure_8_is_safe_only_with_an_entry_of_the_leaders_term() {
    assert_eq!(logs("124-12-12-1-13").safe_index(), 1);
    assert_eq!(logs("124-12-12-1-13").voters()[4], [2, 3, 4, 5]);
    assert_eq!(logs("124-124-124-1-13").safe_index(), 3);
    // Node 5 can't win yet. It can after node 1 has replaced the last entries of nodes 2 and 3.
    assert_eq!(logs("1224-125-125-1-13").safe_index(), 1);
}

/// Lets leaders be elected and crash at all moments.
#[test]
fn logs_that_real_nodes_reach_are_accepted() {
    let mut conflicts = 0;
    for seed in 0..20 {
        let mut world = World::new(tabraft::sim::Settings {
            tick_ms: None,
            limits: Default::default(),
            ..Scenario::of(seed).settings
        });
        world.set_rules(Rules::PAPER);
        world.add_logs(logs(["1-1-1", "1-1-1-1-1"][seed as usize % 2]).terms());
        for _ in 0..30 {
            let dice = world.story.hash().wrapping_add(seed);
            let id = 1 + dice % world.hosts.len() as u64;
            world.expire_timer(id);
            (0..dice / 16 % 40).for_each(|_| _ = world.step());
            world.crash(id, true);
            world.start(id);
            let nodes = world.hosts.values().filter_map(|host| host.node());
            let all = Vec::from_iter(nodes.map(|node| {
                Vec::from_iter(
                    [1].into_iter()
                        .chain(node.log().iter().map(|entry| entry.term)),
                )
            }));
            assert_eq!(check::check(&all), Ok(()), "{all:?}");
            conflicts += usize::from(shared(&all[0], &all[1]) < all[0].len().min(all[1].len()));
        }
    }
    assert!(conflicts > 0);
}
