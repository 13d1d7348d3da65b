//! Finds a named moment in the run of an experiment.

use std::ops::ControlFlow;
use std::sync::Arc;

use hashslot_base::Time;
use hashslot_sim::session::Twin;
use hashslot_view::scene::things::Pointed;

use super::{Exhibit, Recording, pointers};
use crate::Player;
use crate::format::{Anchor, Lesson, NamedMoment, Offset, RevisitFlaw, TaskCondition};
use crate::player::EXPERIMENT;
use crate::task::{Action, ActionKind, evidence};

/// The exhibit of the moment in the `look` block `block`.
///
/// If the learner's run lacks that moment, or something that its text points at, the author's
/// solution is shown, so that the text is still true.
pub fn exhibit(lesson: &Arc<Lesson>, block: usize, own: &Recording) -> Option<Exhibit> {
    let of_solution = || {
        let exhibit = exhibit_in(lesson, block, &own.of_solution(lesson)?)?;
        Some(Exhibit { is_substitute: true, ..exhibit })
    };
    exhibit_in(lesson, block, own).or_else(of_solution)
}

fn exhibit_in(lesson: &Arc<Lesson>, block: usize, run: &Recording) -> Option<Exhibit> {
    let (shortened, pointed) = find(lesson, block, run).ok()?;
    let at = shortened.session.ends_at();
    let moves: Vec<Time> = run.faults().map(|action| action.span.0).collect();

    // The picture goes on from the moment before. Redis, which is new, is seen from the start.
    let moment = lesson.blocks[block].moment()?;
    let before = lesson.revisits_of(run.block).take_while(|&other| other < block).last();
    let before = before.and_then(|before| lesson.blocks[before].moment());
    let before = before.filter(|before| before.shows_redis == moment.shows_redis);
    let from = before.and_then(|before| time_of(before, run)).filter(|&from| from <= at);

    Some(Exhibit {
        player: Player::showing(lesson, shortened),
        from: from.unwrap_or(run.start()),
        moves,
        pointed,
        is_substitute: false,
        original: None,
    })
}

/// The run up to the moment in `block`, and the things that its text points at.
pub(super) fn find(
    lesson: &Lesson,
    block: usize,
    run: &Recording,
) -> Result<(Recording, Vec<Pointed>), RevisitFlaw> {
    let moment = lesson.blocks[block].moment().ok_or(RevisitFlaw::NeverComes)?;
    let shortened = up_to(run, time_of(moment, run).ok_or(RevisitFlaw::NeverComes)?);

    let twin = moment.shows_redis.then(|| Twin::of(&shortened.session)).flatten();
    let session = twin.as_ref().map_or(&shortened.session, Twin::session);
    let pointed = pointers::resolve(&lesson.pointers_of(block), run.roles(), session);
    Ok((shortened, pointed.map_err(RevisitFlaw::NotInPicture)?))
}

fn time_of(moment: &NamedMoment, run: &Recording) -> Option<Time> {
    let (start, end) = (run.start(), run.session.ends_at());
    let anchor = match &moment.anchor {
        Anchor::Start => start,
        Anchor::LastMove => run.faults().next_back()?.span.0,
        Anchor::First(condition) => first_time(&run.roles()?.bind(condition)?, run)?,
        Anchor::End => end,
        Anchor::Now => return None,
    };

    let at = match moment.offset {
        Offset::Before(span) => Time::from_micros(anchor.micros().saturating_sub(span.micros())),
        Offset::After(span) => anchor + span,
    };
    Some(at.clamp(start, end))
}

fn first_time(condition: &TaskCondition, run: &Recording) -> Option<Time> {
    let evidence = evidence(&run.session, &run.actions);
    let mut found = None;

    let first_move = run.moves().next()?.span.0;
    run.session.sample_history(first_move, NamedMoment::RESOLUTION, |world| {
        found = evidence.at(world).holds(condition).then(|| world.now());
        if found.is_some() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    });
    found
}

/// A copy of `run` that ends at the time `at`.
fn up_to(run: &Recording, at: Time) -> Recording {
    let mut session = run.session.clone();
    let whole = session.current();
    session.seek(at);
    session.fork(EXPERIMENT);
    session.drop_branch(whole);

    let begun = run.actions.iter().filter(|action| action.span.0 <= at);
    let mut actions: Vec<Action> = begun.cloned().collect();
    match actions.last_mut() {
        Some(last) => {
            (last.rested, last.until) = (at, session.trace().len());
            last.span.1 = last.span.1.min(at);
        }
        None => actions.push(Action::at(&session, run.block, ActionKind::Look)),
    }
    Recording { block: run.block, session, actions }
}
