import { expect, test } from "vitest";
import type { JobGroup, JobView } from "../../src/api/types";
import { duration } from "../../src/format";
import { absence, forecast, mayRetry, outcomeOf, perSecond, selectionText, steadyRows } from "../../src/state/jobs";

const samples = (...figures: Partial<JobGroup>[]) => figures.map((group, i) => ({ atMs: i * 10_000, silentNodes: [] as string[], group: { workers: 1, ...group } as JobGroup }));

test("the forecast follows the net change of the backlog", () => {
  expect(forecast(samples({ waiting: 400 }, { waiting: 300 }))).toBe(`300 jobs waiting, empty in about ${duration(30_000)}`);
  expect(forecast(samples({ waiting: 300 }, { waiting: 400 }))).toContain("not shrinking");
  expect(forecast(samples({ waiting: 3, workers: 0 }))).toContain("without a worker");
});

test("a counter that restarts gives no rate", () => {
  expect(perSecond(samples({ done: 0 }, { done: 50 }, { done: 5 }), (group) => group.done)).toEqual([null, 5, null]);
});

test("sums over different nodes are not compared", () => {
  const taken = samples({ waiting: 900, done: 5000 }, { waiting: 300, done: 10 }, { waiting: 900, done: 5100 }, { waiting: 900, done: 5150 });
  taken[1]!.silentNodes = ["b"];
  expect(perSecond(taken, (group) => group.done)).toEqual([null, null, null, 5]);
  expect(forecast(taken.slice(0, 2))).toBe("300 jobs waiting");
});

test("a group that a shortened list lacks may exist", () => {
  const all = { groups: [{}, {}] as JobGroup[], silent_nodes: [] };
  expect(absence(all)).toBe("There is no such group.");
  expect(absence({ ...all, groups_not_shown: 5 })).toContain("not among the 2 groups");
});

test("the rows of errors keep their places", () => {
  const shown = [
    { error: "a", jobs: 3 },
    { error: "b", jobs: 2 },
  ];
  const counted = [
    { error: "c", jobs: 9 },
    { error: "b", jobs: 4 },
  ];
  expect(steadyRows(shown, counted).map(({ error, jobs }) => error + jobs)).toEqual(["a0", "b4", "c9"]);
});

test("a question names its selection, and an outcome the jobs that were left", () => {
  expect(selectionText({ ids: ["7"], state: "failed" })).toBe("the failed job 7");
  expect(selectionText({ state: "failed", error: "HTTP 503" })).toBe("failed jobs with the error: HTTP 503");
  expect(selectionText({})).toBe("all jobs");
  expect(outcomeOf({ verb: "delete", jobs: {} }, 3, 3)).toBe("3 jobs deleted.");
  expect(outcomeOf({ verb: "retry", jobs: {} }, 3, 2)).toMatch(/^2 jobs retried\. 1 job was left alone/);
});

test("waiting jobs are retried only if they are dead letters", () => {
  expect(mayRetry("waiting", [{} as JobView])).toBe(false);
  expect(mayRetry("waiting", [{ dead_letter: true } as JobView])).toBe(true);
});
