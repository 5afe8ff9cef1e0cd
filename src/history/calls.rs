//! A history as operations: pairs each invocation with its completion, and finds its key and arguments.
//!
//! An operation that does not fit a supported model is an error, because any verdict on it could be wrong.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::error::{FormError, HISTORY_BYTES_MAX, shown};
use super::jepsen::{
    Entry, EntryKind, FUNCTIONS, NEMESIS, NIL, STAMP_FIELDS, Skipped, Stamp, Value, entries, unfinished_line,
};
use super::kept;

/// Shown in place of a value that an entry does not have.
const NO_VALUE: &str = "(no value)";

/// A client history that was read from a file.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct History {
    /// The operations, in order of invocation.
    pub calls: Vec<Call>,
    /// All entries of the file, in order.
    pub events: Vec<Event>,
    /// The initial value of every key, as EDN.
    pub(crate) initial: Arc<str>,
    /// The file without the lines and fields that were skipped. It reads as the same history.
    pub kept: String,
    /// Where the file's order contradicts its times.
    pub(crate) disorder: Option<Disorder>,
    /// The last line, if the file ends in the middle of it while an operation is open.
    pub(crate) cut_line: Option<usize>,
}

/// A contradiction between the order of a file and a field that says when each entry was recorded.
#[derive(Clone, Debug)]
pub(crate) struct Disorder {
    /// The first instance, as a sentence without a full stop.
    pub example: String,
    /// The history in the order of that field; `None` if that is no history.
    pub sorted: Option<Box<History>>,
}

/// An entry of a history.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Event {
    /// Its line in the file, from 1.
    pub line: usize,
    /// The index of its operation in [`History::calls`], or else the function of the nemesis.
    pub call: Result<usize, String>,
}

/// An operation of a client.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Call {
    /// The client's process.
    pub process: String,
    /// The index of its invocation in [`History::events`].
    pub invoked: usize,
    /// The index of its completion.
    pub completed: Option<usize>,
    /// The type of its last entry.
    pub outcome: EntryKind,
    function: String,
    error: String,
    pub(crate) key: Option<Arc<str>>,
    pub(crate) action: Action,
    /// The entry that should have the argument of an update, or the result of a read, has no field `value`.
    pub(crate) lacks_value: bool,
}

/// What an operation does. Values are EDN.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    /// With the value that it returned, if it succeeded.
    Read(Arc<str>),
    Write(Arc<str>),
    Cas(Arc<str>, Arc<str>),
    Append(Arc<str>),
}

impl Call {
    /// The invocation in readable form: `cas [1 2] on key 7`.
    pub fn request(&self) -> String {
        let argument = match &self.action {
            Action::Read(_) => String::new(),
            _ if self.lacks_value => format!(" {NO_VALUE}"),
            Action::Write(value) | Action::Append(value) => format!(" {}", shown(value)),
            Action::Cas(from, to) => format!(" [{} {}]", shown(from), shown(to)),
        };
        let key = self.key.as_ref().map(|key| format!(" on key {}", shown(key))).unwrap_or_default();
        format!("{}{argument}{key}", &self.function[1..])
    }

    /// The value that a read returned, `ok` for a successful update, and otherwise the error, which may be empty.
    pub fn response(&self) -> String {
        match (self.outcome, &self.action) {
            (EntryKind::Ok, Action::Read(_)) if self.lacks_value => NO_VALUE.to_owned(),
            (EntryKind::Ok, Action::Read(value)) => shown(value),
            (EntryKind::Ok, _) => "ok".to_owned(),
            _ => kept::shown_error(&self.error),
        }
    }

    /// Whether its function belongs to the string store, where a missing key reads as the empty string.
    pub(crate) fn is_of_store(&self) -> bool {
        [":get", ":put", ":append"].contains(&&*self.function)
    }
}

