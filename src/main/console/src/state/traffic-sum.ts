import type { Client, MeshTraffic, NodeTraffic, TopicCounts } from "../api/types";
import { sum } from "./ledger";

/** The counters of the chosen nodes together. They never fall, whichever nodes come and go. */
export interface Totals {
  published: number;
  delivered: number;
  forwarded: number;
  dropped: number;
}

export interface TopicSum {
  topic: string;
  messages: number;
  bytes: number;
  /** Since the start of the nodes. */
  dropped: number;
  /** Its last message was a present value, or the end of one. */
  present?: boolean;
}

export type NodeClient = Client & { node?: string };

export interface Sums {
  totals: Totals;
  topics: TopicSum[];
  clients: NodeClient[];
  omittedTopics: number;
  omittedClients: number;
}

interface Reading {
  totals: Totals;
  topics: Map<string, TopicCounts>;
  drops: Map<string, number>;
  isComplete: boolean;
  /** The number of the answer. */
  answer: number;
}

/** A node that has missed so many answers is gone. */
const FORGOTTEN_AFTER = 30;
/** Beyond this number, topics that no node lists any more are forgotten. */
const MOST_TOPICS = 5000;
/** As many as a node remembers. */
const MOST_DROPS = 1000;
const NO_COUNTS = { published: 0, from_peers: 0, bytes: 0 };

/** Adds up what the counters of each node have grown by between two answers. */
export class TrafficSum {
  private readonly readings = new Map<string, Reading>();
  private readonly totals: Totals = { published: 0, delivered: 0, forwarded: 0, dropped: 0 };
  private readonly topics = new Map<string, TopicSum>();
  private answers = 0;

  /** With `isWholeMesh`, a message counts only at the node where it was published. */
  constructor(private readonly isWholeMesh: boolean) {}

  add({ nodes }: MeshTraffic): Sums {
    this.answers++;
    nodes.forEach((node) => this.addNode(node));
    const listed = new Set<string>();
    for (const [id, reading] of this.readings) {
      if (this.answers - reading.answer > FORGOTTEN_AFTER) {
        this.readings.delete(id);
      } else {
        [...reading.topics.keys(), ...reading.drops.keys()].forEach((topic) => listed.add(topic));
      }
    }
    if (this.topics.size > MOST_TOPICS) {
      [...this.topics.keys()].filter((topic) => !listed.has(topic)).forEach((topic) => this.topics.delete(topic));
    }
    return {
      totals: { ...this.totals },
      topics: [...this.topics.values()].map((topic) => ({ ...topic })),
      clients: nodes.flatMap(({ name, clients }) => clients.map((client) => ({ ...client, node: name }))),
      omittedTopics: nodes.reduce((total, node) => total + node.omitted_topics, 0),
      omittedClients: nodes.reduce((total, node) => total + node.omitted_clients, 0),
    };
  }

  private addNode(node: NodeTraffic): void {
    const { published, delivered, forwarded, dropped, superseded, purged } = node.totals;
    const before = this.readings.get(node.id);
    const now: Reading = {
      totals: { published, delivered, forwarded, dropped: dropped - superseded - purged },
      topics: new Map(node.topics.map((one) => [one.topic, one])),
      // A node lists only its recent drops, each with its number since the start.
      drops: new Map([...[...(before?.drops ?? [])].slice(-MOST_DROPS), ...node.dropped_topics.map((one) => [one.topic, sum(one.dropped)] as const)]),
      isComplete: node.omitted_topics === 0,
      answer: this.answers,
    };
    this.readings.set(node.id, now);
    for (const name of Object.keys(this.totals) as (keyof Totals)[]) {
      this.totals[name] += Math.max(0, now.totals[name] - (before ?? now).totals[name]);
    }
    // A topic that was not listed is new only if nothing was left out. Otherwise its earlier messages would look like a burst.
    const isNew = this.answers === 1 || before?.isComplete === true;
    now.topics.forEach((counts, topic) => this.addCounts(counts, before?.topics.get(topic) ?? (isNew ? NO_COUNTS : counts)));
    now.drops.forEach((amount, topic) => (this.sumOf(topic).dropped += Math.max(0, amount - (before?.drops.get(topic) ?? 0))));
  }

  private addCounts(now: TopicCounts, before: typeof NO_COUNTS): void {
    // A node counts from 0 again after a pause in the requests.
    const from = now.published < before.published || now.from_peers < before.from_peers ? NO_COUNTS : before;
    const published = now.published - from.published;
    const passed = published + now.from_peers - from.from_peers;
    const counted = this.isWholeMesh ? published : passed;
    const topic = this.sumOf(now.topic);
    topic.messages += counted;
    if (passed > 0) {
      topic.present = now.present;
    }
    topic.bytes += passed === 0 ? 0 : (Math.max(0, now.bytes - from.bytes) * counted) / passed;
  }

  private sumOf(topic: string): TopicSum {
    const found = this.topics.get(topic) ?? { topic, messages: 0, bytes: 0, dropped: 0 };
    this.topics.set(topic, found);
    return found;
  }
}
