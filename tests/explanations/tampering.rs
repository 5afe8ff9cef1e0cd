//! Tests the audit itself: each test makes a true chain or caption false, in a way that a generator once did, and
//! expects the finding.

use consensus_lab::node::Event as NodeEvent;
use consensus_lab_api::erased::Erased;
use consensus_lab_api::model::Presentation;
use consensus_lab_engine::lab::caption_statement::{Event, Fact, Frequency, Source, Statement};
use consensus_lab_engine::lab::chain_statement::{
    Act, Aspect, Difference, Line, Needs, Remark, StepFacts, Subject, Variation,
};
use consensus_lab_engine::lab::failure_step::FailureStep;
use consensus_lab_engine::lab::{Caption, Explanation};
use consensus_lab_sim::world::Action;

use crate::faults::{is_fault, is_repair};
use crate::history::Frame;
use crate::inputs::registry_of;
use crate::report::{Check, Report};
use crate::run::Run;
use crate::sample::Sample;
use crate::shipped::registry;
use crate::variation::{Failure, replay};
use crate::{caption, chain};

const ELECTION: &str =
    "protocol raft\nnodes a b c\nspacing 0ms\nrules -pre_vote\nat 100ms force no_leader at a\nrun 1s";
const HEALED: &str = include_str!("../scenarios/raft/fig-2-stale.txt");
const DOUBLE_VOTE: &str = include_str!("../scenarios/raft/r-durable-vote.txt");
const ONE_WAY: &str = include_str!("../scenarios/raft/f-one-way-turns.txt");
const LOST_LOG: &str = include_str!("../scenarios/raft/r-durable-log.txt");
const TWO_FIXES: &str = include_str!("../scenarios/raft/b-11b-two-leaders.txt");
const NO_TIMEOUT: &str = include_str!("../scenarios/raft/fig-2-timeout.txt");
const FORGERY: &str = include_str!("../scenarios/itchain/i-28-not-the-leader.txt");
const LOST_CREDIT: &str = include_str!("../scenarios/pocket/u-credit-lost.txt");
const WRITTEN_TWICE: &str = include_str!("../data/explanations/cases/same-value-written-twice.txt");
const VIEW_CHANGE: &str = include_str!("../data/explanations/cases/commits-around-a-view-change.txt");
const TWO_DIALS: &str = include_str!("../data/explanations/cases/dial-in-both-runs.txt");
const RECURRING: &str = include_str!("../data/explanations/cases/failure-that-comes-and-goes.txt");
const ANY_TWO: &str = include_str!("../data/explanations/cases/any-two-crashes.txt");
const BLOCKED: &str = include_str!("../data/explanations/cases/loss-that-a-later-line-depends-on.txt");
const EARLY_COMMIT: &str = include_str!("../scenarios/raft/fig-8.txt");
const PLANTED_RAFT: &str = include_str!("../data/planted/raft.js");
const OLD_VOTE: &str = include_str!("../data/explanations/witnesses/vote_term_check.txt");

/// Expects that these checks pass before the change and fail after it.
fn assert_catches(checks: &[Check], before: &Report, after: &Report) {
    for check in checks {
        let reports = |report: &Report| report.findings.iter().any(|finding| finding.check == *check);
        assert!(!reports(before), "{check:?} fails without tampering");
        assert!(reports(after), "{check:?} does not notice the tampering");
    }
}

fn tamper_with_chain(script: &str, checks: &[Check], tamper: impl FnOnce(&Run, &mut Explanation)) {
    tamper_with_sample(&Sample::play(registry(), script), checks, tamper);
}

/// Tampers with the rows of a hard-coded bug in the planted Raft.
fn tamper_with_rows(script: &str, check: Check, tamper: impl FnOnce(&mut Vec<FailureStep>)) {
    let code = PLANTED_RAFT.replace("ctx.rules.vote_term_check", "false");
    let sample = Sample::play(&registry_of(code.as_bytes()), script);
    tamper_with_sample(&sample, &[check], |_, explanation| tamper(&mut explanation.steps));
}

fn tamper_with_sample(sample: &Sample, checks: &[Check], tamper: impl FnOnce(&Run, &mut Explanation)) {
    let mut explanation = sample.explain(sample.lab.main_failure().expect("the run fails"));
    let (mut before, mut after) = (Report::default(), Report::default());
    chain::check(&sample.run, &explanation, &mut before);
    tamper(&sample.run, &mut explanation);
    chain::check(&sample.run, &explanation, &mut after);
    assert_catches(checks, &before, &after);
}

