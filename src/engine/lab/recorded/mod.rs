//! A recorded trace as a read-only [`Lab`]. It implements the required methods from the trace's table, and leaves those
//! that need a protocol to the trait's defaults.
//!
//! Only frames may have times. In any other trace a state lasts one second of playback, which the page shows as a step.

mod frames;
mod search;
#[cfg(test)]
mod tests;

use std::sync::{Mutex, PoisonError};
use std::task::Poll;

use self::search::TraceQuery;
use super::{Caption, Found, HITS_MAX, Hit, Job, Lab, Limits, Progress, READ_ONLY, Unit, VERSION, caption, tables};
use crate::node::fingerprint_of;
use crate::scenario::Diagnostic;
use crate::trace::{self, CellValue, CheckedProperty, Network, Trace, TraceColumn, TraceError};
use crate::view::conventions::{ROLE_COLUMN, is_leader, role_tone};
use crate::view::{
    Appearance, BranchInfo, Cell, Change, ColumnInfo, EnvelopeInfo, Frame, ItemInfo, KeyMoment, LabStatus, Mark,
    MomentCell, Outcome, PropertyResult, ProtocolLabel, Reason, Row, Setup, StoryLine,
};

const ONE_BRANCH: &str = "A trace has only one branch.";
/// The playback time of one state.
const STATE_MS: u64 = 1_000;
/// The maximum number of rows or messages returned per call.
const ROWS_MAX: usize = 1_000;
/// The maximum number of message kinds listed.
const KINDS_MAX: usize = 32;
/// The maximum length of the run's name, in characters.
const NAME_CHARS_MAX: usize = 60;
/// The maximum number of notices kept.
const NOTICES_MAX: usize = 20;

/// Opens a trace.
///
/// # Errors
/// The text is not a trace, or is too large.
pub fn open(text: &str) -> Result<Box<dyn Lab>, Diagnostic> {
    Ok(Box::new(TraceLab::new(trace::read(text).map_err(diagnostic)?)))
}

fn diagnostic(TraceError { message, line, column }: TraceError) -> Diagnostic {
    Diagnostic { column: Some(column), ..Diagnostic::at_line(line, message) }
}

struct TraceLab {
    trace: Trace,
    /// What the reader has kept of the file, and the frames that were added since. The file itself never leaves the lab.
    text: String,
    columns: Vec<ColumnInfo>,
    /// The ids of the columns in which no cell has changed, except with its node's start or end.
    constant_columns: Vec<&'static str>,
    /// The kinds of its messages.
    kinds: Vec<&'static str>,
    /// The states that differ from their predecessor or have a mark.
    keys: Vec<usize>,
    /// How many messages have arrived up to each state.
    arrivals: Vec<usize>,
    shown: usize,
    name: String,
    notices: Vec<String>,
    task: Option<Task>,
}

/// A job in progress.
enum Task {
    /// A search that has covered the frames before `next`.
    Search {
        query: TraceQuery,
        next: usize,
        hits: Vec<Hit>,
    },
    Done(Found),
}

/// The view types hold `&'static str`, so a trace's column names and message kinds must outlive it. Each distinct name
/// is allocated once per process, however many traces are opened.
fn intern(name: &str) -> &'static str {
    static NAMES: Mutex<Vec<&'static str>> = Mutex::new(Vec::new());
    let mut names = NAMES.lock().unwrap_or_else(PoisonError::into_inner);
    let index = names.binary_search(&name).unwrap_or_else(|index| {
        names.insert(index, name.to_owned().leak());
        index
    });
    names[index]
}

impl TraceLab {
    fn new(mut trace: Trace) -> Self {
        let mut lab = Self {
            notices: trace.notices.iter().chain(&trace.doubt).cloned().collect(),
            text: std::mem::take(&mut trace.kept),
            trace,
            columns: Vec::new(),
            constant_columns: Vec::new(),
            kinds: Vec::new(),
            keys: Vec::new(),
            arrivals: Vec::new(),
            shown: 0,
            name: "trace".to_owned(),
            task: None,
        };
        lab.index_new_states();
        lab
    }

