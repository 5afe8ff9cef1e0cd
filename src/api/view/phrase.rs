//! Phrases: sentences whose subject, number and tense are filled in later.
//!
//! A caption merges what several nodes did ("b and c voted for a") and puts earlier steps in the past tense. A
//! finished string cannot be reworded like that, so a protocol describes each note with a template and its arguments.

use std::sync::Arc;

use super::verbs::{self, Tense};
use crate::collections::sort_by_key;
use crate::node::{Importance, NodeId, Roster};

/// A list with more items than this names the first few and counts the rest.
const LISTED_MAX: usize = 5;

/// The description of an event. Create it with [`say`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Phrase {
    /// The template; see [`say`].
    pub template: &'static str,
    /// The values of `$0`, `$1` and so on.
    pub args: Vec<Arg>,
    /// The template of a label for the timeline, or empty.
    pub label: &'static str,
    /// A reference such as `§5.2`, or empty.
    pub source: &'static str,
    /// Whether a later event of this kind at the same node makes this one obsolete.
    pub is_cumulative: bool,
    /// Whether it happened before the other notes of its step, regardless of its position among them.
    pub is_trigger: bool,
    /// The ids of the columns that show the event, the most important first.
    pub columns: Vec<&'static str>,
    /// Limits the importance of its note in captions and tables. Key frames do not depend on it.
    pub importance_max: Importance,
    /// Whether its table has to show its own step, because the next one may leave no sign of it.
    pub is_fleeting: bool,
    /// The template for captions, or empty. It has fewer technical details than the sentence of a single step.
    pub plain: &'static str,
    /// The kinds of the node's own notes of which the latest has led to this one. Otherwise the step's input has.
    pub follows: &'static [&'static str],
    /// Whose silence it reacts to.
    pub missed: Missed,
    /// Whether a caption passes over it on the way from an event to its causes.
    pub is_aside: bool,
    /// The name of the fault that it reveals, or empty.
    pub fault: &'static str,
}

/// The nodes that a node has not heard from. A caption says which of them were down or cut off.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "a variant without a comment is what its name says")]
pub enum Missed {
    Nobody,
    /// Its leader before the step.
    Leader,
    /// Those of the phrase's first argument.
    Named,
    Anyone,
}

/// An argument of a [`Phrase`]. Each is a list, so that events can be merged.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Arg {
    /// Nodes; an empty list reads "nobody".
    Nodes(Vec<NodeId>),
    /// Numbers.
    Numbers(Vec<u64>),
    /// Texts, which are never interpreted as templates.
    Texts(Vec<String>),
}

/// A value that can be an argument of [`say`].
pub trait ToArg {
    /// Converts it.
    fn to_arg(&self) -> Arg;
}

macro_rules! to_arg {
    ($($type:ty => |$value:ident| $arg:expr;)*) => {$(
        impl ToArg for $type {
            fn to_arg(&self) -> Arg {
                let $value = self;
                $arg
            }
        }
    )*};
}

to_arg! {
    NodeId => |node| Arg::Nodes(vec![*node]);
    Option<NodeId> => |node| Arg::Nodes(node.iter().copied().collect());
    Vec<NodeId> => |nodes| Arg::Nodes(nodes.clone());
    u8 => |number| u64::from(*number).to_arg();
    u32 => |number| u64::from(*number).to_arg();
    usize => |number| (*number as u64).to_arg();
    u64 => |number| Arg::Numbers(vec![*number]);
    &str => |text| Arg::Texts(vec![(*text).to_owned()]);
    String => |text| text.as_str().to_arg();
    Arc<str> => |text| (&**text).to_arg();
    Vec<String> => |texts| Arg::Texts(texts.clone());
}

