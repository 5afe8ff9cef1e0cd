//! Client requests: user messages, manual dials and the shared register.

pub mod answers;
pub mod held;
pub mod limits;
pub mod pending;
pub mod register;
pub mod user;
