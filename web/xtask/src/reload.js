// Added to each page by `make watch`: reloads it when the server has a newer build.
const POLL_INTERVAL_MS = 500;

async function poll() {
  try {
    const latest = await (await fetch("build")).text();
    if (latest !== document.documentElement.dataset.build) return location.reload();
  } catch {
    // The server has stopped, and may be started again.
  }
  setTimeout(poll, POLL_INTERVAL_MS);
}

setTimeout(poll, POLL_INTERVAL_MS);
