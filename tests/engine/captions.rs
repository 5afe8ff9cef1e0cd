//! Captions, key frames and tables, on the scenarios of all protocols.

use consensus_lab::lab::{Lab, Limits, Progress, Unit};
use consensus_lab_engine::lab::{Caption, Found, Job};

use crate::runs::{in_parallel, scripts};
use crate::shipped::{open, read};
use crate::tables::captions;

const FIGURE_8: &str = include_str!("../scenarios/raft/fig-8.txt");
const CROSSED_DIALS: &str = include_str!("../scenarios/watercraft/w-03-crossed-dials.txt");
const ELECTION: &str = "protocol raft\nnodes a b c\nspacing 0ms\nseed 1\nnetwork latency=10ms\nrules -pre_vote\n\
    at 100ms force no_leader at a\n";

pub fn played(script: &str) -> Box<dyn Lab> {
    let limits = Limits { until_ms: read(script).expect("the script is valid").end_ms(), events_max: usize::MAX };
    let mut lab = open(script, Some("7"), false).expect("the script is valid");
    while lab.run(limits).expect("the history limit is not reached") == Progress::Behind {}
    lab
}

/// The headline of each key frame.
fn headlines(lab: &mut dyn Lab) -> Vec<(usize, String)> {
    lab.over_time(0, usize::MAX).into_iter().map(|moment| (moment.frame, moment.sentence)).collect()
}

/// The caption of the last table whose headline ends with these words.
fn table(lab: &mut dyn Lab, ending: &str) -> Caption {
    let all = captions(lab);
    let found = all.iter().rfind(|caption| caption.headline.ends_with(ending)).cloned();
    found.unwrap_or_else(|| panic!("{ending}: {:#?}", all.iter().map(Caption::paragraph).collect::<Vec<_>>()))
}

