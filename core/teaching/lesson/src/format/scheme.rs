//! The marking scheme of a lesson: just what a student's marks depend on.
//!
//! It has no prose, hints, notes, labels or line numbers, and its options are sorted. So a teacher
//! can reword a lesson after students have worked on it.

use hashslot_base::SimDuration;
use hashslot_sim::Setup;
use hashslot_sim::step::{ClientName, Line, Port, Step};

use super::{
    Block, Challenge, CommandForm, ConditionKind, ExpectedLine, GestureTool, Goal, GoalCondition,
    HiddenStep, Incident, Lesson, Markdown, Marks, Measure, Pattern, Recurring, RequirementKind,
    Stage, Task, TaskCondition, Tool, setup_of,
};

/// The parts of a lesson that can change a mark.
#[derive(PartialEq)]
pub struct Scheme {
    setup: Setup,
    variants: Vec<Vec<String>>,
    /// The quizzes of a level earn no points.
    is_level: bool,
    blocks: Vec<Marked>,
}

/// A block that changes the cluster, or gets a mark.
#[derive(PartialEq)]
enum Marked {
    Steps(Vec<Line>),
    Prediction { version: u32, step: Step, options: Vec<Vec<String>> },
    Quiz { version: u32, marks: Marks, options: Vec<(String, bool)> },
    Goal { tools: Vec<Tool>, budget: u32, par: u32, wanted: Vec<Wanted> },
    Task(Box<TaskScheme>),
    Incident(Box<IncidentScheme>),
}

/// A condition without its wording.
#[derive(PartialEq)]
enum Wanted {
    Reply {
        client: Option<ClientName>,
        words: Vec<String>,
        reply: Vec<Pattern>,
        after: Vec<Wanted>,
    },
    /// An incident's own command, with its reply.
    Probe(Step, Vec<Pattern>),
    /// A state, a count or a loss, which holds no line number.
    Other(ConditionKind),
    Settled,
}

#[derive(PartialEq)]
struct TaskScheme {
    gestures: Vec<GestureTool>,
    typed_tools: Vec<Tool>,
    commands: Vec<CommandForm>,
    controls: Vec<Vec<Step>>,
    /// Whether the stage hides the slots' owners, and the key's slot.
    hidden: [bool; 2],
    clock_waits: bool,
    has_fresh_tries: bool,
    /// The number to read and the pace, if the task allows the whole terminal.
    terminal: Option<(Option<Measure>, Option<SimDuration>)>,
    wanted: Vec<Wanted>,
    challenge: Option<ChallengeScheme>,
}

#[derive(PartialEq)]
struct ChallengeScheme {
    cluster: Option<Stage>,
    setup: Vec<String>,
    pace: Option<SimDuration>,
    limit: u32,
    after: Vec<(u32, String)>,
    day: Vec<String>,
    /// The name of each choice, with the values of its options.
    choices: Vec<(String, Vec<String>)>,
    stars: Vec<Vec<Wanted>>,
    has_ordered_stars: bool,
    victims: Vec<Vec<String>>,
}

#[derive(PartialEq)]
struct IncidentScheme {
    faults: Vec<Step>,
    recurring: Vec<Recurring>,
    gone: Vec<Port>,
    wanted: Vec<Wanted>,
    kept: Vec<String>,
    /// The verdict compares a repair with the solution.
    solution: Vec<Line>,
    /// The right cause, and then the wrong ones.
    causes: Vec<String>,
}

impl Scheme {
    /// Extracts the scheme of `lesson`.
    pub fn of(lesson: &Lesson) -> Scheme {
        Scheme {
            setup: setup_of(&lesson.front),
            variants: lesson.front.variants.clone(),
            is_level: lesson.is_level(),
            blocks: lesson.blocks.iter().filter_map(Marked::of).collect(),
        }
    }
}

impl Marked {
    fn of(block: &Block) -> Option<Marked> {
        Some(match block {
            Block::Prose(_) | Block::Look(_) => return None,
            Block::Lab(lab) => {
                Marked::Steps(lab.exchanges.iter().map(|step| step.action.clone()).collect())
            }
            Block::Predict(predict) => {
                let text = |line: &ExpectedLine| line.text.clone();
                let options = predict.options.iter().map(|it| it.output.iter().map(text).collect());
                let (version, step) = (predict.version, predict.step.clone());
                Marked::Prediction { version, step, options: sorted(options) }
            }
            Block::Quiz(quiz) => {
                let options = quiz.options.iter().map(|it| (it.text.plain_text(), it.is_right));
                Marked::Quiz { version: quiz.version, marks: quiz.marks, options: sorted(options) }
            }
            Block::Goal(goal) => Marked::of_goal(goal),
            Block::Task(task) => Marked::Task(Box::new(TaskScheme::of(task))),
            Block::Incident(incident) => Marked::Incident(Box::new(IncidentScheme::of(incident))),
        })
    }

