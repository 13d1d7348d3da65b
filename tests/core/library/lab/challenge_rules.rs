//! The rules of a challenge, and the mistakes of its author, on a small level.

use hashslot_diagnosis::shop::Explanation;
use hashslot_lesson::format::{Colour, Lesson, Move, render_all};
use hashslot_lesson::task::{ChallengeRequest::*, ChallengeState};
use hashslot_lesson::{Observation, Player, RunnerRequest};

const LEVEL: &str = include_str!("../../../data/cli/challenge.md");

const OPERATE: &str = "```level-challenge\nFetch it.\ncluster: { masters: 3, replicas: 1 }\n\
    setup: 7002> SET foo 1\npace: 2s\nlimit: 3\nafter: 2 | kill <replica of 0>\ntools: ask, wait\n\
    star: A\n  GET foo answers \"1\"\nstar: B\n  redirects = 0\nstar: C\n  stopped 7003 = 0\n\
    solution: ask 7002\nwrong: a guess\n  ask 7000\n```";

fn with_body(body: &str) -> String {
    format!("{}{body}\n", &LEVEL[..LEVEL.find("```").unwrap()])
}

fn open(source: &str) -> Player {
    let mut player = Player::new(Lesson::parse("t.md", source).unwrap().into());
    while player.task().is_none() {
        player.answer(Observation::Seen).unwrap();
    }
    player
}

fn begun(source: &str) -> Player {
    let mut player = open(source);
    player.request(Begin).unwrap();
    player
}

/// The last line of the output, or the refusal.
fn play(player: &mut Player, line: &str) -> String {
    let played = player.play_move(&Move::parse(line).unwrap());
    played.map_or_else(|why| why.to_string(), |mut lines| lines.pop().unwrap_or_default())
}

fn state(player: &Player) -> ChallengeState {
    player.challenge().unwrap()
}

fn day(player: &mut Player) -> u8 {
    player.request(Finish).unwrap();
    state(player).result.unwrap().stars
}

fn mistakes(source: &str) -> String {
    let level = Lesson::parse("t.md", source);
    render_all(&level.map_or_else(|found| found, |level| level.mistakes(true)), Colour::Plain)
}

#[test]
fn a_challenge_depends_neither_on_the_tour_nor_on_earlier_tries() {
    let (mut direct, mut toured) = (begun(LEVEL), open(LEVEL));
    toured.solve_task().unwrap();
    assert_eq!(play(&mut toured, "add master"), "start the challenge first");
    toured.request(Begin).unwrap();
    assert!(toured.undo().is_err());
    play(&mut toured, "add master");
    day(&mut toured);
    toured.solve_task().unwrap();
    direct.solve_task().unwrap();
    assert_eq!(toured.session().digest(), direct.session().digest());

    let reseeded = Player::test_with_seed(direct.lesson(), 5);
    assert_eq!((direct.session().setup().seed, reseeded.session().setup().seed), (0, 5));
}

#[test]
fn a_retry_keeps_the_plan_and_the_best_stars() {
    let mut player = begun(LEVEL);
    let block = player.block();
    let verdict = |spent| RunnerRequest::GoalVerdict { block, spent };
    play(&mut player, "add replica 7000");
    assert_eq!((day(&mut player), state(&player).result.unwrap().note), (2, Some(0)));
    assert!(player.block() > block);

    player.request(Retry).unwrap();
    assert_eq!(state(&player).plan, [Move::parse("add replica 7000").unwrap()]);
    assert_eq!(player.state().verdicts[&block], verdict(Some(1)));
    play(&mut player, "choose copies 2");
    assert_eq!((day(&mut player), state(&player).result.unwrap().note), (3, None));

    player.request(Restart).unwrap();
    assert_eq!((day(&mut player), state(&player).chosen), (0, vec![0]));
    player.request(Skip).unwrap();
    assert_eq!(player.state().verdicts[&block], verdict(Some(0)));
}

#[test]
fn without_the_goal_there_is_no_star_but_a_cause() {
    let mut player = begun(LEVEL);
    play(&mut player, "choose copies 2");
    assert_eq!(day(&mut player), 0);
    let score = state(&player).result.unwrap();
    assert!(score.checks.iter().map(|check| check.is_met).eq([false, true, true]));
    let [Some(Explanation { reason, at, .. }), None, None] = &score.causes[..] else { panic!() };
    assert_eq!(reason.name(), "no-replica");
    assert!((score.day.0..score.day.1).contains(at));
    assert!(play(&mut player, "add master").starts_with("the day is over"));
    assert_eq!(player.all_moves(), []);
}

#[test]
fn reads_are_free_and_moves_are_limited() {
    let mut player = begun(LEVEL);
    for (line, reply, moves) in [
        ("> GET book:2", "\"Emma\"", 0),
        ("run 1m", "time passes after each", 0),
        ("stop 7000", "does not offer `stop 7000`", 0),
        ("choose copies 3", "no such option", 0),
        ("place 7000 on spare", "no machine spare", 0),
        ("7000> CONFIG SET min-replicas-to-write 1 maxmemory 1", "does not need", 0),
        ("all> config set MIN-REPLICAS-TO-WRITE 7", "OK", 1),
        ("7002> SET foo 1", "NOREPLICAS", 2),
        ("add master", "no moves left", 2),
        ("7000> PING", "PONG", 2),
    ] {
        let printed = play(&mut player, line);
        assert!(printed.contains(reply) && state(&player).moves == moves, "{line}: {printed}");
    }
}

