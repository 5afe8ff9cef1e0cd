//! Shrinks a failing run: first its plan, which adapts when a part is missing, then the lines of its script, and
//! last the time in which its goroutines stall.

use consensus_lab_check::shrink;

use crate::faults::{COURSE_MAX_RAFT_STATE, COURSE_SERVICE_TIMEOUT_MS, COURSE_SNAPSHOT_EVERY};
use crate::plan::{Move, Network, Plan};
use crate::play::{Record, Script, Stage, replay};
use crate::tester::{Trial, carry_out, head};

/// The work is counted in frames, so that the result is the same on any machine that finishes in time.
const PLAN_FRAMES_MAX: u64 = 40_000;
const SCRIPT_FRAMES_MAX: u64 = 15_000;
/// About what it costs to start the servers of a run.
const START_FRAMES: u64 = 150;
/// Other seeds are tried only for a script with more actions than this.
const SHORT_LINES: usize = 6;
/// The work on a script with more actions than this is not counted.
const LONG_LINES: usize = 16;
/// The numbers of last moves that are tried alone, each with this many seeds.
const ENDING_LENS: [usize; 3] = [8, 14, 24];
const ENDING_SEEDS: u64 = 8;
/// The number of seeds that are tried with the course's snapshot interval.
const INTERVAL_SEEDS: u64 = 8;
/// With other settings a failure may come this much later. A deadline is noticed only at a step, which a node takes
/// every 2 s at least.
const SLACK_MS: u64 = 2_500;
const SHORTEST_SNAPSHOT_EVERY: u64 = 3;
const ROUNDS_MAX: u64 = 12;

