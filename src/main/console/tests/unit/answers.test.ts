import { expect, test } from "vitest";
import type { Client, LivePeer } from "../../src/api/types";
import { applicationOf, changeAnswer, clientAnswer, comparedText, groupsAnswer, lossAnswer, meshAnswer, slowest, speedAnswer } from "../../src/state/answers";
import { allChanges, changesBetween } from "../../src/state/changes";
import { client, meshOf, peer, sampleWith } from "./samples";

const NONE = { windowMs: 300_000, dropped: 0, gaps: 0, now: false };

test("the mesh is whole, alone, split or has problems", () => {
  expect(meshAnswer(undefined).level).toBe("unknown");
  expect(meshAnswer(meshOf(["a", "b"]))).toEqual({ level: "good", text: "Whole: all 2 nodes are linked" });
  expect(meshAnswer(meshOf(["a"]))).toEqual({ level: "watch", text: "This node is alone" });
  expect(meshAnswer(meshOf(["a", "b"], ["a>b"]))).toEqual({ level: "bad", text: "Not whole: 1 problem" });
  expect(meshAnswer(meshOf(["a", "b"], ["a>b", "b>a"]))).toEqual({ level: "bad", text: "Split into 2 parts" });
});

test("messages that are dropped now are worse than earlier ones", () => {
  expect(lossAnswer(sampleWith(), NONE)).toEqual({ level: "good", text: "Nothing dropped in the last 5 min" });
  expect(lossAnswer(sampleWith(), { ...NONE, dropped: 12 })).toEqual({ level: "watch", text: "12 messages dropped in the last 5 min" });
  expect(lossAnswer(sampleWith(), { ...NONE, dropped: 12, now: true }).level).toBe("bad");
});

test("a gap is a loss, also if this node has dropped nothing", () => {
  expect(lossAnswer(sampleWith(), { ...NONE, gaps: 1, now: true })).toEqual({ level: "bad", text: "1 gap reported in the last 5 min" });
  expect(lossAnswer(sampleWith(), { ...NONE, gaps: 2, dropped: 3 }).text).toBe("2 gaps reported and 3 messages dropped in the last 5 min");
});

test("groups need attention without a worker, a second copy or an answer", () => {
  const group = { group: "mail", filter: "a", backlog: 2, oldest_age_ms: 5, running: 1, redelivered: 0, dead_letters: 0, workers: 1, bytes: 9, single_copy: 0, on_no_disk: 0, declared: false, waiting: 2, delayed: 0, failed: 0, done: 0, paused_ms: 0, overdue_handlers: 0, warnings: [] };
  const answer = (changed: object, silent: string[] = []) => groupsAnswer({ groups: [{ ...group, ...changed }], silent_nodes: silent });
  expect(answer({})).toEqual({ level: "good", text: "2 jobs waiting for a free worker" });
  expect(answer({ workers: 0, backlog: 0 }).level).toBe("good");
  expect(answer({ workers: 0 })).toEqual({ level: "watch", text: "Jobs wait without a worker in mail" });
  expect(answer({ workers: 0, failed: 1 }).text).toBe("Jobs have failed in mail; jobs wait without a worker in mail");
  expect(answer({ missing: 2 }).text).toBe("Jobs are missing in mail");
  expect(answer({ single_copy: 3 })).toEqual({ level: "watch", text: "3 jobs without a second copy" });
  expect(answer({}, ["node2"]).text).toContain("No answer from node2");
});

test("an unbalanced ledger is reported before dropped messages", () => {
  const sample = sampleWith();
  sample.ledger = { ...sample.ledger, state: "unbalanced", unaccounted: -3 };
  expect(lossAnswer(sample, { ...NONE, dropped: 12 })).toEqual({ level: "bad", text: "3 messages unaccounted for" });
});

