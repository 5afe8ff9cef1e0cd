//! The texts in which histories are kept: lines come in, a judgement goes out.
//!
//! - Jepsen's log of a register, as that of etcd: `INFO  jepsen.util - 3  :invoke  :cas  [1 2]`
//! - maps of a store of texts: `{:process 0, :type :invoke, :f :append, :key "red", :value "item 1;"}`
//!
//! `:invoke` calls, `:ok` returns, `:fail` returns without having had an effect, `:info` tells that nobody knows. Lines
//! of other programs in a log are passed over.

use std::sync::Arc;

use crate::collections::{SortedMap, SortedSet};

use super::model::{CasRegister, Invocation, Model, Response, TextAnswered, TextAsked, TextStore};
use super::{Judgement, Operation, judge};

/// The most bytes of a history.
pub const HISTORY_BYTES_MAX: usize = 16 << 20;

/// Why a text is no history.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[expect(missing_docs, reason = "each says itself in its sentence")]
#[non_exhaustive]
pub enum FormError {
    #[error("A history has at most {HISTORY_BYTES_MAX} bytes.")]
    TooLong,
    #[error(
        "There is no operation in it: expected lines as in Jepsen's log, or maps with :process, :type, :f and :value."
    )]
    Empty,
    #[error(
        "Line {0}: this is no operation of a register (read, write, cas) or of a store of texts (get, put, append)."
    )]
    NoOperation(usize),
    #[error("Line {0}: process {1} has called already and was not answered.")]
    CalledTwice(usize, u64),
    #[error("Line {0}: process {1} is answered and has called nothing such.")]
    NotCalled(usize, u64),
}

/// Judges a history, and tells of how many operations; places are lines.
///
/// # Errors
/// What is wrong with the text.
pub fn judge_text(text: &str) -> Result<(Judgement, usize), FormError> {
    if text.len() > HISTORY_BYTES_MAX {
        return Err(FormError::TooLong);
    }
    let mut register = Recorder::<CasRegister>::default();
    let mut keys: SortedMap<Arc<str>, Recorder<TextStore>> = SortedMap::new();
    for (line, words) in text.lines().enumerate() {
        let line = line + 1;
        if let Some((_, record)) = words.split_once("jepsen.util - ") {
            register.register_line(line, record)?;
        } else if words.trim_start().starts_with('{') {
            let record = Map::read(words).ok_or(FormError::NoOperation(line))?;
            keys.get_or_insert_with(Arc::clone(&record.key), Recorder::default).store_line(line, record)?;
        }
    }
    let register = register.known();
    let keys: Vec<Vec<Operation<TextStore>>> = keys.into_values().map(Recorder::known).collect();
    let count = register.len() + keys.iter().map(Vec::len).sum::<usize>();
    if count == 0 {
        return Err(FormError::Empty);
    }
    // Each key is judged alone: linearizability is local. What is told is the first place of all.
    let of_keys = keys.iter().map(|key| judge(key));
    let judgements = of_keys.chain([judge(&register)]);
    let rank = |judgement: &Judgement| match *judgement {
        Judgement::Broken(place) => (0, place),
        Judgement::Unchecked(place) => (1, place),
        Judgement::Linearizable => (2, 0),
    };
    Ok((judgements.min_by_key(rank).unwrap_or(Judgement::Linearizable), count))
}

/// How an operation ends.
enum End<A> {
    Answered(A),
    /// It had no effect, so it may be left out.
    Void,
    /// Nobody knows.
    Open,
}

/// Operations, and which of them is open at each process.
struct Recorder<M: Model> {
    operations: Vec<Operation<M>>,
    open: SortedMap<u64, usize>,
    /// Those that had no effect.
    void: SortedSet<usize>,
}

impl<M: Model> Default for Recorder<M> {
    fn default() -> Self {
        Self { operations: Vec::new(), open: SortedMap::new(), void: SortedSet::new() }
    }
}

impl<M: Model> Recorder<M> {
    /// The operations that can have had an effect.
    fn known(self) -> Vec<Operation<M>> {
        let numbered = self.operations.into_iter().enumerate();
        numbered.filter(|(number, _)| !self.void.contains(number)).map(|(_, operation)| operation).collect()
    }

    fn call(&mut self, line: usize, process: u64, asked: M::Invocation) -> Result<(), FormError> {
        if self.open.insert(process, self.operations.len()).is_some() {
            return Err(FormError::CalledTwice(line, process));
        }
        self.operations.push(Operation { asked, returned: None, called: line });
        Ok(())
    }

