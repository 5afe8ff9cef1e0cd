//! Chooses and ranks the columns of a card. Those of a table depend on that table alone, so nothing that happens later
//! changes them.

mod large;

use super::{CardCell, CardColumn, CardKind, CardRequest, ColumnRequest, ShownColumn, TableCard};
use crate::collections::sort_by_key;
use crate::lab::Caption;
use crate::scenario::syntax::ParsedScript;
use crate::view::{Appearance, CellKind, ColumnInfo, Frame, Setup};

/// The tables of a failure always show this many of its explanation's columns.
const FAILURE_COLUMNS: usize = 2;

/// The columns of a run.
pub(super) struct Columns {
    /// The protocol's, and then the computed ones.
    pub all: Vec<CardColumn>,
    /// The indices of those that the protocol wants on every card.
    usual: Vec<usize>,
    constant: Vec<usize>,
    large: large::Ranking,
}

impl Columns {
    pub fn new(setup: &Setup, appearance: &Appearance, script: &ParsedScript) -> Self {
        let all = Vec::from_iter(setup.columns.iter().enumerate().map(|(index, it)| column(index, it, appearance)));
        let usual = appearance.table_columns.iter().filter_map(|id| index_of(&all, id)).collect();
        let constant = appearance.constant_columns.iter().filter_map(|id| index_of(&all, id)).collect();
        Self { all, usual, constant, large: large::Ranking::new(setup, appearance, script) }
    }

    pub fn set_computed(&mut self, conditions: &[&str]) {
        self.all.retain(|column| !column.is_computed());
        for condition in conditions {
            let column = CardColumn::added(condition, condition, "Whether the condition holds at each node.", "text");
            self.all.push(CardColumn { chars: 1, place: -1, ..column });
        }
    }

    /// The columns to draw, from left to right. A large card may get one more for its timeouts. `contrasts` are those in which
    /// the sides of a comparison differ.
    pub fn choose(
        &mut self,
        card: &mut TableCard,
        request: &CardRequest,
        frame: &Frame,
        caption: Option<&Caption>,
        contrasts: &[usize],
    ) -> Vec<ShownColumn> {
        if request.kind == CardKind::Large {
            return self.large.choose(card, &request.columns);
        }
        let (ranked, required) = match caption {
            Some(caption) if !request.columns.are_usual => self.by_caption(card, request, frame, caption),
            _ => (self.as_usual(card, &request.columns), 1),
        };
        with_choices(card, &request.columns, &ranked, required, contrasts)
    }

    /// The indices of the columns, the most important first, and how many of them are shown even where they do not fit.
    fn by_caption(
        &self,
        card: &TableCard,
        request: &CardRequest,
        frame: &Frame,
        caption: &Caption,
    ) -> (Vec<usize>, usize) {
        let columns = &card.columns;
        let has_value = |index: usize| any_cell(card, index, |cell| !cell.values.is_empty());
        let is_failed = |index: usize| any_cell(card, index, |cell| cell.is_failed);
        let (mut own, shared) = (indices_of(card, &request.columns.own), indices_of(card, &request.columns.shared));
        if own.is_empty() {
            own.extend(caption.columns.iter().filter_map(|id| index_of(columns, id)));
        }
        let is_shared = !shared.is_empty();

        let mut declared = Vec::new();
        add(&mut declared, first(&own, if request.is_failure { FAILURE_COLUMNS } else { 1 }), &|_| true);
        add(&mut declared, &shared, &|_| true);
        add(&mut declared, &own, &|_| true);
        let all: Vec<usize> = (0..columns.len()).collect();
        let mut main: Vec<usize> = Vec::new();
        add(&mut main, &all, &|index| !columns[index].is_detail && !columns[index].is_computed());
        // Rank 0 comes after the others, and a constant column last.
        let place = |index: &usize| usize::from(columns[*index].rank.wrapping_sub(1));
        sort_by_key(&mut main, |index| if self.constant.contains(index) { usize::MAX } else { place(index) });

        let mut ranked = Vec::new();
        add(&mut ranked, first(&declared, if is_shared { FAILURE_COLUMNS } else { 1 }), &|_| true);
        let required = ranked.len();
        let shows_failure = ranked.iter().any(|index| is_failed(*index));
        add(&mut ranked, &all, &is_failed);
        let required = if shows_failure { required } else { ranked.len().min(required + 1) };

        let mut usual = self.usual.clone();
        add(&mut ranked, first(&usual, 1), &|_| true);
        // The usual columns keep the cards alike. Those of a failure are about its own columns.
        add(&mut ranked, &usual, &|index| !is_shared && has_value(index));
        add(&mut ranked, &declared, &|_| true);
        if usual.is_empty() {
            // A crash or a start changes every cell of a row.
            let steady = || frame.rows.iter().filter(|row| row.status_was.is_empty());
            add(&mut usual, &main, &|index| steady().any(|row| row.cells.get(index).is_some_and(|it| it.is_changed)));
            add(&mut usual, &main, &has_value);
            add(&mut usual, first(&main, 1), &|_| true);
        }
        add(&mut ranked, &usual, &|index| columns[index].kind != "sequence" || has_value(index));
        add(&mut ranked, &usual, &|_| true);
        (ranked, required)
    }

