import type { BatchedMessage } from './batched-message.js';

/** The place of one id: its length, and its bytes. A longer id is not kept. */
const SLOT_BYTES = 48;

/** The ids of the last messages as bytes. They are wanted only after an interruption, and making a string of each would be slow. */
export class RecentIds {
  #slots: Buffer | undefined;
  #added = 0;

  constructor(private readonly limit: number) {}

  add({ bytes, idStart, idEnd }: BatchedMessage): void {
    if (idEnd - idStart < SLOT_BYTES) {
      const slots = (this.#slots ??= Buffer.allocUnsafeSlow(this.limit * SLOT_BYTES));
      let to = (this.#added++ % this.limit) * SLOT_BYTES;
      slots[to++] = idEnd - idStart;
      for (let from = idStart; from < idEnd; ) {
        slots[to++] = bytes[from++] as number;
      }
    }
  }

  /** Removes and returns the ids, the oldest first. */
  take(): string[] {
    const ids: string[] = [];
    for (let index = Math.max(0, this.#added - this.limit); this.#slots !== undefined && index < this.#added; index++) {
      const at = (index % this.limit) * SLOT_BYTES + 1;
      ids.push(this.#slots.toString('utf8', at, at + (this.#slots[at - 1] as number)));
    }
    this.#added = 0;
    return ids;
  }
}
