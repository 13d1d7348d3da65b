//! Command execution on one server: from arguments to an [`Outcome`].
//!
//! The rule (Redis 7.0, `server.c: processCommand`, `call`): every key lookup first checks whether
//! the key has expired. If a command propagates more than one command, they are wrapped in
//! MULTI/EXEC, unless it may touch arbitrary keys.

use bytes::{Bytes, BytesMut};

use crate::command::find_subcommand;
use crate::keyspace::Keyspace;
use crate::keyspace::access::{AccessInfo, AccessTracking};
use crate::value::{Collection, Value};
use crate::{
    Args, Context, DataCommand, EventClasses, Flags, KeySpec, LookupStats, Outcome, Reply, Spec,
    data_commands, find_data_command, unknown_command, unknown_subcommand,
};

/// A command being executed: its arguments and the state it runs on.
pub(super) struct Call<'a> {
    pub keyspace: &'a mut Keyspace,
    pub context: &'a mut Context,
    /// The command's spec.
    pub spec: &'a Spec,
    /// The arguments, starting with the command name.
    pub args: &'a Args,
}

/// The result of a command handler. `Err` is an error reply, and means that the command had no
/// effect.
pub(super) type CommandResult = Result<Outcome, Reply>;

impl Call<'_> {
    /// Whether `key` exists, after lazy expiry. Counts a hit or a miss and updates the key's
    /// LRU/LFU data.
    pub fn exists(&mut self, key: &[u8]) -> bool {
        if let Some(used) = self.find(key) {
            self.touch(key, used);
            self.context.seen.hits += 1;
            return true;
        }
        self.context.seen.misses += 1;
        if self.context.listened.any(EventClasses::MISSED) && self.is_read_lookup() {
            self.context.emit(EventClasses::MISSED, "keymiss", &Bytes::copy_from_slice(key));
        }
        false
    }

    /// Updates the key's LRU/LFU data, unless the command does not touch keys.
    fn touch(&mut self, key: &[u8], used: AccessInfo) {
        let Context { uses, now, dice: rng, .. } = &mut *self.context;
        let is_known = *uses == AccessTracking::Last && used == self.keyspace.initial_access();
        if !is_known && AccessTracking::is_touched_by(self.spec.name) {
            self.keyspace.set_access(key, used.touched(*uses, *now, rng));
        }
    }

    /// Whether the latest lookup was a read, so that its miss emits `keymiss`.
    fn is_read_lookup(&self) -> bool {
        let LookupStats { hits, misses, .. } = self.context.seen;
        !self.spec.flags.contains(Flags::NO_KEYMISS)
            && match Reads::of(self.spec, self.args) {
                Reads::All => true,
                Reads::First => hits + misses == 1,
                Reads::Nothing => false,
            }
    }

    /// Returns the value of `key`, after lazy expiry.
    pub fn lookup(&mut self, key: &[u8]) -> Option<&Value> {
        if self.exists(key) { self.keyspace.get_stored(key) } else { None }
    }

    /// Returns the string value of `key`, after lazy expiry; WRONGTYPE if it holds another type.
    pub fn get_string(&mut self, key: &[u8]) -> Result<Option<&Bytes>, Reply> {
        self.lookup(key).map(|value| value.text().ok_or_else(wrong_type)).transpose()
    }

    /// Returns the value of `key` as a `T`, after lazy expiry; WRONGTYPE if it holds another type.
    pub fn get<T: Collection>(&mut self, key: &[u8]) -> Result<Option<&T>, Reply> {
        self.lookup(key).map(|value| T::of(value).ok_or_else(wrong_type)).transpose()
    }

    /// Modifies the value of `key` in place; `None` if the key is missing. Deletes the key if the
    /// value becomes empty.
    pub fn modify<T: Collection, R>(
        &mut self,
        key: &Bytes,
        change: impl FnOnce(&mut T) -> Result<R, Reply>,
    ) -> Result<Option<R>, Reply> {
        if self.exists(key) { self.modify_stored(key, change).map(Some) } else { Ok(None) }
    }

    /// Modifies the value of a key known to exist, and deletes the key if the value becomes empty.
    fn modify_stored<T: Collection, R>(
        &mut self,
        key: &Bytes,
        change: impl FnOnce(&mut T) -> Result<R, Reply>,
    ) -> Result<R, Reply> {
        let changed = self.keyspace.modify(key, |value| {
            let changed = change(T::of_mut(value).ok_or_else(wrong_type)?)?;
            Ok((changed, value.is_empty()))
        });
        let (changed, is_empty) = changed.expect("it was there a moment ago")?;
        if is_empty {
            self.keyspace.remove(key);
            self.context.emptied.push(key.clone());
        }
        Ok(changed)
    }

    /// Modifies the value of `key` in place, starting from an empty `T` if it is missing. An error
    /// creates no key.
    pub fn modify_or_create<T: Collection, R>(
        &mut self,
        key: &Bytes,
        change: impl FnOnce(&mut T) -> Result<R, Reply>,
    ) -> Result<R, Reply> {
        if self.exists(key) {
            return self.modify_stored(key, change);
        }
        let mut made = T::default();
        let changed = change(&mut made)?;
        if !made.is_empty() {
            self.store(key, made.into_value());
        }
        Ok(changed)
    }

    /// Sets `key` to `value`, replacing any old value and clearing its TTL.
    pub fn store(&mut self, key: &Bytes, value: Value) {
        let LookupStats { hits, misses, .. } = self.context.seen;
        match self.find(key) {
            Some(used) => {
                self.before_overwrite(key);
                if hits + misses == 0 {
                    self.touch(key, used);
                }
            }
            None => {
                self.notify(EventClasses::NEW, "new", key);
                if let Some(group) = value.blocking_group() {
                    self.context.ready.push((group, key.clone()));
                }
            }
        }
        self.keyspace.insert(key.clone(), value);
    }

    /// Sets `key` to `value`, keeping its TTL.
    pub fn update(&mut self, key: &Bytes, value: Value) {
        if self.find(key).is_some() {
            self.before_overwrite(key);
            self.keyspace.update(key, value);
        } else {
            self.store(key, value);
        }
    }

    /// Wakes blocked readers if the value about to be overwritten is a stream with consumer groups.
    fn before_overwrite(&mut self, key: &[u8]) {
        if self.keyspace.get_stored(key).is_some_and(Value::has_groups) {
            self.wake_readers(key);
        }
    }

    /// Deletes `key`, expired or not, and returns its value.
    pub fn remove(&mut self, key: &[u8]) -> Option<Value> {
        let removed = self.keyspace.remove(key);
        if removed.as_ref().is_some_and(Value::has_groups) {
            self.wake_readers(key);
        }
        removed
    }

    /// Modifies the string at `key` in place, starting from an empty one if it is missing. Keeps
    /// the TTL.
    pub fn modify_string<R>(
        &mut self,
        key: &Bytes,
        change: impl FnOnce(&mut BytesMut) -> R,
    ) -> Result<R, Reply> {
        let is_there = self.get_string(key)?.is_some();
        let take = |value: &mut Value| value.text_mut().map(std::mem::take);
        let stored = self.keyspace.modify(key, take).flatten().filter(|_| is_there);
        let stored = stored.unwrap_or_default();
        // Copy on write: snapshots keep the old bytes.
        let own = stored.try_into_mut();
        let mut text = own.unwrap_or_else(|shared| BytesMut::from(&shared[..]));
        let changed = change(&mut text);
        self.update(key, Value::Raw(text.freeze()));
        Ok(changed)
    }

    /// Emits a keyspace event for `key`, followed by `del` if the command emptied and deleted the
    /// key.
    pub fn notify(&mut self, class: EventClasses, name: &'static str, key: &Bytes) {
        self.context.emit(class, name, key);
        if let Some(at) = self.context.emptied.iter().position(|emptied| emptied == key) {
            self.context.emptied.remove(at);
            self.context.emit(EventClasses::GENERIC, "del", key);
        }
    }

    /// Returns an outcome that marks the `touched` keys as modified and propagates the command
    /// verbatim.
    pub fn changed(&self, reply: Reply, touched: Vec<Bytes>) -> Outcome {
        Outcome { reply, propagate: vec![self.args.clone()], touched, waits: None }
    }
}

