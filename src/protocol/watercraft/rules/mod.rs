//! WaterCraft's rules: the fourteen of its README, and fixes for bugs in the first implementation. Each rule has one
//! file, and only these files can read its switch.

mod decisions;

mod announce_take_over;
mod answer_pings;
mod answer_with_list;
mod await_first_ping;
mod compare_lists;
mod count_starts;
mod drop_unlisted;
mod found_alone;
mod greet_with_list;
mod hear_pings;
mod hear_strangers;
mod host_learns;
mod introduce_newcomers;
mod keep_one_network;
mod learn_lists;
mod leave_silent_contact;
mod leave_silent_dial;
mod leave_silent_host;
mod members_redial;
mod merge_registers;
mod notice_closed;
mod ping_peers;
mod redial;
mod refresh_pings;
mod remove_silent;
mod repair_register;
mod replace_unreached_host;
mod reunite_hosts;
mod settle_crossed_dials;
mod spread_contacts;
mod take_over;
mod version_values;
mod yield_to_newcomer;
mod yield_to_ping;

use crate::node::RuleGroup;
use consensus_lab_api::rule_set;

pub use decisions::{Choice, Ends, HostAnswer, MemberAnswer};

const GROUPS: &[RuleGroup] = &[
    RuleGroup { title: "The fourteen rules", from: "remove_silent" },
    RuleGroup { title: "Fixes and additions", from: "introduce_newcomers" },
];

rule_set! {
    groups: GROUPS;
    use remove_silent;
    use ping_peers;
    use leave_silent_host;
    use hear_pings;
    use answer_pings;
    use answer_with_list;
    use learn_lists;
    use drop_unlisted;
    use take_over;
    use yield_to_newcomer;
    use greet_with_list;
    use keep_one_network;
    use announce_take_over;
    use yield_to_ping;
    use spread_contacts;
    use introduce_newcomers;
    use refresh_pings;
    use settle_crossed_dials;
    use host_learns;
    use redial;
    use hear_strangers;
    use found_alone;
    use compare_lists;
    use repair_register;
    use notice_closed;
    use replace_unreached_host;
    use leave_silent_contact;
    use await_first_ping;
    use merge_registers;
    use version_values;
    use count_starts;
    use reunite_hosts;
    use members_redial;
    use leave_silent_dial;
}
