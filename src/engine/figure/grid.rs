//! The table of a card: which of its columns fit, how wide each is, and how it is drawn.

use super::canvas::{CHANGED, Canvas, HAIRLINE, MUTED, STRUCK, USUAL_SIZE, VIOLATED, area, at};
use super::cast::{Cast, sides_of};
use super::direction::kept_left;
use super::log::{Log, shown_indices};
use super::svg::FAILED;
use super::text::Font;
use crate::lab::card::{CardCell, CardNode, ShownColumn, TableCard};

const CELL: Font = Font::plain(USUAL_SIZE);
const NAME: Font = Font::bold(USUAL_SIZE);
const HEADING: Font = Font::bold(11.0);
const LEFT: f64 = 12.0;
const RIGHT: f64 = 4.0;
/// On each side of a cell's text.
const PADDING: f64 = 5.0;
const ROW_PADDING: f64 = 6.0;
const NAME_WIDTH_MAX: f64 = 120.0;
/// A text is wrapped rather than given more than this at the cost of other columns.
const TEXT_USUAL: f64 = 130.0;
/// A text is wrapped down to this width, or to that of its longest word, before the card grows.
const TEXT_LEAST: f64 = 60.0;
const LOG_AMPLE: f64 = 600.0;
const LOG_USUAL: f64 = 230.0;
const LOG_LEAST: f64 = 120.0;
/// The last of so many lines of a cell says how many more there are.
const LINES_MAX: usize = 8;

pub(super) struct Grid<'c> {
    card: &'c TableCard,
    cast: &'c Cast,
    name_width: f64,
    /// From left to right.
    columns: Vec<Column<'c>>,
}

struct Column<'c> {
    shown: ShownColumn,
    log: Option<Log<'c>>,
    least: f64,
    usual: f64,
    /// With this width, every cell has its previous value and one line.
    ample: f64,
    width: f64,
}

impl<'c> Grid<'c> {
    /// A table with all the columns that the card may show.
    pub fn new(card: &'c TableCard, cast: &'c Cast) -> Self {
        let name_width =
            LEFT + PADDING + cast.names().map(|name| NAME.width(name)).fold(0.0, f64::max).min(NAME_WIDTH_MAX).ceil();
        let mut grid = Self { card, cast, name_width, columns: Vec::new() };
        let known = card.shown.iter().filter(|shown| shown.index < card.columns.len());
        grid.columns = known.map(|shown| grid.measure(*shown)).collect();
        grid
    }

