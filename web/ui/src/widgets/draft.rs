//! Text that people have begun to type. It outlives its form, and the page too if the tab may store it.

use std::cell::RefCell;

use leptos::prelude::*;

use browser::web_storage;
use model::protocol::storage_keys::session;

thread_local! {
    /// The latest key and text of each field. A frame may have no `sessionStorage`.
    static DRAFTS: RefCell<Vec<(String, String)>> = const { RefCell::new(Vec::new()) };
}

#[derive(Clone, Copy)]
pub struct Draft {
    pub text: RwSignal<String>,
    original: StoredValue<String>,
}

impl Draft {
    /// Resumes the draft of this field about this subject, or else begins with `original`.
    pub fn new(field: &str, subject: &str, original: String) -> Self {
        let key = session::draft(field, subject);
        let draft = Self {
            text: RwSignal::new(load(&key).unwrap_or_else(|| original.clone())),
            original: StoredValue::new(original),
        };
        Effect::new(move |_| store(&key, draft.is_changed().then(|| draft.text.get())));
        draft
    }

    pub fn is_changed(self) -> bool {
        *self.text.read() != *self.original.read_value()
    }

    pub fn discard(self) {
        self.text.set(self.original.get_value());
    }
}

fn load(key: &str) -> Option<String> {
    DRAFTS
        .with_borrow(|all| Some(all.iter().find(|(other, _)| other == key)?.1.clone()))
        .or_else(|| web_storage::session()?.get_item(key).ok()?)
}

fn store(key: &str, text: Option<String>) {
    // If this fails, the draft lasts as long as the page.
    _ = web_storage::session().map(|storage| match &text {
        Some(text) => storage.set_item(key, text),
        None => storage.remove_item(key),
    });
    DRAFTS.with_borrow_mut(|all| {
        all.retain(|(other, _)| other != key);
        all.extend(text.map(|text| (key.to_owned(), text)));
    });
}
