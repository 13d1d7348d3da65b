//! Every level is won by its gestures, and level 1 with each input device.

use hashslot_core::lab::BUILTIN_LEVELS;
use hashslot_core::lesson::Lesson;
use hashslot_tests::browser::{Browser, FileServer, InputDevice, Page, Theme, key};
use hashslot_tests::seeds;

use Gesture::*;

const AT_REST: &str = "main.level[data-playing=false]";

#[derive(Clone, Copy, Debug)]
pub enum Gesture {
    Guess,
    /// Presses the button with this number in the current task, from 1.
    Button(u8),
    Type(&'static str),
    Node(u16),
    /// Drags the selected slots to a node.
    Slots(u16),
    /// Drags a node onto the card of another one.
    Onto(u16, u16),
}

const ADD: Gesture = Button(1);
#[rustfmt::skip]
pub const WAYS: [&[Gesture]; 12] = [
    &[ADD, ADD, Slots(7001), Slots(7002), Button(1)],
    &[Type("ann"), Guess, Type("bob"), Type("eve")],
    &[Guess, ADD, Button(1)],
    &[Node(7000), Node(7002), Node(7001), Node(7000), Node(7002), Node(7000), Node(7001), Guess,
        Node(7001), Node(7000)],
    &[Button(1), Type("cart:{ann}"), Type("home"), Type("home:{ann}"), Guess, Type("shop")],
    &[Guess, Node(7001), Node(7001), Node(7000), Node(7001), Node(7002), Node(7000)],
    &[Guess, Node(7001), Node(7001), ADD, Button(2), Node(7004), Node(7000)],
    &[Node(7004), Button(1), Guess, Node(7001), Node(7004), Node(7001), Button(1), Button(1),
        Button(2)],
    &[Node(7001), Button(1), Button(1), Button(2), Guess, Button(1), Button(1), Node(7004),
        Button(1), Button(1), Button(1), Button(1), Button(1)],
    &[Node(7000), Node(7000), Guess, Node(7000), Button(1), Node(7000), Node(7000), Node(7000),
        Node(7000)],
    &[Guess, ADD, Button(2), Node(7000), Node(7000), Button(1)],
    &[Onto(7003, 7001), Onto(7004, 7002), Onto(7005, 7000), Node(7000), Guess, Node(7000),
        Node(7000)],
];

pub struct Player {
    pub page: Page,
    device: InputDevice,
}

impl Player {
    async fn open(browser: &Browser, url: &str, device: InputDevice, theme: Theme) -> Player {
        Player::of(browser.open(url, device.screen(), theme).await, device).await
    }

    pub async fn of(page: Page, device: InputDevice) -> Player {
        if device == InputDevice::Touch {
            page.use_touch(device.screen()).await;
        }
        page.find(AT_REST).await;
        page.evaluate("pageClock.hold();").await;
        Player { page, device }
    }

    async fn press(&self, selector: &str) {
        self.page.find(selector).await;
        match self.device {
            InputDevice::Mouse => self.page.click(selector).await,
            InputDevice::Touch => self.page.tap(selector).await,
            InputDevice::Keyboard => {
                self.page.tab_to(selector).await;
                self.page.press(key::ENTER).await;
            }
        }
    }

    async fn drag(&self, from: &str, to: u16) {
        let (from, to) = (self.page.center_of(from).await, self.page.center_of(&node(to)).await);
        match self.device {
            InputDevice::Touch => self.page.swipe(from, to).await,
            _ => self.page.drag(from, to).await,
        }
    }

