//! Plays a [`Variation`] of the failing run, and reports whether it has the failure.
//!
//! A WASI program is slow to replay, so its liveness failures get fewer steps. Such a rerun stops early once no fault
//! is left, the property holds, and too little time remains for it to be violated.

use std::sync::Arc;

use super::Fuel;
use super::acts::fault_noun;
use super::failure::{Failure, Found, Test};
use super::record::{Fork, Kind, Past, RECORDS_MAX, Record, SLOW_WITH_CELLS_MAX, WITH_CELLS_MAX, kind_of};
use super::statement::{Stretch, Variation};
use crate::erased::{Erased, Value};
use crate::model::Model;
use crate::network::{Envelope, EnvelopeId};
use crate::node::{Context, Finding, Roster};
use crate::scenario::{Claim, Expectation, Scenario, When, config_warnings, offending_cells};
use crate::schedule::earliest;
use crate::timeline::{Cursor, Timeline};
use crate::world::{Action, NodeInput, Step, World};

/// The number of steps for all reruns of one explanation. A plug-in's steps are much slower.
const STEPS_MAX: usize = 50_000;
const PLUGIN_STEPS_MAX: usize = 8_000;
const SLOW_STEPS_MAX: usize = 3_000;
/// A rerun of a slow wait goes on for this share of the property's timeout longer than it has to. That gives further
/// requests the time to show that the cluster is stuck all the same.
const PROBATION_SHARE: u64 = 4;
/// A rerun goes on for this long after a violation, so that one that is only delayed does not count as prevented.
const MARGIN_MS: u64 = 2_000;
/// After that it goes on towards the end of the script, with this share of all steps.
const OVERTIME_SHARE: usize = 25;
/// The search for the turning point needs more reruns than the rest, so it has this many times the steps.
const STRETCH_STEPS_FACTOR: usize = 4;

/// What a variation has shown.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Outcome {
    /// It does not have the failure up to this time.
    Holds {
        until_ms: u64,
        /// Whether the script's other lines play as they are written, apart from repairs with nothing to repair.
        is_as_scripted: bool,
    },
    /// It has the failure. What an assertion about one moment rules out may happen at another time.
    Fails,
    /// It violates the same invariant, but much later, or with other nodes or values.
    FailsOtherwise,
    /// The steps have run out, or the property could not be checked.
    Unknown,
}

/// A variation that does not have the failure, with its steps.
pub(super) struct GoodRun {
    pub variation: Variation,
    pub records: Vec<Record>,
    /// The configuration warnings at its end.
    pub warnings: Vec<String>,
    /// Its nodes at its end.
    pub roster: Arc<Roster>,
}

/// A moment between two steps: a time, and the number of scheduled events that have happened at that time.
#[derive(Clone, Copy, Default, PartialEq, PartialOrd)]
struct Moment {
    ms: u64,
    events: usize,
}

impl Moment {
    /// The moment just before the next event, which is due at `ms`.
    fn at(self, ms: u64) -> Self {
        if ms == self.ms { self } else { Self { ms, events: 0 } }
    }
}

/// A scripted or manual action of the failing run.
struct Scripted {
    frame: usize,
    moment: Moment,
    words: Arc<str>,
    is_fault: bool,
    kind: Kind,
    /// Whether the script places it by its frame, which shifts when an earlier line is deleted.
    is_framed: bool,
}

pub(super) struct Reruns<'a> {
    pub scenario: &'a Scenario,
    pub failure: &'a Failure,
    pub past: &'a Past,
    pub fuel: &'a Fuel,
    /// Actions with which a rerun from frame 0 begins.
    pub prelude: Vec<Action<Erased>>,
    pub withheld: Option<Withheld>,
    /// A message that arrives in spite of the cut or the trap that has lost it.
    pub spared: Option<&'a Envelope<Value>>,
    script: Vec<Scripted>,
    /// A rerun has to reach this time in order to hold.
    pub required_ms: u64,
    /// It is played no further than this.
    end_ms: u64,
    overtime_steps: usize,
    steps_left: usize,
}

