//! The bounds of a plug-in. `docs/limits.md` lists them for authors.

/// The fuel of one call. A function entry or a loop iteration costs 1, and 1 more per KiB of the function's code.
pub const FUEL_MAX: i32 = 100_000_000;
/// Loading JavaScript gets this much more for each byte of the source, because a bundle has to compile and set up its packages.
pub(crate) const LOAD_FUEL_PER_BYTE: i32 = 500;
/// The depth of the call stack. A frame counts 8, and 1 more per local variable.
pub const STACK_MAX: i32 = 24_000;
/// The size of the guest's memory.
pub const MEMORY_BYTES_MAX: u64 = 64 << 20;
/// The entries of one of a wasm module's tables.
pub const TABLE_LEN_MAX: u64 = 100_000;
/// The size of a JavaScript module.
pub const SOURCE_BYTES_MAX: usize = 1536 << 10;
/// The size of a wasm module.
pub const MODULE_BYTES_MAX: usize = 16 << 20;
/// The size of one answer, which includes the node's state.
pub const ANSWER_BYTES_MAX: usize = 256 << 10;
/// The size of a node's disk.
pub const DISK_BYTES_MAX: usize = 1 << 20;
/// The effects of one step.
pub const EFFECTS_MAX: usize = 2_000;
/// The running timers of one node that have a key.
pub const KEYED_TIMERS_MAX: usize = 1_000;
/// The characters of a text. A longer one ends in an ellipsis.
pub const TEXT_CHARS_MAX: usize = 500;
/// The characters of an id.
pub const ID_CHARS_MAX: usize = 40;
/// The columns of the table.
pub const COLUMNS_MAX: usize = 32;
/// The invariants and liveness properties.
pub const PROPERTIES_MAX: usize = 16;
/// The entries of any other list in a description: rules, parameters, kinds of messages, timers.
pub const LIST_LEN_MAX: usize = 64;
/// After this many calls have exhausted their fuel or memory, later calls get only a little fuel.
pub const EXHAUSTIONS_MAX: u32 = 3;
/// The total size of the distinct descriptions that one process keeps.
pub const DESCRIPTIONS_BYTES_MAX: usize = 16 << 20;
