//! What HTML and SVG have in common.

/// A text between tags or as the value of an attribute, on one line. XML has no way to write control characters.
pub fn escaped(text: &str) -> String {
    let text = text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;");
    let is_unwritable = |sign: char| sign.is_control() && !matches!(sign, '\t' | '\n' | '\r');
    let text = text.replace(is_unwritable, "\u{fffd}");
    text.replace('\r', "")
}
