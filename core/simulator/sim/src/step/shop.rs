//! The steps that open, close and configure the shop.

use std::fmt;

use bytes::Bytes;
use hashslot_base::{SimDuration, TextError};

use super::scan::{Scan, whole_number};
use super::{Line, Step, verbs};
use crate::shop::template;

/// A change of the shop. Settings outlast its closing.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
#[non_exhaustive]
pub enum ShopStep {
    /// Lets customers arrive at this mean rate, until `limit` is reached.
    Open { rate_per_second: u32, limit: Option<Limit> },
    /// Ends the arrivals. Pending customers are still served.
    Close,
    /// Sets the command of a customer, in which `<n>` stands for a serial number.
    Order(Vec<Bytes>),
    /// Makes a percentage of the customers send another command.
    Browse(Option<(u32, Vec<Bytes>)>),
    /// Sets the number after which `<n>` returns to 1.
    Numbers(Option<u32>),
    /// Confirms a write only if WAIT reports this many replicas; with 0, at once.
    Wait { replicas: u32, timeout: SimDuration },
    /// Chooses the nodes that get reads.
    Reads(ReadFrom),
    /// Limits the requests per second to each server.
    Capacity(Option<u32>),
    /// Chooses when the slot map is fetched again.
    Map(MapRefresh),
}

/// When the shop closes by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    /// After this time.
    Time(SimDuration),
    /// After this many arrivals.
    Customers(u32),
}

/// The nodes to which the shop sends reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadFrom {
    /// The master of the slot.
    Masters,
    /// The master of the slot and its replicas.
    Replicas,
}

/// When the shop fetches the slot map again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum MapRefresh {
    /// Twice a second, and after an error.
    Periodic,
    /// Only after an error or a redirect, so it keeps using a replaced master that answers.
    Lazy,
    /// Like `Lazy`, but it also polls the nodes in turn, and every second customer follows a map
    /// that differs. So both masters of a split brain have customers.
    Mixed,
}

impl ShopStep {
    /// The maximum rate of arrivals and the maximum capacity, per second.
    pub(crate) const RATE_MAX: u32 = 1_000;
    /// The default timeout of WAIT.
    pub(crate) const WAIT_DEFAULT: SimDuration = SimDuration::from_millis(500);
    /// The maximum timeout of WAIT.
    pub const WAIT_MAX: SimDuration = SimDuration::from_secs(5);

    pub(super) fn write(
        &self,
        f: &mut fmt::Formatter<'_>,
        quote: fn(&[u8]) -> String,
    ) -> fmt::Result {
        let words = |args: &[Bytes]| Vec::from_iter(args.iter().map(|arg| quote(arg))).join(" ");
        f.write_str("$ shop ")?;
        match self {
            ShopStep::Open { rate_per_second, limit } => {
                write!(f, "open {rate_per_second}/s")?;
                match limit {
                    Some(Limit::Time(span)) => write!(f, " for {span}"),
                    Some(Limit::Customers(count)) => write!(f, " for {count} customers"),
                    None => Ok(()),
                }
            }
            ShopStep::Close => f.write_str("close"),
            ShopStep::Order(args) => write!(f, "order {}", words(args)),
            ShopStep::Browse(Some((share, args))) => write!(f, "browse {share}% {}", words(args)),
            ShopStep::Browse(None) => f.write_str("browse none"),
            ShopStep::Numbers(Some(count)) => write!(f, "numbers {count}"),
            ShopStep::Numbers(None) => f.write_str("numbers none"),
            ShopStep::Wait { replicas, timeout: ShopStep::WAIT_DEFAULT } => {
                write!(f, "wait {replicas}")
            }
            ShopStep::Wait { replicas, timeout } => write!(f, "wait {replicas} {timeout}"),
            ShopStep::Reads(ReadFrom::Masters) => f.write_str("reads masters"),
            ShopStep::Reads(ReadFrom::Replicas) => f.write_str("reads replicas"),
            ShopStep::Capacity(Some(rate)) => write!(f, "capacity {rate}/s"),
            ShopStep::Capacity(None) => f.write_str("capacity none"),
            ShopStep::Map(MapRefresh::Periodic) => f.write_str("map periodic"),
            ShopStep::Map(MapRefresh::Lazy) => f.write_str("map lazy"),
            ShopStep::Map(MapRefresh::Mixed) => f.write_str("map mixed"),
        }
    }
}

