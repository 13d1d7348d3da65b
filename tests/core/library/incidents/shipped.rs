//! The list of the built-in incidents. `golden/incidents.rs` plays each.

use std::collections::BTreeSet;

use hashslot_core::lab::incident::IncidentRequest;
use hashslot_core::lab::{BUILTIN_INCIDENTS, BuiltinLesson, RequestKind, ResponseKind};
use hashslot_core::lesson::Lesson;
use hashslot_core_tests::test_lab::TestLab;

use super::ask;

#[test]
fn each_variant_has_causes_whose_length_gives_nothing_away() {
    let mut longest = 0;
    for builtin in BUILTIN_INCIDENTS {
        let lesson = Lesson::parse(builtin.file, builtin.source).unwrap();
        let causes = lesson.incident().unwrap().causes.clone().expect(builtin.id);
        let length = causes.right.source.len();
        let others = || causes.wrong.iter().map(|wrong| wrong.source.len());
        assert!(others().all(|other| other.abs_diff(length) * 5 <= length), "{}", builtin.id);
        longest += usize::from(others().all(|other| other < length));
        for seed in 1..lesson.variant_count() as u64 {
            let variant = lesson.incident_with_seed(seed).unwrap();
            assert_eq!(variant.incident().unwrap().causes.as_ref(), Some(&causes));
        }
    }
    assert!(longest <= BUILTIN_INCIDENTS.len() / 3, "{longest}");
}

#[test]
fn the_last_hint_of_the_new_shop_has_a_line_that_solves_it() {
    for seed in 0..3 {
        let mut page = TestLab::at("the-new-shop");
        let mut state = ask(&mut page, IncidentRequest::Start { seed });
        while state.hints_left > 0 {
            state = ask(&mut page, IncidentRequest::Hint);
        }
        page.print(state.hints.last().unwrap().source.split('`').nth(1).unwrap());
        assert!(ask(&mut page, IncidentRequest::DeclareThenAsk).question.unwrap().is_solved);
    }
}

#[test]
fn fifteen_short_incidents_are_listed_after_the_lessons() {
    let ResponseKind::Lessons(all) = TestLab::new().request(RequestKind::Lessons) else { panic!() };
    assert_eq!(all.iter().map(|info| &info.id).collect::<BTreeSet<_>>().len(), all.len());
    let listed: Vec<_> = all.iter().skip_while(|info| !info.is_incident).collect();
    assert_eq!(listed.len(), 15);
    assert!(listed.iter().all(|info| info.is_incident && (3..=10).contains(&info.minutes)));
    for builtin in BUILTIN_INCIDENTS {
        assert!(Lesson::parse(builtin.file, builtin.source).unwrap().incident().is_some());
    }
}

#[test]
fn an_incident_is_found_by_its_released_file_name() {
    assert_eq!(BuiltinLesson::find("01-the-new-shop.md").unwrap().id, "the-new-shop");
    let linked = BuiltinLesson::linked("../incidents/02-two-programs.md");
    assert_eq!(linked.unwrap().id, "two-programs");
    assert!(BuiltinLesson::find("09-a-master-dies.md").is_none());
}
