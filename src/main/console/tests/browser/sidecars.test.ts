import { afterAll, beforeAll, expect, test } from "vitest";
// @ts-expect-error plain JavaScript
import { launch, openPage, violations } from "./browser.js";

/** The consoles of a server and of the sidecar "till". The sidecar "stock" has a subscription to sales/#, and no message passes a server. */
const [SERVER, TILL] = process.env.NEXUSD_CONSOLE_SIDECAR_URLS?.split(" ") ?? [];

let browser: Awaited<ReturnType<typeof launch>>;
let traffic: ReturnType<typeof setInterval>;

beforeAll(async () => {
  browser = await launch();
  let count = 0;
  const body = () => JSON.stringify({ topic: "sales/new", text: `sale ${count++}` });
  traffic = setInterval(() => void fetch(`${TILL}api/v1/messages`, { method: "POST", headers: { "Content-Type": "application/json" }, body: body() }).catch(() => undefined), 100);
});

afterAll(async () => {
  clearInterval(traffic);
  await browser?.close();
});

test.skipIf(SERVER === undefined)("a server shows the rates, topics and clients of its sidecars", async () => {
  const { page, faults } = await openPage(browser, `${SERVER}#/rates`);
  await page.getByRole("row", { name: /sales\/ ?new [1-9]/ }).waitFor();
  expect(await violations(page)).toEqual([]);
  await page.evaluate(() => (location.hash = "#/topics"));
  await page.getByRole("link", { name: "sales/new" }).waitFor();
  await page.evaluate(() => (location.hash = "#/clients"));
  await page.getByText(/ on stock/).waitFor();

  await page.getByRole("combobox", { name: /^Node/ }).selectOption("till");
  await page.getByText("No application has subscribed at till.").waitFor();
  await page.getByRole("combobox", { name: /^Node/ }).selectOption({ label: "server1 (this node)" });
  await page.getByText("No application has subscribed at this node.").waitFor();
  expect(faults).toEqual([]);
  await page.close();
});

test.skipIf(SERVER === undefined)("a server shows each message of the mesh once, or those of one sidecar", async () => {
  const { page, faults } = await openPage(browser, `${SERVER}#/messages?filter=sales/%23`);
  const payloads = page.locator(".feed .text");
  await payloads.nth(9).waitFor();
  const texts: string[] = await payloads.allTextContents();
  expect(new Set(texts).size).toBe(texts.length);
  await page.getByRole("button", { name: "Pause", exact: true }).click();
  await payloads.first().click();
  await page.getByText("an application of till").waitFor();
  await page.getByRole("button", { name: "Continue" }).first().click();

  await page.getByRole("combobox", { name: /^Node/ }).selectOption("stock");
  await page.getByText("an application of till").waitFor({ state: "detached" });
  await payloads.first().waitFor();
  await page.getByRole("button", { name: "Pause", exact: true }).click();
  await payloads.first().click();
  await page.getByText(/^1 on stock/).waitFor();
  expect(faults).toEqual([]);
  await page.close();
});
