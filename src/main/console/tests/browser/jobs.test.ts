import { expect, onTestFinished, test } from "vitest";
// @ts-expect-error plain JavaScript
import { launch, openPage, violations } from "./browser.js";

/** The console of a mesh in which three jobs of billing/orders/# have failed, with markup in their errors and payloads. */
const URL_OF_NODE = process.env.NEXUSD_CONSOLE_URL;

test.skipIf(URL_OF_NODE === undefined)("an operator finds failed jobs, pauses, deletes one and retries the others", async () => {
  const browser = await launch();
  onTestFinished(() => browser.close());
  const { page } = await openPage(browser, `${URL_OF_NODE}#/`);
  const press = (name: string) => page.getByRole("button", { name, exact: true }).click();
  const confirm = (name: string) => page.getByRole("dialog").getByRole("button", { name }).click();
  const load = async () => (await fetch(`${URL_OF_NODE}api/v1/groups/load?group=billing`)).json();

  await page.getByText("3 failed jobs").waitFor();
  await page.getByRole("link", { name: "billing", exact: true }).click();
  await page.getByRole("table", { name: "Failures by error" }).getByRole("row", { name: /<b>card<\/b> declined \\u202ex+… 3/ }).waitFor();
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    expect(await violations(page)).toEqual([]);
    await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth), { timeout: 20_000 }).toBeLessThanOrEqual(width);
  }
  const jobs = page.getByRole("table", { name: "Jobs", exact: true });
  expect(await jobs.getByRole("link").first().evaluate((id: Element) => id.getClientRects().length), "the lines of an id").toBe(1);
  await press("Pause group");
  await page.getByText("The group is paused.").waitFor();

  await page.getByRole("table", { name: "Jobs", exact: true }).getByRole("link").first().click();
  await page.getByText("<i>order</i>").waitFor();
  expect(await violations(page)).toEqual([]);
  await press("Delete this job");
  await page.getByText("1 job counted.").waitFor();
  expect(await violations(page)).toEqual([]);
  expect(await load()).toMatchObject({ failed: 3, paused: true });
  await confirm("Delete");
  await page.getByText("1 job deleted.").waitFor();
  await press("Retry all failed");
  await confirm("Retry");
  await page.getByText("2 jobs retried.").waitFor();
  await press("Resume group");
  await page.getByText("The group is resumed.").waitFor();

  expect(await load()).toMatchObject({ failed: 0, waiting: 2, paused: false });

  await page.getByRole("link", { name: /^Waiting/ }).click();
  await jobs.getByRole("row", { name: /key ada blocked by/ }).waitFor();
  await page.getByLabel("Order key").fill("bob");
  await press("Find");
  await page.getByText("There is no job that matches.").waitFor();
});

/** In pay/pay/#, 640 jobs have failed with HTTP 503, two with HTTP 402, and twelve with a traceback of their own. */
async function openPay() {
  const browser = await launch();
  onTestFinished(() => browser.close());
  const { page, faults } = await openPage(browser, `${URL_OF_NODE}#/groups?group=${encodeURIComponent("pay/pay/#")}&state=failed`);
  const row = (error: string) => page.getByRole("table", { name: "Failures by error" }).getByRole("row").filter({ hasText: error });
  return { page, faults, row, dialog: page.getByRole("dialog") };
}

const get = async (target: string) => (await fetch(`${URL_OF_NODE}api/v1/${target}`)).json();
const post = (target: string, body: object) => fetch(`${URL_OF_NODE}api/v1/${target}`, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) });

test.skipIf(URL_OF_NODE === undefined)("errors cover all jobs, and an action changes those that it has announced", async () => {
  const { page, faults, row, dialog } = await openPay();
  await row("order # got HTTP 503").getByRole("cell", { name: "640", exact: true }).waitFor();
  await row("KeyError: 'l'").waitFor();

  await row("HTTP 402").getByRole("button", { name: "Delete" }).dblclick();
  await dialog.getByText("2 jobs counted.").waitFor();
  expect(await dialog.innerText()).toMatch(/pay\/pay\/#[\s\S]*failed jobs with the error: order # got HTTP 402/);
  const [retried] = (await get(`jobs?group=pay&error=${encodeURIComponent("order # got HTTP 402")}`)).jobs;
  await post("jobs/retry", { group: "pay", ids: [retried.id] });
  await dialog.getByRole("button", { name: "Delete" }).click();
  await page.getByText("1 job deleted. 1 job was left alone").waitFor();
  await row("HTTP 402").getByRole("cell", { name: "0", exact: true }).waitFor();

  await page.getByRole("link", { name: /^Waiting/ }).click();
  await page.getByRole("button", { name: "Delete all waiting" }).click();
  await dialog.getByText("1 job counted.").waitFor();
  expect(await page.getByText("Retry all waiting").count()).toBe(0);
  await Promise.all(Array.from({ length: 25 }, () => post("messages", { topic: "pay/new" })));
  await dialog.getByRole("button", { name: "Delete" }).click();
  await expect.poll(() => get("groups/load?group=pay"), { timeout: 60_000 }).toMatchObject({ waiting: 25, failed: 652 });

  await page.getByRole("button", { name: "Delete all waiting" }).click();
  await dialog.getByText("25 jobs counted.").waitFor();
  await page.goBack();
  await dialog.waitFor({ state: "detached" });

  const { jobs } = await get("jobs?group=pay&state=failed&limit=101");
  await page.getByRole("link", { name: "Next page" }).click();
  await page.getByRole("table", { name: "Jobs", exact: true }).getByRole("row").nth(1).getByText(jobs[100].id).waitFor();
  expect(faults).toEqual([]);
});

test.skipIf(URL_OF_NODE === undefined)("with the keyboard alone, a job is found by its id and retried, and a move waits for its button", async () => {
  const { page, dialog } = await openPay();
  const tabTo = async (element: { evaluate: (check: (one: Element) => boolean) => Promise<boolean> }) => {
    for (let presses = 0; !(await element.evaluate((one) => one === document.activeElement)); presses++) {
      expect(presses).toBeLessThan(100);
      await page.keyboard.press("Tab");
    }
  };
  const [job] = (await get(`jobs?group=pay&error=${encodeURIComponent("KeyError: 'a'")}`)).jobs;

  await tabTo(page.getByLabel("Target of a move"));
  await page.keyboard.press("ArrowDown");
  expect(await dialog.count()).toBe(0);
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await dialog.getByText("archive/demo/temperature").waitFor();
  await page.keyboard.press("Escape");
  await dialog.waitFor({ state: "detached" });

  await page.keyboard.press("/");
  await page.keyboard.type(job.id);
  await page.keyboard.press("Enter");
  await tabTo(page.getByRole("button", { name: "Retry this job" }));
  await page.keyboard.press("Enter");
  await dialog.getByText("1 job counted.").waitFor();
  expect(await dialog.innerText()).toContain(`the failed job ${job.id}`);
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await page.getByText("1 job retried.").waitFor();
  await page.getByText("state: waiting").waitFor();
});
