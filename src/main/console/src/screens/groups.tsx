import type { JobGroup, JobGroups } from "../api/types";
import { bytes, count, duration, NONE } from "../format";
import { groupsAnswer } from "../state/answers";
import { useResource } from "../state/resources";
import { Levels } from "../ui/levels";
import { Mark } from "../ui/mark";
import { Loaded } from "../ui/notes";
import { type Column, Table } from "../ui/table";

const COLUMNS: Column<JobGroup>[] = [
  {
    id: "group",
    title: "Group",
    value: (row) => row.group,
    cell: (row) => (
      <>
        <b>{row.group}</b> {row.declared && <span class="kind">declared</span>}
        <span class="below code">
          <Levels of={row.filter} />
        </span>
      </>
    ),
  },
  { id: "backlog", title: "Backlog", number: true, value: (row) => row.backlog, cell: (row) => count(row.backlog) },
  { id: "oldest_age_ms", title: "Oldest", number: true, value: (row) => row.oldest_age_ms, cell: (row) => (row.backlog === 0 ? NONE : duration(row.oldest_age_ms)) },
  { id: "running", title: "Running", number: true, minor: true, value: (row) => row.running, cell: (row) => count(row.running) },
  { id: "workers", title: "Workers", number: true, value: (row) => row.workers, cell: (row) => count(row.workers) },
  { id: "redelivered", title: "Redelivered", number: true, minor: true, value: (row) => row.redelivered, cell: (row) => count(row.redelivered) },
  { id: "dead_letters", title: "Dead letters", number: true, minor: true, value: (row) => row.dead_letters, cell: (row) => count(row.dead_letters) },
  { id: "single_copy", title: "Single copy", number: true, minor: true, value: (row) => row.single_copy, cell: (row) => count(row.single_copy) },
  { id: "bytes", title: "Size", number: true, minor: true, value: (row) => row.bytes, cell: (row) => bytes(row.bytes) },
];

/** The acknowledged groups, each summed over the mesh. */
export function Groups() {
  const groups = useResource<JobGroups>("groups", 5000);
  return (
    <>
      <h1>Groups</h1>
      <Loaded resource={groups.value}>{(data) => <Figures data={data} />}</Loaded>
    </>
  );
}

function Figures({ data }: { data: JobGroups }) {
  const answer = groupsAnswer(data);
  return (
    <>
      <p class="verdict">
        <Mark level={answer.level} />
        {answer.text}
      </p>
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
