//! The columns of a large card. They follow from the protocol and the script rather than from the frame, so they stay put
//! while a run plays. One that gains content is appended on the right.

use super::{any_cell, index_of, indices_of, is_added, place_of};
use crate::collections::sort_by_key;
use crate::lab::card::{CardColumn, ColumnRequest, ShownColumn, TableCard};
use crate::scenario::syntax::ParsedScript;
use crate::view::{Appearance, Setup};

/// One step of a protocol's own ranks. The constants below lie between those steps, and lower is more important.
const STEP: usize = 100;
const FAILED: usize = 150;
const EXPLAINED: usize = 160;
const PREFERRED: usize = 180;
/// A log to which no request adds anything.
const IDLE_LOG: usize = 650;
const NAMED: usize = 900;
/// From this rank on, a painter gives a column only the room that the others leave.
const LATE: usize = 10_000;
/// A timeout of a lower rank is shown from the start, and any other once there is one.
const EARLY_TIMEOUT_RANK_MAX: u8 = 4;
/// A script that leaves every step to the reader sets timers beyond this, or beyond twice its own length.
const PARKED_MS: f64 = 300_000.0;
const PARKED_MS_MIN: f64 = 30_000.0;

pub(super) struct Ranking {
    /// The words of the script's assertions.
    asserted: Vec<String>,
    /// Whether the script sends requests, and whether it or the reader does.
    is_scripted: bool,
    has_requests: bool,
    is_plugin: bool,
    /// The number of columns that have a style.
    styled: usize,
    timeout_title: &'static str,
    timeout_rank: u8,
    parked_ms: f64,
    /// The length of the first timeout that a card has had.
    timeout_ms: Option<f64>,
}

impl Ranking {
    pub fn new(setup: &Setup, appearance: &Appearance, script: &ParsedScript) -> Self {
        let is_about_content = |args: &[String]| args.last().is_none_or(|word| word != "nothing");
        let assertions = script.lines.iter().filter(|line| line.keyword == "expect" && is_about_content(&line.args));
        let is_scripted = script.lines.iter().any(|line| line.action.as_ref().is_some_and(|it| !it.request.is_empty()));
        Self {
            asserted: assertions.flat_map(|line| line.args.clone()).collect(),
            is_scripted,
            has_requests: is_scripted || setup.end_ms.is_none(),
            is_plugin: setup.module.starts_with("plugin"),
            styled: appearance.columns.len(),
            timeout_title: appearance.timeout_title,
            timeout_rank: if setup.end_ms == Some(0.0) { 0 } else { appearance.timeout_rank },
            parked_ms: setup.end_ms.map_or(PARKED_MS, |end_ms| PARKED_MS_MIN.max(2.0 * end_ms)),
            timeout_ms: None,
        }
    }

    pub fn choose(&mut self, card: &mut TableCard, request: &ColumnRequest) -> Vec<ShownColumn> {
        let named = indices_of(card, &request.named);
        let is_wanted = |index: usize| !request.turned_off.contains(&card.columns[index].id);
        let mut order: Vec<usize> = (0..card.columns.len()).filter(|index| is_wanted(*index)).collect();
        sort_by_key(&mut order, |index| place_of(card, &named, *index));
        let mut shown = Vec::new();
        for index in order {
            let is_added = is_added(card, request, index);
            let rank = if is_added { Some(0) } else { self.rank(card, request, index) };
            shown.extend(rank.map(|rank| ShownColumn { index, rank, is_added }));
        }
        // The timeout follows the role and the term.
        let before = shown.iter().rposition(|it| ["role", "term"].contains(&&*card.columns[it.index].kind));
        let timeout_place = before.map_or(shown.len(), |place| place + 1);
        for (place, id) in request.nonzero.iter().enumerate().filter(|(_, id)| request.used.contains(id)) {
            let index =
                index_of(&card.columns, id).filter(|it| is_wanted(*it) && shown.iter().all(|one| one.index != *it));
            shown.extend(index.map(|index| ShownColumn { index, rank: LATE + 1 + place, is_added: false }));
        }
        self.timeout_ms = self.timeout_ms.or(card.rows.iter().find_map(|row| Some(row.timeout.as_ref()?.total_ms)));
        if self.timeout_rank > 0 && self.timeout_ms.is_none_or(|ms| ms <= self.parked_ms) {
            let timeout = |rank| ShownColumn { index: card.columns.len(), rank, is_added: false };
            if self.styled > 0 && self.timeout_rank <= EARLY_TIMEOUT_RANK_MAX {
                let is_last = !named.is_empty() && !request.is_narrow;
                shown.insert(
                    timeout_place,
                    timeout(if is_last { NAMED } else { STEP * usize::from(self.timeout_rank) }),
                );
            } else if self.timeout_ms.is_some() {
                let late = shown.iter().position(|it| it.rank > LATE).unwrap_or(shown.len());
                shown.insert(late, timeout(LATE));
            }
            card.columns.push(CardColumn::added("", self.timeout_title, "", "timer"));
        }
        shown
    }

