//! Modules: a protocol over a transport, which is what a script selects and a page loads.

/// What carries a protocol's messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Transport {
    /// The lab's network itself: a message is a message.
    #[default]
    Direct,
    /// Pocket-style sockets on the connections of the lab's network: a message is bytes of a stream.
    Sockets,
}

impl Transport {
    /// All transports.
    pub const ALL: [Transport; 2] = [Transport::Direct, Transport::Sockets];

    /// The word for it in a script.
    pub const fn word(self) -> &'static str {
        match self {
            Transport::Direct => "direct",
            Transport::Sockets => "sockets",
        }
    }

    /// The transport with this word.
    pub fn find(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|transport| transport.word() == word)
    }
}

/// A protocol over a transport: what the page loads as a module of its own, and a feature of this crate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Module {
    /// The name of the module and of the feature: `"raft"`, `"raft-sockets"`.
    pub key: &'static str,
    /// The word for the protocol in a script.
    pub protocol: &'static str,
    /// What carries its messages.
    pub transport: Transport,
}

impl Module {
    /// What it is, in a script's words: `"raft"`, `"raft over sockets"`.
    pub fn words(&self) -> String {
        match self.transport {
            Transport::Direct => self.protocol.to_owned(),
            over => format!("{} over {}", self.protocol, over.word()),
        }
    }
}

/// What one should know to choose a protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProtocolCard {
    /// The module that runs it directly on the lab's network.
    pub module: &'static Module,
    /// Its name.
    pub title: &'static str,
    /// What it does, in a sentence.
    pub summary: &'static str,
    /// The script that a page opens with, without the lines that say which protocol it is for.
    pub welcome: &'static str,
}

impl ProtocolCard {
    /// The script that a page opens with.
    pub fn script(&self) -> String {
        let Module { protocol, transport, .. } = self.module;
        let over = match transport {
            Transport::Direct => String::new(),
            over => format!("transport  {}\n", over.word()),
        };
        format!("protocol   {protocol}\n{over}{}", self.welcome)
    }
}
