//! One thread's instances, one for each node, and how they get to the state that a step begins in.
//!
//! Usually an instance is there already. Otherwise it goes back to a snapshot, or starts again, and replays the inputs
//! since. The wake-ups between two inputs are no inputs themselves, because the times of those determine them.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use super::answer::{Reaction, Step};
use super::process::{Clock, Image, Process};
use super::snapshot::Snapshot;
use crate::failure::Failure;
use crate::plugin::{Outcome, Plugin};
use crate::values::Inputs;

/// A node takes a step after this long in any case. That bounds the wake-ups of one frame, and lets liveness expire.
const QUIET_MS_MAX: u64 = 2_000;
const INSTANCES_MAX: usize = 16;
const SNAPSHOT_PERIOD_FUEL: u64 = 20_000_000;
const SNAPSHOTS_BYTES_MAX: usize = 48 << 20;
const SNAPSHOTS_MAX: usize = 256;
const MEMO_BYTES_MAX: usize = 48 << 20;
const MEMO_ENTRY_BYTES: usize = 500;
const FUEL_PER_US: u64 = 500;

/// One input. The request is empty for the timer, and the seed is for a start.
#[derive(Clone, Copy)]
pub struct Call<'a> {
    pub at_ms: u64,
    pub seed: u32,
    pub request: &'a str,
}

impl<'a> Call<'a> {
    pub fn write(self) -> String {
        format!("{} {} {}", self.at_ms, self.seed, self.request)
    }

    fn read(text: &'a str) -> Self {
        let mut parts = text.splitn(3, ' ');
        let mut number = || parts.next().and_then(|part| part.parse::<u64>().ok()).unwrap_or(0);
        Self { at_ms: number(), seed: number() as u32, request: parts.next().unwrap_or_default() }
    }

    /// Up to when the program's timers run first. The lab's timer runs them until one does something, even if it is
    /// forced.
    fn wakes_until_ms(self) -> u64 {
        if self.request.is_empty() { u64::MAX } else { self.at_ms }
    }
}

struct Node {
    name: Arc<str>,
    process: Process,
    /// The hash of its inputs; `None` if it is not running.
    inputs: Option<u64>,
    /// The times of its last input, and of its last call.
    stepped_ms: u64,
    called_ms: u64,
    /// The time from each quiet wake-up since that input to the next.
    gaps: Vec<u32>,
    /// The first wake-up since then that did something.
    pending: Option<Reaction>,
    /// Its last snapshot, and the fuel that it had used then.
    base: (Arc<Snapshot>, u64),
}

impl Node {
    fn due_ms(&self) -> u64 {
        self.process.clock.deadline_ms().min(self.stepped_ms + QUIET_MS_MAX).max(self.called_ms + 1)
    }

    fn wake(&mut self) {
        self.called_ms = self.due_ms();
        let reaction = Reaction { answer: self.process.wake(self.called_ms), output: self.process.take_output() };
        if reaction.is_quiet() && self.called_ms < self.stepped_ms + QUIET_MS_MAX {
            self.gaps.push((self.due_ms() - self.called_ms) as u32);
        } else {
            self.pending = Some(reaction);
        }
    }

    fn settle(&mut self, inputs: Option<u64>, at_ms: u64) {
        self.inputs = inputs;
        self.stepped_ms = at_ms;
        self.called_ms = at_ms;
        self.pending = None;
        self.gaps.clear();
    }

    fn apply(&mut self, call: Call<'_>, hash: u64) -> Vec<Reaction> {
        while self.inputs.is_some() && self.pending.is_none() && self.due_ms() <= call.wakes_until_ms() {
            self.wake();
        }
        let mut reactions = Vec::from_iter(self.pending.take());
        let at_ms = call.at_ms.max(self.called_ms);
        let is_running = |reactions: &[Reaction]| reactions.iter().all(|it| it.answer.is_ok());
        if !call.request.is_empty() && is_running(&reactions) {
            let booted = if self.inputs.is_none() { self.process.boot(at_ms, call.seed) } else { Ok(()) };
            let answer = booted.and_then(|()| self.process.request(at_ms, call.request)).map(Some);
            reactions.push(Reaction { answer, output: self.process.take_output() });
        }
        self.settle(is_running(&reactions).then_some(hash), at_ms);
        reactions
    }
}

struct Checkpoint {
    inputs: u64,
    at_ms: u64,
    clock: Clock,
    snapshot: Arc<Snapshot>,
}

/// A step, and what is known of the wake-ups after it.
struct Known {
    step: Outcome<Step>,
    gaps: Vec<Option<u32>>,
}

pub struct Nodes {
    image: Arc<Image>,
    nodes: Vec<Node>,
    /// The least recently used first.
    checkpoints: VecDeque<Checkpoint>,
    /// By the hash of the inputs.
    memo: BTreeMap<u64, Known>,
    memo_bytes: usize,
}

impl Nodes {
    pub fn new(image: &Arc<Image>) -> Self {
        Self {
            image: Arc::clone(image),
            nodes: Vec::new(),
            checkpoints: VecDeque::new(),
            memo: BTreeMap::new(),
            memo_bytes: 0,
        }
    }

    pub fn work_us(&self) -> u64 {
        self.nodes.iter().map(|node| node.process.fuel).sum::<u64>() / FUEL_PER_US
    }

