//! The columns that show what each note says.

use crate::net::note::NetNote;
use crate::socket::note::SocketNote;

/// Their ids, the most important first.
pub fn of(note: &NetNote) -> &'static [&'static str] {
    match note {
        NetNote::Socket { note, .. } => of_socket(note),
        NetNote::Broadcast(..) => &["broadcasts"],
        NetNote::Dials { .. }
        | NetNote::Accepts { .. }
        | NetNote::PeerConnected { .. }
        | NetNote::PeerDisconnected { .. }
        | NetNote::NotOpened { .. }
        | NetNote::Retires { .. }
        | NetNote::Evicts { .. }
        | NetNote::PoolIsFull { .. }
        | NetNote::IsGone { .. }
        | NetNote::NotWritten { .. }
        | NetNote::WillFail { .. } => &["sockets"],
        NetNote::Stops { .. } | NetNote::NotConfigured(..) | NetNote::IsNotListening(..) => &["net", "sockets"],
        NetNote::Stalls | NetNote::Drains | NetNote::DropsSink { .. } => &["sink"],
        NetNote::Pings(..) | NetNote::PingEnds { .. } | NetNote::HearsAnswer { .. } => &["answers"],
        NetNote::HearsRaw { .. } => &["heard"],
        NetNote::Floods { .. } => &["bytes_out", "queued"],
        _ => &[],
    }
}

fn of_socket(note: &SocketNote) -> &'static [&'static str] {
    match note {
        SocketNote::Becomes { .. }
        | SocketNote::Closes(..)
        | SocketNote::CloseIsStuck { .. }
        | SocketNote::EndsStream
        | SocketNote::HearsEnd => &["sockets"],
        SocketNote::Fails(..) => &["sockets", "errors"],
        SocketNote::RejectsChunk(..) => &["rejected", "reading"],
        SocketNote::IgnoresEmptyChunk => &["ignored"],
        SocketNote::ReaderIsBlocked | SocketNote::ReaderIsStuck { .. } => &["reading", "sink"],
        SocketNote::Writes { .. } => &["bytes_out", "reading"],
        SocketNote::WriterWaits { .. } | SocketNote::Flushes { .. } | SocketNote::DropsQueued { .. } => &["queued"],
        SocketNote::Asks { .. } => &["requests"],
        SocketNote::TimesOut { .. } | SocketNote::DropsLateAnswer { .. } => &["answers", "requests"],
        _ => &[],
    }
}
