//! Random walks beyond the bounds of the exhaustive search: as many faults as the protocol tolerates, more requests, and
//! larger clusters as the search goes on. They need no prepared start state, so a plug-in's search relies on them.
//!
//! Three quarters of the walks begin in a fresh cluster. The others begin at the declared start states and, after
//! `LARGER_DELAY_MOVES`, in larger clusters. Some walks also
//!
//! - deliver an old message to a node, or reboot it, just after it has changed and sent something;
//! - end an episode by rebooting a node that it reached, or with requests that nodes answer at once, such as local
//!   reads;
//! - send a node no request while it owes an answer.
//!
//! After `ROUNDS_DELAY_MOVES`, a part of the work goes to walks in rounds ([`RoundSearch`]), which try each single kind of
//! fault on each size of cluster.

use std::rc::Rc;

use super::config::{Findings, SearchConfig};
use super::explorer::{Cluster, Found};
use super::query::Query;
use super::report::{StartState, WideWalks};
use super::requests::{FRESH, RequestList};
use super::start_point::StartPoint;
use crate::check::{RandomSearch, RoundSearch, Scope};
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::model::Presentation;
use crate::network::SimRng;
use crate::node::Roster;
use crate::system_model::FaultSet;
use crate::timed::runner::Violation;
use crate::timed::workload::draw_request;

const SLICE_MOVES: u64 = 200;
/// One slice in this many goes to the start states after the first.
const OTHER_STARTS_PERIOD: u64 = 4;
/// Larger clusters begin after this many moves: their counterexamples are longer.
const LARGER_DELAY_MOVES: u64 = 20_000;
/// Walks in rounds begin after this many moves, within which the others find most simple bugs.
const ROUNDS_DELAY_MOVES: u64 = 5_000;
/// They work as much as the others up to this amount, which is a few seconds, and a third as much from then on.
const ROUNDS_EQUAL_WORK: u64 = 400_000;
/// Their shares of that work: at the first start state, with one or two more nodes, where a quorum needs more than one
/// response, and at any other.
const FIRST_SHARE: u64 = 32;
const LARGER_SHARE: u64 = 12;
const OTHER_SHARE: u64 = 1;
/// The forms of requests that are drawn from the workload.
const DRAWN_REQUESTS: usize = 24;

/// Time stands still in a walk, so no lease expires. Where that matters, the walks end once so many slices have shown
/// the invariants nothing new.
const STALE_SLICES: u64 = 300;

type Point = Rc<StartPoint>;

struct Start {
    nodes: usize,
    state: StartState,
    point: Point,
    search: RandomSearch<Erased>,
    rounds: RoundSearch<Erased>,
}

impl Start {
    fn moves(&self) -> u64 {
        self.search.moves() + self.rounds.moves()
    }
}

pub(super) struct Wide {
    starts: Vec<Start>,
    /// Without the slices of walks in rounds, and with them.
    slices: u64,
    all_slices: u64,
    /// What the invariants had seen at the last count, and whether that was no more than before.
    views: usize,
    is_stale: bool,
    pub moves_max: u64,
    pub finds: Findings,
    /// Whether the simulator has disagreed with a walk.
    pub differs: bool,
    pub found: Option<Found>,
}

impl Wide {
    /// `None` if there is no invariant to check, messages may not be late, or no start state allows untimed steps.
    pub fn new(
        query: &Query,
        mut starts: Vec<(StartState, Point)>,
        config: &SearchConfig,
        moves_max: u64,
    ) -> Option<Self> {
        let first = Rc::clone(&starts[0].1);
        let info = first.scenario.info().ok().filter(|_| first.policy.allows_word("delay"))?;
        if query.is_start_free() {
            let is_fresh = |state: &StartState| !state.script.contains("\nat ");
            let given = is_fresh(&starts[0].0).then(|| first.timeline.world().roster().len());
            let sizes = Cluster::sizes(info).chain(Cluster::small_sizes(info));
            let clusters = sizes.filter(|size| Some(*size) != given).map(Cluster::of_size);
            let fresh = clusters.filter_map(|cluster| cluster.start(&first)).map(|point| (point.generated(), point));
            let at = usize::from(given.is_some());
            starts.splice(at..at, fresh);
        }
        let mut config = SearchConfig { bytes_max: config.bytes_max / starts.len(), ..config.clone() };
        if config.properties.is_empty() {
            let promised = first.properties(&config, |kind| kind == PropertyKind::Safety).ok()?.into_iter();
            let is_promised = |id: &&str| !(first.fix.is_empty() && info.workload.excluded_properties.contains(id));
            config.properties = promised.filter(is_promised).map(str::to_owned).collect();
        }
        // The question leaves out what the protocol's model excludes.
        config.scope = Scope::EVERYTHING;
        let start = |(state, point): (StartState, Point)| {
            let roster = point.timeline.world().roster();
            let mut rng = SimRng::new(1);
            let names = point.names();
            let count = if query.requests.is_empty() && !names.is_empty() { DRAWN_REQUESTS } else { 0 };
            let lines = (0..count).filter_map(|_| draw_request(info, &names, FRESH, &mut rng));
            let drawn = lines.filter_map(|line| Some(line.rsplitn(3, ' ').nth(2)?.to_owned()));
            let mut config = config.clone();
            config.requests.extend(drawn);
            config.requests.retain(|request| point.requests(std::slice::from_ref(request)).is_ok());
            let (mut question, list) = point.question(&config, !query.requests.is_empty()).ok()?;
            let rows = query.requests.is_empty().then_some(list.rows);
            let verbs = verbs(&list, roster);
            let mut in_rounds = question.clone();
            in_rounds.bytes_max /= 4;
            question.bytes_max -= in_rounds.bytes_max;
            let rounds = RoundSearch::new(point.timeline.here(), in_rounds, rows, &verbs).ok()?;
            let mut search = RandomSearch::new(point.timeline.here(), question, 1).ok()?;
            if let Some(rows) = rows {
                search.set_request_rows(rows);
            }
            search.add_short_walks(verbs);
            Some(Start { nodes: names.len(), state, point, search, rounds })
        };
        let starts: Vec<Start> = starts.into_iter().filter_map(start).collect();
        let finds = Findings::default();
        (!starts.is_empty()).then_some(Self {
            starts,
            slices: 0,
            all_slices: 0,
            views: 0,
            is_stale: false,
            moves_max,
            finds,
            differs: false,
            found: None,
        })
    }

