import { isDeepStrictEqual } from 'node:util';
import * as checks from './checks.js';
import { NexusdError } from './errors.js';
import { withoutCopiedOptions } from './job-options.js';
import { JobFailedError, type JobOutput, type JobState, isLast, stateOf } from './job-state.js';
import { JobWatches, type Watcher } from './job-watches.js';
import type { PublishOptions, PublishReceipt } from './publish.js';
import { sidecar } from './rpc.js';
import type { StandingCalls } from './standing.js';
import { after } from './timers.js';

/** The properties of a tracked job. */
export interface SubmitOptions extends Omit<PublishOptions, 'retain' | 'requireJob' | 'awaitDeliveryMs'> {
  /** How long the outcome is kept after the end of the job: a day by default, and 14 at most. */
  readonly keepMs?: number;
  /** The group whose job is tracked, if the topic has several. */
  readonly group?: string;
}

export interface WatchJobOptions {
  /** Ends the wait with the reason of the signal. The job is not affected. */
  readonly signal?: AbortSignal;
}

export interface JobResultOptions extends WatchJobOptions {
  /** The longest wait, after which the call fails with `DEADLINE_EXCEEDED`; by default there is no limit. With 0, it waits only for the present state. */
  readonly timeoutMs?: number;
}

/** A tracked job that was submitted. Its `id` serves any process of the same principal. */
export interface Job {
  readonly id: string;
  readonly receipt: PublishReceipt;
  /** As `NexusdClient.jobResult`. */
  result(options?: JobResultOptions): Promise<JobOutput>;
}

const DAY_MS = 86_400_000;

/** No job has a longer id. One that is far longer would end the stream of all watches. */
const MAX_ID_LENGTH = 64;

const checkObject = checks.rule('an object', (value) => typeof value === 'object' && value !== null);
const checkKeep = checks.number(1, 14 * DAY_MS);
const abortSignal = checks.rule('an AbortSignal', (value) => value instanceof AbortSignal);
const checkWatchOptions = checks.options<WatchJobOptions>({ signal: abortSignal });
const checkResultOptions = checks.options<JobResultOptions>({ signal: abortSignal, timeoutMs: checks.limit });

/** Returns the options of the publish that makes a tracked job. @internal */
export function tracked(options: SubmitOptions): PublishOptions {
  checkObject('the options of submit', options);
  const { keepMs, group, ...others } = options;
  checkKeep('keepMs', keepMs ?? DAY_MS);
  checks.text('group', group ?? '');
  checks.textsByName('headers', others.headers ?? {});
  const headers = {
    ...withoutCopiedOptions(others.headers ?? {}),
    'nexusd-keep-ms': String(Math.ceil(keepMs ?? DAY_MS)),
    ...(typeof group === 'string' && { 'nexusd-keep-group': group }),
  };
  return { ...others, headers };
}

function notFound(id: string): NexusdError {
  const reasons = 'it was not submitted, or by another principal, or its outcome has expired';
  return new NexusdError('NOT_FOUND', `no tracked job has the id '${id.slice(0, MAX_ID_LENGTH)}'; ${reasons}`);
}

function noResult({ id, state }: JobState, limitMs: number): string {
  return `job ${id} has no result within ${limitMs} ms; it is ${state}`;
}

function checked(id: string): string {
  checks.text('the id of the job', id);
  if (id.length > MAX_ID_LENGTH) {
    throw notFound(id);
  }
  return id.toLowerCase();
}

function explained(error: unknown): unknown {
  const isOld = error instanceof NexusdError && error.code === 'UNIMPLEMENTED';
  return isOld ? new NexusdError('UNIMPLEMENTED', 'the daemon is too old for tracked jobs (UNIMPLEMENTED); upgrade it', { cause: error }) : error;
}

const isAny = (): boolean => true;

/** Keeps the latest state of a job for one reader. */
class LatestState implements Watcher {
  job: sidecar.TrackedJob | undefined;
  #isUnread = false;
  #failure: { readonly error: unknown } | undefined;
  #wake: () => void = () => {};

  /** @param isWanted whether the reader gets a state. Others are only kept for the text of a timeout. */
  constructor(private readonly isWanted: (job: sidecar.TrackedJob) => boolean) {}

