//! Keeps changed settings in the browser for the next visit to the same cluster.
//!
//! Only differences from the defaults are kept. At the next visit they override the defaults, but settings in
//! the URL override them: a user who opens a link expects what it says. Overridden settings stay stored. A
//! new cluster of the same name starts without them.
//!
//! Every tab stores all changes that it knows of. So if several tabs change settings at the same time, the
//! last one to write has all changes.

use serde::Serialize;
use wasm_bindgen::JsValue;

use super::Changed;
use crate::cluster::nodes::Nodes;
use crate::page::address;
use browser::clock::wall_ms;
use browser::web_storage;
use model::Change;
use model::settings::Settings;

impl Nodes {
    /// Applies the settings that were kept for this cluster.
    pub(crate) fn restore_settings(&self, identity: u64) {
        // A URL that can't be read names no settings.
        let address = address::parameters().unwrap_or_default();
        let named = address.into_iter().map(|(name, _)| name).collect();
        *self.changed().borrow_mut() = Changed::since(wall_ms(), named);
        let kept =
            web_storage::local().and_then(|s| s.get_item(&self.settings_key()).ok().flatten());
        let Some(kept) = kept else {
            return;
        };
        let ours = format!("{identity:016x} ");
        let Some(text) = kept.strip_prefix(&ours) else {
            return;
        };
        let change = js_sys::JSON::parse(text).ok();
        let change = change.and_then(|it| serde_wasm_bindgen::from_value::<Change>(it).ok());
        let Some(kept) = change else {
            return self.notice("Settings kept for this cluster cannot be read.".into());
        };
        let taken = self
            .changed()
            .borrow_mut()
            .keep(kept, self.named_settings());
        if let Err(wanted) = taken {
            self.notice(format!(
                "Settings kept for this cluster were ignored: {wanted}."
            ));
        }
    }

    /// Stores the differences from the defaults, or deletes the stored settings if there are none.
    pub(crate) fn keep_settings(&self) {
        let (Some(storage), Some(joined)) = (web_storage::local(), self.0.joined.get()) else {
            return;
        };
        // A cluster in this browser may have the same name as one that isn't.
        if self.reset_stage().is_some() || !self.offers().disks {
            return;
        }
        let change = Settings::default().less(&self.changed().borrow().all());
        let key = self.settings_key();
        let kept = match change.is_empty() {
            true => storage.remove_item(&key),
            false => text(&change).and_then(|text| {
                let value = format!("{:016x} {text}", joined.identity);
                storage.set_item(&key, &value)
            }),
        };
        if let Err(error) = kept {
            web_sys::console::warn_2(&"tabraft: could not store the settings:".into(), &error);
        }
    }

    fn settings_key(&self) -> String {
        format!("tabraft:{}:settings", self.name())
    }
}

fn text(change: &Change) -> Result<String, JsValue> {
    let value = change
        .serialize(&serde_wasm_bindgen::Serializer::json_compatible())
        .map_err(JsValue::from)?;
    Ok(js_sys::JSON::stringify(&value)?.into())
}
