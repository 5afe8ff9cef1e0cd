//! Cards of real runs.
