import { useState } from "preact/hooks";
import { path, request } from "../api/client";
import type { MqttClient, MqttClients, MqttTotals } from "../api/types";
import { count, duration, NONE } from "../format";
import { link, route } from "../route";
import { useResource } from "../state/resources";
import { Mark } from "../ui/mark";
import { Failure, Loaded } from "../ui/notes";
import { type Column, Table } from "../ui/table";

/** The pattern that matches exactly this client id. */
function literal(id: string): string {
  return id.replace(/[\\*]/g, "\\$&");
}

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
      <form
        key={target}
        class="bar-of-tools"
        onSubmit={(event) => {
          event.preventDefault();
          const fields = new FormData(event.currentTarget);
          location.hash = link("mqtt", { pattern: String(fields.get("pattern")), away: String(fields.has("away")) });
        }}
      >
        <label class="grow">
          Client id
          <input type="text" class="code" name="pattern" defaultValue={pattern} placeholder="sensor-*" />
        </label>
        <label>
          <input type="checkbox" name="away" defaultChecked={away !== undefined} /> Only without a connection
        </label>
        <button type="submit" class="main">
          Select
        </button>
      </form>
      <Loaded resource={answer.value}>{(data) => <Sessions data={data} target={pattern === "" ? undefined : target} />}</Loaded>
    </>
  );
}

function Sessions({ data, target }: { data: MqttClients; target?: string }) {
  const total = data.connected + data.away;
  return (
    <>
      <p class="verdict">
        <Mark level={data.silent_nodes.length === 0 ? "good" : "watch"} />
        {count(data.connected)} connected, {count(data.away)} away.{data.silent_nodes.length > 0 && ` No answer from ${data.silent_nodes.join(", ")}.`}
      </p>
      {target === undefined ? <p class="hint">To end sessions, select a client or enter a pattern; * stands for any text.</p> : <End key={target} target={target} total={total} />}
      <Table caption="MQTT sessions" columns={COLUMNS} rows={data.clients} keyOf={(row) => `${row.node}/${row.client_id}`} empty="There is no such MQTT session." />
      {total > data.clients.length && <p class="hint">{count(total - data.clients.length)} sessions with later client ids are not listed.</p>}
    </>
  );
}

function End({ target, total }: { target: string; total: number }) {
  const [isAsking, setAsking] = useState(false);
  const [ended, setEnded] = useState<MqttTotals>();
  const [problem, setProblem] = useState<string>();
  const end = async (): Promise<void> => {
    setAsking(false);
    setProblem(undefined);
    try {
      setEnded(await request<MqttTotals>(target, { method: "DELETE" }));
    } catch (e) {
      setProblem((e as Error).message);
    }
  };
  return (
    <div class="bar-of-tools">
      {isAsking ? (
        <span class="question-inline" role="group" aria-label="End the sessions">
          End {total === 1 ? "this session" : `these ${count(total)} sessions`} and drop the queued messages?{" "}
          <button type="button" class="danger" onClick={() => void end()}>
            End
          </button>{" "}
          <button type="button" onClick={() => setAsking(false)}>
            Keep
          </button>
        </span>
      ) : (
        <button type="button" disabled={total === 0} onClick={() => setAsking(true)}>
          End…
        </button>
      )}
      {ended !== undefined && (
        <span role="status">
          Ended: {count(ended.connected + ended.away)}.{ended.silent_nodes.length > 0 && ` The sessions on ${ended.silent_nodes.join(", ")} may remain.`}
        </span>
      )}
      {problem !== undefined && <Failure>{problem}</Failure>}
    </div>
  );
}
