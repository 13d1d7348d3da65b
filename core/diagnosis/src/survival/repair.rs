//! Repairs: a plan of `layout` as real commands, proven on a copy of the world.

use hashslot_message::Sentence;
use hashslot_sim::step::Step;
use hashslot_sim::{Level, Trace};

use super::layout::Change;
use super::loss::Baseline;
use super::{Loss, Outcome, Repair, Scope, Verdict, verdicts};

/// Finds commands after which the cluster survives more losses, and all that it survives now.
pub fn find(baseline: &Baseline, losses: &[Loss], before: &[Verdict]) -> Option<Repair> {
    let is_fatal = |verdict: &Verdict| verdict.outcome != Outcome::Survives;
    if !baseline.is_cluster() || !before.iter().any(is_fatal) {
        return None;
    }
    let plan = Some(baseline.layout.plan(losses)).filter(|plan| !plan.is_empty())?;
    let steps = script(&plan);
    let (mut world, mut trace) = (baseline.world.clone(), Trace::new(Level::Off));
    for line in &steps {
        world.apply(&Step::parse(line).expect("repairs are written as steps"), &mut trace);
    }
    let after = verdicts(&Baseline::of(&world).ok()?, losses);
    let pairs = || before.iter().zip(&after);
    let helps = pairs().any(|(before, after)| is_fatal(before) && !is_fatal(after))
        && pairs().all(|(before, after)| is_fatal(before) || !is_fatal(after));
    let unsolved = after.iter().filter(|it| is_fatal(it)).map(Verdict::subject).collect();
    let moves_replicas = plan.iter().any(|change| matches!(change, Change::Replicate { .. }));
    helps.then_some(Repair { steps, unsolved, moves_replicas })
}

/// Says what a cluster needs whose roles cannot be rearranged to survive every loss.
pub fn advice(baseline: &Baseline, worst: &Verdict) -> Sentence {
    let key = match worst.reason.key.as_str() {
        "survival-no-failover" | "survival-behind" => return Sentence::new("survival-ask-why"),
        "survival-too-few-replicas" => return Sentence::new("survival-more-replicas"),
        _ if baseline.layout.shards.iter().any(|shard| shard.replicas.is_empty()) => {
            return Sentence::new("survival-add-replicas");
        }
        "survival-no-sentinel" => return Sentence::new("survival-add-sentinels"),
        _ if baseline.has_sentinels() => "survival-spread-sentinels",
        _ if baseline.is_cluster() && baseline.layout.shards.len() < 3 => {
            return Sentence::new("survival-add-masters");
        }
        _ => "survival-spread-nodes",
    };
    let scope = worst.scope.max(Scope::Machine);
    Sentence::new(key).with("scope", scope.name())
}

/// Writes a plan as steps. Replicas change their masters together, because a master that is left
/// without one for some seconds attracts another by replica migration.
fn script(plan: &[Change]) -> Vec<String> {
    let mut steps = Vec::new();
    for round in plan.chunk_by(|one, next| one.moved().and(next.moved()).is_some()) {
        let (commands, waits): (Vec<_>, Vec<_>) = round.iter().map(|&it| steps_of(it)).unzip();
        steps.extend(commands.into_iter().chain(waits));
    }
    steps.push("$ run until settled".to_owned());
    steps
}

/// The command for a change, and the wait for its effect.
fn steps_of(change: Change) -> (String, String) {
    let (command, replica, master) = match change {
        Change::Failover { replica, master } => {
            (format!("{replica}> CLUSTER FAILOVER"), master, replica)
        }
        Change::Replicate { replica, master } => {
            (format!("{replica}> CLUSTER REPLICATE <id {master}>"), replica, master)
        }
    };
    (command, format!("$ run until {replica} linked to {master}"))
}
