//! The command lines of redis-cli.

use hashslot_shell::Program;

use super::folder::{Stop, Text};
use super::process::{Context, Process};
use super::{Call, Gap};
use crate::paste::is_among;

const CALLS_MAX: usize = 200;

pub fn is_client(program: &str) -> bool {
    Program::at(program) == Program::Client
}

/// Whether a command line only asks for a state.
pub fn only_reads(words: &[&str]) -> bool {
    let reads = "ping info nodes slots shards check role masters get-master-addr-by-name";
    let is_command = |pair: &[&str]| is_among(pair[1], reads) && !is_among(pair[0], "-h -a");
    words.windows(2).any(is_command)
}

/// The host and port that a command line connects to, if it names a host.
pub fn target(words: &[Text]) -> Option<(Text, String)> {
    Some((option(words, "-h")?.clone(), port(words).to_owned()))
}

pub fn port(words: &[Text]) -> &str {
    option(words, "-p").map_or("6379", |port| &port.value)
}

fn option<'a>(words: &'a [Text], name: &str) -> Option<&'a Text> {
    words.windows(2).find(|pair| pair[0].value == name).map(|pair| &pair[1])
}

impl Process<'_, '_> {
    pub fn call(&mut self, program: &Text, args: &[Text], context: Context) -> Result<(), Stop> {
        let words = Vec::from_iter([program].into_iter().chain(args).map(|arg| arg.value.as_str()));
        if only_reads(&words) {
            return Ok(());
        } else if self.container.calls.len() >= CALLS_MAX {
            return Err(program.stop(Gap::TooLarge));
        }
        let password = self.variables.get("REDISCLI_AUTH").cloned().transpose();
        let mut call = Call {
            args: Vec::new(),
            password: password.map_err(|gap| program.stop(gap))?.map(|text| text.value),
            is_confirmed: context.is_confirmed
                || self.variables.contains_key("REDISCLI_CLUSTER_YES"),
            resolves_names: false,
            cut_off: None,
            quote: self.folder.quote(program),
        };
        let mut args = words[1..].iter().copied();
        while let Some(arg) = args.next() {
            match arg {
                "-a" | "--pass" => call.password = args.next().map(str::to_owned),
                "--cluster-yes" => call.is_confirmed = true,
                "--no-auth-warning" | "--verbose" => {}
                // Bash may expand the braces.
                _ if arg.contains('{') => return Err(program.stop(Gap::Script)),
                _ => {
                    call.resolves_names |=
                        self.resolved.contains(arg.split(':').next().unwrap_or(arg));
                    call.args.push(arg.to_owned());
                }
            }
        }
        call.password.take_if(|password| password.is_empty());
        self.container.calls.push(call);
        Ok(())
    }
}
