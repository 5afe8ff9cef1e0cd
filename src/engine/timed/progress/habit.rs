//! How a fresh cluster without faults treats a request. The progress test demands no more than that after faults.

use super::draw::{Plan, live_sizes};
use super::moves::{FORMING_MS, Run, with_run};
use crate::scenario::{Diagnostic, Scenario};
use crate::timed::FaultPolicy;
use crate::timed::client::{Ask, Lack, Phase, requests_by_action, targets_of};
use crate::timed::schedule::first_word;

/// A request whose blanks are drawn gets this many chances to fit what other requests have done.
const FITTING_SEEDS: u64 = 8;

#[derive(Clone, Copy)]
pub struct Habit {
    /// Whether each node answers it without any other request.
    pub is_answered_alone: bool,
    /// Whether some node serves it, and whether each does.
    pub is_served: bool,
    pub is_symmetric: bool,
}

/// Finds out how the cluster of a plan treats its request.
pub fn habit(like: &Scenario, plan: &Plan) -> Result<Habit, Diagnostic> {
    let plan = &plan.with(|plan| plan.setup.resumed = None);
    let (is_served, is_symmetric) = with_run(like, plan, |Run { client, .. }| {
        client.player.wait(FORMING_MS);
        let is_served = client.serve(Phase::First, false)?.is_none();
        Ok((is_served, is_served && client.is_served_everywhere()))
    })?;
    let mut is_answered_alone = true;
    for node in &targets_of(like.info()?, plan.names(), &plan.setup.ask.request, &[]) {
        is_answered_alone &= with_run(like, plan, |Run { client, .. }| {
            client.player.wait(FORMING_MS);
            let Some(call) = client.send(&plan.setup.ask.request, node, 1) else { return Ok(false) };
            client.player.wait_until(client.demand.backoff.convergence_ms, &|player| !player.calls[call].is_open());
            Ok(!client.player.calls[call].is_open())
        })?;
    }
    Ok(Habit { is_answered_alone, is_served, is_symmetric })
}

/// What a request needs in order to succeed in a fresh cluster.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Need {
    Nothing,
    /// The right other request, as `remove {item}` needs an `add` of that item.
    OtherRequest,
    /// Nothing that the client can do helps.
    Unknown,
}

/// Finds out whether a fresh cluster serves a request alone, or one with its verb after other requests.
pub fn need_of(like: &Scenario, ask: &Ask) -> Result<Need, Diagnostic> {
    let info = like.info()?;
    let (min, max) = live_sizes(info, &FaultPolicy::new(info));
    let plan = Plan::plain(info, like.module, ask, info.proof.nodes_min.max(3).clamp(min, max).into());
    let is_refused = with_run(like, &plan.with(|plan| plan.setup.is_alone = true), |Run { client, .. }| {
        client.player.wait(FORMING_MS);
        Ok(matches!(client.serve(Phase::First, false)?, Some(Lack::Success)))
    })?;
    if !is_refused {
        return Ok(Need::Nothing);
    }
    let mut templates = requests_by_action(info).concat();
    templates.retain(|template| first_word(template).0 == ask.verb());
    for seed in 1..=FITTING_SEEDS {
        for request in &templates {
            let plan = plan.with(|plan| {
                plan.header.seed = seed;
                plan.setup.ask.request.clone_from(request);
            });
            let is_served = with_run(like, &plan, |run| {
                run.client.player.wait(FORMING_MS);
                run.client.unblock();
                run.client.serve(Phase::First, false)?;
                Ok(run.successes() > 0)
            })?;
            if is_served {
                return Ok(Need::OtherRequest);
            }
        }
    }
    Ok(Need::Unknown)
}