#[test]
fn an_operated_day_ends_at_the_goal_or_at_the_limit() {
    let mut player = begun(&with_body(OPERATE));
    let start = player.session().now();
    for (line, seconds, broken) in [("wait", 2, false), ("ask 7000", 4, true)] {
        play(&mut player, line);
        assert_eq!(player.session().now().since(start).millis() / 1000, seconds);
        let ChallengeState { stars, result, .. } = state(&player);
        assert_eq!((stars[1].is_broken, stars[2].is_met, result), (broken, !broken, None));
    }
    for (line, stars) in [("ask 7001", 0), ("ask 7002", 3), ("> GET foo", 1)] {
        play(&mut player, line);
        assert_eq!(state(&player).result.unwrap().stars, stars, "{line}");
        player.request(Retry).unwrap();
    }
}

#[test]
fn no_question_goes_uncounted() {
    let mut player = begun(&with_body(OPERATE));
    assert!(play(&mut player, "redis-cli -c -p 7000 GET foo").contains("you are the client"));
    play(&mut player, "ask 7000");
    assert!(player.undo().is_err() && !state(&player).can_undo);
    assert_eq!(state(&player).moves, 1);
}

#[test]
fn a_learner_writes_their_own_keys_but_not_those_of_the_level() {
    let mut player = open(LEVEL);
    for line in ["> SET mine 1", "> SET mine 2"] {
        assert_eq!(play(&mut player, line), "OK");
    }
    assert!(play(&mut player, "> DEL book:1").contains("needs the key book:1"));
    assert!(play(&mut player, "> FLUSHALL").contains("does not need"));
}

#[test]
fn every_gesture_is_offered_played_and_written_back() {
    let tools = "add master, add replica, move slots, balance, stop, start, cut link, cut off, \
        heal, move key, hand over, fail over, place, power off, power on, drain, remove, \
        replicate, ask, wait";
    let setup = "setup: place 7000 7004 on m1\n  place 7005 on m2\n  crash machine m2\n  \
        cut 7001 <-> 7004\n  7000> SET \"{hello} x\" 1\n  \
        7001> CLUSTER SETSLOT 866 IMPORTING <id 7000>\n  \
        7000> CLUSTER SETSLOT 866 MIGRATING <id 7001>\npace:";
    let mut player =
        begun(&with_body(&OPERATE.replace("ask, wait", tools).replace("pace:", setup)));
    let moves = player.all_moves();
    for tool in tools.split(", ") {
        let what = moves.iter().find(|what| what.to_string().starts_with(tool)).expect(tool);
        player.play_move(&Move::parse(&what.to_string()).unwrap()).expect(tool);
        assert_eq!(state(&player).plan, std::slice::from_ref(what));
        player.request(Restart).unwrap();
    }
}

#[test]
fn the_mistakes_of_a_challenge_are_named() {
    assert_eq!(mistakes(LEVEL), "");
    let wide = LEVEL.replace("star: ", "star：").replace(" <= 4", " ＜＝ ４").replace('\n', "\r\n");
    assert_eq!(mistakes(&wide), "");
    for (old, new, message) in [
        ("servers <= 4", "servers <= 3", "star 3: missed, with 4"),
        ("  add master", "  add replica 7000", "this wrong way gets three stars"),
        ("wrong:", "also: idle\nwrong:", "this solution does not get three stars"),
        ("stopped masters = 0", "stopped masters <= 1", "doing nothing gets a star"),
        ("  add master", "  add node 7009", "no control makes this move"),
        ("  add master", "  all> CONFIG SET min-replicas-to-write 2", "no control makes"),
        ("add replica 7000", "add replica 7009", "does not offer `add replica 7009`"),
        ("add replica 7000", "add replica", "as in `add replica 7001`"),
        ("  run 1s", "  kill 7009", "`$ kill 7009` printed something else"),
        ("At once |", "At once | shop wiat 1", "wiat"),
        ("day: <copies>", "day:", "a choice that changes nothing"),
        ("star: Use four servers\n", "", "needs three stars"),
        ("wrong:", "also:", "has no wrong way"),
        ("masters: 3", "mastres: 3", "unknown key `mastres`"),
        ("(0|1)", "(0|1", "a `)` is missing"),
        ("The catalogue stayed open.", "```lab\n$ run 1s\n```", "only prose can follow"),
    ] {
        let found = mistakes(&LEVEL.replace(old, new));
        assert!(found.contains(message), "{new}: {found}");
    }
}

#[test]
fn a_field_must_be_able_to_finish_its_task() {
    let task = |step: &str| {
        mistakes(&with_body(&format!(
            "```level-task\nLend it.\nfield: Reader\n  > {step}\nwhen: SET loan:1 answers OK\n\
             solution: > SET loan:1 Ann\n```"
        )))
    };
    assert!(task("SET loan:2 ___").contains("no button or field sends this command"));
    assert_eq!([task("SET loan:1 ___"), task("set loan:___ Ann")], ["", ""]);
}

#[test]
fn a_setting_that_is_corrected_counts_as_one_move() {
    let level = hashslot_lab::BuiltinLesson::find("sell-the-seat-twice").unwrap();
    let set = |name, value| format!("all> CONFIG SET min-replicas-{name} {value}");
    let mut player = begun(level.source);
    for line in [set("to-write", 1), set("max-lag", 1), set("max-lag", 4)] {
        play(&mut player, &line);
    }
    assert_eq!(day(&mut player), 3);
}
