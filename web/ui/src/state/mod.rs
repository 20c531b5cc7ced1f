//! The signals that views draw from. Nothing here draws anything.
//!
//! - [`live`]: the cluster as it is now, and its client
//! - [`shown`]: the moment that is shown, and nothing else. Its `player` chooses that moment.
//! - [`navigation`]: what is open, highlighted or announced; [`replay`]: slow motion
//! - [`choice`]: which node a form asks; [`load_form`]: whether the form of the load generator is open
//! - [`results`]: the rows of the list *What happened*
//! - [`unanswered`]: the visitor's writes that got no answer

pub mod choice;
pub mod live;
pub mod load_form;
pub mod navigation;
pub mod repeating;
pub mod replay;
pub mod results;
pub mod shown;
pub mod unanswered;
