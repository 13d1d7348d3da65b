//! Sends the move of a click, a drag or a form to the lab, which expands and plays it.

use hashslot_lab::MoveRequest;
use hashslot_lesson::format::Move;

use super::client::LabClient;
use super::model::Action;
use super::{RequestKind, ResponseKind};
use crate::browser::locale;

impl LabClient {
    /// Plays a move in whatever activity is open. The stage then plays its outcome.
    pub fn play_move(&self, what: Move) {
        self.play_move_then(what, drop);
    }

    /// Like [`LabClient::play_move`]. `on_end` gets the reason if the move was refused.
    pub fn play_move_then(&self, what: Move, on_end: impl FnOnce(Option<String>) + 'static) {
        // The outcome of a gesture may need a second, so the stage confirms it at once.
        self.dispatch(Action::Take(what.gesture()));

        let reserved_ports = locale::node_names().reserved_ports();
        let request = MoveRequest { what, reserved_ports, skips_playback: self.is_playing() };
        self.act_then(RequestKind::Move(request), move |answer| match answer {
            ResponseKind::Played { shown, .. } => on_end(shown.refusal.clone()),
            ResponseKind::Refused { hint } => on_end(Some(hint.clone())),
            _ => unreachable!("the lab plays a move, or refuses it"),
        });
    }
}
