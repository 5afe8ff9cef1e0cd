//! Who asks a cluster for something, at random from a seed: clients that write and read, and an operator. A cluster and
//! its time come in, the next request goes out.

use std::collections::BTreeSet;

use consensus_lab::network::Dice;
use consensus_lab::node::{Answer, NodeId};
use consensus_lab::protocol::raft::{Change, ClientSession, Command, Progress, Raft, Request, Role, State};
use consensus_lab::world::{Action, Status, World};

use super::random_runs;

/// Who asks how often.
#[derive(Clone, Copy, Debug)]
pub struct Crowd {
    pub clients: usize,
    /// How often in a hundred a client reads.
    pub reads: u64,
    /// Between two requests of the operator, at most.
    pub operator_ms: u64,
    /// How often in a hundred the operator changes the members.
    pub changes: u64,
    /// How often in a hundred the operator loses the disk of a node, where that can do no harm.
    pub wipes: u64,
    /// Whether all rules are on: then what leaders believe of logs is so.
    pub is_sound: bool,
}

impl Default for Crowd {
    fn default() -> Self {
        Self { clients: 4, reads: 40, operator_ms: 2_000, changes: 0, wipes: 0, is_sound: false }
    }
}

/// A client that asks one thing after the other, and asks again until it is answered.
struct Client {
    name: String,
    serial: u64,
    open: Option<Request>,
    tries: u32,
    next_ms: u64,
}

/// Where they all stand.
pub struct People {
    crowd: Crowd,
    dice: Dice,
    clients: Vec<Client>,
    operator_ms: u64,
    written: u64,
    /// How often the members were changed.
    pub changes: u64,
    /// How often a disk was lost.
    pub wipes: u64,
    /// Who lost its disk and is to start again.
    wiped: Option<NodeId>,
    /// When which leader was seen to know of such a loss: its term, its round and the follower.
    pub found: BTreeSet<(u64, u64, NodeId)>,
}

/// How often a client asks the same before it gives up.
const TRIES_MAX: u32 = 12;
/// How long a client waits for an answer.
const PATIENCE_MS: u64 = 250;

impl random_runs::Crowd<Raft> for People {
    fn next_ms(&self) -> u64 {
        let clients = self.clients.iter().map(|client| client.next_ms);
        clients.min().unwrap_or(u64::MAX).min(self.operator_ms)
    }

    fn next(&mut self, world: &World<Raft>) -> Option<Action<Raft>> {
        let at_ms = self.next_ms();
        let node = self.running(world);
        for (_, state) in random_runs::states(world).filter(|(_, state)| state.role == Role::Leader) {
            let lost = state.progress.iter().filter(|(_, progress)| progress.lost_in > 0);
            self.found.extend(lost.map(|(follower, progress)| (state.current_term, progress.lost_in, *follower)));
        }
        if self.operator_ms == at_ms {
            self.operator_ms = at_ms + self.dice.between(1, self.crowd.operator_ms);
            if let Some(node) = self.wiped.take() {
                return Some(Action::Restart { node });
            }
            if self.crowd.wipes > 0 && self.dice.between(0, 99) < self.crowd.wipes {
                return self.wipe(world);
            }
            let request = self.order(world)?;
            return Some(Action::Request { node: node?, request });
        }
        let place = self.clients.iter().position(|client| client.next_ms == at_ms)?;
        let Some(node) = node else {
            self.clients[place].next_ms = at_ms + PATIENCE_MS;
            return None;
        };
        Some(Action::Request { node, request: self.ask(place, at_ms) })
    }

    fn hear(&mut self, now_ms: u64, request: &Request, answer: &Answer) {
        self.changes += u64::from(matches!((request, answer), (Request::Change(_), Answer::Done(_))));
        let Some(client) = self.clients.iter_mut().find(|client| client.open.as_ref() == Some(request)) else { return };
        let is_over = matches!(answer, Answer::Done(_)) || matches!(request, Request::Read { .. });
        if is_over {
            client.open = None;
        }
        client.next_ms = now_ms + self.dice.between(1, if is_over { 60 } else { 90 });
    }

    fn diagnostic(&self, world: &World<Raft>, is_end: bool) -> Option<String> {
        let leaders = || random_runs::states(world).filter(|(_, state)| state.role == Role::Leader);
        if !self.crowd.is_sound {
            return None;
        }
        if self.crowd.wipes == 0 {
            // Whoever has its disk has lost nothing, in whatever order its answers come.
            let accuses = |state: &State| state.progress.values().any(|progress| progress.lost_in > 0);
            let leader = leaders().find(|(_, state)| accuses(state));
            if let Some((leader, _)) = leader {
                return Some(format!("{} says that a follower has lost entries.", world.roster().name(leader)));
            }
        } else if !is_end {
            return None;
        }
        leaders().find_map(|(leader, state)| overestimated(world, leader, state))
    }
}

