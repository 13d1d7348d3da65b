//! Reasons why Sentinels do not, or would not, replace their master.
//!
//! The rules follow the stages of a failover in `sentinel.c`: monitoring, agreement, election,
//! the choice of a replica, and its promotion.

use hashslot_message::message;

use crate::paste::{Quote, Topic};
use crate::sentinel::Remedy;
use crate::symptoms::action::Command::Shell;
use crate::symptoms::evidence::{Deployment, Evidence, Member, Scope, Settings};
use crate::symptoms::record::{Advice, Cause, Problem};
use crate::symptoms::records::{
    ASK_QUORUM, ASK_REPLICAS, HOSTNAME, LONE_SENTINEL, MASTER_DOWN, NEVER_REACHED, NO_FAILOVER,
    NO_KNOWN_REPLICA, NO_MASTERAUTH, NO_QUORUM, PEERS_UNREACHABLE, REPLICAS_DOWN,
    SENTINEL_PASSWORD, STALE_SENTINELS,
};
use crate::symptoms::sighting::Sighting;
use crate::symptoms::symptom::{Symptom, outage};

/// Few people run more Sentinels than this, so a higher count suggests that some are gone.
const SENTINELS_USUAL_MAX: u64 = 5;

pub fn sightings(evidence: &Evidence) -> Vec<Sighting> {
    let has_sentinels = evidence.deployment.is_some() || evidence.paste.topics.has(Topic::Sentinel);
    let of_settings = no_masterauth(&evidence.settings).filter(|_| has_sentinels);
    let of_settings = of_settings.into_iter().chain(without_port(&evidence.settings));
    let Some(deployment) = &evidence.deployment else { return Vec::from_iter(of_settings) };
    let mut found: Vec<Sighting> = match password(deployment) {
        // A Sentinel that cannot log in finds neither replicas nor other Sentinels.
        Some(sighting) => vec![sighting],
        None => [votes, replicas, renames].iter().filter_map(|rule| rule(deployment)).collect(),
    };
    found.extend(two_passwords(deployment, &evidence.settings));
    found.extend(of_settings);
    found.extend(same_id(deployment, &evidence.settings));
    found.extend(hostname(deployment, &evidence.settings));
    if let Some(down) = deployment.down.filter(|_| deployment.is_live) {
        let symptom = match deployment.is_agreed {
            true => MASTER_DOWN
                .possible(Cause::NOT_ELECTED)
                .or(&[Cause::NO_GOOD_REPLICA, Cause::NOT_PROMOTED]),
            false => NO_QUORUM,
        };
        found.push(deployment.sighting(symptom, [down]));
    }
    let down = deployment.sentinels.iter().map(|member| (member, true));
    let down = down.chain(deployment.replicas.iter().map(|member| (member, false)));
    for (member, is_sentinel) in down.filter(|(member, _)| member.is_down && deployment.is_live) {
        found.push(
            super::sentinel::absent(member.node.clone(), is_sentinel).quoting([member.quote]),
        );
    }
    found
}

impl Deployment<'_> {
    /// An occurrence of `symptom`. If the master is down, a failover that would fail is an outage.
    fn sighting<'q>(
        &self,
        mut symptom: Symptom,
        quotes: impl IntoIterator<Item = &'q Quote>,
    ) -> Sighting {
        if self.down.is_some() && symptom.problem == Problem::NO_FAILOVER {
            let Symptom { severity, problem, .. } = outage(Problem::MONITORED_ABSENT, "sentinel");
            symptom = Symptom { severity, problem, ..symptom };
        }
        let observer = self.sentinels.first().map(|first| first.node.clone()).unwrap_or_default();
        let mut sighting = Sighting::new(symptom, observer).peer(self.master.clone());
        sighting.details.master_name.clone_from(&self.name);
        sighting.details.quorum = self.quorum.map(|(quorum, _)| quorum);
        sighting.details.sentinels = self.sentinel_count.map_or(0, |(count, _)| count);
        sighting.details.absent = self.sentinels.iter().filter(|one| one.is_down).count() as u64;
        sighting.quoting(self.down).quoting(quotes)
    }
}

fn password(deployment: &Deployment) -> Option<Sighting> {
    let quotes = deployment.unknown_password.iter().copied();
    (quotes.len() > 0).then(|| deployment.sighting(SENTINEL_PASSWORD, quotes))
}

