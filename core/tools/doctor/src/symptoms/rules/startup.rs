//! Log rules for a server that fails to start, or has crashed.

use crate::symptoms::evidence::Kind::*;
use crate::symptoms::evidence::{Event, Events, History};
use crate::symptoms::record::{Advice, Cause};
use crate::symptoms::records::{CRASH, START};
use crate::symptoms::sighting::Sighting;

/// The first RDB format that only Redis has.
const REDIS_ONLY_FORMAT: u64 = 12;

pub fn sightings(history: &History) -> Vec<Sighting> {
    let start = START.present(history).filter(|(_, sign)| !runs_on(history, sign));
    let start = start.map(|(mut sighting, sign)| {
        sighting.details.server = history.server();
        sighting.details.rdb_format = sign.rdb_format();
        let is_valkey = history.server().is_some_and(|server| server.starts_with("Valkey"));
        let is_foreign =
            sign.rdb_format().is_some_and(|format| (REDIS_ONLY_FORMAT..80).contains(&format));
        if sign.kind == RdbVersion && is_valkey && is_foreign {
            sighting.symptom =
                sighting.symptom.certain(Cause::FOREIGN_RDB).advice(Advice::COPY_KEYS);
        }
        sighting
    });
    // Valkey ends some failed starts with a crash report.
    Vec::from_iter(start.or_else(|| Some(CRASH.present_or_over(history)?.0)))
}

/// Whether start-up continued after the error `sign`, as after a failed bind to an optional
/// address.
fn runs_on(history: &History, sign: &Event) -> bool {
    sign.kind == CannotListen
        && history.after(sign).since(&[Started]).has(&[Port, KeysLoaded])
        && !history.after(sign).has(&[Started])
}
