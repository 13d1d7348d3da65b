//! The canvas behind the picture, on which messages and customers move.
//!
//! Moving SVG elements would lay the picture out anew in every frame, so dots are painted. Frames
//! are requested only while something moves.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::f64::consts::TAU;
use std::rc::Rc;

use gloo::utils::window;
use hashslot_base::SimDuration;
use hashslot_stage::Lane;
use hashslot_stage::geometry::{Point, Size};
use hashslot_view::shop::Outcome;
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::Closure;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};
use yew::prelude::*;

use super::sprites::{self, LOOP_MS, MESSAGES_MAX, Mark, Sprite};

/// The usual time between two view states while time flows.
const UPDATE_MS: f64 = 100.0;
/// How long a colour is cached. The theme can change at any time.
const COLOURS_MS: f64 = 500.0;

/// The animation state, shared by clones. The stage adds sprites and the canvas paints them.
#[derive(Clone, Default)]
pub struct Animator(Rc<AnimatorState>);

/// A `requestAnimationFrame` callback.
type OnFrame = Closure<dyn FnMut(f64)>;

#[derive(Default)]
struct AnimatorState {
    messages: RefCell<Vec<Sprite>>,
    customers: RefCell<Vec<Sprite>>,
    /// The time at which the customers stop repeating.
    loop_end_ms: Cell<f64>,
    canvas: RefCell<Option<HtmlCanvasElement>>,
    /// The values of the colour tokens in use.
    colours: RefCell<BTreeMap<&'static str, String>>,
    colours_expire_ms: Cell<f64>,
    frame: Cell<Option<i32>>,
    on_frame: RefCell<Option<OnFrame>>,
}

impl PartialEq for Animator {
    fn eq(&self, other: &Animator) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Animator {
    /// The current time on the clock of animation frames (`performance.now()`), in ms.
    pub fn now_ms() -> f64 {
        window().performance().map_or(0.0, |performance| performance.now())
    }

    /// Adds messages to the animation, dropping the oldest beyond `MESSAGES_MAX`.
    pub fn add_messages(&self, sprites: Vec<Sprite>) {
        if sprites.is_empty() {
            return;
        }
        let mut all = self.0.messages.borrow_mut();
        all.extend(sprites);
        let over = all.len().saturating_sub(MESSAGES_MAX);
        all.drain(..over);
        self.0.request_frame();
    }

    pub fn clear_messages(&self) {
        self.0.messages.borrow_mut().clear();
        self.0.request_frame();
    }

    /// Replaces the customers who have not set out yet with the requests in `lanes`, which cover
    /// `window`. Those under way go on only if the run `is_continued`, and their lane is in place.
    pub fn set_customers(&self, lanes: &[Lane], window: SimDuration, is_continued: bool) {
        let (now_ms, mut all) = (Animator::now_ms(), self.0.customers.borrow_mut());
        let before = std::mem::take(&mut *all);
        for lane in lanes {
            let own = || before.iter().filter(|sprite| is_continued && sprite.is_in(lane));
            let from_ms = if own().next().is_some() { now_ms } else { f64::MIN };
            let mut queue =
                Vec::from_iter(own().filter(|sprite| sprite.start_ms < now_ms).cloned());
            let next = sprites::customers(lane, window, now_ms, UPDATE_MS).into_iter();
            queue.extend(next.filter(|sprite| sprite.start_ms >= from_ms));
            sprites::thin_out(&mut queue, lane);
            all.extend(queue);
        }
        self.0.loop_end_ms.set(now_ms + LOOP_MS);
        if !(all.is_empty() && before.is_empty()) {
            self.0.request_frame();
        }
    }

    fn attach(&self, canvas: Option<HtmlCanvasElement>) {
        *self.0.canvas.borrow_mut() = canvas;
        let scene = Rc::downgrade(&self.0);
        let on_frame = Closure::new(move |now_ms: f64| {
            if let Some(scene) = scene.upgrade() {
                scene.frame.set(None);
                scene.paint(now_ms);
            }
        });
        *self.0.on_frame.borrow_mut() = Some(on_frame);
        self.0.request_frame();
    }

    fn detach(&self) {
        if let Some(frame) = self.0.frame.take() {
            // A frame that is cancelled too late does no harm.
            window().cancel_animation_frame(frame).ok();
        }
        *self.0.on_frame.borrow_mut() = None;
        *self.0.canvas.borrow_mut() = None;
    }
}

impl AnimatorState {
    fn request_frame(&self) {
        if self.frame.get().is_some() {
            return;
        }
        if let Some(on_frame) = &*self.on_frame.borrow() {
            let function = on_frame.as_ref().unchecked_ref();
            self.frame.set(window().request_animation_frame(function).ok());
        }
    }