/// Compares the Sentinels that answer with the quorum, and with the majority of all known ones.
fn votes(deployment: &Deployment) -> Option<Sighting> {
    let (known, count_quote) = deployment.sentinel_count?;
    let absent: Vec<&Member> = deployment.sentinels.iter().filter(|one| one.is_down).collect();
    let usable = known.saturating_sub(absent.len() as u64);
    let (quorum, quorum_quote) = deployment.quorum.unzip();
    let is_unlisted = deployment.sentinels.len() as u64 != known;
    let hellos = Vec::from_iter(absent.iter().filter_map(|one| one.hello));
    let is_short = usable <= known / 2 || quorum > Some(usable);
    let symptom = match quorum {
        // A master that was never reached has hidden the other Sentinels too.
        _ if known == 1 && deployment.down.is_some() && !deployment.was_reached => return None,
        Some(2..) if known == 1 => LONE_SENTINEL,
        None if known == 1 => LONE_SENTINEL.possible(Cause::SENTINELS_APART).or(&[]).as_risk(),
        Some(quorum) if quorum > known => {
            NO_FAILOVER.certain(Cause::QUORUM_TOO_HIGH).remedy(Remedy::LowerQuorum)
        }
        _ if is_short && !hellos.is_empty() => PEERS_UNREACHABLE,
        _ if usable <= known / 2 => STALE_SENTINELS
            .certain(Cause::SENTINELS_ABSENT)
            .remedy(Remedy::OutvoteAbsent)
            .ask(ASK_QUORUM),
        Some(quorum) if quorum > usable => {
            STALE_SENTINELS.certain(Cause::SENTINELS_ABSENT).ask(ASK_QUORUM)
        }
        _ if known > SENTINELS_USUAL_MAX && is_unlisted => match deployment.down {
            Some(_) => STALE_SENTINELS.likely(Cause::MANY_SENTINELS).or(&[Cause::NO_QUORUM]),
            None => STALE_SENTINELS.possible(Cause::MANY_SENTINELS).as_risk(),
        },
        _ if known == 2 && deployment.down.is_some() => {
            STALE_SENTINELS.likely(Cause::TWO_SENTINELS)
        }
        _ if known == 2 => {
            NO_FAILOVER.certain(Cause::TWO_SENTINELS).advice(Advice::THREE_SENTINELS).as_risk()
        }
        _ => return None,
    };
    let quotes = [count_quote].into_iter().chain(quorum_quote);
    Some(
        deployment
            .sighting(symptom, quotes.chain(absent.iter().map(|one| one.quote)).chain(hellos)),
    )
}

fn replicas(deployment: &Deployment) -> Option<Sighting> {
    let (count, quote) = deployment.replica_count?;
    if count == 0 {
        let is_explained = deployment.down.is_some() && !deployment.was_reached;
        let never_reached = NEVER_REACHED.topic(Problem::NO_FAILOVER);
        let symptom = if is_explained {
            never_reached.likely(Cause::NEVER_REACHED)
        } else {
            NO_KNOWN_REPLICA
        };
        return Some(deployment.sighting(symptom, [quote]));
    }
    let all = &deployment.replicas;
    let is_unfit = |replica: &Member| replica.is_down || replica.excluded.is_some();
    if all.len() as u64 != count || !all.iter().all(is_unfit) {
        return None;
    }
    let excluded =
        all.iter().filter(|replica| !replica.is_down).flat_map(|replica| replica.excluded);
    Some(match excluded.clone().next() {
        Some(_) => {
            let symptom = NO_FAILOVER.certain(Cause::PRIORITY_ZERO).remedy(Remedy::RaisePriority);
            deployment.sighting(symptom, excluded)
        }
        None => deployment.sighting(REPLICAS_DOWN, all.iter().map(|replica| replica.quote)),
    })
}

