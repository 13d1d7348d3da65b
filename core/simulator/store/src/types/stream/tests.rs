//! Stream tests for what random commands do not cover: propagation, events, blocking and node
//! layout. All expected values come from a real server.

use bytes::Bytes;
use hashslot_base::{Time, quote_arg, split_bytes};

use super::Stream;
use crate::rdb::Reader;
use crate::value::DataType;
use crate::{
    Args, Context, EventClasses, Keyspace, Outcome, PrintForm, Role, execute, print_reply,
    value_digest,
};

/// A test master with two entries per stream node, which records its keyspace events.
#[derive(Default)]
struct Server {
    keyspace: Keyspace,
    events: Vec<String>,
}

impl Server {
    fn run(&mut self, line: &str) -> Outcome {
        self.wake(line, None)
    }

    /// Runs a command line, as if unblocked by the key `woken_by`.
    fn wake(&mut self, line: &str, woken_by: Option<&'static str>) -> Outcome {
        let mut context = Context::new(Time::from_millis(1_000_000_000), Role::Master);
        context.sizes.stream_node_entries = 2;
        context.listened = EventClasses::STREAM.with(EventClasses::NEW).with(EventClasses::GENERIC);
        context.woken_by = woken_by.map(Bytes::from);
        let args = split_bytes(line.as_bytes()).unwrap();
        let outcome = execute(&mut self.keyspace, &mut context, &args);
        self.events.extend(context.events.iter().map(|event| event.name.to_owned()));
        outcome
    }

    /// Runs each line and asserts its propagated commands and its events.
    fn assert_effects(&mut self, table: &[(&str, &str, &str)]) {
        for (line, propagated, events) in table {
            self.events.clear();
            assert_eq!(calls(&self.run(line).propagate), *propagated, "{line}");
            assert_eq!(self.events.join(" "), *events, "{line}");
        }
    }
}

fn text(call: &[Bytes]) -> String {
    let words: Vec<_> = call.iter().map(|arg| quote_arg(arg)).collect();
    words.join(" ")
}

fn calls(calls: &[Args]) -> String {
    let calls: Vec<String> = calls.iter().map(|call| text(call)).collect();
    calls.join(" | ")
}

#[test]
fn xadd_propagates_the_id_and_an_exact_trim() {
    Server::default().assert_effects(&[
        ("xadd s 1-1 f 1", "xadd s 1-1 f 1", "new xadd"),
        ("xadd s 1-* f 1", "xadd s 1-2 f 1", "xadd"),
        ("xadd s * f 1", "xadd s 1000000000-0 f 1", "xadd"),
        ("xadd s * f 1", "xadd s 1000000000-1 f 1", "xadd"),
        ("flushall", "flushall", ""),
        ("xadd s 1-1 f 1", "xadd s 1-1 f 1", "new xadd"),
        ("xadd s 2-1 f 2", "xadd s 2-1 f 2", "xadd"),
        ("xadd s maxlen ~ 1 3-1 f 3", "xadd s maxlen = 1 3-1 f 3", "xadd xtrim"),
        ("xadd s maxlen ~ 100 3-2 f 3", "xadd s maxlen = 2 3-2 f 3", "xadd"),
        ("xadd s minid ~ 3 limit 7 4-* f 3", "xadd s minid = 3-1 limit 7 4-0 f 3", "xadd"),
        ("xadd s maxlen 2 5-1 f 4", "xadd s maxlen 2 5-1 f 4", "xadd xtrim"),
        ("xtrim s maxlen ~ 1", "", ""),
        ("xtrim s minid = 5", "xtrim s minid = 5", "xtrim"),
        ("xdel s 5-1 9", "xdel s 5-1 9", "xdel"),
        ("xdel s 9", "", ""),
        ("xsetid s 7", "xsetid s 7", "xsetid"),
    ]);
}

