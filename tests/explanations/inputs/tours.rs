//! The screens of the tours: each chapter where it opens, and after its button. This follows `www/lab/run/guides/tour.js`, and
//! `xtask/build/tours.mjs` describes the files.

use consensus_lab::lab::{Lab, Limits, Unit};
use consensus_lab_engine::lab::{Found, Job, Moment};

use super::{files_in, name_of, root, text_of};
use crate::report::{Check, Report};
use crate::sample::{Sample, audit_all, run_until};
use crate::shipped::registry;

/// How long the page waits for a condition once the scenario has ended.
const CONDITION_TIMEOUT_MS: u64 = 60_000;

#[derive(Default)]
struct Chapter {
    scenario: String,
    at: String,
    rules: String,
    tries: Vec<String>,
    see: String,
}

fn chapters(tour: &str) -> Vec<Chapter> {
    let mut entries: Vec<String> = Vec::new();
    for line in tour.lines().filter(|line| !line.starts_with('#')) {
        match entries.last_mut() {
            Some(above) if line.starts_with([' ', '\t']) => above.push_str(line),
            _ => entries.push(line.to_owned()),
        }
    }
    let mut chapters: Vec<Chapter> = Vec::new();
    for entry in entries {
        let words: Vec<&str> = entry.split_whitespace().collect();
        let Some((keyword, rest)) = words.split_first() else { continue };
        let value = rest.join(" ");
        match (*keyword, chapters.last_mut()) {
            ("chapter", _) => chapters.push(Chapter { scenario: value, ..Chapter::default() }),
            ("at", Some(chapter)) => chapter.at = value,
            ("rules", Some(chapter)) => chapter.rules = value,
            ("try", Some(chapter)) => chapter.tries.push(value),
            ("see", Some(chapter)) => chapter.see = value,
            _ => {}
        }
    }
    chapters
}

impl Chapter {
    /// The assertions stay only if they show the failure that the chapter is about.
    fn script(&self) -> String {
        let text = text_of(&root().join(format!("tests/scenarios/{}.txt", self.scenario)));
        let is_broken = |line: &str| line.split_whitespace().take(2).collect::<String>().starts_with("verdictbroken");
        let shows_failure = self.rules.is_empty() && text.lines().any(is_broken);
        let is_kept = |line: &&str| match line.split_whitespace().next() {
            Some("expect" | "verdict") => shows_failure,
            Some("rules") => self.rules.is_empty(),
            _ => true,
        };
        let kept = text.lines().filter(is_kept).collect::<Vec<_>>().join("\n");
        if self.rules.is_empty() { kept } else { format!("{kept}\nrules {}", self.rules) }
    }

    /// The explanation beside a card names a rule that the card's button switches, or none.
    fn audit_rules(&self, sample: &mut Sample, frame: usize, report: &mut Report) {
        let mut switched = Vec::new();
        for line in &self.tries {
            match line.split_once(' ') {
                Some(("rule", _)) => switched.push(line.clone()),
                Some(("ladder", id)) => {
                    switched.extend(Reader { lab: &mut *sample.lab, frame, end_ms: 0 }.ladder_lines(id))
                }
                _ => {}
            }
        }
        if !switched.is_empty() {
            let named = sample.explain(frame).rules;
            let agrees =
                named.is_empty() || named.iter().any(|id| switched.iter().any(|it| it.split(' ').nth(1) == Some(id)));
            report.add(
                Check::Fix,
                &named.join(" "),
                if agrees { Ok(()) } else { Err(format!("the card has {switched:?}")) },
            );
        }
    }

    fn audit(&self, report: &mut Report) {
        let mut sample = Sample::play(registry(), &self.script());
        let end_ms = sample.run.scenario.end_ms();
        let mut reader = Reader { lab: &mut *sample.lab, frame: 0, end_ms };
        reader.go_to(&self.at);
        let initial_frame = reader.frame;
        audit_screen(&mut sample, initial_frame, report);
        if sample.lab.main_failure().is_some_and(|frame| frame <= initial_frame) {
            self.audit_rules(&mut sample, initial_frame, report);
        }

        let mut reader = Reader { lab: &mut *sample.lab, frame: initial_frame, end_ms };
        for line in &self.tries {
            reader.try_out(line);
        }
        if self.see.starts_with("end ") {
            reader.go_to("end");
        } else {
            reader.wait_for(&self.see);
        }
        let result = reader.frame;
        let status = sample.lab.status();
        if status.branch != 0 || status.frames != sample.run.history.last() {
            sample = Sample::of_branch(registry(), sample.lab);
            sample.audit_sample(report);
        }
        audit_screen(&mut sample, result, report);
        sample.audit_caption(initial_frame, result, report);
    }
}

