//! Finds the fields that JavaScript reads and writes, from its tokens alone. That only gives suspects: a field that
//! seems never to be written is cleared as soon as a search sees it in a state.

use consensus_lab_api::collections::SortedSet;

/// The fields that the language provides, and those that the lab passes to a check.
const PROVIDED: &str = "length size index prototype constructor message name \
                        running nodes majority parts rules params history groups reaches";
const OPERATORS: &str = "=<>+-*%&|^?";

/// Words, strings with their quotes, operators and punctuation.
pub struct Tokens<'s>(Vec<&'s str>);

#[derive(Default)]
pub struct Names<'s> {
    /// As in `s.term` and `({ term }) =>`.
    pub read: SortedSet<&'s str>,
    /// As in `s.term = 1`, `s['term']`, `{ term: 1 }` and `{ term }`.
    pub written: SortedSet<&'s str>,
    /// As in `s.role === 'leader'`.
    pub compared_roles: SortedSet<&'s str>,
    /// The strings that occur outside comparisons.
    pub values: SortedSet<&'s str>,
}

fn is_word_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_' || c == '$' || !(c.is_ascii() || c.is_whitespace())
}

fn is_name(token: &str) -> bool {
    token.starts_with(|c: char| is_word_char(c) && !c.is_ascii_digit())
}

fn is_equality(token: &str) -> bool {
    ["==", "===", "!=", "!=="].contains(&token)
}

fn is_assignment(token: &str) -> bool {
    let is_other = ["==", "!=", "<=", ">=", "=>"].iter().any(|other| token.starts_with(other));
    ["++", "--"].contains(&token) || (unquoted(token).is_none() && token.contains('=') && !is_other)
}

fn unquoted(token: &str) -> Option<&str> {
    ['\'', '"', '`'].into_iter().find_map(|quote| token.strip_prefix(quote)?.strip_suffix(quote))
}

/// The length of the token or the comment with which `text` starts. `first` is its first character.
fn token_len(text: &str, first: char) -> usize {
    let rest = &text[first.len_utf8()..];
    let more = match first {
        '/' if rest.starts_with('/') => rest.find('\n'),
        '/' if rest.starts_with('*') => rest.find("*/").map(|end| end + 2),
        '.' if rest.starts_with("..") => Some(2),
        '\'' | '"' | '`' => {
            let mut is_escaped = false;
            // A quote in a regular expression has no end, and spoils only its line.
            let is_end = |c| {
                let is_end = !is_escaped && (c == first || (c == '\n' && first != '`'));
                is_escaped = !is_escaped && c == '\\';
                is_end
            };
            rest.find(is_end).map(|end| end + 1)
        }
        _ if is_word_char(first) => rest.find(|c| !is_word_char(c)),
        _ if first == '!' || OPERATORS.contains(first) => rest.find(|c| !OPERATORS.contains(c)),
        _ => Some(0),
    };
    first.len_utf8() + more.unwrap_or(rest.len())
}

impl<'s> Tokens<'s> {
    pub fn of(source: &'s str) -> Self {
        let mut tokens = Vec::new();
        let mut text = source.trim_start();
        while let Some(first) = text.chars().next() {
            let (token, rest) = text.split_at(token_len(text, first));
            if !token.starts_with("//") && !token.starts_with("/*") {
                tokens.push(token);
            }
            text = rest.trim_start();
        }
        Self(tokens)
    }

    pub fn mentions(&self, name: &str) -> bool {
        self.0.iter().any(|token| unquoted(token).unwrap_or(token) == name)
    }

    /// Adds the functions at the top level of `module` that this code calls or passes on, directly or not. One that has a
    /// `ctx` belongs to the handlers.
    pub fn with_helpers(mut self, module: &Self) -> Self {
        let (outer, _) = module.brackets();
        let starts = |at: &usize| {
            outer[*at].is_none() && ["const", "let", "function", "class", "export"].contains(&module.0[*at])
        };
        let bounds = Vec::from_iter((0..module.0.len()).filter(starts).chain([module.0.len()]));
        let mut helpers = Vec::from_iter(bounds.windows(2).map(|pair| &module.0[pair[0]..pair[1]]));
        helpers.retain(|it| {
            it.len() > 3 && !it.contains(&"ctx") && !["{", "["].contains(&it[if it[2] == "=" { 3 } else { 2 }])
        });
        let mut at = 1;
        while at < self.0.len() {
            let is_used = self.get(at - 1) != "." && ["(", ")"].contains(&self.get(at + 1));
            if is_used && let Some(index) = helpers.iter().position(|helper| helper[1] == self.0[at]) {
                self.0.extend(helpers.swap_remove(index));
            }
            at += 1;
        }
        self
    }

