import { EventEmitter } from 'node:events';
import type { Connector } from './connector.js';
import { Feed, type FeedListener } from './feed.js';
import { Inbox } from './inbox.js';
import { type Int64, toNumber } from './int64.js';
import type { Message } from './message.js';
import type { sidecar } from './rpc.js';
import { type SubscribeOptions, toSubscribeRequest } from './subscribe.js';
import { emitOrWarn } from './warnings.js';

/** Messages are missing that the subscription does not get any more. */
export interface Gap {
  /** Their number; undefined where the daemon cannot know it. */
  readonly missed: number | undefined;
  readonly filters: readonly string[];
}

/** The daemon has dropped messages, because the application takes them too slowly or they have expired. */
export interface Drop {
  readonly dropped: number;
  readonly expired: number;
  readonly reason: string;
}

/** The handler of an acknowledged subscription has thrown an error, and the message will be delivered again. */
export interface Failure {
  readonly message: Message;
  readonly error: unknown;
}

/**
 * The events of a subscription besides messages. `resume` has the address of the daemon on which it continues. The others become a warning
 * of the process if they have no listener.
 */
export interface SubscriptionEvents {
  gap: [Gap];
  drop: [Drop];
  failure: [Failure];
  resume: [string];
}

/** The other nodes of the mesh at the time of the subscription, and how many of them knew it; see `awaitInterestMs`. */
export interface Interest {
  readonly nodes: number;
  readonly informed: number;
}

/** The number of messages of a subscription by what became of them. */
export interface SubscriptionStatistics {
  /** Messages that the application has taken. */
  readonly received: number;
  /** Messages that came again after an interruption, and were not given to the application a second time. */
  readonly duplicates: number;
  /** Missing messages whose number is known. */
  readonly missed: number;
  /** Gaps whose size is not known. */
  readonly unknownGaps: number;
  readonly dropped: number;
  readonly expired: number;
  /** Acknowledgements that came after the message was already due for another delivery. */
  readonly lateAcknowledgements: number;
}

export interface HandlerOptions {
  /** The number of messages that are processed at the same time; by default 1, which keeps their order. */
  readonly concurrency?: number;
  /** The time before a message whose handler has failed is delivered again; by default one second. */
  readonly redeliveryDelayMs?: number;
}

/** Notified when the daemon knows a subscription, and when it has ended. @internal */
export interface SubscriptionLifecycle {
  onOpened(): void;
  onEnded(error?: Error): void;
}

const REDELIVERY_DELAY_MS = 1000;

/**
 * A subscription. It is read either by a `for await` loop or by {@link forEach}. Messages come as fast as they are taken: a slow
 * application stops the stream of this subscription and nothing else.
 *
 * If the subscription is acknowledged, the next step of the loop acknowledges the message of the last one, and so does a handler that
 * returns. A handler that throws has the message delivered again. Leaving the loop does not acknowledge, since it may be due to an error.
 */
