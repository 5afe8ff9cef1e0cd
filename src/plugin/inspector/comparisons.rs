//! Rewrites a copy of a plug-in's source so that `rehearsal.js` sees the operands of its comparisons, as they run.
//!
//! No proxy can trap `===`, but `instanceof` passes its left operand to a method of the right one. So `a === b` becomes
//! `a instanceof $compared.by('===', b)`, which needs only the end of `b`, and `case b:` becomes `case $compared.value(b):`.

use super::tokens::{Kind, Token};

const EQUALITIES: [&str; 4] = ["===", "!==", "==", "!="];
/// The first token of whatever binds less tightly.
const LOOSER: [&str; 8] = ["&", "|", "^", "??", "?", ":", ",", ";"];

/// The source with its comparisons observed.
pub fn observed(source: &str, tokens: &[Token<'_>]) -> String {
    let mut output = String::new();
    let mut copied = 0;
    // The index of the token after each operand that is still open, with the innermost last.
    let mut ends = Vec::new();
    for (index, token) in tokens.iter().enumerate() {
        let is_equality = is_one_of(*token, &EQUALITIES);
        let is_case = token.kind == Kind::Word && token.text == "case" && !token.ends_value;
        let end = if is_equality || is_case { operand_end(tokens, index + 1) } else { index + 1 };
        output += &source[copied..token.start];
        copied = token.start + token.text.len();
        if end == index + 1 {
            output += token.text;
        } else if is_case {
            output += "case $compared.value(";
            ends.push(end);
        } else {
            output.extend([" instanceof $compared.by('", token.text, "',"]);
            ends.push(end);
        }
        while ends.pop_if(|end| *end == index + 1).is_some() {
            output.push(')');
        }
    }
    output + &source[copied..]
}

fn is_one_of(token: Token<'_>, signs: &[&str]) -> bool {
    token.kind == Kind::Punctuation && signs.contains(&token.text)
}

/// The index of the token after the operand of an equality that starts at this index.
fn operand_end(tokens: &[Token<'_>], mut at: usize) -> usize {
    while let Some(&token) = tokens.get(at) {
        let is_looser = is_one_of(token, &LOOSER) || is_one_of(token, &EQUALITIES);
        if is_looser || token.closes() || token.starts_statement(tokens[at - 1]) {
            break;
        }
        at = if token.opens() { token.partner + 1 } else { at + 1 };
    }
    at
}

#[cfg(test)]
mod tests {
    use super::observed;
    use crate::inspector::tokens::tokens;

    #[test]
    fn an_operand_ends_where_javascript_ends_it() {
        for (source, expected) in [
            ("a===b+1&&c", "a EQ'===',b+1)&&c"),
            ("a!=f(b==c,d)?1:2", "a EQ'!=',f(b EQ'==',c),d))?1:2"),
            ("a==b!==c", "a EQ'==',b) EQ'!==',c)"),
            ("x=a==b\n.c\ny=1", "x=a EQ'==',b\n.c)\ny=1"),
            ("a==`==${b==c};`", "a EQ'==',`==${b EQ'==',c)};`)"),
            ("switch(a){case b.c:x={case:a.case<=1}}", "switch(a){case $compared.value( b.c):x={case:a.case<=1}}"),
        ] {
            let expected = expected.replace("EQ", "instanceof $compared.by(");
            assert_eq!(observed(source, &tokens(source).unwrap()), expected);
        }
    }
}
