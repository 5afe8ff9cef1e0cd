//! The requests that the random driver sends to a protocol, and the guarantees that it checks.

/// A protocol's workload for random runs, as plain data. [`Workload::DEFAULT`] works for any protocol: it issues the
/// examples of its request forms and its [`Proof`](super::Proof), and checks all of its properties.
///
/// The texts are templates of script lines:
///
/// | placeholder | becomes |
/// |---|---|
/// | `{a\|b\|c}` | one of the alternatives, which may be empty or contain placeholders |
/// | `{1..40}` | a number in this range, both ends included |
/// | `{node}`, `{other}` | two different nodes |
/// | `{nodes}` | some of the nodes, with `{node}` and without `{other}` |
/// | `{key}` | `x` or `y` |
/// | `{n}` | a number that no other action of the run has |
/// | `{client}`, `{serial}` | the name of a client, and the number of its request, counted from 1 |
///
/// A named placeholder has one value throughout an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Workload {
    /// The smallest and the largest cluster. `None`: from [`Proof::nodes_min`](super::Proof::nodes_min) to five.
    pub nodes: Option<(u8, u8)>,
    /// How many more nodes start afterwards, through the first one.
    pub spares: u8,
    /// The `params` line: `"{|batch={1..64}}"`.
    pub params: &'static str,
    /// Rules that affect only performance. Runs switch them off and on at random.
    pub optional_rules: &'static [&'static str],
    /// What clients do, each with its weight. `"; "` separates the steps of an action, such as a request and its retry.
    /// Empty: the examples of the request forms and the request of the proof.
    pub actions: &'static [(u32, &'static str)],
    /// Lines that follow the last fault. One with `{node}` is written for every node.
    pub recovery: &'static [&'static str],
    /// Fault kinds, as `chaos` keywords, that the protocol does not claim to tolerate.
    pub excluded_faults: &'static [&'static str],
    /// Properties that a random run may violate.
    pub excluded_properties: &'static [&'static str],
    /// Properties that hold even if disks lose data and arbitrary rules are switched.
    pub robust_properties: &'static [&'static str],
    /// Time to converge after the last fault. `None`: twice
    /// [`convergence_timeout_ms`](super::Description::convergence_timeout_ms).
    pub settle_ms: Option<u64>,
    /// Whether a run ends with the protocol's proof: one more request, which all nodes have to show.
    pub ends_with_proof: bool,
}

impl Workload {
    /// The workload of a protocol that declares none.
    pub const DEFAULT: Self = Self {
        nodes: None,
        spares: 0,
        params: "",
        optional_rules: &[],
        actions: &[],
        recovery: &[],
        excluded_faults: &[],
        excluded_properties: &[],
        robust_properties: &[],
        settle_ms: None,
        ends_with_proof: true,
    };
}
