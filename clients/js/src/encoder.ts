import { sidecar } from './rpc.js';

/** A message as an element of a `PublishBatch`. Joined elements are a batch. */
export interface Element {
  readonly block: Buffer;
  readonly start: number;
  readonly end: number;
}

const BLOCK_BYTES = 64 * 1024;

/** A tag and the longest varint of a size. */
const MAX_HEAD_BYTES = 6;

/** The limits for the topics that are kept encoded. */
const MAX_TOPICS = 4096;
const MAX_TOPIC_BYTES = 256;

const REQUESTS_TAG = 0x0a;
const PAYLOAD_TAG = 0x12;

/** Encodes messages one after the other into shared blocks. The generated code would take several times as long. */
export class Encoder {
  #block = Buffer.alloc(0);
  #used = 0;
  readonly #topicFields = new Map<string, Uint8Array>();

  /** Whether this is the topic of a recent plain message. */
  knows(topic: string): boolean {
    return this.#topicFields.has(topic);
  }

  /** Encodes a message without options. */
  plain(topic: string, payload: Uint8Array | string): Element {
    const topicField = this.#topicFields.get(topic) ?? this.#encodeTopic(topic);
    const isText = typeof payload === 'string';
    const length = isText ? Buffer.byteLength(payload) : payload.length;
    const start = this.#begin(topicField.length + headBytes(length) + length);
    this.#append(topicField);
    this.#head(PAYLOAD_TAG, length);
    if (isText) {
      this.#used += this.#block.write(payload, this.#used, length);
    } else {
      this.#append(payload);
    }
    return { block: this.#block, start, end: this.#used };
  }

  request(request: sidecar.IPublishRequest): Element {
    const body = sidecar.PublishRequest.encode(request).finish();
    const start = this.#begin(body.length);
    this.#append(body);
    return { block: this.#block, start, end: this.#used };
  }

  #encodeTopic(topic: string): Uint8Array {
    const field = sidecar.PublishRequest.encode({ topic }).finish();
    if (this.#topicFields.size === MAX_TOPICS) {
      this.#topicFields.clear();
    }
    if (field.length <= MAX_TOPIC_BYTES) {
      this.#topicFields.set(topic, field);
    }
    return field;
  }

  #begin(size: number): number {
    if (this.#used + MAX_HEAD_BYTES + size > this.#block.length) {
      this.#block = Buffer.allocUnsafeSlow(size > BLOCK_BYTES / 4 ? MAX_HEAD_BYTES + size : BLOCK_BYTES);
      this.#used = 0;
    }
    const start = this.#used;
    this.#head(REQUESTS_TAG, size);
    return start;
  }

  #head(tag: number, size: number): void {
    this.#block[this.#used++] = tag;
    for (; size >= 0x80; size >>>= 7) {
      this.#block[this.#used++] = size | 0x80;
    }
    this.#block[this.#used++] = size;
  }

  #append(bytes: Uint8Array): void {
    if (bytes.length > 0) {
      this.#block.set(bytes, this.#used);
      this.#used += bytes.length;
    }
  }
}

function headBytes(size: number): number {
  return 1 + Math.ceil((32 - Math.clz32(size | 1)) / 7);
}

/** Returns the batch of these messages. Neighbours in a block are copied together. */
export function joined(messages: readonly { readonly element: Element }[]): Buffer {
  const parts: Buffer[] = [];
  let from = -1;
  messages.forEach(({ element: { block, start, end } }, index) => {
    from = from < 0 ? start : from;
    const next = messages[index + 1]?.element;
    if (next?.block !== block || next.start !== end) {
      parts.push(block.subarray(from, end));
      from = -1;
    }
  });
  return parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);
}
