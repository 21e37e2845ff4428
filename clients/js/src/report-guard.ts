import { join } from 'node:path';
import { MessageChannel, type MessagePort, Worker } from 'node:worker_threads';
import { textOf } from './errors.js';
import * as shared from './report-protocol.js';
import { type Assignment, HANDLED, REPEATED, type Route, STAND_IN, WRITTEN } from './report-protocol.js';
import type { sidecar } from './rpc.js';

// On a busy machine, the thread may need seconds to start.
const EXIT_WITHIN_MS = 10_000;

const CLOCK_OFFSET_MS = shared.sharedNowMs() - performance.now();

const open = new Set<ReportGuard>();
/** Undefined before the first report, and null if it has failed. */
let thread: Worker | null | undefined;

/**
 * Gets the reports of an application to the daemon although it blocks the event loop, or exits. A thread has a copy of each, and sends it over a
 * connection of its own unless the event loop has written it in time. The daemon ignores the second of the two.
 * The thread also renews the leases of handlers that block the event loop.
 */
export class ReportGuard {
  readonly #counters = new BigInt64Array(new SharedArrayBuffer(shared.COUNTERS * BigInt64Array.BYTES_PER_ELEMENT));
  readonly #handlers = new Float64Array(new SharedArrayBuffer(shared.HANDLER_FIELDS * Float64Array.BYTES_PER_ELEMENT));
  readonly #port: MessagePort;
  #count = 0n;
  #isFollowing = false;

  /** @param written returns when the reports so far have left the process */
  constructor(
    route: Route,
    private readonly written: () => Promise<void>,
  ) {
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    thread = thread === undefined ? startThread() : thread;
    thread?.postMessage({ route, port: port2, counters: this.#counters, handlers: this.#handlers } satisfies Assignment, [port2]);
    open.add(this);
  }

  add(report: sidecar.IAckRequest): void {
    if (thread) {
      this.#count++;
      this.#port.postMessage(report);
      void this.#follow();
    }
  }

  /** Notes a delivery that is about to start. Returns false if the daemon may have taken it back. */
  mayStart(deliveryId: number): boolean {
    this.#handlers[shared.LAST_STARTED] = Math.max(deliveryId, this.#handlers[shared.LAST_STARTED] as number);
    // Unlike a load, this makes the id visible first: either the thread reads it, or its state is seen here.
    return Atomics.add(this.#counters, STAND_IN, 0n) === shared.IDLE;
  }

  /** Notes the time limit of a running handler, as a time of `performance.now()`. */
  runsUntil(deadlineMs: number, givesUp: boolean): void {
    if (deadlineMs + CLOCK_OFFSET_MS > (this.#handlers[shared.DEADLINE] as number)) {
      this.#handlers[shared.DEADLINE] = deadlineMs + CLOCK_OFFSET_MS;
      this.#handlers[shared.GIVES_UP] = Number(givesUp);
    }
  }

  /** The event loop turns. It states its running handlers again afterwards. */
  onTurn(): void {
    this.#handlers[shared.TURNS] = (this.#handlers[shared.TURNS] as number) + 1;
    this.#handlers[shared.DEADLINE] = 0;
  }

  /** Whether the thread has acted in place of the event loop, so that the daemon sends nothing more. */
  get hasStoodIn(): boolean {
    return Atomics.load(this.#counters, STAND_IN) !== shared.IDLE;
  }

  /** Ends that state, unless a report of the thread is on its way. Returns whether it is ended. */
  relieve(): boolean {
    return Atomics.compareExchange(this.#counters, STAND_IN, shared.SENT, shared.IDLE) !== shared.SENDING || !thread;
  }

  /** Returns how many of the deliveries that the daemon did not know were late, and not just reported twice. */
  lateAmong(unknown: number): number {
    const repeated = Math.min(unknown, Number(Atomics.load(this.#counters, REPEATED)));
    Atomics.sub(this.#counters, REPEATED, BigInt(repeated));
    return unknown - repeated;
  }

  close(): void {
    open.delete(this);
    this.#port.close();
  }

  /** Blocks until the thread has sent what the event loop will not write any more. */
  finishBy(deadlineMs: number): void {
    this.#port.postMessage(null);
    while (thread && Atomics.load(this.#counters, WRITTEN) < this.#count && performance.now() < deadlineMs) {
      const handled = Atomics.load(this.#counters, HANDLED);
      if (handled === this.#count) {
        return;
      }
      Atomics.wait(this.#counters, HANDLED, handled, deadlineMs - performance.now());
    }
  }

  async #follow(): Promise<void> {
    if (!this.#isFollowing) {
      this.#isFollowing = true;
      while (Atomics.load(this.#counters, WRITTEN) < this.#count) {
        const count = this.#count;
        await this.written();
        Atomics.store(this.#counters, WRITTEN, count);
      }
      this.#isFollowing = false;
    }
  }
}

function startThread(): Worker | null {
  try {
    // The options of the process, such as a program in --eval, are not meant for it.
    const started = new Worker(join(__dirname, 'report-thread.js'), { execArgv: [] }).on('error', onThreadFailed);
    started.unref();
    process.on('exit', () => {
      const deadlineMs = performance.now() + EXIT_WITHIN_MS;
      open.forEach((guard) => guard.finishBy(deadlineMs));
    });
    return started;
  } catch (error) {
    onThreadFailed(error);
    return null;
  }
}

function onThreadFailed(error: unknown): void {
  thread = null;
  const text =
    `the thread for reports has failed (${textOf(error)}), so reports and leases need the event loop;` +
    ' keep nexusd-client out of bundles, or await message.flush() before work that blocks';
  process.emitWarning(text, { type: 'NexusdWarning', code: 'NEXUSD_REPORTS' });
}
