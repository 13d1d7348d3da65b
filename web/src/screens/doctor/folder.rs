//! A chosen or dropped folder. Only its Compose file is read, and the files that this uses.

use std::collections::{BTreeMap, BTreeSet};

use hashslot_report::{COMPOSE_NAMES, FILE_BYTES_MAX};
use js_sys::{Array, Function, Promise, Reflect};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{DataTransfer, File};

use crate::browser::files;
use crate::browser::locale::t;
use crate::lab::task;
use hashslot_web_tasks::Task;
use hashslot_web_tasks::Text;

#[wasm_bindgen]
extern "C" {
    /// A `DataTransferItem`.
    type Item;
    #[wasm_bindgen(method, js_name = webkitGetAsEntry)]
    fn entry(this: &Item) -> Option<Entry>;

    /// A `FileSystemEntry`.
    pub type Entry;
    #[wasm_bindgen(method, getter, js_name = isDirectory)]
    fn is_directory(this: &Entry) -> bool;
    #[wasm_bindgen(method, js_name = getFile)]
    fn find(this: &Entry, path: &str, options: &JsValue, found: &Function, failed: &Function);
    #[wasm_bindgen(method)]
    fn file(this: &Entry, opened: &Function, failed: &Function);
}

/// A folder to which the user has given access.
pub enum Folder {
    /// Its files, by their paths in it.
    Chosen(BTreeMap<String, File>),
    Dropped(Entry),
}

impl Folder {
    /// The folder of a directory input.
    pub fn chosen(files: Vec<File>) -> Folder {
        let with_path = |file: File| {
            let path = Reflect::get(&file, &"webkitRelativePath".into()).ok()?.as_string()?;
            Some((path.split_once('/')?.1.to_owned(), file))
        };
        Folder::Chosen(files.into_iter().filter_map(with_path).collect())
    }

    /// The folder of a drop that has nothing else.
    pub fn dropped(data: &DataTransfer) -> Option<Folder> {
        let items = Array::from(&Reflect::get(data, &"items".into()).ok()?);
        let mut entries = items.iter().filter_map(|item| item.unchecked_into::<Item>().entry());
        let first = entries.next().filter(Entry::is_directory)?;
        entries.next().is_none().then_some(Folder::Dropped(first))
    }

    /// Reads the deployment. An error is a sentence for the user.
    pub async fn read(&self) -> Result<Vec<Text>, String> {
        let mut texts = Vec::new();
        for name in COMPOSE_NAMES {
            if texts.is_empty() {
                texts.extend(self.text(name).await?);
            }
        }
        if texts.is_empty() {
            return Err(t!("This folder has no compose.yaml or docker-compose.yml. Choose the \
                           folder that has it, or add single files."));
        }
        let mut tried = BTreeSet::new();
        loop {
            let mut wanted: Vec<String> = task::run(&Task::WantedFiles(texts.clone())).await?;
            wanted.retain(|path| tried.insert(path.clone()));
            if wanted.is_empty() {
                return Ok(texts);
            }
            for path in wanted {
                texts.extend(self.text(&path).await?);
            }
        }
    }

    async fn text(&self, name: &str) -> Result<Option<Text>, String> {
        let Some(file) = self.file(name).await else { return Ok(None) };
        if file.size() > FILE_BYTES_MAX as f64 {
            return Err(t!("{name} is larger than 1 MB. Add the other files one by one.", name));
        }
        Ok(Some(Text { name: name.to_owned(), text: files::read(&file).await? }))
    }

    async fn file(&self, path: &str) -> Option<File> {
        let root = match self {
            Folder::Chosen(files) => return files.get(path).cloned(),
            Folder::Dropped(root) => root,
        };
        let found = Promise::new(&mut |yes, no| root.find(path, &JsValue::UNDEFINED, &yes, &no));
        let entry: Entry = JsFuture::from(found).await.ok()?.unchecked_into();
        let opened = Promise::new(&mut |yes, no| entry.file(&yes, &no));
        JsFuture::from(opened).await.ok().map(JsCast::unchecked_into)
    }
}
