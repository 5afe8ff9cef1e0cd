//! Seeded random fault injection, and the repairs that undo the faults afterwards.

use super::drawn_rules::is_drawn;
use super::fault_weights::Chaos;
use super::{Action, CLOCK_NOMINAL, CrashCause, LOST_WRITES_MAX, Machine, Overrides, Status, World};
use crate::model::Model;
use crate::network::{EnvelopeId, SimRng};
use crate::node::{Buggify, NodeId, write_duration_ms};
use crate::system_model::FaultKind;

/// Maximum number of attempts to draw a fault that has a target.
const DRAWS_MAX: usize = 32;

/// A generator of random faults. The same seed and world always give the same faults.
///
/// ```
/// # mod consensus_lab { pub use consensus_lab_api::*; pub use consensus_lab_sim::*; }
/// # use consensus_lab_testing::toy::Toy as MyProtocol;
/// use consensus_lab::node::NodeId;
/// use consensus_lab::schedule::{Chaos, Faults, earliest};
/// use consensus_lab::timeline::Cursor;
/// use consensus_lab::world::{Action, WorldConfig};
///
/// let mut faults = Faults::new(Chaos::default(), 42);
/// let mut run = Cursor::<MyProtocol>::begin(WorldConfig { seed: 42, ..WorldConfig::default() });
/// for name in ["a", "b", "c"] {
///     let spawn = Action::Spawn { name: name.to_owned(), contact: None, cluster: (0..3).map(NodeId).collect() };
///     run.take(0, spawn)?;
/// }
/// for _ in 0..1_000 {
///     let event = earliest(run.world()).filter(|event| event.due_ms < faults.next_ms());
///     let (at_ms, next) = match event {
///         Some(event) => (event.due_ms, Some(event.action)),
///         None => (faults.next_ms(), faults.next(run.world())),
///     };
///     if let Some(action) = next {
///         run.take(at_ms, action)?;
///     }
/// }
/// assert!(run.world().last_intervention_ms() > 0);
/// # Ok::<(), consensus_lab::world::ActionError>(())
/// ```
#[derive(Clone, Debug)]
pub struct Faults {
    chaos: Chaos,
    rng: SimRng,
    next_ms: u64,
}

impl Faults {
    /// Creates a generator from a fault profile and a seed.
    pub fn new(chaos: Chaos, seed: u64) -> Self {
        let mut rng = SimRng::new(seed);
        let next_ms = rng.between(chaos.pause_ms.0, chaos.pause_ms.1);
        Self { chaos, rng, next_ms }
    }

    /// The time of the next fault.
    pub fn next_ms(&self) -> u64 {
        self.next_ms
    }

    /// Draws the next fault; `None` if it has no target.
    pub fn next<P: Model>(&mut self, world: &World<P>) -> Option<Action<P>> {
        let (least_ms, most_ms) = self.chaos.pause_ms;
        self.next_ms += self.rng.between(least_ms, most_ms).max(1);
        let fault = self.draw()?;
        self.action_of(world, fault)
    }

    fn draw(&mut self) -> Option<FaultKind> {
        let mut weights = self.chaos.weights;
        let faults = weights.all().map(|(fault, weight)| (*weight, fault));
        let all: u64 = faults.iter().map(|(weight, _)| weight).sum();
        let mut drawn = self.rng.between(0, all.checked_sub(1)?);
        for (weight, fault) in faults {
            if drawn < weight {
                return Some(fault);
            }
            drawn -= weight;
        }
        None
    }

