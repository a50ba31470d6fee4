// The nodes: a row each, or in a large cluster rows for the troubled ones and chips for the rest.

import { h } from "./dom.js";
import { FEATURES } from "./features.js";
import { age, count, list, number, words } from "./format.js";
import { linkFault, nodeDetail } from "./node-detail.js";
import {
  button,
  cell,
  detailRow,
  disclosure,
  heading,
  icon,
  muted,
  status,
  table,
} from "./widgets.js";

/** @typedef {import("./api.js").ClusterNode} ClusterNode */
/** @typedef {import("./api.js").Level} Level */

const ROWS = 12;
const SEVERITY = { critical: 0, warning: 1, healthy: 2 };
const NATURAL = new Intl.Collator("en", { numeric: true });

/**
 * @param {import("./api.js").Cluster} cluster
 * @param {Set<string>} open
 */
export function nodesView(cluster, open) {
  const { verdict } = cluster;
  const nodes = cluster.nodes
    .map((node) => ({ node, level: levelOf(node, verdict), open: open.has(`node ${node.name}`) }))
    .sort(
      (a, b) => SEVERITY[a.level] - SEVERITY[b.level] || NATURAL.compare(a.node.name, b.node.name),
    );
  const compact = nodes.length > ROWS && !open.has("nodes");
  /** @type {(level: Level, index: number) => boolean} */
  const isChip = (level, index) => compact && (level === "healthy" || index >= ROWS);
  const rows = nodes.filter((each, index) => each.open || !isChip(each.level, index));
  const chips = nodes.filter((each, index) => isChip(each.level, index));
  const troubled = nodes.filter((each) => each.level !== "healthy").length;
  const bgp = nodes.some(({ node }) => node.report?.bgp);
  return [
    heading(
      "nodes",
      "Nodes",
      troubled > 0 && muted(`${troubled} of ${nodes.length} to look at`),
      nodes.length > ROWS && button("toggle", "nodes", compact ? "Show all as rows" : "Compact"),
    ),
    rows.length > 0 &&
      table(
        ["Node", "State", "Owns", "Links", "Checks", bgp && "BGP sessions", "Key", "Version"],
        rows.map((each) => row(each.node, each.level, each.open, bgp)),
      ),
    chips.length > 0 &&
      h(
        "ul.chips",
        {},
        chips.map((each) => chip(each.node, each.level, each.open)),
      ),
  ];
}

/**
 * @param {ClusterNode} node
 * @param {import("./api.js").Verdict} verdict
 * @returns {Level}
 */
function levelOf({ name, member, state, excluded, report }, verdict) {
  if (state === "RESTARTING" || state === "UNKNOWN") return "warning";
  if (!member || state === "ISOLATED" || state === "LOCAL_STALL") return "critical";
  const troubled =
    (state !== "ACTIVE" && !excluded) ||
    !report ||
    report.overdue ||
    isAtFault(name, report, verdict) ||
    report.strained ||
    report.checks.failing > 0 ||
    report.links.some((link) => link.dead) ||
    report.settings.faults.length > 0 ||
    (report.bgp && report.bgp.establishedCount < report.bgp.sessionCount);
  return troubled ? "warning" : "healthy";
}

/**
 * A node's problem may be another node's fault, so it counts only where the verdict is cut short.
 * @param {string} name
 * @param {import("./api.js").Report} report
 * @param {import("./api.js").Verdict} verdict
 */
function isAtFault(name, { problems, warnings }, { findings, findingCount }) {
  const causes = [...problems, ...warnings].map((problem) => problem.cause);
  if (findingCount > findings.length && causes.length > 0) return true;
  return findings.some(
    ({ cause, nodes, nodeCount }) =>
      nodes.includes(name) || (nodeCount > nodes.length && causes.includes(cause)),
  );
}

/**
 * @param {ClusterNode} node
 * @param {Level} level
 */
function stateOf({ state, excluded, voteOnly, report }, level) {
  if (report?.overdue) return `${words(state)} ${age(report.ageMillis)} ago, no report since`;
  if (excluded) return "Excluded by its label";
  if (voteOnly && level === "healthy") return "Voter";
  if (state === "ACTIVE" && !report) return "Active, no report";
  return state === "ACTIVE" && level !== "healthy" ? "Active, with a warning" : words(state);
}

