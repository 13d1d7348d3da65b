//! Every level is won by its gestures, on a desktop and on a phone, while the picture stays in
//! place. A challenge is lost, watched again, and won.

use hashslot_lab::BUILTIN_LEVELS;
use hashslot_lesson::Pause;
use hashslot_lesson::format::Lesson;
use hashslot_tests::browser::{Browser, FileServer, InputDevice, Screen, Theme, Twin, key};
use hashslot_tests::seeds;
use serde_json::json;

use super::level_player::Gesture::{Enter, Menu, Slots};
use super::level_player::{AT_REST, Player, node, press, way};

/// The right arrow key of WebDriver.
const RIGHT: &str = "\u{e014}";

/// Audits every third level in its middle; `make conformance` audits all after every gesture.
async fn wins(levels: std::ops::Range<usize>, device: InputDevice, screen: Screen) {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    for index in levels {
        let (id, way) = (BUILTIN_LEVELS[index].id, way(index));
        let is_audited = index % 3 == 0 && screen.width == device.screen().width;
        let theme = [Theme::Light, Theme::Dark][index % 2];
        let player =
            Player::of(browser.open(&server.lesson(id), screen, theme).await, device).await;
        for (number, gesture) in way.iter().enumerate() {
            println!("{id}: {gesture:?}");
            player.make_in_place(gesture).await;
            if (is_audited && number == way.len() / 2 - 1) || seeds::is_thorough() {
                player.page.wait_until_stable().await;
                assert_eq!(player.page.audit(id).await, Vec::<String>::new());
            }
        }
        player.page.find("#result[data-stars]").await;
        assert!(player.has_won().await, "{id}");
        player.page.assert_fits().await;
        player.page.assert_clean().await;
    }
}

#[tokio::test]
async fn the_first_six_levels_are_won_by_mouse() {
    wins(0..6, InputDevice::Mouse, Screen::DESKTOP).await;
}

#[tokio::test]
async fn the_last_six_levels_are_won_by_mouse() {
    wins(6..BUILTIN_LEVELS.len(), InputDevice::Mouse, Screen::DESKTOP).await;
}

#[tokio::test]
async fn level_1_is_won_by_keyboard() {
    wins(0..1, InputDevice::Keyboard, InputDevice::Keyboard.screen()).await;
}

#[tokio::test]
async fn the_first_six_levels_are_won_on_a_phone() {
    wins(0..6, InputDevice::Mouse, Screen::PHONE).await;
}

#[tokio::test]
async fn level_1_is_won_by_touch() {
    wins(0..1, InputDevice::Touch, Screen::PHONE).await;
}

#[tokio::test]
async fn the_last_six_levels_are_won_on_a_phone() {
    wins(6..BUILTIN_LEVELS.len(), InputDevice::Mouse, Screen::PHONE).await;
}

#[tokio::test]
async fn the_tour_of_level_1_is_done_by_typing_the_commands() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let level = &BUILTIN_LEVELS[0];
    let url = server.lesson(level.id);
    let player = Player::open(&browser, &url, InputDevice::Mouse, Theme::Light).await;
    let mut tour = Lesson::parse(level.file, level.source).unwrap();
    tour.blocks.truncate(tour.challenge().unwrap().0);
    let twin = hashslot_lesson::Player::test(tour.into());
    for done in twin.actions().iter().flat_map(|action| &action.steps) {
        player.make(&Enter(done.step.to_string())).await;
        assert!(player.has("#terminal-line:focus, #begin").await, "a new task took the focus");
    }
    player.page.find("#begin").await;
    player.page.assert_clean().await;
}

