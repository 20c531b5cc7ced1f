//! The rows as a recording stores them.
//!
//! A row can outlive the recorded events and the inputs from which it was made. So a recording has each row's sentences, and opens
//! with exactly the list that was saved.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::ROWS_MAX;
use super::conditions::settings_before;
use super::downtime::Downtime;
use super::row::{Cause, Row, RowId};
use super::words::RowText;
use crate::history::History;
use model::settings::{Engine, Settings};

/// The most sentences in one part of a row, and the most settings. No row of this build comes close.
const LIST_MAX: usize = 256;
/// The most bytes in a text. A longer one is cut when it is saved.
const TEXT_MAX: usize = 4_096;

/// What a row of an opened recording has instead of a cause and consequences.
#[derive(Clone, Debug, PartialEq)]
pub struct SavedText {
    pub text: RowText,
    /// When the row's last election was won, if the recording has all events for its replay.
    pub replay_ms: Option<f64>,
    pub settings_before: Option<Settings>,
}

/// Settings as in a URL. They are stored by name, so a new setting doesn't change the format.
type Parameters = Vec<(String, String)>;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct SavedRow {
    number: u32,
    at_ms: f64,
    text: RowText,
    replay_ms: Option<f64>,
    /// The settings just before the row's cause, and just after it.
    settings: [Option<Parameters>; 2],
}

/// Oldest first.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct SavedList(Vec<SavedRow>);

impl SavedList {
    pub fn new(rows: &[Row], history: &History, is_moment: fn(f64) -> bool) -> Self {
        let save = |row: &Row| {
            let mut text = RowText::new(row);
            // A node's problem comes from another tab, which may have reported anything.
            text.texts()
                .for_each(|text| text.truncate(text.floor_char_boundary(TEXT_MAX)));
            SavedRow {
                number: row.number,
                at_ms: row.at_ms,
                text,
                replay_ms: row.replayable_ms(history),
                settings: [settings_before(row), row.settings.as_deref()]
                    .map(|it| it.map(parameters)),
            }
        };
        let mut saved = Vec::from_iter(rows.iter().map(save));
        saved.retain_mut(|row| row.is_sound(is_moment));
        Self(saved)
    }

    /// `None` unless the rows are within the limits, and their times and numbers ascend.
    pub fn into_rows(mut self, is_moment: fn(f64) -> bool) -> Option<Vec<Row>> {
        let is_sound = self.0.len() <= ROWS_MAX
            && self.0.iter_mut().all(|row| row.is_sound(is_moment))
            && self.0.is_sorted_by(|older, newer| {
                older.at_ms <= newer.at_ms && older.number < newer.number
            });
        let mut last_id = RowId::default();
        let rows = self.0.into_iter().map(|row| {
            let [before, after] = row
                .settings
                .map(|it| Some(Settings::from_parameters(it?).0));
            let saved = SavedText {
                text: row.text,
                replay_ms: row.replay_ms,
                settings_before: before,
            };
            Row {
                id: last_id.advance(),
                number: row.number,
                at_ms: row.at_ms,
                cause: Cause::Saved(Arc::new(saved)),
                effects: Vec::new(),
                downtime: Downtime::default(),
                latency: None,
                settings: after.map(Arc::new),
            }
        });
        is_sound.then(|| rows.collect())
    }
}

impl SavedRow {
    fn is_sound(&mut self, is_moment: fn(f64) -> bool) -> bool {
        let are_short = |parameters: &Parameters| {
            let is_short =
                |(name, value): &(String, String)| name.len().max(value.len()) <= TEXT_MAX;
            parameters.len() <= LIST_MAX && parameters.iter().all(is_short)
        };
        self.number > 0
            && is_moment(self.at_ms)
            && self.replay_ms.is_none_or(is_moment)
            && self.text.details.len().max(self.text.differences.len()) <= LIST_MAX
            && self.text.texts().all(|text| text.len() <= TEXT_MAX)
            && self.settings.iter().flatten().all(are_short)
    }
}

