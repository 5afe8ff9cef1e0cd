//! Ordered maps and sets, and a stable sort, optimized for code size.
//!
//! They replace those of `std` because each instantiation of `BTreeMap` or of a sort adds several kilobytes of
//! WebAssembly, and the lab has dozens. A map is a list of short sorted chunks, so an update moves only a few entries,
//! however large the map is.

#[cfg(not(target_family = "wasm"))]
mod chunks;

use std::borrow::Borrow;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::slice;
use std::vec;

use serde::ser::SerializeSeq;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

#[cfg(not(target_family = "wasm"))]
use chunks::Chunks;

#[cfg(target_family = "wasm")]
type Chunks<T> = Vec<Vec<T>>;

/// Maximum number of entries in a chunk.
const CHUNK_MAX: usize = 128;
/// Up to this length a linear search beats a binary search. Most maps are this small.
const LINEAR_SEARCH_MAX: usize = 8;

/// A map that iterates in key order.
#[derive(Clone)]
pub struct SortedMap<K, V> {
    /// No chunk is empty, except that an empty map may have one.
    chunks: Chunks<(K, V)>,
    len: usize,
}

impl<K, V> Default for SortedMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K, V> SortedMap<K, V> {
    /// Creates an empty map.
    pub const fn new() -> Self {
        Self { chunks: Chunks::new(), len: 0 }
    }

    /// The number of entries.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Whether the map is empty.
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Iterates over the entries in key order.
    pub fn iter(&self) -> Iter<'_, K, V> {
        Iter { chunk: [].iter(), chunks: self.chunks.iter() }
    }

    /// Iterates over the entries in key order, with mutable values.
    pub fn iter_mut(&mut self) -> impl Iterator<Item = (&K, &mut V)> {
        self.chunks.iter_mut().flatten().map(|(key, value)| (&*key, value))
    }

    /// All keys, in order.
    pub fn keys(&self) -> impl Iterator<Item = &K> {
        self.iter().map(|(key, _)| key)
    }

    /// All values, in the order of their keys.
    pub fn values(&self) -> impl Iterator<Item = &V> {
        self.iter().map(|(_, value)| value)
    }

    /// Iterates mutably over the values in key order.
    pub fn values_mut(&mut self) -> impl Iterator<Item = &mut V> {
        self.chunks.iter_mut().flatten().map(|(_, value)| value)
    }

    /// Consumes the map and yields its values in key order.
    pub fn into_values(self) -> impl Iterator<Item = V> {
        self.chunks.into_iter().flatten().map(|(_, value)| value)
    }

    /// The smallest key and its value.
    pub fn first(&self) -> Option<(&K, &V)> {
        // Only the sole chunk of an empty map is ever empty.
        let (key, value) = self.chunks.first()?.first()?;
        Some((key, value))
    }

    /// Retains only the entries for which the predicate returns `true`.
    pub fn retain(&mut self, mut predicate: impl FnMut(&K, &mut V) -> bool) {
        self.retain_entries(&mut predicate);
    }

    /// One instantiation serves all predicates.
    fn retain_entries(&mut self, predicate: &mut dyn FnMut(&K, &mut V) -> bool) {
        self.chunks.iter_mut().for_each(|chunk| chunk.retain_mut(|(key, value)| predicate(key, value)));
        self.chunks.retain(|chunk| !chunk.is_empty());
        self.len = self.chunks.iter().map(Vec::len).sum();
    }
}

