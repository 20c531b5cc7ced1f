//! Reads the commands of versions 5 and 6, which were saved as words.

use serde::{Deserialize, Deserializer};

use model::recording::command::{Command, CommandAt, Skipped, Write};

#[derive(Deserialize)]
pub struct CommandsV5(#[serde(deserialize_with = "deserialize")] pub Vec<CommandAt>);

pub fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<CommandAt>, D::Error> {
    let old = Vec::<(u64, u64, String)>::deserialize(from)?.into_iter();
    Ok(old
        .map(|(index, term, text)| (index, term, parse(&text).unwrap_or(Command::Text(text))))
        .collect())
}

fn parse(text: &str) -> Option<Command> {
    parse_write(text).or_else(|| match Vec::from_iter(text.splitn(4, ' '))[..] {
        ["term", _, "begins"] | ["empty", "entry"] => Some(Command::NoOp),
        ["new", "client"] => Some(Command::OpenSession),
        ["new", "members"] => Some(Command::ChangeMembers),
        ["voter", id] => id.parse().ok().map(Command::AddVoter),
        ["learner", id] => id.parse().ok().map(Command::AddLearner),
        [id, "leaves"] => id.parse().ok().map(Command::Remove),
        _ => None,
    })
}

fn parse_write(text: &str) -> Option<Command> {
    let (skipped, text) = match text.split_once(": ") {
        Some(("again", rest)) => (Some(Skipped::Retry), rest),
        Some(("ignored", rest)) => (Some(Skipped::Late), rest),
        _ => (None, text),
    };
    let (key, write) = if let Some(key) = text.strip_prefix("delete ") {
        (key, Write::Delete)
    } else if let Some(rest) = text.strip_prefix("if ") {
        let (expected, put) = rest.split_once(": ")?;
        let (key, value) = put.split_once(" = ")?;
        let expected = match expected {
            "absent" => None,
            "empty" => Some(String::new()),
            other => Some(other.to_owned()),
        };
        let value = value.to_owned();
        (key, Write::Cas { expected, value })
    } else {
        let (key, value) = text.split_once(" = ")?;
        (key, Write::Put(value.to_owned()))
    };
    Some(Command::Write {
        key: key.to_owned(),
        write,
        skipped,
    })
}

#[test]
fn old_commands_keep_their_words() {
    for text in [
        "a = b = c",
        "again: delete a",
        "new client",
        "new members",
        "voter 4",
        "learner 4",
        "4 leaves",
    ] {
        assert_eq!(parse(text).unwrap().to_string(), text);
    }
    for (old, new) in [
        ("ignored: if absent: a = ", "ignored: a =  if absent"),
        ("if empty: a = 1", "a = 1 if empty"),
        ("if 1: a = 2", "a = 2 if 1"),
    ] {
        assert_eq!(parse(old).unwrap().to_string(), new);
    }
    assert_eq!(parse("term 2 begins"), Some(Command::NoOp));
}
