import { type Int64, isZero } from './int64.js';

/**
 * The point from which any node of the mesh resumes a subscription: the last position that a daemon has sent, and the highest number of
 * each source since then.
 */
export class MeshPosition {
  readonly #highest = new Map<string, Int64>();
  #token = '';

  get token(): string {
    return this.#token;
  }

  get sequences(): Record<string, Int64> {
    return Object.fromEntries(this.#highest);
  }

  /** Sets the position, which covers all messages so far; empty for none. */
  moveTo(token: string): void {
    this.#token = token;
    this.#highest.clear();
  }

  /** Notes a live or replayed message that needs no acknowledgement. */
  reach(source: string, sequence: Int64): void {
    if (this.#token !== '' && !isZero(sequence)) {
      const highest = this.#highest.get(source);
      if (highest === undefined || isAbove(sequence, highest)) {
        this.#highest.set(source, sequence);
      }
    }
  }
}

function isAbove(a: Int64, b: Int64): boolean {
  return a.high === b.high ? a.low >>> 0 > b.low >>> 0 : a.high >>> 0 > b.high >>> 0;
}
