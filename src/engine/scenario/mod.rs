//! The scenario language: plain-text scripts that users write, the page records, links carry and tests run.
//!
//! Parsing yields a validated [`Scenario`], or a [`Diagnostic`] with a position and a suggestion. [`ScriptCursor`]
//! picks the next action of a run, [`Judge`] evaluates the expectations, and [`measure`] compares the outcome with the
//! declared verdict.
//!
//! ```text
//! title      The host leaves
//! protocol   watercraft
//! transport  direct               # or sockets
//! nodes      b c d e              # the first founds the network, the others join through it; b c | m n: two networks
//! spacing    100ms                # between two starts
//! params     host=oldest          # parameters of the protocol
//! rules      none +redial         # switched from left to right, starting from the protocol's own; also ladder A5
//! network    latency=20ms loss=2%
//! seed       42
//! at 4.2s    leave d              # before any event due at 4.2s or later
//! at frame 90  crash b            # the action that produces frame 90
//! at 5s      pause host           # a role stands for the node that has it then
//! every 1s   set n {n} at member  # a client workload
//! run        12s
//! expect     at 7.1s members c e lacks d
//! expect     from 4s until 9s not host some is d
//! expect     by 9s property one_host
//! expect     count WC_PING b -> any is at least 5
//! expect     count note BecomesHost at c is 1
//! expect     answer send hello at b is refused   # the answer to a client
//! expect     broken host b is c      # expected to fail, given a broken verdict
//! expect     host everyone is c else "The nodes disagree on the host"   # the headline if it fails
//! verdict    broken, fixed by follow_host_list
//! ```
//!
//! **Only `expect` lines decide.** A run is broken when one of them is not met. A property violation is marked in the
//! history but does not fail the run, because many scenarios violate one on purpose and expect the cluster to recover.
//! To require a property throughout, write `expect from 1s property one_host`.
//!
//! **Verdicts.** `holds`: all expectations are met. `broken`: exactly those marked `expect broken …` fail, or at least
//! one if none is marked. `broken, fixed by a without b`: in addition, the run holds once `a` is on and `b` is off. A
//! rule that the fix does not need is reported, and fails the verdict if the script has a mark or a `without`.
//!
//! **Time clauses.** `at T` checks the state after all events at or before T. `by T` requires one matching frame no
//! later than T. `from A until B` checks the state at A and every frame up to B. Without a time clause, the final state
//! is checked. `not` negates the claim.
//!
//! **Quantifiers.** A node that is down satisfies no claim about its cells. `everyone`, `nobody` and `some` range over
//! the live nodes, including paused ones unless `awake` follows. `everyone` requires at least one node.

mod act;
mod broken_story;
mod check_lines;
mod completion;
mod condition;
mod config_warnings;
mod diagnostic;
mod each;
mod edit;
mod editor;
mod evaluation;
mod expectation;
mod expectation_text;
mod grammar;
mod initial_frame;
mod judge;
pub mod lesson;
mod lexer;
mod lint;
mod module_choice;
mod parsed_action;
mod plan;
pub mod provenance;
mod query_advice;
pub mod real_time;
mod recording;
mod redundancy;
mod request_status;
mod roles;
mod run;
pub mod saved_failure;
mod script_cursor;
pub mod stepper;
mod stored;
mod switches;
pub mod syntax;
mod tables;
mod unmatched;
mod violations;
mod vocabulary;
mod watch;
mod write_script;

pub use crate::timed::generators::sweep::{NetworkFault, Trial};
pub(crate) use act::check_line;
pub(crate) use act::write_treatment;
pub use act::{envelope_kind, read_line, with_units, write_action, write_envelope, write_trap};
pub use check_lines::{CheckLines, Shortest, read_asked_with, without_check_lines};
pub use completion::Completion;
pub use condition::Condition;
pub use config_warnings::config_warnings;
pub(crate) use config_warnings::{excuses_stall, warnings};
pub use diagnostic::{Diagnostic, nearest_word};
pub use each::{EachNode, spaced};
pub use edit::{Edit, edit_script};
pub use editor::{complete_with, diagnose_with, read_checked};
pub(crate) use evaluation::offending_cells;
pub use evaluation::{showing, showing_as};
pub use expectation::{Among, Amount, Claim, EXPECTATIONS_MAX, Expectation, Operator, When, Who};
pub use grammar::read_with;
pub use initial_frame::initial_frame;
pub use judge::Judge;
pub(crate) use judge::Observed;
pub use module_choice::unknown_protocol;
pub use parsed_action::TIME_MS_MAX;
pub(crate) use parsed_action::is_verb;
pub use plan::{At, Fix, PlannedAction, Scenario, Verdict};
pub(crate) use query_advice::{inclusive_bound, is_in_word};
pub use recording::is_in as is_recording;
pub use redundancy::redundant_lines_with;
pub(crate) use roles::only_holder;
pub use run::{Measured, Played, measure, play, play_up_to};
pub use run::{Remarks, measure_fully, without_impossible_actions};
pub(crate) use run::{Run, measure_strictly, play_judged};
pub use script_cursor::{Next, ScriptCursor};
pub(crate) use stored::restore_action;
pub use stored::{
    DEEDS, RestoredScript, is_stored, restore_failure, restore_script_with, restore_words, settings_with,
};
pub use tables::is_table_line;
pub(crate) use tables::{MARKS, PlannedTable, TableTime};
pub use unmatched::unmatched_values;
pub use violations::Violated;
pub use watch::Watch;
pub use write_script::write_script;

/// The maximum size of a script, in bytes.
pub const TEXT_BYTES_MAX: usize = 64 << 10;
/// The maximum number of lines in a script.
pub const LINES_MAX: u32 = 4_096;
/// The maximum size of a standalone line, in bytes.
pub const LINE_BYTES_MAX: usize = 4 << 10;
/// The maximum number of diagnostics reported for one script.
pub const DIAGNOSTICS_MAX: usize = 50;
