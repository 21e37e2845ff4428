import { EventEmitter } from 'node:events';

import * as checks from './checks.js';
import { NexusdError } from './errors.js';
import { Message } from './message.js';
import { type Change, RetainedValues } from './retained-values.js';
import { sidecar } from './rpc.js';
import type { StandingCall, StandingCalls } from './standing.js';
import { emit, emitOrWarn } from './warnings.js';

/** Selects a page of retained messages. A page with fewer messages than the limit is the last. */
export interface ListOptions {
  /** The last topic of the previous page. */
  readonly after?: string;
  /** The largest number of messages; by default all. */
  readonly limit?: number;
}

/** The events of a map. Without a listener for `failure`, that event causes a warning of the process. */
export interface RetainedMapEvents {
  change: [Change];
  /** The daemon has ended the watch for good, as when the right to read is revoked. */
  failure: [NexusdError];
}

const checkList = checks.options<ListOptions>({ after: checks.text, limit: checks.integer(1) });

/** @internal */
export async function getRetained(calls: StandingCalls, topic: string): Promise<Message | undefined> {
  checks.text('the topic', topic);
  const response = await calls.ask('GetRetained', sidecar.GetRetainedRequest.encode({ topic }).finish());
  const { message } = sidecar.GetRetainedResponse.decode(response);
  return message ? new Message(message, 'retained', undefined) : undefined;
}

/** @internal */
export async function listRetained(calls: StandingCalls, filter: string, options: ListOptions): Promise<Message[]> {
  checks.text('the filter', filter);
  checkList('the options of listRetained', options);
  const limit = options.limit ?? checks.MAX_INT32;
  const found: Message[] = [];
  for (let hasMore = true; hasMore && found.length < limit; ) {
    const request = { filter, after: found.at(-1)?.topic ?? options.after ?? '', limit: limit - found.length };
    const page = sidecar.ListRetainedResponse.decode(await calls.ask('ListRetained', sidecar.ListRetainedRequest.encode(request).finish()));
    page.messages.forEach((raw) => found.push(new Message(raw, 'retained', undefined)));
    hasMore = page.more;
  }
  return found;
}

/**
 * The retained messages of a filter by topic, as a read-only map that follows their changes. Without a connection the map keeps its values,
 * and afterwards it loads them again.
 */
export class RetainedMap extends EventEmitter<RetainedMapEvents> {
  readonly #values = new RetainedValues((change) => this.#call.isCancelled || emit(this, 'change', change));
  readonly #call: StandingCall;
  /** @internal */
  readonly loaded: Promise<void>;

  /** @internal */
  constructor(calls: StandingCalls, filter: string) {
    super();
    checks.text('the filter', filter);
    let onLoaded = (): void => {};
    const call = calls.start('WatchRetained', sidecar.WatchRetainedRequest.encode({ filter }).finish(), {
      onResponse: (response, isFirst) => {
        this.#values.apply(sidecar.WatchRetainedResponse.decode(response), isFirst);
        if (this.#values.wasLoaded) {
          onLoaded();
        }
      },
      onBreak: () => {
        this.#values.isLive = false;
        const expectsPresence = [...this.values()].some((value) => value.holder !== '');
        this.#call.request = sidecar.WatchRetainedRequest.encode({ filter, expectsPresence }).finish();
      },
    });
    this.#call = call;
    this.loaded = new Promise((resolve, reject) => {
      onLoaded = resolve;
      call.answered.then(() => call.ended).then((error) => reject(error ?? new NexusdError('CLOSED', 'the client is closed')), reject);
    });
    void call.ended.then((error) => {
      if (error !== undefined && this.#values.wasLoaded) {
        emitOrWarn(this, 'failure', error, `the map of ${filter} follows no more changes: ${error.message}`);
      }
    });
  }

  /** Whether the map follows the changes at this moment. Otherwise it has the values from before. */
  get isLive(): boolean {
    return this.#values.isLive && !this.#call.isCancelled;
  }

  get size(): number {
    return this.#values.byTopic.size;
  }

  get(topic: string): Message | undefined {
    return this.#values.byTopic.get(topic);
  }

  has(topic: string): boolean {
    return this.#values.byTopic.has(topic);
  }

  keys(): IterableIterator<string> {
    return this.#values.byTopic.keys();
  }

  values(): IterableIterator<Message> {
    return this.#values.byTopic.values();
  }

  entries(): IterableIterator<[string, Message]> {
    return this.#values.byTopic.entries();
  }

  [Symbol.iterator](): IterableIterator<[string, Message]> {
    return this.entries();
  }

  /** Stops following the changes. The map keeps its values. */
  close(): void {
    this.#call.cancel();
  }
}
