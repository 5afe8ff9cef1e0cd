//! The cluster picture: the nodes in a ring, with the cut links and the messages in flight between them.

use std::f64::consts::{FRAC_PI_2, TAU};
use std::fmt::Write as _;

use super::escape_html;
use super::snapshot::{Message, Node, Snapshot};
use super::svg::{ACCENT, BOLD, Drawing, FAILED, MUTED, Point, Style, angle, line, round, text};

/// A larger ring would be unreadable in a column of text.
const INLINE_NODES_MAX: usize = 24;
const NODE_WIDTH: f64 = 6.0;
const NODE_HEIGHT: f64 = 5.6;
/// A message keeps this distance from the nodes.
const CLEARANCE: f64 = 3.2;
/// Offsets to the right of the line between two nodes. A standalone picture takes the first that is free.
const OFFSETS: [f64; 4] = [0.9, 2.5, 4.1, 5.7];
const MESSAGE_GAP: f64 = 1.44;
/// The tones of the cell that holds a node's role, with their colours in a standalone picture.
const ROLES: [(&str, &str); 4] =
    [("leader", "#7a4b00"), ("follower", "#333"), ("candidate", "#6a3fa0"), ("joining", "#0d6a6a")];

impl Snapshot {
    /// Draws the cluster.
    pub fn picture(&self, style: Style) -> Drawing {
        let (count, mut body) = (self.rows.len(), String::new());
        if count == 0 || (count > INLINE_NODES_MAX && style == Style::Inline) {
            let notice = if count == 0 { "No node has started yet." } else { "The picture is for up to 24 nodes." };
            text(&mut body, Point { x: 1.0, y: 1.5 }, "", "", notice);
            return Drawing { width: 30.0, height: 2.5, body };
        }
        let size = count as f64;
        let (rx, ry) = ((1.2 * size).max(14.0), (0.95 * size).max(8.5));
        let (width, height) = (round(2.0 * rx + NODE_WIDTH), round(2.0 * ry + NODE_HEIGHT));
        let middle = Point { x: width / 2.0, y: height / 2.0 };
        let place = |index: usize| {
            let angle = index as f64 / size * TAU - FRAC_PI_2;
            if count == 1 { middle } else { Point { x: middle.x + rx * angle.cos(), y: middle.y + ry * angle.sin() } }
        };
        let ends = |from: &str, to: &str| Some((place(self.index_of(from)?), place(self.index_of(to)?)));
        for (from, to) in self.cuts.iter().filter_map(|cut| ends(&cut.from, &cut.to)) {
            line(&mut body, from, to, &format!(" stroke=\"{FAILED}\" stroke-dasharray=\".5 .35\""));
        }
        let mut taken = Vec::new();
        for message in &self.messages {
            let Some((from, to)) = ends(&message.from, &message.to) else { continue };
            let Some(spots) = self.spots(message, from, to) else { continue };
            let is_free = |spot: &Point| {
                style == Style::Inline
                    || taken.iter().all(|other: &Point| (other.x - spot.x).hypot(other.y - spot.y) > MESSAGE_GAP)
            };
            let at = spots.into_iter().find(is_free).unwrap_or(spots[0]);
            taken.push(at);
            draw_message(&mut body, message, at, angle(from, to), style);
        }
        for (index, node) in self.rows.iter().enumerate() {
            draw_node(&mut body, node, place(index), style);
        }
        Drawing { width, height, body }
    }

    /// Where a message can be drawn; `None` unless it is in flight or was lost in this frame.
    fn spots(&self, message: &Message, from: Point, to: Point) -> Option<[Point; 4]> {
        let (dx, dy) = (to.x - from.x, to.y - from.y);
        let distance = dx.hypot(dy);
        let progress = match (message.fate.as_str(), message.due_ms) {
            _ if distance == 0.0 => return None,
            ("delivered", _) => return None,
            ("lost", _) if message.fate_frame != Some(self.frame) => return None,
            ("waiting", _) => 1.0,
            ("lost", _) | (_, None) => 0.5,
            (_, Some(due_ms)) if due_ms <= message.sent_ms => 1.0,
            (_, Some(due_ms)) => ((self.time_ms - message.sent_ms) / (due_ms - message.sent_ms)).clamp(0.0, 1.0),
        };
        let clearance = CLEARANCE.min(distance * 0.3);
        let along = clearance + progress * (distance - 2.0 * clearance);
        Some(OFFSETS.map(|aside| Point {
            x: from.x + (dx * along - dy * aside) / distance,
            y: from.y + (dy * along + dx * aside) / distance,
        }))
    }
}

fn draw_message(out: &mut String, message: &Message, at: Point, angle: f64, style: Style) {
    let (colour, shape, angle) = match message.fate.as_str() {
        "lost" => (FAILED, "M-.5 -.5l1 1M.5 -.5l-1 1", 0.0),
        _ => (ACCENT, "M-.8 0h1.6M.2 -.6l.6 .6l-.6 .6", angle),
    };
    let (x, y) = (round(at.x), round(at.y));
    let _ = write!(
        out,
        "<path transform=\"translate({x} {y}) rotate({angle})\" d=\"{shape}\" stroke=\"{colour}\" stroke-width=\".2\">\
         <title>{}</title></path>",
        escape_html(&format!("{} {} → {}: {}", message.kind, message.from, message.to, message.fate)),
    );
    if style == Style::Inline {
        text(out, Point { x: at.x, y: at.y + 1.5 }, "middle", " font-size=\".7\" opacity=\".75\"", &message.kind);
    }
}

fn draw_node(out: &mut String, node: &Node, at: Point, style: Style) {
    let role = node.cells.iter().find_map(|cell| Some((&cell.text, ROLES.iter().find(|role| role.0 == cell.tone)?)));
    let role = role.filter(|_| !node.is_down());
    let label = match (role, node.status.as_str()) {
        (Some((role, _)), "running") => role.clone(),
        (Some((role, _)), status) => format!("{status}, {role}"),
        (None, "running") => String::new(),
        (None, status) => status.to_owned(),
    };
    let (colour, dashes) = if node.is_down() { (FAILED, " stroke-dasharray=\".4 .3\"") } else { ("currentColor", "") };
    let stroke_width = if matches!(role, Some((_, ("leader", _)))) { ".35" } else { ".13" };
    let (fill, role_colour) = match style {
        Style::Inline => ("", None),
        Style::Standalone => (" fill=\"#f4f4ef\"", role.map(|(_, (_, colour))| *colour)),
    };
    let (x, y, colour) = (round(at.x), round(at.y - 1.1), role_colour.unwrap_or(colour));
    let _ = write!(
        out,
        "<circle cx=\"{x}\" cy=\"{y}\" r=\"1.25\" stroke=\"{colour}\" stroke-width=\"{stroke_width}\"{dashes}{fill}/>"
    );
    if node.acted {
        let _ = write!(out, "<circle cx=\"{x}\" cy=\"{y}\" r=\".85\"/>");
    }
    let initial: String = node.name.chars().take(1).collect();
    text(out, Point { x: at.x, y: at.y - 0.75 }, "middle", BOLD, &initial);
    text(out, Point { x: at.x, y: at.y + 1.3 }, "middle", BOLD, &node.name);
    let look = role_colour.map_or_else(|| MUTED.to_owned(), |colour| format!(" font-size=\".87\" color=\"{colour}\""));
    text(out, Point { x: at.x, y: at.y + 2.4 }, "middle", &look, &label);
}
