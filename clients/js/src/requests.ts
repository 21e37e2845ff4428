import { randomUUID } from 'node:crypto';
import * as checks from './checks.js';
import type { Connector } from './connector.js';
import { NexusdError, textOf } from './errors.js';
import { type Message, REPLY_DEADLINE } from './message.js';
import { type Payload, type PublishOptions, toRequest } from './publish.js';
import type { Publisher } from './publisher.js';
import type { sidecar } from './rpc.js';
import type { Handler, Subscription } from './subscription.js';
import { after } from './timers.js';

export interface RequestOptions extends Pick<PublishOptions, 'contentType' | 'headers' | 'ttlMs'> {
  /** The longest wait for the reply; by default the `timeoutMs` of the client. */
  readonly timeoutMs?: number;
  /** Ends the wait with `CANCELLED`. */
  readonly signal?: AbortSignal;
}

/** Returns the reply to a request; nothing for an empty one. */
export type Responder = (request: Message) => Payload | void | Promise<Payload | void>;

/** Returns the value of the reply to a request with a JSON value. */
export type JsonResponder<Value = unknown> = (value: Value, request: Message) => unknown;

interface Call {
  readonly request: sidecar.IPublishRequest;
  readonly deadlineMs: number;
  end(outcome: Message | NexusdError): void;
}

const REPLY_TO = 'reply-to';
const REPLY_ERROR = 'reply-error';

/** Keeps the reason within the limit for headers. */
const MAX_ERROR_BYTES = 1000;

const checkOptions = checks.options<RequestOptions>({
  contentType: checks.text,
  headers: checks.textsByName,
  ttlMs: checks.duration,
  timeoutMs: checks.limit,
  signal: checks.rule('an AbortSignal', (value) => value instanceof AbortSignal),
});

/** The requests of a client that wait for replies. All replies come to one topic, to which the first request subscribes. @internal */
export class Requests {
  readonly #calls = new Map<string, Call>();
  readonly #topic: string;
  #inbox: Subscription | undefined;
  #isListening = false;

  constructor(
    private readonly connector: Connector,
    private readonly publisher: Publisher,
    private readonly subscribe: (topic: string, timeoutMs: number) => Promise<Subscription>,
    replyTopic: string,
    private readonly timeoutMs: number,
  ) {
    this.#topic = `${replyTopic}/${randomUUID()}`;
  }

