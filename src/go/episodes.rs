//! The episodes from which a plan is drawn: short sequences of moves, each aimed at one kind of bug in Raft.

use consensus_lab_sim::network::SimRng;

use crate::plan::Move::{Await, AwaitLeader, Crash, Heal, Isolate, Rejoin, Restart, Split, Submit, Wait};
use crate::plan::Target::{Former, Leader, Other, Subject};
use crate::plan::{ENDINGS, Methods, Move, Target, Treatment};
use crate::scope::{Part, Scope};

/// The longest that the course's network holds a reply back.
const REPLY_DELAY_MS_MAX: u64 = 2_200;
/// A multiple of every number of choices that a pick is reduced to.
const PICKS: u64 = 60;

pub struct Planner {
    pub rng: SimRng,
    pub scope: Scope,
    pub nodes: usize,
    pub burst_max: u64,
    /// The number of commands between two snapshots of the lab's own service.
    pub snapshot_every: u64,
    pub has_snapshots: bool,
    /// Whether a move delays messages, which a short timeout would turn into losses.
    pub has_long_delays: bool,
    pub moves: Vec<Move>,
}

pub type Episode = fn(&mut Planner);

/// One that is listed twice is drawn twice as often.
pub const EPISODES: [Episode; 10] = [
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

/// These need snapshots, and goroutines that stall.
pub const SNAPSHOT_EPISODES: [Episode; 3] =
    [Planner::race_snapshot, Planner::race_snapshot, Planner::crash_between_saves];

/// The ending that turns a hint of one of the adapter's rules into a violation, where the paper says how.
pub fn aimed_at(rule: &str) -> Option<Episode> {
    match rule {
        "old_term_committed" => Some(Planner::overwrite_old_term),
        "no_conflict" | "committed_removed" | "entry_ignored" => Some(Planner::elect_without_leader),
        "log_unsaved" => Some(Planner::lose_unsaved),
        "stale_match" => Some(Planner::commit_alone),
        "state_unsaved" | "vote_forgotten" | "vote_cleared" => Some(Planner::vote_twice),
        _ => None,
    }
}

impl Planner {
    pub fn new(rng: SimRng, scope: Scope, nodes: usize) -> Self {
        Self {
            rng,
            scope,
            nodes,
            burst_max: 3,
            snapshot_every: 0,
            has_snapshots: false,
            has_long_delays: false,
            moves: Vec::new(),
        }
    }

    pub fn finish(mut self) -> Vec<Move> {
        self.moves.retain(|step| self.scope.part >= Part::Log || !matches!(step, Submit { .. }));
        self.moves
    }

    /// Makes the cluster rely on what one node has: on its disk, in a minority, or for the next election.
    pub fn press(&mut self, turn: u64) {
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

    /// Figure 8: two leaders in a row take a command in a minority. The first one's is committed in a later term, and the second
    /// one's then wins an election.
    fn overwrite_old_term(&mut self) {
        self.moves.extend([Heal, Restart, AwaitLeader, Wait { ms: 300 }, AwaitLeader]);
        for companions in [self.nodes / 2 - 1, 0] {
            self.split(Leader, &[companions]);
            self.moves.extend([Submit { at: Leader, count: 1 }, AwaitLeader]);
        }
        self.moves.push(Await("Applies"));
        self.elect_without_leader();
    }

    /// A bare majority elects a leader from what it has now.
    fn elect_without_leader(&mut self) {
        self.split(Leader, &[self.nodes / 2 - 1]);
        self.moves.extend([Restart, AwaitLeader, Submit { at: Leader, count: 1 }, Wait { ms: 300 }]);
    }

    /// The followers crash once the leader has counted their copies.
    fn lose_unsaved(&mut self) {
        self.moves.push(Await("Commits"));
        for follower in 1..self.nodes {
            self.remove(100, Other(follower));
        }
        self.elect_without_leader();
    }

    /// A server that was down during an election asks its voters for the same term.
    fn vote_twice(&mut self) {
        for _ in 0..3 {
            self.moves.extend([Heal, Restart, AwaitLeader, Wait { ms: 150 }]);
            self.remove(100, Leader);
            self.moves.push(AwaitLeader);
            // A heartbeat may save the vote, or clear it.
            self.wait(50, 150);
            self.split(Leader, &[0]);
            if self.scope.has_crashes {
                self.moves.extend((1..self.nodes).map(Other).map(Crash));
            }
            self.moves.extend([Restart, AwaitLeader]);
        }
    }

    /// A follower gets a snapshot, and at once the commands after it.
    fn race_snapshot(&mut self) {
        let follower = Other(self.pick());
        self.moves.extend([AwaitLeader, Isolate(follower), Submit { at: Leader, count: self.snapshot_every }]);
        self.moves.extend([Await("Snapshots"), Heal]);
        for _ in 0..self.rng.between(2, 3) {
            self.moves.push(Submit { at: Leader, count: 1 });
            self.wait(100, 8);
        }
        self.wait(100, 150);
    }

    fn crash_between_saves(&mut self) {
        self.moves.extend([AwaitLeader, Submit { at: Leader, count: self.snapshot_every }, Await("Saving")]);
        self.maybe(30, Await("Saving"));
        self.remove(100, Subject);
        self.moves.extend([Restart, Heal]);
    }

    /// A new leader takes commands in a minority, and may count what it remembers of the others.
    fn commit_alone(&mut self) {
        self.split(Subject, &[self.nodes / 2 - 1]);
        self.moves.extend([
            Submit { at: Subject, count: 2 },
            AwaitLeader,
            Submit { at: Leader, count: 2 },
            Wait { ms: 300 },
        ]);
    }

    pub fn one_of<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.rng.between(0, items.len() as u64 - 1) as usize]
    }

    pub fn draws_percent(&mut self, percent: u32) -> bool {
        self.rng.happens(percent * 10_000)
    }

    pub fn pick(&mut self) -> usize {
        self.rng.between(0, PICKS - 1) as usize
    }

    fn maybe(&mut self, percent: u32, step: Move) {
        if self.draws_percent(percent) {
            self.moves.push(step);
        }
    }

    fn target(&mut self) -> Target {
        let other = Other(self.pick());
        self.one_of(&[Leader, Leader, Former, other, other])
    }

    pub fn wait(&mut self, percent: u32, ms_max: u64) {
        let ms = self.rng.between(1, ms_max);
        self.maybe(percent, Wait { ms });
    }

    pub fn submit(&mut self, percent: u32, at: Target) {
        let count = self.rng.between(1, self.burst_max);
        self.maybe(percent, Submit { at, count });
    }

    /// Crashes a node if the solution can bear that, or else disconnects it.
    pub fn remove(&mut self, crash_percent: u32, node: Target) {
        let crashes = self.scope.has_crashes && self.draws_percent(crash_percent);
        self.moves.push(if crashes { Crash(node) } else { Isolate(node) });
    }

    pub fn split(&mut self, node: Target, companions: &[usize]) {
        let companions = self.one_of(companions);
        let pick = self.pick();
        self.moves.push(Split { node, companions, pick });
    }

    /// A leader takes commands in a minority, while the others elect the next.
    fn depose(&mut self) {
        self.moves.push(AwaitLeader);
        if self.draws_percent(50) {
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
        if self.draws_percent(60) {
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
        if self.draws_percent(50) {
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
    pub fn strike(&mut self) {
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
        let kind = self.one_of(&kinds[..if self.has_snapshots { 6 } else { 4 }]);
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
        let methods = Methods::Raft(self.pick());
        self.has_long_delays |= what == delay;
        let target = self.target();
        let node = if self.draws_percent(60) { Some(target) } else { None };
        let is_once = what == Treatment::Drop || self.draws_percent(35);
        self.maybe(70, AwaitLeader);
        self.moves.push(Move::Trap { what, methods, is_reply, node, is_once });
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
                8 if self.scope.has_crashes => self.moves.push(Move::CrashWithinStep { node, sent: pick as u64 % 2 }),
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
        if self.draws_percent(70) {
            self.remove(70, Leader);
        }
        self.moves.push(Restart);
    }
}
