//! The terminal's part in an exercise: when it opens, and to whom its lines go.

use hashslot_lesson::exercise::needs_typing;
use hashslot_lesson::format::{CommandForm, Goal, Task};
use yew::prelude::*;

use super::screen::{Screen, ScreenAction};
use super::sender::Sender;
use super::{Props, recipients};
use crate::browser::media::use_is_phone;
use crate::lab::client::LabClient;
use crate::lab::model::{Action, Activity, current_goal, current_task};
use crate::lab::progress::has_progress;
use crate::lab::{Lesson, RunnerRequest, ViewState};

/// The commands that the current task of a level offers for typing.
pub fn offered_commands(props: &Props) -> &[CommandForm] {
    let open = props.source.as_deref().zip(props.shown.as_deref());
    let task = open.and_then(|(lesson, shown)| {
        let level = shown.task().filter(|level| !level.is_day)?;
        let is_open = level.challenge.as_ref().is_none_or(|state| state.result.is_none());
        current_task(lesson, shown).filter(|_| is_open)
    });
    task.map_or(&[], |task| &task.commands)
}

/// Hook: opens the terminal for a task with commands. It closes for the next cluster and,
/// on a phone, for a result or the next task without any.
#[hook]
pub fn use_task(
    props: &Props,
    commands: &[CommandForm],
    screen: &UseReducerHandle<Screen>,
    client: &LabClient,
) {
    let (screen, client, is_phone) = (screen.clone(), client.clone(), use_is_phone());
    let level = props.shown.as_ref().and_then(|shown| shown.task());
    let cluster = level.map(|level| {
        let round = level.challenge.as_ref().map(|it| it.call.as_ref().map(|call| call.round));
        (props.lesson.clone(), round)
    });
    let open = props.source.as_deref().zip(props.shown.as_deref());
    let task = open.and_then(|(lesson, shown)| current_task(lesson, shown));
    let port = task.and_then(recipients::named_by).or_else(|| open?.1.ports.first().copied());
    let sender = commands.first().zip(port).map(|(form, port)| recipients::of(form, port));
    let state = level.and_then(|level| level.challenge.as_ref());
    let is_over = state.is_some_and(|state| state.result.is_some());

    // The tasks of a level share one cluster, whose cards would move if the terminal came later.
    let is_tour = level.is_some_and(|level| level.challenge.is_none());
    let is_reserved = is_tour && props.source.as_deref().is_some_and(has_typed_tour);

    let known = use_mut_ref(|| None);
    use_effect_with((cluster, sender, is_over), move |(cluster, sender, _)| {
        let is_new = known.replace(cluster.clone()) != *cluster;
        if cluster.is_none() {
            return;
        }
        if is_new {
            screen.dispatch(ScreenAction::ClearLog);
        }
        screen.dispatch(ScreenAction::SetSender(sender.clone().unwrap_or_default()));
        if (sender.is_some() || is_reserved) && !is_phone {
            client.dispatch(Action::ShowTerminal(true));
        } else if is_new || is_phone && (is_over || sender.is_none()) {
            client.dispatch(Action::ShowTerminal(false));
        }
    });
}

fn has_typed_tour(lesson: &Lesson) -> bool {
    let is_typed = |task: &Task| task.challenge().is_none() && !task.commands.is_empty();
    !lesson.has_experiments() && lesson.tasks().any(is_typed)
}

/// The goal that the learner works on.
pub fn open_goal(props: &Props) -> Option<&Goal> {
    // The learner has not seen its card yet.
    if props.is_held {
        return None;
    }
    current_goal(props.source.as_deref()?, props.shown.as_deref()?)
}

/// Hook: opens the terminal for a goal that needs typing, and empties it. The next text may speak
/// of its replies, so it closes only at the next question, or when the learner leaves the result.
#[hook]
pub fn use_goal(props: &Props, screen: &UseReducerHandle<Screen>, client: &LabClient) {
    let (client, is_phone) = (client.clone(), use_is_phone());
    let state = props.shown.as_ref().map(|shown| &shown.lesson);
    let is_typed = open_goal(props).is_some_and(needs_typing);
    let shows_result = state.is_some_and(|state| {
        state.shows_result && !matches!(state.ask, RunnerRequest::Quiz { .. })
    });

    // The introduction needs the room, and a teacher who is about to present needs the keys.
    let open = props.source.as_deref().zip(state);
    let has_begun = open.is_some_and(|(lesson, state)| has_progress(lesson, state));

    let goal = state.filter(|_| open_goal(props).is_some()).map(|state| state.block);
    let screen = screen.dispatcher();
    use_effect_with(goal, move |goal| {
        // The lines of an earlier goal were about another run.
        if goal.is_some() {
            screen.dispatch(ScreenAction::ClearLog);
        }
    });

    let was_at_goal = use_mut_ref(|| false);
    use_effect_with((props.lesson.clone(), goal, shows_result), move |&(_, goal, shows_result)| {
        // A phone has no room for the terminal beside a text.
        let stays = shows_result && !is_phone;
        let was_at_goal = was_at_goal.replace(goal.is_some() || stays);
        if is_typed && has_begun && !is_phone {
            client.dispatch(Action::ShowTerminal(true));
        } else if was_at_goal && !stays {
            client.dispatch(Action::ShowTerminal(false));
        }
    });
}

/// Hook: in a lesson, keeps the prompt where the open goal needs it, or else at the node that the
/// picture's client is at.
#[hook]
pub fn use_picture_client(props: &Props, screen: &UseReducerHandle<Screen>) {
    let is_in_lesson = |shown: &&ViewState| {
        matches!(Activity::of(shown), Activity::Lesson) && shown.live().is_none()
    };
    let shown = props.shown.as_deref().filter(is_in_lesson);
    let block = props.shown.as_ref().map(|shown| (props.lesson.clone(), shown.lesson.block));
    let is_on_branch = props.shown.as_ref().is_some_and(|shown| shown.branch().is_some());
    let (mover, follower) = (screen.dispatcher(), screen.dispatcher());
    let is_in_lesson = shown.is_some();

    // The choice of a recipient also ends when the learner returns to the lesson's own run.
    let last_block = use_mut_ref(|| None);
    use_effect_with((block.clone(), is_on_branch), move |(block, is_on_branch)| {
        let has_moved = last_block.replace(block.clone()) != *block;
        if is_in_lesson && (has_moved || !is_on_branch) {
            mover.dispatch(ScreenAction::MoveOn);
        }
    });
    let sender = shown.map(|shown| {
        let goal = props.source.as_deref().and_then(|lesson| current_goal(lesson, shown));
        let needed = goal.and_then(|goal| goal.prompt(&shown.lesson.checks));
        needed.map_or_else(|| Sender::in_picture(shown), Sender::from)
    });
    use_effect_with((block, is_on_branch, sender), move |(.., sender)| {
        sender.iter().for_each(|it| follower.dispatch(ScreenAction::FollowPicture(it.clone())));
    });
}
