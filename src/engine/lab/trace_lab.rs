//! A recorded trace as a read-only [`Lab`]. It implements the required methods from the trace's table, and leaves those
//! that need a protocol to the trait's defaults.
//!
//! A trace has no clock. Each state lasts one second of playback, and the page shows these times as steps.

use std::sync::{Mutex, PoisonError};
use std::task::Poll;

use super::trace_search::TraceQuery;
use super::{Found, HITS_MAX, Hit, Job, Lab, Limits, Progress, READ_ONLY, Unit, VERSION};
use crate::node::fingerprint_of;
use crate::scenario::Diagnostic;
use crate::trace::{self, CellValue, CheckedProperty, Trace, TraceColumn, TraceError};
use crate::view::{
    BranchInfo, Cell, Change, ColumnInfo, EnvelopeInfo, Frame, ItemInfo, KeyMoment, LabStatus, Mark, MomentCell,
    Outcome, PropertyResult, ProtocolLabel, Reason, Row, Setup, StoryLine,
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
    let TraceError { message, line, column } = match trace::read(text) {
        Ok(trace) => return Ok(Box::new(TraceLab::new(trace, text))),
        Err(error) => error,
    };
    Err(Diagnostic { column: Some(column), ..Diagnostic::at_line(line, message) })
}

struct TraceLab {
    trace: Trace,
    text: String,
    columns: Vec<ColumnInfo>,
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
    fn new(trace: Trace, text: &str) -> Self {
        let mut columns: Vec<ColumnInfo> = Vec::new();
        for TraceColumn { title, help } in &trace.columns {
            let mut id = title.to_lowercase().replace(' ', "_");
            // Distinct titles can map to the same id.
            while columns.iter().any(|column| column.id == id) {
                id.push('_');
            }
            let (id, title, help) = (intern(&id), intern(title), intern(help));
            columns.push(ColumnInfo { id, title, help, is_durable: false, is_detail: false });
        }
        let mut kinds: Vec<&'static str> = Vec::new();
        for envelope in &trace.envelopes {
            if kinds.len() < KINDS_MAX && !kinds.contains(&&*envelope.kind) {
                kinds.push(intern(&envelope.kind));
            }
        }
        let is_key = |at: &usize| !trace.changed(*at).is_empty() || !trace.moments[*at].mark.is_empty();
        let keys = (1..trace.moments.len()).filter(is_key).collect();
        let mut arrivals = vec![0; trace.moments.len()];
        trace.envelopes.iter().filter_map(|envelope| envelope.arrived).for_each(|at| arrivals[at] += 1);
        (1..arrivals.len()).for_each(|at| arrivals[at] += arrivals[at - 1]);
        let notices = trace.notices.iter().chain(&trace.doubt).cloned().collect();
        Self {
            trace,
            text: text.to_owned(),
            columns,
            kinds,
            keys,
            arrivals,
            shown: 0,
            name: "trace".to_owned(),
            notices,
            task: None,
        }
    }

    fn last(&self) -> usize {
        self.trace.moments.len().saturating_sub(1)
    }

    fn name(&self, row: u16) -> String {
        self.trace.rows.get(usize::from(row)).cloned().unwrap_or_default()
    }

    fn is_failed(&self, at: usize, cell: (usize, usize)) -> bool {
        let breaches = self.trace.properties.iter().filter_map(|property| property.violation.as_ref());
        let here = breaches.filter(|breach| breach.moment == at);
        here.flat_map(|breach| &breach.cells).any(|(row, column)| (usize::from(*row), usize::from(*column)) == cell)
    }

    fn row(&self, row: usize, at: usize, since: usize) -> Row {
        let cell = |column| {
            let shown = |at| self.trace.cell(at, row, column).filter(|shown| !shown.text.is_empty());
            let (now, was) = (shown(at), shown(since));
            let values = |now: &CellValue| match &*now.parts {
                [] => vec![now.text.to_string()],
                parts => parts.iter().map(|part| part.to_string()).collect(),
            };
            Cell {
                text: now.map(|now| now.text.to_string()).unwrap_or_default(),
                values: now.map(values).unwrap_or_default(),
                tone: now.map(|now| now.tone).unwrap_or_default(),
                was: was.filter(|_| now != was).map(|was| was.text.to_string()),
                is_changed: now != was,
                is_failed: self.is_failed(at, (row, column)),
            }
        };
        Row {
            node: row as u16,
            name: self.trace.rows[row].clone(),
            status: "running",
            status_was: "",
            acted: self.trace.moments.get(at).is_some_and(|moment| moment.row == Some(row as u16)),
            cells: (0..self.columns.len()).map(cell).collect(),
            timers: Vec::new(),
        }
    }

