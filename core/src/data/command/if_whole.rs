//! A place for something that only the whole build has.
//!
//! In a small build it is always empty, and the compiler knows this. So all code that uses, copies
//! or drops such a value is left out of that build.

use super::lacking::IS_WHOLE;

const PLACES: usize = IS_WHOLE as usize;

/// An optional value; never there in a small build.
#[derive(Clone, Debug)]
pub struct IfWhole<T>([Option<Box<T>>; PLACES]);

impl<T> IfWhole<T> {
    pub const NONE: IfWhole<T> = IfWhole([const { None }; PLACES]);

    /// A small build does not call `make`.
    pub fn fill(&mut self, make: impl FnOnce() -> T) {
        if IS_WHOLE && let Some(place) = self.0.first_mut() {
            *place = Some(Box::new(make()));
        }
    }

    #[inline(always)]
    pub fn get(&self) -> Option<&T> {
        if IS_WHOLE { self.0.first()?.as_deref() } else { None }
    }

    #[inline(always)]
    pub fn get_mut(&mut self) -> Option<&mut T> {
        if IS_WHOLE { self.0.first_mut()?.as_deref_mut() } else { None }
    }
}
