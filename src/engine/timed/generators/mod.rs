//! Draw the faults and requests of a run while it is played. They stay separate, because their differences find bugs.

pub mod faults;
pub mod scheduler;
pub mod sweep;
pub mod walk;
