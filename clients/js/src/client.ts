import { EventEmitter } from 'node:events';
import { awaiters } from './awaiters.js';
import * as checks from './checks.js';
import { Connector, defaultAddress } from './connector.js';
import { Credentials, type TlsOptions } from './credentials.js';
import { NexusdError } from './errors.js';
import { filterHint } from './filter-hint.js';
import type { JobOutput, JobState } from './job-state.js';
import type { Message } from './message.js';
import { type AnnounceOptions, Presence } from './presence.js';
import { JSON_TYPE, toJson, toRequest } from './publish.js';
import type { Payload, PublishOptions, PublishReceipt, PublishStatistics } from './publish.js';
import { Publisher } from './publisher.js';
import { type JsonResponder, type RequestOptions, Requests, type Responder, replying } from './requests.js';
import type { Change } from './retained-values.js';
import { type ListOptions, RetainedMap, getRetained, listRetained } from './retained.js';
import { StandingCalls } from './standing.js';
import type { SubscribeOptions } from './subscribe.js';
import { type CloseOptions, type Handler, Subscription, type SubscriptionLifecycle, deadlineOf } from './subscription.js';
import { LAST_CALL_MS, after, endsBy } from './timers.js';
import { isTracing, traceHeaders } from './tracing.js';
import { type Job, type JobResultOptions, type SubmitOptions, TrackedJobs, type WatchJobOptions, tracked } from './tracked-jobs.js';
import { emit, emitOrWarn } from './warnings.js';

export interface ClientOptions {
  /**
   * Daemons as `host:port` or `unix:/path`, also with commas between several. The client uses one of them at a time, the first one first. By
   * default the variable `NEXUSD_ADDRESS`, or else `localhost:5672`.
   */
  readonly addresses: readonly string[];
  /** Encrypts connections. */
  readonly tls?: TlsOptions;
  /** A token that identifies the application. */
  readonly token?: string;
  /** A file with that token, which may change. */
  readonly tokenFile?: string;
  /** The largest number of published messages without an answer; by default 10,000. */
  readonly maxOutboxMessages?: number;
  /** Their largest size; by default 32 MiB. */
  readonly maxOutboxBytes?: number;
  /** The treatment of a message that exceeds these limits: it fails (the default), or the oldest one that was not sent yet does. */
  readonly whenOutboxFull?: 'fail' | 'drop-oldest';
  /** The upper limits of the random wait after the first unsuccessful round over all addresses and after later ones; 100 ms and 10 s. */
  readonly initialBackoffMs?: number;
  readonly maxBackoffMs?: number;
  /** The longest wait for one connection; by default 5 s. */
  readonly connectTimeoutMs?: number;
  /** The longest wait until a message is sent, a subscription begins or a reply comes; by default 30 s. `Infinity` for no limit. */
  readonly timeoutMs?: number;
  /** The topic below which replies to requests come; by default `replies`. */
  readonly replyTopic?: string;
  /** Whether headers carry the context of OpenTelemetry, if the application has set that up; by default true. */
  readonly tracing?: boolean;
}

/** The state of the connection, for a readiness probe. */
export interface ConnectionState {
  readonly isConnected: boolean;
  /** The daemon that is connected, or is tried next. */
  readonly address: string;
  /** Why there is no connection; empty if there is one. */
  readonly reason: string;
}

const file = checks.rule('the path of a file', (value) => typeof value === 'string' || value instanceof URL);
const checkTls = checks.options<TlsOptions>({ caFile: file, certFile: file, keyFile: file, serverName: checks.text });
const checkOptions = checks.options<ClientOptions>({
  addresses: checks.textList,
  tls: (name, value) => value === true || checkTls(name, value),
  token: checks.text,
  tokenFile: file,
  maxOutboxMessages: checks.number(1, Infinity),
  maxOutboxBytes: checks.number(1, Infinity),
  whenOutboxFull: checks.oneOf('fail', 'drop-oldest'),
  initialBackoffMs: checks.number(0),
  maxBackoffMs: checks.limit,
  connectTimeoutMs: checks.number(1, Infinity),
  timeoutMs: checks.number(1, Infinity),
  replyTopic: checks.text,
  tracing: checks.flag,
});

