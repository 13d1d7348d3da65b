//! ROLE and HELLO (Redis 7.0, `replication.c: roleCommand`, `networking.c: helloCommand`).

use hashslot_base::ConnId;
use hashslot_store::Reply;

use crate::server::Server;
use crate::server::commands::CONNECTED;
use crate::server::replication::LinkPhase;

/// Returns the reply of ROLE.
pub(in crate::server) fn role(server: &Server, client: ConnId) -> Reply {
    let Some(source) = &server.replication.master else { return master_role(server, client) };
    let connected = source.phase == LinkPhase::Connected;
    let offset = if connected { server.replication.offset() as i64 } else { -1 };
    Reply::Array(vec![
        Reply::bulk("slave"),
        Reply::bulk(server.ip_for(client, source.addr)),
        Reply::Integer(i64::from(source.addr.port)),
        Reply::bulk(source.phase.name()),
        Reply::Integer(offset),
    ])
}

fn master_role(server: &Server, client: ConnId) -> Reply {
    let online = server.replication.replicas.iter().filter(|replica| replica.is_online());
    let replicas = online.map(|replica| {
        let announced = replica.announced.host.as_deref().map(str::to_owned);
        let host = announced.unwrap_or_else(|| server.ip_for(client, replica.addr));
        let fields = [host, replica.listed_port().to_string(), replica.acked.to_string()];
        Reply::Array(fields.map(Reply::bulk).into())
    });
    Reply::Array(vec![
        Reply::bulk("master"),
        Reply::Integer(server.replication.offset() as i64),
        Reply::Array(replicas.collect()),
    ])
}

/// Returns the reply of HELLO.
pub(in crate::server) fn hello(server: &Server, conn: ConnId) -> Reply {
    let (replica, client) = (server.is_replica(), server.client(conn).expect(CONNECTED));
    let field = |name: &'static str, value: Reply| (Reply::bulk(name), value);
    let identity = server.profile().speech;
    let modules = identity.modules.iter().map(|&(name, path)| {
        Reply::Map(vec![
            field("name", Reply::bulk(name)),
            field("ver", Reply::Integer(1)),
            field("path", Reply::bulk(path)),
            field("args", Reply::Array(Vec::new())),
        ])
    });
    let mut fields = vec![
        field("server", Reply::bulk(identity.name)),
        field("version", Reply::bulk(identity.release)),
        field("proto", Reply::Integer(client.resp().into())),
        field("id", Reply::Integer(client.id as i64)),
        field("mode", Reply::bulk(server.config.mode_name())),
        field("role", Reply::bulk(if replica { "replica" } else { "master" })),
        field("modules", Reply::Array(modules.collect())),
    ];
    let zone = server.config.availability_zone();
    fields.extend(zone.map(|zone| field("availability_zone", Reply::bulk(zone))));
    if server.config.sentinel.is_on() {
        fields.retain(|(name, _)| *name != Reply::bulk("role"));
    }
    Reply::Map(fields)
}
