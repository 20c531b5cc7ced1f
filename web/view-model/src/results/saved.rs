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
use crate::history::limits::{clip, is_moment, is_text, keep_last};
use model::settings::{Engine, Settings};

/// The most sentences in one part of a row, and the most settings. No row of this build comes close.
const LIST_MAX: usize = 256;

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
    pub fn new(rows: &[Row], history: &History) -> Self {
        let save = |row: &Row| SavedRow {
            number: row.number,
            at_ms: row.at_ms,
            text: RowText::new(row),
            replay_ms: row.replayable_ms(history),
            settings: [settings_before(row), row.settings.as_deref()].map(|it| it.map(parameters)),
        };
        let mut list = Self(rows.iter().map(save).collect());
        // A node's problem comes from another tab, which may have reported anything.
        list.keep_sound();
        list
    }

    /// Keeps the rows whose times and numbers ascend, and cuts them to their limits.
    fn keep_sound(&mut self) {
        let mut last_ms = 0.0;
        let mut last_number = 0;
        self.0.retain(|row| {
            let follows = is_moment(row.at_ms) && last_ms <= row.at_ms && last_number < row.number;
            if follows {
                (last_ms, last_number) = (row.at_ms, row.number);
            }
            follows
        });
        keep_last(&mut self.0, ROWS_MAX);
        self.0.iter_mut().for_each(SavedRow::cut_to_limits);
    }

    pub fn into_rows(mut self) -> Vec<Row> {
        self.keep_sound();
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
        rows.collect()
    }
}

impl SavedRow {
    fn cut_to_limits(&mut self) {
        self.replay_ms.take_if(|at_ms| !is_moment(*at_ms));
        self.text.details.truncate(LIST_MAX);
        self.text.differences.truncate(LIST_MAX);
        self.text.texts().for_each(clip);
        for parameters in self.settings.iter_mut().flatten() {
            parameters.retain(|(name, value)| is_text(name) && is_text(value));
            parameters.truncate(LIST_MAX);
        }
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
fn a_bad_row_costs_no_other_row() {
    use crate::history::limits::TEXT_MAX;

    let row = |number| SavedRow {
        number,
        at_ms: f64::from(number),
        text: RowText::titled(super::words::Kind::Note, "So."),
        replay_ms: None,
        settings: [None, Some(parameters(&Settings::default()))],
    };
    let kept = |change: fn(&mut SavedRow)| {
        let mut list = SavedList(vec![row(2), row(4), row(6)]);
        change(&mut list.0[1]);
        list.keep_sound();
        list.0
    };
    let misplacements: [fn(&mut SavedRow); 3] = [
        |row| row.number = 2,
        |row| row.at_ms = 1.0,
        |row| row.at_ms = f64::INFINITY,
    ];
    for misplace in misplacements {
        assert_eq!(kept(misplace), [row(2), row(6)]);
    }
    let oversized = kept(|row| {
        row.replay_ms = Some(f64::NAN);
        row.text.title = "x".repeat(TEXT_MAX + 1);
        row.text.details = vec![String::new(); LIST_MAX + 1];
        row.settings[0] = Some(vec![Default::default(); LIST_MAX + 1]);
    });
    let cut = &oversized[1];
    assert_eq!((cut.replay_ms, cut.text.title.len()), (None, TEXT_MAX));
    assert_eq!(cut.text.details.len(), LIST_MAX);
    assert_eq!(cut.settings[0].as_ref().map(Vec::len), Some(LIST_MAX));
    let too_many = SavedList((1..=ROWS_MAX as u32 + 1).map(row).collect()).into_rows();
    assert_eq!((too_many.len(), too_many[0].number), (ROWS_MAX, 2));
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
