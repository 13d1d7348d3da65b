//! A Dockerfile of one stage that adds files and a command to a known image.

use super::definition::Build;
use super::folder::{Stop, Text};
use super::process::{Context, Process};
use super::{Family, Gap, Image, path, variables, words, yaml};
use crate::paste::{first_word, is_among};

/// The values of ENTRYPOINT and CMD.
#[derive(Default)]
pub struct Commands {
    pub entrypoint: Option<Vec<Text>>,
    pub command: Option<Vec<Text>>,
}

impl Process<'_, '_> {
    /// Sets the container's image to the base, and adds the files and variables.
    pub fn build(&mut self, build: &Build) -> Result<Commands, Stop> {
        let path = path::join(&build.context.value, &build.dockerfile);
        let file = self.folder.open(&path).map_err(|gap| build.context.stop(gap))?;
        let mut lines: Vec<Text> = Vec::new();
        for line in file.lines() {
            let text = line.value.trim();
            match lines.last_mut() {
                _ if text.is_empty() || text.starts_with('#') => {}
                Some(last) if last.value.ends_with('\\') => {
                    last.value.pop();
                    last.value += line.value.trim_end();
                }
                _ => lines.push(line.with(text)),
            }
        }
        let is_named = |line: &Text, name| is_among(first_word(&line.value).0, name);
        let stage = lines.iter().rposition(|line| is_named(line, "FROM")).unwrap_or(0);
        let global = lines[..stage].iter().filter(|line| is_named(line, "ARG"));
        let (mounts, mut commands) =
            (std::mem::take(&mut self.container.mounts), Commands::default());
        let result = global
            .chain(&lines[stage..])
            .try_for_each(|line| self.instruction(line, build, &mut commands));
        (self.container.mounts, self.disk.built) = (mounts, std::mem::take(&mut self.disk.written));
        self.disk.replaced.clear();
        result.map(|()| commands)
    }

    fn instruction(
        &mut self,
        line: &Text,
        build: &Build,
        commands: &mut Commands,
    ) -> Result<(), Stop> {
        let (name, rest) = first_word(&line.value);
        let rest = line.with(rest);
        match name.to_ascii_uppercase().as_str() {
            "EXPOSE" | "LABEL" | "MAINTAINER" | "VOLUME" | "HEALTHCHECK" => {}
            "USER" => self.user_id = None,
            "ENTRYPOINT" => commands.entrypoint = Some(command(&rest)),
            "CMD" => commands.command = Some(command(&rest)),
            "RUN" => self.run(&command(&rest), Context::default())?,
            name => {
                let text = variables::expand(&rest.value, &self.variables, self.folder);
                let text = rest.with(text.map_err(|_| line.stop(Gap::Script))?);
                let words = list(&text).map_or_else(|| words::split(&text), Ok)?;
                let is_option = |word: &&str| word.starts_with("--") && !word.starts_with("--from");
                let words = words.iter().map(|word| word.value.as_str());
                self.declaration(line, name, &Vec::from_iter(words.skip_while(is_option)), build)?;
            }
        }
        Ok(())
    }

    /// Reads an instruction whose variables Docker expands.
    fn declaration(
        &mut self,
        line: &Text,
        name: &str,
        words: &[&str],
        build: &Build,
    ) -> Result<(), Stop> {
        match (name, words) {
            ("FROM", [image, ..]) => {
                self.container.image = Image::parse(image, self.folder.quote(line));
                if self.container.image.family == Family::Other {
                    return Err(line.stop(Gap::Image((*image).to_owned())));
                }
            }
            ("WORKDIR", [directory]) => self.directory = self.absolute(directory),
            ("ENV", [variable, values @ ..]) if !variable.contains('=') => {
                self.variables.insert((*variable).to_owned(), Ok(line.with(values.join(" "))));
            }
            ("ENV" | "ARG", _) => {
                for word in words {
                    let (variable, value) = word.split_once('=').unwrap_or((word, ""));
                    let given = build.args.get(variable).filter(|_| name == "ARG").cloned();
                    self.variables
                        .insert(variable.to_owned(), given.unwrap_or(Ok(line.with(value))));
                }
            }
            ("COPY" | "ADD", [sources @ .., target]) if !words[0].starts_with("--") => {
                for source in sources {
                    let source = path::join(&build.context.value, source.trim_start_matches('/'));
                    self.disk.copies.push((source, self.absolute(target)));
                }
            }
            _ => return Err(line.stop(Gap::Script)),
        }
        Ok(())
    }
}

/// The strings of a JSON array.
fn list(text: &Text) -> Option<Vec<Text>> {
    let root = yaml::parse(&text.value, 0).ok()?.pop().filter(|_| text.value.starts_with('['))?;
    root.items().iter().map(|item| Some(text.with(item.text()?))).collect()
}

fn command(text: &Text) -> Vec<Text> {
    list(text).unwrap_or_else(|| vec![text.with("sh"), text.with("-c"), text.clone()])
}
