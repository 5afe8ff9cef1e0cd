//! Reduces a run to the steps that its failure needs: they lead to it by themselves, and none of them can be left out.
//!
//! Some steps are pinned. The witnesses make it this failure, and not another with the same sentence. A needed fault may
//! act only by what it prevents, which a [subrun](super::subrun) cannot show, because nothing happens there by itself.

use super::Fuel;
use super::failure::Failure;
use super::record::{Kind, kind_of, node_of};
use super::subrun::{Stage, Subruns, sender};
use super::taken::{self, Taken};
use crate::erased::Erased;
use crate::timeline::{Position, Timeline};
use crate::world::{Action, World};

/// Only this many of a run's last steps are examined.
pub(super) const EXAMINED_MAX: usize = 10_000;
/// For a missed deadline, only this many steps up to its turning point are examined, because they only give the
/// background.
const BEFORE_STALL_MAX: usize = 500;
/// The number of steps for all subruns after the first. A plug-in's steps are much slower.
const PLAYED_MAX: usize = 30_000;
const PLUGIN_PLAYED_MAX: usize = 15_000;

/// The steps, with those that start the nodes, and whether each is known to be needed. `pinned` are frames. The steps of
/// a missed deadline only have to lead to the last of those.
pub(super) async fn find(
    timeline: &Timeline<Erased>,
    pinned: &[usize],
    failure: &Failure,
    fuel: &Fuel,
) -> (Vec<Taken>, bool) {
    let last = pinned.iter().copied().max().expect("the failure or the turning point is pinned");
    let examined_max = if failure.is_missed_deadline() { BEFORE_STALL_MAX } else { EXAMINED_MAX };
    let skipped = last.saturating_sub(examined_max);
    let frames: Vec<usize> = (1..=last).filter(|frame| *frame > skipped || pinned.contains(frame)).collect();
    let mut steps = taken::replay(timeline, &frames, failure, fuel).await;
    let run = steps.split_off(frames.partition_point(|frame| *frame <= skipped));
    let pinned: Vec<usize> = pinned.iter().filter_map(|frame| frame.checked_sub(skipped + 1)).collect();
    let start = timeline.cursor(Position { frame: skipped, ..timeline.position() }).expect("the current branch exists");
    let mut subruns = Subruns::new(&run, start, &pinned, failure, fuel);

    let mut kept = causal_past(&run, &subruns.is_required, failure);
    let mut stages = if failure.is_of_program() { None } else { subruns.play(&[], &kept).await };
    if stages.is_none() && !failure.is_of_program() {
        kept = (0..run.len()).filter(|index| subruns.is_required[*index] || has_effect(&run[*index])).collect();
        stages = subruns.play(&[], &kept).await;
    }
    let mut is_minimal = false;
    if let Some(mut stages) = stages {
        let played_max = subruns.played + if failure.info.loaded.is_some() { PLUGIN_PLAYED_MAX } else { PLAYED_MAX };
        is_minimal = reduce(&mut stages, &run, &mut subruns, played_max).await.is_some() && skipped == 0;
        kept = stages.iter().map(|stage| stage.index).collect();
    }
    steps.extend(run.into_iter().enumerate().filter(|(index, _)| kept.binary_search(index).is_ok()).map(|(_, it)| it));
    (steps, is_minimal)
}

/// Whether a step can make a difference to a subrun. Losing a message makes none, unless it affects a connection.
fn has_effect(taken: &Taken) -> bool {
    let step = &taken.step;
    match &step.envelope {
        _ if step.node.is_some() => true,
        Some(envelope) => envelope.over.is_some(),
        None => matches!(kind_of(&step.action, &taken.after), Kind::Fault | Kind::Repair),
    }
}

/// The required steps, the faults of the network, and whatever changes a node or sends a message before one of them.
fn causal_past(run: &[Taken], is_required: &[bool], failure: &Failure) -> Vec<usize> {
    let mut is_kept = is_required.to_vec();
    let mut matters = vec![false; failure.world.roster().len()];
    for (index, taken) in run.iter().enumerate().rev() {
        let step = &taken.step;
        if let Some(node) = node_of(step) {
            let machine = |world: &World<Erased>| world.machine(node).map(|it| it.fingerprint());
            let is_idle = || {
                matches!(step.action, Action::Deliver { .. } | Action::Fire { .. })
                    && step.replies.is_empty()
                    && taken.before.as_deref().and_then(machine) == machine(&taken.after)
            };
            is_kept[index] |= matters[node.index()] && has_effect(taken) && !is_idle();
            matters[node.index()] |= is_kept[index];
        } else {
            is_kept[index] |= step.envelope.is_none() && has_effect(taken);
        }
        if let Some(sender) = sender(run, index) {
            is_kept[sender] |= is_kept[index];
        }
    }
    (0..run.len()).filter(|index| is_kept[*index]).collect()
}

/// Leaves out steps until none can be. Returns `None` if the replays run out before that.
///
/// It goes from the last step to the first, so a replay has to play only the steps that were found to be needed. The
/// number that are left out at once doubles with each success.
async fn reduce(stages: &mut Vec<Stage>, run: &[Taken], subruns: &mut Subruns<'_>, played_max: usize) -> Option<()> {
    // For each step, the length of the subrun when it was last found to be needed.
    let mut needed_among = vec![0; run.len()];
    // A step that sends a needed message can seldom be left out, so it is tried only after all the others.
    let mut spares_senders = true;
    loop {
        let length = stages.len();
        let mut is_spared = subruns.is_required.clone();
        let mut end = length;
        let mut stride = 1;
        while end > 0 {
            let last = stages[end - 1].index;
            if !is_spared[last] && needed_among[last] != stages.len() {
                if subruns.played > played_max {
                    return None;
                }
                let count = stages[..end].iter().rev().take(stride).take_while(|it| !is_spared[it.index]).count();
                let rest: Vec<usize> = stages[end..].iter().map(|stage| stage.index).collect();
                if let Some(rest) = subruns.play(&stages[..end - count], &rest).await {
                    end -= count;
                    stages.truncate(end);
                    stages.extend(rest);
                    stride = stride.max(2 * count);
                    continue;
                }
                stride = count.div_ceil(2);
                if count > 1 {
                    continue;
                }
                needed_among[last] = stages.len();
            }
            if let Some(sender) = sender(run, last) {
                is_spared[sender] |= spares_senders;
            }
            end -= 1;
        }
        if stages.len() == length && !spares_senders {
            return Some(());
        }
        spares_senders = false;
    }
}
