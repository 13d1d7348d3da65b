//! The list of the built-in incidents. `golden/incidents.rs` plays each.

use std::collections::BTreeSet;

use hashslot_core::lab::{BUILTIN_INCIDENTS, RequestKind, ResponseKind};
use hashslot_core::lesson::Lesson;

use crate::lab::page::TestLab;

#[test]
fn twelve_short_incidents_are_listed_after_the_lessons() {
    let ResponseKind::Lessons(all) = TestLab::new().request(RequestKind::Lessons) else { panic!() };
    assert_eq!(all.iter().map(|info| &info.id).collect::<BTreeSet<_>>().len(), all.len());
    let listed: Vec<_> = all.iter().skip_while(|info| !info.is_incident).collect();
    assert_eq!(listed.len(), 12);
    assert!(listed.iter().all(|info| info.is_incident && (3..=10).contains(&info.minutes)));
    for builtin in BUILTIN_INCIDENTS {
        assert!(Lesson::parse(builtin.file, builtin.source).unwrap().incident().is_some());
    }
}
