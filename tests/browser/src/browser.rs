//! Starts a browser with its own profile, drives it through WebDriver, and kills it.
//!
//! A WebDriver session has one current window. Every command locks the session, switches to its window, and
//! keeps the lock until the browser answers. Switching to a tab really hides the others, like a user's click.
//! Start a call that may take long with `Tab::begin`, which polls for the result.

use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::time::Duration;

use anyhow::{Context, Result, anyhow, bail, ensure};
use axum::http::Method;
use serde_json::{Value, json};
use thirtyfour::common::command::FormatRequestData;
use thirtyfour::prelude::*;
use thirtyfour::{Capabilities, RequestData, SessionId, WindowHandle};
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};
use tokio::sync::{MappedMutexGuard, Mutex, MutexGuard};

use crate::display::Display;
pub use crate::kind::Kind;
use crate::processes;
use crate::trace;
use crate::webkit;

/// A running browser and its driver.
struct Session {
    driver: WebDriver,
    process: Child,
    driver_pid: u32,
    /// The virtual screen, for a browser that isn't headless.
    display: Option<Display>,
    /// The window that the browser opened on startup, until a tab uses it.
    first: Option<WindowHandle>,
    /// The window that the driver was last switched to.
    current: Option<WindowHandle>,
}

/// What a browser is started for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// It leaves out work that no test looks at.
    Test,
    /// It works as it does for visitors.
    Measurement,
    /// The same, with animations.
    Animated,
    /// The same, with [`crate::trace`] too.
    Trace,
    /// Chromium with animations and real windows, on a virtual desktop.
    Desktop,
}

/// What Chromium leaves out for [`Purpose::Test`]. Hidden tabs are still throttled.
const LEAN_CHROMIUM: [&str; 6] = [
    // No tab strip and no address bar are drawn. The page has the same size as in a window.
    "--kiosk",
    "--disable-infobars",
    "--screen-info={1320x857}",
    "--disable-extensions",
    // Otherwise the nodes in hidden tabs get little of a busy core.
    "--disable-renderer-backgrounding",
    // Only the busiest functions are optimized. Most pages are closed before that would pay off.
    "--js-flags=--wasm-tiering-budget=200000000",
];

/// The size would also apply to the windows that a page opens.
const NOT_ON_DESKTOP: [&str; 3] = [
    "--headless",
    "--window-size=1320,1000",
    "--force-prefers-reduced-motion",
];

pub struct Browser {
    pub kind: Kind,
    pub(crate) purpose: Purpose,
    /// Contains the profile and the driver's log. The test deletes it.
    folder: PathBuf,
    session: Mutex<Option<Session>>,
    /// Whether a process of it was killed. Pages that are opened later may not get the keyboard's focus.
    pub(crate) was_hurt: AtomicBool,
    /// Chromium's minimum size of text in pixels, from its next start on. Without one, it is 0.
    pub least_text: AtomicU32,
}

impl Browser {
    pub async fn start(kind: Kind, folder: &Path) -> Result<Arc<Self>> {
        Self::start_for(Purpose::Test, kind, folder).await
    }

    pub async fn start_for(purpose: Purpose, kind: Kind, folder: &Path) -> Result<Arc<Self>> {
        kind.found()?;
        std::fs::create_dir_all(folder.join("profile"))?;
        let browser = Self {
            kind,
            purpose,
            folder: folder.to_owned(),
            session: Mutex::new(None),
            was_hurt: AtomicBool::new(false),
            least_text: AtomicU32::new(0),
        };
        browser.restart().await?;
        Ok(Arc::new(browser))
    }

    pub fn profile(&self) -> PathBuf {
        self.folder.join("profile")
    }

    pub fn driver_log(&self) -> PathBuf {
        self.folder.join("driver.log")
    }

    /// The value of `DISPLAY` for its virtual screen.
    pub async fn display(&self) -> Option<String> {
        Some(
            self.session
                .lock()
                .await
                .as_ref()?
                .display
                .as_ref()?
                .name
                .clone(),
        )
    }

