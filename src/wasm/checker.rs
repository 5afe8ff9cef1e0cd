//! The wall between the page and the checker, which is a module of its own: who never searches never loads it.
//!
//! What comes in: a question, as the object `Asked` of `www/engine/messages.js`. What goes out: what is known, as the
//! object `Known`. Bad input throws an object with the fields of `Diagnostic`. It also writes runs for other tools, for
//! it has all protocols, and a page that shows runs does without that.

/// Exports `Checker` and `toItf`.
#[doc(hidden)]
#[macro_export]
macro_rules! export_checker {
    ($registry:expr) => {
        /// A search that a page has asked for.
        #[wasm_bindgen(js_name = Checker, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub struct Checker(Work);

        enum Work {
            Hunt(Hunt),
            Roads(Box<Roads>),
            Knowledge(Box<dyn Knowers>),
        }

        /// So many frames of a script's run in the Informal Trace Format.
        #[wasm_bindgen(js_name = toItf, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn to_itf_of(script: &str, frames: f64) -> Result<String, JsValue> {
            lab::itf::to_itf_with($registry, script, 1, Some(frames as usize)).map_err(|error| diagnostic(&error))
        }

        #[wasm_bindgen(js_class = Checker, wasm_bindgen = $crate::support::wasm_bindgen)]
        impl Checker {
            /// Begins to search. `kind`: `"hunt"`, `"roads"` or `"knowledge"`.
            #[wasm_bindgen(constructor)]
            pub fn new(kind: &str, asked: JsValue) -> Result<Checker, JsValue> {
                tell_of_panics();
                let asked = serde_wasm_bindgen::from_value(asked);
                let asked =
                    asked.map_err(|error| diagnostic(&Diagnostic::plain(format!("This is no question: {error}."))))?;
                let work = match kind {
                    "hunt" => Hunt::with($registry, &asked).map(Work::Hunt),
                    "roads" => Roads::with($registry, &asked).map(|roads| Work::Roads(Box::new(roads))),
                    "knowledge" => knowers_with($registry, &asked).map(Work::Knowledge),
                    _ => Err(Diagnostic::plain(format!(
                        "There is no search “{kind}”: expected hunt, roads or knowledge."
                    ))),
                };
                work.map(Checker).map_err(|error| diagnostic(&error))
            }

            /// Does a slice of the search: some milliseconds. `true` once it is over.
            pub fn advance(&mut self) -> bool {
                match &mut self.0 {
                    Work::Hunt(hunt) => hunt.advance(),
                    Work::Roads(roads) => roads.advance(),
                    Work::Knowledge(knowers) => knowers.advance(),
                }
            }

            /// What is known so far: a `HuntKnown` with its `summary` and `report`, a `RoadMap` with its `requests`,
            /// or a `KnowledgeTable`.
            pub fn known(&self) -> Result<JsValue, JsValue> {
                match &self.0 {
                    Work::Hunt(hunt) => {
                        let (object, report) = (shown(&hunt.known())?, hunt.report());
                        Reflect::set(&object, &"summary".into(), &report.summary.as_str().into())?;
                        Reflect::set(&object, &"report".into(), &shown(&report)?)?;
                        Ok(object)
                    }
                    Work::Roads(roads) => {
                        let object = shown(&roads.known())?;
                        Reflect::set(&object, &"requests".into(), &shown(&roads.requests())?)?;
                        Ok(object)
                    }
                    Work::Knowledge(knowers) => shown(knowers.known()),
                }
            }
        }
    };
}
