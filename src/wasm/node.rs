//! The wall between a node and the worker that it lives in: batches of calls come in as messages, and their answers go
//! out. It knows nothing of other nodes or of the page.

/// Exports `NodeHost`.
#[doc(hidden)]
#[macro_export]
macro_rules! export_node {
    ($registry:expr) => {
        /// A node away from the world.
        #[wasm_bindgen(js_name = NodeHost, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub struct NodeHost(Box<dyn lab::Host>);

        #[wasm_bindgen(js_class = NodeHost, wasm_bindgen = $crate::support::wasm_bindgen)]
        impl NodeHost {
            /// A node of the module with this key, as `setup` tells it, without a state.
            #[wasm_bindgen(constructor)]
            pub fn new(module: &str) -> Result<NodeHost, JsValue> {
                tell_of_panics();
                let registry: &$crate::Registry = $registry;
                registry.open_host(module).map(NodeHost).map_err(|error| JsValue::from_str(&error.to_string()))
            }

            /// Does a batch of calls; the bytes of the answers.
            pub fn handle(&mut self, batch: &[u8]) -> Result<Vec<u8>, JsValue> {
                self.0.handle(batch).map_err(|error| JsValue::from_str(&error.to_string()))
            }

            /// In a worker: the page has sent `{ticket, bytes}`, a batch of calls. It gets `{type: 'answer', ticket, bytes}`,
            /// or `{type: 'failed', message}` where that was none.
            pub fn hear(&mut self, event: &MessageEvent) -> Result<(), JsValue> {
                let page: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
                let batch = event.data();
                let bytes = Uint8Array::new(&Reflect::get(&batch, &"bytes".into())?).to_vec();
                match self.handle(&bytes) {
                    Ok(answer) => {
                        let bytes = Uint8Array::from(&answer[..]);
                        let transfer = Array::of1(&bytes.buffer());
                        let ticket = Reflect::get(&batch, &"ticket".into())?;
                        let answer = object([("type", "answer".into()), ("ticket", ticket), ("bytes", bytes.into())])?;
                        page.post_message_with_transfer(&answer, &transfer)
                    }
                    Err(message) => page.post_message(&object([("type", "failed".into()), ("message", message)])?),
                }
            }
        }
    };
}
