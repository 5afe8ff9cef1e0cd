//! it-chain's rules: those of the design documents, and fixes for gaps in them and for bugs in the first
//! implementation. Each rule has one file, and only these files can read its switch.

mod presets;

mod accept_winner;
mod agreed_members;
mod announce_newcomers;
mod ask_leader;
mod ask_standing;
mod catch_up;
mod check_at_storing;
mod check_before_voting;
mod check_leader;
mod compare_founders;
mod count_absent;
mod count_anew;
mod count_own_vote;
mod delete_gone;
mod dial_remembered;
mod dial_unknown;
mod drop_stale_votes;
mod durable_pool;
mod elect_again;
mod elect_on_loss;
mod elect_on_return;
mod fetch_elsewhere;
mod gossip_tables;
mod grow_waits;
mod keep_crossed_dials;
mod keep_promises;
mod keep_until_commit;
mod lead_on_first_dial;
mod leader_by_term;
mod leader_in_turn;
mod leader_only;
mod look_again;
mod majority;
mod manage_members;
mod quorum_two_thirds;
mod redial;
mod repeat_hand_over;
mod repeat_votes;
mod rotate_leader;
mod seal_covers_all;
mod small_cluster;
mod spread_leader;
mod stage_while_syncing;
mod sync_on_join;
mod tell_candidates;
mod terms;
mod tie_smaller_leader;
mod view_change;
mod vote_once;
mod votes_name_block;

use crate::node::RuleGroup;
use consensus_lab_api::rule_set;

const fn group(title: &'static str, from: &'static str) -> RuleGroup {
    RuleGroup { title, from }
}

const GROUPS: &[RuleGroup] = &[
    group("Joining", "lead_on_first_dial"),
    group("Conflicting leaders", "tie_smaller_leader"),
    group("Connections and peer tables", "keep_crossed_dials"),
    group("Election", "elect_on_loss"),
    group("Transactions", "keep_until_commit"),
    group("Blocks", "seal_covers_all"),
    group("Agreement", "leader_only"),
    group("Fetching blocks", "sync_on_join"),
];

pub use redial::{REDIAL_DOUBLINGS_MAX, REDIALS_OFTEN};

rule_set! {
    presets: presets::PRESETS;
    groups: GROUPS;
    use lead_on_first_dial;
    use dial_unknown;
    use announce_newcomers;
    use ask_leader;
    use tie_smaller_leader;
    use leader_by_term;
    use spread_leader;
    use compare_founders;
    use keep_crossed_dials;
    use redial;
    use dial_remembered;
    use gossip_tables;
    use delete_gone;
    use elect_on_loss;
    use small_cluster;
    use vote_once;
    use majority;
    use terms;
    use count_anew;
    use accept_winner;
    use elect_on_return;
    use elect_again;
    use tell_candidates;
    use check_leader;
    use grow_waits;
    use ask_standing;
    use rotate_leader;
    use repeat_hand_over;
    use keep_until_commit;
    use durable_pool;
    use seal_covers_all;
    use check_at_storing;
    use leader_only;
    use quorum_two_thirds;
    use count_own_vote;
    use count_absent;
    use agreed_members;
    use manage_members;
    use votes_name_block;
    use look_again;
    use drop_stale_votes;
    use check_before_voting;
    use view_change;
    use leader_in_turn;
    use repeat_votes;
    use keep_promises;
    use sync_on_join;
    use stage_while_syncing;
    use catch_up;
    use fetch_elsewhere;
}
