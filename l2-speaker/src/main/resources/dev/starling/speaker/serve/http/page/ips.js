// One page of IPs, and the explanation of the opened one.

import { h } from "./dom.js";
import { FEATURES } from "./features.js";
import { age, list, number } from "./format.js";
import { button, cell, detailRow, disclosure, muted, remedy, status, table } from "./widgets.js";

/** @typedef {import("./api.js").Ip} Ip */
/**
 * The explanation, with a note if it is old; or why there is none.
 * @typedef {import("./api.js").Why & {outdated?: string} | string} Detail
 */

export const PAGE_SIZE = 25;
const COLUMNS = ["IP", "Service", "Announced by", "For", "Next in line"];

/**
 * @param {import("./api.js").IpPage} page
 * @param {string} opened an IP, or empty
 * @param {Detail} detail
 */
export function ipsView(page, opened, detail) {
  const rows = page.ips.map((ip) => entry(ip.ip, cells(ip), ip.ip === opened && detail));
  // A failover can move the opened IP to another page. Its detail stays in view.
  if (opened && !page.ips.some(({ ip }) => ip === opened)) {
    const note = h("td.muted", { colspan: "4" }, "Not on this page of the list.");
    rows.unshift(entry(opened, [note], detail));
  }
  return [rows.length > 0 && table(COLUMNS, rows), pager(page)];
}

/**
 * @param {string} ip
 * @param {HTMLElement[]} rest
 * @param {Detail | false} detail
 */
function entry(ip, rest, detail) {
  return h(
    "tbody",
    { "data-key": ip },
    h("tr", {}, cell("", disclosure("ip", ip, ip, !!detail)), rest),
    detail && detailRow(COLUMNS.length, explanation(detail)),
  );
}

/** @param {Ip} ip */
function cells(ip) {
  if (ip.unknown) return [service(ip), cell("By", announcer(ip)), cell(""), cell("")];
  const next = ip.candidates.filter((node) => node !== ip.owner);
  const total = ip.candidateCount - (ip.candidates.length - next.length);
  const standby = next.length > 0 ? list(next, 3, total) : muted(ip.elected ? "no node" : "");
  return [
    service(ip),
    cell(
      "By",
      announcer(ip),
      ip.drainedBy && muted(` (draining on ${list(ip.drainedBy, 2)})`),
      ...FEATURES.map((feature) => feature.ofIp(ip)),
    ),
    ip.sinceMillis === null ? cell("") : cell("For", age(ip.sinceMillis)),
    cell(
      ip.elected ? "Next" : "",
      standby,
      ip.excludedCount > 0 && muted(` (${ip.excludedCount} excluded)`),
    ),
  ];
}

/** @param {Ip} ip */
function service(ip) {
  return cell("", ip.service, ip.policy === "unique" && muted(" unique"));
}

/** @param {Ip} ip */
function announcer({ problem, unknown, down, owner, routedBy, routedByCount }) {
  if (unknown) return status("warning", "Unknown to this speaker");
  if (problem) return status("critical", owner ? `No node (${owner} is silent)` : "No node");
  if (down) {
    const nodes = owner ?? list(routedBy, 2, routedByCount);
    return status("critical", `${nodes}, but no node can serve it`);
  }
  const routes = routedByCount > 0 && `routed by ${list(routedBy, 2, routedByCount)}`;
  return h("span", {}, owner && h("b", {}, owner), owner && routes && ", ", routes);
}

/** @param {Detail} detail */
function explanation(detail) {
  if (typeof detail === "string") return muted(detail);
  const [ip] = detail.ips;
  const sentences = new Set([detail.summary, ...(ip?.sentences ?? []), ...detail.sentences]);
  sentences.delete("");
  const remedies = new Set([...(ip?.remedies ?? []), ...detail.remedies]);
  const nodes = (ip?.nodes ?? []).map(({ node, rank, text }) =>
    h(
      "li",
      { "data-key": node },
      muted(rank === null ? "–" : `${rank}.`),
      h("b", {}, node),
      h("span", {}, text),
    ),
  );
  return h(
    "div.why",
    {},
    h(
      "div",
      {},
      detail.outdated && h("div.outdated", {}, status("warning", detail.outdated)),
      [...sentences].map((text) => h("p", {}, text)),
      [...remedies].map(remedy),
    ),
    nodes.length > 0 &&
      h("ol", { tabindex: "0", "aria-label": "Nodes by rank, with reasons" }, nodes),
  );
}

/** @param {import("./api.js").IpPage} page */
function pager({ total, matching, offset, ips }) {
  const end = offset + ips.length;
  const range = `${number(offset + 1)}–${number(end)} of ${number(matching)}`;
  const none = total === 0 ? "No service has an IP." : "No IP matches.";
  const filtered = matching < total;
  // Not "disabled", which would drop the focus on the last page.
  /** @type {(label: string, to: number, possible: boolean) => HTMLElement | false} */
  const step = (label, to, possible) =>
    matching > PAGE_SIZE &&
    button("page", String(to), label, { "data-key": label, "aria-disabled": String(!possible) });
  return h(
    "div.pager",
    {},
    h(
      "span.muted",
      { role: "status" },
      matching ? range : none,
      filtered && ` (${number(total)} in all)`,
    ),
    filtered && button("clear", "", "Clear filters"),
    step("Previous", Math.max(0, offset - PAGE_SIZE), offset > 0),
    step("Next", end, end < matching),
  );
}
