//! How well the text supports a cause, and the output that would settle it.
//!
//! An obstacle is certain in the copy, but the copy has only one of the possible histories. It is
//! certain for the real cluster only if the text states it. In particular, a table cannot tell a
//! process that has ended from one that the network does not reach.

use hashslot_message::Sentence;

use super::{Draft, about, nodes_in, shell, wording};
use crate::case::Case;
use crate::copy::layout::Layout;
use crate::copy::snapshot::{VALIDITY_FACTOR, is_failing};
use crate::paste::PartKind;
use crate::report::Certainty::{self, Certain, Likely, Possible};
use crate::report::{Cause, Question, Severity};

/// Restates the cause of a draft.
pub fn judge(case: &Case, draft: &Draft) -> (Option<Cause>, Option<Question>) {
    let cause = draft.cause.as_ref().map(|sentence| {
        let sentence = generalized(case, sentence);
        let is_current = case.is_live() || draft.severity == Severity::Risk;
        let certainty = certainty(case, &sentence).max(if is_current { Certain } else { Possible });
        let mut statement = wording::statement(case, &sentence);
        statement.text.extend(silent_host(&case.layout, draft));
        Cause { statement, certainty }
    });
    let is_settled = cause.as_ref().is_some_and(|cause| cause.certainty == Certain);
    let is_open = !is_settled && draft.severity != Severity::Risk;
    let kind = cause.as_ref().map(|cause| cause.statement.kind.as_str());
    let question = is_open.then(|| question(case, draft, kind.unwrap_or_default())).flatten();
    (cause, question)
}

/// The questions that remain even if all causes are certain.
pub fn open_questions(case: &Case, drafts: &[Draft]) -> Vec<Question> {
    let layout = &case.layout;
    let view = layout.snapshot.view();
    let purpose = match view.kind {
        PartKind::NodesConf => "A nodes.conf can be old. This shows what the node believes now.",
        _ if view.is_partial => "The text leaves out some nodes. This shows all of them.",
        _ => {
            let lost = drafts.iter().filter(|it| it.problem.key.starts_with("problem-master-"));
            return lost.filter_map(|it| is_it_running(case, *it.nodes.first()?)).take(1).collect();
        }
    };
    Vec::from_iter(ask(case, layout.myself(), "CLUSTER NODES", purpose))
}

/// Replaces an obstacle that only the copy's steps have caused by what the text shows.
fn generalized(case: &Case, sentence: &Sentence) -> Sentence {
    let one = |name| nodes_in(case, sentence, name).first().copied();
    let is_stated = |node| case.layout.snapshot.was_never_linked(case.layout.row(node).id);
    match (sentence.key.as_str(), one("node"), one("peer")) {
        ("obstacle-never-linked", Some(node), _) if is_stated(node) => sentence.clone(),
        ("obstacle-never-linked" | "obstacle-data-too-old", Some(node), Some(peer)) => {
            about("obstacle-no-election", node, peer)
        }
        _ => sentence.clone(),
    }
}

fn certainty(case: &Case, cause: &Sentence) -> Certainty {
    let layout = &case.layout;
    let all =
        |name, holds: &dyn Fn(usize) -> bool| nodes_in(case, cause, name).into_iter().all(holds);
    let has_failed = |node: usize| layout.row(node).has("fail");
    let has_answered = |node: usize| layout.members[node].view.is_some();
    let certain_if = |is_stated: bool| if is_stated { Certain } else { Likely };
    match cause.key.as_str() {
        "obstacle-no-address" | "obstacle-no-meet" | "obstacle-old-id" => Certain,
        "obstacle-unknown-owner" => {
            certain_if(all("node", &has_answered) && all("peer", &has_answered))
        }
        "obstacle-no-replica" => {
            // A master without slots may be the replica, if this node has missed its failover.
            let empty =
                layout.select(|row| row.has("master") && row.slots.is_empty() && !is_failing(row));
            certain_if(all("peer", &has_failed) && empty.is_empty())
        }
        "obstacle-no-failover" => certain_if(all("peer", &has_failed)),
        "obstacle-replicas-absent" => {
            certain_if(all("peer", &has_failed) && all("missing", &has_failed))
        }
        "obstacle-never-linked" => {
            certain_if(!layout.snapshot.unknown_settings.contains(&VALIDITY_FACTOR))
        }
        "obstacle-no-claim" if layout.snapshot.view().kind == PartKind::ClusterCheck => Possible,
        "obstacle-no-claim" => {
            certain_if(layout.select(|row| row.master.is_none()).into_iter().all(has_answered))
        }
        "obstacle-old-address" | "obstacle-address-dropped" => {
            let moved = nodes_in(case, cause, "peer")
                .first()
                .and_then(|&it| layout.members[it].moved.as_ref());
            // An address that is only one of several still shows that the node has moved.
            moved.map_or(Possible, |moved| moved.certainty.min(Likely))
        }
        "obstacle-cut" if all("node", &has_answered) && all("peer", &has_answered) => Likely,
        "obstacle-no-answer" if !all("peer", &|node| is_failing(layout.row(node))) => Possible,
        "obstacle-closed"
        | "obstacle-firewall"
        | "obstacle-gossip"
        | "obstacle-importing"
        | "obstacle-no-answer"
        | "obstacle-no-majority"
        | "obstacle-no-node-at"
        | "obstacle-slot-open"
        | "survival-no-copy"
        | "survival-no-majority" => Likely,
        _ => Possible,
    }
}

