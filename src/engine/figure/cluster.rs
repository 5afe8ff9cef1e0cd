//! Draws the picture of a cluster: its nodes, the sides of a partition, cut links, connections and messages.

use super::canvas::{Area, Canvas, GOLD, INK, MIDDLE, MUTED, Point, SLATE, WHITE, area, at};
use super::cast::{Cast, sides_of};
use super::ring::{RADIUS_MAX, Region, Ring};
use super::svg::{FAILED, hue};
use super::text::Font;
use super::words::messages_in_words;
use crate::lab::card::{BrokenLink, CardArrow, CardConnection, CardMessage, CardNode, ConnectionLook, TableCard};

const NAME_SIZE: f64 = 14.0;
/// A name that would be smaller than this gives way to the node's short label.
const NAME_SIZE_MIN: f64 = 9.5;
/// A label that would be smaller than this is left to the table.
const LABEL_SIZE_MIN: f64 = 5.0;
/// Up to this many nodes have room for a line of text outside the ring.
const CAPTIONED_MAX: usize = 6;
const SMALL: Font = Font::plain(11.0);
const MESSAGE: Font = Font::bold(10.0);
const MESSAGE_HEIGHT: f64 = 17.0;
const MESSAGE_WIDTH_MAX: f64 = 170.0;
/// Where a message's label may be: so far along its arrow, and so many label heights beside it.
const MESSAGE_SHARES: [f64; 7] = [0.5, 0.38, 0.62, 0.27, 0.73, 0.16, 0.84];
const MESSAGE_OFFSETS: [f64; 5] = [0.0, 0.7, -0.7, 1.3, -1.3];
/// With more messages, labels would hide the arrows, so they are all listed below the picture.
const LABELLED_MAX: usize = 16;
const CROSS_RADIUS: f64 = 8.0;
/// With more cuts, only their crosses are drawn.
const CUT_LINES_MAX: usize = 60;

const CROWN: &str = "M2 12.5h12v1.6H2zM2 4.2l3.2 3 2.8-4.7 2.8 4.7 3.2-3-1 7.1H3z";
const FLAG: &str = "M3.6 2h1.5v12.5H3.6zM5 2.5h8.5l-2.2 3 2.2 3H5z";
const HOURGLASS: &str = "M3.5 2h9L9 8l3.5 6h-9L7 8z";
const BOLT: &str = "M9.4 1 3 9.2h4.2L6.4 15 13 6.6H8.6z";
const PAUSE: &str = "M3.5 2.5h3v11h-3zM9.5 2.5h3v11h-3z";
const EXIT: &str = "M1 8l5-5v3.5h5v3H6V13zM12.5 2h2v12h-2z";

/// A picture that is being drawn.
struct Painter<'c> {
    card: &'c TableCard,
    cast: &'c Cast,
    sides: &'c [Vec<usize>],
    ring: Ring,
    size: Point,
    canvas: Canvas,
    /// What no label may cover.
    taken: Vec<Area>,
}