    /// Picks a target for a fault; `None` if there is none.
    fn action_of<P: Model>(&mut self, world: &World<P>, fault: FaultKind) -> Option<Action<P>> {
        Some(match fault {
            FaultKind::Crash => Action::Crash { node: self.victim(world)?, cause: CrashCause::Ordered },
            FaultKind::Restart => restart(world, self.one_of(&in_status(world, Status::Crashed))?),
            FaultKind::Pause => Action::Pause { node: self.victim(world)? },
            FaultKind::Resume => Action::Resume { node: self.one_of(&in_status(world, Status::Paused))? },
            FaultKind::Cut => Action::Cut { links: self.links(world)? },
            FaultKind::Heal => {
                let cuts: Vec<(NodeId, NodeId)> = world.network().cuts().collect();
                Action::Heal { links: vec![self.one_of(&cuts)?] }
            }
            FaultKind::Partition => {
                let (one, other): (Vec<NodeId>, Vec<NodeId>) =
                    world.roster().ids().partition(|_| self.rng.happens(500_000));
                let is_parted = !one.is_empty() && !other.is_empty();
                is_parted.then(|| Action::Partition { groups: vec![one, other] })?
            }
            FaultKind::Merge => {
                world.network().cuts().next()?;
                Action::Merge
            }
            FaultKind::Drop => {
                let drop = Action::Drop { envelope: self.envelope(world)? };
                world.check(&drop).is_ok().then_some(drop)?
            }
            FaultKind::Duplicate => {
                Action::Duplicate { envelope: self.envelope(world).filter(|_| world.network().has_room())? }
            }
            FaultKind::Delay => {
                let envelope = self.envelope(world)?;
                Action::Delay { envelope, by_ms: self.rng.between(1, self.chaos.delay_max_ms) }
            }
            FaultKind::Force => {
                let place = self.place(world.timers().count())?;
                world.timers().nth(place).map(|(_, _, node, timer)| Action::Fire { node, timer })?
            }
            FaultKind::Hold => {
                let place = self.place(world.timers().count())?;
                world.timers().nth(place).map(|(_, _, node, timer)| Action::Hold { node, timer })?
            }
            FaultKind::Release => {
                let place = self.place(held(world).count())?;
                held(world).nth(place).map(|(node, timer)| Action::Release { node, timer })?
            }
            _ => return self.action_of_machine(world, fault),
        })
    }

    /// Picks a target for a disk, clock, link or rule fault.
    fn action_of_machine<P: Model>(&mut self, world: &World<P>, fault: FaultKind) -> Option<Action<P>> {
        let is_repair = self.rng.happens(500_000);
        Some(match fault {
            FaultKind::Lose => {
                let node = self.victim(world)?;
                let most = u64::from(world.machine(node)?.writes_len().min(LOST_WRITES_MAX / 4));
                let writes = u32::try_from(self.rng.between(1, most.max(1))).ok().filter(|_| most > 0)?;
                Action::Crash { node, cause: CrashCause::LosingWrites(writes) }
            }
            FaultKind::Tear => Action::Crash { node: self.victim(world)?, cause: CrashCause::Tearing },
            FaultKind::Corrupt => {
                let node = self.victim(world)?;
                let machine = world.machine(node).filter(|machine| !machine.is_damaged())?;
                Action::Corrupt { node, nth: (machine.writes_len() > 0).then_some(1)? }
            }
            FaultKind::Halfway => {
                let envelopes = u32::try_from(self.rng.between(0, 2)).ok()?;
                Action::CrashAfter { node: self.victim(world)?, envelopes }
            }
            FaultKind::Disk => {
                let node = self.target(world)?;
                let latency_ms = self.rng.between(1, self.chaos.delay_max_ms);
                Action::Disk { node: Some(node), latency_ms: (!is_repair).then_some(latency_ms) }
            }
            FaultKind::Clock => {
                let node = self.target(world)?;
                let speed = u32::try_from(self.rng.between(50, 200)).ok()? * (CLOCK_NOMINAL / 100);
                Action::Clock { node, speed: if is_repair { CLOCK_NOMINAL } else { speed } }
            }
            FaultKind::Link => {
                let one = self.target(world)?;
                let others: Vec<NodeId> = world.roster().ids().filter(|other| *other != one).collect();
                let other = self.one_of(&others)?;
                let (latency_ms, loss) = (self.rng.between(1, self.chaos.delay_max_ms), self.rng.between(0, 50));
                let settings = vec![
                    ("latency".to_owned(), write_duration_ms(latency_ms)),
                    ("loss".to_owned(), format!("{loss}%")),
                ];
                let link = if self.rng.happens(500_000) { (one, other) } else { (other, one) };
                Action::Link { links: vec![link], settings: if is_repair { Vec::new() } else { settings } }
            }
            _ => {
                let rules =
                    || (0..P::rule_count(world.rules())).filter(|rule| is_drawn(P::rule_name(world.rules(), *rule)));
                let rule = rules().nth(self.place(rules().count())?)?;
                Action::Switch { rule, on: !P::is_on(world.rules(), rule) }
            }
        })
    }

    /// A node to crash or pause, unless `down_max` nodes are already down.
    fn victim<P: Model>(&mut self, world: &World<P>) -> Option<NodeId> {
        let down = [Status::Crashed, Status::Paused].map(|status| in_status(world, status).len());
        if down.iter().sum::<usize>() < self.chaos.down_max { self.target(world) } else { None }
    }

