//! A loaded plug-in: calls its guest, remembers the answers, and checks that steps are deterministic.
//!
//! That check is an audit: a step is taken twice more in a fresh copy of the plug-in, and a different answer is a
//! failure. The first 200 distinct steps are audited, then every 50th, and after about 10,000 every 500th.
//!
//! The linked QuickJS has no snapshots, so a fresh copy means loading the code again. There, only the first 16 audits
//! and then every 16th get a fresh copy; in a random search, only the 32nd, the 64th and so on.

use std::any::Any;
use std::collections::VecDeque;
use std::fmt;
use std::hash::BuildHasherDefault;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError, Weak};

use consensus_lab_api::node::{Fingerprint, fingerprint_of};
use serde::de::DeserializeOwned;

use crate::description::{self, Description, StateKind};
use crate::failure::{Failure, FailureKind};
use crate::guest::{Guest, Program};
use crate::limits::EXHAUSTIONS_MAX;
use crate::sometimes::{self, Condition};
use crate::source_map::{SourceMap, place};
use crate::text::plain;
use crate::values::Inputs;
use crate::wasi::Host;
use crate::wire::{self, Stepped};

/// The memo is emptied when it is about this large.
const MEMO_BYTES_MAX: usize = 64 << 20;
const TEXTS_BYTES_MAX: usize = 8 << 20;
const MEMO_ENTRY_BYTES: usize = 200;
/// Each of the first steps is audited, then one in [`AUDIT_PERIOD`], and after as many of those one in
/// [`LATE_AUDIT_PERIOD`].
const AUDITED_STEPS: u64 = 200;
const AUDIT_PERIOD: u64 = 50;
const LATE_AUDIT_PERIOD: u64 = 500;
/// An engine without snapshots has to load the code again for a fresh auditor, which takes as long as a hundred steps.
/// It does so for this many audits, and then for one in this many, or ever fewer in a random search.
const RELOADED_AUDITS: u64 = 16;
/// Each of this many threads has guests of its own. Further threads share them.
pub(crate) const THREADS_MAX: usize = if cfg!(target_arch = "wasm32") { 1 } else { 64 };
/// About how long the lab takes for a remembered answer, and a guest for a new one.
const LOOKUP_US: u64 = 4;
const CALL_US: u64 = 10;
const EXHAUSTION_US: u64 = 300_000;
const REQUEST_BYTES_PER_US: u64 = 25;
/// The fuel after [`EXHAUSTIONS_MAX`]. Sound steps still run, so that the way to an endless loop can be shrunk.
const RATIONED_FUEL_PERCENT: u32 = 3;
/// After this many, the plug-in is not called again.
const RATIONED_EXHAUSTIONS_MAX: u32 = 100;
const WARNINGS_MAX: usize = 16;
/// The nodes that a guest with the memory kind of state holds at a time.
const SLOTS: usize = 64;

/// With a shorter history, an observer that runs out of fuel has an endless loop.
const GROWN_HISTORY_BYTES: usize = 256;
const OUTGROWN: &str = "observe has exceeded its limits in some long random runs, which were checked only up to there";

/// At these steps, nodes in memory are replayed one by one in a fresh guest, which shows what they have shared in globals.
const REPLAYED_STEPS: [u64; 2] = [16, 128];

/// JavaScript that has none of these words needs no clock. Steps at different times share no result if they have one.
const TIME_WORDS: [&str; 6] = ["setTimeout", "setInterval", "setImmediate", "Date", "performance", "random"];

const PENDING_PROMISE: &str = "this step uses await or then, but the lab runs no callbacks of promises. Call the function \
                               directly, or later with setTimeout(callback, ms)";
const NO_START: &str = "The module exports _start, which the lab does not call: build it as a library (a WASI \
                        reactor), or export its set-up as _initialize";

/// The plug-ins that are in use, so that a value which was sent to a worker can find its code there.
static LIVE: Mutex<Vec<Weak<Plugin>>> = Mutex::new(Vec::new());

/// A protocol's code with its description. It is freed with the last registry and run that use it.
pub struct Plugin {
    pub(crate) id: u64,
    pub(crate) description: &'static Description,
    /// Whether it is JavaScript.
    pub(crate) is_script: bool,
    map: Option<Arc<SourceMap>>,
    /// For each thread.
    calls: Vec<Mutex<Calls>>,
    conditions: OnceLock<Vec<Condition>>,
    first_failure: Mutex<Option<Failure>>,
    /// Whether the next failure replaces it.
    prefers_next_failure: AtomicBool,
    failure_count: AtomicUsize,
    serves_program: AtomicBool,
    warnings: Mutex<Vec<String>>,
    pub(crate) wasi: Option<Arc<dyn Host>>,
}

