//! One tab and its `window.tabraft`. `page.rs` adds clicks, typing and reading text.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use thirtyfour::WindowHandle;

use crate::browser::{Browser, Kind, Purpose};
use crate::status::{Agreement, Status, others};
use crate::wait::{CALL_TIMEOUT_MS, SOON, eventually};

/// How long a page may take on a busy machine to load, compile and resolve `tabraft.ready`.
const LOADED: Duration = Duration::from_secs(60);

/// Options for calls that should succeed, however busy the machine is.
fn patient() -> Value {
    json!({ "timeoutMs": SOON.as_millis() as u64 })
}

/// The error that a call of the console API was rejected with.
#[derive(Clone, Debug, serde::Deserialize)]
pub struct ApiError {
    pub code: String,
    pub message: String,
    #[serde(rename = "isError")]
    pub is_error: bool,
}

impl std::fmt::Display for ApiError {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "{} ({})", self.code, self.message)
    }
}

impl std::error::Error for ApiError {}

/// The code of the error that a call was rejected with. Fails if the call succeeded, or if the error isn't as
/// documented.
pub fn code_of<T: std::fmt::Debug>(result: Result<T>) -> Result<String> {
    Ok(error_of(result)?.code)
}

/// The error that a call was rejected with. Fails if the call succeeded, or if the error isn't as documented.
pub fn error_of<T: std::fmt::Debug>(result: Result<T>) -> Result<ApiError> {
    match result {
        Ok(value) => bail!("expected an error, got {value:?}"),
        Err(error) => {
            let Some(api) = error.downcast_ref::<ApiError>() else {
                return Err(error);
            };
            ensure!(
                api.is_error,
                "the call was rejected with a value that isn't an Error: {api}"
            );
            ensure!(
                !api.message.is_empty(),
                "the error {} has no message",
                api.code
            );
            Ok(api.clone())
        }
    }
}

/// Wraps the body of an async function. Its arguments are in `args`.
fn wrapped(body: &str) -> String {
    // Firefox runs scripts in a sandbox with its own `Error`, which differs from the page's.
    format!(
        "(async (args) => {{ {body} }})(arguments[0]).then(\
           (ok) => ({{ ok: ok === undefined ? null : ok }}),\
           (e) => ({{ code: String(e?.code ?? ''), message: String(e?.message ?? e), isError: e instanceof Error || e instanceof window.Error }}))"
    )
}

fn outcome(value: Value) -> Result<Value> {
    match value {
        Value::Object(mut map) if map.contains_key("ok") => Ok(map["ok"].take()),
        other => {
            let error: ApiError = serde_json::from_value(other.clone())
                .with_context(|| format!("the script returned {other}"))?;
            Err(error.into())
        }
    }
}

#[derive(Clone)]
pub struct Tab {
    pub browser: Arc<Browser>,
    pub window: WindowHandle,
}

/// A call that runs in its tab while the browser can execute other commands.
pub struct Started {
    tab: Tab,
    number: u64,
}

impl Started {
    pub async fn is_over(&self) -> Result<bool> {
        let look = "return harness.started[args].over === true";
        Ok(self.tab.run(look, json!(self.number)).await? == json!(true))
    }

    /// Waits for the result.
    pub async fn outcome(self, deadline: Duration) -> Result<Value> {
        eventually("the call to end", deadline, async || {
            ensure!(self.is_over().await?, "it is still running");
            Ok(())
        })
        .await?;
        let look = "return harness.started[args].outcome";
        outcome(self.tab.run(look, json!(self.number)).await?)
    }
}

impl Tab {
    /// Opens `url` in a new tab and waits until `tabraft.ready` resolves.
    pub async fn open(browser: &Arc<Browser>, url: &str) -> Result<Self> {
        let tab = Self::open_blank(browser).await?;
        tab.go_to(url).await?;
        Ok(tab)
    }

    /// Opens another URL of the page in this tab.
    pub async fn go_to(&self, url: &str) -> Result<()> {
        self.navigate(url).await?;
        // In a browser that an earlier test has used, the page may not get the keyboard by itself.
        drop(self.in_front().await?);
        self.ready().await.with_context(|| format!("opening {url}"))
    }

    /// Opens any URL, and doesn't wait for tabraft.
    pub async fn navigate(&self, url: &str) -> Result<()> {
        let driver = self.browser.driver_at(&self.window).await?;
        Ok(driver.goto(url).await?)
    }

    /// Sends a command of Chromium's DevTools protocol.
    pub async fn cdp(&self, command: &str, parameters: Value) -> Result<Value> {
        let driver = self.browser.driver_at(&self.window).await?;
        Ok(driver.cdp().send_raw(command, parameters).await?)
    }

    pub async fn open_blank(browser: &Arc<Browser>) -> Result<Self> {
        let window = browser.new_window().await?;
        Ok(Self {
            browser: browser.clone(),
            window,
        })
    }

