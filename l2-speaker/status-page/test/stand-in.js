// Serves the page's files and a large cluster's answers on loopback, below a path prefix. It sends
// no Content-Security-Policy, so a name that became markup would run its script.

import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { largeCluster, manyIps, why } from "./large-cluster.js";

const PREFIX = "/some/proxy/";
const FILES = new URL("../../src/main/resources/dev/starling/speaker/serve/http/", import.meta.url);
const TYPES = new Map([
  ["html", "text/html"],
  ["js", "text/javascript"],
  ["css", "text/css"],
  ["svg", "image/svg+xml"],
]);

export async function startStandIn() {
  const state = {
    cluster: largeCluster(),
    ips: manyIps(),
    refusal: "",
    time: "",
    requests: 0,
    hanging: "",
  };

  /** @type {Record<string, (query: URLSearchParams) => object>} */
  const routes = {
    "api/cluster": () => ({ ...state.cluster, time: state.time || new Date().toISOString() }),
    "api/why": (query) => why(query.get("q") ?? ""),
    "api/ips": (query) => {
      const { q = "", node, problem, offset = "0", limit } = Object.fromEntries(query);
      const matching = state.ips
        .filter((each) => each.ip.includes(q) || each.service.includes(q))
        .filter((each) => (!node || each.owner === node) && (!problem || each.problem));
      const ips = matching.slice(Number(offset), Number(offset) + Number(limit));
      return { total: state.ips.length, matching: matching.length, offset: Number(offset), ips };
    },
  };

  const server = createServer(async (request, response) => {
    const url = new URL(request.url ?? "", "http://localhost");
    const path = url.pathname.slice(PREFIX.length) || "page/index.html";
    const route = routes[path];
    /** @type {(code: number, type: string | undefined, body: string | Buffer) => unknown} */
    const send = (code, type, body) => response.writeHead(code, { "Content-Type": type }).end(body);
    state.requests++;
    if (path === state.hanging) return;
    if (!url.pathname.startsWith(PREFIX)) send(404, "text/plain", "outside the prefix");
    else if (route && state.refusal) {
      response.setHeader("Starling-Waiting", "empty");
      send(503, "text/plain", state.refusal);
    } else if (route) send(200, "application/json", JSON.stringify(route(url.searchParams)));
    else send(200, TYPES.get(path.split(".")[1] ?? ""), await readFile(new URL(path, FILES)));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  const stop = () => server.close().closeAllConnections();
  return { state, url: `http://127.0.0.1:${port}${PREFIX}`, stop };
}
