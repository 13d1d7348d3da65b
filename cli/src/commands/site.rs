//! `hashslot site`. It is part of the library, because `serve` builds the same course page.

pub use hashslot::course::run;
