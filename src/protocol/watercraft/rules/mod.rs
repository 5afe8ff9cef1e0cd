//! WaterCraft's rules: the fourteen of its README, and fixes for bugs in the first implementation. Each rule has one
//! file, and only these files can read its switch.

mod decisions;

use crate::node::RuleGroup;
use consensus_lab_api::rule_set;

pub use decisions::{Choice, Ends, HostAnswer, MemberAnswer};

const GROUPS: &[RuleGroup] = &[
    RuleGroup { title: "The fourteen rules", from: "remove_silent" },
    RuleGroup { title: "Fixes and additions", from: "introduce_newcomers" },
];

rule_set! {
    groups: GROUPS;
    mod remove_silent;
    mod ping_peers;
    mod leave_silent_host;
    mod hear_pings;
    mod answer_pings;
    mod answer_with_list;
    mod learn_lists;
    mod drop_unlisted;
    mod take_over;
    mod yield_to_newcomer;
    mod greet_with_list;
    mod keep_one_network;
    mod announce_take_over;
    mod yield_to_ping;
    mod spread_contacts;
    mod introduce_newcomers;
    mod refresh_pings;
    mod settle_crossed_dials;
    mod host_learns;
    mod redial;
    mod hear_strangers;
    mod found_alone;
    mod compare_lists;
    mod repair_register;
    mod notice_closed;
    mod replace_unreached_host + leave_silent_contact + await_first_ping + merge_registers;
}
