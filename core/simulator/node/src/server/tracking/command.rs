//! CLIENT TRACKING, TRACKINGINFO, GETREDIR and CACHING (Redis 7.0, `networking.c: clientCommand`).
//!
//! How we differ: if prefixes other than the first overlap, Redis gives the error and OK as well,
//! and tracks them.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Flags, Group, Reply, Spec};

use super::tracker::{RedirectTarget, Tracker, TrackingFlag, TrackingOptions};
use crate::server::Server;
use crate::server::client::Caching;
use crate::server::commands::{CONNECTED, Handler, LOADING_STALE, ServerCommand};

const COMMON: Spec = Spec {
    flags: LOADING_STALE.with(Flags::NOSCRIPT),
    since: "6.0.0",
    group: Group::Connection,
    ..Spec::BLANK
};

const fn command(
    spec: Spec,
    run: fn(&mut Server, ConnId, &[Bytes]) -> Result<Reply, Reply>,
) -> ServerCommand {
    ServerCommand { spec, run: Handler::Reply(run) }
}

pub(in crate::server) const TRACKING: ServerCommand = command(
    Spec {
        name: "client|tracking",
        arity: -3,
        usage: "<ON|OFF> [REDIRECT client-id] [PREFIX prefix ...] [BCAST] [OPTIN] [OPTOUT] \
                [NOLOOP]",
        summary: "Enable or disable key tracking for client-side caching.",
        ..COMMON
    },
    client_tracking,
);

pub(in crate::server) const TRACKINGINFO: ServerCommand = command(
    Spec {
        name: "client|trackinginfo",
        arity: 2,
        summary: "Get the connection's tracking state.",
        since: "6.2.0",
        ..COMMON
    },
    info,
);

pub(in crate::server) const GETREDIR: ServerCommand = command(
    Spec {
        name: "client|getredir",
        arity: 2,
        summary: "Get the client ID that receives invalidations.",
        ..COMMON
    },
    |server, conn, _| Ok(redirection(server, conn)),
);

pub(in crate::server) const CACHING: ServerCommand = command(
    Spec {
        name: "client|caching",
        arity: 3,
        usage: "<YES|NO>",
        summary: "Set tracking for the next command's keys.",
        ..COMMON
    },
    client_caching,
);

fn client_tracking(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    let options = parse_options(server, &args[3..])?;
    match args[2].to_ascii_lowercase().as_slice() {
        b"on" => {
            let before = tracker(server, conn);
            options.check(before)?;
            let prefixes = before.map_or_else(Default::default, |before| before.prefixes.clone());
            let id = server.client(conn).expect(CONNECTED).id;
            let tracker = Tracker::new(conn, options, prefixes);
            let tracking = &mut server.tracking;
            tracker.prefixes.iter().for_each(|prefix| tracking.prefixes.add(prefix, id));
            tracking.trackers.insert(id, tracker);
        }
        b"off" => super::disable(server, conn),
        _ => return Err(Reply::syntax_error()),
    }
    Ok(Reply::ok())
}

fn parse_options(server: &Server, words: &[Bytes]) -> Result<TrackingOptions, Reply> {
    let mut options = TrackingOptions::default();
    let mut words = words.iter();
    while let Some(word) = words.next() {
        let option = match word.to_ascii_lowercase().as_slice() {
            b"bcast" => TrackingFlag::Broadcast,
            b"optin" => TrackingFlag::OptIn,
            b"optout" => TrackingFlag::OptOut,
            b"noloop" => TrackingFlag::NoLoop,
            b"redirect" => {
                let id = words.next().ok_or_else(Reply::syntax_error)?;
                options.redirect = Some(parse_redirect(server, &options, id)?);
                continue;
            }
            b"prefix" => {
                options.prefixes.push(words.next().ok_or_else(Reply::syntax_error)?.clone());
                continue;
            }
            _ => return Err(Reply::syntax_error()),
        };
        options.flags.push(option);
    }
    Ok(options)
}

fn parse_redirect(
    server: &Server,
    options: &TrackingOptions,
    id: &[u8],
) -> Result<RedirectTarget, Reply> {
    if options.redirect.is_some() {
        return Err(Reply::error("ERR A client can only redirect to a single other client"));
    }
    let id = hashslot_store::integer_argument(id)?;
    let found = server.clients().find(|(_, client)| i64::try_from(client.id) == Ok(id));
    let listener = found.map(|(conn, client)| RedirectTarget { id: client.id, conn });
    let error = "ERR The client ID you want redirect to does not exist";
    listener.ok_or_else(|| Reply::error(error))
}

fn info(server: &mut Server, conn: ConnId, _: &[Bytes]) -> Result<Reply, Reply> {
    let tracker = tracker(server, conn);
    let has = |option| tracker.is_some_and(|tracker| tracker.has(option));
    let has_caching = server.client(conn).expect(CONNECTED).caching == Caching::Set;
    let flags = [
        (tracker.is_none(), "off"),
        (tracker.is_some(), "on"),
        (has(TrackingFlag::Broadcast), "bcast"),
        (has(TrackingFlag::OptIn), "optin"),
        (has(TrackingFlag::OptIn) && has_caching, "caching-yes"),
        (has(TrackingFlag::OptOut), "optout"),
        (has(TrackingFlag::OptOut) && has_caching, "caching-no"),
        (has(TrackingFlag::NoLoop), "noloop"),
        (tracker.is_some_and(|tracker| tracker.is_redirect_broken), "broken_redirect"),
    ];
    let flags = flags.into_iter().filter(|(holds, _)| *holds).map(|(_, flag)| Reply::bulk(flag));
    let prefixes = tracker.into_iter().flat_map(|tracker| tracker.prefixes.iter());
    Ok(Reply::Map(vec![
        (Reply::bulk("flags"), Reply::Set(flags.collect())),
        (Reply::bulk("redirect"), redirection(server, conn)),
        (Reply::bulk("prefixes"), Reply::Array(prefixes.cloned().map(Reply::Bulk).collect())),
    ]))
}

fn client_caching(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    let Some(tracker) = tracker(server, conn) else {
        return Err(Reply::error(
            "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN \
             or OPTOUT mode enabled",
        ));
    };
    let (option, error) = match args[2].to_ascii_lowercase().as_slice() {
        b"yes" => (
            TrackingFlag::OptIn,
            "ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.",
        ),
        b"no" => (
            TrackingFlag::OptOut,
            "ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.",
        ),
        _ => return Err(Reply::syntax_error()),
    };
    if !tracker.has(option) {
        return Err(Reply::error(error));
    }
    server.client_mut(conn).expect(CONNECTED).caching = Caching::Set;
    Ok(Reply::ok())
}

fn redirection(server: &Server, conn: ConnId) -> Reply {
    Reply::Integer(server.tracking.redirection(server.client(conn).expect(CONNECTED).id))
}

fn tracker(server: &Server, conn: ConnId) -> Option<&Tracker> {
    server.tracking.trackers.get(&server.client(conn)?.id)
}
