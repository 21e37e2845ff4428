import { setTimeout as sleep } from 'node:timers/promises';
import { type Backoff, limitsAfter, redialDelayMs } from './backoff.js';
import type { Credentials } from './credentials.js';
import { NexusdError } from './errors.js';
import type { ConnectionState } from './client.js';
import { Link } from './link.js';

/** Is notified of connections. */
export interface ConnectionListener {
  onConnected(address: string): void;
  /** `isNotable` is true at most once for each outage. */
  onDisconnected(address: string, reason: Error, isNotable: boolean): void;
}

/** A shorter outage is the ordinary effect of a rollout. */
const QUIET_OUTAGE_MS = 2000;

export interface ConnectorOptions {
  readonly addresses: readonly string[];
  readonly backoff: Backoff;
  readonly connectTimeoutMs: number;
}

/** The connection of a client. It dials the addresses of its list in turn, until a daemon answers or no call waits. */
export class Connector {
  readonly #aborted = new AbortController();
  #link: Promise<Link> | undefined;
  #established: Link | undefined;
  /** Those of the callers that wait for a connection. */
  #needs: (() => boolean)[] = [];
  #next = 0;
  #lastFailure = '';
  #failures = 0;
  #firstFailureMs = 0;
  #wasServed = false;
  #isNoted = false;
  #isWatched = false;

  constructor(
    private readonly options: ConnectorOptions,
    readonly credentials: Credentials,
    private readonly listener: ConnectionListener,
  ) {}

  get isConnected(): boolean {
    return this.#established !== undefined;
  }

  /** Without a connection, it also begins an attempt. */
  state(): ConnectionState {
    const { addresses } = this.options;
    const address = addresses[this.#next % addresses.length] as string;
    if (this.#aborted.signal.aborted) {
      return { isConnected: false, address, reason: 'the client is closed' };
    }
    this.#isWatched = true;
    if (this.#established !== undefined) {
      return { isConnected: true, address: this.#established.address, reason: '' };
    }
    if (this.#link === undefined) {
      const lastFailures = this.#failures + addresses.length;
      this.link(() => this.#failures < lastFailures).catch(() => {});
    }
    return { isConnected: false, address, reason: this.#lastFailure || 'not connected yet' };
  }

  /** Returns the error for something that did not happen in time, with the state of the connection. */
  unavailable(what: string): NexusdError {
    const address = this.#established?.address ?? this.options.addresses[0];
    const why = this.#failures > 0 ? this.#lastFailure : `the daemon at ${address} does not answer`;
    return new NexusdError('UNAVAILABLE', `${what}; ${why}`);
  }

  /** Returns the connection, as soon as there is one. Fails when the client is closed, or when no caller needs it any more. */
  link(isNeeded: () => boolean): Promise<Link> {
    if (this.#established === undefined) {
      this.#needs.push(isNeeded);
    }
    this.#link ??= this.#dial();
    return this.#link;
  }

  /** Notes that a daemon serves calls; only this ends the backoff, because a daemon that stops or starts accepts connections too. */
  confirm(link: Link): void {
    if (link === this.#established) {
      this.#failures = 0;
      this.#wasServed = true;
      this.#isNoted = false;
    }
  }

  /** Replaces a connection for new calls. Open ones are not disturbed. */
  retire(link: Link, reason: Error): void {
    if (link !== this.#established) {
      return;
    }
    this.#established = undefined;
    this.#link = undefined;
    link.retire();
    this.#failed(link.address, reason);
  }

  /** Ends dialing, and all connections with their calls. */
  close(): void {
    this.#aborted.abort();
  }

  async #dial(): Promise<Link> {
    const { addresses, backoff, connectTimeoutMs } = this.options;
    for (;;) {
      const limits = limitsAfter(performance.now() - this.#firstFailureMs, backoff);
      const delayMs = redialDelayMs(this.#failures, addresses.length, limits);
      if (delayMs > 0) {
        await sleep(delayMs, undefined, { signal: this.#aborted.signal }).catch(() => {});
      }
      if (this.#aborted.signal.aborted) {
        throw new NexusdError('CLOSED', 'the client is closed');
      }
      const address = addresses[this.#next % addresses.length] as string;
      try {
        const link = await Link.open(address, this.credentials, connectTimeoutMs, this.#aborted.signal);
        if (!this.#aborted.signal.aborted) {
          return this.#establish(link);
        }
        link.retire();
      } catch (reason) {
        this.#failed(address, reason as Error);
      }
      // Dialing would keep the process alive after its last call has failed.
      this.#needs = this.#needs.filter((isNeeded) => isNeeded());
      if (this.#needs.length === 0) {
        this.#link = undefined;
        throw this.unavailable('no call waits any more');
      }
    }
  }

  #establish(link: Link): Link {
    this.#established = link;
    this.#needs = [];
    link.onLost(
      () => this.#isWatched,
      (reason) => this.retire(link, new NexusdError('UNAVAILABLE', reason)),
    );
    this.listener.onConnected(link.address);
    return link;
  }

  #failed(address: string, reason: Error): void {
    this.#next++;
    this.#lastFailure = `no connection to ${address}: ${reason.message}`;
    if (this.#failures++ === 0) {
      this.#firstFailureMs = performance.now();
    }
    if (!this.#aborted.signal.aborted) {
      const isNotable = !this.#isNoted && (!this.#wasServed || performance.now() - this.#firstFailureMs >= QUIET_OUTAGE_MS);
      this.#isNoted ||= isNotable;
      this.listener.onDisconnected(address, reason, isNotable);
    }
  }
}

/** The address of a client whose options name none. */
export function defaultAddress(environment: NodeJS.ProcessEnv): string {
  return environment.NEXUSD_ADDRESS?.trim() || 'localhost:5672';
}
