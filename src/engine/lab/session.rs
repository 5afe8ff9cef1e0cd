//! One run of one protocol: the history, what a person has asked for, and the nodes that live elsewhere.
//!
//! What comes in: lines, limits, answers of remote nodes. What goes out: progress and orders for remote nodes. Between
//! two calls the world is always whole: an action is begun only when the node's answer is at hand.

use std::collections::VecDeque;
use std::sync::Arc;

use super::branch_progress::BranchProgress;
use super::query::Query;
use super::remote_calls::{Answered, CALLS_MAX, Remote, WorkerCommand};
use super::task::Task;
use crate::collections::SortedMap;
use crate::model::Model;
use crate::model::Presentation;
use crate::node::{Context, NodeId};
use crate::remote::{RemoteCall, Reply};
use crate::scenario::{Diagnostic, Judge, Next, Scenario, TIME_MS_MAX};
use crate::schedule::upcoming;
use crate::timeline::{Line, Position, Timeline};
use crate::world::{Action, CrashCause, World};

/// The most notices that are kept; older ones go.
const NOTICES_MAX: usize = 20;
/// The most events that are sent ahead of the one that is awaited.
const AHEAD_MAX: usize = 256;
/// So many frames are judged in one go, even where fewer events are asked for.
const CATCH_UP_MIN: usize = 256;

/// What is said of a run that has lasted as long as a run lasts.
const LASTED: &str = "The run has lasted a year: it ends here.";

/// Encodes a call for a node in a worker.
type WriteCall<P> = fn(&RemoteCall<P>) -> Vec<u8>;

/// How far a run got.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// So many events were taken; there may be more.
    Events,
    /// Nothing more happens until the time that was given.
    Time,
    /// Nothing is left to happen by itself.
    Quiet,
    /// The answers of remote nodes are awaited.
    Waiting,
    /// Frames of a new branch are still to be judged before it goes on.
    Behind,
    /// The last frame is one that is looked for.
    Found,
}

/// How far a run may go.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Nothing later than this happens.
    pub until_ms: u64,
    /// The most events.
    pub events_max: usize,
}

/// An action that a person asked for, and where.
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
    remote: Option<Remote>,
    write_call: WriteCall<P>,
    /// Where the remote nodes' states belong.
    remote_position: Position,
    pub(super) progress: Vec<BranchProgress<P>>,
    pub(super) task: Option<Task<P>>,
    /// Where the run is to stop, and the last frame that was looked at for it.
    watch: Option<(Arc<str>, Query, Option<Position>)>,
    pending_actions: VecDeque<PendingAction<P>>,
    /// Nodes whose worker failed before they had started.
    failed_starts: Vec<NodeId>,
    /// The node that was last asked to start anew, with the name that it will have.
    spawned: Option<(NodeId, String)>,
    taken: usize,
}

/// What is to happen next.
enum Coming<P: Presentation> {
    Action { at_ms: u64, action: Action<P>, line: Option<Line> },
    Nothing(Progress),
}

impl<P: Presentation> Session<P> {
    /// A run at its frame 0.
    pub fn new(scenario: Scenario, timeline: Timeline<P>, write_call: Option<WriteCall<P>>) -> Self {
        let progress = BranchProgress::new(&scenario);
        let remote_position = timeline.position();
        let remote = write_call.map(|_| Remote::default());
        Self {
            scenario,
            timeline,
            notices: Vec::new(),
            remote,
            write_call: write_call.unwrap_or(|_| unreachable!("only remote nodes are called")),
            remote_position,
            progress: vec![progress],
            task: None,
            watch: None,
            pending_actions: VecDeque::new(),
            failed_starts: Vec::new(),
            spawned: None,
            taken: 0,
        }
    }

    /// Keeps a notice for the page.
    pub fn notice(&mut self, words: String) {
        if self.notices.len() >= NOTICES_MAX {
            self.notices.remove(0);
        }
        self.notices.push(words);
    }

    /// How many events the last [`run`](Self::run) took.
    pub fn taken(&self) -> usize {
        self.taken
    }

    /// From here on a run stops at the first frame that is looked for; `None`: no more. What is looked for already goes
    /// on.
    ///
    /// # Errors
    /// A condition with a mistake; what was looked for before stays.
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

    /// Whether the last frame is looked for. Where others were left out, it only tells what is so already.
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