    /// A running node, biased towards the leader with the highest term.
    fn target<P: Model>(&mut self, world: &World<P>) -> Option<NodeId> {
        let running = in_status(world, Status::Running);
        let key_fields = |node: &NodeId| world.machine(*node)?.state().map(P::key_fields);
        let leads = |node: &&NodeId| key_fields(node).is_some_and(|key_fields| key_fields.leader == Some(**node));
        let leader =
            running.iter().filter(leads).max_by_key(|node| key_fields(node).map(|key_fields| key_fields.term)).copied();
        let is_aimed = self.rng.between(0, 99) < self.chaos.aim;
        leader.filter(|_| is_aimed).or_else(|| self.one_of(&running))
    }

    /// A set of links to cut.
    fn links<P: Model>(&mut self, world: &World<P>) -> Option<Vec<(NodeId, NodeId)>> {
        let one = self.target(world)?;
        let others: Vec<NodeId> = world.roster().ids().filter(|other| *other != one).collect();
        let other = self.one_of(&others)?;
        Some(match self.rng.between(0, 3) {
            0 => vec![(one, other)],
            1 => vec![(other, one)],
            2 => vec![(one, other), (other, one)],
            _ => others.into_iter().flat_map(|other| [(one, other), (other, one)]).collect(),
        })
    }

    fn envelope<P: Model>(&mut self, world: &World<P>) -> Option<EnvelopeId> {
        let place = self.place(world.network().envelopes_len())?;
        world.network().envelopes().nth(place).map(|envelope| envelope.id)
    }

    fn one_of<T: Copy>(&mut self, from: &[T]) -> Option<T> {
        from.get(self.place(from.len())?).copied()
    }

    fn place(&mut self, count: usize) -> Option<usize> {
        let last = u64::try_from(count.checked_sub(1)?).ok()?;
        usize::try_from(self.rng.between(0, last)).ok()
    }
}

/// A period of random fault injection, followed by the repairs.
#[derive(Clone, Debug)]
pub(super) struct FaultInjector {
    faults: Faults,
    pub seed: u64,
    pub until_ms: u64,
    /// The sequence number of its next event.
    pub number: u64,
    /// The rules that it switched.
    switched: Vec<Switched>,
}

/// A rule that fault injection has switched.
#[derive(Clone, Copy, Debug)]
struct Switched {
    rule: usize,
    /// Its original state.
    before: bool,
    /// The state that it was switched to. If the rule differs, a script or user has changed it, and it is not restored.
    now: bool,
}

impl FaultInjector {
    pub fn new(chaos: Chaos, seed: u64, now_ms: u64, for_ms: u64, number: u64) -> Self {
        let mut faults = Faults::new(chaos, seed);
        faults.next_ms = faults.next_ms.saturating_add(now_ms);
        Self { faults, seed, until_ms: now_ms.saturating_add(for_ms), number, switched: Vec::new() }
    }

    /// Takes over from an earlier injection, including the rules that it has to restore.
    pub fn after(mut self, other: Option<&Self>) -> Self {
        self.switched = other.map(|other| other.switched.clone()).unwrap_or_default();
        self
    }

    pub fn chaos(&self) -> &Chaos {
        &self.faults.chaos
    }

    /// The buggify configuration for steps during this period.
    pub fn buggify(&self) -> Buggify {
        Buggify { percent: self.faults.chaos.buggify, seed: self.seed }
    }

    /// The time of the next fault or, once the period is over, of the repairs.
    pub fn due_ms(&self) -> u64 {
        self.faults.next_ms.min(self.until_ms)
    }

    /// The next fault or repair. A fault without a target is redrawn, up to [`DRAWS_MAX`] times.
    pub fn next<P: Model>(&mut self, world: &World<P>, now_ms: u64) -> Option<Action<P>> {
        if now_ms >= self.until_ms {
            return Some(next_repair(world).or_else(|| self.switch_back(world)).unwrap_or(Action::Calm));
        }
        let (least_ms, most_ms) = self.faults.chaos.pause_ms;
        self.faults.next_ms = now_ms.saturating_add(self.faults.rng.between(least_ms, most_ms).max(1));
        let drawn = (0..DRAWS_MAX).find_map(|_| {
            let fault = self.faults.draw()?;
            self.faults.action_of(world, fault).filter(|action| world.check(action).is_ok() && !world.spares(action))
        });
        if let Some(Action::Switch { rule, on }) = drawn {
            match self.switched.iter_mut().find(|known| known.rule == rule) {
                Some(known) => known.now = on,
                None => self.switched.push(Switched { rule, before: !on, now: on }),
            }
        }
        drawn
    }

