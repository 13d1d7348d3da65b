//! The requirements that built-in exercises had in `62058529`, where they are stricter now.
//!
//! A link holds what was done in a lesson, and not its text. Work that met the released
//! requirements has earned its mark, so the migration needs them. Nothing else is judged by them.

use hashslot_lesson::format::Lesson;

/// Sections of `when:` lines. A heading such as `# gossip 2` names a lesson's second exercise.
const RELEASED: &str = include_str!("requirements.txt");

/// The keys of the lines that a section replaces.
const KEYS: [&str; 4] = ["when:", "then:", "label:", "note:"];

/// The built-in `lesson` with its released requirements; `None` if it still has them.
pub(super) fn with_released_requirements(id: &str, lesson: &Lesson) -> Option<Lesson> {
    RELEASED.find(&format!("# {id} "))?;

    let mut source = String::new();
    let mut exercises = 0;
    let (mut section, mut is_replaced) = (None, false);
    for line in lesson.source.lines() {
        if ["```goal", "```level-task"].contains(&line) {
            exercises += 1;
            section = section_of(id, exercises);
        } else if line == "```" {
            source.extend(section.take());
        }

        let is_requirement = KEYS.iter().any(|key| line.starts_with(key));
        is_replaced = section.is_some() && (is_requirement || is_replaced && line.starts_with(' '));
        if !is_replaced {
            source.extend([line, "\n"]);
        }
    }
    Lesson::parse(&lesson.file, &source).ok()
}

fn section_of(id: &str, exercise: usize) -> Option<&'static str> {
    let (_, rest) = RELEASED.split_once(&format!("# {id} {exercise}\n"))?;
    rest.split_inclusive("\n\n").next()
}
