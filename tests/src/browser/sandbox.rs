//! A user of the sandbox, who works with one input device.

use serde_json::Value;

use super::input::InputDevice;
use super::keyboard::key;
use super::page::{Page, Theme};
use super::{Browser, FileServer};

/// JavaScript that chooses the tenfold speed.
const SPEED_UP: &str = "const list = document.querySelector('#pace');
    list.value = '10 times';
    list.dispatchEvent(new Event('change', { bubbles: true }));";
/// JavaScript that presses Full speed if redis-cli is working, and tells whether the nodes agree.
const FINISH: &str = "document.querySelector('#rush')?.click();
    return document.querySelector('#work:is([data-state=settled], [data-state=none])');";
const STEPS: &str =
    "return [...document.querySelectorAll('#terminal-log .entered')].map((it) => it.textContent);";

/// A page with the sandbox, and the device that operates it. Simulated time passes only when the
/// test advances the manual clock.
pub struct SandboxUser {
    pub page: Page,
    device: InputDevice,
}

impl SandboxUser {
    /// Starts a new sandbox, which has no customers.
    pub async fn enter(browser: &Browser, server: &FileServer, device: InputDevice) -> SandboxUser {
        let user = SandboxUser::first_visit(browser, server, device).await;
        user.press("#new").await;
        user.fill(&[]).await;
        user.page.find("#undo[aria-disabled=true]").await;
        user
    }

    /// Goes from the course page to the sandbox.
    pub async fn first_visit(browser: &Browser, server: &FileServer, device: InputDevice) -> Self {
        let address = format!("{}lessons.html", server.url);
        let page = browser.open(&address, device.screen(), Theme::Light).await;
        if device == InputDevice::Touch {
            page.use_touch(device.screen()).await;
        }
        page.load_with_manual_clock().await;
        let user = SandboxUser { page, device };
        user.press("nav [href$='#sandbox']").await;
        user.page.find("#traffic-switch[aria-checked=true]").await;
        user
    }

    /// Activates a button, a link or a node.
    pub async fn press(&self, selector: &str) {
        self.page.find(&format!("{selector}:not([aria-disabled=true])")).await;
        match self.device {
            InputDevice::Mouse => self.page.click(selector).await,
            InputDevice::Touch => self.page.tap(selector).await,
            InputDevice::Keyboard => {
                self.focus(selector).await;
                self.page.press(key::ENTER).await;
            }
        }
    }

    async fn focus(&self, selector: &str) {
        const PRESSES_MAX: usize = 150;
        let next = if selector.contains("menuitem") { key::DOWN } else { key::TAB };
        for _ in 0..PRESSES_MAX {
            if self.page.has_focus(selector).await {
                return self.page.assert_focus_visible().await;
            }
            self.page.press_at_once(next).await;
        }
        panic!("{selector} cannot be reached by the keyboard");
    }

    /// Chooses items from the menu of a node, one for each level.
    pub async fn choose(&self, port: u16, items: &[&str]) {
        self.press(&format!("#stage .node[data-port='{port}']")).await;
        for item in items {
            let mut place = self.place_in_menu(item).await;
            if place.is_none() {
                self.press("[role=menuitem]:last-child").await;
                self.page.wait_for_text(".stage-menu h3", "More about").await;
                place = self.place_in_menu(item).await;
            }
            let place = place.unwrap_or_else(|| panic!("no menu has {item}"));
            self.press(&format!("[role=menuitem]:nth-child({place})")).await;
        }
    }

    /// The 1-based position of an item in the open menu.
    async fn place_in_menu(&self, item: &str) -> Option<u64> {
        self.page.settle().await;
        self.page.find("[role=menuitem]").await;
        let script = format!(
            "return [...document.querySelectorAll('[role=menuitem]')]
                .findIndex((it) => it.textContent === {item:?}) + 1 || null;"
        );
        self.page.evaluate(&script).await.as_u64()
    }

    /// Types into fields of the open form, and submits it. A list selects what is typed.
    pub async fn fill(&self, answers: &[(&str, &str)]) {
        const BACKSPACE: &str = "\u{e003}";
        const END: &str = "\u{e010}";
        for (name, value) in answers {
            let selector = format!("#field-{name}");
            let is_list =
                self.page.find(&selector).await.tag_name().await.is_ok_and(|it| it == "select");
            let erase =
                if is_list { String::new() } else { format!("{END}{}", BACKSPACE.repeat(24)) };
            if self.device == InputDevice::Keyboard {
                self.focus(&selector).await;
            }
            self.page.type_into(&selector, &format!("{erase}{value}")).await;
            let script =
                format!("return document.querySelector({selector:?}).value === {value:?} || null;");
            self.page.wait_for_value(&script).await;
        }
        self.press("#sandbox-form .primary").await;
    }

