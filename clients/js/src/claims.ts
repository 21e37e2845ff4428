import type { Int64 } from './int64.js';
import type { Output } from './job-outputs.js';
import type { Message, Settlement } from './message.js';
import type { sidecar } from './rpc.js';

const MAX_CLAIMS = 10_000;

/** The reports beyond one for each handler that may be lost with a stream. */
const UNANSWERED_REPORTS = 256;

/**
 * A returned job may run again with the same attempt, also elsewhere: when its postponement is over, or after the retry of an operator. So a
 * postponed job is claimed until it is due, and a rejected one for this time.
 */
export const REJECTED_CLAIM_MS = 30_000;

/** A started job, and the last report about it. */
export interface Claim {
  readonly id: string;
  readonly job: sidecar.IJobClaim;
  /** Undefined once it has an outcome, so that its payload is not kept. */
  message: Message | undefined;
  extensionMs: number;
  report: readonly [outcome: Settlement, delayMs: number, error: string | undefined] | undefined;
  /** By `performance.now()`; infinite unless it was returned. For a postponed job, it is the due time. */
  untilMs: number;
  result: Output | undefined;
}

/**
 * The jobs that a worker has started, so that it keeps them when it moves to another node. The daemon answers a claim with a new delivery of
 * the job, which takes the place of the first one.
 */
export class Claims {
  /** A ring of the last jobs whose handlers have ended. */
  readonly #ended: Claim[] = [];
  #next = 0;
  /** Those that the present stream has claimed. */
  #awaited = new Map<string, Claim>();

  finished(claim: Claim, concurrency: number): void {
    this.#ended[this.#next] = claim;
    this.#next = (this.#next + 1) % (concurrency + UNANSWERED_REPORTS);
  }

  /** Returns the claims for a new stream. */
  renew(running: Iterable<Message>): sidecar.IJobClaim[] {
    const ended = [...this.#ended.slice(this.#next), ...this.#ended.slice(0, this.#next)].filter(({ report }) => report);
    const all = [...ended, ...[...running].flatMap(({ claim }) => claim ?? [])].slice(-MAX_CLAIMS);
    this.#awaited = new Map(all.map((claim) => [claim.id, claim]));
    this.#awaited.forEach((claim) => isOver(claim) && this.#awaited.delete(claim.id));
    return [...this.#awaited.values()].map(({ job, report }) => ({ ...job, rejected: report !== undefined && report[0] !== 'acknowledged' }));
  }

  /** Returns whether a delivery answers a claim. If so, it gets the last report about its job, and all later ones. */
  adopt(delivery: Message): boolean {
    const claim = this.#awaited.size === 0 ? undefined : this.#awaited.get(delivery.id);
    if (claim === undefined) {
      return false;
    }
    this.#awaited.delete(claim.id);
    if (!isSame(claim.job, delivery.job) || (claim.report?.[0] !== 'postponed' && isOver(claim))) {
      return false;
    }
    if (claim.report) {
      const [outcome, delayMs, error] = claim.report;
      delivery.result = claim.result;
      const leftMs = outcome === 'postponed' ? Math.max(0, Math.floor(claim.untilMs - performance.now())) : delayMs;
      delivery.settle(outcome, leftMs, false, error);
    } else {
      claim.message?.continueAs(delivery);
      delivery.prolong(claim.extensionMs);
    }
    return true;
  }
}

function isOver(claim: Claim): boolean {
  return performance.now() > claim.untilMs;
}

function isSame(one: sidecar.IJobClaim, other: sidecar.IJobClaim): boolean {
  const [first, second] = [one.sourceSequence as Int64, other.sourceSequence as Int64];
  return one.deliveryCount === other.deliveryCount && first.low === second.low && first.high === second.high;
}
