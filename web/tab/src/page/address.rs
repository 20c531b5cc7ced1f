//! Reads the page's URL, and makes URLs for other tabs.

use std::cell::RefCell;

use browser::frame;
use model::experiments::repeat::link::fragment;
use model::settings::address::{Address, REPEAT, RUN, split};
use model::{ApiError, Change, Code};
use wasm_bindgen::prelude::*;

use super::window;
pub use model::settings::address::with_question;

/// Mail programs and chats may cut links with more characters.
pub const LINK_MAX: usize = 8_192;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = history, js_name = replaceState, catch)]
    fn replace_state(state: JsValue, title: &str, url: &str) -> Result<(), JsValue>;
}

thread_local! {
    /// The steps of the experiment that this page shows.
    static STEPS: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Puts other steps into the page's URL.
pub(crate) fn set_steps(steps: &str) {
    STEPS.set(Some(steps.to_owned()));
    let here = href().unwrap_or_default();
    let without_fragment = here.split('#').next().unwrap_or_default();
    replace(&format!("{without_fragment}{}", fragment(steps)));
}

/// Changes what a reload opens. Browsers may refuse that if it happens too often.
pub fn replace(url: &str) {
    _ = replace_state(JsValue::NULL, "", url);
}

/// Replaces the settings in the page's URL, so that a reload doesn't undo a visitor's change.
pub fn set_settings(settings: &Change) {
    replace(&current().with_settings(settings).write());
}

/// Updates the cluster's size if the page's URL names one, because the tabs that this one opens get a copy of that URL.
pub(crate) fn update_size(nodes: u64) {
    let mut address = current();
    let nodes = nodes.to_string();
    if address.get("nodes").is_some_and(|named| named != nodes) {
        address.set("nodes", &nodes);
        replace(&address.write());
    }
}

/// Changes which nodes this tab's URL names. Without any, the tab hosts what no other does.
pub fn set_host(ids: &[u64]) {
    let mut address = current();
    address.remove(&["host"]);
    if ids.is_empty() {
        address = address.without_node_view();
    } else {
        address.set(
            "host",
            &Vec::from_iter(ids.iter().map(u64::to_string)).join(","),
        );
    }
    replace(&address.write());
}

/// Changes whether a reload shows only this tab's node.
pub(crate) fn set_node_view(is_on: bool) {
    let mut address = current().without_node_view();
    if is_on {
        address.set("view", "node");
    }
    replace(&address.write());
}

/// The other address of a server on this machine, if this page has one of them. The browser stores
/// data for each separately.
pub fn other_name() -> Option<String> {
    let here = web_sys::window()?.location();
    let name = match here.hostname().ok()?.as_str() {
        "127.0.0.1" => "localhost",
        "localhost" => "127.0.0.1",
        _ => return None,
    };
    let port = here.port().ok()?;
    let port = if port.is_empty() {
        port
    } else {
        format!(":{port}")
    };
    Some(format!("{}//{name}{port}", here.protocol().ok()?))
}

/// The page's address. One that can't be read has no parameters.
pub fn current() -> Address {
    Address::read(&href().unwrap_or_default())
}

/// Reads the URL with which the page was opened, and reloads the page when another link replaces it.
pub(crate) fn read_and_watch() -> Address {
    let address = current();
    let first = address.clone();
    STEPS.set(first.get(REPEAT).map(str::to_owned));
    // Browsers keep the page if a new link differs only after the `#`.
    window::on_event("hashchange", move |_| {
        let new = current();
        let has_other_steps = new
            .get(REPEAT)
            .is_some_and(|steps| STEPS.with_borrow(|shown| shown.as_deref() != Some(steps)));
        if has_other_steps
            || new.get(RUN).or(new.get("question")).is_some() && new.settings() != first.settings()
        {
            window::reload();
        }
    });
    address
}

/// Loads a link in this tab, even if it differs from the page's URL only after the `#`.
pub fn open(link: &str) {
    if href().is_ok_and(|here| here.split('#').next() == link.split('#').next()) {
        replace(link);
        window::reload();
    } else if let Some(window) = web_sys::window() {
        crate::error::warn_if_failed("open a link", window.location().assign(link));
    }
}

/// The page's URL with `host` set to one node. Other parameters are kept, except `experiment`.
///
/// # Errors
/// `FRAMED` if a page at that URL couldn't take over the node; `BROWSER` if the page's URL can't be read, here and below.
pub fn for_host(cluster: &str, id: u64) -> Result<String, ApiError> {
    if let Some(address) = frame::own_address_if_apart() {
        let sentence = format!(
            "A new tab cannot take over node {id}. {}",
            frame::sentence(&address)
        );
        return Err(ApiError::new(Code::Framed, sentence));
    }
    url(&for_tab(cluster, &id.to_string()))
}

/// The same with that node's view.
pub(crate) fn for_window(cluster: &str, id: u64) -> Result<String, ApiError> {
    let mut address = Address::read(&for_host(cluster, id)?);
    address.remove(&["open", "measure"]);
    address.set("view", "node");
    url(&address)
}

/// The URL that opens another cluster and hosts it.
pub fn for_cluster(cluster: &str) -> Result<String, ApiError> {
    let mut address = for_tab(cluster, "auto");
    address.remove(&["nodes", "archive", "durability", "question", "answer"]);
    url(&address)
}

fn for_tab(cluster: &str, host: &str) -> Address {
    let mut address = current().without_anchor().without_node_view();
    address.remove(&["experiment", RUN, REPEAT]);
    address.set("cluster", cluster);
    address.set("host", host);
    address
}

/// The URL that makes the page a client of an etcd cluster. It never contains a name or a password.
pub fn for_etcd(endpoints: &[String]) -> Result<String, ApiError> {
    let mut address = Address::default();
    address.set("engine", "etcd");
    address.set("endpoints", &endpoints.join(","));
    url(&address)
}

/// The URL that opens the page with these parameters only, in any browser.
pub fn with(parameters: &[(&str, String)]) -> Result<String, ApiError> {
    url(&Address::link(parameters))
}

/// The page's URL with another query and fragment.
pub fn with_rest(rest: &str) -> Result<String, ApiError> {
    Ok(split(&href()?).0.to_owned() + rest)
}

fn url(address: &Address) -> Result<String, ApiError> {
    with_rest(&address.write())
}

fn href() -> Result<String, ApiError> {
    let window =
        web_sys::window().ok_or_else(|| ApiError::new(Code::Browser, "There is no window."))?;
    window.location().href().map_err(unreadable)
}

fn unreadable(error: wasm_bindgen::JsValue) -> ApiError {
    ApiError::browser(
        "The page's URL could not be read",
        browser::error::message(&error),
    )
}

/// # Errors
/// `BAD_ARGUMENT`: no experiment can have this name.
pub fn experiment_parameter(
    name: Option<&str>,
) -> Result<Option<(&'static str, String)>, ApiError> {
    let name = name
        .map(model::settings::cluster_name)
        .transpose()
        .map_err(|wanted| {
            ApiError::bad_argument(format!("The experiment's name must be {wanted}."))
        })?;
    Ok(name.map(|name| ("experiment", name)))
}
