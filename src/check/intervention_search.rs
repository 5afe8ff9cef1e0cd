//! The search over interventions: a run that goes by itself and properties come in; runs in which a few interventions
//! break one of them go out, those with the fewest first.
//!
//! Here the clock runs. So properties are judged that have time to settle, and rules that rest on clocks. First the run
//! is left alone; then one intervention is put in wherever something happens, each that can be made there; then two;
//! what lies beyond is sampled. Every run goes on until the patience of the properties is over. Whether a rule is at
//! fault is for the caller to find out: the same interventions must do no harm where it is on.

use super::CheckError;
use super::draws::Draws;
use super::visited::Visited;
use crate::info::PropertyKind;
use crate::model::Model;
use crate::node::{Demand, Finding, NodeId, Protocol, fingerprint_of};
use crate::timeline::Cursor;
use crate::world::{Action, CrashCause, Status, World};

/// What is put into a run, and for how long it is looked at.
#[derive(Clone, Debug)]
pub struct Plan<P: Model> {
    /// The ids of the properties of which none may break.
    pub properties: Vec<&'static str>,
    /// What clients ask, one after the other.
    pub requests: Vec<P::Request>,
    /// Interventions come at most so long after the start.
    pub window_ms: u64,
    /// How long a run goes on behind the last of them, beside the patience of the properties.
    pub rest_ms: u64,
    /// All runs with up to so many interventions are tried; with more of them runs are sampled.
    pub complete_max: usize,
    /// How many interventions a sampled run has at most.
    pub sampled_max: usize,
    /// What samples are drawn from.
    pub seed: u64,
    /// How much later a message arrives that is held up.
    pub delay_ms: u64,
}

impl<P: Protocol> Default for Plan<P> {
    fn default() -> Self {
        let can_fail = P::properties().iter().filter(|property| !matches!(property.demand, Demand::Serves(_)));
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

/// Something that does not happen by itself, and when.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Intervention<P: Model> {
    /// When, in milliseconds of the run's time.
    pub at_ms: u64,
    /// What is done then.
    pub action: Action<P>,
}

/// A run in which a property breaks.
#[derive(Clone, Debug)]
pub struct Failure<P: Model> {
    /// The id of the property that breaks.
    pub property: &'static str,
    /// What was done, in the order of time.
    pub interventions: Vec<Intervention<P>>,
    /// When it breaks.
    pub end_ms: u64,
}

/// How far such a search is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tried {
    /// All runs with up to so many interventions were tried; `None` before the run that is left alone was.
    pub complete: Option<usize>,
    /// How many runs were played.
    pub runs: u64,
    /// How many events all of them had.
    pub events: u64,
}

/// A search that goes on slice by slice. It never ends by itself once it samples.
pub struct Interventions<P: Model> {
    start: Cursor<P>,
    plan: Plan<P>,
    /// How long the most patient property waits.
    patience_ms: u64,
    /// Runs with so many interventions are tried now.
    count: usize,
    /// The runs that wait for their next intervention, each with one more than the one below.
    branches: Vec<Branch<P>>,
    /// The run that goes on to its end.
    running: Option<Run<P>>,
    met: Visited,
    tried: Tried,
    samples: u64,
}

#[derive(Clone)]
struct Run<P: Model> {
    cursor: Cursor<P>,
    interventions: Vec<Intervention<P>>,
    end_ms: u64,
}

/// A run with all that can be put in where it stands.
struct Branch<P: Model> {
    run: Run<P>,
    at_ms: u64,
    options: Vec<Action<P>>,
}

impl<P: Model> Interventions<P> {
    /// Begins at a frame.
    ///
    /// # Errors
    /// A property that does not exist, is already violated, or is about availability.
    pub fn new(start: &Cursor<P>, plan: Plan<P>) -> Result<Self, CheckError> {
        let mut patience_ms = 0;
        for id in &plan.properties {
            let found = start.properties().enumerate().find(|(_, (property, _))| property.id == *id);
            let (index, (property, standing)) = found.ok_or_else(|| CheckError::NoSuchProperty((*id).to_owned()))?;
            if property.kind == PropertyKind::Availability {
                return Err(CheckError::Availability(property.id));
            }
            if standing.is_broken {
                return Err(CheckError::BrokenAlready(property.id));
            }
            if property.kind == PropertyKind::Liveness {
                patience_ms =
                    start.world().all_params().map(|params| P::timeout_ms(&params, index)).fold(patience_ms, u64::max);
            }
        }
        let mut search = Self {
            start: start.clone(),
            plan,
            patience_ms,
            count: 0,
            branches: Vec::new(),
            running: None,
            met: Visited::default(),
            tried: Tried::default(),
            samples: 0,
        };
        search.running = Some(search.run(start.clone(), Vec::new()));
        Ok(search)
    }

