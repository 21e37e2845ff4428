import { NexusdError } from './errors.js';
import type { AcknowledgeOptions } from './subscribe.js';

const DEFAULT_LEASE_MS = 30_000;
const DEFAULT_LIMIT_MS = 3_600_000;
const RENEWALS_PER_LEASE = 3;

/** The time that an aborted handler has to end, before its message is delivered again and it counts as overdue. */
export const GRACE_MS = 1000;

/** How long the handlers of a subscription may take, and the lease that the client renews meanwhile. A time without an end is infinite. */
export class TimeLimit {
  readonly leaseMs: number;
  readonly renewalMs: number;
  readonly limitMs: number;
  /** What `extend` grants by default. */
  readonly restartMs: number;
  readonly isDefault: boolean;
  readonly checkMs: number;

  constructor({ timeoutMs, timeLimitMs, autoExtendMs }: AcknowledgeOptions) {
    this.leaseMs = (timeoutMs ?? DEFAULT_LEASE_MS) || Infinity;
    this.renewalMs = this.leaseMs / RENEWALS_PER_LEASE;
    this.restartMs = (timeLimitMs ?? this.leaseMs) || Infinity;
    this.isDefault = timeoutMs === undefined && timeLimitMs === undefined && !autoExtendMs;
    this.limitMs = this.isDefault ? DEFAULT_LIMIT_MS : Math.max(this.restartMs, autoExtendMs ? autoExtendMs + this.leaseMs : 0);
    this.checkMs = Math.max(5, Math.min(GRACE_MS / 4, this.renewalMs / 2, this.limitMs / 4));
  }
}

/** The time of one handler, or of one step of a loop. Points in time are those of `performance.now()`. */
export class Run {
  deadlineMs: number;
  /** When the lease ends unless it is renewed. */
  leaseEndMs: number;
  /** Whether the deadline is the default, after which the job is kept as failed. */
  givesUp: boolean;
  /** Undefined until the deadline has passed. */
  timeout: NexusdError | undefined;
  abortedMs = Infinity;
  /** Undefined unless its job was cancelled before the deadline. */
  cancellation: NexusdError | undefined;
  /** Whether the timeout was reported while it is running. The daemon then waits for a second report. */
  isOverdue = false;
  #controller: AbortController | undefined;

  constructor(
    readonly rules: TimeLimit,
    readonly startMs: number,
    private readonly onExtended: (run: Run) => void,
  ) {
    this.deadlineMs = startMs + rules.limitMs;
    this.leaseEndMs = startMs + rules.leaseMs;
    this.givesUp = rules.isDefault;
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.timeout ?? this.cancellation) {
      this.#controller.abort(this.timeout ?? this.cancellation);
    }
    return this.#controller.signal;
  }

  /** Whether the handler may have learned of its timeout, so that its return does not mean that the work is done. */
  get wasStopped(): boolean {
    return this.timeout !== undefined && this.#controller !== undefined;
  }

  extend(limitMs: number): void {
    const deadlineMs = performance.now() + (limitMs || this.rules.restartMs);
    if (deadlineMs > this.deadlineMs) {
      this.deadlineMs = deadlineMs;
      this.givesUp = false;
      this.onExtended(this);
    }
  }

  /** Restarts the lease for at least this time, and never shortens it. Returns the extension to report; 0 for the usual one. */
  renew(atLeastMs: number): number {
    const nowMs = performance.now();
    const leftMs = Math.max(atLeastMs, this.leaseEndMs - nowMs, this.rules.leaseMs);
    this.leaseEndMs = nowMs + leftMs;
    return leftMs > this.rules.leaseMs ? Math.ceil(leftMs) : 0;
  }

  cancel(): void {
    if (this.timeout === undefined) {
      this.cancellation ??= new NexusdError('CANCELLED', 'the job is cancelled');
      this.#controller?.abort(this.cancellation);
    }
  }

  abort(nowMs: number): void {
    this.abortedMs = nowMs;
    this.timeout = new NexusdError('DEADLINE_EXCEEDED', reasonOf(this.deadlineMs - this.startMs, this.givesUp));
    this.#controller?.abort(this.timeout);
  }
}

function reasonOf(allowedMs: number, isDefault: boolean): string {
  return isDefault
    ? `the handler has reached the default time limit of ${Math.round(allowedMs)} ms; raise it with the option acknowledge.timeLimitMs`
    : `the handler has reached its time limit of ${Math.round(allowedMs)} ms; raise acknowledge.timeLimitMs, or call extend()`;
}