    /// Kills one of its processes with SIGKILL. This doesn't need the driver, which may be waiting for a page.
    pub async fn kill_process(&self, pid: u32) -> Result<()> {
        self.was_hurt.store(true, Ordering::Relaxed);
        processes::kill(&[pid]).await
    }

    /// Restarts a killed browser with the same profile.
    pub async fn restart(&self) -> Result<()> {
        let mut session = self.session.lock().await;
        if session.is_some() {
            bail!("the browser is already running");
        }
        *session = Some(self.launch().await?);
        Ok(())
    }

    async fn launch(&self) -> Result<Session> {
        let display = match self.kind {
            Kind::WebKit => Some(Display::start("1400x1000x24").await?),
            _ if self.purpose == Purpose::Desktop => Some(Display::start_desktop().await?),
            _ => None,
        };
        let (mut process, port) = self.start_driver(display.as_ref()).await?;
        let driver_pid = process.id().context("the driver exited at once")?;
        let url = format!("http://127.0.0.1:{port}");
        let capabilities = self.capabilities()?;
        // This is long because a page may have to compile WebAssembly on a busy machine.
        let timeout = Duration::from_secs(180);
        let started = WebDriver::builder(url, capabilities)
            .request_timeout(timeout)
            .await;
        let driver = match started {
            Ok(driver) => driver,
            Err(error) => {
                processes::kill(&processes::of_browser(driver_pid, &self.profile())).await?;
                process.kill().await?;
                return Err(error).with_context(|| format!("starting {}", self.kind.name()));
            }
        };
        driver.set_script_timeout(Duration::from_secs(60)).await?;
        let first = Some(driver.window().await?);
        Ok(Session {
            driver,
            process,
            driver_pid,
            display,
            first,
            current: None,
        })
    }

    /// Starts the driver, with up to three attempts. The port that it chooses may be free for IPv4 but taken
    /// for IPv6, or the other way round, and then the driver exits.
    async fn start_driver(&self, display: Option<&Display>) -> Result<(Child, u16)> {
        if let (Kind::WebKit, Some(display)) = (self.kind, display) {
            return webkit::start_driver(&self.kind.driver()?, display, &self.driver_log()).await;
        }
        let mut started = self.try_driver(display).await;
        for _ in 0..2 {
            if started.is_ok() {
                break;
            }
            started = self.try_driver(display).await;
        }
        started
    }

    /// Starts the driver on a port that it chooses, and reads the port from its output.
    async fn try_driver(&self, display: Option<&Display>) -> Result<(Child, u16)> {
        let (arguments, marker): (&[&str], &str) = match self.kind {
            Kind::Chromium => (&["--port=0"], "started successfully on port "),
            // `firefox_renderer_of` needs system access to ask Firefox for process ids.
            Kind::Firefox => (
                &["--port=0", "--websocket-port=0", "--allow-system-access"],
                "Listening on 127.0.0.1:",
            ),
            Kind::WebKit => bail!("WebKit's driver doesn't print its port"),
        };
        let log = std::fs::File::options()
            .create(true)
            .append(true)
            .open(self.driver_log())?;
        let mut process = Command::new(self.kind.driver()?)
            .args(arguments)
            .envs(display.map(|display| ("DISPLAY", &display.name)))
            .stdout(Stdio::piped())
            .stderr(log.try_clone()?)
            .kill_on_drop(true)
            .spawn()?;
        let mut lines =
            BufReader::new(process.stdout.take().context("the driver has no stdout")?).lines();
        let find_port = async {
            while let Some(line) = lines.next_line().await? {
                if let Some((_, rest)) = line.split_once(marker) {
                    let digits: String = rest.chars().take_while(char::is_ascii_digit).collect();
                    return Ok(digits.parse()?);
                }
            }
            Err(anyhow!("it exited; see {}", self.driver_log().display()))
        };
        let port = tokio::time::timeout(Duration::from_secs(20), find_port)
            .await
            .context("the driver didn't print its port")?
            .context("the driver didn't start")?;
        // Keep reading, or the driver would block on a full pipe.
        tokio::spawn(async move {
            let mut log = tokio::fs::File::from_std(log);
            while let Ok(Some(line)) = lines.next_line().await {
                use tokio::io::AsyncWriteExt;
                let _ = log.write_all(format!("{line}\n").as_bytes()).await;
            }
        });
        Ok((process, port))
    }

