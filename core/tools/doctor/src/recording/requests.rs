//! Joins the lines of a recording into requests, and finds the rules that each one breaks.
//!
//! MONITOR prints MULTI when it arrives, and the queued commands only as EXEC runs them, so lines
//! of other clients can lie in between. The calls of a script directly follow its EVAL.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use hashslot_base::{Slot, slot_of_key};
use hashslot_store::{Group, Spec};
use hashslot_view::Incompatibility;

use super::keyless::{self, Verdict};
use super::line::Entry;
use super::rules::{self, Keys};
use crate::paste::head;

/// The most connections that are followed through a transaction, or after WATCH, at one time.
const CONNECTIONS_MAX: usize = 10_000;
/// The most violations of one kind, and the most unknown commands, that are kept of one request.
const REPEATS_MAX: usize = 16;
const NAME_BYTES_MAX: usize = 32;

/// One command, or a transaction, with the calls of its scripts.
#[derive(Default)]
pub struct Request {
    pub line: usize,
    pub database: u32,
    /// The declared keys.
    pub keys: Keys,
    pub violations: Vec<Violation>,
    /// The names of its known commands.
    pub names: BTreeSet<&'static str>,
    /// The names of the commands that cannot be judged.
    pub unknown: BTreeSet<String>,
    pub uses_channels: bool,
    /// Empty, unless the assembler keeps commands.
    pub commands: Vec<Vec<Bytes>>,
    keyed_commands: usize,
}

/// A broken rule of a cluster.
pub struct Violation {
    pub kind: Incompatibility,
    pub line: usize,
    pub command: &'static str,
    /// The keys that would have to share a slot.
    pub keys: Keys,
    /// For a rule that is not about slots, the key or glob that helps to find the call.
    pub operand: Option<Bytes>,
    /// Whether the request only does the same to many keys, which need not share a slot.
    pub is_batch: bool,
}

impl Violation {
    pub fn new(kind: Incompatibility, line: usize, command: &'static str, keys: Keys) -> Self {
        let is_batch = rules::is_splittable(command);
        Violation { kind, line, command, keys, operand: None, is_batch }
    }
}

impl Request {
    fn add(&mut self, violation: Violation) {
        let repeats = self.violations.iter().filter(|known| known.kind == violation.kind);
        if repeats.count() < REPEATS_MAX {
            self.violations.push(violation);
        }
    }

    fn add_unknown(&mut self, name: &[u8]) {
        if self.unknown.len() < REPEATS_MAX {
            let name = name.to_ascii_uppercase().escape_ascii().to_string();
            self.unknown.insert(head(&name, NAME_BYTES_MAX).to_owned());
        }
    }

    /// Applies the rules that hold for a client's command and for a script's call alike.
    fn check_call(&mut self, line: usize, spec: &Spec, args: &[Bytes]) {
        let broken = match spec.keys_of(args).next() {
            Some(_) => rules::broken_by(spec.name, args),
            None => match keyless::judge(spec.name, args) {
                Verdict::Works => None,
                Verdict::Breaks(kind) => Some(kind),
                Verdict::Unknown => {
                    return self.add_unknown(spec.name.replace('|', " ").as_bytes());
                }
            },
        };
        if let Some(kind) = broken {
            let operand = rules::glob(spec.name, args).or(spec.keys_of(args).next()).cloned();
            self.add(Violation {
                operand,
                ..Violation::new(kind, line, spec.name, Keys::default())
            });
        }
    }

    fn add_command(&mut self, line: usize, spec: &Spec, args: &[Bytes]) {
        self.check_call(line, spec, args);
        self.names.insert(spec.name);
        self.uses_channels |= spec.group == Group::PubSub;
        if rules::forbids_cluster(spec.name, args) {
            self.unknown.insert("a script with the flag no-cluster".to_owned());
        }

        let keys: Keys = spec.keys_of(args).collect();
        self.keyed_commands += usize::from(keys.slot().is_some());
        self.keys.extend(keys.names());
        if keys.cross_slots() {
            let kind = match rules::is_script(spec.name) {
                true => Incompatibility::CrossSlotScript,
                false => Incompatibility::CrossSlotCommand,
            };
            self.add(Violation::new(kind, line, spec.name, keys));
        }
    }

