//! The work that plays whole branches, in time slices. The replay of a saved run, the search for a script's tables and an
//! explanation can each be in progress beside one of the lab's own jobs.

use std::task::Poll;

use consensus_lab_engine::lab::core_requests::{JobKind, JobRequest};
use consensus_lab_engine::lab::saved::{Replay, ReplayStep, SavedAction};
use consensus_lab_engine::lab::{Found, Job};
use wasm_bindgen::prelude::*;

use super::{Run, refusal};
use crate::object::{composed, now_ms, read_request, set_field, shown};

#[expect(missing_docs, clippy::missing_errors_doc, reason = "as in `Core`")]
impl Run {
    pub fn begin(&mut self, job: JsValue) -> Result<(), JsValue> {
        let job = match read_request(job)? {
            JobRequest::Strike { frame } => Job::ReplayWithout { frame: frame.0 },
            JobRequest::Compare { one, other } => Job::Compare { one: one.0, other: other.0 },
            JobRequest::Chain => Job::Chain,
            JobRequest::Clients => Job::Clients,
            JobRequest::Search { words } => Job::Search { words: composed(&words) },
            JobRequest::Restore { mut saved } => {
                for action in &mut saved.actions {
                    if let SavedAction::Act { line, .. } = action {
                        *line = composed(line);
                    }
                }
                self.replay = Some(Replay::new(saved));
                return Ok(());
            }
            JobRequest::WrittenTables => {
                self.table_search = Some(self.lab.search_tables());
                return Ok(());
            }
            JobRequest::Explain { frame } => {
                self.explainer = self.lab.explainer(frame.map_or(0, usize::from));
                return Ok(());
            }
        };
        self.lab.begin(job).map_err(refusal)
    }

    pub fn work(&mut self, kind: &str, slice_ms: Option<f64>, is_stopped: bool) -> Result<JsValue, JsValue> {
        let long_ms = slice_ms.unwrap_or(f64::INFINITY);
        match read_request(kind.into())? {
            JobKind::Restore => self.restore(long_ms, is_stopped),
            JobKind::WrittenTables => self.find_tables(slice_ms),
            JobKind::Explain => Ok(self.explain.map_or(JsValue::NULL, |explain| explain(&mut self.explainer, long_ms))),
            _ if is_stopped => {
                self.lab.give_up();
                Ok(JsValue::NULL)
            }
            _ => self.work_in_lab(slice_ms),
        }
    }
}

impl Run {
    fn work_in_lab(&mut self, slice_ms: Option<f64>) -> Result<JsValue, JsValue> {
        let mut found = Poll::Pending;
        self.in_slices(slice_ms, &mut |run, size| {
            found = run.lab.work(size)?;
            Ok(found.is_pending().then_some(size))
        })?;
        Ok(match found {
            Poll::Pending => JsValue::UNDEFINED,
            Poll::Ready(Found::Branch) => JsValue::TRUE,
            Poll::Ready(Found::Difference(difference)) => shown(&difference),
            Poll::Ready(Found::Chain(chain)) => chain.into(),
            Poll::Ready(Found::Frames(hits)) => shown(&hits),
            Poll::Ready(Found::Calls(calls)) => shown(&calls),
        })
    }

    fn find_tables(&mut self, slice_ms: Option<f64>) -> Result<JsValue, JsValue> {
        let Some(mut search) = self.table_search.take() else { return Ok(JsValue::NULL) };
        let mut found = Poll::Pending;
        self.in_slices(slice_ms, &mut |_, size| {
            found = search.advance(size)?;
            Ok(found.is_pending().then_some(size))
        })
        .inspect_err(|error| set_field(error, "kind", "script".into()))?;
        let Poll::Ready(tables) = found else {
            self.table_search = Some(search);
            return Ok(JsValue::UNDEFINED);
        };
        Ok(shown(&tables))
    }

    /// Returns `"waiting"` for the replies to `commands`, or the length to which it is playing the branch, or at the end
    /// what was `Replayed`. A stopped replay plays no further frame.
    fn restore(&mut self, slice_ms: f64, is_stopped: bool) -> Result<JsValue, JsValue> {
        let Some(replay) = &mut self.replay else { return Ok(JsValue::NULL) };
        if is_stopped {
            replay.stop();
        }
        let end_ms = now_ms() + slice_ms;
        loop {
            match replay.advance(self.lab.as_mut()).map_err(refusal)? {
                ReplayStep::Waiting => return Ok("waiting".into()),
                ReplayStep::Done => return Ok(shown(replay.replayed())),
                _ if now_ms() >= end_ms => return Ok((replay.target() as f64).into()),
                _ => {}
            }
        }
    }
}
