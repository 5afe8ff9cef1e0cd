//! Client sessions: a command that is sent twice is applied once.

use crate::node::RuleInfo;

use super::Rules;
use crate::storage::entry::ClientSession;

pub const CARD: RuleInfo = RuleInfo {
    id: "client_sessions",
    title: "Client sessions",
    source: "Raft §8; thesis §6.3",
    breaks_without: "A command is applied twice if the client retries it or the network duplicates a forwarded \
                     request.",
    default: true,
};

// The log records which commands belong to a session, so all state machines agree even if the rule is toggled.
impl Rules {
    /// The session information that the leader stores in the log entry.
    pub fn logged(&self, session: Option<ClientSession>) -> Option<ClientSession> {
        session.filter(|_| self.client_sessions)
    }

    /// Whether a retry gets the result that its command has already had.
    pub fn repeats_results(&self) -> bool {
        self.client_sessions
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_the_rule_sessions_are_not_logged() {
        let session = Some(ClientSession { client: "alice".into(), serial: 1 });
        assert_eq!(Rules::default().logged(session.clone()), session);
        assert_eq!(Rules { client_sessions: false, ..Rules::default() }.logged(session), None);
    }
}
