//! Stories: steps with a caption each, as `www/story.txt` has them. The page reads that file, and the simulation turns a
//! step's [`Script`] into a [`scene`].

pub mod english;
pub mod question;
pub mod scene;
pub mod words;

use serde::{Deserialize, Serialize};

use self::question::Question;
use self::words::Words;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Story {
    pub id: String,
    pub title: String,
    /// It only counts as finished if its questions were answered.
    pub is_exercise: bool,
    pub steps: Vec<Step>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Step {
    /// The chapter that begins here, if any.
    pub chapter: String,
    /// A new word is between asterisks.
    pub caption: String,
    /// How this cluster differs from Raft, if it does.
    pub note: String,
    /// The label of the button that leads on, and its address after the last step. Both may be empty.
    pub next: String,
    pub link: String,
    /// The address of a report that this fault has really occurred, and its label.
    pub source: Option<(String, String)>,
    /// It is asked over the last picture of the step before.
    pub question: Option<Question>,
    /// What the caption relies on. A test checks these.
    pub facts: Vec<String>,
    pub script: Script,
}

/// What the simulation plays.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Script {
    /// The moves that make the cluster and lead to this step.
    pub before: Vec<Item>,
    pub moves: Vec<Item>,
    /// What is visible.
    pub parts: Vec<Item>,
    pub words: Words,
    /// What the reader has done after taking over.
    pub tried: Option<Vec<String>>,
}

impl Script {
    pub fn shows(&self, part: &str) -> bool {
        self.parts.iter().any(|item| item.text == part)
    }
}

/// A move or a part, as the file has it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Item {
    pub line: usize,
    pub text: String,
}

impl Item {
    pub fn error(&self, reason: &str) -> String {
        line_error(
            self.line,
            &format!("“{}” is not possible. {reason}", self.text),
        )
    }
}

fn line_error(line: usize, reason: &str) -> String {
    format!("Line {line} of story.txt: {reason}")
}

/// What a link asks for, unchecked.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct StoryLink {
    pub story: String,
    pub step: String,
    pub tried: Option<String>,
}

/// The items between commas.
pub fn list(text: &str) -> Vec<String> {
    let items = text.split(',').map(str::trim);
    items
        .filter(|item| !item.is_empty())
        .map(str::to_owned)
        .collect()
}

/// As [`parse`], from UTF-8 or UTF-16.
///
/// # Errors
/// Also if the file has another encoding.
pub fn decode(bytes: &[u8]) -> Result<Vec<Story>, String> {
    parse(
        &tabraft::check::text::decode(bytes, false)
            .map_err(|_| "story.txt has an unknown encoding. Save it as UTF-8.")?,
    )
}

/// Reads lines of `name: value`. `say` begins a step, which continues with the cluster of the one before.
///
/// # Errors
/// Sentences that name the line and the reason.
pub fn parse(text: &str) -> Result<Vec<Story>, String> {
    let (mut stories, mut words) = (Vec::new(), Words::new());
    for (number, line) in (1..).zip(text.trim_start_matches('\u{feff}').lines().map(str::trim)) {
        if !line.is_empty() && !line.starts_with('#') {
            add_line(&mut stories, &mut words, number, line)
                .map_err(|reason| line_error(number, &reason))?;
        }
    }
    if stories.is_empty() || stories.iter().any(|story| story.steps.is_empty()) {
        return Err("A story in story.txt has no steps.".to_owned());
    }
    for step in stories.iter_mut().flat_map(|story| &mut story.steps) {
        step.script.words.clone_from(&words);
    }
    Ok(stories)
}

