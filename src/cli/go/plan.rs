//! Draws what the course's tester might do in one run.
//!
//! A plan aims at roles and waits for events, where a script names nodes and times. It therefore hits narrow windows,
//! such as the moment after an election, and still makes sense when the shrinker removes a part of it.

use consensus_lab_api::node::fingerprint_of;
use consensus_lab_sim::network::SimRng;
use serde::{Deserialize, Serialize};

/// The parts of the course's lab. Each includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Part {
    #[value(aliases = ["a", "2a", "3a"])]
    Elections,
    #[value(aliases = ["b", "2b", "3b"])]
    Log,
    #[value(aliases = ["c", "2c", "3c"])]
    Persistence,
    #[value(aliases = ["d", "2d", "3d"])]
    Snapshots,
}

impl Part {
    pub const ALL: [Self; 4] = [Self::Elections, Self::Log, Self::Persistence, Self::Snapshots];

    pub fn word(self) -> &'static str {
        ["elections", "log", "persistence", "snapshots"][self as usize]
    }
}

/// What a search may do.
#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Scope {
    pub part: Part,
    pub is_harsh: bool,
}

/// The longest that the course's network holds a reply back.
const REPLY_DELAY_MS_MAX: u64 = 2_200;
/// A multiple of every number of choices that a pick is reduced to.
const PICKS: u64 = 60;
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
    Submit {
        at: Target,
        count: u64,
    },
    /// Connects a node to so many others only, and the rest to each other.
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
        method: usize,
        is_reply: bool,
        node: Option<Target>,
        is_once: bool,
    },
    CutOneWay(Target, Target),
    CrashWithinStep {
        node: Target,
        sent: u64,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Network {
    Reliable,
    /// Messages take up to 27 ms, in any order.
    Reordering,
    /// Also loses a tenth.
    Unreliable,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Plan {
    pub seed: u64,
    pub nodes: usize,
    pub network: Network,
    /// The adapter's parameters; 0 for the default.
    pub stalls: u64,
    pub snapshot_every: u64,
    pub call_timeout_ms: u64,
    pub moves: Vec<Move>,
}

use Move::{Await, AwaitLeader, Crash, Heal, Isolate, Rejoin, Restart, Split, Submit, Wait};
use Target::{Former, Leader, Other, Subject};

struct Planner {
    rng: SimRng,
    scope: Scope,
    nodes: usize,
    burst_max: u64,
    snapshot_every: u64,
    moves: Vec<Move>,
}

type Episode = fn(&mut Planner);

impl Plan {
    /// The plan with this number of a search. The first has no faults, and later ones get longer.
    pub fn draw(scope: Scope, seed: u64, number: u64) -> Self {
        let rng = SimRng::new(fingerprint_of(&(seed, number)));
        let mut p = Planner { rng, scope, nodes: 3, burst_max: 1, snapshot_every: 0, moves: Vec::new() };
        let seed = p.rng.between(1, 999_999);
        let calm = Self {
            seed,
            nodes: 3,
            network: Network::Reliable,
            stalls: 0,
            snapshot_every: 0,
            call_timeout_ms: 0,
            moves: Vec::new(),
        };
        if number == 0 {
            return calm;
        }
        p.nodes = p.one_of(&[3, 3, 5]);
        p.burst_max = p.one_of(&[1, 2, 4, 8]);
        if scope.part >= Part::Snapshots {
            p.snapshot_every = p.one_of(&[0, 0, 3, 4, 10]);
        }
        // Each run uses only a few kinds of episodes, and repeats them (swarm testing).
        let all: [Episode; 10] = [
            Planner::hand_back,
            Planner::hold_messages,
            Planner::depose,
            Planner::depose,
            Planner::lag,
            Planner::disturb_election,
            Planner::strike_after_note,
            Planner::hold_messages,
            Planner::churn,
            Planner::crash_several,
        ];
        let chosen: Vec<Episode> = (0..p.one_of(&[1, 2, 2, 3, 4])).map(|_| p.one_of(&all)).collect();
        for _ in 0..p.rng.between(2, (4 + number / 4).min(14)) {
            p.one_of(&chosen)(&mut p);
        }
        // Damage to a disk shows only after a restart.
        if scope.part >= Part::Persistence && p.chance(35) {
            p.moves.extend((1..p.nodes).map(Other).chain([Leader]).map(Crash));
        }
        Self {
            nodes: p.nodes,
            network: p.one_of(&[Network::Reliable, Network::Reliable, Network::Reordering, Network::Unreliable]),
            stalls: p.one_of(&[0, 0, 0, 5, 20, 50]),
            snapshot_every: p.snapshot_every,
            call_timeout_ms: p.one_of(&[0, 0, 100, 1_000]),
            moves: p.finish(),
            ..calm
        }
    }

    /// This plan, which ends at a hint, with moves that may turn the damage at that node into a violation.
    pub fn followed_up(mut self, scope: Scope, attempt: u64) -> Self {
        let rng = SimRng::new(fingerprint_of(&(self.seed, self.moves.len() as u64, attempt)));
        let Self { nodes, snapshot_every, moves, .. } = self;
        let mut p = Planner { rng, scope, nodes, burst_max: 3, snapshot_every, moves };
        p.press(attempt + self.seed);
        self.moves = p.finish();
        self
    }
}

impl Planner {
    fn finish(mut self) -> Vec<Move> {
        self.moves.retain(|step| self.scope.part >= Part::Log || !matches!(step, Submit { .. }));
        self.moves
    }

    /// Makes the cluster rely on what one node has: on its disk, in a minority, or for the next election.
    fn press(&mut self, turn: u64) {
        match turn % ENDINGS {
            0 => {
                self.remove(100, Subject);
                self.moves.push(Restart);
                self.maybe(50, Heal);
            }
            1 => self.split(Subject, &[self.nodes / 2 - 1]),
            2 => {
                self.wait(50, 20);
                self.split(Leader, &[0, self.nodes / 2 - 1]);
            }
            _ => self.strike(),
        }
        self.submit(85, Leader);
        self.wait(70, 300);
        self.moves.extend([Restart, AwaitLeader]);
        self.submit(80, Leader);
        self.wait(100, 300);
    }

    fn one_of<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.rng.between(0, items.len() as u64 - 1) as usize]
    }

    fn chance(&mut self, percent: u32) -> bool {
        self.rng.happens(percent * 10_000)
    }

    fn pick(&mut self) -> usize {
        self.rng.between(0, PICKS - 1) as usize
    }

    fn maybe(&mut self, percent: u32, step: Move) {
        if self.chance(percent) {
            self.moves.push(step);
        }
    }

    fn target(&mut self) -> Target {
        let other = Other(self.pick());
        self.one_of(&[Leader, Leader, Former, other, other])
    }

    fn wait(&mut self, percent: u32, ms_max: u64) {
        let ms = self.rng.between(1, ms_max);
        self.maybe(percent, Wait { ms });
    }

    fn submit(&mut self, percent: u32, at: Target) {
        let count = self.rng.between(1, self.burst_max);
        self.maybe(percent, Submit { at, count });
    }

    /// Crashes a node if the solution can bear that, or else disconnects it.
    fn remove(&mut self, crash_percent: u32, node: Target) {
        let crashes = self.scope.part >= Part::Persistence && self.chance(crash_percent);
        self.moves.push(if crashes { Crash(node) } else { Isolate(node) });
    }

    fn split(&mut self, node: Target, companions: &[usize]) {
        let companions = self.one_of(companions);
        let pick = self.pick();
        self.moves.push(Split { node, companions, pick });
    }

    /// A leader takes commands in a minority, while the others elect the next.
    fn depose(&mut self) {
        self.moves.push(AwaitLeader);
        if self.chance(50) {
            self.submit(80, Leader);
            self.maybe(60, Heal);
            self.wait(100, 400);
        }
        self.split(Leader, &[0, self.nodes / 2 - 1, self.nodes / 2 - 1]);
        self.submit(80, Leader);
        self.moves.push(AwaitLeader);
    }

    /// A deposed leader gets the newest entries before the others, and so is likely to lead again with old memories.
    fn hand_back(&mut self) {
        let count = self.rng.between(1, 8);
        let ms = self.rng.between(120, 400);
        self.moves.push(AwaitLeader);
        self.split(Leader, &[self.nodes / 2 - 1]);
        self.moves.extend([Submit { at: Leader, count }, AwaitLeader, Move::Pair(Leader, Former)]);
        self.moves.extend([Submit { at: Leader, count: 1 }, Wait { ms }]);
        self.split(Leader, &[0, self.nodes / 2 - 1]);
        self.moves.push(AwaitLeader);
    }

    /// A follower misses commands, and has to catch up while more arrive.
    fn lag(&mut self) {
        let follower = Other(self.pick());
        let count = self.rng.between(1, self.burst_max + self.snapshot_every);
        self.moves.push(AwaitLeader);
        if self.chance(60) {
            self.remove(40, follower);
            self.moves.push(Submit { at: Leader, count });
        } else {
            // It has the entries, and the leader does not know.
            self.moves.extend([Submit { at: Leader, count }, Await("Appends"), Isolate(Subject)]);
        }
        self.wait(100, 400);
        self.moves.extend([Restart, Heal]);
        for _ in 0..self.rng.between(0, 3) {
            self.submit(80, Leader);
            self.wait(100, 120);
        }
    }

    fn disturb_election(&mut self) {
        if self.chance(50) {
            self.remove(50, Leader);
        } else {
            let node = self.target();
            self.moves.extend([Isolate(Leader), Isolate(node)]);
        }
        self.maybe(70, Restart);
        for _ in 0..self.rng.between(1, 3) {
            let kind = self.one_of(&["Campaigns", "Campaigns", "Votes", "Leads"]);
            self.moves.push(Await(kind));
            self.strike();
        }
        self.maybe(70, Heal);
    }

    /// Does something to the node of the awaited note.
    fn strike(&mut self) {
        self.wait(25, 30);
        match self.rng.between(0, 5) {
            0 | 1 => self.split(Subject, &[0, self.nodes / 2 - 1, self.nodes / 2, self.nodes / 2]),
            2 => self.moves.push(Heal),
            kind => {
                self.remove(100, Subject);
                self.moves.push(Restart);
                if kind == 3 {
                    self.split(Leader, &[0]);
                }
            }
        }
    }

    fn strike_after_note(&mut self) {
        let kinds = ["Appends", "Commits", "Applies", "Hint", "Snapshots", "Installs"];
        let kind = self.one_of(&kinds[..if self.snapshot_every > 0 { 6 } else { 4 }]);
        self.moves.push(AwaitLeader);
        self.submit(100, Leader);
        self.moves.push(Await(kind));
        self.maybe(40, Await(kind));
        self.strike();
    }

    fn hold_messages(&mut self) {
        let longest = self.one_of(&[300, 800, REPLY_DELAY_MS_MAX]);
        let by_ms = self.rng.between(3, longest / 10) * 10;
        let delay = Treatment::Delay { by_ms };
        let all = [
            (delay, true),
            (delay, true),
            (delay, true),
            (Treatment::Drop, true),
            (Treatment::Drop, false),
            (delay, false),
            (delay, false),
            (delay, false),
            (delay, false),
            (Treatment::Duplicate, false),
        ];
        let (what, is_reply) = self.one_of(&all[..if self.scope.is_harsh { 10 } else { 5 }]);
        let method = self.pick();
        let target = self.target();
        let node = if self.chance(60) { Some(target) } else { None };
        let is_once = what == Treatment::Drop || self.chance(35);
        self.maybe(70, AwaitLeader);
        self.moves.push(Move::Trap { what, method, is_reply, node, is_once });
        for _ in 0..self.rng.between(1, 3) {
            self.submit(80, Leader);
            self.wait(100, 250);
            self.maybe(50, Heal);
        }
        // The held messages arrive after newer ones, in this term or in a later episode.
        self.submit(70, Leader);
        self.maybe(60, Wait { ms: by_ms });
    }

    fn churn(&mut self) {
        for _ in 0..self.rng.between(2, 5) {
            let node = self.target();
            let other = self.target();
            let pick = self.pick();
            match self.rng.between(0, if self.scope.is_harsh { 8 } else { 6 }) {
                0 | 1 => self.remove(40, node),
                2 => self.moves.extend([Restart, Rejoin { pick }]),
                3 => self.submit(100, Former),
                7 => self.moves.push(Move::CutOneWay(node, other)),
                8 if self.scope.part >= Part::Persistence => {
                    self.moves.push(Move::CrashWithinStep { node, sent: pick as u64 % 2 })
                }
                _ => self.submit(100, Leader),
            }
            let ms_max = self.one_of(&[13, 13, 100, 600]);
            self.wait(100, ms_max);
        }
    }

    fn crash_several(&mut self) {
        self.moves.push(AwaitLeader);
        self.submit(90, Leader);
        self.wait(100, 300);
        let first = self.pick();
        for offset in 0..self.rng.between(1, self.nodes as u64 - 1) as usize {
            self.remove(100, Other(first + offset));
        }
        if self.chance(70) {
            self.remove(70, Leader);
        }
        self.moves.push(Restart);
    }
}
