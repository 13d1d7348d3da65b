//! Pointer input: taps, swipes and mouse drags.
//!
//! Gestures go through Chromium's input pipeline, so the page gets the same events as from a real
//! device: touch events, then pointer events, then the click, each only if the target is not
//! covered.

use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use serde_json::{Value, json};

use super::page::{Page, Screen};

/// Longer than the time over which Chromium estimates the velocity of a finger.
const REST: Duration = Duration::from_millis(200);
/// Longer than the time within which Chromium takes a second tap as a double tap.
const TAP_GAP: Duration = Duration::from_secs(1);

/// The input device with which a test operates the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InputDevice {
    Mouse,
    /// Tab, arrow keys, Space and Enter only.
    Keyboard,
    Touch,
}

impl InputDevice {
    pub const ALL: [InputDevice; 3] =
        [InputDevice::Mouse, InputDevice::Keyboard, InputDevice::Touch];

    /// The typical screen for this input device.
    pub fn screen(self) -> Screen {
        match self {
            InputDevice::Mouse | InputDevice::Keyboard => Screen::DESKTOP,
            InputDevice::Touch => Screen::PHONE,
        }
    }
}

/// A position in the viewport, in CSS pixels.
pub type Point = (f64, f64);

/// The smallest target that WCAG 2.2 AA allows (2.5.8), in CSS pixels without zoom.
const TARGET_MIN: f64 = 24.0;
/// The number of move events in a swipe or a drag.
const MOVE_STEPS: u32 = 8;

impl Page {
    /// Enables touch emulation on a mobile screen of this size.
    pub async fn use_touch(&self, screen: Screen) {
        self.resize_as(screen, json!(true)).await;
        let wanted = json!({ "enabled": true, "maxTouchPoints": 1 });
        self.cdp("Emulation.setTouchEmulationEnabled", wanted).await;
    }

    /// Scrolls an element into view and taps its center. Panics if it is covered or too small.
    pub async fn tap(&self, selector: &str) {
        // On a slow machine a tap can become a long press, which opens the context menu; retry
        // then.
        let mut met = json!("contextmenu");
        while met == json!("contextmenu") {
            let point = self.tap_target(selector).await;
            self.evaluate(RECORD_TAP).await;
            let time = time_of_next_tap();
            self.touch_at("touchStart", Some(point), time).await;
            self.touch_at("touchEnd", None, time).await;
            met = self.evaluate("return window.tapped;").await;
        }
    }

    /// Swipes from one position to another.
    pub async fn swipe(&self, from: Point, to: Point) {
        self.evaluate(IGNORE_LONG_PRESS).await;
        self.touch("touchStart", Some(from)).await;
        for point in interpolate(from, to) {
            self.touch("touchMove", Some(point)).await;
            self.settle().await;
        }
        // The finger rests before it lifts. Chromium takes a tap after a fling only as its end.
        self.touch_at("touchEnd", None, SystemTime::now() + REST).await;
    }

    /// Drags with the left mouse button from one position to another.
    pub async fn drag(&self, from: Point, to: Point) {
        self.mouse("mouseMoved", from, 0).await;
        self.mouse("mousePressed", from, 1).await;
        self.settle().await;
        for point in interpolate(from, to) {
            self.mouse("mouseMoved", point, 1).await;
            self.settle().await;
        }
        self.mouse("mouseReleased", to, 0).await;
    }

    /// Clicks at a position.
    pub async fn click_at(&self, point: Point) {
        self.mouse("mousePressed", point, 1).await;
        self.mouse("mouseReleased", point, 0).await;
    }

    /// An element's bounding box: left, top, width and height.
    pub async fn bounding_box(&self, selector: &str) -> [f64; 4] {
        self.find(selector).await;
        let script = format!(
            "const box = document.querySelector({}).getBoundingClientRect();
            return [box.left, box.top, box.width, box.height];",
            json!(selector)
        );
        let found = self.evaluate(&script).await;
        [0, 1, 2, 3].map(|index| found[index].as_f64().expect("a box has four numbers"))
    }

    /// The center of an element.
    pub async fn center_of(&self, selector: &str) -> Point {
        let [left, top, width, height] = self.bounding_box(selector).await;
        (left + width / 2.0, top + height / 2.0)
    }

