//! The faults that stand at a card's frame, as links to draw and in words.

use super::{CardFault, CardNode, TableCard, sides};
use crate::scenario::syntax::parse_action;

/// A link within one side that is cut or loses messages.
#[derive(Clone, Debug, PartialEq)]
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

impl TableCard {
    /// Sets its sides from its rows and cuts, for a card that no lab has planned.
    pub(crate) fn find_sides(&mut self) {
        let count = self.rows.len();
        if self.cuts.is_empty() {
            self.sides = vec![(0..count).collect()];
            return;
        }
        let mut is_cut = vec![false; count * count];
        for cut in &self.cuts {
            if let (Some(from), Some(to)) = (self.row_of(&cut.from), self.row_of(&cut.to)) {
                is_cut[from * count + to] = true;
            }
        }
        self.sides = sides::group(count, &is_cut, &|row| self.rows[row].is_down());
    }

    /// The cut and lossy links between nodes that are up, except those that the divide of a partition stands for.
    pub fn broken_links(&self) -> Vec<BrokenLink> {
        let cuts = self.cuts.iter().map(|cut| (cut.from.clone(), cut.to.clone(), None));
        let lossy = self.active_faults.iter().filter_map(lossy_link).map(|(from, to, loss)| (from, to, Some(loss)));
        let up = |name: &str| self.row_of(name).filter(|row| !self.rows[*row].is_down());
        let mut links: Vec<BrokenLink> = Vec::new();
        for (from, to, loss) in cuts.chain(lossy) {
            let (Some(from), Some(to)) = (up(&from), up(&to)) else { continue };
            if self.are_parted(from, to) {
                continue;
            }
            match links.iter_mut().find(|link| (link.to, link.from) == (from, to) && link.loss == loss) {
                Some(back) => back.is_both_ways = true,
                None => links.push(BrokenLink { from, to, is_both_ways: false, loss }),
            }
        }
        links
    }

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
        let describe = |link: &BrokenLink| {
            let arrow = if link.is_both_ways { '↔' } else { '→' };
            let loss = link.loss.as_ref().map(|loss| format!(" loses {loss}")).unwrap_or_default();
            format!("{} {arrow} {}{loss}", self.rows[link.from].name, self.rows[link.to].name)
        };
        let links = self.broken_links();
        add("Link cut", links.iter().filter(|link| link.loss.is_none()).map(describe).collect(), ", ");
        add("Lossy link", links.iter().filter(|link| link.loss.is_some()).map(describe).collect(), ", ");
        for (title, status) in [("Crashed", "crashed"), ("Paused", "paused")] {
            add(title, names(self.rows.iter().filter(|node| node.status == status)), ", ");
        }
        faults.extend(self.other_faults());
        faults
    }

    /// Those of [`faults`](Self::faults) that nodes, sides and links do not show, such as a slow disk.
    pub fn other_faults(&self) -> Vec<String> {
        let loss = self.network.iter().find(|option| option.id == "loss" && is_positive(&option.value));
        let mut faults = Vec::from_iter(loss.map(|loss| format!("The network loses {} of all messages", loss.value)));
        for fault in &self.active_faults {
            let is_warning = fault.undo.is_empty() && fault.node.is_empty();
            let action = parse_action(&fault.words);
            let is_only_lossy = lossy_link(fault).is_some() && action.settings.len() == 1;
            if !is_warning && action.verb != "every" && !is_only_lossy {
                faults.push(format!("In effect: {}", fault.words));
            }
        }
        faults
    }
}

fn names<'a>(nodes: impl Iterator<Item = &'a CardNode>) -> Vec<String> {
    nodes.map(|node| node.name.clone()).collect()
}

/// The sender, the receiver and the loss of a `link` line that sets one.
fn lossy_link(fault: &CardFault) -> Option<(String, String, String)> {
    let action = parse_action(&fault.words);
    let (_, loss) = action.settings.into_iter().find(|(id, value)| id == "loss" && is_positive(value))?;
    (action.verb == "link").then_some((action.subject, action.target, loss))
}

fn is_positive(share: &str) -> bool {
    share.contains(|digit| ('1'..='9').contains(&digit))
}
