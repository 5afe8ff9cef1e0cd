//! The module `lab` as the package has it. Link-time optimisation (LTO) takes a quarter off the time of a search, but
//! minutes to link. It is a target of its own, so that Cargo keeps both builds.

#[path = "lab/main.rs"]
mod lab;
