//! Tests that logs are read exactly or refused, however they are written.

use fastrand::Rng;

use super::{Logs, Table};

fn read(text: &str) -> String {
    let table = Table::read(text).unwrap_or_else(|why| panic!("{text:?}: {why}"));
    Logs(table.terms).to_string()
}

#[test]
fn lists_and_tables_are_understood() {
    for text in [
        "index: 1 2 3\nS1: 1 1 2\nS2: 1 1\nS3: 1",
        "    1 2 3  <- index\nS1: 1 1 2\nS2: 1 1\nS3: 1",
        "log index 1 2 3\nleader 1 1 2\n(a) 1 1\n(b) 1",
        "(1,1,2), (1,1), (1)",
        "1 1 2, 1 1, 1",
        "112-11-1).",
        "1. 1 1 2\n2. 1 1\n3. 1",
        "1 1 1 2\n2 1 1\n3 1",
        "1 1 2\n1 1 _\n1 _ _",
        "112\n11_\n1__",
        "1-1-2\n1-1\n1",
        "S3: 1\nS1: 1 1 2\nS2: 1 1",
        "n0 = [1][1][2]\nn1 = [1][1]\nn2 = [1]",
        "- **S1** (leader, term 2): `1 1 2`\n- **S2**: `1 1`\n- **S3**: `1`",
        "S1: 1 1 2   S2: 1 1   S3: 1",
        "{\n \"a\": [1, 1, 2],\n \"b\": [1, 1],\n \"c\": [1]\n}",
        "1.1 1.2 2.3\n1.1 1.2\n1.1",
        "A: (1,1) (2,1) (3,2)\nB: (1,1) (2,1)\nC: (1,1)",
        "\t1\t2\t3\r\nS1\t1\t1\t2\r\nS2\t1\t1\t\r\nS3\t1\t\t\r\n",
        "Node,1,2,3\n2,1,1,\n1,1,1,2\n3,1,,",
        "| Server | Log |\n|---|---|\n| 1 | 1, 1, 2 |\n| 2 | 1, 1 |\n| 3 | 1 |",
        "| | Index 1 | Index 2 | Index 3 |\n|:-|-|-|-|\n| A | 1 | 1 | 2 |\n| B | 1 | 1 | |\n| C | 1 | | |",
        "|1|2|3|\n|-|-|-|\n|1|1|2|\n|1|1||\n|1|||",
        "┌──┬─┬─┬─┐\n│S1│1│1│2│\n│S2│1│1│ │\n│S3│1│ │ │\n└──┴─┴─┴─┘",
    ] {
        assert_eq!(read(text), "112-11-1", "{text:?}");
    }
    assert_eq!(read("nodeA: 1 2\nnodeB: 1"), "12-1");
}

#[test]
fn what_is_not_understood_is_named_and_not_blamed_on_raft() {
    for (text, cause) in [
        ("1,1,,2,2", "hole at index 3"),
        ("S1\t\t1\nS2\t1\t1", "hole at index 1"),
        ("S1: 1\nS3: 1", "Node 2's log is missing"),
        ("S1: 1\nS1: 1 1", "“S1: 1 1”"),
        ("S1: 1 1\nS2: 1\ncommit: 1", "“commit: 1”"),
        ("Logs:\n1 1\n1", "“Logs:”"),
        ("S1 1 1 x=3\nS2 1", "“x=3”"),
        ("1.1 2.1\n1.1", "“1.1”"),
        ("1-11; 1", "“1-11”"),
        ("1 1 ...\n1", "at index 3"),
        ("index\tS1\tS2\n1\t1\t1", "a line for each node"),
        ("index 0 1\nS1 1 1", "such as 1 2 3"),
        ("index 7 8\nS1 2 2\nS2 3", "Begin at index 1"),
        ("index 70\nS1 2", "too long"),
    ] {
        let why = Table::read(text).expect_err(text);
        assert!(why.contains(cause), "{text:?}: {why}");
    }
}

#[test]
fn the_form_adds_first_entries_and_a_link_does_not() {
    for (text, padded, safe_index) in [
        ("1 1 2\n1 1 2\n1 1\n-\n-", "1112-1112-111-1-1", 3),
        ("112--11", "1112-1-111", 3),
        ("4 6\n4\n4", "146-14-14", 2),
        ("index 4 5\nS1 2 3\nS2 2", "11123-1112", 5),
        ("index 3\nS1 1", "111", 3),
    ] {
        let logs = Logs::new(Table::read(text).unwrap().padded()).unwrap();
        assert_eq!(
            (&*logs.to_string(), logs.safe_index()),
            (padded, safe_index)
        );
        assert!(text.parse::<Logs>().unwrap_err().contains("not of Raft"));
    }
}

