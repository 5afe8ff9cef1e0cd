//! The cluster picture: the nodes in a ring, with the cut links and the messages in flight between them.

use std::f64::consts::{FRAC_PI_2, TAU};
use std::fmt::Write as _;

use super::escape_html;
use super::snapshot::{Message, Node, Snapshot};
use super::svg::{BOLD, CHAR_WIDTH, Drawing, FAILED, MUTED, Point, Style, WHITE, angle, crown, hue, line, round, text};

/// A larger ring would be unreadable in a column of text.
const INLINE_NODES_MAX: usize = 24;
const RADIUS: f64 = 2.3;
const NODE_WIDTH: f64 = 8.0;
const NODE_HEIGHT: f64 = 8.0;
/// A message keeps this distance from the nodes.
const CLEARANCE: f64 = 4.4;
/// Offsets to the right of the line between two nodes. A standalone picture takes the first that is free.
const OFFSETS: [f64; 4] = [0.9, 2.5, 4.1, 5.7];
const MESSAGE_GAP: f64 = 1.44;
/// Off the middle, where the two directions of a link would meet, and so would the diagonals.
const CHOSEN_PROGRESS: f64 = 0.7;
/// The tones of the cell that holds a node's role.
const ROLES: [&str; 4] = ["leader", "follower", "candidate", "joining"];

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
        let (rx, ry) = ((1.3 * size).max(14.0), (1.2 * size).max(9.5));
        let (width, height) = (round(2.0 * rx + NODE_WIDTH), round(2.0 * ry + NODE_HEIGHT));
        let middle = Point { x: width / 2.0, y: height / 2.0 };
        let place = |index: usize| {
            let angle = index as f64 / size * TAU - FRAC_PI_2;
            if count == 1 { middle } else { Point { x: middle.x + rx * angle.cos(), y: middle.y + ry * angle.sin() } }
        };
        let ends = |from: &str, to: &str| Some((place(self.index_of(from)?), place(self.index_of(to)?)));
        let is_up = |name: &str| self.index_of(name).is_some_and(|index| !self.rows[index].is_down());
        for (from, to) in
            self.cuts.iter().filter(|cut| is_up(&cut.from) && is_up(&cut.to)).filter_map(|cut| ends(&cut.from, &cut.to))
        {
            draw_link(&mut body, from, to, " stroke-dasharray=\".5 .35\" opacity=\".3\"");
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
            let sender = self.index_of(&message.from).and_then(|index| self.term_of(&self.rows[index]));
            if self.has_chosen_messages {
                draw_link(&mut body, from, to, " opacity=\".15\"");
            }
            draw_message(&mut body, message, at, angle(from, to), hue(sender.unwrap_or(1)));
        }
        for (index, node) in self.rows.iter().enumerate() {
            draw_node(&mut body, node, self.term_of(node), place(index));
        }
        Drawing { width, height, body }
    }

    /// Candidate positions for a message; `None` unless it is chosen, is in flight or was lost in this frame.
    fn spots(&self, message: &Message, from: Point, to: Point) -> Option<[Point; 4]> {
        let (dx, dy) = (to.x - from.x, to.y - from.y);
        let distance = dx.hypot(dy);
        let progress = match (message.fate.as_str(), message.due_ms) {
            _ if distance == 0.0 => return None,
            _ if self.has_chosen_messages => CHOSEN_PROGRESS,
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

/// A line between the edges of two nodes.
fn draw_link(out: &mut String, from: Point, to: Point, look: &str) {
    let share = (RADIUS / (to.x - from.x).hypot(to.y - from.y)).min(0.5);
    let at = |share: f64| Point { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
    line(out, at(share), at(1.0 - share), look);
}

fn draw_message(out: &mut String, message: &Message, at: Point, angle: f64, colour: &str) {
    let (colour, shape, angle) = match message.fate.as_str() {
        "lost" => (hue(0), "M-.5 -.5l1 1M.5 -.5l-1 1", 0.0),
        _ => (colour, "M-.8 0h1.6M.2 -.6l.6 .6l-.6 .6", angle),
    };
    let (x, y) = (round(at.x), round(at.y));
    let _ = write!(
        out,
        "<path transform=\"translate({x} {y}) rotate({angle})\" d=\"{shape}\" stroke=\"{colour}\" stroke-width=\".2\">\
         <title>{}</title></path>",
        escape_html(&format!("{} {} → {}: {}", message.kind, message.from, message.to, message.fate)),
    );
    let label = if message.label.is_empty() { &message.kind } else { &message.label };
    text(out, Point { x: at.x, y: at.y + 1.4 }, "middle", " font-size=\".75\"", label);
}

/// A disc with the name and the term. A leader is solid and crowned, and a node that is down is dashed.
fn draw_node(out: &mut String, node: &Node, term: Option<u64>, at: Point) {
    let role = node.cells.iter().find(|cell| ROLES.contains(&&*cell.tone)).filter(|_| !node.is_down());
    let label = match (role.map(|role| role.values.first().unwrap_or(&role.text)), node.status.as_str()) {
        (Some(role), "running") => role.clone(),
        (Some(role), status) => format!("{status}, {role}"),
        (None, "running") => String::new(),
        (None, status) => status.to_owned(),
    };
    let is_leader = role.is_some_and(|role| role.tone == "leader");
    let colour = hue(if node.is_down() { 0 } else { term.unwrap_or(1) });
    let look = match (node.is_down(), is_leader) {
        (true, _) => " fill-opacity=\".08\" stroke-dasharray=\".4 .3\"",
        (false, true) => "",
        (false, false) => " fill-opacity=\".14\"",
    };
    let (x, y) = (round(at.x), round(at.y));
    let _ = write!(out, "<circle cx=\"{x}\" cy=\"{y}\" r=\"{RADIUS}\" fill=\"{colour}\" stroke=\"{colour}\"{look}/>");
    if node.cells.iter().any(|cell| cell.is_failed) {
        let radius = round(RADIUS + 0.3);
        let _ = write!(out, "<circle cx=\"{x}\" cy=\"{y}\" r=\"{radius}\" stroke=\"{FAILED}\" stroke-width=\".2\"/>");
    }
    let ink = if is_leader { WHITE } else { "" };
    let size = round((1.9 * RADIUS / (node.name.chars().count() as f64 * CHAR_WIDTH)).min(1.1));
    let name_at = Point { y: at.y + if term.is_some() { 0.0 } else { 0.35 }, ..at };
    text(out, name_at, "middle", &format!(" font-size=\"{size}\"{BOLD}{ink}"), &node.name);
    if let Some(term) = term {
        text(out, Point { y: at.y + 1.1, ..at }, "middle", &format!(" font-size=\".8\"{ink}"), &format!("term {term}"));
    }
    if is_leader {
        crown(out, Point { x: at.x - 0.75 * RADIUS, y: at.y - 0.75 * RADIUS });
    }
    text(out, Point { y: at.y + RADIUS + 1.25, ..at }, "middle", if is_leader { BOLD } else { MUTED }, &label);
}
