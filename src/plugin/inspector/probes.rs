//! Inserts calls to `lines.js` into a copy of a plug-in's source: before each statement, and around each function.
//!
//! The tracer compares the state at each probe, so it sees a write through any alias or method, and the code works on its
//! own objects instead of proxies. A probe has its line as an argument, which makes that the same in every engine.
//!
//! This is no full parser. If it misreads a source, the copy does not load or takes a different step, and is not used.

use std::ops::Range;

use super::tokens::{Kind, Token, tokens};
use crate::source_map::SourceMap;
use crate::wire::quoted;

/// Of statements and expressions within each other.
const NESTING_MAX: usize = 256;

/// The source with probes, on the same lines; `None` if it cannot be read. A package's functions get none, so what they do
/// is shown at the line that calls them.
pub fn insert(source: &str, map: Option<&SourceMap>) -> Option<String> {
    let mut writer = Writer { source, map, tokens: tokens(source)?, ..Writer::default() };
    writer.statements()?;
    Some(writer.output + &source[writer.copied..])
}

/// Each method that is named after a piece of syntax starts at its first token, and moves past its last.
#[derive(Default)]
struct Writer<'s> {
    source: &'s str,
    map: Option<&'s SourceMap>,
    tokens: Vec<Token<'s>>,
    /// The index of the next token.
    at: usize,
    output: String,
    /// How many bytes of the source are in the output.
    copied: usize,
    nesting: usize,
    /// Whether it is within a function that gets probes.
    is_probed: bool,
    /// The line of the latest probe.
    line: usize,
    /// The key of the object entry that it is in, which names the function in `Vote: guarded((ctx) => …)`.
    key: &'s str,
}

