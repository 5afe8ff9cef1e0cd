//! Bindings for a node in a worker: it receives batches of calls as messages and posts the replies. It knows nothing
//! about other nodes or the page.

/// Exports `NodeHost`.
#[doc(hidden)]
#[macro_export]
macro_rules! export_node {
    ($registry:expr) => {
        /// Hosts one node outside the simulator.
        #[wasm_bindgen(js_name = NodeHost, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub struct NodeHost(Box<dyn lab::Host>);

        #[wasm_bindgen(js_class = NodeHost, wasm_bindgen = $crate::support::wasm_bindgen)]
        impl NodeHost {
            /// Creates a host without a state, for the module key that `setup` returns.
            #[wasm_bindgen(constructor)]
            pub fn new(module: &str) -> Result<NodeHost, JsValue> {
                install_panic_hook();
                let registry: &$crate::Registry = $registry;
                registry.open_host(module).map(NodeHost).map_err(|error| JsValue::from_str(&error.to_string()))
            }

            /// Executes a batch of calls and returns the encoded replies.
            pub fn handle(&mut self, batch: &[u8]) -> Result<Vec<u8>, JsValue> {
                self.0.handle(batch).map_err(|error| JsValue::from_str(&error.to_string()))
            }

            /// Handles a worker message `{ticket, bytes}` with a batch of calls. Posts `{type: 'answer', ticket,
            /// bytes}`, or `{type: 'failed', message}` if the batch is invalid.
            pub fn hear(&mut self, event: &MessageEvent) -> Result<(), JsValue> {
                let page: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
                let batch = event.data();
                let bytes = Uint8Array::new(&Reflect::get(&batch, &"bytes".into())?).to_vec();
                match self.handle(&bytes) {
                    Ok(answer) => {
                        let bytes = Uint8Array::from(&answer[..]);
                        let transfer = Array::of1(&bytes.buffer());
                        let ticket = Reflect::get(&batch, &"ticket".into())?;
                        let answer = object([("type", "answer".into()), ("ticket", ticket), ("bytes", bytes.into())]);
                        page.post_message_with_transfer(&answer, &transfer)
                    }
                    Err(message) => page.post_message(&object([("type", "failed".into()), ("message", message)])),
                }
            }
        }
    };
}
