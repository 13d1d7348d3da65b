//! The redis.conf that a learner takes home from the last chapter starts a real node.

use std::fs;

use hashslot_lab::BuiltinLesson;
use hashslot_lesson::format::Lesson;
use hashslot_store::Reply;
use hashslot_tests::real::{Mode, RealServer, StartOptions, parse_command};
use tempfile::NamedTempFile;

#[test]
fn a_node_has_the_settings_that_the_learner_chose() {
    let chapter = BuiltinLesson::find("could-you-do-better").unwrap();
    let lesson = Lesson::parse(chapter.file, chapter.source).unwrap();
    let file = NamedTempFile::new().unwrap();
    fs::write(&file, lesson.challenge().unwrap().2.redis_conf(&[1, 1, 1, 1]).unwrap()).unwrap();

    // The file comes last, so it overrides the server's other settings, but for its port.
    let settings = &[("include", file.path().to_str().unwrap())];
    let options = StartOptions { settings, ..StartOptions::default() };
    let Some(server) = RealServer::start_with(Mode::Standalone, options) else { return };

    for (name, value) in [
        ("bind", "127.0.0.1"),
        ("cluster-enabled", "yes"),
        ("cluster-require-full-coverage", "no"),
        ("cluster-node-timeout", "5000"),
        ("appendonly", "yes"),
        ("cluster-allow-reads-when-down", "yes"),
    ] {
        let reply = server.connect().call(&parse_command(&format!("CONFIG GET {name}"))).reply;
        assert_eq!(reply, Reply::Array([name, value].map(|it| Reply::Bulk(it.into())).into()));
    }
}
