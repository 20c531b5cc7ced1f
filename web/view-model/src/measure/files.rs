//! The rows as files for a report.

use std::collections::BTreeSet;

use super::table::{HEADS, TITLE, Table};
use super::words;
use crate::text::markup::escaped;
use model::measure::fault::Fault;
use model::measure::row::{Election, Outcome, Row};
use model::settings::Behaviour;

const METHOD: &str = "tabraft started a write every 20 ms. A trial's wait is the longest time in which a write waited and none was acknowledged.";

fn notes(rows: &[Row]) -> impl Iterator<Item = &'static str> {
    [METHOD]
        .into_iter()
        .chain(BTreeSet::from_iter(rows.iter().flat_map(words::caveats)))
}

/// A line per trial.
pub fn csv(rows: &[Row]) -> String {
    let mut text = String::new();
    for (number, row) in (1..).zip(rows) {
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
    ]
}

pub fn markdown(rows: &[Row]) -> String {
    let mut text = format!(
        "## {TITLE}\n\n| fault | conditions | {} | failed writes | each trial |\n|---|---|--:|--:|--:|--:|---|\n",
        HEADS.join(" | ")
    );
    for (row, line) in rows.iter().zip(Table::new(rows).lines) {
        let wait = |trial: &Outcome| {
            trial
                .discarded
                .map_or(words::wait(trial.wait_ms), |_| "not counted".to_owned())
        };
        let trials = Vec::from_iter(row.trials.iter().map(wait)).join(", ");
        text += &format!(
            "| {} | {} | {} | {} | {trials} |\n",
            line.title,
            words::details(row, &[]),
            line.figures.join(" | "),
            row.failed
        );
    }
    notes(rows).fold(text, |text, note| format!("{text}\n{note}\n"))
}

/// It has its own colours and a white background, so it looks the same in any document.
pub fn svg(rows: &[Row]) -> String {
    const TOP: f64 = 76.0;
    const LINE: f64 = 38.0;
    const PLOT: f64 = 340.0;
    /// The width of a letter of the details, in wide fonts.
    const LETTER: f64 = 6.6;
    const NOTE: &str = r##"font-size="12" fill="#56616c""##;
    let table = Table::new(rows);
    let left = table
        .lines
        .iter()
        .map(|line| 32.0 + LETTER * line.details.chars().count() as f64)
        .fold(240.0, f64::max);
    let x = |percent: f64| left + PLOT * percent / 100.0;
    let (columns, bottom) = (
        [110.0, 260.0, 340.0].map(|end| x(100.0) + end),
        TOP + LINE * rows.len() as f64,
    );
    let text = |x: f64, y: f64, style: &str, words: &str| {
        format!(
            r#"<text x="{x:.1}" y="{y:.1}" {style}>{}</text>"#,
            escaped(words)
        )
    };
    let mut parts = vec![
        text(16.0, 26.0, r#"font-size="16" font-weight="bold""#, TITLE),
        text(16.0, 44.0, NOTE, &table.caption),
    ];
    for (at, label) in &table.ticks {
        parts.push(format!(
            r##"<path d="M{:.1} {TOP}V{bottom}" stroke="#d5d9de"/>"##,
            x(*at)
        ));
        parts.push(text(
            x(*at),
            TOP - 6.0,
            &format!(r#"{NOTE} text-anchor="middle""#),
            label,
        ));
    }
    parts.extend(columns.iter().zip(HEADS).map(|(end, head)| {
        text(
            *end,
            TOP - 6.0,
            &format!(r#"{NOTE} text-anchor="end""#),
            head,
        )
    }));
    for (place, line) in table.lines.iter().enumerate() {
        let y = TOP + LINE * (place as f64 + 0.5);
        // A line divides two measurements.
        if place > 0 && table.lines[place - 1].id.0 != line.id.0 {
            parts.push(format!(
                r##"<path d="M16 {}H{:.1}" stroke="#818c97"/>"##,
                y - LINE / 2.0,
                columns[2]
            ));
        }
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
        parts.extend(
            columns
                .iter()
                .zip(&line.figures)
                .map(|(end, figure)| text(*end, y + 5.0, r#"text-anchor="end""#, figure)),
        );
    }
    let (width, mut height) = (columns[2].ceil() + 16.0, bottom + 24.0);
    for note in notes(rows) {
        parts.push(text(16.0, height, NOTE, note));
        height += 17.0;
    }
    format!(
        r##"<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" font-family="sans-serif" font-size="14" fill="#14191d">
<title>{TITLE}</title>
<rect width="{width}" height="{height}" fill="#fff"/>
{}
</svg>
"##,
        parts.join("\n")
    )
}

#[test]
fn files_have_each_trial_and_claim_no_unread_write() {
    use model::measure::{conditions::Conditions, fault::Failure, row::Discarded};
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
    let text = csv(&rows);
    let column =
        |place| Vec::from_iter(text.lines().map(|line| line.split(',').nth(place).unwrap()));
    assert_eq!(column(4), ["wait_ms", "700", "900", "", ""]);
    assert_eq!(column(26)[4], "\"cluster -A1\"");
    assert!(
        markdown(&rows)
            .contains("| 0.90 s | – | ? | 0 | 0.70 s, 0.90 s, until repaired, not counted |")
    );
    rows[0].checked = 40;
    assert!(markdown(&rows).contains("| 0.90 s | – | 0 |"));
    assert_eq!(svg(&rows).matches("<circle").count(), 3);
    rows[0].trials[3].wait_ms = None;
    assert_eq!(svg(&rows).matches("<circle").count(), 2);
}
