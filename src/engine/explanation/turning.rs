//! Finds the turning point, which the page calls the mistake. Two things are established about that step:
//!
//! 1. Its node acts differently on the same input if it has the fix.
//! 2. Of two replays that differ only in whether this step has the fix, one has the failure, at the same nodes, and
//!    the other does not.
//!
//! If a step causes the failure, all later steps of both replays have the fix, so that step is the point of no return.
//! A missed deadline can often be averted up to the last moment, which says little. There, the fix is applied for as
//! short a [`Stretch`] as will do.
//!
//! A failure that no rule prevents has no turning point, because a fault is a condition that the protocol should survive.

use super::acts::note_act;
use super::contrast::{self, BothWays};
use super::phrases::of_act;
use super::record::{Record, index_of, record_at};
use super::rerun::{GoodRun, Reruns};
use super::statement::{Act, Aspect, Difference, Stretch, Variation};
use crate::erased::Erased;
use crate::timeline::{Position, Timeline};

/// The number of later steps that are tried if the fix first changes only a node's bookkeeping.
const SEQUELS_MAX: usize = 3;

pub(super) struct Turn {
    /// The index of the failing run's record that goes wrong.
    pub index: usize,
    pub difference: Difference,
    /// With the fix in these steps the run holds, and without it in this one it fails.
    pub evidence: Stretch,
    /// The run that has the fix from the first of those steps on.
    pub good: GoodRun,
    /// Whether the run that has the fix from its start lacks what that run does at this step, for example because its
    /// entries have other indices.
    pub is_only_from_here: bool,
}

pub(super) async fn find(
    reruns: Reruns<'_>,
    timeline: &Timeline<Erased>,
    fix: &Variation,
    witnesses: &[usize],
) -> Option<Turn> {
    let suspects = suspects(&reruns, timeline, fix).await?;
    let mut search = Search { reruns: reruns.for_stretches(), timeline, fix: fix.clone(), suspects };
    let mut stretch = search.stretch(witnesses).await?;
    // The same bug may occur in several places, and the step may belong to another of them.
    if !search.needs(stretch, stretch.first_frame).await? {
        search.fix.only_at.clone_from(&search.reruns.failure.found.nodes);
        stretch = search.stretch(witnesses).await?;
    }
    let turn = search.turn(stretch).await?;
    search.compared_with_whole_fix(turn).await
}

/// The frames of the failing run's steps that the fix would change.
async fn suspects(reruns: &Reruns<'_>, timeline: &Timeline<Erased>, fix: &Variation) -> Option<Vec<usize>> {
    let records = &reruns.past.records[reruns.past.complete_from..];
    let mut cursor = timeline.cursor(Position { frame: records.first()?.frame - 1, ..timeline.position() }).ok()?;
    let mut frames = Vec::new();
    for record in records.iter().take_while(|record| record.step.at_ms <= reruns.failure.at_ms()) {
        reruns.fuel.spend().await;
        if BothWays::take(&mut cursor, timeline, fix).is_some_and(|step| step.differs()) {
            frames.push(record.frame);
        }
    }
    Some(frames)
}

/// Its methods return `None` if nothing is established.
struct Search<'a> {
    reruns: Reruns<'a>,
    timeline: &'a Timeline<Erased>,
    fix: Variation,
    suspects: Vec<usize>,
}

