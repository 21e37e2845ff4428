import { randomUUID } from 'node:crypto';
import type { Metadata, StatusObject } from '@grpc/grpc-js';
import type { Credentials } from './credentials.js';
import { isPassing, textOf } from './errors.js';
import { type Question, renewToken } from './rpc.js';

const CHECK_MS = 1000;
const CALL_MS = 15_000;
const MAX_STREAMS = 1000;

/** Gives the open streams of one connection each new token of the token file. */
export class Renewal {
  /** The header `authorization` of each stream, by its id. */
  readonly #streams = new Map<string, string>();
  #isScheduled = false;
  #attempts = { token: '', failures: 0, checksToSkip: 0, nextPause: 0 };

  constructor(
    private readonly credentials: Credentials,
    private readonly ask: <T>(question: Question<T>) => Promise<T>,
  ) {}

  /** Names a new stream in its metadata. Returns the function to call at its end. */
  add(metadata: Metadata): () => void {
    const id = randomUUID();
    metadata.set('nexusd-stream-id', id);
    this.#streams.set(id, tokenOf(metadata));
    this.#schedule();
    return () => void this.#streams.delete(id);
  }

  #schedule(): void {
    if (this.#streams.size > 0 && !this.#isScheduled) {
      this.#isScheduled = true;
      setTimeout(() => void this.#check(), CHECK_MS).unref();
    }
  }

  async #check(): Promise<void> {
    try {
      await this.#renew(tokenOf(await this.credentials.ofCall()));
    } catch (error) {
      const ended = error as StatusObject;
      this.#onFailure(textOf(error), typeof ended.code === 'number' && !isPassing(ended));
    }
    this.#isScheduled = false;
    this.#schedule();
  }

  async #renew(token: string): Promise<void> {
    if (token !== this.#attempts.token) {
      this.#attempts = { token, failures: 0, checksToSkip: 0, nextPause: 0 };
    }
    const streamIds = [...this.#streams.keys()].filter((id) => this.#streams.get(id) !== token).slice(0, MAX_STREAMS);
    if (streamIds.length === 0 || this.#attempts.checksToSkip-- > 0) {
      return;
    }
    const { notRenewed } = await this.ask(renewToken({ streamIds }, CALL_MS));
    streamIds.filter((id) => this.#streams.has(id) && !notRenewed.includes(id)).forEach((id) => this.#streams.set(id, token));
    if (notRenewed.length > 0) {
      this.#onFailure('the daemon has not found them; is the new token for the same principal?', true);
    }
  }

  #onFailure(reason: string, isRefused: boolean): void {
    const attempts = this.#attempts;
    if (isRefused) {
      // A daemon closes a connection after 100 invalid credentials.
      attempts.checksToSkip = attempts.nextPause;
      attempts.nextPause = 2 * attempts.nextPause + 1;
    }
    // The first attempt may have met a stream that was just beginning or ending.
    if (++attempts.failures === 2 && this.#streams.size > 0) {
      process.emitWarning(`open streams keep their previous token: ${reason}`, { type: 'NexusdWarning', code: 'NEXUSD_TOKEN' });
    }
  }
}

function tokenOf(metadata: Metadata): string {
  return String(metadata.get('authorization')[0]);
}
