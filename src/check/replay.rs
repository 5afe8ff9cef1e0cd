//! What a search has found, tried out: a schedule of moves comes in, the run itself takes them, and each frame must be
//! the one that the search had. Nobody sees a schedule that did not pass here.

use super::intern::Cause;
use super::moves::Space;
use super::scope::Scope;
use super::state::take_apart;
use crate::model::Model;
use crate::node::Finding;
use crate::timeline::Cursor;
use crate::world::Action;

/// A schedule that breaks a property, or comes to what was searched for.
#[derive(Clone, Debug)]
pub struct Find<P: Model> {
    /// The property that breaks with the last line; `None` where no failure was searched for.
    pub property: Option<&'static str>,
    /// Where it begins.
    pub start: Cursor<P>,
    /// The schedule, one action a line.
    pub lines: Vec<Action<P>>,
    /// What it takes of the scope.
    pub used: Scope,
    /// Where it ends.
    pub end: Cursor<P>,
}

/// Takes the moves in the run itself.
///
/// # Errors
/// The first line, counted from 1, after which the run stands elsewhere than the search had it.
pub(super) fn replay<P: Model>(space: &mut Space<P>, causes: &[Cause]) -> Result<Find<P>, usize> {
    let (mut run, mut row) = (space.start.clone(), space.root());
    let goal = space.question.goal.clone();
    let mut counters = goal.as_ref().map(|goal| goal.counters()).unwrap_or_default();
    let (mut lines, mut offers) = (Vec::new(), Vec::new());
    for (line, cause) in (1..).zip(causes) {
        let (state, mut after) = (space.state(&row), Vec::new());
        space.offer(state, line == 1, &mut offers);
        let next = space.successor(state, *offers.iter().find(|offer| offer.cause(state) == *cause).ok_or(line)?);
        space.write(state, next, &mut after);
        let action = space.parts.action(run.world(), *cause).ok_or(line)?;
        run.take(run.world().now_ms(), action.clone()).map_err(|_| line)?;
        lines.push(action);
        if let Some((goal, step)) = goal.as_ref().zip(run.step()) {
            goal.count(&mut counters, &goal.measure(step, run.world()));
        }
        if take_apart(&mut space.parts, &run, Scope::used_by(&lines), &counters) != after {
            return Err(line);
        }
        row = after;
    }
    let property = match goal {
        Some(goal) if goal.is_reached(run.world(), &counters, &|id| fails(&run, id)) => None,
        Some(_) => return Err(causes.len()),
        None => Some(*space.question.properties.iter().find(|id| fails(&run, id)).ok_or(causes.len())?),
    };
    Ok(Find { property, start: space.start.clone(), used: Scope::used_by(&lines), lines, end: run })
}

/// Whether the property with this id is untrue at a frame, however much time it has to settle.
pub fn fails<P: Model>(run: &Cursor<P>, id: &str) -> bool {
    run.properties().any(|(property, standing)| property.id == id && matches!(standing.finding, Finding::Broken { .. }))
}
