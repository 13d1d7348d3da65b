//! The former names of renamed methods.

use crate::{Lab, RequestKind, Response};

#[doc(hidden)]
impl Lab {
    #[deprecated(note = "renamed to `served_response`")]
    pub fn did(
        &mut self,
        id: u64,
        request: &RequestKind,
        done: Result<Vec<String>, String>,
    ) -> Response {
        self.served_response(id, request, done)
    }
}
