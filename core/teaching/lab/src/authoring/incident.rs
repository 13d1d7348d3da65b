//! Generates an `incident` block. The lesson's steps become its hidden `fault:` lines, and the
//! simulator searches for a lasting symptom and for a solution.

use hashslot_base::{SimDuration, Slot, slot_of_key};
use hashslot_lesson::checks::samples::{DEBRIEF, HINT, SYMPTOM, SYSTEM};
use hashslot_lesson::format::{Finding, IncidentFlaw, Lesson, reply_in};
use hashslot_lesson::{Player, perform};
use hashslot_node::spec_of;
use hashslot_sim::Session;
use hashslot_sim::step::{ClientName, Line, Name, Port, Step};
use hashslot_view as view;

use super::changes::running;
use super::place::{Place, front_matter};
use super::{Edit, fenced, keyed, parse, repairs, runs};

/// The time between the last fault and the start of the incident.
const AFTERMATH: SimDuration = SimDuration::from_secs(30);
const PROBES_MAX: usize = 8;
const REQUIREMENTS_MAX: usize = 2;
const SURVIVES: &str = "when: survives any node";

const NOTE: &str = "<!-- This is a new draft. Your lesson is unchanged, under Your drafts. Help \
                    explains the lines below. -->";
const NO_SYMPTOM: &str = "This is not an incident yet: the cluster works, or it heals by waiting \
                          or by restarting all nodes. Break more. For example, stop a master and \
                          its replica.";

/// An incident without its solution.
struct Outline<'a> {
    /// The front matter and prose before the `incident` block.
    head: &'a str,
    faults: &'a [Step],
    gone: &'a [Port],
    requirements: Vec<String>,
}

pub fn of_recording(place: &Place, recorded: &[Line]) -> Result<Edit, String> {
    let lesson = runs::lesson_before(place.before)?;
    let (session, faults, client) = play(&lesson, &[&runs::lines_of(&lesson), recorded].concat())?;
    // Prefix the title, so that the incident is not saved under the lesson's file name.
    let title = format!("Incident: {}", lesson.front.title.replace(['"', '\\'], ""));
    let front = front_matter(place.before).lines().map(|line| match line.starts_with("title") {
        true => format!("title: \"{title}\"\n"),
        false => format!("{line}\n"),
    });
    let front: String = front.collect();
    let head = format!(
        "{front}\n# {title}\n\n{NOTE}\n\n{SYSTEM} Its application has the prompt `{client}>`.\n"
    );
    let failing = failing_writes(&session, &faults, &client);
    let is_cluster = session.setup().config.cluster_enabled.is_on();
    let requirements = match failing.is_empty() {
        true => [SURVIVES.to_owned()].into_iter().filter(|_| is_cluster).collect(),
        false => failing,
    };
    let stopped = repairs::stopped(session.world());
    let mut unsolved = None;
    // Mark 0 to 3 stopped nodes as permanently lost (`gone:`), until a plain restart no longer
    // solves the incident.
    for count in 0..=stopped.len().min(3) {
        let (gone, requirements) = (&stopped[..count], requirements.clone());
        let outline = Outline { head: &head, faults: &faults, gone, requirements };
        if !outline.has_lasting_symptom() {
            continue;
        }
        let mut solutions = repairs::candidates(&session, gone).into_iter();
        match solutions
            .find(|solution| outline.findings(solution).is_some_and(|found| found.is_empty()))
        {
            Some(solution) => return Ok(outline.with_kept_key(&solution).edit(&solution)),
            None => unsolved = unsolved.or_else(|| Some(outline.edit(&[]))),
        }
    }
    unsolved.ok_or_else(|| NO_SYMPTOM.to_owned())
}

/// Runs `lines` as hidden fault steps; returns the session, the steps and the application's client.
/// Commands at the prompt `>` are reassigned to that client, because `>` belongs to the learner.
fn play(lesson: &Lesson, lines: &[Line]) -> Result<(Session, Vec<Step>, ClientName), String> {
    let mut session = runs::start(lesson, 0)?;
    let is_taken = |name: &Name| {
        lines.iter().any(|line| line.to_string().starts_with(&format!("$ client {name} ")))
    };
    let mut names = ["app", "shop", "application"].into_iter().filter_map(Name::parse);
    let name = names.find(|name| !is_taken(name)).ok_or("Rename the client \"app\" first.")?;
    let app = ClientName::Named(name);
    let steps = lines.iter().filter_map(|line| match line {
        Line::Step(step) => Some(step.clone()),
        Line::Ask(_) | Line::Shell(_) => None,
    });
    let mut faults = Vec::new();
    let mut apply = |session: &mut Session, step: Step| {
        perform(session, &Line::Step(step.clone()));
        faults.push(step);
    };
    let connect = |session: &Session| {
        let via = running(session.world()).first().copied();
        let via = via.filter(|_| session.world().client(&app).is_none())?;
        Step::parse(&format!("$ client {app} aware via {via}")).ok()
    };
    for mut step in steps.chain([Step::Run(AFTERMATH)]) {
        if let Step::Command { client: client @ ClientName::Cli, .. } = &mut step {
            *client = app.clone();
            connect(&session).into_iter().for_each(|line| apply(&mut session, line));
        }
        apply(&mut session, step);
    }
    connect(&session).into_iter().for_each(|line| apply(&mut session, line));
    Ok((session, faults, app))
}