pub(crate) type Outcome<T> = Result<Arc<T>, Failure>;

type Snapshot = Option<Vec<u8>>;

/// Values by their fingerprints.
#[allow(clippy::disallowed_types, reason = "its hasher is fixed, and nothing iterates over it")]
type Cache<T> = std::collections::HashMap<u64, T, BuildHasherDefault<Fingerprint>>;

/// A function of a plug-in that gets the states of nodes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Reader {
    Observer,
    Property(usize),
    Sometimes(usize),
}

struct Calls {
    program: Arc<Program>,
    /// `None` after a trap.
    guest: Option<Box<dyn Guest>>,
    /// A second guest for audits, with its memory as it was before its first call.
    auditor: Option<(Box<dyn Guest>, Snapshot)>,
    audits: u64,
    /// Each slot with the inputs of the node in it, the least recently used first.
    slots: VecDeque<(usize, Option<u64>)>,
    memo: Cache<Outcome<dyn Any + Send + Sync>>,
    memo_bytes: usize,
    /// The parts that requests share.
    texts: Cache<Arc<str>>,
    texts_bytes: usize,
    /// The functions that have been seen to read the states that they get.
    state_readers: Vec<Reader>,
    steps: u64,
    work_us: u64,
    is_sampling: bool,
    is_hypothetical: bool,
    exhaustions: u32,
    last_exhaustion: Option<Failure>,
}

impl fmt::Debug for Plugin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Plugin").field(&self.name()).finish()
    }
}

impl Plugin {
    pub(crate) fn new(id: u64, program: Program) -> Result<Arc<Self>, Failure> {
        let mut guest = program.start()?;
        let uses_time = program.source.as_deref().is_some_and(|code| TIME_WORDS.iter().any(|word| code.contains(word)));
        let request = if uses_time { r#"{"op":"describe","usesTime":true}"# } else { r#"{"op":"describe"}"# };
        let described = guest.call(request, 100).and_then(|json| description::keep(&json));
        let description = described.map_err(|failure| match guest.has_only_start() {
            true => Failure::new(failure.kind, format!("{}. {NO_START}", failure.message)),
            false => failure,
        })?;
        let is_script = program.source.is_some();
        let wasi = program.wasi.clone();
        if description.wasi != wasi.is_some() {
            return Err(Failure::invalid("a WASI program both exports lab_wake and has “wasi” in its description"));
        }
        let program = Arc::new(program);
        let calls = |_| Calls {
            program: Arc::clone(&program),
            guest: None,
            auditor: None,
            audits: 0,
            slots: (0..SLOTS).map(|slot| (slot, None)).collect(),
            memo: Cache::default(),
            texts: Cache::default(),
            texts_bytes: 0,
            state_readers: Vec::new(),
            memo_bytes: 0,
            steps: 0,
            work_us: 0,
            is_sampling: false,
            is_hypothetical: false,
            exhaustions: 0,
            last_exhaustion: None,
        };
        let calls = (0..THREADS_MAX).map(calls).map(Mutex::new).collect();
        let plugin = Arc::new(Self {
            id,
            description,
            is_script,
            map: program.map.clone(),
            calls,
            conditions: OnceLock::new(),
            first_failure: Mutex::default(),
            prefers_next_failure: AtomicBool::new(false),
            failure_count: AtomicUsize::new(0),
            serves_program: AtomicBool::new(false),
            warnings: Mutex::default(),
            wasi,
        });
        plugin.calls().guest = Some(guest);
        crate::system_model::warnings(description).for_each(|warning| plugin.warn(warning));
        let mut live = LIVE.lock().unwrap_or_else(PoisonError::into_inner);
        live.retain(|other| other.strong_count() > 0);
        live.push(Arc::downgrade(&plugin));
        Ok(plugin)
    }

    pub(crate) fn find(id: u64) -> Option<Arc<Self>> {
        let live = LIVE.lock().unwrap_or_else(PoisonError::into_inner);
        live.iter().rev().filter_map(Weak::upgrade).find(|plugin| plugin.id == id)
    }

    /// The protocol's name in scripts.
    pub fn name(&self) -> &'static str {
        &self.description.name
    }