/// A sentence to append if the main node of an outage shares its host, and no node there answers.
fn silent_host(layout: &Layout, draft: &Draft) -> Option<String> {
    let main = draft.nodes.first()?;
    let machines = layout.machines();
    let (host, nodes) = machines.iter().find(|(_, nodes)| nodes.contains(main))?;
    let is_silent = nodes.len() > 1 && nodes.iter().all(|&node| is_failing(layout.row(node)));
    let count = nodes.len();
    is_silent.then(|| {
        format!(" None of the {count} nodes on {host} answers, so that machine may be down.")
    })
}

fn question(case: &Case, draft: &Draft, cause: &str) -> Option<Question> {
    let (layout, subject) = (&case.layout, draft.subject);
    let again = |purpose| ask(case, subject, "CLUSTER NODES", purpose);
    let named =
        |name| draft.cause.as_ref().and_then(|it| nodes_in(case, it, name).first().copied());
    match cause {
        _ if !case.is_live() => None,
        "obstacle-no-election" => {
            let purpose = "This shows since when the replica has had no link. Its log names the \
                           reason, after \"Currently unable to failover\".";
            ask(case, named("node")?, "INFO replication", purpose)
        }
        "obstacle-never-linked" => {
            let purpose = "With the value 0, old data is not the reason.";
            ask(case, named("node")?, "CONFIG GET cluster-slave-validity-factor", purpose)
        }
        "obstacle-slot-open" => {
            again("Ask again in a minute. If other slots are open then, a reshard is running.")
        }
        "obstacle-no-node-at" | "obstacle-gossip" => {
            again("Ask again in a minute. A handshake that nobody starts again is gone by then.")
        }
        "outlook-heals" => again("Ask again in a minute, to see whether it has ended."),
        "obstacle-closed" | "obstacle-firewall" => {
            let purpose = "This shows whether the node announces another bus port than it has.";
            ask(case, *draft.nodes.first()?, "CONFIG GET cluster-announce-*", purpose)
        }
        "obstacle-cut" | "obstacle-old-address" | "obstacle-address-dropped" => {
            let peer = named("peer")?;
            let bus = shell::probe_bus(layout.row(peer)).filter(|_| layout.members[peer].is_up());
            let purpose = format!(
                "Run this on the machine of {}. It shows whether the bus of {} is open at the \
                 address in the table.",
                case.names[named("node")?],
                case.names[peer]
            );
            bus.map(|command| Question { purpose, command }).or_else(|| is_it_running(case, peer))
        }
        _ if draft.slots.is_empty() || draft.problem.key.starts_with("problem-master-") => {
            is_it_running(case, *draft.nodes.first()?)
        }
        _ => {
            let mut masters = layout.select(|row| row.master.is_none()).into_iter();
            let unasked =
                masters.find(|&it| layout.members[it].is_up() && layout.members[it].view.is_none());
            let purpose = "Each master knows best which slots it has. Add the table of each.";
            ask(case, unasked.unwrap_or(subject), "CLUSTER NODES", purpose)
        }
    }
}

fn is_it_running(case: &Case, node: usize) -> Option<Question> {
    let purpose = format!(
        "If {} answers, it is running, and the problem is the network or its address. Then add \
         the reply to your text.",
        case.names[node]
    );
    ask(case, node, "CLUSTER NODES", &purpose).filter(|_| !case.layout.members[node].is_up())
}

fn ask(case: &Case, node: usize, command: &str, purpose: &str) -> Option<Question> {
    let command = shell::redis_cli(&case.layout.members[node], command.split(' '))?;
    Some(Question { purpose: purpose.to_owned(), command })
}
