import type { ActionResult, ErrorCount, JobGroup, JobGroups, JobState, JobView } from "../api/types";
import { duration, names, plural } from "../format";

/** The figures of a group at a time. */
export interface GroupSample {
  atMs: number;
  group: JobGroup;
  /** The nodes whose part the figures lack. */
  silentNodes: string[];
}

/** Why a list lacks a group. */
export function absence(all: JobGroups): string {
  return all.groups_not_shown === undefined
    ? "There is no such group."
    : `This group is not among the ${plural(all.groups.length, "group")} with the longest backlogs. If it exists, nexusd-cli JOBS LIST shows its jobs.`;
}

function haveSameNodes(one: GroupSample, other: GroupSample): boolean {
  return one.silentNodes.length === other.silentNodes.length && one.silentNodes.every((name) => other.silentNodes.includes(name));
}

/** The forecast follows the last minute. */
const TREND_MS = 60_000;

/** The change of a sum each second. Null at first, where other nodes have answered, and where the sum falls because a node has restarted or jobs were deleted. */
export function perSecond(samples: GroupSample[], sum: (group: JobGroup) => number): (number | null)[] {
  return samples.map((sample, i) => {
    const before = samples[i - 1];
    const rate = before === undefined || !haveSameNodes(before, sample) ? -1 : ((sum(sample.group) - sum(before.group)) * 1000) / (sample.atMs - before.atMs);
    return rate >= 0 ? rate : null;
  });
}

/** When no job will be waiting any more. */
export function forecast(samples: GroupSample[]): string {
  const last = samples.at(-1)!;
  const first = samples.find((sample) => last.atMs - sample.atMs <= TREND_MS && haveSameNodes(sample, last))!;
  if (last.group.waiting === 0) {
    return "No job is waiting";
  }
  const waiting = `${plural(last.group.waiting, "job")} waiting`;
  const fewer = first.group.waiting - last.group.waiting;
  if (last.group.workers === 0 || first === last) {
    return last.group.workers === 0 ? `${waiting} without a worker` : waiting;
  }
  return fewer > 0 ? `${waiting}, empty in about ${duration(Math.round((last.group.waiting * (last.atMs - first.atMs)) / fewer))}` : `${waiting}, and the backlog is not shrinking`;
}

/** Jobs of a group: those with `ids`, or else all that match. */
export interface JobSelection {
  /** Another filter of the group than that of the page. */
  group?: string;
  ids?: string[];
  state?: JobState;
  error?: string;
}

export interface JobAction {
  verb: "retry" | "delete" | "move";
  jobs: JobSelection;
  /** The target of a move. */
  to?: string;
}

const PAST = { retry: "retried", delete: "deleted", move: "moved" };

/** Of waiting jobs, only dead letters can be retried. */
export function mayRetry(state: JobState, jobs: JobView[]): boolean {
  return state === "failed" || state === "delayed" || (state === "waiting" && jobs.some((job) => job.dead_letter));
}

export function selectionText({ ids, state, error }: JobSelection): string {
  const kind = state === undefined ? "job" : `${state} job`;
  return ids !== undefined ? `the ${kind} ${ids.join(", ")}` : error !== undefined ? `${kind}s with the error: ${error}` : `all ${kind}s`;
}

export function outcomeOf({ verb }: JobAction, announced: number, changed: number): string {
  const left = announced > changed ? ` ${plural(announced - changed, "job was", "jobs were")} left alone: changed since the count, or not reached.` : "";
  return `${plural(changed, "job")} ${PAST[verb]}.${left}`;
}

export type ErrorRow = Required<ErrorCount>;

/** Keeps each row in its place, because it has buttons. An error without jobs stays with 0, and new errors follow at the end. */
export function steadyRows(shown: ErrorRow[], counted: ErrorCount[]): ErrorRow[] {
  const jobsByError = new Map(shown.map(({ error }) => [error, 0]));
  counted.forEach(({ error = "", jobs }) => jobsByError.set(error, jobs));
  return [...jobsByError].map(([error, jobs]) => ({ error, jobs }));
}

/** The nodes that have not taken part; empty if all have. */
export function missingNodes({ silent_nodes: silent }: Pick<ActionResult, "silent_nodes">): string {
  return silent.length > 0 ? `No complete answer from ${names(silent, 10)}.` : "";
}
