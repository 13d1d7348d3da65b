//! The steps that make work take time: declared data, the rates of disks and links, a full disk.

use std::fmt;

use bytes::Bytes;
use hashslot_base::TextError;

use super::scan::Scan;
use super::{Line, PathDirection, Port, Step, verbs};

/// A change of a node's data or hardware. Rates are per second; `None` is the default.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
#[non_exhaustive]
pub enum WorkStep {
    /// Declares the size of a key's value, or of the data beside the stored keys, at a master and
    /// its replicas.
    Data { node: Port, key: Option<Bytes>, size: ByteSize },
    /// Makes the node's disk refuse all writes.
    FillDisk(Port),
    /// Makes the node's disk take writes again.
    FreeDisk(Port),
    /// Sets the rate at which the node saves and loads.
    DiskRate { node: Port, rate: Option<ByteSize> },
    /// Sets the rate of replication traffic between two nodes.
    Bandwidth { from: Port, to: Port, way: PathDirection, rate: Option<ByteSize> },
}

/// A number of bytes, written with a unit of redis.conf: `b`, `kb`, `mb` or `gb`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ByteSize(u64);

const UNITS: [(&str, u64); 4] = [("gb", 1 << 30), ("mb", 1 << 20), ("kb", 1 << 10), ("b", 1)];

impl ByteSize {
    /// The largest size: 1024 GB.
    pub const MAX: ByteSize = ByteSize(1 << 40);

    /// Creates a size; `None` above [`ByteSize::MAX`].
    pub fn new(bytes: u64) -> Option<ByteSize> {
        (bytes <= ByteSize::MAX.0).then_some(ByteSize(bytes))
    }

    /// The size in bytes.
    pub const fn bytes(self) -> u64 {
        self.0
    }

    fn parse(text: &str) -> Option<ByteSize> {
        let text = text.to_ascii_lowercase();
        let split = |&(unit, factor): &(&str, u64)| Some((text.strip_suffix(unit)?, factor));
        let (digits, factor) = UNITS.iter().find_map(split).or((text == "0").then_some(("0", 1)))?;
        let number = digits.parse::<u64>().ok().filter(|number| number.to_string() == digits)?;
        ByteSize::new(number.checked_mul(factor)?)
    }
}

impl fmt::Display for ByteSize {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match UNITS.iter().find(|(_, factor)| self.0 > 0 && self.0.is_multiple_of(*factor)) {
            Some((unit, factor)) => write!(f, "{}{unit}", self.0 / factor),
            None => f.write_str("0"),
        }
    }
}

impl WorkStep {
    /// Returns the ports of the nodes that the step names.
    pub fn ports(&self) -> Vec<Port> {
        match *self {
            WorkStep::Data { node, .. }
            | WorkStep::FillDisk(node)
            | WorkStep::FreeDisk(node)
            | WorkStep::DiskRate { node, .. } => vec![node],
            WorkStep::Bandwidth { from, to, .. } => vec![from, to],
        }
    }

    pub(super) fn write(
        &self,
        f: &mut fmt::Formatter<'_>,
        quote: fn(&[u8]) -> String,
    ) -> fmt::Result {
        let text = |rate: &Option<ByteSize>| rate.map_or("default".into(), |it| format!("{it}/s"));
        match self {
            WorkStep::Data { node, key: None, size } => write!(f, "$ data {node} {size}"),
            WorkStep::Data { node, key: Some(key), size } => {
                write!(f, "$ data {node} key {} {size}", quote(key))
            }
            WorkStep::FillDisk(node) => write!(f, "$ disk {node} full"),
            WorkStep::FreeDisk(node) => write!(f, "$ disk {node} free"),
            WorkStep::DiskRate { node, rate } => write!(f, "$ disk {node} {}", text(rate)),
            WorkStep::Bandwidth { from, to, way, rate } => {
                write!(f, "$ bandwidth {from} {way} {to} {}", text(rate))
            }
        }
    }
}

pub(super) fn data(scan: &mut Scan) -> Result<Line, TextError> {
    let node = scan.port()?;
    let key = scan.after("key", |scan| Ok(scan.word("key")?.bytes))?;
    Ok(line(WorkStep::Data { node, key, size: size(scan)? }))
}

pub(super) fn disk(scan: &mut Scan) -> Result<Line, TextError> {
    let node = scan.port()?;
    if scan.eat("full") {
        return Ok(line(WorkStep::FillDisk(node)));
    }
    if scan.eat("free") {
        return Ok(line(WorkStep::FreeDisk(node)));
    }
    scan.near_keyword("full")?;
    scan.near_keyword("free")?;
    Ok(line(WorkStep::DiskRate { node, rate: rate(scan)? }))
}

pub(super) fn bandwidth(scan: &mut Scan) -> Result<Line, TextError> {
    let (from, to, way) = verbs::link(scan, Scan::port)?;
    Ok(line(WorkStep::Bandwidth { from, to, way, rate: rate(scan)? }))
}

/// Parses the size of the values of a workload with this rate and number of keys.
pub(super) fn value_size(scan: &mut Scan, rate: u32, keys: u32) -> Result<ByteSize, TextError> {
    /// The limit for the bytes of one second, and for those of all keys. They are really stored.
    const BYTES_MAX: u64 = 32 << 20;
    let size = size(scan)?;
    if size.bytes() * u64::from(rate.max(keys)) > BYTES_MAX {
        let help = "the size times the rate, and times the number of keys, may be at most 32mb";
        return Err(scan.error_at_last("these values are too large", help));
    }
    Ok(size)
}

fn size(scan: &mut Scan) -> Result<ByteSize, TextError> {
    let found = scan.text("size")?;
    ByteSize::parse(&found).ok_or_else(|| {
        let help = "write a whole number with b, kb, mb or gb, as in 20gb; at most 1024gb";
        scan.error_at_last(format!("`{found}` is not a size"), help)
    })
}

fn rate(scan: &mut Scan) -> Result<Option<ByteSize>, TextError> {
    if scan.eat("default") {
        return Ok(None);
    }
    let found = scan.text("rate")?;
    let rate = found.strip_suffix("/s").and_then(ByteSize::parse);
    rate.filter(|rate| rate.bytes() >= 1 << 10).map(Some).ok_or_else(|| {
        let help = "write bytes per second, as in 100mb/s, at least 1kb/s; or `default`";
        scan.error_at_last(format!("`{found}` is not a rate"), help)
    })
}

fn line(step: WorkStep) -> Line {
    Line::Step(Step::Work(step))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_size_prints_in_its_largest_unit() {
        for (text, printed) in [("0", "0"), ("1024KB", "1mb"), ("4294967297b", "4294967297b")] {
            assert_eq!(ByteSize::parse(text).unwrap().to_string(), printed);
        }
        for text in ["", "gb", "20", "1.5gb", "+1kb", "01kb", "1025gb", "99999999999999999gb"] {
            assert_eq!(ByteSize::parse(text), None, "{text}");
        }
    }
}
