//! The episodes that only the key/value lab has. They aim at the time between a handler's Start and its answer.

use crate::clerks::Verb;
use crate::episodes::{Episode, Planner};
use crate::plan::Move::{
    Ask, Await, AwaitAnswers, AwaitLeader, Crash, Fill, Heal, Isolate, Pair, Restart, Split, Tie, Wait,
};
use crate::plan::Target::{Former, Leader, Other};
use crate::plan::{Methods, Move, Treatment};

/// This many requests take a small Raft state beyond the course's maxraftstate.
const REQUESTS_PER_SNAPSHOT: u64 = 14;

pub const EPISODES: [Episode; 8] = [
    Planner::lose_answer,
    Planner::remove_waiting_leader,
    Planner::strand_clerk,
    Planner::overwrite_request,
    Planner::return_to_waiter,
    Planner::remove_waiting_leader,
    Planner::read_from_former,
    Planner::read_from_next,
];

impl Planner {
    /// A leader has taken a request, and the clerks know it.
    fn settle(&mut self) {
        self.moves.extend([Heal, Restart, AwaitLeader, AwaitAnswers]);
    }

    fn verb(&mut self) -> Verb {
        self.one_of(&[Verb::Update, Verb::Update, Verb::Get])
    }

    /// The clerk has to send a request again that has taken effect.
    fn lose_answer(&mut self) {
        let methods = Methods::Service(self.pick());
        let is_once = self.draws_percent(50);
        self.settle();
        self.moves.push(Move::Trap { what: Treatment::Drop, methods, is_reply: true, node: Some(Leader), is_once });
        self.moves.extend([Ask { clerk: 0, verb: Verb::Update }, Await("Answers")]);
        self.submit(60, Leader);
        if self.draws_percent(40) {
            self.strike();
        }
        self.wait(100, 200);
        self.moves.push(Heal);
    }

    /// The leader goes while its handler waits, before or after the others have the entry.
    fn remove_waiting_leader(&mut self) {
        let verb = self.verb();
        let kind = self.one_of(&["Starts", "Appends", "Appends", "Commits"]);
        self.settle();
        self.moves.extend([Ask { clerk: 0, verb }, Await("Starts")]);
        if kind != "Starts" {
            self.moves.push(Await(kind));
        }
        self.remove(30, Leader);
        self.moves.push(AwaitLeader);
        if self.draws_percent(60) {
            self.moves.extend([
                Tie { clerk: 1, node: Some(Leader) },
                Ask { clerk: 1, verb: Verb::Any },
                Await("Returns"),
            ]);
        }
        self.moves.extend([Restart, Heal]);
    }

    /// A clerk comes back with an old request when the servers know of it only from a snapshot, or from their logs.
    fn strand_clerk(&mut self) {
        self.settle();
        if self.draws_percent(50) {
            let follower = Other(self.pick());
            self.remove(50, follower);
        }
        self.moves.extend([Ask { clerk: 0, verb: Verb::Update }, Await("Starts"), Tie { clerk: 0, node: None }]);
        if self.has_snapshots {
            self.moves.extend([Fill { clerk: 1, count: REQUESTS_PER_SNAPSHOT }, Await("Returns"), Await("Returns")]);
        }
        self.submit(70, Leader);
        self.wait(100, 300);
        if self.scope.has_crashes && self.draws_percent(70) {
            self.moves.extend((1..self.nodes).map(Other).chain([Leader]).map(Crash));
            self.moves.push(Restart);
        } else {
            self.moves.extend([Restart, Move::Rejoin { pick: 0 }, Wait { ms: 250 }, Isolate(Leader)]);
        }
        self.moves.extend([AwaitLeader, Heal]);
    }

    /// Leaves the first clerk with a leader that has lost its majority, and the second with the next leader.
    fn split_clerks(&mut self) {
        self.settle();
        self.moves.push(Tie { clerk: 0, node: Some(Leader) });
        self.split(Leader, &[0, self.nodes / 2 - 1]);
        self.moves.extend([AwaitLeader, Tie { clerk: 1, node: Some(Leader) }]);
    }

    /// Another command is committed at the index that a handler waits for.
    fn overwrite_request(&mut self) {
        let verb = self.verb();
        self.split_clerks();
        self.moves.extend([Ask { clerk: 1, verb: Verb::Any }, Await("Returns")]);
        if self.draws_percent(50) {
            self.moves.extend([Ask { clerk: 1, verb: Verb::Any }, Await("Returns")]);
        }
        self.moves.extend([Ask { clerk: 0, verb }, Await("Starts"), Heal]);
        self.wait(100, 300);
    }

    /// The same, but the handler's server leads again when it applies that command.
    fn return_to_waiter(&mut self) {
        let verb = self.verb();
        let pick = self.pick();
        self.split_clerks();
        // Only the former leader gets the new one's entry, and does not hear that it is committed.
        self.moves.extend([Ask { clerk: 1, verb: Verb::Any }, Await("Starts"), Isolate(Leader)]);
        self.wait(50, 90);
        self.moves.extend([Ask { clerk: 0, verb }, Await("Starts"), Pair(Leader, Former), Await("Truncates")]);
        self.moves.extend([Split { node: Leader, companions: 0, pick }, AwaitLeader]);
        // It needs an entry of its own term to commit that one.
        self.moves.extend([Ask { clerk: 2, verb: Verb::Any }, Wait { ms: 200 }]);
    }

    /// A former leader is asked after the next one has changed the store.
    fn read_from_former(&mut self) {
        self.split_clerks();
        self.moves.extend([Ask { clerk: 1, verb: Verb::Update }, Await("Returns"), Ask { clerk: 0, verb: Verb::Get }]);
        self.wait(100, 200);
    }

    /// The next leader is asked before it has heard that the last write is committed.
    fn read_from_next(&mut self) {
        self.settle();
        self.moves.extend([Ask { clerk: 0, verb: Verb::Update }, Await("Commits"), Isolate(Leader), AwaitLeader]);
        self.moves.extend([Tie { clerk: 1, node: Some(Leader) }, Ask { clerk: 1, verb: Verb::Get }, Await("Returns")]);
    }

    /// Ends a plan with another leader, so that the last reads see the store of a server that has been a follower.
    pub fn change_leader(&mut self) {
        self.settle();
        self.remove(40, Leader);
        self.moves.push(AwaitLeader);
    }
}