    /// How its nodes' states are identified.
    pub fn state_kind(&self) -> StateKind {
        self.description.state
    }

    /// The first failure in any run or search so far. A search's result proves nothing once there is one.
    pub fn failure(&self) -> Option<Failure> {
        self.first_failure.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Lets the next failure, if there is one, count as the first.
    pub fn prefer_next_failure(&self) {
        self.prefers_next_failure.store(true, Ordering::Relaxed);
    }

    /// The number of failed calls so far, including repeated ones.
    pub fn failure_count(&self) -> usize {
        self.failure_count.load(Ordering::Relaxed)
    }

    /// The likely errors that its calls have shown so far, each once.
    pub fn warnings(&self) -> Vec<String> {
        self.warnings.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// For a page, as JSON: whether the members are fixed, and the parts of a cluster with these nodes.
    pub fn members_json(&self, nodes: &[String]) -> String {
        crate::system_model::members_json(self.description, nodes)
    }

    /// What a search has to reach. Only a search asks, so loading does not pay for a rehearsal.
    pub(crate) fn conditions(&self) -> &[Condition] {
        self.conditions.get_or_init(|| sometimes::conditions(self))
    }

    pub(crate) fn program(&self) -> Arc<Program> {
        Arc::clone(&self.calls().program)
    }

    pub(crate) fn warn(&self, warning: String) {
        let mut warnings = self.warnings.lock().unwrap_or_else(PoisonError::into_inner);
        if warnings.len() < WARNINGS_MAX && !warnings.contains(&warning) {
            warnings.push(warning);
        }
    }

    /// A warning of the prelude, with the author's place for the `line N: ` that it may start with.
    pub(crate) fn placed(&self, warning: &str) -> String {
        let mapped = || {
            let (line, text) = warning.strip_prefix("line ")?.split_once(": ")?;
            Some(format!("{}: {text}", place(Some(self.map.as_deref()?), line.parse().ok()?)))
        };
        mapped().unwrap_or_else(|| warning.to_owned())
    }

    /// The prelude puts each warning on a line of its own after the answer.
    fn take_warnings(&self, mut answer: String) -> String {
        if self.is_script
            && let Some(end) = answer.find('\n')
        {
            for warning in answer.split_off(end).lines().skip(1) {
                self.warn(plain(&self.placed(warning)));
            }
        }
        answer
    }

    pub(crate) fn serve_program(&self) {
        self.serves_program.store(true, Ordering::Relaxed);
    }

    /// Whether a program takes its steps, and not the simulator.
    pub(crate) fn serves_program(&self) -> bool {
        self.serves_program.load(Ordering::Relaxed)
    }

    /// An answer or a cell's value. A program gets it whole, while the simulator has to show it.
    pub(crate) fn data(&self, text: &str) -> String {
        if self.serves_program() { text.to_owned() } else { plain(text) }
    }

    pub(crate) fn is_sampling(&self) -> bool {
        self.calls().is_sampling
    }

    pub(crate) fn work_us(&self) -> u64 {
        let own_us = self.calls().work_us;
        own_us + self.wasi.as_ref().map_or(0, |host| host.work_us())
    }

    pub(crate) fn add_work_us(&self, work_us: u64) {
        self.calls().work_us += work_us;
    }

    pub(crate) fn set_sampling(&self, is_sampling: bool) -> bool {
        std::mem::replace(&mut self.calls().is_sampling, is_sampling)
    }

    pub(crate) fn set_hypothetical(&self, is_hypothetical: bool) -> bool {
        std::mem::replace(&mut self.calls().is_hypothetical, is_hypothetical)
    }

    /// Whether a failure of the observer is only its history outgrowing the limits in a random run. That gets a warning.
    pub(crate) fn excuses(&self, failure: &Failure, history: &str) -> bool {
        let is_limit = matches!(failure.kind, FailureKind::Fuel | FailureKind::Memory | FailureKind::Oversized);
        let is_excused = self.is_sampling() && is_limit && history.len() >= GROWN_HISTORY_BYTES;
        if is_excused {
            self.warn(OUTGROWN.to_owned());
        }
        is_excused
    }

    fn calls(&self) -> MutexGuard<'_, Calls> {
        of_this_thread(&self.calls)
    }

    /// Records a failure, with the call that caused it.
    pub(crate) fn fail(&self, failure: Failure, during: &str) -> Failure {
        let failure = Failure { map: self.map.clone(), ..failure };
        let failure = if failure.during.is_empty() { Failure { during: plain(during), ..failure } } else { failure };
        if !self.calls().is_hypothetical {
            let mut first = self.first_failure.lock().unwrap_or_else(PoisonError::into_inner);
            if self.prefers_next_failure.swap(false, Ordering::Relaxed) || first.is_none() {
                *first = Some(failure.clone());
            }
            self.failure_count.fetch_add(1, Ordering::Relaxed);
        }
        if matches!(failure.kind, FailureKind::Fuel | FailureKind::Memory) {
            self.calls().last_exhaustion = Some(failure.clone());
        }
        failure
    }

    fn memoised<T: DeserializeOwned + Send + Sync + 'static>(
        &self,
        key: u64,
        call: impl FnOnce(&mut Calls) -> Result<String, Failure>,
    ) -> Outcome<T> {
        let mut calls = self.calls();
        calls.work_us += LOOKUP_US;
        if let Some(known) = calls.memo.get(&key)
            && let Ok(known) = known.clone().map(Arc::downcast).map_or_else(|it| Ok(Err(it)), |it| it.map(Ok))
        {
            return known;
        }
        if let Some(failure) = &calls.last_exhaustion
            && calls.exhaustions >= RATIONED_EXHAUSTIONS_MAX
        {
            return Err(failure.clone());
        }
        let answer = call(&mut calls).map(|answer| self.take_warnings(answer));
        if calls.memo_bytes > MEMO_BYTES_MAX {
            calls.memo.clear();
            calls.memo_bytes = 0;
        }
        calls.memo_bytes += MEMO_ENTRY_BYTES + 2 * answer.as_ref().map_or(0, String::len);
        let outcome: Outcome<T> = answer.and_then(|answer| wire::parse(&answer)).map(Arc::new);
        let is_exhausted = matches!(&outcome, Err(it) if matches!(it.kind, FailureKind::Fuel | FailureKind::Memory));
        calls.exhaustions += u32::from(is_exhausted);
        calls.work_us += u64::from(is_exhausted) * EXHAUSTION_US;
        calls.memo.insert(key, outcome.clone().map(|it| it as _));
        outcome
    }

