//! The commands that only print text, or change files and variables.

mod copy;
mod directories;
mod listing;
mod paths;
mod print;
mod scripts;
mod text;

use crate::filters::FILTERS;
use crate::options::Options;
use crate::reader::Reader;
use crate::syntax::is_name;
use crate::{Problem, is_listed};

/// The commands of bash itself that are outside the subset.
const REFUSED: &str = "[ alias break builtin command continue declare dirs eval getopts let \
    local mapfile popd pushd read readarray readonly return shift shopt test trap typeset";

impl Reader<'_> {
    /// Runs a command. Returns `false` if it is a program that is left to the caller.
    pub fn builtin(&mut self, words: &[&str], input: Option<&str>) -> Result<bool, Problem> {
        if self.run_script(words, input)? {
            return Ok(true);
        }
        self.dispatch(words, input).or_else(|problem| self.note(problem).map(|()| true))
    }

    fn dispatch(&mut self, words: &[&str], input: Option<&str>) -> Result<bool, Problem> {
        let [program, arguments @ ..] = words else { return Ok(true) };
        match *program {
            "true" | ":" | "wait" => {}
            "false" => self.has_failed = true,
            "set" => self.set_options(words)?,
            "exit" if self.frame.is_nested => self.exit(words)?,
            "export" | "unset" => self.change_variables(words)?,
            "echo" => self.print(&print::echo(arguments)?)?,
            "printf" => self.print(&print::printf(arguments)?)?,
            "seq" => self.print(&print::seq(words)?)?,
            "yes" if arguments.is_empty() => self.print("y\n")?,
            "yes" => self.print(&(arguments.join(" ") + "\n"))?,
            "expr" => self.expr(words)?,
            "pwd" => {
                Options::parse(words, "LP", "")?;
                self.print(&format!("{}\n", self.shell.files.directory()))?;
            }
            "cd" => self.cd(arguments)?,
            "mkdir" => self.mkdir(words)?,
            "rmdir" => self.rmdir(words)?,
            "rm" => self.rm(words)?,
            "touch" => self.touch(words)?,
            "cp" | "mv" => self.copy(words)?,
            "chmod" => return self.chmod(words),
            "ls" => return self.ls(words),
            "tee" | "envsubst" => match input {
                Some(text) if *program == "tee" => self.tee(words, text)?,
                Some(text) => self.envsubst(words, text)?,
                None => return self.without_input(program),
            },
            _ if is_listed(program, FILTERS) => return self.filter(words, input),
            _ if is_listed(program, REFUSED) => return Err(Problem::unsupported(program)),
            _ => return Ok(false),
        }
        Ok(true)
    }

    /// Answers a command that would wait for the keyboard.
    fn without_input(&self, program: &str) -> Result<bool, Problem> {
        match self.shell.is_strict && program != "cat" {
            true => Err(Problem::Unsupported(format!("{program} without a file or pipe"))),
            false => Ok(false),
        }
    }

    fn change_variables(&mut self, words: &[&str]) -> Result<(), Problem> {
        let program = words[0];
        let options = Options::parse(words, if program == "unset" { "v" } else { "" }, "")?;
        if options.operands.is_empty() && program == "export" {
            return Err(Problem::unsupported("export without a name"));
        }

        for operand in options.operands {
            let name = operand.split_once('=').map_or(operand, |(name, _)| name);
            let name = name.strip_suffix('+').unwrap_or(name);
            if program == "export" && is_name(name) {
                self.assign(operand)?;
                self.shell.export(name)?;
            } else if program == "export" {
                self.fail(format!("export: `{operand}': not a valid identifier"))?;
            } else if is_listed(operand, "HOME PWD OLDPWD") {
                return Err(Problem::Unsupported(format!("unset {operand}")));
            } else {
                self.shell.unset(operand);
            }
        }
        Ok(())
    }

    fn expr(&mut self, words: &[&str]) -> Result<(), Problem> {
        let typed = words.join(" ");
        let mut text = String::new();
        let mut wants_operand = true;
        for &term in &words[1..] {
            // Unlike bash, expr reads a leading 0 as decimal, and has no signs of its own.
            match (term.parse::<i64>(), wants_operand) {
                (Ok(number), true) if !term.starts_with('+') => text += &format!("({number})"),
                (_, true) if term == "(" => text += term,
                (_, false) if is_listed(term, "+ - * / % )") => text += term,
                _ => return Err(Problem::Unsupported(typed)),
            }
            wants_operand = !text.ends_with(')');
        }

        let value = self.evaluate(&text, &typed)?;
        self.has_failed = value == 0;
        self.print(&if words.len() == 2 { format!("{}\n", words[1]) } else { format!("{value}\n") })
    }
}
