//! Replays a schedule in the simulator and compares each frame with the state that the search computed. No schedule is
//! reported unless it passes.

use super::scope::Scope;
use super::space::Space;
use super::tables::Cause;
use crate::model::Model;
use crate::node::Finding;
use crate::timeline::Cursor;
use crate::world::Action;

/// A schedule that violates a property or reaches a goal.
#[derive(Clone, Debug)]
pub struct Witness<P: Model> {
    /// The property that the last step violates; `None` in a search for a goal.
    pub property: Option<&'static str>,
    /// The frame before the first step.
    pub start: Cursor<P>,
    /// The steps.
    pub lines: Vec<Action<P>>,
    /// How much of each budget the steps use.
    pub used: Scope,
    /// The frame after the last step.
    pub end: Cursor<P>,
}

/// Takes the moves in the simulator.
///
/// # Errors
/// The first step, counted from 1, after which the simulator and the search disagree.
pub(super) fn replay<P: Model>(space: &mut Space<P>, causes: &[Cause]) -> Result<Witness<P>, usize> {
    let mut run = space.start.clone();
    let mut row = space.root();
    let goal = space.question.goal.clone();
    let mut counters = goal.as_ref().map(|goal| goal.counters()).unwrap_or_default();
    let mut actions = Vec::new();
    let mut enabled = Vec::new();
    for (number, cause) in (1..).zip(causes) {
        let state = space.state(&row);
        let mut after = Vec::new();
        space.enabled(state, number == 1, &mut enabled);
        let transition = space.transition(state, *enabled.iter().find(|it| it.cause(state) == *cause).ok_or(number)?);
        space.write(state, transition, &mut after);
        let action = space.interner.action(run.world(), *cause).ok_or(number)?;
        run.take(run.world().now_ms(), action.clone()).map_err(|_| number)?;
        actions.push(action);
        if let Some((goal, step)) = goal.as_ref().zip(run.step()) {
            goal.count(&mut counters, &goal.measure(step, run.world()));
        }
        if space.interner.row(&run, Scope::used_by(&actions), &counters) != after {
            // The simulator's values are interned now, but without their images.
            space.interner.tables.symmetry = None;
            return Err(number);
        }
        row = after;
    }
    let property = match goal {
        Some(goal) if goal.is_reached(run.world(), &counters, &|id| fails(&run, id)) => None,
        Some(_) => return Err(causes.len()),
        None => Some(*space.question.properties.iter().find(|id| fails(&run, id)).ok_or(causes.len())?),
    };
    Ok(Witness { property, start: space.start.clone(), used: Scope::used_by(&actions), lines: actions, end: run })
}

/// Whether the property with this id is false at a frame, even if its convergence timeout has not expired.
pub fn fails<P: Model>(run: &Cursor<P>, id: &str) -> bool {
    run.properties().any(|(property, status)| property.id == id && matches!(status.finding, Finding::Broken { .. }))
}
