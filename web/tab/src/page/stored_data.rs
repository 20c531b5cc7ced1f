//! Lists and deletes everything that tabraft stores in this browser.

use futures_util::future::join_all;
use js_sys::{Array, Promise, Reflect};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::Storage;

use browser::clock::within;
use browser::lock::{self, Mode};
use browser::web_storage;
use model::ApiError;
pub use model::api::reset::{Deleted, Kept, Left};
use model::protocol::names::{OUR_CACHES, OURS, ROTATION_DATABASE, caches_lock};
use model::protocol::storage_keys::is_ours;
use storage::idb;

/// How many times to look for databases. Some may have been in creation when the deletion started.
const ROUNDS: usize = 3;
/// How long a service worker may take to store a build, in milliseconds.
const KEEPING_MS: u32 = 5_000;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = caches, js_name = keys, catch)]
    fn cache_names() -> Result<Promise, JsValue>;

    #[wasm_bindgen(js_namespace = caches, js_name = delete, catch)]
    fn delete_cache(name: &str) -> Result<Promise, JsValue>;

    #[wasm_bindgen(js_namespace = ["navigator", "serviceWorker"], js_name = getRegistration, catch)]
    fn registration() -> Result<Promise, JsValue>;

    #[wasm_bindgen(js_namespace = ["navigator", "storage"], js_name = estimate, catch)]
    fn estimate() -> Result<Promise, JsValue>;
}

/// # Errors
/// `NO_STORAGE`.
pub async fn list() -> Result<Kept, ApiError> {
    Ok(Kept {
        databases: databases().await?,
        stored: web_storage::local().map_or_else(Vec::new, |it| names(&it)),
        // Pages without service workers have no caches.
        caches: caches().await.unwrap_or_default(),
        bytes: bytes().await,
        other_tabs: 0,
    })
}

/// Deletes everything. Nothing else may be using the data.
pub async fn delete_all() -> Deleted {
    let mut deleted = Deleted::default();
    delete_databases(&mut deleted).await;
    if let Some(storage) = web_storage::local() {
        for name in names(&storage) {
            match storage.remove_item(&name) {
                Ok(()) => deleted.stored.push(name),
                Err(error) => deleted.leave(
                    name,
                    ApiError::browser("It stays", browser::error::message(&error)).message,
                ),
            }
        }
    }
    delete_caches(&mut deleted).await;
    deleted
}

async fn delete_databases(deleted: &mut Deleted) {
    for _ in 0..ROUNDS {
        let found = match databases().await {
            Ok(found) => found,
            Err(error) => return deleted.leave("The databases", error.message),
        };
        let found: Vec<_> = found
            .into_iter()
            .filter(|name| deleted.left.iter().all(|it| it.name != *name))
            .collect();
        if found.is_empty() {
            return;
        }
        let outcomes = join_all(found.iter().map(|name| idb::delete(name))).await;
        for (name, outcome) in found.into_iter().zip(outcomes) {
            match outcome {
                Ok(()) => deleted.databases.push(name),
                Err(error) => deleted.leave(name, error.to_string()),
            }
        }
    }
}

/// Removes the service worker first, and waits until it has stored what it was working on.
async fn delete_caches(deleted: &mut Deleted) {
    match unregister().await {
        Ok(scope) => {
            let name = caches_lock(&scope.unwrap_or_default());
            let _kept = within(lock::acquire(&name, Mode::Wait), KEEPING_MS).await;
        }
        Err(error) => deleted.leave(
            "The service worker",
            ApiError::browser("It stays", browser::error::message(&error)).message,
        ),
    }
    for name in caches().await.unwrap_or_default() {
        let gone = async { JsFuture::from(delete_cache(&name)?).await };
        match gone.await {
            Ok(_) => deleted.caches.push(name),
            Err(error) => deleted.leave(
                name,
                ApiError::browser("It stays", browser::error::message(&error)).message,
            ),
        }
    }
}

/// Removes the service worker and returns its scope, if there was one.
async fn unregister() -> Result<Option<String>, JsValue> {
    // If service workers aren't available, the call fails.
    let Ok(asked) = registration() else {
        return Ok(None);
    };
    let registration = JsFuture::from(asked).await?;
    if registration.is_undefined() {
        return Ok(None);
    }
    let unregister = Reflect::get(&registration, &"unregister".into())?;
    let unregister: js_sys::Function = unregister.dyn_into()?;
    let done: Promise = unregister.call0(&registration)?.dyn_into()?;
    JsFuture::from(done).await?;
    Ok(Reflect::get(&registration, &"scope".into())?.as_string())
}

async fn databases() -> Result<Vec<String>, ApiError> {
    let mut names = idb::names().await?;
    names.retain(|name| name.starts_with(OURS) || name == ROTATION_DATABASE);
    names.sort_unstable();
    Ok(names)
}

async fn caches() -> Result<Vec<String>, JsValue> {
    let names: Array = JsFuture::from(cache_names()?).await?.dyn_into()?;
    let names = names.iter().filter_map(|it| it.as_string());
    Ok(names.filter(|it| it.starts_with(OUR_CACHES)).collect())
}

async fn bytes() -> Option<f64> {
    let told = JsFuture::from(estimate().ok()?).await.ok()?;
    Reflect::get(&told, &"usage".into()).ok()?.as_f64()
}

/// tabraft's keys in this storage.
pub(crate) fn names(storage: &Storage) -> Vec<String> {
    let count = storage.length().unwrap_or(0);
    let keys = (0..count).filter_map(|n| storage.key(n).ok().flatten());
    let mut ours: Vec<_> = keys.filter(|it| is_ours(it)).collect();
    ours.sort_unstable();
    ours
}

/// Forgets what this tab had stored for its own reload.
pub fn forget_session() {
    let Some(session) = web_storage::session() else {
        return;
    };
    for name in names(&session) {
        if let Err(error) = session.remove_item(&name) {
            web_sys::console::warn_2(
                &"tabraft: could not delete what this tab stored for a reload:".into(),
                &error,
            );
        }
    }
}