    /// The usual columns, and then those in use. They do not depend on what the cells hold now.
    fn as_usual(&self, card: &TableCard, request: &ColumnRequest) -> Vec<usize> {
        let mut used = indices_of(card, &request.used);
        sort_by_key(&mut used, |index| place_of(card, &[], *index));
        let mut usual = self.usual.clone();
        add(&mut usual, &used, &|_| true);
        // What a request has changed gives way only to the first.
        let mut ranked = first(&usual, 1).to_vec();
        add(&mut ranked, &indices_of(card, &request.preferred), &|_| true);
        add(&mut ranked, &usual, &|_| true);
        let main = self.all.iter().position(|it| it.rank == 1).or(self.all.iter().position(|it| !it.is_detail));
        add(&mut ranked, main.as_slice(), &|_| self.usual.is_empty());
        ranked
    }
}

/// The card's own columns, unless the author, the page or the reader wants others. A violation is always shown, except
/// beside an author's columns.
fn with_choices(
    card: &TableCard,
    request: &ColumnRequest,
    ranked: &[usize],
    required: usize,
    contrasts: &[usize],
) -> Vec<ShownColumn> {
    let all: Vec<usize> = (0..card.columns.len()).collect();
    let (named, fixed) = (indices_of(card, &request.named), indices_of(card, &request.fixed));
    let mut chosen = named.clone();
    add(&mut chosen, &all, &|index| is_added(card, request, index) || contrasts.contains(&index));
    let mut further = Vec::new();
    if named.is_empty() {
        add(&mut further, &all, &|index| any_cell(card, index, |cell| cell.is_failed));
        add(&mut chosen, if fixed.is_empty() { first(ranked, required) } else { &fixed }, &|_| true);
        let shows_failure = further.iter().any(|index| chosen.contains(index));
        add(&mut chosen, first(&further, 1), &|_| !shows_failure);
        further.extend(ranked);
    }
    let always = chosen.len();
    add(&mut chosen, &further, &|_| fixed.is_empty());
    let is_wanted = |index: &usize| !request.turned_off.contains(&card.columns[*index].id);
    let mut order: Vec<usize> = chosen.iter().copied().filter(is_wanted).collect();
    sort_by_key(&mut order, |index| place_of(card, &named, *index));
    let rank =
        |index: usize| chosen.iter().position(|it| *it == index).filter(|at| *at >= always).map_or(0, |at| at + 1);
    order.into_iter().map(|index| ShownColumn { index, rank: rank(index), is_added: false }).collect()
}

/// Whether the reader has asked for a column.
fn is_added(card: &TableCard, request: &ColumnRequest, index: usize) -> bool {
    card.columns[index].is_computed() || request.turned_on.contains(&card.columns[index].id)
}

/// Orders columns from left to right: the author's, the computed ones, and then the protocol's.
fn place_of(card: &TableCard, named: &[usize], index: usize) -> usize {
    let own = named.len() + usize::try_from(card.columns[index].place.saturating_add(1)).unwrap_or(0);
    named.iter().position(|it| *it == index).unwrap_or(own)
}

/// The kind of a column without a style is inferred from its id.
fn column(index: usize, info: &ColumnInfo, appearance: &Appearance) -> CardColumn {
    let place = appearance.columns.iter().position(|style| style.id == info.id);
    let style = place.map(|place| appearance.columns[place]);
    let kind = match style.map(|style| style.kind) {
        Some(CellKind::Role) => "role",
        Some(CellKind::Term) => "term",
        Some(CellKind::Node) => "node",
        Some(CellKind::Nodes) => "nodes",
        Some(CellKind::Tally) => "tally",
        Some(CellKind::Sequence) => "sequence",
        Some(CellKind::Bytes) => "bytes",
        Some(_) => "text",
        None => match info.id.to_ascii_lowercase().as_str() {
            "role" => "role",
            "term" | "currentterm" | "current_term" => "term",
            "leader" | "host" | "primary" | "vote" | "votedfor" | "voted_for" => "node",
            _ => "text",
        },
    };
    CardColumn {
        is_durable: info.is_durable,
        is_detail: info.is_detail,
        rank: style.map_or(0, |style| style.rank),
        chars: style.map_or(0, |style| style.chars),
        place: i32::try_from(place.unwrap_or(appearance.columns.len() + index)).unwrap_or(i32::MAX),
        ..CardColumn::added(info.id, info.title, info.help, kind)
    }
}

fn index_of(columns: &[CardColumn], id: &str) -> Option<usize> {
    columns.iter().position(|column| column.id == id)
}

fn indices_of(card: &TableCard, ids: &[String]) -> Vec<usize> {
    ids.iter().filter_map(|id| index_of(&card.columns, id)).collect()
}

/// Appends the wanted columns that the list does not have yet.
fn add(list: &mut Vec<usize>, columns: &[usize], is_wanted: &dyn Fn(usize) -> bool) {
    for index in columns {
        if !list.contains(index) && is_wanted(*index) {
            list.push(*index);
        }
    }
}

fn first(columns: &[usize], count: usize) -> &[usize] {
    columns.get(..count).unwrap_or(columns)
}

fn any_cell(card: &TableCard, column: usize, is_match: fn(&CardCell) -> bool) -> bool {
    card.rows.iter().any(|row| row.cells.get(column).is_some_and(is_match))
}
