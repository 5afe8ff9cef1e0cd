//! The runs of the lessons. *Tools* opens one at any of its cards, where the lab's own captions and explanations take over.

use consensus_lab_engine::scenario::lesson::read_lesson;

use super::{files_in, name_of, root, text_of};
use crate::report::{Check, Report};
use crate::sample::{Sample, audit_all};
use crate::shipped::registry;

fn audit(script: &str, report: &mut Report) {
    let mut sample = Sample::play(registry(), script);
    sample.audit_sample(report);
    let keys = Vec::from_iter(sample.lab.marks(0).iter().map(|mark| mark.frame));
    let key_before = |frame: usize| keys.iter().copied().rfind(|key| *key < frame).unwrap_or(0);
    for table in sample.lab.written_tables().expect("the lesson has its tables") {
        let key = key_before(table.frame);
        for since in [table.frame - 1, key, key_before(key), table.since] {
            sample.audit_caption(since, table.frame, report);
        }
    }
}

#[test]
fn cards() {
    let mut inputs = Vec::new();
    for path in files_in(&root().join("tests/scenarios"), "lesson") {
        let lesson = read_lesson(&text_of(&path)).expect("the lesson is valid");
        let numbered = (1..).zip(lesson.parts.into_iter().flatten());
        inputs.extend(numbered.map(|(number, run)| (format!("{}, run {number}", name_of(&path)), run.script)));
    }
    assert!(inputs.len() > 100, "only {} runs were read", inputs.len());
    audit_all(&inputs, &[(Check::Caption, 5 * inputs.len())], |script, report| audit(script, report));
}
