//! A player of levels, and the gestures that the solutions in a level's file stand for.

use hashslot_lab::BUILTIN_LEVELS;
use hashslot_lesson::format::{Gesture as Kind, Lesson, Move, Object, Play, Task};
use hashslot_lesson::task::ChallengeRequest;
use hashslot_lesson::{Observation, RunnerRequest};
use hashslot_tests::browser::{Browser, InputDevice, Page, Screen, Theme, key};

use Gesture::*;

pub const AT_REST: &str = "main.unit[data-playing=false]";
const ITEMS_MAX: usize = 20;
/// JavaScript that returns the servers with their roles and machines, the corners of their cards,
/// and those controls of the next action that a click would not hit.
const PICTURE: &str = r"const all = (selector) => [...document.querySelectorAll(selector)];
    const cards = all('#stage .node');
    const role = (card) =>
        (card.ariaDescription ?? card.ariaLabel).match(/a master|a replica of \d+/)?.[0];
    const cluster = [
        !!document.querySelector('.challenge'),
        cards.map((card) => [card.dataset.port, role(card)]).sort(),
        document.querySelector('#stage').ariaLabel.match(/\S+ belong to \d+|\d+ runs on \S+/g),
    ];
    const stage = document.querySelector('.stage').getBoundingClientRect();
    const corner = (card) => {
        const { left, top } = card.querySelector('rect, path').getBoundingClientRect();
        return [card.dataset.port, Math.round(left), Math.round(top - stage.top)];
    };
    const isHidden = (control) => {
        const { left, top, width, height } = control.getBoundingClientRect();
        const isCut = control.matches('#open-shop, #finish') && top + height > innerHeight;
        const hit = document.elementFromPoint(left + width / 2, top + height / 2);
        return isCut || !control.contains(hit);
    };
    const next = all(`.level :is(#primary, #begin, #open-shop, #finish, .guess, .open .task p),
        #terminal-line`);
    // On a phone, feedback takes the place of the instruction, and output that of the text.
    const hasReply = !!document.querySelector('.paged .advice p, .paged .with-output');
    const isDue = (control) => !(hasReply && control.closest('.text'));
    const hidden = next.filter(isDue).filter(isHidden).map((control) => control.outerHTML);
    return { cluster, places: cards.map(corner).sort(), hidden };";

#[derive(Clone, Debug)]
pub enum Gesture {
    /// Presses the element with this selector.
    Press(String),
    /// Fills in the field of the current task.
    Type(String),
    /// Enters a line in the terminal.
    Enter(String),
    /// Chooses the item with this index in the menu of a node.
    Menu(u16, usize),
    /// Presses the power switch of a node. The keyboard chooses this item of the node's menu.
    Switch(u16, usize),
    /// Cuts the cable from a node to a peer, or chooses this item of the node's menu.
    Cable(u16, u16, usize),
    /// Like `Menu`, and then enters a number of slots.
    Reshard(u16, usize, u32),
    /// Drags the selected slots to a node.
    Slots(u16),
}

pub fn press(selector: &str) -> Gesture {
    Press(selector.to_owned())
}

/// The selector of the place at which a click cuts or joins the cable between two nodes.
pub fn scissors(one: u16, other: u16) -> String {
    format!("#stage [data-link='{} {}'] :is(.scissors, .joiner)", one.min(other), one.max(other))
}

/// The gestures that take the built-in level with this index to three stars.
pub fn way(index: usize) -> Vec<Gesture> {
    let level = &BUILTIN_LEVELS[index];
    let mut twin =
        hashslot_lesson::Player::new(Lesson::parse(level.file, level.source).unwrap().into());
    let mut way = Vec::new();
    loop {
        if matches!(twin.next(), RunnerRequest::Quiz { .. }) {
            way.push(press(".current .guess"));
            twin.answer(Observation::ChosenAll(vec![0])).unwrap();
        }
        let (Some(task), block) = (twin.task().cloned(), twin.block()) else {
            twin.answer(Observation::Seen).unwrap();
            continue;
        };
        if task.challenge().is_some() {
            way.push(press("#begin"));
            twin.request(ChallengeRequest::Begin).unwrap();
        }
        for written in &task.moves {
            if twin.block() == block {
                way.push(gesture_of(&written.what, &task, &twin));
                twin.play_move(&written.what).unwrap();
            }
        }
        if let Some(state) = twin.challenge() {
            way.extend(state.result.is_none().then(|| press("#open-shop, #finish")));
            return way;
        }
    }
}