fn add_line(
    stories: &mut Vec<Story>,
    words: &mut Words,
    number: usize,
    line: &str,
) -> Result<(), String> {
    let (name, value) = line
        .split_once([':', '：'])
        .ok_or("It must begin with a name and a colon, such as “say:”.")?;
    let (name, value) = (name.trim(), value.trim().to_owned());
    match (name, stories.last_mut()) {
        ("word", _) => words.extend(words::parse(&value)?),
        ("story" | "exercise", _) => stories.push(Story {
            id: value,
            is_exercise: name == "exercise",
            ..Story::default()
        }),
        (_, None) => return Err("It must come after a “story:” line.".to_owned()),
        ("title", Some(story)) => story.title = value,
        ("say", Some(story)) => {
            let Step {
                note, mut script, ..
            } = story.steps.last().cloned().unwrap_or_default();
            script.before.append(&mut script.moves);
            story.steps.push(Step {
                caption: value,
                note,
                script,
                ..Step::default()
            });
        }
        ("ask", Some(story)) if story.steps.len() < 2 => {
            return Err("A question needs a step before its own.".to_owned());
        }
        (_, Some(story)) => story
            .steps
            .last_mut()
            .ok_or("It must come after a “say:” line.")?
            .set(number, name, value)?,
    }
    Ok(())
}

impl Step {
    fn set(&mut self, line: usize, name: &str, value: String) -> Result<(), String> {
        let texts = list(&value);
        let items = texts.iter().cloned().map(|text| Item { line, text });
        match name {
            "chapter" => self.chapter = value,
            "note" => self.note = value,
            "next" => self.next = value,
            "link" => self.link = value,
            "source" => {
                let (address, label) = value
                    .split_once(' ')
                    .ok_or("It needs an address and then a label.")?;
                self.source = Some((address.to_owned(), label.to_owned()));
            }
            "ask" => {
                self.question = Some(Question {
                    text: value,
                    ..Question::default()
                })
            }
            "right" | "wrong" | "pick" | "if" => self
                .question
                .as_mut()
                .ok_or("It must come after an “ask:” line.")?
                .set(name, value)?,
            "facts" => self.facts.extend(texts),
            "start" => self.script.before = items.collect(),
            "moves" => self.script.moves.extend(items),
            "show" => self.script.parts.extend(items),
            "hide" => self.script.parts.retain(|part| !texts.contains(&part.text)),
            _ => {
                return Err(format!(
                    "No line begins with “{name}”. The names before the colons stay English."
                ));
            }
        }
        Ok(())
    }
}

#[test]
fn a_file_from_windows_is_read_or_refused() {
    let utf16 = Vec::from_iter(
        "\u{feff}story: a\r\nsay: wählt"
            .encode_utf16()
            .flat_map(u16::to_le_bytes),
    );
    assert_eq!(decode(&utf16).unwrap()[0].steps[0].caption, "wählt");
    assert!(
        decode(b"story: a\r\nsay: w\xe4hlt")
            .unwrap_err()
            .contains("UTF-8")
    );
}

#[test]
fn a_step_continues_the_one_before() {
    let text = "\u{feff}story: a\r\nsay: One: two\r\nstart: s\r\nmoves: m, n\r\nshow: p, q\r\n\r\n# Comment\nsay: Three\nhide: p";
    let steps = &parse(text).unwrap()[0].steps;
    assert_eq!(steps[0].caption, "One: two");
    let before = steps[1]
        .script
        .before
        .iter()
        .map(|item| (item.line, item.text.as_str()));
    assert_eq!(Vec::from_iter(before), [(3, "s"), (4, "m"), (4, "n")]);
    assert!(steps[1].script.shows("q") && !steps[1].script.shows("p"));
    assert!(parse("story: a\nmoves: m").unwrap_err().contains("Line 2"));
}

#[test]
fn any_order_of_lines_is_refused_or_keeps_every_caption() {
    let lines = [
        "story: a",
        "title: b",
        "say: c",
        "moves: ,",
        "ask:",
        "é",
        "word: {=>}{",
        "pick: 1:",
    ];
    for number in 0..8_usize.pow(4) {
        let text = Vec::from_iter((0..4).map(|place| lines[number >> (3 * place) & 7])).join("\n");
        if let Ok(stories) = parse(&text) {
            let steps = stories.iter().flat_map(|story| &story.steps);
            assert_eq!(steps.count(), text.matches("say").count());
        }
    }
}