#[tokio::test]
async fn a_lost_star_is_explained_and_shown_and_won_in_the_next_try() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let url = server.lesson("a-server-dies");
    let player = Player::open(&browser, &url, InputDevice::Mouse, Theme::Light).await;
    let page = &player.page;
    player.make(&press("#to-challenge")).await;
    player.begin(&Menu(7001, 0)).await;
    page.tick_until_text("#challenge .missed", "turned away").await;
    player.press("#pause").await;
    player.press("#resume").await;
    page.tick_until_found(AT_REST).await;
    assert_eq!(page.audit("challenge").await, Vec::<String>::new());

    for line in ["$ restart 7001", "7001> CLUSTER FAILOVER", "$ kill 7004"] {
        player.make(&Enter(line.to_owned())).await;
    }
    player.begin(&Menu(7004, 0)).await;
    let ends = "#result, .star-total, .part > .done:last-child";
    assert!(!player.has(ends).await, "the day is not over");
    player.press("#skip").await;
    page.wait_for_text("#result:not([data-stars='3'])", "7001").await;
    assert_eq!(page.audit("result").await, Vec::<String>::new());
    player.press(".show-moment").await;
    let stopped = format!("body:has(#result) {}[data-truth=gone]", node(7001));
    page.find(&stopped).await;
    let [left, top, _, height] = page.bounding_box(".shop-chart").await;
    page.click_at((left + 8.0, top + height / 2.0)).await;
    page.find(&format!("{}[data-truth=running]", node(7001))).await;
    page.type_into("#day-slider", &RIGHT.repeat(2)).await;
    page.find(&stopped).await;
    player.press("#skip").await;
    player.press("#replay").await;
    page.tick_until_found(&stopped).await;

    player.make(&press("#retry")).await;
    page.wait_for_text(".moves", "Stop 7001").await;
    for line in
        ["$ kill 7004", "$ restart 7004", "7004> CLUSTER FAILOVER", "$ kill 7001", "$ restart 7001"]
    {
        player.make(&Enter(line.to_owned())).await;
    }
    assert!(player.has_won().await);
    page.wait_for_text("#result .days", "Your first try").await;

    // The second click of a series was meant for whatever was there before.
    page.wait_until_stable().await;
    let (x, y) = page.center_of(".next").await;
    for kind in ["mousePressed", "mouseReleased"] {
        let click = json!({ "type": kind, "x": x, "y": y, "button": "left", "clickCount": 2 });
        page.cdp("Input.dispatchMouseEvent", click).await;
    }
    assert_eq!(page.evaluate("return location.hash;").await, "#lesson=a-server-dies");
    player.make(&press("#retry")).await;
    page.wait_for_text(".star-total", "3 / 36").await;

    let mut last = Twin::of_lesson("could-you-do-better");
    last.play_until(|shown| shown.lesson.pause == Pause::Over);
    let store_as_done = format!(
        "const key = Object.keys(localStorage).find((key) => key.endsWith(' last'));
        return localStorage[key.replace(/last$/, 'lesson could-you-do-better')] = 'done {}';",
        last.link()
    );
    page.evaluate(&store_as_done).await;
    page.goto(&server.lesson("could-you-do-better")).await;
    page.wait_until_stable().await;
    player.press(".next").await;
    page.wait_for_text("#finale", "Each rule is there for one fault").await;
    assert_eq!(page.audit("finale").await, Vec::<String>::new());
    let text = page.evaluate("return document.querySelector('#stars-text').value;").await;
    // The stars of a level are not those of the course.
    assert!(text.as_str().unwrap().contains("0 of 30 stars\n☆☆☆ ☆☆☆ ☆☆☆ ☆☆☆ ☆☆☆\n"), "{text}");
    page.escape().await;
    player.press(".top .to-course").await;
    page.wait_for_text("[data-key=a-server-dies] .star-row", "★★★").await;
    page.find("[data-key=a-server-dies][data-state=done]").await;
    page.evaluate("localStorage.clear();").await;
    page.goto("about:blank").await;
    page.goto(&format!("{}lessons.html#stars=000003000000", server.url)).await;
    page.wait_for_text("#shared-stars", "3 of 36 stars").await;
    page.assert_clean().await;
}

