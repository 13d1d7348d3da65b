//! Replaces what identifies a cluster, so that a text can be shared.
//!
//! No rule can find the names in prose, so only the recognised lines are kept. In them, each IP
//! address, id and label of a name gets one substitute. Addresses and ids keep their order, since
//! the smaller id wins a collision of epochs. Ports, times and the names of keys stay.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{Ipv4Addr, Ipv6Addr};

use super::reader::Reader;
use super::{Field, Info, Input, Paste, ids, is_among, is_hex, is_number};

/// Generic hostname labels that are not anonymized, because log messages use them as words.
const COMMON: &str = "redis valkey master slave replica primary sentinel node server cluster \
    localhost default svc local example hidden log conf txt pod host port process the mymaster \
    x xx xxx nodes data slots";
const SOURCE_FILES: &str = "java py go js ts c cs rb php rs kt scala rdb aof conf log pid so";
const DOMAINS: &str = "com net org io local internal lan corp cloud example dev svc";
const LIBRARIES: &str = "java javax sun redis valkey io org System StackExchange rediscluster";
/// The settings whose values are names or paths.
const NAMING_SETTINGS: &str = "cluster-announce-hostname cluster-announce-human-nodename \
    cluster-announce-ip replica-announce-ip masteruser user replicaof bind syslog-ident";

/// Returns the recognised lines of `text`, without passwords, and with substitutes for their
/// addresses, names and ids. The result is empty if the text cannot be read.
pub fn anonymized_output(text: &str) -> String {
    let Ok((paste, transcript)) = Reader::with_transcript().read(&[Input { name: "", text }], &[])
    else {
        return String::new();
    };
    let transcript = super::output_without_passwords(&transcript);
    let mut found = Found::default();
    found.add_names_of(&paste);
    transcript.lines().for_each(|line| found.add_line(line));
    let substitutes = found.substitutes();
    let mut out = String::with_capacity(transcript.len());
    for (token, is_word) in tokens(&transcript) {
        out += &if is_word { substitutes.replace(token) } else { token.to_owned() };
    }
    out
}

/// Splits `text` into words and separators. The flag is true for a word, such as a name or address.
fn tokens(text: &str) -> impl Iterator<Item = (&str, bool)> {
    let is_part = |c: char| c.is_alphanumeric() || "._-".contains(c);
    let mut rest = text;
    std::iter::from_fn(move || {
        let first = rest.chars().next()?;
        let is_word = first.is_alphanumeric();
        let word_end = || rest.find(|c| !is_part(c)).unwrap_or(rest.len());
        let ipv6 = ipv6_length(rest);
        let length = ipv6.unwrap_or_else(|| if is_word { word_end() } else { first.len_utf8() });
        let token = &rest[..length];
        let token = if is_word { token.trim_end_matches('.') } else { token };
        rest = &rest[token.len()..];
        Some((token, is_word || ipv6.is_some()))
    })
}

/// The length of the IPv6 address at the start of `text`. Redis appends a port without brackets.
fn ipv6_length(text: &str) -> Option<usize> {
    let length =
        text.bytes().take(46).take_while(|byte| byte.is_ascii_hexdigit() || *byte == b':').count();
    let whole = &text[..length];
    let is_address = |word: &&str| word.len() > 3 && word.parse::<Ipv6Addr>().is_ok();
    let has_port = |(_, port): &(&str, &str)| port.len() >= 4 && is_number(port);
    let without_port = whole.rsplit_once(':').filter(has_port).map(|(address, _)| address);
    let is_word_end = !text[length..].starts_with(|c: char| c.is_alphanumeric());
    without_port
        .filter(is_address)
        .or(Some(whole).filter(is_address))
        .filter(|_| is_word_end)
        .map(str::len)
}

/// The addresses, names and node ids found in the text, which must be anonymized.
#[derive(Default)]
struct Found {
    ipv4: BTreeSet<Ipv4Addr>,
    ipv6: BTreeSet<Ipv6Addr>,
    ids: BTreeSet<String>,
    labels: BTreeSet<String>,
}

