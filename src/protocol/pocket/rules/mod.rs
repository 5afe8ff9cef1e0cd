//! The rules of the socket layer: those of the specification, and fixes for bugs in the first implementation. Each rule
//! has one file, and only these files can read its switch.

mod authenticate;
mod check_acks;
mod check_at_writer;
mod clean_up;
mod deduplicate;
mod dial_at_start;
mod direction_bit;
mod enforce_limits;
mod flush_on_close;
mod forget_timed_out;
mod grow_opening;
mod join_ring;
mod keep_first_error;
mod keep_open;
mod offer_again;
mod offer_missed;
mod probe_silence;
mod rain_tree;
mod redundancy;
mod release_writer;
mod resend_unacked;
mod reuse_inbound;
mod settle_crossed_sockets;
mod split_payloads;
mod unknown_nonce_to_sink;

use crate::node::RuleGroup;
use consensus_lab_api::rule_set;

const fn group(title: &'static str, from: &'static str) -> RuleGroup {
    RuleGroup { title, from }
}

const GROUPS: &[RuleGroup] = &[
    group("Opening a socket", "authenticate"),
    group("Chunks", "keep_open"),
    group("Requests and responses", "direction_bit"),
    group("Errors and closing", "keep_first_error"),
    group("Socket pool", "dial_at_start"),
    group("Broadcasts", "rain_tree"),
];

pub use grow_opening::OPENING_DOUBLINGS_MAX;
pub use offer_again::OFFER_DOUBLINGS_MAX;

rule_set! {
    groups: GROUPS;
    use authenticate;
    use grow_opening;
    use keep_open;
    use check_at_writer;
    use split_payloads;
    use direction_bit;
    use unknown_nonce_to_sink;
    use forget_timed_out;
    use keep_first_error;
    use flush_on_close;
    use release_writer;
    use dial_at_start;
    use reuse_inbound;
    use settle_crossed_sockets;
    use enforce_limits;
    use probe_silence;
    use rain_tree;
    use deduplicate;
    use check_acks;
    use resend_unacked;
    use redundancy;
    use clean_up;
    use offer_again;
    use offer_missed;
    use join_ring;
}