/**
 * @param {ClusterNode} node
 * @param {Level} level
 * @param {boolean} open
 */
function chip(node, level, open) {
  const more = holdings(node).map((each) => `, ${each}`);
  const owned = node.state === "UNKNOWN" ? "IPs unknown" : count(node.owned, "IP");
  const label = `${node.name}: ${stateOf(node, level)}, ${owned}${more.join("")}`;
  const attributes = { "aria-label": label, title: label, "aria-expanded": String(open) };
  const content = [icon(level), node.name];
  return h(
    "li",
    { "data-key": node.name },
    button("toggle", `node ${node.name}`, content, attributes),
  );
}

/**
 * @param {ClusterNode} node
 * @param {Level} level
 * @param {boolean} open
 * @param {boolean} bgp whether the table has that column
 */
function row(node, level, open, bgp) {
  const { name, report } = node;
  const columns = bgp ? 8 : 7;
  const owned = count(node.owned, "IP");
  const none = node.state === "UNKNOWN" ? "unknown" : "none";
  const title = `List the IPs of ${name}`;
  const cells = report
    ? [
        cell("Links", links(report)),
        cell("Checks", checks(report)),
        bgp && cell("BGP", sessions(report)),
        cell("Key", h("code", {}, node.key || "unknown")),
        cell("Version", report.version),
      ]
    : [h("td.muted", { colspan: String(columns - 3) }, noReport(node))];
  return h(
    "tbody",
    { "data-key": name },
    h(
      "tr",
      {},
      cell(
        "",
        disclosure("toggle", `node ${name}`, name, open),
        node.self && muted(" this speaker"),
      ),
      cell("", status(level, stateOf(node, level))),
      cell(
        "Owns",
        node.owned ? button("node", name, owned, { class: "link", title }) : muted(none),
        ...holdings(node).map((each) => muted(` (has ${each})`)),
        draining(node),
        node.awaitsFailback && muted(" (waits for its failback)"),
      ),
      cells,
    ),
    open && detailRow(columns, nodeDetail(node)),
  );
}

/** @param {ClusterNode} node */
function draining({ connections }) {
  if (!connections) return false;
  const open = connections.open === null ? "connections" : count(connections.open, "connection");
  return muted(` (drains ${open} to ${count(connections.ips, "IP")})`);
}

/** @param {ClusterNode} node */
function noReport({ member, state, reports, lastHeardMillis }) {
  if (state === "UNKNOWN") return "No report yet: this speaker is settling, and has not met it.";
  // The release of a speaker that has just joined is not known yet.
  if (state === "SETTLING") return "No report yet: it is settling.";
  if (member && !reports) return "No report: it runs an older release.";
  if (member) return "No report: it did not answer in time.";
  if (lastHeardMillis === null) return "No report: this speaker has no recent heartbeat from it.";
  return `No report: it is not a member. Last heard ${age(lastHeardMillis)} ago.`;
}

/** @param {import("./api.js").Report} report */
function links({ links: all, linkCount }) {
  const [bad, ...worse] = all.filter(linkFault);
  if (!bad)
    return linkCount
      ? list(
          all.map((link) => link.name),
          2,
          linkCount,
        )
      : muted("none");
  const more = worse.length > 0 ? ` and ${worse.length} more` : "";
  return status("warning", `${bad.name} ${linkFault(bad)}${more}`);
}

/** @param {import("./api.js").Report} report */
function checks({ checks: { passing, failing, untested } }) {
  const total = passing + failing + untested;
  if (failing > 0) return status("warning", `${number(failing)} of ${number(total)} failing`);
  return total > 0 ? `${number(passing)} of ${number(total)} passing` : muted("none");
}

/** @param {import("./api.js").Report} report */
function sessions({ bgp }) {
  if (!bgp) return muted("none");
  const text = `${bgp.establishedCount} of ${bgp.sessionCount} up`;
  return bgp.establishedCount < bgp.sessionCount ? status("warning", text) : text;
}

/** @param {ClusterNode} node */
function holdings(node) {
  return FEATURES.flatMap((feature) => feature.ofNode(node));
}
