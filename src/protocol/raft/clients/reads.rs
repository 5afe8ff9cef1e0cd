//! Reads. A leader answers one from its store once a majority has confirmed that it still leads (thesis §6.4).

use std::sync::Arc;

use crate::Raft;
use crate::collections::SortedMap;
use crate::node::{Answer, Context, Effects, NodeId};
use crate::note::Note;
use crate::state::{Origin, PENDING_MAX, Read, Role, State};

use super::answers::reply;

/// Handles a read on the leader. Returns whether a new heartbeat round is needed to confirm its leadership.
pub fn begin(ctx: &Context<Raft>, state: &mut State, key: Arc<str>, origin: Origin, out: &mut Effects<Raft>) -> bool {
    if !ctx.rules.confirms_reads() {
        let answer = value(state, &key);
        out.note(Note::Reads { key });
        reply(origin, answer, out);
        return false;
    }
    if state.reads.len() >= PENDING_MAX {
        let answer = Answer::failed("too many reads are pending");
        reply(origin, answer, out);
        return false;
    }
    // The leader has every committed entry, but knows the true commit index only after committing an entry of its own
    // term (§8).
    let is_own = state.log.term_at(state.commit_index) == Some(ctx.rules.entry_term(state.current_term));
    let index = if is_own { state.commit_index } else { state.log.last_index() };
    if has_lease(ctx, state) {
        out.note(Note::HasLease { key: Arc::clone(&key) });
        state.reads.push(Read { key, origin, index, round: 0 });
        answer_confirmed(ctx, state, out);
        return false;
    }
    out.note(Note::ConfirmsRead { key: Arc::clone(&key) });
    let round = state.round + 1;
    if let Some(id) = ctx.rules.read_id(&origin) {
        state.read_rounds.get_or_insert_with(id, || round);
        if state.read_rounds.len() > PENDING_MAX {
            state.read_rounds.retain(|_, first| round - *first < PENDING_MAX as u64);
        }
    }
    state.reads.push(Read { key, origin, index, round });
    true
}

/// The round that a follower's response to `round` confirms: that round, unless a pending read shares its id with an
/// earlier duplicate. Reads are queued in round order, so a later round also confirms all earlier reads.
pub fn acknowledged_round(
    ctx: &Context<Raft>,
    state: &State,
    from: NodeId,
    round: u64,
    out: &mut Effects<Raft>,
) -> u64 {
    let first_round = |read: &Read| state.read_rounds.get(&ctx.rules.read_id(&read.origin)?);
    let Some(copy) = state.reads.iter().rfind(|read| read.round > round && first_round(read) == Some(&round)) else {
        return round;
    };
    out.note(Note::CountsOldAck(from));
    copy.round
}

/// Whether a majority acknowledged a round so recently that no other leader can have been elected (thesis §6.4.1).
fn has_lease(ctx: &Context<Raft>, state: &State) -> bool {
    let round =
        |node| if node == ctx.me { state.round } else { state.progress.get(&node).map_or(0, |other| other.round) };
    ctx.rules.lease_ms(ctx.params.no_leader_ms).is_some()
        && state.membership().has_majority(|node| round(node) > state.lease_over)
}

/// Expires the lease that `round` granted.
pub fn expire_lease(state: &mut State, round: u64, out: &mut Effects<Raft>) {
    if state.role == Role::Leader {
        state.lease_over = state.lease_over.max(round);
        out.note(Note::LeaseEnds { round });
    }
}

/// Answers the reads whose round a majority has acknowledged and whose read index is applied.
pub fn answer_confirmed(ctx: &Context<Raft>, state: &mut State, out: &mut Effects<Raft>) {
    // Only a leader has pending reads.
    if !state.reads.is_empty() {
        answer_pending(ctx, state, out);
    }
}

// Most steps have no reads, and should not pay for this function's stack frame.
#[inline(never)]
fn answer_pending(ctx: &Context<Raft>, state: &mut State, out: &mut Effects<Raft>) {
    let (me, progress) = (ctx.me, &state.progress);
    let has_answered =
        |round| move |node| node == me || progress.get(&node).is_some_and(|progress| progress.round >= round);
    let membership = state.membership();
    let applied = state.store.applied_index();
    let is_ready = |read: &Read| read.index <= applied && membership.has_majority(has_answered(read.round));
    let ready: Vec<bool> = state.reads.iter().map(is_ready).collect();
    let reads = std::mem::take(&mut state.reads);
    for (read, is_ready) in reads.into_iter().zip(ready) {
        if is_ready {
            let answer = value(state, &read.key);
            out.note(Note::Reads { key: read.key });
            reply(read.origin, answer, out);
        } else {
            state.reads.push(read);
        }
    }
}

