// The timeline: one row for each event, with a bar of its slowest takeover's phases.

import { h } from "./dom.js";
import { age, clock, count, duration, list, words } from "./format.js";
import { button, cell, detailRow, disclosure, facts, heading, muted, table } from "./widgets.js";

/** @typedef {import("./api.js").Failover} Failover */
/** @typedef {[Failover, ...Failover[]]} Event the records of one event, oldest first */

const EVENTS_SHOWN = 5;
const SAME_EVENT_MILLIS = 2000;

/** The name of the span that ends with each phase. */
const SPANS = new Map([
  ["suspected", "Detection"],
  ["view", "New membership"],
  ["claimed", "Election"],
  ["firstFrame", "Announcement"],
]);

const CAUSES = new Map([
  ["DEATH", "failed"],
  ["DRAIN", "was drained"],
  ["LINK_LOST", "lost a link"],
  ["UNHEALTHY", "failed a check"],
  ["RETURN", "came into service"],
]);

/**
 * @param {import("./api.js").Cluster} cluster
 * @param {Set<string>} open
 */
export function failoversView(cluster, open) {
  const events = group(cluster.failovers);
  if (events.length === 0) {
    return [heading("failovers", "Failovers", muted("None since the speakers started."))];
  }
  const all = open.has("failovers");
  const shown = events.filter((each, index) => all || index < EVENTS_SHOWN || openKey(each, open));
  const scale = Math.max(1, ...shown.flat().map(length));
  const legend = [...SPANS].map(([name, text]) => h("li", {}, h(`span.phase.${name}`), text));
  return [
    heading(
      "failovers",
      "Failovers",
      h("ul.legend", {}, legend),
      events.length > EVENTS_SHOWN &&
        button("toggle", "failovers", all ? "Show fewer" : `Show all ${events.length}`),
    ),
    table(
      ["Event", "When", "Moved", "Took", "Phases"],
      shown.map((event) => row(event, open, scale, Date.parse(cluster.time))),
    ),
  ];
}

/**
 * Joins the records of one event, newest event first. A node's death gives one record for each
 * successor, and its return one for each node that gives IPs back.
 * @param {Failover[]} records
 */
function group(records) {
  /** @type {Event[]} */
  const events = [];
  for (const record of records.toSorted((a, b) => b.agoMillis - a.agoMillis)) {
    const event = events.findLast(([first]) => title(first) === title(record));
    const near = event && event[0].agoMillis - record.agoMillis < SAME_EVENT_MILLIS;
    const repeats = event?.some(({ from, to }) => from === record.from && to === record.to);
    if (near && !repeats) event.push(record);
    else events.push([record]);
  }
  return events.reverse();
}

/** @param {Failover} record */
function title({ cause, from, to }) {
  if (cause === "MERGE") return "A partition healed";
  if (cause === "CONFIGURATION") return "The settings changed";
  const subject = (cause === "RETURN" ? to : from) || "A node";
  return CAUSES.has(cause) ? `${subject} ${CAUSES.get(cause)}` : words(cause);
}

/** @param {Failover} record */
function keyOf({ id, from, to }) {
  return `failover ${id} ${from} ${to}`;
}

/**
 * Any record may be the one that was opened, since an event's records arrive one by one.
 * @param {Event} event
 * @param {Set<string>} open
 */
function openKey(event, open) {
  return event.map(keyOf).find((key) => open.has(key));
}

/** @param {Failover} record */
function length({ phases }) {
  return Math.max(0, ...phases.map((phase) => phase.millis));
}

/**
 * A phase that overtook the one before it has a span of zero.
 * @param {Failover} record
 */
function spans({ phases }) {
  let reached = 0;
  return phases.slice(1).flatMap(({ name, millis }) => {
    const span = Math.max(0, millis - reached);
    reached += span;
    return SPANS.has(name) ? { name, millis: span } : [];
  });
}

/** @param {Failover} record */
function describe(record) {
  const parts = spans(record).map(({ name, millis }) => `${SPANS.get(name)} ${duration(millis)}`);
  return parts.join(", ") || "No phases were timed";
}

/**
 * @param {Event} event
 * @param {Set<string>} open
 * @param {number} scale the milliseconds of a full bar
 * @param {number} now the speaker's time
 */
function row(event, open, scale, now) {
  const [first] = event;
  const slowest = event.reduce((a, b) => (length(b) > length(a) ? b : a));
  const opened = openKey(event, open);
  const key = opened ?? event.map(keyOf).sort()[0] ?? "";
  const ips = event.reduce((sum, record) => sum + record.ipCount, 0);
  const successors = [...new Set(event.flatMap((record) => record.to || []))].sort();
  const bar = spans(slowest).map(({ name, millis }) =>
    h(`span.phase.${name}`, { style: `width: ${((100 * millis) / scale).toFixed(2)}%` }),
  );
  const phases = describe(slowest);
  const { totalMillis } = slowest;
  return h(
    "tbody",
    { "data-key": key },
    h(
      "tr",
      {},
      cell("", disclosure("toggle", key, title(first), !!opened)),
      cell("", clock(now - first.agoMillis), muted(` ${age(first.agoMillis)} ago`)),
      cell("", count(ips, "IP"), successors.length > 0 && ` to ${list(successors, 2)}`),
      cell("Took", totalMillis === null ? muted("not timed") : h("b", {}, duration(totalMillis))),
      h("td.wide", {}, h("div.phases", { role: "img", "aria-label": phases, title: phases }, bar)),
    ),
    opened && detailRow(5, facts(event.map(takeover))),
  );
}

/**
 * @param {Failover} record
 * @returns {[string, string[]]}
 */
function takeover(record) {
  const move = `${record.from || "no owner"} → ${record.to || "no owner"}`;
  return [move, [describe(record), list(record.ips, 10, record.ipCount)]];
}
