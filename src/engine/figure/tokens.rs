//! Typed cells as rows of tokens, which the HTML and the SVG table both render: the static form of the page's cells.

use std::fmt::Write as _;
use std::ops::RangeInclusive;

use super::escape_html;
use super::svg::{BOLD, CHANGED, MUTED, Point, WHITE, crown, hue, line, rect, text, text_width};
use crate::lab::card::{CardCell, CardDrawing, CardEntry, CardNode};

/// How many indices of a sequence are shown.
const INDICES_MAX: u64 = 8;
/// A set or a tally with more names than this is shown as text.
const NAMES_MAX: usize = 7;
const LABEL_CHARS_MAX: usize = 14;
const GAP: f64 = 0.3;
const ARROW: f64 = 1.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Look {
    Text,
    Was,
    Leader,
    Term,
    Chip,
    Removed,
    Vote,
    Open,
    Quorum,
    Committed,
    Pending,
    Struck,
    Blank,
}

#[derive(Clone, Debug)]
pub(super) struct Token {
    look: Look,
    text: String,
    /// Determines the colour.
    term: u64,
    /// In em.
    width: f64,
    is_changed: bool,
    /// Whether it is widened to align with an overwritten entry and its replacement in another row.
    is_wide: bool,
}

fn token(look: Look, text: &str, term: u64) -> Token {
    let padding = match look {
        Look::Text => 0.0,
        Look::Quorum => 0.2,
        Look::Was => ARROW + GAP,
        Look::Leader => 1.7,
        Look::Open => 1.5,
        _ => 0.85,
    };
    let width = text_width(text) * if look == Look::Text { 1.0 } else { 0.92 } + padding;
    Token { look, text: text.to_owned(), term, width, is_changed: false, is_wide: false }
}

/// The tokens of a cell that is not a sequence; none if it is plain text.
pub(super) fn cell_tokens(kind: &str, cell: &CardCell, node: &CardNode, term: u64) -> Vec<Token> {
    let was = cell.was.as_deref().filter(|was| !["", "–"].contains(was));
    let after_was = |was: Option<&str>, now| was.map(|was| token(Look::Was, was, 0)).into_iter().chain([now]).collect();
    match (kind, &cell.drawing, cell.values.as_slice()) {
        ("role", _, values) if node.is_down() || !values.is_empty() => {
            let now = values.first().unwrap_or(&node.status);
            let was = was.map(|was| was.trim_start_matches(|sign: char| !sign.is_alphanumeric()));
            after_was(was, token(if cell.tone == "leader" { Look::Leader } else { Look::Text }, now, 0))
        }
        ("term", _, [number]) => after_was(was, token(Look::Term, number, number.parse().unwrap_or(0))),
        ("node", _, [name]) => after_was(was, token(Look::Chip, name, 0)),
        ("nodes", _, names) if names.len() <= NAMES_MAX && !cell.text.is_empty() => {
            let removed =
                was.into_iter().flat_map(|was| was.split(' ')).filter(|was| names.iter().all(|now| now != was));
            let chips = names.iter().map(|name| token(Look::Chip, name, 0));
            chips.chain(removed.take(NAMES_MAX).map(|name| token(Look::Removed, name, 0))).collect()
        }
        ("tally", Some(tally), _) => tally_tokens(tally, term),
        // Striking out the votes that just elected a node would make them look lost.
        ("tally", None, _) if cell.drawing_was.is_some() && !node.is_down() => vec![token(Look::Text, "cleared", 0)],
        ("bytes", Some(bytes), _) => vec![token(Look::Chip, &bytes.peer, 0), token(Look::Text, &bytes.label, 0)],
        _ => Vec::new(),
    }
}

fn tally_tokens(CardDrawing { granted, refused, voters, quorum, .. }: &CardDrawing, term: u64) -> Vec<Token> {
    let mut tokens = Vec::new();
    if *voters <= NAMES_MAX {
        tokens.extend(granted.iter().map(|name| token(Look::Vote, name, term)));
        tokens.extend((granted.len() + refused.len()..*voters).map(|_| token(Look::Open, "", 0)));
        tokens.extend(refused.iter().map(|name| token(Look::Removed, name, 0)));
        tokens.insert(tokens.len().min(*quorum), token(Look::Quorum, "", 0));
    }
    let count = granted.len();
    tokens.push(token(
        Look::Text,
        &if count < *quorum { format!("{count} of {quorum}") } else { format!("{count} ✓") },
        0,
    ));
    tokens
}