/// Tampers with the caption of the steps up to the last one that `is_last` accepts.
fn tamper_with_caption(
    script: &str,
    is_last: impl Fn(&Frame) -> bool,
    checks: &[Check],
    tamper: impl FnOnce(&Run, &mut Caption),
) {
    let mut sample = Sample::play(registry(), script);
    let until = *frames(&sample.run, is_last).last().expect("the run has such a step");
    let mut caption = sample.lab.caption(0, until);
    let (mut before, mut after) = (Report::default(), Report::default());
    caption::check(&sample.run, 0, until, &caption, &mut before);
    tamper(&sample.run, &mut caption);
    caption::check(&sample.run, 0, until, &caption, &mut after);
    assert_catches(checks, &before, &after);
}

fn frames(run: &Run, is_wanted: impl Fn(&Frame) -> bool) -> Vec<usize> {
    run.history.all().iter().filter(|frame| is_wanted(frame)).map(|frame| frame.number).collect()
}

fn has_note(frame: &Frame, kind: &str) -> bool {
    frame.step.notes.iter().any(|note| Erased::note_kind(note) == kind)
}

/// The truth about a step: all its notes, or else its action.
fn facts(frame: &Frame) -> StepFacts {
    let notes = frame.step.notes.iter().enumerate();
    let mut acts: Vec<Act> = notes.map(|(index, note)| Act::Note { index, kind: Erased::note_kind(note) }).collect();
    if acts.is_empty() {
        acts.push(Act::Action);
    }
    StepFacts { frame: frame.number, at_ms: frame.step.at_ms, node: frame.step.node, acts }
}

/// Adds a line with these steps, at the place and with the time of the first, and returns its index.
fn insert_line(run: &Run, explanation: &mut Explanation, frames: &[usize]) -> usize {
    let steps: Vec<StepFacts> = frames.iter().map(|it| facts(run.history.frame(*it).expect("it exists"))).collect();
    let mut event = explanation.chain[0].clone();
    (event.frame, event.last_frame) = (frames[0], frames[0]);
    (event.time_ms, event.last_time_ms) = (steps[0].at_ms as f64, steps[0].at_ms as f64);
    event.instead.clear();
    let index = explanation.chain.partition_point(|other| other.frame < frames[0]);
    explanation.frames.extend(frames);
    explanation.chain.insert(index, event);
    explanation.statements.lines.insert(index, Line { subject: Subject::Steps(steps), remarks: Vec::new() });
    index
}

/// Removes all that describes these frames.
fn omit(explanation: &mut Explanation, frames: &[usize]) {
    for index in (0..explanation.chain.len()).rev() {
        let line = &mut explanation.statements.lines[index];
        line.remarks.retain(|it| !matches!(it, Remark::Ends { end_frame, .. } if frames.contains(end_frame)));
        let Subject::Steps(steps) = &mut line.subject else { continue };
        steps.retain(|step| !frames.contains(&step.frame));
        if steps.is_empty() {
            explanation.statements.lines.remove(index);
            explanation.chain.remove(index);
        }
    }
}

/// Claims that of the scripted faults only the first `count` are needed.
fn claim_needs(run: &Run, explanation: &mut Explanation, count: usize) {
    let mut faults = frames(run, is_fault);
    faults.truncate(count);
    explanation.statements.needs = Some(Needs { faults, is_lossy: false, until_ms: run.scenario.end_ms() });
}

#[test]
fn steps_that_are_merged_across_a_heal_and_get_the_earliest_time() {
    tamper_with_chain(HEALED, &[Check::Merge, Check::Span], |run, explanation| {
        let heal = frames(run, is_repair)[0];
        let appends = frames(run, |frame| frame.step.node.is_some() && !frame.step.notes.is_empty());
        let after = appends.partition_point(|frame| *frame < heal);
        insert_line(run, explanation, &appends[after - 1..=after]);
    });
}

#[test]
fn a_cut_without_its_heal() {
    tamper_with_chain(HEALED, &[Check::Belief], |run, explanation| {
        let cuts = frames(run, is_fault);
        omit(explanation, &[frames(run, is_repair), cuts.clone()].concat());
        insert_line(run, explanation, &cuts);
    });
}

#[test]
fn a_crash_without_its_restart() {
    tamper_with_chain(DOUBLE_VOTE, &[Check::Belief], |run, explanation| omit(explanation, &frames(run, is_repair)));
}

