//! The steps of a run with the states around them, from which rows are chosen and written. Unlike a
//! [`Record`](super::record::Record), such a step computes its cells only when they are asked for.

use std::cell::OnceCell;
use std::rc::Rc;

use super::Fuel;
use super::failure::Failure;
use super::record::{Change, sent_in};
use crate::collections::{SortedMap, sort_by_key};
use crate::erased::{Erased, Value};
use crate::model::Presentation;
use crate::network::Envelope;
use crate::node::NodeId;
use crate::scenario::showing;
use crate::timeline::{Position, Timeline};
use crate::world::{Step, World};

pub(super) struct Taken {
    pub step: Step<Erased>,
    /// The world after the previous step that left its node with a state. For a restart, that is before the crash.
    pub before: Option<Rc<World<Erased>>>,
    /// The world after it, without the messages in flight.
    pub after: Rc<World<Erased>>,
    /// What it sent, whether it was lost or not.
    pub sent: Vec<Envelope<Value>>,
    /// Whether the failure's property is violated after it.
    pub is_violated: bool,
    changes: OnceCell<Vec<Change>>,
}

impl Taken {
    pub fn frame(&self) -> usize {
        self.step.frame as usize
    }

    pub fn changes(&self, failure: &Failure) -> &[Change] {
        self.changes.get_or_init(|| match (&self.before, self.step.node) {
            (Some(before), Some(node)) => changes(before, &self.after, node, failure),
            _ => Vec::new(),
        })
    }
}

/// The cells of a node that differ between two worlds. A hidden column counts only if it shows the failure.
pub(super) fn changes(before: &World<Erased>, after: &World<Erased>, node: NodeId, failure: &Failure) -> Vec<Change> {
    let Some((mut before, after)) = showing(before, node).zip(showing(after, node)) else { return Vec::new() };
    // The earlier state may name nodes that have started only since.
    before.roster = after.roster;
    let info = &failure.info;
    let is_shown = |column: &usize| !info.columns[*column].is_detail || failure.is_about(*column);
    let change = |column| Change { column, was: Erased::cell(&before, column), now: Erased::cell(&after, column) };
    (0..info.columns.len()).filter(is_shown).map(change).filter(|it| it.was.text != it.now.text).collect()
}

/// The steps that lead to these frames, which are sorted.
pub(super) async fn replay(
    timeline: &Timeline<Erased>,
    frames: &[usize],
    failure: &Failure,
    fuel: &Fuel,
) -> Vec<Taken> {
    let mut here = timeline.cursor(Position { frame: 0, ..timeline.position() }).expect("the current branch exists");
    let mut latest: SortedMap<NodeId, Rc<World<Erased>>> = SortedMap::new();
    let mut all = Vec::new();
    for frame in 1..=frames.last().copied().unwrap_or(0) {
        fuel.spend().await;
        timeline.move_cursor(&mut here, frame);
        let step = here.step().expect("only frame 0 has no step");
        let after = Rc::new(here.world().hollow());
        let before = match step.node {
            Some(node) if !step.is_cut_short => latest.insert(node, Rc::clone(&after)),
            _ => None,
        };
        if frames.binary_search(&frame).is_ok() {
            let mut sent: Vec<_> = sent_in(step, here.world()).cloned().collect();
            sort_by_key(&mut sent, |envelope| envelope.id);
            let is_violated = failure.found.property.is_some_and(|index| here.statuses()[index].is_broken);
            all.push(Taken { step: step.clone(), before, after, sent, is_violated, changes: OnceCell::new() });
        }
    }
    all
}
