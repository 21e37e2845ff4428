import { AsyncLocalStorage } from 'node:async_hooks';
import { EventEmitter } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { types } from 'node:util';
import { Awaiter, awaiters } from './awaiters.js';
import { retryDelayMs } from './backoff.js';
import * as checks from './checks.js';
import type { Connector } from './connector.js';
import { Deliveries } from './deliveries.js';
import { NexusdError, textOf } from './errors.js';
import { Feed, type FeedListener } from './feed.js';
import { Inbox } from './inbox.js';
import { extentOf } from './gaps.js';
import { type Int64, toNumber } from './int64.js';
import type { Message } from './message.js';
import type { sidecar } from './rpc.js';
import { type HandlerOptions, type SubscribeOptions, checkHandlerOptions, rulesOf, toSubscribeRequest } from './subscribe.js';
import { TimeLimit } from './time-limit.js';
import { LAST_CALL_MS, endsBy } from './timers.js';
import { traced } from './tracing.js';
import { emit, emitOrWarn } from './warnings.js';

/** Messages are missing that the subscription does not get any more. */
export interface Gap {
  /** Their number; undefined where the daemon cannot know it. */
  readonly missed: number | undefined;
  readonly filters: readonly string[];
  /** `evicted`, `node_lost` or `unknown_position`, or several with commas. This and the following are absent where the daemon does not state them. */
  readonly reason?: string;
  /** The node on which they were published. */
  readonly sourceNode?: string;
  /** They were published between `from` and `until`. */
  readonly from?: Date;
  readonly until?: Date;
}

/** The daemon has dropped messages, because the application takes them too slowly or they have expired. With the reason `closed`, closing has discarded them. */
export interface Drop {
  readonly dropped: number;
  readonly expired: number;
  readonly reason: string;
}

/** A handler has thrown an error. In an acknowledged subscription the message will be delivered again. */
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
  /** The daemon has ended a subscription whose handler was given to `subscribe` or `respond`. */
  end: [Error];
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

/** Processes a message. A promise that it returns is awaited. What it returns for a tracked job is the result: a string or bytes. */
export type Handler = (message: Message) => unknown;

export interface CloseOptions {
  /** The longest wait for running handlers and for the daemon; by default 5 s, and 20 s for `drain`. */
  readonly timeoutMs?: number;
}

/** Notified when the daemon knows a subscription, and when it has ended. @internal */
export interface SubscriptionLifecycle {
  onOpened(): void;
  onEnded(error?: Error): void;
}

const CLOSE_TIMEOUT_MS = 5000;
const DRAIN_TIMEOUT_MS = 20_000;

/** The work after which outcomes are written before the next handler starts. A write for each shorter job would cost more than the job. */
const MAX_UNWRITTEN_MS = 0.5;

/** The number of deliveries after which a loop that has reported none is taken for one that never will. */
const MAX_PASSED = 10;

const checkCloseOptions = checks.options<CloseOptions>({ timeoutMs: checks.limit });

/** The message whose handler is the caller. It slows down promises, so only workers and responders use it. */
const handled = new AsyncLocalStorage<Message>();

/** Returns the time of `performance.now()` at which closing ends. @internal */
export function deadlineOf(options: CloseOptions, drains = false): number {
  checkCloseOptions('the options of close', options);
  return performance.now() + (options.timeoutMs ?? (drains ? DRAIN_TIMEOUT_MS : CLOSE_TIMEOUT_MS));
}

