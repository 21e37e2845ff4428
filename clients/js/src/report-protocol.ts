// What the event loop shares with the thread for reports.
import type { MessagePort } from 'node:worker_threads';
import type { CredentialOptions } from './credentials.js';

/** Where the reports of one stream go. */
export interface Route {
  readonly address: string;
  readonly credentials: CredentialOptions;
  readonly subscriptionId: string;
  readonly leaseMs: number;
}

/** What the thread gets for each stream. The port brings the reports, numbered from 1, and null when the process is exiting. */
export interface Assignment {
  readonly route: Route;
  readonly port: MessagePort;
  readonly counters: BigInt64Array;
  readonly handlers: Float64Array;
}

/** The indexes of the shared counters. The event loop has written the reports up to this number. */
export const WRITTEN = 0;
/** The thread is done with the reports up to this number. */
export const HANDLED = 1;
/** The outcomes that the thread has sent, and whose repetition the daemon has not yet answered. */
export const REPEATED = 2;
/** One of the following states. */
export const STAND_IN = 3;
export const COUNTERS = 4;

/** The thread has not acted in place of a blocked event loop. */
export const IDLE = 0n;
/** It is telling the daemon that the event loop is blocked. */
export const SENDING = 1n;
/** It has done so, and the daemon has taken back the unstarted deliveries. */
export const SENT = 2n;

/** The indexes of what the event loop tells about its handlers. The id of the last delivery that it has started. */
export const LAST_STARTED = 0;
/** Changes as long as the event loop turns. */
export const TURNS = 1;
/** The latest time limit of a running handler, by {@link sharedNowMs}; 0 if none is running. */
export const DEADLINE = 2;
/** 1 if that limit is the default, after which the job is kept as failed. */
export const GIVES_UP = 3;
export const HANDLER_FIELDS = 4;

/** A monotonic time that is the same in all threads. */
export function sharedNowMs(): number {
  return Number(process.hrtime.bigint() / 1000n) / 1000;
}
