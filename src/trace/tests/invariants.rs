//! Each test pairs a correct run of etcd's raft with the nearest run that violates an invariant.

use super::*;

/// Reads events written as `NAME NODE TERM VOTE COMMIT ROLE LENGTH [TYPE TERM FROM TO INDEX LOG_TERM COMMIT]`.
fn log(events: &[&[&str]]) -> Trace {
    let line = |event: &&str| {
        let words: Vec<&str> = event.split(' ').collect();
        let [name, node, term, vote, commit, role, length, message @ ..] = &words[..] else { panic!("{event}") };
        let message = match message {
            [kind, term, from, to, index, log_term, commit] => format!(
                r#","msg":{{"type":"{kind}","term":{term},"from":"{from}","to":"{to}","entries":0,"index":{index},"logTerm":{log_term},"commit":{commit}}}"#
            ),
            _ => String::new(),
        };
        format!(
            r#"{{"event":{{"name":"{name}","nid":"{node}","state":{{"term":{term},"vote":"{vote}","commit":{commit}}},"role":"State{role}","log":{length}{message}}}}}"#
        )
    };
    read(&events.concat().iter().map(line).collect::<Vec<_>>().join("\n")).expect("it is a log")
}

fn violated(events: &[&[&str]]) -> Vec<&'static str> {
    broken(&log(events)).into_iter().map(|(id, _)| id).collect()
}

const NONE: [&str; 0] = [];
const VOTES: &[&str] =
    &["SendRequestVoteResponse 2 2 0 1 Follower 1 MsgVoteResp 2 2 1 0 0 0", "Ready 2 2 1 1 Follower 1"];
const RECEIVED: &[&str] = &["ReceiveRequestVoteResponse 1 2 1 1 Candidate 1 MsgVoteResp 2 2 1 0 0 0"];
const RESTARTS: &[&str] = &["InitState 2 0 0 0 Follower 1", "ApplyConfChange 2 0 0 0 Follower 1"];

#[test]
fn a_restart_must_keep_what_another_node_has_received() {
    let loads = |state| violated(&[VOTES, RECEIVED, RESTARTS, &[state]]);
    assert_eq!(loads("BecomeFollower 2 2 1 1 Follower 1"), NONE);
    assert_eq!(violated(&[VOTES, RECEIVED, &RESTARTS[1..], &["BecomeFollower 2 2 1 1 Follower 1"]]), NONE);
    assert_eq!(loads("BecomeFollower 2 1 0 1 Follower 1"), ["terms_grow"]);
    assert_eq!(loads("BecomeFollower 2 0 0 0 Follower 0"), ["terms_grow"]);
    assert_eq!(loads("BecomeFollower 2 2 0 1 Follower 1"), ["one_vote"]);
}

#[test]
fn a_crash_may_lose_what_was_not_stored_yet() {
    let lost = &["BecomeFollower 2 1 0 1 Follower 1"];
    let before_ready = log(&[&VOTES[..1], RESTARTS, lost]);
    assert_eq!((broken(&before_ready), before_ready.notices), (vec![], vec![]));
    let after_ready = log(&[VOTES, RESTARTS, lost]);
    assert_eq!(broken(&after_ready), []);
    assert!(after_ready.notices[0].contains("without the term or vote of its Ready at line 2"));
    // With asynchronous writes a vote request leaves before its term is stored.
    let campaigns = &[
        "SendRequestVoteRequest 2 2 2 1 Candidate 1 MsgVote 2 2 1 1 1 0",
        "ReceiveRequestVoteRequest 1 1 0 1 Follower 1 MsgVote 2 2 1 1 1 0",
    ];
    assert_eq!(violated(&[campaigns, RESTARTS, lost]), NONE);
}

