import { randomUUID } from 'node:crypto';
import type { StatusObject } from '@grpc/grpc-js';
import * as checks from './checks.js';
import type { Connector } from './connector.js';
import { type Element, Encoder, joined } from './encoder.js';
import { NexusdError, isPassing, isPostponed, isUnprocessed, textOf } from './errors.js';
import { exceptHeartbeats } from './heartbeats.js';
import type { Link } from './link.js';
import { Outbox, type OutboxLimits, type PendingPublish, isLarge } from './outbox.js';
import { type Payload, type PublishReceipt, type PublishStatistics, checkPayload, toReceipt } from './publish.js';
import { receiptsOf } from './receipts.js';
import { type Exchange, publish as publishOne, publishBatches, sidecar } from './rpc.js';

/** The number of batches without an answer at which messages wait, and so form larger batches. */
const WINDOW = 4;

const EXPIRY_CHECK_MS = 100;
const MESSAGES_PER_CLOCK_READING = 64;
const TOKEN_CHECK_MS = 1000;
const MISSED_WARNING_MS = 10_000;

type BatchStream = Exchange<Buffer, Buffer>;

/**
 * Publishes the messages of a client in batches over one stream. What is published in one turn of the event loop, or while earlier
 * batches are not answered, leaves together.
 */
export class Publisher {
  readonly #outbox: Outbox;
  readonly #encoder = new Encoder();
  readonly #resendPrefix = randomUUID();
  /** A recent time of `performance.now()`, which is too slow to be read for each message. */
  #nowMs = 0;
  /** The batches that were sent and are not answered, in order. */
  #sent: PendingPublish[][] = [];
  /** The messages that wait for their delivery, each in a call of its own: the answers of a stream are in order. */
  readonly #awaiting = new Set<PendingPublish>();
  #link: Link | undefined;
  #stream: BatchStream | undefined;
  /** Whether the daemon has answered on the stream, so it did not refuse it as a whole. */
  #isConfirmed = false;
  /** The token of the stream, and whether its file has another one by now. */
  #token = { value: undefined as string | undefined, checkedMs: 0, isReplaced: false };
  #isOpening = false;
  #isScheduled = false;
  #isClosed = false;
  #expiry: NodeJS.Timeout | undefined;
  #published = 0;
  #confirmed = 0;
  #failed = 0;
  #missed = { warnedMs: -Infinity, messages: 0 };

  constructor(
    private readonly connector: Connector,
    limits: OutboxLimits,
  ) {
    this.#outbox = new Outbox(limits, (publish, reason) => this.#fail(publish, reason));
  }

  get statistics(): PublishStatistics {
    return { published: this.#published, confirmed: this.#confirmed, failed: this.#failed };
  }

  publish(request: sidecar.IPublishRequest, resend: boolean, timeoutMs: number): Promise<PublishReceipt> {
    if (resend) {
      request.resendId = `${this.#resendPrefix}-${this.#published}`;
    }
    const alone = request.waitFor === sidecar.WaitFor.WAIT_DELIVERED ? request : undefined;
    return this.#add(this.#encoder.request(request), alone, resend, timeoutMs);
  }

  /** Checks and publishes a message without options. */
  publishPlain(topic: string, payload: Payload, timeoutMs: number): Promise<PublishReceipt> {
    if (!this.#encoder.knows(topic)) {
      checks.text('the topic', topic);
    }
    checkPayload('the payload', payload);
    return this.#add(this.#encoder.plain(topic, payload), undefined, false, timeoutMs);
  }

  #add(element: Element, alone: PendingPublish['alone'], resend: boolean, timeoutMs: number): Promise<PublishReceipt> {
    if (this.#published++ % MESSAGES_PER_CLOCK_READING === 0 || !this.#isScheduled) {
      this.#nowMs = performance.now();
    }
    this.#schedule();
    return new Promise<PublishReceipt>((resolve, reject) => {
      const bytes = element.end - element.start;
      this.#outbox.add({ element, alone, bytes, resend, deadlineMs: this.#nowMs + timeoutMs, resolve, reject });
    });
  }

  /** Returns when there is room for another message. */
  space(): Promise<void> {
    return this.#outbox.space();
  }

