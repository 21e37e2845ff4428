import { Fifo } from './fifo.js';
import type { Message } from './message.js';

/** The number of messages at which the stream is not read any further. One batch may exceed it. */
const FULL_AT = 256;

/** The number of messages at which it is read again. */
const READ_AGAIN_AT = 64;

/** The size of large messages at which the stream is not read any further. */
const FULL_AT_BYTES = 4 * 1024 * 1024;

interface Reader {
  resolve(message: Message | undefined): void;
  reject(error: Error): void;
}

/**
 * The messages of a subscription that the application has not taken yet. It is small: what the application does not take waits in the
 * daemon, under the rules for slow subscribers.
 */
export class Inbox {
  readonly #messages = new Fifo<Message>();
  #readers: Reader[] = [];
  #addedBytes = 0;
  #isEnded = false;
  #error: Error | undefined;

  /**
   * An empty inbox.
   *
   * @param onFull is called with true when it is full, and with false when it has room again
   */
  constructor(private readonly onFull: (isFull: boolean) => void) {}

  get oldest(): Message | undefined {
    return this.#messages.peek();
  }

  add(message: Message): void {
    const reader = this.#readers.length > 0 ? this.#readers.shift() : undefined;
    if (reader !== undefined) {
      reader.resolve(message);
      return;
    }
    this.#messages.push(message);
    if (this.#messages.size === FULL_AT) {
      this.onFull(true);
    }
  }

  /** Notes the size of the messages that were added last. */
  weigh(bytes: number): void {
    this.#addedBytes = this.#messages.size === 0 ? 0 : this.#addedBytes + bytes;
    if (this.#addedBytes >= FULL_AT_BYTES) {
      this.onFull(true);
    }
  }

  /** Returns the next message if it is there. */
  poll(): Message | undefined {
    const message = this.#messages.shift();
    if (message !== undefined && (this.#messages.size === READ_AGAIN_AT || this.#messages.size === 0)) {
      this.#addedBytes = 0;
      this.onFull(false);
    }
    return message;
  }

  /** Returns the next message, or undefined when there will be none. Fails when the subscription has failed. */
  take(): Promise<Message | undefined> {
    const message = this.poll();
    if (message !== undefined) {
      return Promise.resolve(message);
    }
    if (this.#isEnded) {
      return this.#error === undefined ? Promise.resolve(undefined) : Promise.reject(this.#error);
    }
    return new Promise((resolve, reject) => this.#readers.push({ resolve, reject }));
  }

  /** Removes and returns some messages. */
  remove(isRemoved: (message: Message) => boolean): Message[] {
    const all = this.clear();
    this.#messages.putBack(all.filter((message) => !isRemoved(message)));
    return all.filter(isRemoved);
  }

  /** Removes and returns all messages. */
  clear(): Message[] {
    this.onFull(false);
    return this.#messages.clear();
  }

  /** Ends the inbox. Messages that are in it can still be taken. */
  end(error?: Error): void {
    if (!this.#isEnded) {
      this.#isEnded = true;
      this.#error = error;
      const readers = this.#readers.splice(0);
      readers.forEach((reader) => (error === undefined ? reader.resolve(undefined) : reader.reject(error)));
    }
  }
}