    /// `None` if the column is not wanted from the start.
    fn rank(&self, card: &TableCard, request: &ColumnRequest, index: usize) -> Option<usize> {
        let column = &card.columns[index];
        let own = self.by_protocol(card, column).into_iter().chain(self.by_assertions(card, column)).min();
        if !request.named.is_empty() {
            let rank = if request.is_narrow { own.unwrap_or(NAMED).min(NAMED) } else { 0 };
            return request.named.contains(&column.id).then_some(rank);
        }
        if self.styled == 0 && request.used.contains(&column.id) {
            return Some(0);
        }
        let failed = any_cell(card, index, |cell| cell.is_failed).then_some(FAILED);
        let explained = request.shared.iter().position(|id| *id == column.id && request.nonzero.contains(id));
        let preferred = request.preferred.contains(&column.id).then_some(PREFERRED);
        [own, failed, explained.map(|place| EXPLAINED + place), preferred].into_iter().flatten().min()
    }

    /// A script without requests is about elections or membership.
    fn is_about_log(&self, card: &TableCard) -> bool {
        self.has_requests && card.columns.iter().any(|it| it.kind == "sequence")
    }

    fn by_protocol(&self, card: &TableCard, column: &CardColumn) -> Option<usize> {
        let tallies = || card.columns.iter().filter(|it| it.kind == "tally");
        let own = |column: &CardColumn| (column.rank > 0).then(|| STEP * usize::from(column.rank));
        // Who voted for whom matters less than how far a log is committed, unless votes are what commits it. A plug-in's
        // columns keep the order that its author has given them.
        let are_votes_minor = self.is_about_log(card) && self.is_scripted && tallies().count() < 2 && !self.is_plugin;
        match column.kind.as_str() {
            "sequence" if !self.has_requests => Some(IDLE_LOG),
            "node" if are_votes_minor => None,
            // Tallies belong together, so no other column is ranked between them.
            "tally" => own(tallies().next()?).map(|rank| rank + if are_votes_minor { 3 * STEP } else { 0 }),
            _ => own(column),
        }
    }

    /// The last assertions of a script tend to be its point.
    fn by_assertions(&self, card: &TableCard, column: &CardColumn) -> Option<usize> {
        let place = self.asserted.iter().rposition(|word| *word == column.id).filter(|_| self.styled > 0)?;
        let rank = match (self.is_about_log(card), column.is_detail) {
            (false, _) => 2,
            (true, false) => 5,
            // A detail that the protocol styles repeats what a log or a role shows.
            (true, true) if usize::try_from(column.place).is_ok_and(|place| place < self.styled) => return None,
            // Any other is asserted only by a script that is about it, so it outranks the timeout.
            (true, true) => usize::from(self.timeout_rank.saturating_sub(1)).max(2),
        };
        Some(STEP * (rank + 1) - STEP * (place + 1) / (self.asserted.len() + 1))
    }
}
