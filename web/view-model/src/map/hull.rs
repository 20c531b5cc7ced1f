//! The convex hull of some cards.

use super::ring::{Area, Point};

/// Its corners, clockwise on the screen.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Hull(pub Vec<Point>);

/// Whether `point` is to the right of the line from `from` to `to`, which is the inside of a hull.
fn is_inside(from: Point, to: Point, point: Point) -> bool {
    (to.x - from.x) * (point.y - from.y) > (to.y - from.y) * (point.x - from.x)
}

impl Hull {
    pub fn of(card: Area) -> Self {
        Self::default().with(card)
    }

    /// Andrew's monotone chain: the upper half from left to right, then the lower half back.
    pub fn with(
        &self,
        Area {
            left,
            top,
            right,
            bottom,
        }: Area,
    ) -> Self {
        let mut points = self.0.clone();
        points.extend(
            [(left, top), (right, top), (right, bottom), (left, bottom)]
                .map(|(x, y)| Point { x, y }),
        );
        points.sort_by(|a, b| a.x.total_cmp(&b.x).then(a.y.total_cmp(&b.y)));
        let mut corners = Vec::new();
        for _ in 0..2 {
            let start = corners.len();
            for &point in &points {
                while matches!(corners[start..], [.., from, to] if !is_inside(from, to, point)) {
                    corners.pop();
                }
                corners.push(point);
            }
            corners.pop();
            points.reverse();
        }
        Self(corners)
    }

    pub fn overlaps(&self, other: &Self) -> bool {
        !self.has_separating_edge(other) && !other.has_separating_edge(self)
    }

    fn has_separating_edge(&self, other: &Self) -> bool {
        let mut edges = self.0.iter().zip(self.0.iter().cycle().skip(1));
        edges.any(|(from, to)| other.0.iter().all(|point| !is_inside(*from, *to, *point)))
    }
}
