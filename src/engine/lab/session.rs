//! One simulated run: its timeline, the user's pending actions and the nodes in workers.
//!
//! The page takes every step itself, and the node's worker must arrive at the same result. By default the page waits
//! for the worker before each step. If it runs ahead instead, the unconfirmed frames are always the last of one branch,
//! and a failed worker rolls that branch back to its first unconfirmed step. A long jump can leave the workers out.

use std::collections::VecDeque;
use std::mem::{replace, take};
use std::sync::Arc;

use super::branch_progress::BranchProgress;
use super::query::Query;
use super::remote_calls::{DIVERGED, Expected, Remote, WorkerCommand, WriteCall};
use super::tables::Tables;
use super::task::Task;
use crate::model::{Model, Presentation};
use crate::node::NodeId;
use crate::remote::{RemoteCall, Reply};
use crate::scenario::{Diagnostic, Judge, Next, Scenario, TIME_MS_MAX, with_units};
use crate::timeline::{Line, Position, Timeline};
use crate::world::{Action, CrashCause, NodeInput, Step, World};

/// The maximum number of notices kept. The oldest are dropped.
const NOTICES_MAX: usize = 20;
/// The minimum number of frames evaluated per call while catching up, even if `events_max` is lower.
const CATCH_UP_MIN: usize = 256;
/// After so many steps without a stop, nobody is watching them, and the workers can be spared.
pub(super) const JUMP_STEPS: usize = 2_000;

/// The notice for a run that has reached the maximum duration.
const TIME_LIMIT_NOTICE: &str = "The run has reached its limit of one simulated year.";

/// Why a run stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The event limit was reached. More events may follow.
    Events,
    /// The time limit was reached.
    Time,
    /// No events remain.
    Quiet,
    /// Waiting for replies from remote nodes.
    Waiting,
    /// The expectations must be evaluated on a new branch's frames before it can continue.
    Behind,
    /// The last frame matches the watched query.
    Found,
}

/// The limits of one call to run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// No event after this time is processed.
    pub until_ms: u64,
    /// The maximum number of events to process.
    pub events_max: usize,
}

/// An action that the user requested, with its position.
struct PendingAction<P: Presentation> {
    position: Position,
    at_ms: u64,
    action: Action<P>,
    words: Arc<str>,
}

/// One run.
pub struct Session<P: Presentation> {
    pub(super) scenario: Scenario,
    pub(super) timeline: Timeline<P>,
    pub(super) notices: Vec<String>,
    remote: Option<Remote<P>>,
    /// Whether a step is taken without waiting for its worker.
    is_running_ahead: bool,
    spares_workers: bool,
    /// The number of steps since the last action, or since the run last stopped for another reason than its event limit.
    jump_steps: usize,
    /// The position that the remote nodes' states correspond to.
    remote_position: Position,
    /// The action whose step a worker was asked to take before the page, with its time.
    asked: Option<(u64, Action<P>)>,
    pub(super) progress: Vec<BranchProgress<P>>,
    pub(super) task: Option<Task<P>>,
    /// The watched query as text and parsed, and the last position that it was evaluated at.
    watch: Option<(Arc<str>, Query, Option<Position>)>,
    pending_actions: VecDeque<PendingAction<P>>,
    /// Nodes whose worker failed before they had started.
    failed_starts: Vec<NodeId>,
    /// The frame that matched the watched query, until the run has reported it.
    found: Option<Position>,
    taken: usize,
}

impl<P: Presentation> Session<P> {
    /// Creates a run at frame 0.
    pub fn new(scenario: Scenario, timeline: Timeline<P>, write_call: Option<WriteCall<P>>) -> Self {
        let progress = BranchProgress::new(&scenario, Tables::default());
        let remote_position = timeline.position();
        Self {
            scenario,
            timeline,
            notices: Vec::new(),
            remote: write_call.map(Remote::new),
            is_running_ahead: false,
            spares_workers: false,
            jump_steps: 0,
            remote_position,
            asked: None,
            progress: vec![progress],
            task: None,
            watch: None,
            pending_actions: VecDeque::new(),
            failed_starts: Vec::new(),
            found: None,
            taken: 0,
        }
    }

    /// Adds a notice for the page.
    pub fn notice(&mut self, words: String) {
        if self.notices.len() >= NOTICES_MAX {
            self.notices.remove(0);
        }
        self.notices.push(words);
    }

    /// The number of events that the last [`run`](Self::run) processed.
    pub fn taken(&self) -> usize {
        self.taken
    }

