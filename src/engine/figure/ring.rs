//! Stretches a card's ring to a picture. In a partition, a zigzag runs from a common point through each gap between two
//! sides.

use super::canvas::{Area, Point, area, at};
use crate::lab::card::{self, Seat};

pub(super) const RADIUS_MAX: f64 = 17.0;
/// The least distance between nodes, in radii, which leaves room for a divide.
const PITCH: f64 = 2.6;
/// The most that a ring is wider than high.
const ASPECT_MAX: f64 = 2.1;
const ZIGZAG_STEP: f64 = 11.0;
const ZIGZAG_AMPLITUDE_MAX: f64 = 3.5;
/// The space that a divide should leave around a node.
const CLEARANCE: f64 = 8.0;
/// How far the divides' common point may move to the ring's centre to clear the nodes. At 0, two form a straight line.
const BENDS: [f64; 6] = [0.0, 0.15, 0.3, 0.5, 0.75, 1.0];

pub(super) struct Ring {
    pub radius: f64,
    /// By node.
    pub places: Vec<Point>,
    /// By side. It is empty unless the network is partitioned.
    pub regions: Vec<Region>,
}

pub(super) struct Region {
    /// The zigzag between it and the side before it.
    pub divide: Vec<Point>,
    pub outline: Vec<Point>,
}

impl Ring {
    /// `sides` has each of the `count` nodes once. `margin` is the space above and below the nodes.
    pub fn new(given: &card::Ring, count: usize, sides: &[Vec<usize>], size: Point, margin: f64) -> Self {
        // A card may come from JSON.
        let rows = || given.seats.iter().filter_map(|seat| seat.row);
        let is_whole = rows().count() == count && (0..count).all(|row| rows().any(|other| other == row));
        let own = card::Ring::of_card(count, count, count, sides);
        let card::Ring { seats, spare, .. } = if is_whole { given } else { &own };
        let span_y = size.y - 2.0 * (RADIUS_MAX + margin);
        let span_x = (size.x - 2.0 * (RADIUS_MAX + 24.0)).min(span_y.max(100.0) * ASPECT_MAX);
        let scaled = |seat: &Seat| {
            at((size.x / 2.0 + (seat.x - 0.5) * span_x).round(), (size.y / 2.0 + (seat.y - 0.5) * span_y).round())
        };
        let ring: Vec<Point> = seats.iter().map(scaled).collect();
        let all: Vec<Point> = seats.iter().chain(spare).map(scaled).collect();
        let distances = (0..all.len()).flat_map(|one| all[..one].iter().map(move |other| (one, *other)));
        let closest = distances.map(|(one, other)| all[one].distance(other)).fold(f64::MAX, f64::min);
        let radius = (closest / PITCH).clamp(1.0, RADIUS_MAX);
        let mut places = vec![at(0.0, 0.0); count];
        // The index of each seat that is taken, and its side.
        let mut taken = Vec::new();
        for (index, row) in seats.iter().enumerate().filter_map(|(index, seat)| Some((index, seat.row?))) {
            places[row] = ring[index];
            taken.push((index, sides.iter().position(|side| side.contains(&row))));
        }
        if sides.len() < 2 {
            return Self { radius, places, regions: Vec::new() };
        }
        let starts: Vec<_> = (0..count).filter(|it| taken[*it].1 != taken[(it + count - 1) % count].1).collect();
        let firsts: Vec<usize> = starts.iter().map(|start| taken[*start].0).collect();
        let divides = divides(&ring, &firsts, radius, size);
        let region = |side: usize| {
            let first = starts.iter().position(|start| taken[*start].1 == Some(side))?;
            let (divide, next) = (&divides[first], &divides[(first + 1) % divides.len()]);
            let corners = corners_between(*divide.last()?, *next.last()?, size);
            let outline = divide.iter().chain(&corners).chain(next.iter().rev()).copied().collect();
            Some(Region { divide: divide.clone(), outline })
        };
        Self { radius, places, regions: (0..sides.len()).filter_map(region).collect() }
    }
}

impl Region {
    /// A place within the region that overlaps nothing: a corner of the picture, or as near to an edge as possible.
    pub fn free_area(&self, label: Point, size: Point, taken: &[Area]) -> Option<Area> {
        const MARGIN: Point = at(10.0, 6.0);
        let shares = || (0..=8).flat_map(|step| [f64::from(step) / 16.0, 1.0 - f64::from(step) / 16.0]);
        let corners = [at(0.0, 0.0), at(1.0, 0.0), at(0.0, 1.0), at(1.0, 1.0)];
        let others = shares().flat_map(|down| shares().map(move |across| at(across, down)));
        let free = at(size.x - label.x - 2.0 * MARGIN.x, size.y - label.y - 2.0 * MARGIN.y);
        let placed = |share: Point| area(MARGIN.x + share.x * free.x, MARGIN.y + share.y * free.y, label.x, label.y);
        corners.into_iter().chain(others).map(placed).find(|place| {
            let crosses = |point: &Point| Area::around(*point, ZIGZAG_STEP, ZIGZAG_STEP).overlaps(*place);
            self.contains(place.centre())
                && !taken.iter().any(|other| other.overlaps(*place))
                && !self.outline.iter().any(crosses)
        })
    }

