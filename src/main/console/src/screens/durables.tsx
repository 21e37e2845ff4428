import { path } from "../api/client";
import type { Durable, DurableList } from "../api/types";
import { count, duration, NONE } from "../format";
import { link, route } from "../route";
import { useResource } from "../state/resources";
import { Loaded } from "../ui/notes";
import { End, literal, Selector, Verdict } from "../ui/selection";
import { type Column, Table } from "../ui/table";

const COLUMNS: Column<Durable>[] = [
  { id: "name", title: "Name", value: (row) => row.name, cell: (row) => <a href={link("durables", { pattern: literal(row.name), principal: row.principal })}>{row.name}</a> },
  { id: "principal", title: "Principal", minor: true, value: (row) => row.principal, cell: (row) => row.principal },
  { id: "state", title: "State", value: (row) => String(row.connected), cell: (row) => `${row.connected ? "connected" : "away"} for ${duration(row.since_ms)}` },
  { id: "node", title: "Node", minor: true, value: (row) => row.node, cell: (row) => row.node },
  { id: "queued", title: "Backlog", number: true, value: (row) => row.queued, cell: (row) => count(row.queued) },
  { id: "expires_in_ms", title: "Expires", number: true, value: (row) => row.expires_in_ms, cell: (row) => (row.connected ? NONE : duration(row.expires_in_ms)) },
];

/** The durable subscriptions of all nodes. Those that match a pattern can be ended. */
export function Durables() {
  const { parameters } = route.value;
  const pattern = parameters.get("pattern") ?? "";
  const away = parameters.get("away") === "true" ? "true" : undefined;
  const target = path("durables", { pattern: pattern || undefined, principal: parameters.get("principal") ?? undefined, away });
  const answer = useResource<DurableList>(target, 5000);
  return (
    <>
      <h1>Durables</h1>
      <Selector key={target} screen="durables" label="Name" example="billing-*" pattern={pattern} away={away} />
      <Loaded resource={answer.value}>{(data) => <Names data={data} target={pattern === "" ? undefined : target} />}</Loaded>
    </>
  );
}

function Names({ data, target }: { data: DurableList; target?: string }) {
  const total = data.connected + data.away;
  return (
    <>
      <Verdict data={data} />
      {target === undefined ? <p class="hint">To end durable subscriptions, select a name or enter a pattern; * stands for any text.</p> : <End key={target} target={target} total={total} noun="subscription" />}
      <Table caption="Durable subscriptions" columns={COLUMNS} rows={data.durables} keyOf={(row) => `${row.node}/${row.principal}/${row.name}`} empty="There is no such durable subscription." />
      {total > data.durables.length && <p class="hint">{count(total - data.durables.length)} subscriptions with later names are not listed.</p>}
    </>
  );
}