    /// Whether one of its properties has time to settle. No other search judges those.
    pub fn is_patient(&self) -> bool {
        self.patience_ms > 0
    }

    /// How far it is.
    pub fn tried(&self) -> Tried {
        self.tried
    }

    /// Goes on for about so many events, or until a run breaks a property. Asked again, it goes on behind that run.
    pub fn advance(&mut self, events_max: u64) -> Option<Failure<P>> {
        let until = self.tried.events + events_max;
        while self.tried.events < until {
            match self.running.take() {
                Some(run) => {
                    let failure = self.go_on(run, until);
                    if failure.is_some() {
                        return failure;
                    }
                }
                None => {
                    // A slice ends even where every run fails before its first event.
                    self.tried.events += 1;
                    self.next_run();
                }
            }
        }
        None
    }

    /// A run goes on by itself, until a property breaks or there is no patience left.
    fn go_on(&mut self, mut run: Run<P>, until: u64) -> Option<Failure<P>> {
        loop {
            if let Some(property) = self.broken(&run.cursor) {
                self.tried.runs += 1;
                let end_ms = run.cursor.world().now_ms();
                return Some(Failure { property, interventions: run.interventions, end_ms });
            }
            if self.tried.events >= until {
                self.running = Some(run);
                return None;
            }
            self.tried.events += 1;
            if !run.cursor.go_on(run.end_ms) {
                self.tried.runs += 1;
                return None;
            }
        }
    }

