import { afterAll, beforeAll, expect, test } from "vitest";
// @ts-expect-error plain JavaScript
import { launch, openPage, violations } from "./browser.js";

/**
 * A node whose access rules let "operator" do everything, "viewer" watch public/#, and "sender" watch all and publish on public/#. Each name is the
 * token, too.
 */
const URL_OF_NODE = process.env.NEXUSD_CONSOLE_RIGHTS_URL;

let browser: Awaited<ReturnType<typeof launch>>;

beforeAll(async () => {
  browser = await launch();
  for (const topic of ["public/status", "secret/plan"]) {
    await publish(topic);
  }
});

afterAll(() => browser?.close());

const publish = (topic: string) =>
  fetch(`${URL_OF_NODE}api/v1/messages`, {
    method: "POST",
    headers: { Authorization: "Bearer operator", "Content-Type": "application/json" },
    body: JSON.stringify({ topic, text: "on", retain: true }),
  });

/** Opens the console with a token, which its page asks for. */
async function openAs(token: string) {
  const { page, faults } = await openPage(browser, URL_OF_NODE);
  await page.getByLabel("Token").fill(token);
  await page.getByRole("button", { name: "Use this token" }).click();
  await page.getByRole("heading", { name: "This node is alone" }).waitFor();
  // Refused without a token, which the browser reports.
  faults.length = 0;
  const open = (screen: string) => page.evaluate((to: string) => (location.hash = `#/${to}`), screen);
  return { page, faults, open };
}

test.skipIf(URL_OF_NODE === undefined)("a viewer sees his topics and can change nothing", async () => {
  const { page, faults, open } = await openAs("viewer");
  await open("topics?topic=public/status");
  await page.locator("pre", { hasText: "on" }).waitFor();
  await page.getByText("You may not clear it").waitFor();
  expect(await page.getByRole("button", { name: "Clear…" }).count()).toBe(0);
  expect(await page.getByRole("link", { name: "Send" }).count()).toBe(1);
  await page.locator("table.tree").getByText("public/status").waitFor();
  expect(await page.content()).not.toContain("secret");
  expect(await violations(page)).toEqual([]);
  await open("explain?topic=secret/plan");
  await page.getByText(/the access rules hide the topic/).waitFor();
  await open("send");
  await page.getByText("You have no right to publish on this node").waitFor();
  expect(await page.locator("main form").count()).toBe(0);
  await open("messages");
  await page.getByText("No message matches yet").waitFor();
  await publish("secret/plan");
  await publish("public/status");
  await page.locator(".feed li").first().waitFor();
  expect(await page.locator(".feed .name").allTextContents()).toEqual(["public/status"]);
  // The refused request of the screen before.
  expect(faults.filter((fault: string) => !fault.includes("403"))).toEqual([]);
  await page.close();
});

test.skipIf(URL_OF_NODE === undefined)("a forbidden topic is marked before the message is sent", async () => {
  const { page, open } = await openAs("sender");
  await open("send?topic=secret/plan");
  await page.getByText("You may not publish on this topic.").waitFor();
  const send = page.getByRole("button", { name: "Send" });
  expect(await send.isDisabled()).toBe(true);
  expect(await page.getByLabel(/^Retain/).isDisabled()).toBe(true);
  expect(await violations(page)).toEqual([]);
  const topic = page.getByRole("textbox", { name: "Topic" });
  await topic.fill("public//x");
  await page.getByText(/empty level/).waitFor();
  await topic.fill("public/x");
  await page.getByText(/empty level/).waitFor({ state: "detached" });
  await send.click();
  await page.getByText("Sent. Nobody subscribes to this topic").waitFor();
  await page.close();
});

test.skipIf(URL_OF_NODE === undefined)("errors, subscribers and searches reveal nothing beyond the rights", async () => {
  const get = (token: string, target: string) => fetch(`${URL_OF_NODE}api/v1/${target}`, { headers: { Authorization: `Bearer ${token}` } });
  const { page, open } = await openAs("sender");
  await open(`groups?group=${encodeURIComponent("audit/secret/jobs")}&state=failed`);
  await page.getByText(/need the right to subscribe to its filter/).waitFor();
  await page.getByText("There is no failed job.").waitFor();
  await page.close();

  const targets = ["jobs/errors?group=audit", "jobs?group=audit&error=x", "subscribers?topic=secret/plan"];
  const statuses = (token: string) => Promise.all(targets.map(async (target) => (await get(token, target)).status));
  expect([await statuses("operator"), await statuses("sender"), await statuses("viewer")]).toEqual([
    [200, 200, 200],
    [403, 403, 200],
    [404, 404, 403],
  ]);
  expect(await (await get("viewer", "topics?search=secret")).json()).toMatchObject({ topics: [] });
});
