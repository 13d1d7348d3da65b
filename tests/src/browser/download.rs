//! File downloads from the web app.

use std::fs;

use serde_json::json;

use super::page::Page;

impl Page {
    /// Clicks a button that downloads `file` and returns its contents.
    pub async fn download(&self, button: &str, file: &str) -> Vec<u8> {
        // Tests run in parallel and save files of the same name.
        let folder = tempfile::tempdir().expect("a temporary directory can be created");
        let path = folder.path().join(file);
        let params = json!({ "behavior": "allow", "downloadPath": folder.path() });
        self.cdp("Browser.setDownloadBehavior", params).await;
        self.click(button).await;
        // Chromium creates an empty file first, and then moves the complete one there.
        let read = || fs::read(&path).ok().filter(|bytes| !bytes.is_empty());
        self.poll(async || read().ok_or_else(|| format!("{button} saves no {file}"))).await
    }
}