impl<K: Ord, V> SortedMap<K, V> {
    /// The value of a key.
    #[inline]
    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        let entries = self.chunks.get(self.chunk_of(key))?;
        let place = index_in(entries, key).ok()?;
        Some(&entries[place].1)
    }

    /// A mutable reference to the value of a key.
    #[inline]
    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let chunk = self.chunk_of(key);
        let entries = self.chunks.get_mut(chunk)?;
        let place = index_in(entries, key).ok()?;
        Some(&mut entries[place].1)
    }

    /// Whether the map contains the key.
    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.get(key).is_some()
    }

    /// The entry with the largest key that is less than or equal to `key`.
    pub fn at_or_before(&self, key: &K) -> Option<(&K, &V)> {
        let (chunk, place) = self.place(key);
        let place = match place {
            Ok(place) => place,
            // Index 0 occurs only in the first chunk, where it means that all keys are larger.
            Err(place) => place.checked_sub(1)?,
        };
        let (key, value) = &self.chunks[chunk][place];
        Some((key, value))
    }

    /// Inserts an entry and returns the key's previous value.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        let (chunk, place) = self.place(&key);
        match place {
            Ok(place) => Some(std::mem::replace(&mut self.chunks[chunk][place].1, value)),
            Err(place) => {
                self.insert_at(chunk, place, key, value);
                None
            }
        }
    }

    /// Removes an entry and returns its value.
    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let chunk = self.chunk_of(key);
        let entries = self.chunks.get_mut(chunk)?;
        let place = index_in(entries, key).ok()?;
        let (_, value) = entries.remove(place);
        if entries.is_empty() && self.chunks.len() > 1 {
            self.chunks.remove(chunk);
        }
        self.len -= 1;
        Some(value)
    }

    /// The value of a key, inserting the result of `make` if the key is absent.
    pub fn get_or_insert_with(&mut self, key: K, make: impl FnOnce() -> V) -> &mut V {
        let (chunk, place) = self.place(&key);
        let (chunk, place) = match place {
            Ok(place) => (chunk, place),
            Err(place) => self.insert_at(chunk, place, key, make()),
        };
        &mut self.chunks[chunk][place].1
    }

    /// The chunk that holds the key or would hold it, and the index within that chunk.
    fn place<Q: Ord + ?Sized>(&self, key: &Q) -> (usize, Result<usize, usize>)
    where
        K: Borrow<Q>,
    {
        let chunk = self.chunk_of(key);
        (chunk, self.chunks.get(chunk).map_or(Err(0), |entries| index_in(entries, key)))
    }

    /// The chunk that holds the key or would hold it.
    fn chunk_of<Q: Ord + ?Sized>(&self, key: &Q) -> usize
    where
        K: Borrow<Q>,
    {
        // Open-coded: the binary searches of `std` and their closures add four functions per instantiation.
        let (mut chunk, mut end) = (0, self.chunks.len());
        while end > chunk + 1 {
            let middle = usize::midpoint(chunk, end);
            if self.chunks[middle].first().is_some_and(|(first, _)| first.borrow() <= key) {
                chunk = middle;
            } else {
                end = middle;
            }
        }
        chunk
    }

    /// Inserts an entry, splitting a full chunk, and returns its final position.
    fn insert_at(&mut self, mut chunk: usize, mut place: usize, key: K, value: V) -> (usize, usize) {
        if self.chunks.is_empty() {
            self.chunks.insert(0, Vec::new());
        }
        if self.chunks[chunk].len() == CHUNK_MAX {
            // When appending, leave the old chunk full instead of splitting it in half.
            let is_at_end = chunk + 1 == self.chunks.len() && place == CHUNK_MAX;
            let kept = if is_at_end { CHUNK_MAX } else { CHUNK_MAX / 2 };
            let later = self.chunks[chunk].split_off(kept);
            self.chunks.insert(chunk + 1, later);
            if place > CHUNK_MAX / 2 {
                (chunk, place) = (chunk + 1, place - kept);
            }
        }
        self.chunks[chunk].insert(place, (key, value));
        self.len += 1;
        (chunk, place)
    }
}

/// The index of a key in a chunk, or its insertion point.
fn index_in<K: Borrow<Q>, V, Q: Ord + ?Sized>(entries: &[(K, V)], key: &Q) -> Result<usize, usize> {
    let (mut place, mut end) = (0, entries.len());
    while end > place + LINEAR_SEARCH_MAX {
        let middle = usize::midpoint(place, end);
        if entries[middle].0.borrow() <= key { place = middle } else { end = middle }
    }
    while let Some((other, _)) = entries.get(place) {
        let other = other.borrow();
        if other == key {
            return Ok(place);
        }
        if other > key {
            break;
        }
        place += 1;
    }
    Err(place)
}

