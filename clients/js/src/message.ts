import * as checks from './checks.js';
import { type Claim, REJECTED_CLAIM_MS } from './claims.js';
import { reportedText, textOf } from './errors.js';
import { type Int64, toNumber } from './int64.js';
import { type Output, Progress, encodeResult } from './job-outputs.js';
import type { Payload } from './publish.js';
import type { sidecar } from './rpc.js';
import type { Run } from './time-limit.js';

/** How a message came: when it was published, as the kept message of its topic, or later after an interruption. */
export type MessageKind = 'live' | 'retained' | 'replayed';

/** What the application has reported about a message. */
export type Outcome = 'acknowledged' | 'rejected' | 'given-up';

/** What a tracked job keeps. Other messages ignore it. */
export interface AckOptions {
  /** Up to 65,536 bytes. A larger result fails the job without a retry. */
  readonly result?: Payload;
  readonly contentType?: string;
}

/** What the daemon learns about a message. @internal */
export type Settlement = Outcome | 'postponed';

/** Notified whether messages were processed. @internal */
export interface Acknowledger {
  /** @param isExplicit whether the application has made the report, and may block the event loop next */
  settle(message: Message, outcome: Settlement, delayMs: number, isExplicit: boolean, error?: string): void;
  extend(message: Message, limitMs: number, isExplicit: boolean): void;
  progress(message: Message, progress: Output): void;
  /** Reports the timeout of a handler that goes on. */
  reportOverdue(message: Message, run: Run): void;
  written(): Promise<void>;
}

const checkRejection = checks.options({ delayMs: checks.duration, error: () => {} });
const checkExtension = checks.number(1, Number.MAX_SAFE_INTEGER);

/** @internal */
export const REPLY_DEADLINE = 'reply-deadline';
const DEADLINE = /^\d{1,14}$/;

/** The errors of `json()`, with their messages. */
const unreadable = new WeakMap<object, Message>();

/** A message that was received. */
export class Message {
  readonly #raw: sidecar.IMessage;
  #acknowledger: Acknowledger | undefined;
  /** The id of the delivery on a later stream that takes the reports about this one. */
  #successorId: Int64 | undefined;
  #claim: Claim | undefined;
  #outcome: Settlement | undefined;
  /** When a delivery came, by `performance.now()`. @internal */
  arrivedMs = 0;
  /** Undefined unless it is a delivery that was started. @internal */
  run: Run | undefined;
  /** What the acknowledgement of a tracked job carries. @internal */
  result: Output | undefined;
  #progress: Progress | undefined;

  /** @internal */
  constructor(
    raw: sidecar.IMessage,
    readonly kind: MessageKind,
    acknowledger: Acknowledger | undefined,
  ) {
    this.#raw = raw;
    this.#acknowledger = acknowledger;
  }

  get id(): string {
    return this.#raw.messageId as string;
  }

  get topic(): string {
    return this.#raw.topic as string;
  }

  get payload(): Buffer {
    return this.#raw.payload as Buffer;
  }

  get contentType(): string {
    return this.#raw.contentType as string;
  }

  get correlationId(): string {
    return this.#raw.correlationId as string;
  }

  get headers(): Readonly<Record<string, string>> {
    return this.#raw.headers as Record<string, string>;
  }

