//! The record of a problem: its sentences, its signs, and its relations to other problems.

use hashslot_diagnosis::Problem as WhyProblem;
use hashslot_message::Sentence;

use super::evidence::Settings;
use super::log_rule::{Alternatives, Rule};
use super::sighting::Sighting;
use super::symptom::Symptom;
use super::terms::Terms;
use crate::errors::ErrorKind;

/// Declares the records of a module, and lists them in `RECORDS`.
///
/// The first line binds the [`Terms`] for the sentences, and three names for the conditions: a
/// [`Sighting`] of the record itself, another one, and a problem that Why has found in a table.
/// A record `NAME { .. }` defines `Problem::NAME`. It has these entries, in this order; only the
/// first is required.
///
/// | entry | meaning |
/// |---|---|
/// | `problem SENTENCE;` | the headline of the finding |
/// | `unspecific true;` | a client reports it whatever the reason is |
/// | `explains [NAME, ..] if CONDITION;` | its effects; either part may be left out |
/// | `becomes SYMPTOM if CONDITION;` | its meaning together with such an effect |
/// | `follows [Variant, ..] if CONDITION;` | the problems of Why that explain it; likewise |
/// | `cause NAME: SENTENCE, explains if CONDITION;` | `Cause::NAME`; its effects are optional |
/// | `advice NAME: SENTENCE;` | `Advice::NAME` |
/// | `const NAME: Type = ..;` | a part of several signs, or a symptom that `rules` detects |
/// | `sign Variant(..);` | a [`Sign`] |
macro_rules! records {
    (
        |$terms:pat_param, $root:ident, $effect:ident, $why:ident|
        $($name:ident {
            problem $sentence:expr;
            $(unspecific $is_unspecific:literal;)?
            $(explains $([$($explained:ident),+])? $(if $explains:expr)?;)*
            $(becomes $together:ident if $becomes:expr;)?
            $(follows $([$($followed:ident),+])? $(if $follows:expr)?;)*
            $(cause $cause:ident: $cause_sentence:expr $(, explains if $cause_explains:expr)?;)*
            $(advice $advice:ident: $advice_sentence:expr;)*
            $($(#[$doc:meta])* const $constant:ident: $type:ty = $value:expr;)*
            $(sign $sign:ident $arguments:tt;)*
        })+
    ) => {
        #[allow(unused_variables, reason = "an entry uses only some of the bound names")]
        const _: () = {$(
            impl Problem {
                pub const $name: Problem = Problem(&Definition {
                    $(is_unspecific: $is_unspecific,)?
                    explains: &[$(|$root, $effect| {
                        true $(&& $effect.is(&[$(Problem::$explained),+]))? $(&& $explains)?
                    }),*],
                    $(becomes: |$effect| $becomes.then_some($together),)?
                    follows: &[$(|$why| {
                        true $(&& matches!($why, $(hashslot_diagnosis::Problem::$followed(_))|+))?
                            $(&& $follows)?
                    }),*],
                    ..Definition::new(stringify!($name), |$terms| $sentence)
                });
            }
            impl Cause {$(
                pub const $cause: Cause = Cause(&Definition {
                    explains: &[$(|$root, $effect| $cause_explains)?],
                    ..Definition::new(stringify!($cause), |$terms| $cause_sentence)
                });
            )*}
            impl Advice {$(
                pub const $advice: Advice =
                    Advice(&Definition::new(stringify!($advice), |$terms| $advice_sentence));
            )*}
        )+};

        $($($(#[$doc])* pub const $constant: $type = $value;)*)+

        pub(super) static RECORDS: &[Record] = &[$(Record {
            signs: &[$(Sign::$sign $arguments),*],
            #[cfg(test)]
            definitions: &[Problem::$name.0 $(, Cause::$cause.0)* $(, Advice::$advice.0)*],
        }),+];
    };
}
pub(super) use records;

/// The part of a record that is matched against the evidence.
pub struct Record {
    pub signs: &'static [Sign],
    #[cfg(test)]
    pub definitions: &'static [&'static Definition],
}

/// A problem that a log, INFO, a setting or an error shows.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Problem(pub(super) &'static Definition);

/// The cause of a [`Problem`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Cause(pub(super) &'static Definition);

/// Manual steps or prevention, as prose.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Advice(pub(super) &'static Definition);

/// The entries of `records!` for one problem, cause or advice. Only `weigh` applies the relations.
pub struct Definition {
    /// The name of the constant, which identifies it.
    pub name: &'static str,
    pub sentence: fn(&Terms) -> Sentence,
    pub is_unspecific: bool,
    pub explains: &'static [fn(&Sighting, &Sighting) -> bool],
    pub becomes: fn(&Sighting) -> Option<Symptom>,
    pub follows: &'static [fn(&WhyProblem) -> bool],
}

impl Definition {
    pub const fn new(name: &'static str, sentence: fn(&Terms) -> Sentence) -> Definition {
        Definition {
            name,
            sentence,
            is_unspecific: false,
            explains: &[],
            becomes: |_| None,
            follows: &[],
        }
    }

    pub fn sentence(&self, terms: &Terms) -> Sentence {
        (self.sentence)(terms)
    }
}

impl PartialEq for Definition {
    fn eq(&self, other: &Definition) -> bool {
        self.name == other.name
    }
}

impl Eq for Definition {}

/// Evidence that shows a symptom. Every sign that matches counts.
pub enum Sign {
    /// An error of a server, a tool or a library.
    Error(&'static [ErrorKind], Symptom),
    /// Messages anywhere in a log.
    Log(Rule),
    /// Messages after which the log shows no recovery.
    Open(Alternatives),
    /// Like `Open`, for messages that name the other node involved.
    OpenAtPeer(Alternatives),
    /// Like `Open`, but after a recovery the problem is reported as a past one.
    OpenOrOver(Alternatives),
    /// Fields of INFO.
    Info(Tests, Symptom),
    /// Settings: the directives to quote, and the predicate that detects the symptom.
    Setting(Symptom, &'static [&'static str], fn(&Settings) -> bool),
}

/// Conditions on named INFO fields, all of which must hold.
pub type Tests = &'static [(&'static str, Test)];

/// A condition on the value of an INFO field; only `IsNot` holds if the field is missing.
pub enum Test {
    Is(&'static str),
    IsNot(&'static str),
    Has(&'static str),
    Above(u64),
    Below(u64),
    /// The value is at least that of this other field.
    Reaches(&'static str),
}
