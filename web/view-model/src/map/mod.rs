//! The map: its geometry, faults of links, partitions, and the places of labels.

pub mod card;
pub mod client;
pub mod frames;
pub mod heartbeats;
pub mod hull;
pub mod impairment;
pub mod labels;
pub mod link_filter;
pub mod menu;
pub mod messages;
pub mod puzzle;
pub mod ring;
pub mod row;
pub mod sides;
pub mod strip;
pub mod walls;
pub mod ways;
pub mod whereabouts;
