//! Membership changes (§6, thesis §4). The leader turns a request into a sequence of configuration entries, and
//! proposes each one after the previous one is committed.

use crate::Raft;
use crate::clients::answers::{give_up_change, refuse};
use crate::collections::SortedSet;
use crate::elections::roles::become_follower;
use crate::message::Change;
use crate::node::{Context, Effects, NodeId};
use crate::note::Note;
use crate::state::{Changing, Origin, Progress, Role, State};
use crate::storage::entry::{Command, Entry};
use crate::storage::log::LOG_ENTRIES_MAX;

use super::change_error::ChangeError;
use super::membership::Membership;

type Ctx = Context<Raft>;
type Out = Effects<Raft>;

/// The next entry to propose, and the client to answer when it is applied.
type Proposed = (Option<Origin>, Entry);

/// Starts a membership change. Returns its first entry, if that can be proposed immediately.
pub fn begin(ctx: &Ctx, state: &mut State, origin: Origin, change: Change, out: &mut Out) -> Option<Proposed> {
    if let Some(change_error) = change_error(ctx, state, &change) {
        out.note(Note::DoesNotChange(change_error));
        refuse(origin, change_error.reason(), out);
        return None;
    }
    give_up_change(state, "a later membership change has replaced it", out);
    state.changing = Some(Changing { change, origin });
    next_entry(ctx, state, out)
}

fn change_error(ctx: &Ctx, state: &State, change: &Change) -> Option<ChangeError> {
    let members = state.membership();
    let is_known = |node: &NodeId| node.index() < ctx.roster.len();
    let all_known = match change {
        Change::Add(node) | Change::Remove(node) | Change::Learn(node) => is_known(node),
        Change::Replace { voters, learners } => voters.iter().chain(learners).all(is_known),
        Change::Settle => true,
    };
    let is_learner = |node: &NodeId| members.learners.contains(node) && !members.votes(*node);
    // A learner that never catches up must not block changes: it can be removed, or its promotion cancelled.
    let is_cancellation = matches!(change, Change::Remove(node) | Change::Learn(node) if is_learner(node));
    let waits = (state.changing.is_some() || members.is_waiting()) && !is_cancellation;
    let is_changing = waits || state.membership_index() > state.commit_index;
    let is_noop = match change {
        Change::Add(node) => members.voters.contains(node),
        Change::Learn(node) => is_learner(node) && !members.coming.contains(node),
        Change::Remove(_) => false,
        Change::Settle => !members.is_joint(),
        Change::Replace { voters, learners } => {
            let learners = || learners.iter().filter(|node| !voters.contains(node));
            voters.iter().copied().collect::<SortedSet<_>>() == members.voters && learners().all(is_learner)
        }
    };
    let loses_voter = match change {
        Change::Remove(node) | Change::Learn(node) => is_last_voter(members, *node),
        Change::Add(_) | Change::Replace { .. } | Change::Settle => false,
    };
    // In a joint configuration, the only valid change is to leave it.
    let must_settle = members.is_joint() && !matches!(change, Change::Settle);
    let change_errors = [
        (!all_known, ChangeError::NoSuchNode),
        (matches!(change, Change::Replace { voters, .. } if voters.is_empty()), ChangeError::NoVoters),
        (state.transfer.is_some(), ChangeError::HandsOver),
        (!ctx.rules.may_change_members(has_committed(ctx, state)), ChangeError::NothingCommitted),
        (must_settle || !ctx.rules.may_change_again(is_changing), ChangeError::IsChanging),
        (is_noop, ChangeError::IsMember),
        (matches!(change, Change::Remove(node) if !members.contains(*node)), ChangeError::NoMember),
        (loses_voter, ChangeError::LastVoter),
        (ctx.rules.refuses_learner(change), ChangeError::NoLearners),
        (state.log.len() as u64 >= LOG_ENTRIES_MAX, ChangeError::LogIsFull),
    ];
    change_errors.into_iter().find(|(applies, _)| *applies).map(|(_, change_error)| change_error)
}

