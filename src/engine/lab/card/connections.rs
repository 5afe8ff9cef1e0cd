//! The lines between the nodes of a card: the protocol's connections, and the tree of a broadcast.

use super::{CardConnection, ConnectionLook, frame_at, is_down};
use crate::lab::{Lab, Unit};
use crate::view::{DiagramBody, Frame, TreeNode};

/// With more nodes than this, a picture has no room for closed connections.
const CLOSED_NODES_MAX: usize = 9;
/// With more connections, only those that are opening or faulty are drawn.
const CONNECTIONS_MAX: usize = 300;
/// Where to look for connections that have closed, as shares of the time since the previous table.
const LOOKBACKS: [f64; 2] = [0.5, 0.9];

/// The connections between the nodes of `frame` that are up at frame `at`. A half-open one counts as opening.
pub(super) fn present(lab: &mut dyn Lab, relation: &str, frame: &Frame, at: usize) -> Vec<CardConnection> {
    let Ok(grid) = lab.grid(relation, Some(at), Some(at)) else { return Vec::new() };
    let row_of = |place: usize| {
        let node = grid.nodes.get(place).filter(|node| !is_down(node.status))?;
        frame.rows.iter().position(|row| row.node == node.node)
    };
    let end = |from: usize, to: usize| Some(&grid.pairs.get(from)?.get(to)?.pair).filter(|pair| pair.holds);
    let mut lines = Vec::new();
    for one in 0..grid.nodes.len() {
        for other in 0..one {
            let tones: Vec<&str> = [end(one, other), end(other, one)].iter().flatten().map(|pair| pair.tone).collect();
            let look = match tones.len() {
                0 => continue,
                _ if tones.contains(&"bad") => ConnectionLook::Faulty,
                2 if !tones.contains(&"joining") => ConnectionLook::Open,
                _ => ConnectionLook::Opening,
            };
            if let (Some(a), Some(b)) = (row_of(one), row_of(other)) {
                lines.push(CardConnection { a, b, look });
            }
        }
    }
    if lines.len() > CONNECTIONS_MAX {
        lines.retain(|line| line.look != ConnectionLook::Open);
    }
    lines
}

/// Adds the connections that were open at or since the previous table, and are gone.
pub(super) fn add_closed(lab: &mut dyn Lab, relation: &str, frame: &Frame, lines: &mut Vec<CardConnection>) {
    if frame.rows.len() > CLOSED_NODES_MAX {
        return;
    }
    let since_ms = frame_at(lab, frame.since, frame.since).time_ms;
    let between =
        LOOKBACKS.map(|share| lab.frame_at((since_ms + share * (frame.time_ms - since_ms)) as u64, Unit::All));
    let between = between.into_iter().filter(|at| *at > frame.since && *at < frame.frame);
    for at in [frame.since].into_iter().chain(between) {
        for CardConnection { a, b, look } in present(lab, relation, frame, at) {
            if look == ConnectionLook::Open && lines.iter().all(|line| (line.a, line.b) != (a, b)) {
                lines.push(CardConnection { a, b, look: ConnectionLook::Closed });
            }
        }
    }
}

/// The title and the nodes of the protocol's first tree at the lab's frame.
pub(super) fn tree(lab: &mut dyn Lab) -> Option<(String, Vec<TreeNode>)> {
    lab.diagrams().into_iter().find_map(|diagram| match diagram.body {
        DiagramBody::Tree { nodes } => Some((diagram.title, nodes)),
        _ => None,
    })
}

/// The edges of a tree between the nodes that are up.
pub(super) fn edges(nodes: &[TreeNode], frame: &Frame) -> Vec<CardConnection> {
    let up = |name: &str| frame.rows.iter().position(|row| row.name == name && !is_down(row.status));
    let edges = nodes.iter().filter_map(|node| {
        let look = if node.is_reached { ConnectionLook::Tree } else { ConnectionLook::Opening };
        Some(CardConnection { a: up(node.parent.as_deref()?)?, b: up(&node.name)?, look })
    });
    edges.collect()
}

/// Where traffic goes through a hub, the other open connections are idle, and the line to a hub that is down is lost.
/// Without `lines` the protocol has no connections, and each node gets one to its hub.
pub(super) fn through_hubs(lines: Option<&[CardConnection]>, frame: &Frame, columns: &[usize]) -> Vec<CardConnection> {
    let is_up = |row: usize| !is_down(frame.rows[row].status);
    let hub_of = |row: usize| {
        let mut names = columns.iter().filter_map(|column| frame.rows[row].cells.get(*column)?.values.first());
        names.find_map(|name| frame.rows.iter().position(|row| row.name == *name))
    };
    let mut all = Vec::new();
    for a in (0..frame.rows.len()).filter(|row| is_up(*row)) {
        match hub_of(a) {
            Some(b) if !is_up(b) => all.push(CardConnection { a, b, look: ConnectionLook::Lost }),
            Some(b) if lines.is_none() && a != b => all.push(CardConnection { a, b, look: ConnectionLook::Open }),
            _ => {}
        }
    }
    for line in lines.into_iter().flatten().filter(|line| is_up(line.a) && is_up(line.b)) {
        let is_used = hub_of(line.a) == Some(line.b) || hub_of(line.b) == Some(line.a);
        let look = if line.look == ConnectionLook::Open && !is_used { ConnectionLook::Idle } else { line.look };
        all.push(CardConnection { look, ..*line });
    }
    all
}
