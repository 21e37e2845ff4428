import { expect, test } from "vitest";
import type { Health, Mesh, NodeFigures } from "../../src/api/types";
import { meshAnswer } from "../../src/state/answers";
import { changesBetween } from "../../src/state/changes";
import { healthAnswer, versionsOf } from "../../src/state/health";
import { summary } from "../../src/state/mesh";
import { meshOf, peer, sampleWith } from "./samples";

function healthWith(levels: Partial<Health["levels"]>, versions: Health["versions"] = {}): Health {
  const all = { bad: 0, watch: 0, unknown: 0, good: 0, ...levels };
  const total = all.bad + all.watch + all.unknown + all.good;
  return { at_ms: 0, self: "a", total_nodes: total, levels: all, versions, totals: {} as NodeFigures, silent_nodes: [], nodes: [] };
}

test("the worst level decides the verdict", () => {
  expect(healthAnswer({ data: healthWith({ bad: 1, watch: 4, good: 995 }) })).toEqual({ level: "bad", text: "1 of 1,000 nodes has a problem" });
  expect(healthAnswer({ data: healthWith({ watch: 2, good: 1 }) })).toEqual({ level: "watch", text: "2 of 3 nodes need attention" });
  expect(healthAnswer({ data: healthWith({ good: 3 }) })).toEqual({ level: "good", text: "All 3 nodes are well" });
});

test("nodes without figures and old answers are not called well", () => {
  expect(healthAnswer({ data: healthWith({ unknown: 1, good: 2 }) })).toEqual({ level: "unknown", text: "2 nodes are well, 1 reports no figures" });
  expect(healthAnswer({ data: healthWith({ good: 3 }), problem: "timed out" }).level).toBe("watch");
});

test("the most frequent version is first", () => {
  expect(versionsOf(healthWith({}, { "0.1.0": 3, "0.2.0": 997 }))).toBe("0.2.0 (997), 0.1.0 (3)");
  expect(versionsOf(healthWith({}, { "0.2.0": 3 }))).toBe("0.2.0");
});

test("a link that opens and closes on demand is no change", () => {
  const open = sampleWith({ peers: [peer("b", { on_demand: true })] });
  const closed = sampleWith({ peers: [peer("b", { on_demand: true, linked: false })] });
  expect([...changesBetween(open, closed), ...changesBetween(closed, open)]).toEqual([]);
});

test("many silent nodes of a sparse mesh are one sentence, and no split without the views", () => {
  const silent = [..."bcdefghi"];
  const problems: Mesh["problems"] = silent.map((from) => ({ kind: "no_response", from, text: `${from} did not respond` }));
  problems.push({ kind: "no_link", from: "a", to: "b", text: "a has no link to b" });
  const mesh: Mesh = { ...meshOf(["a", ...silent]), whole: false, sparse: true, views: undefined, problems };
  expect(summary(mesh)).toEqual(["b, c, d, e, f and 3 more did not respond"]);
  expect(meshAnswer(mesh).text).toBe("Not whole: 9 problems");
});
