// The shares of the balanced IPs.

import { h } from "./dom.js";
import { count, list } from "./format.js";

/**
 * @typedef {{service: string, shares: {node: string, share: number}[]}} Group
 * @typedef {{groups: Group[], leftOut: {node: string}[], alone: {code: string} | null}} Balance
 */

const GROUPS = 3;

export const BALANCE = {
  /** @param {import("./api.js").Ip & {balance?: Balance}} ip */
  ofIp: ({ balance }) => balance && shares(balance),
  /** @param {import("./api.js").ClusterNode & {balancedIps?: number}} node */
  ofNode: ({ balancedIps }) => (balancedIps ? [`a share of ${count(balancedIps, "IP")}`] : []),
};

/** @param {Balance} balance */
function shares({ groups, leftOut, alone }) {
  const lines = alone ? ["balanced, but served alone"] : groups.slice(0, GROUPS).map(line);
  if (!alone && groups.length > GROUPS) lines.push(`and ${groups.length - GROUPS} more services`);
  const missing = leftOut.map(({ node }) => node);
  if (missing.length > 0) lines.push(`left out: ${list(missing, 2)}`);
  const rows = lines.map((text) => h("div", {}, text));
  return h("div.muted", {}, rows);
}

/**
 * @param {Group} group
 * @param {number} _
 * @param {unknown[]} all
 */
function line({ service, shares }, _, all) {
  const parts = shares.map(({ node, share }) => `${node} ${Math.round(100 * share) || "<1"}%`);
  return `${all.length > 1 ? service : "shares"}: ${list(parts, 4)}`;
}
