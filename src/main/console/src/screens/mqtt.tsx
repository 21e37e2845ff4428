import { path } from "../api/client";
import type { MqttClient, MqttClients } from "../api/types";
import { count, duration, NONE } from "../format";
import { link, route } from "../route";
import { useResource } from "../state/resources";
import { Loaded } from "../ui/notes";
import { End, literal, Selector, Verdict } from "../ui/selection";
import { type Column, Table } from "../ui/table";

const COLUMNS: Column<MqttClient>[] = [
  {
    id: "client_id",
    title: "Client",
    value: (row) => row.client_id,
    cell: (row) => (
      <>
        <a href={link("mqtt", { pattern: literal(row.client_id) })}>{row.client_id}</a>
        <span class="below code">
          {row.principal} {row.address}
        </span>
      </>
    ),
  },
  { id: "state", title: "State", value: (row) => String(row.connected), cell: (row) => (row.connected ? "connected" : "away") },
  { id: "node", title: "Node", value: (row) => row.node, cell: (row) => row.node },
  { id: "version", title: "Version", minor: true, value: (row) => row.version, cell: (row) => row.version || NONE },
  { id: "filters", title: "Filters", number: true, minor: true, value: (row) => row.filters, cell: (row) => count(row.filters) },
  { id: "queued", title: "Queued", number: true, value: (row) => row.queued, cell: (row) => count(row.queued) },
  { id: "published", title: "Published", number: true, minor: true, value: (row) => row.published, cell: (row) => count(row.published) },
  { id: "since_ms", title: "Since", number: true, minor: true, value: (row) => row.since_ms, cell: (row) => duration(row.since_ms) },
  { id: "expires_in_ms", title: "Expires", number: true, minor: true, value: (row) => row.expires_in_ms, cell: (row) => (row.connected ? NONE : duration(row.expires_in_ms)) },
];

/** The MQTT sessions of all nodes. Those that match a pattern can be ended. */
export function Mqtt() {
  const pattern = route.value.parameters.get("pattern") ?? "";
  const away = route.value.parameters.get("away") === "true" ? "true" : undefined;
  const target = path("mqtt", { pattern: pattern || undefined, away });
  const answer = useResource<MqttClients>(target, 5000);
  return (
    <>
      <h1>MQTT</h1>
      <Selector key={target} screen="mqtt" label="Client id" example="sensor-*" pattern={pattern} away={away} />
      <Loaded resource={answer.value}>{(data) => <Sessions data={data} target={pattern === "" ? undefined : target} />}</Loaded>
    </>
  );
}

function Sessions({ data, target }: { data: MqttClients; target?: string }) {
  const total = data.connected + data.away;
  return (
    <>
      <Verdict data={data} />
      {target === undefined ? <p class="hint">To end sessions, select a client or enter a pattern; * stands for any text.</p> : <End key={target} target={target} total={total} noun="session" />}
      <Table caption="MQTT sessions" columns={COLUMNS} rows={data.clients} keyOf={(row) => `${row.node}/${row.client_id}`} empty="There is no such MQTT session." />
      {total > data.clients.length && <p class="hint">{count(total - data.clients.length)} sessions with later client ids are not listed.</p>}
    </>
  );
}
