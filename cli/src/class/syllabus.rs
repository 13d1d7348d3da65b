//! The lessons of a class, read once at startup so that all students have the same text.

use std::ffi::OsStr;
use std::path::Path;
use std::sync::Arc;

use hashslot_core::lab::{BUILTIN_LEVELS, BuiltinLesson, own_key};
use hashslot_core::lesson::{Block, Lesson, Marks};

use crate::course::{Folder, address, without_notes};
use crate::failure::Failure;
use crate::lessons::{self, LessonSource};
use crate::terminal::sanitize;

/// The name of all built-in levels, unless a file or folder has it.
const LEVELS: &str = "levels";

/// The lessons of a class, in order; at least one.
#[derive(Clone)]
pub struct Syllabus {
    /// The name of the lesson or folder, safe as a part of a file name.
    pub name: String,
    pub lessons: Arc<[ClassLesson]>,
}

/// A lesson as students get it: with its pictures, without the teacher's notes.
pub struct ClassLesson {
    /// The storage key, by which the protocol names the lesson.
    pub key: String,
    /// The URL fragment that opens it.
    pub address: String,
    pub lesson: Lesson,
}

impl Syllabus {
    /// Reads a built-in lesson, all levels, a file or a folder. Fails if a lesson does not parse.
    pub fn read(name: &OsStr) -> Result<Syllabus, Failure> {
        if name.eq_ignore_ascii_case(LEVELS) && !Path::new(name).exists() {
            let read =
                |level: &BuiltinLesson| ClassLesson::read(&lessons::find(level.id.as_ref())?);
            let lessons = BUILTIN_LEVELS.iter().map(read).collect::<Result<_, _>>()?;
            return Ok(Syllabus { name: LEVELS.to_owned(), lessons });
        }
        let found = lessons::find_all(name)?;
        let lessons: Arc<[_]> = found.iter().map(ClassLesson::read).collect::<Result<_, _>>()?;
        let name = match Path::new(name).canonicalize() {
            Ok(path) if found[0].path.is_some() => {
                address(&path.file_name().unwrap_or_default().to_string_lossy())
            }
            _ => lessons[0].key.clone(),
        };
        Ok(Syllabus { name, lessons })
    }

    pub fn find(&self, key: &str) -> Option<&Lesson> {
        self.lessons.iter().find(|it| it.key == key).map(|it| &it.lesson)
    }
}

impl ClassLesson {
    fn read(found: &LessonSource) -> Result<ClassLesson, Failure> {
        let shown = sanitize(&found.name);
        let (key, address, source) = match &found.path {
            Some(path) => {
                let file = path.file_name().unwrap_or_default().to_string_lossy();
                let text = Folder::of(path).read(&file);
                let text =
                    text.map_err(|why| Failure::usage(format!("{shown} cannot be read: {why}")))?;
                let source = without_notes(&text.source);
                (own_key(&source), format!("file={}", address(&file)), source)
            }
            None => {
                let built_in = BuiltinLesson::all().find(|it| it.file == found.name);
                let BuiltinLesson { id, source, .. } = built_in.expect("it has no path");
                ((*id).to_owned(), format!("lesson={id}"), (*source).to_owned())
            }
        };
        let lesson = Lesson::parse(&found.name, &source).map_err(|_| {
            Failure::usage(format!("{shown} has mistakes: `hashslot test {shown}` shows them"))
        })?;
        Ok(ClassLesson { key, address, lesson })
    }
}

/// The number of options of a prediction or a quiz, and how many a student may choose.
pub fn options_of(block: &Block) -> Option<(usize, Marks)> {
    match block {
        Block::Predict(predict) => Some((predict.options.len(), Marks::One)),
        Block::Quiz(quiz) => Some((quiz.options.len(), quiz.marks)),
        Block::Prose(_)
        | Block::Lab(_)
        | Block::Goal(_)
        | Block::Look(_)
        | Block::Incident(_)
        | Block::Task(_) => None,
    }
}
