//! Collects the numbers of a figure with `count:`, from the runs of all its positions.

use std::collections::BTreeMap;

use hashslot_base::SimDuration;
use hashslot_message::{Locale, Message, message};
use hashslot_sim::EventKind;
use hashslot_sim::step::Step;
use hashslot_stage::EstimatedWidths;
use hashslot_stage::comparison::{Case, Comparison, Counted};
use hashslot_view::{Milestone, Names};

use crate::run::Run;
use crate::{ControlKind, LiveFigure, Width};

pub fn counted(name: &str) -> Option<Counted> {
    match name {
        "sold" => Some(Counted::Sold),
        "turned away" => Some(Counted::TurnedAway),
        "unconfirmed" => Some(Counted::Unconfirmed),
        "lost" => Some(Counted::Lost),
        _ => None,
    }
}

/// Draws the chart at `position`. `runs` has every listed position.
pub fn draw(
    figure: &LiveFigure,
    runs: &BTreeMap<Vec<String>, Run>,
    position: &[String],
    width: Width,
    locale: &dyn Locale,
) -> String {
    let slider = figure.control_of(ControlKind::Slider).expect("the parser requires a slider");
    let values = &figure.controls[slider].values;
    let titled = match figure.control_of(ControlKind::Compare) {
        None => vec![(figure.caption.clone(), position.to_vec())],
        Some(compare) => (figure.controls[compare].values.iter())
            .map(|case| (case.label.clone(), with_value(position, compare, &case.text)))
            .collect(),
    };

    let mut cases = Vec::new();
    for (title, position) in titled {
        let run = &runs[&position];
        let along_slider =
            values.iter().map(|one| &runs[&with_value(&position, slider, &one.text)]);
        cases.push(Case {
            title,
            totals: along_slider
                .map(|run| run.session().world().requests().sales().total())
                .collect(),
            day: run.views().scene.shop.unwrap_or_default().chart,
            marks: marks(run),
            note: run.note().unwrap_or_default(),
        });
    }

    let comparison = Comparison {
        cases,
        counted: figure.counts.iter().filter_map(|name| counted(name)).collect(),
        axis: figure.controls[slider].label.clone(),
        ticks: values.iter().map(|value| value.label.clone()).collect(),
        selected: values.iter().position(|value| value.text == position[slider]).unwrap_or(0),
    };
    comparison.draw(width.size(400.0, 570.0), locale, &EstimatedWidths).into_svg()
}

fn with_value(position: &[String], control: usize, value: &str) -> Vec<String> {
    let mut changed = position.to_vec();
    changed[control] = value.to_owned();
    changed
}

/// The faults and the promotions of a run, with their times.
fn marks(run: &Run) -> Vec<(SimDuration, Message)> {
    let world = run.session().world();
    let names = Names::of(world);
    let mut marks = Vec::new();
    for &(position, milestone) in run.index.all() {
        let Some(event) = run.session().trace().get(position) else { continue };
        let label = match &event.kind {
            EventKind::Step(step) => fault_label(step),
            _ if milestone == Milestone::Won => {
                Some(message!("{node} takes over", node = names.actor_arg(event.id.owner)))
            }
            _ => None,
        };
        marks.extend(label.map(|label| (event.at.since(world.origin()), label)));
    }
    marks.dedup();
    marks
}

fn fault_label(step: &Step) -> Option<Message> {
    match step {
        Step::Kill(node) | Step::Crash(node) | Step::Terminate(node) => {
            Some(message!("{node} dies", node))
        }
        Step::Pause(node) => Some(message!("{node} freezes", node)),
        Step::Resume(node) | Step::Restart { node, .. } => Some(message!("{node} is back", node)),
        Step::Cut { .. } | Step::Partition(_) => Some(message!("link breaks")),
        _ => None,
    }
}