    /// Catches up with the trace, in time that depends only on what is new.
    fn index_new_states(&mut self) {
        let Self { trace, columns, constant_columns, kinds, keys, arrivals, .. } = self;
        for TraceColumn { title, help } in &trace.columns[columns.len()..] {
            let mut id = title.to_lowercase().replace(' ', "_");
            // Distinct titles can map to the same id.
            while id.is_empty() || columns.iter().any(|column| column.id == id) {
                id.push('_');
            }
            let (id, title, help) = (intern(&id), intern(title), intern(help));
            columns.push(ColumnInfo { id, title, help, is_durable: false, is_detail: false });
            constant_columns.push(id);
        }
        let (known, states) = (arrivals.len(), trace.moments.len());
        for at in known.max(1)..states {
            let is_up = |at, row| trace.network.as_ref().is_none_or(|network| network.is_up(at, row) == Some(true));
            for (row, column) in trace.changed(at) {
                if is_up(at - 1, row) && is_up(at, row) {
                    constant_columns.retain(|id| *id != columns[column].id);
                }
            }
        }
        let envelopes = &trace.envelopes[trace.envelopes.partition_point(|envelope| envelope.sent < known)..];
        for envelope in envelopes {
            if kinds.len() < KINDS_MAX && !kinds.contains(&&*envelope.kind) {
                kinds.push(intern(&envelope.kind));
            }
        }
        let is_key = |at: &usize| !trace.moments[*at].mark.is_empty() || !trace.changed(*at).is_empty();
        keys.extend((known.max(1)..states).filter(is_key));
        arrivals.resize(states, 0);
        envelopes.iter().filter_map(|envelope| envelope.arrived).for_each(|at| arrivals[at] += 1);
        (known.max(1)..states).for_each(|at| arrivals[at] += arrivals[at - 1]);
    }

    /// The time of each state after the first, if the trace has times.
    fn times_ms(&self) -> Option<&[u64]> {
        self.trace.network.as_ref()?.times_ms()
    }

    fn time_ms(&self, frame: usize) -> f64 {
        match self.times_ms() {
            Some(times_ms) => frame.checked_sub(1).map_or(0.0, |index| times_ms[index] as f64),
            None => frame as f64 * STATE_MS as f64,
        }
    }

    fn last(&self) -> usize {
        self.trace.moments.len().saturating_sub(1)
    }

    fn name(&self, row: u16) -> String {
        self.trace.rows.get(usize::from(row)).cloned().unwrap_or_default()
    }

    fn is_failed(&self, at: usize, cell: (usize, usize)) -> bool {
        if let Some(network) = &self.trace.network {
            return network.failure(at).is_some_and(|cells| cells.contains(&cell));
        }
        let breaches = self.trace.properties.iter().filter_map(|property| property.violation.as_ref());
        let here = breaches.filter(|breach| breach.moment == at);
        here.flat_map(|breach| &breach.cells).any(|(row, column)| (usize::from(*row), usize::from(*column)) == cell)
    }

