//! Tells the logs of a table from its header, its horizontal rules and its column of node ids.

use super::line::{INDEX_WORDS, Line, NODE_WORDS, has_word, numbered};
use super::split::number;

/// Leaves only the lines that are logs. Returns how many entries come before the first column.
pub fn take_header(lines: &mut Vec<Line>) -> Result<usize, String> {
    lines.retain(|line| !(line.is_rule() && line.text.starts_with('+')));
    let has_names = lines.iter().skip(1).any(|line| !line.name.is_empty());
    let is_underlined = lines.get(1).is_some_and(|line| {
        line.is_rule() && (line.text.contains('|') || line.text.contains("--"))
    });
    let header = lines
        .first()
        .and_then(|line| Header::new(line, has_names || is_underlined));
    let (mut omitted, mut has_name_column) = (0, false);
    if let Some(header) = header {
        omitted = header
            .first_index
            .and_then(|first| first.checked_sub(1))
            .ok_or("The indices must count up, such as 1 2 3, with a line for each node below.")?;
        has_name_column = header.has_corner;
        lines.drain(..=usize::from(is_underlined));
    }
    // Without names, a line of dashes or tabs is an empty log.
    lines.retain(|line| {
        let is_markdown = line.text.contains('|') && line.text.contains("--");
        !(line.is_rule() && (has_names || is_markdown) || has_names && line.text.trim().is_empty())
    });
    if lines.iter().all(|line| line.name.is_empty()) && (has_name_column || begin_with_ids(lines)) {
        lines.iter_mut().for_each(Line::take_name);
    }
    Ok(omitted)
}

struct Header {
    /// `None` if its cells don't count up.
    first_index: Option<usize>,
    /// Whether it has a cell above the nodes' names.
    has_corner: bool,
}

impl Header {
    /// `1 2 3` could be a log, so it is a header only if it `stands_out` from the lines below.
    fn new(line: &Line, stands_out: bool) -> Option<Self> {
        if line.name.is_empty() {
            let after_corner = line
                .entries()
                .strip_prefix(&[""])
                .filter(|_| !line.text.starts_with('-'));
            let cells = after_corner.unwrap_or(line.entries());
            let first_index = counts_from(cells).filter(|_| cells.len() > 1);
            let has_corner = after_corner.is_some();
            let is_header =
                first_index.is_some() && stands_out || has_corner && first_index == Some(1);
            return is_header.then_some(Self {
                first_index,
                has_corner,
            });
        }
        let is_above_nodes = NODE_WORDS
            .split(' ')
            .any(|word| word.eq_ignore_ascii_case(line.name.trim_end_matches('s')));
        let is_header =
            is_above_nodes || has_word(line.name, INDEX_WORDS) && numbered(line.name).is_none();
        // As in `| Server | Log |`.
        let is_title = has_word(line.log, "log term") && !line.log.contains(['|', '\t', ',', ';']);
        is_header.then(|| Self {
            first_index: counts_from(line.entries()).or(is_title.then_some(1)),
            has_corner: is_above_nodes || line.text.contains(['|', '\t']),
        })
    }
}

/// The first of these cells' numbers, if they count up.
fn counts_from(cells: &[&str]) -> Option<usize> {
    let index = |cell: &&str| {
        let labelled = numbered(cell).filter(|_| has_word(cell, INDEX_WORDS));
        let index = labelled
            .map(|(index, _)| index)
            .or_else(|| cell.parse().ok())?;
        u16::try_from(index).ok().map(usize::from)
    };
    let first = index(cells.first()?)?;
    (first..)
        .zip(cells)
        .all(|(wanted, cell)| index(cell) == Some(wanted))
        .then_some(first)
}

/// Whether the lines begin with 1, 2, 3 and so on, and these can't be terms.
fn begin_with_ids(lines: &[Line]) -> bool {
    let falls = |line: &Line| {
        let second = line.cells.get(1).and_then(|cell| number(cell));
        second.is_some() && second < number(line.cells[0])
    };
    let firsts = Vec::from_iter(lines.iter().map(|line| line.cells[0]));
    lines.len() > 2 && counts_from(&firsts) == Some(1) && lines.iter().any(falls)
}
