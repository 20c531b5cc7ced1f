//! The map: its geometry, faults of links, partitions, and the map as an SVG file.

pub mod frames;
pub mod gap;
pub mod impairment;
pub mod labels;
pub mod link_filter;
pub mod picture;
pub mod ring;
pub mod sides;
pub mod ways;
