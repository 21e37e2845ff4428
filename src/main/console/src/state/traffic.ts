import { computed, effect, signal } from "@preact/signals";
import { path, request } from "../api/client";
import type { MeshTraffic } from "../api/types";
import { route } from "../route";
import { ALL, clientRates, clientRecorder, connection, node, sample, topicDrops, topicRates, totals } from "./live";
import { counter, type Rates, Recorder } from "./recorder";
import { poll } from "./resources";
import { type NodeClient, type TopicSum, type Totals, TrafficSum } from "./traffic-sum";

/** The choice of all nodes. */
export const MESH = "*";

const SCREENS = ["rates", "topics", "clients"];
const EVERY_MS = 2000;
/** A survey of a large mesh costs more. */
const LARGE_MESH = 32;
const LARGE_EVERY_MS = 5000;

/** What the screens of rates, topics and clients show, of one node or of all. */
export interface Traffic {
  totals: Rates<keyof Totals>;
  topicRates: Rates<"messages" | "bytes">;
  topicDrops: Rates<"dropped">;
  clientRates: Rates<"messages" | "dropped" | "queued">;
  topics: { topic: string; messages: number }[];
  clients: NodeClient[];
  omittedTopics: number;
  omittedClients: number;
  silentNodes: string[];
}

/** The name of the node that the user has chosen, or MESH. */
export const chosenNode = signal(MESH);

const peers = computed(() => sample.value?.peers.length ?? 0);

/** The value of the parameter `node` of the API; undefined for this node, which has a faster stream of its own. */
export const otherNodes = computed(() => (chosenNode.value === node.value?.name || (chosenNode.value === MESH && peers.value === 0) ? undefined : chosenNode.value));

/** "this node", "any node" or a name, to complete a sentence. */
export const place = computed(() => (otherNodes.value === undefined ? "this node" : otherNodes.value === MESH ? "any node" : otherNodes.value));

const surveyed = signal<Traffic | undefined>(undefined);
export const surveyProblem = signal<string | undefined>(undefined);

/** Undefined until there are values. */
export const traffic = computed<Traffic | undefined>(() => (otherNodes.value === undefined ? ofThisNode() : surveyed.value));

function ofThisNode(): Traffic | undefined {
  const now = sample.value;
  return (
    now && {
      totals,
      topicRates,
      topicDrops,
      clientRates,
      topics: now.topics.map(({ topic, published, from_peers }) => ({ topic, messages: published + from_peers })),
      clients: now.clients,
      omittedTopics: now.topics_not_shown ?? 0,
      omittedClients: now.total_clients - now.clients.length,
      silentNodes: [],
    }
  );
}

/** Asks other nodes only while a screen shows their traffic. */
export function startSurveys(): void {
  const wanted = computed(() => (connection.value.state === "open" && SCREENS.includes(route.value.screen) ? otherNodes.value : undefined));
  effect(() => {
    const choice = wanted.value;
    surveyed.value = undefined;
    surveyProblem.value = undefined;
    if (choice === undefined) {
      return undefined;
    }
    const record = recording(choice === MESH);
    const ask = async (signal: AbortSignal) => record(await request<MeshTraffic>(path("traffic", { node: choice }), { signal }));
    return poll(ask, peers.peek() < LARGE_MESH ? EVERY_MS : LARGE_EVERY_MS, ({ data, problem }) => {
      surveyed.value = data;
      surveyProblem.value = problem;
    });
  });
}

function recording(isWholeMesh: boolean): (answer: MeshTraffic) => Traffic {
  const sum = new TrafficSum(isWholeMesh);
  const all = new Recorder<Totals, keyof Totals>(() => ALL, {
    published: counter((one) => one.published),
    delivered: counter((one) => one.delivered),
    forwarded: counter((one) => one.forwarded),
    dropped: counter((one) => one.dropped),
  });
  const byTopic = new Recorder((one: TopicSum) => one.topic, {
    messages: counter((one) => one.messages),
    bytes: counter((one) => one.bytes),
    dropped: counter((one) => one.dropped),
  });
  const byClient = clientRecorder();
  return (answer) => {
    const sums = sum.add(answer);
    all.record(answer.at_ms, answer.mono_ms, [sums.totals]);
    byTopic.record(answer.at_ms, answer.mono_ms, sums.topics);
    byClient.record(answer.at_ms, answer.mono_ms, sums.clients);
    return { ...sums, totals: all, topicRates: byTopic, topicDrops: byTopic, clientRates: byClient, silentNodes: answer.silent_nodes };
  };
}
