import { expect, test } from "vitest";
import type { MeshTraffic, NodeTraffic } from "../../src/api/types";
import { TrafficSum } from "../../src/state/traffic-sum";

const NOTHING = { at_ms: 0, mono_ms: 0, published: 0, targets: 0, delivered: 0, forwarded: 0, dropped: 0, superseded: 0, purged: 0, gaps: 0, queued: 0 };

/** A node with one topic, whose messages have ten bytes. */
function node(id: string, published: number, fromPeers: number, changed: Partial<NodeTraffic> = {}): NodeTraffic {
  const topics = [{ topic: "a", published, from_peers: fromPeers, bytes: 10 * (published + fromPeers) }];
  return { id, name: id, totals: { ...NOTHING, published }, topics, dropped_topics: [], clients: [], omitted_topics: 0, omitted_clients: 0, ...changed };
}

function answer(...nodes: NodeTraffic[]): MeshTraffic {
  return { at_ms: 0, mono_ms: 0, nodes, silent_nodes: [] };
}

test("a message counts once in the mesh, and at each node that it passes", () => {
  expect(new TrafficSum(true).add(answer(node("x", 5, 2), node("y", 2, 5))).topics).toEqual([{ topic: "a", messages: 7, bytes: 70, dropped: 0 }]);
  expect(new TrafficSum(false).add(answer(node("y", 0, 5))).topics[0]!.messages).toBe(5);
});

test("nodes that come, go or miss an answer cause no jump", () => {
  const sum = new TrafficSum(true);
  const answers = [answer(node("x", 10, 0)), answer(node("x", 11, 0), node("y", 900, 0)), answer(node("y", 902, 0)), answer(node("x", 14, 0))];
  const sums = answers.map((one) => sum.add(one));
  expect(sums.map(({ totals }) => totals.published)).toEqual([0, 1, 3, 6]);
  expect(sums.map(({ topics }) => topics[0]!.messages)).toEqual([10, 11, 13, 16]);
});

test("a topic that enters a list counts from 0 only if the list was complete", () => {
  const after = (omitted: number) => {
    const sum = new TrafficSum(true);
    sum.add(answer(node("x", 0, 0, { topics: [], omitted_topics: omitted })));
    return sum.add(answer(node("x", 50, 0))).topics[0]!.messages;
  };
  expect([after(0), after(1)]).toEqual([50, 0]);
});

test("purged and superseded messages are no loss", () => {
  const sum = new TrafficSum(true);
  sum.add(answer(node("x", 0, 0)));
  expect(sum.add(answer(node("x", 0, 0, { totals: { ...NOTHING, dropped: 10, superseded: 1, purged: 8 } }))).totals.dropped).toBe(1);
});

test("a total does not fall when a node begins to count again", () => {
  const sum = new TrafficSum(true);
  const answers = [answer(node("x", 187, 0)), answer(node("x", 0, 0, { topics: [] })), answer(node("x", 23, 0))];
  expect(answers.map((one) => sum.add(one).topics[0]!.messages)).toEqual([187, 187, 210]);
});

test("the first drops of a topic count, and count once", () => {
  const sum = new TrafficSum(true);
  const dropping = (expired: number) => answer(node("x", 0, 0, { dropped_topics: [{ topic: "a", last_at_ms: 0, dropped: { expired } }] }));
  const answers = [answer(node("x", 0, 0)), dropping(5), answer(node("x", 0, 0)), dropping(6)];
  expect(answers.map((one) => sum.add(one).topics[0]!.dropped)).toEqual([0, 5, 5, 6]);
});
