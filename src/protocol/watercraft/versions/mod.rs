//! The register under the rule `version_values`: changes have ids, and copies merge without undoing any.

pub mod client;
pub mod copy;
pub mod counted;
pub mod history;
pub mod majority;
pub mod proposals;
mod records;
pub mod replication;
pub mod starts;
pub mod texts;
pub mod undone;
pub mod updates;
pub mod vanished;

#[cfg(test)]
mod tests;
