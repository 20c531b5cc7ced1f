//! Waits for a condition, with a timeout. Prefer this to sleeping for a fixed time.

use std::error::Error;
use std::fmt;
use std::time::{Duration, Instant};

use anyhow::{Context, Result};

/// The `timeoutMs` of a call that must succeed. A development build under load, on one core, may need more than the default.
/// WebDriver ends a script after 60 s.
pub const CALL_TIMEOUT_MS: u64 = 55_000;

/// A violated invariant: a lost write, replicas with different contents, a panic. It fails the test at once,
/// without waiting any longer.
#[derive(Debug)]
pub struct Broken(pub String);

impl fmt::Display for Broken {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        to.write_str(&self.0)
    }
}

impl Error for Broken {}

/// Like `ensure!`, but for invariants: fails with [`Broken`].
#[macro_export]
macro_rules! ensure_kept {
    ($kept:expr, $($words:tt)+) => {
        if !$kept {
            return Err($crate::wait::Broken(format!($($words)+)).into());
        }
    };
}

/// Whether a [`Broken`] caused the error.
pub fn is_broken(error: &anyhow::Error) -> bool {
    error.chain().any(|cause| cause.is::<Broken>())
}

/// How long to wait between two checks. A check takes time from the browser that it waits for. So the breaks
/// become longer with the time waited so far, from the first of these to the second.
const POLL: [Duration; 2] = [Duration::from_millis(20), Duration::from_millis(200)];

/// A timeout for what takes a cluster a few elections at most. It is long, because only a test that fails waits so long,
/// and other programs may keep the processor busy.
pub const SOON: Duration = Duration::from_secs(60);

/// Calls `look` until it succeeds. Fails with its last error after `deadline`, or at once if the error is
/// [`Broken`]. Use `ensure!` in `look`, so that the error says what was still missing.
pub async fn eventually<T>(
    what: &str,
    deadline: Duration,
    mut look: impl AsyncFnMut() -> Result<T>,
) -> Result<T> {
    let started = Instant::now();
    loop {
        match look().await {
            Ok(seen) => return Ok(seen),
            Err(error) if is_broken(&error) => return Err(error).context(what.to_owned()),
            Err(error) if started.elapsed() >= deadline => {
                return Err(error).with_context(|| format!("waited {deadline:?} for {what}"));
            }
            Err(_) => {
                let longer = started.elapsed() / 8;
                tokio::time::sleep(longer.clamp(POLL[0], POLL[1])).await;
            }
        }
    }
}

/// Calls `look` repeatedly for `period` and fails as soon as it fails. Use this for what must hold all the
/// time. Returns the number of calls.
pub async fn all_along(
    what: &str,
    period: Duration,
    mut look: impl AsyncFnMut() -> Result<()>,
) -> Result<usize> {
    let started = Instant::now();
    let mut looks = 0;
    while started.elapsed() < period {
        if let Err(error) = look().await {
            let after = started.elapsed();
            return Err(Broken(format!(
                "{what}: failed after {looks} checks in {after:?}: {error:#}"
            ))
            .into());
        }
        looks += 1;
        tokio::time::sleep(POLL[1] / 2).await;
    }
    Ok(looks)
}