    fn of_goal(goal: &Goal) -> Marked {
        Marked::Goal {
            tools: goal.tools.clone(),
            budget: goal.budget.most,
            par: goal.par(),
            wanted: goal.wanted.iter().map(Wanted::of).collect(),
        }
    }
}

impl Wanted {
    fn of(wanted: &GoalCondition) -> Wanted {
        match &wanted.what {
            ConditionKind::Answer { client, words, output } => Wanted::Reply {
                client: client.clone(),
                words: words.clone(),
                reply: patterns(output),
                after: wanted.after.iter().map(Wanted::of).collect(),
            },
            other => Wanted::Other(other.clone()),
        }
    }

    fn of_task(wanted: &[TaskCondition]) -> Vec<Wanted> {
        let one = |wanted: &TaskCondition| match wanted {
            TaskCondition::Goal(wanted) => Wanted::of(wanted),
            TaskCondition::Count(count) => Wanted::Other(ConditionKind::Count(count.clone())),
        };
        wanted.iter().map(one).collect()
    }

    fn of_incident(wanted: &RequirementKind) -> Wanted {
        match wanted {
            RequirementKind::Answer { step, output } => {
                Wanted::Probe(step.clone(), patterns(output))
            }
            RequirementKind::Survives(loss) => Wanted::Other(ConditionKind::Survives(loss.clone())),
            RequirementKind::Settled => Wanted::Settled,
            RequirementKind::Holds(wanted) => Wanted::of(wanted),
        }
    }
}

impl TaskScheme {
    fn of(task: &Task) -> TaskScheme {
        TaskScheme {
            gestures: task.tools.clone(),
            typed_tools: task.typed_tools.clone(),
            commands: task.commands.clone(),
            controls: task.controls.iter().map(|control| control.steps.clone()).collect(),
            hidden: [task.hides_slots, task.hides_pin],
            clock_waits: task.clock_waits,
            has_fresh_tries: task.has_fresh_tries,
            terminal: task.terminal().map(|terminal| (terminal.number, terminal.pace)),
            wanted: Wanted::of_task(&task.wanted),
            challenge: task.challenge().map(ChallengeScheme::of),
        }
    }
}

impl ChallengeScheme {
    fn of(challenge: &Challenge) -> ChallengeScheme {
        let texts = |steps: &[HiddenStep]| steps.iter().map(|step| step.text.clone()).collect();
        let choices = challenge.choices.iter().map(|choice| {
            (choice.name.clone(), choice.options.iter().map(|it| it.text.clone()).collect())
        });
        ChallengeScheme {
            cluster: challenge.cluster.clone(),
            setup: texts(&challenge.setup),
            pace: challenge.pace,
            limit: challenge.limit,
            after: challenge.after.iter().map(|(at, step)| (*at, step.text.clone())).collect(),
            day: texts(&challenge.day),
            choices: choices.collect(),
            stars: challenge.stars.iter().map(|star| Wanted::of_task(&star.wanted)).collect(),
            has_ordered_stars: challenge.has_ordered_stars,
            victims: challenge.victims.iter().map(|victim| victim.values.clone()).collect(),
        }
    }
}

impl IncidentScheme {
    fn of(incident: &Incident) -> IncidentScheme {
        let causes = incident.causes.iter().flat_map(|it| [&it.right].into_iter().chain(&it.wrong));
        IncidentScheme {
            faults: incident.faults.iter().map(|fault| fault.step.clone()).collect(),
            recurring: incident.recurring.clone(),
            gone: incident.gone.clone(),
            wanted: incident.wanted.iter().map(|it| Wanted::of_incident(&it.kind)).collect(),
            kept: incident.kept.clone(),
            solution: incident.solution.iter().map(|step| step.action.clone()).collect(),
            causes: causes.map(Markdown::plain_text).collect(),
        }
    }
}

fn patterns(reply: &[ExpectedLine]) -> Vec<Pattern> {
    reply.iter().map(|line| line.pattern.clone()).collect()
}

fn sorted<T: Ord>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut items: Vec<T> = items.collect();
    items.sort();
    items
}
