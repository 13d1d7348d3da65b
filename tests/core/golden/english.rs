//! Every keyed sentence in the source is used, and can be translated.
//!
//! The golden scripts produce most sentences; events for the rest are built by hand here.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{Ipv4Addr, SocketAddrV4};

use hashslot_base::{ActorId, Addr, EventId, NodeId, Slot, Time};
use hashslot_core_tests::messages::calls_below;
use hashslot_diagnosis::report::{Diagnosis, Outlook, diagnose};
use hashslot_diagnosis::survival::{Survival, survival};
use hashslot_lesson::{Player, StepRecord, perform};
use hashslot_message::Sentence;
use hashslot_node::{
    ElectionImpossible, Fact, FullSyncReason, HandoverRefused, Health, ReplicaReason, StateReason,
    UpdateIgnored, VoteIgnored, VoteRefused,
};
use hashslot_sim::Session;
use hashslot_sim::checker::hazard::{Hazard, WriteLossCause};
use hashslot_sim::client::{ClientNote, Failure, Recovery, Redirect, Timing};
use hashslot_sim::event::{Event, EventKind};
use hashslot_sim::step::{Line, Query};
use hashslot_view::{Names, sentence_of};

use crate::pseudo::Vocabulary;

/// The sentences that only the tables of a real cluster produce. The doctor's tests cover them.
const ONLY_IN_PASTES: [&str; 17] = [
    "action-cover",
    "advice-both-ends",
    "advice-create",
    "advice-fix",
    "advice-forget",
    "advice-one-sided",
    "advice-handshake",
    "advice-loopback-listed",
    "advice-move-first",
    "advice-rest",
    "advice-separate",
    "obstacle-gossip",
    "obstacle-no-answer",
    "obstacle-no-election",
    // In a simulation, only a fallback: Why names the rule that a replica breaks.
    "obstacle-no-good-replica",
    "problem-loopback-listed",
    "problem-separate",
];
/// The outcomes that need many seeds or a long run. The tests of the search,
/// `library/experiment.rs` and `library/why` cover them.
const ONLY_IN_SEEDED_RUNS: [&str; 8] = [
    "experiment-chance",
    "experiment-unclear",
    "experiment-untried",
    "next-failure-untried",
    "outlook-chance",
    "remedy-chance",
    "remedy-may-promote",
    "survival-still-down",
];
/// The advice if a node has lost keys although it had synced each write to its files.
const ONLY_AS_FALLBACK: [&str; 1] = ["advice-replica-first"];
/// The actions of survival and of the editor, whose plans are shown as steps.
const ONLY_AS_STEPS: [&str; 2] = ["action-failover", "action-replicate"];

/// The sentences that need a real client. The library tests of `client_diagnosis` cover them.
const ONLY_FOR_REAL_CLIENTS: [&str; 2] = ["problem-client-mistake", "problem-replies-lost"];

/// The sentences of a run.
pub struct Usage {
    keys: BTreeSet<String>,
    /// For each key whose verbatim arguments have English words, a description of the first case.
    prose: BTreeMap<String, String>,
}

/// Checks the fields and the translation of all sentences of a run.
pub fn checked_usage(player: &Player) -> Usage {
    let (names, trace) = (Names::of(player.session().world()), player.session().trace());
    let of_events = trace.from(trace.start()).map(|event| sentence_of(event, &names));
    let typed = Vocabulary::of(player.done().iter().map(|done| done.step.as_str()));
    checked(of_events.chain(answers_in(player)), &typed)
}

/// Asserts that no event says that something has lasted for longer than the run.
pub fn assert_spans_fit_the_run(session: &Session) {
    let (names, trace) = (Names::of(session.world()), session.trace());
    for event in trace.from(trace.start()) {
        let sentence = sentence_of(event, &names);
        let fields = sentence.fields();
        let spans = fields.iter().filter_map(|(_, value)| value.strip_suffix(" s"));
        for seconds in spans.filter_map(|number| number.parse::<f64>().ok()) {
            let fits = seconds * 1e3 <= session.now().millis() as f64;
            assert!(fits, "the run is shorter than this: {}", sentence.english());
        }
    }
}

