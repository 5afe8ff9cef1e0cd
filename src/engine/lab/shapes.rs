//! Generates TypeScript declarations for the types that cross the wasm boundary, and checks the page's copy against
//! them.

use super::{ChainEvent, Explanation, FailureTable, RequestWitness};
use std::path::Path;
use std::{env, fs};

use ts_rs::{Config, TS};

use super::checker::{
    Alternative, AlternativeList, Bounds, BranchPoint, Counterexample, Ending, FactRow, FrameTime, Injection,
    KnowledgeTable, Query, Report, Sampling, ScheduleLine, SearchStatus, StartState,
};
use super::{Caption, Completion, Diagnostic, Difference, Hit, MarkLabel, core_requests, failure_step};
use crate::check::{Coverage, Doubt};
use crate::scenario::lesson::{self, Lesson, LessonRun, Prompt};
use crate::scenario::provenance::{CountedSteps, Finding, TitleClause};
use crate::scenario::syntax::{ParsedScript, ScriptAction, ScriptLine};
use crate::system_model::FaultSet;
use crate::view::{
    ActiveFault, BranchInfo, Cell, Change, Choice, ClientCall, ColumnInfo, Content, CutLink, EnvelopeInfo, Expected,
    Frame, Grid, GridNode, GridPair, ItemInfo, KeyMoment, LabStatus, ListedNode, ListedRow, Listing, Mark, MomentCell,
    Outcome, Param, Preset, PropertyResult, ProtocolLabel, Reason, RequestForm, Row, Rule, Setup, SheetInfo, StoryLine,
    Timer, VerdictInfo,
};
use crate::view::{
    Appearance, ByteSpan, CellKind, ColumnStyle, Diagram, DiagramBlock, DiagramBody, DiagramPhase, MessageShape,
    MessageStyle, TreeNode,
};

/// The page's copy of the declarations.
const FILE: &str = "../../www/lab/engine/shapes.d.ts";
/// The command that regenerates the file.
const UPDATE: &str = "CONSENSUS_LAB_UPDATE=1 cargo test -p consensus-lab-engine shapes && npm run format";

fn declaration<T: TS>() -> String {
    let config = Config::new().with_large_int("number");
    format!("\n{}export {}\n", T::docs().unwrap_or_default(), T::decl(&config))
}

macro_rules! declarations {
    ($($shape:ty),+ $(,)?) => { [$(declaration::<$shape>()),+].concat() };
}

fn written() -> String {
    let head = format!("// Written from the Rust types by a test of src/engine/lab/shapes.rs:\n//   {UPDATE}\n");
    let shapes = declarations![
        Setup,
        ProtocolLabel,
        ItemInfo,
        ColumnInfo,
        Appearance,
        ColumnStyle,
        CellKind,
        MessageStyle,
        MessageShape,
        Diagram,
        DiagramBody,
        DiagramBlock,
        DiagramPhase,
        ByteSpan,
        TreeNode,
        SheetInfo,
        Rule,
        Preset,
        Param,
        RequestForm,
        VerdictInfo,
        LabStatus,
        BranchInfo,
        Outcome,
        Expected,
        Frame,
        ActiveFault,
        Reason,
        Row,
        Cell,
        Content,
        Timer,
        PropertyResult,
        CutLink,
        Mark,
        MarkLabel,
        Caption,
        super::Highlight,
        super::card::TableCard,
        super::card::CardNode,
        super::card::CardTimeout,
        super::card::CardTreeNode,
        super::card::CardCell,
        super::card::CardDrawing,
        super::card::CardEntry,
        super::card::EntryChange,
        super::card::LogFocus,
        super::card::LogConflict,
        super::card::CardColumn,
        super::card::ShownColumn,
        super::card::CardConnection,
        super::card::ConnectionLook,
        super::card::CardMessage,
        super::card::CardArrow,
        super::card::BrokenLink,
        super::card::Ring,
        super::card::Seat,
        super::card::NewTables,
        super::card::ReplayedTable,
        super::saved::Trail,
        super::saved::Replayed,
        super::saved::Fork,
        super::saved::Struck,
        super::saved::BranchDifference,
        super::card::Badge,
        super::card::BadgeKind,
        super::WrittenTable,
        super::Health,
        crate::view::HealthStatus,
        super::Remedy,
        super::ShownRequests,
        super::ShownRequest,
        super::RequestState,
        Explanation,
        failure_step::StepsKind,
        failure_step::FailureStep,
        failure_step::InputKind,
        failure_step::StepInput,
        failure_step::StepChange,
        failure_step::StepMessage,
        failure_step::SourceLine,
        failure_step::ColumnRead,
        failure_step::FieldValue,
        failure_step::Field,
        ChainEvent,
        FailureTable,
        RequestWitness,
        Grid,
        GridNode,
        GridPair,
        Listing,
        ListedNode,
        ListedRow,
        StoryLine,
        KeyMoment,
        MomentCell,
        Change,
        EnvelopeInfo,
        ClientCall,
        Choice,
        Diagnostic,
        Completion,
        Difference,
        Hit,
        Query,
        FrameTime,
        SearchStatus,
        Report,
        StartState,
        Bounds,
        Injection,
        Sampling,
        crate::timed::Tally,
        crate::session::Verdict,
        crate::session::FaultTask,
        crate::session::FaultFindings,
        crate::session::FaultRun,
        crate::session::FaultFailure,
        crate::session::MinimalFaults,
        crate::session::Conclusion,
        Ending,
        Coverage,
        Counterexample,
        ScheduleLine,
        BranchPoint,
        Alternative,
        AlternativeList,
        KnowledgeTable,
        FactRow,
        Doubt,
        ParsedScript,
        Lesson,
        LessonRun,
        Prompt,
        lesson::Answer,
        lesson::Goal,
        ScriptLine,
        ScriptAction,
        TitleClause,
        Finding,
        CountedSteps,
        core_requests::Clamped,
        core_requests::ViewRequest,
        core_requests::Place,
        core_requests::RunChange<'static>,
        core_requests::JobRequest,
        super::Unit,
        super::card::CardRequest,
        super::card::CardKind,
        super::card::Counterpart,
        super::card::ColumnRequest,
        super::card::ReadColumn,
        super::card::TablesRequest,
        super::saved::SavedRun,
        super::saved::SavedAction,
        super::saved::SavedBranch,
        crate::scenario::Edit,
    ];
    head + &shapes + &fault_nouns()
}

/// A type costs no download, and lets the compiler check the page's own nouns against the table of faults.
fn fault_nouns() -> String {
    let nouns = FaultSet::ALL.iter().filter_map(|kind| Some(format!("{}: '{}';\n", kind.word(), kind.info().noun?)));
    format!(
        "\n/** The noun for each word of a fault. */\nexport type FaultNouns = {{\n{}}};\n",
        String::from_iter(nouns)
    )
}

/// Strips what the formatter may change: whitespace, quotes, field separators and union bars.
fn without_form(text: &str) -> String {
    text.chars().filter(|sign| !sign.is_whitespace() && !",;|'\"".contains(*sign)).collect()
}

#[test]
#[expect(clippy::disallowed_methods, reason = "this test reads and updates a file")]
fn typescript_shapes_match_the_rust_types() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(FILE);
    let wanted = written();
    if env::var_os("CONSENSUS_LAB_UPDATE").is_some() {
        fs::write(&path, &wanted).expect("the file can be written");
    }
    let found = fs::read_to_string(&path).unwrap_or_default();
    assert!(without_form(&found) == without_form(&wanted), "{FILE} does not match the Rust types. Run: {UPDATE}");
}
