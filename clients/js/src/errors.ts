import { inspect } from 'node:util';
import { status, type StatusObject } from '@grpc/grpc-js';

/**
 * Why an operation failed: the name of a gRPC status, such as `INVALID_ARGUMENT` or `PERMISSION_DENIED`, or one of
 *
 * - `REFUSED`: the daemon refused a message, and the text says which rule it broke; or it has removed a subscription.
 * - `UNANSWERED`: the connection, a node or a disk failed before the message was confirmed. The message may have been published or not.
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
  #isOverLimit = false;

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

  /** Whether the daemon has refused a message because of its size, a rate, or a lack of room. @internal */
  get isOverLimit(): boolean {
    return this.#isOverLimit;
  }

  /** @internal */
  static ofRefusal(code: status, text: string): NexusdError {
    const options = { isDenied: code === status.PERMISSION_DENIED, isTemporary: code === status.UNAVAILABLE };
    const refusal = new NexusdError('REFUSED', text, options);
    refusal.#isOverLimit = code === status.RESOURCE_EXHAUSTED;
    return refusal;
  }

  /** @internal */
  static ofStatus(ended: Pick<StatusObject, 'code' | 'details'>): NexusdError {
    const name = (status[ended.code] ?? 'UNKNOWN') as keyof typeof status;
    return new NexusdError(name, `${ended.details || 'the daemon gave no reason'} (${name})`);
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

type Ending = Pick<StatusObject, 'code' | 'details'> & Partial<Pick<StatusObject, 'metadata'>>;

/** Returns the code with which a daemon has refused a call, if it has. */
function refusalCode(ended: Ending): string | undefined {
  return ended.metadata?.get('nexusd-refusal')[0]?.toString();
}

/** Whether the daemon ended a call after it had answered everything that it accepted. @internal */
export function isDraining(ended: Ending): boolean {
  return refusalCode(ended) === 'draining';
}

/** Whether a daemon that is in order has not published a message, which may be repeated. @internal */
export function isPostponed(ended: Ending): boolean {
  return refusalCode(ended) === 'postponed';
}

/** Whether the unanswered part of a call had no effect: the daemon says so, HTTP/2 refused its stream, or it had no connection. @internal */
export function isUnprocessed(ended: Ending): boolean {
  const isUnsent = /^(No connection established|Stream refused by server)/.test(ended.details);
  return ended.code === status.UNAVAILABLE && (isUnsent || refusalCode(ended) !== undefined);
}

/** Whether the daemon cannot resume a subscription from the position that it was given. @internal */
export function isPositionRefused(ended: Ending): boolean {
  return refusalCode(ended) === 'position';
}

/** Returns the text of whatever an application has thrown. @internal */
export function textOf(thrown: unknown): string {
  return describe(() => {
    if (thrown instanceof Error) {
      return String(thrown.message || thrown.name);
    }
    return typeof thrown === 'string' ? thrown : inspect(thrown);
  });
}

/** What an application throws may throw again when it is read. */
function describe(read: () => string): string {
  try {
    return read();
  } catch {
    return 'an error that cannot be described';
  }
}

const MAX_ERROR_BYTES = 1024;

/** Returns the reason that a rejection carries: the whole characters that fit into the limit. @internal */
export function reportedText(thrown: unknown): string {
  const bytes = Buffer.alloc(MAX_ERROR_BYTES);
  return bytes.toString('utf8', 0, bytes.write(describe(() => (thrown instanceof Error ? String(thrown) : textOf(thrown)))));
}