/// Creates a phrase from a template of the form `event: cause. remark`, without a final full stop. Cause and remark
/// are optional. The event is the headline, the cause must be able to follow "because", and the remark is shown only
/// when the phrase is the main one.
///
/// | mark | becomes |
/// |---|---|
/// | `@` | the node or nodes that the note is about |
/// | `$0` … `$9` | an argument |
/// | `~vote`, `~be` | the verb, agreeing with `@` |
/// | `^vote`, `*vote` | the verb in the singular, in the plural |
/// | `~it`, `~its`, `~itself`, `log~s` | the pronoun or noun, agreeing with `@` |
///
/// Verbs are inflected by the regular rules and a list of common irregular verbs.
///
/// ```
/// # use consensus_lab_api as consensus_lab;
/// use consensus_lab::node::{NodeId, Roster};
/// use consensus_lab::view::say;
///
/// let roster = Roster::of_names(["a", "b"])?;
/// let phrase = say("@ ~refuse to vote for $0: ~it ~have already voted", &[&NodeId(1)]);
/// assert_eq!(phrase.sentence(NodeId(0), &roster), "a refuses to vote for b: it has already voted.");
/// # Ok::<(), consensus_lab::node::RosterError>(())
/// ```
#[inline(never)]
pub fn say(template: &'static str, args: &[&dyn ToArg]) -> Phrase {
    let args = args.iter().map(|arg| arg.to_arg()).collect();
    Phrase {
        template,
        args,
        label: "",
        source: "",
        is_cumulative: false,
        is_trigger: false,
        columns: Vec::new(),
        importance_max: Importance::Major,
        is_fleeting: false,
        plain: "",
        follows: &[],
        missed: Missed::Nobody,
        is_aside: false,
        fault: "",
    }
}

/// A number with its noun: "1 entry", "2 entries".
pub fn count_of(count: u64, noun: &str) -> String {
    format!("{count} {}", if count == 1 { noun.to_owned() } else { verbs::with_s(noun) })
}

/// Joins items as "a, b and c".
pub fn list_of(items: &[String]) -> String {
    match items {
        [] => String::new(),
        [only] => only.clone(),
        [others @ .., last] if items.len() <= LISTED_MAX => format!("{} and {last}", others.join(", ")),
        _ => format!("{} and {} others", items[..3].join(", "), items.len() - 3),
    }
}

/// The grammatical context in which a template is filled in.
#[derive(Clone, Copy)]
pub struct Voice<'a> {
    /// The nodes for `@`.
    pub subjects: &'a [NodeId],
    /// The tense of the marked verbs.
    pub tense: Tense,
    /// The names of the nodes.
    pub roster: &'a Roster,
}

impl Phrase {
    /// Sets the template of the timeline's label: two to four words.
    #[must_use]
    #[inline(never)]
    pub fn label(mut self, template: &'static str) -> Self {
        self.label = template;
        self
    }

    /// Sets the reference that follows the sentence of a single step.
    #[must_use]
    #[inline(never)]
    pub fn source(mut self, source: &'static str) -> Self {
        self.source = source;
        self
    }

    /// Marks a phrase of which only the latest per node matters, such as a growing index.
    #[must_use]
    pub fn cumulative(mut self) -> Self {
        self.is_cumulative = true;
        self
    }

    /// Marks the event that set off the other notes of its step, such as a timeout.
    #[must_use]
    pub fn trigger(mut self) -> Self {
        self.is_trigger = true;
        self
    }

    /// Declares the ids of the columns that show the event, the most important first. A table with this headline has
    /// them. Without any, it has the columns that the event's step changed.
    #[must_use]
    #[inline(never)]
    pub fn about(mut self, columns: &[&'static str]) -> Self {
        self.columns = columns.to_vec();
        self
    }

    /// Sets [`importance_max`](Self::importance_max).
    #[must_use]
    pub fn at_most(mut self, importance: Importance) -> Self {
        self.importance_max = importance;
        self
    }

    /// Sets [`is_fleeting`](Self::is_fleeting).
    #[must_use]
    pub fn fleeting(mut self) -> Self {
        self.is_fleeting = true;
        self
    }

    /// Sets the template for captions, [`plain`](Self::plain).
    #[must_use]
    #[inline(never)]
    pub fn plainly(mut self, template: &'static str) -> Self {
        self.plain = template;
        self
    }

    /// Sets the kinds of notes that it [`follows`](Self::follows).
    #[must_use]
    #[inline(never)]
    pub fn after(mut self, kinds: &'static [&'static str]) -> Self {
        self.follows = kinds;
        self
    }

