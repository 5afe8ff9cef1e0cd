//! Lets a world follow a [`Recording`] in place of its own schedule.
//!
//! While it follows, the network decides nothing: a message stays in flight until the recording delivers or loses it.
//! Any other action than the next recorded one ends that for good, and the simulator continues from the same messages,
//! timers and connections. So a branch, or a replay without a fault, needs no code of its own.

use std::sync::Arc;

use consensus_lab_api::checksum::Checksum;

use super::recording::{Record, RecordedInput, Recording};
use super::{Action, Step, World, event_of};
use crate::model::Model;
use crate::network::{Arrival, EnvelopeId, Payload};
use crate::node::{Context, Delay, Effect, Effects, Event, NodeId, Roster};

/// Resolves the words of a [`RecordedInput::Line`], given whether they are a request.
type ReadLine<P> = fn(&World<P>, &str, bool) -> Option<Action<P>>;

/// A world's position in a recording.
#[derive(Clone, Debug)]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Following<P: Model> {
    pub recording: Arc<Recording>,
    /// The number of records that it has taken.
    pub taken: usize,
    /// Whether the simulator has taken over.
    pub has_left: bool,
    /// The first frame at which a node's state was not the recorded one.
    pub state_differs_at: Option<u64>,
    /// Whether the latest record's step had other messages or timers, so that the rest cannot apply.
    schedule_differs: bool,
    read: ReadLine<P>,
}

impl<P: Model> Following<P> {
    /// Follows a recording from its first record. `read` parses the actions in it.
    pub fn new(recording: Arc<Recording>, read: ReadLine<P>) -> Self {
        Self { recording, taken: 0, has_left: false, state_differs_at: None, schedule_differs: false, read }
    }
}

impl<P: Model> PartialEq for Following<P> {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.recording, &other.recording)
    }
}

impl<P: Model> Eq for Following<P> {}

impl<P: Model> World<P> {
    /// `None` in a run that has no recording.
    pub fn following(&self) -> Option<&Following<P>> {
        self.following.as_deref()
    }

    /// Whether all steps so far are those of a real-time cluster.
    pub fn is_recorded(&self) -> bool {
        self.following().is_some_and(|it| !it.has_left)
    }

    /// The next record, unless the recording has ended or was left.
    pub fn next_record(&self) -> Option<Arc<Record>> {
        let following = self.following().filter(|it| !it.has_left)?;
        following.recording.get(following.taken)
    }

    /// The action of the next record; `None` if it is impossible here.
    pub fn recorded_action(&self, record: &Record) -> Option<Action<P>> {
        let following = self.following().filter(|it| !it.schedule_differs)?;
        match record.input {
            RecordedInput::Message { from, to, index, loss } => {
                let envelope = self.network.nth_message((from, to), index)?;
                (loss.is_some() || self.is_running(to)).then_some(Action::Deliver { envelope })
            }
            RecordedInput::Timer { node, index } => {
                let (timer, _) = self.machine(node)?.timers().nth(index)?;
                self.is_running(node).then_some(Action::Fire { node, timer })
            }
            RecordedInput::Connection { peer, node, over, is_open } => {
                let envelope = self.network.control_envelope((peer, node), over, is_open);
                self.is_running(node).then_some(Action::Deliver { envelope })
            }
            RecordedInput::Stall { length_ms } => Some(Action::Stall { length_ms }),
            RecordedInput::Line { ref words, is_request } => {
                let mut action = (following.read)(self, words, is_request)?;
                if let (Action::Spawn { cluster, .. }, Some(configured)) = (&mut action, &record.configured) {
                    cluster.clone_from(configured);
                }
                self.check(&action).is_ok().then_some(action)
            }
        }
    }

    /// The names that the real nodes know: the first members, started or not, and those that were added.
    pub fn recorded_names(&self) -> &Arc<Roster> {
        let members = self.following().map(|it| &it.recording.members);
        members.filter(|members| members.len() > self.roster.len()).unwrap_or(&self.roster)
    }

    /// Replaces the scheduler's choice by the next record. A recorded line is for the caller to take, so simulated
    /// events come after it.
    pub(super) fn first_recorded(&self, simulated: Option<(u64, Action<P>)>) -> Option<(u64, Action<P>)> {
        // A real message or timer can be overdue when the simulator takes over.
        let mut earliest_ms = self.now_ms;
        if let Some(record) = self.next_record()
            && let Some(action) = self.recorded_action(&record)
        {
            earliest_ms = earliest_ms.max(record.at_ms);
            if !matches!(record.input, RecordedInput::Line { .. }) {
                return Some((earliest_ms, action));
            }
            earliest_ms += 1;
        }
        simulated.map(|(due_ms, action)| (due_ms.max(earliest_ms), action))
    }

