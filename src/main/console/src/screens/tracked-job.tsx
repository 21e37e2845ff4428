import { useState } from "preact/hooks";
import { path, request } from "../api/client";
import type { TrackedJobView, TrackedOutput } from "../api/types";
import { moment } from "../format";
import { decode, render } from "../payload";
import { link } from "../route";
import { refresh, useResource } from "../state/resources";
import { Failure, Loaded } from "../ui/notes";
import { Question } from "../ui/question";

const CANCELLABLE = ["delayed", "waiting", "running", "failed"];

/** Asks for the id of a tracked job. */
export function TrackedJobForm({ id }: { id?: string }) {
  return (
    <form
      class="bar-of-tools"
      onSubmit={(event) => {
        event.preventDefault();
        location.hash = link("groups", { tracked: String(new FormData(event.currentTarget).get("id")).trim() });
      }}
    >
      <label>
        Id of a tracked job
        <input type="text" class="code" name="id" required defaultValue={id} />
      </label>
      <button type="submit">Look up</button>
    </form>
  );
}

/** One tracked job, also after its end. */
export function TrackedJobPage({ id }: { id: string }) {
  const found = useResource<TrackedJobView>(path("jobs/tracked", { id }), 2000);
  return (
    <>
      <h1>Tracked job</h1>
      <TrackedJobForm id={id} />
      <Loaded resource={found.value}>{(job) => <Details job={job} />}</Loaded>
    </>
  );
}

function Details({ job }: { job: TrackedJobView }) {
  const times: [string, number][] = [
    ["published", job.published_ms],
    ["due", job.due_ms],
    ["started", job.started_ms],
    ["ended", job.ended_ms],
    ["kept until", job.kept_until_ms],
  ];
  const facts = [
    ["state", job.stopping ? `${job.state}, stopping` : job.state],
    ["topic", job.topic],
    ["attempts", job.attempts],
    ...times.filter(([, atMs]) => atMs > 0).map(([name, atMs]) => [name, moment(atMs, Date.now())]),
  ];
  return (
    <section class="card job" aria-label="Details of the job">
      <h2 class="code breakable">{job.id}</h2>
      <p class="breakable">
        Group <a href={link("groups", { group: job.group })}>{job.group}</a>
      </p>
      <pre tabIndex={0}>{facts.map(([name, value]) => `${name}: ${value}`).join("\n")}</pre>
      {job.error !== undefined && (
        <>
          <h3>Last error</h3>
          <pre tabIndex={0}>{job.error}</pre>
        </>
      )}
      <Output title="Progress" output={job.progress} />
      <Output title="Result" output={job.result} />
      {job.redacted && <p class="hint">Error, progress and result need the right to subscribe to the topic.</p>}
      <Cancellation job={job} />
    </section>
  );
}

function Output({ title, output }: { title: string; output?: TrackedOutput }) {
  if (output === undefined) {
    return null;
  }
  const text = output.payload_base64 === undefined ? render(new TextEncoder().encode(output.payload ?? ""), "text") : render(decode(output.payload_base64), "hex");
  return (
    <>
      <h3>{title}</h3>
      {output.content_type !== undefined && <p class="hint breakable">{output.content_type}</p>}
      {text === "" ? <p class="hint">It is empty.</p> : <pre tabIndex={0}>{text}</pre>}
    </>
  );
}

function outcomeOf(job: TrackedJobView): string {
  if (job.stopping) {
    return "The handler was told to stop.";
  }
  return job.state === "cancelled" ? "The job is cancelled." : `The job was ${job.state} already.`;
}

function Cancellation({ job }: { job: TrackedJobView }) {
  const [isAsked, setAsked] = useState(false);
  const [status, setStatus] = useState<{ text?: string; problem?: string }>({});
  const cancel = () => {
    setAsked(false);
    void request<TrackedJobView>("jobs/cancel", { method: "POST", body: { id: job.id } })
      .then(
        (after) => setStatus({ text: outcomeOf(after) }),
        (error: Error) => setStatus({ problem: error.message }),
      )
      .finally(refresh);
  };
  const facts: [string, string][] = [
    ["Job", job.id],
    ["Group", job.group],
  ];
  return (
    <>
      {CANCELLABLE.includes(job.state) && !job.stopping && (
        <span class="job-buttons">
          <button type="button" onClick={() => setAsked(true)}>
            Cancel this job
          </button>
        </span>
      )}
      {isAsked && (
        <Question title="Cancel the job?" facts={facts} action="Stop the job" onConfirm={cancel} onClose={() => setAsked(false)}>
          <p>It will not start again. If a running handler still completes, the job is done.</p>
        </Question>
      )}
      <div role="status">
        {status.text !== undefined && <b>{status.text}</b>}
        {status.problem !== undefined && <Failure>{status.problem}</Failure>}
      </div>
    </>
  );
}
