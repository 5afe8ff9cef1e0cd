//! Reads a run: the data of the views beside the cards, and the frames of its moments.

use consensus_lab_engine::lab::card::replayed_tables;
use consensus_lab_engine::lab::core_requests::{Clamped, Place, ViewRequest};
use consensus_lab_engine::lab::stored::view_fingerprints;
use consensus_lab_engine::lab::{Explainer, Unit};
use serde::Serialize;
use wasm_bindgen::prelude::*;

use super::{Run, refusal};
use crate::object::{composed, now_ms, read_request, set_field, shown, whole};

/// One object with the fields of two.
#[derive(Serialize)]
struct Both<A, B> {
    #[serde(flatten)]
    first: A,
    #[serde(flatten)]
    second: B,
}

fn both<A, B>((first, second): (A, B)) -> Both<A, B> {
    Both { first, second }
}

#[expect(missing_docs, clippy::missing_errors_doc, reason = "as in `Core`")]
impl Run {
    pub fn frame(&mut self, since: Option<usize>, frame: Option<usize>) -> JsValue {
        self.at(frame, &mut |run| {
            let (frame, past) = run.cards.frame(run.lab.as_mut(), since);
            let frame = shown(&frame);
            set_field(&frame, "past", shown(&past));
            frame
        })
    }

    pub fn view(&mut self, request: JsValue) -> Result<JsValue, JsValue> {
        let lab = self.lab.as_mut();
        let current = lab.neighbour(0, Unit::All);
        let or_current = |frame: Option<Clamped>| frame.map_or(current, usize::from);
        let index = |number: Option<Clamped>| number.map(usize::from);
        Ok(match read_request(request)? {
            ViewRequest::Caption { frame, since } => {
                let frame = or_current(frame);
                shown(&lab.caption(index(since).unwrap_or(frame.saturating_sub(1)), frame))
            }
            ViewRequest::Health { frame } => shown(&lab.health(or_current(frame))),
            ViewRequest::Failure { frame } => {
                shown(&lab.explainer(or_current(frame)).as_ref().map(Explainer::summary_to_serialize))
            }
            ViewRequest::Diagrams { frame } => self.at(index(frame), &mut |run| shown(&run.lab.diagrams())),
            ViewRequest::Columns => shown(&self.cards.columns()),
            ViewRequest::Grid { id, frame, since } => {
                shown(&lab.grid(&id, index(frame), index(since)).map_err(refusal)?)
            }
            ViewRequest::Sheet { id, node, frame, since } => {
                let node = node.map(|node| u16::try_from(node.0).unwrap_or(u16::MAX));
                shown(&lab.sheet(&id, node, index(frame), index(since)).map_err(refusal)?)
            }
            ViewRequest::OverTime { from, count } => shown(&lab.over_time(from.0, count.0)),
            ViewRequest::Story { from, count } => shown(&lab.story(from.0, count.0)),
            ViewRequest::Marks { from } => {
                let labelled = lab.marks(from.0).into_iter().zip(lab.mark_labels(from.0));
                shown(&Vec::from_iter(labelled.map(both)))
            }
            ViewRequest::Messages { count, frame } => self.at(index(frame), &mut |run| {
                shown(&Vec::from_iter(run.lab.styled_messages(count.0).into_iter().map(both)))
            }),
            ViewRequest::Choices { count } => shown(&lab.choices(count.0)),
            ViewRequest::ReplayedTables { tables, count } => shown(&replayed_tables(lab, tables, count.0)),
            ViewRequest::Script => lab.script().into(),
            ViewRequest::Fingerprint { branch, frame } => {
                let columns = Vec::from_iter(lab.setup().columns.iter().map(|column| column.id));
                let found = view_fingerprints(lab, index(branch).unwrap_or(0), &columns, &[or_current(frame)]);
                format!("{:08x}", found.map_err(refusal)?[0]).into()
            }
            ViewRequest::Trail { branch, count, slice_ms } => {
                let end_ms = now_ms() + slice_ms.unwrap_or(f64::INFINITY);
                shown(&self.trails.of(lab, branch.0, count.0, &|| now_ms() < end_ms).map_err(refusal)?)
            }
            ViewRequest::Taken => (self.taken as f64).into(),
            ViewRequest::IsRecorded => lab.is_recorded().into(),
            ViewRequest::Plan => shown(&lab.real_time_plan().map_err(refusal)?),
            ViewRequest::Order { line, nth } => shown(&lab.real_time_order(&composed(&line), nth).map_err(refusal)?),
        })
    }

    pub fn locate(&self, place: JsValue) -> Result<Option<f64>, JsValue> {
        let frame = match read_request(place)? {
            Place::Neighbour { by, unit } => Some(self.lab.neighbour(by as i64, unit.unwrap_or(Unit::All))),
            Place::Time { time_ms, unit } => Some(self.lab.frame_at(whole(time_ms), unit.unwrap_or(Unit::All))),
            Place::Opening => Some(self.lab.initial_frame()),
            Place::Start => self.start_frame(),
            Place::Failure => self.lab.main_failure(),
        };
        Ok(frame.map(|frame| frame as f64))
    }
}

impl Run {
    /// The last frame of a counterexample's start state, once the branch has left it. It is 0 for any other run.
    fn start_frame(&self) -> Option<usize> {
        let Some(steps) = self.steps else { return Some(0) };
        let (marks, labels) = (self.lab.marks(0), self.lab.mark_labels(0));
        let actions = marks.iter().chain(labels.iter().flat_map(|label| &label.earlier));
        let first = actions.filter(|mark| mark.script_line >= Some(steps.line)).map(|mark| mark.frame).min()?;
        Some(first.saturating_sub(1))
    }

    /// Reads at a frame of the current branch, and goes back.
    fn at(&mut self, frame: Option<usize>, read: &mut dyn FnMut(&mut Self) -> JsValue) -> JsValue {
        let Some(frame) = frame else { return read(self) };
        let here = self.lab.neighbour(0, Unit::All);
        // Only a branch that does not exist is an error.
        _ = self.lab.seek(frame, None);
        let found = read(self);
        _ = self.lab.seek(here, None);
        found
    }
}
