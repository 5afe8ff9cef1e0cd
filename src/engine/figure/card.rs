//! Draws the parts of one card, from top to bottom: the head, the picture, the table, the requests and the caption.

use std::fmt::Write as _;

use super::canvas::{CHANGED, Canvas, END, HAIRLINE, INK, MIDDLE, MUTED, SLATE, USUAL_SIZE, WHITE, area, at};
use super::svg::{Drawing, FAILED};
use super::text::Font;
use crate::lab::card::{BadgeKind, TableCard};

pub(super) const CORNER_RADIUS: f64 = 12.0;
/// Between a card's edges and its texts.
pub(super) const INSET: f64 = 12.0;
/// The pixels of one em of a space-time diagram.
pub(super) const DIAGRAM_SCALE: f64 = 13.0;
const HEAD: Font = Font::bold(13.0);
const HEAD_PADDING: f64 = 9.0;
const LINE: Font = Font::plain(USUAL_SIZE);
const HEADLINE: Font = Font::bold(15.5).serif();
const TEXT: Font = Font::plain(14.0).serif();

/// A card that grows downwards.
pub(super) struct Sheet {
    pub canvas: Canvas,
    pub width: f64,
    pub height: f64,
}

impl Sheet {
    /// A card with only its head. That of a fault or a violation is filled.
    pub fn headed(card: &TableCard, number: Option<usize>, width: f64) -> Self {
        let (kind, words) = card.badge.as_ref().map_or((None, ""), |badge| (Some(badge.kind), badge.text.as_str()));
        let (ground, opacity, sign) = match kind {
            Some(BadgeKind::Fault) => (SLATE, 1.0, ""),
            Some(BadgeKind::Violation | BadgeKind::Loss) => (FAILED, 1.0, "✗ "),
            Some(BadgeKind::Violated) => (FAILED, 0.14, "✗ "),
            Some(BadgeKind::Outage) => ("#d08a1c", 0.22, ""),
            Some(BadgeKind::Turn) => ("#8c8878", 0.2, ""),
            Some(BadgeKind::Recovery) => ("", 0.0, "✓ "),
            Some(BadgeKind::Progress) | None => ("", 0.0, ""),
        };
        let is_filled = opacity == 1.0;
        let ink = if is_filled { WHITE } else { "" };
        let left = INSET + if number.is_some() { 29.0 } else { 0.0 };
        let room = width - left - HEAD.width(&card.when) - 2.0 * INSET;
        let lines = HEAD.wrap(&format!("{sign}{words}"), room.max(width / 3.0));
        let height = lines.len().max(1) as f64 * HEAD.line_height() + 2.0 * HEAD_PADDING;
        let mut canvas = Canvas::default();
        if !ground.is_empty() {
            let (r, right) = (CORNER_RADIUS, width - CORNER_RADIUS);
            let outline = format!("M0 {height}V{r}a{r} {r} 0 0 1 {r}-{r}H{right}a{r} {r} 0 0 1 {r} {r}V{height}");
            let _ = write!(canvas.0, "<path d=\"{outline}\" fill=\"{ground}\" opacity=\"{opacity}\"/>");
        }
        if let Some(number) = number {
            let centre = at(INSET + 10.5, height / 2.0);
            canvas.circle(centre, 10.5, if is_filled { WHITE } else { " fill=\"none\" stroke=\"currentColor\"" });
            let look = if is_filled { format!("{MIDDLE} fill=\"{INK}\"") } else { MIDDLE.to_owned() };
            canvas.text(centre, Font::bold(if number < 100 { 11.0 } else { 8.0 }), &look, &number.to_string());
        }
        canvas.text(at(left, height / 2.0), HEAD, ink, &card.when);
        for (down, line) in lines.iter().enumerate() {
            let y = HEAD_PADDING + (down as f64 + 0.5) * HEAD.line_height();
            canvas.text(at(width - INSET, y), HEAD, &format!("{END}{ink}"), line);
        }
        Self { canvas, width, height }
    }

    /// Adds a part of this height below a line.
    pub fn add(&mut self, (part, height): (Canvas, f64)) {
        self.rule();
        self.canvas.place(at(0.0, self.height), &part);
        self.height += height;
    }

    pub fn rule(&mut self) {
        self.canvas.path(&[at(0.0, self.height), at(self.width, self.height)], HAIRLINE);
    }

    pub fn diagram(&mut self, drawing: &Drawing) {
        let look = "fill=\"none\" stroke=\"currentColor\" stroke-width=\".1\" font-size=\"1\"";
        let scaled = format!("<g transform=\"translate({INSET} 4)scale({DIAGRAM_SCALE})\" {look}>{}</g>", drawing.body);
        self.add((Canvas(scaled), (drawing.height * DIAGRAM_SCALE).ceil() + INSET));
    }

    /// Says in words what no other part shows.
    pub fn remark(&mut self, text: &str) {
        if !text.is_empty() {
            let mut part = Canvas::default();
            let height = part.paragraph(at(INSET, 6.0), self.width - 2.0 * INSET, LINE, "", text);
            self.add((part, height + 12.0));
        }
    }

    pub fn requests(&mut self, card: &TableCard) {
        const ROW: f64 = 23.0;
        const PADDING: f64 = 4.0;
        let Some(requests) = &card.requests else { return };
        let mut items: Vec<(String, bool)> =
            card.request_items().into_iter().zip(requests.listed.iter().map(|request| request.is_changed)).collect();
        if requests.omitted > 0 {
            items.push((format!("+{}", requests.omitted), false));
        } else if items.is_empty() {
            items.push(("no request yet".to_owned(), false));
        }
        let mut part = Canvas::default();
        let start = at(INSET + 46.0, 3.0 + ROW / 2.0);
        part.text(at(INSET, start.y), Font::bold(11.0), MUTED, "Client");
        let mut next = start;
        for (item, is_changed) in items {
            for line in LINE.wrap(&item, self.width - INSET - start.x) {
                let width = LINE.width(&line);
                if next.x > start.x && next.x + width > self.width - INSET {
                    next = at(start.x, next.y + ROW);
                }
                if is_changed {
                    part.rect(area(next.x - PADDING, next.y - 10.0, width + 2.0 * PADDING, 20.0), 5.0, CHANGED);
                }
                part.text(next, LINE, "", &line);
                next.x += width + 3.0 * PADDING;
            }
        }
        self.add((part, next.y + start.y));
    }

    pub fn caption(&mut self, card: &TableCard) {
        let mut part = Canvas::default();
        let room = self.width - 2.0 * INSET;
        let cards = std::slice::from_ref(card);
        let mut height = 10.0 + part.prose(at(INSET, 10.0), room, HEADLINE, "", &card.headline, cards);
        for text in card.paragraphs() {
            height += 4.0 + part.prose(at(INSET, height + 4.0), room, TEXT, " opacity=\".82\"", text, cards);
        }
        for note in &card.notes {
            height += 4.0 + part.paragraph(at(INSET, height + 4.0), room, LINE, MUTED, note);
        }
        self.add((part, height + INSET));
    }
}
