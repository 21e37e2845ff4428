import { NexusdError } from './errors.js';
import { type Int64, toNumber } from './int64.js';
import { sidecar } from './rpc.js';

/** `unknown` stands for a state that only a newer client knows. */
export type JobStage = 'delayed' | 'waiting' | 'running' | 'failed' | 'done' | 'cancelled' | 'deleted' | 'expired' | 'unknown';

/** The result or the progress of a job. */
export class JobOutput {
  /** @internal */
  constructor(payload: Buffer, contentType: string) {
    this.payload = payload;
    this.contentType = contentType;
  }

  readonly payload: Buffer;
  readonly contentType: string;

  text(): string {
    return this.payload.toString('utf8');
  }

  json(): unknown {
    return JSON.parse(this.text());
  }
}

/** A tracked job at one moment. A time is undefined where it does not apply. */
export interface JobState {
  readonly id: string;
  readonly state: JobStage;
  readonly topic: string;
  /** As name/filter. */
  readonly group: string;
  /** The attempts that have begun, a running one included. */
  readonly attempts: number;
  /** Why the last unsuccessful attempt has failed. */
  readonly error: string;
  /** Whether the job is cancelled while a handler may be running. If that returns normally, the job is `done`. */
  readonly stopping: boolean;
  readonly progress: JobOutput | undefined;
  readonly result: JobOutput | undefined;
  readonly publishedAt: Date | undefined;
  readonly dueAt: Date | undefined;
  readonly startedAt: Date | undefined;
  readonly endedAt: Date | undefined;
  readonly keptUntil: Date | undefined;
}

/** A tracked job has no result: its state is failed, cancelled, expired or deleted. The code is `ABORTED`. */
export class JobFailedError extends NexusdError {
  constructor(readonly state: JobState) {
    super('ABORTED', `job ${state.id} has no result, because its state is ${state.state}${state.error && `: ${state.error}`}`);
  }
}

const Stage = sidecar.JobStage;

const STAGES = new Map<number, JobStage>([
  [Stage.JOB_DELAYED, 'delayed'],
  [Stage.JOB_WAITING, 'waiting'],
  [Stage.JOB_RUNNING, 'running'],
  [Stage.JOB_FAILED, 'failed'],
  [Stage.JOB_DONE, 'done'],
  [Stage.JOB_CANCELLED, 'cancelled'],
  [Stage.JOB_DELETED, 'deleted'],
  [Stage.JOB_EXPIRED, 'expired'],
]);

const LAST_STAGES = new Set<number>([Stage.JOB_NOT_FOUND, Stage.JOB_FAILED, Stage.JOB_DONE, Stage.JOB_CANCELLED, Stage.JOB_DELETED, Stage.JOB_EXPIRED]);

/** Whether a job leaves a watch with this state. @internal */
export function isLast(job: sidecar.TrackedJob): boolean {
  return LAST_STAGES.has(job.state);
}

/** @internal */
export function stateOf(job: sidecar.TrackedJob): JobState {
  return {
    id: job.id,
    state: STAGES.get(job.state) ?? 'unknown',
    topic: job.topic,
    group: job.group,
    attempts: job.attempts,
    error: job.error,
    stopping: job.stopping,
    progress: job.progress ? outputOf(job.progress) : undefined,
    result: job.state === Stage.JOB_DONE ? outputOf(job.result ?? {}) : undefined,
    publishedAt: timeOf(job.publishedMs),
    dueAt: timeOf(job.dueMs),
    startedAt: timeOf(job.startedMs),
    endedAt: timeOf(job.endedMs),
    keptUntil: timeOf(job.keptUntilMs),
  };
}

/** Copies the payload, which shares its memory with the other states of a response, and with other watchers. */
function outputOf({ payload, contentType }: sidecar.IJobOutput): JobOutput {
  return new JobOutput(Buffer.from(payload ?? []), contentType ?? '');
}

function timeOf(value: unknown): Date | undefined {
  const ms = toNumber(value as Int64);
  return ms ? new Date(ms) : undefined;
}