    /// Restores one switched rule; `None` if none is left.
    fn switch_back<P: Model>(&mut self, world: &World<P>) -> Option<Action<P>> {
        while let Some(Switched { rule, before, now }) = self.switched.pop() {
            if before != now && P::is_on(world.rules(), rule) == now {
                return Some(Action::Switch { rule, on: before });
            }
        }
        None
    }
}

/// The next action that repairs an active fault; `None` if none is left.
///
/// It covers only the faults that [`Chaos`] injects, not departed nodes, traps or cluster-wide settings.
pub fn next_repair<P: Model>(world: &World<P>) -> Option<Action<P>> {
    if world.network().cuts().next().is_some() {
        return Some(Action::Merge);
    }
    let links: Vec<(NodeId, NodeId)> = world.network().own_options().map(|(link, _)| link).collect();
    if !links.is_empty() {
        return Some(Action::Link { links, settings: Vec::new() });
    }
    if let Some((node, timer)) = held(world).next() {
        return Some(Action::Release { node, timer });
    }
    let repair = |(node, machine): (NodeId, &Machine<P>)| {
        let Overrides { clock, disk_ms, .. } = *machine.own();
        match machine.status() {
            Status::Left => None,
            _ if clock != CLOCK_NOMINAL => Some(Action::Clock { node, speed: CLOCK_NOMINAL }),
            _ if disk_ms.is_some() => Some(Action::Disk { node: Some(node), latency_ms: None }),
            Status::Crashed => Some(restart(world, node)),
            _ if machine.crash_after().is_some() => Some(Action::Spare { node }),
            Status::Paused => Some(Action::Resume { node }),
            Status::Running => None,
        }
    };
    world.machines().find_map(repair)
}

/// Restarts a crashed node, truncating its disk if that is corrupt.
fn restart<P: Model>(world: &World<P>, node: NodeId) -> Action<P> {
    if world.machine(node).is_some_and(Machine::is_damaged) {
        Action::Start { node, contact: None, is_truncated: true }
    } else {
        Action::Restart { node }
    }
}

/// The held timers.
fn held<P: Model>(world: &World<P>) -> impl Iterator<Item = (NodeId, P::Timer)> {
    let timers =
        world.machines().flat_map(|(node, machine)| machine.timers().map(move |timer_state| (node, timer_state)));
    timers.filter(|(_, (_, timer_state))| timer_state.held_ms.is_some()).map(|(node, (timer, _))| (node, timer))
}

