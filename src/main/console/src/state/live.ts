import { batch, computed, signal } from "@preact/signals";
import { ApiError, request, stream, token } from "../api/client";
import type { ServerEvent } from "../api/events";
import type { Caller, Client, HistorySample, LivePeer, OwnNode, Sample, TopicTotals } from "../api/types";
import type { Losses } from "./answers";
import { changesBetween, type Change } from "./changes";
import { sum } from "./ledger";
import { counter, gauge, Recorder } from "./recorder";

export type Connection =
  | { state: "connecting" }
  | { state: "open" }
  | { state: "lost"; sinceMs: number; problem: string }
  | { state: "refused"; problem: string; credentialRequired: boolean };

/** The node sends a sample every second. A node that hangs, or that the network no longer reaches, must not look healthy. */
const SILENT_MS = 15_000;
const RETRY_MS = [1000, 2000, 5000, 10_000];
const SAMPLES_OF_NOW = 5;
const MOST_CHANGES = 100;
const MOST_DROPPING_TOPICS = 5000;

export const connection = signal<Connection>({ state: "connecting" });
export const caller = signal<Caller | undefined>(undefined);
export const node = signal<OwnNode | undefined>(undefined);
/** The time of the pause, undefined while values are updated. */
export const pausedAtMs = signal<number | undefined>(undefined);
export const changes = signal<Change[]>([]);

const latest = signal<Sample | undefined>(undefined);
const shown = signal<Sample | undefined>(undefined);
/** The sample to show: the latest one, or that of the pause. */
export const sample = computed(() => shown.value);

export const totals = new Recorder((_: HistorySample) => ALL, {
  published: counter((all) => all.published),
  delivered: counter((all) => all.delivered),
  forwarded: counter((all) => all.forwarded),
  dropped: counter((all) => all.dropped - all.superseded - all.purged),
  gaps: counter((all) => all.gaps),
  queued: gauge((all) => all.queued),
});
export const topicRates = new Recorder((topic: TopicTotals) => topic.topic, {
  messages: counter((topic) => topic.published + topic.from_peers),
  bytes: counter((topic) => topic.bytes),
});
/** By topic, since the start of the node. A sample has only the topics with recent drops. */
export const topicDrops = new Map<string, number>();
export const peerRates = new Recorder((peer: LivePeer) => peer.id, {
  messages: counter((peer) => peer.forwarded ?? Number.NaN),
  queued: gauge((peer) => peer.queued),
});
export const clientRates = clientRecorder();

export function clientRecorder(): Recorder<Client, "messages" | "queued"> {
  return new Recorder((client: Client) => client.id, {
    messages: counter((client) => client.delivered),
    queued: gauge((client) => client.queue_depth),
  });
}

/** Key of the only entry of `totals`. */
export const ALL = "";

export function togglePause(): void {
  batch(() => {
    const isPaused = pausedAtMs.value === undefined;
    [totals, topicRates, peerRates, clientRates].forEach((recorder) => recorder.hold(isPaused));
    pausedAtMs.value = isPaused ? Date.now() : undefined;
    if (!isPaused) {
      shown.value = latest.value;
    }
  });
}

/** Messages dropped and gaps reported in the recorded minutes. */
export const losses = computed<Losses>(() => {
  const drops = sample.value === undefined ? [] : totals.series(ALL, "dropped");
  const gaps = sample.value === undefined ? [] : totals.series(ALL, "gaps");
  const { times } = totals;
  const amount = (rates: typeof drops) => Math.round(rates.reduce<number>((total, rate, i) => total + (rate ?? 0) * (times[i]! - (times[i - 1] ?? times[i]!)), 0));
  return {
    windowMs: times.length < 2 ? 0 : (times.at(-1)! - times[0]!) * 1000,
    dropped: amount(drops),
    gaps: amount(gaps),
    now: [drops, gaps].some((rates) => rates.slice(-SAMPLES_OF_NOW).some((rate) => (rate ?? 0) > 0)),
  };
});

