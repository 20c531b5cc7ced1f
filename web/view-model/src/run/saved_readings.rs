//! The saved form of readings. What several readings share is saved once.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::once::Once;
use crate::history::limits::{clip, keep_in_order, keep_last, moment_or_zero};
use crate::history::readings::{Pair, READINGS_MAX, ROWS_MAX, Reading, Readings, Source};

#[derive(Default, Serialize, Deserialize)]
pub struct Image {
    sources: Vec<Source>,
    pairs: Vec<Pair>,
    pub readings: Vec<ReadingImage>,
    pub forgotten_ms: f64,
}

/// A [`Reading`]. `source` and `rows` are indices into the lists of the image.
#[derive(Serialize, Deserialize)]
pub struct ReadingImage {
    pub from_ms: f64,
    pub to_ms: f64,
    pub source: u32,
    pub rows: Vec<u32>,
    more: bool,
}

impl Image {
    /// The readings recorded until `now_ms`.
    pub fn new(all: &Readings, now_ms: f64) -> Self {
        let (mut sources, mut pairs) = (Vec::new(), Vec::new());
        let (mut asked, mut known) = (Once::new(), Once::new());
        let last = all.readings.len().saturating_sub(1);
        let readings = all
            .readings
            .iter()
            .enumerate()
            .map(|(i, reading)| ReadingImage {
                from_ms: reading.from_ms,
                // The newest reading may still be valid, but a saved one needs an end.
                to_ms: if i == last && all.holds {
                    reading.to_ms.max(now_ms)
                } else {
                    reading.to_ms
                },
                source: asked.place(&reading.source, |asked| {
                    let mut source = asked.clone();
                    clip(&mut source.prefix);
                    sources.push(source);
                }),
                rows: reading
                    .rows
                    .iter()
                    .map(|row| {
                        known.place(row, |shown| {
                            let mut pair = shown.clone();
                            clip(&mut pair.key);
                            clip(&mut pair.value);
                            pairs.push(pair);
                        })
                    })
                    .collect(),
                more: reading.more,
            });
        Self {
            readings: readings.collect(),
            sources,
            pairs,
            forgotten_ms: all.forgotten_ms,
        }
    }

    /// Leaves out the readings that are invalid.
    pub fn readings(mut self) -> Readings {
        for source in &mut self.sources {
            clip(&mut source.prefix);
        }
        for pair in &mut self.pairs {
            clip(&mut pair.key);
            clip(&mut pair.value);
        }
        self.pairs.truncate(READINGS_MAX * ROWS_MAX);
        keep_in_order(&mut self.readings, |reading| {
            (reading.from_ms, reading.to_ms)
        });
        keep_last(&mut self.readings, READINGS_MAX);

        let sources: Vec<_> = self.sources.into_iter().map(Arc::new).collect();
        let pairs: Vec<_> = self.pairs.into_iter().map(Arc::new).collect();
        let reading = |saved: ReadingImage| {
            let rows = saved.rows.iter().map(|at| pairs.get(*at as usize).cloned());
            (saved.rows.len() <= ROWS_MAX).then_some(())?;
            Some(Reading {
                from_ms: saved.from_ms,
                to_ms: saved.to_ms,
                source: sources.get(saved.source as usize)?.clone(),
                rows: rows.collect::<Option<_>>()?,
                more: saved.more,
            })
        };
        Readings {
            readings: self.readings.into_iter().filter_map(reading).collect(),
            holds: false,
            forgotten_ms: moment_or_zero(self.forgotten_ms),
            bytes: pairs.iter().map(|pair| pair.bytes()).sum(),
        }
    }
}
