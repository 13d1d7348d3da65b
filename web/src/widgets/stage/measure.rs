//! Tracks the size of the stage, so that one SVG unit is one CSS pixel, unless it is scaled.

use hashslot_stage::geometry::{Point, Size};
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::Closure;
use web_sys::{Element, FocusOptions, HtmlElement, ResizeObserver};
use yew::prelude::*;

/// Hook: the size of an element, updated on resize; `None` until it has been measured.
#[hook]
pub fn use_size(node: &NodeRef) -> Option<Size> {
    let node = node.clone();
    use_size_of((), move || node.cast())
}

/// Hook: like [`use_size`], for the element that `find` returns whenever `key` has changed.
#[hook]
pub fn use_size_of<K, F>(key: K, find: F) -> Option<Size>
where
    K: PartialEq + 'static,
    F: FnOnce() -> Option<Element> + 'static,
{
    let size = use_state_eq(|| None::<Size>);
    let setter = size.setter();
    use_effect_with(key, move |_| {
        let element = find();
        let measured = element.clone();
        let on_resize = Closure::<dyn FnMut()>::new(move || {
            let found = measured.as_ref().map(|element| Size {
                width: f64::from(element.client_width()),
                height: f64::from(element.client_height()),
            });
            setter.set(found.filter(|size| size.width > 1.0 && size.height > 1.0));
        });
        let observer = ResizeObserver::new(on_resize.as_ref().unchecked_ref()).ok();
        if let (Some(observer), Some(element)) = (&observer, &element) {
            // The observer fires once initially, which gives the first measurement.
            observer.observe(element);
        }
        move || {
            if let Some(observer) = observer {
                observer.disconnect();
            }
            drop(on_resize);
        }
    });
    *size
}

/// Focuses the first descendant of `inside` that matches `selector`.
pub fn focus(inside: Option<Element>, selector: &str) {
    let found = inside.and_then(|parent| parent.query_selector(selector).ok().flatten());
    if let Some(found) = found {
        // SVG elements have the same `focus` method as HTML elements.
        let found: &HtmlElement = found.unchecked_ref();
        let how = FocusOptions::new();
        how.set_prevent_scroll(true);
        // Ignore the error: a removed element needs no focus.
        found.focus_with_options(&how).ok();
    }
}

/// The position of a pointer, relative to the element `root`, in the units of the layout.
pub fn pointer_in(root: &NodeRef, event: &PointerEvent) -> Point {
    let root = root.cast::<Element>();
    let area = root.as_ref().map(Element::get_bounding_client_rect);
    let (left, top) = area.map_or((0.0, 0.0), |area| (area.left(), area.top()));

    let stage = root.and_then(|root| root.closest("[data-zoom]").ok()?);
    let zoom =
        stage.and_then(|stage| stage.get_attribute("data-zoom")?.parse().ok()).unwrap_or(1.0);
    let (x, y) = (f64::from(event.client_x()) - left, f64::from(event.client_y()) - top);
    Point::new(x / zoom, y / zoom)
}
