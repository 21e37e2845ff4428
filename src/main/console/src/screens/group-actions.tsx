import { useEffect, useState } from "preact/hooks";
import { request } from "../api/client";
import type { ActionResult } from "../api/types";
import { count, plural } from "../format";
import { link, route } from "../route";
import { type JobAction, missingNodes, outcomeOf, selectionText } from "../state/jobs";
import { refresh } from "../state/resources";
import { Failure } from "../ui/notes";
import { Question } from "../ui/question";

const TITLES = { retry: "Retry", delete: "Delete", move: "Move" };

export interface Actions {
  /** Counts the selected jobs, and asks before it changes them. */
  change: (action: JobAction) => void;
  setPaused: (paused: boolean) => void;
}

interface Status {
  text?: string;
  problem?: string;
}

/** Follows an action to its end. */
async function run(group: string, { verb, jobs, to }: JobAction, options: object, onProgress: (jobs: number) => void, signal?: AbortSignal): Promise<ActionResult> {
  let result: ActionResult | undefined;
  do {
    const body: object = { ...jobs, group: jobs.group ?? group, all: jobs.ids === undefined, to, ...options, progress: true, operation: result?.operation };
    result = await request<ActionResult>(`jobs/${verb}`, { method: "POST", body, signal });
    onProgress(result.jobs);
  } while (result.operation !== undefined);
  return result;
}

/** The actions on one group, and the elements that show their question and outcome. */
export function useActions(group: string) {
  const [asked, setAsked] = useState<JobAction>();
  const [status, setStatus] = useState<Status>({});
  const show = (outcome: Promise<Status>) => void outcome.then(setStatus, (error: Error) => setStatus({ problem: error.message })).finally(refresh);

  async function apply(action: JobAction, counted: ActionResult): Promise<Status> {
    const page = route.peek();
    const result = await run(group, action, { selection: counted.selection }, (jobs) => setStatus({ text: `${plural(jobs, "job")} so far…` }));
    if (action.verb === "delete" && action.jobs.ids !== undefined && result.jobs > 0 && route.peek() === page) {
      location.hash = link("groups", { group, state: action.jobs.state ?? "any" });
    }
    return { text: outcomeOf(action, counted.jobs, result.jobs), problem: missingNodes(result) };
  }

  const actions: Actions = {
    change: setAsked,
    setPaused: (paused) =>
      show(
        request<ActionResult>(paused ? "groups/pause" : "groups/resume", { method: "POST", body: { group } }).then((result) => ({
          text: `The group is ${paused ? "paused" : "resumed"}.`,
          problem: missingNodes(result),
        })),
      ),
  };
  const elements = (
    <>
      {asked !== undefined && <JobQuestion group={group} action={asked} onConfirm={(counted) => (setAsked(undefined), show(apply(asked, counted)))} onClose={() => setAsked(undefined)} />}
      <div role="status" class="action-status">
        {status.text !== undefined && <b>{status.text}</b>}
        {status.problem && <Failure>{status.problem}</Failure>}
        {(status.text ?? status.problem) !== undefined && (
          <button type="button" onClick={() => setStatus({})}>
            Close
          </button>
        )}
      </div>
    </>
  );
  return { actions, elements };
}

/** The nodes hold the jobs that they count here, and the confirmation changes no others. */
function JobQuestion({ group, action, onConfirm, onClose }: { group: string; action: JobAction; onConfirm: (counted: ActionResult) => void; onClose: () => void }) {
  const [counted, setCounted] = useState<ActionResult>();
  const [problem, setProblem] = useState<string>();
  useEffect(() => {
    const closed = new AbortController();
    run(group, action, { dry_run: true, hold: true }, () => undefined, closed.signal).then(setCounted, (error: Error) => setProblem(error.message));
    return () => closed.abort();
  }, [group, action]);
  const facts: [string, string][] = [
    ["Group", action.jobs.group ?? group],
    ["Selection", selectionText(action.jobs)],
    ...(action.to === undefined ? [] : [["Target", action.to] as [string, string]]),
    ["Jobs", counted !== undefined ? count(counted.jobs) : problem === undefined ? "counting…" : "not counted"],
  ];
  const mayConfirm = counted?.selection !== undefined && counted.jobs > 0;
  return (
    <Question title={`${TITLES[action.verb]} jobs?`} facts={facts} action={TITLES[action.verb]} onConfirm={mayConfirm ? () => onConfirm(counted) : undefined} onClose={onClose}>
      {problem !== undefined && <Failure>{problem}</Failure>}
      {counted !== undefined && <p>{plural(counted.jobs, "job")} counted. Jobs that come later are left alone.</p>}
      {counted !== undefined && counted.skipped > 0 && <p>The action does not apply to {plural(counted.skipped, "further job")}.</p>}
      {counted !== undefined && missingNodes(counted) !== "" && <Failure>{missingNodes(counted)} The jobs there may be left out.</Failure>}
    </Question>
  );
}
