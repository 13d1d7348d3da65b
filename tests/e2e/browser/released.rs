//! The files, browser storage and SCORM records of a released site still open.
//! `tests/released/README.md` describes the files, which `STORE_RELEASE=<commit>` writes.

use std::fs;
use std::path::{Path, PathBuf};

use hashslot_tests::browser::{Browser, Build, BuildServer, Page};
use hashslot_tests::released::{new_release, read, releases};
use serde_json::{Value, json};

use super::course::publish;
use super::platform::{STATUS, answer, blank, launch, leave, new_student, scored_package};
use super::reading::SITE;

const MANIFEST: &str = "read/files.txt";
const SUSPEND_DATA: &str = "cmi.suspend_data";

/// The file with this name of each release that has one.
fn files_named(name: &str) -> Vec<PathBuf> {
    let mut paths: Vec<_> = releases().iter().map(|release| release.join(name)).collect();
    paths.retain(|path| path.exists());
    assert!(!paths.is_empty(), "{name}");
    paths
}

/// Writes the browser's two storages to `path`, with the fields of `more`.
async fn store(page: &Page, path: &Path, mut more: Value) {
    for storage in ["localStorage", "sessionStorage"] {
        more[storage] = page.evaluate(&format!("return {{ ...{storage} }};")).await;
    }
    fs::write(path, format!("{more:#}\n")).unwrap();
}

/// Serves `build` at a new origin, at which the browser has only this `storage` of `kept`.
async fn restore(page: &Page, build: &Build, kept: &Value, storage: &str) -> BuildServer {
    let server = BuildServer::start(build);
    page.goto(&format!("{}favicon.svg", server.url)).await;
    page.evaluate(&format!("Object.assign({storage}, {});", kept[storage])).await;
    server
}

#[test]
fn the_pages_of_a_released_site_keep_their_paths() {
    if let Some(release) = new_release() {
        fs::copy(SITE.join(MANIFEST), release.join("files.txt")).unwrap();
    }
    for path in files_named("files.txt") {
        let list = read(&path);
        let mut pages: Vec<&str> = list.lines().filter(|name| name.ends_with(".html")).collect();
        assert!(pages.len() > 100, "{pages:?}");
        pages.retain(|name| !SITE.join(name).is_file());
        assert!(pages.is_empty(), "{}: gone are {pages:#?}", path.display());
    }
}

#[test]
fn a_new_site_replaces_the_files_of_a_released_one_and_no_others() {
    const OWN: &str = "read/answers/mine.html";
    for path in files_named("files.txt") {
        let (out, list) = (tempfile::tempdir().unwrap(), read(&path));
        let names = || list.lines().chain([OWN]);
        for file in names().map(|name| out.path().join(name)) {
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(file, "old").unwrap();
        }
        fs::write(out.path().join(MANIFEST), &list).unwrap();
        let output = publish(&path.with_file_name("course"), "--out", out.path());
        assert!(output.status.success(), "{output:?}");
        let is_old = |name: &&str| fs::read(out.path().join(name)).is_ok_and(|text| text == b"old");
        assert_eq!(Vec::from_iter(names().filter(is_old)), [OWN]);
    }
}

#[tokio::test]
async fn a_chosen_language_is_read_from_either_storage() {
    let Some(browser) = Browser::pooled().await else { return };
    let (page, build) = (blank(&browser).await, Build::of_site());
    if let Some(release) = new_release() {
        let server = BuildServer::start(&build);
        page.goto(&format!("{}lessons.html", server.url)).await;
        page.click("a[data-language=zh-Hans]").await;
        page.find("html[lang=zh-Hans]").await;
        store(&page, &release.join("language.json"), json!({})).await;
    }
    for path in files_named("language.json") {
        let kept: Value = read(&path).parse().unwrap();
        for storage in ["localStorage", "sessionStorage"] {
            let server = restore(&page, &build, &kept, storage).await;
            page.goto(&format!("{}lessons.html", server.url)).await;
            page.find("html[lang=zh-Hans]").await;
        }
    }
}

/// Ann has finished both lessons of `course/`, with one right answer.
#[tokio::test]
async fn points_are_read_from_the_platform_alone_and_from_the_browser_alone() {
    let Some(browser) = Browser::pooled().await else { return };
    let page = blank(&browser).await;
    if let Some(release) = new_release() {
        let server = BuildServer::start(&scored_package(&release.join("course")));
        launch(&page, &server, &new_student("ann")).await;
        answer(&page, "A", 0).await;
        page.evaluate("location.hash = '#file=02-wrong';").await;
        answer(&page, "B", 1).await;
        page.wait_for_value(&format!("return top.record['{STATUS}'] === 'completed';")).await;
        let record = leave(&page, 0).await;
        store(&page, &release.join("scorm.json"), json!({ "record": record })).await;
    }
    for path in files_named("scorm.json") {
        let kept: Value = read(&path).parse().unwrap();
        let build = scored_package(&path.with_file_name("course"));
        let mut suspended = new_student("ann");
        suspended[SUSPEND_DATA] = kept["record"][SUSPEND_DATA].clone();
        let school = restore(&page, &build, &kept, "localStorage").await;
        let home = BuildServer::start(&build);
        // The platform has only the report that a package sends at its launch.
        let mut begun = new_student("ann");
        (begun[SUSPEND_DATA], begun[STATUS]) = (json!("1:"), json!("incomplete"));
        for (computer, record) in [(&school, begun), (&home, suspended)] {
            launch(&page, computer, &record).await;
            assert_eq!(leave(&page, 50).await[STATUS], "completed");
        }
        launch(&page, &school, &new_student("ann")).await;
        assert_eq!(leave(&page, 0).await[STATUS], "incomplete", "a new attempt");
    }
}

#[tokio::test]
async fn a_level_that_was_won_before_it_had_a_challenge_stays_won() {
    let Some(browser) = Browser::pooled().await else { return };
    let paths = files_named("progress.json");
    let path = paths.iter().find(|path| path.ends_with("27465941/progress.json")).unwrap();
    let kept = json!({ "localStorage": read(path).parse::<Value>().unwrap() });
    let page = blank(&browser).await;
    let server = restore(&page, &Build::of_site(), &kept, "localStorage").await;
    page.goto(&format!("{}#lesson=a-server-dies", server.url)).await;
    page.wait_for_text("#the-end", "Level won").await;
    page.click("#new-challenge").await;
    page.find("#to-challenge").await;
    page.goto(&format!("{}lessons.html", server.url)).await;
    page.find("[data-key=a-server-dies][data-state=done]").await;
}