    /// Makes a gesture, and waits until the stage has shown its result.
    pub async fn make(&self, gesture: Gesture) {
        let state = "const { block, actions } = document.querySelector('main.level').dataset;";
        let before = self.page.evaluate(&format!("{state} return block + ' ' + actions;")).await;
        self.page.wait_until_stable().await;
        match gesture {
            Guess => self.press(".current .guess").await,
            Button(number) => self.press(&format!(".current button:nth-child({number})")).await,
            Type(text) => self.page.type_into("#primary", &format!("{text}{}", key::ENTER)).await,
            Node(port) => self.press(&node(port)).await,
            Slots(port) if self.device == InputDevice::Keyboard => self.press(&node(port)).await,
            Slots(port) => self.drag(".slot-drag .chip", port).await,
            Onto(port, other) => self.drag(&node(port), other).await,
        }
        let has_changed = format!("{state} return block + ' ' + actions !== {before} || null;");
        self.page.wait_for_value(&has_changed).await;
        self.page.tick_until_found(AT_REST).await;
    }

    pub async fn has_won(&self) -> bool {
        self.page.evaluate("return document.querySelector('#the-end') !== null;").await == true
    }
}

fn node(port: u16) -> String {
    format!("#stage .node[data-port='{port}']")
}

/// Audits every third level in its middle; `make conformance` audits all after every gesture.
async fn wins(levels: std::ops::Range<usize>, device: InputDevice) {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    for index in levels {
        let (id, way) = (BUILTIN_LEVELS[index].id, WAYS[index]);
        let theme = [Theme::Light, Theme::Dark][index % 2];
        let player = Player::open(&browser, &server.lesson(id), device, theme).await;
        for (number, &gesture) in way.iter().enumerate() {
            if player.has_won().await {
                break;
            }
            println!("{id}: {gesture:?}");
            player.make(gesture).await;
            if (index % 3 == 0 && number == way.len() / 2 - 1) || seeds::is_thorough() {
                player.page.wait_until_stable().await;
                assert_eq!(player.page.audit(id).await, Vec::<String>::new());
            }
        }
        assert!(player.has_won().await, "{id}");
        player.page.assert_fits().await;
        player.page.assert_clean().await;
    }
}

#[tokio::test]
async fn the_first_six_levels_are_won_by_mouse() {
    wins(0..6, InputDevice::Mouse).await;
}

#[tokio::test]
async fn the_last_six_levels_are_won_by_mouse() {
    wins(6..WAYS.len(), InputDevice::Mouse).await;
}

#[tokio::test]
async fn level_1_is_won_by_keyboard() {
    wins(0..1, InputDevice::Keyboard).await;
}

#[tokio::test]
async fn level_1_is_won_by_touch() {
    wins(0..1, InputDevice::Touch).await;
}

#[tokio::test]
async fn level_1_is_won_by_typing_the_commands() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let level = &BUILTIN_LEVELS[0];
    let url = server.lesson(level.id);
    let player = Player::open(&browser, &url, InputDevice::Mouse, Theme::Light).await;
    player.press("#terminal-button").await;
    let lesson = Lesson::parse(level.file, level.source).unwrap();
    for (count, written) in lesson.tasks().flat_map(|task| &task.solution).enumerate() {
        player.page.type_into("#terminal-line", &format!("{}{}", written.step, key::ENTER)).await;
        player.page.tick_until_found(&format!("{AT_REST}[data-actions='{}']", count + 1)).await;
    }
    assert!(player.has_won().await);
    player.page.assert_clean().await;
}

#[tokio::test]
async fn the_number_of_slots_is_chosen_by_keyboard_and_by_dragging_the_grip() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let url = server.lesson(BUILTIN_LEVELS[0].id);
    let player = Player::open(&browser, &url, InputDevice::Keyboard, Theme::Light).await;
    player.make(ADD).await;
    player.make(ADD).await;
    player.page.tab_to("#slot-grip").await;
    player.page.press(key::DOWN).await;
    player.page.wait_for_text(".slot-drag text", "5205 slots").await;
    let (x, y) = player.page.center_of("#slot-grip").await;
    player.page.drag((x, y), (x + 450.0, y)).await;
    player.page.wait_for_text(&node(7001), "Drop here: 8 keys").await;
    let player = Player { device: InputDevice::Mouse, ..player };
    player.make(Node(7001)).await;
    player.press("#undo").await;
    player.page.find("main.level[data-actions='2']").await;
}
