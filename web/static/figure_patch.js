// Updates an SVG in place, so that the focus, a press under way and transitions survive a frame.
//

/**
 * Gives `old` the attributes and the descendants of `next`, which is taken apart.
 * @param {Element} old
 * @param {Element} next
 */
export function patch(old, next) {
  if (old.isEqualNode(next)) return;

  for (const name of old.getAttributeNames()) {
    if (!next.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of next.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }

  if (next.firstElementChild) patchChildren(old, next);
  else if (old.firstElementChild || old.textContent !== next.textContent) {
    old.textContent = next.textContent;
  }
}

/**
 * Nodes and moving marks have keys. The cards' group has one too: its index changes with the layers.
 * @param {Element} element
 * @returns {string | undefined}
 */
const keyOf = (element) =>
  element.dataset.key ?? element.dataset.port ?? (element.matches(".nodes") ? "nodes" : undefined);

/**
 * @param {Element} old
 * @param {Element} next
 */
function patchChildren(old, next) {
  const wanted = new Set([...next.children].map(keyOf));
  const keyed = new Map();
  for (const child of [...old.children].filter(keyOf)) {
    if (wanted.has(keyOf(child))) keyed.set(keyOf(child), child);
    else child.remove();
  }

  // A kept element is never moved, which would end its transition and take its focus.
  const kept = new Set();
  let cursor = old.firstElementChild;
  for (const child of [...next.children]) {
    const isAlike = cursor?.tagName === child.tagName && !keyOf(cursor) && !kept.has(cursor);
    const match = keyOf(child) ? keyed.get(keyOf(child)) : isAlike && cursor;
    if (match) {
      patch(match, child);
      cursor = match.nextElementSibling;
    } else {
      old.insertBefore(child, cursor);
    }
    kept.add(match || child);
  }
  for (const child of [...old.children]) if (!kept.has(child)) child.remove();
}
