//! The state of a job in progress.

use crate::model::Presentation;
use crate::timeline::{Chain, Comparison, ReplayWithout};

use super::clients::Clients;
use super::query::Search;

/// A job in progress.
pub enum Task<P: Presentation> {
    ReplayWithout(Box<ReplayWithout<P>>),
    /// The replayed branch exists, and its expectations are being evaluated.
    Judge,
    Compare(Box<Comparison<P>>, [usize; 2]),
    Chain(Box<Chain<P>>),
    Search(Box<Search<P>>),
    Clients(Box<Clients<P>>),
}
