//! A parser for EDN, the notation of Clojure and Jepsen. It reads JSON, too.

use std::borrow::Cow;

/// How deep collections may be nested. Histories need three levels.
const DEPTH_MAX: usize = 64;
/// How many items one operation may have, at all levels together. Each takes many times more memory than text.
const ITEMS_MAX: usize = 1_000_000;

/// A piece of data. Lists count as vectors, and tags are left out.
#[derive(Clone, Debug, PartialEq)]
pub enum Form<'a> {
    Nil,
    Text(Cow<'a, str>),
    /// Without its colon.
    Keyword(&'a str),
    /// A number, a boolean, a character or a symbol, as it is written.
    Atom(&'a str),
    Vector(Vec<Self>),
    Set(Vec<Self>),
    Map(Vec<(Self, Self)>),
}

impl Form<'_> {
    /// Looks up a name in a map. In EDN it is a keyword, in JSON a string.
    pub fn get(&self, name: &str) -> Option<&Self> {
        let Self::Map(pairs) = self else {
            return None;
        };
        let found = pairs.iter().find(|(key, _)| match key {
            Self::Keyword(key) => *key == name,
            Self::Text(key) => key == name,
            _ => false,
        })?;
        Some(&found.1)
    }

    pub fn pair(&self) -> Option<(&Self, &Self)> {
        match self {
            Self::Vector(items) => match items.as_slice() {
                [first, second] => Some((first, second)),
                _ => None,
            },
            _ => None,
        }
    }

    /// A string's content, or how anything else is written.
    pub fn to_text(&self) -> String {
        match self {
            Self::Text(text) => text.clone().into_owned(),
            other => other.notation(),
        }
    }

    /// How the data is written. Equal data has the same notation, and different data never has.
    pub fn notation(&self) -> String {
        let all = |items: &[Self]| items.iter().map(Self::notation).collect::<Vec<_>>();
        match self {
            Self::Nil => "nil".to_owned(),
            Self::Text(text) => super::string(text),
            Self::Keyword(name) => format!(":{name}"),
            Self::Atom(word) => number(word).unwrap_or_else(|| (*word).to_owned()),
            Self::Vector(items) => format!("[{}]", all(items).join(" ")),
            Self::Set(items) => {
                let mut items = all(items);
                items.sort_unstable();
                format!("#{{{}}}", items.join(" "))
            }
            Self::Map(pairs) => {
                let pair = |(key, value): &(Self, Self)| {
                    format!("{} {}", key.notation(), value.notation())
                };
                let mut pairs: Vec<String> = pairs.iter().map(pair).collect();
                pairs.sort_unstable();
                format!("{{{}}}", pairs.join(", "))
            }
        }
    }
}

/// Whether the word is none of a number, a boolean and a character.
pub fn is_name(word: &str) -> bool {
    number(word).is_none() && !matches!(word, "true" | "false") && !word.starts_with('\\')
}

/// The usual notation of a number. An integer may have a plus sign or end with `N`, and a decimal
/// number may have an exponent or further zeros.
fn number(word: &str) -> Option<String> {
    let plain = word.strip_prefix('+').unwrap_or(word);
    let whole = plain.strip_suffix('N').unwrap_or(plain);
    let digits = whole.strip_prefix('-').unwrap_or(whole);
    if !digits.starts_with(|it: char| it.is_ascii_digit()) {
        return None;
    }
    if digits.bytes().all(|it| it.is_ascii_digit()) {
        return Some(if digits == "0" { "0" } else { whole }.to_owned());
    }
    let decimal: f64 = plain.parse().ok()?;
    Some(format!("{decimal:?}"))
}

/// Why a text isn't EDN, and where.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wrong {
    pub line: usize,
    pub reason: String,
}

pub struct Parser<'a> {
    text: &'a str,
    at: usize,
    line: usize,
    /// In JSON, colons only separate.
    is_json: bool,
    /// How many items the outermost form has so far.
    items: usize,
}

impl<'a> Parser<'a> {
    pub fn new(text: &'a str) -> Self {
        let mut parser = Self {
            text,
            at: 0,
            line: 1,
            is_json: false,
            items: 0,
        };
        parser.is_json = parser.begins_as_json();
        (parser.at, parser.line) = (0, 1);
        parser
    }

    /// Whether the text begins with an object whose first name is followed by a colon.
    fn begins_as_json(&mut self) -> bool {
        self.take(|it| it.is_whitespace() || it == '[');
        self.next() == Some('{')
            && self.skip() == Ok(Some('"'))
            && self.string().is_ok()
            && self.skip() == Ok(Some(':'))
    }

    /// The current line, beginning with 1.
    pub fn line(&self) -> usize {
        self.line
    }

