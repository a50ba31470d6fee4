// The speaker's JSON routes, and the fields of their answers that the page uses.

/**
 * @typedef {"healthy" | "warning" | "critical"} Level
 * @typedef {{level: Level, cause: string, nodes: string[], nodeCount: number, message: string,
 *   remedy: string}} Finding
 * @typedef {{level: Level, summary: string, findingCount: number, findings: Finding[]}} Verdict
 * @typedef {{name: string, mac: string | null, up: boolean, carrier: boolean, usable: boolean,
 *   obstacle: string, reaches: string | null, dead: boolean}} Link
 * @typedef {{name: string, address: string, state: string, established: boolean, bfd: string,
 *   lastError: string}} Session
 * @typedef {{cause: string, message: string, remedy: string}} Problem
 *
 * @typedef {object} Report
 * @property {number | null} clockOffsetMillis
 * @property {number} ageMillis
 * @property {boolean} [overdue]
 * @property {string} version
 * @property {number} uptimeMillis
 * @property {string} why
 * @property {boolean} strained
 * @property {{faults: string[]}} settings
 * @property {Link[]} links
 * @property {number} linkCount
 * @property {Role[]} [primaries]
 * @property {{passing: number, failing: number, untested: number,
 *   failed: {service: string, name: string, lastError: string}[]}} checks
 * @property {null | {routes: number, sessionCount: number, establishedCount: number,
 *   sessions: Session[]}} bgp
 * @property {Problem[]} problems
 * @property {Problem[]} warnings
 * @property {{problems: number, pools: number}} [omitted]
 *
 * @typedef {{name: string, self: boolean, member: boolean, state: string, key: string,
 *   lastHeardMillis: number | null, owned: number, usableLinks: string[],
 *   connections?: {ips: number, open: number | null},
 *   excluded?: boolean, voteOnly?: boolean, awaitsFailback?: boolean,
 *   reports: boolean, report: Report | null}} ClusterNode
 * @typedef {{service: string, role: string, term: number, unfit: string}} Role
 * @typedef {{name: string, millis: number}} Phase
 * @typedef {{id: string, cause: string, from: string | null, to: string | null, ips: string[],
 *   ipCount: number, agoMillis: number, totalMillis: number | null, phases: Phase[]}} Failover
 * @typedef {{id: string, cause: string, node: string, agoMillis: number, ipCount: number,
 *   to: string[], services: string[], serviceCount: number, moreServices?: boolean,
 *   interruptions: number, unownedMillis?: number, failovers: string[]}} FailoverEvent
 * @typedef {{name: string, assignedIPv4: number, availableIPv4: number, assignedIPv6: number,
 *   availableIPv6: number, fault: string}} Pool
 * @typedef {{node: string, cluster: string, time: string, majority: boolean, expected: number,
 *   members: number, verdict: Verdict, ips: {total: number, announced: number, unknown: number},
 *   starting?: boolean, awaitsHistory?: boolean,
 *   nodes: ClusterNode[], failovers: Failover[], events: FailoverEvent[], pools: Pool[]}} Cluster
 *
 * @typedef {{ip: string, service: string, policy: string, elected: boolean, routed: boolean,
 *   owner: string | null, problem: boolean, sinceMillis: number | null, candidates: string[],
 *   candidateCount: number, excludedCount: number, routedBy: string[],
 *   routedByCount: number, drainedBy?: string[], down?: boolean,
 *   unknown?: boolean}} Ip
 * @typedef {{total: number, matching: number, offset: number, ips: Ip[]}} IpPage
 * @typedef {{node: string, rank: number | null, text: string}} Standing
 * @typedef {{summary: string, sentences: string[], remedies: string[],
 *   ips: {sentences: string[], remedies: string[], nodes: Standing[]}[]}} Why
 */

const TIMEOUT_MILLIS = 5000;

/** The page marks data that is older. */
export const STALE_MILLIS = 2000;

/** The speaker answered with an error. The message is its explanation. */
export class Refusal extends Error {}

/** The speaker has not started, because it has no key. */
export class Waiting extends Refusal {}

/**
 * Asks a route. The URL is relative, so the page also works below a proxy's path prefix.
 * @param {string} route
 * @param {Record<string, string>} parameters
 * @param {AbortSignal} signal
 */
export async function get(route, parameters, signal) {
  const query = new URLSearchParams(parameters).toString();
  const response = await fetch(`api/${route}${query && `?${query}`}`, {
    signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MILLIS)]),
  });
  if (response.ok) return response.json();
  const type = response.headers.get("Content-Type") ?? "";
  let text = `HTTP status ${response.status}`;
  if (type.startsWith("text/plain")) text = (await response.text()).trim();
  if (type.startsWith("application/json")) text = (await response.json()).error ?? text;
  throw new (response.headers.has("Starling-Waiting") ? Waiting : Refusal)(text.slice(0, 1000));
}

/**
 * Says why a request failed.
 * @param {unknown} error
 */
export function explain(error) {
  if (error instanceof Refusal) return `The speaker answers: ${error.message}`;
  if (error instanceof SyntaxError) return "The answer is not JSON; a proxy may want a login.";
  if (error instanceof DOMException) return "The speaker does not answer.";
  return "The speaker cannot be reached.";
}
