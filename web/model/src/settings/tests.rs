use tabraft::node::Limits;

use super::address::Address;
use super::*;
use crate::Change;

fn read(parameters: &[(&str, &str)]) -> (Settings, Vec<String>) {
    let mut address = Address::default();
    // An `&` comes before each of the given parameters.
    address.set("view", "all");
    for (name, value) in parameters {
        address.set(name, value);
    }
    Address::read(&address.write()).settings()
}

#[test]
fn good_parameters_are_taken() {
    let (settings, notices) = read(&[
        ("cluster", "a-b.c_9"),
        ("nodes", "5"),
        ("host", "3,1,3"),
        ("durability", "relaxed"),
        ("tick_ms", "20"),
        ("rules", "paper"),
        ("pre_vote", "on"),
        ("question", "Why?"),
        ("speed", "1"),
        ("snapshot_entries", "100"),
        ("snapshot_bytes", "1024"),
        ("catchup_entries", "0"),
        ("sit_out_ticks", "2"),
        ("step_down_ticks", "3"),
        ("reopen_ticks", "43200"),
        ("salvage", "off"),
        ("revive", "all"),
        ("experiment", "leader-crash"),
        ("open", "runs/a.txt,b.txt"),
        ("view", "none"),
    ]);
    assert_eq!(notices, Vec::<String>::new());
    let wanted = Settings {
        all_links: LinkFault::default(),
        archive: false,
        is_paper: true,
        pre_vote: Some(true),
        check_quorum: None,
        question: "Why?".into(),
        answer: String::new(),
        engine: Engine::Tabs,
        endpoints: Vec::new(),
        simulation: Simulation::default(),
        cluster: "a-b.c_9".into(),
        nodes: 5,
        host: Hosting::Nodes(vec![3, 1]),
        durability: Durability::Relaxed,
        tick_ms: 20,
        limits: Limits {
            snapshot_entries: 100,
            snapshot_bytes: 1_024,
            catchup_entries: 0,
            sit_out_ticks: 2,
            step_down_ticks: 3,
            ..Limits::default()
        },
        salvage: false,
        succession: true,
        revive: Revive::All,
        disk_handover: true,
        reopen_ticks: 43_200,
        measure: None,
        experiment: Some("leader-crash".into()),
        open: vec!["runs/a.txt".into(), "b.txt".into()],
        view: View::None,
        unclear_target: None,
    };
    assert_eq!(settings, wanted);
}

#[test]
fn each_bad_parameter_is_named_and_its_default_used() {
    let bad = [
        ("nodes", "10"),
        ("nodes", "-1"),
        ("host", "2,"),
        ("host", "0"),
        ("durability", "Strict"),
        ("tick_ms", "9"),
        ("snapshot_entries", "0"),
        ("snapshot_bytes", "1023"),
        ("catchup_entries", "1e3"),
        ("reopen_ticks", "0"),
        ("salvage", "yes"),
        ("revive", ""),
        ("open", "a.txt,"),
        ("endpoints", ""),
        ("endpoints", "127.0.0.1:2379"),
        ("endpoints", "http://"),
        ("endpoints", "http://e/v3"),
        ("endpoints", "http://root:secret@e:2379"),
    ];
    for (name, value) in bad {
        let (settings, notices) = read(&[(name, value)]);
        assert_eq!(settings, Settings::default(), "{name}={value}");
        assert_eq!(notices.len(), 1, "{name}={value}");
        assert!(notices[0].contains(name), "{}", notices[0]);
    }
}

