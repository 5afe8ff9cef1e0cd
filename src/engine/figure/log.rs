//! A column of sequences in a card: small boxes side by side, aligned by index over the rows. A card shows the end of the
//! logs and the place where they differ. An ellipsis stands for the indices that it leaves out, and the heading names
//! those that it shows.

use std::collections::BTreeMap;

use super::canvas::{Area, Canvas, MIDDLE, MUTED, Point, WHITE, area, at};
use super::svg::hue;
use super::text::Font;
use crate::lab::card::{CardCell, CardEntry, LogFocus};

const LABEL: Font = Font::bold(10.5);
const BOX_HEIGHT: f64 = 19.0;
/// Widths include the space to the next box.
const SPACE: f64 = 4.0;
const PADDING: f64 = 6.0;
const NO_OP_WIDTH: f64 = 16.0;
const USUAL_WIDTH: f64 = 34.0;
const WIDTH_MAX: f64 = 130.0;
const SNAPSHOT_WIDTH: f64 = 64.0;
const GAP_WIDTH: f64 = 15.0;
/// A label keeps clear of its term's number by this much.
const TERM_WIDTH: f64 = 6.0;
/// So many entries at the end are wanted before other columns are.
const TAIL: usize = 3;

/// What the rows have, or have just lost, at each index. The last index of a snapshot may have no entries.
pub(super) struct Log<'c> {
    entries: BTreeMap<u64, Vec<&'c CardEntry>>,
    /// The indices that show what has happened, the most important first.
    essential: Vec<u64>,
}

/// The indices from `from` to `to`: one that is shown, or a gap.
pub(super) struct Place {
    from: u64,
    to: u64,
    width: f64,
    is_gap: bool,
}

fn is_no_op(entry: &CardEntry) -> bool {
    ["", "no-op"].contains(&entry.label.as_str())
}