    fn capabilities(&self) -> Result<Capabilities> {
        let binary = self.kind.binary()?;
        let profile = self.profile();
        let mut capabilities = match self.kind {
            Kind::Chromium => json!({
                "browserName": "chrome",
                "goog:loggingPrefs": { "browser": "ALL" },
                "goog:chromeOptions": {
                    "binary": binary,
                    // The page for new tabs is a large one.
                    "prefs": { "session": { "restore_on_startup": 4, "startup_urls": ["about:blank"] } },
                    // chromedriver adds these two by default. They turn off the throttling of hidden tabs,
                    // and then the tests would prove nothing about hidden tabs.
                    "excludeSwitches": [
                        "disable-background-timer-throttling",
                        "disable-backgrounding-occluded-windows",
                    ],
                    "args": [
                        // The page gets a little less than this, and has room for all of its panels.
                        "--headless", "--window-size=1320,1000",
                        "--no-sandbox", "--disable-gpu", "--disable-quic",
                        "--no-first-run", "--disable-background-networking",
                        "--disable-component-update", "--disable-sync",
                        "--disable-dev-shm-usage", "--enable-precise-memory-info",
                        // The pop-ups of the address bar would get a process of their own at each start.
                        "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,InitialWebUI",
                        format!("--host-resolver-rules=MAP {} 127.0.0.1", crate::room::HOST),
                        // Animated frames would take a quarter of the processor from the tests.
                        "--force-prefers-reduced-motion",
                        format!("--blink-settings=minimumFontSize={}", self.least_text.load(Ordering::Relaxed)),
                        format!("--user-data-dir={}", profile.display()),
                    ],
                },
            }),
            Kind::WebKit => webkit::capabilities(&binary),
            Kind::Firefox => json!({
                "browserName": "firefox",
                "moz:firefoxOptions": {
                    "binary": self.firefox_launcher(&binary)?,
                    "args": ["-profile", profile, "-headless", "-width", "1320", "-height", "1000"],
                    "prefs": {
                        "ui.prefersReducedMotion": 1,
                        "network.dns.localDomains": crate::room::HOST,
                        // Otherwise Firefox optimizes the whole program of each page and worker.
                        "javascript.options.wasm_optimizingjit": self.purpose != Purpose::Test,
                    },
                },
            }),
        };
        if self.purpose == Purpose::Trace {
            trace::add_to(&mut capabilities);
        }
        if self.purpose == Purpose::Desktop {
            // Without the bar that says that a test controls the browser.
            capabilities["goog:chromeOptions"]["excludeSwitches"] = json!(["enable-automation"]);
        }
        let arguments = capabilities.pointer_mut("/goog:chromeOptions/args");
        if let Some(Value::Array(arguments)) = arguments {
            match self.purpose {
                Purpose::Test => arguments.extend(LEAN_CHROMIUM.map(Value::from)),
                Purpose::Measurement => {}
                Purpose::Desktop => {
                    arguments.retain(|it| !NOT_ON_DESKTOP.iter().any(|other| it == other))
                }
                Purpose::Animated | Purpose::Trace => {
                    arguments.retain(|it| it != "--force-prefers-reduced-motion")
                }
            }
        }
        let Value::Object(map) = capabilities else {
            bail!("the capabilities aren't an object")
        };
        Ok(Capabilities::from(map))
    }