/// The picture and its height. Messages whose labels have no room are listed at its foot. `has_roles` writes each node's
/// role and term beside it, for a picture without a table.
pub(super) fn draw(card: &TableCard, cast: &Cast, width: f64, has_roles: bool) -> (Canvas, f64) {
    if card.rows.is_empty() {
        let mut canvas = Canvas::default();
        canvas.text(at(width / 2.0, 30.0), SMALL, MIDDLE, "No node has started yet.");
        return (canvas, 60.0);
    }
    let is_abbreviated = cast.names().any(|name| name_size(name, RADIUS_MAX) < NAME_SIZE_MIN);
    let lines = if cast.slots > CAPTIONED_MAX { 0 } else { u8::from(is_abbreviated) + u8::from(has_roles) };
    let margin = 12.0 + f64::from(lines) * SMALL.line_height();
    let span = match cast.slots {
        0..=2 => 56.0,
        3 => 104.0,
        4..=6 => 126.0,
        slots => (18.0 * slots as f64).min(280.0),
    };
    let size = at(width, span + 2.0 * (RADIUS_MAX + margin));
    let sides = sides_of(card);
    let ring = Ring::new(&card.ring, card.rows.len(), &sides, size, margin);
    let reach = 2.0 * ring.radius + 4.0;
    let taken = ring.places.iter().map(|place| Area::around(*place, reach, reach)).collect();
    let mut painter = Painter { card, cast, sides: &sides, ring, size, canvas: Canvas::default(), taken };
    painter.ground();
    let signs = painter.broken_links();
    if lines > 0 {
        painter.captions(is_abbreviated, has_roles);
    }
    painter.counts();
    let unlabelled = painter.arrows();
    painter.canvas.0 += &signs.0;
    painter.nodes();
    let mut canvas = painter.canvas;
    let list = messages_in_words(&unlabelled);
    let foot = canvas.paragraph(at(12.0, size.y + 4.0), width - 24.0, SMALL, "", &list);
    (canvas, size.y + if list.is_empty() { 0.0 } else { foot + 8.0 })
}

/// The largest size at which a text fits into a disc.
fn name_size(text: &str, radius: f64) -> f64 {
    (1.8 * radius / Font::bold(1.0).width(text)).min(NAME_SIZE).min(1.2 * radius)
}

impl<'c> Painter<'c> {
    /// The ends of the line between two discs, `gap` away from them.
    fn ends(&self, from: usize, to: usize, gap: f64) -> [Point; 2] {
        let (from, to) = (self.ring.places[from], self.ring.places[to]);
        let reach = (self.ring.radius + gap).min(0.45 * from.distance(to));
        [from.moved(from.heading(to), reach), to.moved(to.heading(from), reach)]
    }

    /// The upper left corner of a disc for -1, and the upper right for 1.
    fn badge_centre(&self, place: Point, side: f64) -> Point {
        at(place.x + side * 0.9 * self.ring.radius, place.y - 0.8 * self.ring.radius)
    }

    fn ground(&mut self) {
        self.canvas.rect(area(0.0, 0.0, self.size.x, self.size.y), 0.0, " fill=\"#998f66\" opacity=\".05\"");
        let sides = self.sides;
        let largest = (0..sides.len()).max_by_key(|side| sides[*side].len());
        for (_, region) in self.ring.regions.iter().enumerate().filter(|(side, _)| Some(*side) != largest) {
            self.canvas.path(&region.outline, " fill=\"#8c8878\" opacity=\".15\"");
        }
        for Region { divide, .. } in &self.ring.regions {
            self.canvas.path(divide, " fill=\"none\" stroke=\"currentColor\" stroke-width=\"1.5\" opacity=\".8\"");
        }
        for CardConnection { a, b, look } in &self.card.connections {
            if *a.max(b) >= self.card.rows.len() || self.card.are_parted(*a, *b) {
                continue;
            }
            let look = match look {
                ConnectionLook::Open => " opacity=\".45\"",
                ConnectionLook::Idle => " opacity=\".12\"",
                ConnectionLook::Tree => " stroke-width=\"1.8\" opacity=\".6\"",
                ConnectionLook::Opening => {
                    " stroke-width=\"2\" stroke-linecap=\"round\" stroke-dasharray=\".1 5\" opacity=\".55\""
                }
                _ => " stroke-dasharray=\"6 4\" opacity=\".55\"",
            };
            self.canvas.path(&self.ends(*a, *b, 0.0), &format!(" stroke=\"currentColor\"{look}"));
        }
    }

