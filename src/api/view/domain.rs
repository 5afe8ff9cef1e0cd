//! The values that a column can show.

/// The possible [`values`](super::Content::values) of a column's cells. A script that compares the column with anything
/// else gets a warning, because such an expectation has the same result in every run. Any cell may also be empty.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Domain {
    /// Nothing is known.
    Any,
    /// One whole number.
    Number,
    /// One of these words.
    Words(&'static [&'static str]),
    /// Names of nodes.
    Nodes,
    /// Values of the form `NODE:VALUE`. If the list is not empty, `VALUE` up to its first colon is in it.
    PerNode(&'static [&'static str]),
    /// Values of the form `KEY=VALUE`.
    Pairs,
}