impl<'a> Reruns<'a> {
    pub fn new(
        scenario: &'a Scenario,
        timeline: &Timeline<Erased>,
        failure: &'a Failure,
        past: &'a Past,
        fuel: &'a Fuel,
    ) -> Self {
        let margin_ms = failure.at_ms().saturating_add(MARGIN_MS);
        let script_end_ms = scenario.run_ms.unwrap_or(margin_ms).max(failure.at_ms());
        let mut end_ms = script_end_ms;
        let mut required_ms = margin_ms;
        // A shrunk script ends with its violation. If the scheduler caused that, it may only come a little later.
        let is_scheduled = past.records.last().is_some_and(|last| !last.is_ordered);
        if matches!(failure.test, Test::Safety(_)) && is_scheduled {
            end_ms = end_ms.max(margin_ms);
        }
        if let Test::Assertion(failed) = &failure.test {
            end_ms = failed.last_ms().unwrap_or(scenario.end_ms()).max(failure.at_ms());
            let is_counted = matches!(failed.claim, Claim::Count { .. } | Claim::Notes { .. });
            if is_counted || !matches!(failed.when, When::During(..)) {
                required_ms = end_ms;
            }
        }
        let mut script = Vec::new();
        let mut moment = Moment::default();
        for frame in 1..=timeline.branch().last() {
            let Some(entry) = timeline.entry(frame).filter(|entry| entry.at_ms <= end_ms) else { break };
            moment = moment.at(entry.at_ms);
            match &entry.line {
                Some(line) => {
                    let kind = kind_of(&entry.action, &failure.world);
                    let is_fault = kind == Kind::Fault && fault_noun(&entry.action).is_some();
                    let is_framed = line.planned.is_none() && scenario.line_of(line, frame).is_some();
                    script.push(Scripted { frame, moment, words: line.words.clone(), is_fault, kind, is_framed });
                }
                None => moment.events += 1,
            }
        }
        let steps_left = match failure.info.loaded {
            Some(_) if failure.is_slow_wait() => SLOW_STEPS_MAX,
            Some(_) => PLUGIN_STEPS_MAX,
            None => STEPS_MAX,
        };
        let required_ms = required_ms.min(end_ms);
        let overtime_steps = steps_left / OVERTIME_SHARE;
        Self {
            scenario,
            failure,
            past,
            fuel,
            prelude: Vec::new(),
            withheld: None,
            spared: None,
            script,
            required_ms,
            end_ms,
            overtime_steps,
            steps_left,
        }
    }

    /// The same for stretches. These go on after the end of a shrunk script, because a fix that only puts off the
    /// violating step would seem to prevent it.
    pub fn for_stretches(mut self) -> Self {
        if matches!(self.failure.test, Test::Safety(_)) {
            self.required_ms = self.failure.at_ms().saturating_add(MARGIN_MS);
            self.end_ms = self.end_ms.max(self.required_ms);
        }
        self.steps_left *= STRETCH_STEPS_FACTOR;
        self
    }

    /// The variation that has a fix only in these steps.
    pub fn during(&self, stretch: Stretch, fix: &Variation) -> Variation {
        let from_frame = self.fork_at(stretch.first_frame - 1).cursor.position().frame;
        Variation { from_frame, stretch: Some(stretch), ..fix.clone() }
    }

    /// Whether a variation is free of the failure, if that is known. A cluster that has not recovered by the end has it.
    pub async fn holds(&mut self, variation: &Variation) -> Option<bool> {
        match self.outcome(variation).await {
            Outcome::Holds { .. } => Some(true),
            Outcome::Unknown if self.steps_left == 0 || !matches!(self.failure.test, Test::Liveness(_)) => None,
            _ => Some(false),
        }
    }

    /// The frames of the scripted and manual faults up to the failure.
    pub fn faults(&self) -> Vec<usize> {
        self.script
            .iter()
            .filter(|line| line.is_fault && line.frame <= self.failure.frame)
            .map(|line| line.frame)
            .collect()
    }

    /// The variation that leaves out these actions, from the last fork before them.
    pub fn without(&self, omitted: Vec<usize>) -> Variation {
        let first = omitted.iter().copied().min().unwrap_or(1);
        let from_frame = self.fork_at(first - 1).cursor.position().frame;
        Variation { from_frame, omitted, ..Variation::default() }
    }

    /// The variation that changes nothing, from the last fork before a frame.
    pub fn unchanged_from(&self, frame: usize) -> Variation {
        Variation { from_frame: self.fork_at(frame - 1).cursor.position().frame, ..Variation::default() }
    }

