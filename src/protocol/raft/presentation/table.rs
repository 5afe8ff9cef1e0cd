//! Raft's table columns, node-by-node relations, checker start states and request forms.

use crate::collections::SortedSet;
use crate::node::NodeId;
use crate::view::{Column, Content, FactForm, NodeView, Pair, Relation, RequestForm, SearchStart};

use super::script::{format_command, write};
use crate::Raft;
use crate::numbers::Index;
use crate::state::{Progress, Role};

type Node<'a> = NodeView<'a, Raft>;

/// Maximum number of entries in a log cell; the most recent are shown.
pub const ENTRIES_SHOWN: u64 = 24;
/// Initial capacity for a typical `name:index` string.
const PROGRESS_BYTES: usize = 24;

/// The columns of the State table.
pub static COLUMNS: &[Column<Raft>] = &[
    Column {
        id: "role",
        title: "Role",
        help: "Follower, pre-candidate (asks whether it would be elected), candidate or leader.",
        is_durable: false,
        cell: &|node| {
            let (icon, word, tone) = match node.state.role {
                Role::Follower => ("○", "follower", "follower"),
                Role::PreCandidate => ("◔", "pre-candidate", "candidate"),
                Role::Candidate => ("◑", "candidate", "candidate"),
                Role::Leader => ("♛", "leader", "leader"),
            };
            Content { text: format!("{icon} {word}"), values: vec![word.to_owned()], tone }
        },
    },
    Column {
        id: "term",
        title: "Term",
        help: "The latest term that the node has seen.",
        is_durable: true,
        cell: &|node| Content::number(node.state.current_term),
    },
    Column {
        id: "log",
        title: "Log",
        help: "The entries and their terms. In text, ∅ is a no-op, ┃ follows the committed entries, and …9 omits nine.",
        is_durable: true,
        cell: &log,
    },
    Column {
        id: "commit",
        title: "Commit index",
        help: "The last index that the node knows to be committed.",
        is_durable: false,
        cell: &|node| Content::number(node.state.commit_index),
    },
    Column {
        id: "store",
        title: "Store",
        help: "The key-value state that results from the committed commands.",
        is_durable: false,
        cell: &|node| {
            Content::list(node.state.store.pairs().map(|(key, value)| format!("{key}={value}")).collect(), "–")
        },
    },
    Column {
        id: "leader",
        title: "Leader",
        help: "The leader of the node’s term, if it knows one.",
        is_durable: false,
        cell: &|node| node.named(node.state.leader),
    },
    Column {
        id: "voted_for",
        title: "Voted for",
        help: "Whom the node voted for in its term.",
        is_durable: true,
        cell: &|node| node.named(node.state.voted_for),
    },
    Column {
        id: "votes",
        title: "Votes",
        help: "The votes that a candidate was granted or refused, including its own.",
        is_durable: false,
        cell: &|node| {
            let votes = || node.state.votes.iter();
            let text: Vec<String> =
                votes().map(|(voter, yes)| format!("{}{}", if *yes { "✓" } else { "✗" }, node.name(*voter))).collect();
            let yes = votes().filter(|(_, yes)| **yes).map(|(voter, _)| node.name(*voter)).collect();
            Content::text(text.join(" "), yes)
        },
    },
    Column {
        id: "length",
        title: "Last index",
        help: "The index of the last entry.",
        is_durable: true,
        cell: &|node| Content::number(node.state.log.last_index()),
    },
    Column {
        id: "members",
        title: "Members",
        help: "The voters according to the node’s log: old → new during a joint change, with learners in brackets.",
        is_durable: true,
        cell: &members,
    },
    Column {
        id: "snapshot",
        title: "Snapshot",
        help: "The last index that the snapshot covers, and how many parts of the leader’s snapshot have arrived.",
        is_durable: true,
        cell: &snapshot,
    },
    Column {
        id: "applied",
        title: "Last applied",
        help: "The last index that the store has applied.",
        is_durable: false,
        cell: &|node| Content::number(node.state.store.applied_index()),
    },
    Column {
        id: "next",
        title: "Next index",
        help: "On a leader: the next entry to send to each follower.",
        is_durable: false,
        cell: &|node| progress(node, |progress| progress.next_index),
    },
    Column {
        id: "match",
        title: "Match index",
        help: "On a leader: the last entry known to be replicated on each follower.",
        is_durable: false,
        cell: &|node| progress(node, |progress| progress.match_index),
    },
    Column {
        id: "carried",
        title: "Entries sent",
        help: "On a leader: how many entries its latest message to each follower carried.",
        is_durable: false,
        cell: &|node| progress(node, |progress| progress.carried.into()),
    },
    Column {
        id: "waits",
        title: "Pending requests",
        help: "Client requests that this node has not answered yet.",
        is_durable: false,
        cell: &waits,
    },
];

