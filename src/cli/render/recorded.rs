//! The figure of frames or of another tool's trace.

use std::collections::BTreeSet;

use consensus_lab_api::view::count_of;
use consensus_lab_engine::lab::card::{CardBuilder, TablesRequest};
use consensus_lab_engine::lab::{Lab, open_trace};
use consensus_lab_engine::scenario::Diagnostic;
use consensus_lab_trace::UNTITLED;

use super::figure::{Capture, Figure, FigureError, frame_of};
use super::{FigureOptions, MOMENTS_MAX};

/// Of more tables than a figure can have, it shows about this many.
const CHOSEN_MAX: usize = 24;
/// Among them are so many before the first failure.
const LEAD_UP: usize = 5;

/// How the figure of a trace differs from that of a scenario.
#[derive(Clone, Copy)]
pub struct TraceLook {
    pub has_times: bool,
    /// The rows of a model checker's states need not be nodes.
    pub has_picture: bool,
    /// How many of its tables are left out without the author having chosen others.
    pub omitted: usize,
}

pub fn figure(text: &str, options: &FigureOptions) -> Result<Figure, FigureError> {
    if options.rules.is_some() || options.is_real_time {
        return Err(
            Diagnostic::plain("Frames and traces are recordings: “rules” and “real-time” need a script.").into()
        );
    }
    let mut lab = open_trace(text)?;
    let (mut setup, status) = (lab.setup(), lab.status());
    let request = TablesRequest { is_ended: true, ..TablesRequest::default() };
    let tables = CardBuilder::new(&*lab).tables(&mut *lab, &request).frames;
    let frames = match &options.moments {
        Some(moments) => {
            moments.iter().map(|it| frame_of(&mut *lab, it, status.end_ms as u64)).collect::<Result<_, _>>()?
        }
        None if tables.len() > MOMENTS_MAX => chosen(&*lab, &tables),
        None if tables.is_empty() && setup.protocol.key == "frames" => {
            return Err(Diagnostic::plain("There is nothing to show: no frame has nodes, messages or a text.").into());
        }
        None if tables.is_empty() => BTreeSet::from([0]),
        None => tables.iter().copied().collect(),
    };
    let trace = TraceLook {
        has_times: lab.has_times(),
        has_picture: setup.protocol.key == "frames" || !setup.kinds.is_empty(),
        omitted: if options.moments.is_some() { 0 } else { tables.len().saturating_sub(frames.len()) },
    };
    let moments = Capture::of_frames(&mut *lab, None, frames, (!trace.has_times).then_some(0))?;
    let verdict = match lab.main_failure() {
        Some(frame) => format!("✗ fails at frame {frame} of {}", status.frames),
        None => format!("{} recorded", count_of(status.frames as u64, "frame")),
    };
    setup.script = lab.script();
    if setup.title == UNTITLED {
        setup.title.clear();
    }
    let (frames, written, trace) = (status.frames, Vec::new(), Some(trace));
    Ok(Figure { setup, frames, verdict, claim: None, moments, explains_failure: false, written, start_frame: 0, trace })
}

/// The ends, the first failure with what leads up to it, and evenly spaced turning points.
fn chosen(lab: &dyn Lab, tables: &[usize]) -> BTreeSet<usize> {
    let failure = lab.main_failure().map_or(0, |frame| tables.partition_point(|table| *table <= frame));
    let ends = [tables.first(), tables.last()].into_iter().flatten();
    let mut chosen: BTreeSet<usize> =
        ends.chain(&tables[failure.saturating_sub(LEAD_UP + 1)..failure]).copied().collect();
    let is_turning_point = |kind| matches!(kind, "fault" | "repair" | "leader" | "membership");
    let mut turns =
        Vec::from_iter(lab.marks(0).iter().filter(|mark| is_turning_point(mark.kind)).map(|mark| mark.frame));
    if turns.iter().all(|frame| chosen.contains(frame)) {
        turns = tables.to_vec();
    }
    let stride = turns.len().div_ceil(CHOSEN_MAX - chosen.len());
    chosen.extend(turns.into_iter().step_by(stride));
    chosen
}
