//! Comparisons as files for a report.

use std::collections::BTreeSet;

use super::group::Group;
use super::table::{HEADS, LOST, Table};
use super::words;
use crate::text::markup::escaped;
use model::experiments::fault::Fault;
use model::experiments::measure::row::{Election, Outcome, Row};
use model::settings::Behaviour;

const METHOD: &str = "tabraft started a write every 20 ms. A trial's wait, or downtime, is the longest time in which a write waited and none was acknowledged.";

fn rows(groups: &[Group]) -> impl Iterator<Item = &Row> {
    groups.iter().flat_map(|group| &group.rows)
}

fn notes(groups: &[Group]) -> impl Iterator<Item = &'static str> {
    [METHOD]
        .into_iter()
        .chain(BTreeSet::from_iter(rows(groups).flat_map(words::caveats)))
}

/// A line per trial.
pub fn csv(groups: &[Group]) -> String {
    let mut text = String::new();
    for (number, row) in (1..).zip(rows(groups)) {
        for (place, trial) in row.trials.iter().enumerate() {
            let (heads, cells): (Vec<_>, Vec<_>) =
                columns(number, row, place, trial).into_iter().unzip();
            if text.is_empty() {
                text = heads.join(",") + "\r\n";
            }
            text += &(cells.join(",") + "\r\n");
        }
    }
    text
}

fn columns(number: usize, row: &Row, place: usize, trial: &Outcome) -> Vec<(&'static str, String)> {
    fn known(figure: Option<impl ToString>) -> String {
        figure.map(|figure| figure.to_string()).unwrap_or_default()
    }
    let quoted = |text: String| format!("\"{}\"", text.replace('"', "\"\""));
    // A trial that doesn't count has no figures, so that a spreadsheet's formulas skip it.
    let (of, counted) = (
        &row.conditions,
        Some(trial).filter(|trial| trial.discarded.is_none()),
    );
    let part =
        |field: fn(Election) -> u64| known(counted.and_then(|trial| trial.election).map(field));
    vec![
        ("row", number.to_string()),
        ("trial", (place + 1).to_string()),
        (
            "who",
            known((row.failure.fault != Fault::None).then(|| row.failure.who.name())),
        ),
        ("fault", row.failure.fault.name().to_owned()),
        ("wait_ms", known(counted.and_then(|trial| trial.wait_ms))),
        (
            "until_repaired",
            known(counted.map(|trial| trial.until_repaired)),
        ),
        (
            "not_counted_because",
            known(trial.discarded.map(words::discarded)),
        ),
        ("until_campaign_ms", part(|parts| parts.until_campaign_ms)),
        ("election_ms", part(|parts| parts.election_ms)),
        ("rest_ms", part(|parts| parts.rest_ms)),
        ("acknowledged", trial.acknowledged.to_string()),
        ("failed", trial.failed.to_string()),
        ("revived", trial.revived.to_string()),
        ("row_p50_ms", known(row.p50_ms)),
        ("row_p99_ms", known(row.p99_ms)),
        ("row_read_back", row.checked.to_string()),
        ("row_lost", row.missing.len().to_string()),
        ("nodes", of.nodes.to_string()),
        ("tabs", row.tabs.to_string()),
        (
            "behaviour",
            of.behaviour.map_or("custom", Behaviour::name).to_owned(),
        ),
        ("timeout_ms", of.timeout_ms.to_string()),
        ("disk_delay_ms", row.failure.delay_ms.to_string()),
        ("link_delay_ms", of.link_delay_ms.to_string()),
        ("loss_percent", of.loss_pct.to_string()),
        ("by_hand", row.by_hand.to_string()),
        ("other_conditions", quoted(of.other.join("; "))),
        // A spreadsheet would take a bare name such as -A1, 1e5 or mar-1 for a formula, a number or a date.
        ("source", quoted(format!("cluster {}", row.cluster))),
        ("unix_ms", trial.at_ms.to_string()),
        (
            "wait_after_repair_ms",
            known(counted.and_then(|trial| trial.wait_after_repair_ms)),
        ),
        (
            "outlasted_repair",
            known(counted.map(|trial| trial.outlasted_repair)),
        ),
        (
            "elections",
            known(counted.and_then(|trial| trial.elections)),
        ),
        ("p50_ms", known(counted.and_then(|trial| trial.p50_ms))),
        ("p99_ms", known(counted.and_then(|trial| trial.p99_ms))),
        (
            "question",
            quoted(known(
                row.question
                    .map(|question| words::question(question, row.failure.fault)),
            )),
        ),
    ]
}

