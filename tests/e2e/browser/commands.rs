//! The web app's terminal supports all commands: strings, other types and scripts.

use hashslot_tests::browser::{Browser, FileServer, Screen, Theme};

#[tokio::test]
async fn typed_commands_of_all_kinds_work_on_the_same_keys() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let server = FileServer::start().await;
    let page =
        browser.open(&server.lesson("first-five-minutes"), Screen::DESKTOP, Theme::Light).await;
    page.find("#engine[data-ready=true]").await;
    page.press("`").await;
    for (line, output) in [
        ("SET {a}text hello", "OK"),
        ("LPUSH {a}list one two", "(integer) 2"),
        ("EVAL \"return redis.call('get', KEYS[1])\" 1 {a}text", "\"hello\""),
    ] {
        page.type_into("#terminal-line", &format!("{line}\n")).await;
        let output = output.replace('"', "\\\"");
        page.wait_for_value(&format!(
            "return document.querySelector('#terminal-log').innerText.includes(\"{output}\");"
        ))
        .await;
    }
}
