import { computed, effect, signal, untracked } from "@preact/signals";
import { ApiError, path, request } from "../api/client";
import type { MeshTraffic } from "../api/types";
import { route } from "../route";
import { ALL, clientRates, clientRecorder, connection, node, pausedAtMs, sample, topicDrops, topicRates, totals } from "./live";
import { counter, type Rates, Recorder } from "./recorder";
import { poll, type Resource } from "./resources";
import { type NodeClient, type TopicSum, type Totals, TrafficSum } from "./traffic-sum";

/** The choice of all nodes. */
export const MESH = "*";

const CHOICE_KEY = "nexusd-node";
const SCREENS = ["rates", "topics", "clients"];
const EVERY_MS = 2000;
/** A survey of a large mesh costs more. */
const LARGE_MESH = 32;
const LARGE_EVERY_MS = 5000;

/** What the screens of rates, topics and clients show, of one node or of all. */
export interface Traffic {
  totals: Rates<keyof Totals>;
  topicRates: Rates<"messages" | "bytes">;
  clientRates: Rates<"messages" | "queued">;
  topics: Omit<TopicSum, "bytes">[];
  clients: NodeClient[];
  omittedTopics: number;
  omittedClients: number;
  silentNodes: string[];
}

/** The name of the node that the user has chosen, or MESH. */
export const chosenNode = signal(sessionStorage.getItem(CHOICE_KEY) ?? MESH);
chosenNode.subscribe((name) => sessionStorage.setItem(CHOICE_KEY, name));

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
      clientRates,
      topics: now.topics.map(({ topic, published, from_peers, present }) => ({ topic, messages: published + from_peers, dropped: topicDrops.get(topic) ?? 0, present })),
      clients: now.clients,
      omittedTopics: now.topics_not_shown ?? 0,
      omittedClients: now.total_clients - now.clients.length,
      silentNodes: [],
    }
  );
}

/** Asks other nodes only while a screen shows their traffic. The values stay until other nodes are chosen. */
export function startSurveys(): void {
  const isShown = computed(() => connection.value.state === "open" && SCREENS.includes(route.value.screen));
  const recorded = computed(() => (otherNodes.value === undefined ? undefined : recording(otherNodes.value)));
  recorded.subscribe(() => {
    surveyed.value = undefined;
    surveyProblem.value = undefined;
  });
  effect(() => recorded.value?.hold(pausedAtMs.value !== undefined));
  effect(() => {
    const record = recorded.value;
    if (record === undefined || !isShown.value) {
      return undefined;
    }
    const show = ({ data, problem }: Resource<Traffic>) => {
      if (pausedAtMs.peek() === undefined || surveyed.peek() === undefined) {
        surveyed.value = data ?? surveyed.peek();
        surveyProblem.value = problem;
      }
    };
    // The nodes stop counting when nobody asks, so a pause does not stop the questions.
    return untracked(() => poll(record.ask, peers.value < LARGE_MESH ? EVERY_MS : LARGE_EVERY_MS, show, true));
  });
}

async function survey(choice: string, signal: AbortSignal): Promise<MeshTraffic> {
  try {
    return await request<MeshTraffic>(path("traffic", { node: choice }), { signal });
  } catch (e) {
    throw e instanceof ApiError && e.status === 404 ? new ApiError(404, `${choice} is not in the mesh now. Wait for it to return, or choose another node.`) : e;
  }
}

function recording(choice: string): { ask: (signal: AbortSignal) => Promise<Traffic>; hold: (isHeld: boolean) => void } {
  const sum = new TrafficSum(choice === MESH);
  const all = new Recorder<Totals, keyof Totals>(() => ALL, {
    published: counter((one) => one.published),
    delivered: counter((one) => one.delivered),
    forwarded: counter((one) => one.forwarded),
    dropped: counter((one) => one.dropped),
  });
  const byTopic = new Recorder((one: TopicSum) => one.topic, {
    messages: counter((one) => one.messages),
    bytes: counter((one) => one.bytes),
  });
  const byClient = clientRecorder();
  const ask = async (signal: AbortSignal) => {
    const answer = await survey(choice, signal);
    const sums = sum.add(answer);
    all.record(answer.at_ms, answer.mono_ms, [sums.totals]);
    byTopic.record(answer.at_ms, answer.mono_ms, sums.topics);
    byClient.record(answer.at_ms, answer.mono_ms, sums.clients);
    return { ...sums, totals: all, topicRates: byTopic, clientRates: byClient, silentNodes: answer.silent_nodes };
  };
  return { ask, hold: (isHeld) => [all, byTopic, byClient].forEach((recorder) => recorder.hold(isHeld)) };
}