/**
 * A subscription. It is read either by a `for await` loop or by {@link forEach}. Messages come as fast as they are taken: a slow
 * application stops the stream of this subscription and nothing else.
 *
 * If the subscription is acknowledged, a handler that returns acknowledges its message, and one that throws has it delivered again. A loop
 * acknowledges only by `message.ack()`. For a name without `acknowledge`, the next step of the loop does so.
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
  readonly #deliveries: Deliveries;
  readonly #sendsErrors: boolean;
  /** A durable subscription has no failed state, so giving up without a dead letter would drop the message. */
  readonly #hasOnlyCopy: boolean;
  /** A name without `acknowledge`. */
  readonly #isImplicit: boolean;
  /** The deliveries that loops have passed over; undefined once they have reported one. */
  #passed: number | undefined = 0;
  readonly #defaults: HandlerOptions;
  /** The ends of the handlers that closing waits for. */
  readonly #workers: Promise<unknown>[] = [];
  /** The messages that loops of an acknowledged subscription are working on, and the ends of these steps. */
  readonly #steps = new Map<Message, Promise<void>>();
  /** Stands for the handlers whose messages are not tracked one by one. */
  readonly #awaiter = new Awaiter();
  #hasPlainHandlers = false;
  #loopEnded: Promise<void> = Promise.resolve();
  #isDraining = false;
  /** Whether messages are counted instead of being handled. */
  #isDiscarding = false;
  #discarded = 0;
  #unwrittenMs = 0;
  #closed: Promise<void> | undefined;
  #interest: Interest | undefined;

  /** @internal */
  constructor(
    connector: Connector,
    canCredentialsChange: boolean,
    readonly filters: readonly string[],
    options: SubscribeOptions,
    lifecycle: SubscriptionLifecycle,
    private readonly traces: boolean,
  ) {
    super();
    const request = toSubscribeRequest(filters, options);
    this.#sendsErrors = typeof options.acknowledge !== 'object' || options.acknowledge?.sendErrors !== false;
    this.#defaults = { ...options };
    const rules = rulesOf(options);
    this.#deliveries = new Deliveries(this.#inbox, Boolean(options.group), options.concurrency ?? 1, rules && new TimeLimit(rules));
    this.#hasOnlyCopy = Boolean(options.durable) && !options.group && !rules?.deadLetterTopic;
    this.#isImplicit = options.durable !== undefined && !options.acknowledge;
    this.#feed = new Feed(connector, canCredentialsChange, request, this.#deliveries, this.#listener(lifecycle));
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
    this.#deliveries.addReaders(1);
    let endLoop = (): void => {};
    this.#loopEnded = new Promise((resolve) => (endLoop = resolve));
    try {
      for (let message = await this.#next(); message !== undefined; message = this.#poll() ?? (await this.#next())) {
        const endStep = this.#feed.isAcknowledged ? this.#beginStep(message) : undefined;
        try {
          yield message;
          this.#onNextStep(message);
        } finally {
          endStep?.();
        }
      }
    } finally {
      endLoop();
      this.#discard();
      await this.close();
      this.#reportDiscarded();
    }
  }

  /**
   * Calls a handler for each message. Returns when the subscription is closed. Without an acknowledged subscription, an error of the
   * handler ends the subscription and is thrown.
   */
  async forEach(handler: Handler, options: HandlerOptions = {}): Promise<void> {
    checks.callable('the handler', handler);
    checkHandlerOptions('the options of forEach', options);
    await this.#run(handler, options, this.#feed.isAcknowledged, this.#feed.isAcknowledged && !this.#isImplicit);
  }

  /** Runs a handler whose end nobody awaits, so that errors become events. @internal */
  serve(handler: Handler, isResponder: boolean): void {
    this.#run(handler, {}, isResponder || this.#feed.isAcknowledged, true).catch((error: Error) =>
      emitOrWarn(this, 'end', error, `the subscription to ${this.filters.join(', ')} has ended: ${error.message}`),
    );
  }

  /**
   * Ends the subscription. Running handlers finish first; without acknowledgements they also get the messages that were received, as far as
   * the time allows. None starts afterwards. Called by one of them, or during a step of a loop, it returns at once, and the subscription ends
   * after that work. A loop without acknowledgements can still take the messages that were received.
   */
  async close(options: CloseOptions = {}): Promise<void> {
    await this.#end(deadlineOf(options), false);
  }

  /** As {@link close}, after the messages that wait in the daemon too. It does not wait for a loop, which ends after the last message. */
  async drain(options: CloseOptions = {}): Promise<void> {
    await this.#end(deadlineOf(options, true), true);
  }

  async #end(deadlineMs: number, drains: boolean): Promise<void> {
    const closed = this.closeBy(deadlineMs, drains);
    if (!this.mayWaitForCaller && !(this.#hasPlainHandlers && this.yieldsTo(await awaiters()))) {
      await closed;
    }
  }

  /** Whether closing may wait for the calling code. The body of a loop cannot be told from other code. @internal */
  get mayWaitForCaller(): boolean {
    const isReadOn = this.#isDraining && this.#workers.length === 0 && !this.#isDiscarding;
    return isReadOn || this.#openSteps().length > 0 || this.#deliveries.isRunning(handled.getStore());
  }

  /** Returns whether one of its handlers awaits the closing. Unless that is a drain, no further handler starts then. @internal */
  yieldsTo(trace: string): boolean {
    const isAwaited = this.#awaiter.isIn(trace);
    if (isAwaited && !this.#isDraining) {
      this.#discard();
    }
    return isAwaited;
  }

  /** Whether closing waits for code that may publish. @internal */
  get hasWorkers(): boolean {
    return this.#workers.length > 0 || this.#steps.size > 0;
  }

  /** @internal */
  closeBy(deadlineMs: number, drains = false): Promise<void> {
    this.#closed ??= this.#close(deadlineMs, drains && !this.#feed.isAcknowledged);
    return this.#closed;
  }

  async #close(deadlineMs: number, drains: boolean): Promise<void> {
    this.#isDraining = drains;
    const work = Promise.allSettled([...this.#workers, ...this.#openSteps()]);
    if (this.#feed.isAcknowledged) {
      this.#deliveries.stop();
    } else {
      await this.#feed.close(deadlineMs, drains);
    }
    if (drains && this.#workers.length === 0) {
      // The loop may still publish, and ends this wait when it is left.
      await endsBy(deadlineMs, this.#loopEnded);
    }
    if (!(await endsBy(deadlineMs, work))) {
      this.#discard();
      const text = `a handler for ${this.filters.join(', ')} was still running when the timeoutMs of close had passed`;
      process.emitWarning(text, { type: 'NexusdWarning', code: 'NEXUSD_CLOSE' });
    }
    await this.#feed.close(Math.max(deadlineMs, performance.now() + LAST_CALL_MS));
    this.#reportDiscarded();
  }

  /** Deliveries go back to the daemon instead. */
  #discard(): void {
    if (!this.#feed.isAcknowledged) {
      this.#isDiscarding = true;
      this.#discarded += this.#inbox.clear().length;
    }
  }

  #reportDiscarded(): void {
    const dropped = this.#discarded;
    if (dropped > 0) {
      this.#discarded = 0;
      this.#counts.dropped += dropped;
      const text = `closing has discarded ${dropped} received messages for ${this.filters.join(', ')}; drain handles them, given the time`;
      emitOrWarn(this, 'drop', { dropped, expired: 0, reason: 'closed' }, text);
    }
  }

  #openSteps(): Promise<void>[] {
    return [...this.#steps].filter(([message]) => !message.isSettled).map(([, ended]) => ended);
  }

  #onNextStep(message: Message): void {
    if (this.#isImplicit || !this.#feed.isAcknowledged) {
      message.settle('acknowledged');
    } else if (message.isSettled) {
      this.#passed = undefined;
    } else if (message.run?.cancellation) {
      message.settle('postponed');
    } else {
      const outcome = message.run?.timeout && message.run.givesUp ? 'given-up' : 'rejected';
      message.settle(outcome, retryDelayMs(message.deliveryCount), false, message.run?.timeout ?? 'the loop has passed over it without ack()');
      const text = `the loop has passed over message ${message.id} without ack(), so it is delivered again`;
      process.emitWarning(text, { type: 'NexusdWarning', code: 'NEXUSD_UNREPORTED' });
      if (this.#passed !== undefined && ++this.#passed >= MAX_PASSED) {
        throw new NexusdError(
          'FAILED_PRECONDITION',
          `the loop over ${this.filters.join(', ')} has reported none of its first ${MAX_PASSED} deliveries;` +
            ' call message.ack() when the work is done, and message.reject() when it has failed',
        );
      }
    }
  }

  /** Returns the function that ends the step. */
  #beginStep(message: Message): () => void {
    let onEnded: () => void;
    this.#steps.set(message, new Promise((resolve) => (onEnded = resolve)));
    this.#deliveries.started(message);
    return () => {
      this.#unwrittenMs += this.#deliveries.finished(message);
      this.#steps.delete(message);
      onEnded();
    };
  }

  async #run(handler: Handler, options: HandlerOptions, isAwaited: boolean, survivesErrors: boolean): Promise<void> {
    const length = options.concurrency ?? this.#defaults.concurrency ?? 1;
    const delayMs = options.redeliveryDelayMs ?? this.#defaults.redeliveryDelayMs;
    const onError = (message: Message, thrown: unknown): void => {
      if (!survivesErrors) {
        throw thrown;
      }
      if (message.run?.cancellation) {
        // Unlike a rejection, a release never makes a dead letter.
        message.settle('postponed');
        return;
      }
      const timeout = message.run?.timeout;
      const error = timeout ?? thrown;
      const reported = timeout ?? (this.#sendsErrors ? error : undefined);
      if (timeout ? message.run?.givesUp : message.isUnreadable(error) && !this.#hasOnlyCopy) {
        message.settle('given-up', 0, false, reported);
      }
      message.settle('rejected', delayMs ?? retryDelayMs(message.deliveryCount), false, reported);
      const text = `the handler of ${message.topic} failed for message ${message.id}: ${textOf(error)}`;
      emitOrWarn(this, 'failure', { message, error }, text);
    };
    this.#deliveries.addReaders(length);
    this.#hasPlainHandlers ||= !isAwaited;
    const work = this.traces ? traced(handler) : handler;
    const workers = Array.from({ length }, () => this.#awaiter.run(() => this.#work(work, isAwaited, onError)));
    this.#workers.push(...workers);
    try {
      await Promise.all(workers);
    } finally {
      this.#discard();
      await this.close();
    }
  }

  async #work(handler: Handler, isAwaited: boolean, onError: (message: Message, error: unknown) => void): Promise<void> {
    for (let message = await this.#next(); message !== undefined; message = this.#poll() ?? (await this.#next())) {
      if (isAwaited) {
        this.#deliveries.started(message);
      }
      try {
        const result = isAwaited ? handled.run(message, handler, message) : handler(message);
        const value: unknown = isAwaited || result !== undefined ? await result : undefined;
        if (value !== undefined && types.isGeneratorObject(value)) {
          throw new TypeError('the handler has returned a generator, which nobody runs, so its work is not done; do not yield in a handler');
        }
        if (message.run?.wasStopped && !message.isSettled) {
          throw message.run.timeout as Error;
        }
        message.complete(value, '', false);
      } catch (error) {
        onError(message, error);
      } finally {
        this.#unwrittenMs += isAwaited ? this.#deliveries.finished(message) : 0;
      }
    }
  }

  /** Returns a waiting message of a subscription for which nothing has to be written or checked first. */
  #poll(): Message | undefined {
    const message = this.#feed.isAcknowledged || this.#unwrittenMs > 0 ? undefined : this.#inbox.poll();
    this.#counts.received += message === undefined ? 0 : 1;
    return message;
  }

  /** Returns the next message that was not processed before. */
  async #next(): Promise<Message | undefined> {
    if (this.#unwrittenMs >= MAX_UNWRITTEN_MS) {
      // The next handler may block the event loop, or end the process. A write reaches the socket in the turn after its own.
      if (this.#inbox.oldest !== undefined) {
        await nextTurn();
        await nextTurn();
      }
      this.#unwrittenMs = 0;
    }
    for (;;) {
      const message = await this.#inbox.take();
      if (message !== undefined && this.#feed.isRepeated(message)) {
        this.#counts.duplicates++;
        message.settle('acknowledged');
      } else if (message === undefined || !this.#feed.isAcknowledged || this.#deliveries.admit(message)) {
        this.#counts.received += message === undefined ? 0 : 1;
        return message;
      }
    }
  }

  #listener(lifecycle: SubscriptionLifecycle): FeedListener {
    return {
      onOpened: (info, address) => {
        if (this.#interest === undefined) {
          this.#interest = { nodes: info.membersTotal ?? 0, informed: info.membersInformed ?? 0 };
          lifecycle.onOpened();
          // The application has no listener yet.
          setImmediate(() => this.#reportGapOf(info));
        } else {
          emit(this, 'resume', address);
          this.#reportGapOf(info);
        }
      },
      onMessage: (message) => (this.#isDiscarding ? this.#discarded++ : this.#inbox.add(message)),
      onBytes: (bytes) => this.#inbox.weigh(bytes),
      onDuplicate: () => this.#counts.duplicates++,
      onGap: (gap) => this.#onGap(undefined, [gap]),
      onDropped: (warning) => this.#onDropped(warning),
      onTooLate: (count) => (this.#counts.lateAcknowledgements += count),
      onEnded: (error) => {
        this.#inbox.end(error);
        lifecycle.onEnded(error);
      },
    };
  }

  #reportGapOf(info: sidecar.ISubscriptionInfo): void {
    if (info.gapDetected) {
      const count = info.missedMessageCount ?? 0;
      this.#onGap(count < 0 ? undefined : count, info.gaps ?? []);
    }
  }

  #onGap(missed: number | undefined, parts: readonly sidecar.IGap[]): void {
    this.#counts.missed += missed ?? 0;
    this.#counts.unknownGaps += missed === undefined ? 1 : 0;
    const filters = this.filters.join(', ');
    const text = missed === undefined ? `messages for ${filters} may be missing` : `${missed} messages for ${filters} are missing`;
    const extent = extentOf(parts);
    emitOrWarn(this, 'gap', { missed, filters: this.filters, ...extent }, parts.length > 0 ? `${text}: ${JSON.stringify(extent)}` : text);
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
