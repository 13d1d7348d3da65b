//! The command line of redis-cli.

use std::fmt;
use std::net::Ipv4Addr;

use bytes::Bytes;
use hashslot_base::SimDuration;

use super::KeyStatistic;
use super::failure::UsageError;
use super::usage::{self, CLUSTER_HELP, HELP, INVALID_ADDRESS, VERSION};
use crate::client::Endpoint;
use crate::directory::Hosts;

const DEFAULT_PORT: u16 = 6379;
/// The greatest value of `-r`.
const REPEAT_MAX: u32 = 10_000;

/// The parsed arguments of redis-cli.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Options {
    /// What to do.
    pub mode: Mode,
    /// `-h` and `-p`.
    pub server: Address,
    /// Whether the command line names a port.
    pub has_port: bool,
    /// `-c`.
    pub follows_redirects: bool,
    /// `--user`.
    pub user: Option<Bytes>,
    /// `-a`.
    pub password: Option<Bytes>,
    /// `--no-auth-warning`.
    pub hides_password_warning: bool,
    /// `-n`.
    pub database: i64,
    /// `-3`.
    pub is_resp3: bool,
    /// `--raw`, which is the default before a pipe.
    pub is_raw: bool,
    /// `-r`.
    pub repeat: u32,
    /// `-i`.
    pub interval: SimDuration,
    /// `--pattern`.
    pub pattern: Option<Bytes>,
    /// The ranking that a scan prints in place of the keys.
    pub statistic: Option<KeyStatistic>,
    /// `--verbose`.
    pub is_verbose: bool,
    /// The options that begin with `--cluster-`.
    pub cluster: ClusterOptions,
    /// The mistake, if `mode` is the message about one.
    pub usage_error: Option<UsageError>,
}

/// What a call of redis-cli does.
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Mode {
    /// Connects, and leaves the rest to the prompts `>` and `PORT>`.
    Interactive,
    /// Sends a command.
    Command(Vec<Bytes>),
    /// `--scan`, or the option of a key statistic.
    Scan,
    /// `--cluster`.
    Cluster(Subcommand),
    /// Prints help or a usage error, and exits.
    Message { text: String, exit_code: u8 },
}

/// A subcommand of `--cluster`, with its positional arguments.
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "the variants are named as on the command line")]
pub enum Subcommand {
    Create(Vec<Address>),
    Check(Address),
    Info(Address),
    Fix(Address),
    Reshard(Address),
    Rebalance(Address),
    AddNode { new: Address, existing: Address },
    DelNode { existing: Address, id: String },
    Call { existing: Address, args: Vec<Bytes> },
    SetTimeout { existing: Address, millis: i64 },
}

/// The options that begin with `--cluster-`.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
#[allow(missing_docs, reason = "the fields are named as on the command line")]
pub struct ClusterOptions {
    pub replicas: i64,
    pub master_id: Option<String>,
    pub from: Option<String>,
    pub to: Option<String>,
    pub weights: Vec<String>,
    pub slots: i64,
    /// `--sim-first-slot`, which only the simulator has: a reshard skips the slots below this one.
    pub first_slot: Option<i64>,
    pub timeout: i64,
    pub pipeline: i64,
    pub threshold: f32,
    pub yes: bool,
    pub simulate: bool,
    pub replace: bool,
    pub slave: bool,
    pub use_empty_masters: bool,
    pub search_multiple_owners: bool,
    pub fix_with_unreachable_masters: bool,
    pub only_masters: bool,
    pub only_replicas: bool,
}

/// A node's address on the command line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    /// The host as it was typed. It is never resolved outside of the simulation.
    pub host: String,
    /// The client port.
    pub port: u16,
}

impl Address {
    /// Parses `host:port`, with an optional `@bus-port`.
    pub(super) fn parse(text: &str) -> Option<Address> {
        let (host, port) = text.split('@').next()?.rsplit_once(':')?;
        Some(Address { host: host.to_owned(), port: port_of(port) })
    }

    /// The simulated node that the address stands for, if all nodes share one machine.
    pub fn endpoint(&self) -> Endpoint {
        Endpoint::new(Ipv4Addr::LOCALHOST, self.port)
    }

    /// The simulated address, with these host names; `None` if the name is unknown.
    pub fn resolve(&self, hosts: &Hosts) -> Option<Endpoint> {
        if !hosts.has_machines() {
            return Some(self.endpoint());
        }
        Some(Endpoint::new(hosts.resolve(&self.host, Ipv4Addr::LOCALHOST)?, self.port))
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.host, self.port)
    }
}

/// The reason why a command line does not lead to any work.
enum Stop {
    /// redis-cli prints this and exits, with the code 1 after a mistake.
    Says(String, Option<UsageError>),
    /// The simulator cannot do it; the text says what to do instead.
    Unsupported(String),
}

