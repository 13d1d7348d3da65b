//! The copy of a site that a page stores for offline use.

use super::page::Page;

/// JavaScript that ends the pause of `offline.js`, and then tells whether it has stored the site.
const IS_STORED: &str = "return (async () => {
    const hasBegun = pageClock.endPausesOf(10000);
    const { held, pending } = await navigator.locks.query();
    const record = await (await caches.match(new URL('kept.json', location)))?.json();
    return hasBegun && held.length + pending.length === 0
        && record?.build === document.documentElement.dataset.build
        && navigator.serviceWorker.controller !== null;
})();";

impl Page {
    /// Waits until the site of the shown build is stored, and its service worker is in control.
    pub async fn wait_until_stored(&self) {
        self.wait_for_value(IS_STORED).await;
    }
}
