//! Reads the page's URL, and makes URLs for other tabs.

use browser::frame;
use model::settings::RULE_NAMES;
use model::{ApiError, Code};
use wasm_bindgen::prelude::*;

/// What comes before a simulated run in a link. It is after the `#`, so that it isn't sent to the
/// server.
pub const RUN: &str = "#run=";
/// Some mail programs and chats write it like this. Then the run is a part of the last parameter.
const ESCAPED_RUN: &str = "%23run=";

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = history, js_name = replaceState, catch)]
    fn replace_state(state: JsValue, title: &str, url: &str) -> Result<(), JsValue>;
}

/// Changes what a reload opens. Browsers may refuse that if it happens too often.
pub fn replace(url: &str) {
    _ = replace_state(JsValue::NULL, "", url);
}

/// Removes the rules from the page's URL, so that a reload doesn't bring them back.
pub fn remove_rules() {
    if let Ok(url) = page_without_rules() {
        replace(&url.href());
    }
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

/// The simulated run in the page's URL, if there is one, without the punctuation that may follow a
/// link.
pub fn run() -> Option<String> {
    let href = web_sys::window()?.location().href().ok()?;
    let href = href.replace(ESCAPED_RUN, RUN);
    let (_, run) = href.split_once(RUN)?;
    let is_wanted = |it: char| it.is_ascii_alphanumeric() || it == '-' || it == '_';
    let end = run.find(|it| !is_wanted(it)).unwrap_or(run.len());
    Some(run[..end].to_owned())
}

/// # Errors
/// `BROWSER` if the URL can't be read, here and below.
pub fn parameters() -> Result<Vec<(String, String)>, ApiError> {
    let mut found = Vec::new();
    let entries = js_sys::try_iter(&page()?.search_params()).map_err(unreadable)?;
    for entry in entries.into_iter().flatten() {
        let entry = js_sys::Array::from(&entry.map_err(unreadable)?);
        if let (Some(name), Some(value)) = (entry.get(0).as_string(), entry.get(1).as_string()) {
            let value = value.split(RUN).next().unwrap_or_default();
            found.push((name, value.to_owned()));
        }
    }
    Ok(found)
}

/// The page's URL with `host` set to one node. Other parameters are kept, except `experiment`, and the
/// rules, which may have changed since.
///
/// # Errors
/// `FRAMED` if a page at that URL couldn't take over the node; as [`parameters`].
pub fn for_host(cluster: &str, id: u64) -> Result<String, ApiError> {
    if let Some(address) = frame::own_address_if_apart() {
        let sentence = format!(
            "A new tab cannot take over node {id}. {}",
            frame::sentence(&address)
        );
        return Err(ApiError::new(Code::Framed, sentence));
    }
    let url = page_without_rules()?;
    url.search_params().set("cluster", cluster);
    url.search_params().set("host", &id.to_string());
    url.search_params().delete("experiment");
    Ok(url.href())
}

/// The URL that opens another cluster and hosts it.
pub fn for_cluster(cluster: &str) -> Result<String, ApiError> {
    let url = page()?;
    url.search_params().set("cluster", cluster);
    url.search_params().set("host", "auto");
    url.search_params().delete("nodes");
    url.search_params().delete("experiment");
    Ok(url.href())
}

/// The URL that makes the page a client of an etcd cluster. It never contains a name or a password.
pub fn for_etcd(endpoints: &[String]) -> Result<String, ApiError> {
    let url = page()?;
    url.set_search("");
    url.search_params().set("engine", "etcd");
    url.search_params().set("endpoints", &endpoints.join(","));
    Ok(url.href())
}

/// The URL that opens the page with these parameters only, in any browser.
pub fn with(parameters: &[(&str, String)]) -> Result<String, ApiError> {
    let url = page()?;
    url.set_search("");
    for (name, value) in parameters {
        url.search_params().append(name, value);
    }
    Ok(url.href())
}

/// A link with a question and its answer. They come first, because text after a link may become a part of its end.
pub fn with_question(link: &str, question: &str, answer: &str) -> String {
    let [question, answer] =
        [question, answer].map(|text| String::from(js_sys::encode_uri_component(text)));
    link.replacen('?', &format!("?question={question}&answer={answer}&"), 1)
}

fn page_without_rules() -> Result<web_sys::Url, ApiError> {
    let url = page()?;
    for name in RULE_NAMES {
        url.search_params().delete(name);
    }
    Ok(url)
}

fn page() -> Result<web_sys::Url, ApiError> {
    let window =
        web_sys::window().ok_or_else(|| ApiError::new(Code::Browser, "There is no window."))?;
    let href = window.location().href().map_err(unreadable)?;
    let url = web_sys::Url::new(&href).map_err(unreadable)?;
    url.set_hash("");
    Ok(url)
}

fn unreadable(error: wasm_bindgen::JsValue) -> ApiError {
    ApiError::browser(
        "The page's address could not be read",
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
