//! The words of Redis commands: from a level's task, or else from a command's syntax, filled in
//! with the keys, slots and nodes on the stage.

use std::collections::BTreeSet;

use hashslot_base::quote_arg;
use hashslot_lab::menu::Nodes;
use hashslot_lesson::format::{CommandForm, Gesture, Recipient};
use hashslot_node::Config;
use hashslot_view::typing::{command_usage, command_words, with_prefix};

use super::sender::{is_keyword, parts};
use crate::browser::locale;
use crate::lab::ViewState;

/// The words that are offered before all others, in this order.
const COMMON: &str = "GET SET CLUSTER NODES INFO CONFIG ROLE DBSIZE WAIT MIGRATE DEL SLOTS \
    KEYSLOT FAILOVER REPLICATE SETSLOT MEET FORGET maxmemory min-replicas-to-write maxclients";
/// The most characters of a phrase; more do not fit beside Send on a phone.
const PHRASE_MAX: usize = 30;
const INFO_SECTIONS: &str = "replication memory clients keyspace stats persistence server";

/// The values that a command can name at the displayed time.
#[derive(Default, PartialEq)]
pub struct Vocabulary {
    pub ports: Vec<u16>,
    /// The names of keys, quoted.
    pub keys: Vec<String>,
    pub slots: Vec<u16>,
    /// The commands of a level's task.
    pub commands: Vec<CommandForm>,
    /// The words that the open goal names. They are offered first.
    pub named: Vec<String>,
    /// The whole commands that are offered for an empty line, before all words.
    pub openings: Vec<String>,
    pub hosts: BTreeSet<String>,
    /// The ports on which the nodes listen, which can differ from their names.
    pub client_ports: BTreeSet<u16>,
    /// At the prompt of a shell, the words that replace all others.
    pub shell_words: Vec<String>,
}

/// The command that the item Ask in a level's menus would send.
fn question(shown: &ViewState) -> Option<CommandForm> {
    let mut offers = shown.task()?.offers.iter();
    let offer = offers.find(|offer| offer.what.gesture() == Some(Gesture::Ask))?;
    let args = offer.steps.first()?.sent_command()?;
    let words = args.iter().map(|word| vec![quote_arg(word)]).collect();
    Some(CommandForm { to: Recipient::Chosen, words })
}

/// The host and port by which the user addresses a node: in a copy, those of the real node.
fn typed_address(shown: &ViewState, node: u16) -> (String, u16) {
    let simulated = Nodes(shown).address(node);
    let names = locale::node_names();
    match names.address(node) {
        Some((host, port)) => (host.to_owned(), port),
        None => (simulated.ip().to_string(), simulated.port()),
    }
}

impl Vocabulary {
    pub fn of(shown: &ViewState, commands: &[CommandForm]) -> Vocabulary {
        let stores = || shown.picture.scene.nodes.iter().map(|node| &node.keys);
        let chips = || stores().flat_map(|keys| &keys.chips);
        let mut slots: BTreeSet<u16> =
            stores().flat_map(|keys| &keys.open).map(|open| open.slot.number()).collect();
        let known = shown.known_nodes().into_iter().flatten();
        slots.extend(known.flat_map(|node| &node.open_slots).flat_map(|seen| &seen.value));
        if slots.is_empty() {
            slots.extend(chips().map(|key| key.slot.number()));
        }
        let keys: BTreeSet<&String> = chips().map(|key| &key.name).collect();
        let addresses = || shown.ports.iter().map(|&port| typed_address(shown, port));
        Vocabulary {
            ports: shown.ports.clone(),
            keys: keys.into_iter().cloned().collect(),
            slots: slots.into_iter().collect(),
            commands: commands.iter().cloned().chain(question(shown)).collect(),
            named: Vec::new(),
            openings: Vec::new(),
            hosts: addresses().map(|(host, _)| host).collect(),
            client_ports: addresses().map(|(_, port)| port).collect(),
            shell_words: Vec::new(),
        }
    }

    /// The words that can follow `words`. Those of the task win while one begins with `begun`.
    pub fn after(&self, words: &[&str], begun: &str) -> Vec<String> {
        let fits = |found: &Vec<String>| begun.is_empty() || with_prefix(found, begun).count() > 0;
        self.of_task(words).filter(fits).unwrap_or_else(|| {
            let mut found = self.of_syntax(words);
            let favourites = || self.named.iter().map(String::as_str).chain(COMMON.split(' '));
            let rank = |word: &String| favourites().take_while(|known| known != word).count();
            found.sort_by_cached_key(rank);
            found
        })
    }

