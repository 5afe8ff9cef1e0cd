//! A moment as a drawing: the table, the cluster with the messages in flight, or the space-time diagram. Lines and
//! words have the colour of the text around them, so they are right on light and on dark pages.

use std::f64::consts::{FRAC_PI_2, TAU};
use std::fmt::Write as _;

use consensus_lab::view::{Cell, EnvelopeCard, Frame, Row};

use super::View;
use super::figure::{Figure, Seen};
use super::markup::escaped;

/// With more nodes than this the picture would hide more than it shows.
const NODES_MAX: usize = 24;
const NODE_WIDTH: f64 = 6.0;
const NODE_HEIGHT: f64 = 5.6;
/// A message stays so far away from the nodes, and so far to the right of the line between them.
const CLEARANCE: f64 = 3.2;
const ASIDE: f64 = 0.9;
/// Of the space-time diagram: what a frame and a node take up, and the words beside them.
const ROW: f64 = 1.9;
const LANE: f64 = 6.0;
const WORDS: f64 = 30.0;
const WORDS_MAX: usize = 58;
/// A message that has not arrived, or never will, goes so far of its way.
const SHARE_OF_WAY: f64 = 0.6;
/// Of words: no font is known here, so a character gets as much room as a wide font's usually takes.
const CHAR_WIDTH: f64 = 0.66;
const LINE: f64 = 1.45;
const PADDING: f64 = 0.5;
/// So many characters stand in a line of a cell, and in one of the sentence below a moment.
const CELL_CHARS: usize = 28;
const CAPTION_CHARS: usize = 60;

const ACCENT: &str = "#3f7fbf";
const FAILED: &str = "#d0453a";
/// The tones that tell what a node is.
const ROLES: [&str; 4] = ["leader", "follower", "candidate", "joining"];

#[derive(Clone, Copy)]
struct Point {
    x: f64,
    y: f64,
}

/// Width, height, and the elements in between.
type Drawn = (f64, f64, String);

/// The whole as a file of its own, with a line's end. Several moments stand below each other in the order of the run,
/// each with its sentence and its place; a table has these anyway.
pub fn file(figure: &Figure, view: View) -> String {
    if let ([seen], View::Picture | View::SpaceTime) = (figure.moments.as_slice(), view) {
        return format!("{}\n", drawing(figure, seen, view));
    }
    let (mut width, mut top, mut out) = (CAPTION_CHARS as f64 * CHAR_WIDTH, 0.0, String::new());
    for seen in &figure.moments {
        let (own_width, height, body) = moment(figure, seen, view);
        let _ = write!(out, "<g transform=\"translate(0 {})\">{body}</g>", round(top));
        width = width.max(own_width);
        top += height;
        for words in wrapped(&seen.frame.sentence, CAPTION_CHARS) {
            top += LINE;
            text(&mut out, Point { x: PADDING, y: top }, "", "", &words);
        }
        let place = figure.place(&seen.frame);
        text(&mut out, Point { x: PADDING, y: top + LINE }, "", " font-size=\".87\" opacity=\".75\"", &place);
        top += 2.0 * LINE;
    }
    let labels: Vec<String> = figure.moments.iter().map(|seen| label(figure, &seen.frame)).collect();
    format!("{}\n", framed(figure, &labels.join(" "), (round(width), round(top), out)))
}

/// One moment, as one line.
pub fn drawing(figure: &Figure, seen: &Seen, view: View) -> String {
    framed(figure, &label(figure, &seen.frame), moment(figure, seen, view))
}

fn moment(figure: &Figure, seen: &Seen, view: View) -> Drawn {
    match view {
        View::Table => table(figure, &seen.frame),
        View::Picture => cluster(&seen.frame, &seen.messages),
        View::SpaceTime => space_time(seen),
    }
}

fn label(figure: &Figure, frame: &Frame) -> String {
    format!("{}. {}", figure.place(frame), frame.sentence)
}

fn framed(figure: &Figure, label: &str, (width, height, body): Drawn) -> String {
    let label = format!("{}: {label}", figure.setup.title);
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" aria-label=\"{}\" viewBox=\"0 0 {width} {height}\" \
         width=\"{}\" height=\"{}\" fill=\"none\" stroke=\"currentColor\" stroke-width=\".1\" font-family=\"sans-serif\" \
         font-size=\"1\">{body}</svg>",
        escaped(&label),
        (width * 15.0).round(),
        (height * 15.0).round(),
    )
}

