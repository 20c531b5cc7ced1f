//! The worker of a simulated cluster: all nodes in one program, on virtual time.
//!
//! To the page, it looks like another tab that hosts every node. It speaks the same messages, but over
//! the worker's own port, so it needs no other browser feature.
//!
//! - [`worker`]: exchanges messages with the page and lets frames pass; `port`: sends to the page
//! - [`stage`]: the simulated world, and how time passes in it
//! - [`acts`] and [`calls`]: what people do to the cluster
//! - [`by_hand`]: what the paper's rules change about that
//! - [`recording`]: what they did, to run it again
//! - [`travel`]: goes back in time and to other runs
//! - [`checkpoints`]: earlier moments to begin at, so that going back is fast
//! - [`bugs`]: bugs that people can plant
//! - [`puzzle`]: games in which a rule is missing
//! - [`story`]: scenes with captions; [`board`]: the moves that they share with puzzles
//! - [`sharing`]: saves and opens runs
//! - [`events`]: says what has just happened and lists what comes next
//! - [`points`]: records what the diagram of messages shows
//! - [`reports`]: what the page learns of the nodes

mod acts;
mod board;
mod bugs;
mod by_hand;
mod calls;
mod checkpoints;
mod events;
mod old_acts;
mod points;
#[cfg(not(test))]
mod port;
mod puzzle;
mod recording;
#[cfg(test)]
mod released_links;
mod reports;
mod sharing;
mod stage;
mod story;
mod travel;
pub mod worker;

/// Tests have no page, and no time passes while they work.
#[cfg(test)]
mod port {
    pub fn send(_channel: &str, _message: &impl serde::Serialize) {}
    pub fn send_bytes(_channel: &str, _bytes: &[u8]) {}
    pub fn ticking_ms() -> f64 {
        0.0
    }
}
