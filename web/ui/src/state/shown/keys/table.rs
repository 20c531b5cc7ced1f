//! The keys at the moment that is shown. For the past, they are what had been read by then.

use std::sync::Arc;

use leptos::prelude::*;

use super::KeySource;
use crate::widgets::time::time_of_day;
use model::recording::point::{Point, What};
use model::{ApiError, Consistency};
use tabraft::kv::page::Row;
use view_model::history::readings::{Pair, ROWS_MAX, Then};
use view_model::keys::compare::{Marked, Stands};
use view_model::keys::recent::{Listing, by_changes, by_log, is_leader_behind, is_order_known};
use view_model::keys::{past_remark, sentences};
use view_model::replay::WriteProgress;

impl KeySource {
    /// What is known about the keys of the past moment, for `data-claims`.
    pub fn past_claim(self) -> Option<&'static str> {
        self.with_past(|then, _| match then {
            Then::Was(_) => "Was",
            Then::HadBeen(..) => "HadBeen",
            Then::Unread => "Unread",
            Then::Forgotten => "Forgotten",
        })
    }

    /// Calls `read` with what is known about a moment of the past, and its time. `None` for the
    /// present.
    fn with_past<T>(self, read: impl FnOnce(Then<'_>, f64) -> T) -> Option<T> {
        // The keys of a scene are read only after its write.
        let write = self.shown.scene().and_then(|scene| scene.write);
        let until_next_entry = |write: WriteProgress| {
            let is_next = |point: &&Point| matches!(point.what, What::Appended { first, .. } if first > write.index);
            let from_ms = self.shown.past_ms().unwrap_or(0.0);
            let next_ms = self
                .shown
                .history(|history| Some(history.points.after(from_ms).find(is_next)?.at_ms));
            next_ms.unwrap_or_else(browser::clock::cluster_ms)
        };
        let scene_ms = write
            .filter(|write| write.is_committed)
            .map(until_next_entry);
        let at_ms = scene_ms.or_else(|| self.shown.past_ms())?;
        Some(
            self.shown
                .history(|history| read(history.keys_at(at_ms), at_ms)),
        )
    }

    fn past_rows(self) -> Option<Vec<Arc<Pair>>> {
        self.with_past(|then, _| match then {
            Then::Was(reading) | Then::HadBeen(reading, _) => reading.rows.clone(),
            Then::Unread | Then::Forgotten => Vec::new(),
        })
    }

    /// The node whose rows are shown. `None` for the leader.
    pub fn node(self) -> Option<u64> {
        let past = self.with_past(|then, _| match then {
            Then::Was(reading) | Then::HadBeen(reading, _) => reading.source.node,
            Then::Unread | Then::Forgotten => None,
        });
        past.unwrap_or_else(|| self.choice.node.get())
    }

    /// Whether the last answer is from another node than the chosen one, or less fresh than it should be.
    fn is_of_other_choice(self) -> bool {
        let may_be_stale = self.choice.consistency.get() == Consistency::Stale;
        let source = &self.latest.read().source;
        source
            .as_ref()
            .is_some_and(|it| it.node != self.choice.node.get() || it.stale && !may_be_stale)
    }

    /// The keys that begin with the prefix, by name.
    pub fn rows(self) -> Vec<Marked> {
        if let Some(mut rows) = self.past_rows() {
            rows.retain(|row| row.key.starts_with(&*self.prefix.read()));
            return rows.into_iter().map(Marked::plain).collect();
        }
        if self.is_of_other_choice() {
            return Vec::new();
        }
        let compared = self.compares.get().then(|| self.compared.get().rows);
        let plain = || {
            self.latest
                .get()
                .rows
                .into_iter()
                .map(Marked::plain)
                .collect()
        };
        compared.flatten().unwrap_or_else(plain)
    }

    /// The keys, newest first. Their order isn't recorded, so those of the past are by name.
    pub fn newest(self) -> Memo<Vec<Arc<Pair>>> {
        let present = Memo::new(move |before: Option<&Vec<Arc<Pair>>>| {
            let latest = self.latest.read();
            let rows = [&latest.rows[..], &latest.own].concat();
            match &latest.newest {
                Some(newest) => by_log(rows, newest),
                None => by_changes(
                    before.map_or(&[], Vec::as_slice),
                    &rows,
                    &self.typed.get_value(),
                ),
            }
        });
        Memo::new(move |_| self.past_rows().unwrap_or_else(|| present.get()))
    }

    /// The bytes behind the rows of [`Self::newest`]. For the past, only the rows' text was recorded.
    pub fn stored_rows(self) -> Vec<Row> {
        if untrack(|| self.past_rows()).is_some() {
            return Vec::new();
        }
        self.latest.read_untracked().stored.clone()
    }

    /// Describes the keys of [`Self::newest`].
    pub fn listing(self) -> Listing {
        let past = self.with_past(|then, _| match then {
            Then::Was(reading) | Then::HadBeen(reading, _) => Listing {
                source: (*reading.source).clone(),
                count: reading.rows.len(),
                has_more: reading.more,
                is_old: matches!(then, Then::HadBeen(..)),
                ..Listing::default()
            },
            Then::Unread | Then::Forgotten => Listing {
                is_old: true,
                ..Listing::default()
            },
        });
        let mut listing = past.unwrap_or_else(|| {
            let latest = self.latest.read();
            Listing {
                source: latest.source.clone().unwrap_or_default(),
                count: latest.rows.len(),
                has_more: latest.more,
                is_old: self.is_outdated()
                    || latest.source.is_none()
                    || latest.version != self.ask.read().version,
                is_newest_first: is_order_known(
                    &latest.rows,
                    latest.newest.as_deref().unwrap_or_default(),
                ),
                is_sorting_paused: false,
            }
        });
        listing.is_old |= listing.source.node.is_none() && self.shown.status(is_leader_behind);
        listing
    }

    /// Whether the keys can't be read now, so that the rows are old.
    pub fn is_outdated(self) -> bool {
        let fails = self.ask.read().obstacle.is_some() || self.latest.read().error.is_some();
        fails && !self.shown.is_past()
    }

    /// A remark about the rows. An empty table says why it is empty.
    ///
    /// # Errors
    /// That of the last read.
    pub fn remark(self) -> Result<String, ApiError> {
        let prefix = self.prefix.get();
        let past =
            self.with_past(|then, at_ms| past_remark::words(then, at_ms, &prefix, time_of_day));
        if let Some(remark) = past {
            return Ok(remark);
        }
        if let Some(obstacle) = self.ask.get().obstacle {
            let has_rows = !self.latest.read().rows.is_empty() && !self.is_of_other_choice();
            return Ok(obstacle
                + if has_rows {
                    " These values were read earlier."
                } else {
                    ""
                });
        }
        let latest = self.latest.get();
        let is_stale = self.choice.consistency.get() == Consistency::Stale;
        Ok(match latest.error {
            Some((asked, _)) if (asked.node, asked.stale) != (self.choice.node.get(), is_stale) => {
                "Waiting…".to_owned()
            }
            Some((_, error)) => return Err(error),
            None if self.is_of_other_choice() => "Waiting…".to_owned(),
            None if latest.more => {
                format!("Only the first {ROWS_MAX} are shown. Type a longer prefix to see others.")
            }
            None if !latest.rows.is_empty() => String::new(),
            None if prefix.is_empty() => "No keys yet.".to_owned(),
            None => "No key begins with this prefix.".to_owned(),
        })
    }

    /// How the nodes compare, in a sentence, and whether they have diverged.
    pub fn comparison(self) -> (String, bool) {
        match (self.compares.get(), self.shown.is_past()) {
            (false, _) => (String::new(), false),
            (true, false) if self.is_of_other_choice() && !self.is_outdated() => Default::default(),
            (true, false) => self
                .compared
                .with(|compared| (compared.sentence.clone(), compared.alarm)),
            // For the past, only the digests and the rows of one node are known.
            (true, true) => self.shown.status(|status| {
                let reference = self.node().unwrap_or(status.leader);
                let stands = Stands::new(&status.nodes, reference, None);
                stands.map_or_else(Default::default, |stands| {
                    (sentences::past(&stands), stands.alarm())
                })
            }),
        }
    }
}