pub fn markdown(groups: &[Group]) -> String {
    let heads = HEADS.join(" | ");
    let mut text = String::new();
    for group in groups {
        text += &format!("## {}\n\n{}\n\n", group.title, group.answer.join("\n\n"));
        text += &format!("| fault | conditions | {heads} | failed writes | each trial |\n");
        text += &format!("|---|---|{}---|\n", "--:|".repeat(HEADS.len() + 1));
        for (row, line) in group.rows.iter().zip(Table::new(group).lines) {
            let trials = Vec::from_iter(row.trials.iter().map(words::trial_wait)).join(", ");
            text += &format!(
                "| {} | {} | {} | {} | {trials} |\n",
                line.title,
                words::details(row, &[]).join(", "),
                line.figures.join(" | "),
                row.failed
            );
        }
        text += "\n";
    }
    text + &Vec::from_iter(notes(groups)).join("\n\n") + "\n"
}

const LINE: f64 = 38.0;
const PLOT: f64 = 260.0;
/// Where each figure ends, from the end of the plot.
const COLUMNS: [f64; HEADS.len()] = [130.0, 280.0, 400.0, 560.0, 640.0];
/// The width of a letter of the details, in wide fonts.
const LETTER: f64 = 6.6;
/// How many letters of an answer fit in a line.
const ANSWER_LETTERS: usize = 125;
const NOTE: &str = r##"font-size="12" fill="#56616c""##;

fn text(x: f64, y: f64, style: &str, words: &str) -> String {
    format!(
        r#"<text x="{x:.1}" y="{y:.1}" {style}>{}</text>"#,
        escaped(words)
    )
}