    /// `absent` before a frame has named the node.
    fn status_of(&self, row: usize, at: usize) -> &'static str {
        match self.trace.network.as_ref().map_or(Some(true), |network| network.is_up(at, row)) {
            Some(true) => "running",
            Some(false) => "crashed",
            None => "absent",
        }
    }

    /// Rows are in the order in which they appear.
    fn present_rows(&self, at: usize) -> impl Iterator<Item = usize> {
        (0..self.trace.rows.len()).take_while(move |row| self.status_of(*row, at) != "absent")
    }

    fn rows(&self, at: usize, since: usize) -> Vec<Row> {
        let cells = |row| (0..self.columns.len()).map(|column| self.cell((row, column), at, since)).collect();
        self.present_rows(at).map(|row| self.row(row, at, since, cells(row))).collect()
    }

    fn cell(&self, (row, column): (usize, usize), at: usize, since: usize) -> Cell {
        let shown = |at| self.trace.cell(at, row, column).filter(|shown| !shown.text.is_empty());
        let (now, was) = (shown(at), shown(since));
        let values = |now: &CellValue| match &*now.parts {
            [] => vec![now.text.to_string()],
            parts => parts.iter().map(|part| part.to_string()).collect(),
        };
        let is_role = |now: &CellValue| now.tone.is_empty() && self.columns[column].id == ROLE_COLUMN;
        Cell {
            text: now.map(|now| now.text.to_string()).unwrap_or_default(),
            values: now.map(values).unwrap_or_default(),
            tone: now.map_or("", |now| if is_role(now) { role_tone(&now.text) } else { now.tone }),
            was: was.filter(|_| now != was).map(|was| was.text.to_string()),
            is_changed: now != was,
            is_failed: self.is_failed(at, (row, column)),
        }
    }

    fn row(&self, row: usize, at: usize, since: usize, cells: Vec<Cell>) -> Row {
        let (status, status_was) = (self.status_of(row, at), self.status_of(row, since));
        Row {
            node: row as u16,
            name: self.trace.rows[row].clone(),
            status,
            status_was: if status_was == status { "" } else { status_was },
            acted: self.trace.moments.get(at).is_some_and(|moment| moment.row == Some(row as u16)),
            cells,
            timers: Vec::new(),
        }
    }

    /// What has happened at a state.
    fn sentence(&self, frame: usize) -> String {
        match &self.trace.network {
            Some(network) => self.frame_caption(network, frame.saturating_sub(1), frame).paragraph(),
            None => self.trace.moments[frame].sentence.clone(),
        }
    }

    fn story_line(&self, frame: usize) -> StoryLine {
        let moment = &self.trace.moments[frame];
        StoryLine {
            frame,
            time_ms: self.time_ms(frame),
            node: moment.row,
            sentence: self.sentence(frame),
            reasons: moment.reasons.iter().map(|text| Reason { text: text.clone(), frame: None }).collect(),
            mark: moment.mark,
        }
    }

    /// A message as of the state `at`.
    fn message(&self, id: usize, at: usize) -> EnvelopeInfo {
        let envelope = &self.trace.envelopes[id];
        let arrived = envelope.arrived.filter(|frame| *frame <= at);
        EnvelopeInfo {
            id: id as f64,
            kind: envelope.kind.clone(),
            label: envelope.kind.clone(),
            words: envelope.label.clone(),
            from: self.name(envelope.from),
            to: self.name(envelope.to),
            sent_frame: envelope.sent,
            sent_ms: self.time_ms(envelope.sent),
            // A trace does not say whether an undelivered message was lost or still in flight.
            due_ms: envelope.arrived.filter(|_| arrived.is_none()).map(|frame| self.time_ms(frame)),
            fate: if arrived.is_some() { "delivered" } else { "in flight" },
            fate_frame: arrived,
            cause: String::new(),
            name: String::new(),
        }
    }

    /// The changes of a key frame, grouped by row.
    fn changes(&self, frame: usize) -> Vec<MomentCell> {
        let text = |at: Option<usize>, (row, column)| {
            at.and_then(|at| self.trace.cell(at, row, column)).map(|shown| shown.text.to_string()).unwrap_or_default()
        };
        let mut cells: Vec<MomentCell> = Vec::new();
        for (row, column) in self.trace.changed(frame) {
            let change = Change {
                column: self.columns[column].title,
                was: text(frame.checked_sub(1), (row, column)),
                now: text(Some(frame), (row, column)),
                is_failed: self.is_failed(frame, (row, column)),
            };
            match cells.last_mut().filter(|cell| usize::from(cell.node) == row) {
                Some(cell) => cell.changes.push(change),
                None => cells.push(MomentCell { node: row as u16, changes: vec![change], status: "" }),
            }
        }
        cells
    }

    /// The searchable text of a frame, in lowercase.
    fn searchable(&self, frame: usize) -> String {
        let moment = &self.trace.moments[frame];
        let mut searchable = self.sentence(frame);
        for reason in &moment.reasons {
            searchable.push('\n');
            searchable.push_str(reason);
        }
        for (row, column) in self.trace.changed(frame) {
            let now = self.trace.cell(frame, row, column).map_or("", |shown| &shown.text);
            for text in [&*self.trace.rows[row], self.columns[column].title, now] {
                searchable.push('\n');
                searchable.push_str(text);
            }
        }
        searchable.to_lowercase()
    }

    fn query(&self, words: &str) -> Result<TraceQuery, Diagnostic> {
        let columns: Vec<&str> = self.columns.iter().map(|column| column.id).collect();
        TraceQuery::read(&self.trace, &columns, words)
    }

    fn outcome(&self) -> Outcome {
        // A frame fails by itself, so the properties of a later one do not show it.
        let frame = self.trace.network.as_ref().and_then(Network::first_failure);
        let (status, words) = if frame.is_some() { ("broken", "❌ a frame fails") } else { ("holds", "✅ recorded") };
        Outcome { status, words: words.to_owned(), frame, expectations: Vec::new() }
    }

    /// The state at which a property is violated and the reason, as of the state `at`.
    fn violation(&self, property: &CheckedProperty, at: usize) -> Option<(usize, String)> {
        match &self.trace.network {
            Some(network) => network.failure(at).map(|_| (at, self.sentence(at))),
            None => property.violation.as_ref().filter(|it| it.moment <= at).map(|it| (it.moment, it.message.clone())),
        }
    }
}