impl Search<'_> {
    async fn holds(&mut self, stretch: Stretch) -> Option<bool> {
        self.reruns.holds(&self.reruns.during(stretch, &self.fix)).await
    }

    /// Whether the run fails at the same nodes if a stretch lacks this step.
    async fn needs(&mut self, stretch: Stretch, frame: usize) -> Option<bool> {
        let variation = self.reruns.during(Stretch { except: Some(frame), ..stretch }, &self.fix);
        let only_at = self.reruns.failure.found.nodes.clone();
        Some(!self.reruns.holds(&Variation { only_at, ..variation }).await?)
    }

    /// A stretch that prevents the failure, but not without its first step.
    async fn stretch(&mut self, witnesses: &[usize]) -> Option<Stretch> {
        if self.reruns.failure.deadline_ms.is_some()
            && let Some(stretch) = self.short_stretch(witnesses).await
        {
            return Some(stretch);
        }
        self.latest(&self.suspects.clone(), u64::MAX).await
    }

    /// A stretch up to `last_ms` that prevents the failure if it starts at one of these frames, but not at the next.
    async fn latest(&mut self, frames: &[usize], last_ms: u64) -> Option<Stretch> {
        let mut found = None;
        let mut untried = frames;
        while let Some(&first_frame) = untried.get(untried.len() / 2) {
            let stretch = Stretch { last_ms, ..Stretch::onwards(first_frame) };
            if self.holds(stretch).await? {
                found = Some(stretch);
                untried = &untried[untried.len() / 2 + 1..];
            } else {
                untried = &untried[..untried.len() / 2];
            }
        }
        found
    }

    /// A rule often acts long before it matters, as in an earlier election. So the search starts after as many scripted
    /// actions as possible, but before the last witness: after that, a rule can only repair what has gone wrong.
    async fn short_stretch(&mut self, witnesses: &[usize]) -> Option<Stretch> {
        let past = self.reruns.past;
        let witness_frame = witnesses.last().map_or(usize::MAX, |index| past.records[*index].frame);
        let forks = past.forks.iter().map(|fork| fork.cursor.position().frame).filter(|frame| *frame < witness_frame);
        let mut starts: Vec<usize> =
            forks.filter_map(|fork| self.suspects.iter().copied().find(|frame| *frame > fork)).collect();
        starts.dedup();
        let rest = self.latest(&starts, u64::MAX).await?;
        let stretch = self.shortened(rest).await?;
        // Any change shifts the random delays and losses after it. If that alone averts the failure, the stretch shows nothing.
        let control = Variation { is_reseeded: true, switches: Vec::new(), ..self.reruns.during(stretch, &self.fix) };
        (!self.reruns.holds(&control).await?).then_some(stretch)
    }

    /// An early and short part of a stretch that prevents the failure too.
    async fn shortened(&mut self, whole: Stretch) -> Option<Stretch> {
        let alone = Stretch { last_frame: whole.first_frame, ..whole };
        if self.holds(alone).await? {
            return Some(alone);
        }
        let timeline = self.timeline;
        let time_ms = |frame: usize| timeline.entry(frame).map_or(0, |entry| entry.at_ms);
        let mut frames = self.suspects.clone();
        frames.retain(|frame| *frame >= whole.first_frame);
        // It may end just before any later suspect.
        let mut ends: Vec<u64> = frames.iter().map(|frame| time_ms(*frame)).collect();
        ends.dedup();
        let mut last_ms = whole.last_ms;
        let mut too_short = 0;
        let mut long_enough = ends.len();
        while too_short + 1 < long_enough {
            let tried = (2 * too_short + 1).min(usize::midpoint(too_short, long_enough));
            if self.holds(Stretch { last_ms: ends[tried] - 1, ..whole }).await? {
                long_enough = tried;
                last_ms = ends[tried] - 1;
            } else {
                too_short = tried;
            }
        }
        frames.retain(|frame| time_ms(*frame) <= last_ms);
        self.latest(&frames, last_ms).await
    }

    /// The turning point of a stretch, if a reader can be shown what differs there.
    async fn turn(&mut self, evidence: Stretch) -> Option<Turn> {
        let Reruns { past, failure, .. } = self.reruns;
        let frame = evidence.first_frame;
        let index = index_of(&past.records, frame)?;
        let good = self.reruns.good_run(self.reruns.during(Stretch::onwards(frame), &self.fix)).await?;
        let mut cursor = self.timeline.cursor(Position { frame: frame - 1, ..self.timeline.position() }).ok()?;
        let before = cursor.world().clone();
        let step = BothWays::take(&mut cursor, self.timeline, &self.fix)?;
        let (own, fixed) = (&past.records[index..], &good.records[index_of(&good.records, frame)?..]);
        let difference = contrast::of(&step, before, cursor.world(), own, fixed, failure);
        // The fix may only keep a record here, such as a count of attempts, on which the node acts later.
        if matches!(difference, None | Some(Difference::Value { aspect: Aspect::Timer { .. }, .. })) {
            let sequels: Vec<_> = contrast::sequels(own, fixed, &step, failure).take(SEQUELS_MAX).collect();
            for (sequel, difference) in sequels {
                if let Some(evidence) = self.evidence_for(sequel, frame).await {
                    let index = index_of(&past.records, sequel)?;
                    return Some(Turn { index, difference, evidence, good, is_only_from_here: false });
                }
            }
        }
        Some(Turn { index, difference: difference?, evidence, good, is_only_from_here: false })
    }

    /// A fix that comes late can meet a state that it would never have produced, and then do what correct code never
    /// does. That shows if the run with the fix from its start has the same step, but nowhere has the kind of note that
    /// is due. The result is then `None`.
    async fn compared_with_whole_fix(&self, turn: Turn) -> Option<Turn> {
        let own = &self.reruns.past.records[turn.index];
        let Difference::Otherwise { other, .. } = &turn.difference else { return Some(turn) };
        let Some(act @ Act::Note { kind, .. }) = other.acts.first() else { return Some(turn) };
        if self.suspects.first() == Some(&turn.evidence.first_frame) {
            return Some(turn);
        }
        let Some(whole) = self.reruns.good_run(self.fix.clone()).await else { return Some(turn) };
        let is_artefact = whole.records.iter().any(|it| it.has_input_of(own))
            && whole.records.iter().all(|it| !it.note_kinds().contains(kind));
        // Equal notes may name different entries, because a phrase looks those up in the node's state.
        let failure = self.reruns.failure;
        let due = of_act(record_at(&turn.good.records, other.frame), act, failure);
        let has_due = |record: &Record| {
            let mut notes = (0..record.step.notes.len()).map(|index| note_act(record, index));
            record.step.node == other.node && notes.any(|note| of_act(record, &note, failure) == due)
        };
        let is_only_from_here = !whole.records.iter().any(has_due);
        (!is_artefact).then_some(Turn { is_only_from_here, ..turn })
    }

    /// A stretch from `first_frame` that prevents the failure, but not without the step of `frame`.
    async fn evidence_for(&mut self, frame: usize, first_frame: usize) -> Option<Stretch> {
        for last_frame in [usize::MAX, frame] {
            let stretch = Stretch { last_frame, ..Stretch::onwards(first_frame) };
            if self.needs(stretch, frame).await? && self.holds(stretch).await? {
                return Some(stretch);
            }
        }
        None
    }
}
