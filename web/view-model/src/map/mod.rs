//! The map: its geometry, faults of links, partitions, and the places of labels.

pub mod card;
pub mod frames;
pub mod impairment;
pub mod labels;
pub mod link_filter;
pub mod messages;
pub mod ring;
pub mod row;
pub mod sides;
pub mod strip;
pub mod walls;
pub mod ways;
pub mod whereabouts;
