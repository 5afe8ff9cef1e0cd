//! What nodes show in a column, kept from frame to frame so that a frame costs one look.

use super::diagnostic::shown_text;
use super::expectation::{ARROW, Among, Claim, Expectation, Operator, Who};
use crate::collections::{SortedMap, SortedSet};
use crate::model::Presentation;
use crate::node::NodeId;
use crate::timeline::Cursor;
use crate::view::{Content, Showing};
use crate::world::{Status, Step, World};

/// What is kept of a claim from frame to frame.
#[derive(Clone, Debug, Default)]
pub(super) struct Evaluation {
    /// For each node that runs, whether it shows what is claimed.
    truths: SortedMap<NodeId, bool>,
    true_count: usize,
    /// The frame up to which `truths` is right.
    seen_frame: usize,
    /// Messages that were sent, or notes that were left.
    pub counted: u64,
}

impl Evaluation {
    /// Brings the truths up to this frame: all of them if frames were missed or something came from outside.
    pub fn update<P: Presentation>(
        &mut self,
        here: &Cursor<P>,
        (column, who): (usize, &Who),
        shows: &dyn Fn(&Content) -> bool,
    ) {
        let world = here.world();
        let is_meant = |node: &NodeId| is_meant(who, world, *node);
        let frame = here.position().frame;
        let step = here.step().filter(|_| self.seen_frame + 1 == frame);
        let is_by_itself = |step: &&Step<P>| !step.is_from_outside();
        let truth = |node: NodeId| {
            let node = Some(node).filter(is_meant)?;
            cell(world, node, column).map(|content| shows(&content))
        };
        if let Some(step) = step.filter(is_by_itself) {
            if let Some(node) = step.node {
                let before = self.truths.get(&node).copied().unwrap_or(false);
                let now = truth(node);
                self.true_count = self.true_count + usize::from(now == Some(true)) - usize::from(before);
                match now {
                    Some(now) => self.truths.insert(node, now),
                    None => self.truths.remove(&node),
                };
            }
        } else if self.seen_frame != frame || frame == 0 {
            self.truths = world.roster().ids().filter_map(|node| Some((node, truth(node)?))).collect();
            self.true_count = self.truths.values().filter(|is_true| **is_true).count();
        }
        self.seen_frame = frame;
    }

    /// Whether the claim is true, and the node that shows it best.
    pub fn verdict<P: Presentation>(&self, who: &Who, world: &World<P>) -> (bool, Result<NodeId, String>) {
        let first = |wanted: bool| {
            let found = self.truths.iter().find(|(_, is_true)| **is_true == wanted).map(|(node, _)| *node);
            found.or(self.truths.keys().next().copied()).ok_or_else(|| "no node runs.".to_owned())
        };
        match who {
            Who::Everyone(_) => {
                let is_true = self.true_count == self.truths.len() && !self.truths.is_empty();
                (is_true, first(is_true))
            }
            Who::Nobody(_) => (self.true_count == 0, first(self.true_count != 0)),
            Who::Some(_) => (self.true_count != 0, first(self.true_count != 0)),
            Who::Nodes(names) => {
                let mut example = Err("no node runs.".to_owned());
                for name in names {
                    let node = world.roster().find(name);
                    let is_true = node.and_then(|node| self.truths.get(&node).copied());
                    example = node.filter(|_| is_true.is_some()).ok_or_else(|| format!("{name} does not run."));
                    if is_true != Some(true) {
                        return (false, example);
                    }
                }
                (true, example)
            }
        }
    }
}

/// Whether a claim of these looks at a node at all.
pub(super) fn is_meant<P: Presentation>(who: &Who, world: &World<P>, node: NodeId) -> bool {
    let is_awake = || world.machine(node).is_some_and(|machine| machine.status() == Status::Running);
    who.among() == Among::Running || is_awake()
}

/// What the columns of a protocol may look at in a node; `None` for a node without a state.
pub fn showing<P: Presentation>(world: &World<P>, node: NodeId) -> Option<Showing<'_, P>> {
    showing_as(world, node, world.machine(node)?.state()?)
}

/// The same if the node had this state; `None` for a node that never was.
pub fn showing_as<'a, P: Presentation>(
    world: &'a World<P>,
    node: NodeId,
    state: &'a P::State,
) -> Option<Showing<'a, P>> {
    let disk = world.machine(node)?.disk();
    let (roster, rules, params) = (world.roster(), world.rules(), world.params());
    Some(Showing { me: node, state, disk, roster, rules, params })
}

/// What a node shows in a column; `None` for a node without a state.
pub(super) fn cell<P: Presentation>(world: &World<P>, node: NodeId, column: usize) -> Option<Content> {
    let showing = showing(world, node)?;
    Some(P::cell(&showing, column))
}

