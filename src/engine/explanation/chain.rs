//! Turns what the replays have found into the [`Line`]s of the chain.

use super::acts::{self, Verbosity};
use super::dropped::Dropped;
use super::failure::{Failure, Test};
use super::record::{Kind, Past, Record, index_of};
use super::remedy::Faults;
use super::rerun::GoodRun;
use super::select::{self, Known, Precedence};
use super::statement::{Act, Line, Remark, StepFacts, Subject};
use super::turning::Turn;
use super::{liveness, remarks};
use crate::scenario::{When, config_warnings};
use crate::world::Action;

/// What the replays have found.
pub(super) struct Findings {
    pub turn: Option<Turn>,
    /// Without a turning point, a run that holds with the fix, or else without a fault.
    pub other_run: Option<GoodRun>,
    /// Indices of records.
    pub witnesses: Vec<usize>,
    /// If no step causes the failure: the first step of an exchange that repeats until then.
    pub repeated: Option<usize>,
    /// If no step causes the failure: a step after which its node stays in an old term.
    pub left_behind: Option<usize>,
    pub faults: Faults,
    /// If a plug-in is stuck: the step that has dropped the work.
    pub dropped: Option<Dropped>,
}

impl Findings {
    pub fn good_run(&self) -> Option<&GoodRun> {
        self.turn.as_ref().map(|turn| &turn.good).or(self.other_run.as_ref())
    }
}

/// `steps` are the frames of the failure's steps.
pub(super) fn lines(past: &Past, failure: &Failure, findings: &Findings, steps: &[usize]) -> (Vec<Line>, Precedence) {
    let records = &past.records;
    let has_cause = failure.deadline_ms.is_none();
    let extra = earlier_assertion(failure).filter(|_| findings.turn.is_none());
    let indices = |frames: &[usize]| frames.iter().filter_map(|frame| index_of(records, *frame)).collect();
    let known = Known {
        cause: has_cause.then(|| records.len() - 1),
        turn: findings.turn.as_ref().map(|turn| turn.index),
        witnesses: findings.witnesses.clone(),
        repeated: findings.repeated,
        left_behind: findings.left_behind,
        needed_faults: indices(&findings.faults.needed),
        sides: failure.sides(),
        steps: indices(steps),
        extra_line_after: extra.as_ref().map(|(after_frame, _)| *after_frame),
    };
    // A deadline may be noticed only at the next step.
    let in_time = records.partition_point(|record| record.step.at_ms <= failure.at_ms());
    let before = &records[..known.cause.unwrap_or(in_time)];
    let cause = known.cause.map(|index| &records[index]);
    let (mut groups, precedence) = select::choose(before, cause, &known);
    let earlier_len = groups.len();
    groups.extend(known.cause.map(|cause| vec![cause]));
    let listed = groups.concat();
    let builder = Builder { past, failure, findings, known: &known, listed: &listed };
    let mut lines: Vec<Line> = groups.iter().map(|group| builder.line(group)).collect();
    if let Some((after_frame, line)) = extra {
        let place = groups[..earlier_len].partition_point(|group| records[group[0]].frame <= after_frame);
        lines.insert(place, line);
    }
    lines.extend(failure.deadline_ms.map(|at_ms| builder.deadline(at_ms)));
    (lines, precedence)
}

/// The line of an earlier assertion, with the frame that it follows.
fn earlier_assertion(failure: &Failure) -> Option<(usize, Line)> {
    let earlier = failure.earlier.as_ref()?;
    let subject = Subject::EarlierAssertion { frame: earlier.frame, at_ms: earlier.at_ms };
    Some((earlier.frame, Line { subject, remarks: Vec::new() }))
}

struct Builder<'a> {
    past: &'a Past,
    failure: &'a Failure,
    findings: &'a Findings,
    known: &'a Known,
    /// The indices of all records that have a line.
    listed: &'a [usize],
}

impl Builder<'_> {
    fn line(&self, group: &[usize]) -> Line {
        let repeated = self.known.repeated.filter(|index| group.contains(index));
        let repeats = repeated.and_then(|index| liveness::repeats(self.past, index, self.failure));
        let mut remarks = self.circumstances(group);
        remarks.extend(repeats);
        remarks.extend(self.instead(group));
        Line { subject: Subject::Steps(self.steps(group)), remarks }
    }

    fn steps(&self, group: &[usize]) -> Vec<StepFacts> {
        let Self { past, failure, known, .. } = *self;
        let is_decisive =
            |index: &usize| [known.cause, known.turn].contains(&Some(*index)) || known.witnesses.contains(index);
        let verbosity = if group.iter().any(is_decisive) { Verbosity::Full } else { Verbosity::Brief };
        let records = group.iter().map(|index| &past.records[*index]);
        let mut steps: Vec<StepFacts> = records.map(|record| acts::of_step(record, failure, verbosity)).collect();
        // The cells of several nodes would bury what they all do.
        if steps.iter().filter(|step| step.node.is_some()).count() > 1 {
            for step in &mut steps {
                step.acts.retain(|act| !matches!(act, Act::Changes { .. }));
            }
        }
        steps
    }

    /// That timeouts are forced, that messages are lost or old, and when faults end.
    fn circumstances(&self, group: &[usize]) -> Vec<Remark> {
        let records = &self.past.records;
        let mut remarks = Vec::new();
        // Where time stands still, every timeout is forced.
        let is_forced =
            |it: &Record| it.is_ordered && it.step.at_ms > 0 && matches!(it.step.action, Action::Fire { .. });
        if group.iter().all(|index| is_forced(&records[*index])) {
            remarks.push(Remark::Forced);
        }
        if let [index] = *group {
            if self.known.cause != Some(index) && records[index].kind != Kind::Repair {
                remarks.extend(remarks::lost(self.past, index, self.failure));
            }
            remarks.extend(remarks::sent_earlier(records, index));
        }
        for &index in group {
            remarks.extend(remarks::ends_of_fault(records, index, self.listed));
        }
        remarks
    }

    /// What the good run does instead, if the turning point is among these steps.
    fn instead(&self, group: &[usize]) -> Option<Remark> {
        let Turn { index, difference, evidence, good, is_only_from_here } = self.findings.turn.as_ref()?;
        let frame = self.past.records[*index].frame;
        let remark = || Remark::Instead {
            frame,
            difference: difference.clone(),
            evidence: *evidence,
            variation: good.variation.clone(),
            is_only_from_here: *is_only_from_here,
        };
        group.contains(index).then(remark)
    }

    /// The last line of a failure that no step causes.
    fn deadline(&self, at_ms: u64) -> Line {
        let Self { past, failure, .. } = *self;
        let mut remarks = Vec::from_iter(liveness::never_arriving(past, failure));
        let good = self.findings.good_run();
        // A warning that a run without the failure has too is about something else.
        let is_relevant = |warning: &String| good.is_none_or(|good| !good.warnings.contains(warning));
        remarks.extend(config_warnings(&failure.world).into_iter().find(is_relevant).map(Remark::Warning));
        let awaited = good.and_then(|good| Some((liveness::awaited(good, &past.records, failure)?, good)));
        if let Some((step, good)) = awaited
            && self.findings.turn.as_ref().map(|turn| past.records[turn.index].frame) != Some(step.frame)
        {
            let step = acts::of_step(step, failure, Verbosity::Brief);
            remarks.push(Remark::Awaited { step, variation: good.variation.clone() });
        }
        let is_end = matches!(&failure.test, Test::Assertion(failed) if failed.when == When::End);
        Line { subject: Subject::Deadline { at_ms, is_end }, remarks }
    }
}
