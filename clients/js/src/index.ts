export { type ClientEvents, type ClientOptions, type ConnectionState, type Disconnection, NexusdClient } from './client.js';
export type { TlsOptions } from './credentials.js';
export { type ErrorCode, NexusdError } from './errors.js';
export { JobFailedError, type JobOutput, type JobStage, type JobState } from './job-state.js';
export type { AckOptions, Message, MessageKind, Outcome } from './message.js';
export type { AnnounceOptions, Presence, PresenceEvents, PresenceOptions } from './presence.js';
export type { NodeReceipt, Payload, PublishOptions, PublishReceipt, PublishStatistics } from './publish.js';
export type { JsonResponder, RequestOptions, Responder } from './requests.js';
export type { Change, ChangeKind } from './retained-values.js';
export type { ListOptions, RetainedMap, RetainedMapEvents } from './retained.js';
export type { AcknowledgeOptions, HandlerOptions, SubscribeOptions, WhenQueueFull } from './subscribe.js';
export type {
  CloseOptions,
  Drop,
  Failure,
  Gap,
  Handler,
  Interest,
  Subscription,
  SubscriptionEvents,
  SubscriptionStatistics,
} from './subscription.js';
export { type TestDaemon, type TestDaemonOptions, type TestMessageOptions, createTestMessage, startTestDaemon } from './testing.js';
export type { Job, JobResultOptions, SubmitOptions, WatchJobOptions } from './tracked-jobs.js';
