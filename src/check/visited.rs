//! The states that a search has met, each as a fingerprint of 64 bits in a flat table.

/// A set of fingerprints. It only grows.
#[derive(Clone, Debug)]
pub struct Visited {
    /// As many places as a power of two; 0 is an empty one.
    places: Vec<u64>,
    len: usize,
}

/// How many places there are at first.
const PLACES_MIN: usize = 1 << 12;

impl Default for Visited {
    fn default() -> Self {
        Self { places: vec![0; PLACES_MIN], len: 0 }
    }
}

impl Visited {
    /// Takes a fingerprint in. `false` if it was there.
    pub fn insert(&mut self, print: u64) -> bool {
        let print = print.max(1);
        let place = self.place_of(print);
        if self.places[place] == print {
            return false;
        }
        self.places[place] = print;
        self.len += 1;
        // Beyond three quarters a place is searched for too long.
        if self.len * 4 > self.places.len() * 3 {
            self.grow();
        }
        true
    }

    /// Whether a fingerprint is there.
    pub fn contains(&self, print: u64) -> bool {
        self.places[self.place_of(print.max(1))] != 0
    }

    /// How many there are.
    pub fn len(&self) -> usize {
        self.len
    }

    /// How much memory they take.
    pub fn bytes(&self) -> usize {
        self.places.len() * size_of::<u64>()
    }

    /// The place of a fingerprint, or the empty one that it would take.
    fn place_of(&self, print: u64) -> usize {
        let mask = self.places.len() - 1;
        let mut place = print as usize & mask;
        while self.places[place] != 0 && self.places[place] != print {
            place = (place + 1) & mask;
        }
        place
    }

    fn grow(&mut self) {
        let larger = vec![0; self.places.len() * 2];
        for print in std::mem::replace(&mut self.places, larger) {
            if print != 0 {
                let place = self.place_of(print);
                self.places[place] = print;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_is_new_once_however_many_there_are() {
        let mut visited = Visited::default();
        // Neighbours, equal low halves, and both ends of the numbers.
        let prints: Vec<u64> = (1..5_000).flat_map(|n| [n, n << 32, u64::MAX - n]).collect();
        assert!(prints.iter().all(|print| visited.insert(*print)));
        assert!(!prints.iter().any(|print| visited.insert(*print)));
        assert_eq!(visited.len(), prints.len());
        assert!(visited.bytes() < prints.len() * 8 * 3);
    }
}