    /// Sets whose silence it reacts to.
    #[must_use]
    #[inline(never)]
    pub fn missing(mut self, missed: Missed) -> Self {
        self.missed = missed;
        self
    }

    /// Sets [`is_aside`](Self::is_aside).
    #[must_use]
    #[inline(never)]
    pub fn aside(mut self) -> Self {
        self.is_aside = true;
        self
    }

    /// Sets the name of the fault that it reveals.
    #[must_use]
    #[inline(never)]
    pub fn revealing(mut self, fault: &'static str) -> Self {
        self.fault = fault;
        self
    }

    /// The same phrase with its template for captions, if it has one.
    #[must_use]
    #[inline(never)]
    pub fn for_caption(mut self) -> Self {
        if !self.plain.is_empty() {
            self.template = self.plain;
        }
        self
    }

    /// The event, the cause and the remark of the template. A missing part is empty.
    pub fn parts(&self) -> [&'static str; 3] {
        let (main, remark) = self.template.split_once(". ").unwrap_or((self.template, ""));
        let (event, cause) = main.split_once(": ").unwrap_or((main, ""));
        [event, cause, remark]
    }

    /// The whole phrase about one node, in the present tense.
    pub fn sentence(&self, node: NodeId, roster: &Roster) -> String {
        let voice = Voice { subjects: &[node], tense: Tense::Present, roster };
        let [event, cause, remark] = self.parts();
        let mut text = self.start(event, voice);
        if !cause.is_empty() {
            text = format!("{text}: {}", self.fill(cause, voice));
        }
        if !self.source.is_empty() {
            text = format!("{text} ({})", self.source);
        }
        if !remark.is_empty() {
            text = format!("{text}. {}", self.start(remark, voice));
        }
        if !text.ends_with('.') {
            text.push('.');
        }
        text
    }

    /// Fills in a template that starts a sentence. Names and values keep their case.
    pub fn start(&self, template: &str, voice: Voice<'_>) -> String {
        let mut text = self.fill(template, voice);
        let is_clause = template.len() == 2 && template.starts_with('$');
        if (is_clause || !template.starts_with(['@', '$']))
            && let Some(first) = text.get_mut(..1)
        {
            first.make_ascii_uppercase();
        }
        text
    }

    /// Fills in a template with this phrase's arguments. An argument that is missing reads "?".
    pub fn fill(&self, template: &str, voice: Voice<'_>) -> String {
        let (mut text, mut rest) = (String::new(), template);
        while let Some(at) = rest.find(['@', '$', '~', '^', '*']) {
            text.push_str(&rest[..at]);
            let (mark, after) = (rest.as_bytes()[at], &rest[at + 1..]);
            let length = match mark {
                b'@' => 0,
                b'$' => usize::from(after.starts_with(|sign: char| sign.is_ascii_digit())),
                _ => after.bytes().take_while(u8::is_ascii_lowercase).count(),
            };
            let word = &after[..length];
            text.push_str(&match mark {
                b'@' => names(voice.subjects, voice.roster),
                b'$' => {
                    let arg = word.bytes().next().and_then(|digit| self.args.get(usize::from(digit - b'0')));
                    arg.map_or_else(|| "?".to_owned(), |arg| arg.text(voice.roster))
                }
                _ => verbs::inflect(word, mark == b'*' || (mark == b'~' && voice.subjects.len() > 1), voice.tense),
            });
            rest = &after[length..];
        }
        text + rest
    }