    /// Makes the run stop at the next frame that matches a query. `None` clears the query. Setting the same query again
    /// keeps its state.
    ///
    /// # Errors
    /// The query is invalid. The previous one stays in effect.
    pub fn watch(&mut self, words: Option<&str>) -> Result<(), Diagnostic> {
        let Some(words) = words else {
            self.watch = None;
            return Ok(());
        };
        if self.watch.as_ref().is_none_or(|(before, ..)| **before != *words) {
            self.watch = Some((words.into(), Query::read(&self.scenario, &self.timeline, words)?, None));
        }
        Ok(())
    }

    /// Whether the last frame matches the watched query. After a gap, the frame only initializes the query's state.
    fn is_found(&mut self) -> bool {
        let Some((_, query, seen)) = &mut self.watch else { return false };
        let here = self.timeline.here();
        let position = here.position();
        if *seen == Some(position) {
            return false;
        }
        let is_next = *seen == Some(Position { frame: position.frame.wrapping_sub(1), ..position });
        let key = self.timeline.branch().keys().last().filter(|key| key.frame == position.frame);
        *seen = Some(position);
        query.see(here, key) && is_next
    }

    /// Queues an action line at the current frame. It happens at `at_ms`, or at the next event's time if that is
    /// earlier.
    ///
    /// # Errors
    /// The line is invalid or the action is impossible. Nothing is queued then.
    pub fn enqueue(&mut self, line: &str, at_ms: Option<u64>) -> Result<(), Diagnostic> {
        let world = self.timeline.world();
        // An error refers to the line as it was entered. The action is that of the line in the script.
        self.scenario.read_line(world, line)?;
        let words = with_units(world, line.trim());
        let action = self.scenario.read_line(world, &words)?;
        let progress = &self.progress[self.timeline.position().branch];
        let coming = progress.plan.clone().next(&self.scenario, &self.timeline);
        let next_ms = coming.ok().and_then(|next| next.at_ms()).unwrap_or(TIME_MS_MAX);
        // Simulated events take the place of the recorded ones, and may be due at once.
        let at_ms = at_ms.filter(|_| !world.is_recorded());
        let at_ms = at_ms.unwrap_or(0).min(next_ms).min(TIME_MS_MAX).max(world.now_ms());
        world.check(&action).map_err(plain)?;
        let position = self.timeline.position();
        self.pending_actions.push_back(PendingAction { position, at_ms, action, words: words.into() });
        Ok(())
    }

    /// Applies the pending actions, then continues the run from the last frame of the branch.
    ///
    /// # Errors
    /// A pending action has become impossible, or the history is full. Progress up to that point is kept.
    pub fn run(&mut self, limits: Limits) -> Result<Progress, Diagnostic> {
        self.taken = 0;
        while let Some(pending) = self.pending_actions.pop_front() {
            if !self.is_confirmed() {
                self.pending_actions.push_front(pending);
                return Ok(Progress::Waiting);
            }
            self.jump_steps = 0;
            let (shown, position) = (self.timeline.position(), pending.position);
            self.timeline.go(position).map_err(plain)?;
            let is_failure = matches!(pending.action, Action::Crash { cause: CrashCause::WorkerFailed, .. });
            let line = Line::by_hand(Arc::clone(&pending.words));
            match self.take(pending.at_ms, pending.action.clone(), Some(line)) {
                Ok(false) => {
                    self.pending_actions.push_front(pending);
                    return Ok(Progress::Waiting);
                }
                // Errors are ignored for a worker failure: its node may be down already.
                outcome if !is_failure => _ = outcome?,
                _ if shown.branch != position.branch => {
                    self.timeline.go(shown).map_err(plain)?;
                    continue;
                }
                _ => {}
            }
            // Actions queued at the same position continue from this one's result.
            let led_to = self.timeline.position();
            self.pending_actions
                .iter_mut()
                .filter(|pending| pending.position == position)
                .for_each(|pending| pending.position = led_to);
        }
        if !self.catch_up(limits.events_max.max(CATCH_UP_MIN)) {
            return Ok(Progress::Behind);
        }
        let end = Position { frame: self.timeline.branch().last(), ..self.timeline.position() };
        if (limits.events_max == 0 || self.found.is_some() || end != self.remote_position) && !self.is_confirmed() {
            return Ok(Progress::Waiting);
        }
        if self.found.take() == Some(self.timeline.position()) {
            return Ok(Progress::Found);
        }
        if limits.events_max == 0 {
            return Ok(Progress::Events);
        }
        self.timeline.go(end).map_err(plain)?;
        self.is_found();
        while self.taken < limits.events_max {
            if let Some(progress) = self.take_next(limits.until_ms)? {
                if !self.is_confirmed() {
                    return Ok(Progress::Waiting);
                }
                if progress != Progress::Waiting {
                    self.jump_steps = 0;
                }
                if let Some(run_ms) = self.scenario.run_ms.filter(|run_ms| limits.until_ms >= *run_ms) {
                    self.progress[end.branch].close(&self.timeline, self.timeline.world().now_ms() <= run_ms);
                }
                return Ok(progress);
            }
            self.taken += 1;
            self.jump_steps += 1;
            if self.is_found() {
                if self.is_confirmed() {
                    return Ok(Progress::Found);
                }
                self.found = Some(self.timeline.position());
                return Ok(Progress::Waiting);
            }
            if !self.pending_actions.is_empty() {
                break;
            }
        }
        Ok(Progress::Events)
    }

