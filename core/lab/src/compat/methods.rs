//! The former names of renamed methods.

use hashslot_base::Time;

use crate::lesson::Observation;
use crate::player::Player;
use crate::{Lab, RequestKind, Response};

#[doc(hidden)]
impl Lab {
    #[deprecated(note = "renamed to `served_response`")]
    pub fn did(
        &mut self,
        id: u64,
        request: &RequestKind,
        done: Result<Vec<String>, String>,
    ) -> Response {
        self.served_response(id, request, done)
    }
}

#[doc(hidden)]
impl Player {
    #[deprecated(note = "renamed to `check_goal`")]
    pub fn judge(&mut self, since: Time) {
        self.check_goal(since);
    }

    #[deprecated(note = "renamed to `observe`")]
    pub fn tell(&mut self, observation: Observation) -> Result<(), String> {
        self.observe(observation)
    }
}
