/** The ids of the last messages, by which repeated messages are recognized. */
export class SeenMessages {
  /** The oldest first. */
  readonly #ids = new Set<string>();
  /** Kept, since a new iterator would pass all deleted entries again. Created with the first eviction. */
  #oldest: Iterator<string> | undefined;

  constructor(private readonly limit: number) {}

  has(messageId: string): boolean {
    return this.#ids.has(messageId);
  }

  add(messageId: string): void {
    this.#ids.add(messageId);
    if (this.#ids.size > this.limit) {
      this.#oldest ??= this.#ids.keys();
      this.#ids.delete(this.#oldest.next().value as string);
    }
  }
}
