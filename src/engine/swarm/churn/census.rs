//! What the lines of a script imply about one network: who is there, and whether a quorum may be gone.
//!
//! It never looks at a node, because a protocol that forgets to admit or remove a member would then excuse its own stall.
//! A change is *settled* once the network has been whole for as long as the protocol may take for it. Until then the
//! worst is assumed: a newcomer does not count yet, and a peer that has left still does.

use consensus_lab_api::view::{Down, Members};

/// How long each kind of change may take to settle.
#[derive(Clone, Copy)]
pub struct Delays {
    pub join_ms: u64,
    pub leave_ms: u64,
    pub fault_ms: u64,
}

#[derive(Clone)]
struct Peer {
    name: String,
    /// Whether it certainly counts towards quorums.
    is_member: bool,
    /// Whether it certainly knows the others, and they know it.
    is_known: bool,
    /// The peer through which it is joining, unless a fault or a departure may have come between them.
    contact: Option<String>,
}

#[derive(Clone)]
pub struct Census {
    members: Members,
    down: Down,
    delays: Delays,
    /// The peers that have not left, oldest first.
    peers: Vec<Peer>,
    /// How many of those that have left may still be members.
    departed: usize,
    /// There are at least this many members, even if nobody can say which.
    members_min: usize,
    /// The time without faults that the changes so far still need.
    pub unsettled_ms: u64,
    /// Whether a quorum may be gone. No later newcomer makes up for that, because a quorum has to admit it.
    pub may_lack_quorum: bool,
}

impl Census {
    pub fn new(members: Members, down: Down, delays: Delays, founders: &[String]) -> Self {
        let founder = |name: &String| Peer { name: name.clone(), is_member: true, is_known: true, contact: None };
        let peers = founders.iter().map(founder).collect();
        let mut census =
            Self { members, down, delays, peers, departed: 0, members_min: 0, unsettled_ms: 0, may_lack_quorum: false };
        census.settle();
        census
    }

    pub fn names(&self) -> Vec<String> {
        self.names_of(|_| true)
    }

    /// The peers that know each other. There always is one.
    pub fn known(&self) -> Vec<String> {
        self.names_of(|peer| peer.is_known)
    }

    /// The newcomers that may have no way to find the others.
    pub fn stranded(&self) -> Vec<String> {
        self.names_of(|peer| !peer.is_known && peer.contact.is_none())
    }

    fn names_of(&self, is_meant: impl Fn(&Peer) -> bool) -> Vec<String> {
        self.peers.iter().filter(|peer| is_meant(peer)).map(|peer| peer.name.clone()).collect()
    }

    pub fn join(&mut self, name: &str, contact: &str) {
        self.peers.push(Peer { name: name.to_owned(), is_member: false, is_known: false, contact: None });
        self.introduce(name, contact);
    }

    pub fn introduce(&mut self, name: &str, contact: &str) {
        for peer in self.peers.iter_mut().filter(|peer| peer.name == name) {
            peer.contact = Some(contact.to_owned());
        }
        self.unsettle(self.delays.join_ms);
    }

    pub fn leave(&mut self, name: &str) {
        self.peers.retain(|peer| peer.name != name);
        for peer in &mut self.peers {
            peer.contact.take_if(|contact| contact == name);
        }
        if self.known().is_empty()
            && let Some(oldest) = self.peers.first_mut()
        {
            oldest.is_known = true;
        }
        self.departed += 1;
        self.unsettle(self.delays.leave_ms);
        self.count();
    }

    /// A crash or a partition has made these nodes unreachable.
    pub fn mark_unreachable(&mut self, names: &[String]) {
        let removes_absent = matches!(self.members, Members::SelfManaged { .. });
        for peer in &mut self.peers {
            let is_hit = names.contains(&peer.name);
            peer.is_member &= !(is_hit && removes_absent);
            peer.contact.take_if(|contact| is_hit || names.contains(contact));
        }
        self.unsettle(self.delays.fault_ms);
        self.count();
    }