  onState(job: sidecar.TrackedJob): void {
    const previous = this.job;
    this.job = job;
    if (this.isWanted(job) && (job.state !== previous?.state || !isDeepStrictEqual(job, previous))) {
      this.#isUnread = true;
      this.#wake();
    }
  }

  onFailure(error: unknown): void {
    this.#failure ??= { error };
    this.#wake();
  }

  async next(): Promise<sidecar.TrackedJob> {
    while (!this.#isUnread) {
      if (this.#failure) {
        throw explained(this.#failure.error);
      }
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
    this.#isUnread = false;
    const job = this.job as sidecar.TrackedJob;
    if (job.state === sidecar.JobStage.JOB_NOT_FOUND) {
      throw notFound(job.id);
    }
    return job;
  }
}

/** The calls about tracked jobs. @internal */
export class TrackedJobs {
  readonly #watches: JobWatches;

  constructor(
    private readonly calls: StandingCalls,
    private readonly timeoutMs: number,
    private readonly checkOpen: () => void,
  ) {
    this.#watches = new JobWatches(calls.connector);
  }

  async ask(method: 'GetJob' | 'CancelJob', id: string): Promise<JobState> {
    try {
      return stateOf(sidecar.TrackedJob.decode(await this.calls.ask(method, sidecar.JobRequest.encode({ id: checked(id) }).finish())));
    } catch (error) {
      throw explained(error);
    }
  }

  watch(id: string, options: WatchJobOptions): AsyncGenerator<JobState, void, undefined> {
    checkWatchOptions('the options of watchJob', options);
    return this.#states(id, options.signal);
  }

  async result(id: string, options: JobResultOptions = {}): Promise<JobOutput> {
    checkResultOptions('the options of result', options);
    // A timeout of 0 asks for the present state only.
    const latest = new LatestState(options.timeoutMs === 0 ? isAny : isLast);
    const end = this.#begin(id, latest, options.signal, options.timeoutMs || undefined);
    try {
      const job = await latest.next();
      const state = stateOf(job);
      if (state.result === undefined) {
        throw isLast(job) ? new JobFailedError(state) : new NexusdError('DEADLINE_EXCEEDED', noResult(state, 0));
      }
      return state.result;
    } finally {
      end();
    }
  }

  close(reason: Error): void {
    this.#watches.fail(reason);
  }

  async *#states(id: string, signal: AbortSignal | undefined): AsyncGenerator<JobState, void, undefined> {
    const latest = new LatestState(isAny);
    const end = this.#begin(id, latest, signal, undefined);
    try {
      for (let isOver = false; !isOver; ) {
        const job = await latest.next();
        isOver = isLast(job);
        yield stateOf(job);
      }
    } finally {
      end();
    }
  }

  /** Returns the function that ends the watch. Without a limit for the whole watch, the timeout of the client applies to its first state. */
  #begin(given: string, latest: LatestState, signal: AbortSignal | undefined, limitMs: number | undefined): () => void {
    this.checkOpen();
    signal?.throwIfAborted();
    const id = checked(given);
    this.#watches.add(id, latest);
    const timer = after(limitMs ?? this.timeoutMs, () => this.#onTimeout(id, latest, limitMs));
    const abort = (): void => latest.onFailure(signal?.reason);
    signal?.addEventListener('abort', abort);
    return () => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
      this.#watches.remove(id, latest);
    };
  }

  #onTimeout(id: string, latest: LatestState, limitMs: number | undefined): void {
    const { connector } = this.calls;
    const what = `no state of job ${id} has come within ${limitMs ?? this.timeoutMs} ms`;
    const silence = connector.isConnected ? `${what}: the daemon is slow, or a server that may have the job is out of reach` : connector.unavailable(what).message;
    if (limitMs !== undefined) {
      const text = latest.job ? noResult(stateOf(latest.job), limitMs) : silence;
      latest.onFailure(new NexusdError('DEADLINE_EXCEEDED', text));
    } else if (latest.job === undefined) {
      latest.onFailure(new NexusdError('UNAVAILABLE', silence));
    }
  }
}