    /// geckodriver sets a variable that makes all of Firefox exit when one of its processes crashes. This
    /// script starts Firefox without it.
    fn firefox_launcher(&self, binary: &Path) -> Result<PathBuf> {
        if cfg!(windows) {
            return Ok(binary.to_owned());
        }
        let path = self.folder.join("firefox.sh");
        let script = format!(
            "#!/bin/sh\nunset MOZ_CRASHREPORTER_SHUTDOWN\nexec '{}' \"$@\"\n",
            binary.display()
        );
        std::fs::write(&path, script)?;
        #[cfg(unix)]
        std::fs::set_permissions(&path, std::os::unix::fs::PermissionsExt::from_mode(0o755))?;
        Ok(path)
    }

    /// The driver. The caller has exclusive access until it drops the guard.
    pub async fn driver(&self) -> Result<MappedMutexGuard<'_, WebDriver>> {
        let session = self.session.lock().await;
        MutexGuard::try_map(session, |it| it.as_mut().map(|it| &mut it.driver))
            .map_err(|_| anyhow!("the browser isn't running"))
    }

    /// The driver, switched to `window`.
    pub async fn driver_at(
        &self,
        window: &WindowHandle,
    ) -> Result<MappedMutexGuard<'_, WebDriver>> {
        let mut session = self.session.lock().await;
        let running = session.as_mut().context("the browser isn't running")?;
        // Switching costs as much as a short script.
        if running.current.as_ref() != Some(window) {
            running.current = None;
            running.driver.switch_to_window(window.clone()).await?;
            running.current = Some(window.clone());
        }
        MutexGuard::try_map(session, |it| it.as_mut().map(|it| &mut it.driver))
            .map_err(|_| anyhow!("the browser isn't running"))
    }

    /// Opens an empty tab in the foreground. It gets its own process if the browser supports that.
    pub async fn new_window(&self) -> Result<WindowHandle> {
        let mut session = self.session.lock().await;
        let session = session.as_mut().context("the browser isn't running")?;
        if let Some(first) = session.first.take() {
            return Ok(first);
        }
        session.current = None;
        // The driver can't open a tab while its current window is one that was killed.
        for window in session.driver.windows().await? {
            if session.driver.switch_to_window(window).await.is_ok() {
                break;
            }
        }
        if self.kind == Kind::WebKit {
            // MiniBrowser never brings another tab to the front, so only a window gets drawn.
            return session
                .driver
                .new_window()
                .await
                .context("opening a window");
        }
        session.driver.new_tab().await.context("opening a tab")
    }

    /// Closes a tab. This also works if its process was killed.
    pub async fn close(&self, window: &WindowHandle) -> Result<()> {
        // The browser would exit with its last tab. Whether an earlier case has left another one must not matter.
        if self.windows().await? == std::slice::from_ref(window) {
            self.new_window().await?;
        }
        let mut session = self.session.lock().await;
        let session = session.as_mut().context("the browser isn't running")?;
        session.current = None;
        let driver = &session.driver;
        // A killed tab may already be missing from the list.
        if driver.windows().await?.contains(window) {
            let switched = driver.switch_to_window(window.clone()).await;
            switched.context("switching to the tab")?;
            driver.close_window().await.context("closing the tab")?;
        }
        let left = driver.windows().await?;
        ensure!(!left.contains(window), "the tab is still there");
        Ok(())
    }

    /// Closes all tabs. An empty one remains, because the browser would exit without any. No test uses that one,
    /// because a page that is opened in it later doesn't have the keyboard's focus.
    pub async fn close_all(&self) -> Result<()> {
        let old = self.windows().await?;
        self.new_window().await?;
        for window in old {
            self.close(&window).await?;
        }
        Ok(())
    }

    pub async fn windows(&self) -> Result<Vec<WindowHandle>> {
        Ok(self.driver().await?.windows().await?)
    }

    /// All processes of the browser, except its driver.
    pub async fn pids(&self) -> Result<Vec<u32>> {
        let session = self.session.lock().await;
        let session = session.as_ref().context("the browser isn't running")?;
        Ok(processes::of_browser(session.driver_pid, &self.profile()))
    }

    /// Kills all processes of the browser at once with SIGKILL, then its driver. The profile is kept, and
    /// `restart` uses it again.
    pub async fn kill(&self) -> Result<()> {
        self.was_hurt.store(true, Ordering::Relaxed);
        let session = self.session.lock().await.take();
        let Session {
            driver,
            mut process,
            driver_pid,
            ..
        } = session.context("the browser isn't running")?;
        // Otherwise dropping the driver would wait for an answer from the dead browser.
        let _ = driver.leak();
        processes::kill(&processes::of_browser(driver_pid, &self.profile())).await?;
        process.kill().await?;
        // Processes that were just being started.
        processes::kill(&processes::of_browser(driver_pid, &self.profile())).await
    }

    /// Lets the browser shut down, like a user who quits it. `restart` uses its profile again.
    pub async fn quit(&self) -> Result<()> {
        let driver = self.driver().await?.clone();
        driver.quit().await?;
        // The driver's process is left.
        self.kill().await
    }

    /// The process that renders `window` and hosts its workers.
    pub async fn renderer_of(&self, window: &WindowHandle) -> Result<u32> {
        match self.kind {
            Kind::Chromium => self.chromium_renderer_of(window).await,
            Kind::Firefox => self.firefox_renderer_of(window).await,
            Kind::WebKit => bail!("killing a content process of WebKit ends the session"),
        }
    }

    /// Chromium reports how much CPU time a tab's process has used, but not its process id. So the tab uses
    /// CPU time until only one process matches the reported time.
    async fn chromium_renderer_of(&self, window: &WindowHandle) -> Result<u32> {
        const TICK: Duration = Duration::from_millis(25);
        let pids = self.pids().await?;
        let driver = self.driver_at(window).await?;
        let cdp = driver.cdp();
        cdp.send_raw("Performance.enable", json!({"timeDomain": "timeTicks"}))
            .await?;
        let mut candidates = processes::renderers(&pids);
        for round in 0..40 {
            let before = processes::renderers(&pids);
            let metrics = cdp.send_raw("Performance.getMetrics", json!({})).await?;
            let after = processes::renderers(&pids);
            let metrics = metrics["metrics"]
                .as_array()
                .context("there are no metrics")?;
            let told = metrics.iter().find(|it| it["name"] == "ProcessTime");
            let told = told
                .and_then(|it| it["value"].as_f64())
                .context("there is no ProcessTime")?;
            let told = Duration::from_secs_f64(told);
            candidates.retain(|pid, _| {
                let (Some(low), Some(high)) = (before.get(pid), after.get(pid)) else {
                    return false;
                };
                *low <= told + TICK && told <= *high + TICK
            });
            match candidates.len() {
                0 => bail!("no renderer has used {told:?} of CPU time: {after:?}"),
                1 => return candidates.into_keys().next().context("unreachable"),
                _ => {}
            }
            let burn = "const end = performance.now() + arguments[0]; \
                        while (performance.now() < end);";
            driver.execute(burn, vec![json!(60 + round)]).await?;
        }
        bail!(
            "can't tell which of the processes {:?} it is",
            candidates.keys()
        )
    }

    async fn firefox_renderer_of(&self, window: &WindowHandle) -> Result<u32> {
        let driver = self.driver_at(window).await?;
        driver.cmd(InContext("chrome")).await?;
        let script = "return gBrowser.selectedBrowser.browsingContext.currentWindowGlobal.osPid";
        let pid = driver.execute(script, vec![]).await;
        driver.cmd(InContext("content")).await?;
        Ok(pid?.convert()?)
    }
}

/// geckodriver's own command that selects where scripts run: in the page (`content`) or in the browser's user
/// interface (`chrome`).
#[derive(Debug)]
struct InContext(&'static str);

impl FormatRequestData for InContext {
    fn format_request(&self, session: &SessionId) -> RequestData {
        RequestData::new(Method::POST, format!("/session/{session}/moz/context"))
            .add_body(json!({ "context": self.0 }))
    }
}
