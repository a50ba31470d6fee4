// The manual's site as an operator uses it: on a phone, and by its search. bin/site has built it.

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { launch, sees } from "./browser.js";

const SITE = fileURLToPath(new URL("../../../target/site/build/site", import.meta.url));
const ORIGIN = "http://localhost";
const PHONE = { width: 375, height: 700 };

const browser = await launch();
const context = await browser.newContext();
// The files come from the disk, so the test needs no server and no network.
await context.route("**", (route) => {
  const { origin, pathname } = new URL(route.request().url());
  const path = SITE + pathname.replace(/\/$/, "/index.html");
  return origin === ORIGIN ? route.fulfill({ path }).catch(() => route.abort()) : route.abort();
});
after(() => browser.close());

test("on a phone, every cell of every table is on the screen", async () => {
  const page = await context.newPage();
  await page.setViewportSize(PHONE);
  let cells = 0;
  for (const folder of ["guides", "reference"]) {
    for (const name of readdirSync(`${SITE}/${folder}`)) {
      await page.goto(`${ORIGIN}/${folder}/${name}/`);
      const edges = await page.$$eval("td", (all) =>
        all.map((cell) => cell.getBoundingClientRect().left + cell.scrollWidth),
      );
      assert.ok(Math.max(0, ...edges) <= PHONE.width, `${folder}/${name} is too wide`);
      cells += edges.length;
    }
  }
  assert.ok(cells > 1000);

  await page.goto(`${ORIGIN}/guides/logs/`);
  await sees(page, "td[data-column='what to do']", "Check its cable");
});

/** What an operator pastes into the search, and a page that must be among the first results. */
const QUERIES = {
  "split brain": "explanation/split-brain",
  "power loss": "explanation/power-loss",
  "lease lost": "guides/troubleshooting",
  "no quorum": "guides/troubleshooting",
  "both database hosts reboot": "guides/primary",
  "2030-01-01T10:11:12.123Z WARN  db-7 suspected after 231 ms of silence: its heartbeats no longer arrive":
    "reference/warnings",
  "Jan 01 10:11:12 web2 starling[812]: WARN  Forwarder: restoring the IPV4 table starling-shop, which another program has changed":
    "reference/warnings",
  "INFO  failover from db-7 to db-8, death: 3 IPs in 240.1 ms (counted from the last sign of life of db-7)":
    "guides/logs",
};

test("the search finds the page for an operator's words and for a pasted log line", async () => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  const page = await context.newPage();
  for (const [query, expected] of Object.entries(QUERIES)) {
    await page.goto(`${ORIGIN}/`);
    await page.evaluate((text) => navigator.clipboard.writeText(text), query);
    await page.getByRole("combobox", { includeHidden: true }).waitFor({ state: "attached" });
    await page.click(".md-search__button");
    await page.getByRole("combobox").press("Control+V");
    const hit = page.locator(`[role=listbox] li:nth-child(-n+5) a[href*="/${expected}/"]`).first();
    await assert.doesNotReject(hit.waitFor(), `"${query}" does not find ${expected}`);
  }
});
