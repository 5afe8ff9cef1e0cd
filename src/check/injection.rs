//! Systematic fault injection: finds timed runs in which a few interventions violate a property, those with the fewest
//! first.
//!
//! The clock runs, so this search can check liveness properties and rules that depend on clocks. It first plays the
//! undisturbed run, then every possible intervention before every event, then every pair, and then random samples with
//! more. Each run continues until the properties' convergence timeout has passed. To attribute a failure to a rule, the
//! caller has to check that the same interventions violate nothing with that rule on.

use super::CheckError;
use super::hash::FingerprintSet;
use super::requests::RequestRows;
use super::rng::Rng;
use crate::info::PropertyKind;
use crate::model::Model;
use crate::node::{Finding, NodeId, Protocol, Requirement, fingerprint_of};
use crate::system_model::{FaultKind, FaultSet};
use crate::timeline::Cursor;
use crate::world::{Action, CrashCause, Status, World};

/// What to inject, and how long to observe each run.
#[derive(Clone, Debug)]
pub struct Plan<P: Model> {
    /// The ids of the properties to check.
    pub properties: Vec<&'static str>,
    /// The requests that clients may send.
    pub requests: Vec<P::Request>,
    /// Interventions happen within this time after the start.
    pub window_ms: u64,
    /// How long a run continues after the last intervention, in addition to the convergence timeout.
    pub rest_ms: u64,
    /// All runs with up to this many interventions are tried; runs with more are sampled.
    pub complete_max: usize,
    /// The most interventions in a sampled run.
    pub sampled_max: usize,
    /// The seed for sampling.
    pub seed: u64,
    /// How long a delayed message is held back.
    pub delay_ms: u64,
}

impl<P: Protocol> Default for Plan<P> {
    fn default() -> Self {
        let can_fail = P::properties().iter().filter(|property| !matches!(property.demand, Requirement::Serves(_)));
        Self::new(can_fail.map(|property| property.id).collect())
    }
}

impl<P: Model> Plan<P> {
    /// The default plan for the properties with these ids.
    pub fn new(properties: Vec<&'static str>) -> Self {
        Self {
            properties,
            requests: Vec::new(),
            window_ms: 2_000,
            rest_ms: 1_000,
            complete_max: 2,
            sampled_max: 5,
            seed: 1,
            delay_ms: 1_000,
        }
    }
}

/// An injected fault or request, with its time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Intervention<P: Model> {
    /// The virtual time, in milliseconds.
    pub at_ms: u64,
    /// The injected action.
    pub action: Action<P>,
}

/// A run that violates a property.
#[derive(Clone, Debug)]
pub struct Failure<P: Model> {
    /// The id of the violated property.
    pub property: &'static str,
    /// The interventions, in order.
    pub interventions: Vec<Intervention<P>>,
    /// The virtual time of the violation, in milliseconds.
    pub end_ms: u64,
}

/// The progress of [`Interventions`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct InjectionProgress {
    /// All runs with up to this many interventions have been tried; `None` until the undisturbed run has.
    pub complete: Option<usize>,
    /// The number of runs played.
    pub runs: u64,
    /// The total number of events in those runs.
    pub events: u64,
}

/// A fault injection search that runs in slices. Once it samples, it never ends by itself.
pub struct Interventions<P: Model> {
    start: Cursor<P>,
    plan: Plan<P>,
    /// The longest convergence timeout of the properties.
    timeout_ms: u64,
    /// The number of interventions in the runs that are being tried.
    count: usize,
    /// The depth-first stack: each run has one more intervention than the one below it.
    branches: Vec<Branch<P>>,
    /// The run that is being played to its end.
    running: Option<Run<P>>,
    visited: FingerprintSet,
    progress: InjectionProgress,
    samples: u64,
    rows: RequestRows,
    injected: FaultSet,
}

#[derive(Clone)]
struct Run<P: Model> {
    cursor: Cursor<P>,
    interventions: Vec<Intervention<P>>,
    end_ms: u64,
}

