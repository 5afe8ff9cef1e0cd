//! Draws what the course's tester might do in one run.
//!
//! A plan aims at roles and waits for events, where a script names nodes and times. It therefore hits narrow windows,
//! such as the moment after an election, and still makes sense when the shrinker removes a part of it.

use consensus_lab_api::node::fingerprint_of;
use consensus_lab_sim::network::SimRng;

use crate::clerks::Verb;
use crate::episodes::{self, Episode, Planner};
use crate::faults::{COURSE_MAX_RAFT_STATE, COURSE_SERVICE_TIMEOUT_MS};
use crate::scope::Scope;
use crate::service_episodes;

/// One in this many plans of Raft aims at the few milliseconds in which a snapshot is saved or handed on.
const SNAPSHOT_PERIOD: u64 = 5;
/// One in this many plans of the key/value lab only makes the log grow.
const FILL_PERIOD: u64 = 100;
/// For each of three clerks. Together they go well beyond the Raft state that the course allows.
const FILL_COUNT: u64 = 70;
/// The adapter's shortest, which needs a network without jitter.
const QUICK_TIMEOUT_MS: u64 = 20;
/// The kinds of endings that the follow-ups of a hint take in turn.
pub const ENDINGS: u64 = 4;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Target {
    /// The running node that was elected last.
    Leader,
    /// The one that was elected before it.
    Former,
    /// The node of the last awaited note.
    Subject,
    /// One of the nodes besides the leader.
    Other(usize),
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Treatment {
    Drop,
    Delay { by_ms: u64 },

    Duplicate,
}

/// The calls that a trap is for.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Methods {
    /// One of Raft's; that which carries entries if the pick is even.
    Raft(usize),
    /// One of the service's; that which writes if the pick is even.
    Service(usize),
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Move {
    Wait {
        ms: u64,
    },
    /// Waits for the next note of this kind, for a limited time.
    Await(&'static str),
    /// The same for a hint of this class.
    AwaitHint(u64),
    /// Waits until a majority is connected to a leader.
    AwaitLeader,
    /// In the key/value lab, the requests go to whichever clerks are idle.
    Submit {
        at: Target,
        count: u64,
    },
    /// Connects a node to only this many others, and the rest to each other.
    Split {
        node: Target,
        companions: usize,
        pick: usize,
    },
    /// Connects two nodes to each other only.
    Pair(Target, Target),
    /// Disconnects one more node.
    Isolate(Target),
    /// Connects one node to the largest group.
    Rejoin {
        pick: usize,
    },
    /// Ends all partitions and traps.
    Heal,
    Crash(Target),
    /// Restarts all nodes that are down.
    Restart,
    /// Treats the requests to a node, or its replies. Without a node, those of all.
    Trap {
        what: Treatment,
        methods: Methods,
        is_reply: bool,
        node: Option<Target>,
        is_once: bool,
    },
    CutOneWay(Target, Target),
    CrashWithinStep {
        node: Target,
        sent: u64,
    },
    /// Gives a clerk a request, if there is such a clerk and it is idle.
    Ask {
        clerk: usize,
        verb: Verb,
    },
    /// The same for requests that only make the log grow.
    Fill {
        clerk: usize,
        count: u64,
    },
    /// Connects a clerk only to the group of a server, or to none.
    Tie {
        clerk: usize,
        node: Option<Target>,
    },
    /// Waits until all clerks are idle, for a limited time.
    AwaitAnswers,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Network {
    Reliable,
    /// Messages take up to 27 ms, in any order.
    Reordering,
    /// Also loses a tenth.
    Unreliable,
    /// Also holds some replies for up to 2.2 s.
    Slow,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Plan {
    pub seed: u64,
    /// The number of servers.
    pub nodes: usize,
    /// These two are 0 for Raft alone.
    pub clerks: usize,
    pub keys: usize,
    pub network: Network,
    /// The adapter's parameters; 0 for the default.
    pub stalls: u64,
    pub last_stall_ms: u64,
    pub snapshot_every: u64,
    pub max_raft_state: u64,
    pub late_applies: u64,
    pub call_timeout_ms: u64,
    pub moves: Vec<Move>,
}

impl Plan {
    /// The plan with this number of a search. The first has no faults, and later ones get longer.
    pub fn draw(scope: Scope, seed: u64, number: u64) -> Self {
        let mut p = Planner::new(SimRng::new(fingerprint_of(&(seed, number))), scope, 3);
        let calm = Self {
            seed: p.rng.between(1, 999_999),
            nodes: 3,
            clerks: 0,
            keys: 0,
            network: Network::Reliable,
            stalls: 0,
            last_stall_ms: 0,
            snapshot_every: 0,
            max_raft_state: 0,
            late_applies: 0,
            call_timeout_ms: 0,
            moves: Vec::new(),
        };
        match number {
            _ if scope.has_service() => calm.for_service(p, number),
            0 => calm,
            _ if number % SNAPSHOT_PERIOD == SNAPSHOT_PERIOD - 1 && scope.has_snapshots() => calm.for_snapshots(p),
            _ => calm.for_raft(p, number),
        }
    }

    fn for_raft(mut self, mut p: Planner, number: u64) -> Self {
        p.nodes = p.one_of(&[3, 3, 5]);
        p.burst_max = p.one_of(&[1, 2, 4, 8]);
        if p.scope.has_snapshots() {
            p.snapshot_every = p.one_of(&[0, 0, 3, 4, 10]);
            p.has_snapshots = p.snapshot_every > 0;
        }
        // Each run uses only a few kinds of episodes, and repeats them (swarm testing).
        let chosen: Vec<Episode> = (0..p.one_of(&[1, 2, 2, 3, 4])).map(|_| p.one_of(&episodes::EPISODES)).collect();
        for _ in 0..p.rng.between(2, (4 + number / 4).min(14)) {
            p.one_of(&chosen)(&mut p);
        }
        crash_all_at_times(&mut p);
        self.network = p.one_of(&[Network::Reliable, Network::Reliable, Network::Reordering, Network::Unreliable]);
        self.stalls = p.one_of(&[0, 0, 0, 5, 20, 50]);
        self.call_timeout_ms = p.one_of(&[0, 7_000, 100, 1_000]);
        if self.network == Network::Reliable && self.call_timeout_ms == 100 && p.draws_percent(50) {
            self.call_timeout_ms = QUICK_TIMEOUT_MS;
        }
        if self.network == Network::Unreliable && p.draws_percent(30) {
            self.network = Network::Slow;
        }
        Self { nodes: p.nodes, snapshot_every: p.snapshot_every, moves: p.finish(), ..self }
    }

    fn for_snapshots(mut self, mut p: Planner) -> Self {
        p.snapshot_every = p.one_of(&[3, 4]);
        let episode = p.one_of(&episodes::SNAPSHOT_EPISODES);
        for _ in 0..p.rng.between(4, 7) {
            episode(&mut p);
        }
        self.stalls = p.one_of(&[20, 50]);
        self.call_timeout_ms = p.one_of(&[0, QUICK_TIMEOUT_MS]);
        Self { snapshot_every: p.snapshot_every, moves: p.finish(), ..self }
    }

    fn for_service(mut self, mut p: Planner, number: u64) -> Self {
        self.clerks = 3;
        self.keys = 1;
        self.call_timeout_ms = COURSE_SERVICE_TIMEOUT_MS;
        p.moves = self.first_moves();
        if number == 0 {
            return Self { moves: p.finish(), ..self };
        }
        if number % FILL_PERIOD == 1 && p.scope.has_snapshots() {
            p.moves.push(Move::AwaitAnswers);
            p.moves.extend((0..self.clerks).map(|clerk| Move::Fill { clerk, count: FILL_COUNT }));
            return Self { max_raft_state: COURSE_MAX_RAFT_STATE, moves: p.finish(), ..self };
        }
        p.nodes = p.one_of(&[3, 3, 3, 3, 5]);
        p.burst_max = p.one_of(&[2, 4, 8]);
        if p.scope.has_snapshots() {
            self.max_raft_state = p.one_of(&[0, 0, COURSE_MAX_RAFT_STATE, COURSE_MAX_RAFT_STATE, 600]);
            p.has_snapshots = self.max_raft_state > 0;
        }
        let mut chosen = vec![p.one_of(&service_episodes::EPISODES)];
        for _ in 0..p.rng.between(0, 2) {
            let all = if p.draws_percent(50) { &episodes::EPISODES[..] } else { &service_episodes::EPISODES };
            chosen.push(p.one_of(all));
        }
        for _ in 0..p.rng.between(1, (2 + number / 8).min(5)) {
            p.one_of(&chosen)(&mut p);
        }
        if p.draws_percent(30) {
            p.change_leader();
        }
        crash_all_at_times(&mut p);
        self.keys = p.one_of(&[1, 1, 1, 2]);
        self.network = p.one_of(&[Network::Reliable, Network::Reliable, Network::Reliable, Network::Unreliable]);
        self.stalls = p.one_of(&[0, 0, 10, 30, 60]);
        self.late_applies = p.one_of(&[0, 0, 0, 0, 25]);
        if p.has_long_delays {
            self.call_timeout_ms = 0;
        }
        Self { nodes: p.nodes, moves: p.finish(), ..self }
    }

    /// Whether it is the plan that only makes the log grow.
    pub fn only_fills(&self) -> bool {
        matches!(self.moves.last(), Some(Move::Fill { count: FILL_COUNT, .. }))
    }

    /// Moves after which there is a leader, and all clerks know it.
    pub fn first_moves(&self) -> Vec<Move> {
        let requests = (self.clerks > 0).then_some(Move::Submit { at: Target::Leader, count: self.clerks as u64 });
        [Move::AwaitLeader].into_iter().chain(requests).collect()
    }

    /// This plan, which ends at a hint, with moves that may turn the damage at that node into a violation.
    pub fn followed_up(mut self, scope: Scope, rule: &str, attempt: u64) -> Self {
        let rng = SimRng::new(fingerprint_of(&(self.seed, self.moves.len() as u64, attempt)));
        let mut p = Planner { moves: self.moves, ..Planner::new(rng, scope, self.nodes) };
        // The other half covers what the aimed ending has not thought of.
        match episodes::aimed_at(rule).filter(|_| p.draws_percent(50)) {
            Some(ending) => ending(&mut p),
            None => p.press(attempt + self.seed),
        }
        self.moves = p.finish();
        self
    }
}

/// Damage to a disk shows only after a restart.
fn crash_all_at_times(p: &mut Planner) {
    if p.scope.has_crashes && p.draws_percent(35) {
        p.moves.extend((1..p.nodes).map(Target::Other).chain([Target::Leader]).map(Move::Crash));
    }
}
