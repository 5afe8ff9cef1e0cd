//! A job that was begun, as a session keeps it.

use crate::model::Presentation;
use crate::timeline::{Chain, Comparison, Strike};

use super::clients::Clients;
use super::query::Search;

/// A job that was begun.
pub enum Task<P: Presentation> {
    Strike(Box<Strike<P>>),
    /// A struck run is there; its expectations are judged.
    Judge,
    Compare(Box<Comparison<P>>, [usize; 2]),
    Chain(Box<Chain<P>>),
    Search(Box<Search<P>>),
    Clients(Box<Clients<P>>),
}
