//! Compares a plug-in's `linearizable` with a brute-force search, on random small histories with many equal requests.
//! The search shares no code with the lab's checker.

use std::collections::BTreeSet;

use super::plugins::with_plugin;
use super::{errors, folder, out};

const HISTORIES: usize = 500;
const REQUESTS_MAX: usize = 7;

/// `say REQUEST STATUS TEXT` answers one of the node's open requests, without telling which of several equal ones.
const PUPPET: &str = "
    const ignore = () => {};
    export default {
      name: 'puppet', init: () => ({}), linearizable: MODEL,
      requests: {
        read: ignore, 'write {value}': ignore, 'cas {old} {new}': ignore,
        'say {what} {status} {text}': (ctx, s, it, request) => {
          ctx.reply(request, 'no operation', 'failed');
          ctx.reply(it.what.replaceAll('_', ' '), it.text, it.status);
        },
      },
    };";

/// The register as a model of the plug-in's own, which only the search for an order checks.
const OWN_MODEL: &str = "{
    read: 'read', initial: { value: 'none' },
    apply(register, verb, it) {
      if (verb === 'read') return register.value;
      if (verb === 'cas' && it.old !== register.value) return 'differs';
      register.value = it.value ?? it.new;
      return 'ok';
    },
}";

#[derive(Clone, Copy)]
enum Event {
    Ask { node: char, request: &'static str },
    Answer { node: char, request: &'static str, status: &'static str, text: &'static str },
    Crash { node: char },
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Open {
    /// `None` if no answer will come.
    node: Option<char>,
    request: &'static str,
    /// Its result, once it has taken effect.
    result: Option<&'static str>,
}

/// The number of remaining events, the register's value and the open requests of each call so far.
type Tried = BTreeSet<(usize, &'static str, Vec<Open>)>;

/// Tries every moment for each request's effect, and every request for each answer.
fn is_linearizable(events: &[Event], value: &'static str, open: &[Open], tried: &mut Tried) -> bool {
    let Some((&event, rest)) = events.split_first() else { return true };
    if !tried.insert((events.len(), value, open.to_vec())) {
        return false;
    }
    match event {
        Event::Ask { node, request } => {
            is_linearizable(rest, value, &[open, &[Open { node: Some(node), request, result: None }]].concat(), tried)
        }
        Event::Crash { node } => {
            let orphaned = |one: &Open| Open { node: one.node.filter(|own| *own != node), ..*one };
            is_linearizable(rest, value, &open.iter().map(orphaned).collect::<Vec<_>>(), tried)
        }
        Event::Answer { node, request, status, text } => {
            let is_answered = |index: usize, tried: &mut Tried| {
                let one = open[index];
                let fits = status == "unknown" || one.result == (status == "done").then_some(text);
                let mut open = open.to_vec();
                if status == "unknown" {
                    open[index].node = None;
                } else {
                    open.remove(index);
                }
                one.node == Some(node) && one.request == request && fits && is_linearizable(rest, value, &open, tried)
            };
            let takes_effect = |index: usize, tried: &mut Tried| {
                let (next, result) = match open[index].request.split(' ').collect::<Vec<_>>()[..] {
                    _ if open[index].result.is_some() => return false,
                    ["read"] => (value, value),
                    ["write", new] => (new, "ok"),
                    ["cas", old, new] if old == value => (new, "ok"),
                    _ => return false,
                };
                let mut open = open.to_vec();
                open[index].result = Some(result);
                is_linearizable(events, next, &open, tried)
            };
            (0..open.len()).any(|index| is_answered(index, tried))
                || (0..open.len()).any(|index| takes_effect(index, tried))
        }
    }
}

/// A linear congruential generator.
struct Rng(u64);

impl Rng {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 33) as usize % bound
    }

    fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())]
    }
}

/// A history that ends with its first wrong answer, if it has one. Most wrong answers are drawn again, so that it is
/// often a late one.
fn draw(rng: &mut Rng) -> (Vec<Event>, bool) {
    let mut events = Vec::new();
    let mut open: Vec<(char, &str)> = Vec::new();
    let mut asked = 0;
    while asked < REQUESTS_MAX || !open.is_empty() {
        if rng.below(60) == 0 {
            let node = rng.pick(&['a', 'b']);
            open.retain(|(own, _)| *own != node);
            events.push(Event::Crash { node });
        } else if asked < REQUESTS_MAX && (open.is_empty() || rng.below(2) == 0) {
            let request = rng.pick(&["read", "read", "read", "read", "write 1", "write 1", "write 2", "cas 1 2"]);
            let node = rng.pick(&['a', 'b', 'b', 'b', 'b']);
            asked += 1;
            open.push((node, request));
            events.push(Event::Ask { node, request });
        } else {
            let index = rng.below(open.len());
            let (node, request) = open[index];
            // Reads stay open for longer, so that they span updates.
            if request == "read" && asked < REQUESTS_MAX && rng.below(4) > 0 {
                continue;
            }
            let status = rng.pick(&["done", "done", "done", "done", "done", "done", "failed", "unknown"]);
            let text = if request == "read" { rng.pick(&["none", "1", "2"]) } else { "ok" };
            events.push(Event::Answer { node, request, status, text });
            if is_linearizable(&events, "none", &[], &mut Tried::new()) {
                open.remove(index);
            } else if rng.below(4) == 0 {
                return (events, false);
            } else {
                events.pop();
            }
        }
    }
    (events, true)
}

fn script(events: &[Event], holds: bool) -> String {
    let line = |event: &Event| match *event {
        Event::Ask { node, request } => format!("at 1s {request} at {node}\n"),
        Event::Answer { node, request, status, text } => {
            format!("at 1s say {} {status} {text} at {node}\n", request.replace(' ', "_"))
        }
        Event::Crash { node } => format!("at 1s crash {node}\nat 1s restart {node}\n"),
    };
    let lines: String = events.iter().map(line).collect();
    // A history that the lab gives up on satisfies neither form.
    let not = if holds { "" } else { "not " };
    format!("protocol puppet\nnodes a b\n{lines}run 2s\nexpect {not}property linearizable\nverdict holds\n")
}

#[test]
#[ignore = "slow: plays many inputs"]
fn the_verdict_on_a_random_history_is_that_of_a_brute_force_search() {
    let mut rng = Rng(1);
    let histories: Vec<_> = (0..HISTORIES).map(|_| draw(&mut rng)).collect();
    let good = histories.iter().filter(|(_, holds)| *holds).count();
    assert!((HISTORIES / 5..HISTORIES * 4 / 5).contains(&good), "{good} of {HISTORIES} are linearizable");
    let scripts: Vec<_> = (0..)
        .zip(&histories)
        .map(|(number, (events, holds))| (format!("{number}.txt"), script(events, *holds)))
        .collect();
    let files: Vec<(&str, &str)> = scripts.iter().map(|(name, script)| (&**name, &**script)).collect();
    let folder = folder("random-histories", &files);
    for (test, model) in [("random-register", "'register'"), ("random-own-model", OWN_MODEL)] {
        let output = with_plugin(test, PUPPET.replace("MODEL", model), &["run", &folder.to_string_lossy()], "");
        let text = out(&output);
        let failed: Vec<&str> = text.lines().filter(|line| line.starts_with("FAILED")).collect();
        assert!(text.ends_with(&format!("{HISTORIES} passed, 0 failed\n")), "{test}: {failed:#?}{}", errors(&output));
    }
}