/// Returns a `when:` line for each probing SET of `client` that fails. The probes cover slots that
/// `faults` name, and one slot per slot range.
fn failing_writes(session: &Session, faults: &[Step], client: &ClientName) -> Vec<String> {
    let ring = view::stage(session.world()).ring;
    let ranges = ring.iter().map(|arc| (arc.slots.first, arc.slots.last));
    let named = faults.iter().rev().filter_map(slot_in).map(|slot| (slot, slot));
    // Probe keys reuse the prefix of the author's last key, without its hash tag.
    let own = last_key(faults).unwrap_or_default().replace(['{', '}'], "");
    let prefix = own.split(':').next().filter(|prefix| !prefix.is_empty()).unwrap_or("order");
    let key_in = |(first, last): (Slot, Slot)| {
        let mut keys = (100..1_000_000).map(|number| format!("{prefix}:{number}"));
        keys.find(|key| (first..=last).contains(&slot_of_key(key.as_bytes())))
    };
    let mut keys: Vec<String> =
        ranges.take(PROBES_MAX).chain(named.take(PROBES_MAX)).filter_map(key_in).collect();
    keys.push(format!("{prefix}:100"));
    let mut failing = Vec::new();
    for key in keys {
        let line = format!("{client}> SET {key} new");
        let printed = Line::parse(&line).map(|line| perform(&mut session.clone(), &line));
        let requirement = format!("when: {line} answers OK");
        if printed.is_ok_and(|output| reply_in(&output) != ["OK"])
            && !failing.contains(&requirement)
        {
            failing.push(requirement);
        }
    }
    failing.truncate(REQUIREMENTS_MAX);
    failing
}

/// The slot of a command's key, or the one that a `CLUSTER` command names.
fn slot_in(step: &Step) -> Option<Slot> {
    let args = step.sent_command()?;
    let spec = spec_of(&args)?;
    let named = args.get(2).filter(|_| spec.name.starts_with("cluster|"));
    let number = named.and_then(|arg| Slot::new(str::from_utf8(arg).ok()?.parse().ok()?));
    number.or_else(|| spec.keys_of(&args).next().map(|key| slot_of_key(key)))
}

/// The last key that the steps use, if it is plain enough for a `keep:` line.
fn last_key(faults: &[Step]) -> Option<String> {
    let key = |step: &Step| {
        let args = step.sent_command()?;
        String::from_utf8(spec_of(&args)?.keys_of(&args).next()?.to_vec()).ok()
    };
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || ":-_{}".contains(letter);
    faults.iter().rev().filter_map(key).find(|key| !key.is_empty() && key.chars().all(is_plain))
}

impl Outline<'_> {
    /// Adds a `keep:` line for the author's last key, if its value survives `solution`.
    fn with_kept_key(mut self, solution: &[String]) -> Self {
        let count = self.requirements.len();
        self.requirements.extend(last_key(self.faults).map(|key| format!("keep: {key}")));
        if self.findings(solution).is_none_or(|found| !found.is_empty()) {
            self.requirements.truncate(count);
        }
        self
    }

    fn edit(&self, solution: &[String]) -> Edit {
        let mut rows = vec![SYMPTOM.to_owned()];
        rows.extend(self.faults.iter().map(|step| keyed("fault", step)));
        rows.extend(self.gone.iter().map(|node| format!("gone: {node}")));
        rows.extend(self.requirements.iter().cloned());
        rows.push(format!("hint: {HINT}"));
        rows.extend(solution.iter().map(|line| keyed("solution", line)));
        let after = &format!("\n## What happened\n\n{DEBRIEF}\n");
        let place = Place { before: self.head, after };
        Edit { is_new_lesson: true, ..place.insert(&fenced("incident", rows), Some(SYMPTOM)) }
    }

    /// Validates the incident with `solution`; `None` if the generated lesson does not parse.
    fn findings(&self, solution: &[String]) -> Option<Vec<Finding>> {
        let lesson = parse(&self.edit(solution).text).ok()?;
        Some(Player::test(lesson.into()).findings().to_vec())
    }

    /// Whether the incident passes validation, apart from its missing solution.
    fn has_lasting_symptom(&self) -> bool {
        let is_unsolved = |finding: &Finding| {
            matches!(finding, Finding::Incident { flaw: IncidentFlaw::Unsolved(_), .. })
        };
        self.findings(&["$ run 1s".to_owned()]).is_some_and(|found| found.iter().all(is_unsolved))
    }
}
