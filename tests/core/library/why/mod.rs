//! Why leads with the answer to what the user has just seen, and its remedies work.

mod commands;
mod designs;
mod events;
mod losses;
mod manager;
mod old_copies;
mod outlook;
mod rules;
mod safety;
mod standing;

use hashslot_diagnosis::{Diagnosis, diagnose};
use hashslot_sim::step::Port;
use hashslot_sim::{EventKind, Session, Setup};

/// A session, driven by scripts in which `@7000` stands for the address of that node.
struct Run(Session);

fn setup(masters: u16, replicas: u16) -> Setup {
    let setup = Setup { masters, replicas, ..Setup::default() };
    setup.with_setting("cluster-node-timeout", "2000").unwrap()
}

impl Run {
    fn of(setup: Setup) -> Run {
        Run(Session::new(setup))
    }

    /// The masters 7000 to 7002, with the replicas 7003 to 7005.
    fn cluster() -> Run {
        Run::of(setup(3, 1))
    }

    fn empty(nodes: u16) -> Run {
        Run::of(Setup { empty: nodes, ..setup(0, 0) })
    }

    /// Plays the lines of `script`. `cluster ...` is short for `$ redis-cli --cluster ...`.
    fn play(mut self, script: &str) -> Run {
        for line in script.lines().map(str::trim) {
            let line = match line.strip_prefix("cluster ") {
                Some(rest) => format!("$ redis-cli --cluster {rest}"),
                None => line.to_owned(),
            };
            self.0.execute(&line.replace('@', "127.0.0.1:")).expect(&line);
        }
        self
    }

    fn why(&self, node: u16) -> Diagnosis {
        diagnose(&self.0, Port::new(node).unwrap()).unwrap()
    }

    /// Asserts that the answer at `node` has each of `parts`, in this order.
    #[track_caller]
    fn says(&self, node: u16, parts: &[&str]) -> Diagnosis {
        let diagnosis = self.why(node);
        let answer = diagnosis.lines().join("\n");
        println!("{answer}\n");
        let rest = parts.iter().try_fold(&*answer, |rest, part| Some(rest.split_once(part)?.1));
        assert!(rest.is_some(), "{parts:#?} is not in:\n{answer}");
        diagnosis
    }

    /// Asserts that the first two sentences at `node` have `rule`, and that a chapter is named.
    #[track_caller]
    fn names(&self, node: u16, rule: &str) -> Diagnosis {
        let diagnosis = self.why(node);
        let lines = diagnosis.lines();
        let start = Vec::from_iter(lines[0].split_inclusive(". ").take(2)).concat();
        assert!(start.contains(rule), "{rule} is not in: {start}\n{lines:#?}");

        let chapter = diagnosis.lead.as_ref().and_then(|lead| lead.chapter.as_deref());
        assert!(chapter.and_then(hashslot_lab::path::question_of).is_some(), "{lines:#?}");
        diagnosis
    }

    /// Asserts that Why leads with the failed command and says `parts`, that no step of its remedy
    /// fails, and that the remedy loses keys only if `parts` say so.
    #[track_caller]
    fn mends(mut self, parts: &[&str]) -> Run {
        let diagnosis = self.says(7000, parts);
        assert!(diagnosis.is_about_command());
        let remedy = &diagnosis.finding.unwrap().remedies[0];
        assert_eq!(remedy.loss.is_some(), parts.iter().any(|part| part.contains("loses the data")));

        for line in &remedy.steps {
            let position = self.0.position();
            let output = self.0.execute(line).expect(line);
            let step =
                self.0.trace().from(position).find(|it| matches!(it.kind, EventKind::Step(_)));
            let failure = step.and_then(|step| self.0.world().redis_cli_failure(step.id));
            assert!(failure.is_none() && !output.contains("(error)"), "{line}:\n{output}");
        }
        self
    }

    /// Asserts that the output of `line` has `part`.
    #[track_caller]
    fn prints(mut self, line: &str, part: &str) -> Run {
        let output = self.0.execute(line).unwrap();
        assert!(output.contains(part), "{line}:\n{output}");
        self
    }
}
