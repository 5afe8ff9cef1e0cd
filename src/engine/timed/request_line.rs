//! A request with its receiver. Workloads and proofs give those as text, which is taken apart once, when it is drawn.

use std::fmt;

use super::schedule::first_word;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestLine {
    /// The request alone: `write 1` for `write 1 at a`.
    pub words: String,
    /// `at` or `to`.
    preposition: String,
    /// A node or a role.
    pub receiver: String,
}

impl RequestLine {
    /// A text that is too short to have a receiver is kept whole, so that playing it gives the usual error.
    pub fn read(text: &str) -> Self {
        let mut parts = text.rsplitn(3, ' ').map(str::to_owned);
        match (parts.next(), parts.next(), parts.next()) {
            (Some(receiver), Some(preposition), Some(words)) => Self { words, preposition, receiver },
            _ => Self { words: text.to_owned(), preposition: String::new(), receiver: String::new() },
        }
    }

    pub fn verb(&self) -> &str {
        first_word(&self.words).0
    }

    pub fn has_receiver(&self) -> bool {
        !self.receiver.is_empty()
    }

    /// For a template: whether a placeholder stands for the receiver.
    pub fn has_drawn_receiver(&self) -> bool {
        self.receiver.ends_with('}')
    }

    /// Another request to the same receiver.
    pub fn with_words(self, words: String) -> Self {
        Self { words, ..self }
    }

    /// The same request to another node.
    pub fn to(&self, node: &str) -> Self {
        let receiver = if self.has_receiver() { node } else { "" };
        Self { receiver: receiver.to_owned(), ..self.clone() }
    }
}

impl fmt::Display for RequestLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { words, preposition, receiver } = self;
        if self.has_receiver() { write!(f, "{words} {preposition} {receiver}") } else { f.write_str(words) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_written_as_it_was_read() {
        for text in ["", "work", "work a", "work at a", "put k 1 to leader"] {
            assert_eq!(RequestLine::read(text).to_string(), text);
        }
        let line = RequestLine::read("put k 1 to leader");
        assert_eq!((line.verb(), &*line.words, &*line.to("b").to_string()), ("put", "put k 1", "put k 1 to b"));
    }
}