fn entry_at(sequence: Option<&CardDrawing>, index: u64) -> Option<&CardEntry> {
    let sequence = sequence?;
    sequence.entries.get(usize::try_from(index.checked_sub(sequence.first)?).ok()?)
}

/// The entry at an index, the one that it replaced or that was removed, and whether anything changed there.
pub(super) fn change_at(cell: &CardCell, index: u64) -> (Option<&CardEntry>, Option<&CardEntry>, bool) {
    let (now, was) = (cell.drawing.as_ref(), cell.drawing_was.as_ref().filter(|_| cell.is_changed));
    let (entry, before) = (entry_at(now, index), entry_at(was, index));
    let is_comparable = [now, was].iter().all(|sequence| sequence.is_some_and(|sequence| index >= sequence.first));
    match (entry, before) {
        _ if !is_comparable || cell.text.is_empty() => (entry, None, false),
        (Some(now), Some(was)) if (&now.label, now.term) == (&was.label, was.term) => {
            (entry, None, now.is_committed && !was.is_committed)
        }
        _ => (entry, before, entry.is_some() || before.is_some()),
    }
}

/// The last indices of a column of sequences, or those from the first overwrite on.
pub(super) fn sequence_window(cells: &[&CardCell]) -> Option<RangeInclusive<u64>> {
    let all = cells.iter().flat_map(|cell| [&cell.drawing, &cell.drawing_was].map(|sequence| (cell, sequence)));
    let indices = all.flat_map(|(cell, sequence)| {
        let (first, length) = sequence.as_ref().map_or((0, 0), |one| (one.first, one.entries.len() as u64));
        (first..first.saturating_add(length)).map(move |index| (cell, index))
    });
    let (first, last) =
        (indices.clone().map(|(_, index)| index).min()?, indices.clone().map(|(_, index)| index).max()?);
    let overwritten = indices.filter(|(cell, index)| change_at(cell, *index).1.is_some()).map(|(_, index)| index).min();
    let start = last.saturating_sub(INDICES_MAX - 1).min(overwritten.unwrap_or(last)).max(first);
    Some(start..=last.min(start.saturating_add(INDICES_MAX - 1)))
}

/// The tokens of each cell of a column of sequences. Equal indices have equal offsets.
pub(super) fn sequence_tokens(cells: &[&CardCell], window: RangeInclusive<u64>) -> Vec<Vec<Token>> {
    let mut rows = vec![Vec::new(); cells.len()];
    for index in window.clone() {
        let changes: Vec<_> = cells.iter().map(|cell| change_at(cell, index)).collect();
        let boxed = |entry: &CardEntry, look| {
            let mut label: String = entry.label.chars().take(LABEL_CHARS_MAX).collect();
            label.extend((label.len() < entry.label.len()).then_some('…'));
            label.extend(entry.term.map(|term| format!(" T{term}")));
            token(look, &label, entry.term.unwrap_or(index.min(1)))
        };
        let entries = changes.iter().flat_map(|(entry, struck, _)| [*entry, *struck]).flatten();
        let width = entries.map(|entry| boxed(entry, Look::Pending).width).fold(4.0, f64::max);
        let is_wide = changes.iter().any(|(entry, struck, _)| entry.is_some() && struck.is_some());
        for ((row, cell), (entry, struck, is_changed)) in rows.iter_mut().zip(cells).zip(changes) {
            let Some(sequence) = &cell.drawing else { continue };
            let look = |entry: &CardEntry| if entry.is_committed { Look::Committed } else { Look::Pending };
            let (now, struck) =
                (entry.map(|entry| boxed(entry, look(entry))), struck.map(|was| boxed(was, Look::Struck)));
            if let (Some(struck), Some(now)) = (&struck, &now) {
                let arrow = Token { width: ARROW, ..token(Look::Text, "→", 0) };
                row.extend([Token { width, ..struck.clone() }, arrow, Token { width, is_changed, ..now.clone() }]);
                continue;
            }
            let end = sequence.first.saturating_add(sequence.entries.len() as u64);
            let note = match index {
                _ if index < sequence.first => "…".to_owned(),
                _ if index == *window.start() && index >= end && !sequence.entries.is_empty() => {
                    format!("≤ {}", end - 1)
                }
                _ => "·".to_owned(),
            };
            let width = if is_wide { 2.0 * (width + GAP) + ARROW } else { width };
            row.push(Token { width, is_changed, is_wide, ..now.or(struck).unwrap_or(token(Look::Blank, &note, 0)) });
        }
    }
    rows
}

