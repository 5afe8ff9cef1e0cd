//! The nodes of all cards of a figure. They decide what has to be the same on each card: the picture's height and the short labels.

use std::collections::BTreeMap;

use unicode_segmentation::UnicodeSegmentation;

use crate::lab::card::TableCard;

/// A label has at most so many characters.
const LABEL_MAX: usize = 3;

pub(super) struct Cast {
    /// The most places that a card's ring has.
    pub slots: usize,
    labels: BTreeMap<String, String>,
}

impl Cast {
    pub fn of(cards: &[TableCard]) -> Self {
        let mut names: Vec<&str> = Vec::new();
        for node in cards.iter().flat_map(|card| &card.rows) {
            if !names.contains(&node.name.as_str()) {
                names.push(&node.name);
            }
        }
        let is_short = |name: &&str| name.graphemes(true).count() < LABEL_MAX;
        let mut labels: BTreeMap<String, String> =
            names.iter().copied().filter(is_short).map(|name| (name.to_owned(), name.to_owned())).collect();
        for (number, name) in (1..).zip(&names).filter(|(_, name)| !is_short(name)) {
            let free = candidates(name, &names).into_iter().find(|label| labels.values().all(|taken| taken != label));
            labels.insert((*name).to_owned(), free.unwrap_or_else(|| format!("#{number}")));
        }
        Self { slots: cards.iter().map(|card| card.rows.len().max(card.ring.seats.len())).max().unwrap_or(0), labels }
    }

    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.labels.keys().map(String::as_str)
    }

    /// The shortest text that distinguishes a node, as in the page's `chip.js`: `Aïcha` is `A`, and `node12` is `12`.
    pub fn label<'c>(&'c self, name: &'c str) -> &'c str {
        self.labels.get(name).map_or(name, String::as_str)
    }
}

/// The labels that a name may get, best first.
fn candidates(name: &str, names: &[&str]) -> Vec<String> {
    let letters: Vec<&str> = name.graphemes(true).collect();
    let first = letters.first().copied().unwrap_or_default();
    let digits = name.bytes().rev().take(LABEL_MAX).take_while(u8::is_ascii_digit).count();
    let mut all = Vec::new();
    if digits > 1 {
        all.push(name[name.len() - digits..].to_owned());
    }
    if digits > 0 {
        all.push(format!("{first}{}", &name[name.len() - digits.min(2)..]));
    }
    let prefixes = (1..=LABEL_MAX.min(letters.len())).map(|length| letters[..length].concat());
    all.extend(prefixes.filter(|prefix| !names.iter().any(|other| *other != name && other.starts_with(prefix))));
    let initial = letters.windows(2).find(|pair| ["-", "_", " "].contains(&pair[0])).map(|pair| pair[1]);
    all.extend(initial.iter().chain(letters.iter().skip(1).rev()).map(|letter| format!("{first}{letter}")));
    all
}

/// A card's sides if they have each row once, and otherwise one side with all rows.
pub(super) fn sides_of(card: &TableCard) -> Vec<Vec<usize>> {
    let all: Vec<usize> = (0..card.rows.len()).collect();
    let mut listed = card.sides.concat();
    listed.sort_unstable();
    if listed == all && card.sides.iter().all(|side| !side.is_empty()) { card.sides.clone() } else { vec![all] }
}
