//! A run, for the page.
//!
//! Bad input throws an object with the fields of `Diagnostic` and changes nothing. A thrown `Error` means that the core
//! has panicked or is out of memory.

/// Exports `Core` and the functions that need no run. `$open` has the signature of `lab::open_with`. Unless
/// `$reads_scripts` is true, the scenario language is not linked.
#[doc(hidden)]
#[macro_export]
macro_rules! export_core {
    ($registry:expr, $open:expr, $reads_scripts:expr) => {
        /// A run: made from a script. Between two looks at the clock it does a slice.
        #[wasm_bindgen(js_name = Core, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub struct Core {
            lab: Box<dyn Lab>,
            slice: Slice,
            /// How many events the last `run` took.
            taken: usize,
        }

        /// The version of the core.
        #[wasm_bindgen(wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn version() -> String {
            lab::VERSION.to_owned()
        }

        /// Every rule and parameter with which a script starts, for a link or a saved run to record.
        #[wasm_bindgen(js_name = settingsOf, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn settings_of(script: &str) -> Result<String, JsValue> {
            if const { !$reads_scripts } {
                return Err(only_traces());
            }
            lab::stored::settings_with($registry, &composed(script)).map_err(|error| diagnostic(&error))
        }

        /// Prepares the script of a link or a saved run for this version: `{script, warnings}`. Format 1 has no
        /// `settings`.
        #[wasm_bindgen(js_name = restoreScript, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn restore_script(script: &str, settings: Option<String>) -> Result<JsValue, JsValue> {
            if const { !$reads_scripts } {
                return Err(only_traces());
            }
            shown(
                &lab::stored::restore_script_with($registry, &composed(script), settings.as_deref())
                    .map_err(|error| diagnostic(&error))?,
            )
        }

        /// Parses a moment as `{kind, value}`, or returns `null`. A number without a unit means seconds.
        #[wasm_bindgen(js_name = parseMoment, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn parse_moment(text: &str) -> Result<JsValue, JsValue> {
            shown(&lab::Moment::parse(text, lab::BareNumber::Seconds))
        }

        /// The word of `words` that `word` is probably a misspelling of.
        #[wasm_bindgen(js_name = nearestWord, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn nearest_word(word: &str, words: Vec<String>) -> Option<String> {
            scenario::nearest_word(word, &words.iter().map(String::as_str).collect::<Vec<_>>())
        }

        #[wasm_bindgen(js_class = Core, wasm_bindgen = $crate::support::wasm_bindgen)]
        impl Core {
            /// Opens a run. An empty script is the first protocol's own. `seed` counts if the script has none;
            /// without either one is drawn. `is_remote`: the nodes live elsewhere.
            #[wasm_bindgen(constructor)]
            pub fn new(script: &str, seed: Option<String>, is_remote: bool) -> Result<Core, JsValue> {
                tell_of_panics();
                let lab = $open($registry, &composed(script), seed.as_deref(), is_remote)
                    .map_err(|error| diagnostic(&error))?;
                Ok(Core { lab, slice: Slice::default(), taken: 0 })
            }

            pub fn setup(&self) -> Result<JsValue, JsValue> {
                shown(&self.lab.setup())
            }

            /// The roles that an action can name in place of a node.
            pub fn roles(&self) -> Result<JsValue, JsValue> {
                shown(&self.lab.roles())
            }

            pub fn status(&mut self) -> Result<JsValue, JsValue> {
                shown(&self.lab.status())
            }

            /// The shown frame, compared with frame `since`.
            pub fn frame(&mut self, since: Option<f64>) -> Result<JsValue, JsValue> {
                shown(&self.lab.frame(since.map(position)))
            }

            /// Computed columns: from here on each row of a frame ends with a cell for each line, which is a condition.
            pub fn compute(&mut self, conditions: &str) -> Result<(), JsValue> {
                let conditions = composed(conditions);
                self.lab.compute(&conditions.lines().collect::<Vec<_>>()).map_err(|error| diagnostic(&error))
            }

            pub fn grid(&mut self, relation: &str, frame: Option<f64>, since: Option<f64>) -> Result<JsValue, JsValue> {
                let grid = self.lab.grid(relation, frame.map(position), since.map(position));
                shown(&grid.map_err(|error| diagnostic(&error))?)
            }

            pub fn sheet(
                &mut self,
                sheet: &str,
                node: Option<u16>,
                frame: Option<f64>,
                since: Option<f64>,
            ) -> Result<JsValue, JsValue> {
                let listing = self.lab.sheet(sheet, node, frame.map(position), since.map(position));
                shown(&listing.map_err(|error| diagnostic(&error))?)
            }

            #[wasm_bindgen(js_name = overTime)]
            pub fn over_time(&mut self, from: f64, count: f64) -> Result<JsValue, JsValue> {
                shown(&self.lab.over_time(position(from), position(count)))
            }

            pub fn story(&mut self, from: f64, count: f64) -> Result<JsValue, JsValue> {
                shown(&self.lab.story(position(from), position(count)))
            }

            pub fn messages(&mut self, count: f64) -> Result<JsValue, JsValue> {
                shown(&self.lab.messages(position(count)))
            }

            /// `[message, style]` for each of `messages`.
            #[wasm_bindgen(js_name = styledMessages)]
            pub fn styled_messages(&mut self, count: f64) -> Result<JsValue, JsValue> {
                shown(&self.lab.styled_messages(position(count)))
            }

            /// How the protocol is drawn.
            pub fn appearance(&self) -> Result<JsValue, JsValue> {
                shown(&self.lab.appearance())
            }

            /// The typed cells and timeouts of the shown frame, compared with frame `since`.
            pub fn drawings(&mut self, since: f64) -> Result<JsValue, JsValue> {
                shown(&self.lab.drawings(position(since)))
            }

            /// The protocol's diagrams of the shown frame.
            pub fn diagrams(&mut self) -> Result<JsValue, JsValue> {
                shown(&self.lab.diagrams())
            }

            pub fn choices(&mut self, count: f64) -> Result<JsValue, JsValue> {
                shown(&self.lab.choices(position(count)))
            }

            pub fn marks(&self, from: f64) -> Result<JsValue, JsValue> {
                shown(&self.lab.marks(position(from)))
            }

            #[wasm_bindgen(js_name = markLabels)]
            pub fn mark_labels(&self, from: f64) -> Result<JsValue, JsValue> {
                shown(&self.lab.mark_labels(position(from)))
            }

            /// What happened after frame `since` up to `frame`.
            pub fn caption(&mut self, since: f64, frame: f64) -> Result<JsValue, JsValue> {
                shown(&self.lab.caption(position(since), position(frame)))
            }

            /// The key frames that deserve a table of their own.
            pub fn tables(&self) -> Vec<u32> {
                self.lab.tables().into_iter().map(|frame| frame as u32).collect()
            }

            pub fn seek(&mut self, frame: f64, branch: Option<f64>) -> Result<(), JsValue> {
                self.lab.seek(position(frame), branch.map(position)).map_err(|error| diagnostic(&error))
            }

            /// The frame so many frames, or key frames, away.
            pub fn neighbour(&self, by: f64, unit: &str) -> f64 {
                self.lab.neighbour(by as i64, unit_of(unit)) as f64
            }

            /// The last frame, or key frame, not later than a time.
            #[wasm_bindgen(js_name = frameAt)]
            pub fn frame_at(&self, time_ms: f64, unit: &str) -> f64 {
                self.lab.frame_at(whole(time_ms), unit_of(unit)) as f64
            }

            /// The frame of the shown branch with which a reader begins. It may not be recorded yet.
            pub fn opening(&self) -> f64 {
                self.lab.opening() as f64
            }

            /// Queues what a line says, at the shown frame. It happens in `run`.
            pub fn enqueue(&mut self, line: &str, at_ms: Option<f64>) -> Result<(), JsValue> {
                self.lab.enqueue(&composed(line), at_ms.map(whole)).map_err(|error| diagnostic(&error))
            }

            /// @deprecated Use `enqueue`.
            pub fn wish(&mut self, line: &str, at_ms: Option<f64>) -> Result<(), JsValue> {
                self.enqueue(line, at_ms)
            }

            /// Takes the pending actions, then runs on from the last frame of the branch. `"events"` or `"time"` for the
            /// limit that was reached, `"quiet"` if nothing is left, `"waiting"` for the answers to `commands`, `"behind"` if
            /// frames of a new branch are to be judged first, or `"found"` at a frame that `watch` looks for. With `slice_ms`
            /// it returns about so soon, with the first or the last but one of these words, whether or not the limit is
            /// reached.
            pub fn run(&mut self, until_ms: f64, events_max: f64, slice_ms: Option<f64>) -> Result<String, JsValue> {
                let (until_ms, events_max) = (whole(until_ms), position(events_max));
                self.taken = 0;
                let progress = self.in_slices(slice_ms, |core, size| {
                    let limits = Limits { until_ms, events_max: size.min(events_max - core.taken) };
                    let progress = core.lab.run(limits).map_err(|error| diagnostic(&error))?;
                    core.taken += core.lab.taken();
                    let is_over = match progress {
                        Progress::Events => core.taken >= events_max,
                        Progress::Behind => false,
                        _ => true,
                    };
                    Ok((progress, core.lab.taken(), is_over))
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

            /// From here on `run` stops at the first frame that is looked for; `undefined`: no more.
            pub fn watch(&mut self, words: Option<String>) -> Result<(), JsValue> {
                self.lab.watch(words.as_deref().map(composed).as_deref()).map_err(|error| diagnostic(&error))
            }

            /// How many events the last `run` took.
            pub fn taken(&self) -> f64 {
                self.taken as f64
            }

            /// What the bus is to do: `{kind: 'post', node, ticket, bytes}` or `{kind: 'stop', node}`.
            pub fn commands(&mut self) -> Result<js_sys::Array, JsValue> {
                self.lab.take_commands().into_iter().map(command).collect()
            }

            /// @deprecated Use `commands`.
            pub fn orders(&mut self) -> Result<js_sys::Array, JsValue> {
                self.commands()
            }

            /// The answer to a posted batch.
            pub fn answer(&mut self, node: u16, ticket: u32, bytes: &[u8]) {
                self.lab.answer(node, ticket, bytes);
            }

            /// A node's worker has ended by itself, or could not be started.
            pub fn failed(&mut self, node: u16, why: &str) {
                self.lab.failed(node, why);
            }

            /// Nobody looks: `commands` ends all workers, and each node gets another one when it takes its next step.
            pub fn rest(&mut self) {
                self.lab.rest();
            }

            /// Something that the page has to say with the next status.
            pub fn notice(&mut self, words: &str) {
                self.lab.notice(words);
            }

            /// Begins a branch without the action that made a frame. It is there when `work` says so.
            pub fn strike(&mut self, frame: f64) -> Result<(), JsValue> {
                self.begin(Job::Strike { frame: position(frame) })
            }

            /// Begins to look for the first frame in which two branches differ; `work` gives it with words.
            pub fn compare(&mut self, one: f64, other: f64) -> Result<(), JsValue> {
                self.begin(Job::Compare { one: position(one), other: position(other) })
            }

            /// Begins a fingerprint of all frames of the shown branch; `work` gives it.
            pub fn chain(&mut self) -> Result<(), JsValue> {
                self.begin(Job::Chain)
            }

            /// Begins to collect what clients asked on the shown branch; `work` gives it.
            pub fn clients(&mut self) -> Result<(), JsValue> {
                self.begin(Job::Clients)
            }

            /// Begins to look through the shown branch; `work` gives the frames: `[{frame, timeMs}]`.
            pub fn search(&mut self, words: &str) -> Result<(), JsValue> {
                self.begin(Job::Search { words: composed(words) })
            }

            /// Goes on with what was begun for about so long, or to its end: `undefined` as long as it is not done.
            pub fn work(&mut self, slice_ms: Option<f64>) -> Result<JsValue, JsValue> {
                let found = self.in_slices(slice_ms, |core, size| {
                    let found = core.lab.work(size).map_err(|error| diagnostic(&error))?;
                    let is_over = found.is_ready();
                    Ok((found, size, is_over))
                })?;
                match found {
                    Poll::Pending => Ok(JsValue::UNDEFINED),
                    Poll::Ready(Found::Branch) => Ok(JsValue::TRUE),
                    Poll::Ready(Found::Difference(difference)) => shown(&difference),
                    Poll::Ready(Found::Chain(chain)) => Ok(chain.into()),
                    Poll::Ready(Found::Frames(hits)) => shown(&hits),
                    Poll::Ready(Found::Calls(calls)) => shown(&calls),
                }
            }

            /// Gives up what was begun.
            #[wasm_bindgen(js_name = giveUp)]
            pub fn give_up(&mut self) {
                self.lab.give_up();
            }

            pub fn rename(&mut self, branch: f64, name: &str) -> Result<(), JsValue> {
                self.lab.rename(position(branch), name).map_err(|error| diagnostic(&error))
            }

            /// The fingerprints of what a reader sees at these frames of a branch, in the columns with these ids.
            #[wasm_bindgen(js_name = viewFingerprints)]
            pub fn view_fingerprints(
                &mut self,
                branch: f64,
                columns: Vec<String>,
                frames: &[u32],
            ) -> Result<Vec<u32>, JsValue> {
                let columns: Vec<&str> = columns.iter().map(String::as_str).collect();
                let frames: Vec<usize> = frames.iter().map(|frame| *frame as usize).collect();
                lab::stored::view_fingerprints(self.lab.as_mut(), position(branch), &columns, &frames)
                    .map_err(|error| diagnostic(&error))
            }

            /// The shown branch as a script that plays it again.
            pub fn script(&self) -> String {
                self.lab.script()
            }
        }

        impl Core {
            fn begin(&mut self, job: Job) -> Result<(), JsValue> {
                self.lab.begin(job).map_err(|error| diagnostic(&error))
            }

            /// Works until it is over or the time is, which is looked at after each slice; without a time in one go. `work` is
            /// told how much to do, and says what came of it, how much was done, and whether it is over.
            fn in_slices<T>(
                &mut self,
                slice_ms: Option<f64>,
                mut work: impl FnMut(&mut Core, usize) -> Result<(T, usize, bool), JsValue>,
            ) -> Result<T, JsValue> {
                let Some(slice_ms) = slice_ms else { return Ok(work(self, usize::MAX)?.0) };
                let began_ms = now_ms();
                let mut before_ms = began_ms;
                loop {
                    let (result, done, is_over) = work(self, self.slice.size())?;
                    let after_ms = now_ms();
                    self.slice.took(done, after_ms - before_ms, slice_ms);
                    if is_over || after_ms - began_ms >= slice_ms {
                        return Ok(result);
                    }
                    before_ms = after_ms;
                }
            }
        }
    };
}