  /** When it was published. */
  get time(): Date {
    return new Date(toNumber(this.#raw.timestampMs as Int64));
  }

  /** When the sender of a request stops waiting, by its own clock; undefined if it has not stated that. */
  get deadline(): Date | undefined {
    const text = this.headers[REPLY_DEADLINE] ?? '';
    return DEADLINE.test(text) ? new Date(Number(text)) : undefined;
  }

  /** Whether the {@link deadline} has passed, so that nobody waits for the reply. */
  get isAbandoned(): boolean {
    return (this.deadline?.getTime() ?? Infinity) < Date.now();
  }

  /** The instance of the node on which it was published. */
  get sourceNode(): string {
    return this.#raw.sourceNodeId as string;
  }

  /** The name of the client that holds this present value; empty for another message. */
  get holder(): string {
    // The id of a present value has this letter at the place of the variant of a UUID.
    return (this.id[19] === 'e' && this.headers['nexusd-holder']) || '';
  }

  /** How often the message was delivered to an acknowledged subscription, this time included; otherwise 0. */
  get deliveryCount(): number {
    return this.#raw.deliveryCount as number;
  }

  /** @internal */
  get deliveryId(): Int64 {
    return this.#successorId ?? (this.#raw.deliveryId as Int64);
  }

  /** @internal */
  get job(): sidecar.IJobClaim {
    return { sourceNodeId: this.sourceNode, sourceSequence: this.#raw.sourceSequence ?? null, deliveryCount: this.deliveryCount };
  }

  /** Undefined unless it is a job that was started. @internal */
  get claim(): Claim | undefined {
    return this.#claim;
  }

  /** @internal */
  startAsJob(): void {
    this.#claim = { id: this.id, job: this.job, message: this, extensionMs: 0, report: undefined, untilMs: Infinity, result: undefined };
  }

  /** @internal */
  continueAs(delivery: Message): void {
    this.#acknowledger = delivery.#acknowledger;
    this.#successorId = delivery.deliveryId;
    this.#progress?.send();
  }

  /** The payload as text. */
  text(): string {
    return this.payload.toString('utf8');
  }

  /** The payload as JSON. If the error for another payload ends a handler, the message is given up, unless a durable subscription would lose it. */
  json(): unknown {
    try {
      return JSON.parse(this.text());
    } catch (error) {
      unreadable.set(error as object, this);
      throw error;
    }
  }

  /** Whether the error is that of `json()` for this message. @internal */
  isUnreadable(error: unknown): boolean {
    return unreadable.get(error as object) === this;
  }

  /** The first report about the message; undefined before. A postponed message counts as rejected, and has {@link isPostponed}. */
  get outcome(): Outcome | undefined {
    return this.#outcome === 'postponed' ? 'rejected' : this.#outcome;
  }

  /** Whether the first report was {@link postpone}, which uses no attempt. */
  get isPostponed(): boolean {
    return this.#outcome === 'postponed';
  }

  /**
   * Acknowledges the message at once, not when the handler or the step of the loop ends. Without an acknowledged subscription, and after
   * the first call, it has no effect.
   */
  ack(options?: AckOptions): void {
    this.complete(options?.result, options?.contentType ?? '', true);
  }

  /** Acknowledges the message, or gives a tracked job up whose result cannot be sent. @internal */
  complete(result: unknown, contentType: string, isExplicit: boolean): void {
    if (result !== undefined && result !== null && this.#isOpenAndTracked) {
      try {
        this.result = encodeResult(result, contentType);
      } catch (error) {
        this.settle('given-up', 0, isExplicit, textOf(error));
        process.emitWarning(`job ${this.id} on ${this.topic} has failed: ${textOf(error)}`, { type: 'NexusdWarning', code: 'NEXUSD_RESULT' });
      }
    }
    this.settle('acknowledged', 0, isExplicit);
  }

  /**
   * States the progress of a tracked job: a string, bytes, or another value as JSON, of up to 1,024 bytes. It never throws, and has no effect
   * on other messages.
   */
  progress(value: unknown): void {
    if (this.#isOpenAndTracked) {
      this.#progress ??= new Progress(this.id, (progress) => this.isSettled || this.#acknowledger?.progress(this, progress));
      this.#progress.set(value);
    }
  }

  get #isOpenAndTracked(): boolean {
    return this.#claim !== undefined && !this.isSettled && 'nexusd-keep-ms' in this.headers && 'nexusd-tracked-by' in this.headers;
  }

  /** Has the message delivered again, to another member if the subscription is one of a group. A job keeps the `error`. */
  reject(options: { readonly delayMs?: number; readonly error?: unknown } = {}): void {
    checkRejection('the options of reject', options);
    this.settle('rejected', options.delayMs ?? 0, true, options.error);
  }

  /** Has the message delivered again after a delay, without using an attempt. */
  postpone(delayMs: number): void {
    checks.duration('delayMs', delayMs);
    this.settle('postponed', delayMs, true);
  }

  /**
   * Aborts at the time limit of the handler. A handler that has taken the signal then fails, unless it calls {@link ack}.
   * It also aborts when a tracked job is cancelled. That job is done if its handler returns, and cancelled if the handler throws.
   */
  get signal(): AbortSignal {
    return this.run?.signal ?? new AbortController().signal;
  }

  /** Makes the message a dead letter at once, because no further delivery could succeed. */
  giveUp(): void {
    this.settle('given-up', 0, true);
  }

  /** Returns when the reports so far have left the process. Until then they would be lost if it were killed. */
  async flush(): Promise<void> {
    await this.#acknowledger?.written();
  }

  /**
   * Gives more time to a handler that is still working on the message.
   *
   * @param limitMs the least time from now; by default the `timeLimitMs`, or else the `timeoutMs` of the subscription
   */
  extend(limitMs?: number): void {
    if (limitMs !== undefined) {
      checkExtension('limitMs', limitMs);
    }
    if (!this.run?.timeout) {
      this.run?.extend(limitMs ?? 0);
      this.prolong(this.run?.renew(limitMs ?? 0) ?? limitMs ?? 0, true);
    }
  }

  /** @internal */
  prolong(limitMs: number, isExplicit = false): void {
    if (!this.isSettled) {
      this.#acknowledger?.extend(this, limitMs, isExplicit);
      if (this.#claim) {
        this.#claim.extensionMs = limitMs;
      }
    }
  }

  /** @internal */
  reportOverdue(run: Run): void {
    run.isOverdue = true;
    this.#acknowledger?.reportOverdue(this, run);
    if (this.#claim) {
      this.#claim.report = [run.givesUp ? 'given-up' : 'rejected', 0, reportedText(run.timeout)];
    }
  }

  /** Whether it was acknowledged or rejected. @internal */
  get isSettled(): boolean {
    return this.#outcome !== undefined;
  }

  /** Whether a stream waits for its outcome. @internal */
  isOpenAt(stream: Acknowledger | undefined): boolean {
    return !this.isSettled && stream === this.#acknowledger;
  }

  /** @internal */
  settle(outcome: Settlement, delayMs = 0, isExplicit = false, error?: unknown): void {
    if (this.#outcome === undefined) {
      this.#outcome = outcome;
      const text = error === undefined ? undefined : reportedText(error);
      this.#acknowledger?.settle(this, outcome, delayMs, isExplicit, text);
      if (this.#claim) {
        this.#claim.report = [outcome, delayMs, text];
        if (outcome !== 'acknowledged') {
          this.#claim.untilMs = performance.now() + (outcome === 'postponed' ? delayMs : REJECTED_CLAIM_MS);
        }
        this.#claim.result = this.result;
        this.#claim.message = undefined;
      }
    }
  }
}
