//! `Player` methods for incidents: starting an attempt, and finishing the lesson when it ends.

use std::sync::Arc;

use super::Player;
use crate::format::Lesson;
use crate::incident::{Attempt, IncidentRequest, IncidentState, name_the_cause};
use crate::{Observation, Refusal, RunnerRequest, refusal};

impl Player {
    /// Creates a player for a learner, at the start of an incident with this seed.
    ///
    /// # Errors
    ///
    /// If `lesson` is no incident, or its variant for this seed cannot be played.
    pub fn start_incident(lesson: Arc<Lesson>, seed: u32) -> Result<Player, Refusal> {
        let broken = || {
            refusal!("this incident has a mistake with seed {seed}: `hashslot test` shows it", seed)
        };
        lesson.incident().ok_or_else(|| refusal!("this lesson is not an incident"))?;
        let variant = lesson.incident_with_seed(seed.into()).map_err(|_| broken())?;
        let mut player = Player::try_new(variant.into()).ok_or_else(broken)?;
        let attempt = player.incident.as_mut().ok_or_else(broken)?;
        (attempt.original, attempt.seed) = (lesson, seed);
        Ok(player)
    }

    /// If the lesson is an incident, runs its `fault:` steps and advances to the `incident` block.
    pub(super) fn begin_incident(&mut self) {
        let Some(attempt) = Attempt::begin(&mut self.session, self.runner.lesson()) else { return };
        self.incident = Some(Box::new(attempt));
        while matches!(self.next(), RunnerRequest::Show { .. }) {
            self.runner.answer(Observation::Seen).expect("prose waits only to be seen");
        }
    }

    /// Returns the state of the incident that the learner may see, if the lesson is one.
    pub fn incident(&self) -> Option<IncidentState> {
        Some(self.incident_attempt()?.state(self.session.world(), self.lesson()))
    }

    /// Handles a request about the incident.
    ///
    /// # Errors
    ///
    /// If the lesson is no incident or the request does not fit its state.
    pub fn handle_incident(&mut self, request: IncidentRequest) -> Result<(), Refusal> {
        // A learner who improves a repair has read the cause already.
        let is_explained = self.next() == RunnerRequest::Done;
        let Some(attempt) = &mut self.incident else {
            return Err(refusal!("this lesson is not an incident"));
        };
        match (request, attempt.is_open()) {
            (IncidentRequest::Start { seed }, _) => {
                *self = Player::start_incident(Arc::clone(&attempt.original), seed)?;
                return Ok(());
            }
            (IncidentRequest::NameCause { option }, true) => attempt.name_cause(option)?,
            _ if attempt.is_asking() => return Err(name_the_cause().into()),
            (IncidentRequest::PlaySolution, false) => {
                attempt.play_solution(&mut self.session);
                return Ok(());
            }
            (IncidentRequest::PlaySolution, true) => {
                return Err(refusal!(
                    "the solution opens after the incident: take a hint, or give up"
                ));
            }
            (IncidentRequest::Improve, _) => {
                attempt.improve()?;
                self.back_to_lesson();
                return Ok(());
            }
            (_, false) => return Err(refusal!("this incident has ended: start a new attempt")),
            (IncidentRequest::Hint, true) => attempt.hint()?,
            (IncidentRequest::Declare | IncidentRequest::DeclareThenAsk, true) => {
                attempt.declare(&self.session);
            }
            (IncidentRequest::GiveUp | IncidentRequest::GiveUpThenAsk, true) => {
                attempt.give_up(&self.session);
            }
        }
        if is_explained {
            return Ok(());
        }
        if matches!(request, IncidentRequest::DeclareThenAsk | IncidentRequest::GiveUpThenAsk) {
            attempt.ask_for_cause();
        }
        if !attempt.is_open() {
            self.runner.answer(Observation::Seen).expect("the lesson stands at its incident");
        }
        Ok(())
    }

    #[doc(hidden)]
    pub fn incident_attempt(&self) -> Option<&Attempt> {
        self.incident.as_deref()
    }

    /// The incident attempt in progress; `None` once the explanation has been revealed.
    #[doc(hidden)]
    pub fn open_incident(&self) -> Option<&Attempt> {
        self.incident_attempt().filter(|attempt| attempt.is_open())
    }
}
