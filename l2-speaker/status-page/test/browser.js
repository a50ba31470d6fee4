// Headless Chromium, and the checks that both test files use.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import axe from "axe-core";
import { chromium } from "playwright-core";

/** @typedef {import("playwright-core").Page} Page */

/** A name that would run a script if the page took it for markup. */
export const MARKUP = "<img src=x onerror=alert(1)>";

/** @param {string[]} flags */
export function launch(...flags) {
  const onPath = (process.env.PATH ?? "").split(":").map((folder) => `${folder}/chromium`);
  const executablePath = process.env.CHROMIUM || onPath.find((path) => existsSync(path));
  assert.ok(executablePath, "Chromium is missing; bin/setup --browser installs it");
  const args = ["--disable-gpu", "--disable-quic", "--disable-lcd-text", ...flags];
  return chromium.launch({ executablePath, args });
}

/**
 * Opens the page. `faults` collects its exceptions, dialogs and violations of the policy.
 * @param {import("playwright-core").Browser} browser
 * @param {string} url
 */
export async function open(browser, url) {
  const page = await browser.newPage({ viewport: { width: 1200, height: 700 } });
  page.setDefaultTimeout(15_000);
  /** @type {string[]} */
  const faults = [];
  page.on("pageerror", (error) => faults.push(String(error.stack)));
  page.on("dialog", (dialog) => faults.push(`dialog: ${dialog.message()}`));
  await page.exposeFunction("violated", (/** @type {string} */ rule) => faults.push(rule));
  await page.addInitScript(
    "addEventListener('securitypolicyviolation', (event) => violated(event.violatedDirective))",
  );
  await page.goto(url);
  return { page, faults };
}

/**
 * Waits until an element with this text is visible.
 * @param {Page} page
 * @param {string} selector
 * @param {string | RegExp} hasText
 */
export async function sees(page, selector, hasText) {
  try {
    await page.locator(selector, { hasText }).first().waitFor();
  } catch {
    assert.fail(`no ${selector} with ${hasText} in:\n${await page.innerText("body")}`);
  }
}

/** @param {Page} page */
export function focused(page) {
  return page.evaluate(() => document.activeElement?.textContent);
}

/**
 * Presses Tab until the control with this text has the focus.
 * @param {Page} page
 * @param {string} text
 */
export async function tabTo(page, text) {
  for (let presses = 0; (await focused(page)) !== text; presses++) {
    assert.ok(presses < 60, `Tab does not reach ${text}`);
    await page.keyboard.press("Tab");
  }
}

/**
 * Fails on a finding of axe, which covers contrast, names and roles, and on sideways scrolling.
 * @param {Page} page
 */
export async function assertAccessible(page) {
  await page.evaluate(axe.source);
  /** @type {import("axe-core").AxeResults} */
  const { violations } = await page.evaluate("axe.run({ resultTypes: ['violations'] })");
  assert.deepEqual(
    violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html} ${nodes[0]?.failureSummary}`),
    [],
  );
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
}

/**
 * @param {Page} page
 * @param {string} name
 */
export async function screenshot(page, name) {
  const path = fileURLToPath(new URL(`../target/${name}.png`, import.meta.url));
  await page.evaluate(() => scrollTo(0, 0));
  await page.screenshot({ path, fullPage: true });
}
