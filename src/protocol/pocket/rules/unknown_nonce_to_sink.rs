//! Treat an unknown nonce as a request.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "unknown_nonce_to_sink",
    title: "Treat an unknown nonce as a request",
    source: "Pocket, commit f0aa9c62",
    breaks_without: "The reader blocks forever waiting for the packet to be claimed, and reads nothing after it.",
    default: true,
};

impl Rules {
    /// Whether the reader blocks forever on a packet whose nonce matches no pending request.
    pub fn sticks_at(&self, nonce: u32) -> bool {
        !self.unknown_nonce_to_sink && nonce != 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_reader_sticks_at_a_request_of_its_peer() {
        let [with, without] = [true, false].map(|on| Rules { unknown_nonce_to_sink: on, ..Rules::default() });
        assert!(!with.sticks_at(1) && without.sticks_at(1) && !without.sticks_at(0));
    }
}