test("receivers that are furthest behind come first", () => {
  const sample = sampleWith({
    clients: [client("idle"), client("full", { queue_depth: 1000 }), client("half", { queue_depth: 500 })],
    peers: [peer("node2", { queued: 5000 }), peer("node3")],
  });
  expect(slowest(sample, 9).map(({ id }) => id)).toEqual(["full", "half", "id-node2", "idle", "id-node3"]);
  expect(slowest(sample, 2).map(({ id }) => id)).toEqual(["full", "half"]);
  expect(slowest(sampleWith(), 2)).toEqual([]);
  expect(slowest(sampleWith({ clients: [client("over", { queue_depth: 1001 })] }), 1)[0]?.fill).toBe(1);
  expect(speedAnswer(sample)).toEqual({ level: "bad", text: "3 receivers are behind" });
  expect(speedAnswer(sampleWith({ clients: [client("idle", { queue_depth: 90 })] })).level).toBe("good");
});

test("changes between two samples are named", () => {
  const before = sampleWith({ peers: [peer("node2"), peer("node3"), peer("node4")] });
  const after = sampleWith({ mono_ms: 2000, peers: [peer("node2", { state: "suspected" }), peer("node3", { linked: false }), peer("node5")], config_differs: 1 });
  expect(changesBetween(before, after).map(({ text }) => text)).toEqual([
    "node2 does not respond",
    "Link to node3 broke",
    "node5 joined",
    "node4 is no longer a member",
    "1 node has another configuration",
  ]);
  expect(changesBetween(after, after)).toEqual([]);
});

test("starts of nodes and the last reload are changes too", () => {
  const nowMs = 10_000_000;
  const mesh = meshOf(["a", "b", "c", "old"]);
  mesh.nodes.forEach((node, i) => (node.started_at_ms = i === 3 ? 0 : nowMs - 100_000 - i));
  const config = { watching: true, digest: "", entries: [], last_reload: { at_ms: nowMs - 50_000, successful: false, changed: [], problems: ["x"] } };
  const joined = { atMs: nowMs, level: "good" as const, text: "c joined", node: "c" };
  const all = allChanges([joined], mesh, config, nowMs);
  expect(all.map(({ text }) => text)).toEqual(["c joined", "Configuration not fully applied", "b and a started"]);
  expect(changeAnswer(sampleWith(), config, all, nowMs).level).toBe("bad");
  expect(changeAnswer(sampleWith(), undefined, [joined], nowMs)).toEqual({ level: "good", text: "1 change in 15 min" });
  expect(changeAnswer(sampleWith({ ready: false, reasons: ["draining"] }), config, all, nowMs).text).toBe("This node is not ready: draining");
});

test("an application has the name in the id of its subscription", () => {
  const unique = `-${"0".repeat(16)}-${"f".repeat(34)}`;
  expect(applicationOf(client(`sub-plant-a-bridge/orders${unique}`), "plant-a")).toBe("bridge/orders");
  expect(applicationOf(client(`sub-plant-a-anonymous${unique}`), "plant-a")).toBeUndefined();
  expect(applicationOf(client(`sub-other-app${unique}`), "plant-a")).toBeUndefined();
  expect(applicationOf(client("sub-plant-a-odd"), "plant-a")).toBeUndefined();
});

test("a mesh without a dead server is not whole, and a node that joins does not split it", () => {
  expect(meshAnswer(meshOf(["a", "b"]), ["c"])).toEqual({ level: "bad", text: "Not whole: c is missing" });
  const mesh = meshOf(["a", "b"], ["a>b", "b>a"]);
  mesh.nodes[1]!.started_at_ms = mesh.at_ms - 1000;
  expect(meshAnswer(mesh)).toEqual({ level: "watch", text: "b is joining" });
});

test("a queue that is full in bytes is full", () => {
  const stalled = { state: "streaming", queue_depth: 100, queue_limit: 10_000, queue_bytes: 99, queue_limit_bytes: 100 } as Client;
  expect(speedAnswer({ clients: [stalled], peers: [] }).level).toBe("bad");
  expect(speedAnswer({ clients: [], peers: [{ state: "alive", queued: 30, queue_percent: 99 } as LivePeer] }).level).toBe("bad");
  expect(clientAnswer(stalled)).toEqual({ level: "bad", text: "is behind; its queue is 99% full" });
});

test("a comparison names its nodes by role", () => {
  const found = { at_ms: 0, nodes: ["a", "b", "till"], sidecars: ["till"], uncompared: [], differences: [] };
  expect(comparedText(found)).toBe("The servers a and b were compared with each other. till is the only sidecar, and was compared with no other node.");
});
