//! Walks that a plug-in takes inside its own engine, with its states in place. They need a fresh cluster.
//!
//! A walk that fails there is shrunk there, and then replayed in the simulator. Some harmless walks are replayed too, and
//! compared step by step, because a walk that differs could also hide a violation.

use std::cell::RefCell;
use std::rc::Rc;

use consensus_lab_api::walker::{FRESH_VALUE, Lack, WalkCluster, WalkEvent, WalkNode, WalkStep, Walked};

use super::super::requests::FRESH;
use super::super::start_point::StartPoint;
use super::super::strategy::Setup;
use super::progress::{self, Suspect};
use super::replay::Replay;
use super::{Differs, Engine, Proposal, SharedWalker, Start};
use crate::check::{fails, shrink};
use crate::erased::Erased;
use crate::model::{Model, Presentation};
use crate::module::Transport;
use crate::node::{NodeId, fingerprint_of};
use crate::system_model::{FaultKind, FaultSet};
use crate::world::Action;

/// The most replays for shrinking a walk.
const SHRINK_TRIES_MAX: usize = 1_000;
/// A set of nodes is a bit mask in the walker.
const NODES_MAX: usize = 30;

/// A cluster, as the walker and the simulator know it.
pub(super) struct Site {
    /// All start states share it.
    pub walker: SharedWalker,
    pub number: usize,
    pub cluster: WalkCluster,
    pub point: Rc<StartPoint>,
}

struct InPlace {
    site: Rc<Site>,
    seed: u64,
    slices: u64,
    moves: u64,
    kinds: u64,
    tried: FaultSet,
    suspect: Option<Suspect>,
}

pub(super) fn begin(setup: &Setup<'_>, starts: &[Start]) -> Vec<Option<Box<dyn Engine>>> {
    let walker = setup.walker.get_or_init(|| {
        let plugin =
            setup.info.loaded.as_ref().filter(|_| setup.first().scenario.module.transport == Transport::Direct);
        Some(Rc::new(RefCell::new(plugin?.walker()?)))
    });
    let begin = |start: &Start| -> Option<Box<dyn Engine>> {
        let walker = Rc::clone(walker.as_ref()?);
        let mut cluster = cluster_of(start)?;
        progress::declare(&mut cluster, setup, start);
        let number = walker.borrow_mut().add_cluster(&cluster);
        let site = Rc::new(Site { walker, number, cluster, point: Rc::clone(&start.point) });
        Some(Box::new(InPlace { site, seed: 1, slices: 0, moves: 0, kinds: 0, tried: FaultSet::NONE, suspect: None }))
    };
    starts.iter().map(begin).collect()
}

/// `None` unless nothing has happened but the start of the nodes.
fn cluster_of(Start { point, config, is_ordered, .. }: &Start) -> Option<WalkCluster> {
    let world = point.timeline.world();
    let options = &world.network().options;
    let mut entries = (1..=point.timeline.position().frame).filter_map(|frame| point.timeline.entry(frame));
    let is_fresh = world.now_ms() == 0 && entries.all(|entry| matches!(entry.action, Action::Spawn { .. }));
    let is_plain = world.disk_ms() == 0 && options.loss + options.duplication == 0;
    if *is_ordered || !is_fresh || !is_plain || !(1..=NODES_MAX).contains(&world.roster().len()) {
        return None;
    }
    let properties = point.properties(config, |_| true).ok()?;
    if properties.iter().any(|id| fails(point.timeline.here(), id)) {
        return None;
    }
    let mut requests = match &config.requests[..] {
        [] => point.requests(&[]).ok()?.iter().map(|it| Erased::write_request(it, world.roster())).collect(),
        forms => Vec::from_iter(point.for_each_node(forms).iter().map(|form| form.replace(FRESH, FRESH_VALUE))),
    };
    requests.sort();
    requests.dedup();
    let parsed = requests.iter().map(|words| point.request(words).ok()).collect::<Option<Vec<_>>>()?;
    let node = |node: NodeId| WalkNode {
        name: world.roster().name(node).to_owned(),
        faults: FaultSet::of(&Vec::from_iter(FaultSet::ALL.iter().filter(|kind| world.may_suffer(node, *kind)))),
        requests: (0..parsed.len()).filter(|index| world.takes(node, &parsed[*index])).collect(),
    };
    Some(WalkCluster {
        nodes: world.roster().ids().map(node).collect(),
        rules: (0..Erased::rule_count(world.rules())).map(|index| Erased::is_on(world.rules(), index)).collect(),
        params: Erased::param_infos(world.params()).into_iter().map(|param| (param.id, param.value)).collect(),
        requests,
        properties,
        now_ms: point.at_once_ms(),
        seed: world.context(NodeId(0))?.clock.map_or(0, |(_, seed)| seed),
        progress: None,
    })
}