/// Columns that are derived from others, or that apply only to a leader.
pub const DETAILS: &[&str] = &["commit", "leader", "members", "length", "applied", "next", "match", "carried", "waits"];

/// The node × node grids.
pub static RELATIONS: &[Relation<Raft>] = &[
    Relation {
        id: "match",
        title: "Replication progress",
        help: "A leader’s row shows how far each log matches its own, as far as it knows.",
        pair: &|node, other| {
            let words = |index: Index| {
                format!("{} knows that {} has its log up to {index}", node.name(node.me), node.name(other))
            };
            match node.state.progress.get(&other) {
                Some(Progress { match_index, .. }) => {
                    Pair::marked(match_index.to_string(), words(*match_index), "good")
                }
                None if other == node.me && node.state.role == Role::Leader => {
                    Pair::marked("♛", format!("{} leads", node.name(node.me)), "leader")
                }
                None => Pair::default(),
            }
        },
    },
    Relation {
        id: "vote",
        title: "Who votes for whom",
        help: "Each row marks the candidate that this node voted for in its term.",
        pair: &|node, other| {
            if node.state.voted_for != Some(other) {
                return Pair::default();
            }
            let words =
                format!("{} voted for {} in term {}", node.name(node.me), node.name(other), node.state.current_term);
            Pair::marked(format!("✓{}", node.state.current_term), words, "candidate")
        },
    },
    Relation {
        id: "leader",
        title: "Who follows whom",
        help: "Each row marks the leader that this node follows.",
        pair: &|node, other| match node.state.leader == Some(other) {
            true => Pair::marked("L", format!("{} follows {}", node.name(node.me), node.name(other)), "leader"),
            false => Pair::default(),
        },
    },
];

