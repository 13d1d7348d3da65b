//! Names of earlier releases: deprecated aliases, and functions with English errors.

#![allow(deprecated, missing_docs)]

mod methods;

use hashslot_sim::Setup;

use crate::sandbox::Sandbox;
use crate::{Lab, Request, Response, paste_link};

#[deprecated(note = "never returned")]
pub struct Outgrown(pub Option<String>);

#[doc(hidden)]
impl Lab {
    #[deprecated(note = "use `Lab::handle`")]
    pub fn handle_or_outgrow(&mut self, request: Request) -> Result<Vec<Response>, Outgrown> {
        Ok(self.handle(request))
    }
}

/// [`paste_link::decode`], with an English error.
pub fn read_paste_link(fragment: &str) -> Result<String, String> {
    Ok(paste_link::decode(fragment)?)
}

impl Sandbox {
    /// [`Sandbox::to_setup`], with an English error.
    pub fn setup(&self) -> Result<Setup, String> {
        Ok(self.to_setup()?)
    }
}
