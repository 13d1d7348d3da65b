//! Deprecated names of earlier releases. Nothing in hashslot uses them; `hashslot-core` exports
//! them at their old paths.

#![allow(deprecated, missing_docs)]

mod methods;

use crate::{Lab, Request, Response};

#[deprecated(note = "never returned")]
pub struct Outgrown(pub Option<String>);

#[doc(hidden)]
impl Lab {
    #[deprecated(note = "use `Lab::handle`")]
    pub fn handle_or_outgrow(&mut self, request: Request) -> Result<Vec<Response>, Outgrown> {
        Ok(self.handle(request))
    }
}