    /// The last of these inputs. A random run is not played again, so nothing is kept of it.
    pub fn step(&mut self, plugin: &Plugin, name: &Arc<str>, inputs: &Inputs) -> Outcome<Step> {
        if let Some(known) = self.memo.get(&inputs.hash()) {
            return known.step.clone();
        }
        let index = self.index_of(name)?;
        let is_kept = !plugin.is_sampling();
        let reactions = self.reach(index, inputs, None, is_kept)?;
        let node = &self.nodes[index];
        let bytes = reactions.iter().map(Reaction::bytes).sum::<usize>();
        let step = Step::read(plugin, reactions, node.stepped_ms, node.due_ms()).map(Arc::new);
        if is_kept || step.is_err() {
            if self.memo_bytes > MEMO_BYTES_MAX {
                (self.memo, self.memo_bytes) = Default::default();
            }
            self.memo_bytes += MEMO_ENTRY_BYTES + bytes;
            self.memo.insert(inputs.hash(), Known { step: step.clone(), gaps: Vec::new() });
        }
        step
    }

    /// The time from the `nth` wake-up after these inputs to the next, if it is quiet.
    pub fn quiet_ms(&mut self, plugin: &Plugin, name: &Arc<str>, inputs: &Inputs, nth: usize) -> Option<u32> {
        if let Some(gap) = self.memo.get(&inputs.hash()).and_then(|known| known.gaps.get(nth)) {
            return *gap;
        }
        // After an error the timer fires, and that step reports it.
        let index = self.index_of(name).ok()?;
        self.reach(index, inputs, Some(u64::MAX), !plugin.is_sampling()).ok()?;
        let node = &mut self.nodes[index];
        while node.gaps.len() <= nth && node.pending.is_none() {
            node.wake();
        }
        let gap = node.gaps.get(nth).copied();
        if let Some(known) = self.memo.get_mut(&inputs.hash()).filter(|known| known.gaps.len() == nth) {
            known.gaps.push(gap);
            self.memo_bytes += size_of_val(&gap);
        }
        gap
    }

    fn index_of(&mut self, name: &Arc<str>) -> Result<usize, Failure> {
        let own = self.nodes.iter().position(|node| node.name == *name);
        if own.is_none() && self.nodes.len() < INSTANCES_MAX {
            self.nodes.push(Node {
                name: Arc::clone(name),
                process: Process::new(&self.image)?,
                inputs: None,
                stepped_ms: 0,
                called_ms: 0,
                gaps: Vec::new(),
                pending: None,
                base: (Arc::clone(&self.image.fresh), 0),
            });
        }
        Ok(own.unwrap_or(self.nodes.len() - 1))
    }

    /// Brings an instance to the end of the inputs, with no wake-up after `until_ms`. Without that time the last input
    /// is taken in any case, and its reactions are returned.
    fn reach(
        &mut self,
        index: usize,
        inputs: &Inputs,
        mut until_ms: Option<u64>,
        is_kept: bool,
    ) -> Result<Vec<Reaction>, Failure> {
        let node = &mut self.nodes[index];
        let mut missing = Vec::new();
        let mut older = inputs.iter();
        loop {
            let Some(input) = older.next() else { break node.settle(None, 0) };
            if let Some(until_ms) = until_ms {
                if node.inputs == Some(input.hash) && node.called_ms <= until_ms.max(node.stepped_ms) {
                    break;
                }
                let place = self.checkpoints.iter().position(|it| it.inputs == input.hash);
                if let Some(checkpoint) = place.and_then(|place| self.checkpoints.remove(place)) {
                    node.inputs = None;
                    node.process.restore(&checkpoint.snapshot, checkpoint.clock)?;
                    node.settle(Some(input.hash), checkpoint.at_ms);
                    node.base = (Arc::clone(&checkpoint.snapshot), node.process.fuel);
                    break self.checkpoints.push_back(checkpoint);
                }
            }
            let call = Call::read(&input.fields);
            until_ms = Some(call.wakes_until_ms());
            missing.push((call, input.hash));
        }
        let mut reactions = Vec::new();
        let is_replay = missing.len() > 1;
        for (call, hash) in missing.into_iter().rev() {
            reactions = self.nodes[index].apply(call, hash);
            if is_kept || is_replay {
                self.keep_checkpoint(index)?;
            }
        }
        Ok(reactions)
    }

    fn keep_checkpoint(&mut self, index: usize) -> Result<(), Failure> {
        let Node { process, base, inputs, stepped_ms, .. } = &mut self.nodes[index];
        let Some(inputs) = *inputs else { return Ok(()) };
        if process.fuel < base.1 + SNAPSHOT_PERIOD_FUEL {
            return Ok(());
        }
        let snapshot = Arc::new(process.snapshot(&base.0)?);
        *base = (Arc::clone(&snapshot), process.fuel);
        self.checkpoints.push_back(Checkpoint { inputs, at_ms: *stepped_ms, clock: process.clock, snapshot });
        while self.checkpoints.len() > SNAPSHOTS_MAX
            || self.checkpoints.iter().map(|it| it.snapshot.bytes()).sum::<usize>() > SNAPSHOTS_BYTES_MAX
        {
            self.checkpoints.pop_front();
        }
        Ok(())
    }
}