/// An iterator over the entries of a [`SortedMap`], in key order.
pub struct Iter<'a, K, V> {
    chunk: slice::Iter<'a, (K, V)>,
    chunks: slice::Iter<'a, Vec<(K, V)>>,
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let Some((key, value)) = self.chunk.next() {
                return Some((key, value));
            }
            self.chunk = self.chunks.next()?.iter();
        }
    }
}

impl<'a, K, V> IntoIterator for &'a SortedMap<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<K, V> IntoIterator for SortedMap<K, V> {
    type Item = (K, V);
    type IntoIter = std::iter::Flatten<vec::IntoIter<Vec<(K, V)>>>;

    fn into_iter(self) -> Self::IntoIter {
        self.chunks.into_iter().flatten()
    }
}

impl<K: Ord, V> Extend<(K, V)> for SortedMap<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        entries.into_iter().for_each(|(key, value)| _ = self.insert(key, value));
    }
}

impl<K: Ord, V> FromIterator<(K, V)> for SortedMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::new();
        map.extend(entries);
        map
    }
}

impl<K: Ord, V, const N: usize> From<[(K, V); N]> for SortedMap<K, V> {
    fn from(entries: [(K, V); N]) -> Self {
        entries.into_iter().collect()
    }
}

// Equality depends on the entries, not on the chunk boundaries.
impl<K: PartialEq, V: PartialEq> PartialEq for SortedMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.iter().eq(other.iter())
    }
}

impl<K: Eq, V: Eq> Eq for SortedMap<K, V> {}

impl<K: Hash, V: Hash> Hash for SortedMap<K, V> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_usize(self.len);
        self.iter().for_each(|entry| entry.hash(hasher));
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for SortedMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self).finish()
    }
}

impl<K: Serialize, V: Serialize> Serialize for SortedMap<K, V> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        // Binary serializers need the length in advance.
        let mut list = serializer.serialize_seq(Some(self.len))?;
        self.iter().try_for_each(|entry| list.serialize_element(&entry))?;
        list.end()
    }
}

impl<'de, K: Ord + Deserialize<'de>, V: Deserialize<'de>> Deserialize<'de> for SortedMap<K, V> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Vec::<(K, V)>::deserialize(deserializer)?.into_iter().collect())
    }
}

/// A set that iterates in ascending order.
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound(deserialize = "T: Ord + Deserialize<'de>"))]
pub struct SortedSet<T>(SortedMap<T, ()>);

impl<T> Default for SortedSet<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T> SortedSet<T> {
    /// Creates an empty set.
    pub const fn new() -> Self {
        Self(SortedMap::new())
    }

    /// The number of members.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether the set is empty.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// All members, in order.
    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.0.keys()
    }

    /// The smallest member.
    pub fn first(&self) -> Option<&T> {
        Some(self.0.first()?.0)
    }

    /// Removes all members.
    pub fn clear(&mut self) {
        *self = Self::new();
    }

    /// Retains only the members for which the predicate returns `true`.
    pub fn retain(&mut self, mut predicate: impl FnMut(&T) -> bool) {
        self.0.retain(|member, ()| predicate(member));
    }
}

impl<T: Ord> SortedSet<T> {
    /// Whether the set contains the value.
    pub fn contains<Q: Ord + ?Sized>(&self, member: &Q) -> bool
    where
        T: Borrow<Q>,
    {
        self.0.contains_key(member)
    }

    /// Adds a member and returns whether it is new.
    pub fn insert(&mut self, member: T) -> bool {
        self.0.insert(member, ()).is_none()
    }

    /// Removes a member and returns whether it was present.
    pub fn remove<Q: Ord + ?Sized>(&mut self, member: &Q) -> bool
    where
        T: Borrow<Q>,
    {
        self.0.remove(member).is_some()
    }
}

impl<'a, T> IntoIterator for &'a SortedSet<T> {
    type Item = &'a T;
    type IntoIter = std::iter::Map<Iter<'a, T, ()>, fn((&'a T, &'a ())) -> &'a T>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.iter().map(|(member, ())| member)
    }
}

impl<T> IntoIterator for SortedSet<T> {
    type Item = T;
    type IntoIter = std::iter::Map<<SortedMap<T, ()> as IntoIterator>::IntoIter, fn((T, ())) -> T>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter().map(|(member, ())| member)
    }
}

