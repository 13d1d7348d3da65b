//! Moves: a click or a drag names one, the lab builds its steps, and the page runs them.

use hashslot_lesson::format::{Gesture, Move, Object, Play};
use hashslot_sim::step::Port;

use super::client::LabClient;
use super::model::Action;
use super::nodes::Nodes;
use super::perform::{perform_all, perform_in_level, show_refusal};
use super::{RequestKind, ResponseKind, ViewState};

/// A gesture that concerns no single node.
pub fn on_cluster(gesture: Gesture) -> Play {
    Play { gesture, node: None, object: Object::None }
}

/// A gesture on one node.
pub fn on_node(gesture: Gesture, node: u16, object: Object) -> Play {
    Play { gesture, node: Port::new(node), object }
}

/// Moves the lowest `count` slots of `source`.
pub fn move_slots(source: u16, target: u16, count: u32) -> Option<Play> {
    Some(on_node(Gesture::MoveSlots, source, Object::Slots { target: Port::new(target)?, count }))
}

/// Asks the lab for the script lines of `play`. After a refusal, which the status line shows,
/// `on_lines` gets none.
pub fn expand(
    client: &LabClient,
    shown: &ViewState,
    play: Play,
    on_lines: impl FnOnce(Vec<String>) + 'static,
) {
    expand_with(client, play, Some(Nodes(shown).free_port()), on_lines);
}

fn expand_with(
    client: &LabClient,
    play: Play,
    new_node: Option<u16>,
    on_lines: impl FnOnce(Vec<String>) + 'static,
) {
    let handle = client.clone();
    client.fetch_steps(RequestKind::Steps { what: Move::Gesture(play), new_node }, move |answer| {
        match answer {
            ResponseKind::Steps(lines) => on_lines(lines),
            refused => {
                show_refusal(&handle, &refused);
                on_lines(Vec::new());
            }
        }
    });
}

/// Plays a move in whatever activity is shown.
pub fn play(client: &LabClient, shown: &ViewState, play: Play) {
    let (new_node, shown) = (Nodes(shown).free_port(), shown.clone());
    take(client, play, Some(new_node), move |client, lines| perform_all(client, &shown, lines));
}

/// Plays a move that a level offers.
pub fn play_in_level(client: &LabClient, play: Play) {
    take(client, play, None, perform_in_level);
}

/// Shows at once that a move was taken, since its outcome may need a second, and then performs it.
fn take(
    client: &LabClient,
    play: Play,
    new_node: Option<u16>,
    perform: impl FnOnce(&LabClient, Vec<String>) + 'static,
) {
    client.dispatch(Action::Take(Some(play.gesture)));

    let handle = client.clone();
    expand_with(client, play, new_node, move |lines| match lines.is_empty() {
        true => handle.dispatch(Action::Take(None)),
        false => perform(&handle, lines),
    });
}