    /// A broken link is dashed, and has a cross or its share of losses. If only one direction is broken, an arrow from the
    /// sender runs into that sign. Returns the signs, which go on top of the messages.
    fn broken_links(&mut self) -> Canvas {
        let count = self.card.rows.len();
        let links = Vec::from_iter(self.card.broken_links.iter().filter(|link| link.from.max(link.to) < count));
        let radius = CROSS_RADIUS.min(self.ring.radius);
        let mut crosses = Canvas::default();
        for BrokenLink { from, to, is_both_ways, loss } in &links {
            let [start, end] = self.ends(*from, *to, 0.0);
            if links.len() <= CUT_LINES_MAX {
                self.canvas.path(&[start, end], " stroke=\"currentColor\" stroke-dasharray=\"6 5\" opacity=\".6\"");
            }
            // The diagonals of four or six nodes meet in the middle, where a cross would seem to cut them all.
            let is_diagonal = start.towards(end, 0.5).distance(at(self.size.x / 2.0, self.size.y / 2.0)) < radius;
            let is_central = *is_both_ways && !(is_diagonal && self.card.rows.len() > 2);
            let place = start.towards(end, if is_central { 0.5 } else { 0.68 });
            let loss = loss.as_ref().map(|loss| format!("{loss} lost"));
            let width = loss.as_ref().map_or(2.0 * radius, |loss| MESSAGE.width(loss) + 10.0);
            let sign = Area::around(place, width, 2.0 * radius);
            if !is_both_ways {
                let heading = start.heading(end);
                let reach = (width / 2.0).min(radius / heading.y.abs().max(0.01));
                let tip = place.moved(heading, -reach);
                self.canvas.path(&[start, tip], " stroke=\"currentColor\" stroke-width=\"1.5\"");
                arrowhead(&mut crosses, start, tip, "");
            }
            if let Some(loss) = loss {
                crosses.rect(sign, radius, &format!(" fill=\"{SLATE}\""));
                crosses.text(place, MESSAGE, &format!("{MIDDLE}{WHITE}"), &loss);
            } else {
                crosses.cross(place, radius, SLATE);
            }
            self.taken.push(sign);
        }
        crosses
    }

    /// Writes whole names and roles outside the ring.
    fn captions(&mut self, has_names: bool, has_roles: bool) {
        let places = &self.ring.places;
        for (node, place) in self.card.rows.iter().zip(places) {
            let is_above = place.y < self.size.y / 2.0;
            let beside = places.iter().filter(|other| *other != place && (other.y - place.y).abs() < 30.0);
            let room = beside.map(|other| (other.x - place.x).abs()).fold(150.0, f64::min) - 6.0;
            let name = if has_names && node.name != self.cast.label(&node.name) { node.name.as_str() } else { "" };
            let role = if has_roles { role_and_term(self.card, node) } else { String::new() };
            let mut y = place.y + if is_above { -self.ring.radius - 12.0 } else { self.ring.radius + 10.0 };
            for line in [name, &role].into_iter().filter(|line| !line.is_empty()) {
                let line = SMALL.shorten(line, room);
                let width = SMALL.width(&line);
                let centre = at(place.x.max(width / 2.0 + 3.0).min(self.size.x - width / 2.0 - 3.0), y);
                self.canvas.text(centre, SMALL, &format!("{MIDDLE}{MUTED}"), &line);
                self.taken.push(Area::around(centre, width, SMALL.size));
                y += SMALL.line_height() * if is_above { -1.0 } else { 1.0 };
            }
        }
    }

    fn counts(&mut self) {
        for (side, region) in self.sides.iter().zip(&self.ring.regions) {
            let count = self.card.side_label(side);
            let label = at(SMALL.width(&count), SMALL.line_height());
            let Some(place) = region.free_area(label, self.size, &self.taken) else { continue };
            self.canvas.text(place.centre(), SMALL, MIDDLE, &count);
            self.taken.push(place);
        }
    }

