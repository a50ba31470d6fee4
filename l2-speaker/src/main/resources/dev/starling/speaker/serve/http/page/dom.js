// Builds elements, and updates the document in place so that focus and selection survive.
// Strings only ever become text nodes or attribute values, never markup.

/** @typedef {Node | string | false | null | undefined} Child */
/** @typedef {Record<string, string | boolean | undefined>} Attributes */

/**
 * Creates an element. `data-key` identifies it among its siblings across updates.
 * @param {string} name a tag, with classes after dots: "td.number"
 * @param {Attributes} attributes one that is false or undefined is left out
 * @param {(Child | Child[])[]} children
 */
export function h(name, attributes = {}, ...children) {
  const [tag = "", ...classes] = name.split(".");
  const element = document.createElement(tag);
  if (classes.length > 0) element.className = classes.join(" ");
  for (const [key, value] of Object.entries(attributes)) {
    if (value !== false && value !== undefined) setAttribute(element, key, String(value));
  }
  for (const child of children.flat()) if (child) element.append(child);
  return element;
}

/** @param {string} id */
export function byId(id) {
  const element = document.getElementById(id);
  if (!element) throw new Error(`the page has no #${id}`);
  return element;
}

/**
 * Makes the children of `parent` equal to `children`, and keeps each node that is still wanted.
 * @param {Node} parent
 * @param {Child[]} children
 */
export function patch(parent, children) {
  const old = keyed([...parent.childNodes]);
  const wanted = keyed(
    children.flatMap((child) => {
      if (!child) return [];
      return typeof child === "string" ? new Text(child) : child;
    }),
  );
  for (const [key, node] of old) if (!wanted.has(key)) parent.removeChild(node);
  /** @type {Node | null} */
  let cursor = parent.firstChild;
  for (const [key, fresh] of wanted) {
    const kept = old.get(key);
    // Moving a node would end its focus or selection, so its siblings move around it.
    if (kept && (kept === cursor || isInUse(kept))) cursor = kept.nextSibling;
    else parent.insertBefore(kept ?? fresh, cursor);
    if (kept) update(kept, fresh);
  }
  // Two nodes in use may have had to swap; then the order counts more.
  [...wanted].forEach(([key, fresh], index) => {
    const node = old.get(key) ?? fresh;
    const there = parent.childNodes[index] ?? null;
    if (there !== node) parent.insertBefore(node, there);
  });
}

/** @param {Node[]} nodes */
function keyed(nodes) {
  /** @type {Map<string, Node>} */
  const byKey = new Map();
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const node of nodes) {
    const name = `${node.nodeName} ${node instanceof HTMLElement ? node.dataset.key : ""}`;
    const count = counts.get(name) ?? 0;
    counts.set(name, count + 1);
    byKey.set(`${count} ${name}`, node);
  }
  return byKey;
}

/** @param {Node} node */
function isInUse(node) {
  const selection = getSelection();
  const selected = selection?.type === "Range" && node.contains(selection.anchorNode);
  return selected || node.contains(document.activeElement);
}

/**
 * @param {Node} node
 * @param {Node} fresh
 */
function update(node, fresh) {
  if (node.isEqualNode(fresh)) return;
  if (!(node instanceof HTMLElement && fresh instanceof HTMLElement)) {
    node.nodeValue = fresh.nodeValue;
    return;
  }
  for (const name of node.getAttributeNames()) {
    if (!fresh.hasAttribute(name)) node.removeAttribute(name);
  }
  for (const { name, value } of fresh.attributes) {
    if (node.getAttribute(name) !== value) setAttribute(node, name, value);
  }
  patch(node, [...fresh.childNodes]);
}

/**
 * @param {HTMLElement} element
 * @param {string} name
 * @param {string} value
 */
function setAttribute(element, name, value) {
  // The Content-Security-Policy forbids the style attribute, but not the style object.
  if (name === "style") element.style.cssText = value;
  else element.setAttribute(name, value);
}
