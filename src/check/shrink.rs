//! What is left of a list when all goes that is not needed: a list and a question come in, fewer items for which the
//! answer is yes go out.

/// Takes items away as long as `still` says yes of the rest, halves first and single items last. The question is asked
/// at most so many times. Asked often enough, no single item of what is left can go (1-minimal).
pub fn fewest<T: Clone>(mut items: Vec<T>, tries_max: usize, mut still: impl FnMut(&[T]) -> bool) -> Vec<T> {
    let (mut tries, mut size) = (0, items.len().div_ceil(2));
    while size > 0 {
        let (mut at, before) = (0, items.len());
        while at < items.len() && tries < tries_max {
            tries += 1;
            let end = (at + size).min(items.len());
            let fewer: Vec<T> = items[..at].iter().chain(&items[end..]).cloned().collect();
            if still(&fewer) {
                items = fewer;
            } else {
                at = end;
            }
        }
        // What could not go alone may be able to once another has gone.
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
    fn what_is_needed_stays_in_its_order() {
        let still = |items: &[u32]| items.contains(&3) && items.contains(&17);
        assert_eq!(fewest((0..40).collect(), 1_000, still), [3, 17]);
        assert_eq!(fewest(vec![3, 17], 1_000, still), [3, 17]);
        assert_eq!(fewest((0..9).collect(), 1_000, |_| true), Vec::<u32>::new());
    }

    #[test]
    fn single_items_go_that_could_not_go_before() {
        // 1 can go only once 5 has gone.
        let still = |items: &[u32]| items.contains(&9) && (items.contains(&1) || !items.contains(&5));
        assert_eq!(fewest(vec![1, 5, 9], 1_000, still), [9]);
    }

    #[test]
    fn the_question_is_asked_so_many_times_at_most() {
        let asked = std::cell::Cell::new(0);
        let still = |_: &[u32]| {
            asked.set(asked.get() + 1);
            false
        };
        assert_eq!(fewest((0..100).collect(), 7, still).len(), 100);
        assert_eq!(asked.get(), 7);
    }
}