    /// The commands that the page has printed.
    pub async fn commands(&self) -> Vec<String> {
        self.page.settle().await;
        serde_json::from_value(self.page.evaluate(STEPS).await).expect("a list of texts")
    }

    /// Performs a gesture, and waits until its command has been printed and the nodes agree.
    pub async fn act(&self, gesture: impl Future<Output = ()>) {
        let count = self.commands().await.len();
        gesture.await;
        self.page.find(&format!("#terminal-log > :nth-child({} of .entered)", count + 1)).await;
        self.page.tick().await;
        self.page.tick_until(FINISH).await;

        // Like the real one, redis-cli always warns of replicas on the host of their master.
        let errors = self.page.evaluate(
            "return [...document.querySelectorAll('#terminal-log .error')]
                .map((line) => line.textContent).find((text) => !text.includes('same host'));",
        );
        assert_eq!(errors.await, Value::Null, "after {:#?}", self.commands().await);
    }

    /// Lets each tick pass a simulated second.
    pub async fn speed_up(&self) {
        self.page.press("?").await;
        self.page.find("#pace").await;
        self.page.evaluate(SPEED_UP).await;
        self.page.escape().await;
    }

    /// Moves slots with the form of a master's menu.
    pub async fn move_slots(&self, source: u16, target: &str, count: &str) {
        self.choose(source, &["Move slots ..."]).await;
        self.fill(&[("to", target), ("count", count)]).await;
    }

    /// Drags the slots at the left end of the bar to a master.
    pub async fn drag_slots(&self, target: u16) {
        let [left, top, width, height] = self.page.bounding_box("#slot-handle").await;
        let from = (left + width * 0.05, top + height / 2.0);
        let to = self.page.center_of(&format!("#stage .node[data-port='{target}']")).await;
        match self.device {
            InputDevice::Touch => self.page.swipe(from, to).await,
            InputDevice::Mouse | InputDevice::Keyboard => self.page.drag(from, to).await,
        }
    }

    /// Goes from no node to nine, balances the slots under traffic, fails over, and shrinks to six.
    pub async fn grow_and_shrink(&self) {
        self.press("#new").await;
        self.fill(&[("shape", "Empty nodes"), ("nodes", "0")]).await;
        self.page.wait_for_text("#next-step", "at least three nodes").await;
        self.speed_up().await;
        for _ in 0..6 {
            self.act(self.press("#add-node")).await;
        }
        self.press("#create").await;
        self.act(self.fill(&[])).await;
        self.act(self.press("#traffic-switch")).await;
        self.act(self.press("#add-node")).await;
        for _ in 0..2 {
            self.act(self.choose(7006, &["Add a replica"])).await;
        }
        self.act(self.press("#balance")).await;
        self.page.wait_for_text("#stage .node[data-port='7006']", "4096 slots").await;
        self.act(self.choose(7007, &["Fail over"])).await;
        self.page.tick_until_found("#stage .node[data-port='7007'][data-role=master]").await;
        self.page.tick_until_found("#work[data-state=settled]").await;
        match self.device {
            InputDevice::Keyboard => self.act(self.move_slots(7007, "7000", "800")).await,
            InputDevice::Mouse | InputDevice::Touch => self.act(self.drag_slots(7000)).await,
        }
        self.act(self.move_slots(7007, "7001", "1500")).await;
        self.act(self.move_slots(7007, "7002", "4096")).await;

        // A removed node answers CLUSTERDOWN, so the shop must first learn from a MOVED that the
        // last slots have left. Each tick is a second of traffic.
        for _ in 0..10 {
            self.page.tick().await;
        }
        for node in [7008, 7007, 7006] {
            self.act(self.choose(node, &["Remove from the cluster"])).await;
            self.act(self.choose(node, &["Shut down and take away"])).await;
        }
    }

    /// What the stage says about roles and slots, as sorted phrases: `7000 is a master`, `7003 is
    /// a replica of 7000`, `Slots 0-5460 belong to 7000`.
    pub async fn cluster(&self) -> Vec<String> {
        let script = r"const label = (it) => it.ariaDescription ?? it.ariaLabel;
            const role = (it) =>
                `${it.dataset.port} is ${label(it).match(/a master|a replica of \d+/)}`;
            const slots = label(document.querySelector('#stage')).match(/Slots \S+ belong to \d+/g);
            return [...[...document.querySelectorAll('#stage .node')].map(role), ...slots].sort();";
        serde_json::from_value(self.page.evaluate(script).await).expect("a list of texts")
    }
}