    /// Takes steps without waiting for their workers from now on.
    pub fn run_ahead(&mut self) {
        self.is_running_ahead = true;
    }

    /// Takes the later steps of each long jump without the workers from now on.
    pub fn spare_workers(&mut self) {
        self.spares_workers = true;
    }

    /// Takes the pending commands for the workers.
    pub fn take_commands(&mut self) -> Vec<WorkerCommand> {
        self.remote.as_mut().map(Remote::take_commands).unwrap_or_default()
    }

    /// Delivers a worker's reply to a posted batch. It must be followed by [`settle`](Self::settle).
    pub fn answer(&mut self, node: NodeId, ticket: u32, bytes: &[u8]) {
        if let Some(Err(why)) = self.remote.as_mut().map(|remote| remote.answer(node, ticket, bytes)) {
            self.failed(node, &why);
        }
    }

    /// Reports that a node's worker has failed. It must be followed by [`settle`](Self::settle).
    pub fn failed(&mut self, node: NodeId, why: &str) {
        let Some(remote) = &mut self.remote else { return };
        remote.fail(node);
        let roster = self.timeline.branches()[self.remote_position.branch].roster();
        let name = match &self.asked {
            _ if node.index() < roster.len() => roster.name(node),
            Some((_, Action::Spawn { name, .. })) => name,
            _ => "a new node",
        };
        self.notice(format!(
            "The worker of {name} has failed: {why}. The run continues without it; restart {name} to bring it back."
        ));
    }

    /// Terminates all workers. Each is respawned on its node's next step. It must be followed by
    /// [`settle`](Self::settle).
    pub fn rest(&mut self) {
        self.remote.iter_mut().for_each(Remote::stop_all);
    }

    /// Once all other workers have replied, rolls back to the earliest failure and queues the crashes of the failed
    /// workers' nodes. Returns whether frames were discarded.
    pub fn settle(&mut self) -> bool {
        let Some(remote) = self.remote.as_mut().filter(|remote| remote.is_confirmed() && !remote.failed.is_empty())
        else {
            return false;
        };
        let (failed, valid_until) = (take(&mut remote.failed), replace(&mut remote.valid_until, usize::MAX));
        let shown = self.timeline.position();
        // Neither `go` can fail: branches are never removed.
        _ = self.timeline.go(self.remote_position);
        let rolls_back = valid_until < self.remote_position.frame;
        if rolls_back {
            self.roll_back(valid_until);
        }
        self.resynchronize();
        for node in failed {
            if is_down(self.timeline.world(), node) {
                // The node was about to start: record the start, followed immediately by a crash.
                self.failed_starts.push(node);
            } else {
                self.enqueue_end(node);
            }
        }
        _ = self.timeline.go(shown);
        rolls_back
    }

    /// The expectation results of a branch.
    pub fn judge(&self, branch: usize) -> Option<&Judge> {
        self.progress.get(branch).map(BranchProgress::judge)
    }

    /// Whether no events or planned actions remain.
    pub fn is_quiet(&self) -> bool {
        let progress = self.progress.get(self.timeline.position().branch);
        let next = progress.map(|progress| progress.plan.clone().next(&self.scenario, &self.timeline));
        matches!(next, Some(Ok(next)) if next.at_ms().is_none_or(|at_ms| at_ms > TIME_MS_MAX))
    }

    // ---- helpers ----

    /// Whether the workers have confirmed all frames.
    fn is_confirmed(&self) -> bool {
        self.remote.as_ref().is_none_or(Remote::is_confirmed)
    }

