//! Fetches text files, such as lessons, that are served next to the web app.

use gloo::utils::window;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{Response, XmlHttpRequest};

/// Fetches a text asynchronously. The error is the body of an error response, or empty if the
/// request failed.
pub async fn load(path: &str) -> Result<String, String> {
    let response = async {
        let response = JsFuture::from(window().fetch_with_str(path)).await?;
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