/// The width of tokens side by side.
pub(super) fn width_of(tokens: &[Token]) -> f64 {
    tokens.iter().map(|token| token.width + GAP).sum::<f64>() - GAP
}

/// Tokens as HTML. The elements keep their meaning without a style sheet: committed is bold, and removed is struck.
pub(super) fn html(tokens: &[Token]) -> String {
    let mut out = String::new();
    for Token { look, text, term, is_changed, is_wide, .. } in tokens {
        let (space, text) = (if out.is_empty() { "" } else { " " }, escape_html(text));
        let (tag, class) = match look {
            Look::Text => ("", ""),
            Look::Was => ("del", "was"),
            Look::Leader => ("b", "leader"),
            Look::Term => ("span", "term"),
            Look::Chip => ("span", "chip"),
            Look::Removed => ("del", "chip"),
            Look::Vote => ("span", "chip vote"),
            Look::Open => ("span", "chip open"),
            Look::Quorum => ("span", "quorum"),
            Look::Committed => ("b", "entry"),
            Look::Pending => ("span", "entry"),
            Look::Struck => ("del", "entry"),
            Look::Blank => ("span", "entry blank"),
        };
        let hue = if *term == 0 { String::new() } else { format!(" t{}", (term - 1) % 5 + 1) };
        let (new, wide) = (if *is_changed { " new" } else { "" }, if *is_wide { " wide" } else { "" });
        let _ = match look {
            Look::Text => write!(out, "{space}{text}"),
            Look::Was => write!(out, "{space}<del class=\"{class}\">{text}</del> →"),
            _ => write!(out, "{space}<{tag} class=\"{class}{hue}{new}{wide}\">{text}</{tag}>"),
        };
    }
    out
}

/// Draws tokens from left to right. `at` is the middle of their left edge.
pub(super) fn draw(out: &mut String, tokens: &[Token], mut at: Point) {
    for Token { look, text: content, term, width, is_changed, .. } in tokens {
        let (colour, baseline) = (hue(*term), Point { y: at.y + 0.34, ..at });
        let (corner, centre) = (Point { y: at.y - 0.75, ..at }, Point { x: at.x + width / 2.0, y: at.y + 0.3 });
        if *is_changed {
            rect(out, Point { x: at.x - 0.15, y: at.y - 0.98 }, (width + 0.3, 1.96), 0.45, CHANGED);
        }
        let dashed = " stroke-dasharray=\".25 .2\"";
        let shape = match look {
            Look::Term => Some((0.4, format!(" fill=\"{colour}\" fill-opacity=\".2\" stroke=\"none\""))),
            Look::Chip => Some((0.75, " stroke-opacity=\".6\"".to_owned())),
            Look::Removed | Look::Open => Some((0.75, format!(" stroke-opacity=\".6\"{dashed}"))),
            Look::Vote => Some((0.75, format!(" fill=\"{colour}\" stroke=\"{colour}\""))),
            Look::Committed => Some((0.35, format!(" fill=\"{colour}\" stroke=\"{colour}\""))),
            Look::Pending => Some((0.35, format!(" stroke=\"{colour}\""))),
            Look::Struck => Some((0.35, format!(" stroke=\"{colour}\"{dashed}"))),
            Look::Text | Look::Was | Look::Leader | Look::Quorum | Look::Blank => None,
        };
        if let Some((radius, attributes)) = shape {
            rect(out, corner, (*width, 1.5), radius, &attributes);
        }
        if matches!(look, Look::Struck | Look::Removed) {
            let ends = (Point { x: at.x + 0.2, y: at.y - 0.55 }, Point { x: at.x + width - 0.2, y: at.y + 0.55 });
            line(out, ends.0, ends.1, " opacity=\".5\"");
        }
        let small = format!(" font-size=\".87\"{BOLD}");
        match look {
            Look::Text => text(out, baseline, "", "", content),
            Look::Was => text(out, baseline, "", " opacity=\".75\"", &format!("{content} →")),
            Look::Leader => {
                crown(out, Point { x: at.x + 0.7, ..at });
                text(out, Point { x: at.x + 1.7, ..baseline }, "", BOLD, content);
            }
            Look::Quorum => line(out, Point { x: centre.x, y: at.y - 0.9 }, Point { y: at.y + 0.9, ..centre }, ""),
            Look::Open => {}
            Look::Blank => text(out, centre, "middle", MUTED, content),
            Look::Vote | Look::Committed => text(out, centre, "middle", &format!("{small}{WHITE}"), content),
            _ => text(out, centre, "middle", &small, content),
        }
        at.x += width + GAP;
    }
}
