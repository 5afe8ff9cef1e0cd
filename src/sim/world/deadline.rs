//! The deadlines of properties. A protocol states them for a fast network, from its parameters and the size of the
//! cluster. A slow network or disk delays every protocol in the same way, so the simulator adds the time for that.

use super::World;
use crate::info::PropertyKind;
use crate::model::Model;

/// The longest round trip that a protocol's own timeouts have to allow for.
const FAST_ROUND_TRIP_MS: u64 = 100;
/// The round trips that each node may cost. Nodes that compete to lead fail in turn, and each first has to back off
/// until its timeout outlasts the few round trips of an attempt.
const ROUND_TRIPS_PER_NODE: u64 = 10;

impl<P: Model> World<P> {
    /// How long the property with this index may fail with the present settings, in milliseconds.
    pub fn deadline_ms(&self, property: usize) -> u64 {
        let is_liveness = P::properties(self.rules()).nth(property).is_some_and(|it| it.kind == PropertyKind::Liveness);
        self.declared_timeout_ms(property).saturating_add(if is_liveness { self.slowness_ms() } else { 0 })
    }

    /// The protocol's own part of a deadline. A node with overridden parameters can delay the whole cluster, so this is
    /// the longest of any node.
    pub(crate) fn declared_timeout_ms(&self, property: usize) -> u64 {
        let nodes = self.roster().len();
        let timeout_ms = |params| {
            P::timeout_ms(&params, property).saturating_add(P::size_allowance_ms(
                self.rules(),
                &params,
                property,
                nodes,
            ))
        };
        self.all_params().map(timeout_ms).max().unwrap_or(0)
    }

    /// The same without the protocol's allowance. No property is violated sooner.
    pub fn shortest_timeout_ms(&self, property: usize) -> u64 {
        self.all_params().map(|params| P::timeout_ms(&params, property)).max().unwrap_or(0)
    }

    /// Whether no message, timer or write is pending, not even a held one.
    pub(crate) fn is_idle(&self) -> bool {
        self.network().envelopes_len() == 0
            && self.machines().all(|(_, it)| it.timers().next().is_none() && it.flushes().next().is_none())
    }

    /// The time that the slowest link and the slowest disk add to the deadline of a liveness property.
    pub fn slowness_ms(&self) -> u64 {
        let network = self.network();
        let own_links = network.own_options().map(|(link, _)| network.options_on(link));
        let delays_ms = own_links.map(|options| options.latency_ms + options.jitter_ms);
        let delay_ms = delays_ms.fold(network.options.latency_ms + network.options.jitter_ms, u64::max);
        let disk_ms = self.machines().filter_map(|(_, machine)| machine.own().disk_ms).fold(self.disk_ms(), u64::max);
        let excess_ms = (2 * (delay_ms + disk_ms)).saturating_sub(FAST_ROUND_TRIP_MS);
        excess_ms * ROUND_TRIPS_PER_NODE * self.roster().len() as u64
    }
}
