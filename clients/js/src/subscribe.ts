import * as checks from './checks.js';
import { fromNumber } from './int64.js';
import { sidecar } from './rpc.js';

/** The rules of a subscription whose messages are acknowledged. Where a value is missing, the daemon chooses it. */
export interface AcknowledgeOptions {
  /** The largest number of messages that are delivered and not acknowledged. */
  readonly maxInFlight?: number;
  /** The lease, which the client renews; by default 30 s, and 0 for none. If it is set, it is also the default of `timeLimitMs`. */
  readonly timeoutMs?: number;
  /** The time after which `message.signal` aborts and the attempt fails; 0 for none. By default an hour, after which the job is kept as failed. */
  readonly timeLimitMs?: number;
  /** Makes the time limit at least this time and one lease. */
  readonly autoExtendMs?: number;
  /** The number of deliveries after which a message is given up. */
  readonly maxDeliveries?: number;
  /** The topic on which given up messages are published. */
  readonly deadLetterTopic?: string;
  /** Whether the error of a handler is sent with its rejection; by default true. Operators and readers of dead letters see it. */
  readonly sendErrors?: boolean;
}

/** The treatment of a message for a subscription whose queue is full. */
export type WhenQueueFull = 'drop-oldest' | 'drop-newest' | 'block';

export interface HandlerOptions {
  /** The number of messages that are processed at the same time; by default 1, which keeps their order. */
  readonly concurrency?: number;
  /** The time before a message whose handler has failed is delivered again; by default it doubles from about 150 ms up to 30 s. */
  readonly redeliveryDelayMs?: number;
}

/** The options of a subscription. Those of handlers are the defaults of `forEach`. */
export interface SubscribeOptions extends HandlerOptions {
  /** Part of the subscription's id, for operators. */
  readonly clientId?: string;
  /** Each message goes to one of the subscriptions with the same group and filter. */
  readonly group?: string;
  /** A name by which a later process continues, on any node, after the last message that this one has processed. */
  readonly durable?: string;
  /** Whether the kept message of each topic is delivered first. */
  readonly retained?: boolean;
  /** Whether messages are delivered again until the application has acknowledged them, and the rules for it. */
  readonly acknowledge?: boolean | AcknowledgeOptions;
  /** The largest number of messages that wait in the daemon, and what happens when they are more. */
  readonly maxQueued?: number;
  readonly whenFull?: WhenQueueFull;
  /** How long to wait until every node knows the subscription, so that it gets what is published anywhere from then on; by default 1000. */
  readonly awaitInterestMs?: number;
}

const POLICIES: Readonly<Record<WhenQueueFull, sidecar.Backpressure>> = {
  'drop-oldest': sidecar.Backpressure.BACKPRESSURE_DROP_OLDEST,
  'drop-newest': sidecar.Backpressure.BACKPRESSURE_DROP_NEWEST,
  block: sidecar.Backpressure.BACKPRESSURE_BLOCK,
};

/** @internal */
export const MAX_CONCURRENCY = 10_000;

const AWAIT_INTEREST_MS = 1000;

const HANDLER_RULES = { concurrency: checks.integer(1, MAX_CONCURRENCY), redeliveryDelayMs: checks.duration };

/** @internal */
export const checkHandlerOptions = checks.options<HandlerOptions>(HANDLER_RULES);

const checkAcknowledge = checks.options<AcknowledgeOptions>({
  maxInFlight: checks.integer(0),
  timeoutMs: checks.duration,
  timeLimitMs: checks.limit,
  autoExtendMs: checks.limit,
  maxDeliveries: checks.integer(0),
  deadLetterTopic: checks.text,
  sendErrors: checks.flag,
});

const checkOptions = checks.options<SubscribeOptions>({
  ...HANDLER_RULES,
  clientId: checks.text,
  group: checks.text,
  durable: (name, value) => {
    checks.text(name, value);
    if (value === '') {
      throw new RangeError(`${name} is empty; pass a name, or leave it out`);
    }
  },
  retained: checks.flag,
  acknowledge: (name, value) => (typeof value === 'object' ? checkAcknowledge : checks.flag)(name, value),
  maxQueued: checks.integer(0),
  whenFull: checks.oneOf(...Object.keys(POLICIES)),
  awaitInterestMs: checks.number(0),
});

/** Undefined without acknowledgements. For a name, the client acknowledges what was processed, however long that takes. @internal */
export function rulesOf(options: SubscribeOptions): AcknowledgeOptions | undefined {
  return options.acknowledge === true ? {} : options.acknowledge || (options.durable === undefined ? undefined : { timeoutMs: 0 });
}

/** @internal */
export function toSubscribeRequest(filters: readonly string[], options: SubscribeOptions): sidecar.ISubscribeRequest {
  checks.textList('filters', filters);
  checkOptions('the options of subscribe', options);
  const request: sidecar.ISubscribeRequest = {
    topics: [...filters],
    clientId: options.clientId ?? '',
    receiveRetained: options.retained ?? false,
    maxBufferSize: options.maxQueued ?? 0,
    group: options.group ?? '',
    durable: options.durable ?? '',
    acceptBatches: true,
    acceptPositions: true,
    awaitInterestMs: options.awaitInterestMs ?? AWAIT_INTEREST_MS,
    backpressure: options.whenFull ? POLICIES[options.whenFull] : sidecar.Backpressure.BACKPRESSURE_DEFAULT,
  };
  const rules = rulesOf(options);
  if (rules) {
    request.ackMode = sidecar.AckMode.ACK_EXPLICIT;
    request.claimsJobs = Boolean(options.group);
    request.concurrency = options.concurrency ?? 1;
    request.maxInFlight = rules.maxInFlight ?? 0;
    request.maxDeliveries = rules.maxDeliveries ?? 0;
    request.deadLetterTopic = rules.deadLetterTopic ?? '';
    if (rules.timeoutMs !== undefined) {
      request.ackTimeoutMs = fromNumber(rules.timeoutMs);
    }
  }
  return request;
}
