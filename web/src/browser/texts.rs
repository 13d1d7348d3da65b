//! Fetches text files, such as lessons, that are served next to the web app.

use js_sys::{JSON, Promise};
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{Response, XmlHttpRequest};

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_name = fetch)]
    pub fn fetch_with(path: &str, options: &JsValue) -> Promise;
}

/// Fetches a text asynchronously. The error is the body of an error response, or empty if the
/// request failed.
pub async fn load(path: &str) -> Result<String, String> {
    let response = async {
        // These files keep their names when a site is published again.
        let options = JSON::parse(r#"{"cache":"no-cache"}"#)?;
        let response = JsFuture::from(fetch_with(path, &options)).await?;
        let response: Response = response.unchecked_into();
        let text = JsFuture::from(response.text()?).await?;
        Ok::<_, JsValue>((response.ok(), text.as_string().unwrap_or_default()))
    };
    match response.await {
        Ok((true, text)) => Ok(text),
        Ok((false, body)) => Err(body),
        Err(_) => Err(String::new()),
    }
}

/// Fetches a text with a blocking request. Only the lab uses it, since it cannot proceed without
/// the lesson.
pub fn fetch(path: &str) -> Option<String> {
    let request = XmlHttpRequest::new().ok()?;
    request.open_with_async("GET", path, false).ok()?;
    request.send().ok()?;
    request.response_text().ok()?.filter(|_| request.status() == Ok(200))
}