/// Checks the captions that the page can show at a frame: since the last step, and since the last two key frames.
fn audit_screen(sample: &mut Sample, frame: usize, report: &mut Report) {
    let marks = sample.lab.marks(0);
    let key_before = |frame: usize| marks.iter().map(|mark| mark.frame).rfind(|key| *key < frame).unwrap_or(0);
    let key = key_before(frame);
    for since in [frame.saturating_sub(1), key, key_before(key)] {
        sample.audit_caption(since, frame, report);
    }
}

/// Someone who follows a tour. The lab's branch is always played to the end of the scenario.
struct Reader<'a> {
    lab: &'a mut dyn Lab,
    frame: usize,
    end_ms: u64,
}

impl Reader<'_> {
    fn try_out(&mut self, line: &str) {
        let (verb, rest) = line.split_once(' ').unwrap_or((line, ""));
        match verb {
            "rule" => self.replay_with(&[line.to_owned()]),
            "ladder" => {
                let lines = self.ladder_lines(rest);
                self.replay_with(&lines);
            }
            "seek" => self.go_to(rest),
            "play" => {
                let until = rest.trim_start_matches("until ");
                match Moment::parse(until) {
                    Some(Moment::Time(_) | Moment::End) => self.go_to(until),
                    _ => self.wait_for(until),
                }
            }
            "view" => {}
            _ => {
                self.lab.seek(self.frame, None).expect("the branch exists");
                self.act(line);
                self.frame = self.lab.status().frame;
                run_until(self.lab, self.end_ms);
            }
        }
    }

    fn act(&mut self, line: &str) {
        self.lab.enqueue(line, None).unwrap_or_else(|error| panic!("{line}: {error}"));
        self.lab.run(Limits { until_ms: 0, events_max: 0 }).expect("the action is possible");
    }

    fn ladder_lines(&mut self, id: &str) -> Vec<String> {
        self.lab.seek(0, Some(0)).expect("the branch exists");
        let (setup, enabled) = (self.lab.setup(), self.lab.frame(None).rules);
        let wanted = &setup.presets.iter().find(|preset| preset.id == id).expect("the step exists").rules;
        let differing = setup.rules.iter().enumerate().filter(|(index, _)| wanted.contains(index) != enabled[*index]);
        differing
            .map(|(index, rule)| format!("rule {} {}", rule.id, if enabled[index] { "off" } else { "on" }))
            .collect()
    }

    fn replay_with(&mut self, lines: &[String]) {
        self.lab.seek(self.frame, None).expect("the branch exists");
        let now_ms = self.lab.status().time_ms as u64;
        self.lab.seek(0, Some(0)).expect("the branch exists");
        for line in lines {
            self.act(line);
        }
        run_until(self.lab, self.end_ms);
        self.frame = self.lab.frame_at(now_ms, Unit::All);
    }

    fn go_to(&mut self, moment: &str) {
        self.frame = match Moment::parse(moment) {
            Some(Moment::Time(at_ms)) => {
                run_until(self.lab, at_ms);
                self.lab.frame_at(at_ms, Unit::All)
            }
            Some(Moment::Frame(frame)) => frame,
            Some(Moment::Opening) => self.lab.initial_frame(),
            Some(Moment::End) => self.lab.status().frames,
            Some(Moment::FirstFailure) => self.lab.main_failure().expect("the run fails"),
            Some(Moment::When(condition)) => *self.hits(&condition).first().expect("the condition becomes true"),
            _ => panic!("“{moment}” is no moment"),
        };
    }

    /// Moves on to the first frame at which a condition holds.
    fn wait_for(&mut self, condition: &str) {
        let opposite = condition.strip_prefix("not ").map_or_else(|| format!("not {condition}"), str::to_owned);
        let now = self.frame;
        let mut hits = self.hits(condition);
        let latest = |hits: &[usize]| hits.iter().copied().rfind(|hit| *hit <= now);
        if latest(&hits) > latest(&self.hits(&opposite)) {
            return;
        }
        if hits.last().is_none_or(|hit| *hit <= now) {
            run_until(self.lab, self.end_ms + CONDITION_TIMEOUT_MS);
            hits = self.hits(condition);
        }
        self.frame = hits.into_iter().find(|hit| *hit > now).unwrap_or_else(|| panic!("“{condition}” never holds"));
    }

    fn hits(&mut self, query: &str) -> Vec<usize> {
        match self.lab.complete(Job::Search { words: query.to_owned() }) {
            Ok(Found::Frames(hits)) => hits.iter().map(|hit| hit.frame).collect(),
            other => panic!("{query}: {other:?}"),
        }
    }
}

#[test]
fn screens() {
    let mut inputs = Vec::new();
    for path in files_in(&root().join("tests/scenarios"), "tour") {
        let numbered = (1..).zip(chapters(&text_of(&path)));
        inputs.extend(numbered.map(|(number, chapter)| (format!("{}, chapter {number}", name_of(&path)), chapter)));
    }
    assert!(inputs.len() > 100, "only {} chapters were read", inputs.len());
    audit_all(&inputs, &[(Check::Caption, 5 * inputs.len()), (Check::Fix, 25)], Chapter::audit);
}
