import { isDate, isUint8Array } from 'node:util/types';
import * as checks from './checks.js';
import { NexusdError, textOf } from './errors.js';
import { withoutCopiedOptions } from './job-options.js';
import { fromNumber } from './int64.js';
import { sidecar } from './rpc.js';

/** The content of a message: text is encoded as UTF-8. */
export type Payload = Uint8Array | string;

/** The properties of a message. */
export interface PublishOptions {
  readonly contentType?: string;
  readonly correlationId?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Whether every node keeps this message for later subscriptions. An empty payload removes the kept message. */
  readonly retain?: boolean;
  /** The time after which the message is not delivered any more; by default that of the daemon. */
  readonly ttlMs?: number;
  /**
   * Whether the message is sent again when the connection breaks before it is answered. Subscribers may get it twice then. By default
   * the publish fails with `UNANSWERED`. A job that reaches the same node again runs once; across nodes that takes `dedupId`.
   */
  readonly resend?: boolean;
  /**
   * The longest wait until every receiver has the message, or will not get it; `nodes` of the receipt has the outcome. By default the
   * publish returns when the daemon has accepted the message. One that waits may overtake others.
   */
  readonly awaitDeliveryMs?: number;
  /** Whether the publish fails unless the message becomes a job: if its topic has no group of workers, or if one of them is full. */
  readonly requireJob?: boolean;
  /** The job starts no earlier than this long after the daemon has accepted it, at most 366 days. The topic must have a consumer group. */
  readonly delayMs?: number;
  /** As `delayMs`, with a time on the clock of the daemon. */
  readonly deliverAt?: Date;
  /** 1 to 256 bytes. All publishes with this id, topic and principal within the daemon's window, by default five minutes, are one job. */
  readonly dedupId?: string;
  /** 1 to 256 bytes. The jobs with this key run one at a time, in order. It cannot be combined with a delay. */
  readonly orderKey?: string;
}

/** What became of a message on one node. */
export interface NodeReceipt {
  readonly nodeId: string;
  readonly nodeName: string;
  /** `dropped`: at least one subscriber will not get it. `unreachable`: there is no link to the node. */
  readonly outcome: 'delivered' | 'dropped' | 'unreachable' | 'timed-out';
  /** The number of subscribers that have the message. */
  readonly subscribers: number;
  readonly dropped: number;
}

/** The answer of a daemon that has accepted a message. */
export interface PublishReceipt {
  readonly messageId: string;
  /** The number of subscribers on this node that are connected, and of other nodes with subscribers. */
  readonly receivers: number;
  /** The number of subscribers on this node that are not connected, and get the message when they resume. */
  readonly waiting: number;
  /** The number of subscribers on this node whose full queue lost a message. */
  readonly dropped: number;
  /**
   * The number of nodes that had the job when it was confirmed, 1 or 2; 0 for other messages. The client
   * always sets a number. No other type lets programs both use it as one and leave it out of receipts that they create.
   */
  readonly copies?: any; // eslint-disable-line @typescript-eslint/no-explicit-any
  /** The number of data directories that had the job when it was confirmed, 1 or 2. Absent for none. */
  readonly disks?: number;
  /** The groups, as name/filter, that did not get the message because they are full; absent if there are none. */
  readonly missedGroups?: readonly string[];
  /** True if an earlier publish has made this job already; `messageId` is then the id of that one. Absent otherwise. */
  readonly duplicate?: boolean;
  /** The outcome on each node with receivers; only with `awaitDeliveryMs`. */
  readonly nodes: readonly NodeReceipt[];
}

/** The number of messages that a client has published. Those that are neither confirmed nor failed wait for an answer. */
export interface PublishStatistics {
  readonly published: number;
  readonly confirmed: number;
  readonly failed: number;
}

const OUTCOMES = {
  [sidecar.ReceiptOutcome.RECEIPT_DELIVERED]: 'delivered',
  [sidecar.ReceiptOutcome.RECEIPT_DROPPED]: 'dropped',
  [sidecar.ReceiptOutcome.RECEIPT_UNREACHABLE]: 'unreachable',
  [sidecar.ReceiptOutcome.RECEIPT_TIMED_OUT]: 'timed-out',
} as const;

