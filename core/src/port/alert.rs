//! Alerts: what a Sentinel notices.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelEvent`): a Sentinel publishes each of its events on a
//! channel with the name of the event, and writes the same words into its log. A few things are
//! only written into the log.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::words::Addr;

/// One thing that a Sentinel has noticed.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Alert {
    pub signal: Signal,
    /// The server or Sentinel that it is about.
    pub about: Option<Addr>,
    pub figure: Figure,
    /// The message that subscribers get.
    pub text: Box<str>,
}

/// The numbers of an alert.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Figure {
    None,
    Epoch(u64),
    Count { have: u64, needed: u64 },
    Wait { left_ms: u64, until_ms: u64 },
}

/// The kind of an alert.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Signal {
    // What a person told it to do.
    Monitor,
    Removed,
    Set,
    Reset,
    Forced,
    // Knowing others.
    Replica,
    Fellow,
    FellowMoved,
    FellowReplaced,
    Reboot,
    ExpectedRole,
    UnexpectedRole,
    // Failure detection.
    Sdown,
    SdownOver,
    Odown,
    OdownOver,
    Tilt,
    TiltOver,
    // Elections.
    NewEpoch,
    Delayed,
    Try,
    Vote,
    Elected,
    NotElected,
    // The work of the leader.
    Selecting,
    NoGoodReplica,
    Selected,
    Promoting,
    AwaitsPromotion,
    NotPromoted,
    Promoted,
    Reconfiguring,
    ReconfSent,
    ReconfSentLate,
    ReconfIgnored,
    ReconfBegun,
    ReconfDone,
    EndForTimeout,
    End,
    // The new master.
    Update,
    Switch,
    Convert,
    Fix,
    // What only stands in the log.
    Started,
    Saved,
    VoteHeard,
}

impl Signal {
    /// The name of its channel. Those that are not published have a name without a sign.
    pub const fn name(self) -> &'static str {
        match self {
            Signal::Monitor => "+monitor",
            Signal::Removed => "-monitor",
            Signal::Set => "+set",
            Signal::Reset => "+reset-master",
            Signal::Forced => "forced",
            Signal::Replica => "+slave",
            Signal::Fellow => "+sentinel",
            Signal::FellowMoved => "+sentinel-address-switch",
            Signal::FellowReplaced => "+sentinel-invalid-addr",
            Signal::Reboot => "+reboot",
            Signal::ExpectedRole => "+role-change",
            Signal::UnexpectedRole => "-role-change",
            Signal::Sdown => "+sdown",
            Signal::SdownOver => "-sdown",
            Signal::Odown => "+odown",
            Signal::OdownOver => "-odown",
            Signal::Tilt => "+tilt",
            Signal::TiltOver => "-tilt",
            Signal::NewEpoch => "+new-epoch",
            Signal::Delayed => "delayed",
            Signal::Try => "+try-failover",
            Signal::Vote => "+vote-for-leader",
            Signal::Elected => "+elected-leader",
            Signal::NotElected => "-failover-abort-not-elected",
            Signal::Selecting => "+failover-state-select-slave",
            Signal::NoGoodReplica => "-failover-abort-no-good-slave",
            Signal::Selected => "+selected-slave",
            Signal::Promoting => "+failover-state-send-slaveof-noone",
            Signal::AwaitsPromotion => "+failover-state-wait-promotion",
            Signal::NotPromoted => "-failover-abort-slave-timeout",
            Signal::Promoted => "+promoted-slave",
            Signal::Reconfiguring => "+failover-state-reconf-slaves",
            Signal::ReconfSent => "+slave-reconf-sent",
            Signal::ReconfSentLate => "+slave-reconf-sent-be",
            Signal::ReconfIgnored => "-slave-reconf-sent-timeout",
            Signal::ReconfBegun => "+slave-reconf-inprog",
            Signal::ReconfDone => "+slave-reconf-done",
            Signal::EndForTimeout => "+failover-end-for-timeout",
            Signal::End => "+failover-end",
            Signal::Update => "+config-update-from",
            Signal::Switch => "+switch-master",
            Signal::Convert => "+convert-to-slave",
            Signal::Fix => "+fix-slave-config",
            Signal::Started => "started",
            Signal::Saved => "saved",
            Signal::VoteHeard => "vote-heard",
        }
    }

    pub fn is_published(self) -> bool {
        self.name().starts_with(['+', '-'])
    }

    /// Whether it says nothing that the alerts around it do not say.
    pub fn is_logged_only(self) -> bool {
        use Signal::{Promoting, Reconfiguring, Saved, Selecting, Started, VoteHeard};
        matches!(self, Started | Saved | VoteHeard | Selecting | Promoting | Reconfiguring)
    }

    /// Whether it tells why a failover does not happen.
    pub fn is_refusal(self) -> bool {
        use Signal::{Delayed, NoGoodReplica, NotElected, NotPromoted};
        matches!(self, Delayed | NotElected | NoGoodReplica | NotPromoted)
    }
}

impl Alert {
    pub fn new(signal: Signal, about: Option<Addr>, text: impl Into<Box<str>>) -> Alert {
        Alert { signal, about, figure: Figure::None, text: text.into() }
    }

    pub fn with(self, figure: Figure) -> Alert {
        Alert { figure, ..self }
    }

    /// The same with further words in its message.
    pub fn saying(self, more: impl fmt::Display) -> Alert {
        Alert { text: format!("{} {more}", self.text).into(), ..self }
    }
}

impl fmt::Debug for Alert {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.signal.name(), self.text)
    }
}
