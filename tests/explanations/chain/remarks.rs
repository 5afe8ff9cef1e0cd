//! Checks the remarks about the failing run itself: messages, counts, the ends of faults and warnings.

use consensus_lab::node::{Importance, NodeId};
use consensus_lab_api::erased::{Erased, Value};
use consensus_lab_api::model::Model;
use consensus_lab_engine::lab::chain_statement::{Line, Remark};
use consensus_lab_engine::scenario::config_warnings;
use consensus_lab_sim::network::{Cause, Envelope};

use super::Chain;
use crate::faults::endings;
use crate::history::{Frame, Trigger, kind_of};
use crate::report::{Check, Report, Verdict};

pub fn check(chain: &Chain, report: &mut Report) {
    for (line, event) in chain.lines() {
        for remark in &line.remarks {
            let check = match remark {
                Remark::Forced => Check::Step,
                Remark::SentEarlier { .. } => Check::SentEarlier,
                Remark::Lost { .. } => Check::Lost,
                Remark::Ends { .. } => Check::Ends,
                Remark::Repeats { .. } => Check::Repeats,
                Remark::NeverArrive { .. } => Check::NeverArrive,
                Remark::Warning(_) => Check::Warning,
                // `counterfactual` checks these.
                Remark::Awaited { .. } | Remark::Instead { .. } => continue,
            };
            report.add(check, &event.text, verify(chain, line, remark).map_err(|why| format!("{why}: {remark:?}")));
        }
    }
}

/// The step of a line that a remark is about.
pub fn own_frame<'a>(chain: &Chain<'a>, line: &Line, frame: usize) -> Result<&'a Frame, String> {
    ensure!(line.steps().iter().any(|step| step.frame == frame), "frame {frame} is not one of the line's");
    chain.history.frame(frame)
}

fn verify(chain: &Chain, line: &Line, remark: &Remark) -> Verdict {
    match *remark {
        Remark::Forced => {
            for step in line.steps() {
                let is_timer = matches!(own_frame(chain, line, step.frame)?.trigger(), Trigger::Timer(_));
                ensure!(is_timer && chain.run.is_scripted(step.frame), "frame {} is no forced timeout", step.frame);
            }
        }
        Remark::SentEarlier { frame, kind, from, sent_frame, sent_ms } => {
            let received = own_frame(chain, line, frame)?.received();
            let found = received.map(|it| (kind_of(it), it.from, it.sent_frame as usize, it.sent_ms));
            ensure!(found == Some((kind, from, sent_frame, sent_ms)), "the step handles {found:?}");
        }
        Remark::Lost { frame, kind, ref to } => {
            let sender = own_frame(chain, line, frame)?;
            ensure!(!to.is_empty(), "it names no receiver");
            for receiver in to {
                lost(chain, sender, kind, *receiver)?;
            }
        }
        Remark::Ends { frame, end_frame, end_ms, is_partial } => {
            ends(chain, line, own_frame(chain, line, frame)?, end_frame, is_partial)?;
            has_time(chain, end_frame, end_ms)?;
        }
        Remark::Repeats { frame, count, last_frame, last_ms, is_identical } => {
            let found = repeats(chain, own_frame(chain, line, frame)?, is_identical)?;
            ensure!(found.len() == count, "it happens {} more times", found.len());
            let term = |frame: &Frame| frame.step.key_fields.1.map(|fields| fields.term);
            let first_term = term(own_frame(chain, line, frame)?);
            let mut repeated = chain.after(frame).iter().filter(|later| found.contains(&later.number));
            ensure!(!is_identical || repeated.all(|later| term(later) == first_term), "the repeats are in other terms");
            ensure!(found.last() == Some(&last_frame), "the last is at frame {:?}", found.last());
            has_time(chain, last_frame, last_ms)?;
        }
        Remark::NeverArrive { kind, from, to, cause, count, first_frame, first_ms } => {
            let fates = Fates::of(chain, &|it| {
                (kind_of(it), it.from, it.to) == (kind, from, to) && it.sent_frame as usize >= first_frame
            });
            ensure!(fates.arrivals.is_empty(), "such messages arrive at the frames {:?}", fates.arrivals);
            let found = fates.losses.iter().filter(|it| **it == cause).count();
            ensure!(found == count && count > 0, "{found} are lost for this cause");
            has_time(chain, first_frame, first_ms)?;
        }
        Remark::Warning(ref warning) => {
            let warnings = config_warnings(chain.history.world(chain.explanation.frame));
            ensure!(warnings.contains(warning), "the warnings are {warnings:?}");
        }
        Remark::Awaited { .. } | Remark::Instead { .. } => {}
    }
    Ok(())
}