    fn paint(&self, now_ms: f64) {
        let canvas = self.canvas.borrow();
        let Some(canvas) = &*canvas else { return };
        let context = canvas.get_context("2d").ok().flatten();
        let Some(context) = context.and_then(|context| context.dyn_into().ok()) else { return };
        let context: CanvasRenderingContext2d = context;
        let (mut messages, mut customers) =
            (self.messages.borrow_mut(), self.customers.borrow_mut());
        messages.retain(|sprite| !sprite.is_over(now_ms));
        customers.retain(|sprite| !sprite.is_over(now_ms) && now_ms < self.loop_end_ms.get());
        // The style sheet hides the picture's still marks by this attribute.
        canvas.toggle_attribute_with_force("data-flowing", !customers.is_empty()).ok();
        context.clear_rect(0.0, 0.0, f64::from(canvas.width()), f64::from(canvas.height()));
        if messages.is_empty() && customers.is_empty() {
            return;
        }
        let mut colours = self.colours.borrow_mut();
        if now_ms >= self.colours_expire_ms.get() {
            colours.clear();
            self.colours_expire_ms.set(now_ms + COLOURS_MS);
        }
        let scale = window().device_pixel_ratio().clamp(1.0, 3.0);
        context.save();
        context.scale(scale, scale).ok();
        context.set_line_cap("round");
        context.set_line_width(1.6);
        let mut colour = |token| {
            let value = || colour_of(canvas, token).unwrap_or_default();
            colours.entry(token).or_insert_with(value).clone()
        };
        context.set_stroke_style_str(&colour("--on"));

        let mut current = "";
        for sprite in messages.iter().chain(customers.iter()) {
            let Some((mark, place, opacity)) = sprite.at(now_ms) else { continue };
            let token = colour_token(mark);
            if std::mem::replace(&mut current, token) != token {
                context.set_fill_style_str(&colour(token));
            }
            context.set_global_alpha(opacity);
            paint_mark(&context, mark, place);
        }
        context.restore();
        self.request_frame();
    }
}

/// Paints a square for a tile, or a disc. That of an answer has a tick, a dash or an X.
fn paint_mark(context: &CanvasRenderingContext2d, mark: Mark, Point { x, y }: Point) {
    let (radius, strokes): (f64, &[[f64; 4]]) = match mark {
        Mark::Tile { radius, .. } => {
            return context.fill_rect(x - radius, y - radius, 2.0 * radius, 2.0 * radius);
        }
        Mark::Message => (2.0, &[]),
        Mark::Answer { outcome: Outcome::Sold, radius } => {
            (radius, &[[-0.5, 0.0, -0.15, 0.35], [-0.15, 0.35, 0.5, -0.35]])
        }
        Mark::Answer { outcome: Outcome::Unconfirmed, radius } => {
            (radius, &[[-0.5, 0.0, 0.5, 0.0]])
        }
        Mark::Answer { outcome: Outcome::TurnedAway, radius } => {
            (radius, &[[-0.4, -0.4, 0.4, 0.4], [0.4, -0.4, -0.4, 0.4]])
        }
    };

    context.begin_path();
    // It fails only for a negative radius.
    context.arc(x, y, radius + 1.0, 0.0, TAU).ok();
    context.fill();

    context.begin_path();
    for [from_x, from_y, to_x, to_y] in strokes {
        context.move_to(x + from_x * radius, y + from_y * radius);
        context.line_to(x + to_x * radius, y + to_y * radius);
    }
    context.stroke();
}

/// The custom property of `tokens.css` that has a mark's colour.
fn colour_token(mark: Mark) -> &'static str {
    const SHARDS: [&str; 8] = [
        "--shard-a",
        "--shard-b",
        "--shard-c",
        "--shard-d",
        "--shard-e",
        "--shard-f",
        "--shard-g",
        "--shard-h",
    ];
    match mark {
        Mark::Answer { outcome: Outcome::Sold, .. } => "--ok",
        Mark::Answer { outcome: Outcome::TurnedAway, .. } => "--fail",
        Mark::Answer { outcome: Outcome::Unconfirmed, .. } => "--pfail",
        Mark::Tile { hue: Some(hue), .. } => SHARDS[usize::from(hue) % SHARDS.len()],
        Mark::Tile { hue: None, .. } | Mark::Message => "--line",
    }
}

fn colour_of(canvas: &HtmlCanvasElement, token: &str) -> Option<String> {
    let value = window().get_computed_style(canvas).ok()??.get_property_value(token).ok()?;
    Some(value.trim().to_owned())
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub sky: Animator,
    pub size: Size,
}

#[component]
pub fn Canvas(props: &Props) -> Html {
    let canvas = use_node_ref();
    {
        let canvas = canvas.clone();
        use_effect_with(props.sky.clone(), move |sky| {
            sky.attach(canvas.cast());
            let sky = sky.clone();
            move || sky.detach()
        });
    }
    let scale = window().device_pixel_ratio().clamp(1.0, 3.0);
    let (width, height) = (props.size.width * scale, props.size.height * scale);
    html! {
        <canvas ref={canvas} aria-hidden="true" width={format!("{width:.0}")}
            height={format!("{height:.0}")} />
    }
}