#[test]
fn a_url_that_does_not_say_which_data_to_open_has_no_default() {
    for (query, named) in [
        ("cluster=a b/c", "cluster=a b/c"),
        ("cluster=", "cluster="),
        ("cluster=demo测试", "cluster=demo测试"),
        ("cluster=a b&cluster=c", "cluster=a b"),
        ("begin&cluster=a b&end", "cluster=a b"),
        ("clustre=test", "“clustre”"),
        ("Cluster=test", "“Cluster”"),
        ("engine=zookeeper", "engine=zookeeper"),
        ("engin=sim", "“engin”"),
        ("log=1-1", "“log”"),
        ("room=", "room="),
        ("archive=yess", "archive=yess"),
        ("engine=sim&copy=a/b", "copy=a/b"),
        ("copy=demo", "“copy”"),
        ("seed=5", "“seed”"),
        ("cluster=test).", "cluster=test)."),
        ("nodes=5&amp;cluster=test", "“amp;cluster”"),
        ("nodes=5&amp%3Broom=abc", "“amp;room”"),
        ("nodes=5&#38;cluster=test", "“#38;cluster=test”"),
        ("nodes=5%26cluster%3Dtest", "“nodes”"),
        ("nodes%3D5%26logs%3D1", "“nodes=5&logs=1”"),
        ("cluster%253Dtest", "“cluster%3Dtest”"),
        ("begin&amp;engine=sim&amp;end", "“amp;engine”"),
    ] {
        let (settings, _) = Address::read(&format!("?{query}")).settings();
        let sentence = settings.unclear_target.unwrap_or_default();
        assert!(sentence.contains(named), "{query}: {sentence}");
    }
    for query in [
        "nodes=x",
        "engine=sim&seed=x",
        "logs=1-1&seed=5",
        "story=raft&cluster=",
        "utm_campaign=story&from=a%3Fcluster%3Db",
        "question=Why+cluster%3Da",
    ] {
        let (settings, _) = Address::read(&format!("?{query}")).settings();
        assert_eq!(settings.unclear_target, None, "{query}");
    }
}

#[test]
fn a_foreign_parameter_is_named_only_in_a_link_with_begin() {
    for name in ["utm_source", "fbclid", "colour"] {
        assert_eq!(read(&[(name, "a")]), (Settings::default(), vec![]));
        let (settings, notices) = Address::read(&format!("?begin&{name}=a&end")).settings();
        assert_eq!(settings, Settings::default());
        assert!(
            notices.len() == 1 && notices[0].contains(name),
            "{notices:?}"
        );
    }
}

#[test]
fn a_mangled_parameter_is_named() {
    for (query, named) in [
        ("nodes=5).", "nodes=5)."),
        ("nodes=%2535", "nodes=%35"),
        ("view=all&amp;nodes=5", "“amp;nodes”"),
        ("view=all&#38;nodes=5", "“#38;nodes=5”"),
    ] {
        let (settings, notices) = Address::read(&format!("?{query}")).settings();
        assert_eq!(settings, Settings::default(), "{query}");
        assert!(
            notices.len() == 1 && notices[0].contains(named),
            "{notices:?}"
        );
    }
}

#[test]
fn slips_in_our_own_names_are_named() {
    for (slip, meant) in [
        ("node", "nodes"),
        ("noeds", "nodes"),
        ("Nodes", "nodes"),
        ("hosts", "host"),
        ("tick-ms", "tick_ms"),
        ("snapshotEntries", "snapshot_entries"),
        ("endpoint", "endpoints"),
    ] {
        let (settings, notices) = read(&[(slip, "5")]);
        assert_eq!(settings, Settings::default());
        assert!(
            notices.len() == 1 && notices[0].contains(slip),
            "{notices:?}"
        );
        assert!(notices[0].contains(&format!("“{meant}”")), "{notices:?}");
    }
}

#[test]
fn endpoints_are_listed_once_and_without_a_slash() {
    let given = "http://127.0.0.1:2379/, https://b.example,http://127.0.0.1:2379,http://[::1]:1";
    let (settings, notices) = read(&[("engine", "etcd"), ("endpoints", given)]);
    assert!(notices.is_empty());
    let wanted = [
        "http://127.0.0.1:2379",
        "https://b.example",
        "http://[::1]:1",
    ];
    assert_eq!(settings.endpoints, wanted);
    assert_eq!(
        (settings.engine, settings.cluster.as_str()),
        (Engine::Etcd, "etcd")
    );
    // The notice must not reveal a password.
    let (_, notices) = read(&[("endpoints", "http://root:secret@e:2379")]);
    assert!(!notices[0].contains("secret"));
}

#[test]
fn a_change_is_made_wholly_or_not_at_all() {
    let settings = Settings::default();
    let good = Change::of(&[("snapshot_entries", "100"), ("revive", "all")]);
    let changed = settings.changed(&good).expect("a good change");
    assert_eq!(changed.limits.snapshot_entries, 100);
    assert_eq!(changed.revive, Revive::All);
    assert_eq!(changed.limits.catchup_entries, 5_000);
    let bad = good.then(Change::of(&[("snapshot_bytes", "1023")]));
    let named = settings.changed(&bad).expect_err("a bad change");
    assert!(named.starts_with("snapshotBytes must be"), "{named}");
}