#[test]
fn a_count_of_16_for_what_happens_once() {
    tamper_with_chain(ONE_WAY, &[Check::Repeats], |run, explanation| {
        // The later steps have the same kind of note, but refuse the PreVote.
        let answers = frames(run, |frame| has_note(frame, "Would") && frame.step.at_ms > 2_000);
        let (frame, last_frame) = (answers[0], answers[answers.len() - 1]);
        let last_ms = run.history.time_ms(last_frame);
        let index = insert_line(run, explanation, &[frame]);
        let remark = Remark::Repeats { frame, count: 16, last_frame, last_ms, is_identical: true };
        explanation.statements.lines[index].remarks.push(remark);
    });
}

#[test]
fn a_count_that_only_the_text_has() {
    tamper_with_chain(DOUBLE_VOTE, &[Check::Wording], |_, explanation| {
        explanation.chain[0].text.push_str(" This recurs 16 times.");
    });
}

#[test]
fn one_crash_that_alone_breaks_nothing() {
    tamper_with_chain(LOST_LOG, &[Check::Needs], |run, explanation| claim_needs(run, explanation, 1));
}

#[test]
fn a_needed_fault_that_can_be_dropped() {
    let script = DOUBLE_VOTE.replace("\nrun ", "\nat 0ms clock Michel 101%\nrun ");
    tamper_with_chain(&script, &[Check::Needs], |run, explanation| claim_needs(run, explanation, usize::MAX));
}

#[test]
fn a_needed_fault_that_only_shifts_the_failure() {
    tamper_with_chain(RECURRING, &[Check::Needs], |run, explanation| {
        let (faults, until_ms) = (frames(run, is_fault), explanation.time_ms as u64);
        explanation.statements.needs = Some(Needs { faults, is_lossy: false, until_ms });
    });
}

#[test]
fn needed_faults_that_a_reader_cannot_confirm() {
    for (script, count) in [(ANY_TWO, 2), (ANY_TWO, 3), (BLOCKED, 1)] {
        tamper_with_chain(script, &[Check::Needs], |run, explanation| claim_needs(run, explanation, count));
    }
}

#[test]
fn a_network_loss_that_is_not_counted() {
    let script = DOUBLE_VOTE.replace("\nrun ", "\nat 0ms network loss=1%\nrun ");
    tamper_with_chain(&script, &[Check::Needs], |run, explanation| claim_needs(run, explanation, usize::MAX));
}

#[test]
fn a_sentence_with_another_count_or_kind_of_fault() {
    for (own, other) in [("One", "Two"), ("crash", "pause")] {
        tamper_with_chain(DOUBLE_VOTE, &[Check::Wording], |_, it| it.needs = it.needs.replace(own, other));
    }
}

#[test]
fn a_note_that_is_negated_by_rule() {
    tamper_with_chain(EARLY_COMMIT, &[Check::Wording], |_, explanation| {
        for event in explanation.chain.iter_mut().filter(|event| !event.instead.is_empty()) {
            event.instead = "With the rule on, s1 does not commit x=2 at index 2.".to_owned();
        }
    });
}

#[test]
fn a_label_that_counts_from_another_step() {
    tamper_with_chain(DOUBLE_VOTE, &[Check::Span], |_, explanation| explanation.start_frame = 1);
}

#[test]
fn a_field_with_another_value() {
    tamper_with_rows(OLD_VOTE, Check::Row, |rows| {
        rows.iter_mut().flat_map(|row| &mut row.input.fields).for_each(|field| field.value.push('0'));
    });
}

#[test]
fn a_row_that_leaves_out_a_change() {
    tamper_with_rows(OLD_VOTE, Check::Row, |rows| drop(rows[0].changes.pop()));
}

#[test]
fn a_needed_step_without_a_row() {
    tamper_with_rows(OLD_VOTE, Check::RowsSuffice, |rows| drop(rows.remove(0)));
}

#[test]
fn a_row_that_the_failure_does_not_need() {
    // A follower refuses the write, which is the first step after the three starts.
    let script = OLD_VOTE.replacen("\nat ", "\nat 0s write x at a\nat ", 1);
    tamper_with_rows(&script, Check::RowIsNeeded, |rows| {
        rows.insert(0, FailureStep { frame: 4, ..FailureStep::default() })
    });
}

#[test]
fn details_of_a_restart_at_the_frame_of_its_crash() {
    let sample = Sample::play(
        &registry_of(PLANTED_RAFT.as_bytes()),
        include_str!("../data/explanations/witnesses/persist_vote.txt"),
    );
    tamper_with_sample(&sample, &[Check::Wording], |_, explanation| {
        let reboot = explanation.chain.iter_mut().find(|event| event.text.contains("restarts"));
        reboot.expect("a node restarts").detail = "Vote: a → none".to_owned();
    });
}