impl History {
    /// Reads a `history.edn`, `history.txt` or `jepsen.log`, or a history as JSON.
    ///
    /// # Errors
    /// The text is malformed, or has an operation of an unsupported model.
    pub fn read(text: &str) -> Result<Self, FormError> {
        if text.len() > HISTORY_BYTES_MAX {
            return Err(FormError::TooLong);
        }
        let mut skipped = Vec::new();
        let entries = entries(text, &mut skipped)?;
        let mut history =
            Self::of_entries(&Vec::from_iter(&entries)).map_err(|error| at_skipped_line(error, &entries, &skipped))?;
        let is_open = history.calls.iter().any(|call| call.completed.is_none());
        history.cut_line = unfinished_line(text, &entries).filter(|_| is_open);
        // The last line has its own treatment.
        skipped.pop_if(|it| Some(it.line) == history.cut_line);
        history.check_open_calls(&skipped)?;
        history.check_arguments()?;
        let is_call = |(entry, event): (_, &Event)| event.call.is_ok().then_some(entry);
        let of_calls: Vec<&Entry> = entries.iter().zip(&history.events).filter_map(is_call).collect();
        if let Some((field, example)) = (0..STAMP_FIELDS.len()).find_map(|at| Some((at, disorder(&of_calls, at)?))) {
            history.disorder = Some(Disorder { example, sorted: Self::sorted_by(of_calls, field).map(Box::new) });
        }
        history.kept = kept::text(&history, &entries);
        Ok(history)
    }

    /// An encoder may omit some values, but that cannot explain all updates.
    fn check_arguments(&self) -> Result<(), FormError> {
        let mut updates = self.calls.iter().filter(|call| !matches!(call.action, Action::Read(_)));
        match updates.clone().next() {
            Some(first) if updates.all(|call| call.lacks_value) => {
                let why = "no write has the field “value”, which has to hold its argument";
                Err(FormError::invalid(self.events[first.invoked].line, why))
            }
            _ => Ok(()),
        }
    }

    /// An operation without a completion may have any result. So one whose completion is damaged would hide a violation.
    fn check_open_calls(&self, skipped: &[Skipped<'_>]) -> Result<(), FormError> {
        let open = self.calls.iter().filter(|call| call.completed.is_none());
        let open: BTreeMap<&str, usize> = open.map(|call| (&*call.process, self.events[call.invoked].line)).collect();
        for damaged in skipped {
            if let Some(invoked) = damaged.process().and_then(|process| open.get(process))
                && *invoked < damaged.line
            {
                let why = format!("this looks like the completion of line {invoked}, but it is not a valid operation");
                return Err(FormError::invalid(damaged.line, why));
            }
        }
        Ok(())
    }

    /// The history of these entries in the order of one of the [`STAMP_FIELDS`].
    fn sorted_by(mut entries: Vec<&Entry>, field: usize) -> Option<Self> {
        if entries.iter().any(|entry| entry.stamps[field].is_none()) {
            return None;
        }
        entries.sort_by_cached_key(|entry| entry.stamps[field].as_ref().map(Stamp::rank));
        Self::of_entries(&entries).ok()
    }

    fn of_entries(entries: &[&Entry]) -> Result<Self, FormError> {
        let has_tuples = has_tuples(entries);
        let mut history = Self {
            calls: Vec::new(),
            events: Vec::new(),
            initial: NIL.into(),
            kept: String::new(),
            disorder: None,
            cut_line: None,
        };
        let mut pending: BTreeMap<&str, usize> = BTreeMap::new();
        for (position, &entry) in entries.iter().enumerate() {
            let Entry { line, ref process, kind, .. } = *entry;
            let number = process.parse::<u64>().ok();
            let misplaced = |error: fn(usize, u64) -> FormError| match number {
                Some(number) => error(line, number),
                None => {
                    FormError::invalid(line, format!("the invocations and completions of {process} do not pair up"))
                }
            };
            let is_fault = number.is_none() && kind == EntryKind::Info && !pending.contains_key(&**process);
            let call = if process == NEMESIS || is_fault {
                Err(shown(entry.function.trim_start_matches(':')))
            } else if kind == EntryKind::Invoke {
                if pending.insert(process, history.calls.len()).is_some() {
                    return Err(misplaced(FormError::CalledTwice));
                }
                history.calls.push(invoke(entry, position, has_tuples)?);
                Ok(history.calls.len() - 1)
            } else {
                let index = pending.remove(&**process).ok_or_else(|| misplaced(FormError::NotCalled))?;
                let call = &mut history.calls[index];
                if entry.function != call.function || (kind == EntryKind::Ok && !complete(call, entry, has_tuples)?) {
                    return Err(mismatch(entries[call.invoked], entry));
                }
                (call.completed, call.outcome, call.error) = (Some(position), kind, entry.error.clone());
                Ok(index)
            };
            history.events.push(Event { line, call });
        }
        if history.calls.is_empty() {
            let why = "this history has only faults, and no operation of a client to check";
            return Err(history.events.first().map_or(FormError::Empty, |fault| FormError::invalid(fault.line, why)));
        }
        history.check_strings()?;
        Ok(history)
    }

    /// Sets the initial value of every key, as EDN. The default is `nil`.
    ///
    /// # Errors
    /// Why the value is invalid.
    pub fn set_initial(&mut self, value: &str) -> Result<(), &'static str> {
        let value = Value::read(value)?.text;
        if self.has_appends() && !is_string(&value) {
            return Err("a history with :append needs a string");
        }
        if let Some(Disorder { sorted: Some(sorted), .. }) = &mut self.disorder {
            sorted.initial = value.clone();
        }
        self.initial = value;
        Ok(())
    }