#[test]
fn of_two_changes_the_later_one_holds() {
    let first = Change::of(&[("snapshot_entries", "1"), ("salvage", "off")]);
    let second = Change::of(&[("salvage", "on")]);
    let both = Change::of(&[("snapshot_entries", "1"), ("salvage", "on")]);
    assert_eq!(first.then(second), both);
}

#[test]
fn what_is_unusual_can_be_read_back() {
    assert_eq!(Settings::default().unusual(), []);
    let mut settings = Settings {
        cluster: "x".into(),
        nodes: 5,
        durability: Durability::Relaxed,
        tick_ms: 100,
        is_paper: true,
        pre_vote: Some(true),
        check_quorum: Some(false),
        simulation: Simulation {
            speed: SLOW,
            ..Simulation::default()
        },
        salvage: false,
        succession: false,
        revive: Revive::Manual,
        disk_handover: false,
        reopen_ticks: 77,
        ..Settings::default()
    };
    settings.limits.snapshot_entries = 10;
    settings.limits.snapshot_bytes = 2_048;
    settings.limits.catchup_entries = 5;
    settings.limits.sit_out_ticks = 9;
    settings.limits.step_down_ticks = 99;
    (settings.all_links.delay_ms, settings.all_links.loss_pct) = (40.0, 0.5);
    let unusual = settings.unusual();
    assert_eq!(
        unusual.len(),
        ALL.len() - 1,
        "all differ but the archive, which needs strict durability"
    );
    let said = unusual
        .into_iter()
        .map(|(name, value)| (name.to_owned(), value));
    assert_eq!(Settings::from_parameters(said), (settings, vec![]));
}

#[test]
fn what_the_address_says_already_is_no_change() {
    let settings = Settings::default();
    let change = Change::of(&[
        ("snapshot_entries", "10000"),
        ("salvage", "off"),
        ("reopen_ticks", "1200"),
    ]);
    let less = settings.less(&change);
    assert_eq!(less, Change::of(&[("salvage", "off")]));
    assert_eq!(settings.changed(&less), settings.changed(&change));
}

#[test]
fn the_manual_has_each_setting_with_its_default() {
    let manual = include_str!("../../../../docs/parameters.md");
    let defaults = Settings::default();
    for setting in &ALL {
        let beginning = format!("| `{}` |", setting.name);
        let row = manual.lines().find(|line| line.starts_with(&beginning));
        let row = row.unwrap_or_else(|| panic!("no row for {}", setting.name));
        let cells: Vec<_> = row.split('|').map(str::trim).collect();
        let default = cells[3]
            .replace([',', '`'], "")
            .replace("64 MiB", "67108864");
        assert_eq!(default, setting.get(&defaults), "{}", setting.name);
        for choice in setting.values.choices() {
            assert!(cells[2].contains(choice), "{} lacks {choice}", setting.name);
        }
    }
}

#[test]
fn an_archive_keeps_the_durability_strict() {
    let (settings, notices) = Address::read("?archive=on&durability=relaxed").settings();
    assert!(settings.archive && settings.durability == Durability::Strict);
    assert!(notices[0].contains("durability=relaxed"));
}

#[test]
fn an_unknown_bug_is_named() {
    let (_, notices) = Address::read("?engine=sim&bug=VoteNotPersistd").settings();
    assert!(notices.concat().contains("bug=VoteNotPersistd"));
}

#[test]
fn only_tabs_have_an_archive() {
    for (other, is_kept) in [
        (("nodes", "2"), true),
        (("room", "a"), false),
        (("engine", "etcd"), false),
        (("engine", "sim"), false),
    ] {
        let (settings, notices) = Settings::from_parameters(
            [("archive", "on"), other].map(|(name, value)| (name.to_owned(), value.to_owned())),
        );
        assert_eq!(
            (settings.archive, notices.is_empty()),
            (is_kept, is_kept),
            "{other:?}"
        );
    }
}

#[test]
fn the_view_of_a_node_needs_one_node_in_a_tab() {
    let read = |query: &str| {
        let (settings, notices) = address::Address::read(&format!("?view=node{query}")).settings();
        (settings.view, notices.len())
    };
    assert_eq!(read("&host=2"), (View::Node, 0));
    for query in ["", "&host=1,2", "&host=2&engine=sim"] {
        assert_eq!(read(query), (View::All, 1), "{query}");
    }
}
