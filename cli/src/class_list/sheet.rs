//! The cells of a class list, and the columns by which the export of a platform is recognized.

use csv::StringRecord;

use super::table::folded;

/// The cells of a table. Empty for a list without a header.
#[derive(Clone, Debug, Default)]
pub struct Sheet {
    pub header: StringRecord,
    /// The row `Points Possible` of Canvas.
    pub points: Option<StringRecord>,
    /// One row for each student, in the order of the list.
    pub rows: Vec<StringRecord>,
}

/// The columns of the grading worksheet of a Moodle assignment.
#[derive(Clone, Copy, Debug)]
pub struct Worksheet {
    /// Its cells end with the participant number: `Participant 501`.
    pub identifier: usize,
    pub grade: usize,
    /// Missing if the assignment is graded with a scale.
    pub maximum: Option<usize>,
    pub modified: usize,
    pub group: Option<usize>,
}

impl Sheet {
    /// Finds the first of `headings` that the table has, whatever its case and punctuation.
    pub fn column(&self, headings: &[&str]) -> Option<usize> {
        let mut headings = headings.iter().map(|heading| folded(heading));
        headings.find_map(|wanted| self.header.iter().position(|cell| folded(cell) == wanted))
    }

    /// A student's cell; empty if the row is too short.
    pub fn cell(&self, student: usize, column: usize) -> &str {
        self.rows[student].get(column).unwrap_or_default().trim()
    }

    /// The column of user ids, if this is a gradebook that Canvas has exported.
    pub fn canvas_id(&self) -> Option<usize> {
        let is_canvas = self.points.is_some() || self.column(&["SIS Login ID"]).is_some();
        self.column(&["ID"]).filter(|_| is_canvas)
    }

    /// Recognizes Moodle's worksheet in English, Chinese and German.
    pub fn worksheet(&self) -> Option<Worksheet> {
        let modified =
            ["Last modified (grade)", "上次修改（评分）", "Zuletzt geändert (Bewertung)"];
        Some(Worksheet {
            modified: self.column(&modified)?,
            identifier: self.column(&["Identifier", "标识符", "ID"])?,
            grade: self.column(&["Grade", "成绩", "评分", "Bewertung"])?,
            maximum: self.column(&["Maximum grade", "最高分", "Bestwertung"]),
            group: self.column(&["Group", "小组", "Gruppe"]),
        })
    }
}
