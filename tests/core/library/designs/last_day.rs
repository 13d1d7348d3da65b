//! The challenge of the last chapter: its day beside Redis, and its trade-off.

use hashslot_lab::BuiltinLesson;
use hashslot_lesson::Player;
use hashslot_lesson::format::Lesson;
use hashslot_lesson::task::{ChallengeRequest, DayBar, Score};

/// The chapter's challenge as a lesson of its own.
fn source() -> String {
    let source = BuiltinLesson::find("could-you-do-better").unwrap().source;
    let (front, text) = source.split_once("\n---\n").unwrap();
    format!("{front}\n---\n\n{}", &text[text.find("```level-challenge").unwrap()..])
}

fn play(player: &mut Player, options: &[usize]) -> Score {
    player.request(ChallengeRequest::Restart).unwrap();
    for (choice, &option) in options.iter().enumerate() {
        player.request(ChallengeRequest::Choose { choice, option }).unwrap();
    }
    player.request(ChallengeRequest::Finish).unwrap();
    player.challenge().unwrap().result.unwrap()
}

fn player(source: &str) -> Player {
    Player::new(Lesson::parse("t.md", source).unwrap().into())
}

#[test]
fn the_day_of_redis_is_that_of_a_try_without_choices() {
    let mut player = player(&source());
    let own = play(&mut player, &[1, 1, 1, 1]);
    let idle = play(&mut player, &[]);

    assert_eq!(own.redis_chart.as_ref(), Some(&idle.chart));
    assert_ne!(own.chart, idle.chart);
}

#[test]
fn only_a_challenge_that_asks_for_it_is_compared() {
    let mut player = player(&source().replace("beside: redis\n", ""));
    assert_eq!(play(&mut player, &[]).redis_chart, None);
}

#[test]
fn no_plan_is_best_at_everything() {
    let mut player = player(&source());
    let choices = player.lesson().challenge().unwrap().2.choices.clone();
    let mut plans = vec![Vec::new()];
    for choice in &choices {
        let longer = |option| plans.iter().map(move |plan| [&plan[..], &[option]].concat());
        plans = (0..choice.options.len()).flat_map(longer).collect();
    }

    let harms = |plan: &Vec<usize>| {
        let score = play(&mut player, plan);
        let day = DayBar::total(&score.chart);

        // The closing text tells a winner that Redis has left fewer orders unconfirmed.
        assert!(score.stars < 3 || (150..250).contains(&day.unconfirmed), "{plan:?}: {day:?}");
        [day.lost, day.unconfirmed, day.turned_away()]
    };
    let days = Vec::from_iter(plans.iter().map(harms));
    let best = [0, 1, 2].map(|harm| days.iter().map(|day| day[harm]).min().unwrap());
    assert_eq!(best[..2], [0, 0]);
    assert!(days.iter().all(|day| day[..2] != [0, 0]), "a plan neither loses nor leaves open");
}
