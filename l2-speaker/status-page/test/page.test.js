// The page with 100 nodes and 20,000 IPs. The tests share one tab and run in order.

import assert from "node:assert/strict";
import { after, afterEach, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import {
  assertAccessible,
  focused,
  launch,
  MARKUP,
  open,
  screenshot,
  sees,
  tabTo,
} from "./browser.js";
import { startStandIn } from "./stand-in.js";

const { state, url, stop } = await startStandIn();
const browser = await launch();
const { page, faults } = await open(browser, url);
const ROWS = "#ip-list tbody";

afterEach(() => assert.deepEqual(faults, []));
after(async () => {
  stop();
  await browser.close();
});

test("troubled nodes come first, and healthy ones are compact", async () => {
  await sees(page, "#nodes tbody", /worker-42.*Down.*Last heard 64 s ago/);
  await sees(page, "#nodes tbody", /worker-77.*older release/);
  const rows = await page.locator("#nodes .disclosure").allTextContents();
  assert.deepEqual(rows, ["worker-42", "worker-7", "worker-77"]);
  assert.equal(await page.locator(".chips li").count(), 97);
  await sees(page, "#pools tbody", "250 assigned, 4 free");
  await sees(page, ".pager", "1–25 of 20,000");
  assert.ok((await page.locator("*").count()) < 2000);
});

test("a finding with more nodes than it lists marks all that have the problem", async () => {
  const { findings } = state.cluster.verdict;
  const shared = { cause: "peer_silent", nodes: ["worker-1"], nodeCount: 98, message: "Many." };
  findings.push({ level: "warning", remedy: "Look.", ...shared });
  await sees(page, "#nodes", "100 of 100 to look at");
  findings.pop();
  await sees(page, "#nodes", "3 of 100 to look at");
});

test("a connection drain shows at its node and at its IP", async () => {
  Object.assign(state.cluster.nodes[6] ?? {}, { connections: { ips: 1, open: 1200 } });
  Object.assign(state.cluster.nodes[41] ?? {}, { connections: { ips: 2, open: null } });
  Object.assign(state.ips[3] ?? {}, { drainedBy: ["worker-7", "worker-42"] });
  await sees(page, "#nodes tbody", /worker-7.*drains 1,200 connections to 1 IP/);
  await sees(page, "#nodes tbody", /worker-42.*drains connections to 2 IPs/);
  await sees(page, ROWS, "draining on worker-7, worker-42");
});

test("an IP that no node can serve is critical, and names its owner", async () => {
  Object.assign(state.ips[6] ?? {}, { down: true });
  await sees(page, `${ROWS} .critical`, /worker-\d+, but no node can serve it/);
  Object.assign(state.ips[6] ?? {}, { down: false });
});

test("the shares of a balanced IP show at the IP and at its nodes", async () => {
  const shares = [
    { node: "worker-1", share: 0.25 },
    { node: "worker-7", share: 0.75 },
  ];
  const balance = { groups: [{ service: "web", shares }], leftOut: [{ node: "worker-42" }] };
  Object.assign(state.cluster.nodes[6] ?? {}, { balancedIps: 2 });
  Object.assign(state.ips[4] ?? {}, { balance: { ...balance, alone: null } });
  Object.assign(state.ips[5] ?? {}, { balance: { ...balance, alone: { code: "RULES_REFUSED" } } });
  await sees(page, "#nodes tbody", /worker-7.*has a share of 2 IPs/);
  await sees(page, ROWS, /shares: worker-1 25%, worker-7 75%.*left out: worker-42/);
  await sees(page, ROWS, "balanced, but served alone");
});

test("each event has one row, also one that has moved nothing", async () => {
  const events = await page.locator("#failovers .disclosure").allTextContents();
  assert.deepEqual(
    events,
    ["failed", "came into service", "failed a check", "failed"].map((what) => `worker-42 ${what}`),
  );
  await sees(page, "#failovers tbody", /web-2 and 1 more198 IPs to .* and 97 more.*231 ms/);
  await sees(page, "#failovers tbody", /failed a check.*no other node was fitter/);
  await sees(page, "#nodes tbody", /worker-7.*waits for its failback/);
  const phases = await page.locator(".phases").first().getAttribute("aria-label");
  assert.equal(
    phases,
    "Detection 203 ms, New membership 16 ms, Election 5.0 ms, Announcement 7.0 ms",
  );
});

test("an event takes as long as its IPs had no owner", async () => {
  const [moved, , stayed] = state.cluster.events;
  assert.ok(moved && stayed);
  Object.assign(moved, { unownedMillis: 1900 });
  Object.assign(stayed, { cause: "NO_OWNER", ipCount: 2, unownedMillis: 18000 });
  await sees(page, "#failovers tbody", /198 IPs to .*1\.9\d* s/);
  await sees(page, "#failovers tbody", /IPs had no owner.*2 IPs.*18/);
});

test("an event counts the services that it does not name", async () => {
  const [event] = state.cluster.events;
  assert.ok(event);
  Object.assign(event, { serviceCount: 21 });
  await page.click("#failovers .disclosure");
  await sees(page, "#failovers .detail", "shop/web-3 and 18 more");
  Object.assign(event, { moreServices: true, cause: "NO_CONTACT" });
  await sees(page, "#failovers tbody", /worker-42 was out of contact.*web-3 and at least 18 more/);
  await page.click("#failovers .disclosure");
});

test("a speaker that starts shows what it does not know as unknown", async () => {
  const before = structuredClone(state.cluster);
  Object.assign(state.cluster, { starting: true, awaitsHistory: true, events: [] });
  Object.assign(state.cluster.nodes[41] ?? {}, { state: "UNKNOWN" });
  Object.assign(state.ips[0] ?? {}, { unknown: true });
  await sees(page, "#nodes tbody:has(.warning)", /worker-42Unknownunknown.*has not met it/);
  await sees(page, ".figures", "? of 20,000 IPs announced");
  await sees(page, "#failovers", "Earlier ones have yet to arrive");
  await sees(page, `${ROWS}:first-of-type .warning`, "Unknown to this speaker");
  state.cluster = before;
  Object.assign(state.ips[0] ?? {}, { unknown: false });
});

test("an overdue report shows its age", async () => {
  const report = state.cluster.nodes[1]?.report ?? {};
  Object.assign(report, { overdue: true, ageMillis: 4200 });
  await sees(page, "#nodes tbody", "Active 4 s ago, no report since");
  Object.assign(report, { overdue: false });
});

test("the problems and pools that a report omits are counted", async () => {
  const report = state.cluster.nodes[6]?.report ?? {};
  Object.assign(report, { omitted: { problems: 3, pools: 7 } });
  await sees(page, "#pools", "The first 2 of 9");
  await page.click("#nodes .disclosure:text-is('worker-7')");
  await sees(page, "#nodes .detail", "and 3 more");
  await page.click("#nodes .disclosure:text-is('worker-7')");
  Object.assign(report, { omitted: undefined });
});

test("an explanation that hangs shows its age, and goes with its owner", async () => {
  await page.click(".disclosure:text-is('198.18.0.2')");
  await sees(page, ".why", "worker-1 announces 198.18.0.2");
  state.hanging = "api/why";
  await sees(page, ".why", /This explanation is \d s old/);
  Object.assign(state.ips[2] ?? {}, { owner: "worker-3" });
  await sees(page, `${ROWS}[data-key="198.18.0.2"] td[data-label=By]`, "worker-3");
  assert.equal(await page.locator(".why").count(), 0);
  state.hanging = "api/ips";
  await sees(page, "#ip-list", /This list is \d s old/);
  state.hanging = "";
  await page.click(".disclosure:text-is('198.18.0.2')");
});

test("a node that has just started is settling, whatever its release", async () => {
  const node = state.cluster.nodes.find(({ reports }) => !reports);
  assert.ok(node);
  node.state = "SETTLING";
  await sees(page, "#nodes tbody", /worker-77.*it is settling/);
  node.state = "ACTIVE";
});

test("markup in a name stays text", async () => {
  await page.click("#nodes .disclosure:text-is('worker-7')");
  await page.click(".disclosure:text-is('198.18.0.1')");
  for (const place of ["#verdict", "#nodes .detail", "#ip-list td", ".why", "#pools"]) {
    await sees(page, place, MARKUP);
  }
  assert.equal(await page.locator("img").count(), 0);
});

test("light, dark and narrow pages are accessible", async () => {
  await screenshot(page, "large");
  await assertAccessible(page);
  await page.emulateMedia({ colorScheme: "dark" });
  await page.setViewportSize({ width: 360, height: 700 });
  await screenshot(page, "large-dark-narrow");
  await assertAccessible(page);
  await page.setViewportSize({ width: 1200, height: 700 });
});

test("an update keeps the focus, the selection and the open detail", async () => {
  await page.locator(".why p").first().selectText();
  state.ips.unshift(...state.ips.splice(2, 10).reverse());
  await sees(page, `${ROWS}:first-of-type`, "198.18.0.11");
  state.ips.reverse();
  await sees(page, `${ROWS}:first-of-type`, "Not on this page");
  assert.equal(await page.evaluate(() => String(getSelection())), "worker-1 announces 198.18.0.1.");
  assert.equal(await focused(page), "198.18.0.1");
  await page.keyboard.press("Enter");
  await page.locator(".why").waitFor({ state: "detached" });
});

test("the keyboard searches and pages, and a link keeps the filters", async () => {
  await page.keyboard.press("/");
  await page.keyboard.type("web-123");
  await sees(page, ".pager", "1–25 of 111 (20,000 in all)");
  await tabTo(page, "Next");
  await page.keyboard.press("Enter");
  await sees(page, ".pager", "26–50 of 111");
  await page.reload();
  await sees(page, ".pager", "26–50 of 111");
  assert.equal(await page.inputValue("#search"), "web-123");
  await page.check("#problem");
  await sees(page, ".pager", "No IP matches");
  await page.goto(`${url}#node=worker-2&offset=9000`);
  await sees(page, ".pager", "476–500 of 500");
});

test("a hidden tab sends no request", async () => {
  /** @param {boolean} hidden */
  const hide = (hidden) =>
    page.evaluate((value) => {
      Object.defineProperty(document, "hidden", { value, configurable: true });
      document.dispatchEvent(new Event("visibilitychange"));
    }, hidden);
  await hide(true);
  await pause(300);
  const before = state.requests;
  state.cluster.verdict.summary = "Changed meanwhile.";
  await pause(1200);
  assert.equal(state.requests, before);
  await hide(false);
  await sees(page, "#verdict", "Changed meanwhile.");
});

test("an answer that never changes is stale", async () => {
  state.time = new Date().toISOString();
  await sees(page, "#stale", /Stale.*The data is \d+ s old/s);
});

test("a speaker without a key shows the cause", async () => {
  state.refusal = "waiting for a key: the Secret is empty. Remedy: Fill it.\n";
  await sees(page, "#verdict", /Waiting for a key.*The Secret is empty.What to do: Fill it/);
  assert.ok(await page.isHidden("#stale"));
  await screenshot(page, "waiting");
});

test("a speaker that is gone is stale", async () => {
  stop();
  await sees(page, "#stale", "cannot be reached");
});
