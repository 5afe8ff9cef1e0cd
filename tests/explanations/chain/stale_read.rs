//! Checks the chain of a stale read: it shows an operation that the read contradicts, and if it shows a write of the
//! value that was read, the reader can have got that one. Only histories of plain reads and writes are understood.

use consensus_lab::node::{Answer, Event, NodeId};
use consensus_lab_api::erased::{Erased, Value};
use consensus_lab_api::model::Presentation;

use super::Chain;
use crate::report::{Check, Report, Verdict};

const PROPERTIES: [&str; 2] = ["linearizability", "linearizable"];

struct Operation {
    request: Value,
    node: NodeId,
    /// Empty if there is only one register.
    key: String,
    is_read: bool,
    /// What it writes, or what it has read.
    value: String,
    asked: usize,
    answered: Option<usize>,
    is_done: bool,
}

pub fn check(chain: &Chain, report: &mut Report) {
    if !chain.property().is_some_and(|id| PROPERTIES.contains(&id)) {
        return;
    }
    let Some(mut operations) = operations(chain) else { return };
    let is_failing = |it: &Operation| it.is_read && it.is_done && it.answered == Some(chain.explanation.frame);
    let Some(index) = operations.iter().position(is_failing) else { return };
    let read = operations.remove(index);
    operations.retain(|it| it.key == read.key);
    report.add(Check::StaleRead, &chain.explanation.headline, stale_read(chain, &read, &operations));
}

/// The reads and writes up to the failure; `None` if another request changes a value.
fn operations(chain: &Chain) -> Option<Vec<Operation>> {
    let mut all: Vec<Operation> = Vec::new();
    for frame in chain.after(0) {
        let Some(node) = frame.step.node else { continue };
        if let Some(Event::Request(request)) = &frame.step.event {
            let text = Erased::write_request(request, frame.world.roster());
            let mut words = text.split(' ');
            let (verb, operand) = (words.next()?, words.next().unwrap_or_default());
            let (key, value) = match verb {
                "read" => (operand, ""),
                "write" if !operand.contains("+=") => operand.split_once('=').unwrap_or(("", operand)),
                _ if verb == "write" || Erased::key_of(request).is_some() => return None,
                _ => continue,
            };
            all.push(Operation {
                request: request.clone(),
                node,
                key: key.to_owned(),
                is_read: verb == "read",
                value: value.to_owned(),
                asked: frame.number,
                answered: None,
                is_done: false,
            });
        }
        for (request, answer) in &frame.step.replies {
            let is_open = |it: &&mut Operation| it.node == node && it.request == *request && it.answered.is_none();
            let Some(operation) = all.iter_mut().find(is_open) else { continue };
            operation.answered = Some(frame.number);
            if let Answer::Done(result) = answer {
                operation.is_done = true;
                if operation.is_read {
                    operation.value.clone_from(result);
                }
            }
        }
    }
    Some(all)
}

fn stale_read(chain: &Chain, read: &Operation, others: &[Operation]) -> Verdict {
    let has_line = |it: &&Operation| chain.has_line(it.asked) || it.answered.is_some_and(|it| chain.has_line(it));
    let asked = |operations: &[&Operation]| operations.iter().map(|it| it.asked).collect::<Vec<_>>();
    let same: Vec<&Operation> = others.iter().filter(|it| !it.is_read && it.value == read.value).collect();
    let sources: Vec<&Operation> = same.iter().copied().filter(|write| reaches(chain, write, read.node)).collect();
    ensure!(
        sources.is_empty() || !same.iter().any(has_line) || sources.iter().any(has_line),
        "it shows a write of {} that the reader never got; it got one of the frames {:?}",
        read.value,
        asked(&sources)
    );

    let written = same.first().map_or(0, |write| write.asked);
    let is_contradicted = |it: &&Operation| {
        it.is_done && it.value != read.value && it.answered.is_some_and(|frame| written < frame && frame < read.asked)
    };
    let contradicted: Vec<&Operation> = others.iter().filter(is_contradicted).collect();
    ensure!(
        contradicted.is_empty() || contradicted.iter().any(has_line),
        "none of the operations that the read contradicts has a line; they begin at the frames {:?}",
        asked(&contradicted)
    );
    Ok(())
}

/// Whether messages lead from a write to the reader by the failure: Lamport's happened-before.
fn reaches(chain: &Chain, write: &Operation, reader: NodeId) -> bool {
    let mut knows_since = vec![(write.node, write.asked)];
    for frame in chain.after(write.asked) {
        if let Some(envelope) = frame.received()
            && knows_since.iter().any(|&(node, since)| node == envelope.from && since <= envelope.sent_frame as usize)
            && knows_since.iter().all(|&(node, _)| node != envelope.to)
        {
            knows_since.push((envelope.to, frame.number));
        }
    }
    knows_since.iter().any(|&(node, _)| node == reader)
}
