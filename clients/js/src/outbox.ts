import type { Element } from './encoder.js';
import { NexusdError } from './errors.js';
import { Fifo } from './fifo.js';
import type { PublishReceipt } from './publish.js';
import type { sidecar } from './rpc.js';

/** A message that waits for the answer of a daemon. */
export interface PendingPublish {
  readonly element: Element;
  /** The request of a message that waits for its delivery in a call of its own. */
  readonly alone: sidecar.IPublishRequest | undefined;
  readonly bytes: number;
  /** Whether it may be sent again when it is not known whether a daemon has accepted it. */
  readonly resend: boolean;
  /** Whether an earlier attempt got no answer, so that no failure proves that it is not published. */
  isInDoubt?: boolean;
  /** When it fails unless it was sent, by `performance.now()`. */
  readonly deadlineMs: number;
  resolve(receipt: PublishReceipt): void;
  reject(error: NexusdError): void;
}

export interface OutboxLimits {
  readonly maxMessages: number;
  readonly maxBytes: number;
  /** The treatment of a message for which there is no room: it is refused, or it replaces the oldest one that was not sent yet. */
  readonly whenFull: 'fail' | 'drop-oldest';
}

/** The largest number of messages in a batch. */
const BATCH_MESSAGES = 1000;

/** The size at which a batch is complete, so that it stays in the caches of the processor. A larger message has a batch of its own. */
const BATCH_BYTES = 256 * 1024;

/** Every daemon takes a batch of this size. */
const LARGE_BYTES = 1024 * 1024;

/** Whether a batch consists of a message so large that a daemon may refuse it with its whole stream. */
export function isLarge(batch: readonly PendingPublish[]): boolean {
  return (batch[0]?.bytes ?? 0) > LARGE_BYTES;
}

/** The messages that a client has not sent yet, in order, and the limit for all that are not answered. */
export class Outbox {
  readonly #waiting = new Fifo<PendingPublish>();
  #messages = 0;
  #bytes = 0;
  #onSpace: (() => void)[] = [];
  #onEmpty: (() => void)[] = [];

  /** @param onRefused gets a message for which there is no room, or that makes room for a newer one */
  constructor(
    private readonly limits: OutboxLimits,
    private readonly onRefused: (publish: PendingPublish, reason: NexusdError) => void,
  ) {}

  get hasWaiting(): boolean {
    return this.#waiting.size > 0;
  }

  /** Adds a message, or rejects one according to the policy. */
  add(publish: PendingPublish): void {
    while (this.#isFullFor(publish.bytes)) {
      const oldest = this.limits.whenFull === 'drop-oldest' ? this.#waiting.shift() : undefined;
      if (oldest === undefined) {
        this.onRefused(publish, this.#full('this one was not accepted'));
        return;
      }
      this.settled(oldest);
      this.onRefused(oldest, this.#full('this one was dropped for a newer one'));
    }
    this.#waiting.push(publish);
    this.#messages++;
    this.#bytes += publish.bytes;
  }

  /** Removes the messages of the next batch. */
  take(): PendingPublish[] {
    const batch: PendingPublish[] = [];
    let bytes = 0;
    for (let next = this.#waiting.peek(); next !== undefined; next = this.#waiting.peek()) {
      if (batch.length === BATCH_MESSAGES || (batch.length > 0 && bytes + next.bytes > BATCH_BYTES)) {
        break;
      }
      bytes += next.bytes;
      batch.push(next);
      this.#waiting.shift();
    }
    return batch;
  }

  /** Removes the messages whose time has passed. */
  takeExpired(nowMs: number): PendingPublish[] {
    const all = this.#waiting.clear();
    this.#waiting.putBack(all.filter((publish) => publish.deadlineMs > nowMs));
    return all.filter((publish) => publish.deadlineMs <= nowMs);
  }

  get isNextLarge(): boolean {
    const next = this.#waiting.peek();
    return next !== undefined && isLarge([next]);
  }

  /** Puts taken messages back, before the others. */
  putBack(publishes: readonly PendingPublish[]): void {
    this.#waiting.putBack(publishes);
  }

  /** Notes that a taken message is answered or given up. */
  settled(publish: PendingPublish): void {
    this.#messages--;
    this.#bytes -= publish.bytes;
    if (this.#onSpace.length > 0 && !this.#isFullFor(0)) {
      this.#onSpace.splice(0).forEach((proceed) => proceed());
    }
    if (this.#messages === 0) {
      this.#onEmpty.splice(0).forEach((proceed) => proceed());
    }
  }

  /** Returns when there is room for another message. */
  space(): Promise<void> {
    return this.#isFullFor(0) ? new Promise((resolve) => this.#onSpace.push(resolve)) : Promise.resolve();
  }

  /** Returns when every message is answered. */
  empty(): Promise<void> {
    return this.#messages === 0 ? Promise.resolve() : new Promise((resolve) => this.#onEmpty.push(resolve));
  }

  #isFullFor(bytes: number): boolean {
    // A message that is larger than the limit is accepted alone.
    return (
      this.#messages >= this.limits.maxMessages || (this.#messages > 0 && this.#bytes + bytes > this.limits.maxBytes)
    );
  }

  #full(outcome: string): NexusdError {
    return new NexusdError(
      'OUTBOX_FULL',
      `${this.#messages} messages with ${this.#bytes} bytes wait for an answer, and ${this.limits.maxMessages} messages` +
        ` or ${this.limits.maxBytes} bytes are allowed; ${outcome}; await outboxSpace() before you publish`,
    );
  }
}
