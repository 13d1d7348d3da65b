//! `hashslot class`. It is part of the library, because it shares the HTTP server with `serve`.

pub use hashslot::class::run;
