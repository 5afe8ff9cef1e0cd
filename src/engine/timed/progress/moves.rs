//! Plays a plan of the progress test: its faults, and the phases in which its client has to be served.

use super::draw::Plan;
use super::stall::Stall;
use crate::info::PropertyKind;
use crate::network::SimRng;
use crate::scenario::{Diagnostic, Scenario};
use crate::system_model::FaultSet;
use crate::timed::client::{Ask, Backoff, Client, Demand, Lack, Phase, targets_of};
use crate::timed::control::Failure;
use crate::timed::generators::faults::Faults;
use crate::timed::plan::Move;
use crate::timed::player::{Player, Start};
use crate::timed::settle::{READY_MS, convergence_ms};
use crate::timed::template::{chance, pick};
use crate::timed::{Coverage, fault_kinds::Kind, runner::Deadlines};

/// The time for a cluster to form before it is asked.
pub const FORMING_MS: u64 = 3_000;
/// A longer run is undecided.
const EVENTS_MAX: u64 = 50_000;
/// A fault lasts up to one of these times: a few messages, a short timer, or a long one.
const FAULT_MS_MAX: [u64; 3] = [50, 600, 3_000];
/// The client's wait after its first round.
const FIRST_WAIT_MS: u64 = 250;
/// It gives up after this many convergence timeouts without a success, which is as long as a run of `swarm` waits.
const TIMEOUTS_MAX: u64 = 3;
/// The same while nodes stay down, as in the recovery test.
const DOWN_TIMEOUTS_MAX: u64 = 10;

pub enum Ending {
    Served,
    Undecided,
    /// An invariant.
    Violated(Failure),
    Stalled(Box<Stall>),
}

pub fn play(like: &Scenario, plan: &Plan) -> Result<Ending, Diagnostic> {
    with_run(like, plan, |run| {
        let ending = run.play()?;
        let player = &run.client.player;
        Ok(match player.violated() {
            Some(failure) => Ending::Violated(failure),
            None if player.runner.is_stopped() => Ending::Undecided,
            None => ending,
        })
    })
}

/// Starts the cluster of a plan.
pub fn with_run<T>(
    like: &Scenario,
    plan: &Plan,
    play: impl FnOnce(&mut Run<'_, '_>) -> Result<T, Diagnostic>,
) -> Result<T, Diagnostic> {
    let start = Start::new(like.registry(), &plan.header)?;
    let info = start.info();
    let invariants = info.properties.iter().filter(|it| it.kind == PropertyKind::Safety).map(|it| it.id);
    let invariants = invariants.filter(|id| !info.workload.excluded_properties.contains(id)).collect();
    let deadlines = if plan.keeps_down() { Deadlines::WithinTolerance } else { Deadlines::WhenHealed };
    let mut player = Player::new(&start, &plan.policy, invariants, deadlines);
    player.runner.limit_events(EVENTS_MAX);
    player.runner.coverage = Some(Coverage::default());
    let demand = demand_of(plan, convergence_ms(info, &info.workload, start.world()));
    let mut targets = targets_of(info, plan.names(), &plan.setup.ask.request, &[]);
    if let Some(only) = plan.setup.resumed.as_ref().and_then(|resumed| resumed.only.as_ref()) {
        targets.retain(|node| node == only);
    }
    let rng = &mut SimRng::new(plan.header.seed);
    play(&mut Run { client: Client::new(&mut player, &demand, targets, rng), plan, healed_at: None, healed_ms: 0 })
}

fn demand_of(plan: &Plan, convergence_ms: u64) -> Demand {
    let resumed = plan.setup.resumed.as_ref();
    let limit_ms = convergence_ms * if plan.keeps_down() { DOWN_TIMEOUTS_MAX } else { TIMEOUTS_MAX };
    Demand {
        ask: plan.setup.ask.clone(),
        names: plan.names().to_vec(),
        backoff: Backoff {
            first_ms: FIRST_WAIT_MS,
            factor: 4,
            convergence_ms,
            looks: 8,
            look_ms_min: FIRST_WAIT_MS,
            limit_ms,
        },
        is_alone: plan.setup.is_alone,
        is_passive: resumed.is_some_and(|it| it.is_passive),
        is_reliable: false,
        keeps_down: plan.keeps_down(),
        is_symmetric: resumed.map(|it| it.is_symmetric),
    }
}

