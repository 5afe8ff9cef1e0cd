//! Whether a Raft cluster can commit: it needs a leader with a majority, or a node that a majority would elect.

use crate::Raft;
use crate::node::{ClusterView, NodeId};
use crate::state::{Role, State};
use crate::view::HealthStatus::{Recovering, Split, Unavailable, Working};
use crate::view::{Assessment, InFlight};

type Cluster<'a> = ClusterView<'a, Raft>;

pub fn assess(cluster: &Cluster<'_>, in_flight: InFlight<'_>) -> Assessment {
    let leaders: Vec<NodeId> =
        cluster.active().filter(|(node, state)| serves(cluster, *node, state)).map(|(node, _)| node).collect();
    let names = cluster.list(&leaders);
    let assessment = match leaders.len() {
        0 => without_leader(cluster, in_flight),
        1 if !cluster.rules.commits() => Working.because(format!("{names} leads"), format!("{names} accepts writes")),
        1 => Working.because(format!("{names} leads"), why_working(cluster, leaders[0])),
        _ => Split.because("There is more than one leader", format!("{names} each accept writes")),
    };
    let is_lost = leaders.iter().filter_map(|node| cluster.state(*node)).any(|it| cluster.seen.lacks_committed(it));
    let lost = (is_lost && cluster.rules.commits()).then(|| "A committed entry is lost".to_owned());
    Assessment { lost, ..assessment }
}

/// The table may show further leaders, which have not heard of this one.
fn why_working(cluster: &Cluster<'_>, leader: NodeId) -> String {
    let others = cluster.active().filter(|(node, state)| *node != leader && state.role == Role::Leader);
    let stale: Vec<NodeId> = others.map(|(node, _)| node).collect();
    let mut why = format!("{} reaches a majority, so writes commit", cluster.roster.name(leader));
    why.extend(cluster.division().map(|division| format!(", although {division}")));
    match stale.len() {
        0 => why,
        1 => format!("{why}. {} still acts as leader, but can commit nothing", cluster.list(&stale)),
        _ => format!("{why}. {} still act as leaders, but can commit nothing", cluster.list(&stale)),
    }
}

/// Whether a node leads enough others, none of which is about to depose it with a later term.
fn serves(cluster: &Cluster<'_>, node: NodeId, state: &State) -> bool {
    let deposes = |(other, theirs): (NodeId, &State)| {
        theirs.current_term > state.current_term
            && state.membership().contains(other)
            && cluster.are_linked(node, other)
    };
    state.role == Role::Leader
        && (!cluster.rules.commits() || reaches_majority(cluster, node, state))
        && !cluster.active().any(deposes)
}

fn reaches_majority(cluster: &Cluster<'_>, node: NodeId, state: &State) -> bool {
    state.membership().has_majority(|other| cluster.are_linked(node, other))
}

fn without_leader(cluster: &Cluster<'_>, in_flight: InFlight<'_>) -> Assessment {
    let leaders: Vec<(NodeId, &State)> = cluster.active().filter(|(_, state)| state.role == Role::Leader).collect();
    // A leader without a majority still sends its log, and its last entries may arrive after it has crashed.
    let arrivals = in_flight().messages;
    let may_catch_up = |node, state: &State| {
        leaders.iter().any(|leader| leader.0 != node && hears(cluster, (node, state), *leader))
            || arrivals.iter().any(|(from, to, _)| *to == node && state.leader == Some(*from))
    };
    let electable: Vec<(NodeId, &State)> =
        cluster.active().filter(|(node, state)| can_win(cluster, *node, state, may_catch_up(*node, state))).collect();
    if electable.is_empty() {
        let headline = if shows_leader(cluster) { "No write can commit" } else { "No leader can be elected" };
        return Unavailable.because(headline, obstacle(cluster));
    }
    match leaders.iter().find(|leader| electable.iter().all(|node| is_held(cluster, *node, **leader))) {
        Some((leader, _)) => {
            let why = format!(
                "Leader {} hears no majority, but its heartbeats prevent an election",
                cluster.roster.name(*leader)
            );
            Unavailable.because("No write can commit", why)
        }
        None => leaders
            .iter()
            .find_map(|leader| divergence(cluster, &electable, *leader))
            .or_else(|| starvation(cluster, &electable))
            .unwrap_or_else(|| election(cluster, &electable)),
    }
}

/// Whether a row of the table has the role of leader, even if that node is paused or can commit nothing.
fn shows_leader(cluster: &Cluster<'_>) -> bool {
    cluster.running.iter().any(|(_, state)| state.role == Role::Leader)
}

/// Whether a node accepts the heartbeats of a leader.
fn hears(cluster: &Cluster<'_>, (node, state): (NodeId, &State), (leader, leading): (NodeId, &State)) -> bool {
    (cluster.reaches)(leader, node) && state.current_term <= leading.current_term && leading.membership().contains(node)
}

/// Without CheckQuorum, a node follows a leader that has no majority until a later term reaches one of the two.
fn is_held(cluster: &Cluster<'_>, follower: (NodeId, &State), leader: (NodeId, &State)) -> bool {
    let disturbs = |(node, state): (NodeId, &State)| {
        let raises_term =
            !cluster.rules.uses_pre_vote() && state.may_campaign(node) && !hears(cluster, (node, state), leader);
        (raises_term || state.current_term > leader.1.current_term)
            && ((cluster.reaches)(node, follower.0) || (cluster.reaches)(node, leader.0))
    };
    !cluster.rules.checks_quorum() && hears(cluster, follower, leader) && !cluster.active().any(disturbs)
}

