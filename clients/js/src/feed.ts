import { type ClientReadableStream, type StatusObject, status } from '@grpc/grpc-js';
import { Acknowledgements, type SettlementListener } from './acknowledgements.js';
import type { Connector } from './connector.js';
import { NexusdError, isPassing, isPositionRefused } from './errors.js';
import type { Int64 } from './int64.js';
import type { Link } from './link.js';
import { MeshPosition } from './mesh-position.js';
import { Message, type MessageKind } from './message.js';
import { Position } from './position.js';
import { resume, sidecar, subscribe, unsubscribe } from './rpc.js';

/** Receives the events of a subscription. */
export interface FeedListener {
  /** The daemon knows the subscription, for the first time or again. */
  onOpened(info: sidecar.ISubscriptionInfo, address: string): void;
  onMessage(message: Message): void;
  /** A message that the subscription has had before, and does not get again. */
  onDuplicate(): void;
  /** An unknown number of messages is missing. */
  onGap(): void;
  onDropped(warning: sidecar.IBackpressureWarning): void;
  /** Acknowledgements came too late. */
  onTooLate(count: number): void;
  /** The stream broke. Messages that are not acknowledged are delivered again. */
  onInterrupted(): void;
  /** The subscription has ended; with an error if the daemon refused it. */
  onEnded(error?: Error): void;
}

/** The longest wait for the answer to the end of a subscription. The daemon ends it by itself when its connection is closed. */
const UNSUBSCRIBE_TIMEOUT_MS = 2000;

const CLOSED = { code: status.OK, details: '' };

type EventStream = ClientReadableStream<sidecar.MessageEvent>;

/** The streams of one subscription, one after the other: when one breaks, the subscription is resumed where it was. */
export class Feed implements SettlementListener {
  readonly #position = new Position();
  readonly #inMesh = new MeshPosition();
  /** Whether the application acknowledges messages. */
  readonly isAcknowledged: boolean;
  #id = '';
  /** The node of the last stream. One address can lead to several. */
  #nodeId = '';
  #link: Link | undefined;
  #stream: EventStream | undefined;
  #acknowledgements: Acknowledgements | undefined;
  #isPaused = false;
  #isClosed = false;

  constructor(
    private readonly connector: Connector,
    private readonly canCredentialsChange: boolean,
    private readonly request: sidecar.ISubscribeRequest,
    private readonly listener: FeedListener,
  ) {
    this.isAcknowledged = request.ackMode === sidecar.AckMode.ACK_EXPLICIT;
  }

  get id(): string {
    return this.#id;
  }

