//! The fields of the studies' forms.

use crate::browser::locale::t;

/// A field of a form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    Masters,
    Replicas,
    NodeTimeout,
    Version,
    Setting,
    Value,
    From,
    Tries,
    Hazard,
    Condition,
    BrokenRule,
    Strategy,
    Parameter,
    Values,
    Steps,
    Runs,
    Watch,
}

impl Field {
    /// The `name` attribute of the field's element.
    pub fn name(self) -> String {
        format!("{self:?}")
    }

    pub fn label(self) -> String {
        match self {
            Field::Masters => t!("Masters"),
            Field::Replicas => t!("Replicas each"),
            Field::NodeTimeout => t!("Node timeout"),
            Field::Version => t!("Rules of"),
            Field::Setting => t!("Setting"),
            Field::Value => t!("Value"),
            Field::From => t!("From"),
            Field::Tries => t!("Tries"),
            Field::Hazard => t!("Look for"),
            Field::Condition => t!("Or a condition"),
            Field::BrokenRule => t!("Break a rule"),
            Field::Strategy => t!("Try"),
            Field::Parameter => t!("What differs"),
            Field::Values => t!("Values"),
            Field::Steps => t!("Steps"),
            Field::Runs => t!("Runs each"),
            Field::Watch => t!("Watch for"),
        }
    }
}