#[test]
fn a_second_vote_is_a_violation_even_if_the_first_arrives_late() {
    let again = &[
        "BecomeFollower 2 2 0 1 Follower 1",
        "ReceiveRequestVoteResponse 3 2 3 1 Candidate 1 MsgVoteResp 2 2 3 0 0 0",
    ];
    assert_eq!(violated(&[VOTES, RESTARTS, again]), NONE);
    assert_eq!(violated(&[VOTES, RESTARTS, again, RECEIVED]), ["one_vote"]);
    assert_eq!(
        violated(&[VOTES, &["SendRequestVoteResponse 2 2 1 1 Follower 1 MsgVoteResp 2 2 3 0 0 0"]]),
        ["one_vote"]
    );
}

#[test]
fn the_logs_of_nodes_may_be_concatenated() {
    let starts = &["BecomeFollower 2 1 0 1 Follower 1"];
    assert_eq!(violated(&[RECEIVED, RESTARTS, starts, VOTES]), NONE);
}

#[test]
fn a_leader_needs_the_commits_of_earlier_terms_wherever_they_are_logged() {
    let commits = &["Commit 2 3 2 3 Leader 3"];
    assert_eq!(violated(&[commits, &["BecomeLeader 1 2 1 1 Leader 1"]]), NONE);
    assert_eq!(violated(&[commits, &["BecomeLeader 1 4 1 1 Leader 3"]]), NONE);
    assert_eq!(violated(&[commits, &["BecomeLeader 1 4 1 1 Leader 2"]]), ["leader_completeness"]);
    assert_eq!(violated(&[&["BecomeLeader 1 4 1 1 Leader 2"], commits]), ["leader_completeness"]);
    // A node that starts from a snapshot has a commit index, but no term yet.
    let seeded = &["InitState 2 0 0 9 Follower 9", "BecomeFollower 2 0 0 9 Follower 9", "Ready 2 0 0 9 Follower 9"];
    assert_eq!(violated(&[&["BecomeLeader 1 2 1 1 Leader 1"], seeded]), NONE);
}

#[test]
fn an_append_shows_the_log_of_its_sender() {
    let sends = &["SendAppendEntriesRequest 1 5 1 3 Leader 3 MsgApp 5 1 3 3 5 3"];
    assert_eq!(violated(&[sends, &["ReceiveAppendEntriesRequest 1 5 1 3 Leader 3 MsgApp 2 2 1 3 2 2"]]), NONE);
    let committed = &["ReceiveAppendEntriesRequest 1 5 1 3 Leader 3 MsgApp 2 2 1 3 2 3"];
    assert_eq!(violated(&[sends, committed]), ["state_machine_safety"]);
}

#[test]
fn an_event_after_a_cut_off_one_on_the_same_line_is_read() {
    let lines: Vec<&str> = ETCD.lines().take(4).collect();
    let trace = read(&format!("{}\n{}{}\n{}", lines[0], &lines[1][..90], lines[3], lines[2])).expect("it is a log");
    assert_eq!(trace.moments.len(), 4);
    assert!(trace.doubt.expect("an event is missing").contains("cut off or invalid JSON (line 2)"));
}

#[test]
fn a_prefix_may_look_like_json_and_a_comment_is_not_an_event() {
    let first = ETCD.lines().next().expect("there is a line");
    for prefix in ["[12:00:00] ", "etcd[7]: ", "{node 1} ", "starting\n"] {
        let text = format!("{prefix}{first}");
        assert!(crate::FileKind::of(&text).opens_as_trace());
        assert_eq!(read(&text).map(|trace| trace.moments.len()), Ok(2), "{prefix}");
    }
    assert!(!crate::FileKind::of(&format!("protocol raft\n# {first}\n")).opens_as_trace());
}

#[test]
fn a_log_that_was_reformatted_has_the_same_states() {
    let original = read(ETCD).expect("it is a log");
    let records: Vec<String> = ETCD.lines().map(|line| line.replace(",\"", ",\n  \"")).collect();
    for text in
        [records.join("\n"), format!("[{}]", records.join(",\n")), format!("[{}]", ETCD.trim().replace('\n', ","))]
    {
        let trace = read(&text).expect("it is still a log");
        assert_eq!((trace.moments.len(), &trace.envelopes), (original.moments.len(), &original.envelopes));
        assert_eq!(trace.properties, original.properties);
    }
}