const checkOptions = checks.options<PublishOptions>({
  contentType: checks.text,
  correlationId: checks.text,
  headers: checks.textsByName,
  retain: checks.flag,
  ttlMs: checks.duration,
  resend: checks.flag,
  requireJob: checks.flag,
  delayMs: checks.duration,
  deliverAt: checks.rule('a valid Date', (value) => isDate(value) && !Number.isNaN(value.getTime())),
  dedupId: checks.text,
  orderKey: checks.text,
  awaitDeliveryMs: checks.number(0),
});

/** @internal */
export const checkPayload = checks.rule(
  'a string, a Buffer or a Uint8Array; use publishJson for other values, and new Uint8Array(buffer) for an ArrayBuffer',
  (value) => typeof value === 'string' || value instanceof Uint8Array || isUint8Array(value),
);

/** @internal */
export const JSON_TYPE = 'application/json';

/** @internal */
export function toJson(value: unknown): string {
  let json: string | undefined;
  try {
    json = JSON.stringify(value);
  } catch (cause) {
    throw new NexusdError('INVALID_ARGUMENT', `the value cannot be encoded as JSON: ${textOf(cause)}`, { cause });
  }
  if (json === undefined) {
    throw checks.invalid('the value', value, 'something that JSON can express');
  }
  return json;
}

function headersOf({ headers, delayMs, deliverAt, dedupId, orderKey }: PublishOptions): Record<string, string> | undefined {
  if ((headers ?? delayMs ?? deliverAt ?? dedupId ?? orderKey ?? null) === null) {
    return undefined;
  }
  return {
    ...(headers && withoutCopiedOptions(headers)),
    ...(typeof delayMs === 'number' && { 'nexusd-delay-ms': String(Math.ceil(delayMs)) }),
    ...(deliverAt && { 'nexusd-deliver-at': deliverAt.toISOString() }),
    ...(typeof dedupId === 'string' && { 'nexusd-dedup-id': dedupId }),
    ...(typeof orderKey === 'string' && { 'nexusd-order-key': orderKey }),
  };
}

/** Checks a message and copies it, since the application may change its payload and headers before they are sent. @internal */
export function toRequest(topic: string, payload: Payload, options: PublishOptions): sidecar.IPublishRequest {
  checks.text('the topic', topic);
  checkPayload('the payload', payload);
  checkOptions('the options of publish', options);
  const headers = headersOf(options);
  return {
    topic,
    payload: Buffer.from(payload),
    ...(options.contentType && { contentType: options.contentType }),
    ...(options.requireJob && { requireJob: true }),
    ...(options.retain && { retain: true }),
    ...(options.correlationId && { correlationId: options.correlationId }),
    ...(options.ttlMs && { ttlMs: fromNumber(Math.ceil(options.ttlMs)) }),
    ...(headers && { headers }),
    ...(options.awaitDeliveryMs && {
      waitFor: sidecar.WaitFor.WAIT_DELIVERED,
      waitTimeoutMs: options.awaitDeliveryMs,
    }),
  };
}

/** @internal */
export function toReceipt(response: sidecar.IPublishResponse): PublishReceipt {
  return {
    messageId: response.messageId ?? '',
    receivers: response.subscriberCount ?? 0,
    waiting: response.subscribersWaiting ?? 0,
    dropped: response.subscribersDropped ?? 0,
    copies: response.copies ?? 0,
    ...(response.disks ? { disks: response.disks } : {}),
    ...(response.missedGroups?.length ? { missedGroups: response.missedGroups } : {}),
    ...(response.duplicate && { duplicate: true }),
    nodes: (response.receipts ?? []).map((node) => ({
      nodeId: node.nodeId ?? '',
      nodeName: node.nodeName ?? '',
      outcome: OUTCOMES[node.outcome ?? sidecar.ReceiptOutcome.RECEIPT_DELIVERED],
      subscribers: node.subscribers ?? 0,
      dropped: node.dropped ?? 0,
    })),
  };
}