#[test]
fn deliveries_propagate_as_xclaim() {
    let claim = |consumer: &str, id: &str, time: u32, times: u32, last: &str| {
        format!(
            "XCLAIM s g {consumer} 0 {id} TIME {time} RETRYCOUNT {times} FORCE JUSTID LASTID {last}"
        )
    };
    let now = 1_000_000_000;
    let mut server = Server::default();
    server.assert_effects(&[
        ("xadd s 6-1 f 1", "xadd s 6-1 f 1", "new xadd"),
        ("xadd s 6-2 f 1", "xadd s 6-2 f 1", "xadd"),
        ("xgroup create s g 0", "xgroup create s g 0", "xgroup-create"),
        ("xgroup create s g 0", "", ""),
        ("xgroup create n g $ mkstream", "xgroup create n g $ mkstream", "new xgroup-create"),
        ("xgroup createconsumer s g c", "xgroup createconsumer s g c", "xgroup-createconsumer"),
        ("xgroup createconsumer s g c", "", ""),
        ("xreadgroup group g c count 1 streams s >", &claim("c", "6-1", now, 1, "6-1"), ""),
        (
            "xreadgroup group g d noack count 1 streams s >",
            "XGROUP CREATECONSUMER s g d | XGROUP SETID s g 6-2 ENTRIESREAD 2",
            "xgroup-createconsumer",
        ),
        ("xreadgroup group g e streams s 0", "", "xgroup-createconsumer"),
        (
            "xreadgroup group g f noack streams s 0",
            "XGROUP CREATECONSUMER s g f",
            "xgroup-createconsumer",
        ),
        ("xclaim s g d 0 6-1 6-2 9 time 1000", &claim("d", "6-1", 1_000, 2, "6-2"), ""),
        (
            "xclaim s g d 0 6-1 6-2 force justid time 1000",
            &[claim("d", "6-1", 1_000, 2, "6-2"), claim("d", "6-2", 1_000, 1, "6-2")].join(" | "),
            "",
        ),
        ("xclaim s g d 0 9 lastid 8", "XGROUP SETID s g 8-0 ENTRIESREAD 2", ""),
        (
            "xclaim s g z 0 6-1 time 1000 retrycount 7 lastid 9",
            &claim("z", "6-1", 1_000, 7, "9-0"),
            "xgroup-createconsumer",
        ),
        ("xdel s 6-2", "xdel s 6-2", "xdel"),
        (
            "xautoclaim s g y 0 - justid",
            &[claim("y", "6-1", now, 7, "9-0"), claim("d", "6-2", 1_000, 1, "9-0")].join(" | "),
            "xgroup-createconsumer",
        ),
        ("xack s g 6-1 6-1", "xack s g 6-1 6-1", ""),
        ("xack s g 6-1", "", ""),
        ("xgroup setid s g $", "xgroup setid s g $", "xgroup-setid"),
        ("xgroup delconsumer s g c", "xgroup delconsumer s g c", "xgroup-delconsumer"),
        ("xgroup delconsumer s g nobody", "", ""),
        ("xgroup destroy s g", "xgroup destroy s g", "xgroup-destroy"),
        ("xgroup destroy s g", "", ""),
    ]);
    // XGROUP does not trigger WATCH.
    assert!(server.run("xgroup create s g 0").touched.is_empty());
    assert_eq!(server.run("xgroup create new g 0 mkstream").touched, ["new"]);
}

#[test]
fn a_blocked_reader_gets_the_new_entries() {
    let mut server = Server::default();
    server.run("xadd s 1-1 f 1");
    server.run("xgroup create s g $");
    for (line, again) in [
        ("xread block 0 streams s t $ 7", "xread block 0 COUNT 1000 streams s t 1-1 7-0"),
        ("xread count 2 block 5 streams t $", "xread count 2 block 5 streams t 0-0"),
        (
            "xreadgroup group g c block 5 streams s >",
            "xreadgroup group g c block 5 COUNT 1000 streams s >",
        ),
    ] {
        let waits = server.run(line).waits.expect(line);
        assert_eq!(text(&waits.again), again);
        assert_eq!(waits.until_ms.is_none(), line.contains("block 0"), "{line}");
    }
    assert_eq!(server.run("xread streams s $").waits, None);
    let entry = "1# \"s\" => \n   1) 1) \"2-1\"\n      2) 1) \"f\"\n         2) \"2\"";
    let gone = "(error) UNBLOCKED the stream key no longer exists";
    let no_group = "(error) NOGROUP the consumer group this client was blocked on no longer exists";
    let [read, group] =
        ["xread block 5 streams t s 0 1-1", "xreadgroup group g c block 5 streams s >"];
    for (before, line, expected) in [
        ("ping", read, None),
        ("ping", group, None),
        ("xadd s 2-1 f 2", read, Some(entry)),
        ("xdel s 2-1", read, Some("1# \"s\" => (empty array)")),
        ("xgroup destroy s g", group, Some(no_group)),
        ("set s x", group, Some(gone)),
        ("ping", read, None),
        ("del s", group, Some(gone)),
        ("ping", read, None),
    ] {
        server.run(before);
        let outcome = server.wake(line, Some("s"));
        assert_eq!(outcome.waits.is_some(), expected.is_none(), "{before}: {line}");
        if let Some(expected) = expected {
            let printed = print_reply(&outcome.reply, PrintForm::Quoted);
            assert_eq!(printed.trim_end(), expected, "{before}: {line}");
        }
    }
}

