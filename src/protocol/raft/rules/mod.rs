//! Raft's rules: the steps of raft-conference, and the additions of the paper and the thesis. Each rule has one file,
//! and only these files can read its switch. Most rules that are off by default reproduce deviations in
//! raft-conference.

mod ladder;

mod batching;
mod candidate;
mod candidate_steps_down;
mod candidate_yields;
mod check_quorum;
mod check_vote_term;
mod chunked_snapshots;
mod client_sessions;
mod commit;
mod commit_guard;
mod commit_when_equal;
mod compaction;
mod consistency_check;
mod durable_log;
mod durable_vote;
mod election_retry;
mod entry_term;
mod fast_backup;
mod follow_any_leader;
mod forward;
mod heed_answers;
mod ignore_stale;
mod incremental;
mod install_snapshot;
mod joint_consensus;
mod leader_grants_vote;
mod leader_heeds_candidates;
mod leader_steps_down;
mod leader_stickiness;
mod leadership_transfer;
mod learners;
mod lease_read;
mod log_length_vote;
mod log_term_vote;
mod never_reset_vote;
mod no_op;
mod one_change_at_a_time;
mod one_leader;
mod own_term_before_change;
mod own_term_commit;
mod persist;
mod pipelining;
mod pre_vote;
mod push;
mod random_timers;
mod read_index;
mod removed_leader_steps_down;
mod replicate;
mod reset_vote_as_follower;
mod rest_after_vote;
mod reuse_read_id;
mod silent_refusal;
mod silent_step_down;
mod start_as_followers;
mod term;
mod timeout;
mod vote_once;

use crate::node::RuleGroup;
use consensus_lab_api::rule_set;

const fn group(title: &'static str, from: &'static str) -> RuleGroup {
    RuleGroup { title, from }
}

const GROUPS: &[RuleGroup] = &[
    group("Basic replication", "start_as_followers"),
    group("Elections", "timeout"),
    group("Terms and stale leaders", "term"),
    group("Election restriction", "log_length_vote"),
    group("Commitment", "commit"),
    group("Log replication", "incremental"),
    group("Crash recovery", "durable_vote"),
    group("Clients", "no_op"),
    group("Stable leadership", "pre_vote"),
    group("Snapshots", "compaction"),
    group("Membership changes", "one_change_at_a_time"),
    group("Variants from raft-conference", "commit_guard"),
];

pub use consistency_check::Truncation;

rule_set! {
    presets: ladder::PRESETS;
    groups: GROUPS;
    use start_as_followers;
    use one_leader;
    use persist;
    use push;
    use replicate;
    use forward;
    use timeout;
    use random_timers;
    use candidate;
    use vote_once;
    use rest_after_vote;
    use election_retry;
    use candidate_steps_down;
    use term;
    use ignore_stale;
    use leader_steps_down;
    use candidate_yields;
    use leader_heeds_candidates;
    use heed_answers;
    use log_length_vote;
    use log_term_vote;
    use entry_term;
    use commit;
    use own_term_commit;
    use incremental;
    use consistency_check;
    use fast_backup;
    use batching;
    use pipelining;
    use durable_vote;
    use durable_log;
    use check_vote_term;
    use no_op;
    use client_sessions;
    use read_index;
    use lease_read;
    use reuse_read_id;
    use pre_vote;
    use check_quorum;
    use leader_stickiness;
    use leadership_transfer;
    use compaction;
    use install_snapshot;
    use chunked_snapshots;
    use one_change_at_a_time;
    use own_term_before_change;
    use joint_consensus;
    use learners;
    use removed_leader_steps_down;
    use commit_guard;
    use leader_grants_vote;
    use follow_any_leader;
    use commit_when_equal;
    use never_reset_vote;
    use reset_vote_as_follower;
    use silent_step_down;
    use silent_refusal;
}
