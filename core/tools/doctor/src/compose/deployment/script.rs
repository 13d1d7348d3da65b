//! Lists of commands that wait, write a configuration file, and start Redis or redis-cli.
//!
//! This is not a shell. A loop or branch is accepted only if it waits, compares known strings, or
//! guards a step of the first start. Any other construct ends the reading with a gap.

use hashslot_shell::Substitution;

use super::blocks::Block;
use super::disk::Content;
use super::folder::{Stop, Text};
use super::process::{Context, Process};
use super::variables::{self, name_length};
use super::words::{self, Command, End, Part, Word};
use super::{Gap, Origin, calls, path};
use crate::paste::is_among;

/// The commands that change nothing that Redis reads, unless their output goes to a file.
const HARMLESS: &str = "sleep echo printf yes cat true : set mkdir chmod chown ls date grep head \
    awk cut tr wc test [ [[ break continue getent nc ping nslookup sysctl ulimit wait tail ln";

impl Process<'_, '_> {
    /// Reads a script that the words of `line` have started.
    pub fn script(&mut self, script: &Text, line: &[Text], outer: Context) -> Result<(), Stop> {
        let args = line.get(1..).unwrap_or_default();
        self.folder.spend(script.value.len()).map_err(|gap| script.stop(gap))?;
        let mut commands = words::commands(script)?.into_iter().peekable();
        let (mut blocks, mut previous) = (Vec::new(), Command::default());
        while let Some(mut command) = commands.next() {
            self.insert_parameters(&mut command, line)?;
            let is_last =
                starts(&command).iter().find(|word| !is_among(word, "then else")) == Some(&"exec");
            self.enter(&mut command, commands.peek(), &mut blocks);
            if blocks.contains(&Block::Skipped) || blocks.contains(&Block::Passed) {
                continue;
            }
            let mut open = blocks.clone();
            let follows_test = matches!(starts(&previous)[..], ["[" | "[[" | "test", ..]);
            if previous.end == End::Or || previous.end == End::And && follows_test {
                open.push(if is_probe(&previous) { Block::Guard } else { Block::Other });
            }
            let is_certain =
                open.iter().all(|block| matches!(block, Block::Taken | Block::FirstStart));
            if let Some(has_option) = self.probed_option(&command, commands.peek()) {
                // The grep is read, and the command after its `||` runs only without the option.
                commands.nth(usize::from(has_option));
                continue;
            }
            self.assign(&mut command, is_certain);
            let name = command.words.first().map_or(":", |word| path::name(word.start()));
            let at = command.words.first().map_or(script.span, |word| word.span).text(name);
            if calls::is_client(name) && calls::only_reads(&starts(&command)) {
                if let (false, Ok(words)) = (is_certain, self.fields(&command.words, args)) {
                    self.awaited.extend(calls::target(&words));
                }
            } else if is_among(name, HARMLESS) && command.output.is_none() {
                self.pass(&at, &command)?;
            } else if name == "exit" {
                if is_certain && !is_probe(&previous) {
                    return Ok(());
                }
            } else if is_certain
                || !open.contains(&Block::Other) && starts(&command).contains(&"create")
            {
                let piped = previous.words.iter().skip(1).filter(|_| previous.end == End::Pipe);
                let says_yes = |word: &Word| word.start().trim().trim_end_matches("\\n") == "yes";
                let context = Context {
                    is_confirmed: outer.is_confirmed || piped.chain(&command.input).any(says_yes),
                    is_background: outer.is_background || command.end == End::Background,
                };
                let words = self.fields(&command.words, args)?;
                if !self.change_files(&at, &words, &command)? {
                    self.run(&words, context)?;
                }
                if is_last && blocks == [Block::Guard] && self.meets_all(commands.clone()) {
                    self.meets_again = true;
                    return Ok(());
                }
                if is_last && self.is_blocked && !commands.peek().is_some_and(is_rest) {
                    return Ok(());
                }
                while let Some(rest) =
                    commands.next_if(|next| calls::is_client(name) && is_rest(next))
                {
                    let quote = self.folder.quote(&rest.words[0].span.text(rest.words[0].start()));
                    self.container
                        .calls
                        .last_mut()
                        .ok_or(at.stop(Gap::Script))?
                        .cut_off
                        .get_or_insert(quote);
                }
            } else {
                return Err(at.stop(Gap::Script));
            }
            previous = command;
        }
        if blocks.is_empty() { Ok(()) } else { Err(script.stop(Gap::Script)) }
    }