/// Logs that begin with the same term. Some are empty if `shortest` is 0.
fn random_logs(rng: &mut Rng, first: u64, shortest: usize) -> Vec<Vec<u64>> {
    let mut logs = vec![Vec::new(); rng.usize(2..=9)];
    for log in &mut logs {
        let mut term = first;
        for _ in 0..rng.usize(shortest..8) {
            log.push(term);
            term += rng.u64(..2) * rng.u64(..5);
        }
    }
    // Without this log, `12` could be one entry or two, and `1 2` a header.
    logs[0].splice(..0, [first; 2]);
    logs
}

/// Links and saved runs of all releases have this notation.
#[test]
fn the_notation_of_links_is_always_read() {
    for seed in 0..2_000 {
        let rng = &mut Rng::with_seed(seed);
        let logs = random_logs(rng, 1, 1).split_off(1);
        let text = Logs(logs.clone()).to_string();
        assert_eq!(
            Table::read(&text).map(|table| table.terms),
            Ok(logs),
            "{text}"
        );
    }
}

fn print(rng: &mut Rng, logs: &[Vec<u64>]) -> String {
    let mut pick = |choices: &[&'static str]| choices[rng.usize(..choices.len())];
    let name = pick(&[
        "",
        "",
        "S#",
        "S#:",
        "Node #",
        "Server #:",
        "n# =",
        "#.",
        "#)",
        "#:",
        "(@)",
        "@:",
        "**S#**",
        "S# (term 9):",
    ]);
    let between = pick(&[" ", "  ", ",", ", ", "\t", " | ", "|", ";", "\u{a0}"]);
    let is_table = between.contains(['\t', '|', ';']);
    let around = if is_table {
        "L"
    } else {
        pick(&["L", "L", "[L]", "(L)", "`L`"])
    };
    let entry = pick(&["T", "T", "T", "tT", "[T]", "T.I", "(T,I)", "<I, T>"]);
    let blank = pick(&["", "", "_", "-", "–"]);
    let end = if is_table {
        pick(&["\n", "\r\n"])
    } else {
        pick(&["\n", "\r\n", "\n\n", ",\n", "; ", " / "])
    };
    let corner = pick(&["none", "none", "index", "Log index:", ""]);
    let width = logs.iter().map(Vec::len).max().unwrap();
    let line = |label: &str, cells: Vec<String>| {
        let gap = if is_table && !name.is_empty() {
            between
        } else {
            " "
        };
        let edge = if between.contains('|') { "|" } else { "" };
        format!(
            "{edge}{label}{gap}{}{edge}",
            around.replace('L', &cells.join(between))
        )
    };
    let mut lines = Vec::from_iter((1..).zip('a'..).zip(logs).map(|((id, letter), log)| {
        let cell = |(index, term): (u64, &u64)| {
            entry
                .replace('T', &term.to_string())
                .replace('I', &index.to_string())
        };
        let mut cells = Vec::from_iter((1..).zip(log).map(cell));
        if is_table || !blank.is_empty() {
            cells.resize(width, blank.to_owned());
        } else if cells.is_empty() {
            cells.push("empty".to_owned());
        }
        line(
            &name
                .replace('#', &format!("{id}"))
                .replace('@', &letter.to_string()),
            cells,
        )
    }));
    if name.contains('#') {
        rng.shuffle(&mut lines);
    }
    if corner != "none" && !name.is_empty() {
        lines.insert(
            0,
            line(corner, (1..=width).map(|index| index.to_string()).collect()),
        );
        if between.contains('|') {
            lines.insert(1, line("---", vec![":-:".to_owned(); width]));
        }
    }
    lines.join(end)
}

#[test]
fn any_notation_is_read_exactly_or_refused() {
    const SEEDS: u64 = 3_000;
    let mut refused = 0;
    for seed in 0..SEEDS {
        let rng = &mut Rng::with_seed(seed);
        let logs = random_logs(rng, [1, 1, 3, 12][seed as usize % 4], 0);
        let text = print(rng, &logs);
        match Table::read(&text) {
            Ok(table) => assert_eq!(
                (table.terms, table.omitted),
                (logs, 0),
                "seed {seed}:\n{text}"
            ),
            Err(_) => refused += 1,
        }
    }
    assert!(refused < SEEDS / 20, "{refused} were refused");
}

#[test]
fn any_mix_of_notations_is_refused_or_comes_back_from_its_link() {
    let pieces = Vec::from_iter(
        "1~1~2~12~-~ ~,~.~;~|~\n~\t~(~)~[~]~S1~:~é~–~node ~index~#~'~_~<-".split('~'),
    );
    let mut rng = Rng::with_seed(1);
    for _ in 0..20_000 {
        let text: String = (0..rng.usize(..10))
            .map(|_| pieces[rng.usize(..pieces.len())])
            .collect();
        if let Ok(logs) = Table::read(&text).and_then(|table| Logs::new(table.padded())) {
            assert_eq!(logs.to_string().parse(), Ok(logs), "{text:?}");
        }
    }
}
