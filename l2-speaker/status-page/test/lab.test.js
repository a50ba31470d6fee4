// The page of a real speaker during a failover. StatusPageChaosIT builds the lab, and starts this
// in the namespace of a node that does not own the IP. The tests run in order.

import assert from "node:assert/strict";
import { after, afterEach, test } from "node:test";
import { focused, launch, MARKUP, open, screenshot, sees, tabTo } from "./browser.js";

const [ip = "", owner = "", heir = "", ownerPid, ownPid] = process.argv.slice(2);
assert.ok(Number(ownerPid) > 1 && Number(ownPid) > 1, "needs IP OWNER HEIR OWNER_PID OWN_PID");

const browser = await launch("--host-resolver-rules=MAP *.example 127.0.0.1");
const { page, faults } = await open(browser, "http://127.0.0.1:7473/");
const ROW = `#ip-list tbody[data-key="${ip}"]`;

afterEach(() => assert.deepEqual(faults, []));
after(() => browser.close());

test("a steady cluster is healthy, and markup in a service's name stays text", async () => {
  await sees(page, "#verdict h2", "Healthy");
  await sees(page, "#ip-list td", MARKUP);
  assert.equal(await page.locator("img").count(), 0);
  await screenshot(page, "lab-healthy");
});

test("the keyboard finds an IP and opens its ranking", async () => {
  await page.keyboard.press("/");
  await page.keyboard.type(ip);
  await sees(page, ".pager", "1–1 of 1");
  await tabTo(page, ip);
  await page.keyboard.press("Enter");
  await sees(page, ".why li", `1.${owner}`);
  await sees(page, ".why li", `2.${heir}`);
});

test("a failover changes the verdict, the owner and the timeline", async () => {
  process.kill(Number(ownerPid), "SIGSTOP");
  await sees(page, `${ROW} td[data-label=By]`, heir);
  await sees(page, "#verdict .warning li", owner);
  await sees(page, "#nodes tbody:first-of-type", `${owner}Down`);
  await sees(page, "#failovers tbody:has(.suspected)", new RegExp(`${owner} failed.*${heir}`));
  await sees(page, ".why li", `1.${heir}`);
  assert.equal(await focused(page), ip);
  await screenshot(page, "lab-failover");
});

test("a speaker that hangs is stale until it answers again", async () => {
  await page.emulateMedia({ colorScheme: "dark" });
  process.kill(Number(ownerPid), "SIGCONT");
  await sees(page, `${ROW} td[data-label=By]`, owner);
  await screenshot(page, "lab-dark");
  process.kill(Number(ownPid), "SIGSTOP");
  await sees(page, "#stale", /Stale.*The data is \d+ s old/s);
  await sees(page, "#verdict h2", "Last known");
  await screenshot(page, "lab-stale");
  process.kill(Number(ownPid), "SIGCONT");
  await sees(page, "#live", "Live");
});

test("the policy stops markup", async () => {
  await assert.rejects(page.evaluate("document.body.innerHTML = '<b>'"), /TrustedHTML/);
  await page.goto("http://localhost:7473/healthz");
  faults.length = 0;
});

test("the browser is refused under a name that http.hosts lacks", async () => {
  assert.equal((await page.goto("http://listed.example:7473/"))?.status(), 200);
  assert.equal((await page.goto("http://other.example:7473/status"))?.status(), 403);
  const disguised = await page.evaluate(async () => {
    const headers = { "Accept-Language": "", "User-Agent": "curl", "Sec-Fetch-Mode": "cors" };
    return fetch("/status", { headers }).then((response) => response.status);
  });
  assert.equal(disguised, 403);
});
