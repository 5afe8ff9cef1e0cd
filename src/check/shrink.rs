//! Delta debugging: shrinks a failing input by removing parts of it.

/// With at most this many items left, every pair of them is tried.
const PAIRED_MAX: usize = 12;

/// Removes items as long as `still_fails` accepts the rest: halves first, then single items, then pairs such as a crash
/// and its restart. The predicate is called at most `tries_max` times. With enough tries, the result is 1-minimal.
pub fn shrink<T: Clone>(mut items: Vec<T>, tries_max: usize, mut still_fails: impl FnMut(&[T]) -> bool) -> Vec<T> {
    let mut tries = 0;
    let mut size = items.len().div_ceil(2);
    while size > 0 {
        let mut at = 0;
        let before = items.len();
        while at < items.len() && tries < tries_max {
            tries += 1;
            let end = (at + size).min(items.len());
            let fewer: Vec<T> = items[..at].iter().chain(&items[end..]).cloned().collect();
            if still_fails(&fewer) {
                items = fewer;
            } else {
                at = end;
            }
        }
        if size == 1 && items.len() == before && before <= PAIRED_MAX {
            let pairs = (0..before).flat_map(|last| (0..last).map(move |first| (first, last))).take(tries_max - tries);
            let without = |(first, last)| [&items[..first], &items[first + 1..last], &items[last + 1..]].concat();
            items = pairs.inspect(|_| tries += 1).map(without).find(|fewer| still_fails(fewer)).unwrap_or(items);
        }
        // Removing one item can make an earlier one removable.
        if size > 1 || items.len() == before || tries >= tries_max {
            size /= 2;
        }
    }
    items
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn needed_items_keep_their_order() {
        let still_fails = |items: &[u32]| items.contains(&3) && items.contains(&17);
        assert_eq!(shrink((0..40).collect(), 1_000, still_fails), [3, 17]);
        assert_eq!(shrink(vec![3, 17], 1_000, still_fails), [3, 17]);
        assert_eq!(shrink((0..9).collect(), 1_000, |_| true), Vec::<u32>::new());
    }

    #[test]
    fn removing_one_item_can_make_another_removable() {
        // 1 can be removed only after 5.
        let still_fails = |items: &[u32]| items.contains(&9) && (items.contains(&1) || !items.contains(&5));
        assert_eq!(shrink(vec![1, 5, 9], 1_000, still_fails), [9]);
        // They can be removed only together.
        let still_fails = |items: &[u32]| items.contains(&9) && items.contains(&1) == items.contains(&5);
        assert_eq!(shrink(vec![1, 9, 5], 1_000, still_fails), [9]);
    }

    #[test]
    fn the_predicate_is_called_at_most_tries_max_times() {
        let calls = std::cell::Cell::new(0);
        let still_fails = |_: &[u32]| {
            calls.set(calls.get() + 1);
            false
        };
        assert_eq!(shrink((0..100).collect(), 7, still_fails).len(), 100);
        assert_eq!(calls.get(), 7);
    }
}
