import type { JobGroup, JobGroups } from "../api/types";
import { bytes, count, duration, NONE } from "../format";
import { link, route } from "../route";
import { groupsAnswer } from "../state/answers";
import { deadServers, useResource } from "../state/resources";
import { Levels } from "../ui/levels";
import { Mark } from "../ui/mark";
import { Loaded } from "../ui/notes";
import { type Column, Table } from "../ui/table";
import { GroupPage, Warnings } from "./group";
import { TrackedJobForm, TrackedJobPage } from "./tracked-job";

const COLUMNS: Column<JobGroup>[] = [
  {
    id: "group",
    title: "Group",
    value: (row) => row.group,
    cell: (row) => (
      <>
        <a href={link("groups", { group: `${row.group}/${row.filter}` })}>
          <b>{row.group}</b>
        </a>{" "}
        {row.declared && <span class="kind">declared</span>} {row.paused_ms > 0 && <span class="kind">paused</span>}
        <span class="below code">
          <Levels of={row.filter} />
        </span>
      </>
    ),
  },
  { id: "backlog", title: "Backlog", number: true, value: (row) => row.backlog, cell: (row) => count(row.backlog) },
  { id: "failed", title: "Failed", number: true, value: (row) => row.failed, cell: (row) => count(row.failed) },
  { id: "oldest_age_ms", title: "Oldest", number: true, minor: true, value: (row) => row.oldest_age_ms, cell: (row) => (row.backlog === 0 ? NONE : duration(row.oldest_age_ms)) },
  { id: "running", title: "Running", number: true, minor: true, value: (row) => row.running, cell: (row) => count(row.running) },
  { id: "workers", title: "Workers", number: true, value: (row) => row.workers, cell: (row) => count(row.workers) },
  { id: "redelivered", title: "Redelivered", number: true, minor: true, value: (row) => row.redelivered, cell: (row) => count(row.redelivered) },
  { id: "dead_letters", title: "Dead letters", number: true, minor: true, value: (row) => row.dead_letters, cell: (row) => count(row.dead_letters) },
  { id: "single_copy", title: "Single copy", number: true, minor: true, value: (row) => row.single_copy, cell: (row) => count(row.single_copy) },
  { id: "on_no_disk", title: "On no disk", number: true, minor: true, value: (row) => row.on_no_disk, cell: (row) => count(row.on_no_disk) },
  { id: "bytes", title: "Size", number: true, minor: true, value: (row) => row.bytes, cell: (row) => bytes(row.bytes) },
];

/** The acknowledged groups, each summed over the mesh. */
export function Groups() {
  const tracked = route.value.parameters.get("tracked");
  const groups = useResource<JobGroups>(tracked === null ? "groups" : undefined, 5000);
  if (tracked !== null) {
    return <TrackedJobPage key={tracked} id={tracked} />;
  }
  const selected = route.value.parameters.get("group");
  if (selected !== null) {
    return <Loaded resource={groups.value}>{(data) => <GroupPage key={selected} group={selected} all={data} />}</Loaded>;
  }
  return (
    <>
      <h1>Groups</h1>
      <Loaded resource={groups.value}>{(data) => <Figures data={data} />}</Loaded>
      <TrackedJobForm />
    </>
  );
}

function Figures({ data }: { data: JobGroups }) {
  const answer = groupsAnswer(data, deadServers.value);
  return (
    <>
      <p class="verdict">
        <Mark level={answer.level} />
        {answer.text}
      </p>
      <Warnings of={data.groups} />
      <p class="hint">Acknowledged groups, summed over all nodes. The backlog waits for a worker. A job with a single copy would be lost with its node.</p>
      <Table
        caption="Groups"
        columns={COLUMNS}
        rows={data.groups}
        keyOf={(row) => `${row.group}/${row.filter}`}
        sortBy="backlog"
        textOf={(row) => `${row.group} ${row.filter}`}
        empty="There is no acknowledged group. One begins with its first worker, or when jobs.groups declares it."
      />
      {data.groups_not_shown !== undefined && <p class="hint">{count(data.groups_not_shown)} groups with shorter backlogs are not listed.</p>}
      {data.groups.length > 0 && (
        <p class="hint">
          <span class="code">nexusd-cli GROUPS PURGE name</span> drops a backlog, and <span class="code">GROUPS DELETE name</span> ends a group.
        </p>
      )}
    </>
  );
}
