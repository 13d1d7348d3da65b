//! What crosses between the page and a lab, and how it is written.
//!
//! Towards the worker goes one `Request` a message. Back comes a `FromWorker`: that it is ready,
//! how far a cluster is that forms, answers, or, if it broke, why. Over a socket each answer is a
//! message of its own. All of it is written without names (`postcard`), for both ends are of one
//! build, and the code that reads names is a tenth of the page.

use js_sys::Uint8Array;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsValue;

use crate::lab::Response;

/// A message of the worker.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FromWorker {
    /// It listens; requests sent earlier would have been lost.
    Ready,
    /// Answers, in the order in which they were given.
    Answers(Vec<Response>),
    /// How far a cluster is that has to form before it can answer, in a sentence.
    Forming(String),
    /// It met a bug of ours and is gone; the sentence says which.
    Crashed(String),
}

/// A value as the bytes that are sent.
pub fn encode<T: Serialize>(value: &T) -> JsValue {
    let bytes = postcard::to_allocvec(value).expect("what we send is plain data");
    Uint8Array::from(&bytes[..]).into()
}

/// The value that a message carries. Both ends are the same wasm file, so bytes that cannot be read
/// are a bug.
pub fn decode<T: DeserializeOwned>(data: &JsValue) -> T {
    read(data).expect("both ends speak the same version")
}

/// The value that a message of somebody else's carries, or why it cannot be read.
pub fn read<T: DeserializeOwned>(data: &JsValue) -> postcard::Result<T> {
    postcard::from_bytes(&Uint8Array::new(data).to_vec())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lab::{Answer, Lab, Request};

    #[test]
    fn what_is_sent_can_be_read() {
        let request = r#"{"id":7,"ask":{"open":{"lesson":"redirects"}}}"#;
        let request: Request = serde_json::from_str(request).unwrap();
        let message = FromWorker::Answers(Lab::default().handle(request));
        let bytes = postcard::to_allocvec(&message).unwrap();
        let FromWorker::Answers(answers) = postcard::from_bytes(&bytes).unwrap() else {
            panic!("answers stay answers");
        };
        assert_eq!(answers[0].id, 7);
        assert!(matches!(&answers[0].answer, Answer::Opened { .. }));
    }
}