    /// The past tense and the participle of each marked verb, so that a search finds "overwritten" in "overwrites".
    pub fn verb_forms(&self) -> String {
        let mut forms = String::new();
        for marked in self.template.split(['~', '^', '*']).skip(1) {
            let verb = &marked[..marked.bytes().take_while(u8::is_ascii_lowercase).count()];
            if !verbs::is_auxiliary(verb) {
                forms = format!("{forms} {} {}", verbs::inflect(verb, true, Tense::Past), verbs::participle(verb));
            }
        }
        forms
    }
}

impl Arg {
    /// Adds the items of another argument of the same type that this one lacks.
    pub fn merge(&mut self, other: &Self) {
        fn add<T: PartialEq + Clone>(own: &mut Vec<T>, other: &[T]) {
            for item in other {
                if !own.contains(item) {
                    own.push(item.clone());
                }
            }
        }
        match (self, other) {
            (Self::Nodes(own), Self::Nodes(other)) => add(own, other),
            (Self::Numbers(own), Self::Numbers(other)) => add(own, other),
            (Self::Texts(own), Self::Texts(other)) => add(own, other),
            _ => {}
        }
    }

    fn text(&self, roster: &Roster) -> String {
        match self {
            Self::Nodes(nodes) => names(nodes, roster),
            Self::Numbers(numbers) => match numbers[..] {
                [first, _, .., last] if numbers.windows(2).all(|pair| pair[0].checked_add(1) == Some(pair[1])) => {
                    format!("{first} to {last}")
                }
                _ => list_of(&numbers.iter().map(u64::to_string).collect::<Vec<_>>()),
            },
            Self::Texts(texts) => list_of(texts),
        }
    }
}

/// The names of nodes in the order of the table's rows.
fn names(nodes: &[NodeId], roster: &Roster) -> String {
    if nodes.is_empty() {
        return "nobody".to_owned();
    }
    let mut nodes = nodes.to_vec();
    sort_by_key(&mut nodes, |node| *node);
    list_of(&nodes.iter().map(|node| roster.name(*node).to_owned()).collect::<Vec<_>>())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn roster() -> Roster {
        Roster::of_names(["a", "b", "c", "d", "e", "f", "g"]).expect("the names are valid")
    }

    #[test]
    fn verbs_and_pronouns_agree_with_the_subjects() {
        let phrase = say("@ ~truncate ~its log~s, which ^be short and *have $0", &[&"gaps"]);
        let fill = |count, tense| {
            let subjects: Vec<NodeId> = (0..count).rev().map(NodeId).collect();
            phrase.fill(phrase.template, Voice { subjects: &subjects, tense, roster: &roster() })
        };
        assert_eq!(fill(1, Tense::Present), "a truncates its log, which is short and have gaps");
        assert_eq!(fill(2, Tense::Present), "a and b truncate their logs, which is short and have gaps");
        assert_eq!(fill(7, Tense::Past), "a, b, c and 4 others truncated their logs, which was short and had gaps");
    }

    #[test]
    fn a_sentence_has_cause_source_and_remark() {
        let phrase = say("@ ~stop: $0 ^be gone. nothing ^follow", &[&NodeId(1)]).source("§5");
        assert_eq!(phrase.sentence(NodeId(0), &roster()), "a stops: b is gone (§5). Nothing follows.");
    }

    #[test]
    fn arguments_are_not_interpreted_and_stray_marks_are_harmless() {
        let sentence = |template, text: &str| say(template, &[&text]).sentence(NodeId(0), &roster());
        assert_eq!(sentence("$0 ^arrive", "x=@ ~be $0: a. b"), "x=@ ~be $0: a. b arrives.");
        assert_eq!(sentence("é $7 $é ~", ""), "é ? ?é .");
    }

    #[test]
    fn consecutive_numbers_become_a_range() {
        let text = |numbers: &[u64]| Arg::Numbers(numbers.to_vec()).text(&roster());
        assert_eq!([text(&[2, 3]), text(&[2, 3, 4]), text(&[2, 3, 5])], ["2 and 3", "2 to 4", "2, 3 and 5"]);
    }
}
