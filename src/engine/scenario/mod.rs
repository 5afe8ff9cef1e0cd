//! The scenario script: plain text that people write, that a page records when they click, that links carry and tests
//! run.
//!
//! What comes in: a text. What goes out: a [`Scenario`] in which everything is checked, or a [`Diagnostic`] with line,
//! column and the nearest right word; then what comes next in its run ([`ScriptCursor`]), what became of its
//! expectations ([`Judge`]) and whether the outcome is the declared one ([`measure`]).
//!
//! ```text
//! title      The host leaves
//! protocol   watercraft
//! transport  direct               # or sockets: what carries its messages
//! nodes      b c d e              # the first founds the network, the others join through it; b c | m n: two networks
//! spacing    100ms                # between two starts
//! params     host=oldest          # parameters of the protocol
//! rules      none +redial         # switched from left to right, starting from the protocol's own; also ladder A5
//! network    latency=20ms loss=2%
//! seed       42
//! at 4.2s    leave d              # before any event that falls due at 4.2s or later
//! at frame 90  crash b            # as what leads to frame 90
//! at 5s      pause host           # a role stands for the node that has it then
//! every 1s   set n {n} at member  # a client workload
//! run        12s
//! expect     at 7.1s members c e lacks d
//! expect     from 4s until 9s not host some is d
//! expect     by 9s property one_host
//! expect     count WC_PING b -> any is at least 5
//! expect     count note BecomesHost at c is 1
//! expect     answer send hello at b is refused   # what a client was answered
//! expect     broken host b is c      # what breaks where the verdict is broken
//! verdict    broken, fixed by follow_host_list
//! ```
//!
//! **Only `expect` lines decide.** A run is broken when one of them is not met. A property that breaks on the way is
//! marked in the history, but many a scenario breaks one on purpose and expects the cluster to recover; whoever wants
//! it to hold throughout writes `expect from 1s property one_host`.
//!
//! **The verdict.** `holds`: all are met. `broken`: just those that are marked with `expect broken …` are not met, or
//! at least one if none is marked. `broken, fixed by a without b`: the run holds once `a` is on and `b` is off; a mark
//! is possible there too, and must be right. A rule that the fix does not need is reported, and fails the verdict if
//! the script has a mark or a `without`.
//!
//! **When.** `at T` looks at the state after all that happens at or before T; `by T` wants one frame not later than T;
//! `from A until B` wants the state at A and every frame up to B; without any of them the state at the end of the run
//! counts. `not` turns the claim around.
//!
//! **Who.** A node that does not run shows nothing: no claim of what it shows is met. `everyone`, `nobody` and `some`
//! speak of the nodes that run, paused ones included unless `awake` stands behind them; `everyone` needs at least one.

mod act;
mod aliases;
mod asked;
mod chosen;
mod compat;
mod completion;
mod condition;
mod diagnostic;
mod each;
mod evaluation;
mod expectation;
mod grammar;
mod heard;
mod hindrance;
mod judge;
mod lexer;
mod lint;
mod opening;
mod parsed_action;
mod plan;
mod roles;
mod run;
mod script_cursor;
mod sift;
mod stored;
mod sweep;
mod switches;
mod typing;
mod vocabulary;
mod watch;
mod write_script;

pub use act::{envelope_kind, read_line, trap_words, write_action, write_envelope};
pub use asked::{CheckLines, Shortest, read_asked_with};
pub use completion::Completion;
pub use condition::Condition;
pub use diagnostic::{Diagnostic, nearest_word};
pub use each::{EachNode, spaced};
pub(crate) use evaluation::offending_cells;
pub use evaluation::{showing, showing_as};
pub use expectation::{Among, Amount, Claim, EXPECTATIONS_MAX, Expectation, Operator, When, Who};
pub use grammar::read_with;
pub use hindrance::hindrances;
pub(crate) use hindrance::warnings;
pub use judge::Judge;
pub use opening::opening;
pub use parsed_action::TIME_MS_MAX;
pub use plan::{At, Fix, PlannedAction, Scenario, Verdict};
pub use run::{Measured, Played, measure, play, play_up_to};
pub use script_cursor::{Next, ScriptCursor};
pub use sift::sift_with;
pub use stored::{DEEDS, RestoredScript, restore_script_with, settings_with};
pub use sweep::{Trial, Weather};
pub use typing::{complete_with, diagnose_with};
pub use watch::Watch;
pub use write_script::write_script;

#[doc(hidden)]
pub use compat::*;

/// The most bytes of a script.
pub const TEXT_BYTES_MAX: usize = 64 << 10;
/// The most lines of a script.
pub const LINES_MAX: u32 = 4_096;
/// The most bytes of a line that stands alone.
pub const LINE_BYTES_MAX: usize = 4 << 10;
/// The most mistakes of a script that are told at once.
pub const MISTAKES_MAX: usize = 50;
