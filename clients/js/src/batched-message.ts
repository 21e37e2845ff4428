import { Fields } from './fields.js';
import { nexusd } from './generated/sidecar.js';
import type { Int64 } from './int64.js';

type Decoded = nexusd.sidecar.Message;

/** The last text of a field, which the next message of a batch probably has too. */
class Repeated {
  #start = 0;
  #length = 0;
  #text = '';

  constructor(private readonly bytes: Buffer) {}

  of({ start, end }: Fields): string {
    const { bytes } = this;
    let same = end - start === this.#length ? 0 : -1;
    while (same >= 0 && same < this.#length && bytes[start + same] === bytes[this.#start + same]) {
      same++;
    }
    if (same !== this.#length) {
      this.#start = start;
      this.#length = end - start;
      this.#text = bytes.toString('utf8', start, end);
    }
    return this.#text;
  }
}

/** A message of a batch. The fields that few applications read are decoded when they are wanted. */
export class BatchedMessage implements nexusd.sidecar.IMessage {
  topic = '';
  sourceNodeId = '';
  idStart = 0;
  idEnd = 0;
  #payloadStart = 0;
  #payloadEnd = 0;
  #sequenceStart = 0;
  #payload: Buffer | undefined;
  #decoded: Decoded | undefined;

  private constructor(
    readonly bytes: Buffer,
    private readonly start: number,
    private readonly end: number,
  ) {}

  /** Returns the messages of the `MessageBatch` that is the current value of a reader. */
  static allOf(bytes: Buffer, batch: Fields): BatchedMessage[] {
    const messages: BatchedMessage[] = [];
    const [topic, source] = [new Repeated(bytes), new Repeated(bytes)];
    const element = new Fields(bytes, batch.start, batch.end);
    const field = new Fields(bytes);
    while (element.next()) {
      if (element.number !== 1) {
        continue;
      }
      const message = new BatchedMessage(bytes, element.start, element.end);
      for (field.enter(element); field.next(); ) {
        if (field.number === 1) {
          message.idStart = field.start;
          message.idEnd = field.end;
        } else if (field.number === 2) {
          message.topic = topic.of(field);
        } else if (field.number === 3) {
          message.#payloadStart = field.start;
          message.#payloadEnd = field.end;
        } else if (field.number === 6) {
          message.sourceNodeId = source.of(field);
        } else if (field.number === 14) {
          message.#sequenceStart = field.start;
        }
      }
      messages.push(message);
    }
    return messages;
  }

  get messageId(): string {
    return this.bytes.toString('utf8', this.idStart, this.idEnd);
  }

  get payload(): Buffer {
    return (this.#payload ??= this.bytes.subarray(this.#payloadStart, this.#payloadEnd));
  }

  get sourceSequence(): Decoded['sourceSequence'] {
    const at = this.#sequenceStart;
    const halves: Int64 = { low: at && this.bytes.readInt32LE(at), high: at && this.bytes.readInt32LE(at + 4), unsigned: true };
    return halves as Decoded['sourceSequence'];
  }

  get contentType(): string {
    return this.#all.contentType;
  }

  get correlationId(): string {
    return this.#all.correlationId;
  }

  get headers(): Decoded['headers'] {
    return this.#all.headers;
  }

  get timestampMs(): Decoded['timestampMs'] {
    return this.#all.timestampMs;
  }

  get deliveryId(): Decoded['deliveryId'] {
    return this.#all.deliveryId;
  }

  get deliveryCount(): number {
    return this.#all.deliveryCount;
  }

  get #all(): Decoded {
    return (this.#decoded ??= nexusd.sidecar.Message.decode(this.bytes.subarray(this.start, this.end)));
  }
}