    /// Queues what a line says, at the frame where the history stands; and at a time, if nothing else comes before.
    ///
    /// # Errors
    /// A line that is wrong or cannot be done; nothing is queued then.
    pub fn enqueue(&mut self, line: &str, at_ms: Option<u64>) -> Result<(), Diagnostic> {
        let world = self.timeline.world();
        let action = self.scenario.read_line(world, line)?;
        let progress = &self.progress[self.timeline.position().branch];
        let coming = progress.plan.clone().next(&self.scenario, &self.timeline);
        let next_ms = coming.ok().and_then(|next| next.at_ms()).unwrap_or(TIME_MS_MAX);
        let at_ms = at_ms.unwrap_or(0).min(next_ms).min(TIME_MS_MAX).max(world.now_ms());
        world.check(&action).map_err(plain)?;
        let position = self.timeline.position();
        self.pending_actions.push_back(PendingAction { position, at_ms, action, words: line.trim().into() });
        Ok(())
    }

    /// Takes the pending actions, then runs on from the last frame of the branch.
    ///
    /// # Errors
    /// A pending action that has become impossible, or a full history. What was done until then stays.
    pub fn run(&mut self, limits: Limits) -> Result<Progress, Diagnostic> {
        self.taken = 0;
        while let Some(pending) = self.pending_actions.pop_front() {
            let (shown, position) = (self.timeline.position(), pending.position);
            self.timeline.go(position).map_err(plain)?;
            let is_failure = matches!(pending.action, Action::Crash { cause: CrashCause::WorkerFailed, .. });
            let line = Line::by_hand(Arc::clone(&pending.words));
            match self.take(pending.at_ms, pending.action.clone(), Some(line), limits) {
                Ok(false) => {
                    self.pending_actions.push_front(pending);
                    return Ok(Progress::Waiting);
                }
                // Where a failed worker's node has ended already, there is nothing left to say.
                outcome if !is_failure => _ = outcome?,
                _ if shown.branch != position.branch => {
                    self.timeline.go(shown).map_err(plain)?;
                    continue;
                }
                _ => {}
            }
            // What was queued at the same place goes on where this has led.
            let led_to = self.timeline.position();
            self.pending_actions
                .iter_mut()
                .filter(|pending| pending.position == position)
                .for_each(|pending| pending.position = led_to);
        }
        if !self.catch_up(limits.events_max.max(CATCH_UP_MIN)) {
            return Ok(Progress::Behind);
        }
        if limits.events_max == 0 {
            return Ok(Progress::Events);
        }
        let branch = self.timeline.position().branch;
        self.timeline.go(Position { branch, frame: usize::MAX }).map_err(plain)?;
        self.is_found();
        while self.taken < limits.events_max {
            match self.coming(limits.until_ms)? {
                Coming::Nothing(progress) => {
                    if self.scenario.run_ms.is_some_and(|run_ms| limits.until_ms >= run_ms) {
                        self.progress[branch].close(self.timeline.here());
                    }
                    return Ok(progress);
                }
                Coming::Action { at_ms, action, line } => {
                    if !self.take(at_ms, action, line, limits)? {
                        return Ok(Progress::Waiting);
                    }
                    self.taken += 1;
                    if self.is_found() {
                        return Ok(Progress::Found);
                    }
                    if !self.pending_actions.is_empty() {
                        return Ok(Progress::Events);
                    }
                }
            }
        }
        Ok(Progress::Events)
    }

    /// What the bus is to do.
    pub fn take_commands(&mut self) -> Vec<WorkerCommand> {
        self.remote.as_mut().map(Remote::take_commands).unwrap_or_default()
    }

    /// The answer to a posted batch has come.
    pub fn answer(&mut self, node: NodeId, ticket: u32, bytes: &[u8]) {
        let Some(remote) = &mut self.remote else { return };
        if let Err(why) = remote.answer(node, ticket, bytes) {
            remote.stop(node);
            self.worker_failed(node, &why);
        }
    }

    /// A node's worker has ended by itself.
    pub fn failed(&mut self, node: NodeId, why: &str) {
        let Some(remote) = &mut self.remote else { return };
        remote.forget(node);
        self.worker_failed(node, why);
    }

    /// Ends all workers. Each node gets another one when it takes its next step.
    pub fn rest(&mut self) {
        let Some(remote) = &mut self.remote else { return };
        remote.nodes().into_iter().for_each(|node| remote.stop(node));
    }

    /// The judge of a branch.
    pub fn judge(&self, branch: usize) -> Option<&Judge> {
        self.progress.get(branch).map(BranchProgress::judge)
    }

    /// Whether nothing is left to happen by itself or by the script.
    pub fn is_quiet(&self) -> bool {
        let progress = self.progress.get(self.timeline.position().branch);
        let next = progress.map(|progress| progress.plan.clone().next(&self.scenario, &self.timeline));
        matches!(next, Some(Ok(next)) if next.at_ms().is_none_or(|at_ms| at_ms > TIME_MS_MAX))
    }

    // ---- helpers ----

