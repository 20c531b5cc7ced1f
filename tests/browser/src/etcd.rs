//! Runs an etcd cluster on loopback, normally of three members, with Debian's etcd and mostly its default
//! settings. The processes end with the test or the measurement that started them. Their logs are in a folder
//! of the caller, so that they are still there when a failure is reported.

pub mod imitation;

use std::fs::File;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use base64::prelude::{BASE64_STANDARD as BASE64, Engine};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::process::{Child, Command};

use crate::case::Case;
use crate::http;
use crate::runner::Missing;
use crate::wait::eventually;

const SOON: Duration = Duration::from_secs(30);

struct Member {
    process: Option<Child>,
    client_port: u16,
    peer_port: u16,
    /// All processes of this member append to it.
    log: File,
}

impl Member {
    /// Fails if the process has exited by itself, and adds the exit status to the log.
    fn ensure_alive(&mut self) -> Result<()> {
        if let Some(process) = &mut self.process
            && let Some(status) = process.try_wait()?
        {
            self.process = None;
            writeln!(self.log, "etcd exited by itself ({status})")?;
            bail!("etcd on port {} exited by itself", self.client_port);
        }
        Ok(())
    }
}

impl Drop for Member {
    /// A test that fails drops its members. If one has exited, its log should say so.
    fn drop(&mut self) {
        let _logged = self.ensure_alive();
    }
}

pub struct Trio {
    members: Vec<Member>,
    /// Further arguments for each member.
    more: Vec<String>,
    folder: TempDir,
}

/// The version that `etcd --version` prints, if etcd is installed.
pub fn version() -> Option<String> {
    let output = std::process::Command::new("etcd").arg("--version").output();
    let text = String::from_utf8(output.ok()?.stdout).ok()?;
    let first = text.lines().next()?;
    Some(first.rsplit(' ').next()?.to_owned())
}

/// The members' logs in a folder.
pub fn logs(folder: &Path) -> Vec<PathBuf> {
    let files = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let mut logs: Vec<PathBuf> = files
        .filter(|file| file.file_name().to_string_lossy().starts_with("etcd-"))
        .map(|file| file.path())
        .collect();
    logs.sort();
    logs
}

/// Names each member's log in a folder and quotes its last lines, for the report of a failure.
pub fn quote_logs(folder: &Path) -> String {
    const LINES: usize = 3;
    let mut quote = String::new();
    for path in logs(folder) {
        quote += &format!("\n{} ends with:", path.display());
        let bytes = std::fs::read(&path).unwrap_or_default();
        let text = String::from_utf8_lossy(&bytes);
        for line in text
            .lines()
            .skip(text.lines().count().saturating_sub(LINES))
        {
            quote += &format!("\n  {line:.400}");
        }
    }
    quote
}

impl Trio {
    /// Starts three members. `more` are further arguments, such as `--cors=*`.
    pub async fn start(case: &Case, more: &[&str]) -> Result<Self> {
        Self::of(case, 3, more).await
    }

    /// Does the same for any number of members.
    pub async fn of(case: &Case, count: usize, more: &[&str]) -> Result<Self> {
        Self::logging_to(case.folder(), count, more).await
    }

    /// Does the same outside a test. The members write their logs into the folder `logs`.
    pub async fn logging_to(logs: &Path, count: usize, more: &[&str]) -> Result<Self> {
        ensure!(
            version().is_some(),
            Missing("there is no etcd on PATH: run `make setup`".into())
        );
        let folder = tempfile::Builder::new().prefix("tabraft-etcd-").tempdir()?;
        // Hold all listeners at once, so that the ports are different.
        let mut held = vec![];
        for _ in 0..2 * count {
            held.push(crate::port::listen()?);
        }
        let mut ports = vec![];
        for listener in &held {
            ports.push(listener.local_addr()?.port());
        }
        drop(held);
        let mut members = vec![];
        for (at, pair) in ports.chunks(2).enumerate() {
            // A test may start several clusters, so the name includes the port.
            let log = logs.join(format!("etcd-{}-n{at}.log", pair[0]));
            members.push(Member {
                process: None,
                client_port: pair[0],
                peer_port: pair[1],
                log: File::options().create(true).append(true).open(log)?,
            });
        }
        let mut trio = Self {
            members,
            more: more.iter().map(|it| (*it).to_owned()).collect(),
            folder,
        };
        for at in 0..trio.members.len() {
            trio.run(at)?;
        }
        Ok(trio)
    }

