//! The English inflection that [phrases](super::Phrase) need.

/// The tense in which a phrase is rendered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tense {
    /// "votes"
    Present,
    /// "voted"
    Past,
}

/// Verbs that the regular rules get wrong: the base form, the past tense, and the participle where it differs.
const IRREGULAR: &str = "\
    become became become,begin began begun,break broke broken,bring brought,build built,can could,catch caught,\
    choose chose chosen,come came come,commit committed,cut cut,dial dialled,do did done,drop dropped,\
    fall fell fallen,find found,forget forgot forgotten,get got,give gave given,go went gone,hang hung,have had,\
    hear heard,hold held,keep kept,know knew known,lead led,leave left,let let,log logged,lose lost,\
    make made,meet met,omit omitted,\
    overwrite overwrote overwritten,precommit precommitted,put put,read read,redial redialled,resend resent,reset reset,run ran run,\
    say said,see saw seen,send sent,set set,skip skipped,split split,stand stood,step stepped,stop stopped,\
    take took taken,tell told,think thought,transfer transferred,wake woke woken,will would,win won,\
    write wrote written";

fn irregular(verb: &str) -> Option<&'static str> {
    IRREGULAR.split(',').find_map(|forms| forms.strip_prefix(verb)?.strip_prefix(' '))
}

/// The stem of a word such as "reply", whose y becomes i.
fn before_y(word: &str) -> Option<&str> {
    word.strip_suffix('y').filter(|stem| !stem.ends_with(['a', 'e', 'o', 'u']))
}

/// The third person singular of a verb, or the plural of a noun.
pub(super) fn with_s(word: &str) -> String {
    match before_y(word) {
        Some(stem) => [stem, "ies"].concat(),
        None if word.ends_with(['s', 'x', 'o']) || word.ends_with("ch") || word.ends_with("sh") => {
            [word, "es"].concat()
        }
        None => [word, "s"].concat(),
    }
}

fn past(verb: &str) -> String {
    match (irregular(verb), before_y(verb)) {
        (Some(forms), _) => forms.split(' ').next().unwrap_or(forms).to_owned(),
        (None, Some(stem)) => [stem, "ied"].concat(),
        (None, None) => [verb.strip_suffix('e').unwrap_or(verb), "ed"].concat(),
    }
}

pub(super) fn participle(verb: &str) -> String {
    irregular(verb).and_then(|forms| forms.split(' ').nth(1)).map_or_else(|| past(verb), str::to_owned)
}

/// Whether a marked word has no meaning of its own that one would search for.
pub(super) fn is_auxiliary(word: &str) -> bool {
    ["", "s", "it", "its", "itself", "be", "have", "do", "can", "will"].contains(&word)
}

/// A marked word of a template: a verb, a pronoun, or the ending of a noun.
pub(super) fn inflect(word: &str, is_plural: bool, tense: Tense) -> String {
    let (singular, plural) = match (word, tense) {
        ("", _) => ("", ""),
        ("s", _) => ("", "s"),
        ("it", _) => ("it", "they"),
        ("its", _) => ("its", "their"),
        ("itself", _) => ("itself", "themselves"),
        ("be", Tense::Present) => ("is", "are"),
        ("be", Tense::Past) => ("was", "were"),
        (_, Tense::Past) => return past(word),
        ("have", _) => ("has", "have"),
        ("can" | "will", _) => (word, word),
        _ if is_plural => (word, word),
        _ => return with_s(word),
    };
    (if is_plural { plural } else { singular }).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn regular_and_irregular_verbs_are_inflected() {
        for (verb, forms) in [
            ("vote", "votes voted voted"),
            ("crash", "crashes crashed crashed"),
            ("reply", "replies replied replied"),
            ("relay", "relays relayed relayed"),
            ("do", "does did done"),
            ("commit", "commits committed committed"),
            ("overwrite", "overwrites overwrote overwritten"),
            ("learn", "learns learned learned"),
        ] {
            let found = [inflect(verb, false, Tense::Present), inflect(verb, false, Tense::Past), participle(verb)];
            assert_eq!(found.join(" "), forms);
        }
    }
}