/// Two digits behind the point are enough, and the same on every machine.
fn round(value: f64) -> f64 {
    (value * 100.0).round() / 100.0 + 0.0
}

fn text(out: &mut String, at: Point, anchor: &str, look: &str, words: &str) {
    let (x, y) = (round(at.x), round(at.y));
    let anchor = if anchor.is_empty() { String::new() } else { format!(" text-anchor=\"{anchor}\"") };
    let _ = write!(
        out,
        "<text x=\"{x}\" y=\"{y}\"{anchor} stroke=\"none\" fill=\"currentColor\"{look}>{}</text>",
        escaped(words)
    );
}

fn line(out: &mut String, from: Point, to: Point, look: &str) {
    let [x1, y1, x2, y2] = [from.x, from.y, to.x, to.y].map(round);
    let _ = write!(out, "<path d=\"M{x1} {y1}L{x2} {y2}\"{look}/>");
}

/// A text in lines of at most so many characters; a longer word has a line to itself.
fn wrapped(words: &str, chars_max: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in words.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.chars().count() + word.chars().count() < chars_max => line.extend([" ", word]),
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

// ---- the table ----

/// A cell of the table: its lines, and the colour that marks it, if any.
type Field = (Vec<String>, Option<&'static str>);

fn table(figure: &Figure, frame: &Frame) -> Drawn {
    let columns = figure.columns(frame);
    let plain = |words: &str| (wrapped(words, CELL_CHARS), None);
    let titles = columns.iter().map(|place| figure.setup.columns[*place].title);
    let mut rows: Vec<Vec<Field>> = vec![std::iter::once("Node").chain(titles).map(plain).collect()];
    for row in &frame.rows {
        let name = if row.status == "running" { row.name.clone() } else { format!("{} ({})", row.name, row.status) };
        let cells = columns.iter().map(|place| row.cells.get(*place).map(field).unwrap_or_default());
        rows.push(std::iter::once(plain(&name)).chain(cells).collect());
    }
    let chars = |at: usize| rows.iter().flat_map(|row| &row[at].0).map(|words| words.chars().count()).max();
    let widths: Vec<f64> =
        (0..=columns.len()).map(|at| chars(at).unwrap_or(0) as f64 * CHAR_WIDTH + 3.0 * PADDING).collect();
    let width: f64 = widths.iter().sum();
    let (mut top, mut out) = (0.0, String::new());
    for (number, row) in rows.iter().enumerate() {
        let bottom = top + row.iter().map(|(lines, _)| lines.len()).max().unwrap_or(1) as f64 * LINE + PADDING;
        line(&mut out, Point { x: 0.0, y: bottom }, Point { x: width, y: bottom }, " opacity=\".25\"");
        let mut left = 0.0;
        for (at, ((lines, colour), room)) in row.iter().zip(&widths).enumerate() {
            let look = if number == 0 || at == 0 { " font-weight=\"600\"" } else { "" };
            for (down, words) in (1..).zip(lines) {
                text(&mut out, Point { x: left + PADDING, y: top + f64::from(down) * LINE - 0.15 }, "", look, words);
            }
            if let Some(colour) = colour {
                let look = format!(" stroke=\"{colour}\" stroke-width=\".18\"");
                line(&mut out, Point { x: left, y: bottom }, Point { x: left + room, y: bottom }, &look);
            }
            left += room;
        }
        top = bottom;
    }
    (round(width), round(top + PADDING), out)
}

fn field(cell: &Cell) -> Field {
    let now = if cell.text.is_empty() && cell.is_changed { "–" } else { cell.text.as_str() };
    let was = cell.was.as_deref().filter(|was| !was.is_empty() && *was != cell.text);
    let was = was.map(|was| format!("{was} → ")).unwrap_or_default();
    let (sign, colour) = if cell.is_failed { ("✗ ", Some(FAILED)) } else { ("", cell.is_changed.then_some(ACCENT)) };
    (wrapped(&format!("{sign}{was}{now}"), CELL_CHARS), colour)
}

// ---- the cluster ----

fn cluster(frame: &Frame, messages: &[EnvelopeCard]) -> Drawn {
    let count = frame.rows.len();
    let mut out = String::new();
    if count == 0 || count > NODES_MAX {
        let words = if count == 0 { "No node has started yet." } else { "The picture is for up to 24 nodes." };
        text(&mut out, Point { x: 1.0, y: 1.5 }, "", "", words);
        return (30.0, 2.5, out);
    }
    let size = count as f64;
    let (rx, ry) = ((1.2 * size).max(14.0), (0.95 * size).max(8.5));
    let (width, height) = (round(2.0 * rx + NODE_WIDTH), round(2.0 * ry + NODE_HEIGHT));
    let middle = Point { x: width / 2.0, y: height / 2.0 };
    let place = |index: usize| {
        let angle = index as f64 / size * TAU - FRAC_PI_2;
        if count == 1 { middle } else { Point { x: middle.x + rx * angle.cos(), y: middle.y + ry * angle.sin() } }
    };
    let place_of = |name: &str| frame.rows.iter().position(|row| row.name == name).map(place);
    for cut in &frame.cuts {
        if let (Some(from), Some(to)) = (place_of(&cut.from), place_of(&cut.to)) {
            line(&mut out, from, to, &format!(" stroke=\"{FAILED}\" stroke-dasharray=\".5 .35\""));
        }
    }
    for message in messages {
        if let (Some(from), Some(to)) = (place_of(&message.from), place_of(&message.to)) {
            dart(&mut out, message, frame, from, to);
        }
    }
    for (index, row) in frame.rows.iter().enumerate() {
        node(&mut out, row, place(index));
    }
    (width, height, out)
}

/// A message under way, or one that was lost in this frame.
fn dart(out: &mut String, message: &EnvelopeCard, frame: &Frame, from: Point, to: Point) {
    let is_lost = message.fate == "lost" && message.fate_frame == Some(frame.frame);
    let (dx, dy) = (to.x - from.x, to.y - from.y);
    let way = dx.hypot(dy);
    if way == 0.0 || message.fate == "delivered" || (message.fate == "lost" && !is_lost) {
        return;
    }
    let share = match (message.fate, message.due_ms) {
        ("waiting", _) => 1.0,
        ("lost", _) | (_, None) => 0.5,
        (_, Some(due_ms)) if due_ms <= message.sent_ms => 1.0,
        (_, Some(due_ms)) => ((frame.time_ms - message.sent_ms) / (due_ms - message.sent_ms)).clamp(0.0, 1.0),
    };
    let clearance = CLEARANCE.min(way * 0.3);
    let along = clearance + share * (way - 2.0 * clearance);
    let at = Point { x: from.x + (dx * along - dy * ASIDE) / way, y: from.y + (dy * along + dx * ASIDE) / way };
    let colour = if is_lost { FAILED } else { ACCENT };
    let shape = if is_lost { "M-.5 -.5l1 1M.5 -.5l-1 1" } else { "M-.8 0h1.6M.2 -.6l.6 .6l-.6 .6" };
    let turn = if is_lost { 0.0 } else { dy.atan2(dx).to_degrees().round() + 0.0 };
    let (x, y) = (round(at.x), round(at.y));
    let _ = write!(
        out,
        "<path transform=\"translate({x} {y}) rotate({turn})\" d=\"{shape}\" stroke=\"{colour}\" stroke-width=\".2\">\
         <title>{}</title></path>",
        escaped(&format!("{} {} → {}: {}", message.kind, message.from, message.to, message.fate)),
    );
    text(out, Point { x: at.x, y: at.y + 1.5 }, "middle", " font-size=\".7\" opacity=\".75\"", &message.kind);
}

fn node(out: &mut String, row: &Row, at: Point) {
    let role = row.cells.iter().find(|cell| ROLES.contains(&cell.tone));
    let is_down = matches!(row.status, "crashed" | "left");
    let words = match role {
        _ if is_down => row.status.to_owned(),
        Some(role) if row.status == "running" => role.text.clone(),
        Some(role) => format!("{}, {}", row.status, role.text),
        None if row.status == "running" => String::new(),
        None => row.status.to_owned(),
    };
    let is_leading = !is_down && role.is_some_and(|role| role.tone == "leader");
    let (x, y) = (round(at.x), round(at.y - 1.1));
    let colour = if is_down { FAILED } else { "currentColor" };
    let dashes = if is_down { " stroke-dasharray=\".4 .3\"" } else { "" };
    let strength = if is_leading { ".35" } else { ".13" };
    let _ = write!(
        out,
        "<circle cx=\"{x}\" cy=\"{y}\" r=\"1.25\" stroke=\"{colour}\" stroke-width=\"{strength}\"{dashes}/>"
    );
    if row.acted {
        let _ = write!(out, "<circle cx=\"{x}\" cy=\"{y}\" r=\".85\"/>");
    }
    let first: String = row.name.chars().take(1).collect();
    text(out, Point { x: at.x, y: at.y - 0.75 }, "middle", " font-weight=\"600\"", &first);
    text(out, Point { x: at.x, y: at.y + 1.3 }, "middle", " font-weight=\"600\"", &row.name);
    text(out, Point { x: at.x, y: at.y + 2.4 }, "middle", " font-size=\".87\" opacity=\".75\"", &words);
}

// ---- space and time ----

fn space_time(seen: &Seen) -> Drawn {
    let (rows, story) = (&seen.frame.rows, &seen.story);
    let from = story.first().map_or(seen.frame.frame, |one| one.frame);
    let lane = |index: usize| WORDS + (index as f64 + 0.5) * LANE;
    let height_of = |frame: usize| 2.0 + (frame as f64 - from as f64 + 0.5) * ROW;
    let (width, height) = (WORDS + rows.len() as f64 * LANE, 2.0 + (story.len().max(1) as f64) * ROW);
    let mut out = String::new();
    for (index, row) in rows.iter().enumerate() {
        let (top, bottom) = (Point { x: lane(index), y: 1.7 }, Point { x: lane(index), y: height });
        text(&mut out, Point { x: lane(index), y: 1.2 }, "middle", " font-weight=\"600\"", &row.name);
        line(&mut out, top, bottom, " opacity=\".5\"");
    }
    for one in story {
        let y = height_of(one.frame);
        let sentence: String = one.sentence.chars().take(WORDS_MAX).collect();
        let rest = if one.sentence.chars().count() > WORDS_MAX { "…" } else { "" };
        let weight = if one.mark.is_empty() { "" } else { " font-weight=\"600\"" };
        text(&mut out, Point { x: 0.2, y: y + 0.3 }, "", " font-size=\".8\" opacity=\".75\"", &one.frame.to_string());
        let look = format!(" font-size=\".9\"{weight}");
        text(&mut out, Point { x: 2.6, y: y + 0.3 }, "", &look, &format!("{sentence}{rest}"));
        if let Some(index) = rows.iter().position(|row| Some(row.node) == one.node) {
            let radius = if one.mark.is_empty() { 0.2 } else { 0.35 };
            let (x, y) = (round(lane(index)), round(y));
            let _ = write!(out, "<circle cx=\"{x}\" cy=\"{y}\" r=\"{radius}\" fill=\"currentColor\"/>");
        }
    }
    for message in &seen.messages {
        let place = |name: &str| rows.iter().position(|row| row.name == name);
        let (Some(sender), Some(receiver)) = (place(&message.from), place(&message.to)) else { continue };
        let end = message.fate_frame.unwrap_or(seen.frame.frame + 1);
        if sender == receiver || end < from || message.sent_frame < from {
            continue;
        }
        let start = Point { x: lane(sender), y: height_of(message.sent_frame) };
        let goal = Point { x: lane(receiver), y: height_of(end).max(start.y + ROW * 0.7) };
        arrow(&mut out, message, start, goal);
    }
    (round(width), round(height), out)
}

fn arrow(out: &mut String, message: &EnvelopeCard, start: Point, goal: Point) {
    let is_there = message.fate == "delivered";
    let share = if is_there { 1.0 } else { SHARE_OF_WAY };
    let tip = Point { x: start.x + (goal.x - start.x) * share, y: start.y + (goal.y - start.y) * share };
    let is_lost = message.fate == "lost";
    let colour = if is_lost { FAILED } else { ACCENT };
    let dashes = if is_there || is_lost { "" } else { " stroke-dasharray=\".35 .25\"" };
    line(out, start, tip, &format!(" stroke=\"{colour}\"{dashes}"));
    let turn = (goal.y - start.y).atan2(goal.x - start.x).to_degrees().round() + 0.0;
    let (x, y) = (round(tip.x), round(tip.y));
    let shape = if is_lost { "M-.3 -.3l.6 .6M.3 -.3l-.6 .6" } else { "M-.5 -.25L0 0L-.5 .25" };
    let _ = write!(out, "<path transform=\"translate({x} {y}) rotate({turn})\" d=\"{shape}\" stroke=\"{colour}\"/>");
}
