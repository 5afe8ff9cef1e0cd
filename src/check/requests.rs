//! The layout of a search's list of requests, in which values need not repeat.
//!
//! The list begins with the requests that are the same every time, such as a read. One row follows for each request
//! that a schedule can have. A row has the other forms, with a value that no other row has. Two writes of one value
//! cannot disagree, so repeating a value would hide a write that is lost or applied twice.

/// How many requests of a list are fixed, and how many each row has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RequestRows {
    /// The number of requests before the first row.
    pub fixed: u32,
    /// The length of a row; 0 if there are none.
    pub fresh: u32,
}

impl RequestRows {
    /// A list without rows.
    pub fn all_fixed(len: usize) -> Self {
        Self { fixed: len as u32, fresh: 0 }
    }

    /// The number of different forms: the fixed requests, and those of one row.
    #[inline]
    pub fn forms(self) -> u32 {
        self.fixed + self.fresh
    }

    /// The index of a form's request after this many earlier requests.
    #[inline]
    pub fn index(self, form: u32, earlier: u32) -> u32 {
        if form < self.fixed { form } else { form + earlier * self.fresh }
    }

    /// The form of the request with this index.
    pub fn form(self, index: u32) -> u32 {
        if index < self.forms() { index } else { self.fixed + (index - self.fixed) % self.fresh.max(1) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_request_of_a_schedule_has_a_row_of_its_own() {
        let rows = RequestRows { fixed: 1, fresh: 2 };
        let indices = |earlier| Vec::from_iter((0..rows.forms()).map(|form| rows.index(form, earlier)));
        assert_eq!([indices(0), indices(2)], [[0, 1, 2], [0, 5, 6]]);
        assert_eq!([0, 5, 6].map(|index| rows.form(index)), [0, 1, 2]);
    }
}
