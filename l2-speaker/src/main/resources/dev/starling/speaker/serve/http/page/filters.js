// The IP list's filters and opened IP. They live in the URL's fragment, so a link shares them.

const NAMES = /** @type {const} */ (["q", "node", "problem", "offset", "ip"]);

/** @typedef {Record<(typeof NAMES)[number], string>} Filters */

export function readFilters() {
  const given = new URLSearchParams(location.hash.slice(1));
  const entries = NAMES.map((name) => [name, given.get(name) ?? ""]);
  const filters = /** @type {Filters} */ (Object.fromEntries(entries));
  if (!/^[1-9]\d{0,4}$/.test(filters.offset)) filters.offset = "";
  if (filters.problem !== "true") filters.problem = "";
  return filters;
}

/** @param {Filters} filters */
export function writeFilters(filters) {
  const url = new URL(location.href);
  url.hash = new URLSearchParams(withoutEmpty(filters)).toString();
  history.replaceState(null, "", url);
}

/** @param {Record<string, string>} parameters */
export function withoutEmpty(parameters) {
  return Object.fromEntries(Object.entries(parameters).filter(([, value]) => value));
}