/// Refuses all pending reads when the leader steps down.
pub fn give_up(state: &mut State, out: &mut Effects<Raft>) {
    state.read_rounds = SortedMap::new();
    for read in std::mem::take(&mut state.reads) {
        let answer = Answer::failed("the leader stepped down before it confirmed the read");
        reply(read.origin, answer, out);
    }
}

fn value(state: &State, key: &str) -> Answer {
    Answer::Done(state.store.value(key).map_or_else(|| Answer::EMPTY.to_owned(), |value| value.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::{Request, Timer};
    use crate::node::{Disk, Event, RuleSet, start};
    use crate::rules::Rules;
    use crate::storage::disk::{Persistent, Write};
    use crate::tests::fixture::Bench;

    /// The leader of three nodes, holding a lease from its acknowledged first round.
    fn with_lease() -> Bench {
        let mut bench = Bench::new(3, 3, &[]);
        bench.ctx.rules.switch(Rules::find("lease_read").expect("the rule exists"), true);
        bench.lead();
        bench
    }

    fn nothing() -> Option<Answer> {
        Some(Answer::Done(Answer::EMPTY.to_owned()))
    }

    #[test]
    fn a_read_waits_for_a_majority() {
        let mut bench = Bench::leader(3, 3, &[]);
        assert_eq!(bench.ask("read x"), None);
        let effects = bench.acknowledge(2, 1);
        assert_eq!(crate::tests::fixture::answer(&effects), nothing());
    }

    #[test]
    fn a_lease_serves_reads_until_it_expires() {
        let mut bench = with_lease();
        assert_eq!(bench.ask("read x"), nothing());
        let round = bench.state.round;
        bench.event(Event::Timer(Timer::Lease(round)));
        assert_eq!(bench.ask("read x"), None, "the read needs a majority again");
    }

    #[test]
    fn a_follower_starts_no_election_while_a_lease_it_granted_may_be_valid() {
        let mut bench = Bench::new(3, 3, &["pre_vote"]);
        let lease_read = Rules::find("lease_read").expect("the rule exists");
        bench.ctx.rules.switch(lease_read, true);
        bench.receive(1, crate::tests::fixture::heartbeat(1));
        bench.event(Event::Timer(Timer::ElectionTimeout));
        assert_eq!((bench.state.role, bench.state.current_term), (Role::Follower, 1));
        bench.event(Event::Timer(Timer::Sticky));
        bench.event(Event::Timer(Timer::ElectionTimeout));
        assert_eq!((bench.state.role, bench.state.current_term), (Role::Candidate, 2));
    }

    #[test]
    fn a_leadership_transfer_invalidates_the_lease() {
        let mut bench = with_lease();
        bench.ask("transfer to n1");
        bench.event(Event::Timer(Timer::Transfer));
        assert_eq!(bench.ask("read x"), None);
    }

    #[test]
    fn rounds_sent_before_the_rule_was_enabled_grant_no_lease() {
        let mut bench = Bench::leader(3, 3, &[]);
        bench.ctx.rules.switch(Rules::find("lease_read").expect("the rule exists"), true);
        assert_eq!(bench.ask("read x"), None);
    }

    #[test]
    fn a_restarted_node_does_not_vote_while_a_lease_may_be_valid() {
        let bench = with_lease();
        let mut disk = Persistent::default();
        assert!(!start::<Raft>(&bench.ctx, &disk).0.is_sticky);
        disk.apply(Write::Vote { current_term: 1, voted_for: None });
        assert!(start::<Raft>(&bench.ctx, &disk).0.is_sticky);
    }

    #[test]
    fn a_read_at_a_follower_goes_to_its_leader() {
        let mut bench = Bench::new(3, 3, &[]);
        bench.state.leader = Some(crate::node::NodeId(2));
        let effects = bench.event(Event::Request(Request::Read { key: "x".into(), session: None }));
        let sent = crate::tests::fixture::sent(&effects);
        assert!(matches!(sent.as_slice(), [(2, crate::message::Message::ClientRequest { .. })]));
    }

    #[test]
    fn an_unacknowledged_round_grants_no_lease() {
        let mut bench = with_lease();
        let round = bench.state.round;
        bench.event(Event::Timer(Timer::Lease(round)));
        bench.event(Event::Timer(Timer::Replicate));
        assert_eq!(bench.ask("read x"), None);
    }
}