impl Found {
    fn add_names_of(&mut self, paste: &Paste) {
        let rows = paste.tables.iter().flat_map(|table| &table.rows);
        let hosts = rows.flat_map(|row| row.hostname.iter().chain([&row.host]));
        let sources = (paste.tables.iter().flat_map(|table| &table.source))
            .chain(paste.infos.iter().flat_map(|info| &info.source))
            .chain(paste.instances.iter().flat_map(|instance| &instance.source))
            .chain(paste.configs.iter().flat_map(|config| &config.source))
            .chain(paste.logs.iter().map(|log| &log.source))
            .chain(paste.hosts.iter().map(|host| &host.name));
        hosts.chain(sources).for_each(|name| self.add_names(name));
        for (name, field) in paste.configs.iter().flat_map(|config| &config.directives) {
            let mut words = field.value.split(' ');
            match name.as_str() {
                "sentinel" => words.skip(1).take(2).for_each(|word| self.add_names(word)),
                name if is_among(name, NAMING_SETTINGS) => {
                    self.add_names(words.next().unwrap_or(""))
                }
                _ => {}
            }
        }
        let of_instance =
            |instance| ["name", "ip", "master-host"].map(|name| field(instance, name));
        let fields = paste.infos.iter().map(|info| field(info, "master_host"));
        let fields = fields.chain(paste.instances.iter().flat_map(of_instance)).flatten();
        fields.for_each(|field| self.add_names(&field.value));
    }

    fn add_names(&mut self, text: &str) {
        let words = tokens(text).filter(|(word, is_word)| *is_word && !word.contains(':'));
        let labels = words.flat_map(|(word, _)| word.split('.'));
        let is_telling = |label: &&str| {
            label.contains(char::is_alphabetic)
                && !is_among(label, COMMON)
                && !is_among(label, "yes no")
                && !label.starts_with("password-")
        };
        self.labels.extend(labels.filter(is_telling).map(str::to_lowercase));
    }

    fn add_line(&mut self, line: &str) {
        if line.starts_with("==> ") || line.starts_with("$ ssh ") {
            self.add_names(
                line.split(' ').nth(if line.starts_with('$') { 2 } else { 1 }).unwrap_or(""),
            );
        } else if line.ends_with(':') && !line.contains(' ') && !super::info::continues(line) {
            self.add_names(line.strip_prefix("Output:").unwrap_or(line));
        }
        let is_field = super::info::starts(line) || super::info::continues(line);
        let mut at = 0;
        for (word, is_word) in tokens(line) {
            let (before, after) = (&line[..at], &line[at + word.len()..]);
            at += word.len();
            if !is_word {
                continue;
            }
            if let Ok(ip) = word.parse::<Ipv4Addr>() {
                self.ipv4.extend((!ip.is_loopback() && !ip.is_unspecified()).then_some(ip));
            } else if let Ok(ip) = word.parse::<Ipv6Addr>() {
                self.ipv6.insert(ip);
            } else if let Some(id) = word.rsplit('-').next().filter(|end| is_id(end)) {
                self.ids.insert(id.to_ascii_lowercase());
            } else if is_name(before, word, after) && !(is_field && before.is_empty()) {
                self.add_names(word);
            } else if let Some(package) = own_package(word) {
                self.add_names(package);
            }
        }
    }

