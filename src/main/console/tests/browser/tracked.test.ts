import { expect, onTestFinished, test } from "vitest";
// @ts-expect-error plain JavaScript
import { launch, openPage, violations } from "./browser.js";

/** The address of a console, and the ids of a job that is done and of one that is running. Result and progress have markup. */
const [URL_OF_NODE, DONE, RUNNING] = process.env.NEXUSD_CONSOLE_TRACKED?.split(" ") ?? [];

test.skipIf(URL_OF_NODE === undefined)("an operator looks up tracked jobs, and cancels one", async () => {
  const browser = await launch();
  onTestFinished(() => browser.close());
  const { page } = await openPage(browser, `${URL_OF_NODE}#/groups`);
  const lookUp = async (id?: string) => {
    await page.getByLabel("Id of a tracked job").fill(id);
    await page.getByRole("button", { name: "Look up" }).click();
  };

  await lookUp(` ${DONE} `);
  await page.getByText("<b>result</b>").waitFor();
  expect(await page.getByRole("region", { name: "Details of the job" }).innerText()).toMatch(/state: done[\s\S]*attempts: 1[\s\S]*kept until: /);
  expect(await page.getByRole("button", { name: "Cancel this job" }).count()).toBe(0);
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    expect(await violations(page)).toEqual([]);
    await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth), { timeout: 20_000 }).toBeLessThanOrEqual(width);
  }

  await lookUp(RUNNING);
  await page.getByText("<i>half</i>").waitFor();
  await page.getByRole("button", { name: "Cancel this job" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Stop the job" }).click();
  await page.getByText("The handler was told to stop.").waitFor();
  await page.getByText("state: cancelled").waitFor();

  await lookUp(crypto.randomUUID());
  await page.getByText("no tracked job has the id").waitFor();
});
