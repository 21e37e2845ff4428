import type { ActionResult, JobGroup, JobView } from "../api/types";
import { duration, names, plural } from "../format";

/** The figures of a group at a time. */
export interface GroupSample {
  atMs: number;
  group: JobGroup;
}

/** The forecast follows the last minute. */
const TREND_MS = 60_000;

/** The change of a sum each second. Null at first, and where the sum falls because a node has restarted or jobs were deleted. */
export function perSecond(samples: GroupSample[], sum: (group: JobGroup) => number): (number | null)[] {
  return samples.map((sample, i) => {
    const before = samples[i - 1];
    const rate = before === undefined ? -1 : ((sum(sample.group) - sum(before.group)) * 1000) / (sample.atMs - before.atMs);
    return rate >= 0 ? rate : null;
  });
}

/** When no job will be waiting any more. */
export function forecast(samples: GroupSample[]): string {
  const last = samples.at(-1)!;
  const first = samples.find((sample) => last.atMs - sample.atMs <= TREND_MS)!;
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

/** Groups jobs by the first line of their errors, the most frequent first. Errors that differ only in numbers and ids are the same. */
export function byError(jobs: JobView[]): { error: string; ids: string[] }[] {
  const kinds = new Map<string, { error: string; ids: string[] }>();
  for (const job of jobs) {
    const error = (job.error ?? (job.redacted ? "hidden" : "none")).split("\n", 1)[0]!;
    const kind = error.replace(/[0-9a-f]{8}[0-9a-f-]*|\d+/gi, "#");
    const same = kinds.get(kind) ?? { error, ids: [] };
    same.ids.push(job.id);
    kinds.set(kind, same);
  }
  return [...kinds.values()].sort((a, b) => b.ids.length - a.ids.length);
}

/** The nodes that have not taken part; empty if all have. */
export function missingNodes({ silent_nodes: silent }: Pick<ActionResult, "silent_nodes">): string {
  return silent.length > 0 ? `No complete answer from ${names(silent, 10)}.` : "";
}
