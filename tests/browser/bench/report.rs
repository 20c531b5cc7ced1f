//! Prints the progress, and formats the results as Markdown tables.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{IsTerminal, Write};
use std::path::Path;
use std::time::Instant;

use anyhow::{Context, Result};

use crate::cell::{Cell, Durability, IN_FLIGHT, Op, SIZES, Shape, Who};
use crate::results::Results;
use crate::summary::{figure, headlines, tables};

/// Prints what is being measured.
pub struct Progress {
    began: Instant,
    parts: usize,
    part: std::cell::Cell<usize>,
}

impl Progress {
    pub fn new(parts: usize) -> Self {
        Self {
            began: Instant::now(),
            parts,
            part: 0.into(),
        }
    }

    pub fn seconds(&self) -> f64 {
        self.began.elapsed().as_secs_f64()
    }

    pub fn part(&self, name: &str) {
        self.part.set(self.part.get() + 1);
        let (seconds, part) = (self.seconds() as u64, self.part.get());
        let (minutes, seconds) = (seconds / 60, seconds % 60);
        println!(
            "[{part}/{}] {name}  [{minutes} min {seconds} s]",
            self.parts
        );
    }

    pub fn contender(&self, who: Who, durability: Durability) {
        println!("    {}, {}", who.name(), durability.name());
    }

    pub fn cell(&self, cell: &Cell) {
        let failures = match cell.failures() {
            0 => String::new(),
            failures => {
                let first = cell.runs.iter().find_map(|it| it.failed.first());
                format!(", {failures} FAILED, first: {}", first.map_or("", |it| it))
            }
        };
        self.say(&format!(
            "{}: {}/s ±{:.0} %, p50 {} ms, p99 {} ms{failures}",
            name_of(cell.shape),
            figure(cell.per_second()),
            cell.spread() * 50.0,
            cell.p50_ms().map_or_else(|| "-".into(), figure),
            cell.p99_ms().map_or_else(|| "-".into(), figure),
        ));
    }

    pub fn say(&self, words: &str) {
        println!("      {words}");
    }

    /// Shows the progress of a long part, if the output is a terminal.
    pub fn step(&self, done: u64, of: u64) {
        let mut out = std::io::stdout();
        if out.is_terminal() {
            let end = if done == of { "\n" } else { "" };
            print!("\r      {done} of {of}{end}");
            // Ignore errors, because the progress isn't essential.
            let _shown = out.flush();
        }
    }
}

fn name_of(shape: Shape) -> String {
    let op = match shape.op {
        Op::Put => "put",
        Op::Get => "get",
        Op::Mix => "mix",
    };
    format!("{op} {} x {}", size(shape.value_bytes), shape.in_flight)
}

fn size(bytes: u64) -> String {
    match bytes {
        it if it >= 1 << 10 => format!("{} KiB", it >> 10),
        it => format!("{it} B"),
    }
}

/// Writes the results of a run between the marks in the documents: its summary into `docs/speed.md`, and
/// some figures into the project's `README.md`. A table for which the run has no rows stays as it is.
pub fn publish(path: &Path) -> Result<()> {
    let mut all: Results = serde_json::from_slice(&std::fs::read(path)?)
        .with_context(|| format!("{} isn't a run of this benchmark", path.display()))?;

    // The manual describes only this build.
    all.builds
        .iter_mut()
        .for_each(|round| round.baseline = None);
    all.windows.retain(|row| !row.is_baseline());
    all.cpu.retain(|row| !row.is_of_other_release());

    let project = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
    if let Some(table) = headlines(&all) {
        put(&project.join("README.md"), "figures", &table)?;
    }
    if !all.windows.is_empty() {
        put(
            &project.join("docs/speed.md"),
            "windows",
            &(crate::windows::table(&all.windows) + "\n"),
        )?;
    }
    if !all.cpu.is_empty() {
        let table = crate::cpu::table(&all.cpu) + "\n";
        put(&project.join("docs/speed.md"), "cpu", &table)?;
    }
    // The first table names the machine. Another one only does so if it is from another run.
    let tables = tables(&all);
    let has_main_table = tables.iter().any(|it| it.mark == "figures");
    for table in tables.into_iter().filter(|it| it.is_published()) {
        let text = if has_main_table && table.mark != "figures" {
            table.markdown
        } else {
            format!("{}\n{}", hardware(&all), table.markdown)
        };
        put(&project.join("docs/speed.md"), table.mark, &text)?;
    }
    println!(
        "README.md and docs/speed.md have the figures of {}.",
        all.machine.date
    );
    Ok(())
}

