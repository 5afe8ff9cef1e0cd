//! The sentence of a report that tells a plug-in's author how to rule out a counterexample with repeated values.

use consensus_lab_api::loaded::Exception;

use crate::registry::Registry;
use crate::scenario::{read_with, saved_failure::as_test};
use crate::timed::{Coverage, RequestLine, Schedule, script::judge};

/// `None` unless the lab has repeated a value in this failing script, and it does not fail with new values instead.
pub fn repeats_note(registry: &Registry, script: &str) -> Option<String> {
    let scenario = read_with(registry, script, None).ok()?;
    let info = scenario.info().ok()?;
    let plugin = info.loaded.as_ref()?;
    let mut schedule = Schedule::read(&as_test(script, ""));
    let lines = schedule.lines.iter().map(|line| RequestLine::read(&line.words)).enumerate();
    let requests = Vec::from_iter(lines.filter(|(_, line)| info.requests.iter().any(|form| form.verb == line.verb())));
    let sent = Vec::from_iter(requests.iter().map(|(_, request)| request.words.clone()));
    let unique = plugin.without_repeats(&sent);
    if unique == sent {
        return None;
    }
    // An expectation is about the last request with its words.
    let mut is_renamed = vec![false; schedule.expectations.len()];
    for ((index, old), words) in requests.into_iter().zip(unique).rev() {
        let [was, now] = [&old.words, &words].map(|words| format!("answer {words} at "));
        for (expectation, is_renamed) in schedule.expectations.iter_mut().zip(&mut is_renamed) {
            let is_meant = [&*old.receiver, "any"].iter().any(|node| expectation.contains(&format!("{was}{node} ")));
            if is_meant && !std::mem::replace(is_renamed, true) {
                *expectation = expectation.replacen(&was, &now, 1);
            }
        }
        schedule.lines[index].words = old.with_words(words).to_string();
    }
    let script = schedule.to_string();
    let was_hypothetical = plugin.set_hypothetical(true);
    let judged = read_with(registry, &script, None).and_then(|it| judge(&script, &it, &mut Coverage::default(), true));
    plugin.set_hypothetical(was_hypothetical);
    judged.ok()?.outcome.violation().is_none().then(|| {
        format!(
            "Values: with a new value in each request, this run holds. If clients never repeat one, add: {}",
            Exception::UniqueValues
        )
    })
}