    /// Refuses a history of another workload with the same functions, such as one whose writes insert rows and whose
    /// reads list them. Call it after [`set_initial`](Self::set_initial).
    ///
    /// # Errors
    /// A read returns a collection that was never written.
    pub fn check_model(&self) -> Result<(), FormError> {
        let written = self.calls.iter().filter_map(|call| match &call.action {
            Action::Write(value) | Action::Cas(_, value) => Some(value),
            Action::Read(_) | Action::Append(_) => None,
        });
        let written: BTreeSet<&Arc<str>> = written.chain([&self.initial]).collect();
        for call in &self.calls {
            if let (Action::Read(value), Some(event)) = (&call.action, call.completed)
                && (value.starts_with(['[', '(', '{']) || value.starts_with("#{"))
                && !written.contains(value)
            {
                let why = format!(
                    "the read returns the collection {}, which no write wrote. This is the history of a set, a list or a \
                     table, and only a register or a string store can be checked",
                    shown(value)
                );
                return Err(FormError::Invalid(self.events[event].line, why));
            }
        }
        Ok(())
    }

    pub(crate) fn has_appends(&self) -> bool {
        self.calls.iter().any(|call| matches!(call.action, Action::Append(_)))
    }

    /// Appending is defined for strings only; Elle's list-append workload uses the same name.
    fn check_strings(&self) -> Result<(), FormError> {
        let is_other = |call: &&Call| match &call.action {
            Action::Read(value) | Action::Write(value) | Action::Append(value) => !is_string(value),
            Action::Cas(..) => true,
        };
        match self.calls.iter().find(is_other).filter(|_| self.has_appends()) {
            Some(call) => Err(FormError::invalid(
                self.events[call.invoked].line,
                format!("a history with :append can only get, put and append strings, unlike this {}", call.function),
            )),
            None => Ok(()),
        }
    }
}

