//! The four answers about a deployment, and the question that is still open.

use hashslot_message::{Arg, Message, message, plural};

use super::fault::{self, Kind};
use super::{Played, pulls, sightings};
use crate::compose::deployment::Network;
use crate::compose::trial::{
    Answer, Assumption, Doubt, Failure, Link, Obstacle, Reason, Survival, Topology,
};
use crate::report::{self, Question, Severity, Trial as Stage, Verdict};

pub fn all(played: &Played) -> Vec<report::Answer<report::Text>> {
    let answer = |(stage, answer): (Stage, &Answer)| {
        let (verdict, text) = observed(played, stage, answer);
        let is_played = stage == Stage::Form && matches!(answer, Answer::Yes | Answer::No(_));
        let assumed = played.trial.assumptions.iter().filter(|_| is_played).map(assumption);
        report::Answer { trial: stage, verdict, text: [text].into_iter().chain(assumed).collect() }
    };
    fault::stages(&played.trial).map(answer).into()
}

fn observed(played: &Played, stage: Stage, answer: &Answer) -> (Verdict, Message) {
    let group = played.faults.iter().find(|group| group[0].stage == Some(stage));
    let problem = group.map(|group| Message::from(sightings::of_group(played, group).problem()));
    let is_alone = played.faults.iter().any(|group| group[0].kind == Kind::Alone);
    let is_later = matches!(stage, Stage::Reach | Stage::Restart);
    let not_reached = (Verdict::Unknown, message!("An earlier trial has failed."));
    match (answer, played.trial.survival.filter(|_| stage == Stage::Restart), problem) {
        _ if is_alone && is_later => not_reached,
        (Answer::NotReached, ..) => match (stage, played.trial.topology) {
            (Stage::Form, Topology::Standalone) => not_reached,
            (Stage::Form, _) => (Verdict::No, message!("A server is missing.")),
            (_, Topology::Cluster) if !is_replication_only(played) => {
                (Verdict::No, message!("There is no cluster to use."))
            }
            _ => not_reached,
        },
        (Answer::Unknown(reason), ..) => (Verdict::Unknown, doubt(reason)),
        (Answer::Yes, Some(survival), Some(problem)) if !survival.needs_same_addresses => {
            (Verdict::Partly, problem)
        }
        (_, Some(survival), _) => survived(survival, answer, played.trial.topology),
        (Answer::No(failures), ..) if is_later && failures.iter().all(is_inner_address) => (
            Verdict::Partly,
            message!(
                "Only on Linux. The client is sent to the address of a container, which it cannot \
                 reach with Docker Desktop or from another machine."
            ),
        ),
        (_, _, Some(problem)) if answer.only_lacks_failover() => {
            (Verdict::Partly, passed(played, stage).then(problem))
        }
        (_, _, Some(problem)) => (Verdict::No, problem),
        (Answer::No(_), ..) => {
            (Verdict::No, message!("No port is published, so only other containers can use them."))
        }
        (Answer::Yes, ..) if stage == Stage::Start => {
            pulls::answer(&played.deployment, passed(played, stage))
        }
        (Answer::Yes, ..) => (Verdict::Yes, passed(played, stage)),
    }
}

/// Whether the masters of a cluster may serve their slots, although the trial has failed.
fn is_replication_only(played: &Played) -> bool {
    played.trial.form.failures().iter().any(|failure| match failure.reason {
        Reason::Password { .. } => played.deployment.containers[failure.container].server.is_some(),
        Reason::Unreachable { link, .. } => !matches!(link, Link::Create | Link::Bus),
        _ => false,
    })
}

fn is_inner_address(failure: &Failure) -> bool {
    matches!(failure.reason, Reason::Unreachable { obstacle: Obstacle::InnerAddress, .. })
}

fn passed(played: &Played, stage: Stage) -> Message {
    let servers = played.deployment.containers.iter().filter(|own| own.server.is_some());
    match (stage, played.trial.topology) {
        (Stage::Start, _) => {
            plural!(servers.count(), "The server starts.", "All {count} servers start.")
        }
        (Stage::Form, Topology::Standalone) => message!("No server needs another one."),
        (Stage::Form, Topology::Replication) => message!("Each replica has a link to its master."),
        (Stage::Form, Topology::Sentinel) => {
            message!("The Sentinels and the replicas find their master.")
        }
        (Stage::Form, Topology::Cluster) => {
            message!("The nodes form a cluster that serves all slots.")
        }
        (Stage::Reach, _) if servers.clone().any(|own| own.network == Network::Host) => message!(
            "On Linux, a client reaches all keys. Docker Desktop needs host networking turned on."
        ),
        (Stage::Reach | Stage::Restart, _) => message!("A client reaches all keys."),
    }
}

