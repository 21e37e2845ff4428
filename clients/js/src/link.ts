import { Client, connectivityState, type Metadata, type StatusObject } from '@grpc/grpc-js';
import type { Credentials } from './credentials.js';
import { NexusdError } from './errors.js';
import { HEARTBEATS_HEADER, HEARTBEAT_INTERVAL_MS, StreamWatch, type WatchedStream } from './heartbeats.js';
import { Liveness } from './liveness.js';
import { Renewal } from './renewal.js';
import { type Question, askNode, checkHealth } from './rpc.js';

/** The part of a call that a link needs to know when it ends. */
interface Call {
  cancel(): void;
  on(event: 'status', listener: (ended: StatusObject) => void): unknown;
  on(event: 'error', listener: () => void): unknown;
}

/** The longest time that a timer of Node.js can measure. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** The bytes that a daemon sends on a stream before the application has read them. The default of 64 KiB is too little on a busy host. */
const WINDOW_BYTES = 512 * 1024;

/**
 * One connection to a daemon. It never reconnects by itself. After it was retired no new calls are made on it, and it is closed when the
 * last open one has ended: a daemon that stops still delivers what it has queued.
 */
export class Link {
  readonly #calls = new Set<Call>();
  readonly #liveness = new Liveness();
  readonly #renewal: Renewal | undefined;
  readonly #streams = new StreamWatch(() => this.ask(askNode));
  #streamChecks: NodeJS.Timeout | undefined;
  #reportLoss: (reason: string) => unknown = () => {};
  #isRetired = false;

  private constructor(
    readonly address: string,
    private readonly client: Client,
    readonly credentials: Credentials,
    private readonly closing: AbortSignal,
  ) {
    this.#renewal = credentials.canChange ? new Renewal(credentials, (question) => this.ask(question)) : undefined;
    closing.addEventListener('abort', this.#cancel);
  }

  /** Connects to a daemon, or fails with the reason. The signal ends the attempt, or later the connection with all its calls. */
  static async open(address: string, credentials: Credentials, timeoutMs: number, closing: AbortSignal): Promise<Link> {
    const [channelCredentials, security] = await credentials.ofChannel(address);
    const client = new Client(address, channelCredentials, {
      // A new connection does not wait for the backoff of an earlier one, and the daemon is not behind a proxy.
      'grpc.use_local_subchannel_pool': 1,
      'grpc.enable_http_proxy': 0,
      'grpc.client_idle_timeout_ms': MAX_TIMER_MS,
      'grpc-node.flow_control_window': WINDOW_BYTES,
      // The daemon limits the size of messages.
      'grpc.max_receive_message_length': -1,
      ...security,
    });
    const link = new Link(address, client, credentials, closing);
    try {
      closing.throwIfAborted();
      await link.#liveness.observe(() => connected(client, Date.now() + timeoutMs));
      return link;
    } catch (error) {
      link.retire();
      throw error;
    }
  }

  get isRetired(): boolean {
    return this.#isRetired;
  }

  /** Makes a call that stays open. */
  async call<T extends Call & WatchedStream>(begin: (client: Client, metadata: Metadata) => T): Promise<T> {
    const metadata = await this.credentials.ofCall();
    if (this.#isRetired) {
      throw new NexusdError('UNAVAILABLE', `the connection to ${this.address} is closed`);
    }
    metadata.set(HEARTBEATS_HEADER, '1');
    const forget = this.#renewal?.add(metadata);
    const call = this.#track(begin(this.client, metadata));
    this.#streamChecks ??= setInterval(() => void this.#streams.check(), HEARTBEAT_INTERVAL_MS).unref();
    this.#streams.add(call, () => {
      this.#reportLoss('the daemon behind the proxy does not answer');
      call.cancel();
    });
    call.on('status', () => {
      this.#streams.delete(call);
      forget?.();
    });
    return call;
  }

  /** Makes a call with one response. */
  async ask<T>(question: Question<T>): Promise<T> {
    const metadata = await this.credentials.ofCall();
    this.closing.throwIfAborted();
    return new Promise((resolve, reject) => {
      this.#track(question(this.client, metadata, (error, answer) => (error ? reject(error) : resolve(answer as T))));
    });
  }

  /**
   * Calls the listener once when the connection is lost.
   *
   * @param isWatched whether a silent daemon matters also while no call is open
   */
  onLost(isWatched: () => boolean, listener: (reason: string) => void): void {
    const report = (reason: string): unknown => this.#isRetired || listener(reason);
    this.#reportLoss = report;
    this.client.getChannel().watchConnectivityState(connectivityState.READY, Infinity, () => report('the connection was closed'));
    this.#liveness.start(
      () => this.#calls.size > 0 || isWatched(),
      () => this.ask(checkHealth),
      () => {
        report('the daemon does not answer');
        this.#cancel();
      },
    );
  }

  retire(): void {
    this.#isRetired = true;
    this.#closeIfUnused();
  }

  readonly #cancel = (): void => {
    this.#calls.forEach((call) => call.cancel());
    this.retire();
  };

  #track<T extends Call>(call: T): T {
    this.#calls.add(call);
    // Without a listener an error would end the process. The status says the same.
    call.on('error', () => {});
    call.on('status', () => {
      this.#calls.delete(call);
      this.#closeIfUnused();
    });
    return call;
  }

  #closeIfUnused(): void {
    if (this.#isRetired && this.#calls.size === 0) {
      this.closing.removeEventListener('abort', this.#cancel);
      this.#liveness.stop();
      clearInterval(this.#streamChecks);
      this.client.close();
    }
  }
}

/** Waits for a connection. Unlike {@link Client.waitForReady} it fails at once when the daemon cannot be reached. */
function connected(client: Client, deadline: number): Promise<void> {
  const channel = client.getChannel();
  return new Promise((resolve, reject) => {
    const check = (timedOut?: Error): void => {
      const state = channel.getConnectivityState(true);
      if (state === connectivityState.READY) {
        resolve();
      } else if (timedOut !== undefined) {
        reject(new NexusdError('DEADLINE_EXCEEDED', 'the daemon does not answer'));
      } else if (state === connectivityState.TRANSIENT_FAILURE || state === connectivityState.SHUTDOWN) {
        reasonOf(client).then(reject, reject);
      } else {
        channel.watchConnectivityState(state, deadline, check);
      }
    };
    check();
  });
}

/** Determines why a channel is not connected; only the failure of a call states the reason. */
function reasonOf(client: Client): Promise<Error> {
  const empty = Buffer.alloc(0);
  return new Promise((resolve) => {
    client.makeUnaryRequest(
      '/grpc.health.v1.Health/Check',
      () => empty,
      () => empty,
      empty,
      (error) => resolve(error === null ? new NexusdError('UNAVAILABLE', 'no connection') : NexusdError.ofStatus(error)),
    );
  });
}
