// What the event loop shares with the thread for reports.
import type { MessagePort } from 'node:worker_threads';
import type { CredentialOptions } from './credentials.js';

/** Where the reports of one stream go. */
export interface Route {
  readonly address: string;
  readonly credentials: CredentialOptions;
  readonly subscriptionId: string;
}

/** What the thread gets for each stream. The port brings the reports, numbered from 1, and null when the process is exiting. */
export interface Assignment {
  readonly route: Route;
  readonly port: MessagePort;
  readonly counters: BigInt64Array;
}

/** The indexes of the shared counters. The event loop has written the reports up to this number. */
export const WRITTEN = 0;
/** The thread is done with the reports up to this number. */
export const HANDLED = 1;
/** The outcomes that the thread has sent, and whose repetition the daemon has not yet answered. */
export const REPEATED = 2;