    fn is_jumping(&self) -> bool {
        self.spares_workers && self.jump_steps >= JUMP_STEPS
    }

    /// Discards the frames of the current branch after `frame`, and all that was derived from them.
    fn roll_back(&mut self, frame: usize) {
        self.timeline.truncate(frame);
        let end = self.timeline.position();
        let tables = self.progress[end.branch].tables.up_to(end.frame);
        self.progress[end.branch] = BranchProgress::new(&self.scenario, tables);
        (self.task, self.found) = (None, None);
        if let Some((.., seen)) = &mut self.watch {
            *seen = None;
        }
        for pending in self.pending_actions.iter_mut().filter(|pending| pending.position.branch == end.branch) {
            pending.position.frame = pending.position.frame.min(end.frame);
        }
    }

    /// Queues the crash of a failed worker's node, at `remote_position`.
    fn enqueue_end(&mut self, node: NodeId) {
        let words: Arc<str> = format!("crash {}", self.timeline.branch().roster().name(node)).into();
        let action = Action::Crash { node, cause: CrashCause::WorkerFailed };
        self.pending_actions.push_front(PendingAction { position: self.remote_position, at_ms: 0, action, words });
    }

    /// Applies the next action at the end of the branch, or returns why there is none.
    fn take_next(&mut self, until_ms: u64) -> Result<Option<Progress>, Diagnostic> {
        if self.remote.as_ref().is_some_and(Remote::is_blocked) || (self.is_jumping() && !self.is_confirmed()) {
            return Ok(Some(Progress::Waiting));
        }
        if self.is_jumping() && self.jump_steps == JUMP_STEPS {
            self.rest();
        }
        let (at_ms, action, line) = loop {
            let progress = &mut self.progress[self.timeline.position().branch];
            match progress.plan.next(&self.scenario, &self.timeline) {
                Ok(Next::End) => return Ok(Some(Progress::Quiet)),
                Ok(Next::Event(event)) => break (event.due_ms, event.action, None),
                Ok(Next::PlannedAction { at_ms, action, line }) => break (at_ms, action, Some(line)),
                // A user's action may still make it possible, and a replay would not have skipped it.
                Err(_) if progress.plan.is_offered_after(&self.scenario, until_ms) => return Ok(Some(Progress::Time)),
                // A rollback could make the action possible after all.
                Err(_) if self.remote.as_ref().is_some_and(|remote| !remote.is_confirmed()) => {
                    return Ok(Some(Progress::Waiting));
                }
                Err(diagnostic) => {
                    // A planned action may have become impossible on a branch. Skip it with a notice.
                    progress.plan.skip();
                    let lead = if diagnostic.line.is_some() { "Skipped: " } else { "" };
                    self.notice(format!("{lead}{diagnostic}"));
                }
            }
        };
        // Later times cannot be written in a script.
        if until_ms > TIME_MS_MAX && at_ms > TIME_MS_MAX {
            if !self.notices.iter().any(|notice| notice == TIME_LIMIT_NOTICE) {
                self.notice(TIME_LIMIT_NOTICE.to_owned());
            }
            return Ok(Some(Progress::Quiet));
        }
        if at_ms > until_ms {
            return Ok(Some(Progress::Time));
        }
        Ok(if self.take(at_ms, action, line)? { None } else { Some(Progress::Waiting) })
    }

    /// Applies an action at the current position. Returns `false`, with nothing changed, if the node's worker has to
    /// reply first.
    fn take(&mut self, at_ms: u64, action: Action<P>, line: Option<Line>) -> Result<bool, Diagnostic> {
        if self.remote.is_none() || self.is_jumping() {
            self.timeline.push(at_ms, action, line).map_err(plain)?;
        } else if !self.take_with_workers(at_ms, action, line)? {
            return Ok(false);
        }
        self.follow_branches();
        self.progress[self.timeline.position().branch].see(&self.scenario, &self.timeline, self.timeline.here());
        Ok(true)
    }

    // ---- helpers: remote nodes ----

