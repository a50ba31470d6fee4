// Polls the cluster's overview, renders it, marks it when it is stale, and handles the buttons.

import { explain, get, STALE_MILLIS, Waiting } from "./api.js";
import { byId, h, patch } from "./dom.js";
import { failoversView } from "./failovers.js";
import { age, capital, clock } from "./format.js";
import { offerNodes, setFilters, toggleIp } from "./ip-section.js";
import { nodesView } from "./nodes.js";
import { poll } from "./poll.js";
import { poolsView } from "./pools.js";
import { verdictView, waitingView } from "./verdict.js";
import { status } from "./widgets.js";

/** The details and long lists that the user has opened. @type {Set<string>} */
const open = new Set();
/** @type {import("./api.js").Cluster | undefined} */
let cluster;
let keyProblem = "";
let fault = "";
// The wall clock, because the monotonic one may stand still while a laptop sleeps.
let answeredAt = Date.now();
let stale = false;

function render() {
  byId("data").hidden = !cluster;
  if (!cluster) {
    patch(byId("verdict"), [
      keyProblem ? waitingView(keyProblem) : h("p.muted", {}, "No data yet."),
    ]);
    return;
  }
  patch(byId("source"), [
    "Cluster ",
    h("b", {}, cluster.cluster),
    ", seen from ",
    h("b", {}, cluster.node),
  ]);
  patch(byId("verdict"), [verdictView(cluster, open, stale)]);
  patch(byId("nodes"), nodesView(cluster, open));
  patch(byId("failovers"), failoversView(cluster, open));
  patch(byId("pools"), poolsView(cluster));
  offerNodes(cluster.nodes.map((node) => node.name));
}

function showFreshness() {
  const millis = Math.abs(Date.now() - answeredAt);
  if (stale !== millis > STALE_MILLIS) {
    stale = !stale;
    render();
  }
  const answered = !!(cluster || keyProblem);
  const silence = document.hidden
    ? "The page pauses in a hidden tab."
    : "The speaker does not answer.";
  const dataAge = `The data is ${age(millis)} old, from ${clock(answeredAt)}. `;
  document.body.classList.toggle("stale", stale);
  byId("stale").hidden = !stale;
  patch(byId("stale-alert"), [stale && `${answered ? "Stale" : "No data"}. ${fault || silence}`]);
  patch(byId("stale-age"), [answered && dataAge, "If this lasts, open another node's page."]);
  patch(byId("live"), [answered && !stale && status("healthy", "Live")]);
  document.title = [stale ? "Stale" : headline(), "Starling"].filter(Boolean).join(" · ");
}

function headline() {
  if (document.hidden) return "Paused";
  return cluster ? capital(cluster.verdict.level) : keyProblem && "Waiting for a key";
}

poll(
  500,
  (signal) => get("cluster", {}, signal),
  (/** @type {import("./api.js").Cluster} */ answer) => {
    // A cache that repeats an old answer must not look live.
    if (answer.time === cluster?.time) return;
    accept(answer, "");
  },
  (error) => {
    if (error instanceof Waiting) {
      accept(undefined, error.message.replace(/^[^:]*: /, ""));
    } else {
      fault = explain(error);
    }
  },
);

/**
 * @param {import("./api.js").Cluster | undefined} answer
 * @param {string} waiting why the speaker has no key
 */
function accept(answer, waiting) {
  cluster = answer;
  keyProblem = waiting;
  fault = "";
  render();
  // After render: an answer that cannot be shown leaves the page stale.
  answeredAt = Date.now();
  showFreshness();
}

/** @type {Record<string, (value: string) => void>} */
const ACTIONS = {
  toggle(key) {
    if (!open.delete(key)) open.add(key);
    render();
  },
  ip: toggleIp,
  page: (offset) => setFilters({ offset }),
  node(name) {
    setFilters({ node: name, q: "", problem: "" });
    byId("node").focus();
  },
  clear() {
    setFilters({ node: "", q: "", problem: "" });
    byId("search").focus();
  },
};

document.addEventListener("click", ({ target }) => {
  const button = target instanceof Element && target.closest("button");
  if (!button || button.getAttribute("aria-disabled") === "true") return;
  ACTIONS[button.dataset.action ?? ""]?.(button.dataset.value ?? "");
});
document.addEventListener("visibilitychange", showFreshness);
setInterval(showFreshness, 250);
render();
