//! Checks that both sides of a conflict have a line. The generator finds them by replaying the property. These checks
//! know some properties instead, and find the steps in the tables.

use std::collections::BTreeSet;

use consensus_lab::node::{Finding, NodeId};
use consensus_lab_api::info::PropertyKind;

use super::Chain;
use crate::report::{Check, Report, Verdict};
use crate::variation::Failure;

/// The id of election safety in Raft, and in a Go solution.
const ONE_LEADER: [&str; 2] = ["election_safety", "one_leader"];
/// The id of the column with a node's vote, in the built-in Raft and in the planted one.
const VOTE_COLUMNS: [&str; 2] = ["voted_for", "vote"];

pub fn check(chain: &Chain, report: &mut Report) {
    let headline = &chain.explanation.headline;
    if let Some(sides) = sides(chain) {
        let absent = sides.iter().find(|node| !chain.steps().any(|step| step.node == Some(**node)));
        let verdict = absent.map_or(Ok(()), |node| Err(format!("no step of {} has a line", chain.history.name(*node))));
        report.add(Check::BothSides, headline, verdict);
    }
    if chain.property().is_some_and(|id| ONE_LEADER.contains(&id)) {
        two_leaders(chain, report);
    }
}

/// The two nodes whose cells show the violation of an invariant, if there are two.
fn sides(chain: &Chain) -> Option<BTreeSet<NodeId>> {
    let Failure::Property(index) = chain.failure else { return None };
    let status = &chain.history.frame(chain.explanation.frame).ok()?.properties[index];
    let Finding::Broken { cells, .. } = &status.finding else { return None };
    let nodes: BTreeSet<NodeId> = cells.iter().map(|(node, _)| *node).collect();
    (chain.run.info().properties[index].kind == PropertyKind::Safety && nodes.len() == 2).then_some(nodes)
}

/// A step in which a node's cell takes a value, or keeps it in a new term.
struct Assignment {
    frame: usize,
    node: NodeId,
    term: String,
    value: String,
}

fn assignments(chain: &Chain, ids: &[&str]) -> Option<Vec<Assignment>> {
    let columns = &chain.run.info().columns;
    let column = columns.iter().position(|column| ids.contains(&column.id))?;
    let term = columns.iter().position(|column| column.id == "term")?;
    let read = |frame, node| {
        let first_value = |column| chain.history.cell(frame, node, column)?.values.into_iter().next();
        first_value(term).zip(first_value(column))
    };
    let mut all = Vec::new();
    for frame in chain.after(0) {
        if let Some(node) = frame.step.node
            && let Some(now) = read(frame.number, node)
            && read(frame.number - 1, node).as_ref() != Some(&now)
        {
            all.push(Assignment { frame: frame.number, node, term: now.0, value: now.1 });
        }
    }
    Some(all)
}

fn two_leaders(chain: &Chain, report: &mut Report) {
    let headline = &chain.explanation.headline;
    let mut elections = assignments(chain, &["role"]).unwrap_or_default();
    elections.retain(|it| it.value == "leader");
    let Some(second) = elections.pop().filter(|it| it.frame == chain.explanation.frame) else { return };
    elections.retain(|it| it.term == second.term && it.node != second.node);
    let frames: Vec<usize> = elections.iter().map(|it| it.frame).collect();
    let first = elections.iter().find(|it| chain.has_line(it.frame));
    let verdict = first.map(drop).ok_or_else(|| format!("the other election, at {frames:?}, has no line"));
    report.add(Check::BothElections, headline, verdict);
    if let Some(verdict) = first.and_then(|first| double_vote(chain, first, &second)) {
        report.add(Check::BothVotes, headline, verdict);
    }
}

/// If a third node has voted for both leaders in their term, both votes of one such node need a line.
fn double_vote(chain: &Chain, first: &Assignment, second: &Assignment) -> Option<Verdict> {
    let mut votes = assignments(chain, &VOTE_COLUMNS)?;
    // The second leader may itself be the node that has voted twice.
    let is_own = |vote: &Assignment| vote.node == second.node && vote.value == chain.history.name(first.node);
    if votes.iter().any(|vote| vote.term == second.term && is_own(vote) && chain.has_line(vote.frame)) {
        return Some(Ok(()));
    }
    votes.retain(|vote| vote.term == second.term && vote.node != first.node && vote.node != second.node);
    let elects = |vote: &&Assignment, election: &Assignment| {
        vote.value == chain.history.name(election.node) && vote.frame < election.frame
    };
    let mut pairs = Vec::new();
    for one in votes.iter().filter(|vote| elects(vote, first)) {
        let others = votes.iter().filter(|vote| vote.node == one.node && elects(vote, second));
        pairs.extend(others.map(|other| [one.frame, other.frame]));
    }
    if pairs.is_empty() {
        return None;
    }
    let is_shown = pairs.iter().any(|pair| pair.iter().all(|frame| chain.has_line(*frame)));
    Some(if is_shown { Ok(()) } else { Err(format!("no pair of votes has lines: {pairs:?}")) })
}