    fn worker_failed(&mut self, node: NodeId, why: &str) {
        let roster = self.timeline.branch().roster();
        let spawned = self.spawned.as_ref().filter(|(spawned, _)| *spawned == node);
        let name = match spawned {
            _ if node.index() < roster.len() => roster.name(node).to_owned(),
            Some((_, name)) => name.clone(),
            None => "a new node".to_owned(),
        };
        self.notice(format!(
            "The worker of {name} has failed: {why}. The run goes on without it; restart {name} to go on with it."
        ));
        let world = self.timeline.world();
        if self.timeline.position() == self.remote_position
            && world.machine(node).is_none_or(|machine| machine.state().is_none())
        {
            // It was to start: it starts in the record, and ends at once.
            self.failed_starts.push(node);
        } else {
            self.enqueue_end(node);
        }
    }

    /// The node of a failed worker ends where the remote nodes' states belong.
    fn enqueue_end(&mut self, node: NodeId) {
        let words: Arc<str> = format!("crash {}", self.timeline.branch().roster().name(node)).into();
        let action = Action::Crash { node, cause: CrashCause::WorkerFailed };
        self.pending_actions.push_front(PendingAction { position: self.remote_position, at_ms: 0, action, words });
    }

    /// The next thing that happens at the end of the branch.
    fn coming(&mut self, until_ms: u64) -> Result<Coming<P>, Diagnostic> {
        loop {
            let branch = self.timeline.position().branch;
            let progress = &mut self.progress[branch];
            match progress.plan.next(&self.scenario, &self.timeline) {
                // No script could tell what comes later.
                Ok(next) if until_ms > TIME_MS_MAX && next.at_ms().is_some_and(|at_ms| at_ms > TIME_MS_MAX) => {
                    if !self.notices.iter().any(|notice| notice == LASTED) {
                        self.notice(LASTED.to_owned());
                    }
                    return Ok(Coming::Nothing(Progress::Quiet));
                }
                Ok(Next::End) => return Ok(Coming::Nothing(Progress::Quiet)),
                Ok(Next::Event(event)) if event.due_ms > until_ms => return Ok(Coming::Nothing(Progress::Time)),
                Ok(Next::Event(event)) => {
                    return Ok(Coming::Action { at_ms: event.due_ms, action: event.action, line: None });
                }
                Ok(Next::PlannedAction { at_ms, .. }) if at_ms > until_ms => {
                    return Ok(Coming::Nothing(Progress::Time));
                }
                Ok(Next::PlannedAction { at_ms, action, line }) => {
                    return Ok(Coming::Action { at_ms, action, line: Some(line) });
                }
                Err(diagnostic) => {
                    // On a branch a planned action of the script may have become impossible: it is left out, and said
                    // so.
                    progress.plan.skip();
                    self.notice(format!("Left out: {diagnostic}"));
                }
            }
        }
    }

    /// Takes an action where the history stands. `false`: the node's answer is awaited, nothing has changed.
    fn take(&mut self, at_ms: u64, action: Action<P>, line: Option<Line>, limits: Limits) -> Result<bool, Diagnostic> {
        let mut reply = None;
        if self.remote.is_some() {
            if self.timeline.position() != self.remote_position {
                self.remote_position = self.timeline.position();
                self.remote.iter_mut().for_each(Remote::fall_out_of_step);
            }
            if let Some((node, ctx, need)) = self.need(at_ms, &action) {
                if matches!(need, RemoteCall::Start(_)) && self.failed_starts.contains(&node) {
                    self.failed_starts.retain(|other| *other != node);
                    self.carry_out(at_ms, action, line, None)?;
                    self.enqueue_end(node);
                    return Ok(true);
                }
                match self.remote.as_mut().map(|remote| remote.answer_to(node, &(self.write_call)(&need))) {
                    Some(Answered::Yes(answer)) => reply = Some(answer),
                    Some(Answered::Awaited) => return Ok(false),
                    _ => {
                        self.post(node, ctx, need, &action);
                        self.send_ahead(limits);
                        return Ok(false);
                    }
                }
            }
        }
        // What nodes were sent ahead was meant for the rules and settings before a line, or a fault, changed them.
        let may_change = line.is_some() || action == Action::Befall;
        self.carry_out(at_ms, action, line, reply)?;
        if may_change {
            self.remote.iter_mut().for_each(Remote::forget_ahead);
        }
        Ok(true)
    }

    fn carry_out(
        &mut self,
        at_ms: u64,
        action: Action<P>,
        line: Option<Line>,
        reply: Option<Reply>,
    ) -> Result<(), Diagnostic> {
        let mut begun = self.timeline.begin(at_ms, action, line).map_err(plain)?;
        let mut departed = None;
        let outcome = begun.input.take().map(|(ctx, input)| {
            let node = ctx.me;
            let (state, effects) = input.pass(&ctx);
            // The record is what the step gives. A worker that gives something else has left it.
            if reply.is_some_and(|reply| reply != Reply::new::<P>(&state, &effects)) {
                departed = Some(node);
            }
            (state, effects)
        });
        self.timeline.finish(begun, outcome);
        self.remote_position = self.timeline.position();
        self.follow_branches();
        self.progress[self.remote_position.branch].see(self.timeline.here());
        self.stop_workers();
        if let Some(node) = departed {
            self.remote.iter_mut().for_each(|remote| remote.stop(node));
            self.worker_failed(node, "it gave another answer than its step gives");
        }
        Ok(())
    }