    fn cells(&self, index: usize) -> impl Iterator<Item = (&'c CardNode, &'c CardCell)> + use<'c> {
        self.card.rows.iter().filter_map(move |node| Some((node, node.cells.get(index)?)))
    }

    fn measure(&self, shown: ShownColumn) -> Column<'c> {
        let column = &self.card.columns[shown.index];
        let cells: Vec<&CardCell> = self.cells(shown.index).map(|(_, cell)| cell).collect();
        let log = column.focus.as_ref().and_then(|focus| Log::of(&cells, focus));
        // The usual values of a kind keep the columns of all cards alike.
        let typical = match column.kind.as_str() {
            "role" => "candidate",
            "term" => "1→2",
            _ => "–",
        };
        let heading = HEADING.word_width(&column.title).max(HEADING.width(&column.title).min(TEXT_LEAST));
        let floor = CELL.width(typical).max(heading.min(TEXT_USUAL));
        let [mut least, mut usual, mut ample] = [floor; 3];
        if let Some(log) = &log {
            usual = usual.max(log.usual_width().min(LOG_USUAL));
            least = least.max(usual.min(LOG_LEAST));
            ample = ample.max(log.whole_width().min(LOG_AMPLE));
        } else {
            for (node, cell) in self.cells(shown.index) {
                let Wordings { change, whole, brief } = self.wordings(&column.kind, node, cell);
                least = least.max(CELL.word_width(&brief).max(CELL.width(&brief).min(TEXT_LEAST)).min(TEXT_USUAL));
                let short_change = Some(CELL.width(&change)).filter(|width| *width <= TEXT_LEAST);
                usual = usual.max(CELL.width(&whole).min(TEXT_USUAL)).max(short_change.unwrap_or(0.0));
                ample = ample.max(CELL.width(&change)).max(CELL.width(&whole));
            }
        }
        ample = ample.max(HEADING.width(&column.title));
        let [least, usual, ample] = [least, usual.max(least), ample].map(|width| (width + 2.0 * PADDING).ceil());
        Column { shown, log, least, usual, ample, width: least }
    }

    fn wordings(&self, kind: &str, node: &CardNode, cell: &CardCell) -> Wordings {
        let removed = self.removed(kind, node, cell);
        let whole = match (kind, &cell.drawing) {
            ("role", _) if node.is_down() => node.status.clone(),
            ("role", _) => cell.values.first().unwrap_or(&cell.text).clone(),
            ("tally", Some(it)) if it.granted.len() < it.quorum => {
                format!("{} of {} needed", it.granted.len(), it.quorum)
            }
            ("tally", Some(it)) => format!("{} ✓", it.granted.len()),
            ("nodes", _) if !removed.is_empty() => {
                Vec::from_iter(cell.values.iter().map(String::as_str).chain(removed)).join(" ")
            }
            ("bytes", Some(it)) => format!("{} {}", it.peer, it.label),
            _ if cell.text.is_empty() && !node.is_down() => "–".to_owned(),
            _ => cell.text.clone(),
        };
        let was = cell.was.as_deref().filter(|was| !["", "–", &cell.text].contains(was) && !whole.is_empty());
        let change = match was.map(kept_left) {
            Some(was) if ["term", "node"].contains(&kind) && whole != "–" => format!("{was}→{whole}"),
            Some(was) if ["text", "term", "node"].contains(&kind) => format!("{was} → {whole}"),
            _ => whole.clone(),
        };
        let brief = match kind {
            "node" | "nodes" => Vec::from_iter(whole.split(' ').map(|name| self.cast.label(name))).join(" "),
            _ => whole.clone(),
        };
        Wordings { change, whole, brief }
    }

    /// The nodes that a set has just lost. They are struck out after those that it has.
    fn removed<'w>(&self, kind: &str, node: &CardNode, cell: &'w CardCell) -> Vec<&'w str> {
        let was = cell.was.as_deref().filter(|_| kind == "nodes" && !node.is_down()).unwrap_or_default();
        let is_gone = |name: &&str| self.card.row_of(name).is_some() && cell.values.iter().all(|now| now != name);
        was.split(' ').filter(is_gone).collect()
    }

    /// The least and the usual width of the table with the columns that it has to show.
    pub fn needed_widths(&self) -> (f64, f64) {
        let required = self.columns.iter().filter(|column| column.shown.rank == 0);
        let fixed = self.name_width + RIGHT;
        required.fold((fixed, fixed), |(least, usual), column| (least + column.least, usual + column.usual))
    }

    /// Keeps the columns that fit, and shares the width among them.
    pub fn fit(&mut self, width: f64) {
        let mut free = width - self.needed_widths().1;
        let mut optional: Vec<&Column<'_>> = self.columns.iter().filter(|column| column.shown.rank > 0).collect();
        optional.sort_by_key(|column| column.shown.rank);
        let mut left_out = Vec::new();
        for column in optional {
            // A log can give way, as long as it shows its end.
            let claim = if column.log.is_some() { column.least } else { column.usual };
            if claim <= free {
                free = (free - column.usual).max(0.0);
            } else {
                left_out.push(column.shown);
            }
        }
        self.columns.retain(|column| !left_out.contains(&column.shown));
        let room = width - self.name_width - RIGHT;
        // The names of nodes can be abbreviated, so their columns come second.
        let card = self.card;
        let has_names = |column: &Column<'_>| card.columns[column.shown.index].kind == "node";
        self.grow(room, |column| if has_names(column) { column.least } else { column.usual });
        self.grow(room, |column| column.usual);
        self.grow(room, |column| column.ample);
        self.grow(room, |column| column.width + 3.0 * PADDING);
    }

    /// Widens the columns towards their goals, as far as there is room.
    fn grow(&mut self, room: f64, goal: impl Fn(&Column<'_>) -> f64) {
        let lack = |column: &Column<'_>| (goal(column) - column.width).max(0.0);
        let free = room - self.columns.iter().map(|column| column.width).sum::<f64>();
        let share = (free / self.columns.iter().map(lack).sum::<f64>().max(1.0)).clamp(0.0, 1.0);
        for column in &mut self.columns {
            column.width += (share * lack(column)).floor();
        }
    }

    /// The indices of its columns.
    pub fn shown(&self) -> Vec<usize> {
        self.columns.iter().map(|column| column.shown.index).collect()
    }

    /// The table and its height. The rows of each side are together, and a dashed line divides the sides.
    pub fn draw(&self, width: f64) -> (Canvas, f64) {
        let mut canvas = Canvas::default();
        let mut left = self.name_width;
        let mut top = HEADING.line_height();
        let mut plans = Vec::new();
        for column in &self.columns {
            let room = column.width - 2.0 * PADDING;
            let places = column.log.as_ref().map(|log| log.plan(room)).unwrap_or_default();
            let title = &self.card.columns[column.shown.index].title;
            let heading = format!("{title} {}", shown_indices(&places, &self.card.index_prefix));
            top = top.max(canvas.paragraph(at(left + PADDING, ROW_PADDING), room, HEADING, MUTED, &heading));
            plans.push((left, places));
            left += column.width;
        }
        top += 2.0 * ROW_PADDING;
        for (number, side) in sides_of(self.card).iter().enumerate() {
            for (place, node) in side.iter().map(|row| &self.card.rows[*row]).enumerate() {
                let divide = " stroke=\"currentColor\" stroke-width=\"1.8\" stroke-dasharray=\"6 4\" opacity=\".8\"";
                canvas.path(&[at(0.0, top), at(width, top)], if number > 0 && place == 0 { divide } else { HAIRLINE });
                let look = if node.is_down() { STRUCK } else { "" };
                let corner = at(LEFT, top + ROW_PADDING);
                let mut height = canvas.paragraph(corner, self.name_width - LEFT, NAME, look, &node.name);
                for (column, (left, places)) in self.columns.iter().zip(&plans) {
                    let Some(cell) = node.cells.get(column.shown.index) else { continue };
                    let log = column.log.as_ref().filter(|_| cell.drawing.is_some());
                    let lines = if log.is_some() { Vec::new() } else { self.lines(column, node, cell) };
                    let text_height = lines.len().max(1) as f64 * CELL.line_height();
                    height = height.max(text_height);
                    let frame = area(left + 1.0, top + 2.5, column.width - 2.0, text_height + 2.0 * ROW_PADDING - 5.0);
                    if cell.is_failed {
                        canvas.rect(frame.grown(0.5), 6.0, VIOLATED);
                    } else if cell.is_changed && !lines.is_empty() {
                        canvas.rect(frame, 6.0, CHANGED);
                    }
                    let start = at(left + PADDING, top + ROW_PADDING + CELL.line_height() / 2.0);
                    let removed = self.removed(&self.card.columns[column.shown.index].kind, node, cell);
                    let is_struck =
                        |word: &str| removed.iter().any(|name| *name == word || self.cast.label(name) == word);
                    for (down, line) in lines.iter().enumerate() {
                        let place = at(start.x, start.y + down as f64 * CELL.line_height());
                        canvas.text_with_struck(place, CELL, line, is_struck);
                    }
                    if let Some(log) = log {
                        log.draw(&mut canvas, cell, places, start);
                    }
                    if cell.is_failed {
                        canvas.cross(at(frame.x + frame.width - 2.0, frame.y + 2.0), 5.5, FAILED);
                    }
                }
                top += height.max(CELL.line_height()) + 2.0 * ROW_PADDING;
            }
        }
        (canvas, top)
    }

    /// The fullest wording that fits on one line, or else the briefest, wrapped. A column abbreviates all names or none.
    fn lines(&self, column: &Column<'_>, node: &CardNode, cell: &CardCell) -> Vec<String> {
        let room = column.width - 2.0 * PADDING;
        let kind = &self.card.columns[column.shown.index].kind;
        let Wordings { change, whole, brief } = self.wordings(kind, node, cell);
        let fits = |text: &str| CELL.width(text) <= room;
        let is_abbreviated = brief != whole
            && !self.cells(column.shown.index).all(|(node, cell)| fits(&self.wordings(kind, node, cell).whole));
        let text = match (is_abbreviated, fits(&change)) {
            (true, _) => brief,
            (false, true) => change,
            (false, false) => whole,
        };
        let mut lines = CELL.wrap(&text, room);
        if lines.len() > LINES_MAX {
            let rest = lines.split_off(LINES_MAX - 1).len();
            lines.push(format!("+{rest} lines"));
        }
        lines
    }
}

/// The ways to write a cell.
struct Wordings {
    /// With its previous value.
    change: String,
    whole: String,
    /// With labels in place of the names of nodes.
    brief: String,
}
