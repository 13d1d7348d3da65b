//! The page for teachers: the plans, how to hold a class, and every unit with its notes.

use hashslot_lab::plans::{PLANS, Plan, Way};
use hashslot_lab::{BUILTIN_INCIDENTS, BUILTIN_WORKSHOPS, BuiltinLesson, TRACKS, path};
use hashslot_lesson::format::{FrontMatter, Markdown, Node};
use hashslot_message::{Message, message};
use maud::{Html, html};

use super::{ROOT, frame, prose};
use crate::{Page, Site};

/// The start of the comment with the notes of a built-in unit.
const NOTES_START: &str = "<!--\nFor the teacher";

/// The fragment that released links have for the predecessor of each of the [`PLANS`].
const FORMER_ANCHORS: [&str; PLANS.len()] =
    ["plan-introduction", "plan-failover", "plan-distributed-systems", "plan-hands-on"];

pub fn teachers(site: &Site) -> String {
    let title = t!(site, "Teach Redis Cluster");
    let about = t!(
        site,
        "Choose a plan, press Present, and give your students its link. Everything runs in the \
         browser, and nobody needs an account."
    );
    let main = html! {
        .teachers {
            h1 { (title) }
            p.lead { (about) }
            ul.plan-index {
                @for plan in PLANS {
                    li { a href={ "#plan-" (plan.name) } {
                        b { (t!(site, "{minutes} minutes", minutes = plan.minutes)) }
                        " " (plain(site, plan.title))
                    } }
                }
            }
            (how_to(site))
            @for (one, former) in PLANS.iter().zip(FORMER_ANCHORS) {
                span id=(former) {}
                (plan(site, one))
            }
            (all_units(site))
        }
    };
    frame::page(site, Page::Teachers, &title, &about, &main)
}

fn how_to(site: &Site) -> Html {
    let parts = [
        (
            message!("Present"),
            message!(
                "Page Down goes on, and Page Up goes back; a remote works too. Each question \
                 comes before its answer. To try a student's idea, click a node. Nothing is \
                 recorded."
            ),
        ),
        (
            message!("Get marks"),
            message!(
                "Students choose \"Hand in your work\" in the menu, and send you the file. The \
                 program hashslot reads a folder of these with `hashslot results FOLDER`."
            ),
        ),
        (
            message!("Let them vote"),
            message!(
                "In a live class, students vote on their phones, and you get their marks \
                 without any files. This needs the program hashslot on your computer. Each plan \
                 has the command."
            ),
        ),
    ];
    html! {
        dl.how-to {
            @for (name, text) in parts {
                div {
                    dt { (name.render(site.translation())) }
                    dd { (with_code(&text.render(site.translation()))) }
                }
            }
        }
    }
}

fn plan(site: &Site, plan: &Plan) -> Html {
    let Plan { name, minutes, .. } = *plan;
    let (first, used) = (plan.units[0].0, plan.minutes_of_first(plan.units.len()));
    let present = |id: &str| format!("{ROOT}index.html?present&plan={name}#lesson={id}");
    let taught = plan.ids().filter_map(BuiltinLesson::find);
    let names = Vec::from_iter(taught.map(BuiltinLesson::short_name));

    // Released links lead to a plan by its minutes.
    let is_first = Plan::find(minutes).is_some_and(|first| first.name == name);
    html! {
        section.plan id=[is_first.then(|| format!("plan-{minutes}"))] {
            (prose::heading(site, 2, &format!("plan-{name}"), &html! {
                (t!(site, "{minutes} minutes: {title}", minutes, title = plain(site, plan.title)))
            }))
            p {
                (t!(site, "Your students need to know only GET and SET.")) " "
                (t!(site, "Afterwards, they can do this:"))
            }
            ul { @for aim in plan.aims { li { (plain(site, aim)) } } }
            p.play {
                a.button href=(present(first)) hreflang=[language_of(site, first)] target="_blank" {
                    (t!(site, "Present"))
                }
            }
            p.for-students {
                a href={ (ROOT) "index.html?plan=" (name) "#lesson=" (first) } {
                    (t!(site, "The link for your students"))
                }
                " " (t!(site, "leads them through these units and the homework."))
                code {}
            }

            table.units {
                thead { tr {
                    th { (t!(site, "Begins")) } th { (t!(site, "Unit")) }
                    th { (t!(site, "Minutes")) } th { (t!(site, "How")) }
                } }
                tbody {
                    @for (index, &(id, way)) in plan.units.iter().enumerate() {
                        tr {
                            td { (clock(plan.minutes_of_first(index))) }
                            (cells(site, id))
                            td { @match way {
                                Way::Presented => a href=(present(id)) target="_blank"
                                    hreflang=[language_of(site, id)] {
                                    (t!(site, "You present"))
                                },
                                Way::Played => (t!(site, "Students play")),
                            } }
                        }
                    }
                }
                tfoot { tr {
                    td { (clock(used)) }
                    td { (t!(site, "Time to spare, for questions or a break")) }
                    td { (minutes - used) } td {}
                } }
            }

            h3 { (t!(site, "Homework")) }
            table.units { tbody { @for id in plan.homework { tr { (cells(site, id)) } } } }
            h3 { (t!(site, "To read")) }
            ul { @for text in plan.reading { li {
                span lang="en" { (text.authors) ": " cite { (text.title) } ". " }
                (plain(site, text.purpose))
            } } }
            h3 { (t!(site, "As a live class")) }
            p {
                (t!(site, "While students play a unit, choose Own pace. To jump to another unit, \
                    press Esc, and open the menu."))
            }
            pre.code tabindex="0" { code {
                "hashslot class " (names.join(" ")) " --bind 0.0.0.0 --out my-class\n"
                "hashslot results my-class --gradebook > marks.csv"
            } }
        }
    }
}

