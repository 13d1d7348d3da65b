//! Every built-in lesson passes under other seeds.

use std::fs;
use std::path::Path;

use hashslot_core::lab::Player;
use hashslot_core::lesson::{Colour, Lesson, render_all};
use hashslot_tests::seeds;

#[test]
fn shipped_lessons_hold_under_other_seeds() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/lessons/en");
    let count = seeds::count_by_tier(10, 30);
    let mut wrong = Vec::new();
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        let file = path.file_name().unwrap().to_str().unwrap();
        let lesson = Lesson::parse(file, &fs::read_to_string(&path).unwrap()).unwrap();
        let differs = seeds::play(count, |seed| {
            let player = Player::test_with_seed(&lesson, seed);
            let found = player.findings().iter().map(|one| one.diagnostic(&lesson));
            render_all(&found.collect::<Vec<_>>(), Colour::Plain)
        });
        let failed = (0..).zip(&differs).filter(|(_, found)| !found.is_empty());
        let (which, found): (Vec<u64>, Vec<&String>) = failed.unzip();
        if let Some(first) = found.first() {
            wrong.push(format!("{file}: seeds {which:?}\n{first}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
