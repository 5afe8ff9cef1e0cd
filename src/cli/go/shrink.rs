//! Shrinks a failing run: first its plan, which adapts when a part is missing, and then the lines of its script.

use consensus_lab_check::shrink;

use super::plan::{Move, Network, Plan};
use super::play::{Record, Script, Stage, replay};
use super::tester::{Trial, carry_out};

/// The work is counted in frames, so that the result is the same on any machine that finishes in time.
const PLAN_FRAMES_MAX: u64 = 40_000;
const SCRIPT_FRAMES_MAX: u64 = 15_000;
/// About what it costs to start the servers of a run.
const START_FRAMES: u64 = 150;
/// Other seeds are tried only for a script with more actions than this.
const SHORT_LINES: usize = 6;
/// The work on a script with more actions than this is not counted.
const LONG_LINES: usize = 16;
const ROUNDS_MAX: u64 = 12;

/// Each makes a setting milder.
const SIMPLIFICATIONS: [fn(&mut Plan); 9] = [
    |plan| plan.stalls = 0,
    |plan| plan.network = Network::Reliable,
    |plan| plan.network = plan.network.min(Network::Reordering),
    |plan| plan.snapshot_every = 0,
    |plan| plan.snapshot_every = plan.snapshot_every.min(3),
    |plan| plan.call_timeout_ms = 0,
    |plan| {
        let fewer = (std::mem::replace(&mut plan.nodes, 3) - 3) / 2;
        for step in &mut plan.moves {
            if let Move::Split { companions, .. } = step {
                *companions = companions.saturating_sub(fewer);
            }
        }
    },
    |plan| limit_commands(plan, 1),
    |plan| limit_commands(plan, 3),
];

fn limit_commands(plan: &mut Plan, count_max: u64) {
    for step in &mut plan.moves {
        if let Move::Submit { count, .. } = step {
            *count = count_max.min(*count);
        }
    }
}

struct Shrinker<'a> {
    stage: Stage<'a>,
    best: Trial,
    frames_left: u64,
    tries: u64,
}

/// `stages` stop the work on the plan, and that on the script.
pub fn shrunk(stages: [Stage<'_>; 2], failing: Trial) -> Trial {
    let mut shrinker = Shrinker { stage: stages[0], best: failing, frames_left: PLAN_FRAMES_MAX, tries: 0 };
    for round in 0..ROUNDS_MAX {
        shrinker.shrink_plan(round);
        if shrinker.best.script.lines.len() <= SHORT_LINES {
            break;
        }
    }
    shrinker.stage = stages[1];
    shrinker.frames_left = SCRIPT_FRAMES_MAX;
    // Without one of the lines that heal, a lack of progress would not be the student's fault.
    if shrinker.best.record.violation.as_ref().is_some_and(|it| !it.is_liveness) {
        shrink(shrinker.best.script.lines.clone(), usize::MAX, |lines| shrinker.try_lines(lines));
    }
    shrinker.best
}

impl Shrinker<'_> {
    fn is_spent(&self) -> bool {
        self.frames_left == 0 || (self.stage.is_stopped)()
    }

    /// Charges for a run, and returns whether it fails in the same way.
    fn accepts(&mut self, record: &Record) -> bool {
        self.tries += 1;
        if self.best.script.lines.len() <= LONG_LINES {
            self.frames_left = self.frames_left.saturating_sub(record.frames + START_FRAMES);
        }
        let property = |record: &Record| record.violation.as_ref().map(|it| it.property);
        property(record) == property(&self.best.record)
    }

    /// Any change moves the election timeouts, so every second round tries other seeds.
    fn shrink_plan(&mut self, round: u64) {
        self.simplify(round);
        let count = self.best.plan.moves.len();
        // A run that fails earlier drops more moves than were removed, so each success starts afresh.
        let mut is_outdated = true;
        while std::mem::take(&mut is_outdated) {
            let moves = self.best.plan.moves.clone();
            let tries_max = 2 * moves.len();
            shrink(moves, tries_max, |moves| {
                let fails = !is_outdated && self.try_plan(round, |plan| plan.moves = moves.to_vec());
                is_outdated |= fails && self.best.plan.moves.len() < moves.len();
                fails
            });
        }
        if self.best.plan.moves.len() < count {
            self.simplify(round);
        }
    }

    fn simplify(&mut self, round: u64) {
        for change in SIMPLIFICATIONS {
            self.try_plan(round, change);
        }
    }

    fn try_plan(&mut self, round: u64, change: impl Fn(&mut Plan)) -> bool {
        let mut plan = self.best.plan.clone();
        change(&mut plan);
        if plan == self.best.plan || self.is_spent() {
            return false;
        }
        plan.seed += round % 2 * self.tries;
        let trial = carry_out(self.stage, &plan);
        let is_better = self.accepts(&trial.record) && trial.script.lines.len() <= self.best.script.lines.len();
        if is_better {
            self.best = trial;
        }
        is_better
    }

    fn try_lines(&mut self, lines: &[(u64, String)]) -> bool {
        if self.is_spent() {
            return false;
        }
        let mut script = Script { head: self.best.script.head.clone(), lines: lines.to_vec() };
        let Ok(record) = replay(self.stage, &script.text(self.best.record.end_ms), false) else { return false };
        if !self.accepts(&record) {
            return false;
        }
        script
            .lines
            .retain(|(at_ms, line)| *at_ms <= record.end_ms && !record.skipped.contains(&(*at_ms, line.clone())));
        self.best.script = script;
        self.best.record = record;
        true
    }
}
