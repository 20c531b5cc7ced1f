//! Describes faults in words.

use super::{Strike, Trap, Who};
use crate::sim::World;

impl World {
    /// What a fault, or the end of one, will do if it happens now.
    pub fn words(&self, strike: &Strike) -> String {
        let node = |who: &Who| {
            let id = self.find(*who);
            id.map_or_else(|| "no node".to_owned(), |id| format!("node {id}"))
        };
        let fixed = match strike {
            Strike::Crash { who, .. } => return format!("{} crashes", node(who)),
            Strike::CrashTab { who, .. } => return format!("the tab of {} crashes", node(who)),
            Strike::Start(who) => return format!("{} starts", node(who)),
            Strike::Pause(who) => return format!("{} is paused", node(who)),
            Strike::Resume(who) => return format!("{} continues", node(who)),
            Strike::TakeOver { who, .. } => {
                return format!("another host takes over {}", node(who));
            }
            Strike::Isolate(who) => return format!("{} is cut off", node(who)),
            Strike::Mute(who) => return format!("{} can't send any more", node(who)),
            Strike::Deafen(who) => return format!("{} can't receive any more", node(who)),
            Strike::Cut(from, to) => {
                return format!("the link from {} to {} is cut", node(from), node(to));
            }
            Strike::Flap {
                who, other: None, ..
            } => return format!("the network of {} flaps", node(who)),
            Strike::Flap {
                who,
                other: Some(other),
                ..
            } => {
                return format!("the link between {} and {} flaps", node(who), node(other));
            }
            Strike::SlowDisk(who) => return format!("the disk of {} is slow", node(who)),
            Strike::HangDisk(who) => return format!("the disk of {} hangs", node(who)),
            Strike::Abort { who, times } => {
                return format!("the next disk writes of {} fail: {times}", node(who));
            }
            Strike::Fill(who) => return format!("the disk of {} is full", node(who)),
            Strike::CloseDisk { who, .. } => {
                return format!("the browser closes the disk of {}", node(who));
            }
            Strike::Damage(who, _) => return format!("the disk of {} is damaged", node(who)),
            Strike::Evict(who) => return format!("the data of {} is deleted", node(who)),
            Strike::JumpClock { who, .. } => return format!("the clock of {} jumps", node(who)),
            Strike::StopClock(who) => return format!("the clock of {} stops", node(who)),
            Strike::Skew { who, pace_pct } => {
                return format!("the clock of {} runs at {pace_pct}%", node(who));
            }
            Strike::Campaign(who) => return format!("{} starts an election", node(who)),
            Strike::Snapshot(who) => return format!("{} takes a snapshot", node(who)),
            Strike::CrashBrowser { .. } => "the browser crashes",
            Strike::CutPower { .. } => "the power fails",
            Strike::StartAll => "any nodes that are down start",
            Strike::ThawAll => "any paused nodes continue",
            Strike::Split(_) => "the network splits",
            Strike::Heal => "all links work again",
            Strike::Weather(_) => "the network delays and loses other messages than before",
            Strike::SlowDisks(_) => "some disks are slow",
            Strike::Free => "all disks have room again",
            Strike::Change(_) => "a client asks for other members",
            Strike::Transfer => "the leader is asked to hand over",
            Strike::Trap(Trap::Transfer) => "the next node that receives a snapshot will crash",
            Strike::Trap(Trap::Install { .. }) => "the next node that stores a snapshot will crash",
            Strike::Trap(Trap::Deposed { .. }) => "the next leader that is replaced will crash",
            Strike::Limit(_) => "nodes that start from now on have other limits",
            Strike::Operate => "an operator looks for lost nodes",
        };
        fixed.to_owned()
    }
}
