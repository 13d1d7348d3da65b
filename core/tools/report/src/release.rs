//! The server release that a node runs, and the nearest simulated profile.

use std::fmt;

use hashslot_node::Version;

/// The server and version that a node reports.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Release {
    /// Whether the server is Valkey.
    pub is_valkey: bool,
    /// The version, such as `7.0.15`.
    pub version: String,
}

impl Release {
    /// Parses `INFO server`. `valkey_version` takes precedence, because Valkey also reports a
    /// `redis_version`.
    pub fn read(info: &str) -> Release {
        let field = |name: &str| {
            let mut lines = info.lines().filter_map(|line| line.trim_end().split_once(':'));
            lines.find(|(known, _)| *known == name).map(|(_, value)| value.to_owned())
        };
        match field("valkey_version") {
            Some(version) => Release { is_valkey: true, version },
            None => {
                Release { is_valkey: false, version: field("redis_version").unwrap_or_default() }
            }
        }
    }

    /// Parses the log message `Redis version=7.0.15, bits=64, ...`.
    pub fn of_banner(message: &str) -> Option<Release> {
        let valkey = message.strip_prefix("Valkey version=");
        let (version, _) = valkey.or(message.strip_prefix("Redis version="))?.split_once(',')?;
        Some(Release { is_valkey: valkey.is_some(), version: version.to_owned() })
    }

    /// Returns the major and minor version.
    pub fn line(&self) -> (u32, u32) {
        let mut numbers = self.version.split('.').map(|part| part.parse().unwrap_or(0));
        (numbers.next().unwrap_or(0), numbers.next().unwrap_or(0))
    }

    /// Returns the simulated profile closest to this release.
    ///
    /// Redis 7.2 added shard ids and the gossip of CLUSTER FORGET, and Valkey 7.2 is its fork. Both
    /// are therefore nearer to Redis 8.0 than to Redis 7.0 or Valkey 8.1. Redis 8.4 added
    /// CLUSTER MIGRATION.
    pub fn nearest(&self) -> Version {
        match (self.is_valkey, self.line()) {
            (true, (9.., _)) => Version::Valkey9,
            (true, (8, _)) => Version::Valkey8,
            (false, line) if line >= (8, 4) => Version::Redis8_8,
            (_, line) if line >= (7, 2) => Version::Redis8,
            _ => Version::Redis7,
        }
    }
}

impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", if self.is_valkey { "Valkey" } else { "Redis" }, self.version)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_release_of_valkey_is_not_taken_for_one_of_redis() {
        let release = Release::read("# Server\r\nredis_version:7.2.4\r\nvalkey_version:9.1.2\r\n");
        assert_eq!((release.is_valkey, release.line()), (true, (9, 1)));
        assert_eq!(Release::read("redis_version:7.0.15").line(), (7, 0));
    }

    #[test]
    fn a_release_follows_the_rules_of_its_family() {
        let nearest =
            |is_valkey, version: &str| Release { is_valkey, version: version.to_owned() }.nearest();
        assert_eq!(nearest(false, "6.2.17"), Version::Redis7);
        assert_eq!(nearest(false, "7.0.15"), Version::Redis7);
        assert_eq!(nearest(false, "7.2.0"), Version::Redis8);
        assert_eq!(nearest(false, "7.4.2"), Version::Redis8);
        assert_eq!(nearest(false, "8.2.1"), Version::Redis8);
        assert_eq!(nearest(false, "8.4.0"), Version::Redis8_8);
        assert_eq!(nearest(true, "7.2.9"), Version::Redis8);
        assert_eq!(nearest(true, "8.0.1"), Version::Valkey8);
        assert_eq!(nearest(true, "9.1.2"), Version::Valkey9);
    }
}
