/** The number of removed items at which their places are freed. */
const COMPACTED_AT = 1000;

/** A queue from which the first item is removed in constant time. */
export class Fifo<T> {
  #items: (T | undefined)[] = [];
  #first = 0;

  get size(): number {
    return this.#items.length - this.#first;
  }

  push(item: T): void {
    this.#items.push(item);
  }

  /** Returns the first item, undefined if there is none. */
  peek(): T | undefined {
    return this.#items[this.#first];
  }

  /** Removes and returns the first item, undefined if there is none. */
  shift(): T | undefined {
    const item = this.#items[this.#first];
    if (this.size > 0) {
      this.#items[this.#first++] = undefined;
      if (this.size === 0 || (this.#first >= COMPACTED_AT && this.#first * 2 > this.#items.length)) {
        this.#items = this.#items.slice(this.#first);
        this.#first = 0;
      }
    }
    return item;
  }

  /** Puts items before all others. */
  putBack(items: readonly T[]): void {
    this.#items = [...items, ...this.#items.slice(this.#first)];
    this.#first = 0;
  }

  /** Removes and returns all items. */
  clear(): T[] {
    const items = this.#items.slice(this.#first) as T[];
    this.#items = [];
    this.#first = 0;
    return items;
  }
}
