//! Bindings for the model checker. A page that only shows a run of Raft does not load them.
//!
//! It takes an `Asked` object (see `www/lab/engine/messages.js`) and returns `Known` objects. Bad input throws an
//! object with the fields of `Diagnostic`. ITF export and the chains of failures live here too, because viewing a run
//! does not need them.

/// Exports `Checker` and `toItf`.
#[doc(hidden)]
#[macro_export]
macro_rules! export_checker {
    ($registry:expr) => {
        /// A search started by the page.
        #[wasm_bindgen(js_name = Checker, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub struct Checker(Work);

        enum Work {
            Search(Box<Session<session::Find>>),
            Alternatives(Box<Alternatives>),
            Knowledge(Box<dyn KnowledgeSearch>),
        }

        /// Exports the first `frames` frames of a script's run in the Informal Trace Format.
        #[wasm_bindgen(js_name = toItf, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn to_itf_of(script: &str, frames: f64) -> Result<String, JsValue> {
            lab::itf::to_itf_with($registry, script, 1, Some(frames as usize)).map_err(|error| diagnostic(&error))
        }

        #[wasm_bindgen(js_class = Checker, wasm_bindgen = $crate::support::wasm_bindgen)]
        impl Checker {
            /// Starts a search. `kind` is `"search"`, `"alternatives"` or `"knowledge"`.
            #[wasm_bindgen(constructor)]
            pub fn new(kind: &str, asked: JsValue) -> Result<Checker, JsValue> {
                install_panic_hook();
                let asked = serde_wasm_bindgen::from_value(asked);
                let asked = asked
                    .map_err(|error| diagnostic(&Diagnostic::plain(format!("Invalid search request: {error}."))))?;
                let work = match kind {
                    "search" => Session::find($registry, &asked, 1, None).map(|it| Work::Search(Box::new(it))),
                    "alternatives" => Alternatives::with($registry, &asked).map(|it| Work::Alternatives(Box::new(it))),
                    "knowledge" => search_knowledge_with($registry, &asked).map(Work::Knowledge),
                    _ => Err(Diagnostic::plain(format!(
                        "There is no search “{kind}”: expected search, alternatives or knowledge."
                    ))),
                };
                work.map(Checker).map_err(|error| diagnostic(&error))
            }

            /// Runs the search for a few milliseconds. Returns `true` once it has finished.
            pub fn advance(&mut self) -> bool {
                match &mut self.0 {
                    Work::Search(it) => it.advance(&|| 0) != Ok(false),
                    Work::Alternatives(it) => it.advance(),
                    Work::Knowledge(it) => it.advance(),
                }
            }

            /// Whether further checkers for the same request can help this one as its lanes.
            #[wasm_bindgen(js_name = hasLanes)]
            pub fn has_lanes(&self) -> bool {
                matches!(&self.0, Work::Search(it) if it.preset.search.has_lanes())
            }

            /// Makes this a lane of another checker, numbered from 1. Call it before `advance`.
            #[wasm_bindgen(js_name = setLane)]
            pub fn set_lane(&mut self, lane: usize) {
                if let Work::Search(it) = &mut self.0 {
                    it.preset.search.set_lane(lane);
                }
            }

            /// What this lane has done so far, for `mergeLane`.
            #[wasm_bindgen(js_name = laneReport)]
            pub fn lane_report(&self) -> JsValue {
                if let Work::Search(it) = &self.0 { shown(&it.preset.search.lane_report()) } else { JsValue::NULL }
            }

            /// Takes a lane's latest report.
            #[wasm_bindgen(js_name = mergeLane)]
            pub fn merge_lane(&mut self, lane: usize, report: JsValue) -> Result<(), JsValue> {
                if let Work::Search(it) = &mut self.0 {
                    it.preset.search.merge_lane(lane, serde_wasm_bindgen::from_value(report)?);
                }
                Ok(())
            }

            /// The results so far: a `SearchStatus` with its `summary`, `report` and `conclusion`, a `AlternativeList`
            /// with its
            /// `requests`, or a `KnowledgeTable`.
            pub fn known(&self) -> JsValue {
                match &self.0 {
                    Work::Search(it) => {
                        let (object, report) = (shown(&it.preset.search.known()), it.preset.search.report());
                        set_field(&object, "summary", report.summary.as_str().into());
                        set_field(&object, "report", shown(&report));
                        set_field(&object, "conclusion", shown(&it.conclusion()));
                        object
                    }
                    Work::Alternatives(it) => {
                        let object = shown(&it.known());
                        set_field(&object, "requests", shown(&it.requests()));
                        object
                    }
                    Work::Knowledge(it) => shown(it.known()),
                }
            }
        }
    };
}

/// Exports `Explainer`, for the cores that leave the chain of a failure to another module in order to stay small.
#[doc(hidden)]
#[macro_export]
macro_rules! export_explainer {
    ($registry:expr) => {
        /// Plays a script, and then explains one of its failures.
        #[wasm_bindgen(js_name = Explainer, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub struct ScriptExplainer {
            /// Until it has been played.
            lab: Option<Box<dyn Lab>>,
            limits: Limits,
            frame: usize,
            rows: Vec<usize>,
            work: Option<lab::Explainer>,
        }

        #[wasm_bindgen(js_class = Explainer, wasm_bindgen = $crate::support::wasm_bindgen)]
        impl ScriptExplainer {
            /// The script is played until `until_ms`, and the latest failure up to `frame` is explained.
            #[wasm_bindgen(constructor)]
            pub fn new(script: &str, until_ms: f64, frame: f64) -> Result<ScriptExplainer, JsValue> {
                install_panic_hook();
                let lab = lab::open_script($registry, script, Some("1"), false).map_err(|error| diagnostic(&error))?;
                let limits = Limits { until_ms: whole(until_ms), events_max: 64 };
                Ok(Self { lab: Some(lab), limits, frame: position(frame), rows: Vec::new(), work: None })
            }

            /// Asks for the row of a frame instead of an explanation. Frames are added in ascending order.
            #[wasm_bindgen(js_name = addRow)]
            pub fn add_row(&mut self, frame: f64) {
                self.rows.push(position(frame));
            }

            /// As `Core.explained`.
            pub fn explained(&mut self, slice_ms: f64) -> Result<JsValue, JsValue> {
                let began_ms = now_ms();
                while let Some(lab) = &mut self.lab {
                    let progress = lab.run(self.limits).map_err(|error| diagnostic(&error))?;
                    if !matches!(progress, Progress::Events | Progress::Behind) {
                        let rows = ::std::mem::take(&mut self.rows);
                        self.work = if rows.is_empty() { lab.explainer(self.frame) } else { lab.row_writer(rows) };
                        self.lab = None;
                    } else if now_ms() - began_ms >= slice_ms {
                        return Ok(JsValue::UNDEFINED);
                    }
                }
                Ok(explained(&mut self.work, slice_ms))
            }
        }
    };
}
