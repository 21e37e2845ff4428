import { type ClientReadableStream, type StatusObject, status } from '@grpc/grpc-js';
import { Acknowledgements, type SettlementListener } from './acknowledgements.js';
import type { BatchedMessage } from './batched-message.js';
import type { Connector } from './connector.js';
import type { Deliveries } from './deliveries.js';
import { NexusdError, isDraining, isPassing, isPositionRefused } from './errors.js';
import { type Heartbeat, exceptHeartbeats } from './heartbeats.js';
import type { Int64 } from './int64.js';
import { RecentResults } from './job-outputs.js';
import type { Link } from './link.js';
import { MeshPosition } from './mesh-position.js';
import { Message, type MessageKind } from './message.js';
import { RecentIds } from './recent-ids.js';
import { type StreamEvent, resume, sidecar, subscribe, unsubscribe } from './rpc.js';
import { SeenMessages } from './seen-messages.js';
import { LAST_CALL_MS, endsBy } from './timers.js';

/** Receives the events of a subscription. */
export interface FeedListener {
  /** The daemon knows the subscription, for the first time or again. */
  onOpened(info: sidecar.ISubscriptionInfo, address: string): void;
  /** A message that needs no acknowledgement. */
  onMessage(message: Message): void;
  /** The size of the last messages that need no acknowledgement. */
  onBytes(bytes: number): void;
  /** A message that the subscription has had before, and does not get again. */
  onDuplicate(): void;
  /** An unknown number of messages is missing. */
  onGap(gap: sidecar.IGap): void;
  onDropped(warning: sidecar.IBackpressureWarning): void;
  /** Acknowledgements came too late. */
  onTooLate(count: number): void;
  /** The subscription has ended; with an error if the daemon refused it. */
  onEnded(error?: Error): void;
}

/** The longest wait for the answer to the end of a subscription. The daemon ends it by itself when its connection is closed. */
const UNSUBSCRIBE_TIMEOUT_MS = 2000;

/** The time in which the stream of a subscription that was removed or revoked ends with its own status. */
const OWN_END_MS = 250;

/** The number of messages by which repeated ones are recognized. */
const RECENT_MESSAGES = 4096;

/** The number of acknowledged messages that are recognized when they come again. */
const REMEMBERED_ACKNOWLEDGED = 16_384;

const CLOSED = { code: status.OK, details: '' };

type EventStream = ClientReadableStream<StreamEvent | Heartbeat>;

