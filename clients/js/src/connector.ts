import { setTimeout as sleep } from 'node:timers/promises';
import { type Backoff, limitsAfter, redialDelayMs } from './backoff.js';
import type { Credentials } from './credentials.js';
import { NexusdError } from './errors.js';
import { Link } from './link.js';

/** Is notified of connections. */
export interface ConnectionListener {
  onConnected(address: string): void;
  onDisconnected(address: string, reason: Error): void;
}

export interface ConnectorOptions {
  readonly addresses: readonly string[];
  readonly backoff: Backoff;
  readonly connectTimeoutMs: number;
}

/** The connection of a client. It dials the addresses of its list in turn, for ever, until a daemon answers. */
export class Connector {
  readonly #aborted = new AbortController();
  #link: Promise<Link> | undefined;
  #established: Link | undefined;
  #next = 0;
  #failures = 0;
  #firstFailureMs = 0;

  constructor(
    private readonly options: ConnectorOptions,
    private readonly credentials: Credentials,
    private readonly listener: ConnectionListener,
  ) {}

  /** Returns the connection, as soon as there is one. Fails only when the client is closed. */
  link(): Promise<Link> {
    this.#link ??= this.#dial();
    return this.#link;
  }

  /** Notes that a daemon serves calls; only this ends the backoff, because a daemon that stops or starts accepts connections too. */
  confirm(link: Link): void {
    if (link === this.#established) {
      this.#failures = 0;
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

  /** Ends dialing. Open calls are not disturbed. */
  close(): void {
    this.#aborted.abort();
    this.#established?.retire();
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
        const link = await Link.open(address, this.credentials, connectTimeoutMs);
        if (!this.#aborted.signal.aborted) {
          return this.#establish(link);
        }
        link.retire();
      } catch (reason) {
        this.#failed(address, reason as Error);
      }
    }
  }

  #establish(link: Link): Link {
    this.#established = link;
    link.onLost(() => this.retire(link, new NexusdError('UNAVAILABLE', 'the connection was closed')));
    this.listener.onConnected(link.address);
    return link;
  }

  #failed(address: string, reason: Error): void {
    this.#next++;
    if (this.#failures++ === 0) {
      this.#firstFailureMs = performance.now();
    }
    if (!this.#aborted.signal.aborted) {
      this.listener.onDisconnected(address, reason);
    }
  }
}
