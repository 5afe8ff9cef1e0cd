//! What a program's own frames show beyond other traces: partitions, and captions in the author's words or in plain ones.

use super::TraceLab;
use crate::lab::caption::{HEADLINE_CHARS_MAX, shorten};
use crate::lab::words::beginning;
use crate::lab::{Caption, Highlight};
use crate::trace::Network;
use crate::view::plain;
use crate::view::{Cell, CutLink, EnvelopeInfo, MessageStyle, Row, list_of};

/// More arrows would hide the nodes of a picture. A caption's list of events has all of them.
const ARROWS_MAX: usize = 12;
const LISTED_MESSAGES_MAX: usize = 40;
/// An arrow has room for a word or two.
const LABEL_CHARS_MAX: usize = 24;
const TEXT_CHARS_MAX: usize = 2_000;
/// Their full stops end no sentence.
const ABBREVIATIONS: [&str; 7] = ["e.g", "i.e", " vs", "Dr", "Mr", "Mrs", "Ms"];

impl TraceLab {
    /// The nodes that are up and on no side form one more. One that is down stays wherever the picture has room for it.
    pub(super) fn cuts(&self, network: &Network, at: usize) -> Vec<CutLink> {
        let sides = network.sides(at);
        let side_of = |row: usize| {
            let rest = (network.is_up(at, row) == Some(true)).then_some(sides.len());
            Some((&self.trace.rows[row], sides.iter().position(|side| side.contains(&row)).or(rest)?))
        };
        let placed = Vec::from_iter((0..self.trace.rows.len()).filter(|_| !sides.is_empty()).filter_map(side_of));
        let mut cuts = Vec::new();
        for (from, side) in &placed {
            let others = placed.iter().filter(|(_, other)| other != side);
            cuts.extend(others.map(|(to, _)| CutLink { from: (*from).clone(), to: (*to).clone() }));
        }
        cuts
    }

    /// Every mark of the time line has a caption, so that of a single frame costs no more than its changes.
    fn changed_rows(&self, since: usize, frame: usize) -> Vec<Row> {
        if since + 1 < frame {
            return self.rows(frame, since);
        }
        let mut rows = Vec::from_iter(self.present_rows(frame).map(|row| self.row(row, frame, since, Vec::new())));
        for (row, column) in self.trace.changed(frame) {
            rows[row].cells.resize_with(self.columns.len(), Cell::default);
            rows[row].cells[column] = self.cell((row, column), frame, since);
        }
        rows
    }

    pub(super) fn frame_caption(&self, network: &Network, since: usize, frame: usize) -> Caption {
        let envelopes = &self.trace.envelopes;
        let [first, end] = [frame, frame + 1].map(|at| envelopes.partition_point(|envelope| envelope.sent < at));
        let messages = Vec::from_iter((first..end).take(LISTED_MESSAGES_MAX).map(|id| self.message(id, frame)));
        let mut rows = self.changed_rows(since, frame);
        // A client that only a message names has not joined anything.
        let is_end = |row: &Row| messages.iter().any(|it| it.from == row.name || it.to == row.name);
        rows.retain(|row| row.status_was != "absent" || row.cells.iter().any(|it| it.is_changed) || !is_end(row));
        let changes = plain::changes(&rows, &self.columns);
        let has_new_sides = network.sides(frame) != network.sides(since);
        let is_parted = !network.sides(frame).is_empty();
        let failure = network.failure(frame);

        let (headline, text) = match self.trace.moments[frame].sentence.as_str() {
            "" => {
                let mut sentences = changes.sentences;
                if has_new_sides {
                    let sentence = match (network.sides(since).is_empty(), is_parted) {
                        (true, _) => "The network splits",
                        (false, true) => "The partition changes",
                        (false, false) => "The network heals",
                    };
                    sentences.insert(0, sentence.to_owned());
                }
                sentences.extend(sending(&messages));
                let rest = sentences.iter().skip(1).map(|sentence| format!("{sentence}."));
                let text = Vec::from_iter(rest).join(" ");
                (sentences.into_iter().next().unwrap_or_else(|| quiet(frame, failure.is_some()).to_owned()), text)
            }
            written => split_headline(written),
        };
        let marked = failure.into_iter().flatten().map(|(_, column)| self.columns[*column].id);
        let highlight = match failure {
            Some(_) => Some(Highlight::violation("Property violated")),
            None if rows.iter().any(goes_down) => Some(Highlight::fault("crash")),
            None => (has_new_sides && is_parted).then(|| Highlight::fault("partition")),
        };
        let line = |it: &EnvelopeInfo| format!("{} → {}: {}", it.from, it.to, it.label);
        let arrow = |it: &EnvelopeInfo| {
            (EnvelopeInfo { label: beginning(&it.label, LABEL_CHARS_MAX), ..it.clone() }, MessageStyle::default())
        };
        Caption {
            text: beginning(&text, TEXT_CHARS_MAX),
            columns: marked.chain(changes.columns).collect(),
            highlight,
            events: if messages.len() > ARROWS_MAX { messages.iter().map(line).collect() } else { Vec::new() },
            messages: messages.iter().take(ARROWS_MAX).map(arrow).collect(),
            ..Caption::new(&headline, &[], shorten(&headline), self.time_ms(since), frame - since)
        }
    }
}

fn goes_down(row: &Row) -> bool {
    row.status == "crashed" && row.status_was == "running"
}

fn quiet(frame: usize, is_failed: bool) -> &'static str {
    match frame {
        0 => "No frame yet",
        _ if is_failed => "The program marks this frame as failed",
        _ => "Nothing changes",
    }
}

/// A sentence about the first of the messages, and those like it.
fn sending(messages: &[EnvelopeInfo]) -> Option<String> {
    let first = messages.first()?;
    let alike = messages.iter().filter(|it| it.from == first.from && it.label == first.label);
    let mut receivers = Vec::from_iter(alike.map(|it| it.to.clone()));
    let what = if first.label.is_empty() { "a message".to_owned() } else { beginning(&first.label, LABEL_CHARS_MAX) };
    let others = if receivers.len() < messages.len() { ", among other messages" } else { "" };
    receivers.dedup();
    Some(format!("{} sends {what} to {}{others}", first.from, list_of(&receivers)))
}

/// The first sentence or line, and the rest. A sentence that is too long for a headline stays in the text as well.
fn split_headline(text: &str) -> (String, String) {
    let ends_sentence = |(at, sign): &(usize, char)| match sign {
        '\n' | '。' => true,
        '.' | '?' | '!' => {
            text[at + 1..].starts_with([' ', '\n']) && !ABBREVIATIONS.iter().any(|it| text[..*at].ends_with(it))
        }
        _ => false,
    };
    let end = text.char_indices().find(ends_sentence).map_or(text.len(), |(at, sign)| at + sign.len_utf8());
    let headline = text[..end].trim_end();
    let is_cut = headline.chars().nth(HEADLINE_CHARS_MAX).is_some();
    (headline.to_owned(), if is_cut { text } else { &text[end..] }.trim_start().replace('\n', " "))
}