impl Lab for TraceLab {
    fn setup(&self) -> Setup {
        let property =
            |property: &CheckedProperty| ItemInfo { id: property.id, title: property.title, help: property.help };
        let summary = "A trace recorded by another tool. It is read-only.";
        Setup {
            version: VERSION,
            title: self.trace.title.clone(),
            protocol: match self.trace.calls.is_empty() {
                true if self.trace.network.is_some() => ProtocolLabel { key: "frames", title: "Frames", summary },
                true => ProtocolLabel { key: "trace", title: "Trace", summary },
                false => ProtocolLabel { key: "history", title: "History", summary },
            },
            transport: "direct",
            module: "trace",
            seed: String::new(),
            seed_was_drawn: false,
            // The text may be long, and the page scans this field on every redraw. `Lab::script` returns it instead.
            script: String::new(),
            end_ms: Some(self.time_ms(self.last())),
            verdict: None,
            rules: Vec::new(),
            presets: Vec::new(),
            columns: self.columns.clone(),
            relations: Vec::new(),
            sheets: Vec::new(),
            requests: Vec::new(),
            properties: self.trace.properties.iter().map(property).collect(),
            kinds: self.kinds.clone(),
        }
    }

    fn has_times(&self) -> bool {
        self.times_ms().is_some()
    }

    fn status(&mut self) -> LabStatus {
        let end_ms = self.time_ms(self.last());
        let branch = BranchInfo {
            id: 0,
            name: self.name.clone(),
            parent: None,
            fork: 0,
            frames: self.last(),
            end_ms,
            outcome: self.outcome(),
            skipped: Vec::new(),
        };
        LabStatus {
            branch: 0,
            frame: self.shown,
            frames: self.last(),
            time_ms: self.time_ms(self.shown),
            end_ms,
            is_quiet: self.shown == self.last(),
            marks: self.keys.len(),
            keys: self.keys.len(),
            branches: vec![branch],
            outcome: self.outcome(),
            notices: self.notices.clone(),
        }
    }

    fn node_count(&self) -> usize {
        self.trace.rows.len()
    }

    fn frame(&mut self, since: Option<usize>) -> Frame {
        let at = self.shown;
        let since = since.unwrap_or(at.saturating_sub(1)).min(at);
        let rows = self.rows(at, since);
        let status = |property: &CheckedProperty| {
            let (status, words, frame) = match (self.violation(property, at), &self.trace.doubt) {
                (Some((frame, words)), _) => ("broken", words, Some(frame)),
                (None, Some(_)) => ("unchecked", "Undecided.".to_owned(), None),
                (None, None) => ("holds", String::new(), None),
            };
            PropertyResult { id: property.id, status, words, frame }
        };
        let StoryLine { time_ms, sentence, reasons, mark, .. } = self.story_line(at);
        let texts = rows.iter().flat_map(|row| row.cells.iter().map(|cell| &cell.text));
        Frame {
            branch: 0,
            frame: at,
            since,
            time_ms,
            is_key: self.keys.binary_search(&at).is_ok(),
            fingerprint: format!("{:016x}", fingerprint_of(&(at, texts.collect::<Vec<_>>()))),
            line: String::new(),
            is_by_hand: false,
            sentence,
            reasons,
            mark,
            changed: rows.iter().flat_map(|row| &row.cells).filter(|cell| cell.is_changed).count(),
            rows,
            properties: self.trace.properties.iter().map(status).collect(),
            rules: Vec::new(),
            params: Vec::new(),
            network: Vec::new(),
            cuts: self.trace.network.as_ref().map(|network| self.cuts(network, at)).unwrap_or_default(),
            active_faults: Vec::new(),
            in_flight: self.trace.envelopes.partition_point(|envelope| envelope.sent <= at) - self.arrivals[at],
        }
    }