fn survived(survival: Survival, answer: &Answer, topology: Topology) -> (Verdict, Message) {
    let Survival { written, restarted, recreated, needs_same_addresses } = survival;
    let mut text = message!(
        "Of {written} keys, {restarted} are left after docker compose restart, and {recreated} \
         after down and up.",
        written,
        restarted = restarted.keys,
        recreated = recreated.keys
    );
    if !recreated.is_formed {
        text = text.then(message!("The new containers do not find each other by themselves."));
    }
    if needs_same_addresses {
        text = text.then(match topology {
            Topology::Sentinel => message!(
                "The Sentinels can lose their master if Docker gives the servers other addresses."
            ),
            _ => message!("The cluster stays down if Docker gives its nodes other addresses."),
        });
    }
    let verdict = if answer.is_yes() && !needs_same_addresses {
        Verdict::Yes
    } else if restarted.keys == written && restarted.is_formed {
        Verdict::Partly
    } else {
        Verdict::No
    };
    (verdict, text)
}

fn assumption(assumption: &Assumption) -> Message {
    match assumption {
        Assumption::Host(host) => message!("This assumes that {host} is the Docker host.", host),
        Assumption::Profile(name) => {
            message!("This assumes that you start Compose with --profile {name}.", name)
        }
        Assumption::Create { addresses, replicas } => {
            let nodes = addresses.iter().map(|node| format!("{}:{}", node.host, node.port));
            let nodes = Vec::from_iter(nodes).join(" ");
            let command =
                format!("redis-cli --cluster create {nodes} --cluster-replicas {replicas}");
            message!("No container creates the cluster, so the trial ran {command}.", command)
        }
    }
}

fn doubt(doubt: &Doubt) -> Message {
    match doubt {
        Doubt::Unread => message!("The doctor needs a part that it has not read."),
        Doubt::NotRecorded(name) => message!(
            "The doctor has no recording of this release with this use of {name}.",
            name = name.as_str()
        ),
        Doubt::NotSimulated(line) | Doubt::EffectNotSimulated(line) => {
            message!(
                "The simulator cannot play this line: {line}",
                line = Arg::verbatim(&line.text)
            )
        }
        Doubt::Elsewhere(line) => {
            message!(
                "This line names a server that is not in the files: {line}",
                line = Arg::verbatim(&line.text)
            )
        }
        Doubt::FewNodes => message!("A cluster needs three nodes. Add the other nodes."),
        Doubt::TooLarge => message!("There are more servers than the doctor plays."),
        Doubt::Unexplained => message!("The trial failed, and the doctor cannot tell why."),
    }
}

/// The one thing to add; `None` if the files and the trials leave nothing open.
pub fn question(played: &Played) -> Option<Question<report::Text>> {
    let ask = |purpose: Message, command: &str| {
        Some(Question { purpose: purpose.into(), command: command.to_owned() })
    };
    if let Some(unread) = played.deployment.unread.first().or(played.deployment.assumed.first()) {
        return ask(unread.gap.message(), "");
    }
    for (_, answer) in fault::stages(&played.trial) {
        match answer {
            Answer::Unknown(Doubt::FewNodes) => return ask(doubt(&Doubt::FewNodes), ""),
            Answer::Unknown(_) => {
                return ask(
                    message!("The logs show what the real servers do."),
                    "docker compose logs",
                );
            }
            _ => {}
        }
    }
    ask(condition(played)?.1, "")
}

/// A condition outside the files under which they work, and the question that settles it.
pub fn condition(played: &Played) -> Option<(Message, Message)> {
    let risks = played.faults.iter().map(|group| &group[0]);
    risks.filter(|fault| fault.severity == Severity::Risk).find_map(|risk| match risk.stage? {
        Stage::Form => Some((
            message!("A failover works only if you start more Sentinels, as with --scale."),
            message!("If you start more Sentinels, add the reply to SENTINEL MASTERS."),
        )),
        Stage::Reach => Some((
            match played.trial.host.failures().iter().all(is_inner_address) {
                true => message!(
                    "This works inside Docker and from a Linux host, but not from a host with \
                     Docker Desktop."
                ),
                false => message!("This works inside Docker, but not from the host."),
            },
            message!("If your client runs outside Docker and fails, add its error."),
        )),
        Stage::Start | Stage::Restart => None,
    })
}