/// A real server's DUMP after the commands below, except for the consumers' seen times.
const DUMPED: &[u8] = b"\x13\x02\x10\0\0\0\0\0\0\0\x01\0\0\0\0\0\0\0\x0100\0\0\0\x12\0\x01\x01\x01\
    \x01\x02\x01\x81f\x02\x81g\x02\0\x01\x02\x01\0\x01\0\x01\x01\x01\x02\x01\x05\x01\x03\x01\x01\
    \x01\xdf\xff\x02\xc1,\x02\x81x\x02\x05\x01\xff\x10\0\0\0\0\0\0\0\x02\0\0\0\0\0\0\0\x0155\0\0\0\
    \x11\0\x02\x01\0\x01\x01\x01\x81h\x02\0\x01\x02\x01\0\x01\0\x01\x89long-text\n\x04\x01\0\x01\
    \x03\x01\xdf\xff\x02\x01\x01\x81f\x02\x01\x01\x06\x01\xff\x03\t\t\x01\x01\x03\x03\x0c\x01\x01g\
    \x02\x01\x81\xff\xff\xff\xff\xff\xff\xff\xff\x02\0\0\0\0\0\0\0\x01\0\0\0\0\0\0\0\x01\xe8\x03\0\
    \0\0\0\0\0\x03\0\0\0\0\0\0\0\x02\0\0\0\0\0\0\0\x01\xd0\x07\0\0\0\0\0\0\x04\x02\x01c\0\xca\x9a;\
    \0\0\0\0\x01\0\0\0\0\0\0\0\x02\0\0\0\0\0\0\0\x01\x01d\0\xca\x9a;\0\0\0\0\x01\0\0\0\0\0\0\0\x01\
    \0\0\0\0\0\0\0\x01";

#[test]
fn a_dump_has_the_nodes_and_groups_of_the_real_server() {
    let mut server = Server::default();
    for line in [
        "xadd s 1-1 f 1 g 2",
        "xadd s 2-* f 300 g x",
        "xadd s 2-* h long-text",
        "xadd s 5 f 1",
        "xdel s 2-0",
        "xgroup create s g 0",
        "xreadgroup group g c count 2 streams s >",
        "xclaim s g d 0 1-1 time 1000 retrycount 3 justid",
        "xclaim s g c 0 2-1 time 2000 retrycount 4 justid",
        "xsetid s 9-9 entriesadded 12 maxdeletedid 3-3",
    ] {
        assert!(!server.run(line).reply.is_error(), "{line}");
    }
    let stored = server.keyspace.get_stored(b"s").unwrap();
    let mut saved = vec![stored.rdb_type()];
    stored.save(&mut saved);
    assert_eq!(saved.escape_ascii().to_string(), DUMPED.escape_ascii().to_string());
    assert_eq!(value_digest(&server.keyspace, b"s"), "dcc0641157d755c432cc72980a1520991f6ad152");
    let mut reader = Reader::new(&DUMPED[1..]);
    let loaded = Stream::load(&mut reader, DUMPED[0]).unwrap();
    assert_eq!(crate::Value::Stream(loaded), *stored);
    for end in 1..DUMPED.len() {
        assert_eq!(Stream::load(&mut Reader::new(&DUMPED[1..end]), DUMPED[0]), None, "{end}");
    }
    server.run("xtrim s maxlen ~ 1");
    server.run("xtrim s minid 5");
    assert_eq!(server.keyspace.get_stored(b"s").unwrap().memory(), 7_338);
}

/// A stream with three groups of one pending entry each, as serialized before Redis 7.0: the part
/// before the groups and, below, the groups' names with their last IDs.
const OLD_HEAD: &[u8] = b"\x01\x10\0\0\0\0\0\0\0\x01\0\0\0\0\0\0\0\x0100\0\0\0\x12\0\x01\x01\x01\
    \x01\x02\x01\x81f\x02\x81g\x02\0\x01\x02\x01\0\x01\0\x01\x01\x01\x02\x01\x05\x01\x03\x01\x01\
    \x01\xdf\xff\x02\xc1,\x02\x81x\x02\x05\x01\xff\x01\x02\0";
const GROUPS: [&[u8]; 3] = [b"\x01g\x01\x01", b"\x01h\x02\0", b"\x01i\0\x05"];
const PENDING: &[u8] = b"\x01\0\0\0\0\0\0\0\x01\0\0\0\0\0\0\0\x01\xe8\x03\0\0\0\0\0\0\x03\x01\x01c\
    \xd0\x07\0\0\0\0\0\0\x01\0\0\0\0\0\0\0\x01\0\0\0\0\0\0\0\x01";

#[test]
fn what_an_old_server_did_not_write_follows_from_the_rest() {
    let old = GROUPS.map(|group| [group, PENDING].concat()).concat();
    let old = [OLD_HEAD, b"\x03", &old].concat();
    // The new format adds the first ID, the greatest deleted ID and `entries-added`, and each
    // group's `entries-read`.
    let new = GROUPS.iter().zip([b"\x01", b"\x01", b"\0"]);
    let new: Vec<u8> = new.flat_map(|(group, read)| [group, &read[..], PENDING].concat()).collect();
    let new = [OLD_HEAD, b"\x01\x01\0\0\x01\x03", &new].concat();
    let stream = Stream::load(&mut Reader::new(&old), 15).unwrap();
    let mut saved = Vec::new();
    stream.save(&mut saved);
    assert_eq!(saved.escape_ascii().to_string(), new.escape_ascii().to_string());
}