/// The cells that contradict an expectation in this world, as nodes and column indices.
pub(crate) fn offending_cells<P: Presentation>(expected: &Expectation, world: &World<P>) -> Vec<(NodeId, usize)> {
    let Claim::Cell { column, who, relation, values } = &expected.claim else { return Vec::new() };
    let is_wanted = matches!(who, Who::Nobody(_)) == expected.is_negated;
    let offends = |node: &NodeId| {
        let is_named =
            !matches!(who, Who::Nodes(names) if !names.iter().any(|name| name == world.roster().name(*node)));
        let content = cell(world, *node, *column).filter(|_| is_named && is_meant(who, world, *node));
        content.is_some_and(|content| compares(*relation, &content, values) != is_wanted)
    };
    world.roster().ids().filter(offends).map(|node| (node, *column)).collect()
}

/// A node's cell in words.
pub(super) fn shown<P: Presentation>(column: usize, node: Result<NodeId, String>, world: &World<P>) -> String {
    let node = match node {
        Ok(node) => node,
        Err(words) => return words,
    };
    let title = P::info(world.rules()).columns.get(column).map_or("?", |column| column.title);
    let text = cell(world, node, column).map_or_else(String::new, |content| content.text);
    format!("{} shows {} in {title}.", world.roster().name(node), shown_text(&text))
}

/// Whether a cell that shows “a b c → a b d” is claimed as “a b c d”: all that are on either side, in any order. Where
/// one side has them all, the claim is about that side alone.
fn is_either(content: &Content, values: &[String]) -> bool {
    let set_of = |values: &[String]| values.iter().cloned().collect::<SortedSet<String>>();
    let sides: Vec<_> = content.values.split(|value| value == ARROW).map(set_of).collect();
    let (claimed, shown) = (set_of(values), sides.iter().flatten().cloned().collect::<SortedSet<String>>());
    sides.len() > 1 && claimed.len() == values.len() && claimed == shown && !sides.contains(&claimed)
}

pub(super) fn compares(relation: Operator, content: &Content, values: &[String]) -> bool {
    // The reader turns `->` into an arrow, but a cell may hold a user's text with the two characters themselves.
    let has_typed_arrow = || content.values.iter().any(|value| value.contains("->"));
    if values.iter().any(|value| value == ARROW) && has_typed_arrow() {
        let typed = |value: &String| if value == ARROW { "->".to_owned() } else { value.clone() };
        return compares(relation, content, &values.iter().map(typed).collect::<Vec<_>>());
    }
    // A cell whose one value has blanks in it, the text of a message say, is meant as a whole.
    let wanted = values.join(" ");
    // What one reads can always be written: “a b c → a b d”, “a b (c)”.
    let is_read = || content.text == wanted;
    let has = |value: &String| content.values.contains(value);
    let numbers = || match (content.values.as_slice(), values) {
        ([shown], [claimed]) => shown.parse::<i64>().ok().zip(claimed.parse::<i64>().ok()),
        _ => None,
    };
    match relation {
        Operator::Is => {
            content.values == values || content.values.join(" ") == wanted || is_read() || is_either(content, values)
        }
        Operator::Has => values.iter().all(has) || content.values.contains(&wanted),
        Operator::Lacks => !values.iter().any(has) && !content.values.contains(&wanted),
        Operator::Starts => {
            let whole = content.values.join(" ");
            whole
                .strip_prefix(&*wanted)
                .is_some_and(|rest| rest.is_empty() || wanted.is_empty() || rest.starts_with(' '))
        }
        Operator::Above => numbers().is_some_and(|(shown, claimed)| shown > claimed),
        Operator::Below => numbers().is_some_and(|(shown, claimed)| shown < claimed),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_under_way_is_claimed_as_it_stands_or_as_all_who_take_part() {
        let words = |text: &str| text.split(' ').map(str::to_owned).collect::<Vec<_>>();
        let is = |shown: &str, claimed: &str| {
            compares(Operator::Is, &Content::text(shown.to_owned(), words(shown)), &words(claimed))
        };
        for claimed in ["a b c → a b d", "a b c d", "d c b a"] {
            assert!(is("a b c → a b d", claimed), "{claimed}");
        }
        for claimed in ["a b c", "a b d", "a b c d e", "a b c d d", "a b d → a b c"] {
            assert!(!is("a b c → a b d", claimed), "{claimed}");
        }
        // Whoever claims all of one side means that the change is over, or has not begun.
        assert!(!is("a b c → a b c d", "a b c d") && !is("a b c d → a b c", "a b c d"));
        // Without an arrow the order counts: a log is no set.
        assert!(!is("a b c d", "d c b a"));
    }

    #[test]
    fn what_starts_a_cell_are_whole_words() {
        let words = |text: &str| text.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
        let starts = |shown: &str, claimed: &str| {
            compares(Operator::Starts, &Content::text(shown.to_owned(), words(shown)), &words(claimed))
        };
        assert!(["", "10", "10 2"].into_iter().all(|claimed| starts("10 2", claimed)));
        assert!(!["1", "10 20", "2", "0"].into_iter().any(|claimed| starts("10 2", claimed)));
    }
}