impl<'c> Log<'c> {
    /// `None` if no cell has an entry or a snapshot.
    pub fn of(cells: &[&'c CardCell], focus: &LogFocus) -> Option<Self> {
        let mut entries: BTreeMap<u64, Vec<&CardEntry>> = BTreeMap::new();
        for cell in cells {
            let Some(now) = &cell.drawing else { continue };
            if now.compacted > 0 {
                entries.entry(now.compacted).or_default();
            }
            let struck = cell.changes.iter().filter_map(|change| Some((change.index, change.struck.as_ref()?)));
            for (index, entry) in (now.first..now.end()).zip(&now.entries).chain(struck) {
                entries.entry(index).or_default().push(entry);
            }
        }
        let last = entries.keys().next_back()?;
        let wanted = focus.difference.iter().chain(&focus.important).chain(&focus.further).chain([last]);
        let essential = wanted.copied().filter(|index| entries.contains_key(index)).collect();
        Some(Self { entries, essential })
    }

    /// The width that shows the essential indices and the end.
    pub fn usual_width(&self) -> f64 {
        let wanted = self.essential.iter().chain(self.entries.keys().rev().take(TAIL));
        total(&self.places(&wanted.map(|index| (*index, self.width_at(*index))).collect()))
    }

    /// The width that shows all indices.
    pub fn whole_width(&self) -> f64 {
        GAP_WIDTH + self.entries.keys().map(|index| self.width_at(*index)).sum::<f64>()
    }

    fn has_terms(&self, index: u64) -> bool {
        self.entries.get(&index).is_some_and(|all| all.iter().any(|entry| entry.term != all[0].term))
    }

    fn width_at(&self, index: u64) -> f64 {
        let term = if self.has_terms(index) { TERM_WIDTH } else { 0.0 };
        let width = |entry: &&CardEntry| match is_no_op(entry) {
            true => NO_OP_WIDTH + term,
            false => (LABEL.width(&entry.label) + PADDING + SPACE + term).ceil().clamp(USUAL_WIDTH, WIDTH_MAX),
        };
        self.entries.get(&index).and_then(|all| all.iter().map(width).reduce(f64::max)).unwrap_or(SNAPSHOT_WIDTH)
    }

    /// Chooses the indices that fit. The first two share the room if they have to.
    pub fn plan(&self, room: f64) -> Vec<Place> {
        let mut widths = BTreeMap::new();
        let add = |widths: &mut BTreeMap<u64, f64>, index: u64, width_max: f64| {
            if widths.contains_key(&index) {
                return true;
            }
            widths.insert(index, self.width_at(index).min(width_max));
            let fits = widths.len() == 1 || total(&self.places(widths)) <= room + 0.01;
            if !fits {
                widths.remove(&index);
            }
            fits
        };
        let is_single = self.essential.iter().all(|index| *index == self.essential[0]);
        let share = if is_single { room - GAP_WIDTH } else { room / 2.0 - GAP_WIDTH };
        let share = if self.usual_width() <= room + 0.01 { WIDTH_MAX } else { share.max(USUAL_WIDTH) };
        for index in &self.essential {
            add(&mut widths, *index, share);
        }
        for index in self.entries.keys().rev() {
            if !add(&mut widths, *index, WIDTH_MAX) {
                break;
            }
        }
        self.places(&widths)
    }

    /// The chosen indices from left to right, and the gaps around them.
    fn places(&self, widths: &BTreeMap<u64, f64>) -> Vec<Place> {
        let mut places = Vec::new();
        // A snapshot stands for all indices before it.
        let mut next = match self.entries.first_key_value() {
            Some((first, all)) if all.is_empty() && widths.contains_key(first) => *first,
            first => first.map_or(0, |(first, _)| *first).min(1),
        };
        let gap = |from: u64, to: u64| Place { from, to, width: GAP_WIDTH, is_gap: true };
        for (index, width) in widths {
            places.extend((*index > next).then(|| gap(next, index - 1)));
            places.push(Place { from: *index, to: *index, width: *width, is_gap: false });
            next = index.saturating_add(1);
        }
        let last = self.entries.keys().next_back().filter(|last| !widths.contains_key(last));
        places.extend(last.map(|last| gap(next, *last)));
        places
    }

    /// Draws a row's boxes. `start` is the middle of their left edge.
    pub fn draw(&self, canvas: &mut Canvas, cell: &CardCell, places: &[Place], start: Point) {
        let Some(now) = &cell.drawing else { return };
        let frame = |x: f64, width: f64| area(x, start.y - BOX_HEIGHT / 2.0, width - SPACE, BOX_HEIGHT);
        let compacted = places.iter().take_while(|it| now.compacted > 0 && it.to <= now.compacted && it.to < now.first);
        let (compacted, rest) = places.split_at(compacted.count());
        if !compacted.is_empty() {
            let frame = frame(start.x, total(compacted));
            let word = ["snapshot", "snap"].into_iter().find(|word| LABEL.width(word) <= frame.width).unwrap_or("…");
            canvas.rect(frame, 4.0, " opacity=\".13\"");
            canvas.text(frame.centre(), LABEL, MIDDLE, word);
        }
        let mut x = start.x + total(compacted);
        let end = now.end();
        for place in rest {
            let frame = frame(x, place.width);
            x += place.width;
            if place.is_gap || place.from < now.first {
                canvas.text(
                    frame.centre(),
                    LABEL,
                    &format!("{MIDDLE}{MUTED}"),
                    if place.from < end { "…" } else { "" },
                );
                continue;
            }
            let entry = now.entry_at(place.from);
            let change = cell.changes.iter().find(|change| change.index == place.from);
            let Some(shown) = entry.or(change.and_then(|change| change.struck.as_ref())) else { continue };
            if change.is_some() {
                canvas.rect(frame.grown(1.5), 5.5, " fill=\"none\" stroke=\"#ecc94b\" stroke-width=\"2.4\"");
            }
            draw_entry(canvas, shown, frame, entry.is_none(), self.has_terms(place.from));
        }
    }
}

fn total(places: &[Place]) -> f64 {
    places.iter().map(|place| place.width).sum()
}

/// The indices in view, if any are left out: `#2, 7–9`.
pub(super) fn shown_indices(places: &[Place], prefix: &str) -> String {
    if !places.iter().any(|place| place.is_gap) {
        return String::new();
    }
    let runs = places.split(|place| place.is_gap).filter_map(|run| match run {
        [] => None,
        [only] => Some(only.from.to_string()),
        [first, .., last] => Some(format!("{}–{}", first.from, last.to)),
    });
    format!("{prefix}{}", Vec::from_iter(runs).join(", "))
}

/// A committed entry is solid, and a removed one is struck. Where the rows' terms differ, each has its number.
fn draw_entry(canvas: &mut Canvas, entry: &CardEntry, frame: Area, is_removed: bool, has_term: bool) {
    let colour = hue(entry.term.unwrap_or(1));
    let (look, ink) = match (is_removed, entry.is_committed) {
        (true, _) => (" fill=\"none\" stroke-dasharray=\"3 2\"".to_owned(), MUTED),
        (false, true) => (format!(" fill=\"{colour}\""), WHITE),
        (false, false) => (" fill=\"none\"".to_owned(), ""),
    };
    canvas.rect(frame, 4.0, &format!("{look} stroke=\"{colour}\" stroke-width=\"1.3\""));
    let inset = if has_term { TERM_WIDTH } else { 0.0 };
    if !is_no_op(entry) {
        let centre = at(frame.centre().x - inset / 2.0, frame.centre().y);
        canvas.text(
            centre,
            LABEL,
            &format!("{MIDDLE}{ink}"),
            &LABEL.shorten(&entry.label, frame.width - PADDING - inset),
        );
    }
    let corner = at(frame.x + frame.width, frame.y + frame.height);
    if is_removed {
        canvas.path(&[at(frame.x, corner.y), at(corner.x, frame.y)], " stroke=\"currentColor\" opacity=\".6\"");
    }
    if let Some(term) = entry.term.filter(|_| has_term).map(|term| term.to_string()) {
        let font = Font::bold(8.0);
        let width = (font.width(&term) + 3.0).max(10.0);
        let tag = Area::around(at(corner.x + 2.0 - width / 2.0, corner.y - 2.5), width, 10.0);
        canvas.rect(tag, 5.0, &format!("{WHITE} stroke=\"{colour}\""));
        canvas.text(tag.centre(), font, &format!("{MIDDLE} fill=\"{colour}\""), &term);
    }
}
