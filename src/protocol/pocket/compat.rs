//! Aliases for public names from earlier releases, hidden from the documentation.

use super::net::{Net, QueuedWrite, Recent, WriteReason};
use super::rules::Rules;
use super::wire::domain_message::DomainMessage;
use crate::node::RuleSet;

pub use super::adapter::null_sink::NullSink as Tap;
pub use super::adapter::socketed::Observer as Witness;
pub use super::broadcast::{history::BROADCASTS_MAX, raintree};
pub use super::error::SocketError;
pub use super::limits::{ConfigField, WhenFull};
pub use super::socket::note;
pub use super::wire::{chunk_reader as reader, domain_message as parcel, handshake};

#[doc(hidden)]
impl Net {
    pub fn record(&self) -> &Recent {
        self.recent()
    }
}

#[doc(hidden)]
impl QueuedWrite {
    pub fn parcel(parcel: &DomainMessage, errand: Option<WriteReason>) -> Self {
        Self::domain(parcel, errand)
    }
}

#[doc(hidden)]
impl Rules {
    pub fn forgets_timed_out(&self) -> bool {
        is_on(self, "forget_timed_out")
    }

    pub fn sends_down_a_tree(&self) -> bool {
        is_on(self, "rain_tree")
    }
}

fn is_on(rules: &Rules, id: &str) -> bool {
    rules.is_on(Rules::find(id).expect("a released rule keeps its id"))
}
