//! The machines layer: zones on the stage, the verdict on losses, and its two buttons.

use hashslot_tests::browser::{Browser, FileServer, Page, Screen, Theme};

/// Zone a has two of the three masters.
const LESSON: &str = "---\nformat: 1\nredis: \"7.0\"\ntitle: Zones\nabout: Three zones.\nminutes: 1
misconception: None.\nlayers: machines\ncluster: { masters: 3, replicas: 1, node-timeout: 2s }\n---

```lab setup
$ place 7000 7001 on m1 in zone a
$ place 7004 7005 on m2 in zone b
$ place 7002 7003 on m3 in zone c
```

The nodes have been placed.
";

async fn opened(screen: Screen) -> Option<(Browser, FileServer, Page)> {
    let browser = Browser::pooled().await?;
    let server = FileServer::start().await;
    let page = browser.open(&server.lesson("hash-slots"), screen, Theme::Light).await;
    page.use_manual_clock().await;
    page.drop_file("zones.md", LESSON).await;
    page.wait_for_text("#survival", "2 of 3 masters would be gone").await;
    Some((browser, server, page))
}

#[tokio::test]
async fn the_repair_makes_the_cluster_survive_every_zone() {
    let Some((_browser, _server, page)) = opened(Screen::DESKTOP).await else { return };
    page.find(".zone.alarmed[data-zone='zone a']").await;
    page.wait_for_text("#survival", "7004> CLUSTER FAILOVER").await;
    page.screenshot("machines").await;
    assert_eq!(page.audit("machines").await, Vec::<String>::new());
    page.click("#try-repair").await;
    page.tick_until_text("#survival[data-state=safe]", "any one machine or any one zone").await;
    page.tick_until_found(".node[data-port='7004'][data-role=master]").await;
    page.assert_clean().await;
}

#[tokio::test]
async fn a_fatal_loss_can_be_watched_on_a_phone() {
    let Some((_browser, _server, page)) = opened(Screen::PHONE).await else { return };
    page.assert_fits().await;
    page.screenshot("machines-phone").await;
    page.click("#watch-loss").await;
    page.tick_until_found(".node[data-port='7001'][data-truth=gone]").await;
    page.tick_until_text("#survival", "does not serve all keys now").await;
    page.assert_clean().await;
}
