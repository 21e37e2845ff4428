import { type StatusObject, status } from '@grpc/grpc-js';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connector } from './connector.js';
import { NexusdError, isPassing } from './errors.js';
import { exceptHeartbeats } from './heartbeats.js';
import { isLast } from './job-state.js';
import type { Link } from './link.js';
import { type Exchange, type sidecar, watchJobs } from './rpc.js';

const MAX_JOBS = 100_000;
const IDS_PER_REQUEST = 4000;
/** The time for which a stream without jobs stays open for the next one. It keeps the process alive meanwhile. */
const LINGER_MS = 250;
const FIRST_DELAY_MS = 50;
const MAX_DELAY_MS = 2000;

/** After an answer these may pass: a limit, or a renewed token. */
const LATER: readonly status[] = [status.RESOURCE_EXHAUSTED, status.ABORTED, status.UNAUTHENTICATED];

type Ending = Pick<StatusObject, 'code' | 'details'>;

/** One reader of a job. @internal */
export interface Watcher {
  onState(job: sidecar.TrackedJob): void;
  onFailure(error: Error): void;
}

/** The one stream on which a client watches all its tracked jobs. Each new stream gets all ids again. @internal */
export class JobWatches {
  readonly #watchers = new Map<string, Set<Watcher>>();
  /** The ids that the stream has yet to add (true) or to remove (false). */
  readonly #unsent = new Map<string, boolean>();
  #stream: Exchange<sidecar.IWatchJobsRequest, sidecar.WatchJobsResponse> | undefined;
  #idle: NodeJS.Timeout | undefined;
  #isRunning = false;
  #isAnswered = false;
  #delayMs = 0;

  constructor(private readonly connector: Connector) {}

  add(id: string, watcher: Watcher): void {
    if (this.#watchers.size >= MAX_JOBS && !this.#watchers.has(id)) {
      throw new NexusdError('RESOURCE_EXHAUSTED', `this client watches ${MAX_JOBS} jobs, which is the limit; end some watches first`);
    }
    this.#watchers.set(id, (this.#watchers.get(id) ?? new Set<Watcher>()).add(watcher));
    clearTimeout(this.#idle);
    // Also for a job that is watched already: the daemon then repeats its state.
    this.#tell(id, true);
    if (!this.#isRunning) {
      void this.#run();
    }
  }

  remove(id: string, watcher: Watcher): void {
    const watchers = this.#watchers.get(id);
    if (watchers?.delete(watcher) && watchers.size === 0) {
      this.#watchers.delete(id);
      this.#tell(id, false);
      this.#endIfIdle();
    }
  }

  /** Ends all watches. */
  fail(reason: Error): void {
    const failed = [...this.#watchers.values()];
    this.#watchers.clear();
    failed.forEach((watchers) => watchers.forEach((watcher) => watcher.onFailure(reason)));
  }

  #tell(id: string, isAdded: boolean): void {
    if (this.#stream !== undefined) {
      if (this.#unsent.size === 0) {
        setImmediate(() => this.#send());
      }
      this.#unsent.set(id, isAdded);
    }
  }

  #send(): void {
    // Removals come first, so that the daemon never counts more jobs than the client.
    for (const field of ['remove', 'add']) {
      const ids = [...this.#unsent.keys()].filter((id) => this.#unsent.get(id) === (field === 'add'));
      for (let start = 0; start < ids.length; start += IDS_PER_REQUEST) {
        this.#stream?.write({ [field]: ids.slice(start, start + IDS_PER_REQUEST) });
      }
    }
    this.#unsent.clear();
  }

  #endIfIdle(): void {
    if (this.#watchers.size === 0) {
      clearTimeout(this.#idle);
      this.#idle = setTimeout(() => {
        const stream = this.#stream;
        this.#stream = undefined;
        stream?.cancel();
      }, LINGER_MS).unref();
    }
  }

  async #run(): Promise<void> {
    [this.#isRunning, this.#isAnswered, this.#delayMs] = [true, false, 0];
    while (this.#watchers.size > 0) {
      let isNeeded = true;
      try {
        await this.#follow(await this.connector.link(() => (isNeeded = this.#watchers.size > 0)));
      } catch (error) {
        // A watch may have begun just after the connector has given up.
        if (isNeeded) {
          this.fail(error as Error);
        }
      }
    }
    this.#isRunning = false;
  }

  /** Reads one stream. Throws the reason unless another one may succeed. */
  async #follow(link: Link): Promise<void> {
    const ended = await this.#read(link);
    if (ended === undefined || this.#watchers.size === 0) {
      return;
    }
    if (isPassing(ended)) {
      this.connector.retire(link, NexusdError.ofStatus(ended));
    } else if (ended.code !== status.OK && !(this.#isAnswered && LATER.includes(ended.code))) {
      throw NexusdError.ofStatus(ended);
    }
    await sleep((this.#delayMs * (1 + Math.random())) / 2);
    this.#delayMs = Math.min(MAX_DELAY_MS, Math.max(FIRST_DELAY_MS, 2 * this.#delayMs));
  }

  /** Returns undefined for a stream that was ended because it was idle. */
  async #read(link: Link): Promise<Ending | undefined> {
    let stream;
    try {
      stream = await link.call(watchJobs);
    } catch (error) {
      return { code: status.UNAVAILABLE, details: (error as Error).message };
    }
    this.#stream = stream;
    const onResponse = (response: sidecar.WatchJobsResponse): void => {
      // The status may overtake responses, which must not mix with those of the next stream.
      if (this.#stream === stream) {
        this.connector.confirm(link);
        [this.#isAnswered, this.#delayMs] = [true, 0];
        this.#onStates(response.jobs as sidecar.TrackedJob[]);
      }
    };
    stream.on('data', exceptHeartbeats(onResponse));
    this.#watchers.forEach((_, id) => this.#tell(id, true));
    this.#endIfIdle();
    const ended = await new Promise<Ending>((resolve) => stream.on('status', resolve));
    const wasIdle = this.#stream !== stream;
    this.#stream = undefined;
    this.#unsent.clear();
    return wasIdle ? undefined : ended;
  }

  #onStates(jobs: readonly sidecar.TrackedJob[]): void {
    for (const job of jobs) {
      this.#watchers.get(job.id)?.forEach((watcher) => watcher.onState(job));
      if (isLast(job)) {
        this.#watchers.delete(job.id);
      } else if (!this.#watchers.has(job.id)) {
        // An addition has crossed the last state, so the daemon would keep the job.
        this.#tell(job.id, false);
      }
    }
    this.#endIfIdle();
  }
}
