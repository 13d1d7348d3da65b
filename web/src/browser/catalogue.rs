//! Installs the catalogue of the built-in lessons, which `cargo xtask site` appends to the wasm
//! module as a custom section.

use hashslot_catalogue::Catalogue;
use js_sys::{Uint8Array, WebAssembly};
use wasm_bindgen::{JsCast, UnwrapThrowExt};

pub fn install() {
    let module: WebAssembly::Module = wasm_bindgen::module().unchecked_into();
    let section = WebAssembly::Module::custom_sections(&module, "catalogue").get(0);
    let encoded = String::from_utf8(Uint8Array::new(&section).to_vec()).ok();
    let catalogue = encoded.and_then(|encoded| Catalogue::decode(encoded.leak()));
    catalogue.expect_throw("the site task appends the catalogue").install();
}