    /// The token with this index; empty beyond the ends.
    fn get(&self, at: usize) -> &'s str {
        self.0.get(at).copied().unwrap_or_default()
    }

    /// For each token, the index of the opening bracket around it; and for such a bracket, the token after its end.
    fn brackets(&self) -> (Vec<Option<usize>>, Vec<&'s str>) {
        let mut open = Vec::new();
        let mut outer = Vec::new();
        let mut after = vec![""; self.0.len()];
        for (at, token) in self.0.iter().enumerate() {
            outer.push(open.last().copied());
            if ["(", "[", "{"].contains(token) {
                open.push(at);
            } else if [")", "]", "}"].contains(token)
                && let Some(start) = open.pop()
            {
                after[start] = self.get(at + 1);
            }
        }
        (outer, after)
    }

    pub fn names(&self) -> Names<'s> {
        let (outer, after) = self.brackets();
        let has_params = |paren: usize| self.0[paren] == "(" && ["=>", "{"].contains(&after[paren]);
        let mut is_pattern = vec![false; self.0.len()];
        for at in (0..self.0.len()).filter(|at| ["{", "["].contains(&self.0[*at])) {
            let is_bound = outer[at].is_some_and(|open| has_params(open) || is_pattern[open]) && self.0[at - 1] != "=";
            is_pattern[at] = is_bound || ["=", "of"].contains(&after[at]);
        }
        let mut names = Names::default();
        for (at, token) in self.0.iter().copied().enumerate() {
            let back = |count| self.get(at.wrapping_sub(count));
            let next = self.get(at + 1);
            if let Some(text) = unquoted(token) {
                if ["[", "(", ","].contains(&back(1)) || next == ":" {
                    // It may be used as a key.
                    names.written.insert(text);
                }
                if !is_equality(back(1)) {
                    names.values.insert(text);
                } else if back(2) == "role" && back(3) != "typeof" && back(5) != "typeof" {
                    names.compared_roles.insert(text);
                }
            } else if is_name(token) && back(1) == "." {
                let is_foreign = back(2).starts_with(|c: char| c.is_ascii_uppercase())
                    || ["reaches", "prototype"].contains(&back(2))
                    || (back(2) == ")" && back(4) == "next");
                if is_assignment(next) {
                    names.written.insert(token);
                } else if next != "(" && !is_foreign {
                    names.read.insert(token);
                }
            } else if is_name(token)
                && ["{", ",", "get"].contains(&back(1))
                && ([",", "}", ":"].contains(&next) || back(1) == "get")
                && let Some(brace) = outer[at].filter(|open| self.0[*open] == "{")
            {
                let set = if is_pattern[brace] { &mut names.read } else { &mut names.written };
                set.insert(token);
            }
        }
        names.read.retain(|name| PROVIDED.split(' ').all(|provided| provided != *name));
        names
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn listed(set: &SortedSet<&str>) -> String {
        Vec::from_iter(set.iter().copied()).join(" ")
    }

    #[test]
    fn reads_are_told_from_writes() {
        let source = "([{ a }], { running }) => { const { b } = s?.c; s.d <= Math.PI; s.list.map(f).length; // s.no
            s.u = 'it\\'s s.no'; s.v ??= { w: 1.5, x, ...no }; s['y']; s.z++; return s.role !== 'chief'; }";
        let names = Tokens::of(source).names();
        assert_eq!(listed(&names.read), "a b c d list role");
        assert_eq!(listed(&names.written), "u v w x y z");
        assert_eq!(listed(&names.compared_roles), "chief");
    }

    #[test]
    fn a_check_includes_the_helpers_that_it_uses() {
        let module = Tokens::of("const f = (s) => g(s.a); function g(s) { return s.b; } const h = (s) => s.c;");
        assert_eq!(listed(&Tokens::of("(all) => all.some(f)").with_helpers(&module).names().read), "a b");
    }

    #[test]
    fn unfinished_source_has_no_reads() {
        for source in ["", "'", "`é\\", "/*", "/*/", "}{ a", "const", "..", "/['(]/"] {
            assert!(Tokens::of(source).with_helpers(&Tokens::of(source)).names().read.is_empty(), "{source}");
        }
    }
}