    fn end(
        &mut self,
        line: usize,
        process: u64,
        is_asked: impl Fn(&M::Invocation) -> bool,
        end: End<M::Response>,
    ) -> Result<(), FormError> {
        let number = self.open.remove(&process).filter(|number| is_asked(&self.operations[*number].asked));
        let operation = number.and_then(|number| self.operations.get_mut(number));
        let operation = operation.ok_or(FormError::NotCalled(line, process))?;
        match end {
            End::Answered(answered) => operation.returned = Some((answered, line)),
            // Without an outcome it takes effect at any time or never; one that had none needs no order.
            End::Void => self.void.extend(number),
            End::Open => {}
        }
        Ok(())
    }
}

impl Recorder<CasRegister> {
    /// A line of a log behind the program's name: `3 :invoke :cas [1 2]`.
    fn register_line(&mut self, line: usize, record: &str) -> Result<(), FormError> {
        let bad = FormError::NoOperation(line);
        let words: Vec<&str> = record.split_whitespace().collect();
        let [process, kind, name, rest @ ..] = words.as_slice() else { return Ok(()) };
        // Other things are logged, too.
        let (Ok(process), true) = (process.parse::<u64>(), [":invoke", ":ok", ":fail", ":info"].contains(kind)) else {
            return Ok(());
        };
        let is_timed_out = rest == [":timed-out"];
        let asked = match (*name, rest) {
            _ if is_timed_out => None,
            (":read", [_]) => Some(Invocation::Read),
            (":write", [value]) => Some(Invocation::Write(value.parse().map_err(|_| bad.clone())?)),
            (":cas", [from, to]) => {
                let number = |word: &str| word.parse().map_err(|_| bad.clone());
                Some(Invocation::Cas(number(from.trim_start_matches('['))?, number(to.trim_end_matches(']'))?))
            }
            _ => return Err(bad),
        };
        let is_same = |other: &Invocation| match asked {
            Some(asked) => *other == asked,
            None => matches!(
                (*name, other),
                (":read", Invocation::Read) | (":write", Invocation::Write(_)) | (":cas", Invocation::Cas(..))
            ),
        };
        let end = match (*kind, asked) {
            (":invoke", Some(asked)) => return self.call(line, process, asked),
            (":ok", Some(Invocation::Read)) => End::Answered(Response::Value(match rest {
                ["nil"] => None,
                [value] => Some(value.parse().map_err(|_| bad)?),
                _ => return Err(bad),
            })),
            (":ok", Some(_)) => End::Answered(Response::Done),
            (":fail", Some(Invocation::Cas(..))) => End::Answered(Response::Differs),
            (":fail", _) if *name == ":read" || asked.is_some() => End::Void,
            (":fail" | ":info", _) => End::Open,
            _ => return Err(bad),
        };
        self.end(line, process, is_same, end)
    }
}

impl Recorder<TextStore> {
    fn store_line(&mut self, line: usize, record: Map) -> Result<(), FormError> {
        let asked = match (&*record.f, record.value.clone()) {
            ("get", _) => TextAsked::Get,
            ("put", Some(text)) => TextAsked::Put(text),
            ("append", Some(text)) => TextAsked::Append(text),
            _ => return Err(FormError::NoOperation(line)),
        };
        let end = match (&*record.kind, &asked) {
            ("invoke", _) => return self.call(line, record.process, asked),
            ("ok", TextAsked::Get) => {
                End::Answered(TextAnswered::Text(record.value.ok_or(FormError::NoOperation(line))?))
            }
            ("ok", _) => End::Answered(TextAnswered::Done),
            ("fail", _) => End::Void,
            ("info", _) => End::Open,
            _ => return Err(FormError::NoOperation(line)),
        };
        self.end(line, record.process, |other| *other == asked, end)
    }
}

/// A map of a line.
struct Map {
    process: u64,
    kind: String,
    f: String,
    key: Arc<str>,
    /// `None` where it is nil.
    value: Option<Arc<str>>,
}

impl Map {
    fn read(line: &str) -> Option<Self> {
        let process = word(field(line, ":process ")?).parse().ok()?;
        let kind = word(field(line, ":type :")?).to_owned();
        let f = word(field(line, ":f :")?).to_owned();
        let key = quoted(field(line, ":key ")?)?;
        let rest = field(line, ":value ")?;
        let value = if rest.starts_with("nil") { None } else { Some(quoted(rest)?) };
        Some(Self { process, kind, f, key, value })
    }
}

/// What stands behind the name of a field.
fn field<'l>(line: &'l str, name: &str) -> Option<&'l str> {
    line.split_once(name).map(|(_, rest)| rest)
}

fn word(rest: &str) -> &str {
    rest.split([',', '}', ' ']).next().unwrap_or_default()
}

/// The text in quotes with which a field begins; a backslash stands before a quote or a backslash.
fn quoted(rest: &str) -> Option<Arc<str>> {
    let mut text = String::new();
    let mut chars = rest.strip_prefix('"')?.chars();
    loop {
        match chars.next()? {
            '"' => return Some(text.into()),
            '\\' => text.push(chars.next()?),
            other => text.push(other),
        }
    }
}