impl<T: Ord> Extend<T> for SortedSet<T> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, members: I) {
        members.into_iter().for_each(|member| _ = self.insert(member));
    }
}

impl<T: Ord> FromIterator<T> for SortedSet<T> {
    fn from_iter<I: IntoIterator<Item = T>>(members: I) -> Self {
        let mut set = Self::new();
        set.extend(members);
        set
    }
}

impl<T: Ord, const N: usize> From<[T; N]> for SortedSet<T> {
    fn from(members: [T; N]) -> Self {
        members.into_iter().collect()
    }
}

impl<T: fmt::Debug> fmt::Debug for SortedSet<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.iter()).finish()
    }
}

/// Sorts a list by key, stably. This is an insertion sort, suitable for up to a few thousand elements.
pub fn sort_by_key<T, K: Ord>(list: &mut Vec<T>, key: impl Fn(&T) -> K) {
    for place in 1..list.len() {
        let before = list[..place].partition_point(|other| key(other) <= key(&list[place]));
        if before < place {
            let moved = list.remove(place);
            list.insert(before, moved);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::hash::DefaultHasher;

    use proptest::prelude::*;

    use super::*;

    fn hash_of(value: &impl Hash) -> u64 {
        let mut hasher = DefaultHasher::new();
        value.hash(&mut hasher);
        hasher.finish()
    }

    proptest! {
        #[test]
        fn map_matches_btree_map(operations in prop::collection::vec((0_u8..4, 0_u16..600), 0..2_000)) {
            let (mut map, mut std) = (SortedMap::new(), BTreeMap::new());
            for (number, (operation, key)) in operations.into_iter().enumerate() {
                match operation {
                    0 => prop_assert_eq!(map.remove(&key), std.remove(&key)),
                    // Half of the keys are ascending, like message ids.
                    1 => prop_assert_eq!(map.insert(key, number), std.insert(key, number)),
                    _ => prop_assert_eq!(map.insert(700 + number as u16, number), std.insert(700 + number as u16, number)),
                }
                prop_assert_eq!(map.get(&key), std.get(&key));
                prop_assert_eq!(map.at_or_before(&key), std.range(..=key).next_back());
                prop_assert_eq!((map.len(), map.first()), (std.len(), std.first_key_value()));
            }
            map.retain(|key, _| key % 3 != 0);
            std.retain(|key, _| key % 3 != 0);
            prop_assert!(map.iter().eq(&std) && map.len() == std.len());
            prop_assert_eq!(hash_of(&map), hash_of(&std));
            prop_assert!(map.chunks.iter().all(|chunk| chunk.len() <= CHUNK_MAX));
            prop_assert!(map.chunks.iter().all(|chunk| !chunk.is_empty()) || (map.is_empty() && map.chunks.len() == 1));
            let bytes = postcard::to_vec(&map).expect("a map can be written");
            prop_assert_eq!(&bytes, &postcard::to_vec(&std).expect("a map can be written"));
            prop_assert_eq!(postcard::from_bytes::<SortedMap<u16, usize>>(&bytes).expect("the bytes are a serialized map"), map);
        }

        #[test]
        fn sort_is_stable(mut list in prop::collection::vec((0_u8..20, any::<u8>()), 0..200)) {
            let mut std = list.clone();
            std.sort_by_key(|(key, _)| *key);
            sort_by_key(&mut list, |(key, _)| *key);
            prop_assert_eq!(list, std);
        }
    }

    #[test]
    fn a_map_that_was_emptied_is_like_a_new_one() {
        let mut map = SortedMap::from([(1_u16, 'a')]);
        assert_eq!(map.remove(&1), Some('a'));
        assert_eq!(map, SortedMap::new());
        assert_eq!(hash_of(&map), hash_of(&SortedMap::<u16, char>::new()));
        assert_eq!((map.first(), map.at_or_before(&9), map.get(&1)), (None, None, None));
        assert_eq!(map.remove(&1), None);
        map.insert(2, 'b');
        assert_eq!(map.iter().collect::<Vec<_>>(), [(&2, &'b')]);
    }
}
