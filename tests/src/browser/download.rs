//! Files that the page saves, as they arrive on the disk.

use std::fs;

use serde_json::json;

use super::page::{LOOK_EVERY, PATIENCE, Page};
use super::root;

impl Page {
    /// Clicks a button that saves a file of this name; its content. It stays in `target/downloads`.
    pub async fn download(&self, button: &str, file: &str) -> Vec<u8> {
        let folder = root().join("target/downloads");
        let path = folder.join(file);
        fs::create_dir_all(&folder).expect("target can be written");
        if path.exists() {
            fs::remove_file(&path).expect("target can be written");
        }
        let wish = json!({ "behavior": "allow", "downloadPath": folder });
        self.command("Browser.setDownloadBehavior", wish).await;
        self.click(button).await;
        let deadline = tokio::time::Instant::now() + PATIENCE;
        loop {
            // Chromium takes the name with an empty file, and then moves the whole one there.
            match fs::read(&path) {
                Ok(bytes) if !bytes.is_empty() => return bytes,
                _ => assert!(tokio::time::Instant::now() < deadline, "{button} saves no {file}"),
            }
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }
}
