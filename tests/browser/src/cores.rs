//! Shares the processor among the tests that run at the same time.
//!
//! Many tests write as fast as they can, and Chromium gives some of its processes a higher priority. On shared cores,
//! one test would make another one several times slower.

use anyhow::Result;

/// Confines this thread, and the threads and processes that it starts, to share number `share` of the cores.
#[cfg(target_os = "linux")]
pub fn take(share: usize, shares: usize) -> Result<()> {
    use rustix::thread::{CpuSet, sched_getaffinity, sched_setaffinity};

    // These are the cores of the main thread.
    let allowed = sched_getaffinity(Some(rustix::process::getpid()))?;
    let cores = (0..CpuSet::MAX_CPU).filter(|core| allowed.is_set(*core));
    let shares = shares.min(allowed.count() as usize);
    let mut own = CpuSet::new();
    for core in cores.skip(share % shares).step_by(shares) {
        own.set(core);
    }
    Ok(sched_setaffinity(None, &own)?)
}

/// Only Linux can do this.
#[cfg(not(target_os = "linux"))]
pub fn take(_share: usize, _shares: usize) -> Result<()> {
    Ok(())
}
