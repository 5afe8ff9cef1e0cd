//! Measures and wraps text for a font that is not known. An SVG image cannot measure its own text, so every width here is
//! an upper estimate for DejaVu Sans, the widest of the usual fallback fonts. Lengths are in pixels.

use unicode_segmentation::UnicodeSegmentation;
use unicode_width::UnicodeWidthStr;

/// How much wider bold Latin letters are.
const BOLD_FACTOR: f64 = 1.14;
/// The same for DejaVu Serif.
const SERIF_FACTOR: f64 = 1.04;

#[derive(Clone, Copy, Debug)]
pub(super) struct Font {
    pub size: f64,
    pub is_bold: bool,
    pub is_serif: bool,
}

impl Font {
    pub const fn plain(size: f64) -> Self {
        Self { size, is_bold: false, is_serif: false }
    }

    pub const fn bold(size: f64) -> Self {
        Self { size, is_bold: true, is_serif: false }
    }

    pub const fn serif(self) -> Self {
        Self { is_serif: true, ..self }
    }

    pub fn line_height(self) -> f64 {
        (self.size * 1.35).round()
    }

    pub fn width(self, text: &str) -> f64 {
        text.graphemes(true).map(|grapheme| self.advance(grapheme)).sum::<f64>() * self.size
    }

    /// The width of one grapheme, in em.
    fn advance(self, grapheme: &str) -> f64 {
        let first = grapheme.chars().next().unwrap_or(' ');
        let regular = match (grapheme.width(), first) {
            (0, _) => 0.0,
            // Emoji are wider than the square of an ideograph. Neither grows in a bold font.
            (2.., '\u{2e80}'..='\u{ffef}') => return 1.0,
            (cells @ 2.., _) => return 0.64 * cells as f64,
            (_, ' ' | 'i' | 'j' | 'l' | 'I' | '.' | ',' | ':' | ';' | '\'' | '’' | '|' | '/' | '·') => 0.32,
            (_, 'f' | 'r' | 't' | '-' | '(' | ')' | '[' | ']' | '!') => 0.4,
            (_, 'm' | 'w' | 'M' | 'W' | '@' | '%' | '…' | '—') => 0.97,
            (_, 'æ' | 'œ' | 'ж' | 'м' | 'ф' | 'ш' | 'щ' | 'ы' | 'ю' | 'ω') => 0.97,
            (_, 'Æ' | 'Œ' | 'Ж' | 'М' | 'Ш' | 'Щ' | 'Ы' | 'Ю') => 1.15,
            (_, 'a'..='z') => 0.61,
            (_, '0'..='9') => 0.64,
            (_, 'A'..='Z') => 0.76,
            (_, letter) if letter.is_lowercase() => 0.7,
            _ => 0.86,
        };
        regular * if self.is_bold { BOLD_FACTOR } else { 1.0 } * if self.is_serif { SERIF_FACTOR } else { 1.0 }
    }

    /// The width of the longest piece of a text that has no place for a line break.
    pub fn word_width(self, text: &str) -> f64 {
        pieces(text).iter().map(|piece| self.width(piece.trim_end())).fold(0.0, f64::max)
    }

    /// Breaks a text into lines of at most `room`. A word that is longer than a line is split.
    pub fn wrap(self, text: &str, room: f64) -> Vec<String> {
        // Sums of the same widths differ in their last digits.
        let room = room + 0.01;
        let mut lines = Vec::new();
        for paragraph in text.lines() {
            let mut line = String::new();
            let mut used = 0.0;
            for piece in pieces(paragraph) {
                let is_too_long = self.width(piece.trim_end()) > room;
                let parts = if is_too_long { piece.graphemes(true).collect() } else { vec![piece] };
                for part in parts {
                    if !line.is_empty() && !part.trim_end().is_empty() && used + self.width(part.trim_end()) > room {
                        lines.push(line.trim_end().to_owned());
                        line.clear();
                        used = 0.0;
                    }
                    line += part;
                    used += self.width(part);
                }
            }
            lines.push(line.trim_end().to_owned());
        }
        lines
    }

    /// A text with an ellipsis in place of the middle that does not fit. Similar labels tend to differ at their ends.
    pub fn shorten(self, text: &str, room: f64) -> String {
        if self.width(text) <= room + 0.01 {
            return text.to_owned();
        }
        let half = (room - self.width("…")) / 2.0;
        let fitting = |graphemes: &mut dyn Iterator<Item = &str>| {
            let mut used = 0.0;
            let fit = graphemes.take_while(|grapheme| {
                used += self.width(grapheme);
                used <= half
            });
            fit.map(str::len).sum::<usize>()
        };
        let head = fitting(&mut text.graphemes(true));
        let tail = fitting(&mut text.graphemes(true).rev());
        format!("{}…{}", &text[..head], &text[text.len() - tail..])
    }
}

/// Splits a text where a line may end (UAX #14). Korean is broken at spaces, as is usual on screens.
fn pieces(text: &str) -> Vec<&str> {
    let is_hangul = |sign: Option<char>| sign.is_some_and(|sign| ('가'..='힣').contains(&sign));
    let mut pieces = Vec::new();
    let mut start = 0;
    for (end, _) in unicode_linebreak::linebreaks(text) {
        let before = text[..end].chars().next_back();
        if !(is_hangul(text[end..].chars().next()) && before.is_some_and(char::is_alphanumeric)) {
            pieces.push(&text[start..end]);
            start = end;
        }
    }
    pieces
}

#[cfg(test)]
mod tests {
    use super::*;

    const FONT: Font = Font::plain(10.0);

    #[test]
    fn lines_fit_and_lose_nothing_in_any_script() {
        let long = "x".repeat(90);
        for text in
            ["과반수의 서버로부터 찬성표를 받았으므로", "過半数のサーバーから票を得たので、", "👩‍👩‍👧👩‍👩‍👧👩‍👩‍👧👩‍👩‍👧👩‍👩‍👧👩‍👩‍👧", &long]
        {
            let lines = FONT.wrap(text, 60.0);
            assert!(lines.len() > 1 && lines.iter().all(|line| FONT.width(line) <= 60.1), "{lines:?}");
            assert_eq!(lines.concat().replace(' ', ""), text.replace(' ', ""));
            assert!(lines.iter().all(|line| !line.starts_with(['、', '\u{200d}'])), "{lines:?}");
        }
        assert_eq!(FONT.wrap("과반수의 서버로부터", 70.0), ["과반수의", "서버로부터"]);
    }

    #[test]
    fn a_shortened_text_keeps_both_ends() {
        assert_eq!(FONT.shorten("key=1", 100.0), "key=1");
        assert_eq!(FONT.shorten("가나다라마바사", 55.0), "가나…바사");
        assert_eq!(FONT.shorten("key=1", 0.0), "…");
    }
}
