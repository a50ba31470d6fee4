// The one list of the optional features on the page.

import { BALANCE } from "./balance.js";

/**
 * @typedef {object} Feature
 * @property {(ip: import("./api.js").Ip) => HTMLElement | undefined} ofIp
 *   what stands below the nodes that announce the IP
 * @property {(node: import("./api.js").ClusterNode) => string[]} ofNode
 *   what the node has beside the IPs that it owns
 */

/** @type {Feature[]} */
export const FEATURES = [BALANCE];
