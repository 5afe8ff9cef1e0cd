//! Modules: a protocol over a transport, which is what a script selects and a page loads.

/// The transport that carries a protocol's messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Transport {
    /// The simulated network delivers whole messages.
    #[default]
    Direct,
    /// Pocket-style sockets over simulated connections: messages are serialized into a byte stream.
    Sockets,
}

impl Transport {
    /// All transports.
    pub const ALL: [Transport; 2] = [Transport::Direct, Transport::Sockets];

    /// The keyword used in scripts.
    pub const fn word(self) -> &'static str {
        match self {
            Transport::Direct => "direct",
            Transport::Sockets => "sockets",
        }
    }

    /// The transport with this keyword.
    pub fn find(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|transport| transport.word() == word)
    }
}

/// A protocol over a transport.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Module {
    /// The name of the module: `"raft"`, `"raft-sockets"`.
    pub key: &'static str,
    /// The protocol's name in scripts.
    pub protocol: &'static str,
    /// The transport that carries its messages.
    pub transport: Transport,
}

impl Module {
    /// A description in script syntax: `"raft"`, `"raft over sockets"`.
    pub fn words(&self) -> String {
        match self.transport {
            Transport::Direct => self.protocol.to_owned(),
            over => format!("{} over {}", self.protocol, over.word()),
        }
    }
}

/// A protocol's entry in a selection menu.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProtocolSummary {
    /// The module that runs it.
    pub module: &'static Module,
    /// The display name.
    pub title: &'static str,
    /// A one-sentence description.
    pub summary: &'static str,
    /// The default script, without its `protocol` and `transport` lines.
    pub welcome: &'static str,
}

impl ProtocolSummary {
    /// The complete default script.
    pub fn script(&self) -> String {
        let Module { protocol, transport, .. } = self.module;
        let over = match transport {
            Transport::Direct => String::new(),
            over => format!("transport  {}\n", over.word()),
        };
        format!("protocol   {protocol}\n{over}{}", self.welcome)
    }
}