    /// Whether an action is that of the next record.
    pub(super) fn is_next_recorded(&self, action: &Action<P>) -> bool {
        self.next_record().is_some_and(|record| self.recorded_action(&record).as_ref() == Some(action))
    }

    /// Moves on to the next record if this is its action and its time, and otherwise leaves the recording.
    pub(super) fn follow(&mut self, at_ms: u64, action: &Action<P>) {
        let is_due = self.next_record().is_some_and(|record| record.at_ms.max(self.now_ms) == at_ms.max(self.now_ms));
        // Only the recording can deliver a control message that is not in flight.
        let is_made_up = matches!(action, Action::Deliver { envelope } if self.network.envelope(*envelope).is_none());
        let is_next = (is_due || is_made_up) && self.is_next_recorded(action);
        match &mut self.following {
            Some(following) if is_next => following.taken += 1,
            _ => return self.leave_recording(),
        }
        self.skip_due_requests(at_ms);
    }

    pub(crate) fn leave_recording(&mut self) {
        if let Some(following) = &mut self.following {
            following.has_left = true;
        }
    }

    /// The record of the step in progress.
    pub(super) fn current_record(&self) -> Option<Arc<Record>> {
        let following = self.following().filter(|it| !it.has_left)?;
        following.recording.get(following.taken.checked_sub(1)?)
    }

    /// Gives a recorded step the names and the time that the real node had.
    pub(super) fn recorded_context(&self, mut ctx: Context<P>) -> Context<P> {
        let Some(record) = self.current_record() else { return ctx };
        ctx.roster = Arc::clone(self.recorded_names());
        ctx.at(record.at_ms)
    }

    /// Delivers or loses an envelope as recorded, whatever the state of its link.
    pub(super) fn deliver_recorded(&mut self, id: EnvelopeId, step: &mut Step<P>) -> Option<(NodeId, Event<P>)> {
        let posting = self.posting();
        let (envelope, arrival) = match self.current_record()?.input {
            RecordedInput::Connection { peer, node, over, is_open } => {
                let envelope = self.network.take_control(posting, (peer, node), over, is_open);
                (
                    envelope,
                    if is_open { Arrival::Connected { peer, over } } else { Arrival::Disconnected { peer, over } },
                )
            }
            RecordedInput::Message { loss: Some(cause), .. } => {
                let envelope = self.take_envelope(id)?;
                step.lost.push((envelope.clone(), cause));
                (envelope, Arrival::Lost(cause))
            }
            _ => {
                let envelope = self.take_envelope(id)?;
                let Payload::Message(message) = envelope.content.clone() else { return None };
                let arrival = Arrival::Message { from: envelope.from, over: envelope.over, message };
                (envelope, arrival)
            }
        };
        self.network.settle(posting, &envelope, &arrival, &mut self.rng);
        Some((step.envelope.insert(envelope).to, event_of(arrival)?))
    }

    /// Compares a step's result with the recorded one, and gives its timers the durations that the real node drew.
    pub(super) fn verify_recorded(&mut self, state: &P::State, effects: Effects<P>) -> Vec<Effect<P>> {
        let (Some(record), Some(following)) = (self.current_record(), &mut self.following) else {
            return effects.into();
        };
        let own = Checksum::new(state, &effects);
        following.schedule_differs = record.checksum.is_none_or(|it| it.schedule != own.schedule);
        if record.checksum != Some(own) {
            following.state_differs_at.get_or_insert(self.frame);
        }
        let mut effects = Vec::from(effects);
        let mut drawn_ms = record.drawn_ms.iter();
        for effect in &mut effects {
            if let Effect::SetTimer { timer, after } = effect
                && after.min_ms < after.max_ms
                && !P::rests(&self.rules, timer)
                && let Some(ms) = drawn_ms.next().filter(|ms| (after.min_ms..=after.max_ms).contains(ms))
            {
                *after = Delay::exactly(*ms);
            }
        }
        effects
    }

    /// A recording has the fate of every protocol message, but of a control message only if it had an effect. This
    /// loses those that are overdue and cannot arrive.
    pub(super) fn lose_stale_controls(&mut self, step: &mut Step<P>) {
        /// How late a real packet may be handled.
        const GRACE_MS: u64 = 200;
        loop {
            let mut overdue = self.network.envelopes().filter(|it| it.due_ms.saturating_add(GRACE_MS) < self.now_ms);
            let stale = overdue.find_map(|it| match (&it.content, self.network.arrival(it, self.is_running(it.to))) {
                (Payload::Message(_), _) => None,
                (_, Arrival::Lost(cause)) if !self.network.waits(it) => Some((it.id, cause)),
                _ => None,
            });
            drop(overdue);
            let Some((id, cause)) = stale else { return };
            let envelope = self.network.take(id).expect("it was just found");
            self.network.settle(self.posting(), &envelope, &Arrival::Lost(cause), &mut self.rng);
            step.lost.push((envelope, cause));
        }
    }
}