fn search(lab: &mut dyn Lab, words: &str) -> Vec<usize> {
    match lab.complete(Job::Search { words: words.to_owned() }) {
        Ok(Found::Frames(hits)) => hits.iter().map(|hit| hit.frame).collect(),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_caption_gives_the_causes_of_its_headline_in_order_and_their_messages() {
    let mut lab = played(&format!("{ELECTION}run 1s"));
    let elected = search(&mut *lab, "role a is leader")[0];
    let caption = lab.caption(3, elected);
    assert_eq!((&*caption.headline, &*caption.label), ("a becomes leader of term 1", "a leads"));
    assert_eq!(
        caption.text,
        "b voted for a. a has the 2 votes needed, from a and b. a logs an empty first entry (no-op)."
    );
    let drawn: Vec<_> = caption.messages.iter().map(|(it, _)| (&*it.kind, &*it.from, &*it.to)).collect();
    assert_eq!(drawn, [("RequestVoteResponse", "b", "a")]);
    assert!(caption.events.contains(&"0.11 s: c votes for a.".to_owned()), "{:?}", caption.events);
    assert!(caption.events.iter().any(|it| it.ends_with("a starts an election for term 1.")), "it is too long to tell");
    let last_step = lab.caption(elected - 1, elected).text;
    assert!(last_step.starts_with("a has the 2 votes"), "no cause precedes the previous table: {last_step}");
    assert_eq!((caption.since_ms, caption.steps), (0.0, elected - 3));
    assert_eq!(lab.status().frame, lab.status().frames, "the shown frame stays");
}

#[test]
fn routine_traffic_is_described_only_without_news_and_a_long_gap_keeps_its_key_events() {
    let mut lab = played(&format!("{ELECTION}at 20s crash c\nrun 60min"));
    let crash = search(&mut *lab, "mark fault")[0];
    let since = lab.frame_at(10_000, Unit::All);
    let short = lab.caption(since, crash);
    assert_eq!(short.headline, "c crashes");
    assert_eq!(short.text, "Whatever it has not written to disk is lost.");
    let idle = lab.caption(since, crash - 1).paragraph();
    assert!(idle.starts_with("a sends heartbeats. This happened 3 times."), "{idle}");

    let long = lab.caption(0, usize::MAX);
    assert!(long.steps > 3_000, "{}", long.steps);
    assert_eq!(long.headline, "c crashes");
    let events = long.events.join(" ");
    assert!(events.contains("becomes leader of term 1") && !events.contains("heartbeats"), "{events}");
}

#[test]
fn a_plug_in_has_causes_without_declaring_any() {
    let mut lab = played("protocol vr\nnodes a b c\nspacing 0ms\nnetwork latency=10ms\nat 1s write x at a\nrun 2s");
    assert_eq!(table(&mut *lab, "a commits x").text, "A client sends “write x” to a. b appends x.");
}

#[test]
fn a_timeout_is_put_down_to_the_fault_behind_it_on_any_transport_and_disk() {
    for setup in ["", "transport sockets\n", "at 50ms disk latency=20ms\n"] {
        for (fault, reason) in [
            ("crash a", "a was down, so "),
            ("pause a", "a was paused, so "),
            ("isolate a", " was cut off from a, so it "),
        ] {
            let script = ELECTION.replace("at 100ms", &format!("{setup}at 100ms"));
            let mut lab = played(&format!("{script}at 2s {fault}\nrun 40s"));
            let [since, stands] = [lab.frame_at(2_000, Unit::All), search(&mut *lab, "term some is 2")[0]];
            let text = lab.caption(since, stands).text;
            let places = [reason, "heard no heartbeat"].map(|part| text.find(part));
            assert!(places[0].is_some() && places.is_sorted(), "{setup}{fault}: {text}");
        }
    }
}

#[test]
fn a_reunion_is_not_headed_by_what_it_has_undone() {
    let mut lab = played(
        "protocol watercraft\nnodes a b c d\nspacing 0ms\nnetwork latency=300ms\nat 8s partition a | b c d\nat 25s merge\nrun 27s",
    );
    let caption = table(&mut *lab, "b, c and d pick a as host");
    assert!(caption.text.starts_with("a tried to reconnect"), "{}", caption.text);
    let since = lab.frame_at(8_000, Unit::All);
    assert_eq!(lab.caption(since, usize::MAX).headline, "The network heals");
}

#[test]
fn a_block_says_whom_it_admits_or_removes_and_a_request_is_described_in_words() {
    let mut lab = played(
        "protocol itchain\nnodes a b c d\nspacing 0ms\nat 2s spawn e through a\nat 10s tx mint ann 1 to b\nat 15s leave d\nrun 120s",
    );
    let all = captions(&mut *lab).iter().map(Caption::paragraph).collect::<Vec<_>>().join("\n");
    for part in ["admits e to the voting members", "removes d from the voting members", "credit 1 to the account “ann”"]
    {
        assert!(all.contains(part), "{part}: {all}");
    }
}

#[test]
fn a_cause_is_not_merged_with_like_events_of_earlier_tables() {
    let mut lab = played(
        "protocol itchain\nnodes a b c d\nspacing 0ms\nnetwork latency=250ms\nparams election=1500ms patience=5s batch=500ms sync=2s\n\
         at 4s spawn e through a\nat 10s tx mint ann 1 to b\nat 14s tx mint ann 2 to b\nrun 20s",
    );
    let joined = table(&mut *lab, "e accepts a as leader").text;
    assert!(joined == "a introduced itself as the leader.", "{joined}");
    let proposed = table(&mut *lab, "a proposes block 3").text;
    assert!(proposed.starts_with("b passed 1 transaction on to leader a."), "{proposed}");
    assert_eq!(search(&mut *lab, "contacts").len(), 4, "the search knows a caption's words");
}

#[test]
fn a_write_to_a_leader_that_is_cut_off_has_its_own_table_while_the_others_elect() {
    let script = ELECTION.replace("a b c", "a b c d e").replace("10ms", "100ms");
    let mut lab = played(&format!(
        "{script}at 2s partition a b | c d e\nat 2.9s force no_leader at c\nat 3s write x=1 to a\nrun 5s"
    ));
    let text = table(&mut *lab, "a appends x=1 to its log").text;
    assert!(text.ends_with("a’s messages do not reach c, d and e."), "{text}");
}

#[test]
fn the_picture_has_the_votes_that_were_cast_before_the_previous_table() {
    let mut lab = played(&format!("{}run 2s", ELECTION.replace("a b c", "a b c d e").replace("10ms", "300ms")));
    let Caption { text, messages, .. } = table(&mut *lab, "a becomes leader of term 1");
    assert!(text.starts_with("a has the 3 votes needed, from a, b and c."), "{text}");
    assert_eq!(messages.iter().map(|(it, _)| &*it.from).collect::<Vec<_>>(), ["c", "b"]);
}

#[test]
fn a_partition_that_only_adds_a_newcomer_says_so() {
    let start = "protocol watercraft\nnodes a b c\nspacing 0ms\nat 5s partition a | b c\nat 15s spawn d through b\n";
    let mut lab = played(&format!("{start}at 16s partition a | b c d\nat 20s partition a b | c | d\nrun 21s"));
    assert_eq!(table(&mut *lab, "applies to d too").text, "d is on the side of b and c, and reaches no other node.");
    assert_eq!(table(&mut *lab, "is partitioned").text, "Its parts are {a, b}, {c} and {d}. No message gets across.");
}

#[test]
fn a_corrupt_chunk_is_headed_as_a_fault() {
    let mut lab = played(
        "protocol pocket\nnodes a b\nspacing 0ms\nat 100ms open b at a\nat 1s raw e00000000000000002ffff to b at a\nrun 2s",
    );
    let highlight = table(&mut *lab, "b rejects a chunk from a").highlight;
    assert_eq!(highlight.expect("it has one").text, "Fault: corrupt chunk");
}

#[test]
fn the_last_of_many_interleaved_events_does_not_split_the_headline() {
    let mut lab = played(include_str!("../scenarios/pocket/p-34b-naive-counts.txt"));
    assert_eq!(lab.caption(40, usize::MAX).headline, "n02, n03, n04 and 23 others receive “news”");
}

#[test]
fn unrelated_faults_and_repairs_are_only_listed() {
    let mut lab = played(&format!(
        "{ELECTION}at 1s partition a b | c\nat 1.5s heal a - c\nat 2s write x=1 to a\nat 3s network loss=0%\n\
         at 4s network jitter=1ms\nat 5s network latency=5ms\nat 6s network duplication=1%\nat 7s write x=2 to a\nrun 8s"
    ));
    let since = lab.frame_at(900, Unit::All);
    let Caption { text, events, .. } = lab.caption(since, usize::MAX);
    assert!(text.starts_with("A client asked a to write x=") && !text.contains("partition"), "{text}");
    assert_eq!(events[..2], ["1.00 s: The network is partitioned.", "1.50 s: a is reconnected to c."]);
}

#[test]
fn settings_partitions_and_message_faults_are_described_in_words() {
    let headline = |action: &str| {
        let mut lab = played(&format!("protocol raft\nnodes a b c d\nspacing 0ms\nat 100ms {action}\nrun 200ms"));
        let frame = lab.frame_at(100, Unit::Key);
        lab.caption(frame - 1, frame).headline
    };
    assert_eq!(headline("network latency=5ms jitter=0ms"), "“Latency” is set to 5ms and “Jitter” to 0ms");
    assert_eq!(headline("partition a b | c | d"), "The network is partitioned");
    assert_eq!(headline("partition a | b | c | d"), "Every node is cut off from all others");
    assert_eq!(headline("drop every AppendEntries any -> c"), "The network starts to drop every AppendEntries to c");
}

#[test]
fn figure_8_has_a_headline_for_each_overwrite_and_refused_vote_and_none_for_trivia() {
    let mut lab = played(FIGURE_8);
    let headlines = headlines(&mut *lab);
    let at = |frame: usize| headlines.iter().find(|(at, _)| *at == frame).map_or("", |(_, headline)| headline);
    assert_eq!(at(59), "s2 refuses to vote for s5 in term 3.");
    assert_eq!(at(121), "s2 overwrites x=2 with x=3 at index 2.");
    assert_eq!(at(122), "s3 overwrites x=2 with x=3 at index 2.");
    assert_eq!(lab.caption(120, 122).headline, "s2 and s3 overwrite x=2 with x=3 at index 2");
    assert!(!headlines.iter().any(|(_, headline)| headline.contains("heartbeat")), "{headlines:?}");

    // The three cuts at 3 s are one moment, whose mark still has each line of the script.
    let index = lab.marks(0).iter().position(|mark| mark.time_ms == 3_000.0).expect("the cuts have a mark");
    let (mark, label) = (lab.marks(index).remove(0), lab.mark_labels(index).remove(0));
    assert_eq!(at(mark.frame), "s1 is cut off from s3, s4 and s5.");
    let lines: Vec<_> = label.earlier.iter().chain([&mark]).map(|mark| mark.words.as_str()).collect();
    assert_eq!((lines, &*label.label), (vec!["cut s1 - s3", "cut s1 - s4", "cut s1 - s5"], "s1 cut off"));
}

#[test]
fn the_search_finds_an_overwrite_by_any_usual_word() {
    let mut lab = played(FIGURE_8);
    for word in ["overwritten", "overwrite", "overwrote", "truncate", "truncated", "conflict"] {
        let hits = search(&mut *lab, word);
        assert!(hits.contains(&121) && hits.contains(&122), "{word}: {hits:?}");
    }
}

#[test]
fn an_assertion_that_fails_by_time_alone_is_an_explained_key_frame() {
    let mut lab = played(CROSSED_DIALS);
    let caption = lab.caption(16, 23);
    assert_eq!(caption.headline, "c and d do not use the same connection");
    assert!(caption.text.contains("This violates “No deaf pair”."), "{}", caption.text);
    assert!(caption.text.contains("c and d ignored a new connection with each other"), "{}", caption.text);
    assert!(lab.tables().contains(&23));
    lab.seek(22, None).expect("the branch exists");
    assert_eq!(lab.neighbour(1, Unit::Key), 23);
    let failed_rows = |lab: &mut dyn Lab, frame| {
        lab.seek(frame, None).expect("the branch exists");
        let rows = lab.frame(None).rows.into_iter();
        rows.filter(|row| row.cells.iter().any(|cell| cell.is_failed)).map(|row| row.name).collect::<Vec<_>>()
    };
    assert!(failed_rows(&mut *lab, 22).is_empty());
    assert_eq!(failed_rows(&mut *lab, 23), ["c", "d"]);
    assert_eq!(lab.frame(None).mark, "failure");
}

#[test]
fn an_assertion_is_not_a_key_frame_once_the_user_has_changed_the_run() {
    let script = format!("{ELECTION}run 5s\nexpect role a is leader");
    let mut lab = open(&script, None, false).expect("the script is valid");
    let run = |lab: &mut dyn Lab, until_ms| lab.run(Limits { until_ms, events_max: usize::MAX }).expect("it runs");
    run(&mut *lab, 1_000);
    lab.enqueue("crash a", None).expect("a runs");
    run(&mut *lab, 5_000);
    assert_eq!(lab.status().outcome.status, "broken");
    assert!(lab.marks(0).iter().all(|mark| mark.kind != "failure"));
}

#[test]
fn the_caption_of_a_fault_has_no_earlier_events() {
    let mut lab =
        played(&format!("{}at 1s write x=1 to a\nat 2s crash d\nrun 3s", ELECTION.replace("a b c", "a b c d")));
    let [appended, committed, crashed] = [1_000, 1_020, 2_000].map(|time_ms| lab.frame_at(time_ms, Unit::Key));
    assert_eq!(lab.caption(committed, crashed).paragraph(), "d crashes. Whatever it has not written to disk is lost.");
    assert_eq!(lab.caption(appended, crashed).paragraph(), "d crashes. Whatever it has not written to disk is lost.");
    assert_eq!(lab.caption(0, 4).headline, "All nodes come online");

    let mut lab = played(include_str!("../scenarios/itchain/i-32-tamper.txt"));
    let verified = lab.frame_at(9_000, Unit::Key);
    let text = lab.caption(verified - 1, verified).text;
    assert!(text.contains("with the answer “height 2: txSeal mismatch"), "a few events keep their causes: {text}");
}

#[test]
fn a_failed_assertion_says_what_was_found_instead() {
    let mut lab = played(&format!("{ELECTION}at 1s crash c\nrun 2s\nexpect at 1s role b is leader"));
    let failure = lab.marks(0).iter().find(|mark| mark.kind == "failure").expect("it fails").frame;
    let caption = lab.caption(failure - 1, failure);
    assert_eq!(caption.headline, "At b, “Role” is “○ follower” instead of “leader”");
    assert!(!caption.text.contains("role b is"), "{}", caption.text);
}

#[test]
fn raw_bytes_are_described_as_what_the_nodes_write_and_receive() {
    let mut lab = played(include_str!("../scenarios/pocket/p-08-pieces.txt"));
    let [since, frame] = [700, 800].map(|time_ms| lab.frame_at(time_ms, Unit::All));
    assert_eq!(lab.caption(since, frame).paragraph(), "a writes a payload of 6 bytes to b.");
    assert_eq!(lab.caption(since, frame).events[0], "0.71 s: b receives 5 bytes from a.");
    let labels: Vec<String> = lab.mark_labels(0).into_iter().map(|it| it.label).collect();
    assert!(labels.iter().any(|label| label == "3 bytes sent"), "{labels:?}");
    assert!(!labels.iter().any(|label| label.starts_with("Request")), "{labels:?}");
}

#[test]
fn a_trace_has_captions_tables_and_labels() {
    let mut lab =
        open(include_str!("../data/traces/raft-election.ndjson"), None, false).expect("the file is a valid trace");
    let elected = search(&mut *lab, "role some is leader")[0];
    let caption = lab.caption(1, elected);
    assert!(caption.headline.contains('3') && caption.text.contains("Role"), "{caption:?}");
    assert_eq!((caption.steps, lab.status().frame), (elected - 1, 0));
    assert!(lab.tables().contains(&elected));
    assert_eq!(lab.mark_labels(0).len(), lab.marks(0).len());
}

#[test]
#[ignore = "slow: plays many runs"]
fn every_table_of_every_scenario_has_a_well_formed_caption() {
    let problems = in_parallel(&scripts(), |(name, script)| {
        let mut lab = played(script);
        let (tables, marks, labels) = (lab.tables(), lab.marks(0), lab.mark_labels(0));
        let mut problems = Vec::new();
        if marks.iter().any(|mark| mark.kind == "failure" && !tables.contains(&mark.frame)) {
            problems.push(format!("{name}: a failure has no table"));
        }
        let is_label = |label: &str| (2..=4).contains(&label.split(' ').count());
        problems.extend(labels.iter().filter(|it| !is_label(&it.label)).map(|it| format!("{name}: {}", it.label)));
        for (since, frame) in [0].iter().chain(&tables).zip(&tables).take(30) {
            let caption = lab.caption(*since, *frame);
            let all = caption.paragraph();
            let has_stray_mark = ["~", "^", "$", " ?", "  ", ".."].iter().any(|mark| all.contains(mark));
            if has_stray_mark || !all.ends_with(['.', '…']) || all.chars().count() > 750 || !is_label(&caption.label)
            {
                problems.push(format!("{name}, frame {frame}: [{}] {all}", caption.label));
            }
        }
        problems
    });
    assert_eq!(problems.concat(), [""; 0]);
}

#[test]
fn an_election_is_not_put_down_to_the_news_of_the_previous_leader() {
    let mut lab = played("protocol itchain\nnodes a b c d\nspacing 0ms\nseed 1\nat 2s crash a\nrun 10s\n");
    let elected = table(&mut *lab, "is chosen as leader").text;
    assert!(elected.contains("enough votes") && !elected.contains("as the leader"), "{elected}");
}

#[test]
fn a_leader_that_is_chosen_again_is_not_said_to_become_leader() {
    let mut lab = played(
        "protocol itchain\nnodes a b c d\nspacing 0ms\nseed 1\nat 2s partition b c | a d\nat 2s tx mint ann 1 at d\n\
        at 8s merge\nat 14s crash c\nat 17s restart c\nat 26s partition b c | a d\nat 26s tx mint ann 3 at a\n\
        at 32s merge\nrun 48s\n",
    );
    let mut captioned = headlines(&mut *lab);
    captioned.retain(|(_, text)| text.contains("a becomes leader") || text.contains("a is chosen as leader"));
    let is_new: Vec<bool> = captioned.iter().map(|(_, text)| text.contains("becomes")).collect();
    assert_eq!(is_new, [true, false, false], "{captioned:?}");
}

#[test]
fn a_forced_timer_does_not_bring_back_dials_that_are_over() {
    let mut lab = played(
        "protocol pocket\nnodes a b c d\nspacing 0ms\nnetwork latency=300ms\nseed 1\nat 100ms broadcast hello at a\n\
        at 8s crash a\nat 8s crash d\nat 10s broadcast one at b\nat 16s force catch_up:a at b\nrun 16001ms\n",
    );
    let last = lab.status().frames;
    let caption = lab.caption(last - 30, last);
    assert!(caption.events.iter().any(|it| it.ends_with("c dials d.")), "{caption:#?}");
    assert_eq!(caption.headline, "b dials a");
}

#[test]
fn a_caption_speaks_of_commits_only_where_one_is_awaited_and_describes_a_lie_as_one() {
    let captioned = |script: &str| {
        let captions = crate::tables::captions(&mut *played(script));
        captions.iter().map(|caption| caption.paragraph() + "\n").collect::<String>()
    };
    let text = captioned("protocol raft\nnodes a b c\nrules ladder A2\nat 1s write x=1 to a\nrun 2s");
    assert!(text.contains("a appends x=1") && !text.contains("commit"), "{text}");
    let text = captioned("protocol itchain\nnodes a b c d\nat 1s equivocate at a\nat 3s tx mint x 1 to a\nrun 4010ms");
    assert!(text.contains("a proposes two different blocks.") && text.contains(" to b and c, but "), "{text}");
}

#[test]
fn a_partition_names_no_node_that_has_left() {
    let mut lab = played("protocol watercraft\nnodes A B C D\nat 3s leave D\nat 9s partition A | B C\nrun 10s");
    let caption = table(&mut *lab, "is partitioned");
    assert!(caption.text.starts_with("One side has A, the other B and C."), "{}", caption.text);
}

#[test]
fn two_leaders_of_one_term_are_in_the_past_tense() {
    let mut lab = played(include_str!("../../docs/counterexamples/itchain/vote_once.txt"));
    assert!(headlines(&mut *lab).iter().any(|(_, it)| it.contains("both led in term")), "{:?}", headlines(&mut *lab));
}

#[test]
fn a_restarted_node_says_why_it_lacks_its_earlier_broadcasts() {
    let mut lab = played(
        "protocol pocket\nnodes A B C D\nat 5s broadcast hello at A\nat 9s crash C\nat 10s broadcast news at A\n\
         at 25s restart C\nrun 60s",
    );
    let caption = table(&mut *lab, "C receives the missed “news”");
    assert!(caption.text.contains("that it had before its restart are not delivered twice."), "{caption:#?}");
    let last = lab.status().frames;
    let health = lab.health(last).expect("the sockets assess their cluster");
    assert!(health.text.ends_with(". What C had before restarting is not delivered twice."), "{}", health.text);
}

#[test]
fn a_socket_that_fails_beside_a_newer_one_is_called_the_old_one() {
    let mut lab = played(
        "protocol pocket\nnodes A B C D\nspacing 0ms\nnetwork latency=300ms\n\
         params request_timeout=2s handshake_timeout=3s\nat 100ms broadcast hello at A\nat 5s cut A -> B\n\
         at 5300ms cut B -> A\nat 7s broadcast x at A\nat 16300ms heal A -> B\nat 16600ms heal B -> A\nrun 20s",
    );
    let all = headlines(&mut *lab);
    assert!(all.iter().any(|(_, it)| it.starts_with("B loses the old socket to A")), "{all:#?}");
}