/// Returns the WRONGTYPE error.
pub(super) fn wrong_type() -> Reply {
    Reply::error("WRONGTYPE Operation against a key holding the wrong kind of value")
}

/// Which of a command's key lookups count as reads (Redis 7.0, `db.c: lookupKeyRead`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Reads {
    /// Every lookup: the command is read-only or computes a value from other keys.
    All,
    /// Only the first lookup: the command writes, but returns or copies the old value.
    First,
    Nothing,
}

impl Reads {
    fn of(spec: &Spec, args: &[Bytes]) -> Reads {
        let has_keys = spec.keys != KeySpec::NONE || !spec.rules.is_empty();
        let only_reads = spec.flags.contains(Flags::READONLY) && has_keys;
        match () {
            () if only_reads || spec.flags.contains(Flags::READS_OTHERS) => Reads::All,
            () if spec.gives_old(args) => Reads::First,
            () => Reads::Nothing,
        }
    }
}

/// Reduces a command's lookup counters to those that count as `keyspace_hits` and
/// `keyspace_misses`.
pub fn keyspace_lookups(spec: &Spec, args: &[Bytes], seen: LookupStats) -> LookupStats {
    match Reads::of(spec, args) {
        Reads::All => seen,
        Reads::First => {
            let hits = seen.hits.min(1);
            LookupStats { hits, misses: if hits == 0 { seen.misses.min(1) } else { 0 }, ..seen }
        }
        Reads::Nothing => LookupStats { hits: 0, misses: 0, ..seen },
    }
}