/// Asserts that the views and the diagnosis have no keyed sentences but those `in_scripts` and
/// those of rare events.
pub fn assert_all_used(in_scripts: &[&Usage]) {
    let rare = usage_of_rare_events();
    let all = in_scripts.iter().copied().chain([&rare]);
    let used: BTreeSet<String> = all.flat_map(|usage| usage.keys.clone()).collect();
    let calls = ["core/teaching/view", "core/teaching/diagnosis"].into_iter().flat_map(calls_below);
    let in_source: BTreeSet<String> = calls.filter_map(|call| call.key).collect();
    let unscanned: Vec<&String> = used.difference(&in_source).collect();
    // The tests of diagnoses and goals cover these sentences, which have no fields.
    let elsewhere = ["advice-goal", "outlook-unknown", "remedy-untried"];
    let is_exempt = |key: &str| {
        [
            &elsewhere[..],
            &ONLY_IN_SEEDED_RUNS,
            &ONLY_IN_PASTES,
            &ONLY_AS_STEPS,
            &ONLY_AS_FALLBACK,
            &ONLY_FOR_REAL_CLIENTS,
        ]
        .concat()
        .contains(&key)
    };
    let unused: Vec<&String> = in_source.difference(&used).filter(|key| !is_exempt(key)).collect();
    assert!(
        unused.is_empty() && unscanned.is_empty(),
        "reached by no script: {unused:?}\nin no call of `sentence!`: {unscanned:?}"
    );
}

/// Asserts that no sentence of a script or of a rare event has English in a verbatim argument.
pub fn assert_no_verbatim_prose(in_scripts: &[&Usage]) {
    let rare = usage_of_rare_events();
    let all = in_scripts.iter().copied().chain([&rare]);
    let prose: BTreeMap<&String, &String> = all.flat_map(|usage| &usage.prose).collect();
    assert!(prose.is_empty(), "these words bypass the locale: {prose:#?}");
}

fn usage_of_rare_events() -> Usage {
    checked(sentences_of_rare_events().into_iter(), &Vocabulary::of(["price lock one two"]))
}

/// Reads the arguments of every sentence, and checks each combination of key and field names once.
fn checked(sentences: impl Iterator<Item = Sentence>, typed: &Vocabulary) -> Usage {
    let mut prose = BTreeMap::new();
    let mut checked: BTreeMap<String, Sentence> = BTreeMap::new();
    for sentence in sentences {
        if let Some(word) = typed.prose_in(&sentence) {
            let describe = || format!("`{word}` in: {}", sentence.english());
            prose.entry(sentence.key.clone()).or_insert_with(describe);
        }
        if checked.get(&sentence.key).is_some_and(|known| has_same_fields(known, &sentence)) {
            continue;
        }
        crate::pseudo::assert_translated(sentence.message());
        checked.insert(sentence.key.clone(), sentence);
    }
    Usage { keys: checked.into_keys().collect(), prose }
}

fn has_same_fields(one: &Sentence, other: &Sentence) -> bool {
    one.message().args().map(|(name, _)| name).eq(other.message().args().map(|(name, _)| name))
}

/// The sentences of the diagnoses and verdicts that a script asks for.
fn answers_in(player: &Player) -> Vec<Sentence> {
    let asks = |done: &StepRecord| done.step.starts_with("$ why") || done.step == "$ survival";
    let Some(last) = player.done().iter().rposition(asks) else { return Vec::new() };
    let mut session = Session::new(player.session().setup().clone());
    let play = |done: &StepRecord| match Line::parse(&done.step).unwrap() {
        Line::Ask(Query::Why(node)) => {
            diagnose(&session, node).as_ref().map(sentences_of_diagnosis)
        }
        Line::Ask(Query::Survival) => {
            Some(survival(session.world()).map_or_else(|why| vec![why], sentences_of_survival))
        }
        line => {
            perform(&mut session, &line);
            None
        }
    };
    player.done()[..=last].iter().filter_map(play).flatten().collect()
}

fn sentences_of_survival(found: Survival) -> Vec<Sentence> {
    let reasons = found.verdicts.iter().map(|verdict| verdict.reason.clone());
    let chances = found.verdicts.iter().filter_map(|verdict| verdict.chance.clone());
    reasons.chain(chances).chain([found.headline()]).chain(found.advice.clone()).collect()
}

fn sentences_of_diagnosis(diagnosis: &Diagnosis) -> Vec<Sentence> {
    let mut all = vec![diagnosis.status.clone(), diagnosis.verdict()];
    all.extend(diagnosis.impact.iter().chain(&diagnosis.notes).cloned());
    all.extend(diagnosis.experiment.iter().flat_map(|found| found.sentences.clone()));
    all.extend(diagnosis.design.iter().chain(&diagnosis.lead).map(|lead| lead.sentence.clone()));
    all.extend(diagnosis.beliefs.clone());
    all.extend(diagnosis.next_failure.iter().map(|next| next.sentence.clone()));
    for finding in
        diagnosis.finding.iter().chain(&diagnosis.other_finding).chain(&diagnosis.client_findings)
    {
        all.push(finding.problem.clone());
        all.extend(finding.outlook.sentence().into_iter().chain(finding.advice.clone()));
        all.extend(finding.earlier_obstacles.iter().map(|obstacle| obstacle.reason.clone()));
        if let Outlook::Persists(Some(obstacle)) = &finding.outlook {
            all.push(obstacle.reason.clone());
        }
        all.extend(
            finding
                .remedies
                .iter()
                .flat_map(|remedy| remedy.actions.iter().chain(&remedy.loss))
                .cloned(),
        );
    }
    all
}