pub struct Run<'c, 'a> {
    pub client: Client<'c, 'a>,
    pub plan: &'c Plan,
    /// The number of lines before the healing, and its time.
    pub healed_at: Option<usize>,
    pub healed_ms: u64,
}

impl Run<'_, '_> {
    fn play(&mut self) -> Result<Ending, Diagnostic> {
        let plan = self.plan;
        if let Some(resumed) = &plan.setup.resumed {
            self.client.player.replay(&resumed.lines);
            if self.has_faults() {
                let player = &mut *self.client.player;
                player.wait(resumed.healed_ms.saturating_sub(player.now_ms));
                self.heal();
            } else {
                self.healed_at = Some(self.client.player.runner.lines.len());
                self.client.player.wait(READY_MS);
            }
            if resumed.keeps_down {
                let player = &self.client.player;
                let running = targets_of(player.info, plan.names(), &plan.setup.ask.request, &player.down_nodes());
                self.client.turn_to(running);
            }
            return Ok(match self.client.serve(resumed.phase, plan.setup.brief_phase.is_some())? {
                Some(lack) => self.stall(lack, 0)?.map_or(Ending::Undecided, |it| Ending::Stalled(Box::new(it))),
                None => Ending::Served,
            });
        }
        let is_calm = plan.moves.is_empty() && self.client.player.runner.must_converge();
        let phases: &[Phase] = match (is_calm, self.client.is_one_shot()) {
            (true, _) if plan.setup.is_lossy => &[Phase::Lossy],
            (true, true) => &[Phase::First],
            (true, false) => &[Phase::First, Phase::Again, Phase::Together, Phase::Together, Phase::Again],
            (false, false) if !plan.setup.is_cold && self.client.player.runner.must_converge() => {
                &[Phase::First, Phase::Healed]
            }
            (false, _) => &[Phase::Healed],
        };
        let wait_ms = if phases[0] != Phase::Healed { FORMING_MS } else { self.client.rng.between(0, READY_MS) };
        self.client.player.wait(wait_ms);
        for (index, phase) in phases.iter().enumerate() {
            if *phase == Phase::Healed {
                plan.moves.iter().for_each(|one| self.take(*one));
                self.heal();
            }
            let is_brief = plan.setup.brief_phase == Some(index);
            let mut lack = self.client.serve(*phase, is_brief)?;
            if *phase == Phase::Together && self.client.retries && matches!(lack, Some(Lack::Answer(_))) {
                lack = self.client.serve(Phase::Retry, is_brief)?;
            }
            if let Some(lack) = lack {
                return Ok(self.stall(lack, index)?.map_or(Ending::Undecided, |it| Ending::Stalled(Box::new(it))));
            }
        }
        Ok(Ending::Served)
    }

    /// Injects a fault, mostly while a request is under way, and may send another request while it lasts.
    fn take(&mut self, Move { act, seed }: Move<Kind>) {
        let rng = &mut SimRng::new(seed);
        for _ in 0..rng.between(0, 2) {
            self.request(rng);
        }
        let player = &mut *self.client.player;
        player.wait_for_hops(rng);
        if act.awaits_message() || chance(rng, 50) {
            player.wait_until(READY_MS, &|player| player.runner.world().network().envelopes_len() > 0);
        }
        Faults::default().inject(act.lines, player.now_ms, &mut player.runner, rng);
        if chance(rng, 50) {
            self.request(rng);
        }
        let most_ms = *pick(rng, &FAULT_MS_MAX).expect("the list is not empty");
        self.client.player.wait(rng.between(1, most_ms));
    }

    fn request(&mut self, rng: &mut SimRng) {
        let (info, plan) = (self.client.player.info, self.plan);
        let all = Ask::all(info);
        let ask = pick(rng, &all).filter(|_| chance(rng, 50)).unwrap_or(&plan.setup.ask);
        if let Some(node) = pick(rng, &targets_of(info, plan.names(), &ask.request, &[])) {
            self.client.send(&ask.request, node, self.client.player.runner.fresh_value);
        }
    }

    pub fn has_faults(&self) -> bool {
        self.client.player.runner.faults != FaultSet::NONE
    }

    fn heal(&mut self) {
        self.healed_ms = self.client.player.now_ms;
        self.healed_at = Some(self.client.player.runner.lines.len());
        let Client { player, rng, .. } = &mut self.client;
        player.heal_network();
        if !self.plan.keeps_down() {
            player.wake_nodes();
        }
        player.recover(&player.info.workload, rng);
        player.wait(READY_MS);
    }
}
