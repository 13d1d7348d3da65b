//! Chooses and opens the target of a replay.

use std::sync::Arc;
use std::{env, fmt};

use hashslot::failure::Failure;
use hashslot::real::docker::{DEFAULT_IMAGE, Docker};
use hashslot::real::{
    Access, CleanupPolicy, Destination, ExistingTarget, LiveError, Location, Options, ReplayPlan,
    ServerBinary, Target, TargetKind,
};
use hashslot_core::lesson::Lesson;

use super::{ReplayArgs, target_failure};

/// The target of a replay, from `--on`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReplayTarget {
    /// Nodes that hashslot starts itself.
    Own(TargetKind),
    Existing(Location),
}

impl ReplayTarget {
    /// Reads `--on`. clap does not parse it, because its error would repeat a password.
    pub fn of(args: &ReplayArgs) -> Result<ReplayTarget, Failure> {
        match &args.on {
            None => Ok(ReplayTarget::Own(default_kind())),
            Some(text) if text.contains([':', '@']) => {
                text.parse().map(ReplayTarget::Existing).map_err(target_failure)
            }
            Some(text) => text.parse().map(ReplayTarget::Own).map_err(|error| {
                Failure::usage(format!(
                    "{error}, compose:PROJECT, or HOST:PORT of a node of a cluster"
                ))
            }),
        }
    }

    /// Connects to the target. Starts, pulls and changes nothing.
    pub fn open(&self, args: &ReplayArgs) -> Result<Destination, Failure> {
        let opened = match self {
            ReplayTarget::Own(kind) => {
                let afterwards =
                    if args.keep { CleanupPolicy::Leave } else { CleanupPolicy::Remove };
                let options =
                    Options { is_confined: !args.allow_outside, afterwards, ..Options::default() };
                backend(*kind, args.image.as_deref())
                    .map(|target| Destination::Own(target, options))
            }
            ReplayTarget::Existing(location) => {
                let access =
                    if args.lend { Access::Lent } else { Access::Guest(args.allow_faults.clone()) };
                ExistingTarget::reach(location, args.connect.options(), access)
                    .map(Destination::Existing)
            }
        };
        opened.map_err(target_failure)
    }

    /// Returns another target of this machine that can do every step of a lesson, if this cannot.
    pub fn alternative(&self, lesson: &Arc<Lesson>) -> Option<TargetKind> {
        let supports = |kind: &TargetKind| {
            backend(*kind, None).is_ok_and(|target| ReplayPlan::is_supported(lesson, &target))
        };
        match self {
            ReplayTarget::Own(kind) if supports(kind) => None,
            _ => TargetKind::ALL.into_iter().find(supports),
        }
    }
}

impl fmt::Display for ReplayTarget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ReplayTarget::Own(kind) => kind.fmt(f),
            ReplayTarget::Existing(location) => location.fmt(f),
        }
    }
}

/// A server that the user has named is taken even if it does not work, so that they learn why.
fn default_kind() -> TargetKind {
    let has_server = env::var_os("HASHSLOT_REDIS_SERVER").is_some()
        || ServerBinary::find_any().is_ok_and(|server| server.must_form_a_stage().is_ok());
    if has_server { TargetKind::Processes } else { TargetKind::Docker }
}

fn backend(kind: TargetKind, image: Option<&str>) -> Result<Target, LiveError> {
    match kind {
        TargetKind::Processes => ServerBinary::find_any().map(Target::Processes),
        TargetKind::Docker => Docker::connect(image.unwrap_or(DEFAULT_IMAGE)).map(Target::Docker),
    }
}