impl Engine for InPlace {
    fn advance(&mut self, lacks: &[Lack]) -> Result<Option<Proposal>, Differs> {
        let site = &*self.site;
        self.slices += 1;
        // The first slice, the 8th, the 64th and so on.
        let is_compared = self.slices.is_power_of_two() && self.slices.trailing_zeros().is_multiple_of(3);
        let seed = fingerprint_of(&(self.seed, site.number as u64, self.slices));
        let Some(walked) = site.walker.borrow_mut().walk(site.number, seed, is_compared, lacks) else {
            return Ok(None);
        };
        self.moves += walked.moves.max(1);
        self.kinds = walked.kinds.max(self.kinds);
        self.tried.add(FaultSet::of(&Vec::from_iter(walked.faults.iter().filter_map(|word| FaultKind::find(word)))));
        if let Some(check) = walked.suspect {
            self.suspect = Some(Suspect::new(Rc::clone(&self.site), walked.steps, check));
            return Ok(None);
        }
        if walked.steps.is_empty() && walked.exception.is_none() {
            return Ok(None);
        }
        let property = walked.property.as_deref().filter(|_| !walked.is_exhausted);
        if let Some(proposal) = property.and_then(|property| site.shrunk(&walked.steps, property)) {
            return Ok(Some(proposal));
        }
        let replay = Replay::of(&site.point, &site.cluster, &walked.steps);
        if replay.violated.is_none() && !walked.is_exhausted {
            site.compare(&walked, &replay);
        }
        // Most walks are not checked after each step, so the simulator may have seen a brief violation.
        let overlooked = replay.violated.filter(|_| walked.property.is_none());
        Ok(overlooked.and_then(|property| site.shrunk(&walked.steps, property)).or_else(|| replay.into_proposal()))
    }

    fn take_suspect(&mut self) -> Option<Suspect> {
        self.suspect.take()
    }

    fn has_work(&self) -> bool {
        !self.site.walker.borrow().has_given_up()
    }

    fn is_in_place(&self) -> bool {
        true
    }

    fn set_seed(&mut self, seed: u64) {
        self.seed = seed;
    }

    fn moves(&self) -> u64 {
        self.moves
    }

    fn discoveries(&self) -> u64 {
        self.kinds
    }

    fn tried(&self) -> FaultSet {
        self.tried
    }
}

impl Site {
    /// Fewer steps that violate this property in the walker, if they also violate one in the simulator.
    fn shrunk(&self, steps: &[WalkStep], property: &str) -> Option<Proposal> {
        let mut walker = self.walker.borrow_mut();
        let mut is_stuck = false;
        let mut failing = |steps: &[WalkStep]| {
            let replayed = if is_stuck { None } else { walker.replay(self.number, steps, None) };
            is_stuck = replayed.as_ref().is_none_or(|it| it.is_exhausted);
            replayed.filter(|it| it.property.as_deref() == Some(property) && !is_stuck).map(|it| it.steps)
        };
        let steps = failing(steps)?;
        let steps = shrink(steps, SHRINK_TRIES_MAX, |steps| failing(steps).is_some());
        let steps = failing(&steps)?;
        let steps = failing(&renumbered(&steps)).unwrap_or(steps);
        Replay::of(&self.point, &self.cluster, &steps).into_proposal()
    }

    /// Reports it if the simulator, which has found no violation, disagrees with a walk.
    fn compare(&self, walked: &Walked, replay: &Replay<'_>) {
        let mut walker = self.walker.borrow_mut();
        let taken = replay.frames.len();
        let difference = walker.first_difference(self.number, &walked.steps[..taken], &replay.frames);
        let place = match (difference, &walked.property) {
            (Some(index), _) => format!("at its step {}, “{}”", index + 1, replay.words(index)),
            (None, _) if taken < walked.steps.len() => format!("at its step {}, which is impossible", taken + 1),
            (None, Some(property)) => format!("about {property}, which holds in the simulator"),
            (None, None) => return,
        };
        let are_equal_before = taken == walked.steps.len() && difference.is_none_or(|index| index + 1 == taken);
        match &walked.exception {
            Some(exception) if are_equal_before => walker.report_exception(exception, &place),
            _ => walker.report_difference(&place),
        }
    }
}

/// The steps with the values 1, 2, 3 … in their requests.
pub(super) fn renumbered(steps: &[WalkStep]) -> Vec<WalkStep> {
    let mut steps = steps.to_vec();
    let mut count = 0;
    for step in &mut steps {
        if let WalkEvent::Request { value, .. } = &mut step.event {
            count += 1;
            *value = count;
        }
    }
    steps
}
