//! Bindings for one node's step function, without the simulator. `www/runtime/protocol.js` is the other side, and
//! `www/runtime/types/step.d.ts` describes what it makes of them.
//!
//! Values cross as text. Messages and disk records stay JSON text, because their 64-bit digests do not fit a
//! JavaScript number.

mod node;
mod output;
mod settings;
mod wire;

pub use node::{Node, Stepped, start};
pub use wire::Input;

/// Exports `Step`. `$start` is a `fn(module: &str, config: &str) -> Result<Stepped, String>`.
#[doc(hidden)]
#[macro_export]
macro_rules! export_step {
    ($start:expr) => {
        /// A node. A step that fails leaves it unchanged.
        #[wasm_bindgen(js_name = Step, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub struct Step(std::cell::RefCell<$crate::step::Stepped>);

        /// The version of the module.
        #[wasm_bindgen(js_name = stepVersion, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn step_version() -> String {
            lab::VERSION.to_owned()
        }

        #[wasm_bindgen(js_class = Step, wasm_bindgen = $crate::support::wasm_bindgen)]
        impl Step {
            /// Starts a node of the module with this key.
            #[wasm_bindgen(constructor)]
            pub fn new(module: &str, config: &str) -> Result<Step, String> {
                install_panic_hook();
                Ok(Step($start(module, config)?.into()))
            }

            /// Handles an event. `text` is its message, timer or request.
            pub fn step(
                &self,
                kind: &str,
                text: &str,
                peer: &str,
                dialler: Option<String>,
                attempt: u16,
                now_ms: Option<f64>,
            ) -> Result<(), String> {
                let connection = dialler.as_deref().map(|dialler| (dialler, attempt));
                let now_ms = now_ms.map(whole);
                let input = $crate::step::Input { kind, text, peer, connection, request_id: 0, now_ms };
                $crate::step::Stepped::step(&self.0, &input)
            }

            /// Handles a request whose reply is to have this id.
            pub fn request(&self, text: &str, id: f64, now_ms: Option<f64>) -> Result<(), String> {
                let request_id = whole(id);
                let now_ms = now_ms.map(whole);
                let input =
                    $crate::step::Input { kind: "request", text, peer: "", connection: None, request_id, now_ms };
                $crate::step::Stepped::step(&self.0, &input)
            }

            /// The output of the latest step.
            pub fn output(&self) -> String {
                self.0.borrow().output.clone()
            }

            /// An independent node in the same state.
            pub fn copy(&self) -> Step {
                Step(self.0.clone())
            }

            /// The node's cells, as pairs of a column's id and its content.
            pub fn cells(&self) -> String {
                self.node().cells()
            }

            /// One record that stands for all of the node's writes.
            pub fn snapshot(&self) -> String {
                self.node().snapshot()
            }

            /// All rules and parameters, as the lines of a script.
            pub fn settings(&self) -> String {
                self.node().settings()
            }

            /// What the protocol declares to the runtime, as JSON.
            pub fn traits(&self) -> String {
                self.node().traits()
            }

            /// Why the node cannot serve requests yet.
            pub fn obstacle(&self) -> Option<String> {
                self.node().obstacle().map(str::to_owned)
            }

            /// A request as its answer will name it.
            pub fn canonical(&self, request: &str) -> Result<String, String> {
                self.node().canonical(request)
            }
        }

        impl Step {
            fn node(&self) -> std::rc::Rc<dyn $crate::step::Node> {
                self.0.borrow().node.clone()
            }
        }
    };
}