    /// Replaces `$0` to `$9` in `command`.
    fn insert_parameters(&mut self, command: &mut Command, line: &[Text]) -> Result<(), Stop> {
        for part in command.words.iter_mut().flat_map(|word| &mut word.parts) {
            if let Part::Variable { source, .. } = part
                && let Ok(index) = source.trim_matches(['$', '{', '}']).parse::<usize>()
                && let Some(value) = line.get(index).filter(|text| !text.value.contains(' '))
            {
                self.folder.spend(value.value.len()).map_err(|gap| value.stop(gap))?;
                *part = Part::Literal(value.value.clone());
            }
        }
        Ok(())
    }

    /// Removes the assignments at the start of `command`, and sets their variables.
    fn assign(&mut self, command: &mut Command, is_certain: bool) {
        while let Some(word) = command.words.first()
            && let Some((name, _)) = word.start().split_once('=')
            && name_length(name) == name.len()
        {
            let value = match self.word(word) {
                Ok(text) if is_certain => Ok(text.with(&text.value[name.len() + 1..])),
                Ok(_) => Err(Gap::Script),
                Err(stop) => Err(stop.gap),
            };
            self.variables.insert(name.to_owned(), value);
            command.words.remove(0);
        }
    }

    /// Reads a harmless command. One that never returns keeps a server in the background alive.
    fn pass(&mut self, program: &Text, command: &Command) -> Result<(), Stop> {
        let words = starts(command);
        if let ["wait", ..] | ["tail", "-f" | "-F", ..] | ["sleep", _] = words[..]
            && let Some(server) = self.container.server.as_mut().filter(|_| !self.is_blocked)
        {
            server.is_main_process = false;
            self.is_blocked = words[0] != "sleep" || words[1] == "infinity";
        }
        match program.value == "ln" && !words.contains(&"/etc/localtime") {
            true => Err(program.stop(Gap::Script)),
            false => self.require(program),
        }
    }

    /// Reads a command that changes files or the directory. Returns false for any other.
    fn change_files(&mut self, at: &Text, words: &[Text], command: &Command) -> Result<bool, Stop> {
        let values: Vec<&str> = words.iter().map(|word| word.value.as_str()).collect();
        let output = command.output.as_ref().map(|file| self.word(file)).transpose()?;
        let printed =
            |text: String| Content::of(words.last().unwrap_or(at).with(text), Origin::Script);
        let (file, mut content) = match (&values[..], output, &command.input) {
            (["cd", directory], ..) => {
                self.directory = self.absolute(directory);
                return Ok(true);
            }
            (["apk" | "apt" | "apt-get", ..] | ["rm", _, "/var/lib/apt/lists/*"], ..) => {
                self.has_packages = true;
                return Ok(true);
            }
            (["cp", from, to] | ["cp", "-f" | "-n" | "-p", from, to], None, _) => {
                let is_directory = to.ends_with(['/', '.']) || !path::name(to).contains('.');
                let to = path::join(to, if is_directory { path::name(from) } else { "" });
                (at.with(to), self.read(&at.with(*from))?)
            }
            (["touch", _], None, _) => {
                (words[1].clone(), self.read_if_present(&words[1])?.unwrap_or_default())
            }
            (["sed", "-i", _, _], None, _) => {
                (words[3].clone(), self.substitute(&words[2], &words[3])?)
            }
            (["sed", _, _], Some(file), _) => (file, self.substitute(&words[1], &words[2])?),
            (["cat", _], Some(file), _) => (file, self.read(&words[1])?),
            (["cat"], Some(file), Some(input)) => {
                (file, Content::of(self.word(input)?, Origin::Script))
            }
            (["printf", "%s\\n", lines @ ..], Some(file), _) => (file, printed(lines.join("\n"))),
            (["printf", text] | ["echo", "-e", text], Some(file), _) => {
                (file, printed(text.replace("\\n", "\n")))
            }
            (["echo", text @ ..], Some(file), _) if !text.concat().contains('\\') => {
                (file, printed(text.join(" ")))
            }
            (_, Some(_), _) if !calls::is_client(&at.value) => return Err(at.stop(Gap::Script)),
            _ => return Ok(false),
        };
        if command.appends
            && let Some(mut old) = self.read_if_present(&file)?
        {
            old.pieces.append(&mut content.pieces);
            content = old;
        }
        let path = self.absolute(&file.value);
        if path == "/etc/hosts"
            || self.container.mount(&path).is_some_and(|mount| mount.is_read_only)
        {
            return Err(file.stop(Gap::Script));
        }
        let keeps_content = command.appends
            || matches!(values[..], ["touch", _] | ["sed", "-i", ..] | ["cp", "-n", ..]);
        if !keeps_content {
            self.disk.replaced.insert(path.clone());
        }
        self.disk.written.insert(path, content);
        Ok(true)
    }

