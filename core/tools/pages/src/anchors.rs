//! The `id`s of headings, made as GitHub makes them, so that links between lessons work in both.

use std::collections::BTreeMap;

/// The anchors of one page so far, each with the number of its repetitions.
#[derive(Default)]
pub struct Anchors(BTreeMap<String, usize>);

impl Anchors {
    /// Returns a new anchor for a heading. A repeated one gets a number.
    pub fn add(&mut self, heading: &str) -> String {
        let mut slug = heading.trim().to_lowercase().replace(' ', "-");
        slug.retain(|letter| letter.is_alphanumeric() || "-_".contains(letter));
        let mut anchor = slug.clone();
        while anchor.is_empty() || self.0.contains_key(&anchor) {
            let repetitions = self.0.entry(slug.clone()).or_default();
            *repetitions += 1;
            anchor = format!("{slug}-{repetitions}");
        }
        self.0.insert(anchor.clone(), 0);
        anchor
    }
}

/// Maps each `old` anchor that is gone to the `new` one in its place: the first after the last
/// anchor that both have.
pub fn successors(old: &[String], new: &[String]) -> BTreeMap<String, String> {
    let (mut successors, mut next) = (BTreeMap::new(), 0);
    for anchor in old {
        if let Some(kept) = new.iter().position(|known| known == anchor) {
            next = kept + 1;
        } else if let Some(successor) = new.get(next).or(new.last()) {
            successors.insert(anchor.clone(), successor.clone());
        }
    }
    successors
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_renamed_heading_succeeds_the_old_one() {
        let [old, new] = [["a", "b", "c"], ["a", "x", "c"]].map(|names| names.map(String::from));
        assert_eq!(successors(&old, &new), [("b".into(), "x".into())].into());
    }

    #[test]
    fn anchors_are_unique_and_never_empty() {
        let mut anchors = Anchors::default();
        let made = ["Why 16,384?", "A", "A-1", "a", "?", "槽"].map(|heading| anchors.add(heading));
        assert_eq!(made, ["why-16384", "a", "a-1", "a-2", "-1", "槽"]);
    }
}
