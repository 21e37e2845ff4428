import { type Int64, toNumber } from './int64.js';
import { Message } from './message.js';
import { sidecar } from './rpc.js';

/** `caught-up` follows the `current` values of the first load, and again each reconnect. */
export type ChangeKind = 'current' | 'caught-up' | 'set' | 'cleared' | 'expired' | 'evicted' | 'left';

/** What has happened to a map of retained messages. */
export interface Change {
  readonly kind: ChangeKind;
  /** Empty for `caught-up`. */
  readonly topic: string;
  /** The new value; undefined for a removal. */
  readonly value: Message | undefined;
  readonly previous: Message | undefined;
}

const MAX_CLEARED = 10_000;

const REMOVALS = new Map<number, ChangeKind>([
  [sidecar.ChangeKind.CHANGE_EXPIRED, 'expired'],
  [sidecar.ChangeKind.CHANGE_EVICTED, 'evicted'],
  [sidecar.ChangeKind.CHANGE_LEFT, 'left'],
]);

interface Version {
  readonly timeMs: number;
  readonly sourceNode: string;
  readonly id: string;
}

function compare(one: Version, other: Version): number {
  const texts = (a: string, b: string): number => Number(a > b) - Number(a < b);
  return one.timeMs - other.timeMs || texts(one.sourceNode, other.sourceNode) || texts(one.id, other.id);
}

/** Whether a present value is only announced again. */
function repeats(value: Message, known: Message): boolean {
  const names = Object.keys(value.headers);
  return (
    known.holder !== '' &&
    value.payload.equals(known.payload) &&
    value.contentType === known.contentType &&
    names.length === Object.keys(known.headers).length &&
    names.every((name) => value.headers[name] === known.headers[name])
  );
}

/** Applies the responses of successive watches to one map. @internal */
export class RetainedValues {
  readonly byTopic = new Map<string, Message>();
  isLive = false;
  wasLoaded = false;
  /** The last removals, which a node that lags may not know yet. */
  readonly #cleared = new Map<string, Version>();
  /** The topics that the present watch has not named yet. */
  #unconfirmed = new Set<string>();
  /** When the last load ended, or the last change arrived. */
  #changedMs = 0;
  /** What that time was when the present watch began. Its node may lag, and send older values as changes too. */
  #outdatedMs = 0;

  constructor(private readonly listener: (change: Change) => void) {}

  apply(response: sidecar.IWatchRetainedResponse, isFirst: boolean): void {
    if (isFirst) {
      this.#unconfirmed = new Set(this.byTopic.keys());
      this.#outdatedMs = this.#changedMs;
    }
    response.changes?.forEach((change) => this.#apply(change.kind ?? 0, change.message as sidecar.IMessage));
    if (response.caughtUp) {
      this.#unconfirmed.forEach((topic) => this.#remove(topic, this.byTopic.get(topic)?.holder ? 'left' : 'cleared'));
      this.#unconfirmed.clear();
      this.isLive = this.wasLoaded = true;
      this.#changedMs = Date.now();
      this.listener({ kind: 'caught-up', topic: '', value: undefined, previous: undefined });
    }
  }

  #apply(kind: number, raw: sidecar.IMessage): void {
    const topic = raw.topic as string;
    const version = { timeMs: toNumber(raw.timestampMs as Int64), sourceNode: raw.sourceNodeId as string, id: raw.messageId as string };
    const known = this.byTopic.get(topic);
    const floor = this.#floor(topic, known);
    const isLoaded = kind === sidecar.ChangeKind.CHANGE_CURRENT;
    let order = floor === undefined ? 1 : compare(version, floor);
    // Timestamps of a hot topic run ahead of the clock, so only a value from before this watch is outdated.
    if (order < 0 && version.timeMs > this.#outdatedMs) {
      order = 1;
    }
    if (!isLoaded) {
      this.#changedMs = Date.now();
    }
    this.#unconfirmed.delete(topic);
    if (!raw.payload?.length) {
      if (order >= 0) {
        this.#end(topic, REMOVALS.get(kind) ?? 'cleared', version);
      }
    } else if (order > 0) {
      // Without a copy, each value would keep its whole response in memory.
      raw.payload = Buffer.from(raw.payload);
      const value = new Message(raw, 'retained', undefined);
      this.#cleared.delete(topic);
      this.byTopic.set(topic, value);
      if (known === undefined || !repeats(value, known)) {
        const isCurrent = isLoaded && !this.wasLoaded;
        this.listener({ kind: isCurrent ? 'current' : 'set', topic, value, previous: known });
      }
    }
  }

  /** A present value sets no floor: it can end with its node, and no newer version follows then. */
  #floor(topic: string, known: Message | undefined): Version | undefined {
    if (known === undefined) {
      return this.#cleared.get(topic);
    }
    return known.holder === '' ? { timeMs: known.time.getTime(), sourceNode: known.sourceNode, id: known.id } : undefined;
  }

  #end(topic: string, kind: ChangeKind, version: Version): void {
    if (kind === 'cleared' || kind === 'expired') {
      this.#cleared.set(topic, version);
      if (this.#cleared.size > MAX_CLEARED) {
        this.#cleared.delete(this.#cleared.keys().next().value as string);
      }
    }
    this.#remove(topic, kind);
  }

  #remove(topic: string, kind: ChangeKind): void {
    const previous = this.byTopic.get(topic);
    if (this.byTopic.delete(topic)) {
      this.listener({ kind, topic, value: undefined, previous });
    }
  }
}