/// A run with the interventions that remain to be tried at its present time.
struct Branch<P: Model> {
    run: Run<P>,
    at_ms: u64,
    options: Vec<Action<P>>,
}

impl<P: Model> Interventions<P> {
    /// Starts at a frame.
    ///
    /// # Errors
    /// A property that does not exist, is already violated, or is about availability.
    pub fn new(start: &Cursor<P>, plan: Plan<P>) -> Result<Self, CheckError> {
        let mut timeout_ms = 0;
        for id in &plan.properties {
            let found = start.properties().enumerate().find(|(_, (property, _))| property.id == *id);
            let (index, (property, status)) = found.ok_or_else(|| CheckError::NoSuchProperty((*id).to_owned()))?;
            if property.kind == PropertyKind::Availability {
                return Err(CheckError::Availability(property.id));
            }
            if status.is_broken {
                return Err(CheckError::BrokenAlready(property.id));
            }
            if property.kind == PropertyKind::Liveness {
                timeout_ms = timeout_ms.max(start.world().deadline_ms(index));
            }
        }
        let mut search = Self {
            start: start.clone(),
            rows: RequestRows::all_fixed(plan.requests.len()),
            plan,
            timeout_ms,
            count: 0,
            branches: Vec::new(),
            running: None,
            visited: FingerprintSet::default(),
            progress: InjectionProgress::default(),
            samples: 0,
            injected: FaultSet::NONE,
        };
        search.running = Some(search.new_run(start.clone(), Vec::new()));
        Ok(search)
    }

    /// Whether it checks a liveness property, which the untimed searches cannot do.
    pub fn is_patient(&self) -> bool {
        self.timeout_ms > 0
    }

    /// The progress so far.
    pub fn tried(&self) -> InjectionProgress {
        self.progress
    }

    /// Plays about `events_max` events, or until a run violates a property. The next call continues after that run.
    pub fn advance(&mut self, events_max: u64) -> Option<Failure<P>> {
        let until = self.progress.events + events_max;
        while self.progress.events < until {
            match self.running.take() {
                Some(run) => {
                    let failure = self.play(run, until);
                    if failure.is_some() {
                        return failure;
                    }
                }
                None => {
                    // Ensures that a slice ends even if every run fails before its first event.
                    self.progress.events += 1;
                    self.next_run();
                }
            }
        }
        None
    }

    /// Plays a run until it violates a property, reaches its end, or the slice is over.
    fn play(&mut self, mut run: Run<P>, until: u64) -> Option<Failure<P>> {
        loop {
            if let Some(property) = self.violated(&run.cursor) {
                self.progress.runs += 1;
                let end_ms = run.cursor.world().now_ms();
                return Some(Failure { property, interventions: run.interventions, end_ms });
            }
            if self.progress.events >= until {
                self.running = Some(run);
                return None;
            }
            self.progress.events += 1;
            if !run.cursor.advance(run.end_ms) {
                self.progress.runs += 1;
                return None;
            }
        }
    }

