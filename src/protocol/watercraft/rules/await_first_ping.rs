//! A new connection gets time for its first ping.

use crate::node::{Delay, RuleInfo};
use crate::params::Params;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "await_first_ping",
    title: "Allow one more STEP for the first ping on a connection",
    source: "Added: the README's timeout assumes that a connection opens at once",
    breaks_without: "On a slow network, a node and its host give each other up before the first ping, again and again.",
    default: true,
};

impl Rules {
    /// The ping timeout that starts when a connection opens. The first ping waits for the other end to hear of the
    /// connection, and for the host's next tick.
    pub(crate) fn first_ping_timeout(&self, params: &Params) -> Option<Delay> {
        self.await_first_ping.then(|| Delay::exactly(params.ping_timeout().max_ms.saturating_add(params.step_ms)))
    }
}
