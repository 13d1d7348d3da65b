//! The timeline of a real cluster. It only chooses the moment to show: the cluster runs on.

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::document;
use hashslot_base::SimDuration;
use hashslot_view::{Direction, Filter};
use hashslot_watch::{EventKind, Frame};
use wasm_bindgen::JsCast;
use yew::prelude::*;

use super::events::tone;
use super::time_of_day;
use crate::browser::locale::{render, sentences, t};
use crate::lab::playback::Control;
use crate::widgets::timeline::keys::move_of;
use crate::widgets::timeline::track::{Cursor, SeekBar, SeekMark};
use crate::widgets::timeline::{NEXT, PAUSE, PLAY, PREVIOUS, control, icon};

/// The number of the latest polls with events that get a mark.
const MARKS_MAX: usize = 24;

/// The moment to which `control` leads from the moment `held`. `None` is the present.
pub fn target(control: &Control, frame: &Frame, held: Option<u64>) -> Option<u64> {
    let now_ms = held.unwrap_or(frame.time_ms);
    let mut times = frame.events.iter().map(|event| event.time_ms);
    match *control {
        Control::Pause => Some(now_ms),
        Control::Step(Direction::Back, _) => {
            times.rfind(|&time| time < now_ms).or(Some(frame.first_ms))
        }
        Control::Step(Direction::Forward, _) => times.find(|&time| time > now_ms),
        Control::Seek(time) => Some(time.millis()).filter(|&time| time < frame.last_ms),
        Control::ShowEvent(position) => times.nth(position),
        Control::Play | Control::CatchUp | Control::Back => None,
        Control::Switch(_) | Control::Drop(_) => held,
    }
}

/// Hook: the simulator's keyboard shortcuts for time.
#[hook]
pub fn use_keys(is_held: bool, on_move: Callback<Control>) {
    use_effect(move || {
        let active = EventListenerOptions::enable_prevent_default();
        let on_key = move |event: &Event| {
            let event: &KeyboardEvent = event.unchecked_ref();
            let is_plain = !(event.ctrl_key() || event.alt_key() || event.meta_key());
            if let Some(control) = move_of(event, is_held).filter(|_| is_plain) {
                event.prevent_default();
                on_move.emit(control);
            }
        };
        let listener = EventListener::new_with_options(&document(), "keydown", active, on_key);
        move || drop(listener)
    });
}

/// Renders the controls, the clock and the seek bar.
pub fn view(
    frame: &Frame,
    held: Option<u64>,
    is_connected: bool,
    on_move: &Callback<Control>,
) -> Html {
    let button = |id, name, sign, is_at_end: bool, wanted| {
        control(id, name, icon(sign), is_at_end || !is_connected, wanted, on_move)
    };
    let step = |direction| Control::Step(direction, Filter::Story);
    let [begin, now, end] =
        [frame.first_ms, frame.time_ms, frame.last_ms].map(SimDuration::from_millis);
    let (name, sign, wanted, cursor) = match held {
        None => (t!("Hold this picture (space)"), PAUSE, Control::Pause, Cursor::End),
        Some(_) => (t!("Back to live (Home)"), PLAY, Control::Back, Cursor::Time),
    };
    let time = time_of_day(frame.time_ms);
    html! {
        <section class="timeline" aria-label={t!("Timeline")}>
            <div class="controls" role="group" aria-label={t!("Time")}>
                { button("previous-event", t!("Previous event (,)"), PREVIOUS, now == begin,
                    step(Direction::Back)) }
                { button("play", name, sign, false, wanted) }
                { button("next-event", t!("Next event (.)"), NEXT, held.is_none(),
                    step(Direction::Forward)) }
            </div>
            <p id="clock" class="clock">
                <strong>{ time }</strong>
                if is_connected {
                    <span>{ if held.is_some() { t!("the past") } else { t!("live") } }</span>
                }
            </p>
            <SeekBar marks={marks(frame)} {begin} {now} {end} {cursor}
                text={render(&frame.caption)} on_move={on_move.clone()} />
        </section>
    }
}

/// One mark for each poll with events, named after the most important of them.
fn marks(frame: &Frame) -> Vec<SeekMark> {
    let polls: Vec<_> = frame.events.chunk_by(|one, next| one.time_ms == next.time_ms).collect();
    let latest = polls[polls.len().saturating_sub(MARKS_MAX)..].iter();
    let marks = latest.filter_map(|events| {
        let main = events.iter().max_by_key(|event| event.kind)?;
        Some(SeekMark {
            time: SimDuration::from_millis(main.time_ms),
            position: frame.events.partition_point(|event| event.time_ms < main.time_ms),
            label: render(&main.kind.label()),
            text: sentences(events.iter().map(|event| render(&event.text))),
            tone: tone(main.kind),
            is_minor: main.kind < EventKind::Silent,
            is_past: main.time_ms <= frame.time_ms,
        })
    });
    marks.collect()
}
