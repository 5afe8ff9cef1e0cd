//! Lays out text tables. For a terminal it chooses the columns that fit, and colours changes; a pipe gets everything.

use consensus_lab_api::view::Cell;
use consensus_lab_engine::scenario::{Diagnostic, nearest_word};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::output::one_line;
use super::system::{has_colour, terminal_width};

const GAP: &str = "  ";
/// A column claims no more than this when the columns are chosen. It gets more if there is room.
const CLAIM_MAX: usize = 24;
/// No cell is shortened below this.
const CELL_MIN: usize = 4;

/// The options for state tables.
#[derive(clap::Args)]
pub struct Layout {
    /// The columns of the tables, separated by commas, or all [default: in a terminal, the most important that fit]
    #[arg(long, value_name = "IDS", value_delimiter = ',')]
    columns: Vec<String>,
    #[arg(skip = Screen { width: terminal_width(), has_colour: has_colour() })]
    screen: Screen,
}

/// Where the tables go.
#[derive(Clone, Copy, Default)]
pub struct Screen {
    /// `None` if lines may have any length.
    pub width: Option<usize>,
    pub has_colour: bool,
}

/// A column that a table may show.
#[derive(Clone, Copy)]
pub struct Candidate<'c> {
    /// Its index among the cells of a row.
    pub index: usize,
    pub id: &'c str,
    pub title: &'c str,
    /// Lower is more important.
    pub rank: u32,
    /// The width of its longest text.
    pub width: usize,
}

impl Layout {
    /// The screen for the tables. Columns that the user has asked for are never cut.
    pub fn screen(&self) -> Screen {
        let width = if self.columns.is_empty() { self.screen.width } else { None };
        Screen { width, ..self.screen }
    }

    /// The indices of the columns that `--columns` names among `ids`; `None` if it names none, or all.
    pub fn named(&self, ids: &[&str]) -> Result<Option<Vec<usize>>, Diagnostic> {
        let find = |id: &String| {
            ids.iter().position(|known| known == id).ok_or_else(|| {
                let message = format!("There is no column “{id}”: expected all, {}.", ids.join(", "));
                Diagnostic { nearest: nearest_word(id, ids), ..Diagnostic::plain(message) }
            })
        };
        let is_named = !self.columns.is_empty() && self.columns != ["all"];
        is_named.then(|| self.columns.iter().map(find).collect()).transpose()
    }

    /// As [`named`](Self::named), except that `all` is every column.
    pub fn chosen(&self, ids: &[&str]) -> Result<Option<Vec<usize>>, Diagnostic> {
        if self.columns == ["all"] { Ok(Some((0..ids.len()).collect())) } else { self.named(ids) }
    }

    /// The columns to show beside names of this width, and a line about those that are left out. A column that is not
    /// `is_used` is shown only if it is named.
    pub fn choose<'c>(
        &self,
        all: &'c [Candidate<'c>],
        is_used: impl Fn(&Candidate<'_>) -> bool,
        name_width: usize,
    ) -> Result<(Vec<&'c Candidate<'c>>, String), Diagnostic> {
        if let Some(named) = self.named(&all.iter().map(|column| column.id).collect::<Vec<_>>())? {
            return Ok((named.into_iter().map(|index| &all[index]).collect(), String::new()));
        }
        let mut ranked: Vec<&Candidate<'_>> = all.iter().filter(|column| is_used(column)).collect();
        let Some(width) = self.screen().width else { return Ok((ranked, String::new())) };
        ranked.sort_by_key(|column| column.rank);
        let mut free = width.saturating_sub(GAP.len() + name_width);
        let mut shown = Vec::new();
        let mut left_out = Vec::new();
        for column in ranked {
            let claim = GAP.len() + column.width.min(CLAIM_MAX).max(column.title.width());
            if claim <= free || shown.is_empty() {
                free = free.saturating_sub(claim);
                shown.push(column);
            } else {
                left_out.push(column.id);
            }
        }
        shown.sort_by_key(|column| column.index);
        let note = format!("Not shown: {}. Name columns with --columns, or use --columns all.", left_out.join(", "));
        Ok((shown, if left_out.is_empty() { String::new() } else { self.screen.paragraph(&note) + "\n" }))
    }
}

/// A cell of a text table.
#[derive(Clone, Default)]
pub struct TextCell {
    text: String,
    /// The previous text, if it was another.
    was: Option<String>,
    /// The part that matters. It is shown if a text of its column is not whole.
    excerpt: Option<String>,
    is_changed: bool,
    is_failed: bool,
}

impl<T: AsRef<str>> From<T> for TextCell {
    fn from(text: T) -> Self {
        Self { text: one_line(text.as_ref()), ..Self::default() }
    }
}

impl TextCell {
    /// A cell as `old → new` if it changed. A node that is down has no text, and gets no arrow.
    pub fn of(cell: &Cell) -> Self {
        let was = cell.was.as_deref().filter(|was| !was.is_empty() && !cell.text.is_empty()).map(one_line);
        Self { text: one_line(&cell.text), is_changed: was.is_some(), was, excerpt: None, is_failed: cell.is_failed }
    }

