import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
// @ts-expect-error plain JavaScript
import { launch, openPage, violations } from "./browser.js";
// @ts-expect-error plain JavaScript
import { startFakeNode } from "./fake-node.js";

/** States that a mesh of three nodes does not have, with a node that invents its values. */
const FILES = process.env.NEXUSD_CONSOLE_FILES ?? "dist";

let browser: Awaited<ReturnType<typeof launch>>;
const nodes: { url: string; close: () => void }[] = [];

beforeAll(async () => {
  browser = await launch();
});

afterEach(() => nodes.splice(0).forEach((node) => node.close()));

afterAll(() => browser?.close());

async function open(options: object) {
  const node = await startFakeNode(FILES, options);
  nodes.push(node);
  return { node, ...(await openPage(browser, node.url)) };
}

test("a split mesh of 100 nodes, lost messages and a slow receiver are seen at once", async () => {
  const { page, faults } = await open({ nodes: 100, topics: 1000, clients: 1000, broken: true });
  await page.getByRole("heading", { name: "Split into 2 parts" }).waitFor();
  await page.getByRole("heading", { name: "1 receiver is behind" }).waitFor();
  await page.getByRole("heading", { name: /messages dropped/ }).waitFor();
  await page.getByRole("link", { name: "plant/line0/sensor0/temperature" }).waitFor();
  expect(await page.title()).toMatch(/^✕/);
  for (const screen of ["mesh", "mesh?view=matrix", "rates", "clients", "topics"]) {
    await page.evaluate((to: string) => (location.hash = `#/${to}`), screen);
    await page.locator("main table").first().waitFor();
  }
  await page.getByText("1,000 topics").waitFor();
  expect(faults).toEqual([]);
  await page.close();
});

test("in a sparse mesh of 1,000 nodes, the first screen names a neighbour that loses messages and the nodes that do not answer", async () => {
  const { page, faults } = await open({ nodes: 1000, sparse: true, broken: true, neighbourLoses: true });
  await page.getByRole("heading", { name: "3 of 1,000 nodes have problems" }).waitFor();
  expect(await page.locator("table.nodes tbody").first().innerText()).toMatch(/node0002[\s\S]*messages dropped/);
  await page.getByText("No answer from node0999 and node1000.").waitFor();
  await page.keyboard.press("n");
  await page.getByPlaceholder("Search").fill("node0777");
  await page.getByText("1 of 1,000", { exact: true }).waitFor();
  await page.evaluate(() => (location.hash = "#/mesh"));
  await page.getByText("alive, link on demand").first().waitFor();
  await page.getByLabel("As seen by").selectOption({ label: "node0500" });
  await page.getByRole("heading", { name: "Neighbours, as node0500 sees them" }).waitFor();
  expect(await page.locator("main tbody tr").count()).toBe(8);
  expect(await page.locator(".graph svg *").count()).toBeLessThan(100);
  expect(faults).toEqual([]);
  await page.close();
});

test("superseded messages are no loss", async () => {
  const { node, page } = await open({});
  await expect.poll(() => node.sent(), { timeout: 60_000 }).toBeGreaterThan(4);
  await page.getByText("No message was dropped since this node started.").waitFor();
  await page.getByRole("heading", { name: /Nothing dropped/ }).waitFor();
  expect(await page.title()).not.toMatch(/^✕/);
  await page.close();
});

test("the groups name the nodes that did not answer", async () => {
  const { page } = await open({ broken: true });
  await page.keyboard.press("g");
  await page.getByText(/No answer from node2.*node3/).waitFor();
  expect(await page.getByRole("row", { name: /resize/ }).innerText()).toMatch(/1,200[\s\S]*400/);
  await page.close();
});

test("an MQTT session is ended by its exact client id, after a question", async () => {
  const { page } = await open({});
  await page.keyboard.press("m");
  await page.getByRole("link", { name: "valve*7" }).click();
  await page.getByRole("button", { name: "End…" }).click();
  expect(await violations(page)).toEqual([]);
  const sent = page.waitForRequest((request: { method: () => string }) => request.method() === "DELETE");
  await page.getByRole("button", { name: "End", exact: true }).click();
  expect(new URL((await sent).url()).searchParams.get("pattern")).toBe("valve\\*7");
  await page.getByText("Ended: 1.").waitFor();
  await page.close();
});

test("a durable subscription is ended for its principal alone", async () => {
  const { page } = await open({});
  await page.keyboard.press("d");
  await page.getByRole("link", { name: "billing" }).click();
  await page.getByRole("button", { name: "End…" }).click();
  expect(await violations(page)).toEqual([]);
  const sent = page.waitForRequest((request: { method: () => string }) => request.method() === "DELETE");
  await page.getByRole("button", { name: "End", exact: true }).click();
  expect(new URL((await sent).url()).search).toBe("?pattern=billing&principal=shop");
  await page.close();
});

test("a lost connection is reported, the old values stay, and the console connects again", async () => {
  const { node, page } = await open({});
  await page.getByRole("heading", { name: /Whole/ }).waitFor();
  node.close();
  await page.getByText(/No connection to the node since/).waitFor();
  expect(await page.getByRole("heading", { name: /Whole/ }).isVisible()).toBe(true);
  expect(await violations(page)).toEqual([]);
  const again = await startFakeNode(FILES, {}, Number(new URL(node.url).port));
  nodes.push(again);
  await page.getByText(/No connection to the node since/).waitFor({ state: "detached" });
  await page.getByText("This node was restarted").waitFor();
  await page.close();
});

test("a node that hangs does not look healthy", async () => {
  const { node, page } = await open({});
  await page.getByRole("heading", { name: /Whole/ }).waitFor();
  node.silence();
  await page.getByText(/No connection to the node since .* has sent nothing for 15 s/).waitFor();
  await page.close();
});

test("a caller without the right sees why, and can give a token", async () => {
  const { page } = await open({ refused: true });
  await page.getByText("a token is required").waitFor();
  expect(await violations(page)).toEqual([]);
  await page.getByLabel("Token").fill("secret");
  await page.getByRole("button", { name: "Use this token" }).click();
  await page.getByRole("heading", { name: /Whole/ }).waitFor();
  await page.close();
});

test("a pause keeps the values, and keys change the screen", async () => {
  const { node, page } = await open({});
  await page.getByRole("heading", { name: /Whole/ }).waitFor();
  await page.keyboard.press("8");
  const targets = page.locator(".account .sum .number");
  await targets.waitFor();
  await page.keyboard.press("p");
  await page.getByText(/^Paused/).waitFor();
  const before = await targets.textContent();
  const sent = node.sent();
  await expect.poll(() => node.sent(), { timeout: 60_000 }).toBeGreaterThan(sent + 2);
  expect(await targets.textContent()).toBe(before);
  // A chart that is opened during the pause ends with it, too.
  const period = page.locator(".chart .when").first();
  await page.keyboard.press("3");
  const shown = await period.textContent();
  await expect.poll(() => node.sent(), { timeout: 60_000 }).toBeGreaterThan(sent + 5);
  await page.keyboard.press("4");
  await page.keyboard.press("3");
  expect(await period.textContent()).toBe(shown);
  await page.keyboard.press("8");
  await targets.waitFor();
  await page.keyboard.press("p");
  await expect.poll(() => targets.textContent(), { timeout: 60_000 }).not.toBe(before);
  await page.keyboard.press("?");
  await page.getByRole("dialog").waitFor();
  expect(await violations(page)).toEqual([]);
  await page.close();
});
