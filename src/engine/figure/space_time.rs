//! The space-time diagram: a lane for each node, a row for each frame, and the messages as arrows between the lanes.

use std::fmt::Write as _;

use super::escape_html;
use super::snapshot::{Message, Snapshot};
use super::svg::{ACCENT, BOLD, Drawing, FAILED, Point, Style, angle, line, round, text};
use super::text::Font;

const HEADER: f64 = 2.0;
const ROW: f64 = 1.9;
const SENTENCE_WIDTH: f64 = 30.0;
/// In em of the sentence's font.
const SENTENCE_ROOM: f64 = 31.0;
/// The fraction of its way that is drawn of a message that is lost or still in flight.
const UNDELIVERED_SHARE: f64 = 0.6;
const DASHED: &str = " stroke-dasharray=\".35 .25\"";

impl Snapshot {
    /// Draws the frames of the story.
    pub fn space_time(&self, style: Style) -> Drawing {
        let is_standalone = style == Style::Standalone;
        let first = self.story.first().map_or(self.frame, |event| event.frame);
        // The standalone diagram has wider lanes, and space for the arrows that leave its last row.
        let (lane_width, footer) = if is_standalone { (7.5, ROW / 2.0) } else { (6.0, 0.0) };
        let x_of = |index: usize| SENTENCE_WIDTH + (index as f64 + 0.5) * lane_width;
        let y_of = |frame: usize| HEADER + (frame as f64 - first as f64 + 0.5) * ROW;
        let width = SENTENCE_WIDTH + self.rows.len() as f64 * lane_width;
        let height = HEADER + (self.story.len().max(1) as f64) * ROW + footer;
        let mut body = String::new();
        for (index, node) in self.rows.iter().enumerate() {
            let (x, dashes) = (x_of(index), if is_standalone && node.is_down() { DASHED } else { "" });
            text(&mut body, Point { x, y: 1.2 }, "middle", BOLD, &node.name);
            line(&mut body, Point { x, y: 1.7 }, Point { x, y: height }, &format!(" opacity=\".5\"{dashes}"));
        }
        for event in &self.story {
            let y = y_of(event.frame);
            let font = if event.mark.is_empty() { Font::plain(1.0) } else { Font::bold(1.0) };
            let lines = font.wrap(&event.sentence, SENTENCE_ROOM);
            let sentence = lines.first().cloned().unwrap_or_default() + if lines.len() > 1 { "…" } else { "" };
            let (weight, radius) = if event.mark.is_empty() { ("", 0.2) } else { (BOLD, 0.35) };
            let number = event.frame.to_string();
            text(&mut body, Point { x: 0.2, y: y + 0.3 }, "", " font-size=\".8\" opacity=\".75\"", &number);
            text(&mut body, Point { x: 2.6, y: y + 0.3 }, "", &format!(" font-size=\".9\"{weight}"), &sentence);
            if let Some(index) = self.rows.iter().position(|row| Some(row.node) == event.node) {
                let (x, y) = (round(x_of(index)), round(y));
                let _ = write!(body, "<circle cx=\"{x}\" cy=\"{y}\" r=\"{radius}\" fill=\"currentColor\"/>");
            }
        }
        for message in &self.messages {
            let (Some(from), Some(to)) = (self.index_of(&message.from), self.index_of(&message.to)) else { continue };
            let end = message.fate_frame.unwrap_or(self.frame + 1);
            if from == to || end < first || (message.sent_frame < first && !is_standalone) {
                continue;
            }
            let start = Point { x: x_of(from), y: y_of(message.sent_frame) };
            draw_arrow(&mut body, message, start, Point { x: x_of(to), y: y_of(end).max(start.y + ROW * 0.7) }, style);
        }
        Drawing { width: round(width), height: round(height), body }
    }
}

fn draw_arrow(out: &mut String, message: &Message, start: Point, goal: Point, style: Style) {
    let Message { kind, from, to, fate, cause, words, .. } = message;
    let (share, colour, dashes, head) = match fate.as_str() {
        "delivered" => (1.0, ACCENT, "", "M-.5 -.25L0 0L-.5 .25"),
        "lost" => (UNDELIVERED_SHARE, FAILED, "", "M-.3 -.3l.6 .6M.3 -.3l-.6 .6"),
        _ => (UNDELIVERED_SHARE, ACCENT, DASHED, "M-.5 -.25L0 0L-.5 .25"),
    };
    let along = |share: f64| Point { x: start.x + (goal.x - start.x) * share, y: start.y + (goal.y - start.y) * share };
    // A message that was sent before the first row enters at the top edge.
    let hidden = ((HEADER - start.y) / (goal.y - start.y)).max(0.0);
    if hidden >= share {
        return;
    }
    let (tip, mut arrow) = (along(share), String::new());
    line(&mut arrow, along(hidden), tip, &format!(" stroke=\"{colour}\"{dashes}"));
    let (x, y, angle) = (round(tip.x), round(tip.y), angle(start, goal));
    let _ = write!(arrow, "<path transform=\"translate({x} {y}) rotate({angle})\" d=\"{head}\" stroke=\"{colour}\"/>");
    if style == Style::Inline {
        return out.push_str(&arrow);
    }
    let mut tooltip = format!("{kind} {from} → {to}: {fate}");
    tooltip.extend([cause, words].into_iter().filter(|part| !part.is_empty()).flat_map(|part| [", ", part]));
    let _ = write!(out, "<g><title>{}</title>{arrow}</g>", escape_html(&tooltip));
}