    fn broken(&self, cursor: &Cursor<P>) -> Option<&'static str> {
        let (property, _) = cursor
            .properties()
            .find(|(property, standing)| standing.is_broken && self.plan.properties.contains(&property.id))?;
        Some(property.id)
    }

    /// A run that goes on until nobody needs to have patience any more.
    fn run(&self, cursor: Cursor<P>, interventions: Vec<Intervention<P>>) -> Run<P> {
        // What breaks late may have begun to fail when the patience after the intervention was nearly over.
        let end_ms = cursor.world().now_ms() + 2 * self.patience_ms + self.plan.rest_ms;
        Run { cursor, interventions, end_ms }
    }

    /// Finds the next run to try.
    fn next_run(&mut self) {
        if self.branches.is_empty() {
            if self.count <= self.plan.complete_max {
                self.tried.complete = Some(self.count);
                self.count += 1;
            }
            if self.count > self.plan.complete_max {
                self.running = Some(self.sample());
                return;
            }
            self.met = Visited::default();
            let run = self.run(self.start.clone(), Vec::new());
            self.branches.push(Branch { run, at_ms: 0, options: Vec::new() });
        }
        let Some(mut branch) = self.branches.pop() else { return };
        let Some(action) = branch.options.pop() else {
            if self.move_on(&mut branch) {
                self.branches.push(branch);
            }
            return;
        };
        let next = self.put_in(&branch.run, branch.at_ms, action);
        self.branches.push(branch);
        let Some(run) = next else { return };
        if run.interventions.len() == self.count {
            self.running = Some(run);
        } else {
            self.branches.push(Branch { run, at_ms: 0, options: Vec::new() });
        }
    }

    /// A run moves on to the next time at which something can be put in. `false`: there is none.
    fn move_on(&mut self, branch: &mut Branch<P>) -> bool {
        let cursor = &mut branch.run.cursor;
        let last_ms = self.start.world().now_ms() + self.plan.window_ms;
        let now_ms = cursor.world().now_ms();
        while let Some(next_ms) = cursor.next_ms().filter(|next_ms| *next_ms <= last_ms) {
            if next_ms > now_ms.max(branch.at_ms) {
                (branch.at_ms, branch.options) = (next_ms, self.options(cursor.world()));
                return true;
            }
            self.tried.events += 1;
            cursor.go_on(next_ms);
        }
        // Where nothing happens by itself any more, one moment stands for all that are left.
        let is_quiet = branch.at_ms == 0 && now_ms < last_ms;
        if is_quiet {
            (branch.at_ms, branch.options) = (now_ms + 1, self.options(cursor.world()));
        }
        is_quiet
    }

    /// The run after an intervention; `None` if it cannot be made, or comes to what was tried already.
    fn put_in(&mut self, run: &Run<P>, at_ms: u64, action: Action<P>) -> Option<Run<P>> {
        let mut cursor = run.cursor.clone();
        cursor.take(at_ms, action.clone()).ok()?;
        let mut interventions = run.interventions.clone();
        interventions.push(Intervention { at_ms, action });
        // Since when a property fails is no part of the fingerprint.
        let fails = cursor.properties().any(|(property, standing)| {
            matches!(standing.finding, Finding::Broken { .. }) && self.plan.properties.contains(&property.id)
        });
        let is_new = fails || self.met.insert(fingerprint_of(&(interventions.len(), moment_print(&cursor))));
        is_new.then(|| self.run(cursor, interventions))
    }

    /// All that can be put in now.
    fn options(&self, world: &World<P>) -> Vec<Action<P>> {
        let mut options = Vec::new();
        for (node, machine) in world.machines() {
            match machine.status() {
                Status::Running => options.extend([
                    Action::Crash { node, cause: CrashCause::Ordered },
                    Action::Leave { node },
                    Action::Pause { node },
                ]),
                Status::Paused => options.push(Action::Resume { node }),
                Status::Crashed => options.push(Action::Restart { node }),
                Status::Left => continue,
            }
        }
        let nodes: Vec<NodeId> = world.roster().ids().collect();
        for (place, one) in nodes.iter().enumerate() {
            options.extend(nodes[place + 1..].iter().map(|other| links(world, *one, &[*other])));
            if nodes.len() > 2 {
                options.push(links(world, *one, &nodes));
            }
        }
        let mut known = Vec::new();
        for envelope in world.network().envelopes() {
            let print = envelope.fingerprint();
            if known.contains(&print) {
                continue;
            }
            known.push(print);
            options.extend([
                Action::Drop { envelope: envelope.id },
                Action::Delay { envelope: envelope.id, by_ms: self.plan.delay_ms },
            ]);
            if envelope.over.is_none() {
                options.push(Action::Duplicate { envelope: envelope.id });
            }
        }
        let timers = world.alarms().filter(|(.., timer)| !P::is_measured(world.rules(), timer));
        options.extend(timers.map(|(_, _, node, timer)| Action::Fire { node, timer }));
        for request in &self.plan.requests {
            let running = world.machines().filter(|(_, machine)| machine.status() == Status::Running);
            options.extend(running.map(|(node, _)| Action::Request { node, request: request.clone() }));
        }
        // The last is tried first.
        options.reverse();
        options
    }

    /// A run with interventions at random.
    fn sample(&mut self) -> Run<P> {
        self.samples += 1;
        let mut draws = Draws::new(self.plan.seed ^ self.samples << 20);
        let mut draw = |bound| draws.below(bound);
        let least = self.plan.complete_max + 1;
        let count = least + draw((self.plan.sampled_max.max(least) - least + 1) as u64) as usize;
        let mut times: Vec<u64> = (0..count).map(|_| draw(self.plan.window_ms)).collect();
        times.sort_unstable();
        let (mut cursor, mut interventions) = (self.start.clone(), Vec::new());
        let start_ms = cursor.world().now_ms();
        for after_ms in times {
            while cursor.go_on(start_ms + after_ms) {
                self.tried.events += 1;
            }
            let at_ms = start_ms + after_ms + 1;
            let options = self.options(cursor.world());
            let Some(action) = options.get(draw(options.len() as u64) as usize).cloned() else { continue };
            if cursor.take(at_ms, action.clone()).is_ok() {
                interventions.push(Intervention { at_ms, action });
            }
        }
        self.run(cursor, interventions)
    }
}

/// Cuts the links of a node with others both ways, or heals them if one is cut.
fn links<P: Model>(world: &World<P>, one: NodeId, others: &[NodeId]) -> Action<P> {
    let pairs = others.iter().filter(|other| **other != one).flat_map(|other| [(one, *other), (*other, one)]);
    let links: Vec<(NodeId, NodeId)> = pairs.collect();
    let is_whole = links.iter().all(|(from, to)| world.network().is_up(*from, *to));
    if is_whole { Action::Cut { links } } else { Action::Heal { links } }
}

/// What decides over all that a run will do.
fn moment_print<P: Model>(cursor: &Cursor<P>) -> u64 {
    let world = cursor.world();
    let alarms: Vec<_> = world.alarms().map(|(due_ms, _, node, timer)| (due_ms, node, timer)).collect();
    let envelopes: Vec<_> =
        world.network().envelopes().map(|envelope| (envelope.due_ms, envelope.fingerprint())).collect();
    let moment = (world.now_ms(), world.disturbed_ms(), alarms, envelopes);
    fingerprint_of(&(world.fingerprint(), world.network().links_fingerprint(), cursor.seen(), moment))
}