    /// The rest of the current line.
    pub fn rest_of_line(&self) -> &'a str {
        self.text[self.at..].lines().next().unwrap_or_default()
    }

    pub fn skip_line(&mut self) {
        self.take(|it| it != '\n');
    }

    fn wrong(&self, reason: impl Into<String>) -> Wrong {
        Wrong {
            line: self.line,
            reason: reason.into(),
        }
    }

    fn peek(&self) -> Option<char> {
        self.text[self.at..].chars().next()
    }

    fn next(&mut self) -> Option<char> {
        let found = self.peek()?;
        self.at += found.len_utf8();
        self.line += usize::from(found == '\n');
        Some(found)
    }

    /// Takes characters for as long as they are wanted.
    fn take(&mut self, mut is_wanted: impl FnMut(char) -> bool) -> &'a str {
        let from = self.at;
        while self.peek().is_some_and(&mut is_wanted) {
            self.next();
        }
        &self.text[from..self.at]
    }

    /// Skips spaces, commas, comments and discarded forms. Returns what comes next.
    ///
    /// # Errors
    /// If a discarded form is damaged.
    pub fn skip(&mut self) -> Result<Option<char>, Wrong> {
        self.skip_within(0)
    }

    fn skip_within(&mut self, depth: usize) -> Result<Option<char>, Wrong> {
        loop {
            let is_json = self.is_json;
            self.take(|it| it.is_whitespace() || it == ',' || it == ':' && is_json);
            if self.peek() == Some(';') {
                self.take(|it| it != '\n');
            } else if self.text[self.at..].starts_with("#_") {
                self.at += 2;
                self.form(depth + 1)?;
            } else {
                return Ok(self.peek());
            }
        }
    }

    /// Skips the beginning of a vector or list. Returns what ends it.
    pub fn enter(&mut self) -> Option<char> {
        let end = match self.peek()? {
            '[' => ']',
            '(' => ')',
            _ => return None,
        };
        self.next();
        Some(end)
    }

    /// Reads one form.
    ///
    /// # Errors
    /// If there is none, or if it is damaged.
    pub fn form(&mut self, depth: usize) -> Result<Form<'a>, Wrong> {
        if depth > DEPTH_MAX {
            return Err(self.wrong("the data is nested too deeply"));
        }
        if depth == 0 {
            self.items = 0;
        }
        let Some(first) = self.skip_within(depth)? else {
            return Err(self.wrong("the text ends in the middle of an operation"));
        };
        match first {
            '"' => self.string(),
            '[' | '(' => {
                self.next();
                let end = if first == '[' { ']' } else { ')' };
                Ok(Form::Vector(self.until(end, depth)?))
            }
            '{' => {
                self.next();
                let mut items = self.until('}', depth)?.into_iter();
                let mut pairs = Vec::with_capacity(items.len() / 2);
                while let Some(key) = items.next() {
                    let value = items
                        .next()
                        .ok_or_else(|| self.wrong("a map has a key without a value"))?;
                    pairs.push((key, value));
                }
                Ok(Form::Map(pairs))
            }
            ':' => {
                self.next();
                Ok(Form::Keyword(self.take(is_of_word)))
            }
            '#' => {
                self.next();
                if self.peek() == Some('{') {
                    self.next();
                    return Ok(Form::Set(self.until('}', depth)?));
                }
                // A tag says how to read the next form.
                self.take(is_of_word);
                self.form(depth + 1)
            }
            '\\' => {
                let from = self.at;
                self.next();
                self.next();
                self.take(is_of_word);
                Ok(Form::Atom(&self.text[from..self.at]))
            }
            _ => match self.take(is_of_word) {
                "" => Err(self.wrong(format!("{first:?} is in the wrong place"))),
                "nil" => Ok(Form::Nil),
                "null" if self.is_json => Ok(Form::Nil),
                word => Ok(Form::Atom(word)),
            },
        }
    }

    fn until(&mut self, end: char, depth: usize) -> Result<Vec<Form<'a>>, Wrong> {
        let mut items = Vec::new();
        loop {
            if self.skip_within(depth)? == Some(end) {
                self.next();
                return Ok(items);
            }
            self.items += 1;
            if self.items > ITEMS_MAX {
                return Err(self.wrong(format!("an operation may have at most {ITEMS_MAX} items")));
            }
            items.push(self.form(depth + 1)?);
        }
    }

    fn string(&mut self) -> Result<Form<'a>, Wrong> {
        self.next();
        let plain = self.take(|it| it != '"' && it != '\\');
        if self.peek() == Some('"') {
            self.next();
            return Ok(Form::Text(plain.into()));
        }
        let mut text = plain.to_owned();
        loop {
            text.push_str(self.take(|it| it != '"' && it != '\\'));
            match self.next() {
                Some('"') => return Ok(Form::Text(text.into())),
                Some(_) => text.push(self.escaped()?),
                None => return Err(self.wrong("a string has no end")),
            }
        }
    }

    /// Reads what follows a backslash. A pair of surrogates stands for one character.
    fn escaped(&mut self) -> Result<char, Wrong> {
        Ok(match self.next() {
            Some('n') => '\n',
            Some('r') => '\r',
            Some('t') => '\t',
            Some('b') => '\u{8}',
            Some('f') => '\u{c}',
            Some(same @ ('"' | '\\' | '/')) => same,
            Some('u') => {
                let first = self.unit()?;
                let is_half = (0xd800..0xdc00).contains(&first);
                let mut units = vec![first];
                if is_half && self.text[self.at..].starts_with("\\u") {
                    self.at += 2;
                    units.push(self.unit()?);
                }
                let mut decoded = char::decode_utf16(units);
                let found = decoded.next().and_then(Result::ok);
                found.unwrap_or(char::REPLACEMENT_CHARACTER)
            }
            _ => return Err(self.wrong("a string contains an unknown escape")),
        })
    }

    fn unit(&mut self) -> Result<u16, Wrong> {
        let digits = self.text.get(self.at..self.at + 4);
        let unit = digits.and_then(|it| u16::from_str_radix(it, 16).ok());
        let unit = unit.ok_or_else(|| self.wrong("\\u needs four hexadecimal digits"))?;
        self.at += 4;
        Ok(unit)
    }
}

fn is_of_word(c: char) -> bool {
    !c.is_whitespace()
        && !matches!(
            c,
            ',' | ';' | '"' | '(' | ')' | '[' | ']' | '{' | '}' | '\\'
        )
}
