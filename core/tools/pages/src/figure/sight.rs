//! Finds the marked phrases whose things a reader cannot see on some screen.

use hashslot_base::TextError;
use hashslot_lesson::format::{Diagnostic, Lesson, Pointer};
use hashslot_lesson::revisit::Cell;
use hashslot_message::English;
use hashslot_stage::Unseen;
use hashslot_stage::geometry::Size;
use hashslot_view::scene::things::{CardPart, Pointed};

use super::{MomentRun, ShownMoment};

/// A screen, with the size of an experiment's picture on it.
struct Screen {
    name: &'static str,
    size: Size,
    /// Whether two sides share the width. A phone shows one at a time.
    has_two_sides: bool,
}

/// Windows of 390 by 664, of 1366 by 650, and of 1280 by 720 in a presentation.
const SCREENS: [Screen; 3] = [
    Screen { name: "phone", size: Size { width: 378.0, height: 295.0 }, has_two_sides: false },
    Screen { name: "laptop", size: Size { width: 842.0, height: 448.0 }, has_two_sides: true },
    Screen { name: "projector", size: Size { width: 700.0, height: 260.0 }, has_two_sides: true },
];

/// Returns a warning for each moment and repair with such a phrase. It plays the solutions.
pub fn warnings(lesson: &Lesson) -> Vec<Diagnostic> {
    let mut run = MomentRun::new(lesson);
    let mut found = Vec::new();

    for (index, block) in lesson.blocks.iter().enumerate() {
        if let Some(moment) = block.moment().filter(|_| !lesson.pointers_of(index).is_empty()) {
            found.extend(run.play_to(index).and_then(|shown| warning(lesson, moment.line, &shown)));
        }

        let repairs = lesson.task(index).and_then(|task| task.repairs());
        for (repair, option) in repairs.iter().flat_map(|it| it.options.iter().enumerate()) {
            for (fault, expected) in option.expected.iter().enumerate() {
                let shown = run.play_cell(Cell { block: index, repair, fault });
                let shown = shown.filter(|_| !Pointer::all_in(&expected.reason).is_empty());
                found.extend(shown.and_then(|shown| warning(lesson, expected.line, &shown)));
            }
        }
    }
    found
}

/// The warning for the first screen on which a thing cannot be seen.
fn warning(lesson: &Lesson, line: usize, shown: &ShownMoment) -> Option<Diagnostic> {
    SCREENS.iter().find_map(|&Screen { name, size, has_two_sides }| {
        let sides = if has_two_sides && shown.is_compared() { 2.0 } else { 1.0 };
        let size = Size { width: (size.width / sides).floor(), ..size };
        let (thing, flaw) = *shown.draw(size, &English)?.unseen.first()?;

        let flaw = match flaw {
            Unseen::Absent => "is not drawn",
            Unseen::Clipped => "is cut off",
            Unseen::TooSmall => "is too small",
        };
        let message = format!("the text points at {}, which {flaw} on a {name}", name_of(thing));
        let help = "show fewer nodes or other layers with a `look` block above the task, or point \
                    at something else";
        Some(lesson.diagnostic(line, TextError::new(1, 1, message, help)))
    })
}

fn name_of(thing: Pointed) -> String {
    match thing {
        Pointed::Node(port) => format!("the card of {port}"),
        Pointed::Cable(from, to) => format!("the cable between {from} and {to}"),
        Pointed::Tiles(port, _) => format!("a kind of orders on {port}"),
        Pointed::Bubble(port) => format!("the belief of {port}"),
        Pointed::Shop => "the shop".to_owned(),
        Pointed::Delivery(from, to) => format!("the message from {from} to {to}"),
        Pointed::Part(port, part) => {
            let part = match part {
                CardPart::Table => "table",
                CardPart::Doors => "pair of ports",
                CardPart::Votes => "count of votes",
                CardPart::Countdown => "countdown",
                CardPart::Disk => "disk",
                CardPart::Backlog => "backlog",
                CardPart::Belief => "belief",
            };
            format!("the {part} of {port}")
        }
    }
}