    /// Gives it a text to show if its column has no room. The beginning of that text is kept.
    pub fn set_excerpt(&mut self, excerpt: Option<&str>) {
        self.excerpt = excerpt.map(one_line);
    }

    /// Whether it needs its excerpt. A plug-in's text may have been cut already.
    fn needs_excerpt(&self, width: usize) -> bool {
        self.excerpt.is_some() && (self.width(false) > width || self.text.ends_with('…'))
    }

    /// Its text in at most `width` characters: without the old value if need be, and then without the middle.
    fn fitted(&self, width: usize, is_excerpt: bool) -> String {
        let mark = if self.is_changed { "*" } else { "" };
        if let Some(excerpt) = self.excerpt.as_ref().filter(|_| is_excerpt) {
            let width = width.saturating_sub(mark.len());
            return format!("{}{mark}", shortened(excerpt, width, width.saturating_sub(1)));
        }
        let whole = self.was.as_ref().map_or_else(|| self.text.clone(), |was| format!("{was} → {}", self.text));
        if whole.width() <= width {
            return whole;
        }
        // More of its end is kept, where a log grows.
        let width = width - mark.len();
        format!("{}{mark}", shortened(&self.text, width, (width - 1) / 3))
    }

    fn width(&self, has_was: bool) -> usize {
        let before = self.was.as_ref().map_or(0, |was| if has_was { was.width() + " → ".width() } else { "*".len() });
        before + self.text.width()
    }
}

/// A text with an ellipsis in place of what does not fit after its first `head` characters.
fn shortened(text: &str, width: usize, head: usize) -> String {
    if text.width() <= width {
        return text.to_owned();
    }
    let take = |chars: &mut dyn Iterator<Item = char>, mut free: usize| -> Vec<char> {
        chars.take_while(|c| free.checked_sub(c.width().unwrap_or(0)).map(|rest| free = rest).is_some()).collect()
    };
    let start = take(&mut text.chars(), head);
    let end = take(&mut text.chars().rev(), width.saturating_sub(1 + head));
    start.into_iter().chain(['…']).chain(end.into_iter().rev()).collect()
}

impl Screen {
    /// A text as lines that fit, each ending in a line break.
    pub fn paragraph(self, text: &str) -> String {
        let mut lines = String::new();
        let mut column = 0;
        for word in one_line(text).split(' ') {
            if column > 0 {
                let fits = self.width.is_none_or(|width| column + 1 + word.width() <= width);
                lines.push(if fits { ' ' } else { '\n' });
                column = if fits { column + 1 } else { 0 };
            }
            lines.push_str(word);
            column += word.width();
        }
        lines + "\n"
    }

    /// A table whose first row has the headings. Columns that do not fit with their headings go on in another table
    /// below, which repeats the first `keys` columns.
    pub fn headed(self, table: &[Vec<TextCell>], keys: usize) -> String {
        let Some(headings) = table.first() else { return String::new() };
        let claim = |column: usize| {
            let widest = table.iter().filter_map(|row| row.get(column)).map(|cell| cell.text.width()).max();
            GAP.len() + widest.unwrap_or(0).min(CLAIM_MAX).max(headings[column].text.width())
        };
        let keys = keys.min(headings.len());
        let mut parts: Vec<Vec<usize>> = vec![(0..keys).collect()];
        for column in keys..headings.len() {
            let part = parts.last_mut().expect("there is a first part");
            let claimed: usize = part.iter().copied().map(claim).sum();
            if part.len() == keys || self.width.is_none_or(|width| claimed + claim(column) <= width) {
                part.push(column);
            } else {
                parts.push((0..keys).chain([column]).collect());
            }
        }
        let text = |part: &Vec<usize>| {
            let cells = |row: &Vec<TextCell>| part.iter().filter_map(|column| row.get(*column).cloned()).collect();
            let floors: Vec<usize> = part.iter().map(|column| headings[*column].text.width()).collect();
            self.aligned(&table.iter().map(cells).collect::<Vec<_>>(), &floors)
        };
        parts.iter().map(text).collect::<Vec<_>>().join("\n")
    }

