import { expect, test } from "vitest";
import type { JobGroup, JobView } from "../../src/api/types";
import { duration } from "../../src/format";
import { byError, forecast, perSecond } from "../../src/state/jobs";

const samples = (...figures: Partial<JobGroup>[]) => figures.map((group, i) => ({ atMs: i * 10_000, group: { workers: 1, ...group } as JobGroup }));

test("the forecast follows the net change of the backlog", () => {
  expect(forecast(samples({ waiting: 400 }, { waiting: 300 }))).toBe(`300 jobs waiting, empty in about ${duration(30_000)}`);
  expect(forecast(samples({ waiting: 300 }, { waiting: 400 }))).toContain("not shrinking");
  expect(forecast(samples({ waiting: 3, workers: 0 }))).toContain("without a worker");
});

test("a counter that restarts gives no rate", () => {
  expect(perSecond(samples({ done: 0 }, { done: 50 }, { done: 5 }), (group) => group.done)).toEqual([null, 5, null]);
});

test("errors that differ in numbers are one kind", () => {
  const jobs = ["timeout", "order 7 declined\nat pay", "order 81 declined"].map((error, i) => ({ id: `${i}`, error }) as JobView);
  expect(byError(jobs)).toEqual([
    { error: "order 7 declined", ids: ["1", "2"] },
    { error: "timeout", ids: ["0"] },
  ]);
});