impl<'s> Writer<'s> {
    /// Empty beyond both ends. A piece of a template has no text here, so that it is not mistaken for code.
    fn token(&self, index: usize) -> Token<'s> {
        let token = self.tokens.get(index).copied().unwrap_or_default();
        if token.kind == Kind::Template { Token { text: "", ..token } } else { token }
    }

    fn before(&self, index: usize, count: usize) -> Token<'s> {
        self.token(index.wrapping_sub(count))
    }

    fn peek(&self) -> Token<'s> {
        self.token(self.at)
    }

    fn skip(&mut self, text: &str) -> bool {
        let is_next = self.peek().text == text;
        self.at += usize::from(is_next);
        is_next
    }

    /// Inserts code after the latest token.
    fn write(&mut self, code: &str) {
        let Some(latest) = self.tokens.get(self.at.wrapping_sub(1)).filter(|_| self.is_probed) else { return };
        let end = latest.start + latest.text.len();
        self.output.extend([&self.source[self.copied..end], code]);
        self.copied = end;
    }

    fn probe(&mut self, line: usize) {
        self.line = line;
        self.write(&format!(";$probe.at({line});"));
    }

    fn nested(&mut self, read: impl FnOnce(&mut Self) -> Option<()>) -> Option<()> {
        if self.nesting == NESTING_MAX {
            return None;
        }
        self.nesting += 1;
        read(self)?;
        self.nesting -= 1;
        Some(())
    }

    fn statements(&mut self) -> Option<()> {
        while !self.peek().closes() {
            let start = self.at;
            if self.skip("case") || self.skip("default") {
                self.expression()?;
                self.skip(":");
            } else {
                self.probe(self.peek().line);
                self.nested(Self::statement)?;
            }
            if self.at == start {
                return None;
            }
        }
        Some(())
    }

    fn block(&mut self) -> Option<()> {
        self.skip("{").then_some(())?;
        self.statements()?;
        self.skip("}").then_some(())
    }

    /// The body of a condition or a loop, which may lack braces.
    fn branch(&mut self) -> Option<()> {
        if self.peek().text == "{" {
            return self.block();
        }
        self.write("{");
        self.probe(self.peek().line);
        self.nested(Self::statement)?;
        self.write("}");
        Some(())
    }

    fn statement(&mut self) -> Option<()> {
        while self.peek().kind == Kind::Word && self.token(self.at + 1).text == ":" {
            self.at += 2;
        }
        let is_exported = self.skip("export");
        self.skip("default");
        match self.peek().text {
            "{" if !is_exported => return self.block(),
            "if" => {
                self.head()?;
                self.branch()?;
                return if self.skip("else") { self.branch() } else { Some(()) };
            }
            "for" | "while" | "do" => return self.repetition(),
            "switch" => return self.head().and_then(|()| self.block()),
            "try" => {
                self.head()?;
                self.block()?;
                while ["catch", "finally"].contains(&self.peek().text) {
                    self.head()?;
                    self.block()?;
                }
                return Some(());
            }
            "function" | "class" => {
                while !self.peek().closes() {
                    self.operand()?;
                    if self.before(self.at, 1).text == "}" {
                        break;
                    }
                }
                return Some(());
            }
            "return" => self.return_statement()?,
            keyword @ ("break" | "continue") => {
                self.write(&format!("$probe.jumps('{keyword}');"));
                self.at += 1;
                let label = self.peek();
                self.at += usize::from(label.kind == Kind::Word && !label.is_first_on_line);
            }
            _ => {
                let target = self.assigned_field();
                self.sequence()?;
                if let Some(target) = target {
                    self.write(&format!(";$probe.assigned(()=>{target})"));
                }
            }
        }
        self.skip(";");
        Some(())
    }

    /// `[s.next,from]` if the next statement assigns to `s.next[from]`. `None` if evaluating that again might call code.
    fn assigned_field(&self) -> Option<String> {
        let is_plain = |token: Token<'_>| {
            (token.kind == Kind::Word && token.ends_value) || [".", "[", "]", "+", "-"].contains(&token.text)
        };
        let code = |range: Range<usize>| {
            let texts = range.map(|index| self.token(index)).map(|token| is_plain(token).then_some(token.text));
            texts.collect::<Option<Vec<_>>>().map(|texts| texts.join(" "))
        };
        let mut last_access = None;
        let mut end = self.at + 1;
        while [".", "["].contains(&self.token(end).text) {
            last_access = Some(end);
            end = if self.token(end).opens() { self.token(end).partner + 1 } else { end + 2 };
        }
        let equals = (end..).find(|index| !["+", "-", "*", "|", "&", "??"].contains(&self.token(*index).text))?;
        let is_assignment = self.token(equals).text == "=";
        let access = last_access.filter(|_| is_assignment && self.peek().kind == Kind::Word)?;
        let key =
            if self.token(access).opens() { code(access + 1..end - 1)? } else { quoted(self.token(access + 1).text) };
        Some(format!("[{},{key}]", code(self.at..access)?))
    }

    /// A keyword, and any parentheses after it.
    fn head(&mut self) -> Option<()> {
        self.at += 1;
        self.skip("await");
        if self.peek().text == "(" { self.brackets() } else { Some(()) }
    }

    /// A loop. Its condition may write too, so each round ends with a probe for that line.
    fn repetition(&mut self) -> Option<()> {
        let first_line = self.peek().line;
        let is_do = self.skip("do");
        if !is_do {
            self.head()?;
        }
        self.write("{try");
        self.branch()?;
        self.write("finally{");
        self.probe(if is_do { self.peek().line } else { first_line });
        self.write("}}");
        if is_do {
            self.head()?;
            self.skip(";");
        }
        Some(())
    }

    fn return_statement(&mut self) -> Option<()> {
        self.at += 1;
        let next = self.peek();
        if next.is_first_on_line || next.closes() || next.text == ";" {
            self.write(" $probe.result()");
        } else {
            self.write(" $probe.result((");
            self.sequence()?;
            self.write("))");
        }
        Some(())
    }

    fn sequence(&mut self) -> Option<()> {
        self.expression()?;
        while self.skip(",") {
            self.expression()?;
        }
        Some(())
    }

    fn expression(&mut self) -> Option<()> {
        let start = self.at;
        let mut open_conditions = 0;
        while !self.peek().closes() && (self.at == start || !self.peek().starts_statement(self.before(self.at, 1))) {
            match self.peek().text {
                "," | ";" => break,
                ":" if open_conditions == 0 => break,
                ":" => open_conditions -= 1,
                "?" => open_conditions += 1,
                _ => {}
            }
            self.nested(Self::operand)?;
        }
        Some(())
    }

    /// A token or a pair of brackets. If those are the parameters of a function, also its body.
    fn operand(&mut self) -> Option<()> {
        let start = self.at;
        if self.peek().opens() {
            self.brackets()?;
        } else {
            self.at += 1;
        }
        let has_body =
            self.token(start).text == "(" && self.peek().text == "{" && self.before(start, 2).text != "extends";
        if has_body || self.skip("=>") { self.function(start) } else { Some(()) }
    }

    fn brackets(&mut self) -> Option<()> {
        let end = self.peek().partner;
        let outer_key = self.key;
        self.at += 1;
        while self.at < end {
            let start = self.at;
            if self.peek().text == ":" {
                self.key = self.before(start, 1).text;
            }
            self.expression()?;
            self.at = self.at.max(start + 1);
        }
        self.key = outer_key;
        self.at += 1;
        Some(())
    }

    /// The name of the function whose parameters start at this index; empty if it has none.
    fn name(&self, parameters: usize) -> &'s str {
        let start = parameters - usize::from(self.before(parameters, 1).text == "function");
        let is_name = |token: Token<'_>| token.ends_value && token.kind != Kind::Punctuation;
        let previous = self.before(start, 1);
        let name = match previous.text {
            "=" if is_name(self.before(start, 2)) => self.before(start, 2).text,
            _ if is_name(previous) && start == parameters => previous.text,
            ":" => self.key,
            _ if !self.is_probed => self.key,
            _ => "",
        };
        name.trim_matches(['\'', '"', ']'])
    }

    /// The `s` of a final `return s`, given the index of the brace after it. In `init`, that variable has the new state.
    fn returned_variable(&self, brace: usize) -> Option<&'s str> {
        let end = brace - usize::from(self.before(brace, 1).text == ";");
        let last = self.before(end, 1);
        (last.kind == Kind::Word && !last.is_first_on_line && self.before(end, 2).text == "return").then_some(last.text)
    }

    /// The body of the function whose parameters start at this index.
    fn function(&mut self, parameters: usize) -> Option<()> {
        let enter = format!("$probe.enter({},{});try{{", self.token(parameters).line, quoted(self.name(parameters)));
        let leave = "}finally{$probe.leave()}";
        let before = [2, 1].map(|count| self.before(parameters, count).text);
        // What these two do is shown at the line that runs them.
        let can_pause = before.contains(&"*") || before.contains(&"async");
        let is_inline_callback = self.is_probed
            && self.before(parameters, 3).text == "."
            && before[1] == "("
            && self.peek().text != "{"
            && self.peek().line == self.line;
        let is_of_package = self.map.is_some_and(|map| map.is_of_package(self.token(parameters).line as u32));
        let was_probed = std::mem::replace(&mut self.is_probed, !can_pause && !is_inline_callback && !is_of_package);
        let outer_key = std::mem::take(&mut self.key);
        if self.skip("{") {
            self.write(&enter);
            if let Some(variable) = self.returned_variable(self.before(self.at, 1).partner) {
                self.write(&format!("$probe.builds(()=>{variable});"));
            }
            self.statements()?;
            self.write(leave);
            self.at += 1;
        } else {
            self.write(&format!("{{{enter}"));
            self.probe(self.peek().line);
            self.write("return $probe.result((");
            self.expression()?;
            self.write(&format!(")){leave}}}"));
        }
        self.is_probed = was_probed;
        self.key = outer_key;
        Some(())
    }
}
