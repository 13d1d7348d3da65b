//! Inert aliases for the internals of the reduced wasm build of version 0.1.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use crate::data::Reply;
use crate::lab::{Lab, Request, Response};

#[deprecated(note = "every build has all commands")]
pub const IS_WHOLE: bool = true;

#[deprecated(note = "every build has all commands")]
pub fn has_lacked() -> bool {
    false
}

#[deprecated(note = "every build has all commands")]
pub fn lacked() -> Reply {
    Reply::error("ERR this command is not in this build")
}

#[deprecated(note = "use `Option<Box<T>>`")]
#[derive(Clone, Debug)]
pub struct IfWhole<T>(Option<Box<T>>);

impl<T> IfWhole<T> {
    pub const NONE: IfWhole<T> = IfWhole(None);

    pub fn fill(&mut self, make: impl FnOnce() -> T) {
        self.0 = Some(Box::new(make()));
    }

    pub fn get(&self) -> Option<&T> {
        self.0.as_deref()
    }

    pub fn get_mut(&mut self) -> Option<&mut T> {
        self.0.as_deref_mut()
    }
}

#[deprecated(note = "never returned")]
pub struct Outgrown(pub Option<String>);

#[doc(hidden)]
impl Lab {
    #[deprecated(note = "use `Lab::handle`")]
    pub fn handle_or_outgrow(&mut self, request: Request) -> Result<Vec<Response>, Outgrown> {
        Ok(self.handle(request))
    }
}

#[deprecated(note = "use `BTreeMap`")]
pub type Few<K, V> = BTreeMap<K, V>;

#[deprecated(note = "use `slice::sort`")]
pub fn sort<T: Ord>(list: &mut [T]) {
    list.sort();
}

#[deprecated(note = "use `slice::sort_by`")]
pub fn sort_by<T>(list: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    list.sort_by(compare);
}

#[deprecated(note = "use `slice::sort_by_key`")]
pub fn sort_by_key<T, K: Ord>(list: &mut [T], key: impl Fn(&T) -> K) {
    list.sort_by_key(key);
}
