//! Sequence figures, and the transcripts below figures.

use hashslot_lab::reading::{Collection, PageId};
use hashslot_lesson::format::Lesson;
use hashslot_pages::{Article, Options, Page, Site, figure_mistakes};

/// A lesson with three shards of two nodes. The key `b` belongs to 7000 and its replica 7003.
fn lesson(setup: &str, steps: &str, options: &str) -> Lesson {
    let source = format!(
        "---\nformat: 1\nredis: \"7.0\"\ntitle: T\nabout: A\nminutes: 5\nmisconception: M\n\
         cluster: {{ masters: 3, replicas: 1, node-timeout: 2s }}\n---\n\
         ```lab setup\n$ run 1s\n{setup}\n```\n\n```lab\n{steps}\n```\n\n\
         ```stage-figure\nCaption.\n{options}\n```\n"
    );
    Lesson::parse("mine.md", &source).unwrap()
}

fn page(lesson: Lesson) -> String {
    let article = Article::new(PageId::new(Collection::Course, "mine"), lesson);
    let mut files = Site::built_in(Options::default()).render(Page::Article(&article));
    String::from_utf8(files.remove(0).1).unwrap()
}

/// The paragraphs of "The picture in words", without the times.
fn words(html: &str) -> Vec<&str> {
    let twin = html.split_once("in words</summary><p>").unwrap().1;
    let paragraphs = twin.split_once("</p></details>").unwrap().0.split("</p><p>");
    paragraphs.filter(|text| !text.ends_with(" later")).collect()
}

#[test]
fn a_sequence_has_each_round_trip_and_the_authors_notes_as_text() {
    let options = "sequence:\nhide: PING\nactor 7002: owner\nnote 7000 after MOVED: <u>no</u>";
    let html = page(lesson("", "7001> PING\nPONG\n> GET foo\n...", options));
    let expected = [
        "client: redis-cli",
        "7000: master",
        "7002: owner",
        "client to 7000: GET foo",
        "7000 to client: MOVED 12182 127.0.0.1:7002",
        "7000: &lt;u&gt;no&lt;/u&gt;",
        "client to 7002: GET foo",
        "7002 to client: (nil)",
    ];
    assert_eq!(words(&html), expected);
    assert!(html.contains("arrow left from-0 to-2") && !html.contains("<u>"));
}

#[test]
fn a_lost_write_is_confirmed_but_does_not_arrive() {
    let steps = "7000> SET b 1\nOK\n$ run 1s\n$ cut 7000 <-> 7003\n7000> SET b 2\nOK\n\
        $ kill 7000\n$ run until 7003 is master";
    let html = page(lesson("", steps, "sequence: cli, 7000, 7003\nshow: replication"));
    let expected = [
        "7003: replica of 7000",
        "client to 7000: SET b 1",
        "7000 to client: OK",
        "7000 to 7003: copy of SET b 1",
        "The network is cut between 7000 and 7003",
        "client to 7000: SET b 2",
        "7000 to client: OK",
        "7000 to 7003: copy of SET b 2 (does not arrive)",
        "7000 is killed",
        "7003 becomes master",
    ];
    assert_eq!(words(&html)[2..], expected);
    let (alive, dead) = html.split_once("does not arrive").unwrap();
    assert!(!alive.contains(" stopped") && dead.contains(" stopped") && dead.contains("s later"));
}

#[test]
fn a_broadcast_has_one_row() {
    let options = "sequence: 7001, 7002, 7003\nshow: election";
    let html = page(lesson("", "$ kill 7000\n$ run until 7003 is master", options));
    assert_eq!(html.matches("<span>Vote for me?").count(), 1);
    assert_eq!(words(&html).iter().filter(|text| text.ends_with("Vote for me?")).count(), 2);
}

#[test]
fn a_transcript_names_the_faults_that_last_and_not_as_shell_lines() {
    let setup = "$ kill 7004\n$ pause 7005\n$ resume 7005";
    let html = page(lesson(setup, "$ redis-cli -p 7000 PING\nPONG", ""));
    let transcript = html.split_once("</figure>").unwrap().1.split_once("</pre>").unwrap().0;
    assert!(transcript.contains("simulator</span> kill 7004") && !transcript.contains("7005"));
    assert!(transcript.contains("$ redis-cli") && !html.contains("$ kill"));
}

#[test]
fn options_that_do_not_fit_the_run_are_reported() {
    for (options, said) in [
        ("sequence: cli, 7009", "has no `7009`"),
        ("sequence: cli, 7000, 7001, 7002, 7003, 7004, 7005", "7 columns"),
        ("sequence:\nshow: votes", "cannot show `votes`"),
        ("sequence:\nhide: PING", "0 rows"),
        ("sequence:\nactor 7001: idle", "no column `7001`"),
        ("sequence:\nnote 7000 after user:1: text", "no further row with `user:1`"),
        ("sequence:\nnote 7000 before PING: text", "no line of a sequence"),
    ] {
        let mistakes = figure_mistakes(&lesson("", "7000> PING\nPONG", options));
        assert!(matches!(&mistakes[..], [one] if one.message.contains(said)), "{mistakes:?}");
    }
}