fn all_units(site: &Site) -> Html {
    let ids = |units: &[BuiltinLesson]| Vec::from_iter(units.iter().map(|unit| unit.id));
    let mut groups = vec![
        (message!("The course"), path::units().map(|unit| unit.id).collect()),
        (message!("Workshop"), ids(BUILTIN_WORKSHOPS)),
        (message!("Practice"), path::practice().map(|level| level.id).collect()),
    ];
    groups.extend(TRACKS.iter().map(|it| (Message::plain(it.title), it.lessons.to_vec())));
    groups.push((message!("Incidents"), ids(BUILTIN_INCIDENTS)));

    let name_of = |id| BuiltinLesson::find(id).map(BuiltinLesson::short_name).unwrap_or_default();
    let can_present =
        |id| BuiltinLesson::find(id).is_some_and(|it| it.is_lesson() || it.is_level());
    html! {
        section.plan {
            (prose::heading(site, 2, "units", &html! { (t!(site, "Make your own plan")) }))
            p {
                (with_code(&t!(site, "In the course, each chapter answers one question and ends \
                    in a challenge. The short levels are for practice, and the other lessons go \
                    further. In an incident, students find a hidden fault. `hashslot class` and \
                    `hashslot site` take any of these names, `course` for the whole course, and \
                    files of your own.")))
                " " a href={ (ROOT) "index.html#write" } { (t!(site, "Write a lesson")) }
            }
            @for (title, ids) in groups {
                h3 { (title.render(site.translation())) }
                table.units { tbody {
                    @for id in ids {
                        tr {
                            (cells(site, id))
                            td {
                                @if can_present(id) {
                                    a href={ (ROOT) "index.html?present#lesson=" (id) }
                                        hreflang=[language_of(site, id)] target="_blank" {
                                        (t!(site, "Present"))
                                    }
                                }
                                code { (name_of(id)) }
                            }
                        }
                    }
                } }
            }
        }
    }
}

/// The cell that describes a unit, and the one with its minutes.
fn cells(site: &Site, id: &str) -> Html {
    let unit = BuiltinLesson::find(id).expect("a test finds every unit");
    let front = FrontMatter::parse(unit.source).expect("a test plays every built-in text");
    let title_of =
        |id: &String| Some(site.translation().plain(&BuiltinLesson::find(id)?.describe().title));
    let needs = Vec::from_iter(front.needs.iter().filter_map(title_of));
    html! {
        td.unit {
            @if unit.is_level() { (t!(site, "Level")) " " (unit.number()) ": " }
            a href={ (ROOT) "index.html#lesson=" (id) } hreflang=[language_of(site, id)] {
                (prose::plain(site, &front.title))
            }
            " " (prose::plain(site, &front.about))
            details {
                summary { (t!(site, "Notes")) }
                p {
                    b { (t!(site, "The false belief:")) }
                    " " (prose::plain(site, &front.misconception))
                }
                @if !needs.is_empty() {
                    p { (t!(site, "First you need: {lessons}", lessons = needs.join(", "))) }
                }
                (prose::blocks(site, &notes(unit.source)))
            }
        }
        td { (front.minutes) }
    }
}

/// The notes in a built-in text, without their first line.
fn notes(source: &str) -> Vec<Node> {
    let comment = source.split_once(NOTES_START).and_then(|(_, rest)| rest.split_once("-->"));
    let text = comment.and_then(|(notes, _)| notes.split_once('\n')).unwrap_or_default().1;
    Markdown::parse(text).nodes
}

/// The language of a unit, if this page is translated and the unit is not.
fn language_of(site: &Site, id: &str) -> Option<&'static str> {
    let is_english = BuiltinLesson::find(id).is_some_and(|unit| !unit.is_translated());
    site.language().english_hreflang().filter(|_| is_english)
}

fn clock(minutes: u32) -> String {
    format!("{}:{:02}", minutes / 60, minutes % 60)
}

fn plain(site: &Site, text: &'static str) -> String {
    Message::plain(text).render(site.translation())
}

/// Renders the parts of a text between backticks as code.
fn with_code(text: &str) -> Html {
    html! {
        @for (index, part) in text.split('`').enumerate() {
            @if index % 2 == 1 { code { (part) } } @else { (part) }
        }
    }
}