    fn fork_at(&self, frame: usize) -> &'a Fork {
        let forks = &self.past.forks;
        &forks[forks.partition_point(|fork| fork.cursor.position().frame <= frame) - 1]
    }

    pub async fn outcome(&mut self, variation: &Variation) -> Outcome {
        let mut steps_left = self.steps_left;
        let outcome = self.play(variation, &mut steps_left, None).await;
        self.steps_left = steps_left;
        outcome.unwrap_or(Outcome::Unknown)
    }

    /// Records a variation, if it holds. It has steps of its own, so that the search for it cannot have used them up.
    pub async fn good_run(&self, variation: Variation) -> Option<GoodRun> {
        let roster = Arc::clone(&self.failure.names);
        let mut run = GoodRun { variation: variation.clone(), records: Vec::new(), warnings: Vec::new(), roster };
        let mut steps_left = if self.failure.is_slow_wait() { SLOW_STEPS_MAX } else { RECORDS_MAX };
        let Outcome::Holds { until_ms, .. } = self.play(&variation, &mut steps_left, Some(&mut run)).await? else {
            return None;
        };
        run.variation.until_ms = until_ms;
        Some(run)
    }

    async fn play(
        &self,
        variation: &Variation,
        steps_left: &mut usize,
        mut recorded: Option<&mut GoodRun>,
    ) -> Option<Outcome> {
        let Fork { mut cursor, mut judge, mut recorder } = self.fork_at(variation.from_frame).clone();
        let first_frame = variation.stretch.map_or(0, |stretch| stretch.first_frame);
        for &(rule, on) in variation.switches.iter().filter(|_| variation.stretch.is_none()) {
            cursor.switch_rule(rule, on).ok()?;
        }
        if let Some(envelope) = self.spared {
            cursor.spare(envelope);
        }
        for action in &self.prelude {
            cursor.take(0, action.clone()).ok()?;
        }
        let later = &self.script[self.script.partition_point(|line| line.frame <= variation.from_frame)..];
        // A fork other than frame 0 is just before a scripted action.
        let first = later.first().filter(|line| line.frame == variation.from_frame + 1);
        let moment = first.map_or(Moment::default(), |line| line.moment);
        let mut player = Player {
            scenario: self.scenario,
            variation,
            script: later,
            moment,
            end_ms: self.end_ms,
            is_as_scripted: true,
        };
        let mut overtime_steps = self.overtime_steps;
        let mut until_ms = self.end_ms;
        let mut has_recovered = false;
        let mut was_elsewhere = false;
        let mut relapse = Relapse::of(self.failure, variation);
        let is_slow = self.failure.is_slow_wait();
        let mut cells_left = if is_slow { SLOW_WITH_CELLS_MAX } else { WITH_CELLS_MAX };
        loop {
            if is_slow && self.has_recovered_in_time(&cursor, &player) {
                until_ms = self.required_ms;
                break;
            }
            let Some((at_ms, action)) = player.next(cursor.world()) else { break };
            let action = match action {
                Action::Deliver { envelope } if self.withheld.is_some_and(|it| it.covers(&cursor, envelope)) => {
                    Action::Drop { envelope }
                }
                action => action,
            };
            self.fuel.spend().await;
            if at_ms > self.required_ms {
                if overtime_steps == 0 || *steps_left == 0 {
                    until_ms = at_ms - 1;
                    break;
                }
                overtime_steps -= 1;
            }
            *steps_left = steps_left.checked_sub(1)?;
            has_recovered |=
                at_ms > self.failure.at_ms() && (self.is_live(&cursor) || self.is_elsewhere(&cursor, variation));
            let is_shared = cursor.position().frame + 1 < first_frame;
            // The recorder has to see each crash.
            let is_recorded = recorded.is_some() && (!is_shared || kind_of(&action, cursor.world()) != Kind::Step);
            let has_cells = is_recorded && cells_left > 0;
            let before = has_cells.then(|| cursor.world().clone());
            if !take(&mut cursor, at_ms, action, variation) {
                continue;
            }
            judge.see(&cursor);
            let is_elsewhere = self.is_elsewhere(&cursor, variation);
            if at_ms <= self.failure.at_ms() {
                was_elsewhere = is_elsewhere;
            }
            if let Some(relapse) = &mut relapse {
                relapse.see(&cursor);
            }
            if is_recorded && let Some(run) = &mut recorded {
                // Only a step that the property can see may be the one that is awaited.
                let before = before.filter(|_| !is_slow || cursor.step().is_some_and(Step::needs_check));
                cells_left -= usize::from(before.is_some() && !is_shared);
                run.records.push(recorder.record(before.as_ref(), &cursor, self.failure));
            }
            if let Test::Safety(index) | Test::Liveness(index) = self.failure.test
                && cursor.statuses()[index].is_broken
                && !is_shared
                && !is_elsewhere
            {
                let is_same = |found: Found| at_ms <= self.required_ms && found.words == self.failure.found.words;
                // What a liveness property finds is only the latest symptom.
                let is_same = matches!(self.failure.test, Test::Liveness(_))
                    || Found::by_property(index, &cursor, &self.failure.info).is_some_and(is_same);
                return Some(if is_same { Outcome::Fails } else { Outcome::FailsOtherwise });
            }
        }
        judge.close(&cursor);
        if let Some(run) = recorded {
            let mut switched = cursor.clone();
            for &(rule, on) in &variation.switches {
                switched.switch_rule(rule, on).ok()?;
            }
            run.warnings = config_warnings(switched.world());
            run.roster = Arc::clone(cursor.world().roster());
        }
        let holds = Some(Outcome::Holds { until_ms, is_as_scripted: player.is_as_scripted });
        match self.failure.test {
            Test::Safety(_) | Test::Liveness(_) if self.is_elsewhere(&cursor, variation) => holds,
            Test::Assertion(_) if was_elsewhere => holds,
            Test::Safety(index) if !matches!(cursor.statuses()[index].finding, Finding::Holds) => None,
            Test::Liveness(_) if !has_recovered && !self.is_live(&cursor) => None,
            Test::Assertion(_) if judge.outcome().status != "holds" => Some(Outcome::Fails),
            _ if self.moves(relapse.as_mut(), &mut cursor).await => Some(Outcome::Fails),
            _ => holds,
        }
    }

    /// Whether the property finds something that does not count, by [`Variation::only_at`].
    fn is_elsewhere(&self, here: &Cursor<Erased>, variation: &Variation) -> bool {
        let finding = self.failure.found.property.map(|index| &here.statuses()[index].finding);
        let Some(Finding::Broken { cells, .. }) = finding else { return false };
        variation.only_at.iter().any(|node| cells.iter().all(|(marked, _)| marked != node))
    }

    /// Whether a variation that has been played up to the moment of an assertion has its failure at another time. A
    /// property is watched for a little longer, since it is meant to last.
    async fn moves(&self, relapse: Option<&mut Relapse<'_>>, cursor: &mut Cursor<Erased>) -> bool {
        let Some(relapse) = relapse else { return false };
        let is_lasting = matches!(relapse.assertion.claim, Claim::Property(_));
        let until_ms = self.end_ms.saturating_add(MARGIN_MS);
        for _ in 0..self.overtime_steps {
            let Some(event) = earliest(cursor.world()).filter(|it| is_lasting && it.due_ms <= until_ms) else { break };
            self.fuel.spend().await;
            if cursor.take(event.due_ms, event.action).is_err() || cursor.step().is_some_and(Step::is_from_outside) {
                break;
            }
            relapse.see(cursor);
        }
        // What goes wrong soon after a fault or a repair is its aftermath.
        relapse.last_ms.is_some_and(|ms| ms > relapse.quiet_from_ms.midpoint(self.end_ms))
    }

    /// Whether the liveness property holds so late that its timeout cannot expire before the required time. No later line
    /// may change that timeout.
    fn has_recovered_in_time(&self, here: &Cursor<Erased>, player: &Player<'_>) -> bool {
        let Test::Liveness(index) = self.failure.test else { return false };
        let world = here.world();
        let is_harmless =
            |line: &Scripted| line.kind == Kind::Request || player.variation.omitted.contains(&line.frame);
        let timeout_ms = || world.shortest_timeout_ms(index);
        self.is_live(here)
            && world.now_ms().saturating_add(timeout_ms() - timeout_ms() / PROBATION_SHARE) >= self.required_ms
            && player.script.iter().all(is_harmless)
    }

    /// Whether the failure is one of liveness, and its property holds here.
    fn is_live(&self, here: &Cursor<Erased>) -> bool {
        matches!(self.failure.test, Test::Liveness(index) if matches!(here.statuses()[index].finding, Finding::Holds))
    }
}

