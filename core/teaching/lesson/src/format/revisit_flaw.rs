//! The ways in which a moment or a repair can fail a test, and their wording.

use serde::{Deserialize, Serialize};

use super::Pointer;

/// The reason why a moment or a cell of a table of repairs failed validation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum RevisitFlaw {
    /// The run has no such moment.
    NeverComes,
    /// A marked phrase points at something that the picture lacks at that moment.
    NotInPicture(Pointer),
    /// The repair has the opposite result. Each condition of the fault, with its state.
    OtherResult(Vec<String>),
    /// A step of a repair or a fault cannot run, for this reason.
    Refused(String),
}

impl RevisitFlaw {
    /// `way` has the moves that won the experiment; it is empty if they play no part.
    pub(super) fn message_and_help(&self, way: &str) -> (String, String) {
        let (message, help) = match self {
            RevisitFlaw::NeverComes => (
                "this moment never comes".to_owned(),
                "name a moment that every way to win has; `<master>` and `<replica>` stand for \
                 the nodes that the learner has harmed"
                    .to_owned(),
            ),
            RevisitFlaw::NotInPicture(pointer) => (
                format!("the picture has no `{pointer}` at this moment"),
                "choose another moment, or point at something else".to_owned(),
            ),
            RevisitFlaw::OtherResult(conditions) => (
                "the repair has the opposite result".to_owned(),
                format!("{}\ncorrect this line, the repair or the fault", conditions.join("\n")),
            ),
            RevisitFlaw::Refused(reason) => ("this cannot be played".to_owned(), reason.clone()),
        };

        if way.is_empty() { (message, help) } else { (format!("{message}, after `{way}`"), help) }
    }
}