fn usage_error(mistake: UsageError, text: impl Into<String>) -> Stop {
    Stop::Says(text.into(), Some(mistake))
}

impl Options {
    /// Parses the arguments after `redis-cli`. `is_piped` says whether the output goes to a filter.
    ///
    /// # Errors
    ///
    /// If the arguments ask for something that is not simulated; the text names an alternative.
    pub fn parse(args: &[Bytes], is_piped: bool) -> Result<Options, String> {
        let mut options = Options { is_raw: is_piped, ..Options::default() };
        options.mode = match options.read(args) {
            Ok(mode) => mode,
            Err(Stop::Says(text, mistake)) => {
                options.usage_error = mistake;
                Mode::Message { text, exit_code: options.usage_error.is_some().into() }
            }
            Err(Stop::Unsupported(hint)) => return Err(hint),
        };
        Ok(options)
    }

    /// Returns the addresses on the command line that redis-cli connects to.
    pub fn addresses(&self) -> Vec<&Address> {
        match &self.mode {
            Mode::Message { .. } => Vec::new(),
            Mode::Interactive | Mode::Command(_) | Mode::Scan => vec![&self.server],
            Mode::Cluster(Subcommand::Create(all)) => all.iter().collect(),
            Mode::Cluster(Subcommand::AddNode { new, existing }) => vec![new, existing],
            Mode::Cluster(
                Subcommand::Check(existing)
                | Subcommand::Info(existing)
                | Subcommand::Fix(existing)
                | Subcommand::Reshard(existing)
                | Subcommand::Rebalance(existing)
                | Subcommand::DelNode { existing, .. }
                | Subcommand::Call { existing, .. }
                | Subcommand::SetTimeout { existing, .. },
            ) => vec![existing],
        }
    }

    /// Returns the Redis command that the user has given, directly or to `--cluster call`.
    pub fn command(&self) -> Option<&[Bytes]> {
        match &self.mode {
            Mode::Command(args) | Mode::Cluster(Subcommand::Call { args, .. }) => Some(args),
            _ => None,
        }
    }

    pub(super) fn warns_of_password(&self) -> bool {
        self.password.is_some() && !self.hides_password_warning
    }

    /// Returns the AUTH command that `-a` and `--user` stand for.
    pub fn auth_command(&self) -> Option<Vec<Bytes>> {
        let credentials = self.user.iter().chain([self.password.as_ref()?]).cloned();
        Some([Bytes::from("AUTH")].into_iter().chain(credentials).collect())
    }

    fn read(&mut self, mut rest: &[Bytes]) -> Result<Mode, Stop> {
        let (mut subcommand, mut operands, mut is_scan) = (None, &[][..], false);
        while let Some((first, after)) = rest.split_first() {
            let name = text(first);
            let taken = match (&*name, after.first()) {
                ("--cluster", Some(word)) if subcommand.is_none() => {
                    subcommand = Some(text(word));
                    operands = leading_operands(&after[1..]);
                    2 + operands.len()
                }
                ("--cluster", _) => return Err(usage_error(UsageError::Option(name), HELP)),
                ("--cluster-weight", Some(_)) => 1 + self.read_weights(after)?,
                ("--scan", _) => {
                    is_scan = true;
                    1
                }
                ("--help", _) | ("-h", None) => return Err(Stop::Says(HELP.to_owned(), None)),
                ("-v" | "--version", _) => return Err(Stop::Says(VERSION.to_owned(), None)),
                (_, value) if name.starts_with('-') => self.read_option(&name, value)?,
                _ if subcommand.is_none() => break,
                _ if operands.is_empty() => {
                    operands = leading_operands(rest);
                    operands.len()
                }
                _ => 1,
            };
            rest = &rest[taken..];
        }
        match subcommand {
            Some(name) => read_subcommand(&name, operands).map(Mode::Cluster),
            None if is_scan || self.statistic.is_some() => Ok(Mode::Scan),
            None if rest.is_empty() => Ok(Mode::Interactive),
            None => match usage::unsupported_command(&text(&rest[0]), self.server.port) {
                Some(hint) => Err(Stop::Unsupported(hint)),
                None => Ok(Mode::Command(rest.to_vec())),
            },
        }
    }

