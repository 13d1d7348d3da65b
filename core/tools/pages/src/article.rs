//! A lesson file that has a page.

use std::sync::{Arc, LazyLock};

use hashslot_figure::LiveFigure;
use hashslot_lab::BUILTIN_LESSONS;
use hashslot_lab::reading::{Collection, PageId};
use hashslot_lesson::format::Lesson;

use crate::figure::Figure;
use crate::outline::{Part, outline};
use crate::{Solutions, answer_texts, texts};

/// The start of the comment that lists other wordings of a question, one on each line.
const WORDINGS_START: &str = "<!-- also asked:";

static BUILT_IN: LazyLock<Vec<Article>> = LazyLock::new(|| {
    let answers = answer_texts().map(|text| (text.id, text.file, text.source));
    let lessons = BUILTIN_LESSONS
        .iter()
        .map(|lesson| (PageId::new(Collection::Lessons, lesson.id), lesson.file, lesson.source));
    let parse = |(id, file, source)| {
        Article::new(id, Lesson::parse(file, source).expect("a test plays every built-in text"))
    };
    answers.chain(lessons).map(parse).collect()
});

static FRONT: LazyLock<Article> = LazyLock::new(|| {
    let lesson = Lesson::parse("front.md", texts::FRONT).expect("a test plays the front page");
    Article::new(PageId::new(Collection::Answers, "front"), lesson)
});

static FRONT_FIGURES: LazyLock<Vec<LiveFigure>> = LazyLock::new(|| FRONT.live_figures());

/// A lesson, an answer, a false claim or an error, with the identity of its page.
#[derive(Clone, Debug)]
pub struct Article {
    /// The identity of the page.
    pub id: PageId,
    /// The parsed file.
    pub lesson: Arc<Lesson>,
}

impl Article {
    /// Gives a lesson the page `id`.
    pub fn new(id: PageId, lesson: Lesson) -> Article {
        Article { id, lesson: lesson.into() }
    }

    /// The built-in answers, false claims, errors and lessons, in this order.
    pub fn built_in() -> &'static [Article] {
        &BUILT_IN
    }

    /// The text at the top of the front page. Only its figures have pages of their own.
    pub fn front() -> &'static Article {
        &FRONT
    }

    /// The live figures of the front page, which other pages can borrow.
    pub fn front_figures() -> &'static [LiveFigure] {
        &FRONT_FIGURES
    }

    /// The live figures of the whole page, in order.
    pub fn live_figures(&self) -> Vec<LiveFigure> {
        let figure = |part| if let Part::Live(figure) = part { Some(*figure) } else { None };
        outline(self, Solutions::Shown).into_iter().filter_map(figure).collect()
    }

    /// The still figures of the whole page, in order.
    pub fn figures(&self) -> Vec<Figure> {
        let figure = |part| if let Part::Figure(figure) = part { Some(figure) } else { None };
        outline(self, Solutions::Shown).into_iter().filter_map(figure).collect()
    }

    /// The other wordings of the title, for the search.
    pub fn wordings(&self) -> Vec<String> {
        let after = self.lesson.source.split_once(WORDINGS_START).unwrap_or_default().1;
        let lines = after.split_once("-->").unwrap_or_default().0.lines().map(str::trim);
        lines.filter(|line| !line.is_empty()).map(str::to_owned).collect()
    }

    /// Whether the steps are the same for every learner: this is no level and no incident.
    pub(crate) fn has_fixed_run(&self) -> bool {
        !self.lesson.is_level() && self.lesson.incident().is_none()
    }
}
