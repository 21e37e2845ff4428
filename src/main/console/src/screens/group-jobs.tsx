import { path } from "../api/client";
import type { JobPage, JobState, JobView } from "../api/types";
import { count, duration, NONE } from "../format";
import { decode, render } from "../payload";
import { link } from "../route";
import { byError, missingNodes } from "../state/jobs";
import { useResource } from "../state/resources";
import { Failure, Loaded } from "../ui/notes";
import { type Column, Table } from "../ui/table";
import type { Actions } from "./group-actions";

const PAGE = 500;
const SHOWN_ERRORS = 10;

/** Retry and delete for a selection of jobs. */
export function Buttons({ actions, selection, suffix = "", retries = true }: { actions: Actions; selection: object; suffix?: string; retries?: boolean }) {
  return (
    <span class="job-buttons">
      {retries && (
        <button type="button" onClick={() => actions.change("retry", selection)}>
          Retry{suffix}
        </button>
      )}
      <button type="button" onClick={() => actions.change("delete", selection)}>
        Delete{suffix}
      </button>
    </span>
  );
}

/** A page of the jobs of a group in one state. */
export function JobList({ group, state, after, actions }: { group: string; state: JobState; after?: string; actions: Actions }) {
  const page = useResource<JobPage>(path("jobs", { group, state, limit: PAGE, page_token: after }), 5000);
  const columns: Column<JobView>[] = [
    {
      id: "id",
      title: "Job",
      cell: (job) => (
        <>
          <a class="code breakable" href={link("groups", { group, state, job: job.id })}>
            {job.id}
          </a>
          <span class="below code breakable">{job.topic}</span>
        </>
      ),
    },
    { id: "age", title: "Age", number: true, cell: (job) => duration(job.age_ms) },
    { id: "attempts", title: "Attempts", number: true, minor: true, cell: (job) => count(job.attempts) },
    state === "delayed"
      ? { id: "due", title: "Due in", number: true, cell: (job) => duration(job.due_in_ms) }
      : { id: "node", title: state === "running" ? "Worker" : "Node", minor: true, cell: (job) => job.worker ?? job.node },
    { id: "error", title: "Last error", minor: true, cell: (job) => <span class="breakable">{job.error?.split("\n", 1)[0] ?? NONE}</span> },
  ];
  return (
    <Loaded resource={page.value}>
      {(data) => (
        <>
          {missingNodes(data) !== "" && <Failure>{missingNodes(data)}</Failure>}
          {state === "failed" && data.jobs.length > 0 && <Errors page={data} actions={actions} />}
          <Table caption="Jobs" columns={columns} rows={data.jobs} keyOf={(job) => job.node + job.id} empty={`There is no ${state} job.`} />
          {data.next_page_token !== undefined && <a href={link("groups", { group, state, after: data.next_page_token })}>Next page</a>}
        </>
      )}
    </Loaded>
  );
}

function Errors({ page, actions }: { page: JobPage; actions: Actions }) {
  const kinds = byError(page.jobs).slice(0, SHOWN_ERRORS);
  const columns: Column<(typeof kinds)[number]>[] = [
    { id: "error", title: "Error", cell: (kind) => <span class="breakable">{kind.error}</span> },
    { id: "jobs", title: page.next_page_token === undefined ? "Jobs" : "Jobs on this page", number: true, cell: (kind) => count(kind.ids.length) },
    { id: "actions", title: "Actions", cell: (kind) => <Buttons actions={actions} selection={{ ids: kind.ids }} /> },
  ];
  return <Table caption="Failures by error" columns={columns} rows={kinds} keyOf={(kind) => kind.error} empty="" />;
}

/** One job with its content. */
export function JobDetails({ group, id, actions }: { group: string; id: string; actions: Actions }) {
  const found = useResource<JobPage>(path("job", { group, id }), 60_000);
  return <Loaded resource={found.value}>{(page) => page.jobs.map((job) => <Details key={job.node} job={job} actions={actions} />)}</Loaded>;
}

function Details({ job, actions }: { job: JobView; actions: Actions }) {
  const content = job.content;
  const facts = [["topic", job.topic], ["state", job.state], ["age", duration(job.age_ms)], ["attempts", job.attempts], ["node", job.node], ...Object.entries(content?.headers ?? {})];
  const payload = content?.payload === undefined ? render(decode(content?.payload_base64), "hex") : content.payload;
  return (
    <section class="card job" aria-label="Details of the job">
      <h2 class="code breakable">{job.id}</h2>
      <pre tabIndex={0}>{facts.map(([name, value]) => `${name}: ${value}`).join("\n")}</pre>
      {job.error !== undefined && <pre tabIndex={0}>{job.error}</pre>}
      {job.redacted ? <p class="hint">Error and payload need the right to subscribe to the topic.</p> : <pre tabIndex={0}>{payload}</pre>}
      <Buttons actions={actions} selection={{ ids: [job.id] }} suffix=" this job" retries={job.state !== "running"} />
    </section>
  );
}
