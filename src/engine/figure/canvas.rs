//! What cards are drawn with: points, boxes, colours and SVG shapes, in pixels.
//!
//! Everything is in the colour of the surrounding text, in a translucent tint, or opaque with its own ink. So one drawing
//! suits light and dark pages, and needs no style sheet. Coordinates are computed without trigonometry where a choice
//! depends on them, so that every platform writes the same file.

use std::fmt::Write as _;

use super::direction::reads_right_to_left;
use super::escape_html;
use super::text::Font;
use crate::lab::card::TableCard;

pub(super) const SANS: &str = "Inter,system-ui,'Segoe UI',Helvetica,Arial,sans-serif";
const SERIF: &str = "'Source Serif 4',Charter,Georgia,serif";
/// The size of a text that names none.
pub(super) const USUAL_SIZE: f64 = 12.0;

pub(super) const INK: &str = "#191c23";
/// The head of a fault's card, and the cross on a link.
pub(super) const SLATE: &str = "#535968";
pub(super) const GOLD: &str = "#ffcb3d";

pub(super) const WHITE: &str = " fill=\"#fff\"";
pub(super) const MUTED: &str = " opacity=\".72\"";
pub(super) const STRUCK: &str = " text-decoration=\"line-through\" fill-opacity=\".66\"";
pub(super) const MIDDLE: &str = " text-anchor=\"middle\"";
pub(super) const END: &str = " text-anchor=\"end\"";
pub(super) const HAIRLINE: &str = " stroke=\"currentColor\" opacity=\".15\"";
pub(super) const CHANGED: &str = " fill=\"#ffd94d\" fill-opacity=\".26\" stroke=\"#dcb93f\"";
pub(super) const VIOLATED: &str = " fill=\"#d62c44\" fill-opacity=\".1\" stroke=\"#d62c44\" stroke-width=\"1.6\"";

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Point {
    pub x: f64,
    pub y: f64,
}

pub(super) const fn at(x: f64, y: f64) -> Point {
    Point { x, y }
}

impl Point {
    pub fn distance(self, to: Self) -> f64 {
        let (x, y) = (to.x - self.x, to.y - self.y);
        (x * x + y * y).sqrt()
    }

    /// A vector of length 1, or 0 if the points are equal.
    pub fn heading(self, to: Self) -> Self {
        let length = self.distance(to).max(f64::EPSILON);
        at((to.x - self.x) / length, (to.y - self.y) / length)
    }

    /// A vector turned to its right.
    pub fn turned(self) -> Self {
        at(-self.y, self.x)
    }

    pub fn moved(self, heading: Self, length: f64) -> Self {
        at(self.x + heading.x * length, self.y + heading.y * length)
    }

    pub fn towards(self, to: Self, share: f64) -> Self {
        at(self.x + (to.x - self.x) * share, self.y + (to.y - self.y) * share)
    }