type Parser<T> = fn(&mut Scan) -> Result<T, TextError>;

/// Each action with the usage and the parser of its arguments.
const ACTIONS: [(&str, &str, Parser<ShopStep>); 9] = [
    ("open", " RATE/s [for SPAN | for N customers]", open),
    ("close", "", |_| Ok(ShopStep::Close)),
    ("order", " COMMAND", |scan| command(scan).map(ShopStep::Order)),
    ("browse", " PERCENT% COMMAND | none", |scan| {
        or_none(scan, |scan| Ok((verbs::percent(scan)?, command(scan)?))).map(ShopStep::Browse)
    }),
    ("numbers", " N|none", |scan| {
        or_none(scan, |scan| scan.count("number")).map(ShopStep::Numbers)
    }),
    ("wait", " REPLICAS [SPAN]", wait),
    ("reads", " masters|replicas", |scan| {
        let roles = [("masters", ReadFrom::Masters), ("replicas", ReadFrom::Replicas)];
        scan.choice("role", &roles).map(ShopStep::Reads)
    }),
    ("capacity", " RATE/s|none", |scan| or_none(scan, rate).map(ShopStep::Capacity)),
    ("map", " periodic|lazy|mixed", |scan| {
        let ways = [
            ("periodic", MapRefresh::Periodic),
            ("lazy", MapRefresh::Lazy),
            ("mixed", MapRefresh::Mixed),
        ];
        scan.choice("way", &ways).map(ShopStep::Map)
    }),
];

pub(super) fn parse(scan: &mut Scan) -> Result<Line, TextError> {
    let (name, usage, read) = scan.choice("action", &ACTIONS.map(|row| (row.0, row)))?;
    scan.set_usage(format!("$ shop {name}{usage}"));
    Ok(Line::Step(Step::Shop(read(scan)?)))
}

fn or_none<T>(scan: &mut Scan, read: Parser<T>) -> Result<Option<T>, TextError> {
    if scan.eat("none") { Ok(None) } else { read(scan).map(Some) }
}

fn open(scan: &mut Scan) -> Result<ShopStep, TextError> {
    Ok(ShopStep::Open { rate_per_second: rate(scan)?, limit: scan.after("for", limit)? })
}

fn limit(scan: &mut Scan) -> Result<Limit, TextError> {
    if scan.peek().as_deref().and_then(whole_number).is_none() {
        return verbs::time_of_run(scan).map(Limit::Time);
    }
    let count = scan.count("number of customers")?;
    scan.keyword("customers")?;
    Ok(Limit::Customers(count))
}

fn rate(scan: &mut Scan) -> Result<u32, TextError> {
    let found = scan.text("rate")?;
    let rate = found.strip_suffix("/s").and_then(whole_number);
    rate.filter(|rate| (1..=ShopStep::RATE_MAX).contains(rate)).ok_or_else(|| {
        let help = "write customers per second, as in 30/s; at most 1000/s";
        scan.error_at_last(format!("`{found}` is not a rate"), help)
    })
}

fn wait(scan: &mut Scan) -> Result<ShopStep, TextError> {
    let replicas = if scan.eat("0") { 0 } else { scan.count("number of replicas")? };
    let timeout = if scan.is_at_end() { ShopStep::WAIT_DEFAULT } else { scan.span()? };
    if !(SimDuration::from_millis(1)..=ShopStep::WAIT_MAX).contains(&timeout) {
        return Err(scan.error_at_last("this timeout is out of range", "write 1ms to 5s"));
    }
    Ok(ShopStep::Wait { replicas, timeout })
}

fn command(scan: &mut Scan) -> Result<Vec<Bytes>, TextError> {
    let name = scan.word("command")?;
    let error = |message, help| TextError::new(name.column, name.length, message, help);
    let args = [vec![name.bytes.clone()], scan.rest()].concat();
    if template::request_of(&args).is_none() {
        let help = "write a data command with a key that does not block, as in SET order:<n> paid";
        return Err(error("a customer cannot send this command", help));
    }
    if template::stored_bytes(&args) > template::ORDER_BYTES_MAX {
        return Err(error("this value is too large", "let a customer write at most 4mb"));
    }
    Ok(args)
}