/// Looks up the command named by `args[0]`, checks its arity and runs it.
pub fn execute(keyspace: &mut Keyspace, context: &mut Context, args: &[Bytes]) -> Outcome {
    let name = args.first().expect("a call has a name");
    let found = find_data_command(name)
        .or_else(|| args.get(1).and_then(|below| find_subcommand(name, below)));
    let Some(entry) = found else {
        return unknown(args).into();
    };
    match entry.check_arity(args) {
        Some(error) => error.into(),
        None => entry.execute(keyspace, context, &Args::from(args)),
    }
}

/// Returns the error for an unknown command or subcommand, or for a missing subcommand.
fn unknown(args: &[Bytes]) -> Reply {
    let parent = |entry: &'static DataCommand| entry.name.split_once('|').map(|(parent, _)| parent);
    let named = |name: &&str| args[0].eq_ignore_ascii_case(name.as_bytes());
    let Some(name) = data_commands().filter_map(parent).find(named) else {
        return unknown_command(args);
    };
    if args.len() > 1 {
        return unknown_subcommand(args);
    }
    Spec { name, ..Spec::BLANK }.wrong_arity()
}

#[cfg(test)]
mod tests {
    use hashslot_base::Time;

    use super::*;
    use crate::test_server::Server;
    use crate::{Expiry, KeyEvent};
    use crate::{Role, active_expire};

    #[test]
    fn a_call_is_checked_before_it_runs() {
        Server::master().replies(&[
            ("nope a b", "(error) ERR unknown command 'nope', with args beginning with: 'a' 'b' "),
            ("GET a b", "(error) ERR wrong number of arguments for 'get' command"),
        ]);
    }

    #[test]
    fn a_master_deletes_expired_keys_before_the_command() {
        let mut server = Server::master();
        for (call, propagated) in [
            ("get e", "DEL e"),
            ("set e v nx", "DEL e | set e v nx"),
            ("append e v", "DEL e | append e v"),
            ("del e k", "DEL e"),
            ("mget e e", "DEL e"),
            ("getdel e", "DEL e"),
            ("expire e 100", "DEL e"),
            ("mset a 1 e 2", "DEL e | mset a 1 e 2"),
            ("keys *", ""),
            ("scan 0", "DEL e"),
            ("dbsize", ""),
        ] {
            server.propagates(&[("set e v pxat 1", "SET e v PXAT 1"), (call, propagated)]);
            server = Server::master();
        }
    }

