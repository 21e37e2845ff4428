const SAMPLES = 32;
const AHEAD_MS = 20;
/** Less than what stops the reading of a stream: deliveries that are not read cannot be released. */
const MAX_MESSAGES = 255;
const MAX_BYTES = 512 * 1024;

/** The number of deliveries that handlers will start soon, according to the last ones. */
export class Prefetch {
  #samples = 0;
  #totalMs = 0;
  #totalBytes = 0;
  #messages = 0;

  get messages(): number {
    return this.#messages;
  }

  /** Notes a finished handler. The number changes only by a factor of 2 or more, so that few changes are sent. */
  finished(durationMs: number, bytes: number, concurrency: number): void {
    this.#totalMs += durationMs;
    this.#totalBytes += bytes;
    if (++this.#samples === SAMPLES) {
      const byTime = (AHEAD_MS * SAMPLES * concurrency) / this.#totalMs;
      const wanted = Math.floor(Math.min(MAX_MESSAGES, byTime, (MAX_BYTES * SAMPLES) / this.#totalBytes));
      this.#restartAt(wanted >= 2 * this.#messages || 2 * wanted <= this.#messages ? wanted : this.#messages);
    }
  }

  /** Takes nothing in advance until handlers are measured again. */
  reset(): void {
    this.#restartAt(0);
  }

  #restartAt(messages: number): void {
    this.#messages = messages;
    this.#samples = 0;
    this.#totalMs = 0;
    this.#totalBytes = 0;
  }
}
