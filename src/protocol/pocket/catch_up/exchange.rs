//! Sends and handles summaries. They are not requests, so an answer counts however late it is.

use std::sync::Arc;

use super::{Urgency, exists};
use crate::net::note::BroadcastNote;
use crate::net::{Act, Acts, Net, QueuedWrite, WriteReason};
use crate::node::NodeId;
use crate::socket::Env;
use crate::wire::domain_message::{BroadcastId, TEXT_CHARS_MAX};
use crate::wire::summary::Summary;

/// Maximum number of broadcasts in one summary. With ASCII texts it then fits into a chunk of the default size.
const BATCH_MAX: usize = 12;

impl Net {
    /// Takes what is new in a peer's summary, and answers with what the peer lacks.
    pub(crate) fn handle_summary(&mut self, env: &Env<'_>, from: NodeId, theirs: &Summary, acts: &mut Acts) {
        let has_new_members = self.learn_members(env, theirs.members.as_deref().unwrap_or_default(), acts);
        self.learn_from(env, from, theirs, acts);
        self.mark_up_to_date(from, acts);
        let archive = &self.catch_up.archive;
        let missing = theirs.inventory.iter().flat_map(|inventory| archive.missing_from(inventory));
        let mut mine = self.summary(env, missing.take(BATCH_MAX).cloned().collect());
        mine.wants_answer = has_news(&mine, theirs);
        let is_up_to_date = !mine.wants_answer;
        acts.push(Act::from(BroadcastNote::ComparesSummary { from, is_up_to_date }));
        if has_new_members {
            // A sender that knows as much as this node informs the peers that it tracks.
            let is_informed = |peer: &NodeId| *peer == from || (is_up_to_date && theirs.tracked.contains(peer));
            for peer in self.neighbours(env).into_iter().filter(|peer| !is_informed(peer)) {
                self.doubt(env, peer, Urgency::Soon, acts);
            }
        }
        if mine.wants_answer {
            self.await_answer(env, from, acts);
        }
        if mine.wants_answer || theirs.wants_answer {
            self.send_summary(env, from, &mine, acts);
        }
    }

    /// Begins an exchange.
    pub(super) fn ask_for_summary(&mut self, env: &Env<'_>, to: NodeId, acts: &mut Acts) {
        acts.push(Act::from(BroadcastNote::AsksForSummary { to }));
        let summary = self.summary(env, Vec::new());
        self.send_summary(env, to, &summary, acts);
    }

    fn learn_from(&mut self, env: &Env<'_>, from: NodeId, theirs: &Summary, acts: &mut Acts) {
        let mut has_learned = false;
        for (id, text) in theirs.broadcasts.iter().take(BATCH_MAX) {
            if text.chars().count() <= TEXT_CHARS_MAX && self.archive(env, *id, text, acts) {
                self.deliver_missed(env, from, *id, text, acts);
                has_learned = true;
            }
        }
        if has_learned {
            self.doubt_neighbours(env, Urgency::Soon, acts);
        }
        for &peer in &theirs.silent {
            if exists(env, peer) && !self.catch_up.peers.contains_key(&peer) {
                self.doubt(env, peer, Urgency::Soon, acts);
            }
        }
    }

    fn summary(&self, env: &Env<'_>, broadcasts: Vec<(BroadcastId, Arc<str>)>) -> Summary {
        let is_started = |node: &NodeId| exists(env, *node);
        Summary {
            wants_answer: true,
            members: self.grows_ring(env).then(|| self.ring(env).into_iter().filter(is_started).collect()),
            inventory: env.rules.catches_up().then(|| self.catch_up.archive.inventory()),
            broadcasts,
            silent: self.silent_peers().filter(is_started).collect(),
            tracked: self.catch_up.peers.keys().copied().collect(),
        }
    }

    fn send_summary(&mut self, env: &Env<'_>, to: NodeId, summary: &Summary, acts: &mut Acts) {
        let write = QueuedWrite::raw(summary.to_bytes(), Some(WriteReason::Summary));
        self.submit(env, to, QueuedWrite { is_domain: true, ..write }, acts);
    }
}

/// Whether `mine` tells the sender of `theirs` anything.
fn has_news(mine: &Summary, theirs: &Summary) -> bool {
    let exceeds = |ours: &[NodeId], others: &[NodeId]| ours.iter().any(|node| !others.contains(node));
    let members = mine.members.as_ref().zip(theirs.members.as_ref());
    !mine.broadcasts.is_empty()
        || members.is_some_and(|(ours, others)| exceeds(ours, others))
        || exceeds(&mine.silent, &theirs.tracked)
}
