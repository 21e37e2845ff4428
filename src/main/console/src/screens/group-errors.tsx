import { useMemo, useRef } from "preact/hooks";
import { path } from "../api/client";
import type { JobErrors } from "../api/types";
import { count, plural } from "../format";
import { link } from "../route";
import { type ErrorRow, missingNodes, steadyRows } from "../state/jobs";
import { useResource } from "../state/resources";
import { Failure, Loaded } from "../ui/notes";
import { type Column, Table } from "../ui/table";
import type { Actions } from "./group-actions";
import { Buttons } from "./group-jobs";

/** The nodes read every failed job for an answer. */
const EVERY_MS = 30_000;

/** All failed jobs of a group by the kind of their error. */
export function Errors({ group, actions }: { group: string; actions: Actions }) {
  const answer = useResource<JobErrors>(path("jobs/errors", { group }), EVERY_MS).value;
  const shown = useRef<ErrorRow[]>([]);
  const rows = useMemo(() => (shown.current = steadyRows(shown.current, answer.data?.errors ?? [])), [answer.data]);
  const columns: Column<ErrorRow>[] = [
    {
      id: "error",
      title: "Error",
      cell: ({ error }) => (
        <a class="breakable" href={link("groups", { group, state: "failed", error })}>
          {error}
        </a>
      ),
    },
    { id: "jobs", title: "Jobs", number: true, cell: (row) => count(row.jobs) },
    { id: "actions", title: "Actions", cell: ({ error }) => <Buttons actions={actions} jobs={{ state: "failed", error }} retries /> },
  ];
  return (
    <Loaded resource={answer}>
      {(data) => (
        <>
          {rows.length > 0 && <Table caption="Failures by error" columns={columns} rows={rows} keyOf={(row) => row.error} textOf={(row) => row.error} empty="" />}
          {data.other_jobs > 0 && <p class="hint">{plural(data.other_jobs, "job has", "jobs have")} further errors, which are not listed.</p>}
          {missingNodes(data) !== "" && <Failure>{missingNodes(data)} The errors there are not counted.</Failure>}
        </>
      )}
    </Loaded>
  );
}
