import { path } from "../api/client";
import type { JobPage, JobState, JobView } from "../api/types";
import { count, duration, NONE } from "../format";
import { decode, render } from "../payload";
import { link } from "../route";
import { type JobSelection, mayRetry, missingNodes } from "../state/jobs";
import { useResource } from "../state/resources";
import { Failure, Loaded } from "../ui/notes";
import { type Column, Table } from "../ui/table";
import type { Actions } from "./group-actions";

const PAGE = 100;
const SHOWN_ERROR_LENGTH = 200;

/** Values for `order_key`, `dedup_id` and `error`. */
export type JobSearch = Record<string, string>;

function ErrorLine({ error }: { error: string }) {
  const line = error.split("\n", 1)[0] ?? "";
  return <span class="breakable">{line.length > SHOWN_ERROR_LENGTH ? `${line.slice(0, SHOWN_ERROR_LENGTH)}…` : line}</span>;
}

/** Searches the jobs in all states. */
export function SearchForm({ group, search }: { group: string; search: JobSearch }) {
  return (
    <form
      class="bar-of-tools"
      onSubmit={(event) => {
        event.preventDefault();
        const stated = [...new FormData(event.currentTarget)].map(([name, value]) => [name, name === "job" ? String(value).trim() : String(value)]);
        location.hash = link("groups", { group, state: "any", ...Object.fromEntries(stated.filter(([, value]) => value !== "")) });
      }}
    >
      <label>
        Job id
        <input type="text" class="code" name="job" />
      </label>
      <label>
        Order key
        <input type="text" class="code" name="order_key" defaultValue={search.order_key} />
      </label>
      <label>
        Deduplication id
        <input type="text" class="code" name="dedup_id" defaultValue={search.dedup_id} />
      </label>
      <button type="submit">Find</button>
    </form>
  );
}

/** Retry and delete for a selection of jobs. */
export function Buttons({ actions, jobs, suffix = "", retries }: { actions: Actions; jobs: JobSelection; suffix?: string; retries: boolean }) {
  return (
    <span class="job-buttons">
      {retries && (
        <button type="button" onClick={() => actions.change({ verb: "retry", jobs })}>
          Retry{suffix}
        </button>
      )}
      <button type="button" onClick={() => actions.change({ verb: "delete", jobs })}>
        Delete{suffix}
      </button>
    </span>
  );
}

/** A page of the jobs of a group in one state, or in all. */
export function JobList({ group, state, search, after, actions }: { group: string; state: JobState | "any"; search: JobSearch; after?: string; actions: Actions }) {
  const page = useResource<JobPage>(path("jobs", { group, state, ...search, limit: PAGE, page_token: after }), 5000);
  const columns: Column<JobView>[] = [
    {
      id: "id",
      title: "Job",
      cell: (job) => (
        <>
          <a class="code job-id" href={link("groups", { group, state, job: job.id })}>
            {job.id}
          </a>
          <span class="below code breakable">{job.topic}</span>
          {job.order_key !== undefined && <span class="below breakable">key {job.order_key}</span>}
          {job.blocked_by !== undefined && (
            <a class="below job-id" href={link("groups", { group, state, job: job.blocked_by, blocker: "true" })}>
              blocked by {job.blocked_by}
            </a>
          )}
        </>
      ),
    },
    ...(state === "any" ? [{ id: "state", title: "State", cell: (job: JobView) => job.state }] : []),
    { id: "age", title: "Age", number: true, cell: (job) => duration(job.age_ms) },
    { id: "attempts", title: "Attempts", number: true, minor: true, cell: (job) => count(job.attempts) },
    state === "delayed"
      ? { id: "due", title: "Due in", number: true, cell: (job) => duration(job.due_in_ms) }
      : { id: "node", title: state === "running" ? "Worker" : "Node", minor: true, cell: (job) => job.worker ?? job.node },
    { id: "error", title: "Last error", minor: true, cell: (job) => <ErrorLine error={job.error ?? NONE} /> },
  ];
  return (
    <Loaded resource={page.value}>
      {(data) => (
        <>
          <div class="job-buttons">
            {search.error !== undefined && <span class="breakable">Error: {search.error}</span>}
            {state !== "any" && search.order_key === undefined && search.dedup_id === undefined && (
              <Buttons actions={actions} jobs={{ state, error: search.error }} suffix={search.error === undefined ? ` all ${state}` : " these"} retries={mayRetry(state, data.jobs)} />
            )}
          </div>
          {missingNodes(data) !== "" && <Failure>{missingNodes(data)}</Failure>}
          <Table caption="Jobs" columns={columns} rows={data.jobs} keyOf={(job) => job.node + job.id} empty={`There is no ${state === "any" ? "" : `${state} `}job${Object.keys(search).length > 0 ? " that matches" : ""}.`} />
          {data.next_page_token !== undefined && <a href={link("groups", { group, state, ...search, after: data.next_page_token })}>Next page</a>}
        </>
      )}
    </Loaded>
  );
}

/** One job with its content. */
export function JobDetails({ group, id, actions }: { group: string; id: string; actions: Actions }) {
  const found = useResource<JobPage>(path("job", { group, id }), 60_000);
  return <Loaded resource={found.value}>{(page) => page.jobs.map((job) => <Details key={job.node} job={job} actions={actions} />)}</Loaded>;
}

function Details({ job, actions }: { job: JobView; actions: Actions }) {
  const content = job.content;
  const facts = [["topic", job.topic], ["state", job.state], ["age", duration(job.age_ms)], ["attempts", job.attempts], ["node", job.node], ...(job.blocked_by === undefined ? [] : [["blocked by", job.blocked_by]]), ...Object.entries(content?.headers ?? {})];
  const payload = content?.payload === undefined ? render(decode(content?.payload_base64), "hex") : content.payload;
  return (
    <section class="card job" aria-label="Details of the job">
      <h2 class="code breakable">{job.id}</h2>
      <pre tabIndex={0}>{facts.map(([name, value]) => `${name}: ${value}`).join("\n")}</pre>
      {job.error !== undefined && <pre tabIndex={0}>{job.error}</pre>}
      {job.redacted ? <p class="hint">Error and payload need the right to subscribe to the topic.</p> : <pre tabIndex={0}>{payload}</pre>}
      <Buttons actions={actions} jobs={{ group: job.group, ids: [job.id], state: job.state }} suffix=" this job" retries={mayRetry(job.state, [job])} />
    </section>
  );
}
