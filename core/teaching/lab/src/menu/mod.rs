//! The menus of the picture: all that a learner can do with a node, a link or some slots.
//!
//! A menu is a function of the view state, so it opens without a request, and cannot tell more than
//! the view does. An item that changes the cluster carries a [`Move`], which the front end sends
//! back in [`RequestKind::Move`](crate::RequestKind::Move).
//!
//! | activity | its items |
//! |---|---|
//! | a task | `task`: the offers of the task, and nothing else |
//! | an incident | `incident`: questions and repairs, whatever the hidden state is |
//! | a lesson, the sandbox | `free`: all that fits the node, with `roles` and `network` |
//! | a goal | `goal`: the items of `free` that the goal allows, with its tools first |
//!
//! The few moves that need no menu, such as a click on a cable, are in [`direct`].
//!
//! A new fault for free play is one more item in `free` or `network`. A move that a task can offer,
//! or whose steps depend on the cluster, is a [`Gesture`](hashslot_lesson::format::Gesture): its
//! documentation lists what it needs, and `gestures` has its words.

pub mod direct;
mod free;
mod gestures;
mod goal;
mod incident;
mod network;
mod nodes;
mod roles;
mod selection;
pub mod task;

use hashslot_lesson::Pause;
use hashslot_lesson::format::{Block, Goal, Lesson, Move, Play, Task};
use hashslot_lesson::incident::IncidentState;
use hashslot_message::{Arg, Message, message};
use hashslot_sim::step::Line;

use crate::ViewState;
pub use gestures::name as name_of;
pub use incident::buttons as buttons_of_incident;
pub use network::{groups, heal_all, partition, stop_dropping};
pub use nodes::{Nodes, OPEN_SHOP, slot_count};
pub use selection::Selection;

/// What a menu is about. Each number is the port of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// A node, with its common items.
    Node(u16),
    /// The less common items of a node.
    More(u16),
    /// The list of a node's links.
    Peers(u16),
    /// The link between two nodes.
    Link(u16, u16),
    /// The machine and the zone that a node is in.
    Location(u16),
    /// The list of masters that a node can replicate.
    Masters(u16),
    /// The list of machines to which a node can move.
    Machines(u16),
    /// The numbers of slots that a task lets one master give to another.
    Slots(u16, u16),
}

impl Target {
    /// The node on which the menu was opened.
    pub fn node(self) -> u16 {
        use Target::*;
        let (Node(port)
        | More(port)
        | Peers(port)
        | Link(port, _)
        | Location(port)
        | Masters(port)
        | Machines(port)
        | Slots(port, _)) = self;
        port
    }

    /// The heading of the menu.
    pub fn title(self) -> Message {
        let node = Arg::Node(self.node());
        match self {
            Target::Node(_) => message!("{node}", node),
            Target::More(_) => message!("More about {node}", node),
            Target::Peers(_) => message!("Links of {node}", node),
            Target::Link(_, other) => {
                message!("{one} and {other}", one = node, other = Arg::Node(other))
            }
            Target::Location(_) => message!("Where {node} runs", node),
            Target::Masters(_) => message!("{node} becomes a replica of", node),
            Target::Machines(_) => message!("Machine of {node}", node),
            Target::Slots(_, to) => message!("{node} gives {target}", node, target = Arg::Node(to)),
        }
    }
}

/// The effect of a menu item.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Plays a move.
    Play(Move),
    /// Shows the cluster as this node sees it, or as it is.
    See(Option<u16>),
    /// Explains the state of a node.
    Why(u16),
    /// Connects the terminal to a node.
    Connect(u16),
    /// Chooses this option of the open prediction.
    Pick(usize),
    /// Opens another menu.
    Open(Target),
    /// Asks for the operands of a move.
    Form(Form),
}

/// A form, which asks for operands. [`Nodes`] turns its answers into a move.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// Starts a new sandbox.
    New,
    /// Creates a cluster of the empty nodes.
    Create,
    /// Moves slots of this master; `count` is the initial number, if the user has pointed at one.
    Move { source: u16, target: Option<u16>, count: Option<u32> },
    /// Writes a key.
    Write,
    /// Reads a key from this node.
    Ask(u16),
    /// Changes a setting, initially of this node.
    Setting(Option<u16>),
}

/// One row of a menu.
#[derive(Clone, Debug, PartialEq)]
pub struct Item {
    pub text: Message,
    /// The text on a narrow card, where a task shows the item as an invitation to click.
    pub short: Option<Message>,
    /// The Redis command that the item sends, or the verb of its step.
    pub command: Option<String>,
    pub effect: Effect,
    /// Whether the item starts a new section of the menu.
    pub is_first: bool,
    /// Whether the item is among the few that a node's menu shows first.
    is_common: bool,
}

