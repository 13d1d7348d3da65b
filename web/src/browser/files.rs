//! Reads dropped or selected files, and saves files as downloads.

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::{body, document};
use hashslot_base::Document;
use js_sys::{Array, Uint8Array};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    Blob, BlobPropertyBag, DataTransfer, DragEvent, File, FileList, HtmlAnchorElement,
    HtmlTextAreaElement, Url,
};

use super::locale::t;

/// Passes the files of each drop in the window to `handle`. Text that is dropped into a text area
/// is left to the browser.
pub fn on_drop(handle: impl Fn(Option<FileList>) + 'static) -> [EventListener; 2] {
    on_transfer(move |data| handle(data.and_then(|data| data.files())))
}

/// Like [`on_drop`], for a caller that also takes folders.
pub fn on_transfer(handle: impl Fn(Option<DataTransfer>) + 'static) -> [EventListener; 2] {
    let active = EventListenerOptions::enable_prevent_default();
    let over = EventListener::new_with_options(&document(), "dragover", active, |event| {
        event.prevent_default();
    });
    let dropped = EventListener::new_with_options(&document(), "drop", active, move |event| {
        let data = event.unchecked_ref::<DragEvent>().data_transfer();
        let files = data.as_ref().and_then(DataTransfer::files);
        let is_in_area =
            event.target().is_some_and(|target| target.has_type::<HtmlTextAreaElement>());
        if !is_in_area || files.as_ref().is_some_and(|files| files.length() > 0) {
            event.prevent_default();
            handle(data);
        }
    });
    [over, dropped]
}

/// Reads and decodes a text file. An error is a sentence for the user.
pub async fn read(file: &File) -> Result<String, String> {
    let (name, bytes) = (file.name(), bytes_of(file).await?);
    let document = Document::read(&bytes)
        .map_err(|why| t!("{name} cannot be read: {why}.", name, why = why.to_string()))?;
    Ok(document.text.into_owned())
}

/// Reads a file. An error is a sentence for the user.
pub async fn bytes_of(file: &File) -> Result<Vec<u8>, String> {
    let buffer = JsFuture::from(file.array_buffer()).await;
    let buffer = buffer.map_err(|_| t!("{name} could not be read.", name = file.name()))?;
    Ok(Uint8Array::new(&buffer).to_vec())
}

/// Saves a text as a downloaded file.
pub fn save(name: &str, text: &str) {
    save_bytes(name, text.as_bytes());
}

pub fn save_bytes(name: &str, bytes: &[u8]) {
    let parts = Array::of1(&Uint8Array::from(bytes));
    let options = BlobPropertyBag::new();
    // With a text MIME type, some browsers add `.txt` to the name.
    options.set_type("application/octet-stream");
    let saved = Blob::new_with_u8_array_sequence_and_options(&parts, &options)
        .and_then(|blob| Url::create_object_url_with_blob(&blob))
        .and_then(|url| {
            download(name, &url)?;
            Url::revoke_object_url(&url)
        });
    if let Err(error) = saved {
        gloo::console::error!("the file could not be saved", error);
    }
}

/// Downloads `url` as a file called `name`.
pub fn download(name: &str, url: &str) -> Result<(), JsValue> {
    let link: HtmlAnchorElement = document().create_element("a")?.unchecked_into();
    link.set_href(url);
    link.set_download(name);
    body().append_child(&link)?;
    link.click();
    link.remove();
    Ok(())
}
