import { inspect } from 'node:util';
import { status, type StatusObject } from '@grpc/grpc-js';
import { explain } from './job-guard.js';

/**
 * Why an operation failed: the name of a gRPC status, such as `INVALID_ARGUMENT` or `PERMISSION_DENIED`, or one of
 *
 * - `REFUSED`: the daemon refused a message; the text says which rule it broke.
 * - `UNANSWERED`: the connection broke before the daemon answered. The message may have been published or not.
 * - `OUTBOX_FULL`: as many messages as allowed already wait for an answer, or this one was dropped for a newer one.
 * - `CLOSED`: the client was closed.
 * - `NO_RESPONDERS`, `NO_REPLY`, `RESPONDER_FAILED`: nobody receives a request, nobody has answered it in time, or its responder has failed.
 */
export type ErrorCode =
  | keyof typeof status
  | 'REFUSED'
  | 'UNANSWERED'
  | 'OUTBOX_FULL'
  | 'CLOSED'
  | 'NO_RESPONDERS'
  | 'NO_REPLY'
  | 'RESPONDER_FAILED';

/** A failed operation of the client. */
export class NexusdError extends Error {
  override readonly name = 'NexusdError';
  readonly #isForbidden: boolean;
  readonly #isTemporary: boolean;

  constructor(
    readonly code: ErrorCode,
    message: string,
    options?: { cause?: unknown; isDenied?: boolean; isTemporary?: boolean },
  ) {
    super(message, options);
    this.#isForbidden = options?.isDenied ?? false;
    this.#isTemporary = options?.isTemporary ?? false;
  }

  /** Whether the daemon has refused a message for the moment, such as a job with too few copies. Publishing it again is safe. */
  get isTemporary(): boolean {
    return this.#isTemporary;
  }

  /** Whether the cause is the credentials or the access rules, so that trying again does not help. The code may be `REFUSED`. */
  get isDenied(): boolean {
    return this.#isForbidden || this.code === 'PERMISSION_DENIED' || this.code === 'UNAUTHENTICATED';
  }

  /** @internal */
  static ofRefusal(code: status, text: string): NexusdError {
    return new NexusdError('REFUSED', explain(text), { isDenied: code === status.PERMISSION_DENIED, isTemporary: code === status.UNAVAILABLE });
  }

  /** @internal */
  static ofStatus(ended: Pick<StatusObject, 'code' | 'details'>): NexusdError {
    const name = (status[ended.code] ?? 'UNKNOWN') as keyof typeof status;
    return new NexusdError(name, `${explain(ended.details || 'the daemon gave no reason')} (${name})`);
  }
}

/** The statuses after which another connection may succeed. */
const PASSING: ReadonlySet<status> = new Set([
  status.UNAVAILABLE,
  status.DEADLINE_EXCEEDED,
  status.CANCELLED,
  status.INTERNAL,
  status.UNKNOWN,
]);

/** Whether a call ended because of the connection or the state of the daemon, not because of the request. @internal */
export function isPassing(ended: Pick<StatusObject, 'code'>): boolean {
  return PASSING.has(ended.code);
}

/** Whether the daemon ended a stream of publishes after it had answered everything that it accepted. @internal */
export function isDraining(ended: Pick<StatusObject, 'code' | 'details'>): boolean {
  return ended.code === status.UNAVAILABLE && ended.details.includes('draining');
}

/** Whether a daemon that is in order has refused a job, which no node keeps. @internal */
export function lacksCopies(ended: Pick<StatusObject, 'code' | 'details'>): boolean {
  return ended.code === status.UNAVAILABLE && ended.details.includes('jobs.min-copies');
}

/** Whether no daemon has processed a call: it had no connection, HTTP/2 refused its stream, or its token cannot be judged yet. @internal */
export function isUnprocessed(ended: Pick<StatusObject, 'code' | 'details'>): boolean {
  return ended.code === status.UNAVAILABLE && /^(No connection established|Stream refused by server)|no key of the identity provider/.test(ended.details);
}

/** Whether the daemon cannot resume a subscription from the position that it was given. @internal */
export function isPositionRefused(ended: Pick<StatusObject, 'code' | 'details'>): boolean {
  return ended.code === status.INVALID_ARGUMENT && ended.details.startsWith('position');
}

/** Returns the text of whatever an application has thrown. @internal */
export function textOf(thrown: unknown): string {
  if (thrown instanceof Error) {
    return String(thrown.message || thrown.name);
  }
  return typeof thrown === 'string' ? thrown : inspect(thrown);
}

const MAX_ERROR_BYTES = 1024;

/** Returns the reason that a rejection carries: the whole characters that fit into the limit. @internal */
export function reportedText(thrown: unknown): string {
  const bytes = Buffer.alloc(MAX_ERROR_BYTES);
  return bytes.toString('utf8', 0, bytes.write(thrown instanceof Error ? String(thrown) : textOf(thrown)));
}