    // ---- helpers: remote nodes ----

    /// What an action needs of a remote node. `None` if no node takes a step. What surrounds the step is there too
    /// where the node starts: before, there was nothing.
    fn need(&self, at_ms: u64, action: &Action<P>) -> Option<(NodeId, Option<Context<P>>, RemoteCall<P>)> {
        let world = self.timeline.world();
        let drawn = if *action == Action::Befall { world.preview_fault(at_ms) } else { None };
        let action = drawn.as_ref().unwrap_or(action);
        if let Some((node, event)) = world.preview(at_ms, action) {
            let is_running = world.machine(node).is_some_and(|machine| machine.state().is_some());
            return is_running.then_some((node, None, RemoteCall::Event(event)));
        }
        let (ctx, disk) = world.preview_start(action)?;
        Some((ctx.me, Some(ctx), RemoteCall::Start(disk)))
    }

    /// Sends a node what it needs next.
    fn post(&mut self, node: NodeId, ctx: Option<Context<P>>, need: RemoteCall<P>, action: &Action<P>) {
        let (world, write_call) = (self.timeline.world(), self.write_call);
        let is_start = matches!(need, RemoteCall::Start(_));
        if let Action::Spawn { name, .. } = action {
            self.spawned = Some((node, name.clone()));
        }
        let (Some(ctx), Some(remote)) = (ctx.or_else(|| world.context(node)), &mut self.remote) else { return };
        let load = || if is_start { None } else { load(world, node, write_call) };
        remote.post(node, write_call(&RemoteCall::Context(ctx)), &load, vec![write_call(&need)]);
    }

    /// Sends other nodes, and this one, the events that no step in between can touch: those that fall due before
    /// anything that happens now can reach another node.
    fn send_ahead(&mut self, limits: Limits) {
        let Some(remote) = &mut self.remote else { return };
        let (world, write_call) = (self.timeline.world(), self.write_call);
        let Some(first) = upcoming(world).next() else { return };
        let lookahead_ms = world.network().lookahead_ms().max(1);
        let branch = self.timeline.position().branch;
        let planned_ms = self.progress[branch].plan.next_ms(&self.scenario, &self.timeline).unwrap_or(u64::MAX);
        let end_ms = first.due_ms.saturating_add(lookahead_ms).min(limits.until_ms.saturating_add(1)).min(planned_ms);
        let window = upcoming(world).take_while(|event| event.due_ms < end_ms).take(AHEAD_MAX);
        let mut needs: SortedMap<NodeId, Vec<Vec<u8>>> = SortedMap::new();
        for (node, event) in window.filter_map(|event| world.preview(event.due_ms, &event.action)) {
            needs.get_or_insert_with(node, Default::default).push(write_call(&RemoteCall::Event(event)));
        }
        for (node, mut needs) in needs {
            let is_running = world.machine(node).is_some_and(|machine| machine.state().is_some());
            let Some(sent) = remote.sent_prefix(node, &needs).filter(|_| is_running) else { continue };
            needs.drain(..sent);
            needs.truncate(CALLS_MAX.saturating_sub(sent));
            let (Some(ctx), false) = (world.context(node), needs.is_empty()) else { continue };
            remote.post(node, write_call(&RemoteCall::Context(ctx)), &|| load(world, node, write_call), needs);
        }
    }

    /// Workers of nodes that have no state here end.
    fn stop_workers(&mut self) {
        let Some(remote) = &mut self.remote else { return };
        let world = self.timeline.world();
        for node in remote.nodes() {
            if world.machine(node).is_none_or(|machine| machine.state().is_none()) {
                remote.stop(node);
            }
        }
    }

    // ---- helpers: branches ----

    /// Every branch has its progress. A new one goes on with the script where its parent stood at the fork.
    pub(super) fn follow_branches(&mut self) {
        while self.progress.len() < self.timeline.branches().len() {
            self.progress.push(BranchProgress::new(&self.scenario));
        }
    }
}

/// The call that gives a remote node the state that its node has here.
fn load<P: Model>(world: &World<P>, node: NodeId, write_call: WriteCall<P>) -> Option<Vec<u8>> {
    Some(write_call(&RemoteCall::Load(world.machine(node)?.state()?.clone())))
}

pub(super) fn plain(error: impl ToString) -> Diagnostic {
    Diagnostic::plain(error.to_string())
}