/// Whether an entry of the leader's own term is committed.
fn has_committed(ctx: &Ctx, state: &State) -> bool {
    state.log.term_at(state.commit_index) == Some(ctx.rules.entry_term(state.current_term))
}

fn is_last_voter(members: &Membership, node: NodeId) -> bool {
    members.voters.len() == 1 && members.voters.contains(&node)
}

/// Continues a change after an entry is committed or a learner has caught up, or steps down if the leader was removed.
pub fn advance(ctx: &Ctx, state: &mut State, out: &mut Out) -> Option<Proposed> {
    if state.role != Role::Leader || state.membership_index() > state.commit_index {
        return None;
    }
    let members = state.membership();
    if state.changing.is_some() || members.is_joint() || members.is_waiting() {
        return next_entry(ctx, state, out);
    }
    if !ctx.rules.stays_leader(state.membership().votes(ctx.me)) {
        out.note(Note::IsRemoved);
        become_follower(ctx, state, None, out);
    }
    None
}

/// The next configuration entry of a change, if it is ready.
fn next_entry(ctx: &Ctx, state: &mut State, out: &mut Out) -> Option<Proposed> {
    // A change begun by a previous leader continues only once this leader may change the membership itself.
    let is_inherited = state.changing.is_none() && !state.membership().is_joint();
    if is_inherited && !ctx.rules.may_change_members(has_committed(ctx, state)) {
        return None;
    }
    let (members, is_last) = next_members(ctx, state)?;
    let finished = state.changing.take_if(|_| is_last);
    let client = finished.map(|changing| changing.origin);
    track_members(ctx, state, &members);
    let members = Box::new(members);
    out.note(Note::ChangesMembers(members.clone()));
    let term = ctx.rules.entry_term(state.current_term);
    Some((client, Entry::new(term, Command::Change(members), None)))
}

/// The next configuration, and whether it completes the change.
fn next_members(ctx: &Ctx, state: &State) -> Option<(Membership, bool)> {
    let mut next = state.membership().clone();
    let change = state.changing.as_ref().map(|changing| &changing.change);
    if next.is_joint() {
        if ctx.params.settles_by_hand && !matches!(change, Some(Change::Settle)) {
            return None;
        }
        next.outgoing.clear();
        return Some((next, true));
    }
    let mut voters = next.voters.clone();
    match change {
        Some(Change::Learn(node)) => {
            next.voters.remove(node);
            next.learners.insert(*node);
            next.coming.clear();
            return Some((next, true));
        }
        Some(Change::Remove(node)) => {
            next.voters.remove(node);
            next.learners.remove(node);
            next.coming.clear();
            return Some((next, true));
        }
        Some(Change::Add(node)) => _ = voters.insert(*node),
        Some(Change::Replace { voters: nodes, .. }) => voters = nodes.iter().copied().collect(),
        None if next.is_waiting() => voters = next.coming.clone(),
        Some(Change::Settle) | None => return None,
    }
    if let Some(Change::Replace { learners, .. }) = change {
        next.learners.extend(learners.iter().copied());
    }
    if let Some(new) = ctx.rules.required_learners(&next, &voters, |node| has_caught_up(ctx, state, node)) {
        if next.coming == voters {
            return None;
        }
        next.learners.extend(new);
        next.coming = voters;
        return Some((next, false));
    }
    next.learners.retain(|node| !voters.contains(node));
    next.coming.clear();
    // A leader that inherits a change does not know the original request. Adding or removing a single server needs no
    // joint consensus.
    let is_joint = match change {
        Some(change) => matches!(change, Change::Replace { .. }),
        None => symmetric_difference_len(&next.voters, &voters) > 1,
    };
    let was = std::mem::replace(&mut next.voters, voters);
    if is_joint && ctx.rules.uses_joint_consensus() {
        next.outgoing = was;
    }
    let is_last = !next.is_joint() || ctx.params.settles_by_hand;
    Some((next, is_last))
}