  /** Returns when every message is answered. */
  answered(): Promise<void> {
    return this.#outbox.empty();
  }

  /** Gives up every message that is not answered. */
  close(reason: NexusdError): void {
    this.#isClosed = true;
    const isAnswered = this.#sent.length === 0;
    const text = 'the client was closed before the daemon answered; the message may have been published';
    this.#giveUp([...this.#sent.splice(0).flat(), ...this.#awaiting], new NexusdError('UNANSWERED', text));
    this.#awaiting.clear();
    while (this.#outbox.hasWaiting) {
      this.#giveUp(this.#outbox.take(), reason);
    }
    const stream = this.#stream;
    this.#stream = undefined;
    if (isAnswered) {
      stream?.end();
    } else {
      stream?.cancel();
    }
  }

  #schedule(): void {
    if (!this.#isScheduled) {
      this.#isScheduled = true;
      queueMicrotask(() => {
        this.#isScheduled = false;
        this.#send();
      });
    }
  }

  #watchExpiry(): void {
    if (this.#expiry === undefined && this.#outbox.hasWaiting) {
      this.#expiry = setTimeout(() => {
        this.#expiry = undefined;
        const expired = this.#outbox.takeExpired(performance.now());
        this.#giveUp(expired, this.connector.unavailable('the message was not sent in time'));
        this.#watchExpiry();
      }, EXPIRY_CHECK_MS).unref();
    }
  }

  /** Ends the stream in order before the daemon revokes its token, and cuts it off. */
  #watchToken(): void {
    const { credentials } = this.connector;
    const token = this.#token;
    if (token.isReplaced && this.#sent.length === 0) {
      this.#stream?.end();
      this.#stream = undefined;
    } else if (credentials.canChange && performance.now() - token.checkedMs > TOKEN_CHECK_MS) {
      token.checkedMs = performance.now();
      // A file that cannot be read is reported by the next call.
      credentials.token().then(
        (value) => (token.isReplaced ||= value !== token.value),
        () => {},
      );
    }
  }

  #send(): void {
    this.#watchExpiry();
    this.#watchToken();
    const link = this.#link;
    if (this.#stream === undefined || link === undefined) {
      if (this.#outbox.hasWaiting && !this.#isOpening) {
        this.#isOpening = true;
        void this.#open();
      }
      return;
    }
    while (this.#outbox.hasWaiting && this.#mayBeSent() && !this.#token.isReplaced) {
      const taken = this.#outbox.take();
      const batch = taken.filter((publish) => !awaitsDelivery(publish));
      taken.filter(awaitsDelivery).forEach((publish) => void this.#sendAlone(link, publish));
      if (batch.length > 0) {
        this.#sent.push(batch);
        this.#stream.write(joined(batch));
      }
    }
  }

  async #sendAlone(link: Link, publish: PendingPublish): Promise<void> {
    this.#awaiting.add(publish);
    try {
      const answer = await link.ask(publishOne(publish.alone as sidecar.IPublishRequest));
      if (this.#awaiting.delete(publish)) {
        this.#settle(publish, answer.success ? toReceipt(answer) : NexusdError.ofRefusal(answer.errorCode, answer.errorMessage));
      }
    } catch (error) {
      if (this.#awaiting.delete(publish)) {
        const ended = error as StatusObject;
        if (isPostponed(ended)) {
          this.#settle(publish, NexusdError.ofRefusal(ended.code, ended.details));
        } else if (typeof ended.code === 'number') {
          this.#onUnanswered(link, [publish], ended, !isPassing(ended));
        } else {
          const text = `the message was not sent: ${textOf(error)}`;
          this.#giveUp([publish], new NexusdError('UNAVAILABLE', text, { cause: error }));
        }
      }
    }
  }

  /** A large message is sent alone, so that it fails alone where the daemon ends the stream because of it. */
  #mayBeSent(): boolean {
    const [oldest] = this.#sent;
    return oldest === undefined || (this.#sent.length < WINDOW && !isLarge(oldest) && !this.#outbox.isNextLarge);
  }

  async #open(): Promise<void> {
    try {
      const link = await this.connector.link(() => this.#outbox.hasWaiting);
      await this.#openOn(link).catch((reason: Error) => this.connector.retire(link, reason));
    } catch {
      // All messages were given up.
    }
    this.#isOpening = false;
    this.#send();
  }

  async #openOn(link: Link): Promise<void> {
    const token = await this.connector.credentials.token();
    const stream = await link.call(publishBatches);
    if (this.#isClosed) {
      stream.end();
      return;
    }
    this.#isConfirmed = false;
    this.#token = { value: token, checkedMs: performance.now(), isReplaced: false };
    stream.on('data', exceptHeartbeats((response: Buffer) => this.#onAnswered(link, response)));
    stream.on('status', (ended: StatusObject) => this.#onEnded(link, stream, ended));
    this.#stream = stream;
    this.#link = link;
  }

  #onAnswered(link: Link, response: Buffer): void {
    this.connector.confirm(link);
    this.#isConfirmed = true;
    const batch = this.#sent.shift() ?? [];
    const outcomes = receiptsOf(response);
    batch.forEach((publish, index) => {
      this.#settle(publish, outcomes[index] ?? new NexusdError('REFUSED', 'the daemon gave no answer'));
    });
    this.#send();
  }

  #settle(publish: PendingPublish, outcome: PublishReceipt | NexusdError): void {
    this.#outbox.settled(publish);
    if (outcome instanceof NexusdError) {
      this.#fail(publish, outcome);
    } else {
      if (outcome.missedGroups !== undefined) {
        this.#onMissed(outcome.missedGroups);
      }
      this.#confirmed++;
      publish.resolve(outcome);
    }
  }

  #onMissed(groups: readonly string[]): void {
    const messages = ++this.#missed.messages;
    if (performance.now() - this.#missed.warnedMs >= MISSED_WARNING_MS) {
      this.#missed = { warnedMs: performance.now(), messages: 0 };
      const text = `full groups have missed messages (${messages}): ${groups.join(', ')}; start their workers, or publish with requireJob`;
      process.emitWarning(text, { type: 'NexusdWarning', code: 'NEXUSD_MISSED' });
    }
  }

  #fail(publish: PendingPublish, reason: NexusdError): void {
    this.#failed++;
    if (publish.isInDoubt && reason.code !== 'UNANSWERED') {
      const text = `${reason.message}; the message may have been published by an earlier attempt`;
      publish.reject(new NexusdError('UNANSWERED', text, { cause: reason }));
    } else {
      publish.reject(reason);
    }
  }

  #onEnded(link: Link, stream: BatchStream, ended: StatusObject): void {
    if (stream !== this.#stream) {
      return;
    }
    // Answers that have arrived count, or their messages would be sent twice.
    while (stream.read() !== null);
    this.#stream = undefined;
    const isRefused = !isPassing(ended) && (!this.#isConfirmed || this.#sent.some(isLarge));
    this.#onUnanswered(link, this.#sent.splice(0).flat(), ended, isRefused);
  }

  /** Gives up messages whose call has ended without an answer, or sends them again. */
  #onUnanswered(link: Link, unanswered: PendingPublish[], ended: StatusObject, isRefused: boolean): void {
    const reason = NexusdError.ofStatus(ended);
    if (isRefused) {
      this.#giveUp(unanswered, reason);
    } else if (isUnprocessed(ended)) {
      // The daemon has answered what it accepted.
      this.#outbox.putBack(unanswered);
    } else {
      unanswered.forEach((publish) => (publish.isInDoubt = true));
      this.#outbox.putBack(unanswered.filter((publish) => publish.resend));
      this.#giveUp(
        unanswered.filter((publish) => !publish.resend),
        new NexusdError(
          'UNANSWERED',
          `the connection to ${link.address} broke before the daemon answered; the message may have been published`,
          { cause: reason },
        ),
      );
    }
    if (isPassing(ended)) {
      this.connector.retire(link, reason);
    }
    this.#send();
  }

  #giveUp(publishes: readonly PendingPublish[], reason: NexusdError): void {
    publishes.forEach((publish) => this.#settle(publish, reason));
  }
}

function awaitsDelivery(publish: PendingPublish): boolean {
  return publish.alone !== undefined;
}
