//! One line of a history, and where its histories keep keys, values and versions.

use bytes::Bytes;

use super::super::linear::{Call, Position, Return};
use super::read::Unreadable;
use super::syntax::{Form, Parser, is_name};

/// The key of a history's only register.
const REGISTER: &str = "register";

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Invoke,
    Ok,
    Fail,
    Info,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Function {
    Read,
    Write,
    Cas,
}

pub struct Event<'a> {
    pub line: usize,
    /// As it is written.
    pub process: String,
    pub kind: Kind,
    pub function: Function,
    pub key: Option<Form<'a>>,
    pub value: Form<'a>,
    /// Its place in the history, if the file says so.
    pub index: Option<u64>,
    /// In nanoseconds.
    pub time: Option<u64>,
    pub client: Option<String>,
    pub existed: Option<bool>,
    pub position: Option<Position>,
}

impl<'a> Event<'a> {
    /// `None` for what isn't done by a client.
    pub fn of(form: Form<'a>, line: usize) -> Result<Option<Self>, String> {
        let Form::Map(_) = &form else {
            let shown: String = form.to_text().chars().take(40).collect();
            return Err(format!(
                "{shown:?} isn't an operation, such as {{:process 0, :type :invoke, :f :read, :value nil}}"
            ));
        };
        let text = |name: &str| {
            let found = form.get(name).map(Form::to_text);
            found.ok_or(format!("the operation has no :{name}"))
        };
        let number = |name: &str| -> Option<u64> { form.get(name)?.to_text().parse().ok() };
        let process = text("process")?;
        if process.trim_start_matches(':') == "nemesis" {
            return Ok(None);
        }
        let kind = match text("type")?.trim_start_matches(':') {
            "invoke" => Kind::Invoke,
            "ok" => Kind::Ok,
            "fail" => Kind::Fail,
            "info" => Kind::Info,
            other => return Err(format!("the operation has the unknown :type {other}")),
        };
        let function = match text("f")?.trim_start_matches(':') {
            "read" => Function::Read,
            "write" => Function::Write,
            "cas" => Function::Cas,
            other => {
                let reason = "only histories of registers can be checked, with the operations read, write and cas";
                return Err(format!("the operation is {other}: {reason}"));
            }
        };
        let key = form.get("key").cloned();
        let may_have_key = function == Function::Cas && key.is_none();
        let value = match form.get("value").cloned() {
            // The key, the expected value and the new one.
            Some(Form::Vector(mut items)) if may_have_key && items.len() == 3 => {
                let change = Form::Vector(items.split_off(1));
                items.push(change);
                Form::Vector(items)
            }
            other => other.unwrap_or(Form::Nil),
        };
        let position = number("log-index").zip(number("log-term"));
        Ok(Some(Self {
            line,
            process,
            kind,
            function,
            index: number("index"),
            time: number("time"),
            client: form.get("client").map(Form::to_text),
            existed: form.get("existed").map(|it| *it == Form::Atom("true")),
            position: position.map(|(index, term)| Position { index, term }),
            key,
            value,
        }))
    }
}

/// How a history writes keys and values.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Layout {
    keys: Keys,
    /// The value is a pair of version and value, as in Jepsen's test of etcd.
    has_versions: bool,
    /// All keys are strings, so their notation can do without quotes.
    has_plain_keys: bool,
    /// All values are strings or `nil`.
    has_plain_values: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Keys {
    /// There is one register.
    None,
    /// In `:key`.
    Beside,
    /// The value is a pair of key and value, as with `jepsen.independent`.
    Paired,
}

impl Layout {
    /// # Errors
    /// If some operations name their key and others don't.
    pub fn of(events: &[Event]) -> Result<Self, Unreadable> {
        let invoked = || events.iter().filter(|it| it.kind == Kind::Invoke);
        let keys = if let Some(with) = invoked().find(|it| it.key.is_some()) {
            if let Some(without) = invoked().find(|it| it.key.is_none()) {
                let reason = format!(
                    "the operation has no :key, but the one in line {} has",
                    with.line
                );
                return Err(Unreadable::At(without.line, reason));
            }
            Keys::Beside
        } else if invoked().all(|it| it.is_pair(&it.value)) {
            Keys::Paired
        } else {
            Keys::None
        };
        let mut layout = Self {
            keys,
            has_versions: false,
            has_plain_keys: true,
            has_plain_values: true,
        };
        // An operation learns the version only when it ends.
        let is_versioned = |it: &Event| {
            let (_, value) = layout.key_and_value(it);
            it.is_pair(value)
                && value
                    .pair()
                    .is_some_and(|(version, _)| *version == Form::Nil)
        };
        layout.has_versions = invoked().all(is_versioned);
        // A pair of `nil` and value isn't a key with its value, but a version.
        let has_key = |it: &Event| !matches!(layout.key_and_value(it).0, Some(Form::Nil));
        if keys == Keys::Paired && !invoked().any(has_key) {
            (layout.keys, layout.has_versions) = (Keys::None, true);
        }
        let is_plain = |it: &Form| matches!(it, Form::Text(_) | Form::Nil);
        layout.has_plain_keys = events
            .iter()
            .all(|it| layout.key_and_value(it).0.is_none_or(is_plain));
        layout.has_plain_values = events.iter().all(|it| {
            let value = layout.version_and_value(it).1;
            match (it.function, value.pair()) {
                (Function::Cas, Some((from, to))) => is_plain(from) && is_plain(to),
                // An unknown outcome may have a reason in place of the value.
                _ => is_plain(value) || it.kind == Kind::Info || it.kind == Kind::Fail,
            }
        });
        Ok(layout)
    }

