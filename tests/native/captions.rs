//! Captions, key frames and tables, on the scenarios of all protocols.

use consensus_lab::lab::{Found, Job, Lab, Limits, Progress, Unit};

use crate::runs::{in_parallel, scripts};
use crate::shipped::{open, read};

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

fn search(lab: &mut dyn Lab, words: &str) -> Vec<usize> {
    match lab.complete(Job::Search { words: words.to_owned() }) {
        Ok(Found::Frames(hits)) => hits.iter().map(|hit| hit.frame).collect(),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_caption_leads_with_the_main_event_gives_its_cause_and_merges_the_rest() {
    let mut lab = played(&format!("{ELECTION}run 1s"));
    let elected = search(&mut *lab, "role a is leader")[0];
    let caption = lab.caption(3, elected);
    assert_eq!((&*caption.headline, &*caption.label), ("a becomes leader of term 1", "a leads"));
    assert_eq!(
        caption.text,
        "It has the votes of a and b. At 0.10 s, a timed out waiting for a leader and started an election for term 1. \
         b and c voted for a in term 1."
    );
    assert_eq!((caption.since_ms, caption.steps), (0.0, elected - 3));
    assert_eq!(lab.status().frame, lab.status().frames, "the shown frame stays");
}

#[test]
fn routine_traffic_is_told_only_without_news_and_a_long_gap_keeps_its_key_events() {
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
    assert!(long.text.contains("became leader of term 1") && !long.text.contains("heartbeats"), "{}", long.text);
}

#[test]
fn equal_steps_are_not_merged_across_a_fault_and_a_merged_clause_gives_its_span() {
    let mut lab = played(
        "protocol vr\nnodes a b c\nspacing 0ms\nnetwork latency=10ms\n\
         at 1s write x at a\nat 1.1s write y at a\nat 1.2s crash a\nat 5s write z at b\nrun 8s",
    );
    let caption = lab.caption(3, usize::MAX);
    assert_eq!(caption.headline, "b commits y and z");
    let text = caption.text;
    let parts = ["From 1.02 s to 1.12 s, a commits x and y.", "At 1.20 s, a crashes.", "view 1"];
    let places = parts.map(|part| text.find(part));
    assert!(places[0].is_some() && places.is_sorted(), "{text}");
}

#[test]
fn the_last_of_many_interleaved_events_does_not_split_the_headline() {
    let mut lab = played(include_str!("../scenarios/pocket/p-34b-naive-counts.txt"));
    assert_eq!(lab.caption(40, usize::MAX).headline, "n02, n03, n04 and 23 others receive broadcast n01#1");
}

#[test]
fn a_fault_is_not_told_without_its_repair() {
    let mut lab = played(&format!(
        "{ELECTION}at 1s partition a b | c\nat 1.5s heal a - c\nat 2s write x=1 to a\nat 3s network loss=0%\n\
         at 4s network jitter=1ms\nat 5s network latency=5ms\nat 6s network duplication=1%\nat 7s write x=2 to a\nrun 8s"
    ));
    let since = lab.frame_at(900, Unit::All);
    let text = lab.caption(since, usize::MAX).text;
    assert!(text.contains("was partitioned") && text.contains("a was reconnected to c"), "{text}");
}

#[test]
fn settings_partitions_and_message_faults_are_told_in_words() {
    let headline = |action: &str| {
        let mut lab = played(&format!("protocol raft\nnodes a b c d\nspacing 0ms\nat 100ms {action}\nrun 200ms"));
        let frame = lab.frame_at(100, Unit::Key);
        lab.caption(frame - 1, frame).headline
    };
    assert_eq!(headline("network latency=5ms jitter=0ms"), "“Latency” is set to 5ms and “Jitter” to 0ms");
    assert_eq!(headline("partition a b | c | d"), "The network is partitioned into {a, b}, {c} and {d}");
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
    assert_eq!(lab.status().outcome.standing, "broken");
    assert!(lab.marks(0).iter().all(|mark| mark.kind != "failure"));
}

#[test]
fn the_caption_of_a_fault_begins_with_it_and_adds_only_key_events() {
    let mut lab =
        played(&format!("{}at 1s write x=1 to a\nat 2s crash d\nrun 3s", ELECTION.replace("a b c", "a b c d")));
    let [appended, committed, crashed] = [1_000, 1_020, 2_000].map(|time_ms| lab.frame_at(time_ms, Unit::Key));
    assert_eq!(lab.caption(committed, crashed).paragraph(), "d crashes. Whatever it has not written to disk is lost.");
    assert_eq!(
        lab.caption(appended, crashed).paragraph(),
        "d crashes. Whatever it has not written to disk is lost. \
         At 1.02 s, a committed x=1 at index 2 because a majority had acknowledged it."
    );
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
fn raw_bytes_are_told_as_what_the_nodes_write_and_receive() {
    let mut lab = played(include_str!("../scenarios/pocket/p-08-pieces.txt"));
    let [since, frame] = [700, 800].map(|time_ms| lab.frame_at(time_ms, Unit::All));
    assert_eq!(
        lab.caption(since, frame).paragraph(),
        "a writes a payload of 6 bytes to b. At 0.71 s, b received 5 bytes from a."
    );
    let labels: Vec<String> = lab.mark_labels(0).into_iter().map(|it| it.label).collect();
    assert!(labels.iter().any(|label| label == "3 bytes sent"), "{labels:?}");
    assert!(!labels.iter().any(|label| label.starts_with("Request")), "{labels:?}");
}

#[test]
fn a_trace_has_captions_tables_and_labels() {
    let mut lab = open(include_str!("../traces/raft-election.ndjson"), None, false).expect("the file is a valid trace");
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