    /// A call that changes nothing: `show`, `observe`, `judge` or `apply`. The key identifies the request.
    pub(crate) fn ask<T: DeserializeOwned + Send + Sync + 'static>(
        &self,
        key: u64,
        request: impl FnOnce() -> String,
    ) -> Outcome<T> {
        self.memoised(key, |calls| calls.call(&request()))
    }

    /// Many invariants read only the history, and many observers only requests and replies. A script's function is
    /// therefore asked without the states until it first reads them, because those requests repeat far more often. `ask`
    /// is told whether to include them.
    pub(crate) fn ask_reader<T>(&self, reader: Reader, ask: impl Fn(bool) -> Outcome<T>) -> Outcome<T> {
        if self.is_script && !self.calls().state_readers.contains(&reader) {
            match ask(false) {
                // The prelude's answer is empty if the function needs them.
                Err(failure) if failure.kind == FailureKind::Malformed => self.calls().state_readers.push(reader),
                outcome => return outcome,
            }
        }
        ask(true)
    }

    /// A part that many requests share. The key identifies it.
    pub(crate) fn shared_text(&self, key: u64, write: impl FnOnce() -> String) -> Arc<str> {
        let mut calls = self.calls();
        if let Some(text) = calls.texts.get(&key) {
            return Arc::clone(text);
        }
        if calls.texts_bytes > TEXTS_BYTES_MAX {
            calls.texts.clear();
            calls.texts_bytes = 0;
        }
        let text = Arc::<str>::from(write());
        calls.texts_bytes += MEMO_ENTRY_BYTES + text.len();
        calls.texts.insert(key, Arc::clone(&text));
        text
    }

    /// A `start` or `step` of a state that is a value.
    pub(crate) fn step_value(&self, request: &str) -> Outcome<Stepped> {
        self.memoised(fingerprint_of(request), |calls| {
            let answer = calls.call(request)?;
            calls.steps += 1;
            let period = if calls.audits < 2 * AUDITED_STEPS { AUDIT_PERIOD } else { LATE_AUDIT_PERIOD };
            if calls.steps <= AUDITED_STEPS || calls.steps.is_multiple_of(period) {
                calls.audit(request, &answer)?;
            }
            Ok(answer)
        })
    }

    /// The last of these inputs, for a node that lives in the guest's memory.
    pub(crate) fn step_memory(&self, inputs: &Inputs) -> Outcome<Stepped> {
        self.memoised(inputs.hash(), |calls| {
            calls.steps += 1;
            if REPLAYED_STEPS.contains(&calls.steps) {
                calls.drop_guest();
            }
            calls.replay(inputs)
        })
    }
}

