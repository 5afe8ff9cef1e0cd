//! Addresses: whom a node has known comes in; dials go out, to those that it has lost.

pub mod address;
pub mod address_book;
pub mod redial;
