//! Public names of earlier releases. They keep working, and the documentation does not show them.

use super::hosts::replaced::Replaced;
use super::params::Params;
use super::rules::Rules;
use crate::node::{Delay, RuleSet};

pub use super::addresses::address::REFUSALS_MAX;
pub use super::addresses::redial::{REDIAL_TICKS, REDIALS_MAX};
pub use super::message::{KEY_CHARS_MAX, KEYS_MAX, List, Register, TEXT_CHARS_MAX, VALUE_CHARS_MAX};
pub use super::state::{INBOX_MAX, Meeting, PEERS_MAX, Peer, Phase, Previously, Received};

#[doc(hidden)]
impl Rules {
    pub fn greets_with_list(&self) -> bool {
        self.is_on(Self::find("greet_with_list").expect("a released rule keeps its id"))
    }
}

#[doc(hidden)]
impl Params {
    pub fn patience(&self) -> Delay {
        self.ping_timeout()
    }
}

#[doc(hidden)]
impl Replaced {
    pub fn begin_anew(&mut self) {
        self.clear_accusations();
    }
}
