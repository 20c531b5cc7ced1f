//! The arguments of calls for nodes: faults, groups and settings.

use js_sys::Array;
use wasm_bindgen::JsCast;

use super::{Arguments, WHOLE_MAX, whole};
use model::archive::ARCHIVE;
use model::settings::{Setting, Values};
use model::worker::inside::{DiskQuery, RECORDS_MAX};
use model::{ApiError, Change, DiskFault, Flapping, LinkFault};

impl Arguments {
    /// The id of a node, or "archive".
    pub fn disk(&self, at: u32) -> Result<u64, ApiError> {
        if self.0.get(at) == "archive" {
            Ok(ARCHIVE)
        } else {
            self.node(at, "id")
        }
    }

    pub fn disk_fault(&self, at: u32) -> Result<DiskFault, ApiError> {
        self.check_names(at, &["delayMs", "failNext", "full"])?;
        Ok(DiskFault {
            delay_ms: self.number(at, "delayMs", DiskFault::HANG_MS)?,
            fail_next: self.whole(at, "failNext", 0.0, 1e6)?.unwrap_or(0.0) as u32,
            full: self.flag(at, "full")?.unwrap_or(false),
        })
    }

    pub fn disk_query(&self, at: u32) -> Result<DiskQuery, ApiError> {
        self.check_names(at, &["before", "limit", "toIndex", "skipPairs"])?;
        let default = DiskQuery::default();
        Ok(DiskQuery {
            before: self
                .whole(at, "before", 0.0, WHOLE_MAX)?
                .map(|seq| seq as u64),
            limit: self
                .whole(at, "limit", 1.0, RECORDS_MAX.into())?
                .map_or(default.limit, |limit| limit as u32),
            to_index: self
                .whole(at, "toIndex", 0.0, WHOLE_MAX)?
                .map(|index| index as u64),
            skip_pairs: Some(
                self.whole(at, "skipPairs", 0.0, u32::MAX.into())?
                    .unwrap_or(0.0) as u32,
            ),
            ..default
        })
    }

    pub fn change(&self, at: u32) -> Result<Change, ApiError> {
        let keys: Vec<_> = Setting::live().map(Setting::key).collect();
        let known: Vec<_> = keys.iter().map(String::as_str).collect();
        self.check_names(at, &known)?;
        let mut change = Change::default();
        for (setting, key) in Setting::live().zip(&keys) {
            let value = match &setting.values {
                Values::Number(bounds, _) => {
                    let (least, most) = (*bounds.start() as f64, *bounds.end() as f64);
                    let number = self.whole(at, key, least, most)?;
                    number.map(|it| it.to_string())
                }
                Values::Decimal(..) if self.option(at, key)?.is_undefined() => None,
                Values::Decimal(most, _) => Some(self.number(at, key, *most)?.to_string()),
                Values::Switch(_) => {
                    let is_on = self.flag(at, key)?;
                    is_on.map(|it| if it { "on" } else { "off" }.to_owned())
                }
                words => {
                    let words = words.choices().into_iter().map(|it| (it, it));
                    let word = self.choice(at, key, &words.collect::<Vec<_>>())?;
                    word.map(str::to_owned)
                }
            };
            if let Some(value) = value {
                change.set(setting, value);
            }
        }
        Ok(change)
    }

    pub fn groups(&self, at: u32) -> Result<Vec<Vec<u64>>, ApiError> {
        let wrong =
            || ApiError::bad_argument("partition takes groups of node ids, such as [[1], [2, 3]].");
        let mut seen = Vec::new();
        let groups = self.0.get(at);
        let groups = groups.dyn_ref::<Array>().ok_or_else(wrong)?;
        let mut found = Vec::new();
        for group in groups.iter() {
            let mut ids = Vec::new();
            for id in group.dyn_ref::<Array>().ok_or_else(wrong)?.iter() {
                let id = whole(&id, "id", 1.0, WHOLE_MAX)? as u64;
                if seen.contains(&id) {
                    return Err(ApiError::bad_argument(format!(
                        "Node {id} is in two groups."
                    )));
                }
                seen.push(id);
                ids.push(id);
            }
            found.push(ids);
        }
        Ok(found)
    }

    pub fn fault(&self, at: u32) -> Result<LinkFault, ApiError> {
        self.check_names(
            at,
            &["lossPct", "duplicatePct", "delayMs", "jitterMs", "flapping"],
        )?;
        let times = self.option(at, "flapping")?;
        let flapping = if times.is_undefined() || times.is_null() {
            None
        } else if times.is_object() {
            Some(Self(Array::of1(&times)).flapping(0)?)
        } else {
            return Err(ApiError::bad_argument(
                "flapping must be an object, such as {downMs: 2000, upMs: 2000}.",
            ));
        };
        Ok(LinkFault {
            loss_pct: self.number(at, "lossPct", 100.0)?,
            duplicate_pct: self.number(at, "duplicatePct", 100.0)?,
            delay_ms: self.number(at, "delayMs", 60_000.0)?,
            jitter_ms: self.number(at, "jitterMs", 60_000.0)?,
            flapping,
        })
    }

    /// `sinceMs` has no effect. It is accepted so that a script can set a fault that `links` has returned.
    pub fn flapping(&self, at: u32) -> Result<Flapping, ApiError> {
        self.check_names(at, &["downMs", "upMs", "sinceMs"])?;
        let (least, most) = Flapping::PHASE_MS.into_inner();
        let time = |name, usual| {
            let ms = self.whole(at, name, least.into(), most.into())?;
            Ok::<_, ApiError>(ms.map_or(usual, |ms| ms as u32))
        };
        Ok(Flapping::new(
            time("downMs", Flapping::USUAL.down_ms)?,
            time("upMs", Flapping::USUAL.up_ms)?,
        ))
    }
}
