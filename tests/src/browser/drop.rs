//! Simulated drag-and-drop of a file onto the page.
//!
//! A script cannot drag a real file, so the events are synthesized as Chromium would send them:
//! `dragenter`, `dragover` and `drop`, each with the same file.

use serde_json::{Value, json};

use super::page::Page;

impl Page {
    /// Drops a text file on the page.
    pub async fn drop_file(&self, name: &str, text: &str) {
        self.drop_content(name, &json!(text)).await;
    }

    /// Drops a binary file on the page.
    pub async fn drop_bytes(&self, name: &str, bytes: &[u8]) {
        self.drop_content(name, &json!({ "bytes": bytes })).await;
    }

    async fn drop_content(&self, name: &str, content: &Value) {
        let script = format!(
            "const data = new DataTransfer();
            const content = {content};
            const part = content.bytes ? new Uint8Array(content.bytes) : content;
            data.items.add(new File([part], {}, {{ type: 'text/plain' }}));
            for (const kind of ['dragenter', 'dragover', 'drop']) {{
                const event = new DragEvent(kind, {{
                    bubbles: true, cancelable: true, dataTransfer: data,
                }});
                document.body.dispatchEvent(event);
            }}
            return true;",
            json!(name)
        );
        self.find("#engine[data-ready=true]").await;
        self.evaluate(&script).await;
    }
}
