import type { Acknowledgements } from './acknowledgements.js';
import { Claims } from './claims.js';
import type { Inbox } from './inbox.js';
import type { Message } from './message.js';
import { Prefetch } from './prefetch.js';
import { type AcknowledgeOptions, MAX_CONCURRENCY } from './subscribe.js';
import { after } from './timers.js';

/** The wait after which another member of the group would probably start a delivery earlier. */
const STALE_MS = 100;

const DEFAULT_TIMEOUT_MS = 30_000;
const EXTENSIONS_PER_TIMEOUT = 3;

/** The deliveries of a subscription from their arrival to the end of their handlers. Decides how many the daemon may send, and which go back. */
export class Deliveries {
  readonly #prefetch = new Prefetch();
  readonly #claims = new Claims();
  /** The messages that the application is working on, with the time of their start. */
  readonly #running = new Map<Message, number>();
  /** Undefined without a stream. */
  #stream: Acknowledgements | undefined;
  #readers = 0;
  #stated = 0;
  #timer: NodeJS.Timeout | undefined;
  #extension: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(
    private readonly inbox: Inbox,
    private readonly isInGroup: boolean,
    private readonly expectedReaders: number,
    private readonly rules: AcknowledgeOptions,
  ) {}

  /** The number of loops and handlers, or the expected one before they have begun. */
  get concurrency(): number {
    return Math.min(MAX_CONCURRENCY, this.#readers || this.expectedReaders);
  }

  isRunning(message: Message | undefined): boolean {
    return message !== undefined && this.#running.has(message);
  }

  /** Loops or handlers have begun to take messages. The subscription ends with the first that ends. */
  addReaders(count: number): void {
    this.#readers += count;
    this.#state(this.#slots());
  }

  /** A stream has begun. */
  attach(stream: Acknowledgements): void {
    this.#stream = stream;
    this.#prefetch.reset();
    this.#state(this.#readers === 0 ? this.concurrency : this.#slots());
    stream.claim(this.#claims.renew(this.#running.keys()));
  }

  /** The stream has ended. Its unstarted deliveries are discarded. */
  detach(): void {
    this.#release(0);
    this.#stream = undefined;
  }

  /** Starts no further delivery. */
  stop(): void {
    this.#isStopped = true;
    this.#release(0);
    this.inbox.end();
  }

  arrived(message: Message): void {
    if (this.#claims.adopt(message)) {
      this.#state(this.#slots());
    } else if (this.#isStopped) {
      this.#state(0, [message]);
    } else {
      message.arrivedMs = performance.now();
      this.inbox.add(message);
      this.#watch();
    }
  }

  started(message: Message): void {
    this.#running.set(message, performance.now());
    if (this.isInGroup) {
      message.startAsJob();
    }
    this.#keepExtending();
  }

  #keepExtending(): void {
    const { autoExtendMs } = this.rules;
    const timeoutMs = this.rules.timeoutMs ?? DEFAULT_TIMEOUT_MS;
    if (autoExtendMs && timeoutMs > 0 && this.#extension === undefined && this.#running.size > 0) {
      this.#extension = after(timeoutMs / EXTENSIONS_PER_TIMEOUT, () => {
        this.#extension = undefined;
        this.#running.forEach((startMs, message) => performance.now() - startMs < autoExtendMs && message.prolong(0));
        this.#keepExtending();
      })?.unref();
    }
  }

  /** Returns the duration of the handler in milliseconds. */
  finished(message: Message): number {
    const durationMs = performance.now() - (this.#running.get(message) as number);
    this.#running.delete(message);
    if (message.claim) {
      this.#claims.finished(message.claim, this.concurrency);
    }
    const before = this.#prefetch.messages;
    this.#prefetch.finished(durationMs, message.payload.length, this.concurrency);
    const slots = this.#stated === this.concurrency ? this.#stated : this.#slots();
    if (slots !== this.#stated || this.#prefetch.messages !== before) {
      this.#state(slots);
    }
    return durationMs;
  }

  #watch(): void {
    if (this.#timer === undefined && this.#stream !== undefined && this.inbox.oldest !== undefined) {
      this.#timer = setTimeout(() => this.#releaseStale(), STALE_MS / 4).unref();
    }
  }

  #releaseStale(): void {
    this.#timer = undefined;
    const isStale = performance.now() - (this.inbox.oldest?.arrivedMs ?? Infinity) >= STALE_MS;
    // Without a group nobody else can start them, but their time must not run while they wait.
    if (isStale && (this.isInGroup || (this.#prefetch.messages === 0 && this.#slots() < this.#stated))) {
      this.#release(this.#slots());
    }
    this.#watch();
  }

  /** The readers without those whose work the daemon does not see: on a message of an earlier stream, or on one that is reported. */
  #slots(): number {
    const unseen = [...this.#running.keys()].filter((message) => !message.isOpenAt(this.#stream));
    return Math.min(MAX_CONCURRENCY, this.#readers - unseen.length);
  }

  #release(slots: number): void {
    this.#prefetch.reset();
    this.#state(slots, this.inbox.clear());
  }

  #state(slots: number, released: readonly Message[] = []): void {
    this.#stated = this.#isStopped ? 0 : slots;
    this.#stream?.limit(this.#stated, this.#isStopped ? 0 : this.#prefetch.messages, released);
  }
}
