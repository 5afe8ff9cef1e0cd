//! Expands the templates of workloads and profiles. [`Workload`](crate::view::Workload) describes their syntax.

use crate::network::SimRng;

/// Returns `true` with a probability of `percent`.
pub fn chance(rng: &mut SimRng, percent: u32) -> bool {
    rng.happens(percent * 10_000)
}

/// A random item; `None` if there are none.
pub fn pick<'a, T>(rng: &mut SimRng, items: &'a [T]) -> Option<&'a T> {
    items.get(rng.between(0, items.len().checked_sub(1)? as u64) as usize)
}

/// Expands the placeholders. Unrecognized ones are left as they are, so that the script parser reports them.
pub fn expand(template: &str, values: &[(&str, String)], rng: &mut SimRng) -> String {
    let (mut text, mut rest) = (String::new(), template);
    while let Some((before, group)) = rest.split_once('{')
        && let Some((alternatives, after)) = alternatives(group)
    {
        let chosen = expand(pick(rng, &alternatives).expect("a group has an alternative"), values, rng);
        let range = chosen.split_once("..").and_then(|(min, max)| min.parse().ok().zip(max.parse().ok()));
        text += before;
        text += &match (values.iter().find(|(name, _)| *name == chosen), range) {
            _ if alternatives.len() > 1 => chosen,
            (Some((_, value)), _) => value.clone(),
            (None, Some((min, max))) => rng.between(min, max).to_string(),
            (None, None) => format!("{{{chosen}}}"),
        };
        rest = after;
    }
    text + rest
}

/// Splits what follows an opening brace into the group's alternatives and the text after its closing brace.
fn alternatives(group: &str) -> Option<(Vec<&str>, &str)> {
    let (mut found, mut start, mut depth) = (Vec::new(), 0, 0);
    for (at, character) in group.char_indices() {
        match (character, depth) {
            ('|' | '}', 0) => found.push(&group[std::mem::replace(&mut start, at + 1)..at]),
            ('{', _) => depth += 1,
            ('}', _) => depth -= 1,
            _ => {}
        }
        if character == '}' && start == at + 1 {
            return Some((found, &group[start..]));
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    fn expansions(template: &str) -> Vec<String> {
        let values = [("size", "3".to_owned())];
        let mut all: Vec<String> = (0..200).map(|seed| expand(template, &values, &mut SimRng::new(seed))).collect();
        all.sort();
        all.dedup();
        all
    }

    #[test]
    fn choices_ranges_and_names_nest() {
        assert_eq!(expansions("a{|={1..{size}}|size} | b"), ["a | b", "a=1 | b", "a=2 | b", "a=3 | b", "asize | b"]);
    }

    #[test]
    fn unknown_placeholders_are_kept() {
        assert_eq!(expansions("{sise} {size} {a|b"), ["{sise} 3 {a|b"]);
    }
}
