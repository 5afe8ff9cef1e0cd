//! Measures what a rule changes, by playing a scenario that it fixes with the rule off and on.

use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::node::Finding;
use crate::scenario::{Amount, Claim, Expectation, Played, Scenario, When, play};

/// How long a run continues after its scripted end before a liveness property is judged.
const AFTERMATH_MS: u64 = 150_000;

/// What a rule changes in a scenario. Each pair has the value without the rule first.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RuleEffect {
    /// The first expectation that fails without the rule.
    pub expectation: String,
    /// A property that is violated only without the rule, and stays so.
    pub violated: Option<&'static str>,
    /// What the expectation observes.
    pub observed: [String; 2],
    /// When the expectation's claim first holds, in virtual time; `None` if it never does or has no deadline.
    pub met_at_ms: [Option<u64>; 2],
    /// The messages sent in the whole run.
    pub messages: [usize; 2],
}

/// Measures the fix that a scenario's verdict names. `None` if it names none, cannot be played, or does not fail.
pub fn rule_effect(scenario: &Scenario, seed: u64) -> Option<RuleEffect> {
    let scenarios = [scenario.clone(), scenario.with_fix(scenario.fix()?)];
    let both = |change: &dyn Fn(&mut Scenario)| {
        let [without, with] = scenarios.clone().map(|mut scenario| {
            change(&mut scenario);
            play::<Erased>(&scenario, seed).ok()
        });
        Some([without?, with?])
    };
    let runs = both(&|_| {})?;
    let index = runs[0].outcome.expectations.iter().position(|expected| expected.status == "broken")?;
    let failed = &scenario.expectations[index];

    // The judge stops counting once the result is certain, so it gets an amount that is never reached.
    let mut probe = failed.clone();
    if let Claim::Count { amount, .. } | Claim::Notes { amount, .. } = &mut probe.claim {
        *amount = Amount::AtLeast(u64::MAX);
    }
    let has_deadline = matches!(failed.claim, Claim::Cell { .. }) && matches!(failed.when, When::At(_) | When::By(_));
    let end_ms = scenario.end_ms() + AFTERMATH_MS;
    let eventually = Expectation { when: When::By(end_ms), ..failed.clone() };
    let probed = both(&|scenario| scenario.expectations = vec![probe.clone()])?;
    let longer = both(&|scenario| {
        scenario.run_ms = Some(end_ms);
        scenario.expectations = has_deadline.then(|| eventually.clone()).into_iter().collect();
    });
    let violated = longer.as_ref().and_then(|[without, with]| {
        let with = violations(with);
        violations(without).into_iter().find(|id| !with.contains(id))
    });
    Some(RuleEffect {
        expectation: failed.text.clone(),
        violated,
        observed: probed.map(|run| run.outcome.expectations[0].words.clone()),
        met_at_ms: longer.map_or([None; 2], |runs| runs.each_ref().map(met_at_ms)),
        messages: runs.each_ref().map(messages),
    })
}

fn violations(run: &Played<Erased>) -> Vec<&'static str> {
    let is_quiet = run.timeline.here().next_ms().is_none();
    let violated = run.timeline.here().properties().filter(|(property, status)| {
        let fails = matches!(status.reported(), Finding::Broken { .. });
        status.is_broken || (fails && (is_quiet || property.kind == PropertyKind::Availability))
    });
    violated.map(|(property, _)| property.id).collect()
}

fn met_at_ms(run: &Played<Erased>) -> Option<u64> {
    let met = run.outcome.expectations.first().filter(|expected| expected.status == "holds")?;
    run.timeline.entry(met.frame?).map(|entry| entry.at_ms)
}

fn messages(run: &Played<Erased>) -> usize {
    let mut cursor = run.timeline.here().clone();
    let sent = |frame| {
        run.timeline.move_cursor(&mut cursor, frame);
        cursor.step().map_or(0, |step| {
            step.posted.len() + step.lost.iter().filter(|(envelope, _)| envelope.sent_frame == step.frame).count()
        })
    };
    (1..=run.timeline.position().frame).map(sent).sum()
}
