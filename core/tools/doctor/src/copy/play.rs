//! Simulates candidate fault sequences, and keeps the one that best matches the pasted tables.

use hashslot_base::NodeId;
use hashslot_lesson::format::FrontMatter;
use hashslot_lesson::{perform, setup_of};
use hashslot_sim::session::Budget;
use hashslot_sim::step::{Line, MachineStep, Name, Step};
use hashslot_sim::{Level, Session};

use super::compare::{self, Observed, Property, Weight};
use super::layout::Layout;
use super::script::{Scripted, command, port};
use super::snapshot::View;
use crate::paste::{Input, Paste};

/// The simulated cluster, after the steps that reproduce the pasted state.
pub struct Played {
    pub session: Session,
    pub steps: Vec<Scripted>,
    /// The steps with their output.
    pub transcript: Vec<String>,
    /// The ids with which the nodes started.
    pub ids: Vec<NodeId>,
    /// Every compared attribute of the pasted node tables, with its real and its simulated value.
    pub properties: Vec<Property>,
}

impl Played {
    /// The properties of at least `weight` in which the simulated cluster differs from the real
    /// one.
    pub fn differences(&self, weight: Weight) -> impl Iterator<Item = &Property> {
        self.properties
            .iter()
            .filter(move |property| property.differs() && property.weight >= weight)
    }

    /// Performs a further step, and adds it to the transcript.
    pub fn append(&mut self, step: &Scripted) {
        self.transcript.push(step.to_string());
        self.transcript.extend(output(&mut self.session, step.step.clone()));
    }
}

/// Simulates each candidate fault sequence. Returns the first without a mismatch of at least
/// `weight`, or else the one with the fewest; `None` if the simulator cannot build the cluster.
/// `names` are the display names of the nodes.
pub fn best(
    layout: &Layout,
    candidates: Vec<Vec<Scripted>>,
    weight: Weight,
    names: &[String],
) -> Option<Played> {
    let setup = setup_of(&FrontMatter::parse(&front_matter(layout, "A copy"))?);
    let start = Session::try_with(setup, Level::Facts, Budget::default())?;
    let mut attempts = Vec::new();
    for steps in candidates {
        let played = play(layout, start.clone(), steps, names)?;
        if played.differences(weight).next().is_none() {
            return Some(played);
        }
        attempts.push(played);
    }

    attempts.into_iter().min_by_key(|played| {
        let is_misleading =
            weight > Weight::Transient && played.differences(Weight::Essential).next().is_some();
        (is_misleading, played.differences(weight).count())
    })
}

/// Generates the front matter of a lesson whose cluster has the nodes of `layout`.
pub fn front_matter(layout: &Layout, title: &str) -> String {
    let shape = &layout.shape;
    let nodes = match shape.as_uniform() {
        Some((masters, replicas)) => format!("masters: {masters}, replicas: {replicas}"),
        None => format!("empty: {}", shape.nodes.len()),
    };
    let address = match layout.has_moves() {
        true => format!(", address: {}", layout.first_address(0)),
        false => String::new(),
    };
    let (server, timeout) = (shape.version.front_matter(), shape.node_timeout);
    format!(
        "---\nformat: 1\n{server}\ntitle: {title}\n\
         about: The nodes and slots of a real cluster, without its keys.\nminutes: 5\n\
         misconception: \"You can only try this on the real cluster.\"\n\
         cluster: {{ {nodes}, node-timeout: {timeout}{address} }}\n---\n\n# {title}\n\n"
    )
}

/// The steps that put the nodes of each host on one machine. There are none if the hosts are all
/// equal or all different.
pub fn placement(layout: &Layout) -> Vec<Scripted> {
    let machines = layout.machines();
    if machines.len() < 2 || machines.iter().all(|(_, nodes)| nodes.len() == 1) {
        return Vec::new();
    }
    let place = |(index, (_, nodes)): (usize, &(&str, Vec<usize>))| {
        let nodes = nodes.iter().copied().map(port).collect();
        let machine = Name::parse(&format!("m{}", index + 1)).expect("a letter and digits");
        Step::Machine(MachineStep::Place { nodes, machine, zone: None }).into()
    };
    machines.iter().enumerate().map(place).collect()
}

pub fn output(session: &mut Session, step: Step) -> Vec<String> {
    perform(session, &Line::Step(step))
}

fn play(
    layout: &Layout,
    session: Session,
    steps: Vec<Scripted>,
    names: &[String],
) -> Option<Played> {
    let ids: Vec<NodeId> = session.world().servers().map(|(.., server)| server.node.id()).collect();
    let (transcript, properties) = (Vec::new(), Vec::new());
    let mut played = Played { session, steps: Vec::new(), transcript, ids, properties };
    steps.iter().for_each(|step| played.append(step));
    let mut probe = played.session.clone();
    for (node, view) in layout.views() {
        let info = |name| layout.snapshot.info(view.myself, name).map(|field| &*field.value);
        let real = Observed {
            view,
            state: info("cluster_state"),
            master_link: info("master_link_status"),
        };
        let mut ask = |words: [&str; 2]| output(&mut probe, command(node, words));
        let table = ask(["CLUSTER", "NODES"]).join("\n");
        let infos = [ask(["CLUSTER", "INFO"]), ask(["INFO", "replication"])].concat();
        let field = |name| infos.iter().find_map(|line| line.trim_end().strip_prefix(name));
        let paste = Paste::read(&[Input { name: "", text: &table }]).ok()?;
        let copy = Observed {
            view: &View::new(paste.tables.first()?)?,
            state: field("cluster_state:"),
            master_link: field("master_link_status:"),
        };
        let found = compare::properties(layout, node, (&real, &copy), &played.ids, names);
        played.properties.extend(found);
    }
    Some(Played { steps, ..played })
}
