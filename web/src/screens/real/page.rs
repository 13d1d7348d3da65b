//! The state and the arrangement of the real cluster's page.

use hashslot_base::SimDuration;
use hashslot_stage::duration;
use hashslot_watch::Frame;
use yew::prelude::*;

use super::client::{Connection, use_view};
use super::header::Header;
use super::replay::ReplayColumn;
use super::stage::Stage;
use super::why::Why;
use super::{copy, events, time_of_day, timeline};
use crate::browser::locale::{plain, render, series, t};
use crate::widgets::prose::mention::Palette;
use crate::widgets::stage::focus;

/// The age up to which a poll is the present. A label that counted milliseconds would flicker.
const CURRENT_MS: u64 = 2_000;

#[component]
pub fn RealPage() -> Html {
    // The moment that the user has gone back to, and the one that Why explains.
    let held = use_state_eq(|| None::<u64>);
    let explained = use_state_eq(|| None::<u64>);
    let root = use_node_ref();
    let (view, connection) = use_view(*held);
    let frame = view.as_ref().and_then(|view| view.frame.as_ref());
    let replay = view.as_ref().and_then(|view| view.replay.as_ref());
    let is_open = connection == Connection::Open;

    let on_move = Callback::from({
        let (view, held) = (view.clone().filter(|_| is_open), held.clone());
        move |control| {
            if let Some(frame) = view.as_ref().and_then(|view| view.frame.as_ref()) {
                held.set(timeline::target(&control, frame, *held));
            }
        }
    });
    timeline::use_keys(held.is_some(), on_move.clone());
    let on_step = use_callback(held.setter(), |(), held| held.set(None));
    let on_live = on_step.reform({
        let root = root.clone();
        move |_: MouseEvent| focus(root.cast(), "#play")
    });
    let on_close = use_callback((explained.setter(), root.clone()), |(), (explained, root)| {
        explained.set(None);
        focus(root.cast(), "#why");
    });
    let moment = frame.filter(|_| is_open).map(|frame| frame.time_ms);
    let on_why = {
        let explained = explained.setter();
        move |_: MouseEvent| explained.set(moment)
    };
    let now_ms = view.as_ref().filter(|_| held.is_none()).map(|view| view.now_ms);
    let (tone, caption) = caption(frame, connection);
    let palette = frame.map(|frame| Palette::of_observed(&frame.cluster)).unwrap_or_default();
    html! {
        <div class={classes!("lab", "real", (!is_open).then_some("stale"))} ref={root}>
            <Header lesson={replay.map(|replay| plain(&replay.title))}
                progress={replay.map(|replay| (replay.steps_done, replay.steps))} />
            if let Some(time_ms) = *explained {
                <Why key={time_ms} {time_ms} {on_close}
                    is_outdated={frame.is_some_and(|frame| differs_from(frame, time_ms))} />
            } else if let Some(replay) = replay {
                <ContextProvider<Palette> context={palette}>
                    <ReplayColumn replay={replay.clone()} is_connected={is_open} {on_step}>
                        { for frame.map(events::notes) }
                    </ReplayColumn>
                </ContextProvider<Palette>>
            } else if view.is_some() {
                { events::column(frame, &on_move) }
            }
            <section class="real-stage" aria-label={t!("Stage")}>
                { status(frame, now_ms, connection) }
                if let Some(frame) = frame { <Stage cluster={frame.cluster.clone()} /> }
                <p class="what-if">
                    if let Some(moment) = moment {
                        <a id="what-if" href={copy::link(moment)}>
                            { t!("What if ...? Open a simulated copy") }
                        </a>
                    }
                    if held.is_some() && is_open {
                        <button id="back-to-live" type="button" onclick={on_live}>
                            { t!("Back to live") }
                        </button>
                    }
                </p>
            </section>
            <div class={classes!("says", tone)}>
                <p id="says" role="status" aria-live="polite">{ caption }</p>
                <button id="why" type="button" onclick={on_why} hidden={moment.is_none()}>
                    { t!("Why?") }
                </button>
            </div>
            { for frame.map(|frame| timeline::view(frame, *held, is_open, &on_move)) }
        </div>
    }
}

/// Whether an event lies between a frame and the moment `time_ms`.
fn differs_from(frame: &Frame, time_ms: u64) -> bool {
    frame.events.iter().any(|event| (event.time_ms <= time_ms) != (event.time_ms <= frame.time_ms))
}

/// The class and the text of the status line.
fn caption(frame: Option<&Frame>, connection: Connection) -> (&'static str, String) {
    match (connection, frame) {
        (Connection::Lost, _) => {
            ("alarm", t!("hashslot does not answer. Check that it still runs in your terminal."))
        }
        (Connection::Ended, _) => ("quiet", t!("The replay has ended.")),
        (Connection::Open, Some(frame)) => ("news", render(&frame.caption)),
        (Connection::Open, None) => ("quiet", t!("Waiting for the nodes ...")),
    }
}

/// Renders the label that says how current the picture is. `now_ms` is `None` for the past.
fn status(frame: Option<&Frame>, now_ms: Option<u64>, connection: Connection) -> Html {
    let state = match (connection, frame, now_ms) {
        (Connection::Lost, ..) => "lost",
        (Connection::Ended, ..) => "ended",
        (Connection::Open, None, _) => "connecting",
        (Connection::Open, Some(_), None) => "past",
        (Connection::Open, Some(_), Some(_)) => "live",
    };
    let age = frame.map(|frame| {
        let (answered, total) = (frame.answered, frame.cluster.nodes.len());
        let time = time_of_day(frame.time_ms);
        match (connection, now_ms) {
            (Connection::Lost | Connection::Ended, _) => t!("not live: a picture of {time}", time),
            (Connection::Open, None) => {
                t!(
                    "the past: {answered} of {total} nodes answered at {time}",
                    answered,
                    total,
                    time
                )
            }
            (Connection::Open, Some(now_ms)) => match now_ms.saturating_sub(frame.time_ms) {
                ..CURRENT_MS => t!("{answered} of {total} nodes answer", answered, total),
                age_ms => {
                    let age = duration(SimDuration::from_millis(age_ms));
                    t!("{answered} of {total} nodes answered {age} ago", answered, total, age)
                }
            },
        }
    });
    let is_troubled = frame.is_some_and(|frame| {
        let nodes = &frame.cluster.nodes;
        frame.answered < nodes.len() || nodes.iter().any(|node| node.is_cluster_down)
    });
    html! {
        <p id="real-status" class={is_troubled.then_some("troubled")} data-state={state}>
            { t!("Real cluster") }
            if let Some(frame) = frame.filter(|frame| !frame.releases.is_empty()) {
                <span class="releases">{ " \u{b7} " }{ series(frame.releases.clone()) }</span>
            }
            if let Some(age) = age { { " \u{b7} " }{ age } }
        </p>
    }
}
