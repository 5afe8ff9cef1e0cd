//! Bindings for a run.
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
        pub struct Core {
            lab: Box<dyn Lab>,
            slice: Slice,
            /// The number of events that the last `run` processed.
            taken: usize,
            explainer: Option<lab::Explainer>,
            steps: Option<scenario::provenance::CountedSteps>,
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
            shown(
                &lab::stored::restore_script_with($registry, &composed(script), settings.as_deref(), seed)
                    .map_err(|error| script_error($registry, script, &error))?,
            )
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
        pub fn parse_script(script: &str) -> Result<JsValue, JsValue> {
            shown(&if const { $reads_scripts } { scenario::syntax::parse_script(script) } else { Default::default() })
        }

        /// An action as data. It is not validated.
        #[wasm_bindgen(js_name = parseAction, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn parse_action(line: &str) -> Result<JsValue, JsValue> {
            shown(&if const { $reads_scripts } { scenario::syntax::parse_action(line) } else { Default::default() })
        }

        /// Parses a moment as `{kind, value}`, or returns `null`.
        #[wasm_bindgen(js_name = parseMoment, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn parse_moment(text: &str) -> Result<JsValue, JsValue> {
            shown(&lab::Moment::parse(text))
        }

        /// The word of `words` that `word` is probably a misspelling of.
        #[wasm_bindgen(js_name = nearestWord, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn nearest_word(word: &str, words: Vec<String>) -> Option<String> {
            scenario::nearest_word(word, &words.iter().map(String::as_str).collect::<Vec<_>>())
        }

        /// Shrinks `count` items for a caller whose test is asynchronous. `results` says of each trial so far whether it
        /// still failed. Returns the indices of the items to try next, or `undefined` at the end.
        #[wasm_bindgen(js_name = nextTrial, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn next_trial(count: u32, results: &[u8]) -> Option<Vec<u32>> {
            let (mut known, mut next) = (results.iter(), None);
            lab::shrink((0..count).collect(), results.len() + 1, |kept| {
                let result = known.next();
                next = result.is_none().then(|| kept.to_vec());
                result == Some(&1)
            });
            next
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
                Ok(Core { lab, slice: Slice::default(), taken: 0, explainer: None, steps })
            }

            /// What is fixed for the run, with the protocol's `appearance`.
            pub fn setup(&self) -> Result<JsValue, JsValue> {
                with_field(shown(&self.lab.setup())?, "appearance", shown(&self.lab.appearance())?)
            }

            /// The roles that an action can name in place of a node.
            pub fn roles(&self) -> Result<JsValue, JsValue> {
                shown(&self.lab.roles())
            }

            /// Whether the protocol claims to tolerate the faults of this word of a `chaos` line.
            pub fn tolerates(&self, word: &str) -> bool {
                self.lab.tolerates(word)
            }

            pub fn status(&mut self) -> Result<JsValue, JsValue> {
                shown(&self.lab.status())
            }

            /// The current frame, diffed against frame `since`. With `has_drawings`, its field `drawings` has each
            /// row's typed cells and timeout, which take time to compute.
            pub fn frame(&mut self, since: Option<f64>, has_drawings: Option<bool>) -> Result<JsValue, JsValue> {
                let frame = self.lab.frame(since.map(position));
                if has_drawings != Some(true) {
                    return shown(&frame);
                }
                with_field(shown(&frame)?, "drawings", shown(&self.lab.drawings(frame.since))?)
            }

            /// Sets the computed columns, one condition per line. Each row of a frame then ends with a cell for each.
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

            /// The last `count` messages up to the current frame, each with its shape and term.
            pub fn messages(&mut self, count: f64) -> Result<JsValue, JsValue> {
                let messages = Array::new();
                for (message, style) in &self.lab.styled_messages(position(count)) {
                    messages.push(&merged(shown(message)?, shown(style)?));
                }
                Ok(messages.into())
            }

            /// The protocol's diagrams of the current frame.
            pub fn diagrams(&mut self) -> Result<JsValue, JsValue> {
                shown(&self.lab.diagrams())
            }

            pub fn choices(&mut self, count: f64) -> Result<JsValue, JsValue> {
                shown(&self.lab.choices(position(count)))
            }

            /// The marks of the current branch from index `from` on, each with its label.
            pub fn marks(&self, from: f64) -> Result<JsValue, JsValue> {
                let marks = Array::new();
                for (mark, label) in self.lab.marks(position(from)).iter().zip(&self.lab.mark_labels(position(from))) {
                    marks.push(&merged(shown(mark)?, shown(label)?));
                }
                Ok(marks.into())
            }

            /// What happened after frame `since` up to `frame`.
            pub fn caption(&mut self, since: f64, frame: f64) -> Result<JsValue, JsValue> {
                shown(&self.lab.caption(position(since), position(frame)))
            }

            /// What the card of a table shows.
            pub fn card(&mut self, request: JsValue) -> Result<JsValue, JsValue> {
                card_plan(self.lab.as_mut(), request)
            }

            /// How the cluster is at a frame, if its protocol says so.
            pub fn health(&self, frame: f64) -> Result<JsValue, JsValue> {
                shown(&self.lab.health(position(frame)))
            }

            /// What has become of the clients' requests at a frame, compared with frame `since`.
            pub fn requests(&self, since: f64, frame: f64) -> Result<JsValue, JsValue> {
                shown(&self.lab.requests(position(since), position(frame)))
            }

            /// The key frames that get their own table.
            pub fn tables(&self) -> Vec<u32> {
                self.lab.tables().into_iter().map(|frame| frame as u32).collect()
            }

            /// The tables that the script writes for its own run.
            #[wasm_bindgen(js_name = writtenTables)]
            pub fn written_tables(&self) -> Result<JsValue, JsValue> {
                shown(&self.lab.written_tables().map_err(|error| script_error($registry, "", &error))?)
            }

            /// The frame of the failure that the current branch is about.
            #[wasm_bindgen(js_name = mainFailure)]
            pub fn main_failure(&self) -> Option<f64> {
                self.lab.main_failure().map(|frame| frame as f64)
            }

            /// What is wrong at the latest failure up to `frame`, or else at the main one: an explanation without its
            /// chain, or `null`. With `is_wanted`, `explained` goes on to compute the chain.
            pub fn explain(&mut self, frame: f64, is_wanted: bool) -> Result<JsValue, JsValue> {
                let explainer = self.lab.explainer(position(frame));
                let summary = shown(&explainer.as_ref().map(lab::Explainer::summary_to_serialize));
                if is_wanted {
                    self.explainer = explainer;
                }
                summary
            }

            /// Whether this module computes chains. Otherwise another module's `Explainer` does.
            pub fn explains(&self) -> bool {
                $explains
            }

            /// Works on the explanation for about `slice_ms`. Returns `undefined` until it is done, and `null` if none
            /// is in progress.
            pub fn explained(&mut self, slice_ms: f64) -> Result<JsValue, JsValue> {
                if const { !$explains } {
                    return Ok(JsValue::NULL);
                }
                explained(&mut self.explainer, slice_ms)
            }

            /// What each `expect` line requires, as a sentence.
            pub fn requirements(&self) -> Result<JsValue, JsValue> {
                shown(&self.lab.requirements())
            }

            pub fn seek(&mut self, frame: f64, branch: Option<f64>) -> Result<(), JsValue> {
                self.lab.seek(position(frame), branch.map(position)).map_err(|error| diagnostic(&error))
            }

            /// The frame `by` frames, or key frames, away from the current one.
            pub fn neighbour(&self, by: f64, unit: &str) -> f64 {
                self.lab.neighbour(by as i64, unit_of(unit)) as f64
            }

            /// The last frame, or key frame, at or before `time_ms`.
            #[wasm_bindgen(js_name = frameAt)]
            pub fn frame_at(&self, time_ms: f64, unit: &str) -> f64 {
                self.lab.frame_at(whole(time_ms), unit_of(unit)) as f64
            }

            /// The frame of the current branch to show first. It may not be recorded yet.
            #[wasm_bindgen(js_name = initialFrame)]
            pub fn initial_frame(&self) -> f64 {
                self.lab.initial_frame() as f64
            }

            /// The last frame of a counterexample's start state: infinite until the branch has left it, and 0 for any
            /// other run.
            #[wasm_bindgen(js_name = startFrame)]
            pub fn start_frame(&self) -> f64 {
                let Some(steps) = self.steps else { return 0.0 };
                let (marks, labels) = (self.lab.marks(0), self.lab.mark_labels(0));
                let actions = marks.iter().chain(labels.iter().flat_map(|label| &label.earlier));
                let first = actions.filter(|mark| mark.script_line >= Some(steps.line)).map(|mark| mark.frame).min();
                first.map_or(f64::INFINITY, |frame| frame as f64 - 1.0)
            }

            /// Queues an action line at the current frame, for `run` to apply.
            pub fn enqueue(&mut self, line: &str, at_ms: Option<f64>) -> Result<(), JsValue> {
                self.lab.enqueue(&composed(line), at_ms.map(whole)).map_err(|error| action_error(&error))
            }

            /// Applies the pending actions, then continues the run from the last frame of the branch. Returns why it
            /// stopped: `"events"` or `"time"` for the limit that was reached, `"quiet"` if no events remain,
            /// `"waiting"` for the replies to `commands`, `"behind"` if a new branch's expectations must be evaluated
            /// first, or `"found"` at a frame that matches `watch`. With `slice_ms`, it returns `"events"` or
            /// `"behind"` after about that long, even if no limit was reached.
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

            /// Makes `run` stop at the next frame that matches a query. `undefined` clears the query.
            pub fn watch(&mut self, words: Option<String>) -> Result<(), JsValue> {
                self.lab.watch(words.as_deref().map(composed).as_deref()).map_err(|error| diagnostic(&error))
            }

            /// The number of events that the last `run` processed.
            pub fn taken(&self) -> f64 {
                self.taken as f64
            }

            /// Appends a line to the recording of a real-time cluster, for `run` to follow.
            pub fn record(&mut self, line: &str) -> Result<(), JsValue> {
                self.lab.record(line).map_err(|error| diagnostic(&error))
            }

            /// Whether the current frame is one that a real-time cluster has recorded.
            #[wasm_bindgen(js_name = isRecorded)]
            pub fn is_recorded(&self) -> bool {
                self.lab.is_recorded()
            }

            /// Checks an action line at the current frame, and returns it with names in place of roles.
            pub fn resolve(&self, line: &str) -> Result<String, JsValue> {
                self.lab.resolve(&composed(line)).map_err(|error| action_error(&error))
            }

            /// How the script plays in real time.
            #[wasm_bindgen(js_name = realTimePlan)]
            pub fn real_time_plan(&self) -> Result<JsValue, JsValue> {
                shown(&self.lab.real_time_plan().map_err(|error| diagnostic(&error))?)
            }

            /// An action line as data for a real-time cluster. With `nth`, it is that turn of a repeated request.
            #[wasm_bindgen(js_name = realTimeOrder)]
            pub fn real_time_order(&self, line: &str, nth: Option<u32>) -> Result<JsValue, JsValue> {
                shown(&self.lab.real_time_order(&composed(line), nth).map_err(|error| diagnostic(&error))?)
            }

            /// Lets the run get ahead of its workers. A wrong or missing reply then rolls it back. After `run` has
            /// returned `"events"`, call it with a limit of 0 events while it is `"waiting"` to confirm the last frames.
            #[wasm_bindgen(js_name = runAhead)]
            pub fn run_ahead(&mut self) {
                self.lab.run_ahead();
            }

            /// Takes the pending worker commands: `{kind: 'post', node, ticket, bytes}` or `{kind: 'stop', node}`.
            pub fn commands(&mut self) -> Result<js_sys::Array, JsValue> {
                self.lab.take_commands().into_iter().map(command).collect()
            }

            /// Delivers a worker's reply to a posted batch.
            pub fn answer(&mut self, node: u16, ticket: u32, bytes: &[u8]) {
                self.lab.answer(node, ticket, bytes);
            }

            /// Reports that a node's worker has terminated unexpectedly or could not be started.
            pub fn failed(&mut self, node: u16, why: &str) {
                self.lab.failed(node, why);
            }

            /// Queues commands that terminate all workers. Each is respawned on its node's next step.
            pub fn rest(&mut self) {
                self.lab.rest();
            }

            /// Adds a notice to the next status.
            pub fn notice(&mut self, words: &str) {
                self.lab.notice(words);
            }

            /// Starts a job that replays the run as a new branch, without the action at `frame`. Drive it with `work`.
            pub fn strike(&mut self, frame: f64) -> Result<(), JsValue> {
                self.begin(Job::ReplayWithout { frame: position(frame) })
            }

            /// Starts a job that finds the first frame in which two branches differ. `work` returns the result.
            pub fn compare(&mut self, one: f64, other: f64) -> Result<(), JsValue> {
                self.begin(Job::Compare { one: position(one), other: position(other) })
            }

            /// Starts a job that fingerprints all frames of the current branch. `work` returns the result.
            pub fn chain(&mut self) -> Result<(), JsValue> {
                self.begin(Job::Chain)
            }

            /// Starts a job that collects the client requests of the current branch. `work` returns the result.
            pub fn clients(&mut self) -> Result<(), JsValue> {
                self.begin(Job::Clients)
            }

            /// Starts a job that searches the current branch. `work` returns the hits as `[{frame, timeMs}]`.
            pub fn search(&mut self, words: &str) -> Result<(), JsValue> {
                self.begin(Job::Search { words: composed(words) })
            }

            /// Advances the job for about `slice_ms`, or to completion without it. Returns `undefined` until it is
            /// done.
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

            /// Cancels the job in progress.
            #[wasm_bindgen(js_name = giveUp)]
            pub fn give_up(&mut self) {
                self.lab.give_up();
            }

            pub fn rename(&mut self, branch: f64, name: &str) -> Result<(), JsValue> {
                self.lab.rename(position(branch), name).map_err(|error| diagnostic(&error))
            }

            /// The view fingerprints of these frames of a branch, over the columns with these ids.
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

            /// An action of a saved run in the current words, if it comes after the shown frame.
            #[wasm_bindgen(js_name = restoreAction)]
            pub fn restore_action(&self, line: &str) -> String {
                self.lab.restore_action(line)
            }

            /// A script that replays the current branch.
            pub fn script(&self) -> String {
                self.lab.script()
            }
        }

        impl Core {
            fn begin(&mut self, job: Job) -> Result<(), JsValue> {
                self.lab.begin(job).map_err(|error| diagnostic(&error))
            }

            /// Calls `work` until it finishes or `slice_ms` has elapsed; without `slice_ms`, calls it once with no
            /// limit. `work` receives a batch size and returns its result, the amount done and whether it has finished.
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