    fn over_time(&mut self, from: usize, count: usize) -> Vec<KeyMoment> {
        let keys = self.keys.iter().skip(from).take(count.min(ROWS_MAX));
        let moment = |frame: &usize| {
            let StoryLine { frame, time_ms, sentence, mark, .. } = self.story_line(*frame);
            KeyMoment { frame, time_ms, sentence, mark, cells: self.changes(frame) }
        };
        keys.map(moment).collect()
    }

    fn story(&mut self, from: usize, count: usize) -> Vec<StoryLine> {
        let from = from.max(1);
        let end = from.saturating_add(count.min(ROWS_MAX)).min(self.trace.moments.len());
        (from..end).map(|frame| self.story_line(frame)).collect()
    }

    fn messages(&mut self, count: usize) -> Vec<EnvelopeInfo> {
        let sent = self.trace.envelopes.partition_point(|envelope| envelope.sent <= self.shown);
        (sent.saturating_sub(count.min(ROWS_MAX))..sent).map(|id| self.message(id, self.shown)).collect()
    }

    fn caption(&mut self, since: usize, frame: usize) -> Caption {
        let frame = frame.min(self.last());
        match &self.trace.network {
            Some(network) => self.frame_caption(network, since.min(frame.saturating_sub(1)), frame),
            None => caption::of_recording(self, since, frame),
        }
    }

    fn tables(&self) -> Vec<usize> {
        if self.trace.network.is_some() { self.keys.clone() } else { tables::of_marks(&self.marks(0)) }
    }

    fn main_failure(&self) -> Option<usize> {
        match &self.trace.network {
            Some(network) => network.first_failure(),
            None => self.trace.moments.iter().position(|moment| moment.mark == "failure"),
        }
    }

    fn appearance(&self) -> Appearance {
        let mut appearance = Appearance::new(&[]);
        appearance.hub_columns = self.columns.iter().map(|column| column.id).filter(|id| is_leader(id)).collect();
        appearance.constant_columns.clone_from(&self.constant_columns);
        appearance.has_fine_times = true;
        appearance
    }

    fn add_frames(&mut self, text: &str) -> Result<(), Diagnostic> {
        let start = self.text.len();
        self.text.push_str(text);
        self.trace.add_frames(&self.text, start).map_err(diagnostic).inspect_err(|_| self.text.truncate(start))?;
        self.index_new_states();
        Ok(())
    }

    fn marks(&self, from: usize) -> Vec<Mark> {
        let mark = |frame: &usize| {
            let moment = &self.trace.moments[*frame];
            let breach = self
                .trace
                .properties
                .iter()
                .filter_map(|property| property.violation.as_ref())
                .find(|one| one.moment == *frame);
            let words = breach.map_or_else(|| self.sentence(*frame), |breach| breach.message.clone());
            // Every key frame needs a mark, because the page navigates by them.
            let kind = if moment.mark.is_empty() { "news" } else { moment.mark };
            Mark { frame: *frame, time_ms: self.time_ms(*frame), kind, words, script_line: None }
        };
        self.keys.iter().skip(from).map(mark).collect()
    }

    fn seek(&mut self, frame: usize, branch: Option<usize>) -> Result<(), Diagnostic> {
        if branch.is_some_and(|branch| branch != 0) {
            return Err(Diagnostic::plain(ONE_BRANCH));
        }
        self.shown = frame.min(self.last());
        Ok(())
    }

