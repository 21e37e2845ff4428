import { setImmediate as nextTurn } from 'node:timers/promises';
import { retryDelayMs } from './backoff.js';
import { reportedText } from './errors.js';
import { exceptHeartbeats } from './heartbeats.js';
import { type Int64, fromNumber } from './int64.js';
import { type Output, acknowledgementsOf } from './job-outputs.js';
import type { Link } from './link.js';
import type { Acknowledger, Message, Settlement } from './message.js';
import { ReportGuard } from './report-guard.js';
import { type Exchange, type sidecar, acknowledge } from './rpc.js';
import type { Run } from './time-limit.js';

type AcknowledgeStream = Exchange<sidecar.IAckRequest, sidecar.AckResponse>;

/** Is notified of what becomes of the messages of a subscription. */
export interface SettlementListener {
  onProcessed(message: Message): void;
  /** Deliveries that were acknowledged too late; their messages are delivered again. */
  onTooLate(count: number): void;
}

/**
 * The reports about the deliveries of one stream. Those of one turn of the event loop leave together. They go to the daemon that has
 * delivered the messages; when its connection is lost, so are they, and it delivers the messages again.
 */
export class Acknowledgements implements Acknowledger {
  #stream: AcknowledgeStream | undefined;
  #processed: Int64[] = [];
  /** The processed deliveries that have results. */
  #results: (Output & { readonly deliveryId: Int64 })[] = [];
  #released: Int64[] = [];
  #limits: { concurrency: number; prefetch: number } | undefined;
  /** Rejections and extensions, each of which has its own time. */
  #timed: object[] = [];
  #guard: ReportGuard | undefined;
  #hasUnsent = false;
  #isClosed = false;
  #isServed = false;
  #unanswered = 0;
  #onAnswered: (() => void)[] = [];

  /**
   * Opens the call at once, since the connection may take no calls when the first report is due.
   *
   * @param onBroken is called when the call ends by itself, so that reports may be lost
   */
  constructor(
    private readonly link: Link,
    private readonly subscriptionId: string,
    private readonly leaseMs: number,
    private readonly listener: SettlementListener,
    private readonly onBroken: () => void,
  ) {
    link.call(acknowledge).then(
      (stream) => this.#onOpened(stream),
      () => this.#onEnded(),
    );
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  settle(message: Message, outcome: Settlement, delayMs: number, isExplicit: boolean, error?: string): void {
    this.#schedule();
    if (outcome === 'acknowledged') {
      const { deliveryId } = message;
      const result = message.result && { ...message.result, deliveryId };
      if (result === undefined) {
        this.#processed.push(deliveryId);
      } else if (!this.#isClosed) {
        this.#results.push(result);
      }
      this.listener.onProcessed(message);
      if (isExplicit) {
        this.guard?.add({ deliveryIds: [deliveryId], results: result && [result] } as object as sidecar.IAckRequest);
      }
    } else if (outcome === 'postponed') {
      this.#addTimed({ released: [message.deliveryId], releaseDelayMs: fromNumber(delayMs) }, isExplicit);
    } else {
      const timedOut = message.run?.timeout !== undefined && !isExplicit;
      const giveUp = outcome === 'given-up';
      this.#addTimed({ rejected: [message.deliveryId], redeliveryDelayMs: fromNumber(delayMs), giveUp, error, timedOut }, isExplicit);
    }
  }

  extend(message: Message, limitMs: number, isExplicit: boolean): void {
    if (!this.#isClosed) {
      this.#schedule();
      this.#addTimed({ extended: [message.deliveryId], extensionMs: fromNumber(limitMs) }, isExplicit);
    }
  }

  progress(message: Message, progress: Output): void {
    this.#add({ progress: [{ ...progress, deliveryId: message.deliveryId }] });
  }

  reportOverdue(message: Message, run: Run): void {
    const redeliveryDelayMs = fromNumber(retryDelayMs(message.deliveryCount));
    const timeout = { redeliveryDelayMs, giveUp: run.givesUp, error: reportedText(run.timeout), timedOut: true, stillRunning: true };
    this.#add({ rejected: [message.deliveryId], ...timeout });
  }

  countOverdue(overdueHandlers: number): void {
    this.#add({ overdueHandlers });
  }

  /** The thread that acts for this stream while the event loop is blocked; undefined after the end of the call. */
  get guard(): ReportGuard | undefined {
    if (this.#isClosed) {
      return undefined;
    }
    const { link, subscriptionId, leaseMs } = this;
    this.#guard ??= new ReportGuard({ address: link.address, credentials: link.credentials.options, subscriptionId, leaseMs }, () => this.written());
    return this.#guard;
  }

  /** The stream of the subscription has ended. The thread no longer learns of turns, and must not take that for a blocked event loop. */
  detach(): void {
    this.#guard?.onTurn();
  }

  /** States how many deliveries the application takes, and returns unstarted ones in the same request, so that they do not come back. */
  limit(concurrency: number, prefetch: number, released: readonly Message[]): void {
    this.#limits = { concurrency, prefetch };
    released.forEach((message) => this.#released.push(message.deliveryId));
    this.#schedule();
  }

  claim(claims: readonly sidecar.IJobClaim[]): void {
    if (claims.length > 0) {
      this.#add({ claims });
    }
  }

  async written(): Promise<void> {
    if (!this.#isServed) {
      // The call may still be opening.
      await this.answered();
    }
    // A write reaches the socket in the turn after its own.
    await nextTurn();
    await nextTurn();
  }

  /** Returns when the daemon has answered everything, or cannot be reached any more. */
  answered(): Promise<void> {
    return this.#isDone ? Promise.resolve() : new Promise((resolve) => this.#onAnswered.push(resolve));
  }

  /** Ends the call. Later reports have no effect. */
  close(): void {
    this.#isClosed = true;
    this.#guard?.close();
    this.#stream?.end();
    this.#stream = undefined;
    this.#proceedIfDone();
  }

  get #isDone(): boolean {
    return this.#isClosed || (!this.#hasUnsent && this.#unanswered === 0);
  }

  #addTimed(report: object, isExplicit: boolean): void {
    this.#timed.push(report);
    if (isExplicit) {
      this.guard?.add(report);
    }
  }

