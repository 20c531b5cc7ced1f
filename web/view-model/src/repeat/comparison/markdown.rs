//! A comparison as Markdown, for a report.

use std::fmt::Write;

use super::{Comparison, HEADS};
use crate::repeat::words;
use crate::results::markdown::{escaped, table};

impl Comparison {
    /// `date` is that of the first run. The rows are those of the runs of one `round`.
    pub fn markdown(&self, date: &str, round: usize) -> String {
        let mut text = format!("## {}\n\n{}\n\n", self.title(), escaped(&self.about(date)));
        let differences = self.differences();
        if !differences.is_empty() {
            _ = writeln!(text, "What differs: {}\n", escaped(&differences.join(" ")));
        }
        _ = writeln!(
            text,
            "| run | {} |\n|---{}|",
            HEADS.join(" | "),
            "|--:".repeat(HEADS.len())
        );
        for side in &self.sides {
            let cells = side.cells().map(|cell| cell.text()).join(" | ");
            _ = writeln!(text, "| {} | {cells} |", escaped(&side.title()));
        }
        _ = writeln!(text, "\n{}", escaped(&self.notes().join(" ")));
        for side in &self.sides {
            let run = side.drawn(round);
            let start = format!("{}. {}", words::start(&run.plan), side.cast(round));
            _ = writeln!(
                text,
                "\n### {}\n\n{}\n",
                escaped(&side.heading(round)),
                escaped(start.trim_end())
            );
            for (position, line) in words::steps(&run.plan).iter().enumerate() {
                _ = writeln!(
                    text,
                    "{}. {}: {}",
                    position + 1,
                    line.time,
                    escaped(&line.text)
                );
            }
            text += &table(&run.rows, &|at_ms| run.time(at_ms));
        }
        text
    }

    pub(super) fn title(&self) -> &'static str {
        match self.pair() {
            Some(_) => "Two experiments on a Raft cluster, compared",
            None => "An experiment on a Raft cluster",
        }
    }

    pub(super) fn about(&self, date: &str) -> String {
        let runs = self.sides.iter().flat_map(|side| &side.runs);
        let mut software = Vec::from_iter(runs.map(|run| run.facts().software.as_str()));
        software.sort_unstable();
        software.dedup();
        format!(
            "Each run had a new cluster of real nodes in a browser. The first was on {date}. tabraft ran as {}.",
            software.join(", and as ")
        )
    }
}
