//! Changes of the members: who is to come or to go comes in; entries with new members go out, step by step (§6, thesis
//! §4).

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

/// An entry that a leader is to propose next, and who waits for it.
type Proposed = (Option<Origin>, Entry);

/// A leader is asked to change the members: the first step, if it can be taken at once.
pub fn begin(ctx: &Ctx, state: &mut State, origin: Origin, change: Change, out: &mut Out) -> Option<Proposed> {
    if let Some(change_error) = change_error(ctx, state, &change) {
        out.note(Note::DoesNotChange(change_error));
        refuse(origin, change_error.words(), out);
        return None;
    }
    give_up_change(state, "another change has taken its place", out);
    state.changing = Some(Changing { change, origin });
    take_step(ctx, state, out)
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
    // A learner that never learns can be removed, or left a learner, and is not waited for then.
    let is_taken_back = matches!(change, Change::Remove(node) | Change::Learn(node) if is_learner(node));
    let waits = (state.changing.is_some() || members.is_waiting()) && !is_taken_back;
    let is_changing = waits || state.membership_index() > state.commit_index;
    let is_so = match change {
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
    // Old and new members decide together: the next change is to settle that.
    let goes_on = members.is_joint() && !matches!(change, Change::Settle);
    let change_errors = [
        (!all_known, ChangeError::NoSuchNode),
        (matches!(change, Change::Replace { voters, .. } if voters.is_empty()), ChangeError::NoVoters),
        (state.transfer.is_some(), ChangeError::HandsOver),
        (!ctx.rules.may_change_members(has_committed(ctx, state)), ChangeError::NothingCommitted),
        (goes_on || !ctx.rules.may_change_again(is_changing), ChangeError::IsChanging),
        (is_so, ChangeError::IsMember),
        (matches!(change, Change::Remove(node) if !members.contains(*node)), ChangeError::NoMember),
        (loses_voter, ChangeError::LastVoter),
        (ctx.rules.refuses_learner(change), ChangeError::NoLearners),
        (state.log.len() as u64 >= LOG_ENTRIES_MAX, ChangeError::LogIsFull),
    ];
    change_errors.into_iter().find(|(stands, _)| *stands).map(|(_, change_error)| change_error)
}

/// Whether an entry of the leader's own term is committed.
fn has_committed(ctx: &Ctx, state: &State) -> bool {
    state.log.term_at(state.commit_index) == Some(ctx.rules.entry_term(state.current_term))
}

fn is_last_voter(members: &Membership, node: NodeId) -> bool {
    members.voters.len() == 1 && members.voters.contains(&node)
}

/// Looks whether a leader is removed, or a change can go on: its last step is committed, or a learner has learned.
pub fn advance(ctx: &Ctx, state: &mut State, out: &mut Out) -> Option<Proposed> {
    if state.role != Role::Leader || state.membership_index() > state.commit_index {
        return None;
    }
    let members = state.membership();
    if state.changing.is_some() || members.is_joint() || members.is_waiting() {
        return take_step(ctx, state, out);
    }
    if !ctx.rules.leads_on(state.membership().votes(ctx.me)) {
        out.note(Note::IsRemoved);
        become_follower(ctx, state, None, out);
    }
    None
}

/// The next step of a change, if its turn has come.
fn take_step(ctx: &Ctx, state: &mut State, out: &mut Out) -> Option<Proposed> {
    // What a leader before has begun is carried on only once this one may change members itself.
    let is_inherited = state.changing.is_none() && !state.membership().is_joint();
    if is_inherited && !ctx.rules.may_change_members(has_committed(ctx, state)) {
        return None;
    }
    let (members, is_last) = next_members(ctx, state)?;
    let origin = if is_last { state.changing.take().map(|changing| changing.origin) } else { None };
    follow_members(ctx, state, &members);
    let members = Box::new(members);
    out.note(Note::ChangesMembers(members.clone()));
    let term = ctx.rules.entry_term(state.current_term);
    Some((origin, Entry::new(term, Command::Change(members), None)))
}

/// The members after the next step, and whether that is the last one.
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
    if let Some(new) = ctx.rules.who_learns_first(&next, &voters, |node| has_learned(ctx, state, node)) {
        if next.coming == voters {
            return None;
        }
        next.learners.extend(new);
        next.coming = voters;
        return Some((next, false));
    }
    next.learners.retain(|node| !voters.contains(node));
    next.coming.clear();
    // Who carries on what another began does not know how it was asked for: one server more or less needs no two
    // majorities.
    let is_joint = match change {
        Some(change) => matches!(change, Change::Replace { .. }),
        None => differences(&next.voters, &voters) > 1,
    };
    let was = std::mem::replace(&mut next.voters, voters);
    if is_joint && ctx.rules.joins_both() {
        next.outgoing = was;
    }
    let is_last = !next.is_joint() || ctx.params.settles_by_hand;
    Some((next, is_last))
}

