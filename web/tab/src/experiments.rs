//! The library of experiments. They are JavaScript of the page (`www/experiments`): scripts for
//! `window.tabraft` that a user could have written.

use js_sys::Promise;
use serde::Deserialize;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

use model::{ApiError, Code};

/// The event that the library sends when it has changed.
pub const CHANGED: &str = "tabraftexperiments";

/// `Tabraft.Tell` in `www/tabraft.d.ts`.
type Tell = dyn FnMut(usize, String, String, Option<String>, JsValue);

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = tabraftExperiments, js_name = list, catch)]
    fn library() -> Result<JsValue, JsValue>;

    #[wasm_bindgen(js_namespace = tabraftExperiments, js_name = run, catch)]
    fn run_it(
        id: &str,
        by_itself: bool,
        tell: &Closure<Tell>,
        paced: bool,
    ) -> Result<Promise, JsValue>;

    #[wasm_bindgen(js_namespace = tabraftExperiments, js_name = next, catch)]
    fn next_it() -> Result<(), JsValue>;

    #[wasm_bindgen(js_namespace = tabraftExperiments, js_name = help, catch)]
    fn help_it() -> Result<(), JsValue>;

    #[wasm_bindgen(js_namespace = tabraftExperiments, js_name = stop, catch)]
    fn stop_it() -> Result<(), JsValue>;

    #[wasm_bindgen(js_namespace = tabraftExperiments, js_name = waiting, catch)]
    fn waiting_it() -> Result<Option<String>, JsValue>;

    #[wasm_bindgen(js_namespace = tabraftExperiments, js_name = ongoing, catch)]
    fn ongoing_it() -> Result<Option<String>, JsValue>;

    #[wasm_bindgen(js_namespace = tabraftExperiments, js_name = cutShort, catch)]
    fn cut_short_it() -> Result<Option<String>, JsValue>;
}

/// An experiment that hasn't been started.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Experiment {
    pub id: String,
    pub title: String,
    pub about: String,
    /// The page's URL with a separate cluster for this experiment.
    pub link: String,
    /// The same for the course, which uses that cluster again.
    pub lesson: String,
    /// Whether that cluster is the open one.
    pub is_lesson: bool,
    /// Whether it needs a separate cluster and this isn't one.
    pub elsewhere: bool,
    /// Whether it opens tabs, and goes on in the one that is in front.
    pub portable: bool,
    /// Whether the page moves simulated time itself.
    pub scripted: bool,
    /// Whether it needs no person, and works until it is done or stopped.
    pub stoppable: bool,
    /// What a figure of the paper calls the nodes, from node 1 on.
    pub labels: Vec<String>,
    pub steps: Vec<Step>,
}

/// One step of an experiment.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Step {
    pub taker: Taker,
    /// What the user should do and where, or what the page does. Empty if there is nothing to do.
    pub words: String,
    /// A few words for the list of steps. May be empty.
    pub title: String,
    /// A question to think about before the step. May be empty.
    pub predict: String,
    /// The label of a button that takes the step. May be empty.
    pub button: String,
    /// Whether the replay of its write or election is what the step teaches.
    pub replay: bool,
    /// The terms that matter in this step.
    pub terms: Vec<String>,
}

/// The progress of a running step.
#[derive(Clone, Debug)]
pub enum News {
    /// What is still missing, and the test ids of what the step refers to. `notice` says why the
    /// run went back, and `is_detour` that the cluster must be put right first. While `is_preparing`
    /// is true, the step would miss a person's action.
    Now {
        missing: String,
        at: String,
        notice: String,
        is_detour: bool,
        is_preparing: bool,
    },
    /// What was observed, and why it happened. If that was in another tab, `at_ms` says when, in
    /// milliseconds since the Unix epoch.
    Done {
        seen: String,
        why: String,
        entry: Option<u64>,
        at_ms: Option<f64>,
    },
}

/// Who performs a step when a user goes through an experiment by hand.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Taker {
    Person,
    /// The page has no control for it, or the user couldn't be fast enough.
    Page,
    /// There is only something to watch.
    Nobody,
}

