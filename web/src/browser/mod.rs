//! The ground floor: the browser's storage, files, language and document. Nothing here knows a lab.

pub mod crash;
pub mod dom;
pub mod files;
pub mod locale;
pub mod media;
pub mod site;
pub mod storage;
pub mod texts;
pub mod workers;