    /// Draws the messages, and returns those whose labels have no room. Equal ones share an arrow.
    fn arrows(&mut self) -> Vec<&'c CardMessage> {
        let card = self.card;
        let is_known = |it: &&CardArrow| it.from.max(it.to) < card.rows.len() && it.message < card.messages.len();
        let all: Vec<&CardArrow> = card.arrows.iter().filter(is_known).collect();
        let mut labels = Canvas::default();
        let mut unlabelled = Vec::new();
        for (index, arrow) in all.iter().enumerate() {
            let is_equal =
                |other: &&&CardArrow| (other.from, other.to, &other.label) == (arrow.from, arrow.to, &arrow.label);
            if all[..index].iter().any(|other| is_equal(&other)) {
                continue;
            }
            let copies: Vec<&CardMessage> =
                all.iter().filter(is_equal).map(|copy| &card.messages[copy.message]).collect();
            let term = card.messages[arrow.message].term.or_else(|| self.card.term_of(&self.card.rows[arrow.from]));
            let colour = hue(if arrow.is_lost { 0 } else { term.unwrap_or(1) });
            let has_reply = all.iter().any(|other| (other.from, other.to) == (arrow.to, arrow.from));
            let [start, end] = self.shaft(arrow, colour, has_reply);
            if arrow.label.is_empty() {
                labels.circle(start.towards(end, 0.5), 3.5, &format!(" fill=\"{colour}\""));
                continue;
            }
            let text =
                if copies.len() > 1 { format!("{} ×{}", arrow.label, copies.len()) } else { arrow.label.clone() };
            let place = self.label_area(MESSAGE.width(&text) + 10.0, start, end);
            let Some(place) = place.filter(|_| all.len() <= LABELLED_MAX) else {
                unlabelled.extend(copies);
                continue;
            };
            let dashes = if arrow.is_lost { " stroke-dasharray=\"3 2\"" } else { "" };
            labels.rect(place, MESSAGE_HEIGHT / 2.0, &format!("{WHITE} stroke=\"{colour}\"{dashes}"));
            labels.text(place.centre(), MESSAGE, &format!("{MIDDLE} fill=\"{colour}\""), &text);
            self.taken.push(place.grown(1.0));
        }
        self.canvas.0 += &labels.0;
        unlabelled
    }

    /// Draws an arrow, and returns its ends. That of a lost message is dashed, and stops short.
    fn shaft(&mut self, arrow: &CardArrow, colour: &str, has_reply: bool) -> [Point; 2] {
        let [start, end] = self.ends(arrow.from, arrow.to, 3.0);
        // Each direction of a link keeps to its right.
        let aside = if has_reply { 0.55 * self.ring.radius } else { 0.0 };
        let [start, end] = [start, end].map(|point| point.moved(start.heading(end).turned(), aside));
        let look = format!(" stroke=\"{colour}\" stroke-width=\"1.6\"");
        let badge = badge_of(&self.card.rows[arrow.to]).map(|_| self.badge_centre(self.ring.places[arrow.to], -1.0));
        let tip = match badge {
            _ if arrow.is_lost => start.towards(end, 0.85),
            Some(badge) if badge.distance(end) < 0.6 * self.ring.radius => {
                end.moved(start.heading(end), -0.6 * self.ring.radius)
            }
            _ => end,
        };
        let neck = tip.moved(start.heading(end), -4.0);
        let shade = if arrow.is_lost { " stroke-dasharray=\"4 3\"" } else { " opacity=\".7\"" };
        self.canvas.path(&[start, neck], &format!("{look}{shade}"));
        arrowhead(&mut self.canvas, start, tip, &format!(" fill=\"{colour}\""));
        self.taken.push(Area::around(neck, 6.0, 6.0));
        [start, tip]
    }

    fn label_area(&self, width: f64, start: Point, end: Point) -> Option<Area> {
        if width > MESSAGE_WIDTH_MAX.min(self.size.x - 4.0) {
            return None;
        }
        let aside = start.heading(end).turned();
        // Beside a steep arrow, a label has to move by its width to get clear.
        let step = MESSAGE_HEIGHT.max(0.35 * width * aside.x.abs());
        let spots = MESSAGE_OFFSETS
            .iter()
            .flat_map(|offset| MESSAGE_SHARES.map(|share| start.towards(end, share).moved(aside, offset * step)));
        let inside = |spot: Point| at(spot.x.clamp(width / 2.0 + 2.0, self.size.x - width / 2.0 - 2.0), spot.y);
        spots.map(|spot| Area::around(inside(spot), width, MESSAGE_HEIGHT)).find(|place| {
            place.y > 0.0 && place.y + place.height < self.size.y && !self.taken.iter().any(|it| it.overlaps(*place))
        })
    }

    /// A leader is solid, and a node that is down is dashed. A badge repeats that, or names another role or status.
    fn nodes(&mut self) {
        let radius = self.ring.radius;
        let is_abbreviated = self.cast.names().any(|name| name_size(name, radius) < NAME_SIZE_MIN);
        for (node, place) in self.card.rows.iter().zip(&self.ring.places) {
            let colour = hue(if node.is_down() { 0 } else { self.card.term_of(node).unwrap_or(1) });
            let (fill, ink) = match (node.is_down(), node.is_leader()) {
                (true, _) => (" fill-opacity=\".08\" stroke-dasharray=\"4 3\"", MUTED),
                (false, true) => ("", WHITE),
                (false, false) => (" fill-opacity=\".13\"", ""),
            };
            self.canvas.circle(
                *place,
                radius,
                &format!(" fill=\"{colour}\" stroke=\"{colour}\" stroke-width=\"1.5\"{fill}"),
            );
            let text = if is_abbreviated { self.cast.label(&node.name) } else { &node.name };
            let size = name_size(text, radius);
            if size >= LABEL_SIZE_MIN {
                self.canvas.text(*place, Font::bold(size), &format!("{MIDDLE}{ink}"), text);
            }
            let badge_radius = (0.48 * radius).max(4.5);
            if self.card.is_failed(node) {
                self.canvas.circle(
                    *place,
                    radius + 2.0,
                    &format!(" fill=\"none\" stroke=\"{FAILED}\" stroke-width=\"2.5\""),
                );
                self.canvas.cross(self.badge_centre(*place, 1.0), badge_radius, FAILED);
            }
            if let Some((shape, colour)) = badge_of(node) {
                let centre = self.badge_centre(*place, -1.0);
                self.canvas.badge(centre, badge_radius, INK, shape, &format!(" fill=\"{colour}\""));
            }
        }
    }
}

