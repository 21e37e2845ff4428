import {
  Client,
  type ClientDuplexStream,
  type ClientReadableStream,
  type ClientUnaryCall,
  type Metadata,
  type requestCallback,
} from '@grpc/grpc-js';
import type { Writer } from 'protobufjs';
import { BatchedMessage } from './batched-message.js';
import { Fields } from './fields.js';
import { nexusd } from './generated/sidecar.js';
import { HEARTBEATS_HEADER, HEARTBEAT_INTERVAL_MS, type Heartbeat, nodeOf, orHeartbeat } from './heartbeats.js';

/** The messages of the protocol. */
export import sidecar = nexusd.sidecar;

interface Encoder<T> {
  encode(message: T): Writer;
}

interface Decoder<T> {
  decode(bytes: Uint8Array): T;
}

const SERVICE = '/nexusd.sidecar.SidecarService/';

function serializer<T>(type: Encoder<T>): (message: T) => Buffer {
  return (message) => type.encode(message).finish() as Buffer;
}

function deserializer<T>(type: Decoder<T>): (bytes: Buffer) => T {
  return (bytes) => type.decode(bytes);
}

/** An event of a subscription, or a batch of its live messages. */
export type StreamEvent = sidecar.MessageEvent | BatchedMessage[];

const MESSAGE_BATCH = 8;

function eventOf(bytes: Buffer): StreamEvent {
  const first = new Fields(bytes);
  const isBatch = first.next() && first.number === MESSAGE_BATCH;
  return isBatch ? BatchedMessage.allOf(bytes, first) : sidecar.MessageEvent.decode(bytes);
}

/** Opens the stream of a new subscription. */
export function subscribe(
  client: Client,
  request: sidecar.ISubscribeRequest,
  metadata: Metadata,
): ClientReadableStream<StreamEvent | Heartbeat> {
  return client.makeServerStreamRequest(
    `${SERVICE}Subscribe`,
    serializer(sidecar.SubscribeRequest),
    orHeartbeat(eventOf),
    request,
    metadata,
  );
}

/** Opens a new stream of an existing subscription. */
export function resume(
  client: Client,
  request: sidecar.IResumeSubscribeRequest,
  metadata: Metadata,
): ClientReadableStream<StreamEvent | Heartbeat> {
  return client.makeServerStreamRequest(
    `${SERVICE}ResumeSubscribe`,
    serializer(sidecar.ResumeSubscribeRequest),
    orHeartbeat(eventOf),
    request,
    metadata,
  );
}

/** Makes a call with one encoded request, whose responses stay encoded. */
export function readEncoded(client: Client, method: string, request: Uint8Array, metadata: Metadata): ClientReadableStream<Buffer | Heartbeat> {
  const asItIs = (bytes: Buffer): Buffer => bytes;
  return client.makeServerStreamRequest(`${SERVICE}${method}`, asItIs, orHeartbeat(asItIs), request as Buffer, metadata);
}

/** Begins a call with one response. */
export type Question<T> = (client: Client, metadata: Metadata, onAnswer: requestCallback<T>) => ClientUnaryCall;

/** Publishes one message. */
export function publish(request: sidecar.IPublishRequest): Question<sidecar.PublishResponse> {
  return (client, metadata, onAnswer) =>
    client.makeUnaryRequest(
      `${SERVICE}Publish`,
      serializer(sidecar.PublishRequest),
      deserializer(sidecar.PublishResponse),
      request,
      metadata,
      onAnswer,
    );
}

/** Asks the daemon for any answer. */
export const checkHealth: Question<unknown> = (client, metadata, onAnswer) => {
  const empty = (): Buffer => Buffer.alloc(0);
  return client.makeUnaryRequest('/grpc.health.v1.Health/Check', empty, empty, undefined, metadata, onAnswer);
};

/** Asks for the tag of the node that answers. */
export const askNode: Question<string> = (client, metadata, onAnswer) => {
  const empty = (): Buffer => Buffer.alloc(0);
  const options = { deadline: Date.now() + HEARTBEAT_INTERVAL_MS };
  let node = '';
  metadata.set(HEARTBEATS_HEADER, '1');
  return client
    .makeUnaryRequest('/grpc.health.v1.Health/Check', empty, empty, undefined, metadata, options, (error) => onAnswer(error, node))
    .on('metadata', (headers: Metadata) => (node = nodeOf(headers)));
};

/** Ends a subscription. */
export function unsubscribe(request: sidecar.IUnsubscribeRequest, deadlineMs: number): Question<unknown> {
  return (client, metadata, onAnswer) =>
    client.makeUnaryRequest(
      `${SERVICE}Unsubscribe`,
      serializer(sidecar.UnsubscribeRequest),
      deserializer(sidecar.UnsubscribeResponse),
      request,
      metadata,
      { deadline: Date.now() + deadlineMs },
      onAnswer,
    );
}

/** Gives open streams the token of this call. */
export function renewToken(request: sidecar.IRenewTokenRequest, deadlineMs: number): Question<sidecar.RenewTokenResponse> {
  return (client, metadata, onAnswer) =>
    client.makeUnaryRequest(
      `${SERVICE}RenewToken`,
      serializer(sidecar.RenewTokenRequest),
      deserializer(sidecar.RenewTokenResponse),
      request,
      metadata,
      { deadline: Date.now() + deadlineMs },
      onAnswer,
    );
}

/** Reports about deliveries in a call of its own. */
export function acknowledgeOnce(request: sidecar.IAckRequest, deadlineMs: number): Question<unknown> {
  return (client, metadata, onAnswer) =>
    client.makeUnaryRequest(
      `${SERVICE}Acknowledge`,
      serializer(sidecar.AckRequest),
      deserializer(sidecar.AckResponse),
      request,
      metadata,
      { deadline: Date.now() + deadlineMs },
      onAnswer,
    );
}

/** A stream of requests with one response for each, in their order. */
export type Exchange<Request, Response> = ClientDuplexStream<Request, Response | Heartbeat>;

/** Opens a stream of encoded batches and their encoded responses. */
export function publishBatches(client: Client, metadata: Metadata): Exchange<Buffer, Buffer> {
  const asItIs = (bytes: Buffer): Buffer => bytes;
  return client.makeBidiStreamRequest(`${SERVICE}PublishBatchStream`, asItIs, orHeartbeat(asItIs), metadata);
}

export function watchJobs(client: Client, metadata: Metadata): Exchange<sidecar.IWatchJobsRequest, sidecar.WatchJobsResponse> {
  return client.makeBidiStreamRequest(
    `${SERVICE}WatchJobs`,
    serializer(sidecar.WatchJobsRequest),
    orHeartbeat(deserializer(sidecar.WatchJobsResponse)),
    metadata,
  );
}

export function acknowledge(
  client: Client,
  metadata: Metadata,
): Exchange<sidecar.IAckRequest, sidecar.AckResponse> {
  return client.makeBidiStreamRequest(
    `${SERVICE}AcknowledgeStream`,
    serializer(sidecar.AckRequest),
    orHeartbeat(deserializer(sidecar.AckResponse)),
    metadata,
  );
}