    /// The distance from the segment between two points.
    pub fn distance_from(self, from: Self, to: Self) -> f64 {
        let heading = from.heading(to);
        let ahead = (self.x - from.x) * heading.x + (self.y - from.y) * heading.y;
        self.distance(from.moved(heading, ahead.min(from.distance(to)).max(0.0)))
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Area {
    pub x: f64,
    pub y: f64,
    pub width: f64,
    pub height: f64,
}

pub(super) const fn area(x: f64, y: f64, width: f64, height: f64) -> Area {
    Area { x, y, width, height }
}

impl Area {
    pub fn around(centre: Point, width: f64, height: f64) -> Self {
        area(centre.x - width / 2.0, centre.y - height / 2.0, width, height)
    }

    pub fn centre(self) -> Point {
        at(self.x + self.width / 2.0, self.y + self.height / 2.0)
    }

    pub fn grown(self, margin: f64) -> Self {
        Self::around(self.centre(), self.width + 2.0 * margin, self.height + 2.0 * margin)
    }

    pub fn overlaps(self, other: Self) -> bool {
        let is_beside = self.x >= other.x + other.width || other.x >= self.x + self.width;
        !is_beside && self.y < other.y + other.height && other.y < self.y + self.height
    }
}

/// SVG elements. A `look` is a list of attributes, each after a space.
#[derive(Default)]
pub(super) struct Canvas(pub String);

impl Canvas {
    /// One line of text, whose middle is at the height of `place`.
    pub fn text(&mut self, place: Point, font: Font, look: &str, content: &str) {
        if !content.is_empty() {
            self.markup(place, font, look, &escape_html(content));
        }
    }

    /// One line in which some words are struck out.
    pub fn text_with_struck(&mut self, place: Point, font: Font, content: &str, is_struck: impl Fn(&str) -> bool) {
        let words = content.split(' ').map(|word| match is_struck(word) {
            true => format!("<tspan{STRUCK}>{}</tspan>", escape_html(word)),
            false => escape_html(word),
        });
        self.markup(place, font, "", &Vec::from_iter(words).join(" "));
    }

    fn markup(&mut self, place: Point, font: Font, look: &str, markup: &str) {
        let _ = write!(self.0, "<text x=\"{}\" y=\"{}\"", tenths(place.x), tenths(place.y + 0.35 * font.size));
        if font.size != USUAL_SIZE {
            let _ = write!(self.0, " font-size=\"{}\"", tenths(font.size));
        }
        if font.is_bold {
            self.0 += " font-weight=\"600\"";
        }
        if font.is_serif {
            let _ = write!(self.0, " font-family=\"{SERIF}\"");
        }
        let _ = write!(self.0, "{look}>{}</text>", markup.replace('\n', " "));
    }

    /// Wraps a text below `corner`, and returns its height.
    pub fn paragraph(&mut self, corner: Point, room: f64, font: Font, look: &str, content: &str) -> f64 {
        let mut height = 0.0;
        for line in font.wrap(content, room) {
            self.text(at(corner.x, corner.y + height + font.line_height() / 2.0), font, look, &line);
            height += font.line_height();
        }
        height
    }

    /// A paragraph about these cards that an author may have written, in the direction of its language.
    pub fn prose(&mut self, corner: Point, room: f64, font: Font, look: &str, text: &str, cards: &[TableCard]) -> f64 {
        if !reads_right_to_left(text, cards) {
            return self.paragraph(corner, room, font, look, text);
        }
        self.paragraph(at(corner.x + room, corner.y), room, font, &format!("{look} direction=\"rtl\""), text)
    }

    pub fn rect(&mut self, Area { x, y, width, height }: Area, radius: f64, look: &str) {
        let [x, y, width, height, radius] = [x, y, width, height, radius].map(tenths);
        let _ =
            write!(self.0, "<rect x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{height}\" rx=\"{radius}\"{look}/>");
    }

    pub fn circle(&mut self, centre: Point, radius: f64, look: &str) {
        let [x, y, radius] = [centre.x, centre.y, radius].map(tenths);
        let _ = write!(self.0, "<circle cx=\"{x}\" cy=\"{y}\" r=\"{radius}\"{look}/>");
    }

    /// A line through points, or the polygon between them.
    pub fn path(&mut self, points: &[Point], look: &str) {
        let points: Vec<String> =
            points.iter().map(|point| format!("{} {}", tenths(point.x), tenths(point.y))).collect();
        let _ = write!(self.0, "<path d=\"M{}\"{look}/>", points.join(" "));
    }

    /// A sign on a disc. `shape` is a path in a box of 16 by 16.
    pub fn badge(&mut self, centre: Point, radius: f64, ground: &str, shape: &str, look: &str) {
        self.circle(centre, radius, &format!(" fill=\"{ground}\" stroke=\"#fff\""));
        let [x, y] = [centre.x, centre.y].map(|middle| tenths(middle - 0.64 * radius));
        let scale = tenths(0.8 * radius) / 10.0;
        let _ = write!(self.0, "<path transform=\"translate({x} {y})scale({scale:.2})\" d=\"{shape}\"{look}/>");
    }

    /// A white cross on a disc.
    pub fn cross(&mut self, centre: Point, radius: f64, ground: &str) {
        self.badge(centre, radius, ground, "M3 3l10 10M13 3 3 13", " stroke=\"#fff\" stroke-width=\"2.6\"");
    }

    /// Adds another drawing, with its origin at `corner`.
    pub fn place(&mut self, corner: Point, other: &Canvas) {
        let _ = write!(self.0, "<g transform=\"translate({} {})\">{}</g>", tenths(corner.x), tenths(corner.y), other.0);
    }
}

/// Adding zero turns -0 into 0.
pub(super) fn tenths(value: f64) -> f64 {
    (value * 10.0).round() / 10.0 + 0.0
}