    pub fn set_seed(&mut self, seed: u64) {
        for start in &mut self.starts {
            start.search.set_seed(seed);
            start.rounds.set_seed(seed);
        }
    }

    pub fn moves(&self) -> u64 {
        self.starts.iter().map(Start::moves).sum()
    }

    /// How many distinct steps the walks have taken.
    pub fn discoveries(&self) -> u64 {
        self.starts.iter().map(|start| start.search.distinct_steps() + start.rounds.distinct_steps()).sum()
    }

    /// The faults that its steps so far stand for.
    pub fn tried(&self) -> FaultSet {
        let mut tried = FaultSet::NONE;
        for start in &self.starts {
            tried.add(start.search.tried());
            tried.add(start.rounds.tried());
        }
        tried
    }

    pub fn is_over(&self) -> bool {
        self.found.is_some() || self.differs || self.is_stale || self.moves() >= self.moves_max
    }

    /// The start state at which walks in rounds are due, if it is their turn.
    fn next_in_rounds(&self) -> Option<usize> {
        let own_work: u64 = self.starts.iter().map(|start| start.rounds.work()).sum();
        let other_work: u64 = self.starts.iter().map(|start| start.search.work()).sum();
        let charged = own_work + 2 * own_work.saturating_sub(ROUNDS_EQUAL_WORK);
        if self.moves() < ROUNDS_DELAY_MOVES || charged > other_work {
            return None;
        }
        let share = |index: usize| match self.starts[index].nodes.saturating_sub(self.starts[0].nodes) {
            _ if index == 0 => FIRST_SHARE,
            1 | 2 => LARGER_SHARE,
            _ => OTHER_SHARE,
        };
        (0..self.starts.len()).min_by_key(|index| self.starts[*index].rounds.work() / share(*index))
    }

    /// The start state for the next slice of the other walks.
    fn next_start(&mut self) -> usize {
        self.slices += 1;
        let moves: u64 = self.starts.iter().map(|start| start.search.moves()).sum();
        let is_due = |at: &usize| self.starts[*at].nodes <= self.starts[0].nodes || moves >= LARGER_DELAY_MOVES;
        if self.slices.is_multiple_of(OTHER_STARTS_PERIOD) {
            let others = (1..self.starts.len()).filter(is_due);
            others.min_by_key(|index| self.starts[*index].search.moves()).unwrap_or(0)
        } else {
            0
        }
    }

    pub fn advance(&mut self) {
        self.all_slices += 1;
        if self.all_slices.is_multiple_of(STALE_SLICES) && self.starts[0].point.policy.needs_time() {
            let views = self.starts.iter().map(|start| start.search.distinct_views()).sum();
            self.is_stale = std::mem::replace(&mut self.views, views) == views;
        }
        let in_rounds = self.next_in_rounds();
        let index = in_rounds.unwrap_or_else(|| self.next_start());
        let Start { state, point, search, rounds, .. } = &mut self.starts[index];
        let result = if in_rounds.is_some() { rounds.advance(SLICE_MOVES) } else { search.advance(SLICE_MOVES) };
        let Ok(Some(witness)) = result.inspect_err(|_| self.differs = true) else { return };
        let Some((property, lines)) = witness.property.zip(point.words_at_once(&witness.lines)) else { return };
        let violation = Violation { property, end_ms: None };
        if point.violates(&lines, violation) && point.blames_rules(&lines, violation, &mut self.finds) {
            let lines = point.shrink_steps(lines, violation, &|_| true);
            self.found = Some(Found::new(point, state.clone(), lines, violation));
        }
    }

    /// The sizes of the clusters that have had walks.
    pub fn sizes(&self) -> impl Iterator<Item = usize> {
        self.starts.iter().filter(|start| start.moves() > 0).map(|start| start.nodes)
    }

    pub fn report(&self) -> WideWalks {
        WideWalks { moves: self.moves(), nodes_max: self.sizes().max().unwrap_or(0) }
    }
}

/// For each form of request, a number that stands for its verb.
fn verbs(list: &RequestList, roster: &Roster) -> Vec<u8> {
    let forms = list.all.iter().take(list.rows.forms() as usize).map(|request| Erased::write_request(request, roster));
    let verbs: Vec<String> = forms.map(|words| words.split(' ').next().unwrap_or_default().to_owned()).collect();
    let number = |verb: &String| verbs.iter().position(|first| first == verb).and_then(|it| it.try_into().ok());
    verbs.iter().map(|verb| number(verb).unwrap_or(u8::MAX)).collect()
}
