import { randomUUID } from 'node:crypto';
import { EventEmitter } from 'node:events';
import { hostname } from 'node:os';

import * as checks from './checks.js';
import { NexusdError } from './errors.js';
import { type Payload, toRequest } from './publish.js';
import { sidecar } from './rpc.js';
import type { StandingCall, StandingCalls } from './standing.js';
import { emitOrWarn } from './warnings.js';

/** The properties of a present value. */
export interface PresenceOptions {
  readonly contentType?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface AnnounceOptions extends PresenceOptions {
  /** A name for the application. Watchers and operators see it with the name of the host. */
  readonly clientId?: string;
}

/** The events of a present value. Without a listener for `failure`, that event causes a warning of the process. */
export interface PresenceEvents {
  /** The daemon has refused the value for good, after a reconnect or a change of rights. */
  failure: [NexusdError];
}

const VALUE_RULES = { contentType: checks.text, headers: checks.textsByName };
const checkUpdate = checks.options<PresenceOptions>(VALUE_RULES);
const checkAnnounce = checks.options<AnnounceOptions>({ ...VALUE_RULES, clientId: checks.text });

/** A retained message that lasts as long as its client is connected. It is no lock: several clients can hold one topic, and the newest value wins. */
export class Presence extends EventEmitter<PresenceEvents> {
  readonly #calls: StandingCalls;
  readonly #identity: sidecar.IAnnounceRequest;
  #held: StandingCall | undefined;
  #hasEnded = false;
  #lastChange: Promise<unknown> = Promise.resolve();

  private constructor(
    calls: StandingCalls,
    readonly topic: string,
    clientId: string,
  ) {
    super();
    this.#calls = calls;
    this.#identity = { topic, holder: `${clientId}@${hostname()}`, holderId: randomUUID() };
  }

  /** @internal */
  static async announce(calls: StandingCalls, topic: string, payload: Payload, options: AnnounceOptions): Promise<Presence> {
    checkAnnounce('the options of announce', options);
    const presence = new Presence(calls, topic, options.clientId ?? 'node');
    await presence.#set(payload, options);
    return presence;
  }

  /** Replaces the value. Changes take effect in the order of the calls. After a failure the earlier value stays. */
  async update(payload: Payload, options: PresenceOptions = {}): Promise<void> {
    checkUpdate('the options of update', options);
    await this.#set(payload, options);
  }

  /** Withdraws the value. Without a connection it returns at once, and the value ends by itself. */
  withdraw(): Promise<void> {
    return this.#inTurn(async () => {
      if (!this.#hasEnded && this.#calls.connector.isConnected) {
        this.#held?.suspend();
        // The end of the call withdraws the value too, only without a confirmation.
        await this.#calls.ask('Announce', sidecar.AnnounceRequest.encode(this.#identity).finish()).catch(() => {});
      }
      this.#hasEnded = true;
      this.#held?.cancel();
    });
  }

  #set(payload: Payload, { contentType, headers }: PresenceOptions): Promise<void> {
    const bytes = toRequest(this.topic, payload, {}).payload;
    if (!bytes?.length) {
      throw new NexusdError('INVALID_ARGUMENT', 'the payload is empty; a present value needs a payload');
    }
    const value = { ...this.#identity, payload: bytes, contentType: contentType ?? '', headers: { ...headers } };
    const request = sidecar.AnnounceRequest.encode(value).finish();
    return this.#inTurn(() => this.#replace(request));
  }

  #inTurn(change: () => Promise<void>): Promise<void> {
    const result = this.#lastChange.then(change);
    this.#lastChange = result.catch(() => {});
    return result;
  }

  /** The earlier call stays open until the daemon has the new value, so watchers see no departure. */
  async #replace(request: Uint8Array): Promise<void> {
    const earlier = this.#held;
    if (this.#hasEnded || earlier?.isCancelled) {
      throw new NexusdError('CLOSED', 'the presence has ended');
    }
    const call = this.#calls.start('Announce', request);
    earlier?.suspend();
    try {
      await call.answered;
    } catch (error) {
      earlier?.resume();
      throw error;
    }
    this.#held = call;
    earlier?.cancel();
    void call.ended.then((error) => {
      this.#hasEnded ||= call === this.#held;
      if (error !== undefined && call === this.#held) {
        emitOrWarn(this, 'failure', error, `the present value of ${this.topic} has ended: ${error.message}`);
      }
    });
  }
}
