//! The picture of a card, by itself.

use super::canvas::USUAL_SIZE;
use super::cast::Cast;
use super::cluster;
use super::snapshot::{Message, Snapshot};
use super::svg::{Drawing, PX_PER_EM, Style, round};
use crate::lab::card::{CardMessage, TableCard};

impl Snapshot {
    /// Draws the cluster.
    pub fn picture(&self, style: Style) -> Drawing {
        let message = |message: &Message| {
            let Message { kind, label, from, to, fate, fate_frame, .. } = message.clone();
            let label = if label.is_empty() { kind.clone() } else { label };
            CardMessage { kind, label, from, to, fate, fate_frame, ..CardMessage::default() }
        };
        let card = TableCard {
            frame: self.frame,
            since: self.frame,
            rows: self.rows.clone(),
            columns: self.columns.clone(),
            messages: self.messages.iter().map(message).collect(),
            ..TableCard::default()
        };
        let cuts = Vec::from_iter(self.cuts.iter().map(|cut| (&*cut.from, &*cut.to)));
        let card = card.with_faults(&cuts, &[], &[]).with_picture();
        let width = if style == Style::Inline { 400.0 } else { 480.0 };
        let (canvas, height) = cluster::draw(&card, &Cast::of(std::slice::from_ref(&card)), width, true);
        // A drawing is measured in em, and a card in pixels.
        let look = format!("fill=\"currentColor\" stroke=\"none\" stroke-width=\"1\" font-size=\"{USUAL_SIZE}\"");
        let body = format!("<g transform=\"scale({:.4})\" {look}>{}</g>", 1.0 / PX_PER_EM, canvas.0);
        Drawing { width: round(width / PX_PER_EM), height: round(height / PX_PER_EM), body }
    }
}