/// The calling thread's own item.
pub(crate) fn of_this_thread<T>(items: &[Mutex<T>]) -> MutexGuard<'_, T> {
    static THREADS: AtomicUsize = AtomicUsize::new(0);
    thread_local!(static THREAD: usize = THREADS.fetch_add(1, Ordering::Relaxed));
    items[THREAD.with(|thread| thread % items.len())].lock().unwrap_or_else(PoisonError::into_inner)
}

fn nondeterministic(message: &str) -> Failure {
    Failure::new(FailureKind::Nondeterministic, format!("the same step gave two different results: {message}"))
}

impl Calls {
    fn call(&mut self, request: &str) -> Result<String, Failure> {
        let mut guest = self.guest.take().map_or_else(|| self.program.start(), Ok)?;
        self.work_us += CALL_US + request.len() as u64 / REQUEST_BYTES_PER_US;
        let is_rationed = self.exhaustions >= EXHAUSTIONS_MAX && self.last_exhaustion.is_some();
        let answer = guest.call(request, if is_rationed { RATIONED_FUEL_PERCENT } else { 100 });
        match answer {
            Ok(_) => self.guest = Some(guest),
            Err(_) => self.drop_guest(),
        }
        answer
    }

    fn drop_guest(&mut self) {
        self.guest = None;
        self.slots.iter_mut().for_each(|(_, inputs)| *inputs = None);
    }

    /// Takes a step twice more in a guest that has taken no other. State outside the node's own shows as a difference.
    fn audit(&mut self, request: &str, answer: &str) -> Result<(), Failure> {
        self.audits += 1;
        let is_due =
            self.audits.is_multiple_of(RELOADED_AUDITS) && (!self.is_sampling || self.audits.is_power_of_two());
        let may_reuse = self.audits > RELOADED_AUDITS && !is_due;
        let restored = self.auditor.take().and_then(|(mut guest, start)| {
            start.as_ref().map_or(may_reuse, |start| guest.restore(start)).then_some((guest, start))
        });
        let (mut guest, start) = match restored {
            Some(auditor) => auditor,
            None => {
                let mut guest = self.program.start()?;
                let start = guest.snapshot()?;
                (guest, start)
            }
        };
        for request in [&request.replacen('{', r#"{"audit":true,"#, 1), request] {
            let again = guest.call(request, 100)?;
            if again != answer {
                // An audit may also throw because it looks more closely.
                let is_closer_look =
                    |it: &Failure| it.kind == FailureKind::Exception && it.message.contains("not JSON");
                let thrown = wire::parse::<Stepped>(&again).err().filter(is_closer_look);
                return Err(thrown.unwrap_or_else(|| nondeterministic("keep all state in the node, none in globals")));
            }
        }
        self.auditor = Some((guest, start));
        Ok(())
    }

    /// Continues the node in the slot that is closest to these inputs, or starts one in the oldest slot.
    fn replay(&mut self, inputs: &Inputs) -> Result<String, Failure> {
        let mut missing = Vec::new();
        let mut place = 0;
        for (age, input) in inputs.iter().enumerate() {
            if age > 0
                && let Some(held) = self.slots.iter().position(|(_, held)| *held == Some(input.hash))
            {
                place = held;
                break;
            }
            missing.push(input);
        }
        let (slot, _) = self.slots.remove(place).expect("there are slots");
        self.slots.push_back((slot, None));
        let mut answer = String::new();
        for input in missing.into_iter().rev() {
            answer = self.call(&format!(r#"{{"slot":{slot},{}}}"#, input.fields))?;
            if self.guest.as_mut().is_some_and(|guest| guest.has_pending_job()) {
                // The job would be blamed on the next step too.
                self.drop_guest();
                return Err(Failure::new(FailureKind::Exception, PENDING_PROMISE));
            }
            let print = fingerprint_of(&answer);
            if *input.answer.get_or_init(|| print) != print {
                return Err(nondeterministic(
                    "a replay of the node's inputs differs. Keep all state in the node, none in globals or static fields",
                ));
            }
        }
        self.slots[SLOTS - 1].1 = Some(inputs.hash());
        Ok(answer)
    }
}
