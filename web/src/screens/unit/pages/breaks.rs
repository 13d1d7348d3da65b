//! Chooses the parts of the page, by trying what fits.
//!
//! The text that has not been read is shown from its beginning. Its last page also has the controls
//! of the open exercise and the row of actions. Each page before it has only Next.

use web_sys::Element;

use super::parts::{Part, Parts, Role};
use crate::browser::dom::{is_within, set_flag};

/// The height of the caption, which a page may cover rather than lose its instruction, or leave a
/// folded note alone on the next.
const CAPTION_PX: f64 = 44.0;

/// The room for a page.
pub struct Frame<'a> {
    pub column: &'a Element,
    /// The element with the text. It grows upwards if its page is higher than the column.
    pub text: &'a Element,
    pub parts: Parts,
}

impl Frame<'_> {
    /// Shows the current page. Returns whether more pages follow.
    pub fn show_page(&self) -> bool {
        // The paragraph of a moment that the learner has gone back to is all that matters then.
        let is_looking_back =
            |part: &Part| is_within(&part.element, ".lesson-block:has(#moment-on)");
        let looked_at = self.parts.find(is_looking_back);
        let mut due = self.parts.find(Part::is_due);
        if !looked_at.is_empty() {
            due.retain(|index| looked_at.contains(index));
        }

        let has_exercise = looked_at.is_empty() && !self.with_role(None).is_empty();
        let controls = if has_exercise { self.with_role(Some(Role::Control)) } else { Vec::new() };
        let is_prose = |index: usize| self.parts.all[index].role == Role::Prose;
        let has_prose = due.iter().any(|&it| is_prose(it) && !self.parts.all[it].is_aside());
        if has_exercise && !has_prose {
            due.retain(|&index| !is_prose(index));
        }

        let ends_with_note =
            due.last().is_some_and(|&index| self.parts.all[index].is_folded_note());
        let slack = if has_exercise && !has_prose || !has_exercise && ends_with_note {
            CAPTION_PX
        } else {
            0.0
        };

        // Trying a page changes which parts count as shown.
        let before = self.parts.find(Part::is_shown);
        self.set_has_more(false);
        if !due.is_empty() && !self.fits(&[&due[..], &controls].concat(), slack) {
            self.set_has_more(true);
            let page = self.first_page_of(&due);
            // An aside may cover the caption, rather than repeat the text on another page.
            let is_aside = |&index: &usize| self.parts.all[index].is_aside();
            let is_last = page == due
                || due[page.len()..].iter().all(is_aside) && self.fits(&due, CAPTION_PX);
            if !is_last || has_exercise {
                self.parts.show(&page);
                set_flag(self.column, "data-exercise", false);
                return true;
            }
            self.set_has_more(false);
        }

        let page = match has_exercise {
            true => self.exercise_page(&due, controls, &before),
            false if has_prose => due,
            false if due.is_empty() && !before.is_empty() => before,
            false => self.with_last_of(due, &self.parts.find(|part| !part.is_due())),
        };
        self.parts.show(&page);
        set_flag(self.column, "data-exercise", has_exercise);
        false
    }

    /// The parts with this role, or with `None` all those of the open exercise.
    fn with_role(&self, role: Option<Role>) -> Vec<usize> {
        self.parts.find(|part| role.map_or(part.role != Role::Prose, |role| part.role == role))
    }

    /// The terminal takes room only on the last page, so this comes before a measurement.
    fn set_has_more(&self, has_more: bool) {
        set_flag(self.column, "data-more", has_more);
    }

    fn fits(&self, page: &[usize], slack: f64) -> bool {
        self.parts.show(page);
        let top = |element: &Element| element.get_bounding_client_rect().top();
        let is_whole = self.text.scroll_height() <= self.text.client_height() + 1;
        is_whole && top(self.text) + slack + 1.0 >= top(self.column)
    }

    /// The first of the `due` parts, as many as fit, and at least one.
    fn first_page_of(&self, due: &[usize]) -> Vec<usize> {
        let part = |at: usize| &self.parts.all[due[at]];

        // An instruction belongs with its controls, so prose ends before it.
        let is_prose = |at: usize| part(at).role == Role::Prose;
        let mut end = 1;
        while end < due.len() && is_prose(end) == is_prose(0) && self.fits(&due[..=end], 0.0) {
            end += 1;
        }

        // A paragraph is divided only if it would not fit on the next page either.
        let start = (0..=end).rfind(|&at| at == due.len() || !part(at).continues_paragraph());
        if let Some(start) =
            start.filter(|&start| start < end && !(0..start).all(|at| part(at).is_lead()))
        {
            let next = (end..due.len()).find(|&at| !part(at).continues_paragraph());
            if self.fits(&due[start..next.unwrap_or(due.len())], 0.0) {
                end = start;
            }
        }

        while end > 1 && end < due.len() && part(end - 1).is_lead() {
            end -= 1;
        }

        // A heading alone says nothing, so its text comes with it even if that covers the picture.
        if end == 1 && due.len() > 1 && part(0).is_lead() && is_prose(1) {
            end = 2;
        }
        due[..end].to_vec()
    }

    /// The last page of an open exercise: its controls and its newest feedback, and then as much of
    /// the rest as there is room for. `before` is the page that has been shown so far.
    fn exercise_page(&self, due: &[usize], controls: Vec<usize>, before: &[usize]) -> Vec<usize> {
        let kept = |role: Role| {
            let mut found = self.with_role(Some(role));
            found.retain(|index| due.is_empty() && before.contains(index));
            found
        };
        let mut page = [due, &controls, &kept(Role::Feedback)].concat();

        // After a move, the caption tells what has happened, and must not be covered.
        let has_feedback = page.iter().any(|&index| self.parts.all[index].role == Role::Feedback);
        let instruction = self.with_role(Some(Role::Instruction));
        let with_instruction = [&page[..], &instruction].concat();
        if self.fits(&with_instruction, if has_feedback { 0.0 } else { CAPTION_PX }) {
            page = with_instruction;
        } else if !has_feedback && self.fits(&page, 0.0) {
            page = self.with_last_of(page, &instruction);
        }

        // A paragraph comes back whole or not at all.
        let details = self.with_role(Some(Role::Detail));
        let details = details.chunk_by(|_, &next| self.parts.all[next].continues_paragraph());
        let details = details.map(<[usize]>::to_vec);
        let listing = self.parts.find(Part::is_listing_to_type);

        // A remark means nothing without the instruction.
        let mut remarks = self.with_role(Some(Role::Remark));
        remarks.retain(|_| instruction.iter().all(|index| page.contains(index)));
        let remarks = remarks.into_iter().map(|index| vec![index]);

        for extra in details.chain(remarks).chain([listing, kept(Role::Prose)]) {
            let larger = [&page[..], &extra].concat();
            if self.fits(&larger, 0.0) {
                page = larger;
            }
        }
        page
    }

    /// Adds the last of `candidates` to `page`, as many as fit. An empty page gets at least one.
    fn with_last_of(&self, mut page: Vec<usize>, candidates: &[usize]) -> Vec<usize> {
        for &index in candidates.iter().rev() {
            page.push(index);
            if page.len() > 1 && !self.fits(&page, 0.0) {
                page.pop();
                break;
            }
        }
        page
    }
}
