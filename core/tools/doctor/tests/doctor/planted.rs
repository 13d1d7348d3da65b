//! Beginners' mistakes, planted in the lines of the workshop and played in the simulated shell.
//! The doctor gets only what a real terminal would show, without the notes of hashslot.
//!
//! `planted.txt` has the mistakes. Each begins with `## NAME | STAGE | CAUSE`, and goes on with its
//! lines. `CAUSE` is the kind of the cause that must come first. After `instead`, it is a true but
//! shallower cause, or `nothing`, and counts as a miss.

use hashslot_doctor::paste::Input;
use hashslot_doctor::report::{Certainty, Finding, Outcome};
use hashslot_doctor::{Paste, examine};
use hashslot_lesson::Player;
use hashslot_lesson::format::Lesson;
use hashslot_lesson::workshop::Printout;

const WORKSHOP: &str = "---\nformat: 1\nredis: \"7.0\"\ntitle: T\nabout: A\nminutes: 1\n\
    misconception: M\ncluster: { empty: 0, node-timeout: 15s, seed: 1 }\n---\n\
    ```level-task\nType.\ntools: terminal\nwhen: nodes >= 99\nsolution: ls\n```\n";

fn start(ports: &str) -> String {
    format!(
        "for p in {ports}; do mkdir $p; redis-server --port $p --dir $p --cluster-enabled yes \
         --cluster-node-timeout 5000 --daemonize yes; done"
    )
}

/// The lines that lead to a stage of the workshop.
fn lines_before(stage: &str) -> Vec<String> {
    let create = "redis-cli --cluster create 127.0.0.1:{7000..7005} --cluster-replicas 1 \
                  --cluster-yes";
    let all = [start("{7000..7005}"), create.to_owned(), start("7006")];
    let stages = ["none", "six", "cluster", "seven"];
    all[..stages.iter().position(|known| *known == stage).unwrap()].to_vec()
}

/// Returns the prompts, the lines and their output.
fn screen(stage: &str, lines: &str) -> String {
    let mut player = Player::new(Lesson::parse("planted.md", WORKSHOP).unwrap().into());
    player.play_to_pause();
    for line in lines_before(stage) {
        player.type_line(&line).unwrap();
    }

    let mut screen = String::new();
    for line in lines.lines() {
        screen += &format!("{} {line}\n", player.prompt());
        for printed in player.type_line(line).unwrap().output {
            if let Printout::Lines(lines, _) = printed {
                screen += &(lines.join("\n") + "\n");
            }
        }
    }
    screen
}

fn cause(finding: &Finding) -> Option<(&str, Certainty)> {
    finding.cause.as_ref().map(|cause| (cause.statement.kind.as_str(), cause.certainty))
}

#[test]
fn the_planted_cause_comes_first_and_no_other_is_certain() {
    let (mut count, mut misses, mut wrong) = (0, 0, Vec::new());
    for mistake in include_str!("planted.txt").split("## ").skip(1) {
        let (heading, lines) = mistake.split_once('\n').unwrap();
        let [name, stage, planted] = heading.split(" | ").collect::<Vec<_>>()[..] else {
            panic!("{heading}")
        };
        let expected = planted.trim_start_matches("instead ");
        count += 1;
        misses += usize::from(expected != planted);

        let screen = screen(stage, lines);
        let Ok(paste) = Paste::read(&[Input { name: "", text: &screen }]) else {
            wrong.extend((expected != "nothing").then(|| format!("{name} is not read:\n{screen}")));
            continue;
        };

        let report = examine(&paste);
        let causes = Vec::from_iter(report.findings.iter().map(cause));
        let is_first = causes.first().copied().flatten().is_some_and(|it| it.0 == expected);
        let is_other = |(kind, certainty): &(&str, Certainty)| {
            *kind != expected && *certainty == Certainty::Certain
        };
        if !is_first || causes.iter().flatten().any(is_other) || report.outcome == Outcome::Healthy
        {
            wrong.push(format!("{name}: {:?}, {causes:?}\n{screen}", report.outcome));
        }
    }

    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(count >= 20 && misses * 5 <= count, "{misses} of {count} are missed");
}
