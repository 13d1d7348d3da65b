//! Incident validation: the symptom must exist, outlast both waiting and a restart of all nodes,
//! and end after the reference solution.

use hashslot_base::SimDuration;
use hashslot_sim::Session;
use hashslot_sim::actor::Process;
use hashslot_sim::redis_cli::Status;
use hashslot_sim::step::{DiskState, Line, Port, Step};

use super::checks::{Assessment, Failure};
use super::run::Run;
use super::start::Start;
use crate::format::{Finding, Incident, IncidentFlaw};

const WAIT: SimDuration = SimDuration::from_secs(120);
const WAIT_AFTER_RESTART: SimDuration = SimDuration::from_secs(60);

/// Validates `incident`. Its `fault:` steps run on `session`; all checks run on copies.
pub fn flaws(session: &mut Session, incident: &Incident) -> Vec<Finding> {
    let (run, _, mut found) = Run::begin(session, incident);
    let of_block = |flaw| Finding::Incident { line: incident.line, flaw };
    found.extend(flaws_of_start(session, &run).into_iter().map(of_block));
    if found.is_empty() {
        let start = Start::new(session, &run);
        found.extend(needless_repair(session, &run, &start).map(of_block));
        found.extend(flaws_of_solution(session.clone(), run, &start));
    }
    found
}

fn flaws_of_start(session: &Session, run: &Run) -> Vec<IncidentFlaw> {
    let mut processes = session.world().redis_clis();
    let is_running = processes.any(|(_, process)| !matches!(process.status(), Status::Exited(_)));
    let present = alive(session).into_iter().filter(|node| run.incident.gone.contains(node));
    let unwritten = run.incident.kept.iter().filter(|key| !run.written.has(key)).cloned();
    (is_running.then_some(IncidentFlaw::RedisCliRuns).into_iter())
        .chain(present.map(IncidentFlaw::NotGone))
        .chain(unwritten.map(IncidentFlaw::NotWritten))
        .collect()
}

/// Returns a flaw if the incident can be solved without finding its cause.
fn needless_repair(session: &Session, run: &Run, start: &Start) -> Option<IncidentFlaw> {
    type Play = fn(&mut Session, &mut Run);
    let tries: [(IncidentFlaw, Play); 3] = [
        (IncidentFlaw::NoSymptom, |_, _| {}),
        (IncidentFlaw::SolvedByWaiting, |session, run| run.wait(session, WAIT)),
        (IncidentFlaw::SolvedByRestarting, restart_everything),
    ];
    tries.into_iter().find_map(|(flaw, play)| {
        let (mut session, mut run) = (session.clone(), run.clone());
        play(&mut session, &mut run);
        Assessment::of(&session, &run, start).is_solved().then_some(flaw)
    })
}

/// Stops all nodes as a service manager does, and starts those that can be started.
fn restart_everything(session: &mut Session, run: &mut Run) {
    for node in alive(session) {
        session.apply(&Step::Terminate(node));
    }
    run.wait(session, Step::UPGRADE_SHUTDOWN_MAX);
    for node in alive(session) {
        session.apply(&Step::Kill(node));
    }
    let nodes: Vec<Port> = session.world().servers().map(|(_, port, _)| port).collect();
    for node in nodes.into_iter().filter(|node| !run.incident.gone.contains(node)) {
        session.apply(&Step::Restart { node, data: DiskState::Keep });
    }
    run.wait(session, WAIT_AFTER_RESTART);
}

fn flaws_of_solution(mut session: Session, mut run: Run, start: &Start) -> Vec<Finding> {
    let incident = run.incident.clone();
    for step in &incident.solution {
        if let Some(hint) = refusal_of(&mut session, &mut run, &step.action) {
            return vec![Finding::Incident { line: step.line, flaw: IncidentFlaw::Refused(hint) }];
        }
    }
    let lines = incident.wanted.iter().map(|wanted| wanted.line).chain([incident.line]);
    let flaw = |(line, result)| match result {
        Err(failure) => {
            let got = Failure::message(&failure).english();
            Some(Finding::Incident { line, flaw: IncidentFlaw::Unsolved(got) })
        }
        Ok(()) => None,
    };
    lines.zip(Assessment::of(&session, &run, start).results).filter_map(flaw).collect()
}

/// Performs a line as a learner would, and returns the reason if it is rejected.
fn refusal_of(session: &mut Session, run: &mut Run, line: &Line) -> Option<String> {
    let refusal = run.refusal(session, line).map(|refusal| refusal.reason.english());
    refusal.or_else(|| run.perform(session, line).refusal)
}

fn alive(session: &Session) -> Vec<Port> {
    let servers = session.world().servers();
    servers
        .filter(|(.., server)| !matches!(server.process, Process::Ended))
        .map(|(_, port, _)| port)
        .collect()
}
