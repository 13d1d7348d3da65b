//! The repairs of a Sentinel deployment, as lines for a shell and as steps for its copy.

use hashslot_base::SimDuration;
use hashslot_message::{Message, message};
use hashslot_sim::step::{Port, Step};

use super::copy::{NAME, PASSWORD, SentinelCopy, alias, command};
use crate::report::{Repair, Text};
use crate::symptoms::{Member, Subject, quoted};

/// The pause between the resets of two Sentinels, so that the first finds the others again.
const RESET_PAUSE: SimDuration = SimDuration::from_secs(30);

/// A kind of repair.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remedy {
    SetPassword,
    LowerQuorum,
    /// Fails over without an election, or else forgets the Sentinels that are down.
    OutvoteAbsent,
    RaisePriority,
    AnnounceReplicas,
    MapCommands,
}

/// An argument, as the copy gets it and as a shell does.
struct Word {
    simulated: String,
    real: String,
}

impl Word {
    fn new(simulated: impl ToString, real: impl ToString) -> Word {
        Word { simulated: simulated.to_string(), real: real.to_string() }
    }

    fn all<const N: usize>(words: [&str; N]) -> Vec<Word> {
        words.map(|word| Word::new(word, word)).into()
    }
}

/// The two forms of a repair.
#[derive(Default)]
struct Script {
    steps: Vec<Step>,
    lines: Vec<Text>,
}

impl Script {
    fn send(&mut self, (node, member): (Port, Option<&Member>), words: &[Word]) {
        let simulated: Vec<&str> = words.iter().map(|word| word.simulated.as_str()).collect();
        self.steps.push(command(node, &simulated));
        let real: Vec<&str> = words.iter().map(|word| word.real.as_str()).collect();
        let subject = member.map(|member| member.node.clone()).unwrap_or_default();
        let line = Text::Verbatim(Subject::cli(&subject, &real.join(" ")));
        if !self.lines.contains(&line) {
            self.lines.push(line);
        }
    }

    fn comment(&mut self, message: Message) {
        self.lines.push(Text::Comment(message));
    }
}

