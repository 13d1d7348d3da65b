//! Substitutes for the names and addresses in the files of a deployment.
//!
//! Names are replaced word by word, so that one which a variable completes still resolves. An
//! address keeps its last two bytes, and so stays in its subnet.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;

use super::{Container, Deployment, Family, Network, Storage};
use crate::paste::is_among;

/// The words that reveal nothing, or that have a meaning to Docker, an image or a shell.
const KEPT: &str = "redis valkey master mymaster slave replica replicas primary sentinel node \
    nodes server cluster cli create creator init setup start run entry entrypoint command config \
    configs conf cfg data dump net network networks bridge host hosts hostname localhost gateway \
    default internal external local docker dockerfile compose container containers override \
    service services volume volumes secret secrets file env environment yaml yml txt acl log app \
    image build context name names port ports include extends source target type bind link links \
    user test healthcheck deploy restart mode address subnet driver bitnami bitnamilegacy library \
    alpine latest stack etc usr opt var lib bin tmp dev bash echo sleep exec cat sed yes password \
    pass auth monitor mounted overrides scripts failover com org ping check info get set dir for \
    done the read only";
const DOMAINS: &str = "com net org io local internal lan corp cloud example dev svc";

/// The substitutes that have been chosen.
#[derive(Default)]
pub struct Pseudonyms {
    /// The number of each word to replace, in lower case.
    words: BTreeMap<String, usize>,
    /// The names of the directives, which stay whatever words they have.
    directives: BTreeSet<String>,
    networks: BTreeMap<[u8; 2], u8>,
}

/// Whether an image or Compose itself may read this variable.
pub fn is_of_image(variable: &str) -> bool {
    ["REDIS", "VALKEY", "ALLOW_", "COMPOSE_"].iter().any(|start| variable.starts_with(start))
}

impl Pseudonyms {
    /// Collects the names in `deployment`, and in the `paths` of its files.
    pub fn of(deployment: &Deployment, paths: &[&str]) -> Pseudonyms {
        let mut own = Pseudonyms::default();
        paths.iter().for_each(|path| own.add(path));
        deployment.containers.iter().for_each(|container| own.add_container(container));
        own
    }

    fn add_container(&mut self, container: &Container) {
        let mut names = vec![&container.name];
        names.extend(container.container_name.iter().chain(container.extra_hosts.keys()));
        names.extend((container.image.family == Family::Other).then_some(&container.image.name));
        if let Network::Own(networks) = &container.network {
            names.extend(networks.iter().flat_map(|own| own.names.iter().chain([&own.network])));
        }
        for mount in &container.mounts {
            if let Storage::Bind(source) | Storage::Volume(source) = &mount.source {
                names.push(source);
            }
        }
        for directive in container.server.iter().flat_map(|server| &server.directives) {
            self.directives.insert(directive.name.clone());
            let ends = ["-ip", "name", "user", "replicaof"];
            if directive.name == "sentinel" {
                self.directives.extend(directive.args.first().cloned());
                names.extend(directive.args.iter().skip(1).take(2));
            } else if ends.iter().any(|end| directive.name.ends_with(end)) {
                names.extend(directive.args.first());
            }
        }
        names.into_iter().for_each(|name| self.add(name));
    }

    fn add(&mut self, name: &str) {
        for word in name.split(|c: char| !c.is_alphabetic()) {
            if word.len() > 2 && !is_among(word, KEPT) {
                let next = self.words.len() + 1;
                self.words.entry(word.to_lowercase()).or_insert(next);
            }
        }
    }

    /// Replaces the names in `text`, also those of the project and of domains.
    pub fn replace(&mut self, text: &str) -> String {
        for line in text.lines().map(str::trim) {
            let name = line.strip_prefix("name:").or(line.strip_prefix("COMPOSE_PROJECT_NAME="));
            self.add(name.unwrap_or_default());
        }
        let tokens = || pieces(text, |c| c.is_alphanumeric() || "._-".contains(c));
        let domains = tokens().filter_map(|token| token.rsplit_once('.'));
        domains.filter(|(_, top)| is_among(top, DOMAINS)).for_each(|(name, _)| self.add(name));
        tokens().map(|token| self.token(token)).collect()
    }

    fn token(&mut self, token: &str) -> String {
        // A default follows `:-`.
        let bare = token.trim_start_matches('-');
        if let Ok(ip) = bare.parse() {
            return token.replace(bare, &self.address(ip).to_string());
        }
        if token.starts_with("--") || is_of_image(token) || self.directives.contains(token) {
            return token.to_owned();
        }
        let word = |word: &str| match self.words.get(&word.to_lowercase()) {
            Some(number) if word.chars().all(char::is_uppercase) => format!("NAME{number}X"),
            Some(number) => format!("name{number}x"),
            None => word.to_owned(),
        };
        pieces(token, char::is_alphabetic).map(word).collect()
    }

    fn address(&mut self, ip: Ipv4Addr) -> Ipv4Addr {
        let [first, second, third, fourth] = ip.octets();
        let is_of_docker = first == 172 && ip.is_private();
        if is_of_docker || ip.is_loopback() || ip.is_unspecified() {
            return ip;
        }
        let next = !(self.networks.len() as u8);
        Ipv4Addr::new(10, *self.networks.entry([first, second]).or_insert(next), third, fourth)
    }
}

/// Splits `text` wherever the value of `test` changes.
fn pieces(mut text: &str, test: fn(char) -> bool) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        let kind = test(text.chars().next()?);
        let piece;
        (piece, text) = text.split_at(text.find(|c| test(c) != kind).unwrap_or(text.len()));
        Some(piece)
    })
}
