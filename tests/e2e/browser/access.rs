//! Accessibility of the web app: axe audits, keyboard reachability and visible focus.

use hashslot_tests::browser::{Browser, FileServer, SCENES, Screen, Theme};
use hashslot_tests::seeds;

const SCREENS: [Screen; 3] = [Screen::DESKTOP, Screen::TABLET, Screen::PHONE];

#[tokio::test]
async fn axe_finds_nothing_serious_on_any_screen() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let server = FileServer::start().await;
    let mut found = Vec::new();
    for (index, scene) in SCENES.iter().enumerate() {
        let screens: &[Screen] =
            if scene.is_for_projector { &[Screen::PROJECTOR] } else { &SCREENS };
        let looks = screens.iter().flat_map(|&it| [(it, Theme::Light), (it, Theme::Dark)]);
        let mut looks: Vec<(Screen, Theme)> = looks.collect();
        // `.ci/run` audits each scene in one screen and theme, in rotation; `make conformance`
        // audits all.
        if !seeds::is_thorough() {
            looks = vec![looks[index % looks.len()]];
        }
        let page = scene.open(&browser, &server.url, looks[0].0, looks[0].1).await;
        for (screen, theme) in looks {
            page.set_theme(theme).await;
            page.resize(screen).await;
            page.wait_until_stable().await;
            let name = format!("{}, {} px, {}", scene.name, screen.width, theme.name());
            found.extend(page.audit(&name).await);
        }
    }
    assert!(found.is_empty(), "axe found\n{}", found.join("\n"));
}

/// JavaScript that adds accessibility violations: low-contrast text, an image without alt text, and
/// a button without a focus indicator.
const BARRIERS: &str = "
    const add = (name, style, text) => {
        const element = document.createElement(name);
        Object.assign(element.style, style);
        element.textContent = text;
        document.querySelector('main').prepend(element);
        return element;
    };
    add('p', { color: '#bbbbbb', background: '#ffffff' }, 'hardly to be read');
    add('img', {}, '').src = 'favicon.svg';
    add('button', { outline: 'none', boxShadow: 'none' }, 'dark').focus();
    return true;";

#[tokio::test]
async fn barriers_are_found() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let server = FileServer::start().await;
    let page = SCENES[0].open(&browser, &server.url, Screen::DESKTOP, Theme::Light).await;
    page.evaluate(BARRIERS).await;
    let unseen = page.focus_problem().await;
    assert_eq!(unseen.as_deref(), Some("nothing marks it"));
    let found = page.audit("a page with barriers").await.join("\n");
    let has_axe = std::env::var("CI").as_deref() == Ok("true") || !found.is_empty();
    for rule in ["color-contrast", "image-alt"] {
        assert!(!has_axe || found.contains(rule), "{rule}: {found}");
    }
}

/// The controls that must be reachable with Tab on every screen.
const TAB_STOPS: [&str; 5] = ["#play", "#why", "#share", "#track", "#next-event"];

#[tokio::test]
async fn every_stop_of_the_keyboard_is_seen() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let server = FileServer::start().await;
    let names = ["after-the-failover", "own-runs", "beliefs", "counter-run"];
    let mut problems = Vec::new();
    for (index, scene) in SCENES.iter().filter(|scene| names.contains(&scene.name)).enumerate() {
        // `.ci/run` checks each scene on one screen, in rotation.
        let usual = [SCREENS[index % SCREENS.len()]];
        let screens: &[Screen] = if seeds::is_thorough() { &SCREENS } else { &usual };
        let page = scene.open(&browser, &server.url, screens[0], Theme::Light).await;
        for &screen in screens {
            page.resize(screen).await;
            page.wait_until_stable().await;
            let (stops, unseen) = page.tab_around().await;
            let missing =
                TAB_STOPS.iter().filter(|id| !stops.iter().any(|stop| stop.contains(**id)));
            let place = format!("{}, {} px", scene.name, screen.width);
            problems.extend(missing.map(|id| format!("{place}: {id} cannot be reached")));
            problems.extend(unseen.iter().map(|problem| format!("{place}: {problem}")));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}