    /// Applies an option, and returns the number of arguments that it consists of.
    fn read_option(&mut self, name: &str, next: Option<&Bytes>) -> Result<usize, Stop> {
        if let Some(flag) = self.flag(name) {
            *flag = name != "--no-raw" && name != "-2";
            return Ok(1);
        }
        if let Some(statistic) = KeyStatistic::of_option(name) {
            self.statistic = Some(statistic);
            return Ok(1);
        }
        if let Some(hint) = usage::unsupported_option(name) {
            return Err(Stop::Unsupported(hint));
        }
        let unknown = || {
            let text = format!("Unrecognized option or bad number of args for: '{name}'");
            usage_error(UsageError::Option(name.to_owned()), text)
        };
        let bytes = next.ok_or_else(unknown)?;
        let value = text(bytes);
        match name {
            "-h" => self.server.host = value,
            "-p" => (self.server.port, self.has_port) = (port_of(&value), true),
            "-u" => self.read_uri(&value)?,
            "-a" | "--pass" => self.password = Some(bytes.clone()),
            "--user" => self.user = Some(bytes.clone()),
            "-n" => self.database = integer(&value),
            "-r" => self.repeat = repeat_count(&value)?,
            "-i" => {
                let micros = f64::from(float(&value).clamp(0.0, 3_600.0)) * 1e6;
                self.interval = SimDuration::from_micros(micros.round() as u64);
            }
            "--pattern" => self.pattern = Some(bytes.clone()),
            "--cluster-replicas" => self.cluster.replicas = integer(&value),
            "--cluster-master-id" => self.cluster.master_id = Some(value),
            "--cluster-from" => self.cluster.from = Some(value),
            "--cluster-to" => self.cluster.to = Some(value),
            "--cluster-slots" => self.cluster.slots = integer(&value),
            "--sim-first-slot" => self.cluster.first_slot = Some(integer(&value)),
            "--cluster-timeout" => self.cluster.timeout = integer(&value),
            "--cluster-pipeline" => self.cluster.pipeline = integer(&value),
            "--cluster-threshold" => self.cluster.threshold = float(&value),
            _ => return Err(unknown()),
        }
        Ok(2)
    }

    /// Returns the field of an option without a value.
    fn flag(&mut self, name: &str) -> Option<&mut bool> {
        let cluster = &mut self.cluster;
        Some(match name {
            "-c" => &mut self.follows_redirects,
            "-2" | "-3" => &mut self.is_resp3,
            "--raw" | "--no-raw" => &mut self.is_raw,
            "--no-auth-warning" => &mut self.hides_password_warning,
            "--verbose" => &mut self.is_verbose,
            "--cluster-yes" => &mut cluster.yes,
            "--cluster-simulate" => &mut cluster.simulate,
            "--cluster-replace" => &mut cluster.replace,
            "--cluster-slave" => &mut cluster.slave,
            "--cluster-use-empty-masters" => &mut cluster.use_empty_masters,
            "--cluster-search-multiple-owners" => &mut cluster.search_multiple_owners,
            "--cluster-fix-with-unreachable-masters" => &mut cluster.fix_with_unreachable_masters,
            "--cluster-only-masters" => &mut cluster.only_masters,
            "--cluster-only-replicas" => &mut cluster.only_replicas,
            _ => return None,
        })
    }

    /// Reads the values of `--cluster-weight`, and returns their number.
    fn read_weights(&mut self, args: &[Bytes]) -> Result<usize, Stop> {
        if !self.cluster.weights.is_empty() {
            return Err(usage_error(
                UsageError::Option("--cluster-weight".to_owned()),
                "WARNING: you cannot use --cluster-weight more than once.\nYou can set more \
                 weights by adding them as a space-separated list, ie:\n--cluster-weight n1=w n2=w",
            ));
        }
        let is_weight = |arg: &&Bytes| !arg.starts_with(b"--") && arg.contains(&b'=');
        self.cluster.weights = args.iter().take_while(is_weight).map(text).collect();
        Ok(self.cluster.weights.len())
    }

    /// Reads `redis://[[USER:]PASSWORD@]HOST[:PORT][/DATABASE]`.
    fn read_uri(&mut self, uri: &str) -> Result<(), Stop> {
        if uri.starts_with("rediss://") {
            return Err(Stop::Unsupported(usage::NO_TLS.to_owned()));
        }
        let invalid = || usage_error(UsageError::Address(uri.to_owned()), "Invalid URI scheme");
        let rest = uri.strip_prefix("redis://").ok_or_else(invalid)?;
        let (login, rest) = rest.rsplit_once('@').map_or((None, rest), |it| (Some(it.0), it.1));
        if let Some(login) = login {
            let (user, password) = login.split_once(':').unwrap_or(("", login));
            self.user = (!user.is_empty()).then(|| user.to_owned().into());
            self.password = Some(password.to_owned().into());
        }
        let (place, database) = rest.split_once('/').unwrap_or((rest, "0"));
        self.database = integer(database);
        match Address::parse(place) {
            Some(address) => (self.server, self.has_port) = (address, true),
            None => self.server.host = place.to_owned(),
        }
        Ok(())
    }
}