/** The streams of one subscription, one after the other: when one breaks, the subscription is resumed where it was. */
export class Feed implements SettlementListener {
  readonly #seen: SeenMessages;
  /** The acknowledged messages that have results. They are not among the seen ones. */
  readonly #results = new RecentResults();
  readonly #inMesh = new MeshPosition();
  /** The messages of batches, which are added to the seen ones only when the stream ends. */
  readonly #recent = new RecentIds(RECENT_MESSAGES);
  /** The number of live messages that are still compared with those of earlier streams. */
  #mayBeRepeated = 0;
  /** Whether the application acknowledges messages. */
  readonly isAcknowledged: boolean;
  #id = '';
  #link: Link | undefined;
  #stream: EventStream | undefined;
  #acknowledgements: Acknowledgements | undefined;
  /** Those of the current stream, and of draining daemons, which still take the outcomes of running handlers. */
  #reports: Acknowledgements[] = [];
  #isPaused = false;
  #isClosed = false;
  /** Whether the rest of the stream is read although the application is behind. */
  #isFinishing = false;
  #streamEnded: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly connector: Connector,
    private readonly canCredentialsChange: boolean,
    private readonly request: sidecar.ISubscribeRequest,
    private readonly deliveries: Deliveries,
    private readonly listener: FeedListener,
  ) {
    this.isAcknowledged = request.ackMode === sidecar.AckMode.ACK_EXPLICIT;
    this.#seen = new SeenMessages(this.isAcknowledged ? REMEMBERED_ACKNOWLEDGED : RECENT_MESSAGES);
  }

  get id(): string {
    return this.#id;
  }

  /** Keeps the subscription open until it is closed, or the daemon ends it. */
  async run(): Promise<void> {
    try {
      while (!this.#isClosed) {
        const link = await this.connector.link(() => !this.#isClosed);
        const ended = this.#isClosed ? CLOSED : await this.#read(link);
        if (this.#isClosed) {
          break;
        } else if (ended.code === status.OK) {
          throw new NexusdError('REFUSED', 'the subscription was removed at the daemon');
        } else if (isPositionRefused(ended) && this.#inMesh.token !== '') {
          // It belongs to another mesh. Without it, the daemon reports a gap.
          this.#inMesh.moveTo('');
        } else if (this.#isRetried(ended)) {
          this.connector.retire(link, NexusdError.ofStatus(ended));
        } else {
          throw NexusdError.ofStatus(ended);
        }
      }
      this.listener.onEnded();
    } catch (error) {
      const failure = this.#isClosed ? undefined : (error as Error);
      this.#isClosed = true;
      this.listener.onEnded(failure);
    }
  }

  /** Stops and continues reading. The daemon queues messages meanwhile; other streams of the connection are not affected. */
  pause(isPaused: boolean): void {
    // The daemon limits the jobs of a worker, and the cancellation of a running job must not wait behind the others.
    this.#isPaused = isPaused && !(this.isAcknowledged && this.request.group);
    if (this.#isPaused && !this.#isFinishing) {
      this.#stream?.pause();
    } else {
      this.#stream?.resume();
    }
  }

  /** Ends the subscription in the daemon, after everything that was acknowledged. A drain also reads what waits in the daemon. */
  async close(deadlineMs: number, drains = false): Promise<void> {
    if (!this.#isClosed) {
      this.#isClosed = true;
      if (drains && !(await endsBy(deadlineMs, this.#drain(deadlineMs)))) {
        // Other members of a group get the rest.
        deadlineMs += LAST_CALL_MS;
      }
      await endsBy(deadlineMs, this.#unsubscribe());
      this.#stream?.cancel();
      this.#reports.forEach((reports) => reports.close());
      this.listener.onEnded();
    }
  }

  async #unsubscribe(): Promise<void> {
    await Promise.all(this.#reports.map((reports) => reports.answered()));
    if (this.#link !== undefined && this.#stream !== undefined && this.#id !== '') {
      if ((await this.#askToEnd(this.#link, false)) && !this.isAcknowledged) {
        // What is on its way is handled, or counted.
        this.#isFinishing = true;
        this.pause(false);
        await endsBy(performance.now() + UNSUBSCRIBE_TIMEOUT_MS, this.#streamEnded);
      }
    }
  }

  async #drain(deadlineMs: number): Promise<void> {
    while (this.#link !== undefined && this.#stream !== undefined && this.#id !== '' && performance.now() < deadlineMs) {
      const isDraining = await this.#askToEnd(this.#link, true);
      await endsBy(isDraining ? deadlineMs : performance.now() + OWN_END_MS, this.#streamEnded);
    }
  }

  /** A name stays for a successor. */
  #askToEnd(link: Link, drain: boolean): Promise<boolean> {
    const pause = Boolean(this.request.durable);
    return link.ask(unsubscribe({ subscriptionId: this.#id, drain, pause }, UNSUBSCRIBE_TIMEOUT_MS)).then(
      () => true,
      () => false,
    );
  }

  onProcessed(message: Message): void {
    if (message.result === undefined) {
      this.#seen.add(message.id);
    } else {
      this.#results.add(message.id, message.result);
    }
  }

  onTooLate(count: number): void {
    this.listener.onTooLate(count);
  }

  /** Whether an acknowledged message was delivered again, because its acknowledgement was lost or late. It then gets its result back. */
  isRepeated(message: Message): boolean {
    if (!this.isAcknowledged) {
      return false;
    }
    message.result = this.#results.get(message.id);
    return message.result !== undefined || this.#seen.has(message.id);
  }

  /** Reads one stream to its end. */
  async #read(link: Link): Promise<Pick<StatusObject, 'code' | 'details'>> {
    let stream: EventStream;
    try {
      stream = await link.call((client, metadata) =>
        this.#id === ''
          ? subscribe(client, this.request, metadata)
          : resume(client, this.#resumeRequest(), metadata),
      );
    } catch (error) {
      return { code: status.UNAVAILABLE, details: (error as Error).message };
    }
    this.#link = link;
    this.#stream = stream;
    if (this.#isClosed) {
      stream.cancel();
    }
    const result = new Promise<StatusObject>((resolve) => {
      stream.on('data', exceptHeartbeats((event: StreamEvent) => (Array.isArray(event) ? this.#onBatch(event) : this.#onEvent(link, event))));
      stream.on('status', (ended: StatusObject) => {
        // Reading emits what has arrived, also while the stream is paused.
        while (stream.read() !== null);
        this.#stream = undefined;
        for (const id of this.#recent.take()) {
          this.#seen.add(id);
        }
        this.#mayBeRepeated = RECENT_MESSAGES;
        if (this.isAcknowledged) {
          if (!isDraining(ended)) {
            this.#acknowledgements?.close();
          }
          this.#acknowledgements = undefined;
          this.deliveries.detach();
        }
        resolve(ended);
      });
      if (this.#isPaused) {
        stream.pause();
      }
    });
    this.#streamEnded = result;
    return result;
  }

  #resumeRequest(): sidecar.IResumeSubscribeRequest {
    return {
      subscriptionId: this.#id,
      topics: this.request.topics ?? [],
      options: { ...this.request, awaitInterestMs: 0, concurrency: this.isAcknowledged ? this.deliveries.concurrency : 0 },
      position: this.#inMesh.token,
      lastSequencePerSource: this.#inMesh.sequences as Record<string, never>,
    };
  }

  /**
   * Whether another stream may succeed. Once a subscription was open, it also waits for limits of a daemon to allow it, and for a token
   * that is replaced in its file and in the daemon at different times.
   */
  #isRetried(ended: Pick<StatusObject, 'code'>): boolean {
    const isPassingLater =
      ended.code === status.RESOURCE_EXHAUSTED || (ended.code === status.UNAUTHENTICATED && this.canCredentialsChange);
    return isPassing(ended) || (isPassingLater && this.#id !== '');
  }

  #onBatch(batch: readonly BatchedMessage[]): void {
    if (this.isAcknowledged || this.#mayBeRepeated > 0) {
      this.#mayBeRepeated -= batch.length;
      batch.forEach((raw) => this.#onMessage(raw, 'live'));
      return;
    }
    for (const raw of batch) {
      this.#inMesh.reach(raw.sourceNodeId, raw.sourceSequence as Int64);
      this.#recent.add(raw);
      this.listener.onMessage(new Message(raw, 'live', undefined));
    }
    this.listener.onBytes(batch[0]?.bytes.length ?? 0);
  }

  #onEvent(link: Link, event: sidecar.IMessageEvent): void {
    if (event.message) {
      this.#onMessage(event.message, 'live');
    } else if (event.replayMessage) {
      this.#onMessage(event.replayMessage, 'replayed');
    } else if (event.retainedMessage) {
      this.#onMessage(event.retainedMessage, 'retained');
    } else if (event.subscriptionInfo) {
      this.#onInfo(link, event.subscriptionInfo);
    } else if (event.heartbeat?.position) {
      this.#inMesh.moveTo(event.heartbeat.position);
    } else if (event.cancelledJobs) {
      this.deliveries.cancel((event.cancelledJobs.deliveryIds ?? []) as Int64[]);
    } else if (event.gap) {
      this.listener.onGap(event.gap);
    } else if (event.backpressureWarning) {
      this.listener.onDropped(event.backpressureWarning);
    }
  }

  #onInfo(link: Link, info: sidecar.ISubscriptionInfo): void {
    this.connector.confirm(link);
    this.#id = info.subscriptionId as string;
    this.#inMesh.moveTo(info.position ?? '');
    if (this.isAcknowledged) {
      const stream = this.#stream;
      // A lost report would occupy its slot for ever, so the subscription needs a new stream.
      const onBroken = (): unknown => setTimeout(() => stream?.cancel(), OWN_END_MS).unref();
      this.#acknowledgements = new Acknowledgements(link, this.#id, this.deliveries.leaseMs, this, onBroken);
      this.#reports = [...this.#reports.filter((reports) => !reports.isClosed), this.#acknowledgements];
      this.deliveries.attach(this.#acknowledgements);
    }
    this.listener.onOpened(info, link.address);
  }

  #onMessage(raw: sidecar.IMessage, kind: MessageKind): void {
    const message = new Message(raw, kind, this.#acknowledgements);
    if (this.isAcknowledged) {
      this.deliveries.arrived(message);
      return;
    }
    if (kind !== 'retained') {
      this.#inMesh.reach(message.sourceNode, raw.sourceSequence as Int64);
    }
    const isDuplicate = this.#seen.has(message.id);
    this.onProcessed(message);
    if (isDuplicate) {
      this.listener.onDuplicate();
    } else {
      this.listener.onMessage(message);
      this.listener.onBytes(message.payload.length);
    }
  }
}
