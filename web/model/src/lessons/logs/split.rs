//! Splits a text into a line for each node, and a log into cells. Separators within brackets don't count.

const OPENING: [char; 5] = ['(', '[', '{', '<', '⟨'];
const CLOSING: [char; 5] = [')', ']', '}', '>', '⟩'];
const DASHES: &str = "-–—";

/// The characters outside of all brackets, with their positions.
pub fn outside(text: &str) -> impl Iterator<Item = (usize, char)> {
    let mut depth = 0_usize;
    text.char_indices().filter(move |(_, sign)| {
        depth += usize::from(OPENING.contains(sign));
        let is_outside = depth == 0;
        depth = depth.saturating_sub(usize::from(CLOSING.contains(sign)));
        is_outside
    })
}

/// Two separators in a row have an empty part between them, unless they are spaces.
fn split<'a>(text: &'a str, separators: &str) -> Vec<&'a str> {
    let (mut parts, mut from) = (Vec::new(), 0);
    for (at, sign) in outside(text).filter(|(_, sign)| separators.contains(*sign)) {
        parts.push(text[from..at].trim());
        from = at + sign.len_utf8();
    }
    parts.push(text[from..].trim());
    parts.retain(|part| separators != " " || !part.is_empty());
    parts
}

/// Without the brackets around all of it.
pub fn unwrapped(text: &str) -> &str {
    let inner = text
        .trim()
        .strip_prefix(OPENING)
        .and_then(|rest| rest.strip_suffix(CLOSING));
    inner
        .filter(|_| outside(text.trim()).next().is_none())
        .unwrap_or(text)
}

/// Turns quotes, Markdown's emphasis and unusual spaces into spaces, and puts one between `][`.
pub fn plain(text: &str) -> String {
    let mut plain = String::new();
    for sign in text.replace("**", " ").chars() {
        if OPENING.contains(&sign) && plain.ends_with(CLOSING) {
            plain.push(' ');
        }
        plain.push(match sign {
            '\n' | '\r' => '\n',
            '\t' => '\t',
            '│' => '|',
            '─'..='╿' => '+',
            '"' | '`' | '\u{feff}' => ' ',
            _ if sign.is_whitespace() => ' ',
            _ => sign,
        });
    }
    plain
}

pub fn lines(text: &str) -> Vec<&str> {
    let text = unwrapped(text);
    // In a spreadsheet, a line of tabs is a row of empty cells.
    let has_tabs = text.lines().any(|line| line.trim().contains('\t'));
    let has_content = |line: &&str| !line.trim().is_empty() || has_tabs && line.contains('\t');
    let mut lines = Vec::from_iter(
        text.lines()
            .filter(has_content)
            .map(|line| line.trim_matches(' ')),
    );
    if let [only] = lines[..] {
        return logs_in_line(only);
    }
    for margin in ["\t", "- ", "* ", "• "] {
        while !lines.is_empty() && lines.iter().all(|line| line.starts_with(margin)) {
            for line in &mut lines {
                *line = &line[margin.len()..];
            }
        }
    }
    lines
}

fn logs_in_line(line: &str) -> Vec<&str> {
    // A link may have taken along the end of the sentence around it.
    let is_stray =
        |sign| ".,;/| \t".contains(sign) || CLOSING.contains(&sign) && !line.contains(OPENING);
    let line = unwrapped(line.trim_end_matches(is_stray)).trim_start_matches(['|', ' ', '\t']);
    let several = |separators| Some(split(line, separators)).filter(|parts| parts.len() > 1);
    // Commas and spaces usually separate entries, but not in `112 11`, `1 1, 1` or `[1] [1]`.
    let are_logs = |parts: &Vec<&str>| {
        parts.iter().all(|part| part.starts_with(OPENING))
            || parts.iter().all(|part| part.starts_with('1'))
                && (parts[0].len() > 1 && !parts[0].starts_with("10")
                    || parts.iter().any(|part| part.contains(' ')))
    };
    several(";/")
        .or_else(|| named_logs(line))
        .or_else(|| several("|"))
        .or_else(|| several(DASHES))
        .or_else(|| several(",").or_else(|| several(" ")).filter(are_logs))
        .unwrap_or_else(|| vec![line])
}

/// Splits `S1: 1 2, S2: 1` before each name.
fn named_logs(line: &str) -> Option<Vec<&str>> {
    let (mut logs, mut from, mut is_in_log) = (Vec::new(), 0, false);
    for (at, sign) in outside(line) {
        let before = line[from..at].trim_end_matches([' ', '\t', ',', '|', '-']);
        let follows_separator = from + before.len() < at;
        if is_in_log && follows_separator && begins_with_name(&line[at..]) {
            logs.push(before);
            (from, is_in_log) = (at, false);
        }
        is_in_log |= matches!(sign, ':' | '=');
    }
    logs.push(&line[from..]);
    (line.starts_with(char::is_alphabetic) && is_in_log).then_some(logs)
}

pub fn cells(log: &str) -> Vec<&str> {
    let log = unwrapped(log).trim_matches(' ');
    let parts = ["|", "\t", ";", ",", " ", DASHES, "."]
        .into_iter()
        // In `1-11`, the dash may as well separate two logs.
        .filter(|separators| {
            *separators != DASHES || split(log, DASHES).iter().all(|part| part.len() < 2)
        })
        .map(|separators| split(log, separators))
        .find(|parts| parts.len() > 1)
        .unwrap_or_else(|| vec![log]);
    Vec::from_iter(parts.into_iter().map(|part| unwrapped(part).trim()))
}

/// Whether a cell stands for no entry.
pub fn is_blank(cell: &str) -> bool {
    cell.chars().all(|sign| "-–—_∅".contains(sign)) || cell.eq_ignore_ascii_case("empty")
}

/// The page writes term 2 as `t2`.
pub fn number(cell: &str) -> Option<u64> {
    let digits = cell.strip_prefix(['t', 'T']).unwrap_or(cell);
    digits.parse().ok().filter(|_| !digits.starts_with('+'))
}

pub fn begins_with_name(text: &str) -> bool {
    let word = text
        .split(|sign: char| !sign.is_alphanumeric())
        .next()
        .unwrap_or_default();
    word.starts_with(char::is_alphabetic) && number(word).is_none() && !is_blank(word)
}
