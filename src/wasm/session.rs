//! The session of `test`, for the page's search of a plug-in.

/// Exports `TestSession`, which a worker drives as it does a `Checker`.
#[doc(hidden)]
#[macro_export]
macro_rules! export_session {
    ($registry:expr) => {
        /// Searches as `consensus-lab test` does.
        #[doc(hidden)]
        #[wasm_bindgen(wasm_bindgen = $crate::support::wasm_bindgen)]
        pub struct TestSession {
            session: $crate::support::Session,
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
                self.session.search.has_lanes()
            }

            /// Takes a lane's latest report.
            #[wasm_bindgen(js_name = mergeLane)]
            pub fn merge_lane(&mut self, lane: usize, report: JsValue) -> Result<(), JsValue> {
                self.session.search.merge_lane(lane, serde_wasm_bindgen::from_value(report)?);
                Ok(())
            }

            /// The results so far: a `TestKnown` of `www/engine/checker.js`.
            pub fn known(&self) -> Result<JsValue, JsValue> {
                object([
                    ("isOver", self.is_over.into()),
                    ("effort", self.session.effort().into()),
                    ("conclusion", shown(&self.session.conclusion())?),
                ])
            }
        }
    };
}
