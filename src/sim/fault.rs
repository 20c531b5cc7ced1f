//! All kinds of faults, and how often each has occurred.

use std::fmt;

macro_rules! faults {
    ($($fault:ident $name:literal,)*) => {
        /// A fault, or an operation at a bad moment.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Fault { $($fault,)* }

        impl Fault {
            pub const ALL: &[Fault] = &[$(Fault::$fault,)*];

            pub fn name(self) -> &'static str {
                match self { $(Fault::$fault => $name,)* }
            }
        }
    };
}

faults! {
    WorkerCrash "one node crashed",
    TabCrash "tab crashed with several nodes",
    BrowserCrash "whole browser crashed",
    PowerCut "power cut",
    LateNotice "crash that the other nodes learned of late",
    NoNotice "crash that the other nodes were never told of",
    Pause "node paused, like a frozen tab",
    ZombieThawed "paused host resumed after another had taken over its node",
    ZombieFenced "write by an old host refused, because another had taken over",
    StolenLock "running node taken over by a second host",
    ZombieOutOfOrder "message that reached a node's old host later than its new one",
    Loss "message lost",
    Duplication "message duplicated",
    Reordering "message overtaken by a later one",
    Delay "message delayed",
    SymmetricPartition "message lost on a link that was cut in both directions",
    AsymmetricPartition "message lost on a link that was cut in one direction",
    Flapping "message lost on a flapping link",
    Corruption "message damaged",
    ForeignVersion "message of another protocol version",
    ForeignCluster "message of another cluster",
    SlowDisk "write to a slow disk",
    SlowDisks "disks of a majority became slow",
    HungDisk "write to a disk that hangs",
    HungLeader "leader's write to a disk that hangs",
    HungLeaderWithoutHandover "leader's write to a disk that hangs, without the handover",
    AbortedWrite "transaction aborted and retried",
    WriteGivenUp "transaction given up after all retries",
    FullDisk "write to a full disk",
    ForcedClose "database closed by the browser",
    LostSuffix "newest writes lost in a power cut",
    FlippedRecord "restart with a damaged WAL record",
    FlippedSnapshot "restart with a damaged snapshot",
    MissingRecord "restart with a missing WAL record",
    Eviction "database deleted by the browser",
    Replaced "node with a lost disk replaced",
    ClockJump "clock jumped ahead",
    ClockSkew "clock speed changed",
    MembershipChange "membership change applied",
    Retired "node shut down after its removal",
    LeadershipTransfer "leadership transferred",
    Succession "follower told to succeed a dead leader",
    Salvage "entries salvaged from a dead leader's disk",
    Deposed "deposed leader crashed with entries that no other node had",
    InstallInterrupted "crash while receiving or installing a snapshot",
    OtherSettings "restart with other settings",
}

/// How often each fault has occurred.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Faults([u64; Fault::ALL.len()]);

impl Default for Faults {
    fn default() -> Self {
        Self([0; Fault::ALL.len()])
    }
}

impl Faults {
    pub fn count(&mut self, fault: Fault) {
        self.0[fault as usize] += 1;
    }

    pub fn of(&self, fault: Fault) -> u64 {
        self.0[fault as usize]
    }

    pub fn total(&self) -> u64 {
        self.0.iter().sum()
    }

    pub fn add(&mut self, others: &Faults) {
        for (sum, many) in self.0.iter_mut().zip(others.0) {
            *sum += many;
        }
    }

    /// The faults that have not occurred.
    pub fn missing(&self) -> Vec<Fault> {
        let all = Fault::ALL.iter().copied();
        all.filter(|fault| self.of(*fault) == 0).collect()
    }
}

impl fmt::Display for Faults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for fault in Fault::ALL {
            writeln!(f, "{:>14}  {}", self.of(*fault), fault.name())?;
        }
        Ok(())
    }
}
