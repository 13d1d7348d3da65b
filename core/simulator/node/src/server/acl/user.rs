//! An ACL user: its on/off state, passwords and selectors.
//!
//! The rule (Redis 7.0, `acl.c: ACLSetUser, ACLStringSetUser, ACLMergeSelectorArguments`): a user
//! has a root selector, set by the rules outside parentheses, and any number of additional ones. A
//! command is allowed if one selector allows it entirely. A parenthesized selector may span several
//! arguments. If any rule is invalid, none is applied.

use bytes::Bytes;
use hashslot_base::split_bytes;
use hashslot_store::Reply;

use super::selector::{Allowed, Channels, RuleContext, RuleError, Selector};
use super::sha256::hex_digest;
use crate::server::commands::arg_text;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct User {
    pub(super) state: State,
    pub(super) passwords: Passwords,
    pub(super) payloads: SanitizePayload,
    /// The root selector, set by the rules outside parentheses.
    root: Selector,
    others: Vec<Selector>,
}

/// Whether a user is enabled, that is, can authenticate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    On,
    Off,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Passwords {
    /// Any password is accepted (`nopass`).
    Any,
    /// The SHA-256 hashes of the accepted passwords.
    OneOf(Vec<String>),
}

/// The `sanitize-payload` / `skip-sanitize-payload` flag for RESTORE. It is stored but has no
/// effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SanitizePayload {
    Unset,
    Trusted,
    Checked,
}

impl User {
    fn new(channels: Channels) -> User {
        User {
            state: State::Off,
            passwords: Passwords::OneOf(Vec::new()),
            payloads: SanitizePayload::Unset,
            root: Selector::new(channels),
            others: Vec::new(),
        }
    }

    /// Creates the user `default` in its initial state, with `password` from `requirepass`.
    pub(super) fn default_user(password: &str) -> User {
        let mut user = User::new(Allowed::All);
        user.state = State::On;
        user.root = Selector::unrestricted();
        user.set_only_password(password);
        user
    }

    /// Replaces all passwords with `password`; an empty one means `nopass`
    /// (`acl.c: ACLUpdateDefaultUserPassword`).
    pub(super) fn set_only_password(&mut self, password: &str) {
        self.passwords = match password {
            "" => Passwords::Any,
            _ => Passwords::OneOf(vec![hex_digest(password.as_bytes())]),
        };
    }

    /// Returns a copy of `before`, or a new user, with `rules` applied. `Err` is the error reply.
    pub(super) fn with_rules(
        before: Option<&User>,
        context: &RuleContext,
        rules: &[Bytes],
    ) -> Result<User, Reply> {
        let rules = merge_selector_arguments(rules).map_err(|open| {
            let open = arg_text(open);
            let text = "ERR Unmatched parenthesis in acl selector starting at";
            Reply::error(format!("{text} '{open}'."))
        })?;
        let mut user = before.cloned().unwrap_or_else(|| User::new(context.channels.clone()));
        for rule in &rules {
            user.apply_rule(context, rule).map_err(|fault| {
                let (rule, why) = (arg_text(rule), fault.message());
                Reply::error(format!("ERR Error in ACL SETUSER modifier '{rule}': {why}"))
            })?;
        }
        Ok(user)
    }

    fn apply_rule(&mut self, context: &RuleContext, rule: &Bytes) -> Result<(), RuleError> {
        match rule.to_ascii_lowercase().as_slice() {
            b"" => {}
            b"on" => self.state = State::On,
            b"off" => self.state = State::Off,
            b"skip-sanitize-payload" => self.payloads = SanitizePayload::Trusted,
            b"sanitize-payload" => self.payloads = SanitizePayload::Checked,
            b"nopass" => self.passwords = Passwords::Any,
            b"resetpass" => self.passwords = Passwords::OneOf(Vec::new()),
            b"clearselectors" => self.others.clear(),
            b"reset" => {
                *self = User::new(context.channels.clone());
                self.payloads = SanitizePayload::Checked;
            }
            [b'>' | b'#', ..] => self.add_password(digest(rule)?),
            [b'<' | b'!', ..] => return self.remove_password(&digest(rule)?),
            [b'(', inner @ .., b')'] => {
                let inner = &rule[1..=inner.len()];
                // Unbalanced quotes yield no rules, as in Redis.
                let rules = split_bytes(inner).unwrap_or_default();
                let mut selector = Selector::new(context.channels.clone());
                rules.iter().try_for_each(|rule| selector.apply_rule(context, rule))?;
                self.others.push(selector);
            }
            _ => return self.root.apply_rule(context, rule),
        }
        Ok(())
    }

    fn add_password(&mut self, digest: String) {
        match &mut self.passwords {
            Passwords::Any => self.passwords = Passwords::OneOf(vec![digest]),
            Passwords::OneOf(known) if known.contains(&digest) => {}
            Passwords::OneOf(known) => known.push(digest),
        }
    }

    fn remove_password(&mut self, digest: &str) -> Result<(), RuleError> {
        let Passwords::OneOf(known) = &mut self.passwords else {
            return Err(RuleError::NoSuchPassword);
        };
        let place = known.iter().position(|known| known == digest);
        known.remove(place.ok_or(RuleError::NoSuchPassword)?);
        Ok(())
    }

    /// Whether the user is enabled and `password` is valid for it.
    pub(super) fn accepts(&self, password: &[u8]) -> bool {
        self.state == State::On
            && match &self.passwords {
                Passwords::Any => true,
                Passwords::OneOf(known) => {
                    !known.is_empty() && known.contains(&hex_digest(password))
                }
            }
    }

    /// Returns all selectors, the root selector first.
    pub(super) fn selectors(&self) -> impl Iterator<Item = &Selector> {
        std::iter::once(&self.root).chain(&self.others)
    }

    /// Whether one selector allows all commands, keys and channels.
    pub(super) fn is_unrestricted(&self) -> bool {
        self.selectors().any(Selector::is_unrestricted)
    }
}

/// Returns the password hash of a `>`, `<`, `#` or `!` rule, hashing the password if it is in clear
/// text.
fn digest(rule: &Bytes) -> Result<String, RuleError> {
    const DIGITS: usize = 64;
    let text = &rule[1..];
    if matches!(rule[0], b'>' | b'<') {
        return Ok(hex_digest(text));
    }
    let is_digit = |byte: &u8| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
    let is_digest = text.len() == DIGITS && text.iter().all(is_digit);
    if is_digest {
        Ok(String::from_utf8_lossy(text).into_owned())
    } else {
        Err(RuleError::InvalidHash)
    }
}

/// Merges the arguments of each parenthesized selector into one rule. `Err` is the argument with
/// the unmatched parenthesis.
fn merge_selector_arguments(rules: &[Bytes]) -> Result<Vec<Bytes>, &Bytes> {
    let mut whole: Vec<Bytes> = Vec::new();
    let mut open: Option<(&Bytes, Vec<u8>)> = None;
    for rule in rules {
        if rule.starts_with(b"(") && !rule.ends_with(b")") {
            open = Some((rule, rule.to_vec()));
        } else if let Some((_, text)) = &mut open {
            text.push(b' ');
            text.extend_from_slice(rule);
            if rule.ends_with(b")") {
                whole.push(std::mem::take(text).into());
                open = None;
            }
        } else {
            whole.push(rule.clone());
        }
    }
    match open {
        Some((rule, _)) => Err(rule),
        None => Ok(whole),
    }
}