impl Default for Options {
    fn default() -> Options {
        Options {
            mode: Mode::Interactive,
            server: Address { host: Ipv4Addr::LOCALHOST.to_string(), port: DEFAULT_PORT },
            has_port: false,
            follows_redirects: false,
            user: None,
            password: None,
            hides_password_warning: false,
            database: 0,
            is_resp3: false,
            is_raw: false,
            repeat: 1,
            interval: SimDuration::ZERO,
            pattern: None,
            statistic: None,
            is_verbose: false,
            usage_error: None,
            cluster: ClusterOptions {
                timeout: 60_000,
                pipeline: 10,
                threshold: 2.0,
                ..ClusterOptions::default()
            },
        }
    }
}

fn read_subcommand(name: &str, operands: &[Bytes]) -> Result<Subcommand, Stop> {
    let words: Vec<String> = operands.iter().map(text).collect();
    let address = |word: &str| {
        let found = Address::parse(word).filter(|it| it.port != 0);
        found.ok_or_else(|| usage_error(UsageError::Address(word.to_owned()), INVALID_ADDRESS))
    };
    let seed = || match &words[..] {
        [host, port, ..] => address(&format!("{host}:{port}")),
        _ => address(&words[0]),
    };
    Ok(match (name, &words[..]) {
        ("create", [_, _, ..]) => Subcommand::Create(new_nodes(&words)?),
        ("check", [_, ..]) => Subcommand::Check(seed()?),
        ("info", [_, ..]) => Subcommand::Info(seed()?),
        ("fix", [_, ..]) => Subcommand::Fix(seed()?),
        ("reshard", [_, ..]) => Subcommand::Reshard(seed()?),
        ("rebalance", [_, ..]) => Subcommand::Rebalance(seed()?),
        ("add-node", [new, existing]) => {
            Subcommand::AddNode { new: address(new)?, existing: address(existing)? }
        }
        ("del-node", [existing, id]) => {
            Subcommand::DelNode { existing: address(existing)?, id: id.clone() }
        }
        ("call", [existing, _, ..]) => {
            Subcommand::Call { existing: address(existing)?, args: operands[1..].to_vec() }
        }
        ("set-timeout", [existing, millis]) => {
            Subcommand::SetTimeout { existing: address(existing)?, millis: integer(millis) }
        }
        ("help", _) => return Err(Stop::Says(usage::cluster_help(), None)),
        ("import" | "backup", _) => return Err(Stop::Unsupported(usage::no_subcommand(name))),
        _ if CLUSTER_HELP.iter().any(|(known, ..)| *known == name) => {
            return Err(usage_error(
                UsageError::ArgumentCount,
                "[ERR] Wrong number of arguments for specified --cluster sub command",
            ));
        }
        _ => {
            let mistake = UsageError::Subcommand(name.to_owned());
            return Err(usage_error(mistake, "Unknown --cluster subcommand"));
        }
    })
}

fn new_nodes(words: &[String]) -> Result<Vec<Address>, Stop> {
    let mut nodes: Vec<Address> = Vec::new();
    for word in words {
        let text = format!("Invalid address format: {word}");
        let invalid = || usage_error(UsageError::Address(word.clone()), text);
        nodes.push(Address::parse(word).ok_or_else(invalid)?);
    }
    Ok(nodes)
}

fn leading_operands(args: &[Bytes]) -> &[Bytes] {
    &args[..args.iter().take_while(|arg| !arg.starts_with(b"-")).count()]
}

fn repeat_count(value: &str) -> Result<u32, Stop> {
    let count = u32::try_from(integer(value)).ok().filter(|&count| count <= REPEAT_MAX);
    count.ok_or_else(|| {
        Stop::Unsupported(format!(
            "-r repeats a command at most {REPEAT_MAX} times here: for steady traffic, use \
             `$ workload 50/s`"
        ))
    })
}

fn text(arg: &Bytes) -> String {
    String::from_utf8_lossy(arg).into_owned()
}

fn port_of(text: &str) -> u16 {
    u16::try_from(integer(text)).unwrap_or(0)
}

/// Parses the leading integer as `atoi` does; 0 if there is none.
pub(super) fn integer(text: &str) -> i64 {
    leading_number::<i32>(text).map_or(0, i64::from)
}

/// Parses the leading number as `atof` does; 0 if there is none.
pub(super) fn float(text: &str) -> f32 {
    leading_number(text).filter(|it: &f32| it.is_finite()).unwrap_or(0.0)
}

fn leading_number<T: std::str::FromStr>(text: &str) -> Option<T> {
    const LENGTH_MAX: usize = 32;
    let text = text.trim_start();
    (1..=text.len().min(LENGTH_MAX)).rev().find_map(|end| text.get(..end)?.parse().ok())
}
