//! The faults that stand at a card's frame, as links to draw and in words.

use serde::{Deserialize, Serialize};

use super::{CardNode, TableCard};
use crate::scenario::syntax::parse_action;
use crate::view::{ActiveFault, Param};

/// A link within one side that is cut or loses messages.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct BrokenLink {
    /// The index of the sender's row.
    pub from: usize,
    /// The index of the receiver's row.
    pub to: usize,
    /// Whether the other direction is the same. It is then not listed.
    pub is_both_ways: bool,
    /// The share of messages that it loses, such as `50%`. `None` if it is cut.
    pub loss: Option<String>,
}

/// `cuts` has the names of a sender and a receiver for each direction that is cut.
pub(super) fn broken_links(card: &TableCard, cuts: &[(&str, &str)], faults: &[ActiveFault]) -> Vec<BrokenLink> {
    let up = |name: &str| card.row_of(name).filter(|row| !card.rows[*row].is_down());
    let mut links: Vec<BrokenLink> = Vec::new();
    let mut add = |from: &str, to: &str, loss: Option<String>| {
        let Some((from, to)) = up(from).zip(up(to)).filter(|(from, to)| !card.are_parted(*from, *to)) else { return };
        match links.iter_mut().find(|link| (link.to, link.from) == (from, to) && link.loss == loss) {
            Some(back) => back.is_both_ways = true,
            None => links.push(BrokenLink { from, to, is_both_ways: false, loss }),
        }
    };
    for (from, to) in cuts {
        add(from, to, None);
    }
    for (from, to, loss) in faults.iter().filter_map(lossy_link) {
        add(&from, &to, Some(loss));
    }
    links
}

/// The faults that nodes, sides and links do not show.
pub(super) fn others(active: &[ActiveFault], network: &[Param]) -> Vec<String> {
    let loss = network.iter().find(|option| option.id == "loss" && is_positive(&option.value));
    let mut faults = Vec::from_iter(loss.map(|loss| format!("The network loses {} of all messages", loss.value)));
    for fault in active {
        let is_warning = fault.undo.is_empty() && fault.node.is_empty();
        let action = parse_action(&fault.words);
        let is_only_lossy = lossy_link(fault).is_some() && action.settings.len() == 1;
        if !is_warning && action.verb != "every" && !is_only_lossy {
            faults.push(format!("In effect: {}", fault.words));
        }
    }
    faults
}

impl TableCard {
    /// A description of each active fault, without a full stop: `Partition: a, b | c`, `Link cut: a → b`, `Crashed: c`.
    pub fn faults(&self) -> Vec<String> {
        let mut faults = Vec::new();
        let mut add = |title: &str, items: Vec<String>, separator: &str| {
            if !items.is_empty() {
                faults.push(format!("{title}: {}", items.join(separator)));
            }
        };
        let is_there = |row: &&usize| self.rows.get(**row).is_none_or(|row| row.status != "left");
        let side = |side: &Vec<usize>| {
            let rows = Vec::from_iter(side.iter().filter(is_there));
            (!rows.is_empty()).then(|| names(rows.into_iter().filter_map(|row| self.rows.get(*row))).join(", "))
        };
        let sides: Vec<String> = self.sides.iter().filter_map(side).collect();
        if sides.len() > 1 {
            add("Partition", sides, " | ");
        }
        let name = |row: usize| self.rows.get(row).map_or("", |row| &row.name);
        let describe = |link: &BrokenLink| {
            let arrow = if link.is_both_ways { '↔' } else { '→' };
            let loss = link.loss.as_ref().map(|loss| format!(" loses {loss}")).unwrap_or_default();
            format!("{} {arrow} {}{loss}", name(link.from), name(link.to))
        };
        let links = &self.broken_links;
        add("Link cut", links.iter().filter(|link| link.loss.is_none()).map(describe).collect(), ", ");
        add("Lossy link", links.iter().filter(|link| link.loss.is_some()).map(describe).collect(), ", ");
        for (title, status) in [("Crashed", "crashed"), ("Paused", "paused")] {
            add(title, names(self.rows.iter().filter(|node| node.status == status)), ", ");
        }
        faults.extend(self.other_faults.iter().cloned());
        faults
    }
}

fn names<'a>(nodes: impl Iterator<Item = &'a CardNode>) -> Vec<String> {
    nodes.map(|node| node.name.clone()).collect()
}

/// The sender, the receiver and the loss of a `link` line that sets one.
fn lossy_link(fault: &ActiveFault) -> Option<(String, String, String)> {
    let action = parse_action(&fault.words);
    let (_, loss) = action.settings.into_iter().find(|(id, value)| id == "loss" && is_positive(value))?;
    (action.verb == "link").then_some((action.subject, action.target, loss))
}

fn is_positive(share: &str) -> bool {
    share.contains(|digit| ('1'..='9').contains(&digit))
}