    pub fn contains(&self, Point { x, y }: Point) -> bool {
        let edges = self.outline.iter().zip(self.outline.iter().cycle().skip(1));
        let crossed = edges.filter(|(a, b)| (a.y > y) != (b.y > y) && x < a.x + (b.x - a.x) * (y - a.y) / (b.y - a.y));
        crossed.count() % 2 == 1
    }
}

/// A zigzag through the gap before each of the places `firsts`: the straightest that clear the nodes.
fn divides(ring: &[Point], firsts: &[usize], radius: f64, size: Point) -> Vec<Vec<Point>> {
    let before = |place: usize| ring[(place + ring.len() - 1) % ring.len()];
    let gaps: Vec<Point> = firsts.iter().map(|place| before(*place).towards(ring[*place], 0.5)).collect();
    let mut best = (f64::MIN, centre_of(ring), Vec::new());
    for bend in BENDS {
        let start = centre_of(&gaps).towards(centre_of(ring), bend);
        // Both gaps of two nodes are at the start.
        let heading = |(place, gap): (&usize, &Point)| match ring.len() {
            2 => ring[*place].heading(before(*place)).turned(),
            _ => start.heading(*gap),
        };
        let ends: Vec<Point> = firsts.iter().zip(&gaps).map(|gap| exit(start, heading(gap), size)).collect();
        let distances = ends.iter().flat_map(|end| ring.iter().map(|place| place.distance_from(start, *end)));
        let clearance = distances.fold(radius + CLEARANCE, f64::min) - radius;
        if clearance > best.0 {
            best = (clearance, start, ends);
        }
    }
    let (clearance, start, ends) = best;
    ends.into_iter().map(|end| zigzag(start, end, clearance.clamp(1.0, ZIGZAG_AMPLITUDE_MAX), size)).collect()
}

fn centre_of(points: &[Point]) -> Point {
    points.iter().fold(at(0.0, 0.0), |sum, point| sum.moved(*point, 1.0 / points.len() as f64))
}

/// Where a ray leaves the picture.
fn exit(start: Point, heading: Point, size: Point) -> Point {
    let reach = |from: f64, step: f64, end: f64| if step > 0.0 { end - from } else { from } / step.abs().max(1e-9);
    start.moved(heading, reach(start.x, heading.x, size.x).min(reach(start.y, heading.y, size.y)))
}

fn zigzag(start: Point, end: Point, amplitude: f64, size: Point) -> Vec<Point> {
    let steps = (start.distance(end) / ZIGZAG_STEP).round() as u32;
    let aside = start.heading(end).turned();
    let corners = (0..steps).map(|step| {
        let middle = start.towards(end, (f64::from(step) + 0.5) / f64::from(steps));
        let corner = middle.moved(aside, if step % 2 == 0 { amplitude } else { -amplitude });
        at(corner.x.round().clamp(0.0, size.x), corner.y.round().clamp(0.0, size.y))
    });
    [start].into_iter().chain(corners).chain([end]).collect()
}

/// The corners of the picture on the clockwise way along its edge between two points.
fn corners_between(from: Point, to: Point, size: Point) -> Vec<Point> {
    let length = 2.0 * (size.x + size.y);
    let along = |Point { x, y }: Point| if y < 0.01 || x > size.x - 0.01 { x + y } else { length - x - y };
    let ahead = |point: Point| (along(point) - along(from)).rem_euclid(length);
    let mut corners = vec![at(0.0, 0.0), at(size.x, 0.0), size, at(0.0, size.y)];
    corners.retain(|corner| ahead(*corner) < ahead(to));
    corners.sort_by(|one, other| ahead(*one).total_cmp(&ahead(*other)));
    corners
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_node_is_in_the_region_of_its_side_and_in_no_other() {
        for count in (2..=12).chain([31, 100]) {
            for parts in 2..=count.min(5) {
                let interleaved = |node: usize| node % parts;
                let lopsided = |node: usize| node.min(parts - 1);
                for side_of in [&interleaved as &dyn Fn(usize) -> usize, &lopsided] {
                    let members = |side| (0..count).filter(|node| side_of(*node) == side).collect();
                    let sides: Vec<Vec<usize>> = (0..parts).map(members).collect();
                    let seats = card::Ring::of_card(count, count + count % 2, count, &sides);
                    let ring = Ring::new(&seats, count, &sides, at(340.0, 300.0), 12.0);
                    for (node, place) in ring.places.iter().enumerate() {
                        let regions = (0..parts).filter(|side| ring.regions[*side].contains(*place));
                        assert_eq!(Vec::from_iter(regions), [side_of(node)], "{node} of {sides:?}");
                        assert!(!ring.places[..node].contains(place), "{node} of {sides:?}");
                    }
                }
            }
        }
    }
}
