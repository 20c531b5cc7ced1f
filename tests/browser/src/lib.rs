//! The framework for the browser tests. A test in `cases/` drives real browsers with these modules:
//!
//! - [`prelude`]: what most tests import
//! - [`server`]: serves the release build under a sub-path. Browsers send it what must survive when they are
//!   killed: acknowledged writes and console output
//! - [`port`]: gives each server a port of its own
//! - [`build`]: copies builds, and finds their numbers
//! - [`browser`]: starts a browser with its own profile and driver, and kills it or parts of it
//! - `kind`: finds the installed browsers; `webkit`: what only WebKit needs; `display`: a virtual screen
//! - [`processes`]: finds and kills a browser's processes
//! - [`tab`]: one tab and its `window.tabraft`
//! - [`page`]: clicks, types and reads text like a user
//! - [`facts`]: reads the facts behind that text
//! - [`screen`]: emulates screen sizes and dark mode
//! - [`etcd`]: a local etcd cluster
//! - [`room`]: `tabraft --share`, and browsers that join it; [`wifi`]: a bad network between them
//! - [`axe`]: checks accessibility
//! - [`storage`]: reads the origin's databases without tabraft
//! - [`image`]: a file system that loses what wasn't flushed
//! - [`load`]: writes while things are killed, then checks that no acknowledged write was lost
//! - [`operations`]: reads and writes while things are killed, and records a history for the linearizability
//!   checker
//! - [`status`]: the type of `tabraft.status()`, and invariants for it
//! - [`case`]: what each test gets, and what is saved when it fails
//! - [`http`]: sends requests without a browser
//! - [`runner`]: selects tests, runs them and reports the results; `cores`: gives each its share of the processor
//! - [`trace`]: records what a browser's threads do
//! - [`wait`]: waits for conditions, with a timeout

pub mod axe;
pub mod browser;
pub mod build;
pub mod case;
mod cores;
mod display;
pub mod etcd;
pub mod facts;
pub mod http;
pub mod image;
pub mod kind;
pub mod load;
pub mod locate;
pub mod operations;
pub mod page;
pub mod port;
pub mod prelude;
pub mod processes;
pub mod room;
pub mod runner;
pub mod screen;
pub mod server;
pub mod status;
pub mod storage;
pub mod tab;
pub mod trace;
pub mod wait;
mod webkit;
pub mod wifi;
