//! A loaded plug-in: calls its guest, remembers the answers, and checks that steps are deterministic.

use std::any::Any;
use std::collections::{BTreeMap, VecDeque};
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use consensus_lab_api::node::fingerprint_of;
use serde::de::DeserializeOwned;

use crate::description::{self, Description, StateKind};
use crate::failure::{Failure, FailureKind};
use crate::guest::{Guest, Program};
use crate::limits::EXHAUSTIONS_MAX;
use crate::text::plain;
use crate::values::Inputs;
use crate::wire::{self, Stepped};

/// The memo is emptied when it is about this large.
const MEMO_BYTES_MAX: usize = 64 << 20;
const MEMO_ENTRY_BYTES: usize = 200;
/// Each of the first steps is audited, and later one in [`AUDIT_PERIOD`].
const AUDITED_STEPS: u64 = 200;
const AUDIT_PERIOD: u64 = 50;
/// The nodes that a guest with the memory kind of state holds at a time.
const SLOTS: usize = 64;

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
    calls: Mutex<Calls>,
}

pub(crate) type Outcome<T> = Result<Arc<T>, Failure>;

struct Calls {
    program: Program,
    /// `None` after a trap.
    guest: Option<Guest>,
    /// A second guest for audits, with its memory as it was before its first call.
    auditor: Option<(Guest, Vec<u8>)>,
    /// Each slot with the inputs of the node in it, the least recently used first.
    slots: VecDeque<(usize, Option<u64>)>,
    memo: BTreeMap<u64, Outcome<dyn Any + Send + Sync>>,
    memo_bytes: usize,
    steps: u64,
    exhaustions: u32,
    last_exhaustion: Option<Failure>,
    first_failure: Option<Failure>,
}

impl fmt::Debug for Plugin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Plugin").field(&self.name()).finish()
    }
}

impl Plugin {
    pub(crate) fn new(id: u64, program: Program) -> Result<Arc<Self>, Failure> {
        let mut guest = Guest::start(&program)?;
        let described = guest.call(r#"{"op":"describe"}"#).and_then(|json| description::keep(&json));
        let description = described.map_err(|failure| match guest.has_only_start() {
            true => Failure::new(failure.kind, format!("{}. {NO_START}", failure.message)),
            false => failure,
        })?;
        let is_script = program.is_script();
        let calls = Calls {
            program,
            guest: Some(guest),
            auditor: None,
            slots: (0..SLOTS).map(|slot| (slot, None)).collect(),
            memo: BTreeMap::new(),
            memo_bytes: 0,
            steps: 0,
            exhaustions: 0,
            last_exhaustion: None,
            first_failure: None,
        };
        let plugin = Arc::new(Self { id, description, is_script, calls: Mutex::new(calls) });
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
        self.calls().first_failure.clone()
    }

    fn calls(&self) -> MutexGuard<'_, Calls> {
        self.calls.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records a failure, with the call that caused it.
    pub(crate) fn fail(&self, failure: Failure, during: &str) -> Failure {
        let failure = if failure.during.is_empty() { Failure { during: plain(during), ..failure } } else { failure };
        let mut calls = self.calls();
        calls.first_failure.get_or_insert_with(|| failure.clone());
        if matches!(failure.kind, FailureKind::Fuel | FailureKind::Memory) {
            calls.last_exhaustion = Some(failure.clone());
        }
        failure
    }

    fn memoised<T: DeserializeOwned + Send + Sync + 'static>(
        &self,
        key: u64,
        call: impl FnOnce(&mut Calls) -> Result<String, Failure>,
    ) -> Outcome<T> {
        let mut calls = self.calls();
        if let Some(known) = calls.memo.get(&key)
            && let Ok(known) = known.clone().map(Arc::downcast).map_or_else(|it| Ok(Err(it)), |it| it.map(Ok))
        {
            return known;
        }
        if let Some(failure) = calls.last_exhaustion.as_ref().filter(|_| calls.exhaustions >= EXHAUSTIONS_MAX) {
            return Err(failure.clone());
        }
        let answer = call(&mut calls);
        if calls.memo_bytes > MEMO_BYTES_MAX {
            calls.memo.clear();
            calls.memo_bytes = 0;
        }
        calls.memo_bytes += MEMO_ENTRY_BYTES + 2 * answer.as_ref().map_or(0, String::len);
        let outcome: Outcome<T> = answer.and_then(|answer| wire::parse(&answer)).map(Arc::new);
        let is_exhausted = matches!(&outcome, Err(it) if matches!(it.kind, FailureKind::Fuel | FailureKind::Memory));
        calls.exhaustions += u32::from(is_exhausted);
        calls.memo.insert(key, outcome.clone().map(|it| it as _));
        outcome
    }

    /// A call that changes nothing: `show`, `observe` or `judge`. The key identifies the request.
    pub(crate) fn ask<T: DeserializeOwned + Send + Sync + 'static>(
        &self,
        key: u64,
        request: impl FnOnce() -> String,
    ) -> Outcome<T> {
        self.memoised(key, |calls| calls.call(&request()))
    }

    /// A `start` or `step` of a state that is a value. `fields` are those of the request.
    pub(crate) fn step_value(&self, fields: &str) -> Outcome<Stepped> {
        self.memoised(fingerprint_of(fields), |calls| {
            let request = format!("{{{fields}}}");
            let answer = calls.call(&request)?;
            calls.steps += 1;
            if calls.steps <= AUDITED_STEPS || calls.steps.is_multiple_of(AUDIT_PERIOD) {
                calls.audit(fields, &answer)?;
            }
            Ok(answer)
        })
    }

    /// The last of these inputs, for a node that lives in the guest's memory.
    pub(crate) fn step_memory(&self, inputs: &Inputs) -> Outcome<Stepped> {
        self.memoised(inputs.hash(), |calls| calls.replay(inputs))
    }
}

fn nondeterministic(message: &str) -> Failure {
    Failure::new(FailureKind::Nondeterministic, format!("the same step gave two different results: {message}"))
}

impl Calls {
    fn call(&mut self, request: &str) -> Result<String, Failure> {
        let mut guest = self.guest.take().map_or_else(|| Guest::start(&self.program), Ok)?;
        let answer = guest.call(request);
        match answer {
            Ok(_) => self.guest = Some(guest),
            Err(_) => self.slots.iter_mut().for_each(|(_, inputs)| *inputs = None),
        }
        answer
    }

    /// Takes a step twice more in a guest that has taken no other. State outside the node's own shows as a difference.
    fn audit(&mut self, fields: &str, answer: &str) -> Result<(), Failure> {
        let restored =
            self.auditor.take().and_then(|(mut guest, start)| guest.restore(&start).then_some((guest, start)));
        let (mut guest, start) = match restored {
            Some(auditor) => auditor,
            None => {
                let mut guest = Guest::start(&self.program)?;
                let start = guest.snapshot()?;
                (guest, start)
            }
        };
        for request in [format!(r#"{{"audit":true,{fields}}}"#), format!("{{{fields}}}")] {
            let again = guest.call(&request)?;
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
        let (mut missing, mut place) = (Vec::new(), 0);
        for (age, input) in inputs.iter().enumerate() {
            let held = self.slots.iter().position(|(_, held)| *held == Some(input.hash)).filter(|_| age > 0);
            if let Some(held) = held {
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
            let print = fingerprint_of(&answer);
            if *input.answer.get_or_init(|| print) != print {
                return Err(nondeterministic("a replay of the node's inputs differs"));
            }
        }
        self.slots[SLOTS - 1].1 = Some(inputs.hash());
        Ok(answer)
    }
}
