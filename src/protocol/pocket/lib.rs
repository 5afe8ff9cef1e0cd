//! Pocket-style sockets: a transport layer that can run underneath any protocol.
//!
//! This is an independent implementation modelled on the `p2p` module of
//! [pokt-network/pocket](https://github.com/pokt-network/pocket) and its specification. "The first implementation" in
//! comments and rule descriptions refers to that module's code.
//!
//! # From the architecture guide to the code
//!
//! A rule is a file in `rules/`, and a handler is a function with the path of its module. The guide's
//! concurrent routines are state here, which each step advances.
//!
//! | network module (§2.1) | rules | handler |
//! |---|---|---|
//! | It listens, and opens an inbound socket for each connection. | | `net::start`, `net::dial::connected` |
//! | It dials, and opens an outbound socket. | `reuse_inbound` | `net::dial::reach`, `net::dial::dial` |
//! | It keeps the sockets in a pool. | `enforce_limits` | `net::dial::add`, `net::dial::has_room` |
//! | It sends to one peer. | | `net::write::send`, `net::write::submit` |
//! | It broadcasts. | `rain_tree`, `deduplicate`, `check_acks` | `broadcast::start_broadcast`, `broadcast::receive_broadcast`, `broadcast::acknowledged` |
//! | It takes packets from its sink, and hands those of consensus upwards. | | `net::consume::consume`, `adapter::socketed::deliver` |
//!
//! `socket::lifecycle` has all transitions between a socket's states. These handlers enter them:
//!
//! | state of a socket (§2.2) | rules | handler |
//! |---|---|---|
//! | opening | | `socket::open` |
//! | connecting | | `socket::start` |
//! | authenticating | `authenticate` | `socket::established` |
//! | authenticated, connected, open | | `socket::read::receive_hello`, `socket::announce` |
//! | errored | `keep_first_error` | `socket::fail`, `socket::read::reject` |
//! | closing | | `socket::close` |
//! | closed | | `socket::ends` |
//!
//! | routines (§2.2.1, §2.2.2) | rules | handler |
//! |---|---|---|
//! | Reading: bytes are buffered and cut into chunks (`readChunk`). | | `socket::read::take_bytes`, `wire::chunk_reader::feed` |
//! | Reading: a chunk that is too large or corrupt is skipped. | `keep_open` | `socket::read::reject` |
//! | Reading: a packet goes to the request that it answers, or to the sink. | `unknown_nonce_to_sink` | `socket::read::next_packet`, `socket::request::route` |
//! | Reading ends at the end of the stream, at an error, or on command. | | `socket::read::check_hang_up`, `socket::fail`, `net::orders::close_with`, `net::orders::stop` |
//! | Writing: a writer waits for room in the buffer (`writeChunk`). | `split_payloads` | `socket::write::write`, `socket::chunk_writer::fill` |
//! | Writing: the buffer goes to the connection. | | `socket::write::send`, `socket::write::take_credit` |
//!
//! # Fixes and additions
//!
//! | what | rules | handler |
//! |---|---|---|
//! | A response is marked as one, and a request that has timed out is forgotten. | `direction_bit`, `forget_timed_out` | `socket::request::route`, `socket::request::expire` |
//! | The writer checks a payload's size too. | `check_at_writer` | `socket::write::write` |
//! | Closing sends what is queued and releases blocked writers. | `flush_on_close`, `release_writer` | `socket::write::close_writing` |
//! | Configured peers are dialled at the start, and timeouts grow. | `dial_at_start`, `grow_opening` | `net::dial::dial_configured`, `socket::wait_for_opening` |
//! | Two nodes that dial each other keep one socket. | `settle_crossed_sockets` | `net::dial::settle_crossed` |
//! | A silent connection is probed. | `probe_silence` | `net::probe::probe` |
//! | RainTree's repairs, which Pocket specifies but does not implement. | `redundancy`, `resend_unacked`, `clean_up` | `broadcast::start_broadcast`, `broadcast::unacknowledged`, `broadcast::clean_up` |
//! | Unanswered offers are repeated. | `offer_again` | `broadcast::offer_again` |
//! | Nodes exchange summaries, to learn of new nodes and missed broadcasts. | `join_ring`, `offer_missed` | `catch_up::polling::poll`, `catch_up::exchange::handle_summary` |
//!
//! # Layout
//!
//! An incoming message passes through [`Socketed`] → [`net`] → [`socket`] → [`wire::chunk_reader`] and becomes a packet
//! for the consensus layer, a broadcast or a pending request. [`wire`] defines the wire format.
//! `presentation` adds the sockets' columns, sentences and script words to
//! those of the protocol.
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.
#![deny(missing_docs)]

use consensus_lab_api::{collections, node, view};

mod adapter;
mod answers;
mod bounded;
mod broadcast;
mod catch_up;
#[expect(missing_docs, reason = "it is public only for the tests and benchmarks")]
pub mod error;
mod limits;
#[expect(missing_docs, reason = "it is public only for the tests and benchmarks")]
pub mod net;
mod observer;
pub mod params;
mod presentation;
mod properties;
mod request;
pub mod rules;
#[expect(missing_docs, reason = "it is public only for the tests and benchmarks")]
pub mod socket;
#[expect(missing_docs, reason = "it is public only for the tests and benchmarks")]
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

pub use adapter::socketed::Note;
pub use net::note::NetNote;
pub use socket::note::SocketNote;

/// The sockets alone. Messages for the consensus layer are only recorded and displayed.
pub type Pocket = Socketed<NullSink>;

/// [`Pocket`] for a registry. The type-erased adapter is compiled here, once, and not in each crate that uses it.
pub fn registration() -> Registration {
    Registration::of::<Pocket>()
}
