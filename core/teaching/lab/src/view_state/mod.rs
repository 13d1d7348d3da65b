//! The view state: everything that a front end renders for one instant, as plain data.

mod build;

use std::collections::BTreeMap;
use std::sync::Arc;

use hashslot_base::{NodeId, SimDuration};
use hashslot_lesson::LessonState;
use hashslot_lesson::exercise::Exercise;
use hashslot_lesson::format::{Block, Lesson};
use hashslot_lesson::incident::{IncidentState, KnownNode};
use hashslot_lesson::readable::Format;
use hashslot_lesson::revisit::Results;
use hashslot_lesson::task::CallState;
use hashslot_lesson::task::Offer;
use hashslot_message::Message;
use hashslot_view::scene::Scene;
use hashslot_view::{Actor, EventDescription, Flight, Milestone, Redirected, Stage, Traffic};
use serde::{Deserialize, Serialize};

use crate::exhibit::ExhibitState;
use crate::experiment::ExperimentState;
use crate::presentation::Turn;
use crate::sandbox::{RedisCliState, SandboxState};
use crate::sequence::Sequence;
use crate::served::Live;
use crate::task::TaskState;
pub(crate) use build::{ViewCursor, build, stage};

/// Everything that a front end renders for one instant.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ViewState {
    /// The cluster, as the stage draws it.
    pub picture: Picture,
    /// What the learner is doing, with the state that only this mode has.
    pub mode: Mode,
    /// The displayed time, since the cluster was formed.
    pub elapsed: SimDuration,
    /// The present: the time up to which the run has been simulated.
    pub present: SimDuration,
    /// Whether the end of the run is displayed, with no later event left to show.
    pub is_present: bool,
    /// The displayed event, if any.
    pub now: Option<EventDescription>,
    /// The last fault step before the displayed time, and how long ago it was.
    pub since_fault: Option<(String, SimDuration)>,
    /// The milestones on the timeline.
    pub marks: Vec<Mark>,
    /// The lesson's progress.
    pub lesson: Arc<LessonState>,
    /// All branches of the session, the lesson's main run first.
    pub lanes: Vec<Lane>,
    /// Whether the cluster is idle: the simulation just ran for a minute without a milestone event.
    pub is_idle: bool,
    /// The ports of all nodes, regardless of the viewpoint.
    pub ports: Vec<u16>,
    /// The clients used so far.
    pub clients: Vec<Actor>,
    /// The earliest time that can be displayed; above zero if older history was trimmed.
    pub begins: SimDuration,
    /// Additional timeline marks: the commands around the displayed event, and lost writes.
    pub commands: Vec<Mark>,
    /// The number of events up to and including the displayed one.
    pub until: usize,
    /// Whether playback has ended: an `Advance` request would show no further event.
    pub is_caught_up: bool,
    /// The port of the node that the `redis-cli -c` client is connected to.
    pub cli_at: u16,
    /// The first invariant violation up to the displayed time: a bug in the simulator.
    pub violation: Option<String>,
    /// The state of the redis-cli processes.
    pub redis_cli: RedisCliState,
    /// After a line or a move, the simulator's reason for rejecting a step, if it did.
    pub refusal: Option<String>,
    /// In a [`Did`](crate::ResponseKind::Did) response, the format of the output.
    pub output_format: Format,
    /// The displayed turn, while the lesson is presented.
    pub turn: Option<Turn>,
    /// The time from which the last action or block of steps can be watched again.
    pub replay_from: Option<SimDuration>,
    /// Whether none of the author's ways reaches the open goal from the end of the attempt.
    pub is_dead_end: bool,
    /// The gestures that the open goal allows. A task has its offers in its state.
    pub goal_offers: Vec<Offer>,
    /// The results in each table of repairs, by block.
    pub repairs: BTreeMap<usize, Results>,
}

/// The cluster at one instant. While an incident is open, it has no nodes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Picture {
    /// The nodes, slot owners and network faults.
    pub stage: Stage,
    /// The details drawn on the cluster diagram: keys, clients, messages and the other layers.
    pub scene: Scene,
    /// The filter for messages in flight.
    pub traffic: Traffic,
    /// The simulated time since the previous view state; `None` after a jump in time.
    pub passed: Option<SimDuration>,
    /// The messages in transit during `passed`, filtered by `traffic`.
    pub flights: Vec<Flight>,
    /// The last redirects of external clients, oldest first.
    pub redirects: Vec<Redirected>,
    /// The ports of the nodes in cluster mode that know no other node and have no slots.
    pub strangers: Vec<u16>,
    /// The id and the port of each node. Empty in a large cluster, and while an incident is open.
    pub node_ids: Vec<(NodeId, u16)>,
    /// The sequence diagram that the lesson shows in place of the cards.
    pub sequence: Option<Sequence>,
    /// The experiment that the picture shows, if any.
    pub experiment: Option<ExperimentState>,
    /// The moment or the repair that the picture shows in place of the lesson's run.
    pub exhibit: Option<ExhibitState>,
}

