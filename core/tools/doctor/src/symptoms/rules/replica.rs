//! Broken replication, according to the replica's own log.

use crate::symptoms::evidence::Kind::*;
use crate::symptoms::evidence::{Event, Events, History, Scope, Subject};
use crate::symptoms::record::Cause;
use crate::symptoms::records::{
    FOREIGN_MASTER, LINK, MASTER_UNRESOLVED, OWN_MASTER, TOLD_OWN_ADDRESS,
};
use crate::symptoms::sighting::Sighting;

pub fn sightings(history: &History) -> Vec<Sighting> {
    // A failed connection before the replica's own exit is part of a cluster shutdown, and no
    // fault.
    let is_shutdown = |sign: &Event| sign.kind == ConnectFailed && history.after(sign).has(&[Exit]);
    let link = LINK.present(history).filter(|(_, sign)| !is_shutdown(sign));
    let link = link.map(|(mut sighting, sign)| {
        let master = history.master_at(&sign);
        if let Some(moved) = own_address(history).filter(|event| event.address() == master) {
            sighting = sighting.quoting([moved.quote()]);
            sighting.symptom = OWN_MASTER;
        }
        let has_name = master.host.is_some() && master.ip().is_none()
            || master.host.is_none() && sign.reason() == Some("Invalid argument");
        if has_name && sign.kind == ConnectFailed && sign.message().starts_with("Unable") {
            // An empty variable of a template leaves an empty label.
            let is_cut =
                |name: &String| name.contains("..") || name.find('.') == Some(name.len() - 1);
            let is_cut = master.host.as_ref().is_some_and(is_cut);
            sighting.symptom =
                if is_cut { MASTER_UNRESOLVED.likely(Cause::NAME_CUT) } else { MASTER_UNRESOLVED };
        }
        if is_unusual(&master) && sighting.doubt() > 0 && !history.events.has(&[Synced]) {
            sighting.symptom = FOREIGN_MASTER.as_warning().or(&[Cause::MASTER_GONE]);
        }
        sighting.details.server = history.server();
        sighting.details.rdb_format = sign.rdb_format();
        sighting.peer(master)
    });
    told_own_address(history).or(link).into_iter().chain(foreign_master(history)).collect()
}

/// Whether a master has a public address and an unusual port, as the servers of intruders do.
fn is_unusual(master: &Subject) -> bool {
    let is_usual = |port: u16| (6000..8000).contains(&port) || port % 1_000 == 379;
    master.scope() == Some(Scope::Public) && master.port.is_some_and(|port| !is_usual(port))
}

/// Finds a REPLICAOF, not from a Sentinel, that names an unusual master.
fn foreign_master(history: &History) -> Option<Sighting> {
    let is_foreign = |event: &Event| {
        let message = event.message();
        is_unusual(&event.address())
            && message.contains("user request")
            && !message.contains("name=sentinel")
    };
    let event = history.events.of(&[NewMaster]).find(is_foreign)?;
    Some(history.sighting(FOREIGN_MASTER, &[event]).peer(event.address()))
}

/// Finds a REPLICAOF that made the node a replica of its own address.
fn told_own_address(history: &History) -> Option<Sighting> {
    let last = history.events.last_of(LINK.ends).filter(|event| event.kind == NewMaster)?;
    let local = Subject::first_in(last.message().split_once("laddr=")?.1)?;
    (last.address() == local).then(|| history.sighting(TOLD_OWN_ADDRESS, &[last]))
}

/// The event in which a node that has connected to itself updates its own address.
fn own_address<'a>(history: &History<'a>) -> Option<Event<'a>> {
    let id = history.events.last_of(&[KnownId])?.id()?;
    history.events.since(&[KnownId]).of(&[AddressChanged]).rfind(|event| event.id() == Some(id))
}
