//! Where a picture puts its nodes: on a ring, clockwise from the bottom left, so that the first rows are on the left and
//! the last on the right. In a partition each side takes one arc. A painter stretches the ring to its box.

use serde::{Deserialize, Serialize};

/// Four founders form a square that takes this share of the width, and so has room for two more nodes at its sides.
const SQUARE: usize = 4;
const SQUARE_WIDTH: f64 = 0.6;
/// Up to this many seats form a regular polygon. More are evenly spaced on the stretched ring.
const POLYGON_MAX: usize = 6;
/// The usual ratio of width to height of a card's picture.
const CARD_ASPECT: f64 = 2.0;
/// In a box that is wider than this, a regular pentagon would put its lower corners too close to its sides.
const WIDE: f64 = 1.4;
const WIDE_FIVE: [(f64, f64); 5] = [(0.29, 1.0), (0.0, 0.22), (0.5, 0.0), (1.0, 0.22), (0.71, 1.0)];
/// The number of pieces in which the length of an ellipse is measured.
const SAMPLES: usize = 360;

/// The places of a picture. No node moves when another one joins.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Ring {
    /// Clockwise. Each row has one.
    pub seats: Vec<Seat>,
    /// Places for newcomers that the nodes leave room for, but that are no part of the ring yet.
    pub spare: Vec<Seat>,
    /// Whether its corners are free even if it takes the whole width.
    pub is_wide: bool,
}

/// A place in a box from 0 to 1, whose origin is at the top left.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[expect(missing_docs, reason = "a coordinate is what its name says")]
pub struct Seat {
    pub x: f64,
    pub y: f64,
    /// The index of its node's row. `None` until that node has started.
    pub row: Option<usize>,
}

impl Ring {
    /// The ring of a card with `count` nodes. The cluster began with `founders` nodes, and has `total` in the end.
    pub fn of_card(founders: usize, total: usize, count: usize, sides: &[Vec<usize>]) -> Self {
        let total = total.max(count);
        if founders != SQUARE || total > POLYGON_MAX {
            let slots = founders.max(total);
            let seats = seats(slots, if slots > POLYGON_MAX { CARD_ASPECT } else { 1.0 });
            return Self { seats, spare: Vec::new(), is_wide: slots > POLYGON_MAX }.seated(count, sides);
        }
        let mut ring = Self { seats: seats(SQUARE, 1.0), spare: Vec::new(), is_wide: true };
        for seat in &mut ring.seats {
            seat.x = 0.5 + (seat.x - 0.5) * SQUARE_WIDTH;
        }
        // The fifth node is on the left, and the sixth on the right.
        for (row, x, place) in [(4, 0.0, 4), (5, 1.0, 2)] {
            let seat = Seat { x, y: 0.5, row: Some(row) };
            if row < count {
                ring.seats.insert(place, seat);
            } else {
                ring.spare.push(Seat { row: None, ..seat });
            }
        }
        ring.seated(count, sides)
    }

    /// The ring of a large picture with this ratio of width to height.
    pub fn large(count: usize, aspect: f64, sides: &[Vec<usize>]) -> Self {
        Self { seats: seats(count, aspect), ..Self::default() }.seated(count, sides)
    }

    /// Empties the seats of later nodes, and makes each side an arc. As few nodes as possible move.
    fn seated(mut self, count: usize, sides: &[Vec<usize>]) -> Self {
        for seat in &mut self.seats {
            seat.row = seat.row.filter(|row| *row < count);
        }
        let side_of = |row: usize| sides.iter().position(|side| side.contains(&row)).unwrap_or(0);
        let order: Vec<usize> = self.seats.iter().filter_map(|seat| seat.row).collect();
        let own: Vec<usize> = order.iter().map(|row| side_of(*row)).collect();
        let mut arcs: Vec<usize> = Vec::new();
        for side in &own {
            if !arcs.contains(side) {
                arcs.extend(own.iter().filter(|other| *other == side));
            }
        }
        let moves = |turn: usize, place: usize| arcs[(place + turn) % count] != own[place];
        let turn = (0..count).min_by_key(|turn| (0..count).filter(|place| moves(*turn, *place)).count()).unwrap_or(0);
        let mut waiting: Vec<bool> = vec![false; count];
        for place in 0..count {
            waiting[order[place]] = moves(turn, place);
        }
        let taken = self.seats.iter_mut().filter(|seat| seat.row.is_some());
        for (place, seat) in taken.enumerate().filter(|(place, _)| moves(turn, *place)) {
            let side = arcs[(place + turn) % count];
            if let Some(row) = (0..count).find(|row| waiting[*row] && side_of(*row) == side) {
                waiting[row] = false;
                seat.row = Some(row);
            }
        }
        self
    }
}

