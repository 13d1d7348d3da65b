//! The tests of each incident in `docs/lessons/incidents`, named `incidents/FILE::CLAIM`.

use hashslot_core::lab::incident::IncidentRequest;
use hashslot_core::lab::{Player, RequestKind};
use hashslot_tests::seeds;
use libtest_mimic::Trial;

use crate::english;
use crate::lessons::{Check, LessonFile, assert_no_findings, trials_of};

const CHECKS: [Check; 3] = [
    ("::is_solved_in_the_lab_under_other_seeds", is_solved_in_the_lab),
    ("::needs_its_solution_under_other_seeds", needs_its_solution),
    ("::the_next_seed_moves_each_fault", the_next_seed_moves_each_fault),
];

pub fn trials() -> Vec<Trial> {
    trials_of("incidents", &LessonFile::all_in("incidents"), &CHECKS)
}

fn is_solved_in_the_lab(file: &LessonFile) {
    let lesson = file.parse();
    for seed in 0..seeds::count_by_tier(4, 20) {
        let variant = lesson.incident_with_seed(seed).unwrap();
        let mut page = file.open();
        page.shown(RequestKind::Incident(IncidentRequest::Start { seed: seed as u32 }));
        for step in &variant.incident().unwrap().solution {
            page.print(&step.action.to_string());
        }
        let shown = page.shown(RequestKind::Incident(IncidentRequest::Declare));
        assert!(shown.incident.unwrap().is_solved(), "seed {seed}");
    }
}

/// The test of a lesson includes waiting and restarting everything.
fn needs_its_solution(file: &LessonFile) {
    let lesson = file.parse();
    for seed in 0..seeds::count_by_tier(3, 20) {
        let player = Player::test(lesson.incident_with_seed(seed).unwrap().into());
        assert_no_findings(player.lesson(), player.findings(), &format!("with seed {seed}"));
        english::assert_spans_fit_the_run(player.session());
    }
}

fn the_next_seed_moves_each_fault(file: &LessonFile) {
    let lesson = file.parse();
    let nodes = |seed| {
        let variant = lesson.incident_with_seed(seed).unwrap();
        let faults = &variant.incident().unwrap().faults;
        faults.iter().flat_map(|fault| fault.step.ports()).collect::<Vec<_>>()
    };
    assert!((0..20).all(|seed| nodes(seed) != nodes(seed + 1)));
}