    fn violated(&self, cursor: &Cursor<P>) -> Option<&'static str> {
        let (property, _) = cursor
            .properties()
            .find(|(property, status)| status.is_broken && self.plan.properties.contains(&property.id))?;
        Some(property.id)
    }

    /// A run that lasts long enough for every convergence timeout to expire.
    fn new_run(&self, cursor: Cursor<P>, interventions: Vec<Intervention<P>>) -> Run<P> {
        // A property may start to fail just before the first timeout ends, so the run lasts for two.
        let end_ms = cursor.world().now_ms() + 2 * self.timeout_ms + self.plan.rest_ms;
        Run { cursor, interventions, end_ms }
    }

    /// Finds the next run to try.
    fn next_run(&mut self) {
        if self.branches.is_empty() {
            if self.count <= self.plan.complete_max {
                self.progress.complete = Some(self.count);
                self.count += 1;
            }
            if self.count > self.plan.complete_max {
                self.running = Some(self.sample());
                return;
            }
            self.visited = FingerprintSet::default();
            let run = self.new_run(self.start.clone(), Vec::new());
            self.branches.push(Branch { run, at_ms: 0, options: Vec::new() });
        }
        let Some(mut branch) = self.branches.pop() else { return };
        let Some(action) = branch.options.pop() else {
            if self.next_injection_point(&mut branch) {
                self.branches.push(branch);
            }
            return;
        };
        let next = self.inject(&branch.run, branch.at_ms, action);
        self.branches.push(branch);
        let Some(run) = next else { return };
        if run.interventions.len() == self.count {
            self.running = Some(run);
        } else {
            self.branches.push(Branch { run, at_ms: 0, options: Vec::new() });
        }
    }

    /// Advances a run to the next time at which something can be injected. Returns `false` if there is none.
    fn next_injection_point(&mut self, branch: &mut Branch<P>) -> bool {
        let cursor = &mut branch.run.cursor;
        let last_ms = self.start.world().now_ms() + self.plan.window_ms;
        let now_ms = cursor.world().now_ms();
        while let Some(next_ms) = cursor.next_ms().filter(|next_ms| *next_ms <= last_ms) {
            if next_ms > now_ms.max(branch.at_ms) {
                branch.at_ms = next_ms;
                branch.options = self.options(cursor.world(), &branch.run.interventions);
                return true;
            }
            self.progress.events += 1;
            cursor.advance(next_ms);
        }
        // If no more events are due, all remaining times are equivalent.
        let is_quiet = branch.at_ms == 0 && now_ms < last_ms;
        if is_quiet {
            branch.at_ms = now_ms + 1;
            branch.options = self.options(cursor.world(), &branch.run.interventions);
        }
        is_quiet
    }

    /// The run after an intervention; `None` if that is impossible, or leads to a state that was already tried.
    fn inject(&mut self, run: &Run<P>, at_ms: u64, action: Action<P>) -> Option<Run<P>> {
        let mut cursor = run.cursor.clone();
        cursor.take(at_ms, action.clone()).ok()?;
        self.injected.add(run.cursor.world().faults_of(&action));
        let mut interventions = run.interventions.clone();
        interventions.push(Intervention { at_ms, action });
        // The fingerprint does not cover how long a property has been failing.
        let fails = cursor.properties().any(|(property, status)| {
            matches!(status.finding, Finding::Broken { .. }) && self.plan.properties.contains(&property.id)
        });
        let is_new = fails || self.visited.add(fingerprint_of(&(interventions.len(), timed_fingerprint(&cursor))));
        is_new.then(|| self.new_run(cursor, interventions))
    }

    /// Gives each request of a run new values. Call it before the first `advance`.
    pub fn set_request_rows(&mut self, rows: RequestRows) {
        self.rows = rows;
    }

    /// The faults that it has injected so far.
    pub fn injected(&self) -> FaultSet {
        self.injected
    }

    /// All interventions that are possible after the earlier ones, and within the protocol's model.
    fn options(&self, world: &World<P>, earlier: &[Intervention<P>]) -> Vec<Action<P>> {
        let mut options = Vec::new();
        for (node, machine) in world.machines() {
            match machine.status() {
                Status::Running => options.extend([
                    Action::Crash { node, cause: CrashCause::Ordered },
                    Action::Leave { node },
                    Action::Pause { node },
                    Action::Wipe { node },
                ]),
                Status::Paused => options.push(Action::Resume { node }),
                Status::Crashed => options.push(Action::Restart { node }),
                Status::Left => continue,
            }
        }

        let nodes: Vec<NodeId> = world.roster().ids().collect();
        for (place, one) in nodes.iter().enumerate() {
            options.extend(nodes[place + 1..].iter().map(|other| toggle_links(world, *one, &[*other])));
            if nodes.len() > 2 {
                options.push(toggle_isolation(world, *one, &nodes));
            }
        }
        let mut known = Vec::new();
        for envelope in world.network().envelopes() {
            let fingerprint = envelope.fingerprint();
            if known.contains(&fingerprint) {
                continue;
            }
            known.push(fingerprint);
            options.extend([
                Action::Drop { envelope: envelope.id },
                Action::Delay { envelope: envelope.id, by_ms: self.plan.delay_ms },
            ]);
            if envelope.over.is_none() {
                options.push(Action::Duplicate { envelope: envelope.id });
            }
        }
        let timers = world.timers().filter(|(.., timer)| !P::is_measured(world.rules(), timer));
        options.extend(timers.map(|(_, _, node, timer)| Action::Fire { node, timer }));
        let asked = earlier.iter().filter(|it| matches!(it.action, Action::Request { .. })).count() as u32;
        let indices = (0..self.rows.forms()).map(|form| self.rows.index(form, asked) as usize);
        for request in indices.filter_map(|index| self.plan.requests.get(index)) {
            let running = world.machines().filter(|(_, machine)| machine.status() == Status::Running);
            options.extend(running.map(|(node, _)| Action::Request { node, request: request.clone() }));
        }
        options.retain(|action| world.tolerates(action));
        // Options are popped from the end.
        options.reverse();
        options
    }

    /// A run with random interventions.
    fn sample(&mut self) -> Run<P> {
        self.samples += 1;
        let mut rng = Rng::new(self.plan.seed ^ self.samples << 20);
        let mut draw = |bound| rng.below(bound);
        let least = self.plan.complete_max + 1;
        let count = least + draw((self.plan.sampled_max.max(least) - least + 1) as u64) as usize;
        let mut times: Vec<u64> = (0..count).map(|_| draw(self.plan.window_ms)).collect();
        times.sort_unstable();
        let mut cursor = self.start.clone();
        let mut interventions = Vec::new();
        let start_ms = cursor.world().now_ms();
        for after_ms in times {
            while cursor.advance(start_ms + after_ms) {
                self.progress.events += 1;
            }
            let at_ms = start_ms + after_ms + 1;
            let options = self.options(cursor.world(), &interventions);
            let Some(action) = options.get(draw(options.len() as u64) as usize).cloned() else { continue };
            if cursor.take(at_ms, action.clone()).is_ok() {
                self.injected.add(cursor.world().faults_of(&action));
                interventions.push(Intervention { at_ms, action });
            }
        }
        self.new_run(cursor, interventions)
    }
}

