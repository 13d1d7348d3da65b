//! The `stage-figure` block, and the comparison with a recording.

use hashslot_pages::{Recording, figure_mistakes};

use crate::article;

#[test]
fn a_wrong_figure_is_reported_at_its_line() {
    for (block, said) in [
        ("", "no caption"),
        ("A.\nfrom: redirect", "no built-in lesson"),
        ("A.\nfrom: redirects", "no steps"),
        ("A.\nfrom: redirects\nOK", "is no step"),
        ("A.\nfrom: redirects\n7002> SET foo 1\n7000> GET hello", "in a row"),
        ("A.\nfrom: redirects\n> GET foo", "more than once"),
    ] {
        let lesson = article("Mine", &format!("Text.\n\n```stage-figure\n{block}\n```")).lesson;
        let [mistake] = &figure_mistakes(&lesson)[..] else { panic!("{block}") };
        assert!(mistake.message.contains(said) && mistake.line == 12, "{mistake:?}");
    }
}

#[test]
fn a_figure_borrows_a_moment_across_blocks() {
    let block = "```stage-figure\nA.\nfrom: redirects\n7002> SET foo 1\n7000> GET foo\n```";
    assert_eq!(article("Mine", block).figures()[0].moment().fragment(), "try=lessons-redirects-2");
}

#[test]
fn a_recording_confirms_only_the_same_replies_after_the_same_steps() {
    let lesson = |first: &str, expected: &str| {
        let blocks = format!("```lab\n{first}\n```\n\n```lab\n7000> DBSIZE\n{expected}\n```");
        article("Mine", &format!("{blocks}\n\n```stage-figure\nA.\n```"))
    };
    let confirms = |recorded_first: &str, count: usize, expected: &str, reply: &str| {
        let recorded = lesson(recorded_first, expected).lesson;
        let recording = Recording::record(&recorded, count, "R".into(), |_| vec![reply.into()]);
        lesson("$ run 1s", expected).figures()[0].is_confirmed_by(&recording)
    };
    assert!(confirms("$ run 1s", 2, "(integer) 0", "(integer) 0"));
    assert!(confirms("$ run 1s", 2, "(integer) <int>", "(integer) 1"));
    assert!(!confirms("$ run 1s", 2, "(integer) 0", "(integer) 1"));
    assert!(!confirms("$ run 1s", 1, "(integer) 0", "(integer) 0"));
    assert!(!confirms("$ run 2s", 2, "(integer) 0", "(integer) 0"));
    assert!(!confirms("$ run 1s", 2, "...", "(error) ERR unknown command"));
}