/// What the learner is doing.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Mode {
    /// Reading a lesson or a saved run, answering a question, or trying a goal.
    Lesson,
    /// A task or a challenge: always in a level, and in a lesson while the picture is a task's.
    Task(Box<TaskState>),
    /// An incident, also after its end.
    Incident(Box<IncidentState>),
    /// A sandbox, in which time runs.
    Sandbox(SandboxState),
    /// Watching a cluster that is served to external clients.
    Served(Live),
}

impl ViewState {
    /// The state of the tasks, while the picture is theirs.
    pub fn task(&self) -> Option<&TaskState> {
        if let Mode::Task(task) = &self.mode { Some(task) } else { None }
    }

    /// The state of the incident, if the lesson is one.
    pub fn incident(&self) -> Option<&IncidentState> {
        if let Mode::Incident(incident) = &self.mode { Some(incident) } else { None }
    }

    /// The call that is under way. Its result ends it.
    pub fn call(&self) -> Option<&CallState> {
        let level = self.task()?;
        let state = level.challenge.as_ref().filter(|it| it.block == level.block)?;
        state.call.as_ref().filter(|_| state.result.is_none())
    }

    /// The node states parsed from replies. An incident or a call shows only these.
    pub fn known_nodes(&self) -> Option<&[KnownNode]> {
        let of_incident = self.incident().filter(|it| it.is_open()).map(|it| &it.nodes[..]);
        of_incident.or_else(|| Some(&self.call()?.nodes))
    }

    /// The state of the sandbox, if one is open.
    pub fn sandbox(&self) -> Option<&SandboxState> {
        if let Mode::Sandbox(sandbox) = &self.mode { Some(sandbox) } else { None }
    }

    /// The status of the served cluster, if one is watched.
    pub fn live(&self) -> Option<&Live> {
        if let Mode::Served(live) = &self.mode { Some(live) } else { None }
    }

    /// The current branch, unless it is the lesson's main run.
    pub fn branch(&self) -> Option<&Lane> {
        self.lanes.iter().skip(1).find(|lane| lane.is_current)
    }

    /// The open task or goal, which is the block `index` of `lesson`.
    pub fn exercise(&self, lesson: &Lesson, index: usize) -> Option<Exercise> {
        match lesson.blocks.get(index)? {
            Block::Goal(goal) => Some(Exercise::of_goal(goal, &self.lesson, self.is_dead_end)),
            Block::Task(task) => {
                let checks = self.workshop().map_or(&[][..], |workshop| &workshop.checks);
                Some(Exercise::of_task(task, self.task()?.note, checks))
            }
            _ => None,
        }
    }
}

/// A mark on the timeline.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    /// The event's time, since the cluster was formed.
    pub elapsed: SimDuration,
    /// The event's position in the trace.
    pub position: usize,
    /// The kind of milestone.
    pub moment: Milestone,
    /// What has happened.
    pub kind: MarkKind,
}

/// The event of a [`Mark`]. Steps are never translated.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum MarkKind {
    /// A milestone of the cluster, with its description.
    Event(Message),
    /// A step that is a milestone, such as a fault, with a `label` of one or two words.
    Step { label: String, description: Message },
    /// Another command near the displayed event, with such a `label` and its script `line`.
    Command { label: String, line: String },
}

impl Mark {
    /// The event's full description.
    pub fn text(&self) -> Message {
        match &self.kind {
            MarkKind::Event(description) | MarkKind::Step { description, .. } => {
                description.clone()
            }
            MarkKind::Command { line, .. } => Message::verbatim(line),
        }
    }
}

/// A branch of the session, as displayed on the timeline.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lane {
    /// The branch's index; 0 is the lesson's main run.
    pub branch: usize,
    /// The branch's name, which says what was done differently in it.
    pub name: Message,
    /// The time at which the branch forked; zero for the lesson's main run.
    pub from: SimDuration,
    /// The time at which the branch ends.
    pub until: SimDuration,
    /// Whether this is the displayed branch.
    pub is_current: bool,
    /// The milestones after the fork, with their times.
    pub moments: Vec<(SimDuration, Milestone)>,
}
