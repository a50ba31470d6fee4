// The section "IPs": its controls and requests. The speaker filters and pages.

import { explain, get } from "./api.js";
import { byId, h, patch } from "./dom.js";
import { readFilters, withoutEmpty, writeFilters } from "./filters.js";
import { ipsView, PAGE_SIZE } from "./ips.js";
import { poll } from "./poll.js";
import { status } from "./widgets.js";

const LOADING = "Asking the nodes…";

const search = /** @type {HTMLInputElement} */ (byId("search"));
const node = /** @type {HTMLSelectElement} */ (byId("node"));
const problem = /** @type {HTMLInputElement} */ (byId("problem"));

let filters = readFilters();
/** @type {import("./api.js").IpPage | undefined} */
let page;
let fault = "";
/** @type {import("./ips.js").Detail} */
let detail = LOADING;
/** @type {string[]} */
let nodeNames = [];

const refreshPage = poll(
  500,
  (signal) => get("ips", withoutEmpty({ ...filters, ip: "", limit: String(PAGE_SIZE) }), signal),
  (/** @type {import("./api.js").IpPage} */ answer) => {
    if (answer.ips.length === 0 && answer.offset > 0) {
      const last = Math.max(0, Math.ceil(answer.matching / PAGE_SIZE) - 1);
      setFilters({ offset: String(last * PAGE_SIZE) });
      return;
    }
    page = answer;
    fault = "";
    render();
  },
  (error) => {
    fault = explain(error);
    render();
  },
);

// Less often than the list, because each request goes to every node.
const refreshDetail = poll(
  1000,
  async (signal) => (filters.ip ? get("why", { q: filters.ip }, signal) : LOADING),
  showDetail,
  (error) => showDetail(`No explanation. ${explain(error)}`),
);

/** @param {import("./ips.js").Detail} answer */
function showDetail(answer) {
  if (answer === detail) return;
  detail = answer;
  render();
}

function render() {
  const warning = fault && h("p.outdated", {}, status("warning", `This list is stale. ${fault}`));
  patch(byId("ip-list"), [warning, ...(page ? ipsView(page, filters.ip, detail) : [])]);
}

function showControls() {
  if (search.value !== filters.q) search.value = filters.q;
  problem.checked = filters.problem === "true";
  const names = [...new Set(["", ...nodeNames, filters.node])];
  patch(
    node,
    names.map((name) => h("option", { "data-key": name, value: name }, name || "All nodes")),
  );
  if (node.value !== filters.node) node.value = filters.node;
}

/** @param {Partial<import("./filters.js").Filters>} change */
export function setFilters(change) {
  const opened = filters.ip;
  filters = { ...filters, offset: "", ...change };
  if (filters.ip !== opened) {
    detail = LOADING;
    refreshDetail();
  }
  refreshPage();
  showControls();
  render();
  writeFilters(filters);
}

/** @param {string} ip */
export function toggleIp(ip) {
  setFilters({ ip: ip === filters.ip ? "" : ip, offset: filters.offset });
}

/** @param {string[]} names the choices of the node filter */
export function offerNodes(names) {
  nodeNames = names.toSorted(new Intl.Collator("en", { numeric: true }).compare);
  showControls();
}

search.addEventListener("input", () => setFilters({ q: search.value }));
node.addEventListener("change", () => setFilters({ node: node.value }));
problem.addEventListener("change", () => setFilters({ problem: problem.checked ? "true" : "" }));
window.addEventListener("hashchange", () => setFilters(readFilters()));
document.addEventListener("keydown", (event) => {
  if (event.key !== "/" || event.target === search || event.ctrlKey || event.metaKey) return;
  event.preventDefault();
  search.focus();
  search.select();
});
showControls();