    fn neighbour(&self, by: i64, unit: Unit) -> usize {
        let away = usize::try_from(by.unsigned_abs()).unwrap_or(usize::MAX);
        let (shown, last) = (self.shown, self.last());
        match (unit, by < 0) {
            (Unit::All, true) => shown.saturating_sub(away),
            (Unit::All, false) => shown.saturating_add(away).min(last),
            (Unit::Key, true) => {
                let before = self.keys.partition_point(|key| *key < shown);
                before.checked_sub(away).and_then(|index| self.keys.get(index)).copied().unwrap_or(0)
            }
            (Unit::Key, false) if away == 0 => shown,
            (Unit::Key, false) => {
                let after = self.keys.partition_point(|key| *key <= shown);
                self.keys.get(after.saturating_add(away - 1)).copied().unwrap_or(last)
            }
        }
    }

    fn frame_at(&self, time_ms: u64, unit: Unit) -> usize {
        let frame = match self.times_ms() {
            Some(times_ms) => times_ms.partition_point(|at_ms| *at_ms <= time_ms),
            None => usize::try_from(time_ms / STATE_MS).unwrap_or(usize::MAX).min(self.last()),
        };
        if unit == Unit::All {
            return frame;
        }
        let after = self.keys.partition_point(|key| *key <= frame);
        after.checked_sub(1).and_then(|index| self.keys.get(index)).copied().unwrap_or(0)
    }

    fn initial_frame(&self) -> usize {
        if self.trace.network.is_some() {
            return self.main_failure().or(self.keys.first().copied()).unwrap_or(0);
        }
        if !self.trace.calls.is_empty() {
            // A history opens at its violation, or else at its end.
            return self
                .trace
                .properties
                .iter()
                .find_map(|property| property.violation.as_ref())
                .map_or(self.last(), |it| it.moment);
        }
        // Before the first line of a log the table is empty.
        usize::from(self.trace.changed(0).is_empty()).min(self.last())
    }

    fn run(&mut self, _limits: Limits) -> Result<Progress, Diagnostic> {
        self.shown = self.last();
        Ok(Progress::Quiet)
    }

    fn watch(&mut self, words: Option<&str>) -> Result<(), Diagnostic> {
        // A trace takes no steps, so the query is only validated.
        words.map_or(Ok(()), |words| self.query(words).map(drop))
    }

    fn notice(&mut self, words: &str) {
        self.notices.push(words.to_owned());
        let old = self.notices.len().saturating_sub(NOTICES_MAX);
        self.notices.drain(..old);
    }

    fn begin(&mut self, job: Job) -> Result<(), Diagnostic> {
        self.task = Some(match job {
            Job::Search { words } => Task::Search { query: self.query(&words)?, next: 0, hits: Vec::new() },
            Job::Chain => Task::Done(Found::Chain(format!("{:016x}", fingerprint_of(&self.text)))),
            Job::Clients => Task::Done(Found::Calls(self.trace.calls.clone())),
            Job::ReplayWithout { .. } | Job::Compare { .. } => return Err(Diagnostic::plain(READ_ONLY)),
        });
        Ok(())
    }

    fn work(&mut self, frames_max: usize) -> Result<Poll<Found>, Diagnostic> {
        match self.task.take().ok_or_else(|| Diagnostic::plain("No job is in progress."))? {
            Task::Done(found) => Ok(Poll::Ready(found)),
            Task::Search { query, next, mut hits } => {
                let end = next.saturating_add(frames_max).min(self.last() + 1);
                let found = (next..end).filter(|frame| query.finds(&self.trace, *frame, &self.searchable(*frame)));
                let hit = |frame| Hit { frame, time_ms: self.time_ms(frame) };
                hits.extend(found.take(HITS_MAX - hits.len()).map(hit));
                if end > self.last() || hits.len() == HITS_MAX {
                    return Ok(Poll::Ready(Found::Frames(hits)));
                }
                self.task = Some(Task::Search { query, next: end, hits });
                Ok(Poll::Pending)
            }
        }
    }

    fn give_up(&mut self) {
        self.task = None;
    }

    fn rename(&mut self, branch: usize, name: &str) -> Result<(), Diagnostic> {
        if branch != 0 {
            return Err(Diagnostic::plain(ONE_BRANCH));
        }
        // The name is only a label, so renaming does not modify the trace.
        self.name = name.trim().chars().take(NAME_CHARS_MAX).collect();
        Ok(())
    }

    fn script(&self) -> String {
        self.text.clone()
    }
}
