import { type StatusObject, status } from '@grpc/grpc-js';
import { setTimeout as sleep } from 'node:timers/promises';

import type { Connector } from './connector.js';
import { NexusdError, isPassing } from './errors.js';
import { type Heartbeat, exceptHeartbeats } from './heartbeats.js';
import type { Link } from './link.js';
import { readEncoded } from './rpc.js';
import { after } from './timers.js';

const FIRST_DELAY_MS = 50;
const MAX_DELAY_MS = 2000;

/** After an answer these may pass: a limit, or a renewed token. */
const LATER: readonly status[] = [status.RESOURCE_EXHAUSTED, status.ABORTED, status.UNAUTHENTICATED];

type Ending = Pick<StatusObject, 'code' | 'details'>;

/** Receives the responses of a call. @internal */
export interface StandingReceiver {
  /** Whether the call has one response, and ends with it. */
  readonly isSingle?: boolean;
  onResponse?(response: Buffer, isFirstOfAttempt: boolean): void;
  /** An attempt has ended. */
  onBreak?(): void;
}

/** A call with one request, which is made again whenever it breaks, until it is cancelled. @internal */
export class StandingCall {
  /** Resolves with the first response. The call ends if it is refused before that, or is not answered in time. */
  readonly answered: Promise<Buffer>;
  /** Resolves when the call is cancelled, or with the reason for which it is refused for good. */
  readonly ended: Promise<NexusdError | undefined>;
  readonly #cancelled = new AbortController();
  #answer: (response: Buffer) => void = () => {};
  #isAnswered = false;
  #stream: { cancel(): void } | undefined;
  #suspension: Promise<void> | undefined;
  #endSuspension: () => void = () => {};
  #delayMs = 0;
  #problem = '';

  constructor(
    private readonly connector: Connector,
    readonly method: string,
    public request: Uint8Array,
    timeoutMs: number,
    private readonly receiver: StandingReceiver,
  ) {
    this.ended = this.#repeat().then(
      () => undefined,
      (error: NexusdError) => (this.isCancelled ? undefined : error),
    );
    this.answered = new Promise((resolve, reject) => {
      const timer = after(timeoutMs, () => {
        reject(this.#overdue(`no answer within ${timeoutMs} ms`));
        this.cancel();
      });
      const fail = (error: NexusdError | undefined): void => {
        clearTimeout(timer);
        reject(error ?? new NexusdError('CLOSED', 'the client is closed'));
      };
      this.#answer = (response) => {
        clearTimeout(timer);
        resolve(response);
      };
      void this.ended.then((error) => this.#isAnswered || fail(error));
    });
  }

  get isCancelled(): boolean {
    return this.#cancelled.signal.aborted;
  }

  /** Until {@link resume}, an attempt that ends is not replaced. */
  suspend(): void {
    this.#suspension ??= new Promise((resolve) => (this.#endSuspension = resolve));
  }

  resume(): void {
    this.#suspension = undefined;
    this.#endSuspension();
  }

  cancel(): void {
    this.#cancelled.abort();
    this.resume();
    this.#stream?.cancel();
  }

  #overdue(what: string): NexusdError {
    const why = this.#problem || (this.#stream && 'the daemon has not caught up with its mesh');
    return why ? new NexusdError('UNAVAILABLE', `${what}: ${why}`) : this.connector.unavailable(what);
  }

  async #repeat(): Promise<void> {
    while (!this.isCancelled) {
      const link = await this.connector.link(() => !this.isCancelled);
      if (!this.isCancelled && this.#suspension === undefined) {
        const ended = await this.#attempt(link);
        this.receiver.onBreak?.();
        if (this.isCancelled || (this.receiver.isSingle && this.#isAnswered)) {
          return;
        }
        this.#judge(link, ended);
        await sleep((this.#delayMs * (1 + Math.random())) / 2, undefined, { signal: this.#cancelled.signal });
        this.#delayMs = Math.min(MAX_DELAY_MS, Math.max(FIRST_DELAY_MS, 2 * this.#delayMs));
      }
      await this.#suspension;
    }
  }

  /** Throws the reason unless another attempt may succeed. */
  #judge(link: Link, ended: Ending): void {
    this.#problem = ended.details;
    if (isPassing(ended)) {
      this.connector.retire(link, NexusdError.ofStatus(ended));
    } else if (!(this.#isAnswered && LATER.includes(ended.code))) {
      throw NexusdError.ofStatus(ended);
    }
  }

  async #attempt(link: Link): Promise<Ending> {
    let stream;
    try {
      stream = await link.call((client, metadata) => readEncoded(client, this.method, this.request, metadata));
    } catch (error) {
      return { code: status.UNAVAILABLE, details: (error as Error).message };
    }
    this.#stream = stream;
    if (this.isCancelled) {
      stream.cancel();
    }
    let isFirst = true;
    let isOver = false;
    const onResponse: (response: Buffer | Heartbeat) => void = exceptHeartbeats((response: Buffer) => {
      // The status may overtake responses, which must not mix with those of the next attempt.
      if (!isOver && !this.isCancelled) {
        this.connector.confirm(link);
        this.#isAnswered = true;
        this.#delayMs = 0;
        this.#answer(response);
        this.receiver.onResponse?.(response, isFirst);
        isFirst = false;
      }
    });
    stream.on('data', onResponse);
    const read = new Promise((resolve) => stream.on('end', resolve));
    const ended = await new Promise<Ending>((resolve) => stream.on('status', resolve));
    if (ended.code === status.OK) {
      await read;
    }
    isOver = true;
    this.#stream = undefined;
    return ended;
  }
}

/** The open calls of a client, which end with it. @internal */
export class StandingCalls {
  readonly #open = new Set<StandingCall>();

  constructor(
    readonly connector: Connector,
    private readonly timeoutMs: number,
    private readonly checkOpen: () => void,
  ) {}

  start(method: string, request: Uint8Array, receiver: StandingReceiver = {}): StandingCall {
    this.checkOpen();
    const call = new StandingCall(this.connector, method, request, this.timeoutMs, receiver);
    this.#open.add(call);
    void call.ended.then(() => this.#open.delete(call));
    return call;
  }

  /** Makes a call with one response. */
  async ask(method: string, request: Uint8Array): Promise<Buffer> {
    return this.start(method, request, { isSingle: true }).answered;
  }

  /** Ends the calls of a method, or all. */
  cancel(method?: string): void {
    for (const call of this.#open) {
      if (method === undefined || call.method === method) {
        call.cancel();
      }
    }
  }
}