#[test]
fn no_faults_where_a_crash_is_needed() {
    tamper_with_chain(DOUBLE_VOTE, &[Check::Needs], |run, explanation| claim_needs(run, explanation, 0));
}

#[test]
fn no_faults_where_a_message_is_forged() {
    tamper_with_chain(FORGERY, &[Check::Needs], |run, explanation| claim_needs(run, explanation, 0));
}

#[test]
fn a_rule_that_the_violation_survives() {
    tamper_with_chain(TWO_FIXES, &[Check::Fix], |run, explanation| {
        let id = "leader_steps_down";
        let rule = run.info().rules.iter().position(|rule| rule.id == id).expect("Raft has this rule");
        let until_ms = run.scenario.end_ms();
        explanation.rules = vec![id];
        explanation.statements.fix = Some(Variation { switches: vec![(rule, true)], until_ms, ..Variation::default() });
    });
}

#[test]
fn an_instead_that_both_runs_have() {
    tamper_with_chain(TWO_DIALS, &[Check::Instead], |run, explanation| {
        for remark in explanation.statements.lines.iter_mut().flat_map(|line| &mut line.remarks) {
            if let Remark::Instead { difference: Difference::Otherwise { other, omits }, variation, .. } = remark {
                let history = replay(run, variation, Failure::Assertion(0)).history;
                *other = facts(history.frame(other.frame).expect("it exists"));
                other.acts.retain(|act| matches!(act, Act::Note { kind: "Dials", .. }));
                assert_eq!(other.acts.len(), 1, "with the rule on, c dials only b");
                omits.clear();
            }
        }
    });
}

#[test]
fn a_highlighted_fault() {
    tamper_with_chain(DOUBLE_VOTE, &[Check::Highlight], |run, explanation| {
        explanation.chain.iter_mut().for_each(|event| event.instead.clear());
        let index = insert_line(run, explanation, &frames(run, is_fault)[..1]);
        explanation.chain[index].instead = "Without it, nothing fails.".to_owned();
    });
}

#[test]
fn a_write_of_the_same_value_that_the_reader_never_got() {
    tamper_with_chain(WRITTEN_TWICE, &[Check::StaleRead], |run, explanation| {
        let writes = frames(run, |frame| matches!(frame.step.event, Some(NodeEvent::Request(_))));
        omit(explanation, &(writes[0]..writes[3]).collect::<Vec<_>>());
        insert_line(run, explanation, &[writes[2]]);
    });
}

#[test]
fn a_stale_read_without_the_write_that_it_contradicts() {
    tamper_with_chain(WRITTEN_TWICE, &[Check::StaleRead], |run, explanation| {
        let later = frames(run, |frame| (18_000..21_000).contains(&frame.step.at_ms));
        omit(explanation, &later);
    });
}

#[test]
fn two_leaders_without_the_first_election_or_vote() {
    tamper_with_chain(DOUBLE_VOTE, &[Check::BothElections], |run, explanation| {
        omit(explanation, &frames(run, |frame| has_note(frame, "BecomesLeader"))[..1]);
    });
    tamper_with_chain(DOUBLE_VOTE, &[Check::BothVotes], |run, explanation| {
        omit(explanation, &frames(run, |frame| has_note(frame, "VotesFor"))[..1]);
    });
}

#[test]
fn a_run_that_ends_at_its_last_step() {
    tamper_with_chain(NO_TIMEOUT, &[Check::Deadline], |_, explanation| {
        let line = explanation.statements.lines.last_mut().expect("the chain has a line");
        line.subject = Subject::Deadline { at_ms: 0, is_end: true };
    });
}

#[test]
fn a_turning_point_that_the_failure_does_not_depend_on() {
    tamper_with_chain(DOUBLE_VOTE, &[Check::TurningPoint], |_, explanation| {
        for remark in explanation.statements.lines.iter_mut().flat_map(|line| &mut line.remarks) {
            if let Remark::Instead { frame, evidence, .. } = remark {
                *frame -= 1;
                evidence.first_frame -= 1;
            }
        }
    });
}

#[test]
fn a_timer_that_the_rule_does_not_change() {
    tamper_with_chain(LOST_CREDIT, &[Check::Instead], |_, explanation| {
        for remark in explanation.statements.lines.iter_mut().flat_map(|line| &mut line.remarks) {
            if let Remark::Instead { difference: Difference::Value { aspect, .. }, .. } = remark {
                *aspect = Aspect::Timer { title: "redial".to_owned() };
            }
        }
    });
}