/// The checker's start states, from a fresh cluster to situations that are a few steps from a known counterexample.
pub static SEARCH_STARTS: &[SearchStart] = &[
    SearchStart {
        id: "paper",
        title: "a fresh cluster with the rules of the paper",
        script: "nodes a b c\nspacing 0ms\nrules ladder paper\nrun 0ms",
        asks: &["write x=1", "read x"],
        steps: &[],
        window_ms: 10_000,
    },
    SearchStart {
        id: "start",
        title: "a fresh cluster",
        script: "nodes a b c\nspacing 0ms\nrun 0ms",
        asks: &["write x=1", "read x"],
        steps: &[],
        window_ms: 10_000,
    },
    SearchStart {
        id: "commit",
        title: "a leader that has committed a write",
        script: "nodes a b c\nspacing 0ms\nrules ladder paper +read_index\n\
                 at 0ms force no_leader at a\nat 100ms write x=1 to a\nrun 200ms",
        asks: &["write x=2", "read x"],
        steps: &[("timers", 3), ("crashes", 1), ("restarts", 1), ("requests", 2)],
        window_ms: 0,
    },
    SearchStart {
        id: "leader",
        title: "a leader that has replicated a write",
        script: "nodes a b c\nspacing 0ms\nat 0ms force no_leader at a\nat 900ms write x=0 to a\nrun 1s",
        asks: &["write x=1", "read x"],
        steps: &[],
        window_ms: 10_000,
    },
    SearchStart {
        id: "rivals",
        title: "two leaders of different terms, each alone with its entry",
        script: "nodes a b c\nspacing 0ms\nrules ladder paper +own_term_commit\nparams batch=1\n\
                 at 0ms force no_leader at a\nat 0ms deliver RequestVote a -> b\n\
                 at 0ms deliver RequestVote a -> c\nat 0ms deliver RequestVoteResponse c -> a\n\
                 at 0ms force no_leader at b\nat 0ms deliver RequestVote b -> c\n\
                 at 0ms deliver RequestVoteResponse c -> b\nrun 0ms",
        asks: &["write x=1"],
        steps: &[("timers", 4)],
        window_ms: 0,
    },
    SearchStart {
        id: "change",
        title: "a new leader of four, after the old one began to remove a member",
        script: "nodes a b c d\nspacing 0ms\n\
                 rules ladder paper +one_change_at_a_time +own_term_before_change +joint_consensus\n\
                 at 0ms force no_leader at a\nat 100ms remove d at a\nat 100ms force no_leader at b\n\
                 at 100ms deliver RequestVote b -> c\nat 100ms deliver RequestVoteResponse c -> b\n\
                 at 100ms deliver RequestVote b -> d\nat 100ms deliver RequestVoteResponse d -> b\n\
                 at 100ms deliver RequestVote b -> a\nrun 100ms",
        asks: &["remove a"],
        steps: &[("timers", 1), ("requests", 1)],
        window_ms: 0,
    },
    SearchStart {
        id: "removals",
        title: "a leader that will be asked to remove both others",
        script: "nodes a b c\nspacing 0ms\nrules ladder paper +one_change_at_a_time +own_term_before_change\n\
                 at 0ms force no_leader at a\nrun 100ms",
        asks: &["remove c", "remove b"],
        steps: &[("timers", 2), ("requests", 2)],
        window_ms: 0,
    },
    SearchStart {
        id: "members",
        title: "a leader that will be asked for other members",
        script: "nodes a b c\nspacing 0ms\n\
                 rules ladder paper +one_change_at_a_time +own_term_before_change +joint_consensus\n\
                 at 0ms force no_leader at a\nrun 100ms",
        asks: &["members a"],
        steps: &[("timers", 2), ("requests", 1)],
        window_ms: 0,
    },
    // Without the no-op rule, Figure 8 needs client writes to supply the entries.
    SearchStart {
        id: "writes",
        title: "two leaders of different terms, each alone with a write",
        script: "nodes a b c\nspacing 0ms\nrules ladder paper +own_term_commit\nparams batch=1\n\
                 at 0ms force no_leader at a\nat 0ms deliver RequestVote a -> b\n\
                 at 0ms deliver RequestVote a -> c\nat 0ms deliver RequestVoteResponse c -> a\n\
                 at 0ms force no_leader at b\nat 0ms deliver RequestVote b -> c\n\
                 at 0ms deliver RequestVoteResponse c -> b\n\
                 at 0ms write x=1 at a\nat 0ms write x=2 at b\nrun 0ms",
        asks: &["write x=3"],
        steps: &[("timers", 4)],
        window_ms: 0,
    },
    SearchStart {
        id: "lease",
        title: "an isolated leader that still holds its lease",
        script: "nodes a b c\nspacing 0ms\nrules ladder paper +read_index +lease_read +leader_stickiness\n\
                 at 0ms force no_leader at a\nat 100ms write x=1 to a\nat 200ms cut a\nrun 200ms",
        asks: &["write x=2", "read x"],
        steps: &[("timers", 1), ("requests", 2)],
        window_ms: 0,
    },
    SearchStart {
        id: "early",
        title: "a fresh cluster with the rules of step B14",
        script: "nodes a b c\nspacing 0ms\nrules ladder B14 +candidate_steps_down\nrun 0ms",
        asks: &["write x=1", "write x=2"],
        steps: &[("timers", 2), ("requests", 2)],
        window_ms: 0,
    },
    // With CheckQuorum, the old leader would step down before it returns.
    SearchStart {
        id: "returns",
        title: "an old leader that returns with writes that only it has",
        script: "nodes a b c\nspacing 0ms\nrules +leader_steps_down -check_quorum\n\
                 at 0ms force no_leader at a\nat 1s cut a\nat 2s write x=1 to a\nat 2s write y=1 to a\n\
                 at 12s heal a\nrun 12s",
        asks: &["write x=2"],
        steps: &[("timers", 1), ("requests", 1)],
        window_ms: 0,
    },
    // Without commits nothing is applied, so any read would fail first and hide the lost write.
    SearchStart {
        id: "alone",
        title: "a leader that has just been cut off",
        script: "nodes a b c\nspacing 0ms\nrules +commit\nat 0ms force no_leader at a\nat 1s cut a\nrun 1s",
        asks: &["write x=1"],
        steps: &[("requests", 1)],
        window_ms: 10_000,
    },
    // By default, timeouts that are not randomized still differ by `stagger`, which hides what the rule is for.
    SearchStart {
        id: "equal",
        title: "a fresh cluster whose nodes have equal timeouts",
        script: "nodes a b c\nspacing 0ms\nrules +random_timers\nparams stagger=0ms\nrun 0ms",
        asks: &["write x=1"],
        steps: &[("timers", 2)],
        window_ms: 0,
    },
];

