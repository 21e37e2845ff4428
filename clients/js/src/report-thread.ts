// The thread of ReportGuard. It loads gRPC only when it has to send something.
import { parentPort } from 'node:worker_threads';
import type { Link } from './link.js';
import { type Assignment, HANDLED, REPEATED, WRITTEN } from './report-protocol.js';
import type { sidecar } from './rpc.js';

/** The time that the event loop has to write a report. */
const GRACE_MS = 50;
const CALL_MS = 5000;
const IDLE_MS = 10_000;

/** The copies of the reports of one stream. */
class Copies {
  readonly #waiting: sidecar.IAckRequest[] = [];
  #handled = 0n;
  #isSending = false;
  #isUrgent = false;
  #timer: NodeJS.Timeout | undefined;
  #idle: NodeJS.Timeout | undefined;
  #link: Link | undefined;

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
    const { route, counters } = this.assignment;
    const isWritten = (index: number): boolean => this.#handled + BigInt(index) < Atomics.load(counters, WRITTEN);
    for (const [index, report] of reports.entries()) {
      if (isWritten(index)) continue;
      clearTimeout(this.#idle);
      this.#link ??= await this.#connect();
      const { acknowledgeOnce } = await import('./rpc.js');
      // Connecting takes time.
      if (!isWritten(index)) {
        Atomics.add(counters, REPEATED, report.extended ? 0n : 1n);
        await this.#link.ask(acknowledgeOnce({ ...report, subscriptionId: route.subscriptionId }, CALL_MS));
      }
      this.#idle = setTimeout(() => this.#disconnect(), IDLE_MS);
    }
  }

  async #connect(): Promise<Link> {
    const { address, credentials } = this.assignment.route;
    const [links, { Credentials }] = await Promise.all([import('./link.js'), import('./credentials.js')]);
    return links.Link.open(address, new Credentials(...credentials), CALL_MS, new AbortController().signal);
  }

  #disconnect(): void {
    this.#link?.retire();
    this.#link = undefined;
  }
}

parentPort?.on('message', (assignment: Assignment) => new Copies(assignment));
