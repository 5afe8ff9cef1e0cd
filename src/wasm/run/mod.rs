//! One run behind the class `Core`: its cards, its steps and its workers. It is the same for every registry.

mod jobs;
mod views;

use consensus_lab_engine::lab::card::CardBuilder;
use consensus_lab_engine::lab::core_requests::RunChange;
use consensus_lab_engine::lab::saved::{Replay, Trails};
use consensus_lab_engine::lab::slice::Slice;
use consensus_lab_engine::lab::{Diagnostic, Explainer, Lab, Limits, Progress, TableSearch, WorkerCommand};
use consensus_lab_engine::scenario::provenance::CountedSteps;
use js_sys::{Array, Uint8Array};
use wasm_bindgen::prelude::*;

use crate::object::{action_error, composed, diagnostic, now_ms, object, read_request, set_field, shown};

/// Works on an explanation for so many milliseconds. A module without it does not link the code of the chains.
type Explain = fn(&mut Option<Explainer>, f64) -> JsValue;

/// The methods of `Core` describe those of the same names.
pub struct Run {
    lab: Box<dyn Lab>,
    cards: CardBuilder,
    trails: Trails,
    /// If the script is a counterexample, where its steps begin.
    steps: Option<CountedSteps>,
    slice: Slice,
    /// The number of events that the last `run` processed.
    taken: usize,
    replay: Option<Replay>,
    table_search: Option<TableSearch>,
    explainer: Option<Explainer>,
    explain: Option<Explain>,
}

#[expect(missing_docs, clippy::missing_errors_doc, reason = "as in `Core`")]
impl Run {
    pub fn new(lab: Box<dyn Lab>, steps: Option<CountedSteps>, explain: Option<Explain>) -> Self {
        Self {
            cards: CardBuilder::new(lab.as_ref()),
            lab,
            trails: Trails::default(),
            steps,
            slice: Slice::default(),
            taken: 0,
            replay: None,
            table_search: None,
            explainer: None,
            explain,
        }
    }

    pub fn setup(&self) -> JsValue {
        let tolerated = Vec::from_iter(["crash", "cut", "drop"].into_iter().filter(|it| self.lab.tolerates(it)));
        let setup = shown(&self.lab.setup());
        set_field(&setup, "appearance", shown(&self.lab.appearance()));
        set_field(&setup, "columns", shown(&self.cards.columns()));
        set_field(&setup, "hasTimes", self.lab.has_times().into());
        set_field(&setup, "roles", shown(&self.lab.roles()));
        set_field(&setup, "toleratedFaults", shown(&tolerated));
        set_field(&setup, "requirements", shown(&self.lab.requirements()));
        set_field(&setup, "explains", self.explain.is_some().into());
        setup
    }

    pub fn status(&mut self) -> JsValue {
        shown(&self.lab.status())
    }

    pub fn tables(&mut self, request: JsValue) -> Result<JsValue, JsValue> {
        Ok(shown(&self.cards.tables(self.lab.as_mut(), &read_request(request)?)))
    }

    pub fn card(&mut self, request: JsValue) -> Result<JsValue, JsValue> {
        Ok(shown(&self.cards.card(self.lab.as_mut(), &read_request(request)?)))
    }

    pub fn seek(&mut self, frame: usize, branch: Option<usize>) -> Result<(), JsValue> {
        self.lab.seek(frame, branch).map_err(refusal)
    }

    pub fn enqueue(&mut self, line: &str, at_ms: Option<u64>) -> Result<(), JsValue> {
        self.lab.enqueue(&composed(line), at_ms).map_err(|error| action_error(&error))
    }

    pub fn run(&mut self, limits: Limits, slice_ms: Option<f64>) -> Result<String, JsValue> {
        self.taken = 0;
        let mut progress = Progress::Events;
        self.in_slices(slice_ms, &mut |run, size| {
            progress = run.lab.run(Limits { events_max: size.min(limits.events_max - run.taken), ..limits })?;
            run.taken += run.lab.taken();
            let is_over = match progress {
                Progress::Events => run.taken >= limits.events_max,
                Progress::Behind => false,
                _ => true,
            };
            Ok((!is_over).then(|| run.lab.taken()))
        })?;
        let word = match progress {
            Progress::Events => "events",
            Progress::Time => "time",
            Progress::Quiet => "quiet",
            Progress::Waiting => "waiting",
            Progress::Behind => "behind",
            Progress::Found => "found",
        };
        Ok(word.to_owned())
    }

    pub fn change(&mut self, change: JsValue) -> Result<(), JsValue> {
        let lab = self.lab.as_mut();
        match read_request(change)? {
            RunChange::Compute { text } => {
                lab.compute(&Vec::from_iter(composed(&text).lines())).map_err(refusal)?;
                self.cards.set_computed(&Vec::from_iter(text.lines()));
            }
            RunChange::Watch { text } => lab.watch(Some(&composed(&text))).map_err(refusal)?,
            RunChange::Unwatch => lab.watch(None).map_err(refusal)?,
            RunChange::Rename { branch, text } => lab.rename(branch.0, &text).map_err(refusal)?,
            RunChange::Record { text } => lab.record(&text).map_err(refusal)?,
            RunChange::AddFrames { text } => {
                lab.add_frames(&composed(&text)).map_err(refusal)?;
                // They may have brought new columns, which the fingerprints of earlier frames cover too.
                self.cards = CardBuilder::new(lab);
                self.trails = Trails::default();
            }
            RunChange::Notice { text } => lab.notice(&text),
            RunChange::RunAhead => lab.run_ahead(),
            RunChange::SpareWorkers => lab.spare_workers(),
            RunChange::Answer { node, ticket, bytes } => lab.answer(node, ticket, &bytes),
            RunChange::Fail { node, text } => lab.failed(node, &text),
            RunChange::Rest => lab.rest(),
        }
        Ok(())
    }

    pub fn commands(&mut self) -> Array {
        let commands = Array::new();
        for command in self.lab.take_commands() {
            commands.push(&match command {
                WorkerCommand::Post { node, ticket, bytes } => object([
                    ("kind", "post".into()),
                    ("node", node.0.into()),
                    ("ticket", ticket.into()),
                    ("bytes", Uint8Array::from(&bytes[..]).into()),
                ]),
                WorkerCommand::Stop { node } => object([("kind", "stop".into()), ("node", node.0.into())]),
            });
        }
        commands
    }
}

/// Takes a batch size. Returns the amount that it has done, or `None` once it has finished.
type Batch<'a> = &'a mut dyn FnMut(&mut Run, usize) -> Result<Option<usize>, Diagnostic>;

impl Run {
    /// Calls `batch` until it has finished or `slice_ms` has elapsed. Without `slice_ms`, calls it once with no limit.
    fn in_slices(&mut self, slice_ms: Option<f64>, batch: Batch<'_>) -> Result<(), JsValue> {
        let Some(slice_ms) = slice_ms else { return batch(self, usize::MAX).map(drop).map_err(refusal) };
        let began_ms = now_ms();
        let mut before_ms = began_ms;
        while let Some(done) = batch(self, self.slice.size()).map_err(refusal)? {
            let after_ms = now_ms();
            self.slice.took(done, after_ms - before_ms, slice_ms);
            if after_ms - began_ms >= slice_ms {
                break;
            }
            before_ms = after_ms;
        }
        Ok(())
    }
}

fn refusal(error: Diagnostic) -> JsValue {
    diagnostic(&error)
}