impl Item {
    fn new(text: Message, effect: Effect) -> Item {
        Item { text, short: None, command: None, effect, is_first: false, is_common: false }
    }

    fn gesture(text: Message, play: Play) -> Item {
        Item::new(text, Effect::Play(Move::Gesture(play)))
    }

    fn line(text: Message, line: String) -> Item {
        Item::new(text, Effect::Play(move_of(line)))
    }

    /// The only item of a node that an option of the open prediction names.
    pub fn answer(option: usize) -> Item {
        Item::new(message!("Choose it as my answer"), Effect::Pick(option))
    }

    /// Sets the text for a narrow card.
    fn or(self, short: Message) -> Item {
        Item { short: Some(short), ..self }
    }

    fn common(self) -> Item {
        Item { is_common: true, ..self }
    }

    /// Names the Redis command that the item sends.
    fn by(self, command: &str) -> Item {
        Item { command: Some(command.to_owned()), ..self }
    }
}

/// The menus at one displayed moment.
#[derive(Clone, Copy)]
pub struct Menus<'a> {
    pub lesson: &'a Lesson,
    pub shown: &'a ViewState,
    /// The ports that a new node must not get, since real nodes have them as names.
    pub reserved_ports: &'a [u16],
    /// The slots that the learner has selected in a task.
    pub selection: Option<&'a Selection>,
}

impl Menus<'_> {
    /// The items of the menu of `target`.
    pub fn items(self, target: Target) -> Vec<Item> {
        let shown = self.shown;
        match (target, open_incident(shown)) {
            (Target::Node(port), Some(incident)) => {
                incident::of_node(incident, port, !self.lesson.front.cluster.is_standalone)
            }
            (Target::Masters(port), Some(incident)) => incident::of_masters(incident, port),

            (Target::Node(port), None) => self.of_node(port),
            (Target::Masters(port), None) => roles::of_masters(shown, port),
            (Target::More(port), _) => free::less_common(&free::of_node(self, port)),
            (Target::Machines(port), _) => roles::places(shown, port),
            (Target::Location(port), _) => network::of_location(shown, port),
            (Target::Peers(port), _) => network::of_peers(&shown.ports, port),
            (Target::Link(one, other), _) => network::of_link(&shown.picture.stage, one, other),
            (Target::Slots(source, target), _) => task::sizes(shown, source, target),
        }
    }

    fn of_node(self, port: u16) -> Vec<Item> {
        if self.shown.task().is_some() {
            let call = current_task(self.lesson, self.shown).filter(|task| task.is_call());
            let ask = |command: String| {
                Item::line(Message::verbatim(&command), format!("{port}> {command}"))
            };
            let mut offered = Vec::from_iter(call.into_iter().flat_map(Task::questions).map(ask));
            offered.extend(task::of_node(self.shown, port, self.selection));
            return [offered, section(vec![gestures::type_command(port)])].concat();
        }

        let parts = free::of_node(self, port).into_iter().partition(|item| item.is_common);
        let first = match current_goal(self.lesson, self.shown) {
            Some(goal) => goal::sections(goal, self.shown, port, parts),
            None => Vec::from_iter(parts.0.into_iter().map(|it| Item { is_first: false, ..it })),
        };
        let more = Item::new(message!("More ..."), Effect::Open(Target::More(port)));
        [first, section(vec![more])].concat()
    }
}

/// Makes one section of `items`.
fn section(mut items: Vec<Item>) -> Vec<Item> {
    for (index, item) in items.iter_mut().enumerate() {
        item.is_first = index == 0;
    }
    items
}

/// The move that runs one script line. If the user's text in it is wrong, the lab says so.
fn move_of(line: String) -> Move {
    Line::parse(&line).map_or(Move::Typed(line), |line| Move::Lines(vec![line]))
}

/// The incident of `shown`, until its debrief.
pub fn open_incident(shown: &ViewState) -> Option<&IncidentState> {
    shown.incident().filter(|incident| incident.is_open())
}

/// The goal that the learner works on.
pub fn current_goal<'a>(lesson: &'a Lesson, shown: &ViewState) -> Option<&'a Goal> {
    match lesson.blocks.get(shown.lesson.block)? {
        Block::Goal(goal) if shown.lesson.pause == Pause::Waiting => Some(goal),
        _ => None,
    }
}

/// The task that the learner works on. A challenge counts once it has begun.
pub fn current_task<'a>(lesson: &'a Lesson, shown: &ViewState) -> Option<&'a Task> {
    let level = shown.task()?;
    lesson.task(level.block).filter(|task| task.challenge().is_none() || level.challenge.is_some())
}
