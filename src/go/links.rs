//! Which nodes the tester has connected, and the script lines that bring that about.

use crate::play::clerk_name;

/// The servers that a clerk reaches.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Tie {
    /// All of them, as in most of the course's tests.
    Free,
    /// Those in the group of this server.
    With(usize),
    Cut,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Links {
    /// Servers with the same number are connected.
    pub groups: Vec<usize>,
    pub ties: Vec<Tie>,
}

impl Links {
    pub fn whole(servers: usize, clerks: usize) -> Self {
        Self { groups: vec![0; servers], ties: vec![Tie::Free; clerks] }
    }

    /// The lines that connect the nodes in this way, whatever was before.
    pub fn lines(&self) -> Vec<String> {
        let is_first = |server: &usize| !self.groups[..*server].contains(&self.groups[*server]);
        let firsts: Vec<usize> = (0..self.groups.len()).filter(is_first).collect();
        let mut sides: Vec<String> = firsts.iter().map(|first| self.side(*first)).collect();
        let clerks_with =
            |wanted| (0..self.ties.len()).filter(move |clerk| self.ties[*clerk] == wanted).map(clerk_name);
        sides.extend(clerks_with(Tie::Cut));
        if sides.len() == 1 {
            return vec!["merge".to_owned()];
        }
        let mut lines = vec![format!("partition {}", sides.join(" | "))];
        let mut healed = Vec::new();
        for clerk in clerks_with(Tie::Free) {
            let apart = (0..self.groups.len()).filter(|server| self.groups[*server] != self.largest());
            healed.extend(apart.map(|server| format!("s{server} - {clerk}")));
        }
        if !healed.is_empty() {
            lines.push(format!("heal {}", healed.join(" ")));
        }
        lines
    }

    fn largest(&self) -> usize {
        let size = |group: &&usize| self.groups.iter().filter(|other| other == group).count();
        *self.groups.iter().max_by_key(size).expect("there are servers")
    }

    /// The nodes in a server's group. A free clerk is listed with the largest, where it stays if the `heal` is
    /// shrunk away.
    fn side(&self, server: usize) -> String {
        let group = self.groups[server];
        let is_member = |clerk: &usize| match self.ties[*clerk] {
            Tie::Free => self.largest() == group,
            Tie::With(server) => self.groups[server] == group,
            Tie::Cut => false,
        };
        let servers =
            (0..self.groups.len()).filter(|other| self.groups[*other] == group).map(|other| format!("s{other}"));
        let clerks = (0..self.ties.len()).filter(is_member).map(clerk_name);
        servers.chain(clerks).collect::<Vec<_>>().join(" ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clerks_are_tied_to_a_side_or_reach_both() {
        let links = Links { groups: vec![7, 0, 0], ties: vec![Tie::With(0), Tie::Free, Tie::Cut, Tie::Free] };
        assert_eq!(links.lines(), ["partition s0 c0 | s1 s2 c1 c3 | c2", "heal s0 - c1 s0 - c3"]);
        assert_eq!(Links { groups: vec![2; 3], ties: vec![Tie::With(1)] }.lines(), ["merge"]);
    }
}