fn in_status<P: Model>(world: &World<P>, status: Status) -> Vec<NodeId> {
    world.machines().filter(|(_, machine)| machine.status() == status).map(|(node, _)| node).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::collections::SortedMap;
    use crate::schedule::earliest;
    use crate::world::Weights;
    use crate::world::WorldConfig;
    use consensus_lab_testing::toy::Toy;

    /// Draws `count` faults for five nodes. Returns the final world and the number of faults of each kind.
    fn run(seed: u64, count: usize, chaos: Chaos) -> (World<Toy>, SortedMap<String, usize>) {
        let (mut faults, mut counts) = (Faults::new(chaos, seed), SortedMap::new());
        let mut world = World::new(WorldConfig { seed, ..WorldConfig::default() });
        for (name, contact) in [("a", None), ("b", Some(0)), ("c", Some(0)), ("d", Some(0)), ("e", Some(0))] {
            let spawn = Action::Spawn { name: name.to_owned(), contact: contact.map(NodeId), cluster: Vec::new() };
            world.apply(0, spawn).expect("the name is free");
        }
        for choice in 0..count {
            let at_ms = faults.next_ms();
            while let Some(event) = earliest(&world).filter(|event| event.due_ms < at_ms) {
                world.apply(event.due_ms, event.action).expect("a scheduled action is valid");
            }
            // The toy protocol does not redial lost connections by itself.
            let (node, request) = (NodeId(choice as u16 % 5), NodeId(choice as u16 % 3));
            if node != request {
                _ = world.apply(at_ms, Action::Request { node, request });
            }
            let Some(action) = faults.next(&world) else { continue };
            let kind = format!("{action:?}");
            let kind = kind.split([' ', '{']).next().unwrap_or_default().to_owned();
            *counts.get_or_insert_with(kind, usize::default) += 1;
            world.apply(at_ms, action).expect("a random fault is valid");
        }
        (world, counts)
    }

    #[test]
    fn a_seed_gives_the_same_faults_and_another_seed_others() {
        let hash = |seed| run(seed, 500, Chaos::default()).0.fingerprint();
        assert_eq!(hash(1), hash(1));
        assert_ne!(hash(1), hash(2));
    }

    #[test]
    fn fault_frequencies_follow_the_weights() {
        let (_, counts) = run(3, 4_000, Chaos::default());
        let count = |kind: &str| counts.get(&kind.to_owned()).copied().unwrap_or(0);
        for kind in ["Drop", "Duplicate", "Delay"] {
            assert!(count(kind) > 0, "{kind}: {counts:?}");
        }
        for (kind, weight) in [("Partition", 3), ("Cut", 4)] {
            let expected = 4_000 * weight / 38;
            assert!((expected * 8 / 10..=expected * 12 / 10).contains(&count(kind)), "{kind}: {counts:?}");
        }
        // Repairs keep up with their faults, except for nodes that are still down at the end.
        for (fault, repair) in [("Crash", "Restart"), ("Pause", "Resume")] {
            assert!(count(repair) > 0 && count(fault) - count(repair) <= 5, "{counts:?}");
        }
    }

    #[test]
    fn the_table_knows_which_kinds_are_drawn() {
        let words = Chaos::words();
        for kind in FaultKind::ALL {
            assert_eq!(kind.info().is_random, words.contains(&kind.word()), "{kind:?}");
        }
    }

    #[test]
    fn zero_weights_and_down_max_are_respected() {
        let never = Chaos { weights: Weights::NONE, ..Chaos::default() };
        assert!(run(4, 200, never).1.is_empty());
        let crashes = Chaos { weights: Weights { crash: 1, ..Weights::NONE }, down_max: 2, ..never };
        let (world, counts) = run(5, 200, crashes);
        assert_eq!(counts.iter().map(|(kind, count)| (kind.as_str(), *count)).collect::<Vec<_>>(), [("Crash", 2)]);
        assert_eq!(in_status(&world, Status::Crashed).len(), 2);
    }
    #[test]
    fn intervals_between_faults_are_within_bounds() {
        let chaos = Chaos { pause_ms: (10, 20), ..Chaos::default() };
        let (mut faults, world) = (Faults::new(chaos, 6), World::<Toy>::new(WorldConfig::default()));
        let mut last_ms = 0;
        for _ in 0..50 {
            let pause_ms = faults.next_ms() - last_ms;
            assert!((10..=20).contains(&pause_ms), "{pause_ms}");
            last_ms = faults.next_ms();
            _ = faults.next(&world);
        }
    }

    #[test]
    fn disk_faults_need_a_durable_write() {
        let mut world = World::<Toy>::new(WorldConfig::default());
        let spawn = |name: &str| Action::Spawn { name: name.to_owned(), contact: None, cluster: Vec::new() };
        world.apply(0, Action::Disk { node: None, latency_ms: Some(1_000) }).expect("the duration is within the limit");
        world.apply(0, spawn("a")).expect("the name is free");
        for word in ["lose", "corrupt"] {
            let mut chaos = Chaos::quiet();
            chaos.set(word, "1").expect("the fault kind exists");
            let next = |world: &World<Toy>| Faults::new(chaos, 1).next(world);
            assert_eq!(next(&world), None, "{word}");
            let mut written = world.clone();
            written.apply(1_000, Action::Flush { node: NodeId(0) }).expect("something waits");
            assert!(next(&written).is_some_and(|fault| written.check(&fault).is_ok()), "{word}");
        }
    }

    #[test]
    fn departed_nodes_are_not_repaired() {
        let mut world = World::<Toy>::new(WorldConfig::default());
        for (name, contact) in [("a", None), ("b", Some(NodeId(0)))] {
            let spawn = Action::Spawn { name: name.to_owned(), contact, cluster: Vec::new() };
            world.apply(0, spawn).expect("the name is free");
        }
        world.apply(0, Action::Clock { node: NodeId(1), speed: 2 * CLOCK_NOMINAL }).expect("it runs");
        assert!(next_repair(&world).is_some());
        world.apply(0, Action::Leave { node: NodeId(1) }).expect("it runs");
        assert!(next_repair(&world).is_none());
    }
}
