//! Finds the events in the text of a history.

use super::event::Event;
use super::read::Unreadable;
use super::syntax::{Form, Parser, Wrong};

const KINDS: [&str; 4] = [":invoke", ":ok", ":fail", ":info"];
/// How the names of Jepsen's loggers begin.
const LOGGER: &str = "jepsen.";

/// Reads all events of clients: one map per line, all maps in a vector or array, or the lines of
/// Jepsen's `history.txt` or of its log.
pub fn events_of(text: &str) -> Result<Vec<Event<'_>>, Unreadable> {
    let mut parser = Parser::new(text);
    let is_data = matches!(parser.skip()?, Some('{' | '[' | '(' | '#'));
    if !is_data && text.lines().any(|it| logged(it).is_some()) {
        return events_of_log(text);
    }
    let end = parser.enter();
    let mut events = Vec::new();
    loop {
        let first = match (parser.skip()?, end) {
            (None, None) => return Ok(events),
            (Some(found), Some(end)) if found == end => return Ok(events),
            (first, _) => first,
        };
        let line = parser.line();
        // All maps may be on one line, so don't look at the rest of theirs.
        let form = match !matches!(first, Some('{' | '#')) && is_of_words(parser.rest_of_line()) {
            true => from_words(&mut parser)?,
            false => parser.form(0)?,
        };
        events.extend(Event::of(form, line).map_err(|it| Unreadable::At(line, it))?);
    }
}

/// A log has other lines, too, such as those of the setup and the analysis.
fn events_of_log(text: &str) -> Result<Vec<Event<'_>>, Unreadable> {
    let mut events = Vec::new();
    for (line, text) in (1..).zip(text.lines()) {
        let wrong = |reason| Unreadable::At(line, reason);
        if text.contains("jepsen.core") && text.contains("Running test") && !events.is_empty() {
            return Err(wrong(
                "another test begins, with new registers: check each test's log by itself".into(),
            ));
        }
        if let Some(words) = logged(text).or(is_numbered(text).then_some(text)) {
            let form = from_words(&mut Parser::new(words)).map_err(|it| wrong(it.reason))?;
            events.extend(Event::of(form, line).map_err(wrong)?);
        }
    }
    Ok(events)
}

/// A client's event in a line such as `INFO jepsen.util - 0 :invoke :read nil`.
fn logged(line: &str) -> Option<&str> {
    // The thread's name may be like a logger's.
    line.match_indices(LOGGER).take(2).find_map(|(at, _)| {
        let (_, rest) = line[at..].split_once(char::is_whitespace)?;
        Some(rest.trim_start().trim_start_matches("- ")).filter(|it| is_numbered(it))
    })
}

fn is_numbered(line: &str) -> bool {
    let process = line.split_whitespace().next();
    process.is_some_and(|it| it.parse::<u64>().is_ok()) && is_of_words(line)
}

/// Whether the line is like `0 :invoke :read nil`.
fn is_of_words(line: &str) -> bool {
    let kind = line.split_whitespace().nth(1);
    kind.is_some_and(|it| KINDS.contains(&it))
}

fn from_words<'a>(parser: &mut Parser<'a>) -> Result<Form<'a>, Wrong> {
    let mut pairs = Vec::new();
    for name in ["process", "type", "f", "value"] {
        pairs.push((Form::Keyword(name), parser.form(0)?));
    }
    // An error may follow.
    parser.skip_line();
    Ok(Form::Map(pairs))
}
