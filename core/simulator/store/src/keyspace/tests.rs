//! Unit tests of the keyspace.

use hashslot_base::{SimDuration, SimRng};

use super::*;

fn text(bytes: &[u8]) -> Value {
    Value::String(Bytes::copy_from_slice(bytes))
}

fn insert(keyspace: &mut Keyspace, key: &'static str) {
    keyspace.insert(Bytes::from(key), text(b"v"));
}

#[test]
fn a_slot_gives_its_newest_key_first() {
    let mut keyspace = Keyspace::new();
    for key in ["{a}1", "{a}2", "other", "{a}3", "{a}1"] {
        insert(&mut keyspace, key);
    }
    let slot = slot_of_key(b"a");
    assert_eq!(keyspace.keys_in_slot(slot, 2), ["{a}3", "{a}2"]);
    assert_eq!(keyspace.count_in_slot(slot), 3);
    keyspace.remove(b"{a}3");
    insert(&mut keyspace, "{a}4");
    assert_eq!(keyspace.remove_slot(slot), ["{a}4", "{a}2", "{a}1"]);
    assert_eq!(keyspace.count_in_slot(slot), 0);
    assert_eq!(keyspace.used_slots().count(), 1);
}

#[test]
fn an_expired_key_reads_as_missing_and_stays() {
    let mut keyspace = Keyspace::new();
    insert(&mut keyspace, "k");
    keyspace.set_expiry(b"k", Some(Expiry::from_millis(100)));
    let due = Time::from_millis(100);
    assert!(keyspace.get(b"k", due).is_some());
    assert!(keyspace.get(b"k", due + SimDuration::from_millis(1)).is_none());
    assert_eq!(keyspace.len(), 1);
    keyspace.insert(Bytes::from("k"), text(b"w"));
    assert_eq!(keyspace.expiry(b"k"), None);
    assert_eq!(keyspace.next_expiry(), None);
}

#[test]
fn a_scan_gives_every_key_that_stays() {
    let mut rng = SimRng::new(1, "scan", 0);
    let mut keyspace = Keyspace::new();
    for n in 0..500 {
        keyspace.insert(Bytes::from(format!("stays{n}")), text(b""));
        keyspace.insert(Bytes::from(format!("goes{n}")), text(b""));
    }
    let (mut cursor, mut seen) = (0, Vec::new());
    loop {
        let (page, next) = keyspace.scan(cursor, 7);
        assert!(page.len() <= 7);
        seen.extend(page);
        for _ in 0..20 {
            keyspace.remove(format!("goes{}", rng.range(500)).as_bytes());
            keyspace.insert(Bytes::from(format!("new{}", rng.next_u64())), text(b""));
        }
        cursor = next;
        if cursor == 0 {
            break;
        }
    }
    let mut stayed: Vec<_> = seen.iter().filter(|key| key.starts_with(b"stays")).collect();
    stayed.sort();
    stayed.dedup();
    assert_eq!(stayed.len(), 500);
}

#[test]
fn a_snapshot_does_not_see_later_writes() {
    let mut keyspace = Keyspace::new();
    for n in 0..10_000 {
        keyspace.insert(Bytes::from(format!("key{n}")), text(b"v"));
    }
    let snapshot = keyspace.clone();
    keyspace.remove(b"key5");
    keyspace.insert(Bytes::from("key6"), text(b"w"));
    keyspace.set_expiry(b"key7", Some(Expiry::from_millis(1)));
    assert_eq!(snapshot.len(), 10_000);
    assert_eq!(snapshot.get_stored(b"key6"), Some(&text(b"v")));
    assert_eq!(snapshot.expiry(b"key7"), None);
    let value = |keyspace: &Keyspace| {
        let mut digest = Digest::new();
        keyspace.digest(&mut digest);
        digest.value()
    };
    assert_ne!(value(&snapshot), value(&keyspace));
}

#[test]
fn the_indices_agree_after_any_writes() {
    let mut rng = SimRng::new(2, "keyspace", 0);
    let mut keyspace = Keyspace::new();
    for _ in 0..20_000 {
        let key = Bytes::from(format!("k{}", rng.range(300)));
        match rng.range(4) {
            0 => drop(keyspace.remove(&key)),
            1 => {
                let expiry = Expiry::from_millis(rng.range(50) as i64);
                keyspace.set_expiry(&key, Some(expiry));
            }
            _ => keyspace.insert(key, text(b"v")),
        }
    }
    let with_expiry = keyspace.iter().filter(|entry| entry.2.is_some()).count();
    assert_eq!(keyspace.expiring_len(), with_expiry);
    assert_eq!(keyspace.names().count(), keyspace.len());
    let in_slots: u64 = keyspace.used_slots().map(|s| keyspace.count_in_slot(s)).sum();
    assert_eq!(in_slots, keyspace.len() as u64);
    let listed: usize = Slot::all().map(|s| keyspace.keys_in_slot(s, 1_000).len()).sum();
    assert_eq!(listed, keyspace.len());
}
