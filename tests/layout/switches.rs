//! Bare switches: functions of a rule that take no facts and say yes or no. Where a step asks one in several places,
//! the rule's file no longer shows what the rule changes.
//!
//! The protocols' sources come in, the switches that are asked too often go out.

use std::collections::BTreeMap;

use super::rust::{Token, text, tokens};
use super::{Source, module_of};

/// What is no part of a step: rules build on each other, and the others only report whether a rule is on.
const BESIDE_THE_STEP: [&str; 5] = ["rules", "explain", "table", "properties", "tests"];

/// Switches that are clearest as they are: in how many places each is asked, and why.
const EXCEPT: [(&str, usize, &str); 1] = [(
    "itchain::changes_views",
    3,
    "all of agreement/view_change.rs is the rule, and it shuts each way in: a timer, a message, a new leader",
)];

/// The bare switches that a step asks in several places, one sentence each.
pub fn scattered_switches(sources: &[Source]) -> Vec<String> {
    let places_max = |switch: &str| EXCEPT.iter().find(|(name, ..)| *name == switch).map_or(1, |(_, count, _)| *count);
    let scattered = places(sources).into_iter().filter(|(switch, places)| places.len() > places_max(switch));
    scattered
        .map(|(switch, places)| {
            let places = places.join(", ");
            format!("{places} ask {switch}: ask in one place, or give the rule the facts and let it answer what to do")
        })
        .collect()
}

/// The exceptions that allow more than is needed, one sentence each.
pub fn outdated_exceptions(sources: &[Source]) -> Vec<String> {
    let places = places(sources);
    let outdated = EXCEPT.iter().filter(|(switch, count, _)| places.get(*switch).map_or(0, Vec::len) < *count);
    outdated.map(|(switch, ..)| format!("{switch} is asked less often: lower or strike it in switches.rs")).collect()
}

/// Each bare switch, as `protocol::name`, with the places where its protocol's step asks it.
fn places(sources: &[Source]) -> BTreeMap<String, Vec<String>> {
    let mut switches = Vec::new();
    let mut calls: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for source in sources {
        let (module, tokens) = (module_of(&source.path), tokens(&source.text));
        let [_, protocol, inner @ ..] = &module[..] else { continue };
        let is_rule = inner.iter().any(|name| name == "rules");
        let is_step = !inner.iter().any(|name| BESIDE_THE_STEP.contains(&name.as_str()));
        for (at, token) in tokens.iter().enumerate().filter(|(_, token)| !token.is_test) {
            let name = || format!("{protocol}::{}", text(&tokens, at + 1));
            if is_rule && token.text == "fn" && reads(&tokens, at + 2, "( & self ) - > bool") {
                switches.push(name());
            } else if is_step && token.text == "." && reads(&tokens, at + 2, "( )") {
                calls.entry(name()).or_default().push(format!("{}:{}", source.path, token.line));
            }
        }
    }
    calls.retain(|name, _| switches.contains(name));
    calls
}

fn reads(tokens: &[Token], from: usize, words: &str) -> bool {
    words.split(' ').zip(from..).all(|(word, at)| text(tokens, at) == word)
}

#[test]
fn only_a_second_question_in_the_same_step_offends() {
    let offences = |path: &str, text: &str| {
        let rule = Source::new("src/protocol/x/rules/push.rs", "pub fn pushes(&self) -> bool { self.push }");
        let step = Source::new("src/protocol/x/mod.rs", "ctx.rules.pushes()");
        scattered_switches(&[rule, step, Source::new(path, text)]).len()
    };
    assert_eq!(offences("src/protocol/x/send.rs", "rules.pushes()"), 1);
    assert_eq!(offences("src/protocol/x/send.rs", "#[test] fn f() { rules.pushes() }"), 0);
    assert_eq!(offences("src/protocol/x/table.rs", "rules.pushes()"), 0);
    assert_eq!(offences("src/protocol/y/send.rs", "rules.pushes()"), 0);
}