/** Reads the event stream of the node for as long as the page is open, and connects again after each end. */
export async function follow(): Promise<never> {
  for (let attempt = 0; ; attempt++) {
    let connected = false;
    const restart = new AbortController();
    const stopWatching = token.subscribe(() => connected && restart.abort());
    try {
      caller.value = await request<Caller>("caller");
      if (caller.value.inspect) {
        onNode(await request<OwnNode>("node"));
        connected = true;
        await stream(
          "live",
          SILENT_MS,
          (event) => {
            attempt = 0;
            onEvent(event);
          },
          restart.signal,
        );
        lost("the node ended the connection");
      } else {
        refuse(caller.value.inspect_problem ?? "you may not inspect this node", caller.value.credential_required === true);
      }
    } catch (e) {
      if (e instanceof ApiError && (e.status === 401 || e.status === 403)) {
        refuse(e.message, true);
      } else {
        lost(e instanceof Error ? e.message : String(e));
      }
    } finally {
      stopWatching();
    }
    await pauseBeforeRetry(RETRY_MS[Math.min(attempt, RETRY_MS.length - 1)]!);
  }
}

/** A restarted node is another instance: nothing is compared with its former values. */
function onNode(own: OwnNode): void {
  if (node.value !== undefined && node.value.id !== own.id) {
    latest.value = undefined;
    topicDrops.clear();
    addChanges([{ atMs: own.started_at_ms, level: "watch", text: "This node was restarted", node: own.id }]);
  }
  node.value = own;
}

function addChanges(found: Change[]): void {
  if (found.length > 0) {
    changes.value = [...found.reverse(), ...changes.value].slice(0, MOST_CHANGES);
  }
}

function onEvent(event: ServerEvent): void {
  if (event.name === "history") {
    (JSON.parse(event.data) as { samples: HistorySample[] }).samples.forEach(recordTotals);
  } else if (event.name === "sample") {
    onSample(JSON.parse(event.data) as Sample);
  } else if (event.name === "end") {
    lost((JSON.parse(event.data) as { reason: string }).reason);
  }
}

function onSample(next: Sample): void {
  const before = latest.peek();
  const { ledger } = next;
  recordTotals({
    at_ms: next.at_ms,
    mono_ms: next.mono_ms,
    published: ledger.published,
    targets: ledger.targets,
    delivered: sum(ledger.delivered),
    forwarded: sum(ledger.forwarded),
    dropped: sum(ledger.dropped),
    superseded: ledger.dropped.superseded ?? 0,
    purged: ledger.dropped.purged ?? 0,
    gaps: sum(next.delivery.gaps),
    queued: sum(ledger.queued),
  });
  topicRates.record(next.at_ms, next.mono_ms, next.topics);
  if (topicDrops.size > MOST_DROPPING_TOPICS) {
    topicDrops.clear();
  }
  next.dropped_topics?.forEach(({ topic, dropped }) => topicDrops.set(topic, sum(dropped)));
  peerRates.record(next.at_ms, next.mono_ms, next.peers);
  clientRates.record(next.at_ms, next.mono_ms, next.clients);
  batch(() => {
    if (connection.value.state !== "open") {
      connection.value = { state: "open" };
    }
    if (before !== undefined) {
      addChanges(changesBetween(before, next));
    }
    latest.value = next;
    if (pausedAtMs.value === undefined) {
      shown.value = next;
    }
  });
}

/** The stream repeats its history after each connection. */
function recordTotals(values: HistorySample): void {
  if (values.at_ms / 1000 > totals.recordedUntil) {
    totals.record(values.at_ms, values.mono_ms, [values]);
  }
}

function lost(problem: string): void {
  if (connection.value.state !== "lost") {
    connection.value = { state: "lost", sinceMs: Date.now(), problem };
  }
}

function refuse(problem: string, credentialRequired: boolean): void {
  connection.value = { state: "refused", problem, credentialRequired };
}

/** A new token ends the pause. */
function pauseBeforeRetry(ms: number): Promise<void> {
  return new Promise((resolve) => {
    const first = token.peek();
    const stop = token.subscribe((value) => value !== first && end());
    const timer = setTimeout(end, ms);
    function end(): void {
      clearTimeout(timer);
      stop?.();
      resolve();
    }
  });
}
