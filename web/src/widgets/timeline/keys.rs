//! The keys that control playback.

use hashslot_view::{Direction, Filter};
use web_sys::KeyboardEvent;

use crate::browser::dom::is_for_control;
use crate::lab::playback::Control;

/// The playback command of a key.
pub fn move_of(event: &KeyboardEvent, is_still: bool) -> Option<Control> {
    let step = |direction, filter| Some(Control::Step(direction, filter));
    match event.key().as_str() {
        " " if is_for_control(event) => None,
        " " => Some(if is_still { Control::Play } else { Control::Pause }),
        "." => step(Direction::Forward, Filter::Story),
        "," => step(Direction::Back, Filter::Story),
        ">" => step(Direction::Forward, Filter::Moments),
        "<" => step(Direction::Back, Filter::Moments),
        "Home" => Some(Control::Back),
        _ => None,
    }
}
