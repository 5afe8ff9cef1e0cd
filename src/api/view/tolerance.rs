//! What a protocol promises about nodes that crash, join and leave. The recovery test and the churn test hold it to that.

use super::Proof;

/// How many nodes of a cluster may be down while it still serves requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Deserialize)]
#[serde(rename_all = "camelCase")]
#[expect(missing_docs, reason = "a variant without a comment is what its name says")]
pub enum Down {
    None,
    /// Fewer than a third.
    Third,
    /// Fewer than half.
    Minority,
    AllButOne,
}

impl Down {
    /// The number for a cluster of this size.
    pub fn of(self, nodes: usize) -> usize {
        let others = nodes.saturating_sub(1);
        match self {
            Self::None => 0,
            Self::Third => others / 3,
            Self::Minority => others / 2,
            Self::AllButOne => others,
        }
    }
}

/// A promise to serve requests again after faults, on any network for which the protocol gives no warning.
#[derive(Clone, Copy, Debug)]
pub struct Tolerance {
    /// The nodes that may stay down for good.
    pub down: Down,
    /// Whether a node may still be faulty after a restart, so that no more than `down` nodes may ever crash.
    pub counts_restarted: bool,
    /// Kinds of faults that its workload excludes, but from which it recovers.
    pub further_faults: &'static [&'static str],
    /// Replaces a proof that cannot be retried. `{others}` stands for the running nodes besides `{node}`.
    pub proof: Option<Proof>,
    /// Whether the protocol does the retrying, so that a client's retry would only hide a lost request.
    pub is_reliable: bool,
    /// How its members change, if they can.
    pub reconfiguration: Option<Reconfiguration>,
    /// How it goes on while peers come and go, if it does.
    pub churn: Option<Churn>,
}

/// A promise to serve requests after peers have joined and left for good.
#[derive(Clone, Copy, Debug)]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Churn {
    pub members: Members,
    /// The request that connects `{node}` to the network of `{other}`; `None` if networks cannot be joined.
    pub meet: Option<&'static str>,
    /// Whether two networks that have both served requests refuse each other, and each goes on.
    pub keeps_histories_apart: bool,
}

/// Who decides which nodes count towards a quorum.
#[derive(Clone, Copy, Debug)]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub enum Members {
    /// There are no quorums.
    Uncounted,
    /// The members admit newcomers, and remove absent members as long as `min` remain. Fewer decide by majority.
    SelfManaged { min: usize },
    /// An operator asks the leader, `{node}`, to `add` or `remove` the node `{other}`, until `column` lists the
    /// `{nodes}` that are present.
    Operated { add: &'static str, remove: &'static str, column: &'static str },
}

impl Churn {
    /// The promise of a protocol without quorums, whose networks merge on this request.
    pub const fn meeting_by(request: &'static str) -> Self {
        Self { members: Members::Uncounted, meet: Some(request), keeps_histories_apart: false }
    }
}

/// The membership changes that some random runs add to their faults, as templates of a workload.
#[derive(Clone, Copy, Debug)]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Reconfiguration {
    pub changes: &'static [&'static str],
    /// The lines that make all `{nodes}` members after the last fault.
    pub recovery: &'static [&'static str],
}

impl Tolerance {
    /// The promise of a protocol that survives any number of restarts.
    pub const fn of(down: Down) -> Self {
        Self {
            down,
            counts_restarted: false,
            further_faults: &[],
            proof: None,
            is_reliable: false,
            reconfiguration: None,
            churn: None,
        }
    }
}