pub fn gesture_of(what: &Move, task: &Task, twin: &hashslot_lesson::Player) -> Gesture {
    let (offers, steps) = (twin.offers(), twin.steps_of(what));
    let slots = |what: &Move| match what {
        Move::Gesture(Play { node, object: Object::Slots { target, .. }, .. }) => {
            node.zip(Some(*target))
        }
        _ => None,
    };
    match what {
        Move::Typed(_) | Move::Lines(_) => panic!("no solution of a level has such a move"),
        Move::Choose { name, option } => Press(format!("input[name={name}][value='{option}']")),
        Move::Press { text, .. } if !text.is_empty() => Type(text.clone()),
        Move::Press { label, .. } => {
            let after = task.controls.iter().rev().position(|button| button.label == *label);
            let place = after.unwrap() + 1;
            Press(format!(".level .choices button:nth-last-child({place} of :not(#type-command))"))
        }
        Move::Gesture(play) => {
            let is_it = |offer: &hashslot_lesson::task::Offer| match slots(what) {
                Some(pair) => slots(&offer.what) == Some(pair),
                None => Some(&offer.steps) == steps.as_ref(),
            };
            let offer = offers.iter().find(|offer| is_it(offer));
            let Some(node) = offer.unwrap_or_else(|| panic!("`{what}` is not offered")).node else {
                return Press(format!(".level [data-gesture='{}']", play.gesture));
            };
            let mut items: Vec<_> =
                offers.iter().filter(|offer| offer.node == Some(node)).collect();
            items.dedup_by(|one, other| {
                slots(&one.what).is_some_and(|pair| slots(&other.what) == Some(pair))
            });
            let item = items.into_iter().position(is_it).unwrap();
            match play.object {
                Object::Slots { target, .. } if task.challenge().is_none() => {
                    Slots(target.number())
                }
                Object::Slots { count, .. } => Reshard(node.number(), item, count),
                Object::Peer(peer) => Cable(node.number(), peer.number(), item),
                _ if matches!(play.gesture, Kind::Stop | Kind::Start) => {
                    Switch(node.number(), item)
                }
                _ => Menu(node.number(), item),
            }
        }
        Move::Step(_) | Move::Broadcast(_) => Enter(what.to_string()),
    }
}

pub struct Player {
    pub page: Page,
    pub device: InputDevice,
}

impl Player {
    pub async fn open(browser: &Browser, url: &str, device: InputDevice, theme: Theme) -> Player {
        Player::of(browser.open(url, device.screen(), theme).await, device).await
    }

    pub async fn of(page: Page, device: InputDevice) -> Player {
        Player::on(page, device, device.screen()).await
    }

    pub async fn on(page: Page, device: InputDevice, screen: Screen) -> Player {
        if device == InputDevice::Touch {
            page.use_touch(screen).await;
        }
        page.find(AT_REST).await;
        page.evaluate("pageClock.hold();").await;
        Player { page, device }
    }