/// How many are in one of two groups alone.
fn differences(one: &SortedSet<NodeId>, other: &SortedSet<NodeId>) -> usize {
    let missing =
        |from: &SortedSet<NodeId>, of: &SortedSet<NodeId>| of.iter().filter(|node| !from.contains(node)).count();
    missing(one, other) + missing(other, one)
}

fn has_learned(ctx: &Ctx, state: &State, node: NodeId) -> bool {
    let match_index = state.progress.get(&node).map_or(0, |progress| progress.match_index);
    node == ctx.me || ctx.rules.has_learned(match_index, state.log.last_index(), ctx.params.batch)
}

/// A leader sends to the new members from here on, and to no others.
fn follow_members(ctx: &Ctx, state: &mut State, members: &Membership) {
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
        Some(Answer::Refused(change_error.words().to_owned()))
    }

    /// “0 1 2, 3 learns”, with the outgoing ones before an arrow.
    fn picture(bench: &Bench) -> String {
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
        assert_eq!(picture(&bench), "0 1 2, 3 learns");
        assert_eq!(bench.ask("add n4"), refused(ChangeError::IsChanging));
        bench.acknowledge(1, 2);
        assert_eq!(picture(&bench), "0 1 2, 3 learns", "it has nothing yet");
        bench.acknowledge(3, 2);
        assert_eq!(picture(&bench), "0 1 2 3");
        bench.acknowledge(1, 3);
        assert_eq!(answer(&bench.acknowledge(2, 3)), Some(Answer::Done("done".to_owned())));
        assert_eq!(bench.ask("add n3"), refused(ChangeError::IsMember));
    }

    /// Another node leads in the next term with what this one has in its log: this bench takes its place.
    fn succeed(bench: &mut Bench) {
        let mut out = Effects::new();
        become_follower(&bench.ctx, &mut bench.state, None, &mut out);
        bench.state.current_term += 1;
        become_leader(&bench.ctx, &mut bench.state, &mut out);
    }

    #[test]
    fn a_voter_becomes_a_learner() {
        let mut bench = Bench::leader(5, 3, &[]);
        assert_eq!(bench.ask("learn n1"), None);
        assert_eq!(picture(&bench), "0 2, 1 learns");
        bench.acknowledge(1, 2);
        assert_eq!(bench.state.commit_index, 1, "what a learner has counts no more");
        assert_eq!(answer(&bench.acknowledge(2, 2)), Some(Answer::Done("done".to_owned())));
        assert_eq!(bench.ask("learn n1"), refused(ChangeError::IsMember));
        assert!(bench.state.progress.contains_key(&NodeId(1)), "it goes on getting the log");
        let mut alone = Bench::leader(2, 1, &[]);
        assert_eq!(alone.ask("learn n0"), refused(ChangeError::LastVoter));
    }

    #[test]
    fn a_leader_that_is_to_learn_steps_down_once_that_is_committed() {
        let mut bench = Bench::leader(3, 3, &[]);
        assert_eq!(bench.ask("learn n0"), None);
        bench.acknowledge(1, 2);
        assert_eq!(bench.state.role, Role::Leader);
        let effects = bench.acknowledge(2, 2);
        assert!(notes(&effects).contains(&Note::IsRemoved));
        assert_eq!((bench.state.role, bench.state.commit_index), (Role::Follower, 2));
        assert!(bench.state.membership().contains(NodeId(0)), "it is a member that learns");
    }

    #[test]
    fn voters_become_learners_through_both_majorities_too() {
        let mut bench = Bench::leader(5, 3, &[]);
        assert_eq!(bench.ask("members n0 n2 | n1"), None);
        assert_eq!(picture(&bench), "0 1 2 → 0 2, 1 learns");
        assert!(bench.state.membership().votes(NodeId(1)), "it votes until both have agreed");
        bench.acknowledge(1, 2);
        bench.acknowledge(2, 2);
        assert_eq!(picture(&bench), "0 2, 1 learns");
        assert!(!bench.state.membership().votes(NodeId(1)));
        assert_eq!(answer(&bench.acknowledge(2, 3)), Some(Answer::Done("done".to_owned())));
        assert_eq!(bench.ask("members n0 n2 | n1"), refused(ChangeError::IsMember));
    }

    #[test]
    fn a_joint_configuration_is_left_by_hand_where_the_parameter_says_so() {
        let mut bench = Bench::leader(5, 3, &[]);
        bench.ctx.params.settles_by_hand = true;
        assert_eq!(bench.ask("settle"), refused(ChangeError::IsMember), "there is nothing to settle");
        assert_eq!(bench.ask("members n0 n2 | n1"), None);
        bench.acknowledge(1, 2);
        assert_eq!(answer(&bench.acknowledge(2, 2)), Some(Answer::Done("done".to_owned())));
        assert_eq!(picture(&bench), "0 1 2 → 0 2, 1 learns", "both go on deciding");
        assert_eq!(bench.ask("add n3"), refused(ChangeError::IsChanging));
        assert_eq!(bench.ask("settle"), None);
        assert_eq!(picture(&bench), "0 2, 1 learns");
        assert_eq!(answer(&bench.acknowledge(2, 3)), Some(Answer::Done("done".to_owned())));
    }

    #[test]
    fn whoever_leads_next_carries_on_with_a_newcomer() {
        let mut bench = Bench::leader(5, 3, &["joint_consensus"]);
        bench.ask("add n3");
        assert_eq!(picture(&bench), "0 1 2, 3 learns");
        succeed(&mut bench);
        bench.acknowledge(3, 2);
        assert_eq!(picture(&bench), "0 1 2, 3 learns", "nothing of its own term is committed");
        assert_eq!(bench.ask("add n4"), refused(ChangeError::NothingCommitted));
        bench.acknowledge(1, 3);
        assert_eq!(picture(&bench), "0 1 2 3");
        bench.acknowledge(1, 4);
        bench.acknowledge(2, 4);
        assert_eq!(bench.ask("add n3"), refused(ChangeError::IsMember));
    }

    #[test]
    fn whoever_leads_next_replaces_members_through_both_majorities_still() {
        let mut bench = Bench::leader(6, 3, &[]);
        bench.ask("members n0 n3 n4");
        assert_eq!(picture(&bench), "0 1 2, 3 4 learns");
        succeed(&mut bench);
        bench.acknowledge(3, 2);
        bench.acknowledge(1, 3);
        assert_eq!(picture(&bench), "0 1 2, 3 4 learns", "one of the two has nothing yet");
        bench.acknowledge(4, 2);
        assert_eq!(picture(&bench), "0 1 2 → 0 3 4");
        bench.acknowledge(1, 4);
        bench.acknowledge(3, 4);
        assert_eq!(picture(&bench), "0 3 4");
    }

    #[test]
    fn a_newcomer_that_a_leader_before_took_in_can_be_taken_back() {
        for (line, left) in [("remove n3", "0 1 2"), ("learn n3", "0 1 2, 3 learns")] {
            let mut bench = Bench::leader(5, 3, &[]);
            bench.ask("add n3");
            succeed(&mut bench);
            bench.acknowledge(1, 3);
            assert_eq!(bench.ask("remove n1"), refused(ChangeError::IsChanging));
            assert_eq!(bench.ask(line), None);
            assert_eq!((picture(&bench), bench.state.membership().is_waiting()), (left.to_owned(), false));
            bench.acknowledge(3, 4);
            bench.acknowledge(1, 4);
            assert_eq!((picture(&bench), bench.state.commit_index), (left.to_owned(), 4), "{line}");
        }
    }

    #[test]
    fn a_learner_that_never_answers_can_be_removed() {
        let mut bench = Bench::leader(5, 3, &[]);
        bench.ask("add n3");
        bench.acknowledge(1, 2);
        assert_eq!(bench.ask("remove n1"), refused(ChangeError::IsChanging));
        assert!(matches!(bench.ask("remove n3"), Some(Answer::Refused(_))), "who asked for it gets an answer");
        assert_eq!(picture(&bench), "0 1 2");
        assert!(!bench.state.progress.contains_key(&NodeId(3)));
    }

    #[test]
    fn the_new_ones_are_alone_only_when_both_have_agreed() {
        let mut bench = Bench::leader(6, 3, &["learners"]);
        bench.ask("members n3 n4 n5");
        assert_eq!(picture(&bench), "0 1 2 → 3 4 5");
        for node in [3, 4, 5] {
            bench.acknowledge(node, 2);
        }
        assert_eq!((picture(&bench), bench.state.commit_index), ("0 1 2 → 3 4 5".to_owned(), 1));
        assert_eq!(bench.ask("remove n1"), refused(ChangeError::IsChanging));
        bench.acknowledge(1, 2);
        assert_eq!((picture(&bench), bench.state.commit_index), ("3 4 5".to_owned(), 2));
        bench.acknowledge(3, 3);
        assert_eq!(bench.state.role, Role::Leader);
        let effects = bench.acknowledge(4, 3);
        assert!(notes(&effects).contains(&Note::IsRemoved));
        assert_eq!((bench.state.role, bench.state.commit_index), (Role::Follower, 3));
    }

    #[test]
    fn what_cannot_be_is_refused_and_changes_nothing() {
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
    fn who_is_removed_stands_until_that_is_committed_and_does_not_count_its_own_vote() {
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
        assert_eq!((bench.state.role, bench.state.commit_index), (Role::Follower, 3), "now it is out");
    }

    #[test]
    fn members_go_with_the_entry_that_brought_them() {
        let mut bench = Bench::leader(5, 3, &["learners"]);
        bench.ask("add n3");
        bench.ask("write x=1");
        let mut out = Effects::new();
        become_follower(&bench.ctx, &mut bench.state, None, &mut out);
        bench.state.truncate(&bench.ctx, 2, &mut out);
        assert_eq!((picture(&bench), bench.state.membership_index()), ("0 1 2 3".to_owned(), 2), "it is still there");
        bench.state.truncate(&bench.ctx, 1, &mut out);
        assert_eq!((picture(&bench), bench.state.membership_index()), ("0 1 2".to_owned(), 0));
        crate::elections::election::become_leader(&bench.ctx, &mut bench.state, &mut out);
        assert_eq!(bench.state.progress.keys().map(|node| node.0).collect::<Vec<_>>(), [1, 2]);
    }

    #[test]
    fn voters_who_stay_can_be_given_a_learner() {
        let mut bench = Bench::leader(5, 3, &[]);
        assert_eq!(bench.ask("members n0 n1 n2 | n1"), refused(ChangeError::IsMember), "who votes has the log");
        assert_eq!(bench.ask("members n0 n1 n2 | n3"), None);
        assert!(bench.state.membership().learners.contains(&NodeId(3)));
    }

    #[test]
    fn whoever_leads_next_lets_a_newcomer_vote_only_after_an_entry_of_its_own() {
        let mut bench = Bench::leader(5, 3, &[]);
        bench.ask("add n3");
        bench.acknowledge(1, 2);
        succeed(&mut bench);
        bench.acknowledge(3, 2);
        assert_eq!(picture(&bench), "0 1 2, 3 learns", "the newcomer has learned, and nothing is committed yet");
        bench.acknowledge(1, 3);
        assert_eq!(picture(&bench), "0 1 2 3");
    }

    #[test]
    fn whoever_leads_next_ends_a_joint_configuration_at_once() {
        let mut bench = Bench::leader(5, 3, &["own_term_commit"]);
        bench.ctx.params.settles_by_hand = true;
        bench.ask("members n0 n2 | n1");
        bench.acknowledge(1, 2);
        bench.acknowledge(2, 2);
        bench.ask("write x=1");
        succeed(&mut bench);
        bench.ctx.params.settles_by_hand = false;
        bench.acknowledge(2, 3);
        assert_eq!((picture(&bench), bench.state.commit_index), ("0 2, 1 learns".to_owned(), 3));
    }

    #[test]
    fn whoever_leads_next_puts_one_in_the_place_of_another_through_both_majorities() {
        let mut bench = Bench::leader(5, 3, &[]);
        bench.ask("members n0 n1 n3");
        succeed(&mut bench);
        bench.acknowledge(3, 2);
        bench.acknowledge(1, 3);
        assert_eq!(picture(&bench), "0 1 2 → 0 1 3");
    }
}