    /// Starts a member, or restarts it with its data.
    pub fn run(&mut self, at: usize) -> Result<()> {
        let peer = |member: &Member| format!("http://127.0.0.1:{}", member.peer_port);
        let all = self.members.iter().enumerate();
        let cluster: Vec<String> = all.map(|(n, it)| format!("n{n}={}", peer(it))).collect();
        let (member, name) = (&self.members[at], format!("n{at}"));
        let client = self.url(at);
        let process = Command::new("etcd")
            .args(["--name", &name, "--logger", "zap", "--log-level", "info"])
            .arg("--data-dir")
            .arg(self.folder.path().join(&name))
            .args([
                "--listen-client-urls",
                &client,
                "--advertise-client-urls",
                &client,
            ])
            .args(["--listen-peer-urls", &peer(member)])
            .args(["--initial-advertise-peer-urls", &peer(member)])
            .args(["--initial-cluster", &cluster.join(",")])
            // With values of 64 KiB, the default quota of two gigabytes would be full within a minute.
            .args(["--quota-backend-bytes", "8589934592"])
            .args(&self.more)
            .stdout(member.log.try_clone()?)
            .stderr(member.log.try_clone()?)
            .kill_on_drop(true)
            .spawn()
            .context("starting etcd")?;
        self.members[at].process = Some(process);
        Ok(())
    }

    /// Changes the client port of a stopped member. It applies from the next start.
    pub fn listen_at(&mut self, at: usize, port: u16) {
        self.members[at].client_port = port;
    }

    /// Sends a member SIGSTOP, or SIGCONT.
    pub fn freeze(&self, at: usize, is_frozen: bool) -> Result<()> {
        let pid = self.members[at]
            .process
            .as_ref()
            .and_then(|process| process.id());
        crate::processes::freeze(&[pid.context("the member isn't running")?], is_frozen);
        Ok(())
    }

    /// Kills a member with SIGKILL. Fails if it has exited by itself.
    pub async fn kill(&mut self, at: usize) -> Result<()> {
        let member = &mut self.members[at];
        member.ensure_alive()?;
        let process = member.process.take();
        let mut process = process.context("the member isn't running")?;
        process.start_kill()?;
        process.wait().await?;
        Ok(writeln!(member.log, "etcd was killed on purpose")?)
    }

    pub async fn end(mut self) -> Result<()> {
        for at in 0..self.members.len() {
            if self.members[at].process.is_some() {
                self.kill(at).await?;
            }
        }
        Ok(self.folder.close()?)
    }

    /// A member's URL for clients.
    pub fn url(&self, at: usize) -> String {
        format!("http://127.0.0.1:{}", self.members[at].client_port)
    }

    /// The client URLs of all members, separated by commas.
    pub fn urls(&self) -> String {
        let urls: Vec<_> = (0..self.members.len()).map(|at| self.url(at)).collect();
        urls.join(",")
    }

    /// Runs `etcdctl` with all members as endpoints, and returns its output.
    pub async fn ctl(&self, arguments: &[&str]) -> Result<String> {
        let output = Command::new("etcdctl")
            .env("ETCDCTL_API", "3")
            .args(["--endpoints", &self.urls()])
            .args(arguments)
            .output()
            .await
            .context(Missing(
                "there is no etcdctl on PATH: run `make setup`".into(),
            ))?;
        let error = String::from_utf8_lossy(&output.stderr);
        ensure!(output.status.success(), "etcdctl {arguments:?}: {error}");
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    }

    /// Puts a key and value of any bytes, which command-line arguments can't contain.
    pub async fn put_bytes(&self, key: &[u8], value: &[u8]) -> Result<()> {
        let body = json!({ "key": BASE64.encode(key), "value": BASE64.encode(value) });
        self.ask("POST /v3/kv/put", &body.to_string())
            .await
            .map(drop)
    }

    /// One of the first member's metrics.
    pub async fn metric(&self, name: &str) -> Result<f64> {
        let answer = self.ask("GET /metrics", "").await?;
        let line = answer.lines().find_map(|it| it.strip_prefix(name));
        let figure = line.with_context(|| format!("there is no metric {name}"))?;
        Ok(figure.trim().parse()?)
    }

    async fn ask(&self, what: &str, body: &str) -> Result<String> {
        let address = self.url(0).replace("http://", "");
        let response = http::request(&address, what, &[], body.as_bytes()).await?;
        let text = String::from_utf8_lossy(response.body());
        ensure!(response.status() == 200, "{what}: {text}");
        Ok(text.into_owned())
    }

    /// The number of keys.
    pub async fn count(&self) -> Result<u64> {
        let count = ["get", "", "--prefix", "--limit=1", "-w", "json"];
        let found: Value = serde_json::from_str(&self.ctl(&count).await?)?;
        // etcd's JSON omits zeros.
        Ok(found["count"].as_u64().unwrap_or(0))
    }

    /// Waits until all members answer and one of them leads. Returns the leader's position.
    pub async fn healthy(&self) -> Result<usize> {
        eventually("etcd to have a leader", SOON, async || {
            let status = self.ctl(&["endpoint", "status", "-w", "json"]).await?;
            let status: Vec<Value> = serde_json::from_str(&status)?;
            ensure!(status.len() == self.members.len(), "{status:?}");
            let leads = |it: &&Value| {
                let it = &it["Status"];
                it["leader"].as_u64().is_some() && it["leader"] == it["header"]["member_id"]
            };
            let leader = status.iter().find(leads).context("no member leads")?;
            let at = (0..self.members.len()).find(|at| leader["Endpoint"] == self.url(*at));
            at.context("the leader isn't one of these members")
        })
        .await
    }
}