    pub async fn press(&self, selector: &str) {
        self.page.find(selector).await;
        match self.device {
            InputDevice::Mouse => self.page.click(selector).await,
            InputDevice::Touch => self.page.tap(selector).await,
            InputDevice::Keyboard => {
                // After a gesture on the stage, the buttons of the task come before the focus.
                let is_behind = format!(
                    "const position = document.activeElement
                        .compareDocumentPosition(document.querySelector({selector:?}));
                    return position === Node.DOCUMENT_POSITION_PRECEDING;"
                );
                if self.page.evaluate(&is_behind).await == true {
                    self.page.tab_back_to(selector).await;
                } else {
                    self.page.tab_to(selector).await;
                }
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

    async fn choose(&self, port: u16, item: usize) {
        self.press(&node(port)).await;
        self.page.settle().await;

        // The press may have hit the button that names the node's only move.
        if self.has(".stage-menu").await {
            self.pick(&format!("[role=menuitem]:nth-child({})", item + 1)).await;
        }
    }

    /// Presses `target` in the picture. The keyboard takes the menu, which also has the cables that
    /// are not drawn.
    async fn press_or_choose(&self, target: &str, port: u16, item: usize) {
        if self.device == InputDevice::Keyboard || !self.has(target).await {
            return self.choose(port, item).await;
        }
        self.press(target).await;
    }

    /// Presses an item of the open menu, in which the arrow keys move the focus.
    async fn pick(&self, item: &str) {
        self.page.find(item).await;
        if self.device != InputDevice::Keyboard {
            return self.press(item).await;
        }
        for _ in 0..ITEMS_MAX {
            if self.page.has_focus(item).await {
                return self.page.press(key::ENTER).await;
            }
            self.page.press(key::DOWN).await;
        }
        panic!("the arrow keys do not reach {item}");
    }

    /// Makes a gesture, and skips to its result.
    pub async fn make(&self, gesture: &Gesture) {
        self.begin(gesture).await;
        self.page.evaluate("document.querySelector('#skip')?.click();").await;
        self.page.find(AT_REST).await;
    }

    /// Like [`Player::make`], and checks that the cards stay in their places, that no text is
    /// scrolled past, and that the next action is in view.
    pub async fn make_in_place(&self, gesture: &Gesture) {
        self.page.wait_until_stable().await;
        self.page.read_on().await;
        let before = self.page.evaluate(PICTURE).await;
        self.make(gesture).await;
        self.page.wait_until_stable().await;
        self.page.read_on().await;
        let after = self.page.evaluate(PICTURE).await;
        if before["cluster"] == after["cluster"] {
            assert_eq!(before["places"], after["places"], "a card has moved after {gesture:?}");
        }
        assert_eq!(after["hidden"], serde_json::json!([]), "not in view after {gesture:?}");
    }

    /// Makes a gesture, and waits until the level has taken it.
    pub async fn begin(&self, gesture: &Gesture) {
        let state = "const { open, actions, phase } = document.querySelector('main.unit').dataset;
            const chosen = [...document.querySelectorAll('.decision :checked')];
            const state = [open, actions, phase, chosen.map(({ value }) => value)].join();";
        let before = self.page.evaluate(&format!("{state} return state;")).await;
        self.page.wait_until_stable().await;
        let line = |text: &str| format!("{text}{}", key::ENTER);
        match gesture {
            Press(selector) => self.press(selector).await,
            Type(text) => {
                self.page.evaluate("document.querySelector('#primary').value = '';").await;
                self.page.type_into("#primary", &line(text)).await;
            }
            Enter(text) => {
                if !self.has("#terminal-line").await {
                    self.press("#terminal-button").await;
                }
                self.page.type_into("#terminal-line", &line(text)).await;
            }
            Menu(port, item) => self.choose(*port, *item).await,
            Switch(port, item) => self.press_or_choose(&switch(*port), *port, *item).await,
            Cable(port, peer, item) => {
                self.press_or_choose(&scissors(*port, *peer), *port, *item).await;
            }
            Reshard(port, item, count) => {
                self.choose(*port, *item).await;
                self.pick("[role=menuitem]:last-child").await;
                self.page.find("#field-count:focus").await;
                self.page.evaluate("document.querySelector('#field-count').value = '';").await;
                self.page.type_into("#field-count", &line(&count.to_string())).await;
            }
            Slots(port) if self.device == InputDevice::Keyboard => self.choose(*port, 0).await,
            Slots(port) => self.drag(".slot-drag .chip", *port).await,
        }
        self.page.wait_for_value(&format!("{state} return state !== {before} || null;")).await;
        self.page.settle().await;
    }

    pub async fn has(&self, selector: &str) -> bool {
        self.page.evaluate(&format!("return !!document.querySelector({selector:?});")).await == true
    }

    pub async fn has_won(&self) -> bool {
        self.has("#result[data-stars='3']").await
    }
}

pub fn node(port: u16) -> String {
    format!("#stage .node[data-port='{port}']")
}

pub fn switch(port: u16) -> String {
    format!("#stage .power[data-from='{port}']")
}