  #add(report: object): void {
    if (!this.#isClosed) {
      this.#timed.push(report);
      this.#schedule();
    }
  }

  #schedule(): void {
    if (!this.#hasUnsent) {
      this.#hasUnsent = true;
      // After the pending promises, before which nothing would reach the socket anyway.
      process.nextTick(() => this.#send());
    }
  }

  #send(): void {
    if (this.#stream === undefined) {
      return;
    }
    this.#hasUnsent = false;
    if (this.#processed.length > 0 || this.#limits !== undefined) {
      this.#write({ deliveryIds: this.#processed.splice(0), released: this.#released.splice(0), ...this.#limits });
      this.#limits = undefined;
    }
    this.#timed.splice(0).forEach((request) => this.#write(request));
    if (this.#results.length > 0) {
      acknowledgementsOf(this.#results.splice(0)).forEach((request) => this.#write(request));
    }
  }

  #write(request: object): void {
    this.#unanswered++;
    this.#stream?.write({ subscriptionId: this.subscriptionId, ...request } as sidecar.IAckRequest);
  }

  #onOpened(stream: AcknowledgeStream): void {
    stream.on('data', exceptHeartbeats((response: sidecar.AckResponse) => this.#onAnswer(response)));
    stream.on('status', () => this.#onEnded());
    if (this.#isClosed) {
      stream.end();
    } else {
      this.#stream = stream;
      this.#send();
    }
  }

  #onAnswer(response: sidecar.AckResponse): void {
    this.#unanswered--;
    this.#isServed = true;
    const late = response.unknown > 0 ? (this.#guard?.lateAmong(response.unknown) ?? response.unknown) : 0;
    if (late > 0) {
      this.listener.onTooLate(late);
    }
    this.#proceedIfDone();
  }

  #onEnded(): void {
    if (!this.#isClosed) {
      this.close();
      this.onBroken();
    }
  }

  #proceedIfDone(): void {
    if (this.#isDone) {
      this.#onAnswered.splice(0).forEach((proceed) => proceed());
    }
  }
}