/// Facts for knowledge queries, which ask whether a node can know them.
pub static FACTS: &[FactForm] = &[
    FactForm { column: "leader", title: "{value} leads", condition: "role {value} is leader" },
    FactForm { column: "term", title: "term {value} has begun", condition: "term some > {below}" },
    FactForm { column: "commit", title: "entry {value} is committed", condition: "commit some > {below}" },
    FactForm {
        column: "length",
        title: "every running node has an entry {value}",
        condition: "length everyone > {below}",
    },
    FactForm {
        column: "commit",
        title: "every running node has committed entry {value}",
        condition: "commit everyone > {below}",
    },
];

/// The forms for client requests.
pub static REQUESTS: &[RequestForm] = &[
    RequestForm {
        verb: "write",
        line: "write {command} to {at}",
        title: "Write",
        help: "A value, like 7; a key and a value, like x=1; or an increment, like x+=1.",
        example: "write x=1",
    },
    RequestForm { verb: "read", line: "read {key}", title: "Read", help: "Reads the value of a key.", example: "" },
    RequestForm {
        verb: "cas",
        line: "cas {key} {expected} {new}",
        title: "Compare and set",
        help: "Sets the key to the new value if it holds the expected one. A key without a value holds “nothing”.",
        example: "",
    },
    RequestForm { verb: "delete", line: "delete {key}", title: "Delete", help: "Removes the key.", example: "" },
    RequestForm {
        verb: "transfer",
        line: "transfer to {node}",
        title: "Transfer leadership",
        help: "Makes another member the leader.",
        example: "",
    },
    RequestForm {
        verb: "add",
        line: "add {node}",
        title: "Add a member",
        help: "Adds a running node to the configuration.",
        example: "",
    },
    RequestForm {
        verb: "learn",
        line: "learn {node}",
        title: "Make a learner",
        help: "Makes a new node or a current voter a learner, which receives the log but does not vote.",
        example: "",
    },
    RequestForm {
        verb: "remove",
        line: "remove {node}",
        title: "Remove a member",
        help: "Removes a member from the configuration.",
        example: "",
    },
    RequestForm {
        verb: "members",
        line: "members {members}",
        title: "Replace the members",
        help: "The new voters, separated by spaces. Learners follow after “|”.",
        example: "",
    },
    RequestForm {
        verb: "settle",
        line: "settle",
        title: "Leave joint consensus",
        help: "Asks the leader to leave the joint configuration, which it normally does automatically.",
        example: "",
    },
    RequestForm {
        verb: "compact",
        line: "compact",
        title: "Take a snapshot",
        help: "Replaces the applied entries with a snapshot. With `compact up to 7`, later entries stay in the log.",
        example: "",
    },
];

fn log(node: &Node<'_>) -> Content {
    let log = &node.state.log;
    let mut text = String::new();
    let mut values = Vec::new();
    let first_shown = (log.last_index() + 1).saturating_sub(ENTRIES_SHOWN).max(log.first_index());
    if first_shown > 1 {
        text = format!("…{} ", first_shown - 1);
    }
    for (index, entry) in log.iter_from(first_shown) {
        if index == node.state.commit_index + 1 && node.rules.commits() {
            text.push_str("┃ ");
        }
        let word = format_command(&entry.command);
        text.push_str(&word);
        push_digits(&mut text, entry.term, '₀');
        text.push(' ');
        values.push(word);
    }
    text.pop();
    Content::text(text, values)
}

fn members(node: &Node<'_>) -> Content {
    let members = node.state.membership();
    let names = |nodes: &SortedSet<NodeId>| nodes.iter().map(|other| node.name(*other)).collect::<Vec<_>>();
    let mut values = names(&members.voters);
    if members.is_joint() {
        // A voter in both configurations is listed on both sides of the arrow.
        values = [names(&members.outgoing), vec!["→".to_owned()], values].concat();
    }
    let mut text = values.join(" ");
    if !members.learners.is_empty() {
        text = format!("{text} ({})", names(&members.learners).join(" "));
    }
    Content::text(text, values)
}