  /** Keeps the subscription open until it is closed, or the daemon ends it. */
  async run(): Promise<void> {
    try {
      while (!this.#isClosed) {
        const link = await this.connector.link();
        const ended = this.#isClosed ? CLOSED : await this.#read(link);
        if (this.#isClosed || ended.code === status.OK) {
          this.#isClosed = true;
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
      this.#isClosed = true;
      this.listener.onEnded(error as Error);
    }
  }

  /** Stops and continues reading. The daemon queues messages meanwhile; other streams of the connection are not affected. */
  pause(isPaused: boolean): void {
    this.#isPaused = isPaused;
    if (isPaused) {
      this.#stream?.pause();
    } else {
      this.#stream?.resume();
    }
  }

  /** Ends the subscription in the daemon, after everything that was acknowledged. */
  async close(): Promise<void> {
    if (this.#isClosed) {
      return;
    }
    this.#isClosed = true;
    await this.#acknowledgements?.answered();
    if (this.#link !== undefined && this.#stream !== undefined && this.#id !== '') {
      await this.#link
        .ask((client, metadata) =>
          unsubscribe(client, { subscriptionId: this.#id }, metadata, UNSUBSCRIBE_TIMEOUT_MS),
        )
        .catch(() => {});
    }
    this.#stream?.cancel();
    this.#acknowledgements?.close();
    if (this.isAcknowledged) {
      this.listener.onInterrupted();
    }
    this.listener.onEnded();
  }

  onProcessed(message: Message): void {
    this.#position.reach(message.id, message.topic, message.rawSequence, message.kind === 'live');
  }

  onTooLate(count: number): void {
    this.listener.onTooLate(count);
  }

  /** Whether an acknowledged message was delivered again, because its acknowledgement was lost or late. */
  isRepeated(message: Message): boolean {
    return this.isAcknowledged && this.#position.has(message.id);
  }

  /** Reads one stream to its end. */
  async #read(link: Link): Promise<Pick<StatusObject, 'code' | 'details'>> {
    let stream: EventStream;
    try {
      stream = await link.call((client, metadata) =>
        this.#id === ''
          ? subscribe(client, this.request, metadata)
          : resume(client, this.#resumeRequest(link), metadata),
      );
    } catch (error) {
      return { code: status.UNAVAILABLE, details: (error as Error).message };
    }
    this.#link = link;
    this.#stream = stream;
    if (this.#isClosed) {
      stream.cancel();
    }
    return new Promise((resolve) => {
      stream.on('data', (event: sidecar.MessageEvent) => this.#onEvent(link, event));
      stream.on('status', (ended: StatusObject) => {
        // Reading emits what has arrived, also while the stream is paused.
        while (stream.read() !== null);
        this.#stream = undefined;
        this.#acknowledgements?.close();
        if (!this.#isClosed && this.isAcknowledged) {
          this.listener.onInterrupted();
        }
        resolve(ended);
      });
      if (this.#isPaused) {
        stream.pause();
      }
    });
  }

  #resumeRequest(link: Link): sidecar.IResumeSubscribeRequest {
    return {
      subscriptionId: this.#id,
      topics: this.request.topics ?? [],
      // Without a message, the start of the subscription is the position.
      lastMessageId: this.#position.lastMessageIdAt(link.address) || this.#id,
      lastSequencePerTopic: this.#position.sequencesAt(link.address) as Record<string, never>,
      gapRecoveryMode: sidecar.GapRecoveryMode.GAP_RECOVERY_REPLAY_BUFFER,
      options: { ...this.request, awaitInterestMs: 0 },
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

  #onEvent(link: Link, event: sidecar.IMessageEvent): void {
    if (event.messageBatch) {
      event.messageBatch.messages?.forEach((message) => this.#onMessage(message, 'live'));
    } else if (event.message) {
      this.#onMessage(event.message, 'live');
    } else if (event.replayMessage) {
      this.#onMessage(event.replayMessage, 'replayed');
    } else if (event.retainedMessage) {
      this.#onMessage(event.retainedMessage, 'retained');
    } else if (event.subscriptionInfo) {
      this.#onInfo(link, event.subscriptionInfo);
    } else if (event.heartbeat?.position) {
      this.#inMesh.moveTo(event.heartbeat.position);
    } else if (event.gap) {
      this.listener.onGap();
    } else if (event.backpressureWarning) {
      this.listener.onDropped(event.backpressureWarning);
    }
  }

  #onInfo(link: Link, info: sidecar.ISubscriptionInfo): void {
    this.connector.confirm(link);
    this.#id = info.subscriptionId as string;
    this.#position.continueAt(link.address, (info.missedMessageCount ?? 0) >= 0 && info.nodeId === this.#nodeId);
    this.#nodeId = info.nodeId ?? '';
    this.#inMesh.moveTo(info.position ?? '');
    if (this.isAcknowledged) {
      this.#acknowledgements = new Acknowledgements(link, this.#id, this);
    }
    this.listener.onOpened(info, link.address);
  }

  #onMessage(raw: sidecar.IMessage, kind: MessageKind): void {
    const message = new Message(raw, kind, this.#acknowledgements);
    if (this.isAcknowledged) {
      this.listener.onMessage(message);
      return;
    }
    if (kind !== 'retained') {
      this.#inMesh.reach(message.sourceNode, raw.sourceSequence as Int64);
    }
    const isDuplicate = this.#position.has(message.id);
    this.onProcessed(message);
    if (isDuplicate) {
      this.listener.onDuplicate();
    } else {
      this.listener.onMessage(message);
    }
  }
}