fn put(page: &Path, mark: &str, figures: &str) -> Result<()> {
    let begin = format!("<!-- {mark}: begin -->\n");
    let end = format!("<!-- {mark}: end -->");
    let text = std::fs::read_to_string(page)?;
    let parts = text
        .split_once(&begin)
        .and_then(|(before, rest)| Some((before, rest.split_once(&end)?.1)));
    let (before, after) =
        parts.with_context(|| format!("{} has no marks for the {mark}", page.display()))?;
    std::fs::write(page, format!("{before}{begin}\n{figures}\n{end}{after}"))?;
    Ok(())
}

/// A sentence for the manual that says on which machine the benchmark ran.
fn hardware(all: &Results) -> String {
    let machine = &all.machine;
    let etcd = machine.etcd.as_ref().map(|it| format!(" and etcd {it}"));
    format!(
        "These figures are from Linux on {} cores ({}), with {}{}.\n",
        machine.processors,
        machine.processor,
        machine.browser,
        etcd.unwrap_or_default()
    )
}

/// A paragraph that says when and on which machine the benchmark ran.
fn conditions(all: &Results) -> String {
    let machine = &all.machine;
    let etcd = machine
        .etcd
        .as_deref()
        .map_or_else(|| "no etcd".into(), |it| format!("etcd {it}"));
    let dexie = machine
        .dexie
        .as_deref()
        .map_or_else(|| "no Dexie".into(), |it| format!("Dexie {it}"));
    let rounds = match all.rounds.len() {
        0 => String::new(),
        count => format!(
            " It had {count} rounds, and each measurement of writes lasted {} s.",
            all.options.run_ms as f64 / 1e3
        ),
    };
    format!(
        "The benchmark ran on {} at commit {}, and took {:.0} minutes.{rounds}\n\
         The machine had {} x {}, {:.0} GiB of memory and {}.\n\
         The software was {}, {etcd} and {dexie}. The load average was {:.1} before the benchmark and {:.1} after it.\n",
        machine.date,
        machine.commit,
        all.seconds / 60.0,
        machine.processors,
        machine.processor,
        machine.memory_gib,
        machine.kernel,
        machine.browser,
        machine.load_before,
        machine.load_after,
    )
}

/// All tables as Markdown.
pub fn markdown(all: &Results) -> String {
    let mut text = conditions(all);
    for it in tables(all) {
        text.push('\n');
        text.push_str(&it.markdown);
    }
    let mut say = |line: &str| {
        text.push_str(line);
        text.push('\n');
    };
    if !all.windows.is_empty() {
        say("");
        say(&crate::windows::table(&all.windows));
    }
    if !all.cpu.is_empty() {
        say("");
        say(&crate::cpu::table(&all.cpu));
    }
    if let Some(long) = &all.long {
        say("");
        say(&format!(
            "{} writes of 256 B, {:.0}/s; by tenths:",
            long.writes, long.per_second
        ));
        say("");
        say("| done after | page's objects | leader's process | databases |");
        say("|---|---|---|---|");
        for tenth in &long.tenths {
            let mib = |bytes: u64| bytes >> 20;
            say(&format!(
                "| {:.1} s | {} MiB | {} MiB | {} MiB |",
                tenth.ms / 1e3,
                mib(tenth.heap_bytes),
                mib(tenth.leader_bytes),
                mib(tenth.storage_bytes)
            ));
        }
    }
    if let Some(work) = &all.work {
        say("");
        say("| messages between tabs | a put | an idle second |");
        say("|---|---|---|");
        let names = work.put_messages.keys().chain(work.idle_messages.keys());
        let names: BTreeSet<&String> = names.collect();
        for name in names {
            let each = |of: &BTreeMap<String, f64>| {
                of.get(name).map_or_else(|| "0".into(), |it| figure(*it))
            };
            say(&format!(
                "| `{name}` | {} | {} |",
                each(&work.put_messages),
                each(&work.idle_messages)
            ));
        }
    }
    for op in [Op::Put, Op::Get, Op::Mix] {
        table(all, op, &mut say);
    }
    say("");
    say("Self-check: acknowledged writes and applied entries, and written and existing keys.");
    say("");
    say("| part | acknowledged | applied | other entries, at most | keys written | found | |");
    say("|---|---|---|---|---|---|---|");
    for check in &all.checks {
        let holds = if check.holds() { "holds" } else { "BROKEN" };
        say(&format!(
            "| {} | {} | {} | {} | {} | {} | {holds} |",
            check.what,
            check.acknowledged,
            check.applied,
            check.beside_max,
            check.keys_written,
            check.keys_found
        ));
    }
    for why in &all.left_out {
        say("");
        say(&format!("Left out: {why}"));
    }
    text
}