/// A message that is lost instead of delivered.
#[derive(Clone, Copy)]
pub(super) struct Withheld {
    /// The frame of its delivery.
    pub frame: usize,
    /// Its fingerprint, if all later copies of it are lost too.
    pub copies: Option<u64>,
}

impl Withheld {
    fn covers(self, here: &Cursor<Erased>, id: EnvelopeId) -> bool {
        let frame = here.position().frame + 1;
        let is_copy = || here.world().network().envelope(id).is_some_and(|it| Some(it.fingerprint()) == self.copies);
        frame == self.frame || (frame > self.frame && is_copy())
    }
}

/// A node's context with the rules of a variation.
pub(super) fn with_switches(ctx: &Context<Erased>, variation: &Variation) -> Context<Erased> {
    let mut ctx = ctx.clone();
    for &(rule, on) in &variation.switches {
        Erased::switch(&mut ctx.rules, rule, on);
    }
    ctx
}

/// Takes a step of a variation. Returns whether that was possible.
fn take(cursor: &mut Cursor<Erased>, at_ms: u64, action: Action<Erased>, variation: &Variation) -> bool {
    let frame = cursor.position().frame + 1;
    let stretch =
        variation.stretch.filter(|it| (it.first_frame..=it.last_frame).contains(&frame) && at_ms <= it.last_ms);
    let Some(stretch) = stretch.filter(|it| it.except != Some(frame)) else {
        return cursor.take(at_ms, action).is_ok();
    };
    if variation.is_reseeded && frame == stretch.first_frame {
        cursor.reseed(!(frame as u64));
    }
    let mut run = |ctx: &Context<Erased>, input: NodeInput<Erased>| input.pass(&with_switches(ctx, variation));
    cursor.take_with(at_ms, action, &mut run).is_ok()
}