    /// As [`take`](Self::take), for a run whose nodes are in workers.
    fn take_with_workers(&mut self, at_ms: u64, action: Action<P>, line: Option<Line>) -> Result<bool, Diagnostic> {
        if self.asked.is_some() && !self.is_confirmed() {
            return Ok(false);
        }
        let reply = self.remote.as_mut().and_then(|remote| remote.early_reply.take());
        let asked = self.asked.take();
        let is_other_action = asked.is_some_and(|asked| reply.is_none() || asked.0 != at_ms || asked.1 != action);
        let is_stale = is_other_action || self.timeline.position() != self.remote_position;
        if is_stale {
            self.resynchronize();
        }
        let reply = reply.filter(|_| !is_stale);
        if reply.is_none() && !self.is_running_ahead && self.ask(at_ms, &action) {
            self.asked = Some((at_ms, action));
            return Ok(false);
        }
        let Self { timeline, remote: Some(remote), failed_starts, .. } = self else { return Ok(true) };
        let frame = timeline.position().frame + 1;
        // What a user or a script did is never undone for the lack of its own reply.
        let if_missing = if line.is_some() { frame } else { frame - 1 };
        let (mut failed_start, mut diverged) = (None, None);
        let taken = timeline.push_with(at_ms, action, line, &mut |ctx, input| {
            match &input {
                NodeInput::Start { .. } if failed_starts.contains(&ctx.me) => {
                    failed_start = Some(ctx.me);
                    return input.pass(ctx);
                }
                _ if reply.is_some() => {}
                NodeInput::Start { disk } => remote.call(ctx, None, &RemoteCall::Start(disk.clone())),
                NodeInput::Event { state, event } => remote.call(ctx, Some(state), &RemoteCall::Event(event.clone())),
            }
            // The page's step is authoritative. A worker whose result differs has diverged.
            let (state, effects) = input.pass(ctx);
            let own = Some(Reply::new::<P>(&state, &effects));
            if reply.is_none() {
                remote.expect(ctx.me, Expected { reply: own, if_wrong: frame, if_missing });
            } else if reply != own {
                diverged = Some(ctx.me);
            }
            (state, effects)
        });
        if let Err(error) = taken {
            // A worker may have taken the step already.
            remote.mark_out_of_sync();
            return Err(plain(error));
        }
        self.remote_position = timeline.position();
        if timeline.step().is_some_and(Step::is_from_outside) {
            remote.stop_when_done(&|node| is_down(timeline.world(), node));
        }
        if let Some(node) = failed_start {
            self.failed_starts.retain(|other| *other != node);
            self.enqueue_end(node);
        }
        if let Some(node) = diverged {
            self.failed(node, DIVERGED);
            self.settle();
        }
        Ok(true)
    }

    /// Asks a worker to take an action's step before the page does. Returns `false` if there is nobody to ask.
    fn ask(&mut self, at_ms: u64, action: &Action<P>) -> bool {
        let (world, Some(remote)) = (self.timeline.world(), &mut self.remote) else { return false };
        let drawn = if *action == Action::InjectNext { world.preview_fault(at_ms) } else { None };
        let action = drawn.as_ref().unwrap_or(action);
        let (ctx, state, call) = match (world.preview(at_ms, action), world.preview_start(action)) {
            (Some((node, event)), _) => {
                let state = world.machine(node).and_then(|machine| machine.state());
                let (Some(ctx), Some(_)) = (world.context(node), state) else { return false };
                (ctx, state, RemoteCall::Event(event))
            }
            (_, Some((ctx, disk))) if !self.failed_starts.contains(&ctx.me) => (ctx, None, RemoteCall::Start(disk)),
            _ => return false,
        };
        let ctx = ctx.at(at_ms.max(world.now_ms()));
        remote.call(&ctx, state, &call);
        remote.expect(ctx.me, Expected { reply: None, if_wrong: usize::MAX, if_missing: usize::MAX });
        true
    }

    /// Makes the workers continue from the current position.
    fn resynchronize(&mut self) {
        (self.remote_position, self.asked) = (self.timeline.position(), None);
        let Some(remote) = &mut self.remote else { return };
        remote.early_reply = None;
        remote.mark_out_of_sync();
        remote.stop_when_done(&|node| is_down(self.timeline.world(), node));
    }

    // ---- helpers: branches ----

    /// Creates the progress state for new branches. Each continues the script from its fork.
    pub(super) fn follow_branches(&mut self) {
        while let Some(branch) = self.timeline.branches().get(self.progress.len()) {
            let shared = branch.parent.map(|fork| self.progress[fork.branch].tables.up_to(fork.frame));
            self.progress.push(BranchProgress::new(&self.scenario, shared.unwrap_or_default()));
        }
    }
}

fn is_down<P: Model>(world: &World<P>, node: NodeId) -> bool {
    world.machine(node).is_none_or(|machine| machine.state().is_none())
}

pub(super) fn plain(error: impl ToString) -> Diagnostic {
    Diagnostic::plain(error.to_string())
}