    /// Pads cells to the width of their column. If the table is too wide, the widest columns give way, but none below its
    /// entry in `floors`, unless those alone are too wide.
    pub fn aligned(self, table: &[Vec<TextCell>], floors: &[usize]) -> String {
        let count = table.iter().map(Vec::len).max().unwrap_or_default();
        let widths = |has_was: bool| -> Vec<usize> {
            let cells = |column| table.iter().filter_map(move |row| row.get(column));
            (0..count)
                .map(|column| cells(column).map(|cell: &TextCell| cell.width(has_was)).max().unwrap_or(0))
                .collect()
        };
        let mut fitted = widths(true);
        let least = widths(false);
        let room = self.width.map_or(usize::MAX, |width| width.saturating_sub(GAP.len() * count));
        // Old values go first, those that take the most room.
        while fitted.iter().sum::<usize>() > room
            && let Some(column) =
                (0..count).filter(|it| fitted[*it] > least[*it]).max_by_key(|it| fitted[*it] - least[*it])
        {
            fitted[column] = least[column];
        }
        let capped = |cap: usize, floors: &[usize]| -> Vec<usize> {
            (0..count).map(|column| fitted[column].min(cap.max(floors.get(column).copied().unwrap_or(0)))).collect()
        };
        let fits = |widths: &Vec<usize>| widths.iter().sum::<usize>() <= room;
        let floors = if fits(&capped(CELL_MIN, floors)) { floors } else { &[] };
        let widest = fitted.iter().copied().max().unwrap_or(0).min(room);
        let widths = (CELL_MIN..=widest).rev().map(|cap| capped(cap, floors)).find(fits);
        let widths = widths.unwrap_or_else(|| capped(CELL_MIN, floors));
        // All cells of a column change to their excerpts together, so that they begin at the same index.
        let needs_excerpts =
            |column: usize| table.iter().filter_map(|row| row.get(column)).any(|it| it.needs_excerpt(widths[column]));
        let is_excerpt: Vec<bool> = (0..count).map(needs_excerpts).collect();
        let mut text = String::new();
        for row in table {
            let cells = row.iter().enumerate().map(|(at, cell)| self.padded(cell, widths[at], is_excerpt[at]));
            text += &format!("{GAP}{}\n", cells.collect::<Vec<_>>().join(GAP).trim_end());
        }
        text
    }

    fn padded(self, cell: &TextCell, width: usize, is_excerpt: bool) -> String {
        const RED: &str = "1;31";
        const YELLOW: &str = "33";
        let text = cell.fitted(width, is_excerpt);
        let padding = " ".repeat(width.saturating_sub(text.width()));
        let colour = if cell.is_failed { Some(RED) } else { cell.is_changed.then_some(YELLOW) };
        match colour {
            Some(colour) if self.has_colour && !text.is_empty() => format!("\x1b[{colour}m{text}\x1b[0m{padding}"),
            _ => text + &padding,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn changed(was: &str, text: &str) -> TextCell {
        TextCell { was: Some(was.to_owned()), is_changed: true, ..text.into() }
    }

    #[test]
    fn columns_line_up_with_wide_and_combining_characters() {
        let table = [["東京", "1"], ["e\u{301}", "2"], ["abc", "3"]].map(|row| row.map(TextCell::from).to_vec());
        assert_eq!(Screen::default().aligned(&table, &[]), "  東京  1\n  e\u{301}     2\n  abc   3\n");
    }

    #[test]
    fn a_narrow_table_drops_old_values_and_then_the_middle_of_long_cells() {
        let table = [vec!["a".into(), changed("1", "2"), changed("x=1 y=2 z=3", "x=1 y=2 z=3 w=4")]];
        let at = |width| Screen { width, has_colour: false }.aligned(&table, &[]);
        assert_eq!(at(None), "  a  1 → 2  x=1 y=2 z=3 → x=1 y=2 z=3 w=4\n");
        assert_eq!(at(Some(30)), "  a  1 → 2  x=1 y=2 z=3 w=4*\n");
        assert_eq!(at(Some(20)), "  a  2*  x=1…=3 w=4*\n");
    }

    #[test]
    fn a_column_without_room_shows_the_excerpts_of_all_its_cells() {
        let cell = |text: &str, excerpt: &str| vec![TextCell { excerpt: Some(excerpt.to_owned()), ..text.into() }];
        let table = [cell("a b c d e f g h", "#3: c, d, e, f, …"), cell("a b x", "#3: x")];
        let at = |width| Screen { width, has_colour: false }.aligned(&table, &[]);
        assert_eq!(at(Some(17)), "  a b c d e f g h\n  a b x\n");
        assert_eq!(at(Some(11)), "  #3: c, d…\n  #3: x\n");
    }

    #[test]
    fn headings_stay_whole_and_columns_that_do_not_fit_go_on_below() {
        let headings =
            ["", "Socket", "Kind", "State", "Opener", "Peer id", "Queued", "Unread", "Bytes written", "Error"];
        let long = "x".repeat(90);
        let cells = ["node", "17", "outbound", &long, "me", "b", "0", "0", "1", &long];
        let table = [headings, cells].map(|row| row.map(TextCell::from).to_vec());
        for width in 40..=240 {
            let text = Screen { width: Some(width), has_colour: false }.headed(&table, 2);
            assert!(text.lines().all(|line| line.width() <= width), "{width}:\n{text}");
            assert!(headings.iter().all(|heading| text.contains(heading)), "{width}:\n{text}");
            assert_eq!(text.matches("  node  17  ").count(), text.split("\n\n").count(), "{width}:\n{text}");
        }
        assert_eq!(Screen::default().headed(&table, 2).lines().count(), 2);
    }

    #[test]
    fn colour_takes_no_width() {
        let table = [vec![changed("1", "2"), "b".into()], vec!["longer one".into(), "c".into()]];
        let text = Screen { width: None, has_colour: true }.aligned(&table, &[]);
        assert_eq!(text, "  \x1b[33m1 → 2\x1b[0m       b\n  longer one  c\n");
    }
}
