//! Users: requests come in; messages to peers and changes of the shared register go out.

pub mod held;
pub mod limits;
pub mod pending;
pub mod register;
pub mod user;
