// The thread of ReportGuard. It loads gRPC only when it has to send something.
import { parentPort } from 'node:worker_threads';
import { fromNumber } from './int64.js';
import type { Link } from './link.js';
import * as shared from './report-protocol.js';
import { type Assignment, HANDLED, REPEATED, STAND_IN, WRITTEN } from './report-protocol.js';
import type { sidecar } from './rpc.js';

/** The time that the event loop has to write a report. */
const GRACE_MS = 50;
const CALL_MS = 5000;
const IDLE_MS = 10_000;

/** The longest time between two looks at the event loop. It counts as blocked if it has not turned since the last look. */
const LOOK_MS = 2500;
const SHORTEST_LOOK_MS = 100;
const LOOKS_PER_LEASE = 4;

/** The copies of the reports of one stream, and the leases of its handlers. */
class Copies {
  readonly #waiting: sidecar.IAckRequest[] = [];
  #handled = 0n;
  #isSending = false;
  #isUrgent = false;
  #timer: NodeJS.Timeout | undefined;
  #idle: NodeJS.Timeout | undefined;
  #link: Promise<Link> | undefined;
  #progress = '';
  /** The progress at which the time limit was reported. */
  #timedOutAt = '';

  constructor(private readonly assignment: Assignment) {
    assignment.port.on('message', (report: sidecar.IAckRequest | null) => {
      if (report === null) {
        this.#isUrgent = true;
        clearTimeout(this.#timer);
        this.#timer = undefined;
      } else {
        this.#waiting.push(report);
      }
      this.#schedule();
    });
    const lookMs = Math.max(SHORTEST_LOOK_MS, Math.min(LOOK_MS, assignment.route.leaseMs / LOOKS_PER_LEASE));
    const looks = setInterval(() => void this.#look(), lookMs);
    assignment.port.on('close', () => clearInterval(looks));
  }

  async #look(): Promise<void> {
    const { counters, handlers } = this.assignment;
    const progress = (): string => `${handlers[shared.LAST_STARTED]} ${handlers[shared.TURNS]}`;
    const before = this.#progress;
    this.#progress = progress();
    if (before !== this.#progress || before === this.#timedOutAt || handlers[shared.DEADLINE] === 0) {
      return;
    }
    const state = Atomics.exchange(counters, STAND_IN, shared.SENDING);
    if (state === shared.SENDING) {
      return;
    }
    const lastStarted = fromNumber(handlers[shared.LAST_STARTED] as number);
    if (progress() !== before) {
      Atomics.store(counters, STAND_IN, state);
      return;
    }
    const report: sidecar.IAckRequest = { blockedAfter: lastStarted };
    if (shared.sharedNowMs() > (handlers[shared.DEADLINE] as number)) {
      this.#timedOutAt = before;
      const error = 'the handler has blocked the event loop until its time limit; raise it with the option acknowledge.timeLimitMs';
      const giveUp = handlers[shared.GIVES_UP] === 1;
      Object.assign(report, { rejected: [lastStarted], error, giveUp, timedOut: true, stillRunning: true, overdueHandlers: 1 });
    }
    await this.#ask(report).catch(() => this.#disconnect());
    Atomics.store(counters, STAND_IN, shared.SENT);
  }

  #schedule(): void {
    if (this.#timer === undefined && !this.#isSending && this.#waiting.length > 0) {
      const due = this.#waiting.length;
      this.#timer = setTimeout(() => void this.#handle(due), this.#isUrgent ? 0 : GRACE_MS);
    }
  }

  async #handle(due: number): Promise<void> {
    const { counters } = this.assignment;
    this.#timer = undefined;
    this.#isSending = true;
    try {
      await this.#send(this.#waiting.splice(0, due));
    } catch {
      // The event loop still has the reports, and notices a lost connection by itself.
      this.#disconnect();
    }
    this.#handled += BigInt(due);
    Atomics.store(counters, HANDLED, this.#handled);
    Atomics.notify(counters, HANDLED);
    this.#isSending = false;
    this.#schedule();
  }

  async #send(reports: sidecar.IAckRequest[]): Promise<void> {
    const { counters } = this.assignment;
    const isWritten = (index: number): boolean => this.#handled + BigInt(index) < Atomics.load(counters, WRITTEN);
    for (const [index, report] of reports.entries()) {
      if (isWritten(index)) continue;
      await this.#connected();
      // Connecting takes time.
      if (!isWritten(index)) {
        Atomics.add(counters, REPEATED, report.extended ? 0n : 1n);
        await this.#ask(report);
      }
    }
  }

  async #ask(report: sidecar.IAckRequest): Promise<void> {
    const [link, { acknowledgeOnce }] = await Promise.all([this.#connected(), import('./rpc.js')]);
    await link.ask(acknowledgeOnce({ ...report, subscriptionId: this.assignment.route.subscriptionId }, CALL_MS));
  }

  #connected(): Promise<Link> {
    clearTimeout(this.#idle);
    this.#idle = setTimeout(() => this.#disconnect(), IDLE_MS);
    this.#link ??= this.#connect();
    return this.#link;
  }

  async #connect(): Promise<Link> {
    const { address, credentials } = this.assignment.route;
    const [links, { Credentials }] = await Promise.all([import('./link.js'), import('./credentials.js')]);
    return links.Link.open(address, new Credentials(...credentials), CALL_MS, new AbortController().signal);
  }

  #disconnect(): void {
    this.#link?.then((link) => link.retire()).catch(() => {});
    this.#link = undefined;
  }
}

parentPort?.on('message', (assignment: Assignment) => new Copies(assignment));