    pub async fn ready(&self) -> Result<()> {
        eventually("window.tabraft to be ready", LOADED, async || {
            // The page itself looks again, which is faster than asking it again.
            let look = "for (let left = 100; left > 0 && !window.tabraft?.ready; left--) {\
                            await new Promise((done) => setTimeout(done, 20));\
                        }\
                        return !!window.tabraft?.ready";
            ensure!(
                self.execute(look).await? == json!(true),
                "there is no window.tabraft"
            );
            Ok(())
        })
        .await?;
        // Tests look into closed panels. A measurement gets what a visitor gets.
        let panels = if self.browser.purpose == Purpose::Test {
            "dispatchEvent(new Event('tabraftpanels'));"
        } else {
            ""
        };
        let ready = self
            .execute(&format!("{panels}\nawait tabraft.ready"))
            .await;
        ready.context("tabraft.ready").map(drop)
    }

    /// Runs `body` as an async function with `args`, and waits for its result. If it throws, this returns an
    /// [`ApiError`].
    pub async fn run(&self, body: &str, args: Value) -> Result<Value> {
        let script = format!("{}.then(arguments[1])", wrapped(body));
        let driver = self.browser.driver_at(&self.window).await?;
        let returned = driver.execute_async(script, vec![args]).await?;
        outcome(returned.json().clone())
    }

    /// Does the same and converts the result to `T`.
    pub async fn eval<T: DeserializeOwned>(&self, body: &str, args: Value) -> Result<T> {
        let value = self.run(body, args).await?;
        serde_json::from_value(value.clone()).with_context(|| format!("{body} returned {value}"))
    }

    /// [`Self::run`] without arguments.
    pub async fn execute(&self, body: &str) -> Result<Value> {
        self.run(body, Value::Null).await
    }

    /// [`Self::eval`] without arguments.
    pub async fn query<T: DeserializeOwned>(&self, body: &str) -> Result<T> {
        self.eval(body, Value::Null).await
    }

    /// Starts `body` without waiting for it.
    pub async fn begin(&self, body: &str, args: Value) -> Result<Started> {
        let script = format!(
            "const entry = {{ over: false }};\
             {}.then((outcome) => {{ entry.outcome = outcome; entry.over = true; }});\
             return harness.started.push(entry) - 1;",
            wrapped(body)
        );
        let driver = self.browser.driver_at(&self.window).await?;
        let number = driver.execute(script, vec![args]).await?.convert()?;
        Ok(Started {
            tab: self.clone(),
            number,
        })
    }

    /// Calls `tabraft[function](...args)`.
    pub async fn call(&self, function: &str, args: Value) -> Result<Value> {
        let body = format!("return tabraft.{function}(...args)");
        self.run(&body, args).await
    }

    /// Calls `tabraft[function](id)` for one node after the other.
    pub async fn call_each(
        &self,
        function: &str,
        ids: impl IntoIterator<Item = u64>,
    ) -> Result<()> {
        for id in ids {
            self.call(function, json!([id])).await?;
        }
        Ok(())
    }

    /// Checks that a call is rejected with this code.
    pub async fn refuses(&self, function: &str, args: Value, code: &str) -> Result<()> {
        let call = format!("{function} with {args}");
        let error = error_of(self.call(function, args).await).context(call.clone())?;
        ensure!(error.code == code, "{call}: {error}, not {code}");
        Ok(())
    }

    /// Cuts a node off from the others in a cluster of `nodes`.
    pub async fn isolate(&self, id: u64, nodes: u64) -> Result<()> {
        let sides = json!([[id], others(id, nodes)]);
        self.call("partition", json!([sides])).await.map(drop)
    }

    pub async fn settings(&self) -> Result<Value> {
        self.call("settings", json!([])).await
    }

    pub async fn put(&self, key: &str, value: &str) -> Result<Value> {
        self.call("put", json!([key, value, patient()])).await
    }

    /// Writes a key, and waits until node `id` has stored the write's commit index. The node does that a second later, and
    /// a disk fault that is injected earlier would hit that record.
    pub async fn put_stored(&self, id: u64, key: &str, value: &str) -> Result<()> {
        let index = self.put(key, value).await?["index"].clone();
        eventually("the commit index on the disk", SOON, async || {
            let page = self.call("readDisk", json!([id, { "limit": 1 }])).await?;
            ensure!(page["records"][0]["content"]["hardState"]["commit"] == index);
            Ok(())
        })
        .await
    }

    /// A linearizable read.
    pub async fn get(&self, key: &str) -> Result<Option<String>> {
        Ok(serde_json::from_value(
            self.call("get", json!([key, patient()])).await?,
        )?)
    }

    /// Checks that a linearizable read finds this value.
    pub async fn ensure_value(&self, key: &str, value: &str) -> Result<()> {
        let found = self.get(key).await?;
        let is_right = found.as_deref() == Some(value);
        ensure!(is_right, "{key:?} is {found:?}, not {value:?}");
        Ok(())
    }