    /// Applies the rules for a whole transaction, at its EXEC.
    fn check_transaction(&mut self, watch: Option<Watch>) {
        if self.keyed_commands > 1 && self.keys.cross_slots() {
            // Cache libraries wrap their bulk reads, writes and deletions in MULTI.
            let is_bulk = |name: &&str| {
                matches!(*name, "multi" | "exec" | "get" | "set" | "setex" | "psetex")
                    || matches!(*name, "expire" | "pexpire")
                    || rules::is_splittable(name)
            };
            let is_batch = watch.is_none() && self.names.iter().all(is_bulk);
            let kind = Incompatibility::CrossSlotTransaction;
            let violation = Violation::new(kind, self.line, "multi", self.keys.clone());
            self.add(Violation { is_batch, ..violation });
        }

        let Some(Watch { line, keys: watched }) = watch else { return };
        let strays = watched.iter().filter(|(_, slot)| self.keys.iter().all(|own| own.1 != *slot));
        let strays: Keys = strays.map(|(key, _)| key).collect();
        if strays.slot().is_some() && self.keys.slot().is_some() {
            let keys = strays.names().chain(self.keys.names()).collect();
            self.add(Violation::new(Incompatibility::CrossSlotWatch, line, "watch", keys));
        }
    }
}

struct Watch {
    line: usize,
    keys: Keys,
}

/// A script whose calls may still follow.
struct Script {
    request: Request,
    /// The client, if the request is its open transaction.
    transaction_of: Option<String>,
    declared: BTreeSet<Bytes>,
    slot: Option<Slot>,
    /// Whether the server refuses its keys in a second slot, even on the same node.
    is_strict: bool,
    /// The first declared key, followed by the undeclared keys of other slots.
    undeclared: Violation,
}

/// The state of a recording's connections.
#[derive(Default)]
pub struct Assembler {
    keeps_commands: bool,
    transactions: BTreeMap<String, Request>,
    watches: BTreeMap<String, Watch>,
    script: Option<Script>,
    /// Whether a library was loaded in which a function may use several slots.
    has_lenient_function: bool,
    /// The first line whose request is not wholly in the recording.
    first_cut: Option<usize>,
}

impl Assembler {
    pub fn keeping_commands() -> Assembler {
        Assembler { keeps_commands: true, ..Assembler::default() }
    }

    /// Takes the next entry, and passes the requests that it completes to `emit`.
    pub fn push(&mut self, line: usize, entry: Entry, emit: &mut impl FnMut(Request)) {
        let Entry { database, client, args } = entry;
        let spec = rules::spec_of(&args);
        // The server prints only commands that it has accepted, so this line has lost arguments.
        if spec.is_some_and(|spec| (args.len() as u64) < spec.arity.unsigned_abs().into()) {
            return self.cut(line, emit);
        }
        let Some(client) = client else { return self.push_call(line, spec, &args) };
        self.end_script(emit);

        let name = spec.map_or("", |spec| spec.name);
        let open = self.transactions.remove(client);
        // Either the other end of a transaction is missing, or clients of a Unix socket, which
        // all have one name, cannot be told apart.
        if matches!((name, &open), ("exec", None) | ("multi", Some(_))) {
            self.first_cut.get_or_insert(line);
        }
        let ends = matches!(name, "exec" | "discard" | "reset" | "quit");
        let stays_open = name == "multi" || open.is_some() && !ends;
        let mut request = open.unwrap_or_else(|| Request { line, database, ..Request::default() });
        match spec {
            Some(spec) => request.add_command(line, spec, &args),
            None => request.add_unknown(&args[0]),
        }
        request.commands.extend(self.keeps_commands.then(|| args.clone()));
        // In a transaction, UNWATCH is queued, and runs only after EXEC has checked the keys.
        if !(stays_open && name == "unwatch") {
            self.follow_watch(client, name, &mut request);
        }
        self.has_lenient_function |=
            name == "function|load" && args.iter().any(|arg| rules::allows_several_slots(arg));

        let transaction_of = stays_open.then(|| client.to_owned());
        let Some(spec) = spec.filter(|_| rules::is_script(name)) else {
            return self.hand_on(request, transaction_of, emit);
        };
        let first: Keys = spec.keys_of(&args).take(1).collect();
        self.script = Some(Script {
            request,
            transaction_of,
            declared: spec.keys_of(&args).cloned().collect(),
            slot: first.slot(),
            is_strict: match name {
                "fcall" | "fcall_ro" => !self.has_lenient_function,
                _ => args[1].starts_with(b"#!") && !rules::allows_several_slots(&args[1]),
            },
            undeclared: Violation::new(Incompatibility::UndeclaredKey, line, name, first),
        });
    }

