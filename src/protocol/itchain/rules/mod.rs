//! it-chain's rules: those of the design documents, and fixes for gaps in them and for bugs in the first
//! implementation. Each rule has one file, and only these files can read its switch.

mod presets;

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
    mod lead_on_first_dial;
    mod dial_unknown;
    mod announce_newcomers;
    mod ask_leader;
    mod tie_smaller_leader;
    mod leader_by_term;
    mod spread_leader;
    mod keep_crossed_dials;
    mod redial;
    mod gossip_tables;
    mod delete_gone;
    mod elect_on_loss;
    mod small_cluster;
    mod vote_once;
    mod majority;
    mod terms;
    mod count_anew;
    mod accept_winner;
    mod elect_on_return;
    mod elect_again;
    mod tell_candidates + check_leader;
    mod grow_waits;
    mod ask_standing;
    mod rotate_leader;
    mod keep_until_commit;
    mod durable_pool;
    mod seal_covers_all;
    mod check_at_storing;
    mod leader_only;
    mod quorum_two_thirds;
    mod count_own_vote + count_absent;
    mod votes_name_block;
    mod look_again;
    mod drop_stale_votes;
    mod check_before_voting;
    mod view_change;
    mod keep_promises;
    mod sync_on_join;
    mod stage_while_syncing;
    mod catch_up;
    mod fetch_elsewhere;
}