    fn story_line(&self, frame: usize) -> StoryLine {
        let moment = &self.trace.moments[frame];
        StoryLine {
            frame,
            time_ms: time_ms(frame),
            node: moment.row,
            sentence: moment.sentence.clone(),
            reasons: moment.reasons.iter().map(|text| Reason { text: text.clone(), frame: None }).collect(),
            mark: moment.mark,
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
        let mut searchable = moment.sentence.clone();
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
        Outcome { status: "holds", words: "✅ recorded".to_owned(), frame: None, expectations: Vec::new() }
    }
}

fn time_ms(frame: usize) -> f64 {
    frame as f64 * STATE_MS as f64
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
                true => ProtocolLabel { key: "trace", title: "Trace", summary },
                false => ProtocolLabel { key: "history", title: "History", summary },
            },
            transport: "direct",
            module: "trace",
            seed: String::new(),
            seed_was_drawn: false,
            // The text may be long, and the page scans this field on every redraw. `Lab::script` returns it instead.
            script: String::new(),
            end_ms: Some(time_ms(self.last())),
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

    fn status(&mut self) -> LabStatus {
        let end_ms = time_ms(self.last());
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
            time_ms: time_ms(self.shown),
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
        let rows: Vec<Row> = (0..self.trace.rows.len()).map(|row| self.row(row, at, since)).collect();
        let status = |property: &CheckedProperty| {
            let breach = property.violation.as_ref().filter(|breach| breach.moment <= at);
            let (status, words) = match (breach, &self.trace.doubt) {
                (Some(breach), _) => ("broken", breach.message.clone()),
                (None, Some(_)) => ("unchecked", "Undecided.".to_owned()),
                (None, None) => ("holds", String::new()),
            };
            PropertyResult { id: property.id, status, words, frame: breach.map(|breach| breach.moment) }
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
            cuts: Vec::new(),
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
        let envelopes = &self.trace.envelopes;
        let sent = envelopes.partition_point(|envelope| envelope.sent <= self.shown);
        let first = sent.saturating_sub(count.min(ROWS_MAX));
        let message = |(id, envelope): (usize, &trace::TraceEnvelope)| {
            let arrived = envelope.arrived.filter(|frame| *frame <= self.shown);
            EnvelopeInfo {
                id: id as f64,
                kind: envelope.kind.clone(),
                label: envelope.kind.clone(),
                words: envelope.label.clone(),
                from: self.name(envelope.from),
                to: self.name(envelope.to),
                sent_frame: envelope.sent,
                sent_ms: time_ms(envelope.sent),
                // A trace does not say whether an undelivered message was lost or still in flight.
                due_ms: envelope.arrived.filter(|_| arrived.is_none()).map(time_ms),
                fate: if arrived.is_some() { "delivered" } else { "in flight" },
                fate_frame: arrived,
                cause: String::new(),
                name: String::new(),
            }
        };
        envelopes.iter().enumerate().take(sent).skip(first).map(message).collect()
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
            let words = breach.map_or(&moment.sentence, |breach| &breach.message).clone();
            // Every key frame needs a mark, because the page navigates by them.
            let kind = if moment.mark.is_empty() { "news" } else { moment.mark };
            Mark { frame: *frame, time_ms: time_ms(*frame), kind, words, script_line: None }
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
        let frame = usize::try_from(time_ms / STATE_MS).unwrap_or(usize::MAX).min(self.last());
        if unit == Unit::All {
            return frame;
        }
        let after = self.keys.partition_point(|key| *key <= frame);
        after.checked_sub(1).and_then(|index| self.keys.get(index)).copied().unwrap_or(0)
    }

    fn initial_frame(&self) -> usize {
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
        // A trace gains no new frames, so the query is only validated.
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
                let hit = |frame| Hit { frame, time_ms: time_ms(frame) };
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

#[cfg(test)]
mod tests {
    use super::*;

    fn opened(text: &str) -> Box<dyn Lab> {
        crate::testing::open(text, None, false).expect("it is a trace")
    }

    fn etcd() -> Box<dyn Lab> {
        opened(include_str!("../../../tests/data/traces/raft-election.ndjson"))
    }

    #[test]
    fn opening_a_trace_again_allocates_no_new_names() {
        let id = || opened(include_str!("../../../tests/data/traces/token-lock.itf.json")).setup().columns[0].id;
        assert!(std::ptr::eq(id(), id()));
    }

    #[test]
    fn a_trace_is_navigated_like_a_run() {
        let mut lab = opened(include_str!("../../../tests/data/traces/token-lock.itf.json"));
        assert_eq!((lab.status().frames, lab.status().keys), (4, 4));
        lab.seek(2, None).expect("there is one branch");
        let frame = lab.frame(None);
        let lock = frame.rows.last().and_then(|row| row.cells.last()).expect("the world has a lock");
        assert_eq!((&*lock.text, lock.was.as_deref(), lock.is_changed), ("free", Some("held"), true));
        assert_eq!(
            (lab.neighbour(-1, Unit::Key), lab.neighbour(9, Unit::All), lab.frame_at(3_500, Unit::All)),
            (1, 4, 3)
        );
        let moments = lab.over_time(0, 10);
        assert_eq!((moments.len(), moments[1].frame, moments[1].cells.len()), (4, 2, 3));
    }

    #[test]
    fn a_trace_is_read_only() {
        let mut lab = etcd();
        let mut why = vec![lab.enqueue("crash 1", None)];
        why.extend([Job::ReplayWithout { frame: 1 }, Job::Compare { one: 0, other: 0 }].map(|job| lab.begin(job)));
        assert!(why.iter().all(|why| why.as_ref().is_err_and(|error| error.message == READ_ONLY)), "{why:?}");
        assert!(lab.grid("knows", None, None).is_err() && lab.sheet("log", None, None, None).is_err());
        assert!(lab.compute(&["term > 1"]).is_err() && lab.compute(&[]).is_ok());
        assert!(lab.choices(10).is_empty() && lab.take_commands().is_empty());
        // Opening a link restores the run's name.
        lab.rename(0, "mine").expect("a name changes nothing");
        assert_eq!(lab.status().branches[0].name, "mine");
        assert_eq!(lab.run(Limits { until_ms: 0, events_max: 1 }), Ok(Progress::Quiet));
    }

    #[test]
    fn conditions_and_words_are_found_in_a_trace() {
        let mut lab = etcd();
        let mut found = |words: &str| match lab.complete(Job::Search { words: words.to_owned() }) {
            Ok(Found::Frames(hits)) => hits.iter().map(|hit| hit.frame).collect::<Vec<_>>(),
            other => panic!("{other:?}"),
        };
        assert_eq!(found("role some is leader"), [20]);
        assert_eq!(found("role 3 is leader and term some > 1"), [20]);
        assert_eq!(found("leads term"), [20]);
        assert_eq!(found("mark leader and “leads”"), [20]);
        assert_eq!(found("leads term and not nothing says this"), [20]);
        assert!(found("leads term and not leads").is_empty() && found("not role some is leader") == [0]);
        assert!(found("role 1 is leader").is_empty() && found("role everyone is follower").len() == 1);
        assert!(lab.complete(Job::Search { words: " or ".to_owned() }).is_err());
    }

    #[test]
    fn everyone_ranges_over_rows_that_have_the_cell() {
        let role = |a: &str, b: &str| format!(r##"{{"#map":[["a","{a}"],["b","{b}"]]}}"##);
        let state = |a, b| format!(r#"{{"role":{},"log":{},"step":1}}"#, role(a, b), role("1", "2"));
        let states = [state("follower", "leader"), state("follower", "follower")].join(",");
        let mut lab = opened(&format!(r#"{{"vars":["role","log","step"],"states":[{states}]}}"#));
        let rows: Vec<String> = lab.frame(None).rows.into_iter().map(|row| row.name).collect();
        assert_eq!(rows.len(), 3, "global variables have their own row: {rows:?}");
        lab.begin(Job::Search { words: "role everyone is follower".to_owned() }).expect("the query is valid");
        assert_eq!(lab.work(1), Ok(Poll::Pending), "one state at a time");
        let Ok(Poll::Ready(Found::Frames(hits))) = lab.work(1) else { panic!("it is done") };
        assert_eq!(hits.iter().map(|hit| hit.frame).collect::<Vec<_>>(), [1]);
    }

    #[test]
    fn each_column_has_an_id_of_its_own() {
        let lab = opened(r#"{"vars":["N","n"],"states":[{"N":3,"n":0}]}"#);
        assert_eq!(lab.setup().columns.iter().map(|column| column.id).collect::<Vec<_>>(), ["n", "n_"]);
    }

    #[test]
    fn a_record_with_thousands_of_parts_is_refused_at_once() {
        let part = |at: usize| format!(r##""f{at}":{{"#map":[["a",1],["b",2]]}}"##);
        let record = format!("{{{}}}", (0..100).map(part).collect::<Vec<_>>().join(","));
        let names: Vec<String> = (0..200).map(|at| format!("\"v{at}\"")).collect();
        let values: Vec<String> = names.iter().map(|name| format!("{name}:{record}")).collect();
        let text = format!(r#"{{"vars":[{}],"states":[{{{}}}]}}"#, names.join(","), values.join(","));
        let error = crate::testing::open(&text, None, false).err().expect("it is too wide");
        assert!(error.message.contains("more than 200"), "{error}");
    }

    #[test]
    fn a_message_is_in_flight_until_it_arrives() {
        let mut lab = etcd();
        assert_eq!(lab.setup().kinds[..3], ["MsgVote", "MsgVoteResp", "MsgAppResp"]);
        let last = lab.status().frames;
        lab.seek(last, None).expect("the frame exists");
        let message = lab.messages(500).into_iter().find(|message| message.fate == "delivered").expect("one arrived");
        lab.seek(message.sent_frame, None).expect("the frame exists");
        let then = lab.messages(500).into_iter().find(|other| other.id == message.id).expect("it is sent");
        assert_eq!((then.fate, then.fate_frame), ("in flight", None));
        assert!(lab.frame(None).in_flight > 0);
    }
}