    fn key_and_value<'a, 'b>(&self, event: &'b Event<'a>) -> (Option<&'b Form<'a>>, &'b Form<'a>) {
        match (self.keys, event.value.pair()) {
            (Keys::Beside, _) => (event.key.as_ref(), &event.value),
            (Keys::Paired, Some((key, value))) => (Some(key), value),
            _ => (None, &event.value),
        }
    }

    fn version_and_value<'a, 'b>(&self, event: &'b Event<'a>) -> (Option<u64>, &'b Form<'a>) {
        let value = self.key_and_value(event).1;
        match value.pair() {
            Some((version, value)) if self.has_versions => (version.to_text().parse().ok(), value),
            _ => (None, value),
        }
    }

    pub fn key(&self, event: &Event) -> String {
        match self.key_and_value(event).0 {
            Some(key) if self.has_plain_keys => key.to_text(),
            Some(key) => key.notation(),
            None => REGISTER.to_owned(),
        }
    }

    /// What identifies a value, `None` for `nil`.
    pub fn bytes(&self, value: &Form) -> Option<Bytes> {
        let text = match value {
            Form::Nil => return None,
            Form::Text(text) if self.has_plain_values => text.clone().into_owned(),
            other => other.notation(),
        };
        Some(text.into())
    }

    pub fn shown(&self, value: &str) -> String {
        match self.has_plain_values {
            true => super::string(value),
            false => value.to_owned(),
        }
    }

    pub fn shown_key(&self, key: &str) -> Option<String> {
        match (self.keys, self.has_plain_keys) {
            (Keys::None, _) => None,
            (_, true) => Some(super::string(key)),
            (_, false) => Some(key.to_owned()),
        }
    }

    /// A value that someone has typed. Strings may lack their quotes.
    pub fn value_of(&self, typed: &str) -> Option<Bytes> {
        let mut parser = Parser::new(typed);
        let value = match (parser.form(0), parser.skip()) {
            (Ok(Form::Atom("null")), Ok(None)) => Form::Nil,
            (Ok(Form::Atom(word)), Ok(None)) if is_name(word) => Form::Text(word.into()),
            (Ok(form), Ok(None)) => form,
            _ => Form::Text(typed.into()),
        };
        self.bytes(&value)
    }

    pub fn call(&self, event: &Event) -> Result<Call, String> {
        let value = self.version_and_value(event).1;
        Ok(match event.function {
            Function::Read => Call::Get,
            Function::Write => match self.bytes(value) {
                Some(value) => Call::Put { value },
                None => Call::Delete,
            },
            Function::Cas => {
                let pair = value
                    .pair()
                    .and_then(|(from, to)| Some((self.bytes(from), self.bytes(to)?)));
                let (expected, value) = pair.ok_or("a cas needs the :value [expected new]")?;
                Call::Cas { expected, value }
            }
        })
    }

    /// The answer that an event gives to a call, if it gives one.
    pub fn answer(&self, event: &Event, call: &Call) -> Result<Option<Return>, String> {
        let answer = match (call, event.kind) {
            // In tabraft's own histories, a swap that was refused is in the log.
            (Call::Cas { .. }, Kind::Fail) if event.position.is_some() => Return::Swapped(false),
            (_, Kind::Fail | Kind::Info) => return Ok(None),
            (Call::Put { .. }, _) => Return::Put,
            (Call::Cas { .. }, _) => Return::Swapped(true),
            (Call::Get, _) => Return::Value(self.bytes(self.version_and_value(event).1)),
            (Call::Delete, _) => Return::Deleted {
                existed: event
                    .existed
                    .ok_or("a write of nil needs :existed, which says whether there was a value")?,
            },
        };
        Ok(Some(answer))
    }

    /// Where the operation took effect among those of its key. Each update raises the version by
    /// one, and reads of that version follow it.
    pub fn position(&self, event: &Event) -> Option<Position> {
        let version = self.version_and_value(event).0;
        let place = |version: u64| Position {
            index: version
                .saturating_mul(2)
                .saturating_add(u64::from(event.function == Function::Read)),
            term: 0,
        };
        event.position.or(version.map(place))
    }
}

impl Event<'_> {
    /// Whether `value` has something in front of the operation's actual value.
    fn is_pair(&self, value: &Form) -> bool {
        let pair = value.pair();
        match self.function {
            Function::Cas => pair.is_some_and(|(_, value)| value.pair().is_some()),
            Function::Read | Function::Write => pair.is_some(),
        }
    }
}
