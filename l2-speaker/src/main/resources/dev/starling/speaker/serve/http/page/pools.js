// How full the address pools are.

import { h } from "./dom.js";
import { number } from "./format.js";
import { cell, heading, muted, status, table } from "./widgets.js";

const NEARLY_FULL = 0.9;

/** @param {import("./api.js").Pool[]} pools */
export function poolsView(pools) {
  if (pools.length === 0) return [];
  return [heading("pools", "Pools"), table(["Pool", "IPv4", "IPv6"], pools.map(row))];
}

/** @param {import("./api.js").Pool} pool */
function row(pool) {
  return h(
    "tbody",
    { "data-key": pool.name },
    h(
      "tr",
      {},
      cell("", h("b", {}, pool.name), pool.fault && h("p", {}, status("warning", pool.fault))),
      cell("IPv4", usage(pool.assignedIPv4, pool.availableIPv4)),
      cell("IPv6", usage(pool.assignedIPv6, pool.availableIPv6)),
    ),
  );
}

/**
 * @param {number} assigned
 * @param {number} free
 */
function usage(assigned, free) {
  if (assigned + free === 0) return muted("none");
  const share = assigned / (assigned + free);
  const left = free === 0 ? "full" : `${free > 1e9 ? "over a billion" : number(free)} free`;
  const text = `${number(assigned)} assigned, ${left}`;
  const bar = h("span.meter", {}, h("span", { style: `width: ${(100 * share).toFixed(1)}%` }));
  return h("span", {}, bar, share >= NEARLY_FULL ? status("warning", text) : text);
}
