//! File downloads from the web app.

use std::fs;

use serde_json::json;

use super::page::Page;
use super::root;

impl Page {
    /// Clicks a button that downloads `file` and returns its contents. The file stays in
    /// `target/downloads`.
    pub async fn download(&self, button: &str, file: &str) -> Vec<u8> {
        let folder = root().join("target/downloads");
        let path = folder.join(file);
        fs::create_dir_all(&folder).expect("target can be written");
        if path.exists() {
            fs::remove_file(&path).expect("target can be written");
        }
        let params = json!({ "behavior": "allow", "downloadPath": folder });
        self.cdp("Browser.setDownloadBehavior", params).await;
        self.click(button).await;
        // Chromium creates an empty file first, and then moves the complete one there.
        let read = || fs::read(&path).ok().filter(|bytes| !bytes.is_empty());
        self.poll(async || read().ok_or_else(|| format!("{button} saves no {file}"))).await
    }
}