    /// The task's commands, if each is one short phrase without alternatives.
    pub fn whole_commands(&self) -> Option<Vec<String>> {
        let phrase = |form: &CommandForm| match &form.instances()[..] {
            [only] if only.len() < PHRASE_MAX => Some(only.clone()),
            _ => None,
        };
        self.commands.iter().map(phrase).collect::<Option<Vec<_>>>().filter(|all| !all.is_empty())
    }

    /// Extends `word` by the following ones for which the task leaves no choice, to save taps.
    pub fn phrase(&self, before: &[&str], word: &str) -> String {
        let mut phrase = vec![word.to_owned()];
        loop {
            let words = before.iter().copied().chain(phrase.iter().map(String::as_str));
            let (next, text) = (self.of_task(&words.collect::<Vec<_>>()), phrase.join(" "));
            match next.as_deref() {
                Some([only]) if text.len() + only.len() < PHRASE_MAX => phrase.push(only.clone()),
                _ => return text,
            }
        }
    }

    /// `None` if no command of the task begins with `words`.
    fn of_task(&self, words: &[&str]) -> Option<Vec<String>> {
        let is_begun = |form: &&CommandForm| {
            let mut pairs = form.words.iter().zip(words);
            pairs.all(|(options, word)| options.iter().any(|one| one.eq_ignore_ascii_case(word)))
        };
        let mut forms = self.commands.iter().filter(is_begun).peekable();
        forms.peek()?;
        let mut seen = BTreeSet::new();
        let next = forms.filter_map(|form| form.words.get(words.len())).flatten();
        Some(next.filter(|word| seen.insert(*word)).cloned().collect())
    }

    fn of_syntax(&self, words: &[&str]) -> Vec<String> {
        let names = command_words(words);
        let usage = |count| Some((command_usage(words.get(..count)?)?, &words[count..]));
        match usage(2).or_else(|| usage(1)) {
            Some((usage, args)) if names.is_empty() => self.arguments(usage, args),
            _ => names,
        }
    }

    /// The next argument after `args`. A usage has positional parameters, and then groups of
    /// alternatives: one without brackets, and one for each pair of them.
    fn arguments(&self, usage: &str, args: &[&str]) -> Vec<String> {
        let parts = parts(usage);
        let count = parts.iter().take_while(|part| part.starts_with(char::is_lowercase)).count();
        let Some(options) = args.get(count..) else {
            return parts[args.len()].split('|').flat_map(|name| self.values(name)).collect();
        };
        let (optional, required): (Vec<&str>, Vec<&str>) =
            parts[count..].iter().partition(|part| part.starts_with('['));
        let required = required.join(" ");
        let mut found = Vec::new();
        for group in [required.as_str()].into_iter().chain(optional) {
            let alternatives = group.split('|').map(|text| {
                text.split([' ', '[', ']']).filter(|word| !word.is_empty()).collect::<Vec<_>>()
            });
            let chosen = alternatives.clone().find_map(|words| {
                let keyword = words.first().filter(|word| is_keyword(word))?;
                let at = options.iter().position(|arg| arg.eq_ignore_ascii_case(keyword))?;
                Some(words.get(options.len() - at).copied())
            });
            match chosen {
                Some(Some(parameter)) => return self.values(parameter),
                Some(None) => {}
                None => {
                    let firsts = alternatives.filter_map(|words| words.first().copied());
                    found.extend(firsts.flat_map(|word| self.values(word)));
                }
            }
        }
        found
    }

    /// The values for a word of a usage.
    fn values(&self, name: &str) -> Vec<String> {
        fn texts(values: impl IntoIterator<Item = impl ToString>) -> Vec<String> {
            values.into_iter().map(|value| value.to_string()).collect()
        }
        match name {
            "key" => self.keys.clone(),
            "slot" => texts(&self.slots),
            "node-id" => {
                self.ports.iter().map(|&port| format!("<id {}>", locale::node(port))).collect()
            }
            "host" | "ip" => texts(&self.hosts),
            "port" => texts(&self.client_ports),
            "parameter" => texts(Config::names()),
            "section" => texts(INFO_SECTIONS.split(' ')),
            "destination-db" => texts([0]),
            "numreplicas" => texts([1, 2]),
            "count" => texts([10]),
            "timeout" => texts([1000]),
            _ => texts(is_keyword(name).then_some(name)),
        }
    }
}
