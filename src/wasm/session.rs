//! The sessions of the page's editor and of its *Random faults*.

/// Exports `TestSession`, which a worker drives as it does a `Checker`.
#[doc(hidden)]
#[macro_export]
macro_rules! export_session {
    ($registry:expr) => {
        /// Searches as `consensus-lab test` does.
        #[wasm_bindgen(wasm_bindgen = $crate::support::wasm_bindgen)]
        pub struct TestSession {
            session: $crate::support::Session<$crate::support::session::Test>,
            began_ms: f64,
            is_over: bool,
        }

        #[wasm_bindgen(wasm_bindgen = $crate::support::wasm_bindgen)]
        impl TestSession {
            /// Takes the request of a `Checker`. Without a time limit, it has the command's default.
            #[wasm_bindgen(constructor)]
            pub fn new(asked: JsValue, limit_ms: Option<f64>) -> Result<TestSession, JsValue> {
                install_panic_hook();
                let query = serde_wasm_bindgen::from_value(asked)?;
                let session = $crate::support::Session::test($registry, &query, 1, limit_ms.map(whole));
                Ok(Self { session: session.map_err(|error| diagnostic(&error))?, began_ms: now_ms(), is_over: false })
            }

            /// Works for a moment. Returns `true` once it has finished.
            pub fn advance(&mut self) -> Result<bool, JsValue> {
                let clock = || whole(now_ms() - self.began_ms);
                self.is_over = self.session.advance(&clock).map_err(|error| diagnostic(&error))?;
                Ok(self.is_over)
            }

            /// Whether checkers for the same request can help it as its lanes.
            #[wasm_bindgen(js_name = hasLanes)]
            pub fn has_lanes(&self) -> bool {
                self.session.preset.search.has_lanes()
            }

            /// Takes a lane's latest report.
            #[wasm_bindgen(js_name = mergeLane)]
            pub fn merge_lane(&mut self, lane: usize, report: JsValue) -> Result<(), JsValue> {
                self.session.preset.search.merge_lane(lane, serde_wasm_bindgen::from_value(report)?);
                Ok(())
            }

            /// The results so far: a `TestKnown` of `www/engine/checker.js`.
            pub fn known(&self) -> Result<JsValue, JsValue> {
                object([
                    ("isOver", self.is_over.into()),
                    ("effort", self.session.preset.effort().into()),
                    ("conclusion", shown(&self.session.conclusion())?),
                ])
            }
        }
    };
}

/// Exports `FaultSession`. It judges the runs of any core, so that no core has to carry it.
#[doc(hidden)]
#[macro_export]
macro_rules! export_fault_session {
    ($registry:expr) => {
        /// Judges runs with random faults.
        #[wasm_bindgen(wasm_bindgen = $crate::support::wasm_bindgen)]
        pub struct FaultSession($crate::support::Session<$crate::support::session::Faults>);

        #[wasm_bindgen(wasm_bindgen = $crate::support::wasm_bindgen)]
        impl FaultSession {
            /// `is_own_plugin` says that the runs are those of this instance's plug-in, and that it is a user's.
            #[wasm_bindgen(constructor)]
            pub fn new(is_own_plugin: bool) -> FaultSession {
                install_panic_hook();
                Self(if is_own_plugin { Session::faults_of_plugin($registry) } else { Session::faults() })
            }

            /// Takes an `ObservedRun`. Returns `false` if it has to be played further.
            pub fn observe(&mut self, run: JsValue) -> Result<bool, JsValue> {
                Ok(self.0.observe(&serde_wasm_bindgen::from_value(run)?))
            }

            /// Plays one of its own runs. Returns `true` if none is left.
            pub fn advance(&mut self) -> Result<bool, JsValue> {
                self.0.advance(&|| 0).map_err(|error| diagnostic(&error))
            }

            /// A `SearchConclusion`.
            pub fn conclusion(&self) -> Result<JsValue, JsValue> {
                shown(&self.0.conclusion())
            }
        }
    };
}