/// Cuts the links between a node and others in both directions, or heals them if one is cut.
fn toggle_links<P: Model>(world: &World<P>, one: NodeId, others: &[NodeId]) -> Action<P> {
    let pairs = others.iter().filter(|other| **other != one).flat_map(|other| [(one, *other), (*other, one)]);
    let links: Vec<(NodeId, NodeId)> = pairs.collect();
    let is_whole = links.iter().all(|(from, to)| world.network().is_up(*from, *to));
    if is_whole { Action::Cut { links } } else { Action::Heal { links } }
}

/// Cuts a node off from all others, or heals that. Where single links are never cut, it is a partition.
fn toggle_isolation<P: Model>(world: &World<P>, one: NodeId, nodes: &[NodeId]) -> Action<P> {
    if !world.system_model().excluded.contains(FaultKind::Cut) {
        toggle_links(world, one, nodes)
    } else if world.network().cuts().any(|(from, _)| from == one) {
        Action::Merge
    } else {
        Action::Partition { groups: vec![vec![one], nodes.iter().copied().filter(|node| *node != one).collect()] }
    }
}

/// A fingerprint of everything that determines the rest of a timed run.
fn timed_fingerprint<P: Model>(cursor: &Cursor<P>) -> u64 {
    let world = cursor.world();
    let timers: Vec<_> = world.timers().map(|(due_ms, _, node, timer)| (due_ms, node, timer)).collect();
    let envelopes: Vec<_> =
        world.network().envelopes().map(|envelope| (envelope.due_ms, envelope.fingerprint())).collect();
    let generations: Vec<u32> = world.machines().map(|(_, machine)| machine.disk_generation()).collect();
    let moment = (generations, world.now_ms(), world.last_intervention_ms(), timers, envelopes);
    fingerprint_of(&(world.fingerprint(), world.network().links_fingerprint(), cursor.seen(), moment))
}
