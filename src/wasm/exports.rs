//! The exports of a core: the class `Core`, which is one run, and the functions on scripts. The requests that the methods
//! take are defined in `src/engine/lab/core_requests.rs`.
//!
//! Bad input throws an object with the fields of `Diagnostic` and a `kind`, and changes nothing. A thrown `Error` means
//! that the core has panicked or is out of memory.

/// Exports `Core` and the functions that need no run. `$open` has the signature of `lab::open_with`. Unless
/// `$reads_scripts` is true, the scenario language is not linked, and unless `$explains` is, a failure gets no chain.
#[doc(hidden)]
#[macro_export]
macro_rules! export_core {
    ($registry:expr, $open:expr, $reads_scripts:expr) => {
        $crate::export_core!($registry, $open, $reads_scripts, $reads_scripts);
    };
    ($registry:expr, $open:expr, $reads_scripts:expr, $explains:expr) => {
        /// A run of a script. Long operations are time-sliced.
        #[wasm_bindgen(js_name = Core, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub struct Core(Run);

        /// The version of the core.
        #[wasm_bindgen(wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn version() -> String {
            lab::VERSION.to_owned()
        }

        /// `{module, key, title, summary, transport, script}` of each protocol over each of its transports.
        #[wasm_bindgen(wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn protocols() -> Array {
            protocols_of($registry)
        }

        /// Every rule and parameter with which a script starts, for a link or a saved run to record.
        #[wasm_bindgen(js_name = settingsOf, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn settings_of(script: &str) -> Result<String, JsValue> {
            if const { !$reads_scripts } {
                return Err(only_traces());
            }
            lab::stored::settings_with($registry, &composed(script))
                .map_err(|error| script_error($registry, script, &error))
        }

        /// Prepares the script of a link or a saved run for this version: `{script, warnings}`. Format 1 has no
        /// `settings`.
        #[wasm_bindgen(js_name = restoreScript, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn restore_script(
            script: &str,
            settings: Option<String>,
            seed: Option<String>,
        ) -> Result<JsValue, JsValue> {
            if const { !$reads_scripts } {
                return Err(only_traces());
            }
            let seed = seed.and_then(|seed| seed.parse().ok());
            let restored = lab::stored::restore_script_with($registry, &composed(script), settings.as_deref(), seed);
            Ok(shown(&restored.map_err(|error| script_error($registry, script, &error))?))
        }

        /// Prepares a script of the user's own plug-in, which may be a failure that `test` has saved.
        #[wasm_bindgen(js_name = restoreFailure, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn restore_failure(script: &str) -> Result<String, JsValue> {
            if const { !$reads_scripts } {
                return Err(only_traces());
            }
            Ok(lab::stored::restore_failure(script))
        }

        /// Refuses a script with an error, or with a line that cannot mean what it says. Returns whether it was checked,
        /// which a saved failure, a recording and a trace are not.
        #[wasm_bindgen(js_name = checkScript, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn check_script(script: &str) -> Result<bool, JsValue> {
            if const { !$reads_scripts } || scenario::is_stored(script) {
                return Ok(false);
            }
            match lab::diagnose_with($registry, &composed(script)).iter().find(|found| !found.is_warning) {
                Some(error) => Err(script_error($registry, script, error)),
                None => Ok(true),
            }
        }

        /// A script as data. It is not validated.
        #[wasm_bindgen(js_name = parseScript, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn parse_script(script: &str) -> JsValue {
            shown(&if const { $reads_scripts } { scenario::syntax::parse_script(script) } else { Default::default() })
        }

        /// A lesson's runs, and the prompts of their tables. Their scripts are not validated.
        #[wasm_bindgen(js_name = readLesson, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn read_lesson(text: &str) -> Result<JsValue, JsValue> {
            if const { !$reads_scripts } {
                return Ok(JsValue::NULL);
            }
            let lesson = scenario::lesson::read_lesson(&composed(text));
            lesson.map(|lesson| shown(&lesson)).map_err(|error| script_error($registry, text, &error))
        }

        /// Refuses a lesson whose run with this index contradicts a claim, an answer or the solution of a goal.
        #[wasm_bindgen(js_name = checkLessonRun, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn check_lesson_run(text: &str, index: f64, seed: f64) -> Result<(), JsValue> {
            if const { !$reads_scripts } {
                return Err(only_traces());
            }
            lab::check_lesson_run($registry, &composed(text), position(index), whole(seed))
                .map_err(|error| script_error($registry, text, &error))
        }

        /// An action as data. It is not validated.
        #[wasm_bindgen(js_name = parseAction, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn parse_action(line: &str) -> JsValue {
            shown(&if const { $reads_scripts } { scenario::syntax::parse_action(line) } else { Default::default() })
        }

        /// Parses a moment as `{kind, value}`, or returns `null`.
        #[wasm_bindgen(js_name = parseMoment, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn parse_moment(text: &str) -> JsValue {
            shown(&lab::Moment::parse(text))
        }

        /// The word of `words` that `word` is probably a misspelling of.
        #[wasm_bindgen(js_name = nearestWord, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn nearest_word(word: &str, words: Vec<String>) -> Option<String> {
            scenario::nearest_word(word, &words.iter().map(String::as_str).collect::<Vec<_>>())
        }

        /// A script after each `ScriptEdit` in turn. It is not validated.
        #[wasm_bindgen(js_name = editScript, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn edit_script(script: &str, edits: Vec<JsValue>) -> Result<String, JsValue> {
            let mut script = script.to_owned();
            if const { $reads_scripts } {
                for edit in edits {
                    script = scenario::edit_script(&script, &read_request(edit)?);
                }
            }
            Ok(script)
        }

        #[wasm_bindgen(js_class = Core, wasm_bindgen = $crate::support::wasm_bindgen)]
        impl Core {
            /// Opens a run. An empty script opens the first protocol's default scenario. `seed` is used if the script
            /// has none; without either, a random seed is chosen. With `is_remote`, nodes run in workers.
            #[wasm_bindgen(constructor)]
            pub fn new(script: &str, seed: Option<String>, is_remote: bool) -> Result<Core, JsValue> {
                install_panic_hook();
                let lab = $open($registry, &composed(script), seed.as_deref(), is_remote)
                    .map_err(|error| script_error($registry, script, &error))?;
                let steps = if const { $reads_scripts } { scenario::provenance::counted_steps(script) } else { None };
                let explain: Option<fn(&mut Option<lab::Explainer>, f64) -> JsValue> =
                    if const { $explains } { Some(explained) } else { None };
                Ok(Core(Run::new(lab, steps, explain)))
            }

            /// What is fixed for the run.
            pub fn setup(&self) -> JsValue {
                self.0.setup()
            }

            /// The current position, and the branches.
            pub fn status(&mut self) -> JsValue {
                self.0.status()
            }

            /// A frame of the branch, by default the current one, diffed against frame `since`.
            pub fn frame(&mut self, since: Option<f64>, frame: Option<f64>) -> JsValue {
                self.0.frame(since.map(position), frame.map(position))
            }

            /// The `NewTables` that follow those of a `TablesRequest`.
            pub fn tables(&mut self, request: JsValue) -> Result<JsValue, JsValue> {
                self.0.tables(request)
            }

            /// The finished card for a `CardRequest`.
            pub fn card(&mut self, request: JsValue) -> Result<JsValue, JsValue> {
                self.0.card(request)
            }

            /// The data that a `ViewRequest` asks for. The run and its position stay as they are.
            pub fn view(&mut self, request: JsValue) -> Result<JsValue, JsValue> {
                self.0.view(request)
            }

            /// The frame at a `Place` of the current branch, if there is one.
            pub fn locate(&self, place: JsValue) -> Result<Option<f64>, JsValue> {
                self.0.locate(place)
            }

            /// Moves to a frame, which is clamped to its branch.
            pub fn seek(&mut self, frame: f64, branch: Option<f64>) -> Result<(), JsValue> {
                self.0.seek(position(frame), branch.map(position))
            }

            /// Queues an action line at the current frame, for `run` to apply.
            pub fn enqueue(&mut self, line: &str, at_ms: Option<f64>) -> Result<(), JsValue> {
                self.0.enqueue(line, at_ms.map(whole))
            }

            /// Applies the pending actions, then continues the run from the last frame of the branch. Returns why it
            /// stopped: `"events"` or `"time"` for the limit that was reached, `"quiet"` if no events remain,
            /// `"waiting"` for the replies to `commands`, `"behind"` if a new branch's expectations must be evaluated
            /// first, or `"found"` at a frame that matches the watched query. With `slice_ms`, it returns `"events"` or
            /// `"behind"` after about that long, even if no limit was reached.
            pub fn run(&mut self, until_ms: f64, events_max: f64, slice_ms: Option<f64>) -> Result<String, JsValue> {
                self.0.run(Limits { until_ms: whole(until_ms), events_max: position(events_max) }, slice_ms)
            }

            /// Applies a `RunChange`, which takes no step.
            pub fn change(&mut self, change: JsValue) -> Result<(), JsValue> {
                self.0.change(change)
            }

            /// Takes the pending worker commands: `{kind: 'post', node, ticket, bytes}` or `{kind: 'stop', node}`.
            pub fn commands(&mut self) -> Array {
                self.0.commands()
            }

            /// Starts a `JobRequest`, which plays whole branches.
            pub fn begin(&mut self, job: JsValue) -> Result<(), JsValue> {
                self.0.begin(job)
            }

            /// Works on the job of this kind for about `slice_ms`, or to its end without that. Returns its result, or
            /// `undefined` until it is done. With `is_stopped` it ends early.
            pub fn work(&mut self, kind: &str, slice_ms: Option<f64>, is_stopped: bool) -> Result<JsValue, JsValue> {
                self.0.work(kind, slice_ms, is_stopped)
            }
        }
    };
}
