// Elements that several sections share. main.js handles each button by its data-action.

import { h } from "./dom.js";

/** @typedef {import("./dom.js").Child} Child */

const SYMBOLS = { healthy: "✓", warning: "!", critical: "✕" };

/**
 * A level as shape, symbol and colour. The text beside it must say the same.
 * @param {import("./api.js").Level} level
 */
export function icon(level) {
  return h(`span.icon.${level}`, { "aria-hidden": "true", "data-symbol": SYMBOLS[level] });
}

/**
 * @param {import("./api.js").Level} level
 * @param {string} text
 */
export function status(level, text) {
  return h(`span.status.${level}`, {}, icon(level), text);
}

/**
 * @param {string} action
 * @param {string} value
 * @param {Child | Child[]} label
 * @param {import("./dom.js").Attributes} attributes
 */
export function button(action, value, label, attributes = {}) {
  const data = { type: "button", "data-action": action, "data-value": value };
  return h("button", { ...data, ...attributes }, label);
}

/**
 * A button that opens and closes a detail.
 * @param {string} action
 * @param {string} value
 * @param {string} label
 * @param {boolean} open
 */
export function disclosure(action, value, label, open) {
  return button(action, value, label, { class: "disclosure", "aria-expanded": String(open) });
}

/**
 * @param {string} id of the section
 * @param {string} title
 * @param {Child[]} rest
 */
export function heading(id, title, ...rest) {
  return h("div.heading", {}, h("h2", { id: `${id}-title` }, title), rest);
}

/**
 * @param {(string | false)[]} columns
 * @param {Child[]} bodies one tbody for each entry, with its row and its open detail
 */
export function table(columns, bodies) {
  const cells = columns.map((title) => title && h("th", { scope: "col" }, title));
  return h("table", {}, h("thead", {}, h("tr", {}, cells)), bodies);
}

/**
 * A cell. A narrow screen has no table head, and shows `label` before the content.
 * @param {string} label
 * @param {Child[]} content
 */
export function cell(label, ...content) {
  return h("td", { "data-label": label || undefined }, content);
}

/**
 * @param {number} columns
 * @param {(Child | Child[])[]} content
 */
export function detailRow(columns, ...content) {
  const only = h("td", { colspan: String(columns) }, ...content);
  return h("tr.detail", { "data-key": "detail" }, only);
}

/**
 * Terms, each with its lines. A term without a line is left out.
 * @param {[string, Child[]][]} entries
 */
export function facts(entries) {
  const groups = entries.map(([term, lines]) => {
    const values = lines.filter(Boolean).map((line) => h("dd", {}, line));
    return values.length > 0 && h("div", { "data-key": term }, h("dt", {}, term), values);
  });
  return h("dl", {}, groups);
}

/** @param {string} text */
export function remedy(text) {
  return text && h("p.remedy", {}, h("b", {}, "What to do: "), prose(text));
}

/**
 * A sentence of the speaker's, with its commands in backticks set as code.
 * @param {string} text
 */
export function prose(text) {
  return text.split(/`([^`]+)`/).map((part, index) => (index % 2 ? h("code", {}, part) : part));
}

/** @param {string} text */
export function muted(text) {
  return h("span.muted", {}, text);
}
