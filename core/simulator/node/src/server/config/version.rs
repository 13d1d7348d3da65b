//! The server versions that can be simulated. Their differences are in `Profile`.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// A Redis or Valkey version that can be simulated.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Version {
    /// Redis 7.0, the default.
    #[default]
    #[serde(rename = "7.0")]
    Redis7,
    /// Redis 8.0.
    #[serde(rename = "8.0")]
    Redis8,
    /// Valkey 8.1.
    #[serde(rename = "valkey-8.1")]
    Valkey8,
    /// Valkey 9.
    #[serde(rename = "valkey-9")]
    Valkey9,
    /// Redis 8.8. It is last because stored links hold the index of a variant.
    #[serde(rename = "8.8")]
    Redis8_8,
}

impl Version {
    /// All versions: Redis, then Valkey, oldest first.
    pub const ALL: [Version; 5] =
        [Version::Redis7, Version::Redis8, Version::Redis8_8, Version::Valkey8, Version::Valkey9];

    /// Returns the display name, such as `Redis 7.0`.
    pub const fn title(self) -> &'static str {
        match self {
            Version::Redis7 => "Redis 7.0",
            Version::Redis8 => "Redis 8.0",
            Version::Redis8_8 => "Redis 8.8",
            Version::Valkey8 => "Valkey 8.1",
            Version::Valkey9 => "Valkey 9",
        }
    }

    /// Returns the identifier, such as `redis-7.0`.
    pub const fn name(self) -> &'static str {
        match self {
            Version::Redis7 => "redis-7.0",
            Version::Redis8 => "redis-8.0",
            Version::Redis8_8 => "redis-8.8",
            Version::Valkey8 => "valkey-8.1",
            Version::Valkey9 => "valkey-9",
        }
    }

    /// Returns the front matter line that selects this version in a lesson.
    pub fn front_matter(self) -> String {
        let (program, number) = self.parts();
        format!("{program}: \"{number}\"")
    }

    fn parts(self) -> (&'static str, &'static str) {
        self.name().split_once('-').expect("a name has a program and a number")
    }

    /// Whether a release number such as `7.0.15` belongs to this version. No number belongs to both
    /// a Redis and a Valkey version.
    pub fn includes(self, release: &str) -> bool {
        let (_, number) = self.parts();
        release.strip_prefix(number).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    }

    /// Looks up a version by product name (`redis`, `valkey`) and number (`7`, `7.0`, `7.0.15`).
    pub fn of(program: &str, number: &str) -> Option<Version> {
        let whole = format!("{number}.0");
        let is_it = |one: &Version| {
            let includes = one.includes(number) || one.includes(&whole);
            one.parts().0.eq_ignore_ascii_case(program) && includes
        };
        Version::ALL.into_iter().find(is_it)
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// The error for an unknown version name. Its message lists the valid names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("write redis-7.0, redis-8.0, redis-8.8, valkey-8.1 or valkey-9")]
pub struct UnknownVersion;

impl FromStr for Version {
    type Err = UnknownVersion;

    fn from_str(text: &str) -> Result<Version, UnknownVersion> {
        let words = text.trim().split_once(['-', ' ', ':', '=']);
        words
            .and_then(|(program, number)| Version::of(program, number.trim()))
            .ok_or(UnknownVersion)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_version_is_read_as_it_is_written() {
        for version in Version::ALL {
            assert_eq!(version.to_string().parse(), Ok(version));
            assert_eq!(version.title().parse(), Ok(version));
            assert!(UnknownVersion.to_string().contains(&version.to_string()));
        }
        let included = |release| Version::ALL.into_iter().find(|one| one.includes(release));
        assert_eq!(included("7.0.15"), Some(Version::Redis7));
        assert_eq!(included("8.8.0"), Some(Version::Redis8_8));
        assert_eq!(included("8.1.1"), Some(Version::Valkey8));
        assert_eq!(included("9.1.2"), Some(Version::Valkey9));
        assert_eq!((included("7.2.4"), included("90.1")), (None, None));
        assert_eq!("Valkey 9.0".parse(), Ok(Version::Valkey9));
        assert_eq!("valkey-9.1".parse(), Ok(Version::Valkey9));
        assert_eq!("redis-8".parse(), Ok(Version::Redis8));
        assert_eq!("redis 6".parse::<Version>(), Err(UnknownVersion));
        assert_eq!("9".parse::<Version>(), Err(UnknownVersion));
    }
}
