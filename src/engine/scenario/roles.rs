//! Roles as the targets of actions: `crash leader`, `write x=1 to follower`.
//!
//! The parser accepts a role wherever an action takes a node, and records where it did. When the action runs, those
//! words are replaced by the names of the nodes that have the roles then, and the line is parsed again. So the history
//! and exported scripts keep the role, and a branch resolves it for itself.

use super::diagnostic::{Diagnostic, quoted};
use super::evaluation::showing;
use super::lexer::Line;
use super::vocabulary::{ROLE_COLUMN, Vocabulary};
use crate::info::ProtocolInfo;
use crate::model::Presentation;
use crate::node::NodeId;
use crate::world::{Status, World};

/// The most nodes that an error names.
const NAMED_MAX: usize = 5;

/// How to choose among several nodes with the same role.
#[derive(Clone, Copy)]
pub(super) enum Choice {
    /// The first one that the line does not name yet. Several nodes with a unique role are an error.
    First,
    /// Round robin, for the n-th request of a workload, counted from 0. A real client may reach a deposed leader too.
    Turn(usize),
}

/// A copy of the line in which the words at the columns `roles` are replaced by names of nodes.
///
/// # Errors
/// No node has a role, or the choice is ambiguous.
pub(super) fn bind<'a, P: Presentation>(
    world: &'a World<P>,
    vocabulary: &Vocabulary,
    line: &Line<'a>,
    roles: &[u32],
    choice: Choice,
) -> Result<Line<'a>, Diagnostic> {
    let preferred = if line.words[0].text == "resume" { Status::Paused } else { Status::Running };
    let mut bound = line.clone();
    for (index, word) in line.words.iter().enumerate().filter(|(_, word)| roles.contains(&word.column)) {
        let names = holders(world, vocabulary, word.text, preferred);
        let is_unique = vocabulary.role(word.text).is_some_and(|role| role.is_unique);
        let first = match choice {
            _ if names.is_empty() && vocabulary.role(word.text).is_none() => {
                let message = format!("No node has the name or, at this moment, the role {}.", quoted(word.text));
                let nodes = world.roster().ids().map(|node| world.roster().name(node));
                return Err(line.wrong(*word, message, nodes.chain(vocabulary.roles.iter().map(|role| role.word))));
            }
            _ if names.is_empty() => {
                let has_crashed = world.machines().any(|(_, machine)| machine.status() == Status::Crashed);
                let hint = if has_crashed { " A crashed node has no role." } else { "" };
                let message = format!("No node has the role {} at this moment.{hint}", quoted(word.text));
                return Err(line.diagnose(Some(*word), message));
            }
            Choice::First if is_unique && names.len() > 1 => {
                let (role, listed) = (quoted(word.text), names[..names.len().min(NAMED_MAX)].join(", "));
                let more = if names.len() > NAMED_MAX { ", …" } else { "" };
                let message = format!("Several nodes have the role {role} ({listed}{more}): name one of them.");
                return Err(line.diagnose(Some(*word), message));
            }
            Choice::First => 0,
            Choice::Turn(turn) => turn % names.len(),
        };
        let is_new = |name: &&&str| bound.words.iter().all(|word| word.text != **name);
        bound.words[index].text = names[first..].iter().chain(&names).find(is_new).unwrap_or(&names[first]);
    }
    Ok(bound)
}

/// The name of the node with a role, if there is exactly one.
pub(crate) fn only_holder<'w, P: Presentation>(
    world: &'w World<P>,
    info: &ProtocolInfo,
    role: &str,
) -> Option<&'w str> {
    match holders(world, &Vocabulary::of(info), role, Status::Running)[..] {
        [name] => Some(name),
        _ => None,
    }
}

/// The names of the nodes with a role, in the order of the table: those with the preferred status, if there are any.
fn holders<'w, P: Presentation>(
    world: &'w World<P>,
    vocabulary: &Vocabulary,
    role: &str,
    preferred: Status,
) -> Vec<&'w str> {
    let Some(column) = vocabulary.columns.iter().position(|id| *id == ROLE_COLUMN) else { return Vec::new() };
    let has_role = |node: NodeId| {
        showing(world, node).is_some_and(|shown| P::cell(&shown, column).values.iter().any(|value| value == role))
    };
    let (mut first, mut others) = (Vec::new(), Vec::new());
    for (node, machine) in world.machines().filter(|(node, _)| has_role(*node)) {
        if machine.status() == preferred { &mut first } else { &mut others }.push(world.roster().name(node));
    }
    if first.is_empty() { others } else { first }
}
