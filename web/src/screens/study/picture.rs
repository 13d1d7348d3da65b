//! Exports a drawing as an SVG or PNG file.
//!
//! An exported file has no style sheet, so each element of the copy gets its computed style as
//! attributes.

use gloo::utils::{document, window};
use hashslot_analysis::export::escape_lines;
use hashslot_message::Message;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{
    CanvasRenderingContext2d, Element, HtmlCanvasElement, HtmlImageElement, XmlSerializer,
};
use yew::prelude::*;

use crate::browser::files;
use crate::browser::locale::{render, t};

const STYLE_PROPERTIES: [&str; 15] = [
    "fill",
    "fill-opacity",
    "stroke",
    "stroke-width",
    "stroke-dasharray",
    "stroke-linecap",
    "stroke-linejoin",
    "opacity",
    "paint-order",
    "font-family",
    "font-size",
    "font-weight",
    "text-anchor",
    "text-decoration",
    "visibility",
];
/// The scale factor of an exported PNG; reduced if a side would exceed `PIXELS_MAX`, which browsers
/// cannot paint.
const PNG_SCALE: f64 = 2.0;
const PIXELS_MAX: f64 = 8_192.0;

/// Renders the SVG and PNG buttons that save the drawing matched by `selector`. The file is named
/// after the title.
pub fn buttons(selector: &str, title: &Message) -> Html {
    let name = render(title);
    let words: Vec<&str> = name.split([' ', ',']).filter(|word| !word.is_empty()).collect();
    let button = |ending: &'static str| {
        let (selector, file) =
            (selector.to_owned(), format!("{}.{ending}", words.join("-").to_lowercase()));
        let onclick = move |_| {
            let (selector, file) = (selector.clone(), file.clone());
            spawn_local(async move {
                if let Err(error) = save(&selector, &file).await {
                    gloo::console::error!("the picture could not be saved", error);
                }
            });
        };
        let kind = ending.to_uppercase();
        let label = t!("{title} as {kind}", title, kind);
        html! {
            <button class={ending} type="button" aria-label={label} {onclick}>{ kind }</button>
        }
    };
    html! { <span class="saves">{ button("svg") }{ button("png") }</span> }
}

async fn save(selector: &str, file: &str) -> Result<(), JsValue> {
    let text = standalone(&document().query_selector(selector)?.ok_or("it is gone")?)?;
    if file.ends_with(".svg") {
        files::save(file, &text);
        return Ok(());
    }
    let image = HtmlImageElement::new()?;
    image.set_src(&format!("data:image/svg+xml,{}", js_sys::encode_uri_component(&text)));
    JsFuture::from(image.decode()).await?;
    let (width, height) = (f64::from(image.width()), f64::from(image.height()));
    let scale = PNG_SCALE.min(PIXELS_MAX / width.max(height));
    let canvas: HtmlCanvasElement = document().create_element("canvas")?.unchecked_into();
    canvas.set_width((width * scale) as u32);
    canvas.set_height((height * scale) as u32);
    let context: CanvasRenderingContext2d =
        canvas.get_context("2d")?.ok_or("no canvas")?.unchecked_into();
    context.draw_image_with_html_image_element_and_dw_and_dh(
        &image,
        0.0,
        0.0,
        width * scale,
        height * scale,
    )?;
    files::download(file, &canvas.to_data_url()?)
}

/// Serializes a drawing as self-contained SVG, with its styles inlined.
fn standalone(drawing: &Element) -> Result<String, JsValue> {
    let copy: Element = drawing.clone_node_with_deep(true)?.unchecked_into();
    let (parts, copies) = (drawing.query_selector_all("*")?, copy.query_selector_all("*")?);
    for (part, copy) in (0..parts.length()).filter_map(|at| parts.get(at).zip(copies.get(at))) {
        let style = window().get_computed_style(part.unchecked_ref())?.ok_or("no style")?;
        for name in STYLE_PROPERTIES {
            copy.unchecked_ref::<Element>()
                .set_attribute(name, &style.get_property_value(name)?)?;
        }
    }
    let background = document().create_element_ns(drawing.namespace_uri().as_deref(), "rect")?;
    for (name, value) in [("width", "100%"), ("height", "100%"), ("fill", &background_of(drawing))]
    {
        background.set_attribute(name, value)?;
    }
    copy.prepend_with_node_1(&background)?;
    let size = drawing.get_bounding_client_rect();
    copy.set_attribute("width", &size.width().round().to_string())?;
    copy.set_attribute("height", &size.height().round().to_string())?;
    // The serializer passes on control characters, which XML forbids.
    Ok(escape_lines(&XmlSerializer::new()?.serialize_to_string(&copy)?))
}

/// The background colour of the nearest opaque ancestor of a drawing; white if there is none.
fn background_of(drawing: &Element) -> String {
    let around = std::iter::successors(Some(drawing.clone()), |element| element.parent_element());
    let mut colours = around.filter_map(|element| {
        window().get_computed_style(&element).ok()??.get_property_value("background-color").ok()
    });
    colours.find(|colour| !colour.starts_with("rgba")).unwrap_or_else(|| "white".to_owned())
}
