//! The rules that random faults switch. A link stores only the seed of its `chaos` line, so the list from which that
//! seed draws must never change.

use crate::model::RuleName;

/// The rules that are left alone, by protocol. Every new rule of a shipped protocol has to be listed.
const NEVER_DRAWN: &[(&str, &[&str])] = &[
    ("raft", &["reuse_read_id"]),
    (
        "watercraft",
        &[
            "leave_silent_contact",
            "await_first_ping",
            "merge_registers",
            "version_values",
            "count_starts",
            "reunite_hosts",
            "members_redial",
            "leave_silent_dial",
        ],
    ),
    (
        "itchain",
        &[
            "compare_founders",
            "dial_remembered",
            "check_leader",
            "repeat_hand_over",
            "count_absent",
            "agreed_members",
            "manage_members",
            "leader_in_turn",
            "repeat_votes",
        ],
    ),
    ("pocket", &["offer_missed", "join_ring"]),
    ("paxos", &["tell_overtaken", "grow_waits"]),
    ("2pc", &["recover_together", "grow_waits"]),
    ("vr", &["durable_view", "grow_waits"]),
];

/// Whether random faults may switch this rule. A protocol without a key matches every row, so that it plays as its
/// registered form does.
pub fn is_drawn(rule: RuleName) -> bool {
    let mut rows = NEVER_DRAWN.iter().filter(|(protocol, _)| rule.protocol.is_none_or(|own| own == *protocol));
    !rows.any(|(_, ids)| ids.contains(&rule.id))
}