impl RowText {
    fn texts(&mut self) -> impl Iterator<Item = &mut String> {
        let figure = self.figure.iter_mut();
        [&mut self.label, &mut self.title]
            .into_iter()
            .chain(&mut self.subject)
            .chain(&mut self.brief)
            .chain(&mut self.details)
            .chain(&mut self.differences)
            .chain(figure.flat_map(|it| [&mut it.value, &mut it.measure, &mut it.caption]))
    }
}

fn parameters(settings: &Settings) -> Parameters {
    let engine = match settings.engine {
        // A URL chooses a room by its code, which isn't a setting.
        Engine::Room => ("room", "saved"),
        other => ("engine", other.name()),
    };
    let all = [(engine.0, engine.1.to_owned())]
        .into_iter()
        .chain(settings.values());
    all.map(|(name, value)| (name.to_owned(), value)).collect()
}

#[test]
fn rows_that_no_tab_can_have_saved_are_refused() {
    let row = |number| SavedRow {
        number,
        at_ms: f64::from(number),
        text: RowText::titled(super::words::Kind::Note, "So."),
        replay_ms: None,
        settings: [None, Some(parameters(&Settings::default()))],
    };
    let is_opened = |change: fn(&mut Vec<SavedRow>)| {
        let mut rows = vec![row(1), row(4)];
        change(&mut rows);
        SavedList(rows).into_rows(f64::is_finite).is_some()
    };
    assert!(is_opened(|_| {}));
    let changes: [fn(&mut Vec<SavedRow>); 8] = [
        |rows| rows[0].number = 0,
        |rows| rows[1].number = 1,
        |rows| rows[0].at_ms = 9.0,
        |rows| rows[1].at_ms = f64::INFINITY,
        |rows| rows[0].replay_ms = Some(f64::NAN),
        |rows| rows[0].text.title = "x".repeat(TEXT_MAX + 1),
        |rows| rows[0].text.details = vec![String::new(); LIST_MAX + 1],
        |rows| rows[0].settings[0] = Some(vec![Default::default(); LIST_MAX + 1]),
    ];
    assert_eq!(changes.map(is_opened), [false; 8]);
    let too_many = SavedList((1..=ROWS_MAX as u32 + 1).map(row).collect());
    assert!(too_many.into_rows(f64::is_finite).is_none());
}

#[test]
fn saved_settings_keep_their_kind_of_cluster() {
    for engine in [Engine::Tabs, Engine::Simulated, Engine::Room] {
        let settings = Settings {
            engine,
            pre_vote: Some(false),
            ..Settings::default()
        };
        assert_eq!(Settings::from_parameters(parameters(&settings)).0, settings);
    }
}

/// If these bytes change, the version of recordings must change too.
#[test]
fn the_format_of_a_row_is_that_of_version_9() {
    use super::words::{Figure, Kind};

    let text = RowText {
        kind: Kind::Note,
        label: "l".to_owned(),
        subject: Some("s".to_owned()),
        title: "t".to_owned(),
        figure: Some(Figure {
            value: "v".to_owned(),
            measure: "m".to_owned(),
            caption: "c".to_owned(),
            tone: crate::write_result::Tone::Bad,
        }),
        brief: Some("b".to_owned()),
        details: vec!["d".to_owned()],
        differences: vec!["e".to_owned()],
    };
    let list = SavedList(vec![SavedRow {
        number: 7,
        at_ms: 2.0,
        text,
        replay_ms: Some(0.0),
        settings: [None, Some(vec![("n".to_owned(), "w".to_owned())])],
    }]);
    let expected = b"\x01\x07\0\0\0\0\0\0\0\x40\x0a\x01l\x01\x01s\x01t\x01\x01v\x01m\x01c\x03\x01\x01b\x01\x01d\x01\x01e\
        \x01\0\0\0\0\0\0\0\0\0\x01\x01\x01n\x01w";
    assert!(tabraft::frame::encode(tabraft::frame::Kind::Run, &list).ends_with(expected));
}