    /// Notes a line that cannot be read. Later calls may belong to it, not to the script before.
    pub fn cut(&mut self, line: usize, emit: &mut impl FnMut(Request)) {
        self.end_script(emit);
        self.first_cut.get_or_insert(line);
    }

    /// Ends the recording. Returns the first line of an incomplete request, if there is one.
    pub fn finish(mut self, emit: &mut impl FnMut(Request)) -> Option<usize> {
        self.end_script(emit);
        self.transactions.values().map(|open| open.line).chain(self.first_cut).min()
    }

    fn follow_watch(&mut self, client: &str, command: &str, request: &mut Request) {
        let line = request.line;
        match command {
            "watch" if self.watches.len() >= CONNECTIONS_MAX => request.add_unknown(b"watch"),
            "watch" => {
                let watch = self.watches.entry(client.to_owned());
                let watch = watch.or_insert(Watch { line, keys: Keys::default() });
                watch.keys.extend(request.keys.names());
            }
            "exec" => request.check_transaction(self.watches.remove(client)),
            "unwatch" | "discard" | "reset" | "quit" => drop(self.watches.remove(client)),
            _ => {}
        }
    }

    fn push_call(&mut self, line: usize, spec: Option<&Spec>, args: &[Bytes]) {
        let Some(Script { request, declared, slot, undeclared, .. }) = &mut self.script else {
            self.first_cut.get_or_insert(line);
            return;
        };
        let Some(spec) = spec else { return request.add_unknown(&args[0]) };
        request.check_call(line, spec, args);

        let is_stray = |key: &&Bytes| !declared.contains(*key) && Some(slot_of_key(key)) != *slot;
        undeclared.keys.extend(spec.keys_of(args).filter(is_stray));
    }

    fn end_script(&mut self, emit: &mut impl FnMut(Request)) {
        let Some(script) = self.script.take() else { return };
        let Script { mut request, transaction_of, slot, is_strict, undeclared, .. } = script;
        if is_strict && undeclared.keys.cross_slots() {
            request.add(Violation { kind: Incompatibility::CrossSlotCall, ..undeclared });
        } else if undeclared.keys.iter().any(|(_, own)| Some(*own) != slot) {
            request.add(undeclared);
        }
        self.hand_on(request, transaction_of, emit);
    }

    /// Emits `request`, unless it is the open transaction of a client.
    fn hand_on(
        &mut self,
        request: Request,
        client: Option<String>,
        emit: &mut impl FnMut(Request),
    ) {
        let Some(client) = client else { return emit(request) };
        if self.transactions.len() < CONNECTIONS_MAX {
            self.transactions.insert(client, request);
        } else {
            self.first_cut.get_or_insert(request.line);
        }
    }
}