/// A damaged entry is skipped like any other line of a log, and is missed only at the next entry of its process. Moves
/// that error to the skipped line, if it is clear which one that is.
fn at_skipped_line(error: FormError, entries: &[Entry], skipped: &[Skipped<'_>]) -> FormError {
    let (line, process, what) = match error {
        FormError::CalledTwice(line, process) => (line, process.to_string(), "a completion"),
        FormError::NotCalled(line, process) => (line, process.to_string(), "an invocation"),
        _ => return error,
    };
    let previous = entries.iter().rfind(|entry| entry.line < line && entry.process == process);
    let since = previous.map_or(0, |entry| entry.line);
    let between: Vec<_> = skipped.iter().filter(|it| since < it.line && it.line < line).collect();
    let damaged = match between[..] {
        [] => return error,
        [only] => Some(only),
        _ => between.iter().copied().find(|it| it.process() == Some(&process)),
    };
    let lack = format!("process {process} lacks {what} before line {line}");
    match damaged {
        Some(damaged) => FormError::invalid(damaged.line, format!("this is not a valid operation, and {lack}")),
        None => {
            let (count, first, last) = (between.len(), between[0].line, between[between.len() - 1].line);
            let why = format!("{lack}. One of the {count} skipped lines from {first} to {last} may be damaged");
            FormError::invalid(line, why)
        }
    }
}

/// The error for a completion whose function, key or argument is not that of its invocation.
fn mismatch(invocation: &Entry, completion: &Entry) -> FormError {
    let [invoked, completed] = [invocation, completion].map(|entry| {
        let key = entry.key.as_ref().map(|key| format!(" on key {key}")).unwrap_or_default();
        shown(&format!("{} {}{key}", entry.function, entry.value.text))
    });
    let process = shown(&completion.process);
    let why = format!("process {process} completes {completed}, but it invoked {invoked} in line {}", invocation.line);
    FormError::Invalid(completion.line, why)
}

/// The first place where one of the [`STAMP_FIELDS`] contradicts the file on whether a completion precedes an invocation. No
/// other order matters to the verdict.
fn disorder(entries: &[&Entry], field: usize) -> Option<String> {
    // The latest invocation and the latest completion so far, with their lines.
    let mut latest: [Option<(&Stamp, usize)>; 2] = [None, None];
    for entry in entries.iter().filter(|entry| matches!(entry.kind, EntryKind::Invoke | EntryKind::Ok)) {
        let Some(stamp) = &entry.stamps[field] else { continue };
        let side = usize::from(entry.kind == EntryKind::Ok);
        if let Some((_, line)) = latest[1 - side].filter(|(other, _)| stamp < *other) {
            return Some(format!("By its “{}”, line {} comes before line {line}", STAMP_FIELDS[field], entry.line));
        }
        if latest[side].is_none_or(|(other, _)| other < stamp) {
            latest[side] = Some((stamp, entry.line));
        }
    }
    None
}

fn is_string(value: &str) -> bool {
    value == NIL || value.starts_with('"')
}

fn is_read(entry: &Entry) -> bool {
    [":read", ":get"].contains(&&*entry.function)
}

/// Whether values are `[key value]`, as with `jepsen.independent` and Maelstrom's lin-kv. Reads reveal this, because a
/// single register is read with `nil`.
fn has_tuples(entries: &[&Entry]) -> bool {
    let mut invocations =
        entries.iter().copied().filter(|entry| entry.kind == EntryKind::Invoke && entry.process != NEMESIS);
    if invocations.clone().any(is_read) {
        return invocations.any(|entry| is_read(entry) && entry.key.is_none() && entry.value.pair.is_some());
    }
    let is_tuple = |entry: &Entry, [_, inner]: &[Value; 2]| entry.function != ":cas" || inner.pair.is_some();
    invocations.all(|entry| entry.key.is_none() && entry.value.pair.as_ref().is_some_and(|pair| is_tuple(entry, pair)))
}

fn key_and_value(entry: &Entry, has_tuples: bool) -> Result<(Option<Arc<str>>, &Value), FormError> {
    match entry.value.pair.as_deref() {
        _ if !has_tuples => Ok((entry.key.clone(), &entry.value)),
        Some([key, value]) => Ok((Some(key.text.clone()), value)),
        None => Err(FormError::invalid(
            entry.line,
            format!("expected [key value] as in the rest of the history, not {}", entry.value.text),
        )),
    }
}

fn invoke(entry: &Entry, position: usize, has_tuples: bool) -> Result<Call, FormError> {
    let unsupported = |what: &str| FormError::Unsupported(entry.line, shown(what));
    if !FUNCTIONS.contains(&&*entry.function) {
        return Err(unsupported(&entry.function));
    }
    let (key, value) = key_and_value(entry, has_tuples)?;
    let action = match (&*entry.function, value.pair.as_deref()) {
        (":write" | ":put", _) => Action::Write(value.text.clone()),
        (":append", _) => Action::Append(value.text.clone()),
        (":cas", Some([from, to])) => Action::Cas(from.text.clone(), to.text.clone()),
        // A read with a structured argument belongs to a transaction or a versioned register.
        (function, _) if function == ":cas" || value.text.starts_with(['[', '(', '{', '#']) => {
            return Err(unsupported(&format!("{function} {}", entry.value.text)));
        }
        _ => Action::Read(NIL.into()),
    };
    Ok(Call {
        process: shown(&entry.process),
        invoked: position,
        completed: None,
        outcome: EntryKind::Invoke,
        function: entry.function.clone(),
        error: String::new(),
        key,
        action,
        lacks_value: entry.lacks_value && !is_read(entry),
    })
}

/// Takes the result from an `:ok` entry. Returns whether the entry has the key and the arguments of the invocation.
fn complete(call: &mut Call, entry: &Entry, has_tuples: bool) -> Result<bool, FormError> {
    // An update need not repeat its argument.
    if !is_read(entry) && &*entry.value.text == NIL {
        return Ok(true);
    }
    let (key, value) = key_and_value(entry, has_tuples)?;
    let is_same = match &mut call.action {
        Action::Read(result) => {
            result.clone_from(&value.text);
            call.lacks_value = entry.lacks_value;
            true
        }
        Action::Write(own) | Action::Append(own) => *own == value.text,
        Action::Cas(from, to) => {
            value.pair.as_deref().is_some_and(|[one, other]| one.text == *from && other.text == *to)
        }
    };
    Ok(is_same && (key.is_none() || key == call.key))
}
