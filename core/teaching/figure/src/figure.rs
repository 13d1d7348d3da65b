//! The definition of a live figure. A page carries it as JSON, with its texts translated.

use hashslot_base::TextError;
use hashslot_lesson::format::Version;
use serde::{Deserialize, Serialize};

/// A live figure.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LiveFigure {
    /// The name in the figure's address.
    pub name: String,
    /// The line that says what the figure shows.
    pub caption: String,
    /// The controls, in order.
    pub controls: Vec<Control>,
    /// How time passes.
    pub clock: Clock,
    /// Whether a click on a node stops or starts it.
    pub has_tools: bool,
    pub(crate) version: Version,
    /// The lines that have the meaning of a lesson's front matter.
    pub(crate) front: Vec<Template>,
    pub(crate) setup: Vec<Template>,
    pub(crate) steps: Vec<Template>,
    /// The names of the numbers in a chart; empty unless the figure is one.
    pub(crate) counts: Vec<String>,
    /// Conditions, each with the sentence to show if it is the first that holds.
    pub(crate) notes: Vec<(Template, String)>,
    #[serde(skip)]
    pub(crate) expectations: Vec<Template>,
    /// The conditions that hold on the Redis beside a design.
    #[serde(skip)]
    pub(crate) promises: Vec<Template>,
    /// The step that begins the experiment, if the figure shows a design beside Redis.
    #[serde(default)]
    pub(crate) design: Option<Template>,
}

/// How time passes in a figure.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Clock {
    /// The figure shows the moment after its last step.
    #[default]
    Waits,
    /// The cluster goes on running after the last step.
    Runs,
    /// The steps are played again and again.
    Repeats,
}

/// A variable of a figure, and the way in which a reader sets it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Control {
    /// The kind of control.
    pub kind: ControlKind,
    /// The name of the variable.
    pub name: String,
    /// The label.
    pub label: String,
    /// The listed values. Those of a field are examples.
    pub values: Vec<Value>,
    /// The index of the value at the start.
    pub initial: usize,
}

/// A kind of [`Control`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ControlKind {
    /// A slider over the values.
    Slider,
    /// A button for each value.
    Choice,
    /// A text field. Its text is one argument of a command.
    Field,
    /// All values at once, as the cases of a chart.
    Compare,
}

/// A listed value of a [`Control`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Value {
    /// The text for the reader.
    pub label: String,
    /// The text that replaces the variable.
    pub text: String,
}

/// A line with variables, which may apply only to some positions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Template {
    pub line: usize,
    /// The index of a control, with the values for which the line applies.
    pub guards: Vec<(usize, Vec<String>)>,
    pub text: String,
}

/// A mistake in a figure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FigureError {
    /// The line within the block, from 1; 0 for the block as a whole.
    pub line: usize,
    /// The description of the mistake.
    pub message: String,
    /// The advice on how to correct it.
    pub help: String,
}

impl FigureError {
    pub(crate) fn new(line: usize, message: impl Into<String>, help: impl Into<String>) -> Self {
        FigureError { line, message: message.into(), help: help.into() }
    }

    pub(crate) fn at(line: usize, error: TextError) -> FigureError {
        FigureError::new(line, error.message, error.help)
    }
}

impl LiveFigure {
    /// The value of each control at the start.
    pub fn initial_position(&self) -> Vec<String> {
        self.controls.iter().map(|control| control.values[control.initial].text.clone()).collect()
    }

    /// Every combination of the listed values.
    pub fn positions(&self) -> Vec<Vec<String>> {
        let mut positions = vec![Vec::new()];
        for control in &self.controls {
            for begun in std::mem::take(&mut positions) {
                for value in &control.values {
                    positions.push([begun.clone(), vec![value.text.clone()]].concat());
                }
            }
        }
        positions
    }

    /// The author's texts, for translation.
    pub fn texts_mut(&mut self) -> Vec<&mut String> {
        let mut texts = vec![&mut self.caption];
        for control in &mut self.controls {
            texts.extend((control.kind != ControlKind::Compare).then_some(&mut control.label));
            let values = control.values.iter_mut().filter(|value| value.label != value.text);
            texts.extend(values.map(|value| &mut value.label));
        }
        texts.extend(self.notes.iter_mut().map(|(_, sentence)| sentence));
        texts
    }

    pub(crate) fn control_of(&self, kind: ControlKind) -> Option<usize> {
        self.controls.iter().position(|control| control.kind == kind)
    }
}
