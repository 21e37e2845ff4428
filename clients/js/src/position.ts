import { type Int64, isZero } from './int64.js';

/** The largest number of topics in a request to resume a subscription. */
const MAX_TOPICS = 10_000;

/** The number of messages by which repeated ones are recognized. */
export const RECENT_MESSAGES = 4096;

/**
 * The number of messages that are requested again from another node. Messages of several publishers may have arrived there in another
 * order, so those before the last one may be missing here. It is less than what nodes keep of a topic.
 */
const OVERLAP = 500;

/**
 * The position of a subscription: the point from which it is resumed, and the messages that are not delivered again. Each node numbers the
 * messages of a topic on its own, so the numbers are valid only on the node that assigned them.
 */
export class Position {
  /** The ids of the last messages, the oldest first, and whether they came in the order of arrival. */
  readonly #recent = new Map<string, boolean>();
  /** Kept, since a new iterator would pass all deleted entries again. Created with the first eviction. */
  #oldest: Iterator<string> | undefined;
  #sequences = new Map<string, Int64>();
  #address = '';
  #lastMessageId = '';

  constructor(private readonly recentMessages = RECENT_MESSAGES) {}

  has(messageId: string): boolean {
    return this.#recent.has(messageId);
  }

  /**
   * Notes a message, and that the subscription has all that came before it.
   *
   * @param sequence its number on its topic; 0 if it has none, and so no position
   * @param isLive whether it came in the order of arrival; replayed messages come topic by topic
   */
  reach(messageId: string, topic: string, sequence: Int64, isLive: boolean): void {
    const isNumbered = !isZero(sequence);
    this.#remember(messageId, isNumbered && isLive);
    if (!isNumbered) {
      return;
    }
    if (isLive) {
      this.#lastMessageId = messageId;
    }
    this.#sequences.set(topic, sequence);
    if (this.#sequences.size > MAX_TOPICS) {
      this.#sequences.delete(this.#sequences.keys().next().value as string);
    }
  }

  /** Notes live messages whose numbers were not kept. */
  pass(messageIds: readonly string[]): void {
    for (const messageId of messageIds) {
      this.#remember(messageId, true);
      this.#lastMessageId = messageId;
    }
    if (messageIds.length > 0) {
      this.#sequences.clear();
    }
  }

  /** Returns the message after which the subscription continues on a node; empty if there is none. */
  lastMessageIdAt(address: string): string {
    if (address === this.#address) {
      return this.#lastMessageId;
    }
    const ordered = [...this.#recent].filter(([, isOrdered]) => isOrdered);
    return ordered.at(-OVERLAP)?.[0] ?? ordered[0]?.[0] ?? '';
  }

  /** Returns the last number of each topic, none if they come from another node. */
  sequencesAt(address: string): Record<string, Int64> {
    return address === this.#address ? Object.fromEntries(this.#sequences) : {};
  }

  /** Notes that the next numbers come from this address, and that earlier ones are of no use if its node has not continued them. */
  continueAt(address: string, isContinued: boolean): void {
    if (address !== this.#address || !isContinued) {
      this.#sequences = new Map();
    }
    this.#address = address;
  }

  #remember(messageId: string, isOrdered: boolean): void {
    this.#recent.set(messageId, isOrdered);
    if (this.#recent.size > this.recentMessages) {
      this.#oldest ??= this.#recent.keys();
      this.#recent.delete(this.#oldest.next().value as string);
    }
  }
}
