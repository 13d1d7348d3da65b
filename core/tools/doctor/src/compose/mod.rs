//! Compose files and the lines of a guide: `deployment` reads them, `trial` plays them, and
//! `repair` turns the failures into symptoms, with changes to the files that it has tried.

pub(crate) mod deployment;
pub(crate) mod repair;
pub(crate) mod trial;
