//! DEBUG PROTOCOL: a sample of each reply type, for testing client parsers.
//!
//! The rule (Redis 7.0, `debug.c: debugCommand`): in RESP2, `attrib` replies without the attribute.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Protocol, Reply};

use crate::server::Server;
use crate::server::commands::CONNECTED;

const SAMPLE_DOUBLE: f64 = 3_141.0 / 1_000.0;

pub(in crate::server) fn debug_protocol(server: &mut Server, conn: ConnId, kind: &[u8]) -> Reply {
    let numbers = || (0..3).map(Reply::Integer).collect();
    match &*kind.to_ascii_lowercase() {
        b"string" => Reply::bulk("Hello World"),
        b"integer" => Reply::Integer(12_345),
        b"double" => Reply::Double(SAMPLE_DOUBLE),
        b"bignum" => Reply::BigNumber("1234567999999999999999999999999999999".to_owned()),
        b"null" => Reply::Null,
        b"array" => Reply::Array(numbers()),
        b"set" => Reply::Set(numbers()),
        b"map" => Reply::Map((0..3).map(|n| (Reply::Integer(n), Reply::Boolean(n == 1))).collect()),
        b"attrib" => {
            let popularity = Reply::Array(vec![Reply::bulk("key:123"), Reply::Integer(90)]);
            server.add_attribute(conn, &Reply::bulk("key-popularity"), &popularity);
            Reply::bulk("Some real reply following the attribute")
        }
        b"push" => push(server, conn),
        b"verbatim" => Reply::verbatim(Bytes::from_static(b"This is a verbatim\nstring")),
        b"true" => Reply::Boolean(true),
        b"false" => Reply::Boolean(false),
        _ => Reply::error(
            "ERR Wrong protocol type name. Please use one of the following: \
             string|integer|double|bignum|null|array|set|map|attrib|push|verbatim|true|false",
        ),
    }
}

fn push(server: &mut Server, conn: ConnId) -> Reply {
    if server.client(conn).expect(CONNECTED).protocol == Protocol::Resp2 {
        return Reply::error("ERR RESP2 is not supported by this command");
    }
    let message = vec![Reply::bulk("server-cpu-usage"), Reply::Integer(42)];
    server.send_to_client(conn, &Reply::Push(message));
    Reply::bulk("Some real reply following the push reply")
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::TestServer;

    /// The expected replies were recorded from a real server, in RESP2 and RESP3.
    #[test]
    fn each_kind_of_reply_is_that_of_the_real_server() {
        let refused = "-ERR RESP2 is not supported by this command\r\n";
        let pushed = ">2\r\n$16\r\nserver-cpu-usage\r\n:42\r\n\
                      $40\r\nSome real reply following the push reply\r\n";
        let number = "1234567999999999999999999999999999999";
        let (bulk, big) = (format!("$37\r\n{number}\r\n"), format!("({number}\r\n"));
        let plain = "$39\r\nSome real reply following the attribute\r\n";
        let said_with =
            format!("|1\r\n$14\r\nkey-popularity\r\n*2\r\n$7\r\nkey:123\r\n:90\r\n{plain}");
        let mut server = TestServer::start();
        let (old, new) = (server.connect(), server.connect());
        server.send(new, "HELLO 3");
        for (kind, in_resp2, in_resp3) in [
            ("STRING", "$11\r\nHello World\r\n", "$11\r\nHello World\r\n"),
            ("integer", ":12345\r\n", ":12345\r\n"),
            ("double", "$5\r\n3.141\r\n", ",3.141\r\n"),
            ("bignum", &bulk, &big),
            ("null", "$-1\r\n", "_\r\n"),
            ("array", "*3\r\n:0\r\n:1\r\n:2\r\n", "*3\r\n:0\r\n:1\r\n:2\r\n"),
            ("set", "*3\r\n:0\r\n:1\r\n:2\r\n", "~3\r\n:0\r\n:1\r\n:2\r\n"),
            (
                "map",
                "*6\r\n:0\r\n:0\r\n:1\r\n:1\r\n:2\r\n:0\r\n",
                "%3\r\n:0\r\n#f\r\n:1\r\n#t\r\n:2\r\n#f\r\n",
            ),
            ("attrib", plain, &said_with),
            ("push", refused, pushed),
            (
                "verbatim",
                "$25\r\nThis is a verbatim\nstring\r\n",
                "=29\r\ntxt:This is a verbatim\nstring\r\n",
            ),
            ("true", ":1\r\n", "#t\r\n"),
            ("false", ":0\r\n", "#f\r\n"),
        ] {
            let call = format!("DEBUG PROTOCOL {kind}");
            assert_eq!(server.send(old, &call), in_resp2, "{kind}");
            assert_eq!(server.send(new, &call), in_resp3, "{kind}");
        }
    }
}