fn wrap(text: &str) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split(' ') {
        match lines.last_mut() {
            Some(line) if line.len() + word.len() < ANSWER_LETTERS => *line += &format!(" {word}"),
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

/// Draws a table from `top` on, with its plot at `left`. Returns where it ends.
fn draw_table(parts: &mut Vec<String>, table: &Table, left: f64, top: f64) -> f64 {
    let x = |percent: f64| left + PLOT * percent / 100.0;
    let (columns, bottom) = (
        COLUMNS.map(|end| x(100.0) + end),
        top + LINE * table.lines.len() as f64,
    );
    for (at, label) in &table.ticks {
        parts.push(format!(
            r##"<path d="M{:.1} {top}V{bottom}" stroke="#d5d9de"/>"##,
            x(*at)
        ));
        parts.push(text(
            x(*at),
            top - 6.0,
            &format!(r#"{NOTE} text-anchor="middle""#),
            label,
        ));
    }
    parts.extend(columns.iter().zip(HEADS).map(|(end, head)| {
        text(
            *end,
            top - 6.0,
            &format!(r#"{NOTE} text-anchor="end""#),
            head,
        )
    }));
    for (place, line) in table.lines.iter().enumerate() {
        let y = top + LINE * (place as f64 + 0.5);

        parts.push(text(
            16.0,
            if line.details.is_empty() {
                y + 5.0
            } else {
                y - 1.0
            },
            r#"font-weight="bold""#,
            &line.title,
        ));
        parts.push(text(16.0, y + 13.0, NOTE, &line.details));
        for dot in &line.dots {
            let (x, y) = (x(dot.x), y + 6.0 * dot.y);
            let paint = if dot.counts {
                r##"fill="#0a58c2" fill-opacity="0.55""##
            } else {
                r##"fill="none" stroke="#818c97""##
            };
            parts.push(if dot.is_beyond {
                format!(r##"<path d="M{x:.1} {y:.1}m-4 -4 8 4 -8 4z" fill="#b3261e"/>"##)
            } else {
                format!(r#"<circle cx="{x:.1}" cy="{y:.1}" r="4" {paint}/>"#)
            });
        }
        parts.extend(line.median_x.map(|at| {
            format!(
                r##"<path d="M{:.1} {}v24" stroke="#14191d" stroke-width="2"/>"##,
                x(at),
                y - 12.0
            )
        }));
        for (place, figure) in line.figures.iter().enumerate() {
            let weight = if place == line.asked {
                "bold"
            } else {
                "normal"
            };
            parts.push(text(
                columns[place],
                y + 5.0,
                &format!(r#"text-anchor="end" font-weight="{weight}""#),
                figure,
            ));
        }
    }
    bottom
}

/// It has its own colours and a white background, so it looks the same in any document.
pub fn svg(groups: &[Group]) -> String {
    let tables = Vec::from_iter(groups.iter().map(Table::new));
    let left = tables
        .iter()
        .flat_map(|table| &table.lines)
        .map(|line| 32.0 + LETTER * line.details.chars().count() as f64)
        .fold(280.0, f64::max);
    let (mut parts, width, mut height) = (
        Vec::new(),
        (left + PLOT + COLUMNS[LOST]).ceil() + 16.0,
        26.0,
    );
    for (group, table) in groups.iter().zip(&tables) {
        parts.push(text(
            16.0,
            height,
            r#"font-size="16" font-weight="bold""#,
            &group.title,
        ));
        for line in group.answer.iter().flat_map(|line| wrap(line)) {
            height += 20.0;
            parts.push(text(16.0, height, "", &line));
        }
        parts.push(text(
            16.0,
            height + 20.0,
            NOTE,
            &format!("{}. {}", group.conditions.join(", "), table.caption),
        ));
        height = draw_table(&mut parts, table, left, height + 52.0) + 30.0;
    }
    for note in notes(groups) {
        parts.push(text(16.0, height, NOTE, note));
        height += 17.0;
    }
    format!(
        r##"<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" font-family="sans-serif" font-size="14" fill="#14191d">
<title>What failures cost</title>
<rect width="{width}" height="{height}" fill="#fff"/>
{}
</svg>
"##,
        parts.join("\n")
    )
}

#[test]
fn files_have_each_trial_and_claim_no_unread_write() {
    use model::experiments::fault::Failure;
    use model::experiments::measure::conditions::Conditions;
    use model::experiments::measure::row::Discarded;
    let conditions = Conditions::new(&Default::default(), &crate::history::tests::led(1, 2), &[]);
    let mut row = Row::new((0, 0), Failure::of_leader(Fault::Pause), conditions);
    row.cluster = "-A1".to_owned();
    for (wait_ms, discarded) in [
        (Some(700), None),
        (Some(900), None),
        (None, None),
        (Some(5), Some(Discarded::LateTimer)),
    ] {
        row.add(
            Outcome {
                wait_ms,
                until_repaired: wait_ms.is_none(),
                discarded,
                acknowledged: 10,
                ..Outcome::default()
            },
            &Default::default(),
        );
    }
    let mut rows = [row];
    let text = csv(&Group::all(&rows));
    let column =
        |place| Vec::from_iter(text.lines().map(|line| line.split(',').nth(place).unwrap()));
    assert_eq!(column(4), ["wait_ms", "700", "900", "", ""]);
    assert_eq!(column(26)[4], "\"cluster -A1\"");
    assert!(markdown(&Group::all(&rows)).contains(
        "| 0.90 s | – | – | – | unknown | 0 | 0.70 s, 0.90 s, until repaired, not counted |"
    ));
    rows[0].checked = 40;
    assert!(markdown(&Group::all(&rows)).contains("| – | 0 | 0 |"));
    assert_eq!(svg(&Group::all(&rows)).matches("<circle").count(), 3);
    rows[0].trials[3].wait_ms = None;
    assert_eq!(svg(&Group::all(&rows)).matches("<circle").count(), 2);
}
