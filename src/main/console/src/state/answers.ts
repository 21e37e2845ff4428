import type { Client, Config, ConfigDifferences, JobGroup, JobGroups, LivePeer, Mesh, Sample } from "../api/types";
import { count, duration, names, plural, span } from "../format";
import type { Change } from "./changes";
import { groups } from "./mesh";

export type Level = "good" | "watch" | "bad" | "unknown";

/** The answer to one of the operator's questions. */
export interface Answer {
  level: Level;
  text: string;
}

/** Messages that were dropped lately. */
export interface Losses {
  /** Time that is covered. */
  windowMs: number;
  dropped: number;
  /** Reports to subscribers that messages cannot be recovered. */
  gaps: number;
  /** Whether there was a drop or a gap in the last seconds. */
  now: boolean;
}

/** Someone who gets messages: a subscription or a peer. */
export interface Receiver {
  id: string;
  kind: "client" | "peer";
  name: string;
  waiting: number;
  /** Share of the queue that is full, 0 to 1; undefined if the limit is not known. */
  fill?: number;
  dropped?: number;
  behind: boolean;
}

/** A shorter queue is the normal effect of a burst. */
const LONG_QUEUE = 1000;
const FULL_QUEUE = 0.5;
/** A node needs some seconds for its links, and an answer about the mesh may be some seconds old. */
const JOINING_MS = 20_000;

export function meshAnswer(mesh: Mesh | undefined, dead: string[] = []): Answer {
  if (mesh === undefined) {
    return { level: "unknown", text: "Asking every node…" };
  }
  if (dead.length > 0 && mesh.problems.length === 0) {
    return { level: "bad", text: `Not whole: ${names(dead)} ${dead.length === 1 ? "is" : "are"} missing` };
  }
  if (mesh.problems.length > 0) {
    const joining = mesh.nodes.filter((node) => node.started_at_ms !== undefined && mesh.at_ms - node.started_at_ms < JOINING_MS);
    if (dead.length === 0 && mesh.problems.every(({ from, to }) => joining.some(({ id }) => id === from || id === to))) {
      return { level: "watch", text: `${names(joining.map(({ name }) => name))} ${joining.length === 1 ? "is" : "are"} joining` };
    }
    const parts = groups(mesh).length;
    return { level: "bad", text: parts > 1 ? `Split into ${count(parts)} parts` : `Not whole: ${plural(mesh.problems.length + (mesh.problems_not_shown ?? 0), "problem")}` };
  }
  return mesh.nodes.length === 1
    ? { level: "watch", text: "This node is alone" }
    : { level: "good", text: `Whole: all ${count(mesh.nodes.length)} nodes ${mesh.sparse ? "are linked to their neighbours" : "are linked"}` };
}

export function lossAnswer(sample: Sample | undefined, losses: Losses): Answer {
  if (sample === undefined) {
    return { level: "unknown", text: "Waiting for values…" };
  }
  if (sample.ledger.state === "unbalanced") {
    return { level: "bad", text: `${plural(Math.abs(sample.ledger.unaccounted), "message")} unaccounted for` };
  }
  const period = losses.windowMs < 10_000 ? "since you opened this page" : `in the last ${span(losses.windowMs)}`;
  if (losses.gaps > 0) {
    const dropped = losses.dropped > 0 ? ` and ${plural(losses.dropped, "message")} dropped` : "";
    return { level: losses.now ? "bad" : "watch", text: `${plural(losses.gaps, "gap")} reported${dropped} ${period}` };
  }
  if (losses.dropped > 0) {
    return { level: losses.now ? "bad" : "watch", text: `${plural(losses.dropped, "message")} dropped ${period}` };
  }
  return { level: "good", text: `Nothing dropped ${period}` };
}

/** MESH HEALTH applies the same rules, in the class JobsVerdict. */
export function groupsAnswer({ groups: all, silent_nodes }: JobGroups, dead: string[] = []): Answer {
  const silent = [...new Set([...silent_nodes, ...dead])];
  if (silent.length > 0) {
    return { level: "bad", text: `No answer from ${names(silent, 10)}: the jobs and workers there are not counted` };
  }
  const where = (text: string, isAffected: (group: JobGroup) => boolean) => {
    const affected = new Set(all.filter(isAffected).map((one) => one.group));
    return affected.size > 0 ? [`${text} ${names([...affected])}`] : [];
  };
  const single = all.reduce((total, one) => total + one.single_copy, 0);
  const problems = [
    ...where("jobs are missing in", (one) => (one.missing ?? 0) > 0),
    ...where("jobs have failed in", (one) => one.failed > 0),
    ...where("jobs have handlers that ignore their time limit in", (one) => one.overdue_handlers > 0),
    ...where("jobs are paused in", (one) => one.paused_ms > 0),
    ...where("jobs wait without a worker in", (one) => one.backlog > one.delayed && one.workers === 0),
    ...(single > 0 ? [`${plural(single, "job")} without a second copy`] : []),
  ];
  if (problems.length > 0) {
    return { level: "watch", text: problems.join("; ").replace(/^j/, "J") };
  }
  const backlog = all.reduce((total, one) => total + one.backlog - one.delayed, 0);
  return { level: "good", text: backlog === 0 ? "No job is waiting" : `${plural(backlog, "job")} waiting for a free worker` };
}

export function speedAnswer(sample: Pick<Sample, "clients" | "peers"> | undefined): Answer {
  if (sample === undefined) {
    return { level: "unknown", text: "Waiting for values…" };
  }
  let behind = 0;
  let isFull = false;
  for (const client of sample.clients) {
    if (isClientBehind(client)) {
      behind++;
      isFull ||= fillOf(client) >= 0.95;
    }
  }
  behind += sample.peers.filter(isPeerBehind).length;
  isFull ||= sample.peers.some((peer) => peerFill(peer) >= 0.95);
  return behind === 0
    ? { level: "good", text: "No receiver is behind" }
    : { level: isFull ? "bad" : "watch", text: `${plural(behind, "receiver is", "receivers are")} behind` };
}