    /// The peer `theirs` of another network has met `ours`. Until that settles, the members may be those of either.
    pub fn absorb(&mut self, other: &Self, theirs: &str, ours: &str) {
        for peer in &mut self.peers {
            peer.is_member = false;
        }
        for name in other.names() {
            self.join(&name, if name == theirs { ours } else { theirs });
        }
        self.members_min = self.members_min.min(other.members_min);
        self.unsettle(self.delays.fault_ms);
    }

    /// Time passes with all nodes up and all links whole.
    pub fn pass(&mut self, ms: u64) {
        self.unsettled_ms = self.unsettled_ms.saturating_sub(ms);
        if self.unsettled_ms == 0 && !self.may_lack_quorum {
            self.settle();
        }
    }

    pub fn survives_without(&self, name: &str) -> bool {
        let mut after = self.clone();
        after.leave(name);
        !after.may_lack_quorum
    }

    pub fn survives_any_fault(&self) -> bool {
        let mut after = self.clone();
        after.mark_unreachable(&self.names());
        !after.may_lack_quorum
    }

    fn unsettle(&mut self, ms: u64) {
        self.unsettled_ms = self.unsettled_ms.max(ms);
    }

    fn settle(&mut self) {
        for peer in &mut self.peers {
            peer.is_member = true;
            peer.is_known = true;
        }
        let min = if let Members::SelfManaged { min } = self.members { min } else { 0 };
        let may_have_min = self.peers.len() + self.departed >= min;
        self.departed = if may_have_min { min.saturating_sub(self.peers.len()) } else { 0 };
        if self.peers.len() >= min {
            self.members_min = min;
        }
    }

    fn count(&mut self) {
        let present = self.peers.iter().filter(|peer| peer.is_member).count();
        let size = self.members_min.max(present + self.departed);
        let tolerated = match self.members {
            Members::Uncounted => return,
            Members::SelfManaged { min } if size < min => Down::Minority.of(size),
            _ => self.down.of(size),
        };
        self.may_lack_quorum |= self.departed > tolerated;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::timed::workload::node_names;

    /// `+x` joins, `-x` leaves, `!x` is unreachable for a while, and a number is seconds without faults.
    fn after(founders: usize, changes: &str) -> Census {
        let delays = Delays { join_ms: 3_000, leave_ms: 10_000, fault_ms: 30_000 };
        let mut census = Census::new(Members::SelfManaged { min: 4 }, Down::Third, delays, &node_names(founders));
        for change in changes.split(' ') {
            match change.split_at(1) {
                ("+", name) => census.join(name, "a"),
                ("-", name) => census.leave(name),
                ("!", name) => census.mark_unreachable(&[name.to_owned()]),
                _ => census.pass(1_000 * change.parse::<u64>().unwrap()),
            }
        }
        census
    }

    #[test]
    fn only_settled_changes_save_a_quorum() {
        for (founders, kept, lost) in [
            (1, "+b +c 3 -a", "+b +c 2 -a"),
            (1, "+b +c 3 -b", "+b 3 -b +c +d 60"),
            (3, "-c 10 +d 3 -a", "!c -a"),
            (4, "+e -e 10 +f -f", "+e -e 9 +f -f"),
            (4, "-d +e 10 -c", "-d 60 -c"),
            (7, "-a -b", "-a -b -c"),
            (7, "!g 30 -a -b", "!g 29 -a -b"),
        ] {
            assert!(!after(founders, kept).may_lack_quorum, "{kept}");
            assert!(after(founders, lost).may_lack_quorum, "{lost}");
        }
    }

    #[test]
    fn a_newcomer_is_stranded_only_if_it_loses_its_contact_early() {
        assert_eq!(after(4, "+e 3 +f -a").stranded(), ["f"]);
        assert!(after(4, "+e -b !c").stranded().is_empty());
    }
}