/// What was expected, what was observed, and whether the two agree.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Finding {
    pub theory: String,
    pub seen: String,
    pub holds: bool,
}

/// All experiments; empty until the library is loaded.
pub fn list() -> Vec<Experiment> {
    let Ok(found) = library() else {
        return Vec::new();
    };
    serde_wasm_bindgen::from_value(found).unwrap_or_else(|error| {
        let what = "tabraft: could not read the experiments:";
        web_sys::console::error_2(&what.into(), &error.to_string().into());
        Vec::new()
    })
}

/// Runs an experiment, and calls `tell` with the number and the progress of each step. Unless it
/// runs by itself, the user decides when to go on.
///
/// # Errors
/// `STOPPED`: it was ended, or has moved to another tab. `NO_QUORUM`: a majority has lost its data.
/// `EXPERIMENT`: any other reason why it didn't finish.
pub async fn run(
    id: &str,
    by_itself: bool,
    mut tell: impl FnMut(usize, News) + 'static,
) -> Result<Vec<Finding>, ApiError> {
    let tell = Closure::new(
        move |step, state: String, words, more: Option<String>, details: JsValue| {
            let detail =
                |name: &str| js_sys::Reflect::get(&details, &name.into()).unwrap_or_default();
            let more = more.unwrap_or_default();
            let news = match state.as_str() {
                "done" => News::Done {
                    seen: words,
                    why: more,
                    entry: detail("entry").as_f64().map(|index| index as u64),
                    at_ms: detail("atMs").as_f64(),
                },
                _ => News::Now {
                    missing: words,
                    at: more,
                    notice: detail("notice").as_string().unwrap_or_default(),
                    is_detour: detail("isDetour").is_truthy(),
                    is_preparing: detail("isPreparing").is_truthy(),
                },
            };
            tell(step, news);
        },
    );
    let running = run_it(id, by_itself, &tell, !by_itself).map_err(|error| failed(&error))?;
    let found = JsFuture::from(running).await;
    let found = found.map_err(|error| failed(&error))?;
    serde_wasm_bindgen::from_value(found).map_err(|error| {
        ApiError::new(
            Code::Experiment,
            format!("Its outcome cannot be read: {error}."),
        )
    })
}

/// Makes the page perform the step that is waiting for the user.
///
/// # Errors
/// `EXPERIMENT`: the library isn't loaded.
pub fn help() -> Result<(), ApiError> {
    help_it().map_err(|error| failed(&error))
}

/// Goes on to the next step, or makes the page take the one that it has announced.
///
/// # Errors
/// `EXPERIMENT`: the library isn't loaded.
pub fn next() -> Result<(), ApiError> {
    next_it().map_err(|error| failed(&error))
}

/// Stops the running experiment and undoes its changes.
///
/// # Errors
/// `EXPERIMENT`: the library isn't loaded.
pub fn stop() -> Result<(), ApiError> {
    stop_it().map_err(|error| failed(&error))
}

/// The title of an experiment whose tab has ended, while its changes are being undone.
pub fn cut_short() -> Option<String> {
    // Without the library, there is none.
    cut_short_it().ok().flatten()
}

/// The experiment that this tab should run now: another tab has begun it, or has opened this one for it.
pub fn waiting() -> Option<String> {
    waiting_it().ok().flatten()
}

/// The experiment that is under way in any tab, if it can move between them.
pub fn ongoing() -> Option<String> {
    ongoing_it().ok().flatten()
}

fn failed(error: &JsValue) -> ApiError {
    // A user's script may throw anything.
    let message = match error.dyn_ref::<js_sys::Error>() {
        Some(error) => String::from(error.message()),
        None => error.as_string().unwrap_or_else(|| format!("{error:?}")),
    };
    let name = error.dyn_ref::<js_sys::Error>().map(js_sys::Error::name);
    match name.and_then(|name| name.as_string()).as_deref() {
        Some("Stopped") => ApiError::new(Code::Stopped, "Ended."),
        Some("BeyondRepair") => ApiError::new(Code::NoQuorum, message),
        Some("Moved") => ApiError::new(Code::Stopped, message),
        _ => ApiError::new(Code::Experiment, message),
    }
}
