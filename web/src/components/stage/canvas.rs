//! The canvas above the stage, on which messages move.
//!
//! Moving SVG elements would lay the picture out anew in every frame, so dots are painted. Frames
//! are requested only while something moves.

use std::cell::{Cell, RefCell};
use std::f64::consts::TAU;
use std::rc::Rc;

use gloo::utils::window;
use hashslot_stage::geometry::Size;
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::Closure;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};
use yew::prelude::*;

use super::sprites::{SPRITES_MAX, Sprite};

/// The animation state, shared by clones. The stage adds sprites and the canvas paints them.
#[derive(Clone, Default)]
pub struct Animator(Rc<AnimatorState>);

/// A `requestAnimationFrame` callback.
type OnFrame = Closure<dyn FnMut(f64)>;

#[derive(Default)]
struct AnimatorState {
    sprites: RefCell<Vec<Sprite>>,
    canvas: RefCell<Option<HtmlCanvasElement>>,
    /// The `color` of the canvas, read when dots are added.
    colour: RefCell<Option<String>>,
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

    /// Adds sprites to the animation, dropping the oldest beyond `SPRITES_MAX`.
    pub fn add(&self, sprites: Vec<Sprite>) {
        if sprites.is_empty() {
            return;
        }
        *self.0.colour.borrow_mut() = None;
        let mut all = self.0.sprites.borrow_mut();
        all.extend(sprites);
        let over = all.len().saturating_sub(SPRITES_MAX);
        all.drain(..over);
        drop(all);
        self.0.request_frame();
    }

    /// Removes all sprites.
    pub fn clear(&self) {
        self.0.sprites.borrow_mut().clear();
        self.0.request_frame();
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
        let mut sprites = self.sprites.borrow_mut();
        sprites.retain(|sprite| !sprite.is_over(now_ms));
        clear(&context, canvas);
        if sprites.is_empty() {
            return;
        }
        let mut colour = self.colour.borrow_mut();
        context.set_fill_style_str(
            colour.get_or_insert_with(|| colour_of(canvas).unwrap_or_default()),
        );
        let scale = window().device_pixel_ratio().clamp(1.0, 3.0);
        for (place, opacity) in sprites.iter().filter_map(|sprite| sprite.at(now_ms)) {
            context.set_global_alpha(opacity);
            context.begin_path();
            // It fails only for a negative radius.
            context.arc(place.x * scale, place.y * scale, 3.0 * scale, 0.0, TAU).ok();
            context.fill();
        }
        drop(sprites);
        self.request_frame();
    }
}

fn clear(context: &CanvasRenderingContext2d, canvas: &HtmlCanvasElement) {
    context.clear_rect(0.0, 0.0, f64::from(canvas.width()), f64::from(canvas.height()));
}

fn colour_of(canvas: &HtmlCanvasElement) -> Option<String> {
    window().get_computed_style(canvas).ok()??.get_property_value("color").ok()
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
