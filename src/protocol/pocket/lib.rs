//! Pocket-style sockets: a transport layer that can run underneath any protocol.
//!
//! This is an independent implementation modelled on the `p2p` module of
//! [pokt-network/pocket](https://github.com/pokt-network/pocket) and its specification. "The first implementation" in
//! comments and rule descriptions refers to that module's code.
//!
//! An incoming message passes through [`Socketed`] → [`net`] → [`socket`] → [`wire::chunk_reader`] and becomes a packet
//! for the consensus layer, a broadcast or a pending request. [`wire`] defines the wire format. Switchable behaviour is
//! in `rules`, `narration` turns notes into text, and `table` adds the sockets' columns to those of the protocol.
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.
#![deny(missing_docs)]

use consensus_lab_api::{collections, node, view};

mod adapter;
mod answers;
mod bounded;
mod broadcast;
mod catch_up;
#[cfg(any(test, not(clippy)))]
mod compat;
#[doc(hidden)]
pub mod error;
mod limits;
#[doc(hidden)]
pub mod net;
mod observer;
#[doc(hidden)]
pub mod params;
mod presentation;
mod properties;
mod released;
mod request;
pub mod rules;
#[doc(hidden)]
pub mod socket;
#[doc(hidden)]
pub mod wire;

#[cfg(test)]
mod tests;

use consensus_lab_api::registry::Registration;

pub use adapter::null_sink::NullSink;
pub use adapter::socketed::{Observer, ParamsOf, Request, RulesOf, Socketed, State, Timer};
pub use broadcast::Broadcast;
pub use limits::Limits;
pub use params::Params;
pub use request::Order;
pub use rules::{Rules, Switches};

#[doc(hidden)]
#[cfg(any(test, not(clippy)))]
pub use compat::*;

#[doc(hidden)]
pub use adapter::socketed::Note;
#[doc(hidden)]
pub use net::note::NetNote;
#[doc(hidden)]
pub use socket::note::SocketNote;

/// The sockets alone. Messages for the consensus layer are only recorded and displayed.
pub type Pocket = Socketed<NullSink>;

/// [`Pocket`] for a registry. The type-erased adapter is compiled here, once, and not in each crate that uses it.
pub fn registration() -> Registration {
    Registration::of::<Pocket>()
}
