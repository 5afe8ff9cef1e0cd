//! Selects the module that a script's `protocol` and `transport` lines name.

use super::diagnostic::{Diagnostic, choices, nearest, quoted};
use super::lexer::{Line, Word};
use crate::module::{Module, Transport};
use crate::registry::Registry;

/// Looks up the module for the two lines. `over` overrides the `transport` line.
pub(super) fn select_module(
    registry: &Registry,
    (protocol, transport): (Option<&Line<'_>>, Option<&Line<'_>>),
    over: Option<Transport>,
    last_line: u32,
) -> Result<&'static Module, Diagnostic> {
    let Some(line) = protocol else {
        let keys = choices(registry.keys());
        let message = format!("The script names no protocol: add a “protocol” line with {keys}.");
        return Err(Diagnostic::at_line(last_line, message));
    };
    let protocol = protocol_of(registry, line)?;
    let named = transport.map(|line| transport_of(registry, protocol.text, line)).transpose()?;
    let wanted = (protocol.text, over.or(named).unwrap_or_default());
    let module = registry.modules().find(|module| (module.protocol, module.transport) == wanted);
    module.ok_or_else(|| line.diagnose(Some(protocol), no_choice(protocol.text)))
}

/// The error for a module that this build lacks, positioned at the `protocol` line.
pub(super) fn absent(registry: &Registry, module: &Module, protocol: Option<&Line<'_>>) -> Diagnostic {
    let place = protocol.map(|line| line.diagnose(line.words.get(1).copied(), "")).unwrap_or_default();
    Diagnostic { message: Diagnostic::absent_from(registry, module).message, ..place }
}

fn protocol_of<'a>(registry: &Registry, line: &Line<'a>) -> Result<Word<'a>, Diagnostic> {
    let mut words = line.reader();
    words.take("protocol");
    let key = words.word("the key of a protocol")?;
    words.end()?;
    if registry.keys().any(|known| known == key.text) {
        return Ok(key);
    }
    Err(line.wrong(key, unknown_protocol(registry, key.text).message, registry.keys()))
}

/// The error for a name that is not among a registry's protocols.
pub fn unknown_protocol(registry: &Registry, name: &str) -> Diagnostic {
    let others = || registry.keys().filter(|key| *key != name);
    let nearest = nearest(name, others());
    let advice = if nearest.is_none() { registry.advice() } else { "" };
    let message = format!("There is no protocol {}: expected {}. {advice}", quoted(name), choices(others()));
    Diagnostic { nearest, ..Diagnostic::plain(message.trim_end()) }
}

fn transport_of(registry: &Registry, protocol: &str, line: &Line<'_>) -> Result<Transport, Diagnostic> {
    let mut words = line.reader();
    words.take("transport");
    let all = || Transport::ALL.iter().map(|transport| transport.word());
    let word = words.word(&choices(all()))?;
    words.end()?;
    let transport = Transport::find(word.text).ok_or_else(|| {
        let message = format!("There is no transport {}: expected {}.", quoted(word.text), choices(all()));
        line.wrong(word, message, all())
    })?;
    let has_choice = registry.modules().filter(|module| module.protocol == protocol).count() > 1;
    if has_choice { Ok(transport) } else { Err(line.diagnose(line.words.first().copied(), no_choice(protocol))) }
}

fn no_choice(protocol: &str) -> String {
    format!("The protocol {} has only one transport: remove the “transport” line.", quoted(protocol))
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::registry::Registration;

    const MODULES: &[Module] = &[
        Module { key: "raft", protocol: "raft", transport: Transport::Direct },
        Module { key: "pocket", protocol: "pocket", transport: Transport::Direct },
        Module { key: "raft-sockets", protocol: "raft", transport: Transport::Sockets },
    ];

    /// The key of the module that these lines name.
    fn key_of(protocol: &str, transport: &str, over: Option<Transport>) -> Result<&'static str, String> {
        let (protocol, transport) = (Line::cut(Some(1), protocol), Line::cut(Some(2), transport));
        let registry = MODULES.iter().map(Registration::absent).fold(Registry::new(), Registry::with_registration);
        let module = select_module(&registry, (protocol.as_ref(), transport.as_ref()), over, 9);
        module.map(|module| module.key).map_err(|diagnostic| diagnostic.to_string())
    }

    #[test]
    fn two_lines_name_a_module() {
        for (protocol, transport, key) in [
            ("protocol raft", "", "raft"),
            ("protocol raft", "transport direct", "raft"),
            ("protocol raft", "transport sockets  # bytes", "raft-sockets"),
            ("protocol pocket", "", "pocket"),
        ] {
            assert_eq!(key_of(protocol, transport, None), Ok(key), "{protocol} {transport}");
        }
    }

    #[test]
    fn the_caller_can_override_the_transport() {
        use Transport::{Direct, Sockets};
        assert_eq!(key_of("protocol raft", "", Some(Sockets)), Ok("raft-sockets"));
        assert_eq!(key_of("protocol raft", "transport sockets", Some(Direct)), Ok("raft"));
        assert_eq!(key_of("protocol pocket", "", Some(Direct)), Ok("pocket"));
        let none = "Line 1, column 10: The protocol “pocket” has only one transport: remove the “transport” line.";
        assert_eq!(key_of("protocol pocket", "", Some(Sockets)), Err(none.to_owned()));
    }

    #[test]
    fn invalid_protocol_or_transport_is_reported_with_its_position() {
        for (protocol, transport, expected) in [
            (
                "protocol raft",
                "transport sokets",
                "Line 2, column 11: There is no transport “sokets”: expected direct or sockets. Did you mean “sockets”?",
            ),
            (
                "protocol raft",
                "transport",
                "Line 2, column 10: Unexpected end of line after “transport”: expected direct or sockets.",
            ),
            ("protocol raft", "transport direct now", "Line 2, column 18: Remove “now”: nothing may follow here."),
            (
                "protocol pocket",
                "transport direct",
                "Line 2, column 1: The protocol “pocket” has only one transport: remove the “transport” line.",
            ),
            (
                "",
                "transport sockets",
                "Line 9: The script names no protocol: add a “protocol” line with raft or pocket.",
            ),
            (
                "protocol raft-sockets",
                "",
                "Line 1, column 10: There is no protocol “raft-sockets”: expected raft or pocket.",
            ),
        ] {
            assert_eq!(key_of(protocol, transport, None), Err(expected.to_owned()), "{protocol} {transport}");
        }
    }
}
