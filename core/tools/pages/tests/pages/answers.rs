//! The form of the built-in answers, and their evidence. `tests/core/golden` plays their runs.

use std::collections::BTreeSet;

use hashslot_doctor::paste::Input;
use hashslot_doctor::{Paste, examine};
use hashslot_lab::BuiltinLesson;
use hashslot_lab::reading::{Collection, PageId};
use hashslot_pages::{Article, Recording};

use crate::{answers, assert_none};

#[test]
fn questions_and_claims_have_pages_with_unique_names() {
    let count = |collection| answers().filter(|page| page.id.collection == collection).count();
    assert_eq!([Collection::Answers, Collection::Claims].map(count), [49, 6]);
    let names: BTreeSet<_> = Article::built_in().iter().map(|page| &page.id.name).collect();
    assert_eq!(names.len(), Article::built_in().len(), "`from:` finds a page by its name");
}

#[test]
fn an_answer_has_50_words_a_figure_advice_and_links() {
    let mut problems = Vec::new();
    for answer in answers() {
        let (source, front) = (&answer.lesson.source, &answer.lesson.front);
        let body = source.split_once(&format!("\n# {}\n\n", front.title)).unwrap_or_default().1;
        let lead = body.split("\n\n").next().unwrap();
        let is_known = |target: &str| match PageId::of_answer_link(target) {
            Some(id) => answers().any(|page| page.id == id && target.contains(&page.lesson.file)),
            None => target.starts_with("https://") || BuiltinLesson::linked(target).is_some(),
        };
        let mut links = source.split("](").skip(1).map(|rest| rest.split(')').next().unwrap());
        let is_error = answer.id.collection == Collection::Errors;
        let sources = body.split("\n## ").find(|section| section.starts_with("Sources\n"));
        let rules = [
            ("a bold lead below the title", lead.starts_with("**")),
            ("at most 50 words in the lead", lead.split_whitespace().count() <= 50),
            ("at most 160 characters in `about`", front.about.chars().count() <= 160),
            ("a figure", is_error || !answer.figures().is_empty()),
            ("advice", body.contains("\n## What to do\n")),
            ("further reading", body.contains("\n## Go deeper\n")),
            ("a link to a source", sources.is_some_and(|list| list.contains("](https://"))),
            ("links that lead to pages", links.all(is_known)),
        ];
        let broken = rules.into_iter().filter(|(_, holds)| !holds);
        problems.extend(broken.map(|(rule, _)| format!("{} needs {rule}", answer.id.path())));
    }
    assert_none(&problems);
}

#[test]
fn each_figure_is_confirmed_by_real_servers_or_says_why_not() {
    let mut problems = Vec::new();
    for answer in answers() {
        for figure in answer.figures().iter().filter(|figure| figure.simulated.is_none()) {
            if !Recording::stored(&figure.source.id)
                .is_some_and(|real| figure.is_confirmed_by(&real))
            {
                let (page, moment) = (answer.id.path(), figure.moment().fragment());
                problems.push(format!("{page}, {moment}: record it again, as CONTRIBUTING says"));
            }
        }
    }
    assert_none(&problems);
}

#[test]
fn the_doctor_knows_a_cause_of_each_error() {
    let has_cause = |text: &str| {
        let report = Paste::read(&[Input { name: "", text }]).map(|paste| examine(&paste));
        report
            .is_ok_and(|report| report.findings.first().is_some_and(|found| found.cause.is_some()))
    };
    let mut unknown = Vec::new();
    for page in answers().filter(|page| page.id.collection == Collection::Errors) {
        let (_, block) = page.lesson.source.split_once("```doctor\n").unwrap();
        let errors = block.lines().take_while(|line| *line != "```");
        unknown.extend(errors.filter(|error| !has_cause(error)).map(str::to_owned));
    }
    assert_none(&unknown);
}