/// The shape and the colour of a node's sign.
fn badge_of(node: &CardNode) -> Option<(&'static str, &'static str)> {
    match (node.status.as_str(), node.role().map_or("", |(_, tone)| tone)) {
        ("crashed", _) => Some((BOLT, "#fff")),
        ("left", _) => Some((EXIT, "#fff")),
        ("paused", _) => Some((PAUSE, "#fff")),
        (_, "leader") => Some((CROWN, GOLD)),
        (_, "candidate") => Some((FLAG, "#fff")),
        (_, "joining") => Some((HOURGLASS, "#fff")),
        _ => None,
    }
}

fn role_and_term(card: &TableCard, node: &CardNode) -> String {
    let status = Some(node.status.clone()).filter(|status| status != "running");
    let role = node.role().map(|(word, _)| word.to_owned());
    let title = card.columns.iter().find(|column| column.kind == "term").map(|column| column.title.to_lowercase());
    let term = title.zip(card.term_of(node)).map(|(title, term)| format!("{title} {term}"));
    Vec::from_iter([status, role, term].into_iter().flatten()).join(", ")
}

fn arrowhead(canvas: &mut Canvas, from: Point, tip: Point, look: &str) {
    let heading = from.heading(tip);
    let base = tip.moved(heading, -8.0);
    canvas.path(&[tip, base.moved(heading.turned(), 4.0), base.moved(heading.turned(), -4.0)], look);
}
