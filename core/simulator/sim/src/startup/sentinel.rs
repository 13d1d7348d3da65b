//! The `sentinel` directives of a configuration file.
//!
//! The rule (Redis 7.0, `sentinel.c: loadSentinelConfigFromQueue, sentinelHandleConfiguration`):
//! global options apply first, then `monitor`, then the options of each master. Since 6.2, a master
//! can have a host name only with `resolve-hostnames yes`.

use std::net::IpAddr;

use super::names::{is_among, is_too_new};
use super::{Directive, Refusal, Release, Stop, number, switch};
use crate::redis_cli::Address;

const NUMBERS: &str =
    "down-after-milliseconds failover-timeout parallel-syncs master-reboot-down-after-period";
/// The state that a Sentinel has written into its file, and options without effect here.
const IGNORED: &str = "myid current-epoch config-epoch leader-epoch deny-scripts-reconfig \
    known-replica known-slave sentinel-pass";
const NOT_SIMULATED: &str =
    "known-sentinel auth-user sentinel-user notification-script client-reconfig-script";

/// The configuration of a Sentinel.
#[derive(Clone, Debug, Default)]
pub struct SentinelStartup {
    /// The masters that it monitors.
    pub monitors: Vec<Monitor>,
    /// Whether it accepts host names.
    pub resolves_names: bool,
    /// `announce-hostnames`.
    pub announces_names: bool,
    /// `announce-ip`, with the index of its directive.
    pub announced_host: Option<(String, usize)>,
    /// `announce-port`.
    pub announced_port: Option<u16>,
}

/// A `sentinel monitor` directive.
#[derive(Clone, Debug)]
pub struct Monitor {
    /// The name of the master.
    pub name: String,
    /// Its address, as written.
    pub address: Address,
    /// How many Sentinels must see it as down.
    pub quorum: usize,
    /// Its options, as arguments of SENTINEL SET.
    pub options: Vec<String>,
    /// The index of the directive.
    pub directive: usize,
}

impl SentinelStartup {
    pub(super) fn read(directives: &[Directive], release: Release) -> Result<Self, Stop> {
        let mut sentinel = Self { resolves_names: release < [6, 2, 0], ..Self::default() };
        let phase_of = |option: &str| match option {
            "resolve-hostnames" => 0,
            "monitor" => 1,
            _ => 2,
        };
        for phase in 0..3 {
            for (index, directive) in directives.iter().enumerate() {
                let ("sentinel", [option, args @ ..]) = *directive else { continue };
                let option = option.to_ascii_lowercase();
                if is_among(&option, NOT_SIMULATED) && phase == 2 {
                    return Err(Stop::NotSimulated(index));
                } else if is_too_new(&option, release) {
                    return Err(Stop::Refused(Refusal::TooNew, Some(index)));
                } else if phase_of(&option) == phase {
                    let applied = sentinel.apply(&option, args, index);
                    applied.map_err(|refusal| Stop::Refused(refusal, Some(index)))?;
                }
            }
        }
        Ok(sentinel)
    }

    fn apply(&mut self, option: &str, args: &[String], index: usize) -> Result<(), Refusal> {
        match (option, args) {
            ("resolve-hostnames", [value]) => self.resolves_names = switch(value)?,
            ("announce-hostnames", [value]) => self.announces_names = switch(value)?,
            ("announce-ip", [host]) => {
                self.announced_host = (!host.is_empty()).then(|| (host.clone(), index));
            }
            ("announce-port", [port]) => {
                self.announced_port = port.parse().ok().filter(|&port| port != 0);
            }
            ("monitor", [name, host, port, quorum]) => {
                let quorum = number(quorum)?;
                if quorum == 0 || self.monitors.iter().any(|known| known.name == *name) {
                    return Err(Refusal::BadDirective);
                }
                if !self.resolves_names && host.parse::<IpAddr>().is_err() {
                    return Err(Refusal::NamesOff);
                }
                let address = Address { host: host.clone(), port: number(port)? };
                let (name, options) = (name.clone(), Vec::new());
                self.monitors.push(Monitor { name, address, quorum, options, directive: index });
            }
            ("auth-pass", [_, _]) | ("rename-command", [_, _, _]) => self.set(option, args)?,
            (_, [name, value]) if is_among(option, NUMBERS) => {
                // Like `atoi`, which ignores a unit after the digits.
                let digits: String = value.chars().take_while(char::is_ascii_digit).collect();
                self.set(option, &[name.clone(), number::<u64>(&digits)?.to_string()])?;
            }
            _ if is_among(option, IGNORED) => {}
            _ => return Err(Refusal::BadDirective),
        }
        Ok(())
    }

    /// Adds an option to the master that the first of `args` names.
    fn set(&mut self, option: &str, args: &[String]) -> Result<(), Refusal> {
        let monitor = self.monitors.iter_mut().find(|monitor| monitor.name == args[0]);
        let options = &mut monitor.ok_or(Refusal::NoSuchMaster)?.options;
        options.push(option.to_owned());
        options.extend_from_slice(&args[1..]);
        Ok(())
    }
}