    /// Applies `s/OLD/NEW/` of sed, if OLD is plain text.
    fn substitute(&mut self, rule: &Text, file: &Text) -> Result<Content, Stop> {
        let substitution =
            Substitution::parse(&rule.value).ok_or_else(|| rule.stop(Gap::Script))?;
        let mut content = self.read(file)?;
        for (text, _) in &mut content.pieces {
            let added = substitution.growth(&text.value);
            self.folder.spend(added).map_err(|gap| rule.stop(gap))?;
            text.value = substitution.apply(&text.value);
        }
        Ok(content)
    }

    /// Expands `words`, and splits those with an unquoted variable.
    pub fn fields(&mut self, words: &[Word], args: &[Text]) -> Result<Vec<Text>, Stop> {
        let mut fields = Vec::new();
        for word in words {
            if matches!(&word.parts[..], [Part::Variable { source, .. }] if source == "${@}") {
                for arg in args {
                    self.folder.spend(arg.value.len()).map_err(|gap| arg.stop(gap))?;
                    fields.push(arg.clone());
                }
                continue;
            }
            let text = self.word(word)?;
            match word
                .parts
                .iter()
                .any(|part| matches!(part, Part::Variable { is_quoted: false, .. }))
            {
                true => fields.extend(text.value.split_whitespace().map(|field| text.with(field))),
                false => fields.push(text),
            }
        }
        Ok(fields)
    }

    pub fn word(&mut self, word: &Word) -> Result<Text, Stop> {
        let mut text = word.span.text("");
        for part in &word.parts {
            text.value += &match part {
                Part::Literal(literal) => literal.clone(),
                Part::Braces(inside) => format!("{{{inside}}}"),
                Part::Variable { source, .. } => {
                    variables::expand(source, &self.variables, self.folder).map_err(|gap| {
                        // `.env` can only supply a variable that the container's environment names.
                        let is_passed =
                            self.variables.values().any(|own| own.as_ref().err() == Some(&gap));
                        word.span.text(source).stop(if is_passed { gap } else { Gap::Script })
                    })?
                }
                Part::Output(source) => self.output(&word.span.text(source))?,
            };
        }
        Ok(text)
    }

    /// The output of a command that prints a file, or the address of a container.
    fn output(&mut self, source: &Text) -> Result<String, Stop> {
        let unread = || source.stop(Gap::Script);
        let commands =
            if source.value.contains("$(") { Vec::new() } else { words::commands(source)? };
        let (first, filters) = commands.split_first().ok_or_else(unread)?;
        let words = self.fields(&first.words, &[])?;
        let takes_address = filters.iter().any(|filter| {
            let text = starts(filter).concat().replace(' ', "");
            text.starts_with("awk{print$1") || text == "cut-d-f1"
        });
        let name = match Vec::from_iter(words.iter().map(|word| word.value.as_str()))[..] {
            ["cat", _] if filters.is_empty() => {
                return Ok(self.read(&words[1])?.text().trim().into());
            }
            ["command", "-v", name @ "docker-entrypoint.sh"] if filters.is_empty() => {
                return Ok(name.to_owned());
            }
            ["hostname", "-i"] if filters.is_empty() || takes_address => {
                self.container.name.clone()
            }
            ["getent", "hosts", name] if takes_address => name.to_owned(),
            _ => return Err(unread()),
        };
        self.resolved.insert(name.clone());
        Ok(name)
    }
}

/// The literal start of each word.
pub fn starts(command: &Command) -> Vec<&str> {
    command.words.iter().take(100).map(Word::start).collect()
}

/// Whether the command asks Redis, or searches its reply.
pub fn is_probe(command: &Command) -> bool {
    starts(command).iter().any(|word| calls::is_client(word) || *word == "grep")
}

/// Whether the command begins with an option or an address, and so belongs to the line before.
fn is_rest(command: &Command) -> bool {
    let start = command.words.first().map_or("", Word::start);
    start.starts_with('-')
        || start.split_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok())
            && !start.contains('=')
}
