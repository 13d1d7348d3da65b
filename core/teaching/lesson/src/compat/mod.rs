//! Names of earlier releases: deprecated aliases, and methods that return English text.

#![allow(deprecated, missing_docs)]

mod english;

use std::ops::Deref;

use hashslot_base::Time;
use hashslot_node::Version;
use hashslot_sim::step::Step;

use crate::format::{FrontMatter, Goal, StepUse};
use crate::transcript::read_refusal;
use crate::{Observation, Player};

/// Keeps `redis`, the deprecated name of the `version` field of [`FrontMatter`], readable.
pub struct FrontMatterAliases {
    #[deprecated(note = "use `version`")]
    pub redis: Version,
}

#[doc(hidden)]
impl Deref for FrontMatter {
    type Target = FrontMatterAliases;

    fn deref(&self) -> &FrontMatterAliases {
        match self.version {
            Version::Redis7 => &FrontMatterAliases { redis: Version::Redis7 },
            Version::Redis8 => &FrontMatterAliases { redis: Version::Redis8 },
            Version::Redis8_8 => &FrontMatterAliases { redis: Version::Redis8_8 },
            Version::Valkey8 => &FrontMatterAliases { redis: Version::Valkey8 },
            Version::Valkey9 => &FrontMatterAliases { redis: Version::Valkey9 },
        }
    }
}

#[doc(hidden)]
impl Player {
    #[deprecated(note = "renamed to `check_goal`")]
    pub fn judge(&mut self, since: Time) {
        self.check_goal(since);
    }

    #[deprecated(note = "renamed to `observe`")]
    pub fn tell(&mut self, observation: Observation) -> Result<(), String> {
        self.observe(observation)
    }
}

impl Goal {
    /// Returns the cost of `step`, given its output. A rejected step costs nothing.
    pub fn cost(&self, step: &Step, printed: &[String]) -> u32 {
        let is_refused = printed.iter().any(|line| read_refusal(line).is_some());
        u32::from(!is_refused && self.use_of(step) == StepUse::Tool)
    }
}