#[tokio::test]
async fn the_number_of_slots_is_chosen_by_keyboard_and_by_dragging_the_grip() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let url = server.lesson(BUILTIN_LEVELS[0].id);
    let player = Player::open(&browser, &url, InputDevice::Keyboard, Theme::Light).await;
    for gesture in way(0).iter().take_while(|gesture| !matches!(gesture, Slots(_))) {
        player.make(gesture).await;
    }
    player.page.tab_to("#slot-grip").await;
    player.page.press(key::DOWN).await;
    player.page.wait_for_text(".slot-drag text", "7936 slots").await;
    let (x, y) = player.page.center_of("#slot-grip").await;
    player.page.drag((x, y), (x + 300.0, y)).await;
    player.page.wait_for_text(&node(7001), "Drop here: 9 keys").await;
    let player = Player { device: InputDevice::Mouse, ..player };
    player.make(&Menu(7001, 0)).await;
    player.press("#undo").await;
    player.page.find("main.level[data-actions='2']").await;
}

#[tokio::test]
async fn a_border_moves_as_a_border() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let url = server.lesson(BUILTIN_LEVELS[0].id);
    let player = Player::open(&browser, &url, InputDevice::Mouse, Theme::Light).await;
    let page = &player.page;
    player.make(&press("#to-challenge")).await;
    let (x, y) = page.center_of(".slot-border[aria-valuenow='10923'] .grip").await;
    let [left, _, width, _] = page.bounding_box("#slot-handle").await;
    page.click_at((x + 10.0, y)).await;
    page.settle().await;
    assert!(!player.has(".moves").await, "a click beside the grip moves nothing");
    page.drag((x, y), (left + width / 2.0, y)).await;
    page.wait_for_text(".moves", "slots from 7001 to 7002").await;
    page.tick_until_found(AT_REST).await;

    let (x, _) = page.center_of(".slot-border:last-child .grip").await;
    assert!((x - (left + width / 2.0)).abs() < 2.0, "the border is where it was dropped");
    player.make(&press("#open-shop")).await;
    assert!(player.has_won().await);
}

#[tokio::test]
async fn typing_reaches_the_terminal_from_anywhere_and_a_slip_costs_no_move() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let url = server.lesson("level-10");
    let player = Player::open(&browser, &url, InputDevice::Mouse, Theme::Light).await;
    let page = &player.page;
    player.make(&press("#to-challenge")).await;
    page.evaluate("document.querySelector('#terminal-button').focus();").await;
    page.press(&format!("MIGRATE 127.0.0.1 7000 KEYS a b{}", key::ENTER)).await;
    page.wait_for_text(".mistake", "MIGRATE 127.0.0.1 7000 \"\" 0 5000 KEYS").await;
    assert!(!player.has(".moves, .with-dock").await);
}

/// Holds back the requests to the worker until `release()` is called.
const HOLD_REQUESTS: &str = "
    const post = Worker.prototype.postMessage;
    const held = [];
    Worker.prototype.postMessage = function (data) { held.push([this, data]); };
    window.release = () => {
        Worker.prototype.postMessage = post;
        held.forEach(([worker, data]) => worker.postMessage(data));
    };";

#[tokio::test]
async fn a_drag_is_confirmed_before_the_lab_has_answered() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let url = server.lesson("level-1");
    let player = Player::open(&browser, &url, InputDevice::Mouse, Theme::Light).await;
    let page = &player.page;
    player.make(&press("#primary")).await;
    player.make(&press("[data-gesture='add master']")).await;
    page.wait_for_text("#says", "Each dot above the bar is a key").await;

    let from = page.center_of(".slot-drag .selected").await;
    let to = page.center_of("#stage [data-port='7001']").await;
    page.evaluate(HOLD_REQUESTS).await;
    page.drag(from, to).await;
    page.wait_for_text(".taken", "Moving the slots").await;
    assert!(!player.has(".slot-drag").await, "the picture no longer asks for a drag");

    page.evaluate("release();").await;
    page.tick_until_found(AT_REST).await;
    assert!(!player.has(".taken").await);
}