fn has_time(chain: &Chain, frame: usize, at_ms: u64) -> Verdict {
    let found_ms = chain.history.frame(frame)?.step.at_ms;
    ensure!(found_ms == at_ms, "frame {frame} is at {found_ms} ms");
    Ok(())
}

/// What has become of some messages by the failure.
struct Fates {
    arrivals: Vec<usize>,
    losses: Vec<Cause>,
    in_flight: usize,
}

impl Fates {
    fn of(chain: &Chain, is_meant: &dyn Fn(&Envelope<Value>) -> bool) -> Self {
        let frames = chain.after(0);
        let losses = frames.iter().flat_map(|frame| &frame.step.lost).filter(|(envelope, _)| is_meant(envelope));
        let network = chain.history.world(chain.explanation.frame).network();
        Self {
            arrivals: frames.iter().filter(|it| it.received().is_some_and(is_meant)).map(|it| it.number).collect(),
            losses: losses.map(|(_, cause)| *cause).collect(),
            in_flight: network.envelopes().filter(|envelope| is_meant(envelope)).count(),
        }
    }
}

fn lost(chain: &Chain, sender: &Frame, kind: &str, to: NodeId) -> Verdict {
    let fates = Fates::of(chain, &|it| {
        (kind_of(it), Some(it.from), it.to, it.sent_frame) == (kind, sender.step.node, to, sender.step.frame)
    });
    ensure!(fates.arrivals.is_empty(), "it arrives at the frames {:?}", fates.arrivals);
    ensure!(fates.in_flight == 0, "one to {to:?} is still in flight");
    ensure!(!fates.losses.is_empty(), "none to {to:?} is lost");
    Ok(())
}

fn ends(chain: &Chain, line: &Line, fault: &Frame, end_frame: usize, is_partial: bool) -> Verdict {
    ensure!(end_frame <= chain.explanation.frame, "that is after the failure");
    ensure!(!chain.has_line(end_frame), "that step has a line");
    let endings = endings(chain.history, fault, end_frame);
    let Some((last, earlier)) = endings.split_last().filter(|(last, _)| last.frame.number == end_frame) else {
        return Err("that step ends nothing of this fault".to_owned());
    };
    ensure!(last.is_partial == is_partial, "it ends {} of the fault", if last.is_partial { "a part" } else { "all" });
    for number in earlier.iter().map(|ending| ending.frame.number) {
        let is_remarked = |it: &Remark| matches!(it, Remark::Ends { end_frame, .. } if *end_frame == number);
        if line.remarks.iter().any(is_remarked) {
            // From here on, the line claims only that some of the fault is in force.
            break;
        }
        ensure!(chain.has_line(number), "frame {number} ends a part earlier");
    }
    Ok(())
}

fn notable(frame: &Frame) -> Vec<&Value> {
    frame.step.notes.iter().filter(|note| Erased::importance(note) != Some(Importance::Trivial)).collect()
}

/// The later frames in which the node handles the same timer or kind of message.
fn repeats(chain: &Chain, first: &Frame, is_identical: bool) -> Result<Vec<usize>, String> {
    let trigger = first.trigger();
    ensure!(matches!(trigger, Trigger::Timer(_) | Trigger::Message { .. }), "the step handles no timer or message");
    let sent = first.sent();
    let is_repeat = |frame: &&Frame| {
        frame.step.node == first.step.node
            && frame.trigger() == trigger
            && (!is_identical || (notable(frame) == notable(first) && frame.sent() == sent))
    };
    Ok(chain.after(first.number).iter().filter(is_repeat).map(|frame| frame.number).collect())
}