/// Each makes a setting milder, or that of the course's tester.
const SIMPLIFICATIONS: [fn(&mut Plan); 15] = [
    |plan| plan.late_applies = 0,
    |plan| plan.stalls = 0,
    |plan| plan.network = Network::Reliable,
    |plan| plan.network = plan.network.min(Network::Reordering),
    |plan| plan.snapshot_every = 0,
    |plan| plan.network = plan.network.min(Network::Unreliable),
    |plan| plan.max_raft_state = 0,
    |plan| {
        if plan.max_raft_state > 0 {
            plan.max_raft_state = COURSE_MAX_RAFT_STATE;
        }
    },
    |plan| plan.call_timeout_ms = if plan.clerks > 0 { COURSE_SERVICE_TIMEOUT_MS } else { 0 },
    |plan| plan.keys = plan.keys.min(1),
    |plan| plan.clerks = plan.clerks.min(1),
    |plan| plan.clerks = plan.clerks.min(2),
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

/// The first commands become more, so that the first snapshot still comes at about the same move.
fn use_snapshot_interval_of_course(plan: &mut Plan) {
    if plan.snapshot_every == 0 {
        return;
    }
    if let Some(Move::Submit { count, .. }) = plan.moves.iter_mut().find(|step| matches!(step, Move::Submit { .. })) {
        *count += COURSE_SNAPSHOT_EVERY - plan.snapshot_every;
    }
    plan.snapshot_every = COURSE_SNAPSHOT_EVERY;
}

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

/// `stages` stop the work on the plan, that on the script, and that on the stalls.
pub fn shrunk(stages: [Stage<'_>; 3], failing: Trial) -> Trial {
    // Such a script is short, and each try takes hundreds of requests.
    if failing.plan.only_fills() {
        return failing;
    }
    let mut shrinker = Shrinker { stage: stages[0], best: failing, frames_left: PLAN_FRAMES_MAX, tries: 0 };
    // Runs with frequent snapshots are short, and so shrink faster.
    shrinker.try_plan(0, |plan| plan.snapshot_every = plan.snapshot_every.min(SHORTEST_SNAPSHOT_EVERY));
    shrinker.try_endings();
    for round in 0..ROUNDS_MAX {
        shrinker.shrink_plan(round);
        if shrinker.best.script.lines.len() <= SHORT_LINES {
            break;
        }
    }
    shrinker.stage = stages[1];
    shrinker.frames_left = SCRIPT_FRAMES_MAX;
    // The first try keeps the seed.
    for attempt in 0..INTERVAL_SEEDS {
        shrinker.try_plan(attempt.min(1), use_snapshot_interval_of_course);
    }
    shrinker.frames_left = SCRIPT_FRAMES_MAX;
    // Without one of the lines that heal, a lack of progress would not be the student's fault.
    if shrinker.best.record.violation.as_ref().is_some_and(|it| !it.is_liveness) {
        shrink(shrinker.best.script.lines.clone(), usize::MAX, |lines| shrinker.try_lines(lines));
    }
    shrinker.simplify_settings();
    shrinker.stage = stages[2];
    shrinker.drop_idle_repairs();
    shrinker.find_last_stall();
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

    /// The last episode often fails by itself, but only with some seeds. Such short runs cost little.
    fn try_endings(&mut self) {
        let moves = self.best.plan.moves.clone();
        for len in ENDING_LENS.into_iter().filter(|len| 2 * len <= moves.len()) {
            let ending = [&self.best.plan.first_moves()[..], &moves[moves.len() - len..]].concat();
            if (0..ENDING_SEEDS).any(|_| self.try_plan(1, |plan| plan.moves.clone_from(&ending))) {
                return;
            }
        }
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

    /// Removes the lines that no longer change any link, and those that reconnect clerks if none is needed.
    fn drop_idle_repairs(&mut self) {
        let lines = without_idle_links(self.best.script.lines.iter());
        let unconnected = without_idle_links(lines.iter().filter(|(_, line)| !line.starts_with("heal ")));
        self.frames_left = SCRIPT_FRAMES_MAX;
        for lines in [lines, unconnected] {
            if lines.len() < self.best.script.lines.len() {
                self.try_lines(&lines);
            }
        }
    }

    /// A short script may do without a setting that its plan has needed.
    fn simplify_settings(&mut self) {
        for change in SIMPLIFICATIONS {
            let mut plan = self.best.plan.clone();
            change(&mut plan);
            let has_same_nodes = (plan.nodes, plan.clerks) == (self.best.plan.nodes, self.best.plan.clerks);
            if has_same_nodes
                && head(self.stage.scope, &plan) != self.best.script.head
                && !(self.stage.is_stopped)()
                && let Some((script, record)) = self.replay_with(&plan)
            {
                self.best.plan = plan;
                self.best.script = script;
                self.best.record = record;
            }
        }
    }

    /// Finds a millisecond such that the run fails if goroutines stall up to it, and not if they stop just before. The
    /// adapter marks the stalls at that time, one of which the failure needs.
    fn find_last_stall(&mut self) {
        let mut passing_ms = 0;
        let mut failing_ms = self.best.record.end_ms + 1;
        let mut failing = None;
        while self.best.plan.stalls > 0 && failing_ms - passing_ms > 1 {
            if (self.stage.is_stopped)() {
                return;
            }
            let last_stall_ms = passing_ms.midpoint(failing_ms);
            match self.replay_with(&Plan { last_stall_ms, ..self.best.plan.clone() }) {
                Some(replayed) => {
                    failing_ms = last_stall_ms;
                    failing = Some(replayed);
                }
                None => passing_ms = last_stall_ms,
            }
        }
        if passing_ms == 0 && failing.is_some() {
            failing = self.replay_with(&Plan { stalls: 0, ..self.best.plan.clone() });
        }
        if let Some((script, record)) = failing.filter(|_| !(self.stage.is_stopped)()) {
            self.best.script = script;
            self.best.record = record;
        }
    }

    /// The best script with the settings of another plan, if it fails in the same way.
    fn replay_with(&mut self, plan: &Plan) -> Option<(Script, Record)> {
        let script = Script { head: head(self.stage.scope, plan), lines: self.best.script.lines.clone() };
        let is_liveness = self.best.record.violation.as_ref()?.is_liveness;
        let record = replay(self.stage, &script.text(self.best.record.end_ms + SLACK_MS), is_liveness).ok()?;
        let is_whole = script.lines.iter().all(|(at_ms, _)| *at_ms <= record.end_ms);
        (is_whole && self.accepts(&record)).then_some((script, record))
    }

    fn try_lines(&mut self, lines: &[(u64, String)]) -> bool {
        if self.is_spent() {
            return false;
        }
        let mut script = Script { head: self.best.script.head.clone(), lines: lines.to_vec() };
        let is_liveness = self.best.record.violation.as_ref().is_some_and(|it| it.is_liveness);
        let Ok(record) = replay(self.stage, &script.text(self.best.record.end_ms), is_liveness) else { return false };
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

fn without_idle_links<'a>(lines: impl Iterator<Item = &'a (u64, String)>) -> Vec<(u64, String)> {
    let mut kept = Vec::new();
    let mut last_change = "merge";
    for (at_ms, line) in lines {
        let verb = line.split(' ').next().unwrap_or_default();
        if line == last_change || verb == "heal" && last_change == "merge" {
            continue;
        }
        if ["partition", "cut", "merge", "heal"].contains(&verb) {
            last_change = line;
        }
        kept.push((*at_ms, line.clone()));
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_lines_that_change_a_link_stay() {
        let split = "partition s0 | c0";
        let heal = "heal s0 - c0";
        let lines = ["merge", heal, split, "crash s0", split, heal, split, "merge", "merge"];
        let lines: Vec<_> = (0..).zip(lines.map(str::to_owned)).collect();
        let times: Vec<u64> = without_idle_links(lines.iter()).iter().map(|(at_ms, _)| *at_ms).collect();
        assert_eq!(times, [2, 3, 5, 6, 7]);
    }
}