fn renames(deployment: &Deployment) -> Option<Sighting> {
    let disabled = deployment.renames.iter().find(|rename| rename.name.is_none());
    let symptom = match disabled {
        Some(_) => NO_FAILOVER.likely(Cause::COMMAND_DISABLED).advice(Advice::KEEP_COMMAND),
        None => NO_FAILOVER.likely(Cause::COMMAND_RENAMED).remedy(Remedy::MapCommands),
    };
    let symptom = symptom.ask((
        |_| message!("A Sentinel logs a promotion that fails in this way as a slave-timeout."),
        Shell("grep failover-abort sentinel.log"),
    ));
    let first = disabled.or(deployment.renames.first())?;
    let quotes = deployment.renames.iter().map(|rename| rename.quote);
    let mut sighting = deployment.sighting(symptom, quotes.chain(deployment.master_quote));
    sighting.details.value = Some(first.command.to_owned());
    Some(sighting)
}

/// Finds a master that cannot follow its successor, once a Sentinel has made it a replica.
fn no_masterauth(settings: &[Settings]) -> Option<Sighting> {
    let master = settings.iter().find(|file| {
        let is_master = file.sentinel("monitor").is_none() && !file.replicates();
        is_master && file.is_set("requirepass") && !file.is_set("masterauth")
    })?;
    let symptom = NO_MASTERAUTH.likely(Cause::NO_MASTERAUTH).as_risk();
    Some(Sighting::new(symptom, master.node()).quoting(master.quote("requirepass")))
}

/// Finds the entries of replaced Sentinels. `sentinel.c: sentinelProcessHelloMessage` sets the port
/// of an entry to 0 when another id has its address.
fn without_port(settings: &[Settings]) -> Option<Sighting> {
    settings.iter().find_map(|file| {
        let known = file.all_sentinel("known-sentinel");
        let stale = Vec::from_iter(known.filter(|(words, _)| words.get(2) == Some(&"0")));
        let symptom =
            STALE_SENTINELS.likely(Cause::SENTINELS_WITHOUT_PORT).advice(Advice::RESET_WITH_MASTER);
        let mut sighting = Sighting::new(symptom, file.node());
        sighting.details.master_name = Some(stale.first()?.0[0].to_owned());
        Some(sighting.quoting(stale.iter().map(|(_, quote)| *quote)))
    })
}

/// Finds servers with different passwords. A Sentinel has one for a master and its replicas.
fn two_passwords(deployment: &Deployment, settings: &[Settings]) -> Option<Sighting> {
    let mut servers = settings.iter().filter(|file| file.sentinel("monitor").is_none());
    let first = servers.find(|file| file.is_set("requirepass"))?;
    let differs = |file: &&Settings| {
        file.is_set("requirepass") && file.value("requirepass") != first.value("requirepass")
    };
    let quotes = [first, servers.find(differs)?].map(|file| file.quote("requirepass"));
    let symptom = NO_FAILOVER.likely(Cause::PASSWORDS_DIFFER).advice(Advice::ONE_PASSWORD);
    Some(deployment.sighting(symptom.ask(ASK_REPLICAS), quotes.into_iter().flatten()))
}

/// Finds two Sentinels with one id. Each takes the other's hello messages for its own.
fn same_id(deployment: &Deployment, settings: &[Settings]) -> Option<Sighting> {
    let ids: Vec<_> = settings.iter().filter_map(|file| file.sentinel("myid")).take(50).collect();
    let twice = |(at, (id, quote)): (usize, &(Vec<&str>, &'_ Quote))| {
        let (_, earlier) = ids[..at].iter().find(|(other, _)| other == id)?;
        Some([(*earlier).clone(), (*quote).clone()])
    };
    let quotes = ids.iter().enumerate().find_map(twice)?;
    let symptom = LONE_SENTINEL.likely(Cause::SAME_SENTINEL_ID).or(&[]).advice(Advice::SENTINEL_ID);
    Some(deployment.sighting(symptom, &quotes))
}

/// Finds a hostname that a Sentinel of version 6.2 or later refuses.
fn hostname(deployment: &Deployment, settings: &[Settings]) -> Option<Sighting> {
    let resolves = |file: &Settings| {
        file.sentinel("resolve-hostnames").is_some_and(|(words, _)| words == ["yes"])
    };
    let quote = settings.iter().find_map(|file| file.sentinel("monitor"))?.1;
    let is_name =
        deployment.master.scope() == Some(Scope::Name) && deployment.master_quote == Some(quote);
    (is_name && !deployment.was_reached && !settings.iter().any(resolves))
        .then(|| deployment.sighting(HOSTNAME, [quote]))
}
