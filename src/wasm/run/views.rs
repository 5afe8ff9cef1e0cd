//! Reads a run: the data of the views beside the cards, and the frames of its moments.

use consensus_lab_engine::lab::card::{ReplayedTable, replayed_tables};
use consensus_lab_engine::lab::stored::view_fingerprints;
use consensus_lab_engine::lab::{Explainer, Unit};
use serde::Serialize;
use wasm_bindgen::prelude::*;

use super::{Run, refusal, unknown};
use crate::fields::Fields;
use crate::object::{composed, now_ms, set_field, shown, whole};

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
        let given = Fields(request);
        let index = |name: &str| given.index(name).unwrap_or(0);
        let (frame, since, count) = (given.index("frame"), given.index("since"), index("count"));
        let lab = self.lab.as_mut();
        let at = frame.unwrap_or_else(|| lab.neighbour(0, Unit::All));
        Ok(match given.text("of").as_str() {
            "caption" => shown(&lab.caption(since.unwrap_or(at.saturating_sub(1)), at)),
            "health" => shown(&lab.health(at)),
            "failure" => shown(&lab.explainer(at).as_ref().map(Explainer::summary_to_serialize)),
            "columns" => shown(&self.cards.columns()),
            "grid" => shown(&lab.grid(&given.text("id"), frame, since).map_err(refusal)?),
            "sheet" => {
                let node = given.index("node").map(|node| u16::try_from(node).unwrap_or(u16::MAX));
                shown(&lab.sheet(&given.text("id"), node, frame, since).map_err(refusal)?)
            }
            "over-time" => shown(&lab.over_time(index("from"), count)),
            "story" => shown(&lab.story(index("from"), count)),
            "marks" => {
                let labelled = lab.marks(index("from")).into_iter().zip(lab.mark_labels(index("from")));
                shown(&Vec::from_iter(labelled.map(both)))
            }
            "messages" => {
                self.at(frame, &mut |run| shown(&Vec::from_iter(run.lab.styled_messages(count).into_iter().map(both))))
            }
            "diagrams" => self.at(frame, &mut |run| shown(&run.lab.diagrams())),
            "choices" => shown(&lab.choices(count)),
            "replayed-tables" => {
                let table = |table: Fields| ReplayedTable {
                    frame: table.index("frame").unwrap_or(0),
                    since: table.index("since").unwrap_or(0),
                    time_ms: table.number("timeMs").unwrap_or(0.0),
                    columns: table.texts("columns"),
                };
                shown(&replayed_tables(lab, given.objects("tables").map(table).collect(), count))
            }
            "script" => lab.script().into(),
            "fingerprint" => {
                let columns = Vec::from_iter(lab.setup().columns.iter().map(|column| column.id));
                let found = view_fingerprints(lab, index("branch"), &columns, &[at]).map_err(refusal)?;
                format!("{:08x}", found[0]).into()
            }
            "trail" => {
                let end_ms = now_ms() + given.number("sliceMs").unwrap_or(f64::INFINITY);
                shown(&self.trails.of(lab, index("branch"), count, &|| now_ms() < end_ms).map_err(refusal)?)
            }
            "taken" => (self.taken as f64).into(),
            "is-recorded" => lab.is_recorded().into(),
            "plan" => shown(&lab.real_time_plan().map_err(refusal)?),
            "order" => {
                let nth = given.number("nth").map(|nth| nth as u32);
                shown(&lab.real_time_order(&composed(&given.text("line")), nth).map_err(refusal)?)
            }
            other => return Err(unknown("view", other)),
        })
    }

    pub fn locate(&self, place: JsValue) -> Option<f64> {
        let given = Fields(place);
        let unit = if given.text("unit") == "key" { Unit::Key } else { Unit::All };
        let frame = match given.text("at").as_str() {
            "neighbour" => self.lab.neighbour(given.number("by")? as i64, unit),
            "time" => self.lab.frame_at(whole(given.number("timeMs")?), unit),
            "opening" => self.lab.initial_frame(),
            "failure" => self.lab.main_failure()?,
            "start" => self.start_frame()?,
            _ => return None,
        };
        Some(frame as f64)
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