    /// Checks that a linearizable read finds no value.
    pub async fn ensure_absent(&self, key: &str) -> Result<()> {
        let found = self.get(key).await?;
        ensure!(found.is_none(), "{key:?} shouldn't exist, but is {found:?}");
        Ok(())
    }

    /// Reads `node`'s own value, which may be old.
    pub async fn get_stale(&self, key: &str, node: u64) -> Result<Option<String>> {
        let options = json!({ "consistency": "stale", "node": node });
        Ok(serde_json::from_value(
            self.call("get", json!([key, options])).await?,
        )?)
    }

    /// Starts a new replica in this tab and adds it to the cluster. Returns its id.
    pub async fn add_node(&self, id: Option<u64>, learner: bool) -> Result<u64> {
        let add = "return tabraft.addNode(args.id ?? undefined, args.options)";
        let options = json!({ "learner": learner, "timeoutMs": CALL_TIMEOUT_MS });
        self.eval(add, json!({ "id": id, "options": options }))
            .await
    }

    /// The texts of all events that this tab knows.
    pub async fn events(&self) -> Result<Vec<String>> {
        let look = "return (await tabraft.events({})).map((it) => it.text)";
        self.query(look).await
    }

    pub async fn status(&self) -> Result<Status> {
        self.query("return tabraft.status()").await
    }

    /// Waits until `count` replicas run with one leader. Returns the leader's id.
    pub async fn healthy(&self, count: usize) -> Result<u64> {
        eventually("a healthy cluster", SOON, async || {
            self.status().await?.ensure_healthy(count)
        })
        .await
    }

    /// Waits until `count` replicas run with one leader and the same contents.
    pub async fn agreement(&self, count: usize) -> Result<Agreement> {
        eventually("equal replicas", SOON, async || {
            self.status().await?.ensure_agreement(count)
        })
        .await
    }

    /// Waits for a leader that isn't in `not`. Returns its id and term.
    pub async fn leader_other_than(&self, not: &[u64]) -> Result<(u64, u64)> {
        eventually("another leader", SOON, async || {
            let status = self.status().await?;
            status.ensure_no_divergence()?;
            let leader = status.node(status.leader)?;
            let leads = leader.role == "leader" && leader.state == "running";
            ensure!(leads && !not.contains(&leader.id), "{status}");
            Ok((leader.id, leader.term))
        })
        .await
    }

    /// Waits until the status meets the condition, and returns it.
    pub async fn sees(
        &self,
        what: &str,
        required: impl Fn(&Status) -> Result<bool>,
    ) -> Result<Status> {
        eventually(what, SOON, async || {
            let status = self.status().await?;
            status.ensure_no_divergence()?;
            ensure!(required(&status)?, "{status}");
            Ok(status)
        })
        .await
    }

    /// Waits until a node is in this state, and returns the status.
    pub async fn sees_state(&self, id: u64, state: &str) -> Result<Status> {
        let what = format!("node {id} to be {state}");
        self.sees(&what, |status| Ok(status.node(id)?.state == state))
            .await
    }

    /// Whether this tab hosts `node`.
    pub async fn hosts(&self, node: u64) -> Result<bool> {
        Ok(self.status().await?.node(node)?.here)
    }

    pub async fn reload(&self) -> Result<()> {
        self.browser
            .driver_at(&self.window)
            .await?
            .refresh()
            .await?;
        self.ready().await
    }

    /// Closes the tab like a user. This also works if the tab's process was killed.
    pub async fn close(&self) -> Result<()> {
        // When a tab is closed, Firefox may stop its scripts anywhere and still run others. So ignore what
        // they report from now on.
        if self.browser.kind == Kind::Firefox && self.answers().await {
            self.execute("harness.closing = true").await?;
        }
        self.browser.close(&self.window).await
    }

    /// Kills the process that renders this tab and hosts its workers with SIGKILL. Returns the process id.
    pub async fn kill_renderer(&self) -> Result<u32> {
        let pid = self.browser.renderer_of(&self.window).await?;
        self.browser.kill_process(pid).await?;
        eventually("the killed tab to stop responding", SOON, async || {
            let alive = self.answers().await;
            ensure!(!alive, "it still responds");
            Ok(())
        })
        .await?;
        Ok(pid)
    }

    /// Whether the tab's page still runs scripts.
    pub async fn answers(&self) -> bool {
        let look = "return typeof harness === 'object'";
        let answer = tokio::time::timeout(Duration::from_secs(5), self.execute(look));
        matches!(answer.await, Ok(Ok(Value::Bool(true))))
    }

    pub async fn screenshot(&self, path: &Path) -> Result<()> {
        if let Some(folder) = path.parent() {
            std::fs::create_dir_all(folder)?;
        }
        Ok(self
            .browser
            .driver_at(&self.window)
            .await?
            .screenshot(path)
            .await?)
    }
}