fn id() -> NodeId {
    NodeId::parse(&[b'1'; 40]).unwrap()
}

/// Facts that no golden script produces.
fn rare_facts() -> Vec<Fact> {
    let (peer, to, from, of, about, master) = (id(), id(), id(), id(), id(), id());
    let addr = Addr::loopback(7001);
    let slot = Slot::new(866).unwrap();
    vec![
        Fact::AddressChanged { peer, to: addr, by: None },
        Fact::AddressChanged { peer, to: addr, by: Some(from) },
        Fact::BecameReplica { of, why: ReplicaReason::ByCommand },
        Fact::BecameReplica { of, why: ReplicaReason::SubReplica },
        Fact::ElectionImpossible { master, why: ElectionImpossible::MasterWithoutSlots },
        Fact::ElectionImpossible { master, why: ElectionImpossible::WaitingDelay { left_ms: 1 } },
        Fact::FailIgnored { from, about: peer },
        Fact::FullSyncStarted { replica: addr, why: FullSyncReason::FirstSync },
        Fact::HandoverRefused { by: from, why: HandoverRefused::UnknownSender },
        Fact::ElectionMoved { rank: 1, shards: 1, left_ms: 1_000 },
        Fact::RankRaised { rank: 1, added_ms: 1_000 },
        Fact::StateChanged { to: Health::Fail, why: StateReason::SlotUnassigned(slot) },
        Fact::UpdateIgnored { about, why: UpdateIgnored::AboutMyself },
        Fact::UpdateIgnored { about, why: UpdateIgnored::UnknownSender },
        Fact::UpdateIgnored { about, why: UpdateIgnored::UnknownNode },
        Fact::VoteIgnored { from, why: VoteIgnored::OldEpoch { vote: 1, election: 2 } },
        Fact::VoteIgnored { from, why: VoteIgnored::NoElection },
        Fact::VoteIgnored { from, why: VoteIgnored::NotAVoter },
        Fact::VoteRefused { to, why: VoteRefused::JustStarted },
        Fact::VoteRefused { to, why: VoteRefused::OldEpoch { request: 1, mine: 2 } },
        Fact::VoteRefused { to, why: VoteRefused::IsMaster },
        Fact::VoteRefused { to, why: VoteRefused::SlotEpoch { slot, owner: 2, request: 1 } },
        Fact::VoteRefused { to, why: VoteRefused::UnknownMaster },
    ]
}

fn rare_notes() -> Vec<ClientNote> {
    let node = SocketAddrV4::new(Ipv4Addr::LOCALHOST, 7001);
    let (slot, then, timing) = (Slot::new(866).unwrap(), Recovery::GivesUp, Timing::InTime);
    vec![
        ClientNote::Redirected { kind: Redirect::Ask, slot, to: node, host: None, timing },
        ClientNote::Failed { node, how: Failure::Closed, then, timing },
        ClientNote::Failed { node, how: Failure::ConnectTimeout, then, timing },
    ]
}

fn rare_hazards() -> Vec<Hazard> {
    let by = SocketAddrV4::new(Ipv4Addr::LOCALHOST, 7001);
    let lost = |how| Hazard::WriteLost {
        key: 1,
        value: 2,
        acknowledged_by: by,
        acknowledged_at: Time::ZERO,
        found: None,
        owner: id(),
        how,
    };
    vec![
        lost(WriteLossCause::FullSync),
        lost(WriteLossCause::Given),
        lost(WriteLossCause::OutdatedMaster),
        Hazard::StaleRead { by, key: 1, value: None, acknowledged: 2 },
        Hazard::StaleReplica { by, key: "price".into() },
        Hazard::LockHeldTwice { key: "lock".into(), first: "one".into(), second: "two".into() },
    ]
}

fn sentences_of_rare_events() -> Vec<Sentence> {
    let facts = rare_facts().into_iter().map(|fact| EventKind::Fact(fact.into()));
    let notes = rare_notes().into_iter().map(|note| EventKind::Client(note.into()));
    let hazards = rare_hazards().into_iter().map(|hazard| EventKind::Hazard(hazard.into()));
    let names = Names::default();
    let event = |kind| {
        let id = EventId { owner: ActorId(0), count: 1 };
        Event { id, at: Time::ZERO, cause: None, changed: false, kind }
    };
    facts.chain(notes).chain(hazards).map(|kind| sentence_of(&event(kind), &names)).collect()
}
