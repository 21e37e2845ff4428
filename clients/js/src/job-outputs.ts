// The results and the progress that a worker sends about tracked jobs.
import { isUint8Array } from 'node:util/types';
import * as checks from './checks.js';
import { NexusdError, textOf } from './errors.js';
import type { Int64 } from './int64.js';
import { JSON_TYPE, toJson } from './publish.js';

const MAX_RESULT_BYTES = 65_536;
const MAX_PROGRESS_BYTES = 1024;
const MAX_TYPE_LENGTH = 256;
const PROGRESS_INTERVAL_MS = 100;

/** Half of what the daemon takes in a request. */
const REQUEST_BYTES = 512 * 1024;
/** An upper bound for the tags, lengths and ids of one result. */
const FRAME_BYTES = 40;

const REMEMBERED_RESULTS = 16_384;
const REMEMBERED_BYTES = 16 * 1024 * 1024;

/** @internal */
export interface Output {
  readonly payload: Buffer;
  readonly contentType: string;
}

function isPayload(value: unknown): value is Uint8Array | string {
  return typeof value === 'string' || isUint8Array(value);
}

/** @internal */
export function encodeResult(value: unknown, contentType: string): Output {
  if (!isPayload(value)) {
    throw checks.invalid('the result', value, 'a string, a Buffer or a Uint8Array; encode other values, for example with JSON.stringify');
  }
  checks.text('the content type of the result', contentType);
  if (contentType.length > MAX_TYPE_LENGTH) {
    throw new NexusdError('INVALID_ARGUMENT', `the content type has ${contentType.length} characters; the limit is ${MAX_TYPE_LENGTH}`);
  }
  const payload = Buffer.from(value);
  if (payload.length > MAX_RESULT_BYTES) {
    const remedy = 'store it elsewhere, and return its address';
    throw new NexusdError('INVALID_ARGUMENT', `the result has ${payload.length} bytes; the limit is ${MAX_RESULT_BYTES}; ${remedy}`);
  }
  return { payload, contentType };
}

/** Returns requests that each acknowledge some deliveries, and have the results of just these. @internal */
export function acknowledgementsOf(results: readonly (Output & { readonly deliveryId: Int64 })[]): object[] {
  const batches: (typeof results)[number][][] = [];
  let bytes = Infinity;
  for (const result of results) {
    if (bytes >= REQUEST_BYTES) {
      batches.push([]);
      bytes = 0;
    }
    batches.at(-1)?.push(result);
    bytes += result.payload.length + Buffer.byteLength(result.contentType) + FRAME_BYTES;
  }
  return batches.map((batch) => ({ deliveryIds: batch.map(({ deliveryId }) => deliveryId), results: batch }));
}

/** The progress of one job. The first value leaves at once, and then the latest one of each interval. @internal */
export class Progress {
  #latest: Output | undefined;
  #sentMs = -Infinity;
  #timer: NodeJS.Timeout | undefined;
  #hasWarned = false;

  constructor(
    private readonly id: string,
    private readonly write: (progress: Output) => void,
  ) {}

  set(value: unknown): void {
    try {
      const output = isPayload(value) ? { payload: Buffer.from(value), contentType: '' } : { payload: Buffer.from(toJson(value)), contentType: JSON_TYPE };
      if (output.payload.length > MAX_PROGRESS_BYTES) {
        throw new RangeError(`it has ${output.payload.length} bytes; the limit is ${MAX_PROGRESS_BYTES}; send less`);
      }
      this.#latest = output;
    } catch (error) {
      if (!this.#hasWarned) {
        this.#hasWarned = true;
        process.emitWarning(`a progress of job ${this.id} is dropped: ${textOf(error)}`, { type: 'NexusdWarning', code: 'NEXUSD_PROGRESS' });
      }
      return;
    }
    const waitMs = this.#sentMs + PROGRESS_INTERVAL_MS - performance.now();
    if (waitMs > 0) {
      this.#timer ??= setTimeout(() => this.send(), waitMs).unref();
    } else {
      this.send();
    }
  }

  send(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#latest !== undefined) {
      this.#sentMs = performance.now();
      this.write(this.#latest);
    }
  }
}

/** The results of the last acknowledged jobs, for those that come again. A job whose result is forgotten runs again. @internal */
export class RecentResults {
  readonly #byId = new Map<string, Output>();
  /** It goes on where it was, while a new iterator would pass all deleted entries again. */
  readonly #oldest = this.#byId.entries();
  #bytes = 0;

  get(id: string): Output | undefined {
    return this.#byId.size === 0 ? undefined : this.#byId.get(id);
  }

  add(id: string, result: Output): void {
    if (this.#byId.has(id)) {
      return;
    }
    this.#byId.set(id, result);
    this.#bytes += result.payload.length;
    while (this.#bytes > REMEMBERED_BYTES || this.#byId.size > REMEMBERED_RESULTS) {
      const [oldId, old] = this.#oldest.next().value as [string, Output];
      this.#byId.delete(oldId);
      this.#bytes -= old.payload.length;
    }
  }
}
