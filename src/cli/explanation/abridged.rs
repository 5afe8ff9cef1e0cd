//! Abridges long values for a row of text. An ellipsis stands for whatever is left out, and the JSON has all of it.

/// A value up to this length is shown whole, even if little of it changes.
const WHOLE_CHARS_MAX: usize = 32;
const CHARS_MAX: usize = 100;
/// Of values without items, this many equal characters are kept before the first difference.
const CONTEXT_CHARS: usize = 8;
const DEPTH_MAX: usize = 8;
const OMITTED: &str = "…";

pub fn shortened(text: &str) -> String {
    match text.char_indices().nth(CHARS_MAX) {
        Some((end, _)) => format!("{}{OMITTED}", &text[..end]),
        None => text.to_owned(),
    }
}

/// A value before and after a step, without the parts that both have.
pub fn changed_parts(before: &str, after: &str) -> [String; 2] {
    without_common([before, after], 0).map(|text| shortened(&text))
}

fn without_common(values: [&str; 2], depth: usize) -> [String; 2] {
    let is_short = values.iter().all(|value| value.chars().count() <= WHOLE_CHARS_MAX);
    if (is_short && depth == 0) || depth > DEPTH_MAX {
        return values.map(str::to_owned);
    }
    if let [Some((open, one, close)), Some((other_open, other, _))] = values.map(bracketed)
        && open == other_open
    {
        return without_common([one, other], depth + 1).map(|inside| format!("{open}{inside}{close}"));
    }
    let lists = values.map(items);
    let kept = [only_in(&lists[0], &lists[1]), only_in(&lists[1], &lists[0])];
    if lists.iter().all(|list| list.len() <= 1) || kept.iter().flatten().all(Option::is_none) {
        return if is_short { values.map(str::to_owned) } else { from_first_difference(values) };
    }
    let mut kept = kept.map(|list| Vec::from_iter(list.into_iter().map(|item| item.map(str::to_owned))));
    let [ones, others] = &mut kept;
    for (one, other) in ones.iter_mut().flatten().zip(others.iter_mut().flatten()) {
        if key(one).is_some() && key(one) == key(other) {
            [*one, *other] = without_common([one, other], depth + 1);
        }
    }
    kept.map(|mut list| {
        list.dedup_by(|one, other| one.is_none() && other.is_none());
        let words = Vec::from_iter(list.iter().map(|item| item.as_deref().unwrap_or(OMITTED)));
        words.join(if depth == 0 { " " } else { "," })
    })
}

fn key(item: &str) -> Option<&str> {
    Some(item.split_once(':')?.0)
}

/// The items of a list or an object, which spaces or commas separate.
fn items(text: &str) -> Vec<&str> {
    let mut depth = 0_usize;
    let is_separator = |sign: char| {
        match sign {
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth = depth.saturating_sub(1),
            _ => {}
        }
        depth == 0 && matches!(sign, ' ' | ',')
    };
    text.split(is_separator).filter(|item| !item.is_empty()).collect()
}

/// For one item such as `log:[1,2]`: its start up to the bracket, what is inside, and the closing bracket.
fn bracketed(text: &str) -> Option<(&str, &str, &str)> {
    let (open, rest) = text.split_at(text.find(['(', '[', '{'])? + 1);
    let inside = rest.strip_suffix([')', ']', '}']).filter(|_| items(text).len() == 1)?;
    Some((open, inside, &rest[inside.len()..]))
}

/// Each item, or `None` if the other list has it too.
fn only_in<'a>(list: &[&'a str], other: &[&str]) -> Vec<Option<&'a str>> {
    let mut unmatched = other.to_vec();
    let unless_matched = |item: &&'a str| match unmatched.iter().position(|it| it == item) {
        Some(index) => {
            unmatched.remove(index);
            None
        }
        None => Some(*item),
    };
    list.iter().map(unless_matched).collect()
}

fn from_first_difference(values: [&str; 2]) -> [String; 2] {
    let same = values[0].chars().zip(values[1].chars()).take_while(|(one, other)| one == other).count();
    if same <= 2 * CONTEXT_CHARS {
        return values.map(str::to_owned);
    }
    values.map(|value| OMITTED.chars().chain(value.chars().skip(same - CONTEXT_CHARS)).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_changed_parts_of_a_long_value_are_left() {
        let log = Vec::from_iter((1..40).map(|index| format!("({index},x)"))).join(" ");
        let text = "é".repeat(500);
        for (before, after, expected) in [
            ("a:0 b:1", "a:1 b:1", ["a:0 b:1", "a:1 b:1"]),
            (&log, &format!("{log} (40,y)"), ["…", "… (40,y)"]),
            (
                "hop:1 ln:{a:0,b:0,c:0} queue:[] owner:nobody",
                "hop:2 ln:{a:0,b:1,c:0} queue:[] owner:nobody",
                ["hop:1 ln:{…,b:0,…} …", "hop:2 ln:{…,b:1,…} …"],
            ),
            (&format!("{text}a"), &format!("{text}b"), ["…ééééééééa", "…ééééééééb"]),
            ("–", &text, ["–", &format!("{}…", "é".repeat(100))]),
        ] {
            assert_eq!(changed_parts(before, after), expected);
        }
    }

    #[test]
    fn a_new_order_of_the_same_items_shows_where_they_differ() {
        let start = "one two three four five six seven eight";
        assert_eq!(changed_parts(&format!("{start} x y"), &format!("{start} y x")), ["…n eight x y", "…n eight y x"]);
    }
}