/// Whether a majority hears a node, and finds its log up to date (§5.4.1) or is about to.
fn can_win(cluster: &Cluster<'_>, node: NodeId, state: &State, may_catch_up: bool) -> bool {
    let end = |state: &State| (state.log.last_term(), state.log.last_index());
    let would_vote = |other| {
        cluster.are_linked(node, other)
            && cluster
                .state(other)
                .is_some_and(|voter| may_catch_up || cluster.rules.is_up_to_date(end(voter), end(state)))
    };
    (cluster.rules.has_election_timeout() || state.role != Role::Follower)
        && state.may_campaign(node)
        && (!cluster.rules.asks_for_votes() || state.membership().has_majority(would_vote))
}

/// A leader without a majority appends writes until it hears of a later term. It then refuses its vote to everyone, and
/// its followers refuse theirs to the other nodes. If no one can win without those votes, the timing of the clients'
/// writes decides whether there will ever be a leader.
fn divergence(cluster: &Cluster<'_>, electable: &[(NodeId, &State)], leader: (NodeId, &State)) -> Option<Assessment> {
    let follows = |node| cluster.state(node).is_some_and(|state| hears(cluster, (node, state), leader));
    let still_wins = |(node, state): &(NodeId, &State)| {
        let keeps_up_with = |voter| voter != leader.0 && (follows(*node) || !follows(voter));
        *node == leader.0
            || state.membership().has_majority(|voter| cluster.are_linked(*node, voter) && keeps_up_with(voter))
    };
    if cluster.rules.uses_pre_vote() || !cluster.rules.commits() || electable.iter().any(still_wins) {
        return None;
    }
    let name = cluster.roster.name(leader.0);
    let why = format!(
        "{name} reaches no majority, and a write that it accepts can leave the others too far behind to be elected"
    );
    Some(Split.because("The logs can drift apart", why))
}

/// Without PreVote, a node that cannot win keeps asking for votes, and each vote resets the voter's timer. If that
/// reaches all who could win, they stand only after a lucky draw of the timeouts.
fn starvation(cluster: &Cluster<'_>, electable: &[(NodeId, &State)]) -> Option<Assessment> {
    let winners: Vec<NodeId> = electable.iter().map(|(node, _)| *node).collect();
    let is_hopeless =
        |(node, state): &(NodeId, &State)| state.may_campaign(*node) && !reaches_majority(cluster, *node, state);
    let is_disturbed =
        |winner: &NodeId| cluster.active().filter(is_hopeless).any(|(node, _)| (cluster.reaches)(node, *winner));
    if cluster.rules.uses_pre_vote() || !cluster.rules.resets_timer_on_vote() || !winners.iter().all(is_disturbed) {
        return None;
    }
    let why = format!(
        "Only {} can win, but voting for nodes that reach no majority keeps resetting the timeout. Healing the network would help",
        cluster.list(&winners)
    );
    Some(Recovering.because("The election can take very long", why))
}

fn election(cluster: &Cluster<'_>, electable: &[(NodeId, &State)]) -> Assessment {
    let campaigning = electable.iter().filter(|(_, state)| matches!(state.role, Role::Candidate | Role::PreCandidate));
    let candidates: Vec<NodeId> = campaigning.map(|(node, _)| *node).collect();
    if !candidates.is_empty() {
        let verb = if candidates.len() == 1 { "asks" } else { "ask" };
        return Recovering
            .because("An election is under way", format!("{} {verb} for votes", cluster.list(&candidates)));
    }
    let cause = match cluster.active().find(|(_, state)| state.role == Role::Leader) {
        Some((node, state)) if reaches_majority(cluster, node, state) => {
            format!("The term of leader {} is over", cluster.roster.name(node))
        }
        Some((node, _)) => format!("Leader {} reaches no majority", cluster.roster.name(node)),
        None => "No running node leads".to_owned(),
    };
    let headline = if shows_leader(cluster) { "A new leader is needed" } else { "A leader is needed" };
    Recovering.because(headline, format!("{cause}, so the next timeout starts an election"))
}

/// Why no node can win, by the configuration in the most recent log.
fn obstacle(cluster: &Cluster<'_>) -> String {
    if !cluster.rules.has_election_timeout() {
        return "Without an election timeout, no follower stands for election".to_owned();
    }
    let members = || cluster.active().filter(|(_, state)| !state.membership().voters.is_empty());
    let Some((_, latest)) = members().max_by_key(|(_, state)| (state.log.last_term(), state.log.last_index())) else {
        return "No running node is a member".to_owned();
    };
    for voters in [&latest.membership().voters, &latest.membership().outgoing] {
        let voters: Vec<NodeId> = voters.iter().copied().collect();
        let majority = voters.len() / 2 + 1;
        let reached = |node: &NodeId| voters.iter().filter(|other| cluster.are_linked(*node, **other)).count();
        if !voters.is_empty() && voters.iter().all(|node| reached(node) < majority) {
            return format!("A majority is {majority}, and {}", cluster.shortage(&voters, majority));
        }
    }
    "No node that reaches a majority has a log recent enough to get its votes".to_owned()
}
