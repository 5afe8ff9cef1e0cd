//! Walks in place that end with a check of progress: what the walker has to know for that, and its suspects.

use std::rc::Rc;

use consensus_lab_api::walker::{
    FRESH_VALUE, Lack, ProgressCheck, Quantifier, WalkAsk, WalkCluster, WalkEffect, WalkProgress, WalkStep,
};

use super::super::explorer::{Cluster, timed_properties};
use super::super::requests::FRESH;
use super::super::start_point::StartPoint;
use super::super::strategy::Setup;
use super::Start;
use super::in_place::{Site, renumbered};
use super::replay::Replay;
use crate::check::shrink;
use crate::info::{PropertyKind, ProtocolInfo};
use crate::network::SimRng;
use crate::scenario::{Claim, Condition, Who};
use crate::timed::RequestLine;
use crate::timed::client::has_proof;
use crate::timed::progress::{ClientRequests, WalkedRun};
use crate::timed::settle::convergence_ms;
use crate::timed::template::expand;
use crate::timed::workload::{crashable, down_max, draw_nodes, receivers, request_values};
use crate::world::Action;

/// The most replays for shrinking a suspect. Each that still stalls runs to its deadline.
const SHRINK_TRIES_MAX: usize = 1_000;

/// Gives a cluster its [`WalkProgress`], if it is one that the progress test could have drawn too.
pub(super) fn declare(cluster: &mut WalkCluster, setup: &Setup<'_>, Start { point, drawn, .. }: &Start) {
    let info = setup.info;
    let names = point.names();
    let is_plain =
        || Cluster::of_size(names.len()).start(point).is_some_and(|it| it.start_script() == point.start_script());
    let Some(client) = ClientRequests::of(point.scenario.info().unwrap_or(info), names.len()).filter(|_| is_plain())
    else {
        return;
    };
    let is_drawn =
        |index: &usize| drawn.iter().any(|form| form.replace(FRESH, FRESH_VALUE) == cluster.requests[*index]);
    let requests = (0..cluster.requests.len()).filter(is_drawn).collect();
    let mut add = |template: &String| {
        let rng = &mut SimRng::new(1);
        let line = expand(template, &[request_values(FRESH_VALUE), draw_nodes(rng, &names)].concat(), rng);
        let RequestLine { words, receiver, .. } = &Some(RequestLine::read(&line)).filter(RequestLine::has_receiver)?;
        point.request(words).ok()?;
        // A role may be any node's.
        let is_fixed = !RequestLine::read(template).has_drawn_receiver() && names.iter().any(|name| name == receiver);
        let takers = receivers(info, &names, words);
        let is_asked = |index: &usize| takers.contains(&&names[*index]) && (!is_fixed || names[*index] == *receiver);
        cluster.requests.push(words.to_owned());
        Some(WalkAsk { request: cluster.requests.len() - 1, nodes: (0..names.len()).filter(is_asked).collect() })
    };
    let asks = client.asks.iter().map(&mut add).collect();
    let unblocks = client.unblocks.iter().filter_map(&mut add).collect();
    let is_liveness = |id: &&str| info.properties.iter().any(|it| it.id == *id && it.kind != PropertyKind::Safety);
    let liveness = timed_properties(setup).into_iter().flatten().filter(is_liveness).collect();
    let world = point.timeline.world();
    let effects = (0..names.len()).map(|node| effect_of(info, point, node)).collect::<Option<_>>().unwrap_or_default();
    let indices = Vec::from_iter(0..names.len());
    let crashable = Vec::from_iter(crashable(info, &indices).into_iter().copied());
    cluster.progress = Some(WalkProgress {
        asks,
        unblocks,
        requests,
        liveness,
        has_proof: has_proof(info),
        effects,
        down_max: down_max(info, crashable.len()),
        crashable,
        convergence_ms: convergence_ms(info, &info.workload, world),
        latency_ms: world.network().options.latency_ms.max(1),
    });
}

/// What the proof expects of the cells after its request to this node.
fn effect_of(info: &ProtocolInfo, point: &StartPoint, node: usize) -> Option<WalkEffect> {
    let names = point.names();
    let others = Vec::from_iter(names.iter().filter(|name| **name != names[node]).cloned()).join(" ");
    let mut values = request_values(FRESH_VALUE);
    values.extend([("node", names[node].clone()), ("others", others)]);
    let condition =
        Condition::read(point.timeline.world(), &expand(info.proof.shows, &values, &mut SimRng::new(1))).ok()?;
    let Claim::Cell { column, who, relation, values } = condition.claim() else { return None };
    let is_meant = |index: &usize| !matches!(who, Who::Nodes(named) if !named.contains(&names[*index]));
    Some(WalkEffect {
        column: info.columns[*column].id,
        nodes: (0..names.len()).filter(is_meant).collect(),
        quantifier: match who {
            Who::Nodes(_) | Who::Everyone(_) => Quantifier::Every,
            Who::Some(_) => Quantifier::Some,
            Who::Nobody(_) => Quantifier::No,
        },
        operator: relation.word(),
        values: values.clone(),
        is_negated: condition.is_negated(),
    })
}

/// A walk after which the walker has seen no progress. Only the simulator can tell, because it has the real timers.
pub(in crate::checker) struct Suspect {
    site: Rc<Site>,
    steps: Vec<WalkStep>,
    check: ProgressCheck,
}

impl Suspect {
    pub(super) fn new(site: Rc<Site>, steps: Vec<WalkStep>, check: ProgressCheck) -> Self {
        Self { site, steps, check }
    }

    pub fn lack(&self) -> Lack {
        self.check.lacks.first().copied().unwrap_or(Lack::Service)
    }

    pub fn keeps_down(&self) -> bool {
        self.check.keeps_down
    }

    pub fn point(&self) -> &StartPoint {
        &self.site.point
    }

    pub fn liveness(&self) -> Vec<&'static str> {
        self.site.cluster.progress.as_ref().map(|progress| progress.liveness.clone()).unwrap_or_default()
    }

    /// The walk as lines; `None` if the simulator cannot take its steps.
    pub fn run(&self) -> Option<WalkedRun> {
        let Site { point, cluster, .. } = &*self.site;
        let actions = Replay::of(point, cluster, &self.steps).into_actions(self.steps.len(), self.check.loses_rest)?;
        let mut requests = 0;
        let numbers = actions.iter().map(|action| {
            requests += u64::from(matches!(action, Action::Request { .. }));
            requests
        });
        let lines = point.words_at_once(&actions)?.into_iter().zip(numbers).collect();
        Some(WalkedRun {
            nodes: cluster.nodes.len(),
            seed: 1,
            lines,
            ask: self.check.ask,
            is_open: self.lack() == Lack::Answer,
            keeps_down: self.keeps_down(),
        })
    }

    /// Fewer steps with the same lack in the walker.
    pub fn shrunk(&self) -> Option<Self> {
        let mut walker = self.site.walker.borrow_mut();
        let mut is_stuck = false;
        let mut stalling = |steps: &[WalkStep]| {
            let steps = renumbered(steps);
            let replayed = if is_stuck { None } else { walker.replay(self.site.number, &steps, Some(&self.check)) };
            is_stuck = replayed.as_ref().is_none_or(|it| it.is_exhausted);
            replayed.filter(|it| it.suspect.is_some()).map(|it| it.steps)
        };
        let steps = shrink(stalling(&self.steps)?, SHRINK_TRIES_MAX, |steps| stalling(steps).is_some());
        let steps = renumbered(&stalling(&steps)?);
        Some(Self { site: Rc::clone(&self.site), steps, check: self.check.clone() })
    }
}