fn snapshot(node: &Node<'_>) -> Content {
    let last = node.state.snapshot.as_ref().map(|snapshot| snapshot.last.index.to_string());
    let incoming = node.state.incoming.as_ref();
    let parts =
        incoming.map(|incoming| format!("({} parts of {})", incoming.parts.len(), incoming.last_included_index));
    let text: Vec<String> = last.iter().cloned().chain(parts).collect();
    Content::text(text.join(" "), last.into_iter().collect())
}

/// Appends a number using the ten digits that start at `zero`. Avoids `format!`, which is too slow for searches that
/// render every cell of every frame.
fn push_digits(text: &mut String, number: u64, zero: char) {
    if number >= 10 {
        push_digits(text, number / 10, zero);
    }
    text.push(char::from_u32(u32::from(zero) + (number % 10) as u32).unwrap_or(zero));
}

fn progress(node: &Node<'_>, number: fn(&Progress) -> u64) -> Content {
    // A member that has not started yet has no name to display.
    let known = node.state.progress.iter().filter(|(other, _)| other.index() < node.roster.len());
    let word = |other: NodeId, number: u64| {
        let mut word = String::with_capacity(PROGRESS_BYTES);
        word.push_str(node.roster.name(other));
        word.push(':');
        push_digits(&mut word, number, '0');
        word
    };
    Content::list(known.map(|(other, progress)| word(*other, number(progress))).collect(), "–")
}

/// The pending writes, reads and forwarded requests.
fn waits(node: &Node<'_>) -> Content {
    let state = node.state;
    let entries = state.pending.iter().filter_map(|(index, pending)| {
        let entry = state.log.get(*index).filter(|entry| entry.term == pending.term);
        entry.map(|entry| format_command(&entry.command))
    });
    let reads = state.reads.iter().map(|read| format!("read {}", read.key));
    let forwarded = state.forwarded.values().map(|client| write(&client.request, node.roster));
    Content::list(entries.chain(reads).chain(forwarded).collect(), "–")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::params::Params;
    use crate::tests::fixture::Bench;
    use crate::view::Describe;

    #[test]
    fn every_detail_is_a_column() {
        let details = Raft::DESCRIPTION.detail_columns;
        assert!(details.contains(&"commit"), "the log shows it");
        for detail in details {
            assert!(Raft::DESCRIPTION.columns.iter().any(|column| column.id == *detail), "{detail}");
        }
    }

    #[test]
    fn the_convergence_timeout_covers_one_timeout_three_elections_and_two_heartbeats() {
        assert_eq!((Raft::DESCRIPTION.convergence_timeout_ms)(&Params::default()), 9_000 + 3 * 5_500 + 2 * 3_000);
    }

    /// The display context of the first node.
    fn showing(bench: &Bench) -> Node<'_> {
        let Bench { ctx, state, disk } = bench;
        NodeView { me: ctx.me, state, disk, roster: &ctx.roster, rules: &ctx.rules, params: &ctx.params }
    }

    #[test]
    fn a_long_log_shows_its_last_entries() {
        let mut bench = Bench::leader(3, 3, &[]);
        (0..29).for_each(|value| drop(bench.ask(&format!("write {value}"))));
        let content = log(&showing(&bench));
        assert!(content.text.starts_with("…6 5₁ 6₁ "), "{}", content.text);
        assert_eq!(content.values.len() as u64, ENTRIES_SHOWN);
    }

    #[test]
    fn numbers_are_written_in_normal_and_subscript_digits() {
        let mut text = String::new();
        for (number, zero) in [(0, '0'), (10, '₀'), (u64::MAX, '0'), (907, '₀')] {
            push_digits(&mut text, number, zero);
        }
        assert_eq!(text, "0₁₀18446744073709551615₉₀₇");
    }

    #[test]
    fn relations_show_match_index_vote_and_leader() {
        let bench = Bench::leader(3, 3, &[]);
        let marks = |other| {
            let mark = |relation: &Relation<Raft>| (relation.pair)(&showing(&bench), NodeId(other)).mark;
            Raft::DESCRIPTION.relations.iter().map(mark).collect::<Vec<_>>()
        };
        assert_eq!(marks(0), ["♛", "✓1", "L"]);
        assert_eq!(marks(1), ["1", "", ""]);
    }
}
