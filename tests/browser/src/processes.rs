//! A browser's processes. A browser has about ten, and they continue when its driver is killed. So to kill a
//! browser, collect its processes first.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::{Duration, SystemTime};

use anyhow::{Context, Result, bail, ensure};
use sysinfo::{Pid, ProcessRefreshKind, ProcessStatus, ProcessesToUpdate, Signal, System};

use crate::wait::eventually;

fn table(kind: ProcessRefreshKind) -> System {
    let mut system = System::new().expect("the tests can't list processes on this system");
    system.refresh_processes_specifics(ProcessesToUpdate::All, true, kind.without_tasks());
    system
}

fn with_commands() -> ProcessRefreshKind {
    ProcessRefreshKind::nothing().with_cmd(sysinfo::UpdateKind::Always)
}

/// All descendants of `root`, without `root` itself.
pub fn descendants(root: u32) -> Vec<u32> {
    family(root, |_| false)
}

/// All descendants of `driver`, and all processes that have `profile` in their arguments, because Chromium's
/// crash handler isn't a descendant. The driver itself isn't included.
pub fn of_browser(driver: u32, profile: &Path) -> Vec<u32> {
    let profile = profile.to_string_lossy();
    family(driver, |process| {
        let mut arguments = process.cmd().iter();
        arguments.any(|it| it.to_string_lossy().contains(&*profile))
    })
}

/// The descendants of `root`, all `adopted` processes and their descendants. `root` itself isn't included.
fn family(root: u32, adopted: impl Fn(&sysinfo::Process) -> bool) -> Vec<u32> {
    let system = table(with_commands());
    let root = Pid::from_u32(root);
    let mut family = BTreeSet::from([root]);
    loop {
        let before = family.len();
        for (pid, process) in system.processes() {
            // Windows keeps the id of a parent that has ended, and may give it to a later process.
            let is_earlier = |it| {
                system
                    .process(it)
                    .is_none_or(|it| it.start_time() <= process.start_time())
            };
            let is_child = process
                .parent()
                .is_some_and(|it| family.contains(&it) && (cfg!(unix) || is_earlier(it)));
            if !family.contains(pid) && (is_child || adopted(process)) {
                family.insert(*pid);
            }
        }
        if family.len() == before {
            break;
        }
    }
    family.remove(&root);
    family.into_iter().map(Pid::as_u32).collect()
}

/// Chromium's renderers among `pids`, each with the CPU time that it has used.
pub fn renderers(pids: &[u32]) -> BTreeMap<u32, Duration> {
    let system = table(with_commands().with_cpu());
    let is_renderer = |process: &sysinfo::Process| {
        let mut arguments = process.cmd().iter();
        // After renaming a process, Chromium puts all its arguments into one string.
        arguments.any(|it| it.to_string_lossy().contains("--type=renderer"))
    };
    let known = pids
        .iter()
        .filter_map(|pid| Some((*pid, system.process(Pid::from_u32(*pid))?)));
    known
        .filter(|(_, process)| is_renderer(process))
        .map(|(pid, process)| (pid, Duration::from_millis(process.accumulated_cpu_time())))
        .collect()
}

/// The CPU time that these processes have used.
pub fn processor_time(pids: &[u32]) -> Duration {
    let system = table(ProcessRefreshKind::nothing().with_cpu());
    let known = pids
        .iter()
        .filter_map(|pid| system.process(Pid::from_u32(*pid)));
    known
        .map(|process| Duration::from_millis(process.accumulated_cpu_time()))
        .sum()
}

/// A process's resident memory in bytes. 0 if the process has ended.
pub fn memory_bytes(pid: u32) -> u64 {
    let pid = Pid::from_u32(pid);
    let system = table(ProcessRefreshKind::nothing().with_memory());
    system.process(pid).map_or(0, |process| process.memory())
}

/// Whether a process is alive. Zombies aren't.
pub fn is_alive(pid: u32) -> bool {
    let pid = Pid::from_u32(pid);
    let system = table(ProcessRefreshKind::nothing());
    let dead = [ProcessStatus::Zombie, ProcessStatus::Dead];
    system
        .process(pid)
        .is_some_and(|it| !dead.contains(&it.status()))
}

/// Sends SIGKILL to a process without waiting for its end. Returns the time just before.
pub fn kill_now(pid: u32) -> Result<SystemTime> {
    ensure!(pid > 1, "refusing to kill {pid}");
    let system = table(ProcessRefreshKind::nothing());
    let process = system.process(Pid::from_u32(pid));
    let process = process.with_context(|| format!("there is no process {pid}"))?;
    let at = SystemTime::now();
    process
        .kill_with(Signal::Kill)
        .context("this system has no SIGKILL")?;
    Ok(at)
}

/// Stops these processes where they are, or lets them continue. Their connections stay open.
pub fn freeze(pids: &[u32], is_frozen: bool) {
    let system = table(ProcessRefreshKind::nothing());
    let signal = if is_frozen {
        Signal::Stop
    } else {
        Signal::Continue
    };
    for process in pids
        .iter()
        .filter_map(|it| system.process(Pid::from_u32(*it)))
    {
        process.kill_with(signal);
    }
}

/// Sends SIGKILL to all processes and waits until they have ended. They can't catch the signal or flush
/// anything.
pub async fn kill(pids: &[u32]) -> Result<()> {
    ensure!(
        !pids.contains(&0) && !pids.contains(&1),
        "refusing to kill {pids:?}"
    );
    let system = table(ProcessRefreshKind::nothing());
    for pid in pids {
        if let Some(process) = system.process(Pid::from_u32(*pid)) {
            process.kill_with(Signal::Kill);
        }
    }
    eventually(
        "the killed processes to end",
        Duration::from_secs(10),
        async || {
            let left: Vec<u32> = pids.iter().copied().filter(|pid| is_alive(*pid)).collect();
            if !left.is_empty() {
                bail!("{left:?} are still alive");
            }
            Ok(())
        },
    )
    .await
}
