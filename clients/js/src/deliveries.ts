import { setTimeout as sleep } from 'node:timers/promises';
import type { Acknowledgements } from './acknowledgements.js';
import { Claims } from './claims.js';
import type { Inbox } from './inbox.js';
import { type Int64, toNumber } from './int64.js';
import type { Message } from './message.js';
import { Prefetch } from './prefetch.js';
import { MAX_CONCURRENCY } from './subscribe.js';
import { GRACE_MS, Run, type TimeLimit } from './time-limit.js';

/** The wait after which another member of the group would probably start a delivery earlier. */
const STALE_MS = 100;

/** The longest wait of a message whose earlier handler is still running here. */
const MAX_TWIN_DELAY_MS = 5000;

const RELIEF_CHECK_MS = 10;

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
  /** By their ids, the running messages that have to be acknowledged. */
  readonly #runs = new Map<string, Message>();
  #checks: NodeJS.Timeout | undefined;
  #overdue = 0;
  /** Whether nothing starts, because the daemon has taken back deliveries while the event loop was blocked. */
  #isResuming = false;
  #isStopped = false;
  /** The deliveries that were cancelled in this turn. One may be on its way from the inbox to a reader. */
  readonly #justCancelled = new Set<number>();

  constructor(
    private readonly inbox: Inbox,
    private readonly isInGroup: boolean,
    private readonly expectedReaders: number,
    private readonly limit: TimeLimit | undefined,
  ) {}

  get leaseMs(): number {
    return this.limit?.leaseMs ?? Infinity;
  }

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
    this.#isResuming = false;
    if (this.#overdue > 0) {
      stream.countOverdue(this.#overdue);
    }
    this.#prefetch.reset();
    this.#state(this.#readers === 0 ? this.concurrency : this.#slots());
    stream.claim(this.#claims.renew(this.#running.keys()));
  }

  /** The stream has ended. Its unstarted deliveries are discarded. */
  detach(): void {
    this.#release(0);
    this.#stream?.detach();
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
      this.#stream?.guard?.mayStart(toNumber(message.deliveryId));
      this.#state(this.#slots());
    } else if (this.#isStopped) {
      this.#state(0, [message]);
    } else {
      message.arrivedMs = performance.now();
      this.inbox.add(message);
      this.#watch();
    }
  }

  /** The jobs of these deliveries of the current stream are cancelled. */
  cancel(deliveryIds: readonly Int64[]): void {
    deliveryIds.forEach((id) => this.#justCancelled.add(toNumber(id)));
    setImmediate(() => this.#justCancelled.clear());
    const unstarted = this.inbox.remove((message) => this.#isJustCancelled(message));
    if (unstarted.length > 0) {
      this.#state(this.#stated, unstarted);
    }
    [...this.#running.keys()].filter((message) => this.#isJustCancelled(message)).forEach((message) => message.run?.cancel());
  }

  #isJustCancelled(message: Message): boolean {
    return this.#justCancelled.size > 0 && message.isOpenAt(this.#stream) && this.#justCancelled.has(toNumber(message.deliveryId));
  }

  /** Returns whether a delivery may start. Otherwise it has gone back to the daemon. */
  admit(message: Message): boolean {
    if (this.#isJustCancelled(message)) {
      message.settle('postponed');
      return false;
    }
    const earlier = this.#runs.get(message.id)?.run;
    if (earlier !== undefined) {
      // Another worker can take it, or this one when that handler has ended.
      message.settle('postponed', Math.ceil(Math.min(MAX_TWIN_DELAY_MS, STALE_MS + (performance.now() - earlier.startMs) / 4)));
      return false;
    }
    if (this.#isResuming || this.#stream?.guard?.mayStart(toNumber(message.deliveryId)) === false) {
      message.settle('postponed');
      void this.#resume();
      return false;
    }
    return true;
  }

  started(message: Message): void {
    const nowMs = performance.now();
    this.#running.set(message, nowMs);
    if (this.isInGroup) {
      message.startAsJob();
    }
    if (this.limit !== undefined) {
      message.run = new Run(this.limit, nowMs, this.#guard);
      this.#runs.set(message.id, message);
      this.#guard(message.run);
      this.#checks ??= setInterval(() => this.#checkAll(), this.limit.checkMs).unref();
    }
  }

  readonly #guard = (run: Run): void => this.#stream?.guard?.runsUntil(run.deadlineMs, run.givesUp);

  #checkAll(): void {
    const guard = this.#stream?.guard;
    guard?.onTurn();
    if (guard?.hasStoodIn) {
      void this.#resume();
    }
    this.#runs.forEach((message) => this.#check(message, message.run as Run));
    if (this.#runs.size === 0) {
      clearInterval(this.#checks);
      this.#checks = undefined;
    }
  }

  /** Renews the lease of a running delivery, or takes the next step after its time limit. */
  #check(message: Message, run: Run): void {
    const nowMs = performance.now();
    if (message.isSettled || run.isOverdue) {
      return;
    }
    this.#guard(run);
    // The handler of a cancelled job was told to stop already, and keeps its lease until it has ended.
    if (nowMs >= run.deadlineMs && run.timeout === undefined && run.cancellation === undefined) {
      run.abort(nowMs);
    }
    if (nowMs >= run.abortedMs + GRACE_MS) {
      const text = `the handler of ${message.topic} ignores its time limit for message ${message.id}, and takes no other message until it ends`;
      process.emitWarning(text, { type: 'NexusdWarning', code: 'NEXUSD_OVERDUE' });
      message.reportOverdue(run);
      this.#stream?.countOverdue(this.#overdue + 1);
      this.#overdue++;
    } else if (run.leaseEndMs - nowMs < run.rules.leaseMs - run.rules.renewalMs) {
      message.prolong(run.renew(0));
    }
  }

  /** The event loop was blocked. The daemon has taken back what was not started, and some of that may still arrive. */
  async #resume(): Promise<void> {
    const stream = this.#stream;
    if (this.#isResuming || stream === undefined) {
      return;
    }
    this.#isResuming = true;
    while (stream.guard?.relieve() === false) {
      await sleep(RELIEF_CHECK_MS);
    }
    this.#release(0);
    stream.countOverdue(this.#overdue);
    await stream.answered();
    if (stream === this.#stream) {
      this.#release(0);
      this.#isResuming = false;
      this.#state(this.#slots());
    }
  }

  /** Returns the duration of the handler in milliseconds. */
  finished(message: Message): number {
    const durationMs = performance.now() - (this.#running.get(message) as number);
    this.#running.delete(message);
    if (message.run !== undefined) {
      this.#runs.delete(message.id);
      if (message.run.isOverdue) {
        this.#overdue--;
        this.#stream?.countOverdue(this.#overdue);
      }
    }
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
    this.#stated = this.#isStopped || this.#isResuming ? 0 : slots;
    this.#stream?.limit(this.#stated, this.#isStopped ? 0 : this.#prefetch.messages, released);
  }
}
