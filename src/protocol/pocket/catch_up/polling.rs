//! Which peers a node asks for their summary, and when. Times are in periods, which last 3.2 s by default.

use serde::{Deserialize, Serialize};

use crate::net::NetTimer;
use crate::net::{Act, Acts, Net, NetStatus, Pooled};
use crate::node::{Delay, NodeId};
use crate::socket::Env;

/// A period is as long as the first four waits between offers, which repair most losses.
const CLEAN_UPS_PER_PERIOD: u32 = 16;
/// The wait for a silent peer doubles up to this many periods.
const WAIT_PERIODS_MAX: u32 = 4;
/// With more silent peers than this, the waits grow in proportion, so a node's rate of dials is bounded.
const POLLS_PER_WAIT_MAX: usize = 8;
/// A node stops asking this long after its latest news: an hour by default.
const SILENT_PERIODS_MAX: u32 = 1_125;

/// What a node knows of a peer since its archive last grew.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum PeerStatus {
    UpToDate,
    /// It will be asked when its timer fires.
    Doubted(Urgency),
    Asked,
    /// It has not answered for this many periods.
    Silent(u32),
    /// It is silent, and no longer asked.
    GivenUp,
}

/// When to ask a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Urgency {
    /// After the clean-up time.
    Soon,
    /// After a period.
    Later,
}

impl Net {
    /// Plans to ask a peer, unless that is under way.
    pub(super) fn doubt(&mut self, env: &Env<'_>, peer: NodeId, urgency: Urgency, acts: &mut Acts) {
        let is_due = match self.catch_up.peers.get(&peer) {
            None | Some(PeerStatus::UpToDate) => true,
            Some(PeerStatus::Doubted(Urgency::Later)) => urgency == Urgency::Soon,
            Some(_) => false,
        };
        if is_due && peer != env.me && self.may_poll(env) {
            let wait_ms = if urgency == Urgency::Soon { env.params.limits.clean_up_ms } else { period_ms(env) };
            self.plan_poll(peer, PeerStatus::Doubted(urgency), wait_ms, acts);
        }
    }

    pub(super) fn doubt_neighbours(&mut self, env: &Env<'_>, urgency: Urgency, acts: &mut Acts) {
        for peer in self.neighbours(env) {
            self.doubt(env, peer, urgency, acts);
        }
    }

    /// The nearest node on each side that is not silent.
    pub(super) fn neighbours(&self, env: &Env<'_>) -> Vec<NodeId> {
        let mut others = self.ring(env);
        others.retain(|node| *node != env.me && !self.is_silent(*node));
        others.first().into_iter().chain(others.last()).copied().collect()
    }

    /// Handles the growth of the archive: no peer is known to be up to date, and the silent ones are reported again.
    pub(super) fn outdate_peers(&mut self, env: &Env<'_>, acts: &mut Acts) {
        self.catch_up.peers.retain(|_, status| *status != PeerStatus::UpToDate);
        for (peer, status) in self.catch_up.peers.iter_mut() {
            match *status {
                PeerStatus::Silent(periods) => *status = PeerStatus::Silent(periods.min(WAIT_PERIODS_MAX)),
                PeerStatus::GivenUp => {
                    *status = PeerStatus::Silent(WAIT_PERIODS_MAX);
                    acts.push(Act::SetTimer(NetTimer::Poll(*peer), Delay::exactly(period_ms(env))));
                }
                _ => {}
            }
        }
        if self.silent_peers().next().is_some() {
            self.doubt_neighbours(env, Urgency::Later, acts);
        }
    }

    /// Handles a peer's timer.
    pub(crate) fn poll(&mut self, env: &Env<'_>, peer: NodeId, acts: &mut Acts) {
        if !self.may_poll(env) {
            self.catch_up.peers.remove(&peer);
            return;
        }
        match self.catch_up.peers.get(&peer).copied() {
            None | Some(PeerStatus::UpToDate | PeerStatus::GivenUp) => return,
            Some(PeerStatus::Doubted(_)) => self.await_answer(env, peer, acts),
            Some(PeerStatus::Asked) => {
                self.back_off(env, peer, 1, acts);
                self.doubt_neighbours(env, Urgency::Soon, acts);
            }
            Some(PeerStatus::Silent(SILENT_PERIODS_MAX..)) => _ = self.catch_up.peers.insert(peer, PeerStatus::GivenUp),
            Some(PeerStatus::Silent(periods)) => self.back_off(env, peer, periods, acts),
        }
        if !self.has_queued_summary(peer) {
            self.ask_for_summary(env, peer, acts);
        }
    }

    /// Ends the backoff of a silent peer to which a socket has opened.
    pub(super) fn poll_if_back(&mut self, env: &Env<'_>, peer: NodeId, acts: &mut Acts) {
        if self.is_silent(peer) && !self.has_queued_summary(peer) {
            self.plan_poll(peer, PeerStatus::Silent(1), env.params.limits.clean_up_ms, acts);
        }
    }

    /// A peer that sends anything is not silent, even if its answer was lost. Its timer asks it again.
    pub(crate) fn hear_from(&mut self, peer: NodeId) {
        if let Some(status @ (PeerStatus::Asked | PeerStatus::Silent(_))) = self.catch_up.peers.get_mut(&peer) {
            *status = PeerStatus::Doubted(Urgency::Later);
        }
    }

    pub(super) fn await_answer(&mut self, env: &Env<'_>, peer: NodeId, acts: &mut Acts) {
        self.plan_poll(peer, PeerStatus::Asked, period_ms(env), acts);
    }

    pub(super) fn mark_up_to_date(&mut self, peer: NodeId, acts: &mut Acts) {
        self.catch_up.peers.insert(peer, PeerStatus::UpToDate);
        acts.push(Act::CancelTimer(NetTimer::Poll(peer)));
    }

    pub(super) fn silent_peers(&self) -> impl Iterator<Item = NodeId> {
        self.catch_up.peers.keys().copied().filter(|peer| self.is_silent(*peer))
    }

    fn is_silent(&self, peer: NodeId) -> bool {
        matches!(self.catch_up.peers.get(&peer), Some(PeerStatus::Silent(_) | PeerStatus::GivenUp))
    }

    fn back_off(&mut self, env: &Env<'_>, peer: NodeId, periods: u32, acts: &mut Acts) {
        let stretch = self.silent_peers().count().div_ceil(POLLS_PER_WAIT_MAX).max(1) as u32;
        let wait = periods.min(WAIT_PERIODS_MAX) * stretch;
        self.plan_poll(peer, PeerStatus::Silent(periods + wait), period_ms(env).saturating_mul(wait), acts);
    }

    fn plan_poll(&mut self, peer: NodeId, status: PeerStatus, wait_ms: u32, acts: &mut Acts) {
        self.catch_up.peers.insert(peer, status);
        acts.push(Act::SetTimer(NetTimer::Poll(peer), Delay::exactly(wait_ms)));
    }

    fn may_poll(&self, env: &Env<'_>) -> bool {
        self.status() == NetStatus::Listening && self.exchanges_summaries(env)
    }

    fn has_queued_summary(&self, peer: NodeId) -> bool {
        self.sockets_with(peer).any(Pooled::has_queued_summary)
    }
}

/// It is also long enough to dial, to authenticate and to get an answer.
fn period_ms(env: &Env<'_>) -> u32 {
    let exchange_ms = env.params.handshake_ms.saturating_mul(2).saturating_add(env.params.request_ms);
    env.params.limits.clean_up_ms.saturating_mul(CLEAN_UPS_PER_PERIOD).max(exchange_ms)
}
