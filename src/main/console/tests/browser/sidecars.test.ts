import { writeFileSync } from "node:fs";
import * as http2 from "node:http2";
import { connect } from "node:net";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
// @ts-expect-error plain JavaScript
import { launch, openPage, violations } from "./browser.js";

/** The consoles of a server and of the sidecar "till". The sidecar "stock" has a subscription to sales/#, and no message passes a server. */
const [SERVER, TILL] = process.env.NEXUSD_CONSOLE_SIDECAR_URLS?.split(" ") ?? [];

/** The servers have disks and the group mail/mail/#. The last test kills server2. */
const SHOP = JSON.parse(process.env.NEXUSD_CONSOLE_SHOP ?? "{}");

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

const publish = (message: object) => fetch(`${TILL}api/v1/messages`, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(message) });
const get = async (target: string) => (await fetch(`${SERVER}api/v1/${target}`)).json();

/** Sends a request to an application port, and never reads the response. */
function stalledRequest(port: number, line: string, body = "") {
  const socket = connect(port, "127.0.0.1").on("error", () => undefined).pause();
  socket.write(`${line} HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
  onTestFinished(() => void socket.destroy());
  return socket;
}

/** Subscribes, and reads nothing. Unlike a stalled socket, an HTTP/2 connection stays open meanwhile. */
function stalledSubscription(port: number, filter: string) {
  const session = http2.connect(`http://127.0.0.1:${port}`).on("error", () => undefined);
  session.request({ ":path": `/v1/subscribe?filter=${encodeURIComponent(filter)}` }).on("error", () => undefined).pause();
  onTestFinished(() => session.destroy());
}

async function open(screen: string) {
  const { page, faults } = await openPage(browser, `${SERVER}#/${screen}`);
  onTestFinished(() => page.close());
  return { page, faults, show: (to: string) => page.evaluate((hash: string) => (location.hash = `#/${hash}`), to) };
}

test.skipIf(SERVER === undefined)("a subscriber of a sidecar whose queue is full in bytes is named, with its drops", async () => {
  stalledSubscription(SHOP.tillPort, "video/#");
  stalledSubscription(SHOP.stockPort, "Video/#");
  const { page, faults, show } = await open("explain?topic=video/raw");
  await page.getByText(/on till is streaming/).waitFor();
  await page.getByText("Video/# on stock: upper and lower case differ.").waitFor();

  const [clients, nodes] = [await open("clients"), await open("nodes")];
  const text = "x".repeat(512 * 1024);
  const fill = async () => {
    await Promise.all(Array.from({ length: 8 }, () => fetch(`http://127.0.0.1:${SHOP.tillPort}/v1/publish/video/raw`, { method: "POST", body: text })));
    return (await (await fetch(`${TILL}api/v1/ledger`)).json()).dropped.queue_full;
  };
  await expect.poll(fill, { timeout: 120_000, interval: 1 }).toBeGreaterThan(0);
  // The memory of this node is what limits the queue, and it counts as full for as long as it drops.
  const video = setInterval(() => void fetch(`http://127.0.0.1:${SHOP.tillPort}/v1/publish/video/raw`, { method: "POST", body: text }).catch(() => undefined), 250);
  onTestFinished(() => clearInterval(video));
  await Promise.all([
    page.getByText(/on till is behind; its queue is ([89]\d|100)% full/).waitFor(),
    clients.page.getByText("1 receiver is behind").waitFor(),
    nodes.page.getByText(/1 slow subscriber: .*video\/#, queue ([89]\d|100)% full/).waitFor(),
  ]);
  clearInterval(video);
  await show("ledger");
  await page.getByRole("table", { name: "Nodes with dropped messages" }).getByRole("row", { name: /till .*queue full/ }).waitFor();
  await page.getByRole("row", { name: /video\/ ?raw till/ }).waitFor();
  expect(await violations(page)).toEqual([]);
  expect(faults).toEqual([]);
});

test.skipIf(SERVER === undefined)("a topic is found beyond the list, and a present value leaves with its client", async () => {
  for (let first = 0; first < 1200; first += 100) {
    await Promise.all(Array.from({ length: 100 }, (_, i) => publish({ topic: `devices/${first + i}`, text: "on", retain: true })));
  }
  await publish({ topic: "flags/checkout", text: "on", retain: true });
  const { page, faults } = await open("topics");
  await page.getByText(/2\d\d more are not listed/).waitFor();
  await page.getByPlaceholder("Search").fill("checkout");
  await page.getByRole("row", { name: /flags\/checkout .*2 B/ }).waitFor();

  const client = stalledRequest(SHOP.stockPort, "PUT /v1/presence/services/pod-7?holder=billing", "up");
  await page.getByPlaceholder("Search").fill("services");
  await page.getByText("present, held by billing").waitFor();
  client.destroy();
  await page.getByText("0 topics", { exact: true }).waitFor();
  expect(faults).toEqual([]);
});

test.skipIf(SERVER === undefined)("Send tells a job, a duplicate, a refusal and a lost answer apart", async () => {
  const { page } = await open("send?topic=mail/welcome");
  const send = async (outcome: RegExp) => {
    await page.getByRole("button", { name: "Send" }).click();
    await page.getByText(outcome).waitFor();
  };
  await page.getByLabel("Delay of a job").fill("3600");
  await page.getByLabel("Deduplication id").fill("ada");
  await send(/Stored as a job/);
  await send(/A duplicate/);
  await page.getByRole("textbox", { name: "Topic" }).fill("nowhere");
  await send(/Refused, and not sent/);

  await page.getByRole("textbox", { name: "Topic" }).fill("mail/welcome");
  await page.getByLabel("Delay of a job").fill("");
  await page.getByLabel("Deduplication id").fill("");
  await page.getByLabel(/^Wait until/).uncheck();
  await page.getByLabel(/^Headers/).fill("Nexusd-Delay-Ms: 3600000");
  await page.route("**/api/v1/messages", (route: { fetch: () => Promise<unknown>; abort: () => Promise<void> }) => route.fetch().then(() => route.abort()));
  await send(/Unknown, it may have been sent/);
  expect(await get("groups/load?group=mail")).toMatchObject({ delayed: 2, waiting: 0 });
});

test.skipIf(SERVER === undefined)("another server's rejected file is shown, and its death on every screen until it is dismissed", async () => {
  writeFileSync(SHOP.server2Config, "log:\n  level: LOUD\n");
  const { page, show } = await open("config");
  await page.getByText(/server2 has not applied all of its configuration/).waitFor();
  await page.getByText(/log\.level.*LOUD/).waitFor();
  await page.getByText(/The servers server1 and server2 were compared/).waitFor();

  process.kill(SHOP.server2Pid, "SIGKILL");
  await page.getByText("server2 is dead.").waitFor();
  await show("durables");
  await page.getByText(/0 away\. No answer from server2/).waitFor();
  await show("mesh");
  await page.getByText("Not whole: server2 is missing").waitFor();
  expect(await violations(page)).toEqual([]);

  await page.getByRole("button", { name: "Dismiss…" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Dismiss" }).click();
  await page.getByText("Whole: all 3 nodes are linked").waitFor();
  await expect.poll(async () => (await (await fetch(`${TILL}api/v1/health`)).json()).silent_nodes, { timeout: 60_000 }).toEqual([]);
});
