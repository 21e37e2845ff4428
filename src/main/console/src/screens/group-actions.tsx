import { useState } from "preact/hooks";
import { request } from "../api/client";
import type { ActionResult } from "../api/types";
import { plural } from "../format";
import { missingNodes } from "../state/jobs";
import { Failure } from "../ui/notes";

const PAST = { retry: "retried", delete: "deleted", move: "moved" };

export interface Actions {
  /** Counts the selected jobs, and asks before it changes them. */
  change: (verb: keyof typeof PAST, selection: object) => void;
  setPaused: (paused: boolean) => void;
  /** Grows with each change, so that lists are read again. */
  revision: number;
  status: Status;
  dismiss: () => void;
}

interface Status {
  text?: string;
  problem?: string;
  confirm?: () => void;
}

/** The actions on one group. */
export function useActions(group: string): Actions {
  const [status, setStatus] = useState<Status>({});
  const [revision, setRevision] = useState(0);
  const post = (target: string, body: object) => request<ActionResult>(target, { method: "POST", body: { group, ...body } });
  const show = (outcome: Promise<Status>) => void outcome.then(setStatus, (error: Error) => setStatus({ problem: error.message }));

  async function run(verb: string, body: object): Promise<ActionResult> {
    let result: ActionResult | undefined;
    do {
      setStatus({ text: `${plural(result?.jobs ?? 0, "job")} so far…` });
      result = await post(`jobs/${verb}`, { ...body, progress: true, operation: result?.operation });
    } while (result.operation !== undefined);
    return result;
  }

  async function apply(verb: keyof typeof PAST, selection: object): Promise<Status> {
    const result = await run(verb, selection);
    const others = result.skipped + result.unknown_ids.length;
    setRevision((before) => before + 1);
    return { text: `${plural(result.jobs, "job")} ${PAST[verb]}${others > 0 ? `, ${others} skipped` : ""}.`, problem: missingNodes(result) };
  }

  return {
    status,
    revision,
    dismiss: () => setStatus({}),
    change: (verb, selection) =>
      show(run(verb, { ...selection, dry_run: true }).then((counted) => ({ text: `${plural(counted.jobs, "job")} will be ${PAST[verb]}.`, confirm: () => show(apply(verb, selection)) }))),
    setPaused: (paused) => show(post(paused ? "groups/pause" : "groups/resume", {}).then((result) => ({ text: `The group is ${paused ? "paused" : "resumed"}.`, problem: missingNodes(result) }))),
  };
}

/** The question, the progress or the outcome of the last action. It stays in view, because its button may be far below. */
export function ActionStatus({ actions: { status, dismiss } }: { actions: Actions }) {
  return (
    <div role="status" class="action-status">
      {status.text !== undefined && <b>{status.text}</b>}
      {status.problem && <Failure>{status.problem}</Failure>}
      {status.confirm !== undefined && (
        <>
          <button type="button" onClick={status.confirm}>
            Confirm
          </button>
          <button type="button" onClick={dismiss}>
            Cancel
          </button>
        </>
      )}
    </div>
  );
}
