//! CLIENT TRACKING, TRACKINGINFO, GETREDIR and CACHING (Redis 7.0, `networking.c: clientCommand`).
//!
//! How we differ: if prefixes other than the first overlap, Redis gives the error and OK as well,
//! and tracks them.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Flags, Group, Reply, Spec};

use super::tracker::{Listener, Tracker, Way, Wish};
use crate::server::Server;
use crate::server::client::Cached;
use crate::server::commands::{ANY_DATA, CONNECTED, Run, ServerRow};

const COMMON: Spec = Spec {
    flags: ANY_DATA.with(Flags::NOSCRIPT),
    since: "6.0.0",
    group: Group::Connection,
    ..Spec::BLANK
};

const fn row(
    spec: Spec,
    run: fn(&mut Server, ConnId, &[Bytes]) -> Result<Reply, Reply>,
) -> ServerRow {
    ServerRow { spec, run: Run::Reply(run) }
}

pub(in crate::server) const TRACKING: ServerRow = row(
    Spec {
        name: "client|tracking",
        arity: -3,
        usage: "<ON|OFF> [REDIRECT client-id] [PREFIX prefix ...] [BCAST] [OPTIN] [OPTOUT] \
                [NOLOOP]",
        summary: "Have changes of keys told, as the options say.",
        ..COMMON
    },
    track,
);

pub(in crate::server) const TRACKINGINFO: ServerRow = row(
    Spec {
        name: "client|trackinginfo",
        arity: 2,
        summary: "What this one tracks.",
        since: "6.2.0",
        ..COMMON
    },
    info,
);

pub(in crate::server) const GETREDIR: ServerRow = row(
    Spec { name: "client|getredir", arity: 2, summary: "Who hears its messages.", ..COMMON },
    |server, conn, _| Ok(redirection(server, conn)),
);

pub(in crate::server) const CACHING: ServerRow = row(
    Spec {
        name: "client|caching",
        arity: 3,
        usage: "<YES|NO>",
        summary: "Whether the next keys are tracked.",
        ..COMMON
    },
    choose,
);

fn track(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    let wish = read_wish(server, &args[3..])?;
    match args[2].to_ascii_lowercase().as_slice() {
        b"on" => {
            let before = tracker(server, conn);
            wish.check(before)?;
            let prefixes = before.map_or_else(Default::default, |before| before.prefixes.clone());
            let id = server.client(conn).expect(CONNECTED).id;
            let tracker = Tracker::new(conn, wish, prefixes);
            let tracking = &mut server.tracking;
            tracker.prefixes.iter().for_each(|prefix| tracking.prefixes.add(prefix, id));
            tracking.trackers.insert(id, tracker);
        }
        b"off" => super::forget_client(server, conn),
        _ => return Err(Reply::syntax_error()),
    }
    Ok(Reply::ok())
}

fn read_wish(server: &Server, words: &[Bytes]) -> Result<Wish, Reply> {
    let mut wish = Wish::default();
    let mut words = words.iter();
    while let Some(word) = words.next() {
        let way = match word.to_ascii_lowercase().as_slice() {
            b"bcast" => Way::Broadcast,
            b"optin" => Way::OptIn,
            b"optout" => Way::OptOut,
            b"noloop" => Way::NoLoop,
            b"redirect" => {
                let id = words.next().ok_or_else(Reply::syntax_error)?;
                wish.listener = Some(read_listener(server, &wish, id)?);
                continue;
            }
            b"prefix" => {
                wish.prefixes.push(words.next().ok_or_else(Reply::syntax_error)?.clone());
                continue;
            }
            _ => return Err(Reply::syntax_error()),
        };
        wish.ways.push(way);
    }
    Ok(wish)
}

fn read_listener(server: &Server, wish: &Wish, id: &[u8]) -> Result<Listener, Reply> {
    if wish.listener.is_some() {
        return Err(Reply::error("ERR A client can only redirect to a single other client"));
    }
    let id = hashslot_store::integer_argument(id)?;
    let found = server.clients().find(|(_, client)| i64::try_from(client.id) == Ok(id));
    let listener = found.map(|(conn, client)| Listener { id: client.id, conn });
    let error = "ERR The client ID you want redirect to does not exist";
    listener.ok_or_else(|| Reply::error(error))
}

fn info(server: &mut Server, conn: ConnId, _: &[Bytes]) -> Result<Reply, Reply> {
    let tracker = tracker(server, conn);
    let has = |way| tracker.is_some_and(|tracker| tracker.has(way));
    let is_chosen = server.client(conn).expect(CONNECTED).cached == Cached::AsSaid;
    let flags = [
        (tracker.is_none(), "off"),
        (tracker.is_some(), "on"),
        (has(Way::Broadcast), "bcast"),
        (has(Way::OptIn), "optin"),
        (has(Way::OptIn) && is_chosen, "caching-yes"),
        (has(Way::OptOut), "optout"),
        (has(Way::OptOut) && is_chosen, "caching-no"),
        (has(Way::NoLoop), "noloop"),
        (tracker.is_some_and(|tracker| tracker.is_broken), "broken_redirect"),
    ];
    let flags = flags.into_iter().filter(|(holds, _)| *holds).map(|(_, flag)| Reply::bulk(flag));
    let prefixes = tracker.into_iter().flat_map(|tracker| tracker.prefixes.iter());
    Ok(Reply::Map(vec![
        (Reply::bulk("flags"), Reply::Set(flags.collect())),
        (Reply::bulk("redirect"), redirection(server, conn)),
        (Reply::bulk("prefixes"), Reply::Array(prefixes.cloned().map(Reply::Bulk).collect())),
    ]))
}

fn choose(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    let Some(tracker) = tracker(server, conn) else {
        return Err(Reply::error(
            "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN \
             or OPTOUT mode enabled",
        ));
    };
    let (way, error) = match args[2].to_ascii_lowercase().as_slice() {
        b"yes" => (
            Way::OptIn,
            "ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.",
        ),
        b"no" => (
            Way::OptOut,
            "ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.",
        ),
        _ => return Err(Reply::syntax_error()),
    };
    if !tracker.has(way) {
        return Err(Reply::error(error));
    }
    server.client_mut(conn).expect(CONNECTED).cached = Cached::AsSaid;
    Ok(Reply::ok())
}

fn redirection(server: &Server, conn: ConnId) -> Reply {
    Reply::Integer(server.tracking.redirection(server.client(conn).expect(CONNECTED).id))
}

fn tracker(server: &Server, conn: ConnId) -> Option<&Tracker> {
    server.tracking.trackers.get(&server.client(conn)?.id)
}
