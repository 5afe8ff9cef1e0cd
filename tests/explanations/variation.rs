//! Plays a [`Variation`] of a run as its documentation defines it, and reports whether it has the run's failure.

use consensus_lab::node::{Context, Finding, NodeId};
use consensus_lab_api::erased::Erased;
use consensus_lab_api::model::Model;
use consensus_lab_engine::lab::chain_statement::Variation;
use consensus_lab_engine::scenario::{Claim, Expectation, Judge, When};
use consensus_lab_sim::schedule::earliest;
use consensus_lab_sim::timeline::{Cursor, FRAMES_MAX};
use consensus_lab_sim::world::{Action, NodeInput};

use crate::history::History;
use crate::run::{Run, SEED};

/// What fails, by its index.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Failure {
    Property(usize),
    Assertion(usize),
}

pub struct Replay {
    pub history: History,
    pub has_failure: bool,
}

/// The time by which an assertion is decided, if a time decides it and not a step.
pub fn deadline_ms(assertion: &Expectation, end_ms: u64) -> u64 {
    let is_count = matches!(assertion.claim, Claim::Count { .. } | Claim::Notes { .. });
    match assertion.when {
        When::During(_, until_ms) if is_count => until_ms.unwrap_or(end_ms),
        _ if is_count => end_ms,
        When::End => end_ms,
        When::At(at_ms) | When::By(at_ms) | When::During(at_ms, _) => at_ms,
    }
}

pub fn replay(run: &Run, variation: &Variation, failure: Failure) -> Replay {
    Player::new(run, variation, failure).play()
}

/// The nodes that a property marks at this time, unless it holds.
pub fn marked(history: &History, property: usize, at_ms: u64) -> Option<Vec<NodeId>> {
    nodes_of(&history.all().iter().rfind(|frame| frame.step.at_ms <= at_ms)?.properties[property].finding)
}

fn nodes_of(finding: &Finding<Erased>) -> Option<Vec<NodeId>> {
    let Finding::Broken { cells, .. } = finding else { return None };
    Some(cells.iter().map(|(node, _)| *node).collect())
}

struct Player<'a> {
    run: &'a Run,
    variation: &'a Variation,
    failure: Failure,
    cursor: Cursor<Erased>,
    judge: Judge,
    events: EventCount,
    replay: Replay,
}

/// Counts the scheduled events of the latest millisecond that had any.
#[derive(Default)]
struct EventCount {
    at_ms: u64,
    count: usize,
}

impl EventCount {
    fn add(&mut self, at_ms: u64) {
        self.count = self.at(at_ms) + 1;
        self.at_ms = at_ms;
    }

    fn at(&self, at_ms: u64) -> usize {
        if self.at_ms == at_ms { self.count } else { 0 }
    }
}

impl<'a> Player<'a> {
    fn new(run: &'a Run, variation: &'a Variation, failure: Failure) -> Self {
        let scenario = &run.scenario;
        let cursor = Cursor::begin(scenario.beginning(scenario.seed.unwrap_or(SEED)).expect("the script is valid"));
        let replay = Replay { history: History::new(cursor.world()), has_failure: false };
        Self { run, variation, failure, cursor, judge: Judge::new(scenario), events: EventCount::default(), replay }
    }

    fn play(mut self) -> Replay {
        let Self { run, variation, .. } = self;
        let until_ms = match self.failure {
            Failure::Property(_) => variation.until_ms,
            Failure::Assertion(index) => {
                variation.until_ms.max(deadline_ms(&run.scenario.expectations[index], run.scenario.end_ms()))
            }
        };
        for entry in run.entries.iter().take(variation.from_frame) {
            self.take(entry.at_ms, entry.action.clone());
            if entry.line.is_none() {
                self.events.add(entry.at_ms);
            }
        }
        // A property may have been violated and restored before the two runs part.
        self.replay.has_failure = self.is_violated();
        for &(rule, on) in variation.switches.iter().filter(|_| variation.stretch.is_none()) {
            self.take(self.cursor.world().now_ms(), Action::Switch { rule, on });
        }

        let mut original_events = EventCount::default();
        for (frame, entry) in (1..).zip(&run.entries) {
            let Some(line) = &entry.line else {
                original_events.add(entry.at_ms);
                continue;
            };
            if frame <= variation.from_frame || variation.omitted.contains(&frame) || entry.at_ms > until_ms {
                continue;
            }
            self.run_events(entry.at_ms, original_events.at(entry.at_ms));
            if let Ok(action) = run.scenario.read_line(self.cursor.world(), &line.words)
                && (variation.stretch.is_some() || !switches_any(&action, variation))
            {
                self.take(entry.at_ms, action);
            }
        }
        self.run_events(until_ms, usize::MAX);

        if let Failure::Assertion(index) = self.failure {
            self.judge.close(&self.cursor);
            self.replay.has_failure = self.judge.outcome().expectations[index].status == "broken";
        }
        self.replay
    }

    /// Takes the scheduled events before `at_ms`, and those at that time until it has had `count` of them.
    fn run_events(&mut self, at_ms: u64, count: usize) {
        while let Some(event) = earliest(self.cursor.world())
            && (event.due_ms < at_ms || (event.due_ms == at_ms && self.events.at(at_ms) < count))
            && self.cursor.position().frame < FRAMES_MAX
        {
            self.events.add(event.due_ms);
            self.take(event.due_ms, event.action);
        }
    }

    /// Takes a step, unless it is impossible.
    fn take(&mut self, at_ms: u64, action: Action<Erased>) {
        let (variation, frame) = (self.variation, self.cursor.position().frame + 1);
        let has_fix = variation.stretch.is_some_and(|it| {
            it.first_frame <= frame && frame <= it.last_frame && at_ms <= it.last_ms && it.except != Some(frame)
        });
        let mut run = |ctx: &Context<Erased>, input: NodeInput<Erased>| {
            let mut ctx = ctx.clone();
            for &(rule, on) in variation.switches.iter().filter(|_| has_fix) {
                Erased::switch(&mut ctx.rules, rule, on);
            }
            input.pass(&ctx)
        };
        if self.cursor.take_with(at_ms, action, &mut run).is_err() {
            return;
        }
        match self.failure {
            Failure::Property(_) => self.replay.has_failure |= self.is_violated(),
            Failure::Assertion(_) => self.judge.see(&self.cursor),
        }
        self.replay.history.push(&self.cursor);
    }

    fn is_violated(&self) -> bool {
        let Failure::Property(index) = self.failure else { return false };
        let status = &self.cursor.statuses()[index];
        let nodes = nodes_of(&status.finding).unwrap_or_default();
        status.is_broken
            && self.variation.only_at.iter().all(|node| nodes.contains(node))
            && self.variation.stretch.is_none_or(|it| it.first_frame <= self.cursor.position().frame)
    }
}

fn switches_any(action: &Action<Erased>, variation: &Variation) -> bool {
    match action {
        Action::Switch { rule, .. } => variation.switches.iter().any(|(switched, _)| switched == rule),
        Action::Settings { settings } => settings.iter().any(|setting| switches_any(setting, variation)),
        _ => false,
    }
}
