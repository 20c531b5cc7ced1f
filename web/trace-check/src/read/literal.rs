//! Turns objects that are nearly JSON into JSON: Python's dicts, Ruby's hashes, and the EDN of Maelstrom's log.

use std::iter::Peekable;
use std::str::Chars;

const DEPTH_MAX: usize = 64;

/// `None` if the text isn't one such object. A key without quotes needs a space after its colon, because in Go's
/// `{Term:1 Command:a b}`, nothing says where a value ends.
pub fn to_json(text: &str) -> Option<String> {
    let mut json = String::with_capacity(text.len());
    let mut rest = text.chars().peekable();
    value(&mut rest, &mut json, DEPTH_MAX)?;
    rest.next().is_none().then_some(json)
}

type Rest<'a> = Peekable<Chars<'a>>;

fn value(rest: &mut Rest, json: &mut String, depth: usize) -> Option<()> {
    let depth = depth.checked_sub(1)?;
    match *rest.peek()? {
        '{' => items(rest, json, '}', depth),
        '[' => items(rest, json, ']', depth),
        '(' => items(rest, json, ')', depth),
        '"' | '\'' => string(rest, json),
        _ => word(rest, json, depth),
    }
}

fn items(rest: &mut Rest, json: &mut String, end: char, depth: usize) -> Option<()> {
    rest.next();
    json.push(if end == '}' { '{' } else { '[' });
    let mut is_first = true;
    loop {
        while rest.next_if(|c| c.is_whitespace() || *c == ',').is_some() {}
        if rest.next_if_eq(&end).is_some() {
            json.push(if end == '}' { '}' } else { ']' });
            return Some(());
        }
        if !std::mem::take(&mut is_first) {
            json.push(',');
        }
        if end == '}' {
            key(rest, json)?;
        }
        value(rest, json, depth)?;
    }
}

/// Reads a key and what separates it from its value.
fn key(rest: &mut Rest, json: &mut String) -> Option<()> {
    // Python 2 writes u'text'.
    if rest.clone().take(2).eq(['u', '\'']) {
        rest.next();
    }
    match *rest.peek()? {
        '"' | '\'' => string(rest, json)?,
        ':' | '0'..='9' => quote(&letters(rest), json),
        _ => {
            quote(&letters(rest), json);
            rest.clone().take(2).eq([':', ' ']).then_some(())?;
        }
    }
    json.push(':');
    rest.next_if_eq(&':');
    while rest
        .next_if(|c| c.is_whitespace() || matches!(c, '=' | '>'))
        .is_some()
    {}
    Some(())
}

fn string(rest: &mut Rest, json: &mut String) -> Option<()> {
    let end = rest.next()?;
    let mut text = String::new();
    loop {
        match rest.next()? {
            // Only equality matters, so an escape needn't be understood.
            '\\' => text.push(rest.next()?),
            it if it == end => break,
            it => text.push(it),
        }
    }
    quote(&text, json);
    Some(())
}

fn word(rest: &mut Rest, json: &mut String, depth: usize) -> Option<()> {
    let word = letters(rest);
    match word.as_str() {
        "" => return None,
        // The prefix of a string, or the name of a record.
        _ if matches!(rest.peek(), Some('\'' | '"' | '{')) => return value(rest, json, depth),
        "None" | "nil" | "null" => json.push_str("null"),
        "True" | "true" => json.push_str("true"),
        "False" | "false" => json.push_str("false"),
        _ if word.parse::<serde_json::Number>().is_ok() => json.push_str(&word),
        _ => quote(&word, json),
    }
    Some(())
}

/// A word, without the colon of a keyword.
fn letters(rest: &mut Rest) -> String {
    rest.next_if_eq(&':');
    let is_letter = |c: &char| !c.is_whitespace() && !"{}[]()\"',:=".contains(*c);
    std::iter::from_fn(|| rest.next_if(is_letter)).collect()
}

fn quote(text: &str, json: &mut String) {
    json.push_str(&serde_json::Value::from(text).to_string());
}

#[cfg(test)]
mod tests {
    use super::to_json;

    #[test]
    fn dicts_hashes_and_maps_become_json() {
        let json = r#"{"id":"n'1","vote":null,"log":[[1,true]],"type":"ok"}"#;
        for text in [
            r#"{'id': "n'1", u'vote': None, 'log': [(1, True)], 'type': u'ok',}"#,
            r#"{:id=>"n'1", :vote => nil, :log=>[[1, true]], :type=>:ok}"#,
            r#"{id: "n'1", vote: nil, log: [[1, true]], type: :ok}"#,
            r#"{:id "n'1", :vote nil, :log [[1 true]], :type :ok}"#,
        ] {
            assert_eq!(to_json(text).as_deref(), Some(json), "{text}");
        }
        for text in ["{Term:1 Id:2}", "{'id': }", "{'id': 1", "{'id': 1]"] {
            assert_eq!(to_json(text), None, "{text}");
        }
    }
}
