// Makes the pictures of docs/operating/monitoring.md#the-console. Usage, while `bin/nexusd demo --stay` runs: npm run pictures -- http://127.0.0.1:9090/ [SECONDS]
// The page stays open for SECONDS before, so that the charts have lines.
import { mkdirSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { launch, openPage } from "./browser.js";
import { SCREENS, show } from "./screens.js";

const [url, seconds = "150"] = process.argv.slice(2);
const home = resolve(dirname(fileURLToPath(import.meta.url)), "../..");
const target = resolve(home, "../../../docs/console");
const WIDE = { width: 1280, height: 800 };
const NARROW = { width: 390, height: 800 };

if (url === undefined) {
  console.error("usage: npm run pictures -- URL [SECONDS]");
  process.exit(2);
}

mkdirSync(target, { recursive: true });
const browser = await launch();

async function take(page, name, size, colorScheme) {
  await page.setViewportSize(size);
  await page.emulateMedia({ colorScheme });
  // Two frames: one for the layout, one for charts, which follow their frame.
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  await page.screenshot({ path: `${target}/${name}.png` });
}

const { page } = await openPage(browser, url);
await page.waitForTimeout(Number(seconds) * 1000);
const pictures = [
  ["overview", WIDE, "light"],
  ["overview", NARROW, "dark", "overview-narrow"],
  ["mesh", WIDE, "light"],
  ["rates", WIDE, "dark"],
  ["messages", WIDE, "light"],
  ["clients", WIDE, "light"],
  ["ledger", WIDE, "dark"],
];
for (const [screen, size, colorScheme, name = screen] of pictures) {
  await show(
    page,
    SCREENS.find((each) => each.name === screen),
  );
  if (screen === "messages") {
    await page.locator(".feed li").nth(18).waitFor();
    await page.locator(".feed summary").nth(2).click();
  }
  await take(page, name, size, colorScheme);
}

// The failed jobs come last, so that the other pictures do not have them.
const api = `http://127.0.0.1:${(await (await fetch(`${url}api/v1/node`)).json()).app_port}/v1`;
const post = (target, fields) => fetch(`${api}/${target}`, { method: "POST", body: new URLSearchParams(fields) });
const poll = (waitMs) => post("jobs/take", { group: "billing", filter: "invoices/#", wait_ms: waitMs });
await poll(0);
for (let order = 1; order <= 48; order++) {
  await post("publish/invoices/new", { order });
  const [{ lease }] = (await (await poll(10_000)).json()).jobs;
  const error = order % 16 === 0 ? "KeyError: 'country'" : `order ${order}: the provider answered HTTP ${order % 7 === 0 ? 402 : 503}`;
  await post(`leases/${lease}/reject`, { error, give_up: true });
}
await show(page, { hash: "groups?group=billing/invoices/%23&state=failed", text: "KeyError" });
await page.waitForTimeout(11_000);
await take(page, "group", { ...WIDE, height: 960 }, "light");
await browser.close();