/// Seats in the order of the rows, which fill the unit square. Four start at the top left.
fn seats(count: usize, aspect: f64) -> Vec<Seat> {
    let points = match count {
        1 => vec![(0.5, 0.5)],
        2 if aspect >= 0.9 => vec![(0.0, 0.5), (1.0, 0.5)],
        2 => vec![(0.5, 0.0), (0.5, 1.0)],
        5 if aspect > WIDE => WIDE_FIVE.to_vec(),
        _ => polygon(count, aspect),
    };
    points.into_iter().enumerate().map(|(row, (x, y))| Seat { x, y, row: Some(row) }).collect()
}

fn polygon(count: usize, aspect: f64) -> Vec<(f64, f64)> {
    // The length of the ellipse before each sample, and at last the whole of it.
    let mut lengths = vec![0.0];
    for sample in 0..if count > POLYGON_MAX { SAMPLES } else { 0 } {
        let turn = sample as f64 / SAMPLES as f64;
        let (across, down) = (aspect * sine(turn + 0.25), sine(turn));
        lengths.push(lengths[sample] + (across * across + down * down).sqrt());
    }
    let mut points = Vec::new();
    for index in 0..count {
        let mut turn = (index as f64 + if count == SQUARE { 1.5 } else { 0.5 }) / count as f64;
        if let Some(whole) = lengths.get(SAMPLES) {
            turn = lengths.partition_point(|length| *length <= whole * turn).saturating_sub(1) as f64 / SAMPLES as f64;
        }
        points.push((-sine(turn), sine(turn + 0.25)));
    }
    let (mut left, mut right, mut top, mut bottom) = (0.0, 0.0, 0.0, 0.0);
    for (x, y) in &points {
        left = x.min(left);
        right = x.max(right);
        top = y.min(top);
        bottom = y.max(bottom);
    }
    // Rounding keeps the JSON short, and nodes that are level exactly so.
    let scaled = |value: f64, low: f64, high: f64| ((value - low) / (high - low) * 1e4).round() / 1e4;
    points.into_iter().map(|(x, y)| (scaled(x, left, right), scaled(y, top, bottom))).collect()
}

/// The sine of an angle in turns, by its series. The library's differs between platforms, and would enlarge every module.
fn sine(turns: f64) -> f64 {
    let angle = (turns - turns.round()) * std::f64::consts::TAU;
    let (mut term, mut sum) = (angle, angle);
    for power in 1..12 {
        term *= -angle * angle / f64::from(2 * power * (2 * power + 1));
        sum += term;
    }
    sum
}

#[cfg(test)]
mod tests {
    use super::*;

    fn place_of(ring: &Ring, row: usize) -> (f64, f64) {
        ring.seats.iter().find(|seat| seat.row == Some(row)).map(|seat| (seat.x, seat.y)).expect("it has a seat")
    }

    #[test]
    fn no_node_moves_when_another_one_joins() {
        for (founders, total) in [(1, 5), (3, 9), (4, 6), (4, 7), (5, 50)] {
            let last = Ring::of_card(founders, total, total, &[]);
            for count in 1..total {
                let ring = Ring::of_card(founders, total, count, &[]);
                assert!((0..count).all(|row| place_of(&ring, row) == place_of(&last, row)), "{count} of {total}");
            }
        }
    }

    #[test]
    fn each_side_is_one_arc_and_a_side_that_is_one_already_stays() {
        for count in 2..=9 {
            for members in 1..(1_usize << count) - 1 {
                let side = |bit| (0..count).filter(|row| members >> row & 1 == bit).collect();
                let sides: [Vec<usize>; 2] = [side(0), side(1)];
                let borders = |ring: &Ring| {
                    let rows: Vec<usize> = ring.seats.iter().filter_map(|seat| seat.row).collect();
                    assert!((0..count).all(|row| rows.contains(&row)), "{sides:?}");
                    (0..count).filter(|at| (members >> rows[*at] ^ members >> rows[(at + 1) % count]) & 1 == 1).count()
                };
                let (whole, parted) = (Ring::of_card(4, count, count, &[]), Ring::of_card(4, count, count, &sides));
                assert_eq!(borders(&parted), 2, "{sides:?}");
                assert_eq!(borders(&whole) == 2, whole == parted, "{sides:?}");
            }
        }
    }
}