export class Subscription extends EventEmitter<SubscriptionEvents> implements AsyncIterable<Message> {
  readonly #feed: Feed;
  readonly #inbox = new Inbox((isFull) => this.#feed.pause(isFull));
  readonly #counts = {
    received: 0,
    duplicates: 0,
    missed: 0,
    unknownGaps: 0,
    dropped: 0,
    expired: 0,
    lateAcknowledgements: 0,
  };
  #interest: Interest | undefined;

  /** @internal */
  constructor(
    connector: Connector,
    canCredentialsChange: boolean,
    readonly filters: readonly string[],
    options: SubscribeOptions,
    lifecycle: SubscriptionLifecycle,
  ) {
    super();
    const request = toSubscribeRequest(filters, options);
    this.#feed = new Feed(connector, canCredentialsChange, request, this.#listener(lifecycle));
    void this.#feed.run();
  }

  /** Identifies the subscription in the daemon. */
  get id(): string {
    return this.#feed.id;
  }

  get statistics(): SubscriptionStatistics {
    return { ...this.#counts };
  }

  get interest(): Interest | undefined {
    return this.#interest;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Message, void, undefined> {
    try {
      for (let message = await this.#next(); message !== undefined; message = await this.#next()) {
        yield message;
        message.ack();
      }
    } finally {
      await this.close();
    }
  }

  /**
   * Calls a handler for each message. Returns when the subscription is closed. Without an acknowledged subscription, an error of the
   * handler ends the subscription and is thrown.
   */
  async forEach(handler: (message: Message) => unknown, options: HandlerOptions = {}): Promise<void> {
    const workers = Array.from({ length: options.concurrency ?? 1 }, () => this.#work(handler, options));
    try {
      await Promise.all(workers);
    } finally {
      await this.close();
    }
  }

  /** Ends the subscription. Without an acknowledged subscription, messages that were received can still be taken. */
  async close(): Promise<void> {
    await this.#feed.close();
  }

  async #work(handler: (message: Message) => unknown, options: HandlerOptions): Promise<void> {
    for (let message = await this.#next(); message !== undefined; message = await this.#next()) {
      try {
        await handler(message);
        message.ack();
      } catch (error) {
        if (!this.#feed.isAcknowledged) {
          throw error;
        }
        message.reject({ delayMs: options.redeliveryDelayMs ?? REDELIVERY_DELAY_MS });
        const text = `the handler of ${message.topic} failed, and message ${message.id} will be delivered again: ${error}`;
        emitOrWarn(this, 'failure', { message, error }, text);
      }
    }
  }

  /** Returns the next message that was not processed before. */
  async #next(): Promise<Message | undefined> {
    for (;;) {
      const message = await this.#inbox.take();
      if (message === undefined || !this.#feed.isRepeated(message)) {
        this.#counts.received += message === undefined ? 0 : 1;
        return message;
      }
      this.#counts.duplicates++;
      message.ack();
    }
  }

  #listener(lifecycle: SubscriptionLifecycle): FeedListener {
    return {
      onOpened: (info, address) => {
        if (this.#interest === undefined) {
          this.#interest = { nodes: info.membersTotal ?? 0, informed: info.membersInformed ?? 0 };
          lifecycle.onOpened();
        } else {
          this.#onResumed(info, address);
        }
      },
      onMessage: (message) => this.#inbox.add(message),
      onDuplicate: () => this.#counts.duplicates++,
      onGap: () => this.#onGap(undefined),
      onDropped: (warning) => this.#onDropped(warning),
      onTooLate: (count) => (this.#counts.lateAcknowledgements += count),
      onInterrupted: () => this.#inbox.clear(),
      onEnded: (error) => {
        this.#inbox.end(error);
        lifecycle.onEnded(error);
      },
    };
  }

  #onResumed(info: sidecar.ISubscriptionInfo, address: string): void {
    this.emit('resume', address);
    if (info.gapDetected) {
      const count = info.missedMessageCount ?? 0;
      this.#onGap(count < 0 ? undefined : count);
    }
  }

  #onGap(missed: number | undefined): void {
    this.#counts.missed += missed ?? 0;
    this.#counts.unknownGaps += missed === undefined ? 1 : 0;
    const text = `${missed ?? 'an unknown number of'} messages for ${this.filters.join(', ')} are missing`;
    emitOrWarn(this, 'gap', { missed, filters: this.filters }, text);
  }

  #onDropped(warning: sidecar.IBackpressureWarning): void {
    const dropped = toNumber(warning.messagesDropped as Int64);
    const expired = toNumber(warning.messagesExpired as Int64);
    this.#counts.dropped += dropped;
    this.#counts.expired += expired;
    const text =
      `the daemon dropped ${dropped} messages for ${this.filters.join(', ')}, and ${expired} have expired` +
      ` (${warning.reason})`;
    emitOrWarn(this, 'drop', { dropped, expired, reason: warning.reason ?? '' }, text);
  }
}