  send(topic: string, payload: Payload, options: RequestOptions, trace: PublishOptions['headers'], defaultType = ''): Promise<Message> {
    checkOptions('the options of request', options);
    const id = randomUUID();
    const timeoutMs = options.timeoutMs ?? this.timeoutMs;
    const deadline = Number.isFinite(timeoutMs) ? { [REPLY_DEADLINE]: String(Math.floor(Date.now() + timeoutMs)) } : {};
    const request = toRequest(topic, payload, {
      contentType: options.contentType ?? defaultType,
      correlationId: id,
      headers: { ...trace, ...options.headers, ...deadline, [REPLY_TO]: this.#topic },
      ttlMs: options.ttlMs ?? 0,
    });
    const { signal } = options;
    return new Promise((resolve, reject) => {
      const cancel = (): void => end(new NexusdError('CANCELLED', 'the request was aborted', { cause: signal?.reason }));
      const timer = after(timeoutMs, () => end(this.#timedOut(`no reply on '${topic}' within ${timeoutMs} ms`)));
      const end = (outcome: Message | NexusdError): void => {
        this.#calls.delete(id);
        clearTimeout(timer);
        signal?.removeEventListener('abort', cancel);
        return outcome instanceof Error ? reject(outcome) : resolve(outcome);
      };
      const call = { request, deadlineMs: performance.now() + timeoutMs, end };
      this.#calls.set(id, call);
      signal?.addEventListener('abort', cancel);
      if (signal?.aborted) {
        cancel();
      } else if (this.#inbox !== undefined) {
        this.#publish(call);
      } else if (!this.#isListening) {
        void this.#listen(timeoutMs);
      }
    });
  }

  /** Fails the waiting requests, and ends the subscription for replies. */
  async close(deadlineMs: number): Promise<void> {
    this.#calls.forEach((call) => call.end(new NexusdError('CLOSED', 'the client was closed before the reply')));
    await this.#inbox?.closeBy(deadlineMs);
  }

  async #listen(timeoutMs: number): Promise<void> {
    this.#isListening = true;
    let reason = new NexusdError('UNAVAILABLE', 'the daemon has removed the subscription for replies');
    try {
      this.#inbox = await this.subscribe(this.#topic, timeoutMs);
      // A request whose reply is missing ends with NO_REPLY.
      this.#inbox.on('gap', () => {});
      this.#calls.forEach((call) => this.#publish(call));
      await this.#inbox.forEach((reply) => this.#onReply(reply));
    } catch (error) {
      // REFUSED stands for the removal here. To a caller it would mean that its request was not published.
      if ((error as NexusdError).code !== 'REFUSED') {
        reason = error as NexusdError;
      }
    }
    this.#inbox = undefined;
    this.#isListening = false;
    this.#calls.forEach((call) => call.end(reason));
  }

  #publish(call: Call): void {
    const { request } = call;
    this.publisher.publish(request, false, call.deadlineMs - performance.now()).then(({ receivers, waiting }) => {
      if (receivers + waiting === 0) {
        call.end(new NexusdError('NO_RESPONDERS', `nobody receives requests on '${request.topic}'`));
      }
    }, call.end);
  }

  #onReply(reply: Message): void {
    const error = reply.headers[REPLY_ERROR];
    // Without a call, it is late, or the second reply of a topic with several responders.
    this.#calls
      .get(reply.correlationId)
      ?.end(error === undefined ? reply : new NexusdError('RESPONDER_FAILED', `the responder has failed: ${error}`));
  }

  #timedOut(text: string): NexusdError {
    return this.connector.isConnected ? new NexusdError('NO_REPLY', text) : this.connector.unavailable(text);
  }
}

type Publish = (topic: string, payload: Payload, options: PublishOptions) => Promise<unknown>;

const REFUSALS = ['REFUSED', 'RESOURCE_EXHAUSTED', 'INVALID_ARGUMENT'];

/** Whether the answer of a further attempt may be published. */
function mayPass(failure: NexusdError): boolean {
  return failure.isTemporary || failure.isOverLimit || !(failure.isDenied || REFUSALS.includes(failure.code));
}

/** Returns the handler that answers each request with the reply of a responder, or with the reason why there is none. @internal */
export function replying(responder: Responder, contentType: string, publish: Publish): Handler {
  return async (request) => {
    const topic = request.headers[REPLY_TO];
    if (topic === undefined) {
      return;
    }
    const { correlationId } = request;
    const fail = (text: string): Promise<unknown> => {
      const headers = { [REPLY_ERROR]: Buffer.from(text).toString('utf8', 0, MAX_ERROR_BYTES) };
      return publish(topic, '', { correlationId, headers });
    };
    const warn = (error: NexusdError): NexusdError => {
      const text = `a reply to a request on ${request.topic} was not published: ${error.message}`;
      process.emitWarning(text, { type: 'NexusdWarning', code: 'NEXUSD_REPLY' });
      return error;
    };
    // It has the failure of the reply, or of the error in its place.
    let answered: Promise<unknown>;
    try {
      answered = publish(topic, (await responder(request)) ?? '', { correlationId, contentType }).catch((error: NexusdError) => {
        warn(error);
        return REFUSALS.includes(error.code) ? fail(`the reply was refused: ${error.message}`).catch(warn) : error;
      });
    } catch (error) {
      answered = fail(textOf(error)).catch(warn);
    }
    // The return acknowledges a delivery. Other requests need not wait for the receipt.
    if (request.run !== undefined) {
      const outcome = await answered;
      if (outcome instanceof NexusdError && mayPass(outcome) && !request.isAbandoned) {
        throw outcome;
      }
    }
  };
}
