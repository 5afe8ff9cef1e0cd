//! Splits JavaScript into tokens, with their lines and matching brackets.
//!
//! The source has already been loaded, so it is valid. A regular expression differs from a division by the token before
//! it, which is wrong only for one that starts a statement after `}`.

/// The words after which an expression goes on.
const PREFIXES: [&str; 21] = [
    "await",
    "case",
    "class",
    "const",
    "default",
    "delete",
    "do",
    "else",
    "export",
    "extends",
    "function",
    "in",
    "instanceof",
    "let",
    "new",
    "return",
    "throw",
    "typeof",
    "var",
    "void",
    "yield",
];
/// The operators that must not be mistaken for their first character.
const OPERATORS: [&str; 10] = ["=>", "++", "--", "??", "===", "==", "!==", "!=", "...", "?."];

#[derive(Clone, Copy, Default, PartialEq)]
pub enum Kind {
    /// A name, a keyword or a number.
    Word,
    /// A string or a regular expression.
    Literal,
    /// The text of a template, up to its end or a `${`.
    Template,
    #[default]
    Punctuation,
}

#[derive(Clone, Copy, Default)]
pub struct Token<'s> {
    pub kind: Kind,
    pub text: &'s str,
    /// In bytes.
    pub start: usize,
    pub line: usize,
    pub is_first_on_line: bool,
    /// Whether an expression can end with it.
    pub ends_value: bool,
    /// For a bracket, the index of the other one.
    pub partner: usize,
}

impl Token<'_> {
    pub fn opens(self) -> bool {
        self.kind == Kind::Punctuation && ["(", "[", "{", "${"].contains(&self.text)
    }

    /// Whether JavaScript inserts a semicolon between the previous token and this one.
    pub fn starts_statement(self, previous: Token<'_>) -> bool {
        let cannot_continue = match self.kind {
            Kind::Word => !["in", "instanceof"].contains(&self.text),
            Kind::Literal => true,
            Kind::Template => false,
            Kind::Punctuation => ["++", "--", "!", "~", "{"].contains(&self.text),
        };
        self.is_first_on_line && cannot_continue && previous.ends_value
    }

    /// The empty token stands for the end of the source.
    pub fn closes(self) -> bool {
        self.kind == Kind::Punctuation && [")", "]", "}", ""].contains(&self.text)
    }
}

fn is_space(c: char) -> bool {
    c.is_whitespace() || c == '\u{feff}'
}

fn is_word_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || "_$#\\".contains(c) || !(c.is_ascii() || is_space(c))
}

/// The text after any white space and comments.
fn skip_space(mut text: &str) -> &str {
    loop {
        text = text.trim_start_matches(is_space);
        if text.starts_with("//") || text.starts_with("#!") {
            text = text.trim_start_matches(|c| !['\n', '\u{2028}', '\u{2029}'].contains(&c));
        } else if let Some((_, rest)) = text.strip_prefix("/*").and_then(|comment| comment.split_once("*/")) {
            text = rest;
        } else {
            return text;
        }
    }
}

/// The length of a literal whose content begins at `at`.
fn literal_len(text: &str, mut at: usize, quote: u8) -> Option<usize> {
    let mut is_in_class = false;
    loop {
        match *text.as_bytes().get(at)? {
            b'\\' => at += 1,
            b'[' if quote == b'/' => is_in_class = true,
            b']' => is_in_class = false,
            b'$' if quote == b'`' && text[at..].starts_with("${") => return Some(at),
            byte if byte == quote && !is_in_class => return Some(at + 1),
            _ => {}
        }
        at += 1;
    }
}

/// The kind and the length of the token with which `text` starts.
fn measure(text: &str, previous: Token<'_>) -> Option<(Kind, usize)> {
    Some(match text.as_bytes() {
        [b'$', b'{', ..] if previous.kind == Kind::Template => (Kind::Punctuation, 2),
        [b'`', ..] => (Kind::Template, literal_len(text, 1, b'`')?),
        [quote @ (b'\'' | b'"'), ..] => (Kind::Literal, literal_len(text, 1, *quote)?),
        [b'/', ..] if !previous.ends_value => (Kind::Literal, literal_len(text, 1, b'/')?),
        [b'?', b'.', b'0'..=b'9', ..] => (Kind::Punctuation, 1),
        _ if text.starts_with(is_word_char) => (Kind::Word, text.find(|c| !is_word_char(c)).unwrap_or(text.len())),
        _ => (Kind::Punctuation, OPERATORS.iter().find(|it| text.starts_with(**it)).map_or(1, |it| it.len())),
    })
}

/// `None` if a literal or a bracket is left open.
pub fn tokens(source: &str) -> Option<Vec<Token<'_>>> {
    let mut tokens: Vec<Token<'_>> = Vec::new();
    let mut open = Vec::new();
    let mut is_in_template = false;
    loop {
        let previous = tokens.last().copied().unwrap_or(Token { line: 1, ..Token::default() });
        let end = previous.start + previous.text.len();
        let rest = if is_in_template { &source[end..] } else { skip_space(&source[end..]) };
        if rest.is_empty() {
            return open.is_empty().then_some(tokens);
        }
        let start = source.len() - rest.len();
        let (kind, len) =
            if is_in_template { (Kind::Template, literal_len(rest, 0, b'`')?) } else { measure(rest, previous)? };
        let text = &rest[..len];
        let ends_value = match kind {
            Kind::Word => !PREFIXES.contains(&text) || [".", "?."].contains(&previous.text),
            Kind::Punctuation => [")", "]", "}", "++", "--"].contains(&text),
            Kind::Literal | Kind::Template => true,
        };
        let line = previous.line + source[previous.start..start].matches('\n').count();
        let is_first_on_line = source[end..start].contains('\n');
        let mut token = Token { kind, text, start, line, is_first_on_line, ends_value, partner: 0 };
        is_in_template = false;
        if token.opens() {
            open.push(tokens.len());
        } else if token.closes() {
            token.partner = open.pop()?;
            tokens[token.partner].partner = tokens.len();
            is_in_template = tokens[token.partner].text == "${";
            if let [.., before, keyword] = &tokens[..token.partner] {
                token.ends_value = before.text == "." || !["if", "for", "while"].contains(&keyword.text);
            }
        }
        tokens.push(token);
    }
}
