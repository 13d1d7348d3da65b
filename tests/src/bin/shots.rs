//! Takes a screenshot of every scene, on every screen and in both themes, into `target/shots`.
//!
//! ```text
//! cargo run -p hashslot-tests --features tools --bin shots         all
//! cargo run -p hashslot-tests --features tools --bin shots beliefs  those with it in their name
//! ```

use std::env;

use hashslot_tests::browser::{
    Browser, FileServer, InlineClient, SCENES, Scene, Screen, Served, Theme,
};

const SCREENS: [Screen; 3] = [Screen::DESKTOP, Screen::TABLET, Screen::PHONE];
const PROJECTORS: [Screen; 1] = [Screen::PROJECTOR];

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let wanted = env::args().nth(1).unwrap_or_default();
    let Some(browser) = Browser::start().await else {
        return;
    };
    let server = FileServer::start().await;
    for scene in SCENES {
        let screens: &[Screen] = if scene.is_for_projector { &PROJECTORS } else { &SCREENS };
        for &screen in screens {
            for theme in [Theme::Light, Theme::Dark] {
                let name = format!("{}-{}-{}", scene.name, screen.width, theme.name());
                if name.contains(&wanted) {
                    shoot(&browser, &server, scene, (screen, theme), &name).await;
                }
            }
        }
    }
    for screen in SCREENS {
        for theme in [Theme::Light, Theme::Dark] {
            let name = format!("{SERVED}-{}-{}", screen.width, theme.name());
            if name.contains(&wanted) {
                shoot_served(&browser, (screen, theme), &name).await;
            }
        }
    }
}

/// The name of the screenshot in which the stage shows the redirect of a real client.
const SERVED: &str = "a-real-client-is-moved";

async fn shoot_served(browser: &Browser, (screen, theme): (Screen, Theme), name: &str) {
    let served = Served::at(7000, &[]);
    let page = browser.open(&served.url, screen, theme).await;
    page.wait_for_text("#far-end", "connected").await;
    let mut client = InlineClient::connect(served.port(1));
    for key in ["foo", "hello", "user:1"] {
        client.command(&format!("GET {key}")).expect("it is answered");
    }
    let mut client = InlineClient::connect(served.port(0));
    page.wait_for_text("#far-end", "2 connections are open").await;
    page.wait_until_stable().await;
    client.command("GET foo").expect("it is answered");
    page.find("#stage .message").await;
    page.screenshot_to("target/shots", name).await;
    println!("target/shots/{name}.png");
}

async fn shoot(
    browser: &Browser,
    server: &FileServer,
    scene: &Scene,
    (screen, theme): (Screen, Theme),
    name: &str,
) {
    let page = scene.open(browser, &server.url, screen, theme).await;
    page.wait_until_stable().await;
    page.screenshot_to("target/shots", name).await;
    println!("target/shots/{name}.png");
}