#[test]
fn an_assertion_that_is_called_a_violation() {
    tamper_with_chain(NO_TIMEOUT, &[Check::Failure], |_, explanation| explanation.is_assertion = false);
}

#[test]
fn the_remains_of_a_template() {
    for remains in ["a votes for $0.", "a ~vote for b.", "a votes for ?.", "A#18446744073709551615 is sent."] {
        tamper_with_chain(DOUBLE_VOTE, &[Check::Placeholders], |_, explanation| {
            explanation.chain[0].text = remains.to_owned();
        });
    }
}

fn events(caption: &mut Caption) -> impl Iterator<Item = &mut Event> {
    caption.statements.iter_mut().filter_map(|statement| match statement {
        Statement::Event(event) => Some(event),
        _ => None,
    })
}

/// The notes of the whole run that have this phrase.
fn notes_like(run: &Run, event: &Event) -> Vec<Fact> {
    let mut facts = Vec::new();
    for frame in run.history.all() {
        for (index, note) in frame.step.notes.iter().enumerate() {
            let phrase = Erased::narrate(note, None, frame.world.roster()).phrase();
            if phrase.is_some_and(|phrase| phrase.parts()[0] == event.phrase.parts()[0]) {
                let (at_ms, node) = (frame.step.at_ms, frame.step.node);
                facts.push(Fact { frame: frame.number, at_ms, node, source: Source::Note(index) });
            }
        }
    }
    facts
}

#[test]
fn a_caption_that_merges_commits_across_a_crash() {
    let checks = [Check::CaptionMerge, Check::CaptionCause];
    tamper_with_caption(
        VIEW_CHANGE,
        |_| true,
        &checks,
        |run, caption| {
            let commit = events(caption).find(|event| event.phrase.template.contains("commit"));
            let mut merged = commit.expect("it tells a commit").clone();
            merged.facts = notes_like(run, &merged);
            merged.is_headline = false;
            caption.statements.insert(0, Statement::Event(merged));
        },
    );
}

#[test]
fn a_caption_with_a_crash_and_without_the_restart() {
    let script = "protocol raft\nnodes a b c\nat 100ms crash a\nat 200ms restart a\nrun 1s";
    let is_restart = |frame: &Frame| matches!(frame.step.action, Action::Restart { .. });
    tamper_with_caption(script, is_restart, &[Check::CaptionRepair], |run, caption| {
        let crash = frames(run, is_fault)[0];
        let headline = events(caption).next().expect("it has a headline");
        headline.facts[0] = Fact { frame: crash, at_ms: 100, ..headline.facts[0] };
    });
}

#[test]
fn a_caption_with_a_wrong_count() {
    let is_election = |frame: &Frame| has_note(frame, "BecomesLeader");
    tamper_with_caption(DOUBLE_VOTE, is_election, &[Check::CaptionCount], |_, caption| {
        events(caption).last().expect("it has an event").frequency = Frequency::Times(16);
    });
}

#[test]
fn a_caption_with_another_node_in_its_label() {
    let is_crash = |frame: &Frame| matches!(frame.step.action, Action::Crash { .. });
    tamper_with_caption(VIEW_CHANGE, is_crash, &[Check::CaptionWording], |_, it| it.label = "c crashes".to_owned());
}

#[test]
fn a_caption_with_an_effect_before_its_cause() {
    let script = ELECTION.replace("run 1s", "at 500ms write x=1 to a\nrun 1s");
    let is_commit = |frame: &Frame| has_note(frame, "Commits");
    tamper_with_caption(&script, is_commit, &[Check::CaptionOrder], |_, caption| caption.statements.swap(1, 2));
}

#[test]
fn a_caption_with_a_vote_that_came_too_late_to_count() {
    let is_election = |frame: &Frame| has_note(frame, "BecomesLeader");
    tamper_with_caption(ELECTION, is_election, &[Check::CaptionCause], |run, caption| {
        let vote = events(caption).find(|it| it.phrase.template.contains("~vote for")).expect("it tells a vote");
        vote.facts = notes_like(run, vote);
    });
}

#[test]
fn a_table_that_skips_the_turning_point_is_caught() {
    tamper_with_chain(include_str!("../scenarios/raft/r-vote-once.txt"), &[Check::Tables], |_, explanation| {
        explanation.tables[1].frame += 1;
        explanation.tables[2].since += 1;
    });
}

#[test]
fn a_short_chain_that_hides_a_repair_is_caught() {
    tamper_with_chain(include_str!("../scenarios/paxos/r-adopt-highest.txt"), &[Check::Belief], |_, explanation| {
        explanation.statements.short_lines[0].remarks.clear();
    });
}