const COLUMNS: [(&str, Who, Durability); 9] = [
    ("three tabs", Who::ThreeTabs, Durability::Strict),
    ("three tabs, relaxed", Who::ThreeTabs, Durability::Relaxed),
    ("one tab", Who::OneTab, Durability::Strict),
    ("one tab, relaxed", Who::OneTab, Durability::Relaxed),
    ("IndexedDB", Who::Plain, Durability::Strict),
    ("IndexedDB, relaxed", Who::Plain, Durability::Relaxed),
    ("Dexie", Who::Dexie, Durability::Strict),
    ("Dexie, relaxed", Who::Dexie, Durability::Relaxed),
    ("etcd", Who::Etcd, Durability::Strict),
];

/// Writes the table for one operation. It has a row for each size and number in flight, and a column for each
/// combination of system and durability.
fn table(all: &Results, op: Op, say: &mut impl FnMut(&str)) {
    let columns: Vec<_> = COLUMNS
        .iter()
        .filter(|(_, who, durability)| {
            let mut cells = all.cells.iter();
            cells.any(|it| (it.who, it.durability, it.shape.op) == (*who, *durability, op))
        })
        .collect();
    if columns.is_empty() {
        return;
    }
    let title = match op {
        Op::Put => "Puts",
        Op::Get => "Linearizable gets",
        Op::Mix => "Puts and gets alternately",
    };
    say("");
    say(&format!(
        "{title}: answers per second ± half the spread of the runs, p50 / p99 in ms."
    ));
    say("");
    let names: Vec<&str> = columns.iter().map(|it| it.0).collect();
    say(&format!("| size x in flight | {} |", names.join(" | ")));
    say(&format!("|---|{}", "---|".repeat(columns.len())));
    for value_bytes in SIZES {
        for in_flight in IN_FLIGHT {
            let shape = Shape {
                op,
                value_bytes,
                in_flight,
            };
            let cells: Vec<String> = columns
                .iter()
                .map(|(_, who, durability)| {
                    all.cell(*who, *durability, shape)
                        .map_or_else(String::new, written)
                })
                .collect();
            if cells.iter().any(|it| !it.is_empty()) {
                say(&format!(
                    "| {} x {in_flight} | {} |",
                    size(value_bytes),
                    cells.join(" | ")
                ));
            }
        }
    }
}

fn written(cell: &Cell) -> String {
    let ms = |it: Option<f64>| it.map_or_else(|| "-".into(), figure);
    let failed = match cell.failures() {
        0 => String::new(),
        some => format!(", {some} failed"),
    };
    if cell.per_second() <= 0.0 {
        return format!("too few finished{failed}");
    }
    format!(
        "{}/s ±{:.0} %, {} / {}{failed}",
        figure(cell.per_second()),
        cell.spread() * 50.0,
        ms(cell.p50_ms()),
        ms(cell.p99_ms())
    )
}