/// The size of the symmetric difference of two sets.
fn symmetric_difference_len(one: &SortedSet<NodeId>, other: &SortedSet<NodeId>) -> usize {
    let missing =
        |from: &SortedSet<NodeId>, of: &SortedSet<NodeId>| of.iter().filter(|node| !from.contains(node)).count();
    missing(one, other) + missing(other, one)
}

fn has_caught_up(ctx: &Ctx, state: &State, node: NodeId) -> bool {
    let match_index = state.progress.get(&node).map_or(0, |progress| progress.match_index);
    node == ctx.me || ctx.rules.has_caught_up(match_index, state.log.last_index(), ctx.params.batch)
}

/// Starts tracking the progress of new members and stops tracking removed ones.
fn track_members(ctx: &Ctx, state: &mut State, members: &Membership) {
    state.progress.retain(|node, _| members.contains(*node));
    state.catching_up.retain(|node, _| members.contains(*node));
    let next_index = state.log.last_index() + 1;
    for node in members.others(ctx.me) {
        state.progress.get_or_insert_with(node, || Progress::new(next_index));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::elections::election::become_leader;
    use crate::message::{Message, Request, RequestVoteResponse, Timer};
    use crate::node::{Answer, Event};
    use crate::tests::fixture::{Bench, answer, notes};

    fn refused(change_error: ChangeError) -> Option<Answer> {
        Some(Answer::failed(change_error.reason()))
    }

    /// Formats the configuration as “0 1 2, 3 learns”, with any outgoing voters before an arrow.
    fn describe(bench: &Bench) -> String {
        let members = bench.state.membership();
        let list =
            |nodes: &SortedSet<NodeId>| nodes.iter().map(|node| node.0.to_string()).collect::<Vec<_>>().join(" ");
        let outgoing = if members.is_joint() { format!("{} → ", list(&members.outgoing)) } else { String::new() };
        let learners =
            if members.learners.is_empty() { String::new() } else { format!(", {} learns", list(&members.learners)) };
        outgoing + &list(&members.voters) + &learners
    }

    #[test]
    fn a_new_server_learns_and_then_votes() {
        let mut bench = Bench::leader(5, 3, &[]);
        assert_eq!(bench.ask("add n3"), None);
        assert_eq!(describe(&bench), "0 1 2, 3 learns");
        assert_eq!(bench.ask("add n4"), refused(ChangeError::IsChanging));
        bench.acknowledge(1, 2);
        assert_eq!(describe(&bench), "0 1 2, 3 learns", "the learner has not caught up");
        bench.acknowledge(3, 2);
        assert_eq!(describe(&bench), "0 1 2 3");
        bench.acknowledge(1, 3);
        assert_eq!(answer(&bench.acknowledge(2, 3)), Some(Answer::Done("done".to_owned())));
        assert_eq!(bench.ask("add n3"), refused(ChangeError::IsMember));
    }

    /// Simulates a successor: the node becomes leader of the next term with the same log.
    fn elect_successor(bench: &mut Bench) {
        let mut out = Effects::new();
        become_follower(&bench.ctx, &mut bench.state, None, &mut out);
        bench.state.current_term += 1;
        become_leader(&bench.ctx, &mut bench.state, &mut out);
    }

    #[test]
    fn a_voter_becomes_a_learner() {
        let mut bench = Bench::leader(5, 3, &[]);
        assert_eq!(bench.ask("learn n1"), None);
        assert_eq!(describe(&bench), "0 2, 1 learns");
        bench.acknowledge(1, 2);
        assert_eq!(bench.state.commit_index, 1, "a learner does not count toward the majority");
        assert_eq!(answer(&bench.acknowledge(2, 2)), Some(Answer::Done("done".to_owned())));
        assert_eq!(bench.ask("learn n1"), refused(ChangeError::IsMember));
        assert!(bench.state.progress.contains_key(&NodeId(1)), "the learner still receives the log");
        let mut alone = Bench::leader(2, 1, &[]);
        assert_eq!(alone.ask("learn n0"), refused(ChangeError::LastVoter));
    }

    #[test]
    fn a_demoted_leader_steps_down_once_the_change_is_committed() {
        let mut bench = Bench::leader(3, 3, &[]);
        assert_eq!(bench.ask("learn n0"), None);
        bench.acknowledge(1, 2);
        assert_eq!(bench.state.role, Role::Leader);
        let effects = bench.acknowledge(2, 2);
        assert!(notes(&effects).contains(&Note::IsRemoved));
        assert_eq!((bench.state.role, bench.state.commit_index), (Role::Follower, 2));
        assert!(bench.state.membership().contains(NodeId(0)), "the former leader is a learner");
    }

    #[test]
    fn voters_are_demoted_through_joint_consensus() {
        let mut bench = Bench::leader(5, 3, &[]);
        assert_eq!(bench.ask("members n0 n2 | n1"), None);
        assert_eq!(describe(&bench), "0 1 2 → 0 2, 1 learns");
        assert!(bench.state.membership().votes(NodeId(1)), "it votes until the joint configuration ends");
        bench.acknowledge(1, 2);
        bench.acknowledge(2, 2);
        assert_eq!(describe(&bench), "0 2, 1 learns");
        assert!(!bench.state.membership().votes(NodeId(1)));
        assert_eq!(answer(&bench.acknowledge(2, 3)), Some(Answer::Done("done".to_owned())));
        assert_eq!(bench.ask("members n0 n2 | n1"), refused(ChangeError::IsMember));
    }

    #[test]
    fn a_joint_configuration_waits_for_settle_if_so_configured() {
        let mut bench = Bench::leader(5, 3, &[]);
        bench.ctx.params.settles_by_hand = true;
        assert_eq!(bench.ask("settle"), refused(ChangeError::IsMember), "there is nothing to settle");
        assert_eq!(bench.ask("members n0 n2 | n1"), None);
        bench.acknowledge(1, 2);
        assert_eq!(answer(&bench.acknowledge(2, 2)), Some(Answer::Done("done".to_owned())));
        assert_eq!(describe(&bench), "0 1 2 → 0 2, 1 learns", "the configuration is still joint");
        assert_eq!(bench.ask("add n3"), refused(ChangeError::IsChanging));
        assert_eq!(bench.ask("settle"), None);
        assert_eq!(describe(&bench), "0 2, 1 learns");
        assert_eq!(answer(&bench.acknowledge(2, 3)), Some(Answer::Done("done".to_owned())));
    }

    #[test]
    fn a_new_leader_continues_an_inherited_addition() {
        let mut bench = Bench::leader(5, 3, &["joint_consensus"]);
        bench.ask("add n3");
        assert_eq!(describe(&bench), "0 1 2, 3 learns");
        elect_successor(&mut bench);
        bench.acknowledge(3, 2);
        assert_eq!(describe(&bench), "0 1 2, 3 learns", "nothing of its own term is committed");
        assert_eq!(bench.ask("add n4"), refused(ChangeError::NothingCommitted));
        bench.acknowledge(1, 3);
        assert_eq!(describe(&bench), "0 1 2 3");
        bench.acknowledge(1, 4);
        bench.acknowledge(2, 4);
        assert_eq!(bench.ask("add n3"), refused(ChangeError::IsMember));
    }

    #[test]
    fn a_new_leader_continues_a_replacement_through_joint_consensus() {
        let mut bench = Bench::leader(6, 3, &[]);
        bench.ask("members n0 n3 n4");
        assert_eq!(describe(&bench), "0 1 2, 3 4 learns");
        elect_successor(&mut bench);
        bench.acknowledge(3, 2);
        bench.acknowledge(1, 3);
        assert_eq!(describe(&bench), "0 1 2, 3 4 learns", "one learner has not caught up");
        bench.acknowledge(4, 2);
        assert_eq!(describe(&bench), "0 1 2 → 0 3 4");
        bench.acknowledge(1, 4);
        bench.acknowledge(3, 4);
        assert_eq!(describe(&bench), "0 3 4");
    }

    #[test]
    fn a_new_leader_can_cancel_an_inherited_addition() {
        for (line, left) in [("remove n3", "0 1 2"), ("learn n3", "0 1 2, 3 learns")] {
            let mut bench = Bench::leader(5, 3, &[]);
            bench.ask("add n3");
            elect_successor(&mut bench);
            bench.acknowledge(1, 3);
            assert_eq!(bench.ask("remove n1"), refused(ChangeError::IsChanging));
            assert_eq!(bench.ask(line), None);
            assert_eq!((describe(&bench), bench.state.membership().is_waiting()), (left.to_owned(), false));
            bench.acknowledge(3, 4);
            bench.acknowledge(1, 4);
            assert_eq!((describe(&bench), bench.state.commit_index), (left.to_owned(), 4), "{line}");
        }
    }

    #[test]
    fn a_learner_that_never_answers_can_be_removed() {
        let mut bench = Bench::leader(5, 3, &[]);
        bench.ask("add n3");
        bench.acknowledge(1, 2);
        assert_eq!(bench.ask("remove n1"), refused(ChangeError::IsChanging));
        assert!(
            matches!(bench.ask("remove n3"), Some(Answer::Unknown(_))),
            "the client of the superseded change is answered"
        );
        assert_eq!(describe(&bench), "0 1 2");
        assert!(!bench.state.progress.contains_key(&NodeId(3)));
    }

    #[test]
    fn the_joint_configuration_ends_only_with_both_majorities() {
        let mut bench = Bench::leader(6, 3, &["learners"]);
        bench.ask("members n3 n4 n5");
        assert_eq!(describe(&bench), "0 1 2 → 3 4 5");
        for node in [3, 4, 5] {
            bench.acknowledge(node, 2);
        }
        assert_eq!((describe(&bench), bench.state.commit_index), ("0 1 2 → 3 4 5".to_owned(), 1));
        assert_eq!(bench.ask("remove n1"), refused(ChangeError::IsChanging));
        bench.acknowledge(1, 2);
        assert_eq!((describe(&bench), bench.state.commit_index), ("3 4 5".to_owned(), 2));
        bench.acknowledge(3, 3);
        assert_eq!(bench.state.role, Role::Leader);
        let effects = bench.acknowledge(4, 3);
        assert!(notes(&effects).contains(&Note::IsRemoved));
        assert_eq!((bench.state.role, bench.state.commit_index), (Role::Follower, 3));
    }

    #[test]
    fn invalid_changes_are_refused_without_effect() {
        let mut bench = Bench::leader(5, 3, &[]);
        let replace = |voters| Change::Replace { voters, learners: Vec::new() };
        let bad = [
            (Change::Add(NodeId(99)), ChangeError::NoSuchNode),
            (Change::Add(NodeId(5)), ChangeError::NoSuchNode),
            (Change::Learn(NodeId(99)), ChangeError::NoSuchNode),
            (replace(vec![NodeId(0), NodeId(99)]), ChangeError::NoSuchNode),
            (Change::Remove(NodeId(4)), ChangeError::NoMember),
            (Change::Add(NodeId(1)), ChangeError::IsMember),
            (replace((0..3).map(NodeId).collect()), ChangeError::IsMember),
        ];
        for (change, change_error) in bad {
            let message = Message::ClientRequest { ticket: 1, request: Request::Change(change) };
            assert_eq!(bench.ignores(1, message), [Note::DoesNotChange(change_error)]);
        }
        let nobody = Message::ClientRequest { ticket: 1, request: Request::Change(replace(Vec::new())) };
        bench.ignores(1, nobody);
        let mut alone = Bench::leader(2, 1, &[]);
        assert_eq!(alone.ask("remove n0"), refused(ChangeError::LastVoter));
    }

    #[test]
    fn a_removed_node_campaigns_without_its_own_vote_until_the_removal_is_committed() {
        let mut bench = Bench::leader(2, 2, &["pre_vote"]);
        bench.ask("remove n0");
        let mut out = Effects::new();
        become_follower(&bench.ctx, &mut bench.state, None, &mut out);
        bench.event(Event::Timer(Timer::ElectionTimeout));
        assert_eq!((bench.state.role, bench.state.commit_index), (Role::Candidate, 1));
        let term = bench.state.current_term;
        let yes = RequestVoteResponse { term, vote_granted: true, is_pre_vote: false };
        bench.receive(1, Message::RequestVoteResponse(yes));
        assert_eq!(bench.state.role, Role::Leader);
        let effects = bench.acknowledge(1, 3);
        assert!(notes(&effects).contains(&Note::IsRemoved));
        bench.event(Event::Timer(Timer::ElectionTimeout));
        assert_eq!((bench.state.role, bench.state.commit_index), (Role::Follower, 3), "the removal is committed");
    }

    #[test]
    fn truncating_a_configuration_entry_restores_the_previous_membership() {
        let mut bench = Bench::leader(5, 3, &["learners"]);
        bench.ask("add n3");
        bench.ask("write x=1");
        let mut out = Effects::new();
        become_follower(&bench.ctx, &mut bench.state, None, &mut out);
        bench.state.truncate(&bench.ctx, 2, &mut out);
        assert_eq!(
            (describe(&bench), bench.state.membership_index()),
            ("0 1 2 3".to_owned(), 2),
            "the configuration entry remains"
        );
        bench.state.truncate(&bench.ctx, 1, &mut out);
        assert_eq!((describe(&bench), bench.state.membership_index()), ("0 1 2".to_owned(), 0));
        crate::elections::election::become_leader(&bench.ctx, &mut bench.state, &mut out);
        assert_eq!(bench.state.progress.keys().map(|node| node.0).collect::<Vec<_>>(), [1, 2]);
    }

    #[test]
    fn a_learner_can_be_added_without_changing_the_voters() {
        let mut bench = Bench::leader(5, 3, &[]);
        assert_eq!(
            bench.ask("members n0 n1 n2 | n1"),
            refused(ChangeError::IsMember),
            "a voter already receives the log"
        );
        assert_eq!(bench.ask("members n0 n1 n2 | n3"), None);
        assert!(bench.state.membership().learners.contains(&NodeId(3)));
    }

    #[test]
    fn a_new_leader_promotes_a_learner_only_after_committing_in_its_own_term() {
        let mut bench = Bench::leader(5, 3, &[]);
        bench.ask("add n3");
        bench.acknowledge(1, 2);
        elect_successor(&mut bench);
        bench.acknowledge(3, 2);
        assert_eq!(
            describe(&bench),
            "0 1 2, 3 learns",
            "the learner has caught up, but nothing is committed in this term"
        );
        bench.acknowledge(1, 3);
        assert_eq!(describe(&bench), "0 1 2 3");
    }

    #[test]
    fn a_new_leader_leaves_a_joint_configuration_immediately() {
        let mut bench = Bench::leader(5, 3, &["own_term_commit"]);
        bench.ctx.params.settles_by_hand = true;
        bench.ask("members n0 n2 | n1");
        bench.acknowledge(1, 2);
        bench.acknowledge(2, 2);
        bench.ask("write x=1");
        elect_successor(&mut bench);
        bench.ctx.params.settles_by_hand = false;
        bench.acknowledge(2, 3);
        assert_eq!((describe(&bench), bench.state.commit_index), ("0 2, 1 learns".to_owned(), 3));
    }

    #[test]
    fn a_new_leader_swaps_one_voter_through_joint_consensus() {
        let mut bench = Bench::leader(5, 3, &[]);
        bench.ask("members n0 n1 n3");
        elect_successor(&mut bench);
        bench.acknowledge(3, 2);
        bench.acknowledge(1, 3);
        assert_eq!(describe(&bench), "0 1 2 → 0 1 3");
    }
}
