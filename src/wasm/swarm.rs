//! The random runs of `swarm`, for the page's search of a plug-in. They find failures that the checker's shorter runs
//! miss, above all those of liveness.

/// Exports `Swarm`, which a worker drives as it does a `Checker`.
#[doc(hidden)]
#[macro_export]
macro_rules! export_swarm {
    ($registry:expr) => {
        /// Plays one seed after the other, until one fails.
        #[doc(hidden)]
        #[wasm_bindgen(js_name = Swarm, wasm_bindgen = $crate::support::wasm_bindgen)]
        #[derive(Default)]
        pub struct SwarmSearch {
            seed: u64,
            tally: lab::swarm::Tally,
            reach: lab::swarm::Reach,
            failing_script: Option<String>,
            is_over: bool,
        }

        #[wasm_bindgen(js_class = Swarm, wasm_bindgen = $crate::support::wasm_bindgen)]
        impl SwarmSearch {
            /// Starts at seed 0, as the command line does.
            #[wasm_bindgen(constructor)]
            pub fn new() -> Self {
                Self::default()
            }

            /// Plays a seed. If it fails, the next call shrinks it and returns `true`.
            pub fn advance(&mut self) -> Result<bool, JsValue> {
                let registry = $registry;
                let module = registry.modules().next().ok_or("No plug-in is loaded.")?;
                let info = registry.info(module.key).expect("the module is the registry's");
                if let Some(plugin) = &info.loaded {
                    plugin.set_sampling(true);
                }
                let should_shrink = self.failing_script.is_some();
                let judged = lab::swarm::Swarm::new(registry, module, lab::swarm::Profile::MIXED)
                    .and_then(|swarm| swarm.judge(registry, self.seed, should_shrink))
                    .map_err(|error| diagnostic(&error))?;
                if let Some(violation) = judged.outcome.violation() {
                    // Without a property, the cluster has failed to serve the request that proves its progress.
                    let property = violation.expected.rsplit_once("property ").map_or("proof", |(_, id)| id);
                    self.failing_script = Some(scenario::saved_failure::as_test(&judged.script, property));
                    self.is_over = should_shrink;
                    return Ok(self.is_over);
                }
                self.tally.count(&judged.outcome);
                self.reach.count(&judged.sample, &judged.outcome);
                self.seed += 1;
                Ok(false)
            }

            /// The results so far: a `SwarmKnown` of `www/engine/checker.js`.
            pub fn known(&self) -> Result<JsValue, JsValue> {
                let gaps = self.reach.gaps();
                let tally = self.reach.judge(&self.tally, &gaps);
                object([
                    ("isOver", self.is_over.into()),
                    ("script", self.failing_script.as_deref().map_or(JsValue::NULL, Into::into)),
                    ("outcomes", shown(&tally)?),
                    ("gaps", shown(&Vec::from_iter(gaps.iter().map(lab::swarm::Gap::clause)))?),
                    ("remedies", shown(&tally.remedies())?),
                ])
            }
        }
    };
}