    #[test]
    fn a_replica_reads_expired_keys_as_missing_and_keeps_them() {
        let mut server = Server::new(Role::Applying);
        server.replies(&[("SET e v PXAT 1", "OK"), ("GET e", "\"v\"")]);
        server.set_role(Role::Replica);
        server.replies(&[
            ("GET e", "(nil)"),
            ("EXISTS e", "(integer) 0"),
            ("TTL e", "(integer) -2"),
            ("SCAN 0", "1) \"0\"\n2) (empty array)"),
            ("DBSIZE", "(integer) 1"),
        ]);
        server.propagates(&[("get e", "")]);
        assert_eq!(server.active_expire(10), "");
        server.set_role(Role::Master);
        assert_eq!(server.active_expire(10), "DEL e");
    }

    #[test]
    fn active_expiry_takes_the_longest_expired_first() {
        let mut server = Server::master();
        server.replies(&[
            ("SET a v PXAT 30", "OK"),
            ("SET b v PXAT 10", "OK"),
            ("SET c v PXAT 20", "OK"),
            ("SET d v EX 10", "OK"),
        ]);
        assert_eq!(server.active_expire(2), "DEL b | DEL c");
        assert_eq!(server.active_expire(2), "DEL a");
        assert_eq!(server.active_expire(2), "");
    }

    #[test]
    fn only_reads_emit_keymiss() {
        Server::standalone().emits_with_misses(&[
            ("GET x", "keymiss x"),
            ("MGET x y x", "keymiss x | keymiss y | keymiss x"),
            ("STRLEN x", "keymiss x"),
            ("EXISTS x y", "keymiss x | keymiss y"),
            ("TYPE x", "keymiss x"),
            ("TTL x", "keymiss x"),
            ("TOUCH x", "keymiss x"),
            ("DUMP x", "keymiss x"),
            ("OBJECT ENCODING x", ""),
            ("MEMORY USAGE x", ""),
            ("SCAN 0", ""),
            ("SET x 1 PXAT 1", "new x | set x | expire x"),
            ("GET x", "expired x | keymiss x"),
            ("SET x 1 GET", "keymiss x | new x | set x"),
            ("DEL x", "del x"),
            ("GETSET x 1", "keymiss x | new x | set x"),
            ("DEL x", "del x"),
            ("GETDEL x", "keymiss x"),
            ("GETEX x", "keymiss x"),
            ("COPY x y", "keymiss x"),
            ("SETNX x 1", "new x | set x"),
            ("DEL x", "del x"),
            ("APPEND x 1", "new x | append x"),
            ("DEL x", "del x"),
            ("INCR x", "new x | incrby x"),
            ("DEL x", "del x"),
            ("SETRANGE x 0 a", "new x | setrange x"),
            ("RENAME nope y", ""),
            ("EXPIRE nope 1", ""),
            ("PERSIST nope", ""),
            ("SORT nope", "keymiss nope"),
            ("SORT nope STORE nada", "keymiss nope"),
            ("LCS nope nada", "keymiss nope | keymiss nada"),
            ("MSETNX p 1 q 2", "new p | set p | new q | set q"),
            ("RPUSH l a", "new l | rpush l"),
            ("SORT l BY w* GET g*", "keymiss wa | keymiss ga"),
            ("LRANGE nope 0 1", "keymiss nope"),
            ("LPOP nope", ""),
            ("RPOPLPUSH nope x", ""),
            ("DEL nope", ""),
            ("GETRANGE nope 0 1", "keymiss nope"),
            ("SUBSTR nope 0 1", "keymiss nope"),
            ("EXPIRETIME nope", "keymiss nope"),
        ]);
    }

    #[test]
    fn active_expiry_emits_expired() {
        let mut keyspace = Keyspace::new();
        let mut context = Context::new(Time::from_millis(10), Role::Master);
        context.listened = EventClasses::EXPIRED;
        keyspace.insert(Bytes::from("k"), Value::String(Bytes::new()));
        keyspace.set_expiry(b"k", Some(Expiry::from_millis(1)));
        active_expire(&mut keyspace, &mut context, 10);
        let (class, key) = (EventClasses::EXPIRED, Bytes::from("k"));
        assert_eq!(context.events, [KeyEvent { class, name: "expired", key }]);
    }
}
