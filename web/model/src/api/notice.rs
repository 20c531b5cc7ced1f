//! A message that the page shows above its views.

use crate::Code;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    pub cause: Cause,
    pub text: String,
}

/// Why the page shows a notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// Something has failed, and no caller is there to get the error.
    Error(Code),
    BadParameter,
    SettingsIgnored,
    /// The cluster was created with relaxed durability.
    Relaxed,
    /// The browser had a cluster of this name, and its data is gone.
    LostCluster,
    /// Chromium still appends to a log file that a crash may have torn.
    OldLog,
    AllStopped,
    /// The simulation has refused a command or a run.
    Refused,
    /// A simulated cluster has broken a guarantee.
    CheckFailed,
    /// Another tab is deleting everything.
    Reset,
    /// This tab has given new nodes a backup, or the data that was left after a loss.
    NewNodes,
    /// etcd requires this page to sign in.
    SignIn,
    /// The room can't be reached, or has no cluster yet.
    Room,
    /// *Keep writing* has no ledger or no timer.
    Counter,
    /// This member could not be started.
    Start(u64),
}
