//! Right-to-left text in figures. A figure runs from left to right, but an author's sentence or a node's name may not.

use crate::lab::card::TableCard;

/// Whether it is in one of Unicode's blocks for right-to-left scripts, such as Hebrew and Arabic.
fn is_right_to_left(sign: char) -> bool {
    matches!(u32::from(sign), 0x590..=0x8ff | 0xfb1d..=0xfdff | 0xfe70..=0xfefc | 0x10800..=0x10fff | 0x1e800..=0x1efff)
}

/// Whether a sentence runs from right to left. Its first letter decides, apart from the names of the cards' nodes,
/// which may be in another script than the sentence.
pub(super) fn reads_right_to_left(text: &str, cards: &[TableCard]) -> bool {
    let is_name = |word: &str| cards.iter().any(|card| card.row_of(word).is_some());
    let words = text.split_whitespace().map(|word| word.trim_matches(|sign: char| !sign.is_alphanumeric()));
    let mut letters = words.filter(|word| !is_name(word)).flat_map(str::chars).filter(|sign| sign.is_alphabetic());
    letters.next().is_some_and(is_right_to_left)
}

/// A text that stays to the left of what follows it. Without a left-to-right mark, two right-to-left words around an
/// arrow would change sides, and the arrow would point at the first.
pub(super) fn kept_left(text: &str) -> String {
    let mark = if text.contains(is_right_to_left) { "\u{200e}" } else { "" };
    format!("{text}{mark}")
}