    fn substitutes(self) -> Substitutes {
        // Substitutes come from the IP ranges reserved for documentation, and then for benchmarks.
        let ipv4 = self.ipv4.iter().zip(0u32..).map(|(ip, index)| {
            let new = match [[192, 0, 2], [198, 51, 100], [203, 0, 113]].get(index as usize / 254) {
                Some(&[a, b, c]) => Ipv4Addr::new(a, b, c, (index % 254 + 1) as u8),
                None => Ipv4Addr::from_bits(Ipv4Addr::new(198, 18, 0, 0).to_bits() + index),
            };
            (ip.to_string(), new.to_string())
        });
        let ipv6 = self.ipv6.iter().zip(1u128..).map(|(ip, index)| {
            (ip.to_string(), Ipv6Addr::from_bits((0x2001_0db8 << 96) + index).to_string())
        });
        let step = u64::from(u32::MAX) / (self.ids.len() as u64 + 1);
        let ids = self.ids.into_iter().zip(1..).map(|(id, rank): (String, u64)| {
            let fill = ids::substitute(&format!("#{rank}")).to_string();
            (id, format!("{:08x}{}", rank * step, &fill[8..]))
        });
        let width = self.labels.len().to_string().len();
        let labels = self.labels.into_iter().zip(1usize..);
        Substitutes {
            addresses: ipv4.chain(ipv6).collect(),
            ids: ids.collect(),
            labels: labels
                .map(|(label, number)| (label, format!("name{number:0width$}")))
                .collect(),
        }
    }
}

fn field<'a>(info: &'a Info, name: &str) -> Option<&'a Field> {
    info.fields.get(name)
}

fn is_id(word: &str) -> bool {
    word.len() == 40 && is_hex(word) && word.bytes().any(|digit| digit != b'0')
}

/// Whether `word` names a host, a user, a directory or a monitored master, by its surroundings.
fn is_name(before: &str, word: &str, after: &str) -> bool {
    let last = word.rsplit('.').next().unwrap_or(word);
    let is_file = word.contains('.') && is_among(last, SOURCE_FILES);
    let digits = after
        .strip_prefix(':')
        .and_then(|rest| rest.split(|c: char| !c.is_ascii_alphanumeric()).next())
        .filter(|port| is_number(port))
        .map_or(0, str::len);
    let is_domain = word.contains('.') && is_among(last, DOMAINS) && own_package(word).is_none();
    let is_directory = before.ends_with('/') && after.starts_with('/');
    let is_value =
        ["name=", "user=", "ip=", "+switch-master ", " @ "].iter().any(|key| before.ends_with(key));
    let event = before.strip_suffix(" master ").and_then(|head| head.rsplit(' ').next());
    let is_monitored = event.is_some_and(|name| name.starts_with(['+', '-']));
    // Redis 7.2 logs a node's name in parentheses after its id.
    let is_node_name =
        before.strip_suffix(" (").and_then(|head| head.rsplit(' ').next()).is_some_and(is_id)
            && after.starts_with(')');
    (4..=5).contains(&digits) && !is_file
        || is_domain
        || is_directory
        || is_value
        || is_monitored
        || is_node_name
}

/// The package of a class that is not from a known library, such as `com.shop` of `com.shop.Cart`.
fn own_package(word: &str) -> Option<&str> {
    let (package, class) = word.rsplit_once('.')?;
    let is_library = is_among(package.split('.').next()?, LIBRARIES);
    (package.contains('.') && class.starts_with(char::is_uppercase) && !is_library)
        .then_some(package)
}

struct Substitutes {
    addresses: BTreeMap<String, String>,
    ids: BTreeMap<String, String>,
    labels: BTreeMap<String, String>,
}

impl Substitutes {
    fn replace(&self, word: &str) -> String {
        let address =
            word.parse::<Ipv6Addr>().map_or_else(|_| word.to_owned(), |ip| ip.to_string());
        if let Some(new) = self.addresses.get(&address) {
            return new.clone();
        }
        let label = |label: &str| {
            let lower = label.to_lowercase();
            let known = self.labels.get(&lower).cloned();
            known.or_else(|| self.id(&lower)).unwrap_or_else(|| label.to_owned())
        };
        word.split('.').map(label).collect::<Vec<_>>().join(".")
    }

    /// The anonymized form of a node id or id prefix, also inside `[slot->-id]` or `[slot-<-id]`.
    fn id(&self, word: &str) -> Option<String> {
        let (lead, digits) = word.split_at(word.rfind('-').map_or(0, |at| at + 1));
        let (id, new) = self.ids.range(digits.to_owned()..).next().filter(|_| digits.len() >= 6)?;
        id.starts_with(digits).then(|| format!("{lead}{}", &new[..digits.len()]))
    }
}