/// Watches whether the claim of an assertion about one moment turns false by itself. If a failure comes and goes, leaving
/// out a fault may only shift it away from that moment.
struct Relapse<'a> {
    assertion: &'a Expectation,
    /// The time of the last fault or repair.
    quiet_from_ms: u64,
    is_true: bool,
    /// When the claim last turned false.
    last_ms: Option<u64>,
}

impl<'a> Relapse<'a> {
    /// `None` unless the variation leaves out a fault, and the failure is that of such an assertion.
    fn of(failure: &'a Failure, variation: &Variation) -> Option<Self> {
        let Test::Assertion(assertion) = &failure.test else { return None };
        let is_of_state = match assertion.claim {
            Claim::Property(_) => !assertion.is_negated,
            Claim::Cell { .. } => true,
            _ => false,
        };
        let is_watched = is_of_state && matches!(assertion.when, When::At(_) | When::End);
        let relapse = Self { assertion, quiet_from_ms: 0, is_true: false, last_ms: None };
        (is_watched && !variation.omitted.is_empty()).then_some(relapse)
    }

    fn see(&mut self, here: &Cursor<Erased>) {
        let Some(step) = here.step() else { return };
        let is_true = match self.assertion.claim {
            Claim::Property(index) => matches!(here.statuses()[index].reported(), Finding::Holds),
            _ if step.needs_check() => offending_cells(self.assertion, here.world()).is_empty(),
            _ => self.is_true,
        };
        if step.is_from_outside() {
            self.quiet_from_ms = step.at_ms;
            self.last_ms = None;
        } else if self.is_true && !is_true {
            self.last_ms = Some(step.at_ms);
        }
        self.is_true = is_true;
    }
}

/// Interleaves the scheduled events of a variation with the actions of the script.
struct Player<'a> {
    scenario: &'a Scenario,
    variation: &'a Variation,
    /// The actions that are still to come.
    script: &'a [Scripted],
    moment: Moment,
    end_ms: u64,
    /// See [`Outcome::Holds`].
    is_as_scripted: bool,
}

impl Player<'_> {
    /// The next action and its time. A scripted one that has become impossible is skipped.
    fn next(&mut self, world: &World<Erased>) -> Option<(u64, Action<Erased>)> {
        loop {
            let limit = self.script.first().map_or(Moment { ms: self.end_ms, events: usize::MAX }, |line| line.moment);
            if let Some(event) = earliest(world).filter(|event| self.moment.at(event.due_ms) < limit) {
                self.moment = self.moment.at(event.due_ms);
                self.moment.events += 1;
                return Some((event.due_ms, event.action));
            }
            let line = self.script.split_off_first()?;
            if self.variation.omitted.contains(&line.frame) {
                continue;
            }
            self.is_as_scripted &= !line.is_framed;
            match self.scenario.read_line(world, &line.words) {
                Ok(Action::Switch { rule, .. })
                    if self.variation.stretch.is_none()
                        && self.variation.switches.iter().any(|(own, _)| *own == rule) => {}
                Ok(action) if world.check(&action).is_ok() => {
                    return Some((line.moment.ms.max(world.now_ms()), action));
                }
                _ => self.is_as_scripted &= line.kind == Kind::Repair,
            }
        }
    }
}