/// What a leader holds of a follower of its term, where that is not so: that the log is the same up to the match index.
fn overestimated(world: &World<Raft>, leader: NodeId, leads: &State) -> Option<String> {
    let is_wrong = |(node, progress): (&NodeId, &Progress)| {
        let follower = world.machine(*node)?.state().filter(|state| state.current_term == leads.current_term)?;
        let place = progress.match_index;
        // What one of the two has compacted cannot be compared there.
        let place = place.max(leads.log.base().index).max(follower.log.base().index);
        let is_same = leads.log.digest_at(place) == follower.log.digest_at(place);
        let is_known = leads.log.digest_at(place).is_some() && place == progress.match_index;
        (is_known && !is_same).then(|| {
            let names = [leader, *node].map(|node| world.roster().name(node).to_owned());
            format!("{} takes the log of {} for its own up to {place}, and it is not.", names[0], names[1])
        })
    };
    leads.progress.iter().find_map(is_wrong)
}

impl People {
    pub fn new(crowd: Crowd, seed: u64) -> Self {
        let client = |place| Client { name: format!("c{place}"), serial: 0, open: None, tries: 0, next_ms: 0 };
        let clients = (0..crowd.clients).map(client).collect();
        Self {
            crowd,
            dice: Dice::new(seed),
            clients,
            operator_ms: crowd.operator_ms,
            written: 0,
            changes: 0,
            wipes: 0,
            wiped: None,
            found: BTreeSet::new(),
        }
    }

    fn ask(&mut self, place: usize, at_ms: u64) -> Request {
        let client = &mut self.clients[place];
        client.next_ms = at_ms + PATIENCE_MS;
        client.tries += 1;
        // With its first command a client becomes known: it does not give that up.
        let is_first =
            matches!(&client.open, Some(Request::Write { session: Some(session), .. }) if session.serial == 1);
        if let Some(open) = client.open.clone().filter(|_| is_first || client.tries <= TRIES_MAX) {
            return open;
        }
        client.tries = 0;
        let key = if self.dice.between(0, 1) == 0 { "x" } else { "y" };
        let request = if self.dice.between(0, 99) < self.crowd.reads {
            Request::Read { key: key.into(), session: None }
        } else {
            client.serial += 1;
            self.written += 1;
            let session = ClientSession { client: client.name.as_str().into(), serial: client.serial };
            let command = match self.dice.between(0, 1) {
                0 => Command::Increase { key: key.into(), by: 1 },
                _ => Command::write(Some(key), &(1_000 * self.written).to_string()),
            };
            Request::Write { command, session: Some(session) }
        };
        client.open = Some(request.clone());
        request
    }

    fn one_of<T: Copy>(&mut self, choices: &[T]) -> Option<T> {
        let last = u64::try_from(choices.len()).ok()?.checked_sub(1)?;
        choices.get(usize::try_from(self.dice.between(0, last)).ok()?).copied()
    }

    fn running(&mut self, world: &World<Raft>) -> Option<NodeId> {
        let running = world.machines().filter(|(_, machine)| machine.status() == Status::Running);
        let running: Vec<NodeId> = running.map(|(node, _)| node).collect();
        self.one_of(&running)
    }

    /// The disk of a node is lost that nobody misses: all others are in its term or a later one, none of them stands
    /// for election, and all have what it has.
    fn wipe(&mut self, world: &World<Raft>) -> Option<Action<Raft>> {
        let all: Vec<(NodeId, &State)> = random_runs::states(world).collect();
        let is_whole = world.machines().all(|(_, machine)| machine.status() == Status::Running);
        let is_missed = |(node, state): &(NodeId, &State)| {
            let (last, digest) = (state.log.last_index(), state.log.last_digest());
            let others = all.iter().filter(|(other, _)| other != node);
            let has_it = |other: &State| {
                let has_log = other.log.digest_at(last) == Some(digest) || other.log.base().index >= last;
                let stands = matches!(other.role, Role::Candidate | Role::PreCandidate);
                has_log && !stands && other.current_term >= state.current_term
            };
            state.role == Role::Leader || !others.into_iter().all(|(_, other)| has_it(other))
        };
        let free: Vec<NodeId> = all.iter().filter(|one| !is_missed(one)).map(|(node, _)| *node).collect();
        let node = self.one_of(&free).filter(|_| is_whole)?;
        self.wipes += 1;
        self.wiped = Some(node);
        Some(Action::Wipe { node })
    }

    /// What the operator asks for.
    fn order(&mut self, world: &World<Raft>) -> Option<Request> {
        let all: Vec<NodeId> = world.roster().ids().collect();
        let node = self.one_of(&all)?;
        if self.dice.between(0, 99) >= self.crowd.changes {
            return Some(if self.dice.happens(500_000) {
                Request::Compact { up_to: None }
            } else {
                Request::Transfer { to: node }
            });
        }
        Some(Request::Change(match self.dice.between(0, 4) {
            0 => Change::Remove(node),
            1 => Change::Learn(node),
            2 => Change::Add(node),
            _ => {
                let mut some = |share| all.iter().copied().filter(|_| self.dice.happens(share)).collect();
                Change::Replace { voters: some(600_000), learners: some(100_000) }
            }
        }))
    }
}