/** The longest wait of the first request until all nodes know where its reply goes. It is also at most a quarter of its time limit. */
const REPLY_INTEREST_MS = 2000;

const NO_OPTIONS: PublishOptions = {};

type Filters = string | readonly string[];

/** A connection was lost, or could not be made. The client tries again. */
export interface Disconnection {
  readonly address: string;
  readonly reason: Error;
}

/** The events of a client. Without a listener for `disconnect`, an outage that is not short causes one warning of the process. */
export interface ClientEvents {
  connect: [string];
  disconnect: [Disconnection];
}

/**
 * The connection of an application to the daemon beside it. It connects when it is first used, and again whenever the connection is lost;
 * subscriptions continue where they were.
 */
export class NexusdClient extends EventEmitter<ClientEvents> {
  readonly #connector: Connector;
  readonly #credentials: Credentials;
  readonly #publisher: Publisher;
  readonly #subscriptions = new Set<Subscription>();
  readonly #requests: Requests;
  readonly #standing: StandingCalls;
  readonly #jobs: TrackedJobs;
  readonly #timeoutMs: number;
  readonly #traces: boolean;
  /** While it is closing, running handlers may still publish. */
  #closed: Promise<void> | undefined;
  #isClosed = false;

  /** Creates a client of one daemon, or of several in a list. */
  constructor(target: string | Partial<ClientOptions> = {}) {
    super();
    const options: Partial<ClientOptions> = typeof target === 'string' ? { addresses: [target] } : target;
    checkOptions('the options of the client', options);
    const listed = options.addresses ?? [defaultAddress(process.env)];
    // The commas of a target such as ipv4:a,b belong to gRPC.
    const addresses = listed.flatMap((text) => (/^ipv[46]:/.test(text) ? text : text.split(','))).map((text) => text.trim());
    if (addresses.includes('')) {
      throw new NexusdError('INVALID_ARGUMENT', 'an address is empty; write host:port or unix:/path, with commas between several');
    }
    this.#traces = options.tracing ?? true;
    if (addresses.length === 0) {
      throw new RangeError('addresses is empty; name at least one daemon as host:port');
    }
    this.#credentials = new Credentials(options.tls, options.token, options.tokenFile);
    this.#connector = new Connector(
      {
        addresses,
        backoff: { initialMs: options.initialBackoffMs ?? 100, maxMs: options.maxBackoffMs ?? 10_000 },
        connectTimeoutMs: options.connectTimeoutMs ?? 5000,
      },
      this.#credentials,
      {
        onConnected: (address) => emit(this, 'connect', address),
        onDisconnected: (address, reason, isNotable) => this.#onDisconnected(address, reason, isNotable),
      },
    );
    this.#publisher = new Publisher(this.#connector, {
      maxMessages: options.maxOutboxMessages ?? 10_000,
      maxBytes: options.maxOutboxBytes ?? 32 * 1024 * 1024,
      whenFull: options.whenOutboxFull ?? 'fail',
    });
    this.#timeoutMs = options.timeoutMs ?? 30_000;
    this.#standing = new StandingCalls(this.#connector, this.#timeoutMs, () => this.#checkOpen());
    this.#jobs = new TrackedJobs(this.#standing, this.#timeoutMs, () => this.#checkOpen());
    this.#requests = new Requests(
      this.#connector,
      this.#publisher,
      // Not among the others, since handlers still make requests while those are closing.
      (topic, timeoutMs) => this.#open([topic], { awaitInterestMs: Math.min(REPLY_INTEREST_MS, Math.floor(timeoutMs / 4)) }, new Set()),
      options.replyTopic ?? 'replies',
      this.#timeoutMs,
    );
  }

  /** The state at this moment. Without a connection, reading it makes the client connect, so that a probe does not wait for a first use. */
  get connection(): ConnectionState {
    return this.#connector.state();
  }

  /** The number of published messages by what became of them. */
  get statistics(): PublishStatistics {
    return this.#publisher.statistics;
  }

  /**
   * Publishes a message. Returns when the daemon has accepted it. Messages of one client on one topic keep their order. Many can be
   * published without awaiting each; they are sent in batches.
   */
  publish(topic: string, payload: Payload, options: PublishOptions = NO_OPTIONS): Promise<PublishReceipt> {
    return this.#publish(topic, payload, options);
  }

  /** Publishes a value as JSON, which `message.json()` reads. */
  async publishJson(topic: string, value: unknown, options: PublishOptions = {}): Promise<PublishReceipt> {
    return this.#publish(topic, toJson(value), options, JSON_TYPE);
  }

  /** Publishes a tracked job, whose state and result any process of the same principal can read. */
  async submit(topic: string, payload: Payload, options: SubmitOptions = {}): Promise<Job> {
    return this.#jobOf(await this.#publish(topic, payload, tracked(options)));
  }

  /** As {@link submit}, with a value in JSON. */
  async submitJson(topic: string, value: unknown, options: SubmitOptions = {}): Promise<Job> {
    return this.#jobOf(await this.#publish(topic, toJson(value), tracked(options), JSON_TYPE));
  }

  /** Returns the state of a tracked job, or fails with `NOT_FOUND`. */
  job(id: string): Promise<JobState> {
    return this.#jobs.ask('GetJob', id);
  }

  /** Yields the present state of a tracked job and its changes, until it has ended or failed. A slow reader gets only the latest state. */
  watchJob(id: string, options: WatchJobOptions = {}): AsyncGenerator<JobState, void, undefined> {
    return this.#jobs.watch(id, options);
  }

  /** Waits for the result of a tracked job. Fails with a `JobFailedError` if the job ends without one, or with `NOT_FOUND`. */
  jobResult(id: string, options: JobResultOptions = {}): Promise<JobOutput> {
    return this.#jobs.result(id, options);
  }

  /** Cancels a tracked job. Returns its state: `cancelled`, one with `stopping`, or the one in which it had ended. */
  cancel(id: string): Promise<JobState> {
    return this.#jobs.ask('CancelJob', id);
  }

  /** Publishes a request, and returns the first reply. */
  async request(topic: string, payload: Payload, options: RequestOptions = {}): Promise<Message> {
    this.#checkOpen();
    return this.#requests.send(topic, payload, options, this.#traceHeaders());
  }

  /** Publishes a value as a request in JSON, and returns the value of the first reply. */
  async requestJson<Reply = unknown>(topic: string, value: unknown, options: RequestOptions = {}): Promise<Reply> {
    this.#checkOpen();
    return (await this.#requests.send(topic, toJson(value), options, this.#traceHeaders(), JSON_TYPE)).json() as Reply;
  }

  /** Answers requests. With `group`, each request is answered by one member. An error of the responder fails the request. */
  async respond(filters: Filters, responder: Responder, options: SubscribeOptions = {}): Promise<Subscription> {
    checks.callable('the responder', responder);
    return this.#respond(filters, responder, options, '');
  }

  /** As {@link respond}, with values in JSON. */
  async respondJson<Value = unknown>(
    filters: Filters,
    responder: JsonResponder<Value>,
    options: SubscribeOptions = {},
  ): Promise<Subscription> {
    checks.callable('the responder', responder);
    const encoding: Responder = async (request) => toJson((await responder(request.json() as Value, request)) ?? null);
    return this.#respond(filters, encoding, options, JSON_TYPE);
  }

  /** Returns the retained message of a topic, or undefined if the mesh has none. */
  getRetained(topic: string): Promise<Message | undefined> {
    return getRetained(this.#standing, topic);
  }

  /** Returns the retained messages of a filter, or a page of them, in the order of their topics. */
  listRetained(filter: string, options: ListOptions = {}): Promise<Message[]> {
    return listRetained(this.#standing, filter, options);
  }

  /** Loads the retained messages of a filter into a map that follows their changes. The listener also gets the changes of the first load. */
  async watchRetained(filter: string, listener?: (change: Change) => void): Promise<RetainedMap> {
    if (listener !== undefined) {
      checks.callable('the listener', listener);
    }
    const map = new RetainedMap(this.#standing, filter);
    await (listener === undefined ? map : map.on('change', listener)).loaded;
    return map;
  }

  /** Sets a retained message that lasts as long as this client is connected. */
  async announce(topic: string, payload: Payload, options: AnnounceOptions = {}): Promise<Presence> {
    if (this.#closed !== undefined) {
      throw closed();
    }
    return Presence.announce(this.#standing, topic, payload, options);
  }

  /** Returns when the outbox has room for another message. */
  outboxSpace(): Promise<void> {
    return this.#publisher.space();
  }

  /**
   * Subscribes to topics. In a filter, `+` stands for one level and a final `#` for the rest. Returns when the daemon knows the
   * subscription, so that it gets whatever is published there from then on. A handler is called for each message; its errors become
   * `failure` events.
   */
  subscribe(filters: Filters, handler: Handler, options?: SubscribeOptions): Promise<Subscription>;
  subscribe(filters: Filters, options?: SubscribeOptions, handler?: Handler): Promise<Subscription>;
  async subscribe(filters: Filters, second?: unknown, third?: unknown): Promise<Subscription> {
    const [handler, options = {}] = typeof second === 'function' ? [second, third] : [third, second];
    if (handler !== undefined) {
      checks.callable('the handler', handler);
    }
    if (this.#closed !== undefined) {
      throw closed();
    }
    const list = typeof filters === 'string' ? [filters] : filters;
    const subscription = await this.#open(list, options as SubscribeOptions, this.#subscriptions);
    for (const hint of list.flatMap((filter) => filterHint(filter) ?? [])) {
      checks.warnOnce(`the subscription may get no messages: ${hint}`, 'NEXUSD_FILTER');
    }
    if (handler !== undefined) {
      subscription.serve(handler as Handler, false);
    }
    return subscription;
  }

  /**
   * Ends all subscriptions, lets handlers finish, waits for the answers to published messages, and closes the
   * connection. Messages that are not answered in time fail. Called by a handler, or during a step of a loop, it does not wait for that
   * subscription, and the connection is closed after its work.
   */
  async close(options: CloseOptions = {}): Promise<void> {
    await this.#end(options, false);
  }

  /** As {@link close}, after subscriptions without acknowledgements have had the messages that wait in the daemon. */
  async drain(options: CloseOptions = {}): Promise<void> {
    await this.#end(options, true);
  }

  async #end(options: CloseOptions, drains: boolean): Promise<void> {
    const deadlineMs = deadlineOf(options, drains);
    const subscriptions = [...this.#subscriptions];
    if (this.#closed === undefined) {
      this.#closed = this.#close(deadlineMs, drains);
    } else if (options.timeoutMs !== undefined) {
      // A later call may shorten the wait.
      this.#closed = endsBy(deadlineMs, this.#closed).then(() => this.#disconnect());
    }
    const unrelated = subscriptions.filter((subscription) => !subscription.mayWaitForCaller);
    const trace = subscriptions.some((subscription) => subscription.hasWorkers) ? await awaiters() : '';
    const others = unrelated.filter((subscription) => !subscription.yieldsTo(trace));
    if (others.length < subscriptions.length) {
      const ended = others.map((subscription) => subscription.closeBy(deadlineMs));
      await endsBy(deadlineMs, Promise.all([...ended, this.#publisher.answered()]));
    } else {
      await this.#closed;
    }
  }

  async #close(deadlineMs: number, drains: boolean): Promise<void> {
    // Watchers should stop sending work to this client before its handlers end.
    this.#standing.cancel('Announce');
    const subscriptions = [...this.#subscriptions];
    this.#isClosed = !drains && !subscriptions.some((subscription) => subscription.hasWorkers);
    const ended = subscriptions.map((subscription) => subscription.closeBy(deadlineMs, drains));
    const hasWaited = subscriptions.some((subscription) => subscription.hasWorkers);
    await endsBy(deadlineMs + 2 * LAST_CALL_MS, Promise.all(ended));
    this.#isClosed = true;
    const lastMs = hasWaited ? Math.max(deadlineMs, performance.now() + LAST_CALL_MS) : deadlineMs;
    await endsBy(lastMs, Promise.all([this.#requests.close(deadlineMs), this.#publisher.answered()]));
    this.#disconnect();
  }

  #disconnect(): void {
    this.#isClosed = true;
    this.#standing.cancel();
    this.#jobs.close(closed());
    this.#publisher.close(closed());
    this.#connector.close();
  }

  #jobOf(receipt: PublishReceipt): Job {
    return { id: receipt.messageId, receipt, result: (options) => this.#jobs.result(receipt.messageId, options) };
  }

  #traceHeaders(): PublishOptions['headers'] {
    return this.#traces && isTracing() ? traceHeaders() : undefined;
  }

  #checkOpen(): void {
    if (this.#isClosed) {
      throw closed();
    }
  }

  #publish(topic: string, payload: Payload, options: PublishOptions, defaultType?: string): Promise<PublishReceipt> {
    try {
      this.#checkOpen();
      const trace = this.#traceHeaders();
      if (options === NO_OPTIONS && trace === undefined) {
        return this.#publisher.publishPlain(topic, payload, this.#timeoutMs);
      }
      const request = toRequest(topic, payload, options);
      if (trace !== undefined) {
        request.headers = { ...trace, ...request.headers };
      }
      if (defaultType !== undefined) {
        request.contentType ??= defaultType;
      }
      return this.#publisher.publish(request, options.resend ?? false, this.#timeoutMs);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  async #respond(filters: Filters, responder: Responder, options: SubscribeOptions, type: string): Promise<Subscription> {
    const subscription = await this.subscribe(filters, options);
    subscription.serve(replying(responder, type, this.publish.bind(this)), true);
    return subscription;
  }

  /** Begins a subscription, which is in the set until it has ended and its handlers have finished. */
  #open(filters: readonly string[], options: SubscribeOptions, open: Set<Subscription>): Promise<Subscription> {
    return new Promise((resolve, reject) => {
      const lifecycle: SubscriptionLifecycle = {
        onOpened: () => {
          clearTimeout(timer);
          resolve(subscription);
        },
        onEnded: (error) => {
          clearTimeout(timer);
          reject(error ?? closed());
          void subscription.closeBy(deadlineOf({})).then(() => open.delete(subscription));
        },
      };
      const subscription = new Subscription(this.#connector, this.#credentials.canChange, filters, options, lifecycle, this.#traces);
      const limitMs = this.#timeoutMs + (options.awaitInterestMs ?? 0);
      const timer = after(limitMs, () => {
        reject(this.#connector.unavailable(`the subscription did not begin within ${limitMs} ms`));
        void subscription.close();
      });
      open.add(subscription);
    });
  }

  #onDisconnected(address: string, reason: Error, isNotable: boolean): void {
    if (isNotable) {
      const text = `no connection to the daemon at ${address}, trying again: ${reason.message}`;
      emitOrWarn(this, 'disconnect', { address, reason }, text);
    } else {
      emit(this, 'disconnect', { address, reason });
    }
  }
}

function closed(): NexusdError {
  return new NexusdError('CLOSED', 'the client is closed');
}
