//! Opens a lesson or a saved run that the user has dropped or selected.

use wasm_bindgen_futures::spawn_local;
use web_sys::{File, FileList};
use yew::prelude::*;

use crate::browser::files::{on_drop, read};
use crate::browser::locale::t;
use crate::lab::client::LabClient;
use crate::lab::model::Action;
use crate::lab::navigation::open_file;
use crate::lab::worlds::{World, Worlds};

/// The maximum size of a file to open, in bytes: a run has to fit into the browser's memory several
/// times.
const FILE_MAX: f64 = 8_000_000.0;

/// Hook: opens a file that is dropped anywhere in the window, unless a tool takes it.
#[hook]
pub fn use_dropped_files(worlds: &Worlds, is_taken: bool) {
    use_effect_with((worlds.clone(), is_taken), move |(worlds, _)| {
        let worlds = worlds.clone();
        let listeners = (!is_taken).then(|| on_drop(move |files| open_first(files, &worlds)));
        move || drop(listeners)
    });
}

/// Opens the first file of a list in the in-browser world.
pub fn open_first(files: Option<FileList>, worlds: &Worlds) {
    let client = &worlds.page;
    if worlds.shown != World::Page {
        worlds.go(World::Page);
    }
    let Some(file) = files.and_then(|files| files.get(0)) else {
        let hint = t!("That is not a file. Drop a lesson (.md), or a file that was saved here.");
        return client.dispatch(Action::Status(hint.into()));
    };
    open(file, client.clone());
}

fn open(file: File, client: LabClient) {
    let name = file.name();
    if file.size() > FILE_MAX {
        let hint = t!(
            "{name} has {size} MB. The page plays files of up to 8 MB; `hashslot run` plays \
             larger ones.",
            name,
            size = (file.size() / 1_000_000.0).round_ties_even() as u64
        );
        return client.dispatch(Action::Status(hint.into()));
    }
    spawn_local(async move {
        match read(&file).await {
            Ok(text) => open_file(name, text, &client),
            Err(why) => client.dispatch(Action::Status(why.into())),
        }
    });
}
