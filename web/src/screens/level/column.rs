//! The column of a level: first the tour, then the challenge, its result, and the way on.

use std::rc::Rc;
use std::sync::Arc;

use hashslot_lab::level::LevelState;
use hashslot_lesson::format::Block;
use hashslot_lesson::level::ChallengeRequest;
use yew::prelude::*;

use super::buttons::Buttons;
use super::challenge::ChallengeView;
use super::focus::{use_current_in_view, use_single_clicks};
use super::{ending, tour};
use crate::browser::locale::{plain, t};
use crate::lab::client::use_lab_client;
use crate::lab::course::Entry;
use crate::lab::model::{Arrival, current_task};
use crate::lab::{Lesson, ViewState};
use crate::screens::class::{Mode, use_mode};
use crate::widgets::arrival::arrival;
use crate::widgets::language;
use crate::widgets::prose::prose;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub lesson: Arc<Lesson>,
    pub shown: Rc<ViewState>,
    pub level: LevelState,
    /// The storage key of the level's progress.
    pub place: Option<AttrValue>,
    pub course: Rc<Vec<Entry>>,
    pub arrival: Arrival,
}

/// The part of a level that the column shows.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    Tour,
    /// The learner makes the moves of the challenge.
    Plan,
    /// The stage shows the end of the challenge for the first time.
    Day,
    Result,
    Skipped,
}

impl Phase {
    fn of(lesson: &Lesson, level: &LevelState) -> Phase {
        let is_past = lesson.challenge().is_some_and(|(block, ..)| level.block > block);
        let stars = level.challenge.as_ref().map(|state| Some(state.result.as_ref()?.stars));
        match stars {
            Some(Some(1..)) => Phase::Result,
            _ if is_past => Phase::Skipped,
            Some(Some(0)) => Phase::Result,
            Some(None) if level.is_day => Phase::Day,
            Some(None) => Phase::Plan,
            None => Phase::Tour,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Phase::Tour => "tour",
            Phase::Plan => "plan",
            Phase::Day => "day",
            Phase::Result => "result",
            Phase::Skipped => "skipped",
        }
    }
}

#[component]
pub fn LevelColumn(props: &Props) -> Html {
    let client = use_lab_client();
    let mode = use_mode();
    let is_student = matches!(mode, Some(Mode::Following | Mode::OwnPace));
    let Props { lesson, shown, level, .. } = props;
    let phase = Phase::of(lesson, level);
    let block = level.challenge.as_ref().map_or(level.block, |state| state.block);
    // The number of hints that are shown, and the block that they belong to.
    let revealed = use_state(|| (0, 0));
    let hints = if revealed.1 == block { revealed.0 } else { 0 };
    let has_begun = !shown.lesson.verdicts.is_empty() || phase != Phase::Tour;
    use_current_in_view((block, phase), (hints, level.note), has_begun);
    use_single_clicks();

    let on_hint = Callback::from(move |_| revealed.set((hints + 1, block)));
    let buttons = Buttons { client: &client, hints, on_hint };
    let content = match phase {
        Phase::Tour => in_tour(props, &buttons, is_student),
        _ => after_tour(props, phase, &buttons, is_student),
    };
    let has_commands = lesson.tasks().any(|task| task.needs_typing());
    html! {
        <main class={classes!("lesson", "level", has_commands.then_some("with-commands"))}
            aria-label={t!("Level")} tabindex="-1"
            data-block={level.block.to_string()} data-actions={level.actions.to_string()}
            data-phase={phase.name()} data-playing={(!shown.is_caught_up).to_string()}>
            { arrival(&props.arrival, props.place.as_deref(), has_begun, &client) }
            <div lang={lesson.front.lang.clone()}>{ content }</div>
            { language::origin_note() }
        </main>
    }
}

fn in_tour(props: &Props, buttons: &Buttons, is_student: bool) -> Html {
    let Props { lesson, shown, level, .. } = props;
    let items = tour::blocks(lesson);
    let challenge = lesson.challenge().map(|(block, ..)| block);
    let begin = |id, label| buttons.challenge(id, label, ChallengeRequest::Begin);
    let is_over = level.block >= items.end;
    html! {
        <>
            <div class="lesson-block">{ texts(&lesson.blocks[..items.start]) }</div>
            { tour::checklist(props, buttons.hints, buttons.client) }
            if let Some(challenge) = challenge.filter(|_| is_over) {
                <section class="card won" id="tour-end" aria-label={t!("The end of the tour")}>
                    { texts(&lesson.blocks[items.end..challenge]) }
                    <p>{ begin("begin", t!("Start the challenge \u{2192}")).primary(true) }</p>
                </section>
            } else if is_over {
                { ending::without_challenge(props, buttons, is_student) }
            }
            <p class="buttons level-buttons">
                { current_task(lesson, shown).map(|task| buttons.hint(task)) }
                if level.actions > 0 { { buttons.undo(true) } }
            </p>
            if challenge.is_some() && !is_over {
                <p class="aside">{ begin("to-challenge", t!("Skip the tour")).html() }</p>
            }
        </>
    }
}

fn after_tour(props: &Props, phase: Phase, buttons: &Buttons, is_student: bool) -> Html {
    let lesson = &props.lesson;
    let Some((block, task, challenge)) = lesson.challenge() else { return Html::default() };
    let state = props.level.challenge.as_ref().filter(|_| phase != Phase::Skipped);
    let view = state.map(|state| ChallengeView { props, task, challenge, state, buttons });
    let tour = html! {
        <>
            { tour::checklist(props, 0, buttons.client) }
            { texts(&lesson.blocks[tour::blocks(lesson).end..block]) }
        </>
    };
    let closing = html! {
        if props.level.block > block { { ending::closing(props, block + 1, is_student) } }
    };
    let has_only_choices = task.tools.is_empty() && !task.needs_typing();
    html! {
        <div class={classes!("after-tour", has_only_choices.then_some("only-choices"))}>
            <h2>{ plain(&lesson.front.title) }</h2>
            { tour::folded(props, tour) }
            { match view {
                Some(view) => match &view.state.result {
                    Some(score) => view.result(score, closing),
                    None => view.in_play(),
                },
                None => ending::skipped(props, buttons, closing),
            } }
        </div>
    }
}

/// Renders the prose among `blocks`.
pub fn texts(blocks: &[Block]) -> Html {
    let text = |block: &Block| match block {
        Block::Prose(text) => Some(prose(&text.text)),
        _ => None,
    };
    blocks.iter().filter_map(text).collect()
}