    /// Scrolls an element into view and returns its center. Panics if it is smaller than
    /// `TARGET_MIN` or covered by another element.
    async fn tap_target(&self, selector: &str) -> Point {
        self.reach(selector).await;
        let script =
            format!("const wanted = document.querySelector({});{HIT_TEST}", json!(selector));
        let reached = self.wait_for_value(&script).await;
        if let Some(problem) = reached["trouble"].as_str() {
            panic!("{selector} cannot be tapped: {problem}");
        }
        let number = |name: &str| reached[name].as_f64().expect("a box has numbers");
        let is_zoomed = self.evaluate("return innerWidth;").await == Screen::ZOOMED_PHONE.width;
        let zoom = if is_zoomed { 2.0 } else { 1.0 };
        let (width, height) = (zoom * number("width"), zoom * number("height"));
        assert!(
            width >= TARGET_MIN && height >= TARGET_MIN,
            "{selector} is too small for a finger: {width} x {height}"
        );
        (number("x"), number("y"))
    }

    async fn touch(&self, kind: &str, point: Option<Point>) {
        self.touch_at(kind, point, SystemTime::now()).await;
    }

    async fn touch_at(&self, kind: &str, point: Option<Point>, time: SystemTime) {
        let timestamp = time.duration_since(UNIX_EPOCH).expect("the clock is set").as_secs_f64();
        let points: Vec<Value> = point.iter().map(|(x, y)| json!({ "x": x, "y": y })).collect();
        let params = json!({ "type": kind, "touchPoints": points, "timestamp": timestamp });
        self.cdp("Input.dispatchTouchEvent", params).await;
    }

    async fn mouse(&self, kind: &str, (x, y): Point, buttons: u8) {
        let params = json!({
            "type": kind, "x": x, "y": y, "buttons": buttons, "button": "left", "clickCount": 1,
        });
        self.cdp("Input.dispatchMouseEvent", params).await;
    }
}

/// A timestamp that is at least [`TAP_GAP`] after that of the last tap. A test taps faster than a
/// person, and a control with `data-once` ignores a double tap.
fn time_of_next_tap() -> SystemTime {
    static TAPS: AtomicU32 = AtomicU32::new(0);
    SystemTime::now() + TAP_GAP * TAPS.fetch_add(1, Ordering::Relaxed)
}

/// JavaScript that keeps a touch alive if a busy machine turns its start into a long press.
const IGNORE_LONG_PRESS: &str = "
    for (const kind of ['contextmenu', 'selectstart']) {
        addEventListener(kind, (event) => event.preventDefault(), true);
    }
    return pageClock.settle();";

/// JavaScript that records whether the next touch causes a `click` or a `contextmenu` event.
const RECORD_TAP: &str = "
    window.tapped = new Promise((hear) => {
        const once = { capture: true, once: true };
        for (const kind of ['click', 'contextmenu']) addEventListener(kind, () => hear(kind), once);
    });";

/// JavaScript that hit-tests the center of `wanted`. A label counts as part of its field, since
/// tapping either has the same effect.
const HIT_TEST: &str = "
    if (!wanted) return null;
    wanted.scrollIntoView({ block: 'center', inline: 'nearest', behavior: 'instant' });
    const whole = wanted.closest('label') ?? wanted;
    const box = whole.getBoundingClientRect();
    const [x, y] = [box.left + box.width / 2, box.top + box.height / 2];
    const met = document.elementFromPoint(x, y);
    const isIt = met && (whole.contains(met) || met.contains(whole) && met.closest('label'));
    if (isIt) return { x, y, width: box.width, height: box.height };
    const who = met ? `${met.tagName} ${met.id} ${met.getAttribute('class')}` : 'nothing';
    return { trouble: `at ${x}, ${y} there is ${who}` };";

/// The intermediate positions on a straight line.
fn interpolate(from: Point, to: Point) -> impl Iterator<Item = Point> {
    (1..=MOVE_STEPS).map(move |stop| {
        let part = f64::from(stop) / f64::from(MOVE_STEPS);
        (from.0 + (to.0 - from.0) * part, from.1 + (to.1 - from.1) * part)
    })
}
