//! What the page and the simulation share about lessons: the [`course`], a [`story`], a [`puzzle`], and the [`logs`] with which
//! an exercise begins.

pub mod course;
pub mod logs;
pub mod puzzle;
pub mod story;