impl SentinelCopy<'_> {
    /// Writes `remedy` for the real servers, and tries it on the copy.
    pub fn repair(&self, remedy: Remedy) -> Repair<Text> {
        let mut script = Script::default();
        let action = self.write(remedy, &mut script);
        let is_down = self.deployment.down.is_some() && remedy != Remedy::SetPassword;
        let retry = message!("The Sentinels try again within twice their failover-timeout.");
        let retry = (is_down && remedy != Remedy::OutvoteAbsent).then_some(retry);
        let heals = self.is_healed_by(&script.steps);
        let steps = script.steps.iter().cloned().chain([self.settle()]).filter(|_| heals);
        Repair {
            changes: Vec::new(),
            actions: [action].into_iter().chain(retry).map(Text::from).collect(),
            commands: script.lines,
            is_tried: heals && self.is_faithful(),
            loss: is_down.then(|| {
                message!("The failover loses the writes that the replica has not received.").into()
            }),
            steps: steps.map(|step| step.to_string()).collect(),
        }
    }

    fn running_sentinels(&self) -> impl Iterator<Item = (Port, Option<&Member<'_>>)> {
        self.sentinels().filter(|(_, sentinel)| !sentinel.is_some_and(|one| one.is_down))
    }

    /// The words of a SENTINEL subcommand for the master.
    fn subcommand(&self, name: &str, rest: Vec<Word>) -> Vec<Word> {
        let master = Word::new(NAME, quoted(self.deployment.name.as_deref().unwrap_or("NAME")));
        Word::all(["SENTINEL", name]).into_iter().chain([master]).chain(rest).collect()
    }

    fn set_everywhere(&self, script: &mut Script, option: Vec<Word>) {
        let words = self.subcommand("SET", option);
        let has_address = |member: &Member| member.node.address().is_some();
        if !self.running_sentinels().all(|(_, sentinel)| sentinel.is_some_and(has_address)) {
            script.comment(message!("Repeat the line with HOST for each further Sentinel."));
        }
        self.running_sentinels().for_each(|sentinel| script.send(sentinel, &words));
    }

    /// Adds the commands of `remedy` to `script`, and returns their description.
    fn write(&self, remedy: Remedy, script: &mut Script) -> Message {
        match remedy {
            Remedy::SetPassword => {
                script.comment(message!(
                    "Set the variable PASSWORD to the requirepass of the master."
                ));
                let password = Word::new(PASSWORD, r#""${PASSWORD:?}""#);
                self.set_everywhere(script, vec![Word::new("auth-pass", "auth-pass"), password]);
                message!("Give every Sentinel the password of the servers.")
            }
            Remedy::LowerQuorum => {
                let quorum = self.sentinels().count() / 2 + 1;
                self.set_everywhere(script, Word::all(["quorum", &quorum.to_string()]));
                message!(
                    "Set the quorum of every Sentinel to {quorum}, which is a majority.",
                    quorum
                )
            }
            Remedy::MapCommands => {
                for rename in &self.deployment.renames {
                    let name = quoted(rename.name.as_deref().unwrap_or_default());
                    let mut option = Word::all(["rename-command", rename.command]);
                    option.push(Word::new(alias(rename.command), name));
                    self.set_everywhere(script, option);
                }
                message!("Tell every Sentinel the names that the servers use for their commands.")
            }
            Remedy::RaisePriority => {
                let words = Word::all(["CONFIG", "SET", "slave-priority", "100"]);
                let is_excluded = |replica: &Member| replica.excluded.is_some() && !replica.is_down;
                let excluded =
                    self.replicas().filter(|(_, replica)| replica.is_some_and(is_excluded));
                excluded.for_each(|replica| script.send(replica, &words));
                message!("Let the replicas take over. Change their configuration files too.")
            }
            Remedy::OutvoteAbsent => self.outvote(script),
            Remedy::AnnounceReplicas => self.announce(script),
        }
    }

    fn outvote(&self, script: &mut Script) -> Message {
        if self.deployment.down.is_some() {
            script.comment(message!("Only if the master is stopped, and not just cut off:"));
            let words = self.subcommand("FAILOVER", Vec::new());
            self.running_sentinels().take(1).for_each(|sentinel| script.send(sentinel, &words));
            // A Sentinel refuses the command during each of its own hopeless elections.
            if let (Some(step), Some(Text::Verbatim(line))) =
                (script.steps.last(), script.lines.last_mut())
            {
                *line = format!("while {line} | grep INPROG; do sleep 1; done");
                let wait = self.wait_before(step);
                script.steps.splice(..0, wait);
            }
            return message!(
                "Tell one Sentinel to do the failover without an election. Do not send SENTINEL \
                 RESET before that: without a master, a Sentinel cannot find the replicas again."
            );
        }
        script.comment(message!(
            "Only while the master answers, and if the silent Sentinels are gone for good:"
        ));
        let words = self.subcommand("RESET", Vec::new());
        for sentinel in self.running_sentinels() {
            script.send(sentinel, &words);
            script.steps.push(Step::Run(RESET_PAUSE));
            script.lines.push(Text::Verbatim(format!("sleep {}", RESET_PAUSE.millis() / 1_000)));
        }
        message!(
            "Let each Sentinel forget the others, one after the other. It finds those that run."
        )
    }

    fn announce(&self, script: &mut Script) -> Message {
        script.comment(message!("For each replica, with its real address as HOST and PORT:"));
        let mut words = Word::all(["CONFIG", "SET", "slave-announce-ip"]);
        words.push(Word::new("127.0.0.1", "HOST"));
        for (node, _) in self.replicas() {
            script.send((node, None), &words);
            script.send((node, None), &Word::all(["CLIENT", "KILL", "TYPE", "master"]));
        }
        script.steps.push(Step::Run(SimDuration::from_secs(15)));
        message!(
            "Let each replica announce its own address, and connect again. The Sentinels learn it \
             only while the master runs."
        )
    }
}