export function changeAnswer(sample: Sample | undefined, config: Config | undefined, changes: Change[], nowMs: number): Answer {
  if (sample === undefined) {
    return { level: "unknown", text: "Waiting for values…" };
  }
  if (!sample.ready) {
    return { level: "bad", text: `This node is not ready: ${names(sample.reasons)}` };
  }
  if (config?.last_reload?.successful === false) {
    return { level: "bad", text: "The configuration is not fully applied" };
  }
  if (sample.config_differs > 0) {
    return { level: "watch", text: `${plural(sample.config_differs, "node has", "nodes have")} another configuration` };
  }
  const latest = changes[0];
  if (latest === undefined) {
    return { level: "good", text: "No change seen" };
  }
  const recent = changes.filter((change) => nowMs - change.atMs < 900_000);
  return {
    level: recent.some((change) => change.level !== "good") ? "watch" : "good",
    text: recent.length === 0 ? `Last change ${duration(nowMs - latest.atMs)} ago` : `${plural(recent.length, "change")} in 15 min`,
  };
}

/** Names what a comparison of configurations has covered. Nodes are compared only with those of their role. */
export function comparedText({ nodes, sidecars = [] }: ConfigDifferences): string {
  const servers = nodes.filter((name) => !sidecars.includes(name));
  const ofRole = (role: string, all: string[]) =>
    all.length === 0 ? [] : [all.length === 1 ? `${all[0]} is the only ${role}, and was compared with no other node.` : `The ${role}s ${names(all, 5)} were compared with each other.`];
  return [...ofRole("server", servers), ...ofRole("sidecar", sidecars)].join(" ");
}

/** The clients and peers that are furthest behind, at most `most` of them. */
export function slowest(sample: Sample, most: number): Receiver[] {
  const clients = firstOf(sample.clients, most, (a, b) => compare(isClientBehind(a), isClientBehind(b), fillOf(a), fillOf(b), a.queue_depth, b.queue_depth));
  const peers = firstOf(sample.peers, most, (a, b) => compare(isPeerBehind(a), isPeerBehind(b), peerFill(a), peerFill(b), a.queued, b.queued));
  return firstOf([...clients.map(ofClient), ...peers.map(ofPeer)], most, (a, b) => compare(a.behind, b.behind, a.fill ?? 0, b.fill ?? 0, a.waiting, b.waiting));
}

/** Receivers that are behind come first, then the fullest queue, then the longest one. */
function compare(aBehind: boolean, bBehind: boolean, aFill: number, bFill: number, aWaiting: number, bWaiting: number): number {
  return Number(bBehind) - Number(aBehind) || bFill - aFill || bWaiting - aWaiting;
}

/** The first items in an order. Thousands of items are compared every second, and sorting them all would cost much more. */
function firstOf<T>(items: T[], most: number, order: (a: T, b: T) => number): T[] {
  const first: T[] = [];
  for (const item of items) {
    if (first.length < most || order(item, first.at(-1)!) < 0) {
      const place = first.findIndex((other) => order(item, other) < 0);
      first.splice(place < 0 ? first.length : place, 0, item);
      first.length = Math.min(first.length, most);
    }
  }
  return first;
}

/**
 * The name that an application gave itself, from the id of its subscription, `sub-{cluster}-{name}-{hash}-{random}`; undefined without one.
 */
export function applicationOf({ id }: Client, cluster: string): string | undefined {
  const start = `sub-${cluster}-`;
  const name = id.startsWith(start) ? id.slice(start.length).match(/^(.+)-[0-9a-f]{16}-[0-9a-f]{34}$/)?.[1] : undefined;
  return name === "anonymous" ? undefined : name;
}

/** The share of the queue that is full in messages or in bytes, 0 to 1. A message that is being delivered can be in it beyond the limit. */
export function fillOf(client: Client): number {
  const share = (used = 0, limit = 0) => (limit > 0 ? Math.min(used / limit, 1) : 0);
  return Math.max(share(client.queue_depth, client.queue_limit), share(client.queue_bytes, client.queue_limit_bytes));
}

function peerFill(peer: LivePeer): number {
  return (peer.queue_percent ?? 0) / 100;
}

/** Whether a subscription gets a message now. */
export function clientAnswer(client: Client): Answer {
  const queue = `its queue is ${Math.round(100 * fillOf(client))}% full`;
  if (client.state !== "streaming") {
    return { level: "watch", text: `is ${client.state}; ${queue}` };
  }
  return isClientBehind(client) ? { level: fillOf(client) >= 0.95 ? "bad" : "watch", text: `is behind; ${queue}` } : { level: "good", text: "is streaming" };
}

function isClientBehind(client: Client): boolean {
  return fillOf(client) >= FULL_QUEUE || client.queue_depth >= LONG_QUEUE;
}

function isPeerBehind(peer: LivePeer): boolean {
  return peer.state === "suspected" || peer.queued >= LONG_QUEUE || peerFill(peer) >= FULL_QUEUE;
}

function ofClient(client: Client): Receiver {
  return {
    id: client.id,
    kind: "client",
    name: names(client.filters, 2),
    waiting: client.queue_depth,
    fill: fillOf(client),
    dropped: client.dropped,
    behind: isClientBehind(client),
  };
}

function ofPeer(peer: LivePeer): Receiver {
  return { id: peer.id, kind: "peer", name: peer.name, waiting: peer.queued, fill: peer.queue_percent === undefined ? undefined : peerFill(peer), behind: isPeerBehind(peer) };
}
